//! The steps that Multi-Paxos takes only with `elections=on`.

use crate::account::{Account, Weight};
use crate::protocol::multi_paxos::MultiPaxos;
use crate::protocol::multi_paxos::rules::{BEHIND, HEAR_LEADER, HEARTBEAT};

/// Keeps a heartbeat quiet unless it announces a new leader.
pub(super) fn refine(account: &mut Account) {
    account.refine_unsent_heartbeat(&HEARTBEAT);

    let step = account.step.clone();
    let Some((before, after)) = Account::states::<MultiPaxos>(&step) else { return };
    if account.action_mut(&BEHIND).is_some() {
        account.mark_minor(&[&HEAR_LEADER]);
    } else if after.known_leader().is_some_and(|leader| before.known_leader() != Some(leader))
        && let Some(heartbeat) = account.action_mut(&HEAR_LEADER)
    {
        heartbeat.set_outcome("rule.multi-paxos.hear-leader.follows");
        heartbeat.weight = Weight::Tally;
    }
}
