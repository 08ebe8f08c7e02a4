//! What an answer must not claim about a run that began in a given state.
//!
//! Such a state shows each acceptor's last proposal, but not those that it has overwritten.

use crate::history::History;
use crate::model::{Datum, UiText};
use crate::search::exact::occurrence::{has_accepted, may_hide_chosen};

/// Replaces a sentence that the time before the run could contradict.
pub(crate) fn qualify(text: UiText, history: &History) -> UiText {
    let slot = text.values.iter().find_map(|value| match value {
        ("slot", Datum::Number(slot)) => Some(*slot),
        _ => None,
    });
    let is_hidden = || may_hide_chosen(&history.start().facts(), slot);
    let key = match &*text.key {
        "why-not.nothing-chosen" if is_hidden() => "given.chosen-unknown",
        "why-not.slot-open" | "why-not.slot-abandoned" if is_hidden() => "given.slot-unknown",
        "pane.chosen-none" if is_hidden() => "given.none-known",
        "status.none-chosen" if is_hidden() => "status.none-known",
        "why-not.few-accepted" if has_accepted(&history.start().facts()) => "why-not.few-known",
        _ => return text,
    };
    UiText { key: key.into(), ..text }
}
