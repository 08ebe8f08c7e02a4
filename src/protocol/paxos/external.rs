//! The adapter for an external program that replaces a Paxos node, or only its acceptor.
//!
//! The built-in node takes each step first. The program's response, an [`ExternalStep`], then replaces its state and its
//! messages. [`check`] reports the step as wrong if the two differ in a way that the paper does not allow.

use super::{Disk, Message, Out, Paxos, Phase, Proposal, Proposer, RETRY};
use crate::model::{Ballot, Command, CommandResult, Datum, Diagnostic, NodeId, NodeSet, Ticket};
use crate::protocol::external::{self, AnswerFields, ExternalServer};
use crate::protocol::{Effect, RecordedRun, RecordedStep};
use check::StepCheck;
use serde_json::Value;

mod check;

/// The JSON interface for an external Paxos node.
pub static EXTERNAL_SERVER: ExternalServer<Paxos> = ExternalServer {
    state: state_in_request,
    disk_fields: &["promised", "accepted_ballot", "accepted_value"],
    fields_of_roles: &[],
    // A Paxos response has only one form, so nothing is rewritten, and there is no faster way to read it.
    standardize: |_, _| {},
    includes_request_number: false,
    read_answer: |request, answer| Ok(Box::new(ExternalStep::read(request, answer)?)),
    read_standard_answer: |_, _, _, _| None,
};

/// The state of a node as a program receives it.
fn state_in_request(paxos: &Paxos) -> Datum {
    let accepted = paxos.accepted();
    let highest_reported = paxos.highest_reported();
    Datum::Record(vec![
        ("promised", paxos.disk.promised.into()),
        ("accepted_ballot", accepted.map(|(ballot, _)| *ballot).into()),
        ("accepted_value", accepted.map(|(_, value)| value).into()),
        ("decided", paxos.decided.as_ref().into()),
        ("highest_round", paxos.highest_seen().into()),
        ("proposer", paxos.proposer.as_ref().into()),
        ("promises", paxos.promises.into()),
        ("reported_ballot", highest_reported.map(|(ballot, _)| *ballot).into()),
        ("reported_value", highest_reported.map(|(_, value)| value).into()),
        ("acceptances", paxos.acceptances().into()),
    ])
}

impl Paxos {
    /// The ballot that its proposer is still working on.
    fn active_ballot(&self) -> Option<Ballot> {
        let proposer = self.proposer.as_ref().filter(|proposer| proposer.phase != Phase::Done)?;
        Some(proposer.ballot)
    }

    /// The acceptors that it has counted for its current proposal.
    pub(crate) fn acceptances(&self) -> NodeSet {
        let Some(proposer) = &self.proposer else { return NodeSet::default() };
        self.tally.get(&(proposer.ballot, proposer.value.clone())).copied().unwrap_or_default()
    }

    /// The acceptors that have promised its current ballot.
    pub(crate) fn promisers(&self) -> NodeSet {
        self.promises
    }

    /// The highest-numbered proposal in their promises.
    pub(crate) fn highest_reported(&self) -> Option<&Proposal> {
        self.highest_reported.as_ref()
    }

    /// Whether its newest proposal has this ballot.
    fn is_current_ballot(&self, ballot: Ballot) -> bool {
        self.proposer.as_ref().is_some_and(|proposer| proposer.ballot == ballot)
    }
}

/// The response of a program: the new state and the sent messages.
#[derive(Debug)]
struct ExternalStep {
    /// The value that a client requests in this step.
    request: Option<Command>,
    promised: Option<Ballot>,
    accepted: Option<Proposal>,
    decided: Option<String>,
    highest_round: RoundChange,
    proposer: Option<Proposer>,
    promises: NodeSet,
    reported: Option<Proposal>,
    acceptances: NodeSet,
    /// The state that the program persisted, if it reports that separately.
    disk: Option<Disk>,
    sent: Vec<(NodeId, Message)>,
    is_restart: bool,
    is_timeout: bool,
}

/// What a program has done with `highest_round`.
///
/// A program gets the highest round that its node has used, promised or seen, but the disk holds only the highest one
/// that it has used. So the returned value is not simply stored: the disk changes only if the program changed it.
#[derive(Clone, Copy, Debug)]
enum RoundChange {
    Unchanged,
    /// The round on disk becomes at least this high.
    RaisedTo(u64),
    /// The round is forgotten down to this one. Only a program that handles restarts can do that.
    LoweredTo(u64),
}

/// Reads the `disk` of a response. Unless the program handles restarts, synod persists the round for it.
fn read_disk(answer: &Value, round_in_state: u64) -> Result<Option<Disk>, Diagnostic> {
    if answer["disk"].is_null() {
        return Ok(None);
    }

    let disk = AnswerFields(&answer["disk"]);
    let highest_round = if !external::handles_restart(answer) {
        round_in_state
    } else if disk.get("highest_round").is_null() {
        0
    } else {
        disk.number("highest_round")?
    };
    let accepted = read_proposal(&disk, "accepted_ballot", "accepted_value")?;
    Ok(Some(Disk { promised: disk.ballot("promised")?, accepted, highest_round }))
}

/// Reads a proposal from two fields. It exists only if both are set.
fn read_proposal(
    fields: &AnswerFields<'_>,
    ballot_field: &'static str,
    value_field: &'static str,
) -> Result<Option<Proposal>, Diagnostic> {
    let ballot = fields.ballot(ballot_field)?;
    let value = fields.text(value_field)?.map(Command::from);
    Ok(ballot.zip(value))
}

/// Reads the `proposer` of a state. Its value defaults to the one that the client wants.
fn read_proposer(state: &AnswerFields<'_>) -> Result<Option<Proposer>, Diagnostic> {
    if state.get("proposer").is_null() {
        return Ok(None);
    }

    let fields = AnswerFields(state.get("proposer"));
    let phase_name = fields.text("phase")?;
    let phases = [Phase::Prepare, Phase::Propose, Phase::Done];
    let phase = phases.into_iter().find(|phase| Some(phase.name()) == phase_name.as_deref());
    let ballot = fields.ballot("ballot")?;
    let client_value = fields.text("wish")?;
    let (Some(phase), Some(ballot), Some(client_value)) = (phase, ballot, client_value) else {
        return Err(state.invalid_field("proposer"));
    };

    let value = fields.text("value")?.unwrap_or_else(|| client_value.clone());
    Ok(Some(Proposer { phase, ballot, client_value: client_value.into(), value: value.into() }))
}

impl ExternalStep {
    fn read(request: &Value, answer: &Value) -> Result<ExternalStep, Diagnostic> {
        let state = AnswerFields(&answer["state"]);
        let proposer = read_proposer(&state)?;

        let round = state.number("highest_round")?;
        let old_round = request["state"]["highest_round"].as_u64().unwrap_or(0);
        let highest_round = if round == old_round {
            RoundChange::Unchanged
        } else if round < old_round && external::handles_restart(answer) {
            RoundChange::LoweredTo(round)
        } else {
            RoundChange::RaisedTo(round)
        };

        let sent = answer["sent"].as_array().into_iter().flatten();
        Ok(ExternalStep {
            request: request["command"].as_str().map(Into::into),
            promised: state.ballot("promised")?,
            accepted: read_proposal(&state, "accepted_ballot", "accepted_value")?,
            decided: state.text("decided")?,
            highest_round,
            proposer,
            promises: state.nodes("promises")?,
            reported: read_proposal(&state, "reported_ballot", "reported_value")?,
            acceptances: state.nodes("acceptances")?,
            disk: read_disk(answer, round)?,
            is_restart: request["kind"] == "restart",
            is_timeout: request["kind"] == "timeout",
            sent: sent.map(|sent| parse_message(&AnswerFields(sent))).collect::<Result<_, _>>()?,
        })
    }
}

/// Reads a message and its receiver. The type is already known to be valid.
fn parse_message(fields: &AnswerFields<'_>) -> Result<(NodeId, Message), Diagnostic> {
    let ballot = required_ballot(fields, "ballot")?;
    let message = match fields.text("type")?.as_deref() {
        Some("prepare") => Message::Prepare(ballot),
        Some("promise") => {
            Message::Promise(ballot, read_proposal(fields, "accepted_ballot", "accepted_value")?)
        }
        Some("accept") => Message::Propose(ballot, required_value(fields)?),
        Some("accepted") => Message::Accepted(ballot, required_value(fields)?),
        Some("decide") => Message::Decide(ballot, required_value(fields)?),
        // Only the type `nack` is left.
        _ => Message::Refuse { ballot, promised: required_ballot(fields, "promised")? },
    };
    Ok((fields.node("to")?, message))
}

fn required_ballot(fields: &AnswerFields<'_>, name: &'static str) -> Result<Ballot, Diagnostic> {
    fields.ballot(name)?.ok_or_else(|| fields.invalid_field(name))
}

fn required_value(fields: &AnswerFields<'_>) -> Result<Command, Diagnostic> {
    fields.text("value")?.map(Command::from).ok_or_else(|| fields.invalid_field("value"))
}

impl RecordedRun<Paxos> for ExternalStep {
    /// Gives `node`, which has taken the built-in step, the program's state and effects, and explains a mismatch.
    fn adopt_recorded_state(&self, step: RecordedStep<'_, Paxos>, node: &mut Paxos, out: &mut Out) {
        let RecordedStep { received, before, .. } = step;
        let expected = node.clone();
        self.replace_state(before, node, received);

        let check = StepCheck {
            before,
            actual: node,
            received,
            request: self.request.as_ref(),
            sent: &self.sent,
            persisted: self.disk.as_ref(),
        };
        // A program may restore more than the paper does. Whether that is safe shows in the steps that follow.
        let mismatch = if self.is_restart { None } else { check.mismatch(expected, out) };

        self.replace_effects(before, node, out);
        if let Some(mismatch) = mismatch {
            external::put_mismatch_first(mismatch, out);
        }
    }
}

impl ExternalStep {
    /// Gives a node the state that the program returned.
    fn replace_state(&self, before: &Paxos, node: &mut Paxos, received: Option<&Message>) {
        let highest_round = match self.highest_round {
            RoundChange::Unchanged => before.disk.highest_round,
            RoundChange::RaisedTo(round) => before.disk.highest_round.max(round),
            RoundChange::LoweredTo(round) => {
                node.seen_round = received.map_or(0, Message::highest_round);
                round
            }
        };

        node.disk = Disk { promised: self.promised, accepted: self.accepted.clone(), highest_round };
        node.decided = self.decided.as_deref().map(Into::into);
        node.proposer = self.proposer.clone();
        node.promises = self.promises;
        node.highest_reported = self.reported.clone();

        // A program counts acceptances only for its current proposal.
        node.tally.clear();
        if let Some(proposer) = &self.proposer
            && !self.acceptances.is_empty()
        {
            node.tally.insert((proposer.ballot, proposer.value.clone()), self.acceptances);
        }
    }

    /// Keeps only the reasons of the built-in step. The disk and the messages come from the program, and the timer and
    /// the reply to the client follow from its state.
    fn replace_effects(&self, before: &Paxos, node: &Paxos, out: &mut Out) {
        out.list.retain(|effect| matches!(effect, Effect::Because(_)));

        // A request is accepted if the program starts a ballot for it.
        let has_new_ballot = node.active_ballot().is_some_and(|ballot| !before.is_current_ballot(ballot));
        if self.request.is_some() && has_new_ballot {
            out.accept_request(Ticket::default());
        }

        if node.active_ballot().is_none() {
            out.disarm(&RETRY);
        } else if self.is_timeout || node.active_ballot() != before.active_ballot() {
            // A retry may keep its ballot, and still needs the timer for the next one.
            out.arm(&RETRY);
        }

        // A proposer tells its client when it learns the decision.
        if before.decided.is_none()
            && node.proposer.is_some()
            && let Some(value) = node.decided.clone()
        {
            out.reply(
                Ticket::default(),
                CommandResult { command: value, index: None, value: Datum::Nothing },
            );
        }

        out.persist(self.disk.as_ref().unwrap_or(&node.disk));
        for (to, message) in &self.sent {
            out.send(*to, message.clone());
        }
    }
}
