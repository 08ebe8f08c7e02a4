//! Words the reasons of a step so that a change of a follower's log is told first, and whole, and so that a
//! reply whose term was adopted is not called ignored.

use crate::i18n::MessageCatalog;
use crate::model::overview::Tone;
use crate::model::{Datum, Reason, UiText};
use crate::tui::state::Lab;

/// The rules by which a node adopts a message's term, and those by which it then ignores the rest of a reply.
const NEW_TERM: [&str; 2] = ["step-down", "newer-term"];
const IGNORED_REPLY: [&str; 4] = ["stale-reply", "not-candidate", "not-leading", "asks-no-more"];

/// The rule by which a leader does not commit an entry of an earlier term.
pub const OWN_TERM: &str = "commit-own-term";

/// A reason as the explanation states it.
pub struct Statement<'a> {
    pub reason: &'a Reason,
    /// The text that replaces the reason's own, because of another reason of the step.
    pub combined: Option<UiText>,
}

impl Statement<'_> {
    pub fn text(&self, protocol: &str, catalog: &MessageCatalog) -> String {
        self.combined.as_ref().map_or_else(|| catalog.reason(protocol, self.reason), |it| catalog.format(it))
    }
}

/// The statements for the reasons of one step. New entries share a sentence with the deletion that made room for them,
/// and come before a new commitIndex. A step in which a bug acted is left as it is. `present` is the lab if the
/// step belongs to the phase that it shows.
pub fn statements<'a>(reasons: Vec<&'a Reason>, protocol: &str, present: Option<&Lab>) -> Vec<Statement<'a>> {
    let is_plain = reasons.iter().all(|reason| reason.broken.is_none());
    let [deletes, appends, commits] =
        ["rule.raft.delete-conflict", "rule.raft.append-entries", "rule.raft.follow-commit"]
            .map(|key| reasons.iter().position(|reason| is_plain && reason.text(protocol).key == key));
    let mut all: Vec<Statement<'a>> =
        reasons.into_iter().map(|reason| Statement { reason, combined: None }).collect();
    let is_rule =
        |statement: &Statement<'_>, names: &[&str]| is_plain && names.contains(&statement.reason.rule.name);
    if all.iter().any(|it| is_rule(it, &NEW_TERM)) {
        for ignored in all.iter_mut().filter(|it| is_rule(it, &IGNORED_REPLY)) {
            ignored.combined =
                Some(UiText { key: "phase.only-term".into(), ..ignored.reason.text(protocol) });
        }
    }
    for waits in all.iter_mut().filter(|it| is_rule(it, &[OWN_TERM])) {
        if present.is_some_and(|lab| is_committed_earlier(waits.reason, lab)) {
            waits.combined =
                Some(UiText { key: "phase.committed-earlier".into(), ..waits.reason.text(protocol) });
        }
    }
    match (deletes, appends, commits) {
        (Some(deletes), Some(appends), _) => {
            all[deletes].combined = Some(replacement(all[deletes].reason, all[appends].reason));
            all.remove(appends);
        }
        (None, Some(appends), Some(commits)) if commits < appends => all[commits..=appends].rotate_right(1),
        _ => {}
    }
    all
}

/// Whether the table says that the entry which the leader cannot commit was committed by an earlier leader.
fn is_committed_earlier(reason: &Reason, lab: &Lab) -> bool {
    let is_leader = lab.facts.newest_leader().is_some_and(|it| reason.value("node") == it.id.into());
    let mut columns = lab.overview.table.grid.columns.iter();
    let total =
        columns.find(|it| reason.value("index") == it.position.into()).and_then(|it| it.total.as_ref());
    is_leader && total.is_some_and(|(text, tone)| *tone == Tone::Good && text.key != "table.committed")
}

/// Says that a follower replaced the end of its log with the leader's entries.
fn replacement(deletes: &Reason, appends: &Reason) -> UiText {
    let is_first = deletes.value("index") == Datum::Number(1);
    let text = UiText::plain(if is_first { "phase.replaces-first" } else { "phase.replaces" });
    let names = ["node", "index", "own_term", "term"].into_iter();
    names.fold(text, |text, name| text.with(name, deletes.value(name))).with("range", appends.value("range"))
}
