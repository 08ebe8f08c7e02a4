//! Descriptions of a step or a message that do not draw on the rest of its run.

use crate::account::{Account, event};
use crate::history::MomentId;
use crate::i18n::MessageCatalog;
use crate::model::{AnyEnvelope, Datum, Profile};
use crate::session::describe::account_line;
use crate::sim::Step;

/// One line with everything about an event: moment, time, event, reasons, sent messages and violations.
pub fn line(moment: MomentId, step: &Step, _profile: &Profile, catalog: &MessageCatalog) -> String {
    account_line(moment, &Account::without_run(step), catalog)
}

/// The length in bytes of the main clause, which comes before the reason or the values.
pub fn point(text: &str) -> usize {
    let ends = [":", "：", ". ", "。", " (", "（"];
    ends.iter().filter_map(|end| text.find(end)).min().unwrap_or(text.len())
}

/// The messages that a node sends in an event, each once, with its receivers.
pub fn sent(step: &Step, catalog: &MessageCatalog) -> Option<String> {
    event::sent(step, catalog)
}

/// The contents of a message in short form: `t2 ✓`, `1.n1:A` or `t2 2:x 2:y`.
///
/// `yes` and `no` are the symbols for booleans. With `count_entries`, log entries are only counted: `t2 +2`.
pub fn brief(message: &dyn AnyEnvelope, (yes, no): (&str, &str), count_entries: bool) -> String {
    let mut text = String::new();
    for (name, value) in message.fields() {
        let Some(prefix) = field_prefix(message, name) else { continue };
        let shown = match value {
            Datum::Nothing if name != "value" => continue,
            Datum::Flag(true) => yes.to_string(),
            Datum::Flag(false) => no.to_string(),
            Datum::Entries(entries) if entries.is_empty() => continue,
            Datum::Entries(entries) if count_entries => format!("+{}", entries.len()),
            value => value.to_string(),
        };
        text.push_str(prefix);
        text.push_str(&shown);
    }
    text.trim_start().into()
}

/// What precedes a field in the short form of a message. `None` if the field is left out.
fn field_prefix(message: &dyn AnyEnvelope, field: &str) -> Option<&'static str> {
    let label = message.label();
    // A message without a label shows all its fields.
    if label.is_empty() {
        return Some(" ");
    }
    label.iter().find(|(name, _)| *name == field).map(|(_, prefix)| *prefix)
}
