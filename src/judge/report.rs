//! Describes a verdict as text and as JSON.

use super::input::TraceNote;
use super::problems::{Problem, Severity, WrongSteps};
use super::verdict::{Judgement, VerdictKind};
use crate::catalog::{Finding, IrregularStep};
use crate::conformance::spec::Risk;
use crate::i18n::MessageCatalog;
use crate::model::{AnyEnvelope, Datum, Event, Reason, Violation};
use crate::session::describe;
use crate::sim::network::Envelope;
use serde_json::{Value, json};

impl Judgement {
    fn reason(&self, reason: &Reason, catalog: &MessageCatalog) -> String {
        let text = self.recording.with_recorded_names(&catalog.reason(self.profile.name, reason));
        format!("{text} [{}, {}]", reason.rule.name, reason.rule.cite)
    }

    fn reasons(&self, step: &IrregularStep, catalog: &MessageCatalog) -> Vec<String> {
        step.reasons.iter().map(|reason| self.reason(reason, catalog)).collect()
    }

    /// Describes the event, without synod's message id, which does not appear in the trace.
    fn event(&self, step: &IrregularStep, catalog: &MessageCatalog) -> String {
        let (Event::Deliver(id), Some((from, body))) = (&step.event, step.received.clone()) else {
            return self.recording.with_recorded_names(&describe::event_sentence(&step.event, None, catalog));
        };
        let message =
            Envelope { id: *id, from, to: step.node, reply_to: None, step: step.number, depth: 0, body };
        let text = describe::event_sentence(&step.event, Some(&message as &dyn AnyEnvelope), catalog);
        self.recording
            .with_recorded_names(&text.replace(&format!(" ({id})"), "").replace(&format!("（{id}）"), ""))
    }

    /// The missing line that could explain a step.
    fn missing(&self, step: &IrregularStep, catalog: &MessageCatalog) -> String {
        let key = step.broken_rule().map(|reason| reason.value("missing").to_string());
        let key = key.as_deref().unwrap_or("judge.missing-change");
        self.recording.with_recorded_names(&catalog.fill(key, &[("node", step.culprit().into())]))
    }

    fn violation(&self, violation: &Violation, catalog: &MessageCatalog) -> String {
        self.recording.with_recorded_names(&describe::broken(violation, catalog))
    }

    /// What is wrong with an inconclusive step if no line is missing.
    fn suspicions(&self, step: &IrregularStep, catalog: &MessageCatalog) -> Vec<String> {
        match step.broken_rule() {
            Some(_) => self.reasons(step, catalog),
            None => step.violations.iter().map(|violation| self.violation(violation, catalog)).collect(),
        }
    }

    fn finding(&self, found: &Finding, catalog: &MessageCatalog) -> String {
        let mut values = found.values.clone();
        values.push(("since", Datum::from(self.at(found.since))));
        let text = self.recording.with_recorded_names(&catalog.fill(found.says, &values));
        format!("{text} [{}, {}]", found.rule.name, found.rule.cite)
    }

    fn notes(&self, catalog: &MessageCatalog) -> Vec<String> {
        let text = |note: &TraceNote| describe::diagnostic(&note.trouble, catalog);
        self.notes.iter().map(|note| format!("{}:{}: {}", note.file, note.line, text(note))).collect()
    }

    pub(super) fn at(&self, step: u64) -> String {
        let (file, line) = self.recording.location(step);
        format!("{file}:{line}")
    }

    /// The first line of a report without a wrong step or a finding.
    fn headline(&self, catalog: &MessageCatalog) -> String {
        let count = self.recording.lines();
        let key = match self.outcome() {
            _ if count == 0 => "judge.nothing",
            VerdictKind::Right => "judge.right",
            VerdictKind::Incomplete => "judge.inconclusive",
            VerdictKind::Unread => "judge.unread",
            _ => "judge.partly",
        };
        catalog.fill(key, &[("count", count.into()), ("unsure", self.inconclusive_count.into())])
    }

    fn inconclusive_lines(&self, catalog: &MessageCatalog) -> Vec<String> {
        let mut all = Vec::new();
        for step in &self.inconclusive {
            let event = ("event", self.event(step, catalog).into());
            all.push(format!("{}: {}", self.at(step.number), catalog.fill("judge.missing", &[event])));
            let suspicion = self.suspicions(step, catalog).into_iter().next().unwrap_or_default();
            let both = [("judge.either", self.missing(step, catalog)), ("judge.or", suspicion)];
            all.extend(both.map(|(key, text)| format!("  {}", catalog.fill(key, &[("said", text.into())]))));
        }
        let more = self.inconclusive_count - self.inconclusive.len() as u64;
        all.extend((more > 0).then(|| catalog.fill("judge.missing-more", &[("count", more.into())])));
        all
    }

    /// The first of these steps, and what they lead to. Only the `is_worst` group says what synod's Raft would do.
    fn wrong_lines(&self, group: &WrongSteps, is_worst: bool, catalog: &MessageCatalog) -> Vec<String> {
        let step = &group.first;
        let key = if step.culprit() == step.node { "judge.wrong" } else { "judge.wrong-sender" };
        let sender = self.recording.names[step.culprit().index()].clone();
        let values = [("event", self.event(step, catalog).into()), ("node", sender.into())];
        let mut details = self.reasons(step, catalog);
        details.truncate(if is_worst { usize::MAX } else { 1 });
        details.extend(
            (group.count > 1).then(|| catalog.fill("judge.repeats", &[("count", (group.count - 1).into())])),
        );
        match (Problem::Steps(group).severity(), step.risk()) {
            (Severity::Violates, _) => details.push(catalog.fill("judge.violates", &[])),
            (Severity::Unsafe, risk) if self.severity() != Some(Severity::Violates) => {
                details.push(catalog.fill("judge.unsafe", &[("risk", catalog.fill(risk.key(), &[]).into())]));
            }
            (_, risk) => details.push(catalog.fill(risk.key(), &[])),
        }
        let mut all = vec![format!("{}: {}", self.at(step.number), catalog.fill(key, &values))];
        all.extend(details.into_iter().map(|line| format!("  {line}")));
        all.extend(
            group
                .violations
                .iter()
                .map(|it| format!("{}: {}", self.at(it.step), self.violation(it, catalog))),
        );
        all
    }

    fn problem_lines(&self, problem: Problem<'_>, is_worst: bool, catalog: &MessageCatalog) -> Vec<String> {
        let found = match problem {
            Problem::Steps(group) => return self.wrong_lines(group, is_worst, catalog),
            Problem::Finding(found) => found,
        };
        let severity = match problem.severity() {
            Severity::Violates => Some("judge.violates-read"),
            Severity::Departs => Some(Risk::Nothing.key()),
            _ => None,
        };
        let line = format!("{}: {}", self.at(found.step), self.finding(found, catalog));
        std::iter::once(line).chain(severity.map(|key| format!("  {}", catalog.fill(key, &[])))).collect()
    }

    /// The report. Its first line gives the verdict.
    pub fn lines(&self, catalog: &MessageCatalog) -> Vec<String> {
        let problems = self.problems().into_iter().enumerate();
        let mut all: Vec<String> =
            problems.flat_map(|(rank, problem)| self.problem_lines(problem, rank == 0, catalog)).collect();
        if all.is_empty() {
            all.push(self.headline(catalog));
        }
        all.extend(self.inconclusive_lines(catalog));
        all.extend(self.allowed.iter().map(|(name, (step, count))| {
            let values = [("name", (*name).into()), ("count", (*count).into())];
            format!("{}: {}", self.at(*step), catalog.fill("judge.allowed", &values))
        }));
        all.extend(self.notes(catalog));
        all
    }

    /// An object with the location of a step, followed by these fields.
    fn located(&self, step: u64, more: Value) -> Value {
        let (file, line) = self.recording.location(step);
        let mut all = json!({"file": file, "line": line});
        if let Value::Object(more) = more {
            for (name, value) in more {
                all[name] = value;
            }
        }
        all
    }

    fn problem_json(&self, problem: Problem<'_>, catalog: &MessageCatalog) -> Value {
        let mut fields = match problem {
            Problem::Steps(WrongSteps { first: step, count, .. }) => {
                let rule = step.reasons.first().map(|reason| reason.rule);
                json!({
                    "node": self.recording.names[step.culprit().index()], "rule": rule.map(|rule| rule.name),
                    "section": rule.map(|rule| rule.cite), "event": self.event(step, catalog),
                    "says": self.reasons(step, catalog), "count": count, "guarantee": problem.guarantee(self.profile),
                })
            }
            Problem::Finding(found) => json!({
                "node": self.recording.names[found.node.index()], "rule": found.rule.name,
                "section": found.rule.cite, "says": self.finding(found, catalog),
                "since": found.is_stuck().then(|| self.located(found.since, Value::Null)),
            }),
        };
        fields["severity"] = problem.severity().name().into();
        self.located(problem.step(), fields)
    }

    pub fn json(&self, catalog: &MessageCatalog) -> Value {
        let (mut wrong, mut found, mut violations) = (Vec::new(), Vec::new(), Vec::new());
        for problem in self.problems() {
            let described = self.problem_json(problem, catalog);
            match problem {
                Problem::Steps(group) => {
                    wrong.push(described);
                    violations.extend(&group.violations);
                }
                Problem::Finding(_) => found.push(described),
            }
        }
        violations.sort_by_key(|violation| violation.step);
        let broke = violations.into_iter().map(|violation| {
            let text = self.recording.with_recorded_names(&catalog.format(&violation.text()));
            self.located(violation.step, json!({"guarantee": violation.guarantee, "says": text}))
        });
        let missing = self.inconclusive.iter().map(|step| {
            let rule = step.broken_rule().map(|reason| reason.rule.name);
            let text = [vec![self.missing(step, catalog)], self.suspicions(step, catalog)].concat();
            let (node, event) = (&self.recording.names[step.culprit().index()], self.event(step, catalog));
            self.located(step.number, json!({"node": node, "rule": rule, "event": event, "says": text}))
        });
        let outcome = self.outcome();
        let mut all = json!({
            "right": outcome < VerdictKind::Unread, "verdict": outcome.name(),
            "severity": self.severity().map(Severity::name), "steps": self.recording.lines(),
            "broken": broke.collect::<Vec<_>>(), "found": found,
            "missing": missing.collect::<Vec<_>>(), "notes": self.notes(catalog),
        });
        if let Some(worst) = wrong.first() {
            all["wrong"] = worst.clone();
            all["all_wrong"] = wrong.into();
        }
        all
    }
}
