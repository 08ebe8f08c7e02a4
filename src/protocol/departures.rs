//! Keeps the explanation of a step true when an external server makes another choice than the built-in node.
//!
//! The reasons of a step come from the built-in node, which takes the same step. They describe the server only if it
//! did the same. Otherwise the step first says how the two differ, and the reasons become what was expected.

use super::external::{ExternalServer, blame, main_rule, sent_by};
use super::{Effect, Effects, Message, Protocol};
use crate::model::{Datum, NodeId, Reason};

/// The result of a step of the built-in node.
pub(crate) struct BuiltInStep<P: Protocol> {
    node: P,
    /// The receiver and type of each message.
    sent: Vec<(NodeId, &'static str)>,
}

impl<P: Protocol> BuiltInStep<P> {
    pub(crate) fn new(node: &P, out: &Effects<P>) -> BuiltInStep<P> {
        BuiltInStep { node: node.clone(), sent: addresses(out) }
    }

    /// Explains how the server's step differs from this one, unless it is already explained as a mistake.
    pub(crate) fn explain_departure(&self, server: &ExternalServer<P>, actual: &P, out: &mut Effects<P>) {
        if out.all.iter().any(|effect| matches!(effect, Effect::Because(reason) if reason.broken.is_some())) {
            return;
        }
        if let Some(departure) = self.other_state(server, actual, out).or_else(|| self.omitted_message(out)) {
            blame(departure, out);
        }
    }

    fn other_state(&self, server: &ExternalServer<P>, actual: &P, out: &Effects<P>) -> Option<Reason> {
        if *actual == self.node {
            return None;
        }
        let [actual, expected] = [actual, &self.node].map(|node| server.state_of(node));
        let (name, expected) = expected.as_object()?.iter().find(|(name, value)| actual[name] != **value)?;
        let mut reason = Reason::new(main_rule(out), out.node, None);
        reason.with_text("try.step.other-state").with("name", name.clone());
        reason.with("actual", actual[name].to_string()).with("expected", expected.to_string());
        Some(reason)
    }

    fn omitted_message(&self, out: &Effects<P>) -> Option<Reason> {
        let sent = addresses(out);
        let (to, kind) = self.sent.iter().find(|address| !sent.contains(address))?;
        let mut reason = Reason::new(main_rule(out), out.node, None);
        reason.with_text("try.step.omitted").with("to", *to).with("type", Datum::from(String::from(*kind)));
        Some(reason)
    }
}

fn addresses<P: Protocol>(out: &Effects<P>) -> Vec<(NodeId, &'static str)> {
    sent_by(out).map(|(to, message)| (to, message.kind().trace)).collect()
}
