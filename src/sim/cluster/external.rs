//! Nodes that an external program runs. The program computes each step, and the protocol's adapter checks
//! the result.

use super::Cluster;
use crate::model::{BugSet, Datum, Diagnostic, NodeId, NodeSet};
use crate::protocol::departures::BuiltInStep;
use crate::protocol::external::{self, ExternalServer, ParsedResponse};
use crate::protocol::{Effect, Effects, Input, Message, Protocol, World};
use crate::sim::network::Envelope;
use serde_json::{Map, Value, json};
use std::borrow::Cow;
use std::sync::Arc;

impl<P: Protocol> Cluster<P> {
    /// Sets the adapter for external programs, for a protocol whose adapter lies in a higher layer.
    pub(crate) fn with_adapter(self, adapter: Option<&'static ExternalServer<P>>) -> Self {
        Cluster { adapter, ..self }
    }

    pub(super) fn handle(
        &mut self,
        id: NodeId,
        cause: Option<&Envelope<P::Message>>,
        input: Input<P>,
    ) -> Effects<P> {
        let Some(response) = self.response(id, cause, &input) else {
            return self.run_node(id, cause, |node, out| node.step(input, out));
        };
        // Compare the response with the correct protocol, even if bugs are injected.
        let world = World { broken: BugSet::default(), ..self.world() };
        let mut out = Effects::new(id, cause.map(|envelope| envelope.from), world);
        let timer = if let Input::Timeout(timer, _) = input { Some(timer) } else { None };
        let explains = self.sandbox.is_none();
        out.explains = explains;
        let adapter = self.adapter;
        let node = Arc::make_mut(&mut self.slot(id).node);
        let before = node.clone();
        node.step(input, &mut out);
        match response {
            Ok(ParsedResponse { step, sent }) => {
                let built_in = explains.then(|| BuiltInStep::new(node, &out));
                step.correct((1, cause.map(|envelope| &envelope.body)), &before, node, &mut out);
                if let Some((built_in, server)) = built_in.zip(adapter) {
                    built_in.explain_departure(server, node, &mut out);
                }
                let messages = external::sent_by(&out).zip(&sent);
                self.network.attach_to_next(messages.map(|((_, message), sent)| extra_fields(sent, message)));
            }
            Err(error) => {
                *node = before;
                out.all.retain(|effect| matches!(effect, Effect::Because(_)));
                if let Some(timer) = timer {
                    out.arm(timer);
                }
                fail(error, &mut out);
            }
        }
        out
    }

    /// Asks the program that runs a node. Returns `None` if there is none, or if it leaves the step to the protocol.
    fn response(
        &self,
        id: NodeId,
        cause: Option<&Envelope<P::Message>>,
        input: &Input<P>,
    ) -> Option<Result<ParsedResponse<P>, Diagnostic>> {
        let (program, server) = (self.program.as_ref()?, self.adapter?);
        let request = self.take_announced(id, cause, input).or_else(|| self.question(id, cause, input))?;
        let answer = match program.answer(id, &request) {
            Ok(answer) => answer,
            Err(why) => return Some(Err(Diagnostic::new(why))),
        };
        let (node, all) = (&self.nodes[id.index()].node, NodeSet::full(self.config.nodes));
        if self.sandbox.is_some()
            && let Some(step) = (server.read_standard)(&answer, node, all)
        {
            return Some(Ok(ParsedResponse { step, sent: Vec::new() }));
        }
        server.answer(&serde_json::from_str(&request).ok()?, &answer).transpose()
    }

    /// The request for this input, if a program runs the node.
    pub(super) fn question(
        &self,
        id: NodeId,
        cause: Option<&Envelope<P::Message>>,
        input: &Input<P>,
    ) -> Option<String> {
        let program = self.program.as_ref().filter(|program| program.runs(id))?;
        let request = self.program_input(id, self.adapter?, input);
        let text = serde_json::to_string(&request).ok()?;
        let extra = cause.and_then(|envelope| {
            self.network.extra_fields.get(&envelope.id).cloned().or_else(|| program.added_fields(&text))
        });
        let Some(extra) = extra else { return Some(text) };
        let mut request = json!(request);
        for (name, value) in serde_json::from_str::<Map<String, Value>>(&extra).unwrap_or_default() {
            request["message"][name] = value;
        }
        Some(request.to_string())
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

/// The fields that a program added to a message, as a JSON object.
fn extra_fields(sent: &Value, message: &impl Message) -> Option<Arc<str>> {
    let standard = message.fields();
    let extra = external::extra_fields(sent, |name| standard.iter().any(|(known, _)| *known == name));
    (!extra.is_empty()).then(|| Value::Object(extra).to_string().into())
}

/// Reports that a program gave no valid response. The node does nothing in this step.
fn fail<P: Protocol>(error: Diagnostic, out: &mut Effects<P>) {
    let key = match error.what.key {
        Cow::Borrowed(key) => key,
        Cow::Owned(_) => "written.no-answer",
    };
    external::blame(external::violation(out.node, external::main_rule(out), key, &error.what.values), out);
}
