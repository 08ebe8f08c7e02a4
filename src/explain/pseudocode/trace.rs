//! Finds the lines of the pseudocode that a step ran, from the rules that it recorded and the messages that it sent.
//!
//! A rule is looked for first in the handler of the step's event, and then in the shared handlers, which any event may
//! run.
//!
//! A step records a *reason* for each rule that its node followed or that an injected bug broke, and each line of the
//! pseudocode names the rules that it stands for.

use super::{Handler, Line, LineId, Pseudocode, is_option_set};
use crate::model::rule::EXPECTED_RULE_TEXT;
use crate::model::{AdminCommand, AnyEnvelope, Config, Datum, Event, Profile, Reason};
use crate::protocol::classify::is_rejection;
use crate::sim::Step;

/// After the type in [`Line::sent_message`], this restricts the line to replies that grant or accept something.
const ONLY_IF_POSITIVE: &str = " yes";

/// What a step did, in terms of the pseudocode.
#[derive(Clone, Debug, Default)]
pub struct StepTrace {
    /// The index of the handler of the step's event.
    pub handler_index: Option<usize>,
    /// The lines that acted. One that acted several times has several marks.
    pub executed_lines: Vec<ExecutedLine>,
    /// The injected bugs that changed the step, each with the index of the handler in which it did.
    pub bugs_by_handler: Vec<(usize, &'static str)>,
    /// The names of recorded rules that no handler explains. Empty for the protocol's own nodes.
    pub rules_without_line: Vec<&'static str>,
}

/// A line that acted.
#[derive(Clone, Debug)]
pub struct ExecutedLine {
    /// Where it is in the pseudocode.
    pub line: LineId,
    /// The values that it worked with, for its note.
    pub values: Vec<(&'static str, Datum)>,
}

impl StepTrace {
    /// Whether the handler with this index took part in the step.
    pub fn ran_handler(&self, handler: usize) -> bool {
        let mut marked_lines = self.executed_lines.iter().map(|mark| mark.line);
        self.handler_index == Some(handler)
            || marked_lines.any(|(index, _)| index == handler)
            || self.bugs_by_handler.iter().any(|(index, _)| *index == handler)
    }
}

impl Pseudocode {
    /// The handlers and lines that a step ran in a cluster with this configuration.
    pub fn trace(&self, step: &Step, profile: &Profile, config: &Config) -> StepTrace {
        let mut trace = StepTrace { handler_index: self.handler_of(step), ..StepTrace::default() };
        for reason in &step.reasons {
            // An expected rule is one that an external node did not follow.
            let is_only_expected = reason.text_name == EXPECTED_RULE_TEXT;
            if is_only_expected || reason.is_redacted() {
                continue;
            }
            match reason.bug {
                None => self.trace_rule(&mut trace, reason, step),
                Some(bug) if profile.bug(bug.name).is_some() => self.trace_bug(&mut trace, bug.name, reason),
                // The mistake of a recorded or external node is not one of the bugs that the pseudocode lists.
                Some(_) => {}
            }
        }

        if let Some(handler) = trace.handler_index {
            self.trace_outputs(&mut trace, handler, step, profile, config);
        }
        trace
    }

    /// Marks the lines of a handler that send a message or answer a client, if the step did so.
    fn trace_outputs(
        &self,
        trace: &mut StepTrace,
        handler: usize,
        step: &Step,
        profile: &Profile,
        config: &Config,
    ) {
        for (number, line) in self.handlers[handler].lines.iter().enumerate() {
            let sent = step.sent.iter().find(|message| sends(line, message.as_ref()));
            let has_answered = line.answers_client && !step.acknowledged.is_empty();
            if (sent.is_some() || has_answered) && is_option_set(&line.option, profile, config) {
                let mut values = rule_values(line, step);
                if let Some(message) = sent {
                    values.extend(message.fields());
                }
                trace.executed_lines.push(ExecutedLine { line: (handler, number), values });
            }
        }
    }

    /// The index of the handler for an event, given in the words of scripts.
    fn handler_on(&self, event: &str) -> Option<usize> {
        self.handlers.iter().position(|handler| handler.events.iter().any(|handled| handled == event))
    }

    /// The index of the handler for the event of a step.
    fn handler_of(&self, step: &Step) -> Option<usize> {
        match &step.event {
            Event::Deliver(_) => {
                self.handler_on(&format!("receive {}", step.message.as_deref()?.kind().script_name))
            }
            Event::Timeout(_, timer, _) => self.handler_on(&format!("fire {}", timer.name)),
            Event::Request(..) => self.handler_on("request"),
            Event::Read(..) => self.handler_on("read"),
            Event::Retry(..) => self.handler_of_retry(step),
            Event::Restart(_) => self.handler_on("restart"),
            Event::Admin(_, AdminCommand::Compact) => self.handler_on("compact"),
            Event::Admin(_, AdminCommand::TransferLeadership(_)) => self.handler_on("transfer"),
            Event::Admin(_, AdminCommand::ForceMembers(_)) => self.handler_on("force"),
            _ => None,
        }
    }

    /// A retry does not say whether it repeats a read or a request, so the first rule of its step decides.
    fn handler_of_retry(&self, step: &Step) -> Option<usize> {
        let rule = step.reasons.first()?.rule.name;
        match self.handler_on("read") {
            Some(read) if self.handlers[read].explains(rule) => Some(read),
            _ => self.handler_on("request"),
        }
    }

    /// The handlers that may run in a step: that of its event, then the shared ones.
    fn candidates(&self, trace: &StepTrace) -> impl Iterator<Item = usize> + Clone {
        let shared = (0..self.handlers.len()).filter(|index| self.handlers[*index].runs_in_other_events);
        trace.handler_index.into_iter().chain(shared)
    }

    /// Marks the lines that stand for the rule of a reason.
    fn trace_rule(&self, trace: &mut StepTrace, reason: &Reason, step: &Step) {
        let rule = reason.rule.name;
        let found = self.candidates(trace).find(|index| self.handlers[*index].explains(rule));
        let Some(index) = found else {
            trace.rules_without_line.push(rule);
            return;
        };

        if self.handlers[index].has_gone_past(rule, step) {
            return;
        }

        // A line that names a message ran only if that was sent, which `trace_outputs` checks.
        let is_granted = !step.message.as_deref().is_some_and(is_rejection);
        for (number, line) in self.handlers[index].lines.iter().enumerate() {
            if line.has_rule(rule)
                && line.sent_message.is_empty()
                && line.granted.is_none_or(|granted| granted == is_granted)
            {
                trace
                    .executed_lines
                    .push(ExecutedLine { line: (index, number), values: reason.arguments.clone() });
            }
        }
    }

    /// Notes the handler in which an injected bug has changed the step.
    fn trace_bug(&self, trace: &mut StepTrace, bug: &'static str, reason: &Reason) {
        let changed: Vec<usize> = self
            .candidates(trace)
            .filter(|index| self.handlers[*index].changed_lines(bug).next().is_some())
            .collect();

        // Prefer the handler of the event, then one whose changed line has the reason's rule, then any.
        let of_event = trace.handler_index.filter(|index| changed.contains(index));
        let with_rule = changed.iter().copied().find(|index| {
            self.handlers[*index].changed_lines(bug).any(|line| line.has_rule(reason.rule.name))
        });
        match of_event.or(with_rule).or(changed.first().copied()) {
            Some(index) => trace.bugs_by_handler.push((index, bug)),
            None => trace.rules_without_line.push(reason.rule.name),
        }
    }
}

impl Handler {
    fn changed_lines(&self, bug: &'static str) -> impl Iterator<Item = &Line> {
        self.lines.iter().filter(move |line| line.change_by_bug(bug).is_some())
    }

    /// Whether this rule stops the handler, but the step has also run the handler further. Only that run is shown.
    fn has_gone_past(&self, rule: &str, step: &Step) -> bool {
        let mut later = self.lines.iter().skip_while(|line| !(line.stops && line.has_rule(rule))).skip(1);
        later.any(|line| step.reasons.iter().any(|reason| line.has_rule(reason.rule.name)))
    }

    /// Whether the handler has a line for a rule, or is known to record it without one.
    fn explains(&self, rule: &str) -> bool {
        self.lines.iter().any(|line| line.has_rule(rule))
            || self.rules_without_line.iter().any(|ignored| ignored == rule)
    }
}

/// The values with which a step has followed the rules of a line.
fn rule_values(line: &Line, step: &Step) -> Vec<(&'static str, Datum)> {
    let followed =
        step.reasons.iter().filter(|reason| reason.bug.is_none() && line.has_rule(reason.rule.name));
    followed.flat_map(|reason| reason.arguments.clone()).collect()
}

/// Whether a message is the one that a line sends.
fn sends(line: &Line, message: &dyn AnyEnvelope) -> bool {
    let kind = message.kind();
    match line.sent_message.strip_suffix(ONLY_IF_POSITIVE) {
        Some(name) => {
            name == kind.script_name
                && message.field(kind.outcome_field).is_some_and(|answer| answer.is_truthy())
        }
        None => line.sent_message == kind.script_name,
    }
}
