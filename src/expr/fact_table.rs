//! The names and types of all facts, as `synod facts` prints them. Expressions are checked against these
//! tables and look up facts one at a time.
//!
//! The catalog key of a fact's description is `fact.<name>`.
//!
//! A *fact* is a named part of the cluster's state. Here are the facts that all protocols share; a protocol's `Profile`
//! adds its own. The rows of the tables have three forms:
//!
//! | Row | Meaning |
//! |---|---|
//! | [`Fact::from_state`] with `"sent", "number", read` | The fact `sent` is a number, and the function `read` computes it. |
//! | [`Fact::from_evaluator`] with `"messages", "list of messages"` | Its value is no `Datum`, so [`lookup_special`] computes it. |
//! | [`FactSignature::new`] with `"up", "true or false"` | The name and type of a field, whose value its owner supplies |
//!
//! A type is written in English, because `synod facts` prints it. The type checker reads it too: `list of` begins a
//! list, words in single quotes are the possible values, and a list in parentheses holds the arguments of a function.

use super::value::Value;
use crate::model::statistics::{availability, moved_key_count};
use crate::model::{
    Datum, Distribution, Fact, FactSignature, FactSource, Facts, Measurement, NodeId, NodeSet, Profile,
};
use std::collections::BTreeSet;

/// Facts of every cluster. `n1` stands for all of `n1` to `n9`.
pub static CLUSTER: &[Fact] = &[
    // The nodes and the network.
    Fact::from_state("nodes", "list of node facts", |facts| {
        Datum::NodesWithFacts(NodeSet::full(facts.config.nodes))
    }),
    Fact::from_evaluator("n1", "node facts"),
    Fact::from_state("down", "list of nodes", |facts| facts.down().into()),
    Fact::from_state("paused", "list of nodes", |facts| facts.paused().into()),
    Fact::from_state("cuts", "number", |facts| {
        facts.cut_links.iter().flat_map(|cut| cut.iter()).count().into()
    }),
    Fact::from_state("cut_off", "list of nodes", cut_off_nodes),
    Fact::from_state("quorum", "number", |facts| facts.quorum()),
    Fact::from_evaluator("messages", "list of messages"),
    // What clients have seen. `told` holds the commands that were acknowledged to them.
    Fact::from_state("told", "list of texts", acknowledged_commands),
    Fact::from_state("clients", "list of requests", |facts| facts.clients.to_datum()),
    Fact::from_state("linearizable", "true or false or none", |facts| facts.clients.linearizable().into()),
    // The guarantees, the rules of the protocol that nodes have followed, and the injected bugs (`broken`).
    Fact::from_state("violated", "list of guarantees", violated_guarantees),
    Fact::from_state("rules", "list of rules", rules_applied),
    Fact::from_state("last_rules", "list of rules", |facts| {
        list(facts.last_rules.iter().map(|rule| rule.name))
    }),
    Fact::from_state("broken", "list of breakages", |facts| {
        list(facts.injected_bugs.iter().map(|bug| bug.name))
    }),
    // The counters and the clock of the run.
    Fact::from_state("sent", "number", |facts| facts.sent_count.into()),
    Fact::from_state("delays", "number", |facts| facts.message_delays.into()),
    Fact::from_state("step", "number", |facts| facts.step.into()),
    Fact::from_state("time", "milliseconds", |facts| facts.time.into()),
    // Other runs.
    Fact::from_evaluator("twin", "all facts of a second run"),
    Fact::from_evaluator("measured", "what a lesson has measured"),
    // Formulas, which do not depend on the state.
    Fact::from_evaluator("availability", "(nodes, probability) probability"),
    Fact::from_evaluator("moved", "(groups, groups, 'modulo' or 'ring') number"),
];

/// The nodes whose intact two-way links do not connect them with a majority. Crashes make no difference.
fn cut_off_nodes(facts: &Facts) -> Datum {
    let voters = facts.config.acceptors();
    let is_cut =
        |from: NodeId, to: NodeId| facts.cut_links.get(from.index()).is_some_and(|cut| cut.contains(to));
    let linked_count =
        |node: NodeId| voters.iter().filter(|other| !is_cut(node, *other) && !is_cut(*other, node)).count();

    let cut_off: NodeSet =
        facts.config.node_ids().filter(|node| linked_count(*node) < voters.majority_size()).collect();
    cut_off.into()
}

/// The commands that clients were told are committed, sorted and without duplicates.
fn acknowledged_commands(facts: &Facts) -> Datum {
    let entries = facts.safety.acknowledged.entries();
    let commands: BTreeSet<_> = entries.into_iter().filter_map(|(_, entry)| entry.command).collect();
    list(commands)
}

fn violated_guarantees(facts: &Facts) -> Datum {
    list(facts.safety.violations.iter().map(|violation| violation.guarantee))
}

/// The rules that some node has followed in this run. The history has one bit for each rule of the protocol.
fn rules_applied(facts: &Facts) -> Datum {
    let applied_bits = facts.safety.applied_rules;
    let mut names = Vec::new();
    for (index, rule) in facts.profile.rules.iter().enumerate() {
        if applied_bits & (1 << index) != 0 {
            names.push(Datum::from(rule.name));
        }
    }
    Datum::List(names)
}

fn list<T: Into<Datum>>(items: impl IntoIterator<Item = T>) -> Datum {
    Datum::List(items.into_iter().map(Into::into).collect())
}

/// The facts that every node has.
pub static NODE: &[FactSignature] = &[
    FactSignature::new("id", "node"),
    FactSignature::new("up", "true or false"),
    FactSignature::new("timers", "list of timers"),
];

/// The facts that every message has.
pub static MESSAGE: &[FactSignature] = &[
    FactSignature::new("id", "number"),
    FactSignature::new("kind", "text"),
    FactSignature::new("type", "text"),
    FactSignature::new("from", "node"),
    FactSignature::new("to", "node"),
    FactSignature::new("held", "true or false"),
];

/// Fields of log entries, ballots, proposers, requests and measurements.
pub static PARTS: &[FactSignature] = &[
    // A request of a client.
    FactSignature::new("node", "node"),
    FactSignature::new("text", "text"),
    FactSignature::new("asked", "milliseconds"),
    FactSignature::new("latency", "milliseconds or none"),
    FactSignature::new("answer", "what the key holds, or none"),
    FactSignature::new("state", "'waiting', 'told', 'refused' or 'unknown'"),
    // A log entry.
    FactSignature::new("term", "number"),
    FactSignature::new("index", "number"),
    FactSignature::new("slot", "number"),
    FactSignature::new("command", "text or none"),
    // A ballot.
    FactSignature::new("round", "number"),
    FactSignature::new("proposer", "node"),
    // A proposer. Its `wish` is the value that its client has requested.
    FactSignature::new("phase", "'prepare', 'propose', 'lead' or 'done'"),
    FactSignature::new("ballot", "ballot"),
    FactSignature::new("value", "text"),
    FactSignature::new("wish", "text"),
    // More fields of a request.
    FactSignature::new("mode", "text"),
    FactSignature::new("told", "milliseconds"),
    FactSignature::new("number", "number"),
    FactSignature::new("stale", "true or false"),
    // A period of leadership.
    FactSignature::new("since", "milliseconds"),
    FactSignature::new("until", "milliseconds or none"),
    // A measurement: the number of values, their minimum, median, 99th percentile and maximum.
    FactSignature::new("count", "number"),
    FactSignature::new("least", "number"),
    FactSignature::new("median", "number"),
    FactSignature::new("p99", "number"),
    FactSignature::new("most", "number"),
];

/// A name that the screen shows for a node's field. Expressions accept it too.
struct Alias {
    shown: &'static str,
    field: &'static str,
}

/// The headings of the node table that are not the names of their fields. Help and hints use them.
static HEADINGS: [Alias; 10] = [
    Alias { shown: "term", field: "current_term" },
    Alias { shown: "votedFor", field: "voted_for" },
    Alias { shown: "commitIndex", field: "commit_index" },
    Alias { shown: "lastApplied", field: "last_applied" },
    Alias { shown: "nextIndex", field: "next_index" },
    Alias { shown: "matchIndex", field: "match_index" },
    Alias { shown: "votes", field: "votes_granted" },
    Alias { shown: "data", field: "store" },
    Alias { shown: "version", field: "number" },
    Alias { shown: "applied", field: "executed" },
];

/// Other labels that the screen uses for a node's fields.
static LABELS: [Alias; 5] = [
    Alias { shown: "config", field: "members" },
    Alias { shown: "accepted", field: "accepted_value" },
    Alias { shown: "proposal", field: "proposer" },
    Alias { shown: "applied_up_to", field: "last_applied" },
    Alias { shown: "voted_yes", field: "yes" },
];

/// The name that help and hints use for a node's field.
pub(crate) fn shown_field(name: &'static str) -> &'static str {
    HEADINGS.iter().find(|alias| alias.field == name).map_or(name, |alias| alias.shown)
}

/// The field among `known` that a name stands for. The name may be that of the field, a label on the screen, or the
/// papers' spelling, such as `prevLogIndex` for `prev_log_index`.
pub(crate) fn field_named(name: &str, known: &[&'static str]) -> Option<&'static str> {
    if let Some(field) = known.iter().find(|field| **field == name) {
        return Some(field);
    }

    let mut fields = known.iter().copied();
    match HEADINGS.iter().chain(&LABELS).find(|alias| alias.shown == name) {
        Some(alias) => fields.find(|field| *field == alias.field),
        None => fields.find(|field| is_camel_case_of(name, field)),
    }
}

/// Whether a name is a field of several words without its underscores, in any case.
fn is_camel_case_of(name: &str, field: &str) -> bool {
    field.contains('_') && field.replace('_', "").eq_ignore_ascii_case(name)
}

/// Iterates over the cluster facts of a protocol.
pub fn cluster(profile: &Profile) -> impl Iterator<Item = FactSignature> + Clone {
    CLUSTER.iter().chain(profile.facts).map(|fact| fact.signature)
}

/// Iterates over the node facts of a protocol.
pub fn node(profile: &Profile) -> impl Iterator<Item = FactSignature> + Clone {
    let protocol_facts = profile.fact_fields().map(|field| FactSignature::new(field.name, field.fact_type));
    NODE.iter().copied().chain(protocol_facts)
}

/// Iterates over the message facts of a protocol.
pub fn message(profile: &Profile) -> impl Iterator<Item = FactSignature> + Clone {
    MESSAGE.iter().chain(profile.message_fields).copied()
}

/// Returns the subfields of a node's field, such as `round` in `n1.promised.round`. Most fields have none.
pub fn parts(field: &str) -> &'static [&'static str] {
    match field {
        "promised" | "accepted_ballot" => &["round", "proposer"],
        "proposer" => &["phase", "ballot", "value", "wish"],
        _ => &[],
    }
}

/// Returns the value of a fact with these arguments, or `None` if the name or the arguments are invalid.
pub fn lookup<'a>(facts: &'a Facts, name: &str, arguments: &[Value<'a>]) -> Option<Value<'a>> {
    let mut definitions = CLUSTER.iter().chain(facts.profile.facts);
    let fact = definitions.find(|definition| definition.signature.name == name);
    let datum = match fact.map(|fact| &fact.source) {
        Some(FactSource::State(read)) => read(facts),
        Some(FactSource::SafetyHistory(read)) => read(&facts.safety),
        Some(FactSource::Call(read)) => {
            let [argument] = arguments else { return None };
            read(facts, &as_datum(argument)?)?
        }
        Some(FactSource::Evaluator) | None => return lookup_special(facts, name, arguments),
    };

    match datum {
        // The datum has only the ids, but an expression may then read the nodes' fields.
        Datum::NodesWithFacts(ids) => {
            let nodes = ids.iter().filter_map(|id| facts.node(id));
            Some(Value::List(nodes.map(Value::Node).collect()))
        }
        datum => Some(datum.into()),
    }
}

/// Converts the argument of a fact, which must be a string or a non-negative integer.
fn as_datum(argument: &Value<'_>) -> Option<Datum> {
    match argument.text() {
        Some(text) => Some(String::from(text).into()),
        None => as_count(argument).map(Datum::from),
    }
}

fn as_count(argument: &Value<'_>) -> Option<u64> {
    u64::try_from(argument.as_integer()?).ok()
}

/// Looks up a node, or a fact whose value is not a [`Datum`].
fn lookup_special<'a>(facts: &'a Facts, name: &str, arguments: &[Value<'a>]) -> Option<Value<'a>> {
    let value = match (name, arguments) {
        ("messages", _) => Value::List(facts.messages.iter().map(Value::Message).collect()),
        ("measured", _) => {
            let records =
                facts.measurements.iter().map(|measured| (measured.id.clone(), measurement_record(measured)));
            Value::record(records)
        }
        ("availability", [nodes, probability_down]) => {
            Value::Float(availability(as_count(nodes)?, probability_down.number()?)?)
        }
        ("moved", [old_groups, new_groups, scheme]) => Value::Integer(
            moved_key_count(as_count(old_groups)?, as_count(new_groups)?, scheme.text()?)?.into(),
        ),
        _ => {
            let id = name.parse().ok()?;
            facts.node(id).map_or(Value::Missing, Value::Node)
        }
    };
    Some(value)
}

/// Builds the record behind `measured.ID.median`, or `measured.ID.majority.median` if there are several
/// variants.
fn measurement_record(measured: &Measurement) -> Value<'static> {
    let distributions = measured.distributions.as_slice();
    match distributions {
        [only] if only.name.is_empty() => distribution_record(only),
        variants => {
            Value::record(variants.iter().map(|variant| (variant.name.clone(), distribution_record(variant))))
        }
    }
}

fn distribution_record(distribution: &Distribution) -> Value<'static> {
    let [least, median, p99, most] = match distribution.quantiles {
        Some(ranks) => ranks.map(Value::from),
        None => [const { Value::Nothing }; 4],
    };
    let count = Value::Integer(distribution.count as i128);
    Value::record([("count", count), ("least", least), ("median", median), ("p99", p99), ("most", most)])
}
