//! Three views that list things for reference: `show members`, `show timers` and `help`.

use super::lines;
use crate::i18n::MessageCatalog;
use crate::model::{Diagnostic, Facts, UiText};
use crate::protocol::classify;
use crate::session::Session;
use crate::sim::parse::{self, CommandWords};
use crate::sim::script::ALL_FORMS;

/// The commands that `help members` lists.
const MEMBERSHIP_VERBS: [&str; 5] = ["members", "add", "promote", "remove", "force"];

impl Session {
    /// The committed configuration, and the nodes that use another one.
    pub(super) fn show_members(
        &self,
        mut args: CommandWords<'_>,
        catalog: &MessageCatalog,
    ) -> Result<String, Diagnostic> {
        args.expect_end()?;
        self.check_supports_membership().map_err(Diagnostic::new)?;

        let sentences = classify::members(&self.facts());
        Ok(lines(sentences.iter().map(|text| catalog.format(text))))
    }
}

/// The armed timers in the order in which they expire. Those of paused nodes do not run, and come last.
pub(super) fn timers(facts: &Facts, catalog: &MessageCatalog) -> String {
    let mut armed = Vec::new();
    for node in &facts.nodes {
        for &(timer, due) in &node.timers {
            armed.push((node, timer, due));
        }
    }
    if armed.is_empty() {
        return lines([catalog.get("show.no-timers").into()]);
    }

    armed.sort_by_key(|(node, _, due)| (node.paused, *due));
    lines(armed.into_iter().map(|(node, timer, due)| {
        let key = if node.paused { "show.timer-paused" } else { "show.timer" };
        let text = UiText::plain(key).with("node", node.id).with("timer", timer.name);
        catalog.format(&text.with("time", due.saturating_sub(facts.time)))
    }))
}

/// The syntax and purpose of every command, or of one.
pub(super) fn help(mut args: CommandWords<'_>, catalog: &MessageCatalog) -> Result<String, Diagnostic> {
    let topic = args.next().map(parse::verb_named).transpose()?;
    args.expect_end()?;

    let mut output = Vec::new();
    for (verb, form) in ALL_FORMS.iter() {
        let is_listed = match topic {
            None => true,
            Some("members") => MEMBERSHIP_VERBS.contains(verb),
            Some(topic) => topic == *verb,
        };
        if is_listed {
            output.push(format!("{form}\n    {}", verb_purpose(verb, catalog)));
        }
    }
    Ok(lines(output))
}

/// What a script command does, and its other names.
pub(crate) fn verb_purpose(verb: &str, catalog: &MessageCatalog) -> String {
    let purpose = UiText::plain(format!("line.{verb}"));
    let aliases = parse::verb_aliases(verb);
    if aliases.is_empty() {
        return catalog.format(&purpose);
    }
    catalog.fill("show.with-alias", &[("purpose", purpose.into()), ("word", aliases.join(", ").into())])
}
