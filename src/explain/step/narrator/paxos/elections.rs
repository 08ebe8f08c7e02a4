//! The steps that Multi-Paxos takes only with `elections=on`.

use crate::explain::step::{StepDescription, Weight};
use crate::protocol::multi_paxos::MultiPaxos;
use crate::protocol::multi_paxos::rules::{BEHIND, HEAR_LEADER, HEARTBEAT};

/// Keeps a heartbeat quiet unless it announces a new leader.
pub(super) fn refine(description: &mut StepDescription) {
    description.refine_unsent_heartbeat(&HEARTBEAT);

    let step = description.step.clone();
    let Some((before, after)) = StepDescription::states::<MultiPaxos>(&step) else { return };
    if description.action_mut(&BEHIND).is_some() {
        description.mark_minor(&[&HEAR_LEADER]);
    } else if after.known_leader().is_some_and(|leader| before.known_leader() != Some(leader))
        && let Some(heartbeat) = description.action_mut(&HEAR_LEADER)
    {
        heartbeat.set_outcome("rule.multi-paxos.hear-leader.follows");
        heartbeat.weight = Weight::Bookkeeping;
    }
}
