//! Exports a run as a `consensus-trace/1` trace, with one JSON object on each line.
//!
//! The first line is a header. Every other line is a step: what happened, what was sent, and the full state
//! of each node that changed. The format represents partitions directly but other link changes only as notes,
//! so one event may need two steps. Steps therefore have their own numbers, and each names its
//! *moment*, which is the position of its event in the history.

use super::isolate::partition_groups;
use crate::catalog;
use crate::model::{
    AdminCommand, AnyEnvelope, Clients, Datum, Event, Link, LinkSelection, NodeFacts, NodeId, NodeSet,
    TimeRange,
};
use crate::sim::history::{History, Moment, MomentId};
use crate::sim::script::resolve::command_of;
use crate::sim::{Simulation, Step};
use serde_json::{Map, Value, json};
use std::collections::BTreeSet;
use std::fmt;
use std::sync::Arc;

/// The trace of the path from the start to `last_moment`.
pub fn trace(history: &History, last_moment: MomentId) -> String {
    Trace { history, last_moment, is_compact: false }.to_string()
}

/// A trace that is made step by step while it is written, because it can be far larger than its run.
pub(crate) struct Trace<'a> {
    pub history: &'a History,
    /// The last moment.
    pub last_moment: MomentId,
    /// Whether a state lists only the changes of its log and its other long collections, instead of repeating them.
    pub is_compact: bool,
}

impl fmt::Display for Trace<'_> {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Trace { history, last_moment, is_compact } = *self;
        let mut sim = history.initial_cluster();
        let path: Vec<(MomentId, &Moment)> =
            history.path(last_moment).into_iter().filter_map(|id| Some((id, history.moment(id)?))).collect();
        writeln!(out, "{}", header(&*sim, &path))?;

        let mut writer = Writer { is_compact, clients: sim.clients().clone(), ..Writer::default() };
        for (id, moment) in path {
            let step =
                sim.apply(&moment.event, moment.time).expect("a moment of the history can be replayed");
            writer.write_event(&step, id, &moment.command.to_string(), &*sim);
            out.write_str(&writer.text)?;
            writer.text.clear();
            writer.clients = sim.clients().clone();
        }
        Ok(())
    }
}

/// A two-line trace of a single step: a header with the state of its node, and the step. Other nodes are
/// omitted.
pub(crate) fn single_step_trace(before: &dyn Simulation, step: &Step) -> [Value; 2] {
    let mut header = header(before, &[]);
    header["initial"] = json!({});
    if let Some(node) = step.node {
        header["initial"][node.name()] = json!(before.facts().node(node).map(state_json));
    }

    let mut after = before.fork();
    let script_line = command_of(&step.event, before).to_string();
    let replayed = after.apply(&step.event, step.time);
    debug_assert!(replayed.is_ok(), "a step that has happened can be replayed");

    let mut writer = Writer { clients: before.clients().clone(), ..Writer::default() };
    writer.write_event(step, 1, &script_line, &*after);
    [header, serde_json::from_str(&writer.text).unwrap_or_default()]
}

/// Collects the lines of the steps of a trace.
#[derive(Default)]
struct Writer {
    text: String,
    steps_written: u64,
    /// Whether the last step about links was a partition.
    is_partitioned: bool,
    /// See [`Trace::is_compact`].
    is_compact: bool,
    /// The client history before the next event.
    clients: Arc<Clients>,
}

impl Writer {
    fn write_line(&mut self, value: &Value) {
        self.text.push_str(&value.to_string());
        self.text.push('\n');
    }

    /// Writes the steps for one event. `after` is the cluster after it.
    fn write_event(&mut self, step: &Step, moment: MomentId, script_line: &str, after: &dyn Simulation) {
        let changes_links = matches!(step.event, Event::Cut(..) | Event::Partition(_) | Event::Heal(_));
        if !changes_links {
            let (kind, details) = describe_event(&step.event, script_line, after);
            let details = self.with_answers(details, step, after);
            return self.write_step(kind, step, moment, script_line, details);
        }

        // A note does not end a partition, so that takes a step of its own.
        let (kind, details) = describe_links(&after.facts().cut_links);
        if self.is_partitioned && kind == "note" {
            self.write_step("heal", step, moment, script_line, json!({}));
        }
        self.is_partitioned = kind == "partition";
        self.write_step(kind, step, moment, script_line, details);
    }

    /// Adds the field `answers` to the details of a step that answers reads. It has their numbers, counted from 1.
    fn with_answers(&self, mut details: Value, step: &Step, after: &dyn Simulation) -> Value {
        let follows_read_rule = step.reasons.iter().any(|reason| reason.rule.row == "read");
        if !follows_read_rule {
            return details;
        }

        let answered = after.clients().reads_answered_in(step.number, &self.clients);
        if !answered.is_empty() {
            details["answers"] = answered.iter().rev().map(|index| index + 1).collect();
        }
        details
    }

    /// Writes a step. `details` is an object with the fields that only steps of this kind have.
    fn write_step(&mut self, kind: &str, step: &Step, moment: MomentId, script_line: &str, details: Value) {
        self.steps_written += 1;
        let mut object = json!({
            "step": self.steps_written, "time": step.time, "kind": kind, "node": step.node.map(NodeId::name),
            "message": step.message.as_deref().map(message_json),
        });
        if let Value::Object(details) = details {
            for (name, value) in details {
                object[name] = value;
            }
        }

        object["sent"] = step.sent.iter().map(|envelope| message_json(envelope.as_ref())).collect();
        object["states"] = self.changed_states(step).into();
        object["moment"] = json!(moment);
        object["line"] = script_line.into();
        object["rules"] = step.reasons.iter().map(|reason| reason.rule.name).collect();

        let timers = started_timers(step);
        if !timers.is_empty() {
            object["timers"] = timers.into();
        }
        self.write_line(&object);
    }

    /// The new state of the step's node under its name, unless that state is unchanged.
    fn changed_states(&self, step: &Step) -> Map<String, Value> {
        let mut states = Map::new();
        let Some((before, after)) = &step.before_and_after else { return states };

        // The old state is written in the same form as the new one, so that the two can be compared.
        let (old_state, new_state) = if self.is_compact {
            (compact_state_json(before, before), compact_state_json(before, after))
        } else {
            (state_json(before), state_json(after))
        };
        if new_state != old_state {
            states.insert(after.id.to_string(), new_state);
        }
        states
    }
}

/// The due times of the timers that a step has started, by name.
fn started_timers(step: &Step) -> Map<String, Value> {
    let Some((before, after)) = &step.before_and_after else { return Map::new() };
    let started = after.timers.iter().filter(|timer| !before.timers.contains(timer));
    started.map(|(timer, due)| (timer.name.into(), json!(due))).collect()
}

/// The kind of step for an event that does not cut or heal links, and the fields of that kind.
fn describe_event<'a>(event: &Event, script_line: &'a str, after: &dyn Simulation) -> (&'a str, Value) {
    // Most kinds are named after their script command.
    let verb = script_line.split(' ').next().unwrap_or_default();
    match event {
        Event::Timeout(_, timer, None) => ("timeout", json!({"timer": timer.name})),
        Event::Timeout(_, timer, Some(node)) => {
            ("timeout", json!({"timer": timer.name, "choice": node.name()}))
        }
        Event::SetLatency(LinkSelection::Node(node), span) => {
            ("slow", json!({"node": node.name(), "latency": range_json(span)}))
        }
        Event::SetLatency(LinkSelection::Link(Link { from, to, is_two_way }), span) => (
            "slow",
            json!({"from": from.name(), "to": to.name(), "both": is_two_way, "latency": range_json(span)}),
        ),
        Event::SetTimeouts(node, span) => (verb, json!({"node": node.name(), "timeouts": range_json(span)})),
        Event::Request(_, command) => ("client_request", json!({"command": command.as_str()})),
        Event::Read(_, key, mode) => {
            (verb, json!({"key": &**key, "mode": mode.name(), "request": after.clients().len()}))
        }
        Event::Retry(number, _) => (verb, json!({"request": number})),
        Event::Admin(from, AdminCommand::TransferLeadership(to)) => {
            (verb, json!({"from": from.name(), "to": to.name()}))
        }
        Event::Admin(_, AdminCommand::ForceMembers(members)) => {
            (verb, json!({"members": members.to_string()}))
        }
        Event::Admin(_, AdminCommand::SetNextRound(round)) => (verb, json!({"round": round})),
        Event::Restore(_, backup) => (verb, json!({"restored": backup.step})),
        Event::Pause(node) | Event::Resume(node) => (verb, json!({"node": node.name()})),
        Event::SetLoss(percent) => ("note", json!({"loss": percent})),
        Event::Hold(_) | Event::Release(_) | Event::InjectBug(_) | Event::FixBug(_) => ("note", json!({})),
        _ => (verb, json!({})),
    }
}

fn range_json(span: &Option<TimeRange>) -> Value {
    span.map_or(Value::Null, |TimeRange(low, high)| json!([low, high]))
}

/// The kind of step for the cut links, with its fields: `heal` if there are none, `partition` if they exactly separate
/// groups, and otherwise `note`. `cuts` has, for each node, the nodes that it cannot reach.
fn describe_links(cuts: &[NodeSet]) -> (&'static str, Value) {
    if cuts.iter().all(|cut| cut.is_empty()) {
        return ("heal", json!({}));
    }
    let nodes = NodeSet::full(cuts.len() as u8);
    if let Some(groups) = partition_groups(nodes, |node| nodes.without(cuts[node.index()])) {
        let names: Vec<Vec<&str>> =
            groups.iter().map(|group| group.iter().map(NodeId::name).collect()).collect();
        return ("partition", json!({"groups": names}));
    }

    let mut links = Vec::new();
    for (from, cut) in nodes.iter().zip(cuts) {
        links.extend(cut.iter().map(|to| [from.name(), to.name()]));
    }
    ("note", json!({"cuts": links}))
}

/// The first line of a trace, which describes the cluster.
fn header(start: &dyn Simulation, path: &[(MomentId, &Moment)]) -> Value {
    let facts = start.facts();
    let names: Vec<&str> = facts.nodes.iter().map(|node| node.id.name()).collect();

    let mut bugs: BTreeSet<&str> = facts.injected_bugs.iter().map(|bug| bug.name).collect();
    for (_, moment) in path {
        if let Event::InjectBug(bug) = &moment.event {
            bugs.insert(bug.name);
        }
    }

    // An extra option is listed only if it differs from its default.
    let mut options = json!({"broken": bugs});
    for option in facts.profile.options {
        let has_default_value = facts.config.option_is(option, option.default_value);
        if !option.is_extension || !has_default_value {
            options[option.name] = option_json(&option.get(&facts.config));
        }
    }

    let mut header = json!({
        "schema": "consensus-trace/1", "protocol": facts.profile.name, "nodes": names, "seed": facts.config.seed,
        "tool": env!("CARGO_PKG_NAME"), "version": env!("CARGO_PKG_VERSION"), "options": options,
    });

    // Only the nodes that do not start with an empty disk have an initial state.
    let empty_cluster = catalog::with_empty_disks(start).expect("a running protocol is in the catalog");
    for (node, empty_node) in facts.nodes.iter().zip(&empty_cluster.facts().nodes) {
        if !node.has_same_state(empty_node) {
            header["initial"][node.id.to_string()] = state_json(node);
        }
    }
    header
}

/// An option as JSON: a flag, a number or a word.
fn option_json(value: &str) -> Value {
    match value {
        "on" => Value::Bool(true),
        "off" => Value::Bool(false),
        word => word.parse::<u64>().map_or_else(|_| word.into(), Value::from),
    }
}

fn message_json(message: &dyn AnyEnvelope) -> Value {
    let from = message.from().name();
    let to = message.to().name();
    let mut object = json!({"id": message.id().0, "type": message.kind().trace_name, "from": from, "to": to});
    if let Some(id) = message.reply_to() {
        object["in_reply_to"] = id.0.into();
    }
    with_fields(object, message.fields())
}

fn state_json(node: &NodeFacts) -> Value {
    with_fields(json!({"up": node.up}), node.traced_fields())
}

/// A state that repeats no long collection. Its log begins at the first entry that has changed, with the index of that
/// entry in `log_from`. Of the other collections, `changes` has the changed items.
fn compact_state_json(before: &NodeFacts, after: &NodeFacts) -> Value {
    let mut fields = Vec::new();
    let mut changes = Vec::new();
    for field in after.stored_fields() {
        if let Some(items) = (field.changes)(&*before.state, &*after.state) {
            if items.pair_count() != Some(0) {
                changes.push((field.name, items));
            }
            continue;
        }
        let Some(value) = after.traced_value(field) else { continue };

        // After a new snapshot, the entries begin at another index, and all of them are written.
        if let Datum::Entries(new) = &value
            && let Datum::Entries(old) = before.read(field.whole())
            && old.prev_index() == new.prev_index()
        {
            let changed = new.starting_after(old.log().common_prefix_len(new.log()));
            fields.push(("log_from", Datum::Number(changed.prev_index() + 1)));
            fields.push((field.name, Datum::Entries(changed)));
        } else {
            fields.push((field.name, value));
        }
    }

    if !changes.is_empty() {
        fields.push(("changes", Datum::Record(changes)));
    }
    with_fields(json!({"up": after.up}), fields)
}

/// Adds fields to a JSON object.
fn with_fields(mut object: Value, fields: impl IntoIterator<Item = (&'static str, Datum)>) -> Value {
    for (name, datum) in fields {
        object[name] = json!(datum);
    }
    object
}
