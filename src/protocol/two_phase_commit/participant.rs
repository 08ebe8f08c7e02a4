//! A participant: it holds an account, votes on each transaction, and follows the coordinator's decision.

use super::fields::{BALANCE, LOCK};
use super::{
    Disk, INQUIRE_TIMER, MessageBody, Out, TransactionState, TwoPhaseCommit, coordinator,
    message::balance_command, rules,
};

impl Disk {
    /// The transaction that it has agreed to without knowing the outcome, and its change. There is only one, as it
    /// locks the account.
    pub fn transaction_in_doubt(&self) -> Option<(u64, i64)> {
        self.transactions.iter().rev().find_map(|(number, state)| match state {
            TransactionState::VotedYes(change) => Some((*number, *change)),
            _ => None,
        })
    }
}

impl TwoPhaseCommit {
    /// Phase 1: vote on a transaction. A repeated Prepare gets the same vote.
    pub(super) fn handle_prepare(&mut self, number: u64, change: i64, out: &mut Out) {
        if let Some(state) = self.disk.transactions.get(&number) {
            let says = if *state == TransactionState::VotedNo { MessageBody::No } else { MessageBody::Yes };
            self.explain_duplicate(number, out);
            self.send(coordinator::ID, number, says, out);
            return;
        }

        if self.can_prepare(number, change, out) {
            self.vote_yes(number, change, out);
        } else {
            self.persist_state(number, TransactionState::VotedNo, out);
            self.send(coordinator::ID, number, MessageBody::No, out);
        }
    }

    /// Whether the account is unlocked and its balance covers the change. Gives the reason for the vote.
    pub(super) fn can_prepare(&self, number: u64, change: i64, out: &mut Out) -> bool {
        let balance = self.disk.balance;
        let locked = self.disk.transaction_in_doubt();
        let can_prepare = locked.is_none() && balance.checked_add(change).is_some_and(|after| after >= 0);
        let rule = match locked {
            Some(_) => &rules::LOCKED,
            None if can_prepare => &rules::YES,
            None => &rules::TOO_LITTLE,
        };
        let reason = out.because(rule).with("transaction", number).with("change", balance_command(change));
        reason.with_old_value("balance", balance, &BALANCE).with_old_value(
            "other",
            locked.map(|(other, _)| other),
            &LOCK,
        );
        can_prepare
    }

    /// Persists a yes vote, which locks the account, and sends it. The participant is now in doubt.
    pub(super) fn vote_yes(&mut self, number: u64, change: i64, out: &mut Out) {
        self.persist_state(number, TransactionState::VotedYes(change), out);
        out.arm(&INQUIRE_TIMER);
        self.send(coordinator::ID, number, MessageBody::Yes, out);
    }

    /// Phase 2: apply or discard the change, and unlock the account. A repeated Commit is acknowledged again.
    pub(super) fn handle_outcome(&mut self, number: u64, commits: bool, out: &mut Out) {
        let state = self.disk.transactions.get(&number).copied();
        if let Some(TransactionState::VotedYes(change)) = state {
            let old_balance = self.disk.balance;
            if commits {
                self.disk.balance += change;
            }

            let rule = if commits { &rules::DO } else { &rules::UNDO };
            let reason =
                out.because(rule).with("transaction", number).with_old_value("old", old_balance, &BALANCE);
            reason.with("balance", self.disk.balance).reading_old(&LOCK);

            let outcome = if commits { TransactionState::Commit } else { TransactionState::Abort };
            self.persist_state(number, outcome, out);
            out.disarm(&INQUIRE_TIMER);
        } else {
            self.explain_duplicate(number, out);
        }

        if commits && matches!(state, Some(TransactionState::VotedYes(_) | TransactionState::Commit)) {
            self.send(coordinator::ID, number, MessageBody::Done, out);
        }
    }

    /// A participant in doubt may not decide alone, so it asks the coordinator for the outcome.
    pub(super) fn handle_inquire_timeout(&mut self, out: &mut Out) {
        let Some((number, _)) = self.disk.transaction_in_doubt() else {
            unreachable!("the timer runs only while a participant is in doubt")
        };
        out.because(&rules::IN_DOUBT).with_old_value("transaction", number, &LOCK);
        out.arm(&INQUIRE_TIMER);
        self.send(coordinator::ID, number, MessageBody::Inquire, out);
    }
}
