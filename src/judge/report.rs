//! Describes a verdict as text and as JSON.

use super::input::TraceNote;
use super::verdict::{Judgement, VerdictKind};
use crate::catalog::{Finding, IrregularStep};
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

    /// The report. Its first line gives the verdict.
    pub fn lines(&self, catalog: &MessageCatalog) -> Vec<String> {
        let mut all = Vec::new();
        if let Some(wrong) = &self.wrong {
            let key = if wrong.culprit() == wrong.node { "judge.wrong" } else { "judge.wrong-sender" };
            let sender = self.recording.names[wrong.culprit().index()].clone();
            let values = [("event", self.event(wrong, catalog).into()), ("node", sender.into())];
            all.push(format!("{}: {}", self.at(wrong.number), catalog.fill(key, &values)));
            all.extend(self.reasons(wrong, catalog).into_iter().map(|reason| format!("  {reason}")));
        }
        all.extend(
            self.violations.iter().map(|it| format!("{}: {}", self.at(it.step), self.violation(it, catalog))),
        );
        let findings = self.findings.iter();
        all.extend(
            findings.map(|found| format!("{}: {}", self.at(found.step), self.finding(found, catalog))),
        );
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

    pub fn json(&self, catalog: &MessageCatalog) -> Value {
        let location = |step: u64| {
            let (file, line) = self.recording.location(step);
            json!({"file": file, "line": line})
        };
        let with = |step: u64, more: Value| {
            let mut all = location(step);
            if let Value::Object(more) = more {
                more.into_iter().for_each(|(name, value)| all[name] = value);
            }
            all
        };
        let broke = self.violations.iter().map(|violation| {
            let says = self.recording.with_recorded_names(&catalog.format(&violation.text()));
            with(violation.step, json!({"guarantee": violation.guarantee, "says": says}))
        });
        let name = |step: &IrregularStep| self.recording.names[step.culprit().index()].clone();
        let found = self.findings.iter().map(|found| {
            let since = if found.is_stuck() { location(found.since) } else { Value::Null };
            let node = &self.recording.names[found.node.index()];
            let (rule, says) = (found.rule, self.finding(found, catalog));
            with(
                found.step,
                json!({"node": node, "rule": rule.name, "section": rule.cite, "says": says, "since": since}),
            )
        });
        let missing = self.inconclusive.iter().map(|step| {
            let rule = step.broken_rule().map(|reason| reason.rule.name);
            let says = [vec![self.missing(step, catalog)], self.suspicions(step, catalog)].concat();
            with(
                step.number,
                json!({"node": name(step), "rule": rule, "event": self.event(step, catalog), "says": says}),
            )
        });
        let outcome = self.outcome();
        let mut all = json!({
            "right": outcome < VerdictKind::Unread, "verdict": outcome.name(), "steps": self.recording.lines(),
            "broken": broke.collect::<Vec<_>>(), "found": found.collect::<Vec<_>>(),
            "missing": missing.collect::<Vec<_>>(), "notes": self.notes(catalog),
        });
        if let Some(wrong) = &self.wrong {
            let rule = wrong.reasons.first().map(|reason| reason.rule);
            let (event, says) = (self.event(wrong, catalog), self.reasons(wrong, catalog));
            let more = json!({
                "node": name(wrong), "rule": rule.map(|rule| rule.name),
                "section": rule.map(|rule| rule.cite), "event": event, "says": says,
            });
            all["wrong"] = with(wrong.number, more);
        }
        all
    }
}
