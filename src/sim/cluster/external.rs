//! Nodes that an external program runs.
//!
//! For each step, the program gets a [JSON request](super::program_requests) with the node's state and its input, and
//! responds with the new state and the effects. The built-in protocol takes the same step. The adapter then replaces
//! its result with the program's, and reports where the two differ.
//!
//! The *adapter* translates between JSON and the protocol's own types. A *stimulus* is what makes a node act: an
//! input, such as a message or a timeout, or a restart. A program may have a *restart handler*, with which it decides
//! for itself what survives a crash. In a *sandbox*, a copy of the cluster for fast random runs, differences are not
//! explained.

use super::Cluster;
use crate::model::{BugSet, Diagnostic, ErrorKind, NodeId, NodeSet, ProgramError};
use crate::protocol::departures::BuiltInStep;
use crate::protocol::external::{self, ExternalServer, ParsedResponse, Stimulus};
use crate::protocol::{Effect, Effects, Input, Message, Protocol, RecordedStep, World};
use crate::sim::network::Envelope;
use serde_json::Value;
use std::borrow::Cow;
use std::sync::Arc;

impl<P: Protocol> Cluster<P> {
    /// Sets the adapter for external programs. This is for protocols whose adapter is defined in a higher layer.
    pub(crate) fn with_adapter(self, adapter: Option<&'static ExternalServer<P>>) -> Self {
        Cluster { adapter, ..self }
    }

    /// Takes one step of a node, with its external program if it has one. `cause` is the message being handled, if any.
    pub(super) fn take_uncached_step(
        &mut self,
        id: NodeId,
        cause: Option<&Envelope<P::Message>>,
        stimulus: Stimulus<P>,
    ) -> Effects<P> {
        match self.ask_program(id, cause, &stimulus) {
            None => self.take_built_in_step(id, cause, stimulus),
            Some(Ok(response)) => self.adopt_response(id, cause, &stimulus, response),
            Some(Err(error)) => {
                let (_, mut out) = self.expected_step(id, cause, &stimulus);
                report_failure(error, &stimulus, &mut out);
                out
            }
        }
    }

    /// Lets the built-in protocol take a step.
    fn take_built_in_step(
        &mut self,
        id: NodeId,
        cause: Option<&Envelope<P::Message>>,
        stimulus: Stimulus<P>,
    ) -> Effects<P> {
        self.rely_on_own_disk(id);
        match stimulus {
            Stimulus::Input(input) => self.run_node(id, cause, |node, out| node.step(input, out)),
            Stimulus::Restart => {
                // The node has booted already, so only the effects are needed.
                let (_, out) = self.boot_copy(id, self.world());
                out
            }
        }
    }

    /// Gives a node the state that its program has responded with, and returns the program's effects.
    fn adopt_response(
        &mut self,
        id: NodeId,
        cause: Option<&Envelope<P::Message>>,
        stimulus: &Stimulus<P>,
        response: ParsedResponse<P>,
    ) -> Effects<P> {
        /// A response is a recorded run with a single step.
        const STEP_NUMBER: u64 = 1;

        // 1. Compute what the built-in protocol would do. A sandbox needs no explanations.
        let (mut node, mut out) = self.expected_step(id, cause, stimulus);
        let built_in = if self.sandbox.is_none() { Some(BuiltInStep::new(&node, &out)) } else { None };

        // 2. Replace that with what the program did, and explain any difference.
        let received = cause.map(|envelope| &envelope.body);
        let step = RecordedStep { number: STEP_NUMBER, received, before: &*self.host(id).node, past: None };
        response.step.adopt_recorded_state(step, &mut node, &mut out);
        if let Some(built_in) = built_in
            && let Some(adapter) = self.adapter
        {
            built_in.explain_departure(adapter, &node, &mut out);
        }

        // 3. Keep the new state, and the fields that the program added to its messages.
        let messages = external::sent_by(&out).zip(&response.sent);
        self.network.attach_to_next(messages.map(|((_, message), json)| extra_fields(json, message)));

        let host = self.host_mut(id);
        host.node = Arc::new(node);
        host.program_disk = response.program_disk;
        host.own_fields = response.own_fields;
        out
    }

    /// Returns the state and the effects that the correct protocol would produce, even if bugs are injected.
    fn expected_step(
        &self,
        id: NodeId,
        cause: Option<&Envelope<P::Message>>,
        stimulus: &Stimulus<P>,
    ) -> (P, Effects<P>) {
        let world = World { injected_bugs: BugSet::default(), ..self.world() };
        let Stimulus::Input(input) = stimulus else { return self.boot_copy(id, world) };

        let mut out = Effects::new(id, cause.map(|envelope| envelope.from), world);
        out.records_explanations = self.sandbox.is_none();

        let mut node = P::clone(&self.host(id).node);
        node.step(input.clone(), &mut out);
        (node, out)
    }

    /// The node that the protocol would start from a node's disk, and its first effects.
    fn boot_copy(&self, id: NodeId, world: World) -> (P, Effects<P>) {
        let mut out = Effects::new(id, None, world);
        let node = P::boot(id, self.host(id).read_disk(), &mut out);
        (node, out)
    }

    /// Drops what a program has said about a node's disk, because something else has written to it since.
    pub(super) fn rely_on_own_disk(&mut self, id: NodeId) {
        if self.host(id).program_disk.is_some() {
            self.host_mut(id).program_disk = Some(Default::default());
        }
    }

    /// Asks the program that runs a node. Returns `None` if there is none, or if it leaves the step to the protocol.
    fn ask_program(
        &self,
        id: NodeId,
        cause: Option<&Envelope<P::Message>>,
        stimulus: &Stimulus<P>,
    ) -> Option<Result<ParsedResponse<P>, Diagnostic>> {
        let program = self.program.as_ref()?;
        let adapter = self.adapter?;

        let request =
            self.remove_announced(id, cause, stimulus).or_else(|| self.build_request(id, cause, stimulus))?;
        let response = match program.run_step(id, &request) {
            Ok(response) => response,
            Err(error) => return Some(Err(Diagnostic::new(error))),
        };

        // A sandbox tries a faster parser first. That does not see the request, and so would miss the fields that were
        // added to its message or its state.
        let host = self.host(id);
        let has_extra_fields = host.own_fields.is_some()
            || cause.is_some_and(|envelope| self.network.extra_fields.contains_key(&envelope.id));
        if self.sandbox.is_some() && !has_extra_fields {
            let nodes = NodeSet::full(self.config.nodes);
            if let Some(parsed) = (adapter.read_standard_answer)(&response, &host.node, stimulus, nodes) {
                return Some(Ok(parsed));
            }
        }

        let request = serde_json::from_str(&request).ok()?;
        adapter.parse_answer(&host.node, &request, &response).transpose()
    }
}

/// Returns the fields that a program added to a message, as a JSON object. `json` is the message as it was sent.
fn extra_fields(json: &Value, message: &impl Message) -> Option<Arc<str>> {
    let standard = message.fields();
    let extra = external::extra_fields(json, |name| standard.iter().any(|(field, _)| *field == name));
    if extra.is_empty() {
        return None;
    }
    Some(Value::Object(extra).to_string().into())
}

/// Reports that a program gave no valid response. The node does nothing in this step.
fn report_failure<P: Protocol>(error: Diagnostic, stimulus: &Stimulus<P>, out: &mut Effects<P>) {
    // The node still needs its timers. So the effects of a restart are kept, and a timer that has fired is armed again.
    if let Stimulus::Input(input) = stimulus {
        out.list.retain(|effect| matches!(effect, Effect::Because(_)));
        if let Input::Timeout(timer, _) = input {
            out.arm(timer);
        }
    }

    // A reason can hold only a static catalog key.
    let message = &error.message;
    let key = match message.key {
        Cow::Borrowed(key) => key,
        Cow::Owned(_) => "written.no-answer",
    };
    let mut violation = external::violation(out.node, external::main_rule(out), key, &message.arguments);
    violation.program_error = Some(match message.error_kind {
        Some(ErrorKind::Program(error)) => error,
        _ => ProgramError::Other,
    });
    external::put_mismatch_first(violation, out);
}
