//! The adapter for an external program that replaces a participant or the coordinator.
//!
//! The built-in node takes each step first. The program's response then replaces its state and its messages. The step
//! is reported as wrong if the two differ in a way that two-phase commit with presumed abort does not allow.
//!
//! In JSON, a participant has a `balance`, the transaction that it has `prepared`, and the `transactions` with their
//! states, such as `{"1": "commit"}`. The coordinator has its `transactions`, and the votes on those that are `open`.
//!
//! Below, `before` is the node before the step, `expected` the built-in node after it, and `node` or `actual` the node
//! with the program's state. The *fates* are the states of the transactions in [`Disk::transactions`].

use super::coordinator::{OpenTransaction, commit_result, ticket};
use super::indexed_disk::IndexedDisk;
use super::open::OpenTransactions;
use super::{
    Disk, INQUIRE_TIMER, Message, MessageBody, Out, TransactionState, TwoPhaseCommit, VOTE_TIMEOUT, message,
};
use crate::model::{Datum, Diagnostic, NodeId, NodeSet, Reason};
use crate::protocol::external::{self, AnswerFields, ExternalServer};
use crate::protocol::{Effect, RecordedRun, RecordedStep};
use crate::util::text::parse_number;
use serde_json::Value;
use std::collections::BTreeMap;
use std::sync::Arc;

/// The JSON interface for an external coordinator or participant.
pub static EXTERNAL_SERVER: ExternalServer<TwoPhaseCommit> = ExternalServer {
    state: state_in_request,
    disk_fields: &[],
    fields_of_roles: &["open", "balance", "prepared"],
    standardize: |_, _| {},
    includes_request_number: true,
    read_answer: |request, answer| Ok(Box::new(ExternalStep::read(request, answer)?)),
    read_standard_answer: |_, _, _, _| None,
};

/// The state of a node as a program receives it.
fn state_in_request(server: &TwoPhaseCommit) -> Datum {
    let states = server.transaction_states().into_iter().map(|(number, state)| (number, state.into()));
    let transactions = Datum::Slots(states.collect());

    if server.is_coordinator() {
        let open = server.open.iter().map(|(number, open)| {
            let fields = vec![("participants", open.participants.into()), ("yes", open.yes_votes.into())];
            (*number, Datum::Record(fields))
        });
        return Datum::Record(vec![("open", Datum::Slots(open.collect())), ("transactions", transactions)]);
    }

    let prepared = server.disk.transaction_in_doubt().map(|(number, change)| {
        Datum::Record(vec![("transaction", number.into()), ("change", change.into())])
    });
    Datum::Record(vec![
        ("balance", server.disk.balance.into()),
        ("prepared", prepared.into()),
        ("transactions", transactions),
    ])
}

/// What a program knows about an open transaction.
#[derive(Debug)]
struct Votes {
    participants: NodeSet,
    yes: NodeSet,
}

/// The response of a program: the new state and the sent messages.
#[derive(Debug)]
struct ExternalStep {
    /// The program's balance and transactions, whether or not it has persisted them.
    disk: Disk,
    /// The state of each transaction, as the program wrote it.
    state_names: BTreeMap<u64, &'static str>,
    /// The coordinator's undecided transactions.
    open: BTreeMap<u64, Votes>,
    /// The state that the program persisted, if it reports that separately.
    persisted: Option<Disk>,
    sent: Vec<(NodeId, Message)>,
    handles_restart: bool,
    is_restart: bool,
}

/// Reads the state of each transaction, and skips invalid ones.
fn read_state_names(state: &AnswerFields<'_>) -> BTreeMap<u64, &'static str> {
    let mut names = BTreeMap::new();
    for (key, value) in state.get("transactions").as_object().into_iter().flatten() {
        let name = ["open", "yes", "no", "commit", "abort"].into_iter().find(|name| value == name);
        if let (Some(number), Some(name)) = (parse_number(key), name) {
            names.insert(number, name);
        }
    }
    names
}

/// Reads the coordinator's open transactions. A participant has none.
fn read_open(state: &AnswerFields<'_>) -> Result<BTreeMap<u64, Votes>, Diagnostic> {
    let mut open = BTreeMap::new();
    for (key, transaction) in state.get("open").as_object().into_iter().flatten() {
        let fields = AnswerFields(transaction);
        let votes = Votes { participants: fields.nodes("participants")?, yes: fields.nodes("yes")? };
        open.insert(parse_number(key).ok_or_else(|| state.invalid_field("open"))?, votes);
    }
    Ok(open)
}

/// Reads the `disk` of a response, if it has one. A balance that is missing there is the initial one.
fn read_persisted(answer: &Value, coordinates: bool) -> Result<Option<Disk>, Diagnostic> {
    let Value::Object(fields) = &answer["disk"] else { return Ok(None) };
    let mut fields = fields.clone();
    fields.entry("balance").or_insert(Disk::default().balance.into());
    let disk = read_disk(&AnswerFields(&Value::Object(fields)), coordinates)?;
    Ok(Some(disk))
}

/// Reads the balance and the transactions of a state, or of the `disk` of a response.
fn read_disk(state: &AnswerFields<'_>, coordinates: bool) -> Result<Disk, Diagnostic> {
    let mut fates = BTreeMap::new();
    for (name, value) in state.get("transactions").as_object().into_iter().flatten() {
        let parsed = match value.as_str() {
            Some("commit") => TransactionState::Commit,
            Some("open" | "abort") if coordinates => TransactionState::Begun,
            Some("abort") => TransactionState::Abort,
            Some("no") => TransactionState::VotedNo,
            // A yes vote needs its change, so it is read from `prepared` below.
            Some("yes") => continue,
            _ => return Err(state.invalid_field("transactions")),
        };
        fates.insert(parse_number(name).ok_or_else(|| state.invalid_field("transactions"))?, parsed);
    }

    let prepared = state.get("prepared");
    if !prepared.is_null() {
        let change = prepared["change"].as_i64().ok_or_else(|| state.invalid_field("prepared"))?;
        fates.insert(AnswerFields(prepared).number("transaction")?, TransactionState::VotedYes(change));
    }

    // The coordinator has no account, so its balance stays the initial one.
    let balance = if coordinates {
        Disk::default().balance
    } else {
        state.get("balance").as_i64().ok_or_else(|| state.invalid_field("balance"))?
    };
    Ok(Disk { balance, transactions: Arc::new(fates) })
}

impl ExternalStep {
    fn read(request: &Value, answer: &Value) -> Result<ExternalStep, Diagnostic> {
        let state = AnswerFields(&answer["state"]);
        // Only the coordinator's state has the field `open`.
        let coordinates = request["state"]["open"].is_object();
        let open = read_open(&state)?;

        let sent = answer["sent"].as_array().into_iter().flatten();
        Ok(ExternalStep {
            disk: read_disk(&state, coordinates)?,
            state_names: read_state_names(&state),
            open,
            persisted: read_persisted(answer, coordinates)?,
            handles_restart: external::handles_restart(answer),
            is_restart: request["kind"] == "restart",
            sent: sent.map(|sent| parse_message(&AnswerFields(sent))).collect::<Result<_, _>>()?,
        })
    }
}

/// Reads a message and its receiver.
fn parse_message(fields: &AnswerFields<'_>) -> Result<(NodeId, Message), Diagnostic> {
    let kind = fields.text("type")?.unwrap_or_default();
    let bodies = [
        MessageBody::Prepare,
        MessageBody::Yes,
        MessageBody::No,
        MessageBody::Commit,
        MessageBody::Abort,
        MessageBody::Done,
        MessageBody::Inquire,
    ];
    let body = bodies
        .into_iter()
        .find(|body| body.kind().trace_name == kind)
        .ok_or_else(|| fields.invalid_field("type"))?;

    // Only Prepare carries a change.
    let text = fields.text("text")?;
    let change = if body == MessageBody::Prepare {
        text.as_deref()
            .and_then(message::parse_balance_command)
            .ok_or_else(|| fields.invalid_field("text"))?
    } else {
        0
    };
    Ok((
        fields.node("to")?,
        Message { transaction: fields.number("transaction")?, body, balance_change: change },
    ))
}

impl RecordedRun<TwoPhaseCommit> for ExternalStep {
    /// Gives `node`, which has taken the built-in step, the program's state and effects, and explains a mismatch.
    fn adopt_recorded_state(
        &self,
        step: RecordedStep<'_, TwoPhaseCommit>,
        node: &mut TwoPhaseCommit,
        out: &mut Out,
    ) {
        let RecordedStep { received, before, .. } = step;
        let expected = node.clone();
        self.replace_state(before, &expected, node, out.world.now);

        // A program may restore more than the protocol does. Whether that is safe shows in the steps that follow.
        let mismatch =
            if self.is_restart { None } else { self.check(before, &expected, node, received, out) };

        // A program with its own restart handler gets back the states that it wrote. For any other, synod reports a
        // transaction that is no longer open as aborted.
        if self.handles_restart {
            node.external_states = self.differing_states(node);
        }

        self.replace_effects(before, &expected, node, received, out);
        if let Some(mismatch) = mismatch {
            external::put_mismatch_first(mismatch, out);
        }
    }
}

impl ExternalStep {
    /// Gives a node the state that the program returned, and keeps apart what it has persisted if that differs.
    fn replace_state(
        &self,
        before: &TwoPhaseCommit,
        expected: &TwoPhaseCommit,
        node: &mut TwoPhaseCommit,
        now: u64,
    ) {
        node.disk = IndexedDisk::new(&self.disk);
        node.stale_disk = self.persisted.as_ref().filter(|disk| **disk != self.disk).map(IndexedDisk::new);
        node.open = self.open_transactions(before, expected, now);
    }

    /// The program's open transactions. It does not know their commands and start times, so those stay as they were.
    fn open_transactions(
        &self,
        before: &TwoPhaseCommit,
        expected: &TwoPhaseCommit,
        now: u64,
    ) -> OpenTransactions {
        let mut open = OpenTransactions::default();
        for (number, &Votes { participants, yes }) in &self.open {
            let known = before.open.get(number).or(expected.open.get(number));
            let command = known.map_or_default(|transaction| transaction.command.clone());
            let since = known.map_or(now, |transaction| transaction.start_ms);
            open.insert(*number, OpenTransaction { command, participants, yes_votes: yes, start_ms: since });
        }
        open
    }

    /// Replaces the effects of the built-in step. The disk and the messages come from the program, and the timers and
    /// the replies to clients follow from its state.
    fn replace_effects(
        &self,
        before: &TwoPhaseCommit,
        expected: &TwoPhaseCommit,
        node: &TwoPhaseCommit,
        received: Option<&Message>,
        out: &mut Out,
    ) {
        // A request stays accepted only if the program has recorded its transaction.
        out.list.retain(|effect| match effect {
            Effect::Because(_) => true,
            Effect::AcceptRequest(ticket) => node.disk.transactions.contains_key(&ticket.index),
            _ => false,
        });
        self.answer_clients(before, node, out);

        let has_timed_out = received.is_none() && expected.open.len() < before.open.len();
        let needs_new_timeout = before.open.is_empty() || has_timed_out;

        // The coordinator's timer keeps running until it fires or no transaction is open.
        if node.open.is_empty() {
            out.disarm(&VOTE_TIMEOUT);
        } else if needs_new_timeout {
            out.arm(&VOTE_TIMEOUT);
        }

        // A participant's timer runs while it is in doubt.
        if node.transaction_in_doubt().is_some() {
            out.arm(&INQUIRE_TIMER);
        } else {
            out.disarm(&INQUIRE_TIMER);
        }

        out.persist(self.persisted.as_ref().unwrap_or(&self.disk));
        for (to, message) in &self.sent {
            out.send(*to, message.clone());
        }
    }

    /// Tells the clients of the transactions that the program has closed whether they have committed.
    fn answer_clients(&self, before: &TwoPhaseCommit, after: &TwoPhaseCommit, out: &mut Out) {
        let closed = before.open.iter().filter(|(number, _)| !after.open.contains_key(number));
        for (&number, transaction) in closed {
            if self.commits(number) {
                out.reply(ticket(number), commit_result(transaction.command.clone(), number));
            } else {
                out.resolve_request(number, None);
            }
        }
    }

    /// The transactions whose state the program names differently than this node would.
    fn differing_states(&self, node: &TwoPhaseCommit) -> BTreeMap<u64, &'static str> {
        let mut names = self.state_names.clone();
        names.retain(|number, name| node.state_name(*number) != Some(name));
        names
    }

    /// Whether the coordinator commits a transaction that it closes.
    fn commits(&self, number: u64) -> bool {
        if let Some(state) = self.disk.transactions.get(&number) {
            return *state == TransactionState::Commit;
        }

        // With presumed commit, a coordinator keeps no record, so only its messages show the outcome.
        let mut messages = self.sent.iter().map(|(_, message)| message);
        messages.any(|message| message.transaction == number && message.body == MessageBody::Commit)
    }

    /// Returns why the step is wrong, if it is. With presumed abort, a participant may remember or forget a transaction
    /// that will not commit.
    fn check(
        &self,
        before: &TwoPhaseCommit,
        expected: &TwoPhaseCommit,
        actual: &TwoPhaseCommit,
        received: Option<&Message>,
        out: &Out,
    ) -> Option<Reason> {
        let fields = ["balance", "prepared", "transactions", "open"];
        let difference =
            external::differing_field(&fields, &actual.without_aborts(), &expected.without_aborts());
        if let Some(name) = difference {
            // The explanation quotes the state as the program wrote it.
            let as_returned =
                TwoPhaseCommit { external_states: self.differing_states(actual), ..actual.clone() };
            return external::wrong_field(name, &as_returned, expected, out);
        }

        let is_required = |to: NodeId, message: &Message| must_send(to, message, before, expected, received);
        external::missing_message(is_required, &self.sent, out)
            .or_else(|| external::unjustified_message(|message| actual.justifies(message), &self.sent, out))
    }
}

/// Whether a program must send a message that the built-in node sends. A message is optional if its receiver has already
/// decided, or will ask for the outcome.
fn must_send(
    to: NodeId,
    message: &Message,
    before: &TwoPhaseCommit,
    expected: &TwoPhaseCommit,
    received: Option<&Message>,
) -> bool {
    let number = message.transaction;
    let cause = received.map(|received| received.body);
    match (message.body, cause) {
        (MessageBody::Done, _) => false,
        // A participant need not repeat its vote once it knows the outcome.
        (MessageBody::Yes, _) => matches!(expected.state_of(number), Some(TransactionState::VotedYes(_))),
        // A vote on a closed transaction needs no reply, because the voter will ask.
        (_, Some(MessageBody::Yes)) => before.open.contains_key(&number),
        // After a no or a timeout, only the participants that are known to be in doubt must be told.
        (MessageBody::Abort, Some(MessageBody::No) | None) => before.yes_votes(number).contains(to),
        _ => true,
    }
}

impl TwoPhaseCommit {
    /// The state of each transaction as a single word.
    pub(crate) fn transaction_states(&self) -> BTreeMap<u64, &'static str> {
        let numbers = self.disk.transactions.keys().chain(self.external_states.keys());
        numbers.filter_map(|number| Some((*number, self.state_name(*number)?))).collect()
    }

    /// The transaction for which a participant has locked its account.
    pub(crate) fn locking_transaction(&self) -> Option<u64> {
        self.disk.transaction_in_doubt().map(|(number, _)| number)
    }

    /// The yes votes that the coordinator has counted for an open transaction.
    pub(crate) fn yes_votes(&self, number: u64) -> NodeSet {
        self.open.get(&number).map_or_default(|open| open.yes_votes)
    }

    /// This node without a participant's records of transactions that will not commit.
    fn without_aborts(&self) -> TwoPhaseCommit {
        let mut disk = self.disk.to_disk();
        let is_aborted =
            |state: &TransactionState| matches!(state, TransactionState::VotedNo | TransactionState::Abort);
        Arc::make_mut(&mut disk.transactions).retain(|_, state| !is_aborted(state));
        TwoPhaseCommit { disk: IndexedDisk::new(&disk), ..self.clone() }
    }

    /// Whether it is safe for a node in this state to send this message.
    fn justifies(&self, message: &Message) -> bool {
        let state = self.disk.transactions.get(&message.transaction);
        let is_prepared = matches!(state, Some(TransactionState::VotedYes(_)));
        let is_committed = state == Some(&TransactionState::Commit);

        if self.is_coordinator() {
            return match message.body {
                MessageBody::Commit => is_committed,
                MessageBody::Abort => !is_committed && !self.open.contains_key(&message.transaction),
                MessageBody::Prepare
                | MessageBody::Yes
                | MessageBody::No
                | MessageBody::Done
                | MessageBody::Inquire => false,
            };
        }
        match message.body {
            MessageBody::Yes => is_prepared || is_committed,
            MessageBody::No => !is_prepared && !is_committed,
            MessageBody::Done => !is_prepared,
            MessageBody::Inquire => true,
            MessageBody::Prepare | MessageBody::Commit | MessageBody::Abort => false,
        }
    }
}
