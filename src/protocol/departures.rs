//! Keeps the explanation of a step true when an external server makes another choice than the built-in node.
//!
//! The reasons of a step come from the built-in node, which takes the same step. They describe the server only if it
//! did the same. Otherwise the step first says how the two differ, and the reasons become what was expected.

use super::external::{Difference, ExternalServer, main_rule, put_mismatch_first, sent_by};
use super::{Effect, Effects, Message, Protocol};
use crate::model::{NodeId, Reason};

/// The rule whose result is the server's choice: a Raft leader may lower nextIndex by more than one (§5.3).
const FREE_CHOICE: &str = "back-up";

/// The result of a step of the built-in node.
pub(crate) struct BuiltInStep<P: Protocol> {
    /// The node after the step.
    node: P,
    sent: Vec<SentMessage>,
}

/// A message without its contents.
#[derive(PartialEq)]
struct SentMessage {
    to: NodeId,
    /// The type of the message, as traces name it.
    kind: &'static str,
}

impl<P: Protocol> BuiltInStep<P> {
    /// Records the step that has just produced this state and these effects.
    pub(crate) fn new(node: &P, out: &Effects<P>) -> BuiltInStep<P> {
        BuiltInStep { node: node.clone(), sent: sent_messages(out) }
    }

    /// Explains how the server's step differs from this one, unless it is already explained as a mistake.
    pub(crate) fn explain_departure(&self, server: &ExternalServer<P>, actual: &P, out: &mut Effects<P>) {
        if reports_mistake(out) {
            return;
        }

        let difference = self.state_difference(server, actual, out);
        if let Some(departure) = difference.or_else(|| self.omitted_message(out)) {
            if departure.rule.name == FREE_CHOICE {
                out.list.retain(|effect| !matches!(effect, Effect::Because(_)));
            }
            put_mismatch_first(departure, out);
        }
    }

    /// Describes the first field in which the server's state differs from that of the built-in node.
    fn state_difference(&self, server: &ExternalServer<P>, actual: &P, out: &Effects<P>) -> Option<Reason> {
        if *actual == self.node {
            return None;
        }

        let actual_state = server.state_of(actual);
        let expected_state = server.state_of(&self.node);
        let Difference { path, actual, expected } = Difference::first(&actual_state, &expected_state)?;

        let mut reason = Reason::new(main_rule(out), out.node, None);
        reason.with_text("try.step.other-state").with("name", path);
        reason.with("actual", actual.to_string()).with("expected", expected.to_string());
        Some(reason)
    }

    /// Describes the first message that the built-in node sent and the server did not.
    fn omitted_message(&self, out: &Effects<P>) -> Option<Reason> {
        let sent_by_server = sent_messages(out);
        let omitted = self.sent.iter().find(|message| !sent_by_server.contains(message))?;

        let mut reason = Reason::new(main_rule(out), out.node, None);
        reason.with_text("try.step.omitted").with("to", omitted.to).with("type", String::from(omitted.kind));
        Some(reason)
    }
}

/// Whether one of the reasons of a step says that a rule was broken.
fn reports_mistake<P: Protocol>(out: &Effects<P>) -> bool {
    out.list.iter().any(|effect| matches!(effect, Effect::Because(reason) if reason.bug.is_some()))
}

fn sent_messages<P: Protocol>(out: &Effects<P>) -> Vec<SentMessage> {
    sent_by(out).map(|(to, message)| SentMessage { to, kind: message.kind().trace_name }).collect()
}
