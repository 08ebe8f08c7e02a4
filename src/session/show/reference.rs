//! The views `show members`, `show timers` and `help`.

use super::lines;
use crate::i18n::MessageCatalog;
use crate::model::{Diagnostic, Facts, UiText};
use crate::protocol::news;
use crate::session::Session;
use crate::sim::parse::{self, CommandWords};
use crate::sim::script::FORMS;

/// The commands that `help members` lists.
const MEMBERSHIP_VERBS: [&str; 5] = ["members", "add", "promote", "remove", "force"];

impl Session {
    /// The committed configuration, and the nodes that use another one.
    pub(super) fn show_members(&self, catalog: &MessageCatalog) -> Result<String, Diagnostic> {
        self.members().map_err(Diagnostic::new)?;
        Ok(lines(news::members(&self.facts()).iter().map(|text| catalog.format(text))))
    }
}

/// The armed timers in the order in which they expire. Those of paused nodes do not run, and come last.
pub(super) fn timers(facts: &Facts, catalog: &MessageCatalog) -> String {
    let mut all: Vec<_> =
        facts.nodes.iter().flat_map(|node| node.timers.iter().map(move |it| (node, it))).collect();
    if all.is_empty() {
        return lines([catalog.get("show.no-timers").into()]);
    }
    all.sort_by_key(|(node, (_, due))| (node.paused, *due));
    lines(all.into_iter().map(|(node, (timer, due))| {
        let text = UiText::plain(if node.paused { "show.timer-paused" } else { "show.timer" });
        let text = text.with("node", node.id).with("timer", timer.name);
        catalog.format(&text.with("time", due.saturating_sub(facts.time)))
    }))
}

/// The syntax and purpose of every command, or of one.
pub(super) fn help(mut args: CommandWords<'_>, catalog: &MessageCatalog) -> Result<String, Diagnostic> {
    let topic = args.next().map(parse::verb_named).transpose()?;
    args.end()?;
    let is_listed =
        |verb: &str| topic.is_none_or(|it| it == verb || it == "members" && MEMBERSHIP_VERBS.contains(&verb));
    let listed = FORMS.iter().filter(|(verb, _)| is_listed(verb));
    Ok(lines(listed.map(|(verb, form)| format!("{form}\n    {}", verb_purpose(verb, catalog)))))
}

/// What a script command does, and its other names.
pub(crate) fn verb_purpose(verb: &str, catalog: &MessageCatalog) -> String {
    let purpose = catalog.get(&format!("line.{verb}")).to_string();
    let aliases = parse::verb_aliases(verb);
    if aliases.is_empty() {
        return purpose;
    }
    catalog.fill("show.with-alias", &[("purpose", purpose.into()), ("word", aliases.join(", ").into())])
}
