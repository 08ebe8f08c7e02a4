//! What a node knows when a message arrives: its own state, and the content of the message. Conditions of answers and
//! traps may use nothing else.

use crate::model::{
    AnyEnvelope, Ballot, Command, Datum, Entries, Event, Field, Log, NodeFacts, NodeId, NodeSet,
    majority_size,
};

/// A node just before it handles an event. A field that does not exist reads as nothing, 0, false or an empty set.
pub(crate) struct NodeView<'a> {
    pub(crate) node: &'a NodeFacts,
    pub(crate) event: &'a Event,
    /// `None` for requests and timers.
    pub(crate) message: Option<&'a dyn AnyEnvelope>,
    pub(crate) node_count: usize,
}

impl NodeView<'_> {
    /// A fact of the node. It is found by its name, so a condition of Paxos also works for Multi-Paxos.
    pub(crate) fn own_field(&self, field: &Field) -> Datum {
        self.node.field(field.name).unwrap_or(Datum::Nothing)
    }

    pub(crate) fn own_number(&self, field: &Field) -> u64 {
        number_or_zero(self.node.field(field.name))
    }

    pub(crate) fn own_nodes(&self, field: &Field) -> NodeSet {
        match self.own_field(field) {
            Datum::Nodes(nodes) => nodes,
            _ => NodeSet::default(),
        }
    }

    pub(crate) fn own_ballot(&self, field: &Field) -> Option<Ballot> {
        ballot_in(&self.own_field(field))
    }

    pub(crate) fn has_role(&self, role: &'static str) -> bool {
        self.node.field("role") == Some(Datum::Keyword(role))
    }

    pub(crate) fn log(&self) -> Log {
        self.node.log().unwrap_or_default()
    }

    /// A field of the message, by its name in traces.
    pub(crate) fn message_field(&self, name: &str) -> Datum {
        self.message.and_then(|message| message.field(name)).unwrap_or(Datum::Nothing)
    }

    pub(crate) fn message_number(&self, name: &str) -> u64 {
        number_or_zero(Some(self.message_field(name)))
    }

    pub(crate) fn message_flag(&self, name: &str) -> bool {
        self.message_field(name) == Datum::Flag(true)
    }

    pub(crate) fn message_ballot(&self, name: &str) -> Option<Ballot> {
        ballot_in(&self.message_field(name))
    }

    /// The log entries in the message.
    pub(crate) fn message_entries(&self) -> Entries {
        if let Datum::Entries(entries) = self.message_field("entries") {
            entries
        } else {
            // Entries are a slice of a log, so the empty list is a slice of the empty log.
            Log::default().slice(0, 0)
        }
    }

    /// The command of a client's request.
    pub(crate) fn command(&self) -> Option<&Command> {
        if let Event::Request(_, command) = self.event { Some(command) } else { None }
    }

    /// The kind of the message as scripts name it, or an empty string.
    pub(crate) fn message_kind(&self) -> &'static str {
        self.message.map_or("", |message| message.kind().script_name)
    }

    pub(crate) fn sender(&self) -> Option<NodeId> {
        self.message.map(AnyEnvelope::from)
    }

    pub(crate) fn majority(&self) -> usize {
        majority_size(self.node_count)
    }
}

/// The number in a field, or 0 if it holds none.
pub(crate) fn number_or_zero(datum: Option<Datum>) -> u64 {
    if let Some(Datum::Number(number)) = datum { number } else { 0 }
}

/// A field of a record, or nothing.
pub(crate) fn record_field(record: &Datum, name: &str) -> Datum {
    let Datum::Record(fields) = record else { return Datum::Nothing };
    let field = fields.iter().find(|(field_name, _)| *field_name == name);
    field.map_or(Datum::Nothing, |(_, value)| value.clone())
}

/// The ballot that a field holds, if any.
pub(super) fn ballot_in(datum: &Datum) -> Option<Ballot> {
    if let Datum::Ballot(ballot) = datum { Some(*ballot) } else { None }
}
