//! Computes the [`Overview`] of a state, with the changes of the last step marked.
//!
//! An overview is what the lab shows besides the map: the progress of each election or write, and a table with a row
//! for each node. The protocol builds it from the state and from the messages that were sent recently. The *focus* is
//! the log index that the table must keep in view.

use crate::catalog;
use crate::history::{History, MomentId};
use crate::model::overview::{NodeTable, Overview, Source};
use crate::model::{Facts, NodeId};

mod recent;
mod slots;

pub(crate) use recent::RecentMessages;

/// The overview of a state whose past is unknown.
pub fn of(facts: &Facts) -> Overview {
    catalog::overview(&Source::new(facts))
}

/// The overview at a moment of a run. It needs two replays, for the states before and after the last step.
pub fn at(history: &History, moment: MomentId) -> Overview {
    let before = history.moment(moment).map(|last| facts_at(history, last.parent));
    between(history, moment, before.as_ref(), &facts_at(history, moment), None)
}

fn facts_at(history: &History, moment: MomentId) -> Facts {
    let (sim, _) = history.replay(moment);
    sim.facts()
}

/// Like [`at`], given the facts before and after the step that led to the moment. `focus` is the grid position
/// to show instead of the one in play.
pub fn between(
    history: &History,
    moment: MomentId,
    before: Option<&Facts>,
    facts: &Facts,
    focus: Option<u64>,
) -> Overview {
    let before = before.map(|facts| Before { facts, table: None });
    after_step(history, moment, &RecentMessages::up_to(history, moment), before, facts, focus)
}

/// The state before a step.
#[derive(Clone, Copy)]
pub(crate) struct Before<'a> {
    pub facts: &'a Facts,
    /// Its table, if that has already been computed.
    pub table: Option<&'a NodeTable>,
}

/// Like [`between`], for a caller that keeps the recent messages, and perhaps the table before the last step.
pub(crate) fn after_step(
    history: &History,
    moment: MomentId,
    recent: &RecentMessages,
    before: Option<Before<'_>>,
    facts: &Facts,
    focus: Option<u64>,
) -> Overview {
    let last_step = history.moment(moment);
    let sent = &recent.messages;
    let acting_node = last_step.and_then(|step| step.mark.node);
    let focus = focus.or_else(|| changed_log_end(acting_node?, before?.facts, facts));
    let mut overview = catalog::overview(&Source { facts, sent, focus, steps: &recent.steps });
    slots::fill(&mut overview.rounds, history, moment, recent);
    let (Some(before), Some(last_step)) = (before, last_step) else { return overview };

    // The changes are found by comparing with the table before the last step, scrolled to the same position.
    let focus = overview.table.grid.focus;
    if let Some(table) = before.table.filter(|table| table.grid.covers(&overview.table.grid)) {
        overview.table.mark_changes(table);
    } else {
        let sent_before = &sent[..sent.len() - last_step.mark.sent.len()];
        let steps = &recent.steps[..recent.steps.len() - 1];
        let source = Source { facts: before.facts, sent: sent_before, focus: Some(focus), steps };
        overview.table.mark_changes(&catalog::overview(&source).table);
    }
    overview
}

/// The last index of a node's log, if that has just changed. A node that is catching up may be far behind the others.
fn changed_log_end(node: NodeId, before: &Facts, after: &Facts) -> Option<u64> {
    let old = before.node(node)?;
    let new = after.node(node)?;
    let log = new.profile.log?;

    let has_changed = (log.differs)(&*old.kept, &*new.kept);
    if has_changed { Some(new.read(log.whole()).last_index()) } else { None }
}
