//! Builds the JSON requests that an [external program](super::external) gets.
//!
//! A request is one line with everything that a step depends on: `me` is the node's name, `nodes` lists all nodes,
//! `state` is the node's state, and `kind` says what happens: `deliver`, `timeout`, `client_request` or `restart`.

use super::Cluster;
use crate::model::{Datum, NodeId};
use crate::protocol::external::{ExternalServer, Stimulus};
use crate::protocol::{Effects, Input, Message, Protocol};
use crate::sim::network::Envelope;
use serde_json::{Map, Value, json};
use std::fmt::Write;

impl<P: Protocol> Cluster<P> {
    /// Builds the JSON request for a step. Returns `None` if no program handles the step.
    pub(super) fn build_request(
        &self,
        id: NodeId,
        cause: Option<&Envelope<P::Message>>,
        stimulus: &Stimulus<P>,
    ) -> Option<String> {
        let program = self.program.as_ref().filter(|program| program.runs_node(id))?;
        let adapter = self.adapter?;
        let Stimulus::Input(input) = stimulus else { return self.restart_request(id, adapter) };

        let request = self.input_request(id, adapter, input);
        let mut text = escape_non_ascii(serde_json::to_string(&request).ok()?);
        if let Some(own_fields) = &self.host(id).own_fields {
            text = with_extra_fields(&text, "state", own_fields)?;
        }

        // A message also carries the fields that its sender added to it, or that a test supplies in their place.
        let Some(envelope) = cause else { return Some(text) };
        let attached = self.network.extra_fields.get(&envelope.id).cloned();
        match attached.or_else(|| program.added_fields(&text)) {
            Some(extra_fields) => with_extra_fields(&text, "message", &extra_fields),
            None => Some(text),
        }
    }

    /// The request for a restart, if the node's program has a handler for it.
    fn restart_request(&self, id: NodeId, adapter: &ExternalServer<P>) -> Option<String> {
        let host = self.host(id);
        let handler = host.program_disk.as_ref()?;
        let new_node = P::boot(id, P::Disk::default(), &mut Effects::new(id, None, self.world()));
        let state = adapter.state_at_restart(handler, &host.node, &new_node);

        let nodes: Vec<&str> = self.config.node_ids().map(NodeId::name).collect();
        let request = json!({"me": id.name(), "nodes": nodes, "state": state, "kind": "restart"});
        Some(escape_non_ascii(request.to_string()))
    }

    /// Builds the request for an input: the node's name, all nodes, its state and the event.
    fn input_request(&self, id: NodeId, adapter: &ExternalServer<P>, input: &Input<P>) -> Datum {
        let nodes = Datum::List(self.config.node_ids().map(|node| node.name().into()).collect());
        let state = (adapter.state)(&self.host(id).node);
        let mut request = vec![("me", id.name().into()), ("nodes", nodes), ("state", state)];

        match input {
            Input::Receive { from, message } => {
                let mut body = vec![("type", message.kind().trace_name.into()), ("from", from.name().into())];
                body.extend(message.fields());
                request.extend([("kind", "deliver".into()), ("message", Datum::Record(body))]);
            }
            Input::Timeout(timer, _) => {
                request.extend([("kind", "timeout".into()), ("timer", timer.name.into())]);
            }
            Input::Request(command, number) => {
                request.extend([("kind", "client_request".into()), ("command", command.into())]);
                // Include the number only if it is needed, so that equal inputs stay equal.
                if adapter.includes_request_number {
                    request.push(("number", (*number).into()));
                }
            }
        }
        Datum::Record(request)
    }
}

/// Adds the fields of a JSON object to one part of a request.
fn with_extra_fields(request: &str, part: &str, extra_fields: &str) -> Option<String> {
    let mut request: Value = serde_json::from_str(request).ok()?;
    let extra_fields: Map<String, Value> = serde_json::from_str(extra_fields).ok()?;
    request[part].as_object_mut()?.extend(extra_fields);
    Some(escape_non_ascii(request.to_string()))
}

/// Escapes the characters outside ASCII in a JSON text, because a program may read its input in any encoding.
fn escape_non_ascii(json: String) -> String {
    if json.is_ascii() {
        return json;
    }

    let mut escaped = String::new();
    for unit in json.encode_utf16() {
        match char::from_u32(unit.into()).filter(char::is_ascii) {
            Some(ascii) => escaped.push(ascii),
            None => write!(escaped, "\\u{unit:04x}").expect("writing to a string does not fail"),
        }
    }
    escaped
}
