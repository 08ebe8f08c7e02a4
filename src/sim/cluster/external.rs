//! Nodes that an external program runs. The program computes each step, and the protocol's adapter checks
//! the result.

use super::Cluster;
use crate::model::{BugSet, Datum, Diagnostic, NodeId, NodeSet};
use crate::protocol::departures::BuiltInStep;
use crate::protocol::external::{self, ExternalServer, ParsedResponse, Stimulus};
use crate::protocol::{Effect, Effects, Input, Message, Protocol, World};
use crate::sim::network::Envelope;
use serde_json::{Map, Value, json};
use std::borrow::Cow;
use std::fmt::Write;
use std::sync::Arc;

impl<P: Protocol> Cluster<P> {
    /// Sets the adapter for external programs, for a protocol whose adapter lies in a higher layer.
    pub(crate) fn with_adapter(self, adapter: Option<&'static ExternalServer<P>>) -> Self {
        Cluster { adapter, ..self }
    }

    /// Lets the program that runs a node take a step, or else the protocol.
    pub(super) fn handle(
        &mut self,
        id: NodeId,
        cause: Option<&Envelope<P::Message>>,
        stimulus: Stimulus<P>,
    ) -> Effects<P> {
        let Some(response) = self.response(id, cause, &stimulus) else {
            self.rely_on_own_disk(id);
            return match stimulus {
                Stimulus::Input(input) => self.run_node(id, cause, |node, out| node.step(input, out)),
                Stimulus::Restart => self.boot_again(id, self.world()).1,
            };
        };

        // Compare the response with the correct protocol, even if bugs are injected.
        let world = World { broken: BugSet::default(), ..self.world() };
        let before = self.nodes[id.index()].node.clone();
        let explains = self.sandbox.is_none();
        let (mut node, mut out) = match &stimulus {
            Stimulus::Restart => self.boot_again(id, world),
            Stimulus::Input(input) => {
                let mut node = P::clone(&before);
                let mut out =
                    Effects { explains, ..Effects::new(id, cause.map(|envelope| envelope.from), world) };
                node.step(input.clone(), &mut out);
                (node, out)
            }
        };

        let ParsedResponse { step, sent, restart_handler } = match response {
            Ok(response) => response,
            Err(error) => {
                fail(error, &stimulus, &mut out);
                return out;
            }
        };
        let built_in = if explains { Some(BuiltInStep::new(&node, &out)) } else { None };
        step.correct((1, cause.map(|envelope| &envelope.body)), &before, &mut node, &mut out);
        if let Some((built_in, server)) = built_in.zip(self.adapter) {
            built_in.explain_departure(server, &node, &mut out);
        }

        let messages = external::sent_by(&out).zip(&sent);
        self.network.attach_to_next(messages.map(|((_, message), sent)| extra_fields(sent, message)));
        let slot = self.slot(id);
        slot.node = Arc::new(node);
        slot.restart_handler = restart_handler;
        out
    }

    /// The node that the protocol would start from a node's disk, and its first effects.
    fn boot_again(&self, id: NodeId, world: World) -> (P, Effects<P>) {
        let mut out = Effects::new(id, None, world);
        let node = P::boot(id, self.nodes[id.index()].read_disk(), &mut out);
        (node, out)
    }

    /// Drops what a program has said about a node's disk, because something else has written to it since.
    pub(super) fn rely_on_own_disk(&mut self, id: NodeId) {
        if self.nodes[id.index()].restart_handler.is_some() {
            self.slot(id).restart_handler = Some(Default::default());
        }
    }

    /// Asks the program that runs a node. Returns `None` if there is none, or if it leaves the step to the protocol.
    fn response(
        &self,
        id: NodeId,
        cause: Option<&Envelope<P::Message>>,
        stimulus: &Stimulus<P>,
    ) -> Option<Result<ParsedResponse<P>, Diagnostic>> {
        let program = self.program.as_ref()?;
        let server = self.adapter?;
        let request =
            self.take_announced(id, cause, stimulus).or_else(|| self.question(id, cause, stimulus))?;
        let answer = match program.answer(id, &request) {
            Ok(answer) => answer,
            Err(why) => return Some(Err(Diagnostic::new(why))),
        };

        // The faster reader does not see the request, and so would miss the fields that were added to its message.
        let has_extra_fields =
            cause.is_some_and(|envelope| self.network.extra_fields.contains_key(&envelope.id));
        if self.sandbox.is_some() && !has_extra_fields {
            let node = &self.nodes[id.index()].node;
            let all = NodeSet::full(self.config.nodes);
            if let Some(response) = (server.read_standard)(&answer, node, stimulus, all) {
                return Some(Ok(response));
            }
        }
        server.answer(&serde_json::from_str(&request).ok()?, &answer).transpose()
    }

    /// The request for a step, if a program runs the node.
    pub(super) fn question(
        &self,
        id: NodeId,
        cause: Option<&Envelope<P::Message>>,
        stimulus: &Stimulus<P>,
    ) -> Option<String> {
        let program = self.program.as_ref().filter(|program| program.runs(id))?;
        let server = self.adapter?;
        let Stimulus::Input(input) = stimulus else { return self.restart_question(id, server) };

        let request = self.program_input(id, server, input);
        let text = ascii_only(serde_json::to_string(&request).ok()?);
        let extra = cause.and_then(|envelope| {
            self.network.extra_fields.get(&envelope.id).cloned().or_else(|| program.added_fields(&text))
        });
        let Some(extra) = extra else { return Some(text) };

        let mut request = json!(request);
        for (name, value) in serde_json::from_str::<Map<String, Value>>(&extra).unwrap_or_default() {
            request["message"][name] = value;
        }
        Some(ascii_only(request.to_string()))
    }

    /// The request for a restart, if the node's program has a handler for it.
    fn restart_question(&self, id: NodeId, server: &ExternalServer<P>) -> Option<String> {
        let slot = &self.nodes[id.index()];
        let handler = slot.restart_handler.as_ref()?;
        let new = P::boot(id, P::Durable::default(), &mut Effects::new(id, None, self.world()));
        let state = server.state_at_restart(handler, &slot.node, &new);

        let nodes: Vec<&str> = self.config.all().map(NodeId::name).collect();
        let request = json!({"me": id.name(), "nodes": nodes, "state": state, "kind": "restart"});
        Some(ascii_only(request.to_string()))
    }

    /// Builds the program's input: the node, its state and the event.
    fn program_input(&self, id: NodeId, server: &ExternalServer<P>, input: &Input<P>) -> Datum {
        let nodes = Datum::List(self.config.all().map(|node| node.name().into()).collect());
        let state = (server.state)(&self.nodes[id.index()].node);
        let mut request = vec![("me", id.name().into()), ("nodes", nodes), ("state", state)];
        match input {
            Input::Receive { from, message } => {
                let mut body = vec![("type", message.kind().trace.into()), ("from", from.name().into())];
                body.extend(message.fields());
                request.extend([("kind", "deliver".into()), ("message", Datum::Record(body))]);
            }
            Input::Timeout(timer, _) => {
                request.extend([("kind", "timeout".into()), ("timer", timer.name.into())]);
            }
            Input::Request(command, number) => {
                request.extend([("kind", "client_request".into()), ("command", command.into())]);
                // Include the number only if it is needed, so that equal inputs stay equal.
                request.extend(server.includes_request_number.then(|| ("number", (*number).into())));
            }
        }
        Datum::Record(request)
    }
}

/// Escapes all other characters in a JSON text, because a program may read its input in any encoding.
fn ascii_only(json: String) -> String {
    if json.is_ascii() {
        return json;
    }

    let mut escaped = String::new();
    for unit in json.encode_utf16() {
        match char::from_u32(unit.into()).filter(char::is_ascii) {
            Some(letter) => escaped.push(letter),
            None => write!(escaped, "\\u{unit:04x}").expect("writing to a string does not fail"),
        }
    }
    escaped
}

/// The fields that a program added to a message, as a JSON object.
fn extra_fields(sent: &Value, message: &impl Message) -> Option<Arc<str>> {
    let standard = message.fields();
    let extra = external::extra_fields(sent, |name| standard.iter().any(|(known, _)| *known == name));
    (!extra.is_empty()).then(|| Value::Object(extra).to_string().into())
}

/// Reports that a program gave no valid response. The node does nothing in this step.
fn fail<P: Protocol>(error: Diagnostic, stimulus: &Stimulus<P>, out: &mut Effects<P>) {
    // A node that restarts still needs its timers.
    if let Stimulus::Input(input) = stimulus {
        out.all.retain(|effect| matches!(effect, Effect::Because(_)));
        if let Input::Timeout(timer, _) = input {
            out.arm(timer);
        }
    }

    let key = match error.what.key {
        Cow::Borrowed(key) => key,
        Cow::Owned(_) => "written.no-answer",
    };
    external::blame(external::violation(out.node, external::main_rule(out), key, &error.what.values), out);
}
