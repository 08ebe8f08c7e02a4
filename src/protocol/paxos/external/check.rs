//! Checks a step of an external Paxos program against the same step of the built-in node.
//!
//! The paper leaves some choices open, such as the next ballot, the acceptors to ask, and whether to answer a lower
//! ballot at all. So the expected step is first adjusted to the program's choices. Then the state must be equal, the
//! required messages must have been sent, any other message must be safe, and the disk must be up to date.
//!
//! Below, `before` is the node before the step, `actual` the node with the program's state, and `expected` the built-in
//! node after the step. [`Proposer::client_value`] is the value that a proposer's client has requested.

use crate::model::{Command, NodeId, NodeSet, Reason};
use crate::protocol::paxos::{Disk, Message, Out, Paxos, Phase, Proposer, rules};
use crate::protocol::{Effect, Input, Protocol, external};

/// One step of a program. In its methods, `out` holds the effects of the built-in node.
pub(super) struct StepCheck<'a> {
    pub(super) before: &'a Paxos,
    /// The node with the state that the program returned.
    pub(super) actual: &'a Paxos,
    /// The message that the node received in this step, if any.
    pub(super) received: Option<&'a Message>,
    /// The value that a client requested in this step, if any.
    pub(super) request: Option<&'a Command>,
    /// The program's messages, with their receivers.
    pub(super) sent: &'a [(NodeId, Message)],
    /// The state that the program persisted, if it reports that separately.
    pub(super) persisted: Option<&'a Disk>,
}

impl StepCheck<'_> {
    /// Returns why the step is wrong, if it is. `expected` is the built-in node after the step.
    pub(super) fn mismatch(&self, mut expected: Paxos, out: &mut Out) -> Option<Reason> {
        let skips_message = self.skips_message(out);
        if skips_message {
            expected = self.before.clone();
        }
        self.adopt_choices(&mut expected, out);

        // 1. The state.
        let fields = required_state_fields(&expected);
        if let Some(reason) = external::state_differs(&fields, self.actual, &expected, out) {
            return Some(reason);
        }
        // A node that does not remember its round could use the same ballot again after a crash.
        if expected.disk.highest_round > self.actual.highest_seen() {
            return external::state_differs(&["highest_round"], self.actual, &expected, out);
        }

        // 2. The messages, and then the disk.
        let is_required =
            |to: NodeId, message: &Message| !skips_message && self.is_required(to, message, out);
        external::missing_message(is_required, self.sent, out)
            .or_else(|| {
                external::unjustified_message(|message| justifies(self.actual, message), self.sent, out)
            })
            .or_else(|| self.unpersisted_state(out))
    }

    /// Whether the program has skipped a message that it need not handle: an acceptance of another ballot than its
    /// current one, or a request that it answers with the decision.
    fn skips_message(&self, out: &Out) -> bool {
        let StepCheck { before, actual, .. } = self;
        match self.received {
            Some(Message::Accepted(ballot, _)) => {
                !before.is_current_ballot(*ballot) && actual.decided == before.decided
            }
            Some(Message::Prepare(_) | Message::Propose(..)) if before.decided.is_some() => {
                let informed = self.receivers(|message| matches!(message, Message::Decide(..)));
                out.sender.is_some_and(|from| informed.contains(from)) && actual.disk == before.disk
            }
            _ => false,
        }
    }

    /// Changes the built-in step to use the program's ballot and, during phase 1, its provisional value.
    fn adopt_choices(&self, expected: &mut Paxos, out: &mut Out) {
        let Some(built_in) = expected.proposer.clone() else { return };
        let Some(program) = &self.actual.proposer else { return };

        if self.is_valid_new_ballot(program) && self.may_start_ballot(&built_in) {
            self.start_ballot_of(program, built_in, expected, out);
        }

        if let Some(proposer) = &mut expected.proposer
            && proposer.phase == Phase::Prepare
        {
            proposer.value = program.value.clone();
        }
    }

    /// Whether the program's ballot is its own, and higher than all that the node knew of.
    fn is_valid_new_ballot(&self, program: &Proposer) -> bool {
        program.ballot.proposer == self.before.id && program.ballot.round > self.before.highest_seen()
    }

    /// Whether a ballot may start in this step. It may if the built-in proposer starts one. Since a proposer can abandon
    /// its ballot at any time (§2.2), it also may after a refusal or another client's request.
    fn may_start_ballot(&self, built_in: &Proposer) -> bool {
        let starts_ballot = !self.before.is_current_ballot(built_in.ballot);
        let has_cause = self.request.is_some() || matches!(self.received, Some(Message::Refuse { .. }));
        starts_ballot || (has_cause && built_in.phase != Phase::Done)
    }

    /// Makes the built-in node send Prepare with the program's ballot, instead of whatever it has sent.
    fn start_ballot_of(&self, program: &Proposer, built_in: Proposer, expected: &mut Paxos, out: &mut Out) {
        // The program may switch to the value of a new client.
        let client_value = match self.request {
            Some(requested) if *requested == program.client_value => requested.clone(),
            _ => built_in.client_value,
        };

        // A busy built-in node has turned that client away, so its reasons are replaced with those of an idle one.
        if self.request.is_some() && self.before.proposer.is_some() {
            out.list.clear();
            let mut idle_node = Paxos { proposer: None, ..self.before.clone() };
            idle_node.step(Input::Request(client_value.clone(), 0), out);
        }

        out.list.retain(|effect| !matches!(effect, Effect::Send { .. }));
        expected.disk.highest_round = program.ballot.round;
        expected.send_prepare(program.ballot, client_value, out);
    }

    /// Whether the program must send a message that the built-in node sends.
    fn is_required(&self, to: NodeId, message: &Message, out: &Out) -> bool {
        match message {
            Message::Refuse { .. } => false,
            // The paper promises only higher ballots, so a repeated Prepare needs no reply.
            Message::Promise(ballot, _) => self.before.disk.promised != Some(*ballot),
            // The acceptors that have promised may be the only ones that are up.
            Message::Propose(..) if self.before.promises.contains(to) || out.sender == Some(to) => true,
            // Otherwise a request may go to any majority.
            Message::Prepare(_) | Message::Propose(..) => {
                self.receivers(|sent| sent == message).len() < out.world.config.quorum()
            }
            Message::Accepted(..) | Message::Decide(..) => true,
        }
    }

    /// The nodes to which the program has sent a matching message.
    fn receivers(&self, matches: impl Fn(&Message) -> bool) -> NodeSet {
        self.sent.iter().filter(|(_, message)| matches(message)).map(|(to, _)| *to).collect()
    }

    /// Returns why the step is wrong if it sends anything before its promise and accepted proposal are on disk (§2.5).
    fn unpersisted_state(&self, out: &Out) -> Option<Reason> {
        if self.sent.is_empty() {
            return None;
        }

        let persisted = self.persisted?;
        let field = if persisted.promised != self.actual.disk.promised {
            "promised"
        } else if persisted.accepted != self.actual.disk.accepted {
            "accepted_ballot"
        } else {
            return None;
        };
        let arguments = [("name", String::from(field).into())];
        Some(external::violation(out.node, &rules::RESTART, "not-persisted", &arguments))
    }
}

/// Whether it is safe for a node in this state to send this message.
fn justifies(node: &Paxos, message: &Message) -> bool {
    match message {
        Message::Prepare(ballot) => node.is_current_ballot(*ballot),
        Message::Promise(ballot, accepted) => {
            node.disk.promised == Some(*ballot) && node.disk.accepted == *accepted
        }
        Message::Propose(ballot, value) => node.proposer.as_ref().is_some_and(|proposer| {
            proposer.phase == Phase::Propose && proposer.ballot == *ballot && proposer.value == *value
        }),
        Message::Accepted(ballot, value) => node.disk.accepted == Some((*ballot, value.clone())),
        Message::Decide(_, value) => node.decided.as_ref() == Some(value),
        Message::Refuse { .. } => true,
    }
}

/// The fields of the state that Paxos prescribes.
fn required_state_fields(expected: &Paxos) -> Vec<&'static str> {
    // The promise is included, so accepting must raise it. An acceptor that compares only with its promise would
    // otherwise replace a proposal with an older one.
    let mut fields = vec!["accepted_ballot", "accepted_value", "promised", "decided"];

    // A node that knows the decision may stop proposing.
    if expected.decided.is_some() {
        return fields;
    }
    fields.extend(["proposer", "acceptances"]);

    // The promises matter only until the value is fixed.
    if expected.proposer.as_ref().is_some_and(|proposer| proposer.phase == Phase::Prepare) {
        fields.extend(["promises", "reported_ballot", "reported_value"]);
    }
    fields
}
