//! The named arguments of a text: how to find one, and whether it counts as a singular.

use crate::model::{Datum, UiText};
use std::cell::Cell;

thread_local! {
    static ARE_REQUIRED: Cell<bool> = const { Cell::new(false) };
}

/// Makes a missing argument of a text a panic on this thread, for tests. A user is better served by a flawed sentence,
/// even in the unoptimized build.
#[doc(hidden)]
pub fn require_arguments() {
    ARE_REQUIRED.set(true);
}

/// Fails the running test, because the text with this key lacks an argument or has one of the wrong type.
pub(crate) fn report_missing_argument(key: &str, name: &str) {
    assert!(!ARE_REQUIRED.get(), "the text `{key}` lacks the argument `{name}`");
}

/// The values that fill an entry, by their names.
pub(super) type Arguments = [(&'static str, Datum)];

/// The value of the first argument with this name.
pub(super) fn find<'a>(arguments: &'a [(&str, Datum)], name: &str) -> Option<&'a Datum> {
    arguments.iter().find(|(argument, _)| *argument == name).map(|(_, value)| value)
}

/// An argument of a text as a string, without translation.
pub(crate) fn argument_text(text: &UiText, name: &str) -> Option<String> {
    find(&text.arguments, name).map(Datum::to_string)
}

/// Whether an argument takes the singular: the number 1, or a list or range of one item.
pub(super) fn is_singular(value: &Datum) -> bool {
    match value {
        Datum::Number(count) => *count == 1,
        Datum::Range(first, last) => first == last,
        Datum::Text(text) => &**text == "1",
        Datum::Node(_) => true,
        _ => value.length() == 1,
    }
}
