//! Computes the [`Overview`] of a state, with the changes of the last step marked.
//!
//! An overview is what the lab shows besides the map: the progress of each election or write, and a table with a row
//! for each node. The protocol builds it from the state and from the messages that were sent recently. The *anchor*
//! is the log index that the table must keep in view.

use crate::catalog;
use crate::explain::pseudocode::CheckChangedByBug;
use crate::model::overview::{NodeTable, Overview, OverviewInput};
use crate::model::{AnyEnvelope, Facts};
use crate::sim::history::{History, MomentId};

mod recent;
mod slots;

pub(crate) use recent::RecentMessages;

/// The overview of a state whose past is unknown.
pub fn of(facts: &Facts) -> Overview {
    catalog::overview(&OverviewInput::new(facts))
}

/// The overview at a moment of a run. It needs two replays, for the states before and after the last step.
pub fn at(history: &History, moment: MomentId) -> Overview {
    let before = history.moment(moment).map(|last| facts_at(history, last.parent));
    after_step_from_facts(history, moment, before.as_ref(), &facts_at(history, moment), None)
}

fn facts_at(history: &History, moment: MomentId) -> Facts {
    let (sim, _) = history.replay(moment);
    sim.facts()
}

/// Like [`at`], given the facts before and after the step that led to the moment. `anchor` is the grid position
/// to show instead of the one in play.
pub fn after_step_from_facts(
    history: &History,
    moment: MomentId,
    before: Option<&Facts>,
    facts: &Facts,
    anchor: Option<u64>,
) -> Overview {
    let before = before.map(|facts| EarlierState { facts, table: None });
    after_step(history, moment, &RecentMessages::up_to(history, moment), before, facts, anchor, None)
}

/// The state before a step, or before all steps of a key.
#[derive(Clone, Copy)]
pub(crate) struct EarlierState<'a> {
    pub facts: &'a Facts,
    /// Its table, if that has already been computed.
    pub table: Option<&'a NodeTable>,
}

/// Like [`after_step_from_facts`], for a caller that keeps the recent messages, and perhaps the table before the last
/// step. The rounds include that of the `explained` message.
pub(crate) fn after_step(
    history: &History,
    moment: MomentId,
    recent: &RecentMessages,
    before: Option<EarlierState<'_>>,
    facts: &Facts,
    anchor: Option<u64>,
    explained: Option<&dyn AnyEnvelope>,
) -> Overview {
    let sent = &recent.messages;
    let anchor = anchor.or_else(|| changed_log_end(before?.facts, facts));
    let mut overview = catalog::overview(&OverviewInput {
        facts,
        recent_messages: sent,
        anchor,
        recent_steps: &recent.steps,
        explained_message: explained,
    });
    slots::fill(&mut overview.rounds, history, moment, recent);

    // A note on a check that a bug has replaced is false, and a true one would give a secret bug away.
    let notes = &mut overview.table.grid.observations;
    notes.retain(|note| {
        !note.explaining_rule.is_some_and(|check| CheckChangedByBug::affects_rule(check, facts))
    });
    let Some(before) = before else { return overview };

    // The changes are found by comparing with the earlier table, scrolled to the same position.
    let anchor = overview.table.grid.anchor;
    if let Some(table) = before.table.filter(|table| table.grid.covers(&overview.table.grid)) {
        overview.table.mark_changes(table);
    } else {
        let count = facts.step.saturating_sub(before.facts.step) as usize;
        let steps = &recent.steps[..recent.steps.len().saturating_sub(count)];
        let sent_before = &sent[..steps.iter().map(|step| step.sent_count).sum()];
        let source = OverviewInput {
            facts: before.facts,
            recent_messages: sent_before,
            anchor: Some(anchor),
            recent_steps: steps,
            explained_message: None,
        };
        overview.table.mark_changes(&catalog::overview(&source).table);
    }
    overview
}

/// The lowest end of the logs that have just changed. A node that is catching up may be far behind the others.
fn changed_log_end(before: &Facts, after: &Facts) -> Option<u64> {
    let log = after.profile.log_field?;
    let changed =
        before.nodes.iter().zip(&after.nodes).filter(|(old, new)| (log.differs)(&*old.state, &*new.state));
    changed.map(|(_, new)| new.read(log.whole()).last_index()).min()
}
