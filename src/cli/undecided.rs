//! The report of a checker that has a likely result, but has not accounted for all of its input.
//!
//! The checker words its own doubts and knows which options confirm them. This module lays them out, and builds the
//! command that gives a verdict.

use super::mistakes::quoted;
use crate::i18n::MessageCatalog;
use crate::model::UiText;
use crate::util::text::join;
use crate::util::text_layout::wrap;

/// Begins each doubt. Its further lines are indented as far.
const BULLET: &str = "- ";

/// An option with which the user confirms that a doubt does not apply.
#[derive(Clone, Debug, Eq, Ord, PartialEq, PartialOrd)]
pub struct ConfirmingOption {
    /// With its dashes.
    flag: &'static str,
    value: Option<String>,
}

impl ConfirmingOption {
    pub fn new(flag: &'static str, value: String) -> ConfirmingOption {
        ConfirmingOption { flag, value: Some(value) }
    }

    /// An option that takes no value.
    pub fn without_value(flag: &'static str) -> ConfirmingOption {
        ConfirmingOption { flag, value: None }
    }

    /// `--accept NAME`, which never changes how the input is read.
    pub fn accept(name: impl Into<String>) -> ConfirmingOption {
        ConfirmingOption::new("--accept", name.into())
    }

    /// The option as one argument without quotes, which is how `confirm` lists it in JSON.
    pub fn as_json_argument(&self) -> String {
        let Some(value) = &self.value else { return self.flag.into() };
        format!("{}={value}", self.flag)
    }

    /// The option as it is typed in a shell.
    pub fn as_typed(&self) -> String {
        let Some(value) = &self.value else { return self.flag.into() };
        // After a space, `-1` would be taken for another option.
        let separator = if value.starts_with('-') { '=' } else { ' ' };
        format!("{}{separator}{}", self.flag, quoted(value))
    }
}

/// A verdict that is withheld until the user confirms how the input was read.
pub struct UndecidedReport {
    /// The likely result, as a clause without a capital or a full stop: "the history is probably linearizable".
    pub likely_result: UiText,
    /// One text for each kind of doubt. It quotes the input, and says what to do if the doubt applies. What follows a
    /// line break in it is meant to be copied, and is not wrapped.
    pub doubts: Vec<UiText>,
    /// The options that confirm all doubts together.
    pub confirmations: Vec<ConfirmingOption>,
}

impl UndecidedReport {
    /// The lines of the report, wrapped at `columns`. The last is the [`command_with_confirmations`], which stays whole
    /// for copying.
    pub fn lines(&self, typed: &[String], columns: usize, catalog: &MessageCatalog) -> Vec<String> {
        let headline = UiText::plain("undecided.headline").with("text", self.likely_result.clone());
        let mut lines = wrap(&catalog.format(&headline), columns);

        lines.push(String::new());
        for doubt in &self.doubts {
            let text = catalog.format(doubt);
            let (prose, to_copy) = text.split_once('\n').unwrap_or((&text, ""));
            let mut wrapped = wrap(prose, columns.saturating_sub(BULLET.len()));
            wrapped.extend(to_copy.lines().map(String::from));

            for (index, line) in wrapped.iter().enumerate() {
                let margin = if index == 0 { BULLET } else { "  " };
                lines.push(format!("{margin}{line}"));
            }
        }

        lines.push(String::new());
        let reads_stdin = typed.iter().any(|word| word == "-");
        let key = if reads_stdin { "undecided.confirm-piped" } else { "undecided.confirm" };
        lines.extend(wrap(&catalog.format(&UiText::plain(key).with("count", self.doubts.len())), columns));
        lines.push(format!("  {}", command_with_confirmations(typed, &self.confirmations)));
        lines
    }
}

/// The command that was `typed` after the program's name, with these options added, and quoted for a shell.
pub fn command_with_confirmations(typed: &[String], confirmations: &[ConfirmingOption]) -> String {
    // Whatever follows `--` is a file.
    let end_of_options = typed.iter().position(|word| word == "--").unwrap_or(typed.len());
    let (before, after) = typed.split_at(end_of_options);

    let mut words = vec![String::from("synod")];
    words.extend(before.iter().map(|word| quoted(word)));
    words.extend(confirmations.iter().map(ConfirmingOption::as_typed));
    words.extend(after.iter().map(|word| quoted(word)));
    join(words, " ")
}
