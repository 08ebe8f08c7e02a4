//! Prints the answers to `why` and `why-not`: the answer, its event, and that event's causes and effects.

use super::lines;
use crate::i18n::MessageCatalog;
use crate::model::{Datum, Diagnostic, FieldPart, Reason, Rule, Selector, text::grouped};
use crate::session::{Session, describe};
use crate::sim::{Step, parse};
use crate::why::{CausalLink, Findings, NonEvent, Past, Place, Subject, past};
use std::iter::once;

const MAX_CAUSES: usize = 40;
const MAX_EFFECTS: usize = 8;

impl Session {
    /// Answers `show why`. Without a subject, it explains the last event.
    pub(super) fn why(
        &self,
        mut args: parse::CommandWords<'_>,
        catalog: &MessageCatalog,
    ) -> Result<String, Diagnostic> {
        let mut after_first = args;
        if after_first.next().is_some_and(|word| word.text == "not") {
            return self.why_not(after_first, catalog);
        }
        let (mut past, start) = (Past::new(self.history()), args.rest());
        let answer = if !start.text.is_empty() {
            let subject = Subject::read(args, &self.grammar(), &past)?;
            subject.answer(&mut past, &self.facts()).map_err(|error| error.at(start.column))?
        } else if past.here() > 0 {
            Findings::default().shown(past.here())
        } else {
            return Ok(lines([catalog.get("show.start").into()]));
        };
        Ok(Explainer { past, catalog }.answer(&answer))
    }

    pub(super) fn why_not(
        &self,
        args: parse::CommandWords<'_>,
        catalog: &MessageCatalog,
    ) -> Result<String, Diagnostic> {
        let mut past = Past::new(self.history());
        let answer = NonEvent::read(args, &self.grammar())?.answer(&mut past, &self.facts());
        Ok(Explainer { past, catalog }.answer(&answer))
    }
}

struct Explainer<'a> {
    past: Past<'a>,
    catalog: &'a MessageCatalog,
}

impl Explainer<'_> {
    /// The sentences of an answer, its events, and the causes of the first of them.
    fn answer(&mut self, answer: &Findings) -> String {
        let mut all: Vec<String> = answer.says.iter().map(|text| self.catalog.format(text)).collect();
        let numbers = || answer.moments.iter().copied().filter(|number| *number > 0);
        all.extend(numbers().flat_map(|number| self.event(number)));
        all.extend(numbers().take(1).flat_map(|number| self.causes_and_effects(number)));
        lines(all)
    }

    /// An event with the rules that it followed and their sources.
    fn event(&mut self, number: u64) -> Vec<String> {
        let Some(step) = self.past.step(number) else { return Vec::new() };
        let (catalog, protocol) = (self.catalog, self.past.present().profile().name);
        let reasons = step.reasons.iter().map(|reason| {
            let text = catalog.reason(protocol, reason);
            if reason.is_secret() {
                return format!("  {text}");
            }
            let broken = reason.broken.map_or(String::new(), |bug| {
                format!(" {}", catalog.fill("show.broken", &[("name", bug.name.into())]))
            });
            format!("  {text} {}{broken}", describe::citation(reason.rule, catalog))
        });
        let broke = step.broke.iter().map(|violation| format!("  {}", describe::broken(violation, catalog)));
        let happened = format!("{number} {}", describe::event(&step, catalog));
        once(happened).chain(reasons).chain(broke).collect()
    }

    /// The causes of an event, the newest first, and its effects.
    fn causes_and_effects(&mut self, number: u64) -> Vec<String> {
        let (catalog, mut all) = (self.catalog, Vec::new());
        let moment = [("moment", Datum::from(number))];
        let (chain, more) = self.past.chain(number, MAX_CAUSES);
        all.extend((!chain.is_empty()).then(|| catalog.fill("why.back", &moment)));
        for (cause, links) in chain {
            let values_text = self.given(&links);
            all.push(self.line("why.line", cause, Some(&links), values_text));
        }
        if more > 0 {
            all.push(format!("  {}", catalog.fill("why.more", &[("count", more.into())])));
        }
        let effects = self.past.effects(number);
        all.extend((!effects.is_empty()).then(|| catalog.fill("why.forth", &moment)));
        let effects: Vec<&[CausalLink]> = effects.chunk_by(|one, other| one.effect == other.effect).collect();
        for these in effects.iter().take(MAX_EFFECTS) {
            let values_text =
                describe::together(these.iter().map(|link| catalog.format(&link.what)), catalog);
            all.push(self.line("why.effect", these[0].effect, None, values_text));
        }
        if let Some(last) = effects.get(MAX_EFFECTS..).and_then(<[_]>::last) {
            let moment = last[0].effect.into();
            let values = [("count", (effects.len() - MAX_EFFECTS).into()), ("moment", moment)];
            all.push(format!("  {}", catalog.fill("why.more-effects", &values)));
        }
        all
    }

    /// One event of a causal chain, with its most relevant rules, and with the values that it passed on.
    fn line(
        &mut self,
        key: &str,
        number: u64,
        passed_on: Option<&[CausalLink]>,
        values_text: String,
    ) -> String {
        let happened = match self.past.step(number) {
            Some(step) => {
                let protocol = self.past.present().profile().name;
                let reasons =
                    main_reasons(&step, passed_on).map(|reason| self.catalog.reason(protocol, reason));
                describe::sentences(once(describe::event(&step, self.catalog)).chain(reasons))
            }
            None => self.catalog.get("pane.timeline-start").into(),
        };
        let values = [("moment", number.into()), ("happened", happened.into()), ("said", values_text.into())];
        format!("  {}", self.catalog.fill(key, &values))
    }

    /// The values that an event passed on, each once, with the moments that read them.
    fn given(&self, links: &[CausalLink]) -> String {
        let passed_on = links.iter().map(|link| (self.catalog.format(&link.what), link.effect));
        let values_text = grouped(passed_on).into_iter().map(|(what, moments)| {
            let moments: Vec<Datum> = moments.into_iter().rev().map(Datum::from).collect();
            self.catalog.fill("why.for", &[("what", what.into()), ("moments", moments.into())])
        });
        describe::together(values_text, self.catalog)
    }
}

/// The most relevant reasons for an event: one for each message or value that it passed on, in their own order.
fn main_reasons<'a>(
    step: &'a Step,
    passed_on: Option<&[CausalLink]>,
) -> impl Iterator<Item = &'a Reason> + use<'a> {
    let follows = |rule: &&Rule| step.reasons.iter().any(|reason| reason.rule.name == rule.name);
    let is_relevant =
        |reason: &Reason| past::concerns(reason, passed_on) && !reason.rule.beside.iter().any(&follows);
    let best = |subject: &[(&str, Datum)]| {
        let relevant = step.reasons.iter().enumerate().filter(|(_, reason)| is_relevant(reason));
        // Of equally good reasons, the last one is the result of the others.
        relevant.max_by_key(|(_, reason)| agreement(reason, subject)).map(|(index, _)| index)
    };
    let mut chosen: Vec<usize> = match passed_on {
        Some(links) => links.iter().filter_map(|link| best(&subject_of(link, step))).collect(),
        None => best(&[]).into_iter().collect(),
    };
    if chosen.is_empty() {
        chosen.extend(step.reasons.len().checked_sub(1));
    }
    step.reasons.iter().enumerate().filter(move |(index, _)| chosen.contains(index)).map(|(_, reason)| reason)
}

/// What distinguishes a message or value from others of the same event, named as in the arguments of reasons.
fn subject_of(link: &CausalLink, step: &Step) -> Vec<(&'static str, Datum)> {
    if let Some(Place::Of(_, FieldPart { of: Selector::Index(index), .. })) = link.place {
        return vec![("slot", index.into())];
    }
    let is_linked = |id: String| link.what.values.contains(&("message", id.into()));
    let Some(message) = step.sent.iter().find(|message| is_linked(message.id().to_string())) else {
        return Vec::new();
    };
    let has_instance = ["slot", "transaction"].iter().any(|name| message.field(name).is_some());
    if has_instance { message.fields() } else { vec![("peer", message.to().into())] }
}

/// How well a reason fits a subject: it must not be about another one, and should share many values with it.
fn agreement(reason: &Reason, subject: &[(&str, Datum)]) -> (bool, usize) {
    let differs = |(name, value): &(&str, Datum)| {
        ["slot", "transaction", "peer"].contains(name)
            && ![value, &Datum::Nothing].contains(&&reason.value(name))
    };
    (
        !subject.iter().any(differs),
        subject.iter().filter(|(name, value)| reason.value(name) == *value).count(),
    )
}
