//! Prints the answers to `why` and `why-not`: the answer, its event, and that event's causes and effects.
//!
//! An event affects a later one by passing on a message or a value, which is a [`CausalLink`]. An event may have
//! applied many rules, so a line about a cause shows only the reason that fits each link best. If a node has answered
//! three peers, for example, the line gives the reason for the answer that mattered.
//!
//! A *reason* is the record of one rule that a step applied, with its arguments.

use super::lines;
use crate::explain::step::{StepDescription, is_redundant};
use crate::explain::why::{
    CausalHistory, CausalLink, NonEvent, StateLocation, Subject, WhyAnswer, causal_history,
};
use crate::i18n::MessageCatalog;
use crate::model::{Datum, Diagnostic, FieldPart, MessageId, Reason, Rule, Selector};
use crate::session::{Session, describe};
use crate::sim::{Step, parse};
use crate::util::text::grouped;
use std::collections::BTreeSet;

/// The most causes that an answer lists.
const MAX_CAUSES: usize = 40;
/// The most effects that an answer lists.
const MAX_EFFECTS: usize = 8;

impl Session {
    /// Answers `show why`. Without a subject, it explains the last event.
    pub(super) fn show_why(
        &self,
        mut args: parse::CommandWords<'_>,
        catalog: &MessageCatalog,
    ) -> Result<String, Diagnostic> {
        // `why not` is another spelling of `why-not`.
        let mut remaining = args;
        let first_word = remaining.next();
        if first_word.is_some_and(|word| word.text == "not") {
            return self.show_why_not(remaining, catalog);
        }

        let mut past = CausalHistory::new(self.history());
        let subject_words = args.peek_rest();
        let current_step = past.current_step();
        let answer = if !subject_words.text.is_empty() {
            let subject = Subject::parse(args, &self.grammar(), &past)?;
            subject.answer(&mut past, &self.facts()).map_err(|error| error.at_column(subject_words.column))?
        } else if current_step > 0 {
            Subject::Moment(past.moment_of_step(current_step)).answer(&mut past, &self.facts())?
        } else {
            return Ok(lines([catalog.get("show.start").into()]));
        };
        Ok(Explainer { past, catalog }.answer(&answer.with_sentences_merged()))
    }

    /// Answers `show why-not`, which asks why something has not happened.
    pub(super) fn show_why_not(
        &self,
        args: parse::CommandWords<'_>,
        catalog: &MessageCatalog,
    ) -> Result<String, Diagnostic> {
        let mut past = CausalHistory::new(self.history());
        let answer = NonEvent::parse(args, &self.grammar())?.answer(&mut past, &self.facts());
        Ok(Explainer { past, catalog }.answer(&answer.with_sentences_merged()))
    }
}

/// Turns the findings about a run into lines of text.
struct Explainer<'a> {
    past: CausalHistory<'a>,
    catalog: &'a MessageCatalog,
}

impl Explainer<'_> {
    /// The sentences of an answer, its events, and the causes of the first of them.
    fn answer(&mut self, answer: &WhyAnswer) -> String {
        let mut output: Vec<String> = answer.sentences.iter().map(|text| self.catalog.format(text)).collect();
        output.retain(|sentence| !sentence.is_empty());

        // Step 0 is the initial state, which has no event.
        let steps: Vec<u64> = answer.evidence_steps.iter().copied().filter(|number| *number > 0).collect();
        for number in &steps {
            output.extend(self.event(*number));
        }

        if let Some(main) = steps.first() {
            output.extend(self.causes(*main));
            output.extend(self.effects(*main));
        }
        lines(output)
    }

    /// An event with the rules that it followed and their sources.
    fn event(&mut self, number: u64) -> Vec<String> {
        let Some(description) = self.past.description(number) else { return Vec::new() };
        let step = &description.step;
        let mut output = vec![format!("{number} {}", describe::event(step, self.catalog))];
        for (text, rule) in description.sentences_with_rules(self.catalog) {
            output.push(format!("  {}", self.with_source(text, rule, step)));
        }
        for violation in &step.violations {
            output.push(format!("  {}", describe::violation(violation, self.catalog)));
        }
        output
    }

    /// Adds to the text of an action the source of its rule, and the injected bug that broke the rule.
    fn with_source(&self, text: String, rule: Option<&Rule>, step: &Step) -> String {
        let Some(rule) = rule else { return text };
        let mut parts = vec![text, describe::citation(rule, self.catalog)];

        let mut reasons = step.reasons.iter().filter(|reason| reason.rule.name == rule.name);
        if let Some(bug) = reasons.find_map(|reason| reason.bug) {
            parts.push(self.catalog.fill("show.broken", &[("name", bug.name.into())]));
        }
        parts.join(" ")
    }

    /// The causes of an event, the newest first.
    fn causes(&mut self, number: u64) -> Vec<String> {
        let (chain, omitted) = self.past.transitive_causes(number, MAX_CAUSES);
        if chain.is_empty() {
            return Vec::new();
        }

        let mut output = vec![self.catalog.fill("why.back", &[("moment", number.into())])];
        for (cause, links) in chain {
            let passed_on = self.describe_passed_on(&links);
            output.push(self.chain_line(cause, Role::Cause(&links), passed_on));
        }
        if omitted > 0 {
            output.push(format!("  {}", self.catalog.fill("why.more", &[("count", omitted.into())])));
        }
        output
    }

    /// The first effects of an event, and how many follow.
    fn effects(&mut self, number: u64) -> Vec<String> {
        let catalog = self.catalog;
        let links = self.past.effects(number);
        let Some(last) = links.last() else { return Vec::new() };

        // Several links can lead to the same step, which is one effect.
        let effects: Vec<&[CausalLink]> =
            links.chunk_by(|link, next| link.effect_step == next.effect_step).collect();

        let mut output = vec![catalog.fill("why.forth", &[("moment", number.into())])];
        for links in effects.iter().take(MAX_EFFECTS) {
            let passed_on =
                describe::join_with_and(links.iter().map(|link| passed_value(link, catalog)), catalog);
            output.push(self.chain_line(links[0].effect_step, Role::Effect, passed_on));
        }
        if effects.len() > MAX_EFFECTS {
            let values =
                [("count", (effects.len() - MAX_EFFECTS).into()), ("moment", last.effect_step.into())];
            output.push(format!("  {}", catalog.fill("why.more-effects", &values)));
        }
        output
    }

    /// The line for one cause or effect: what happened in step `number`, and what was passed on.
    fn chain_line(&mut self, number: u64, role: Role<'_>, passed_on: String) -> String {
        let key = match role {
            Role::Cause(_) => "why.line",
            Role::Effect => "why.effect",
        };
        let happened = match self.past.description(number) {
            Some(description) => self.describe_step(&description, role),
            None => self.catalog.get("pane.timeline-start").into(),
        };

        let values = [("moment", number.into()), ("happened", happened.into()), ("said", passed_on.into())];
        format!("  {}", self.catalog.fill(key, &values))
    }

    /// An event and the reasons that are most relevant to its links.
    fn describe_step(&self, description: &StepDescription, role: Role<'_>) -> String {
        let mut sentences = Vec::from_iter(description.event_in_full(self.catalog));
        // The description has an action for each reason.
        for index in main_reasons(description, role) {
            sentences.extend(description.actions[index].sentences(self.catalog));
        }
        describe::join_sentences(sentences.into_iter())
    }

    /// The values that an event passed on, each once, with the moments that read them.
    fn describe_passed_on(&self, links: &[CausalLink]) -> String {
        let reads = links.iter().map(|link| (passed_value(link, self.catalog), link.effect_step));

        let mut phrases = Vec::new();
        for (value, readers) in grouped(reads) {
            let moments: Vec<Datum> = readers.into_iter().rev().map(Datum::from).collect();
            phrases
                .push(self.catalog.fill("why.for", &[("what", value.into()), ("moments", moments.into())]));
        }
        describe::join_with_and(phrases.into_iter(), self.catalog)
    }
}

/// How a listed event relates to the one that is being explained.
#[derive(Clone, Copy)]
enum Role<'a> {
    /// It is a cause, with these links to later events.
    Cause(&'a [CausalLink]),
    Effect,
}

/// Names the message or the value that a link passes on.
fn passed_value(link: &CausalLink, catalog: &MessageCatalog) -> String {
    catalog.format(&link.description)
}

/// The indexes of the most relevant reasons for an event: one for each link of a cause, or a single one for an effect.
fn main_reasons(description: &StepDescription, role: Role<'_>) -> BTreeSet<usize> {
    let step = &description.step;
    let mut indexes = BTreeSet::new();
    match role {
        Role::Cause(links) => {
            for link in links {
                let subject = subject_of(link, step);
                indexes.extend(
                    setter(description, link, &subject).or_else(|| best_reason(step, &subject, Some(links))),
                );
            }
        }
        Role::Effect => indexes.extend(best_reason(step, &[], None)),
    }

    // If no reason stands out, show the last one, which is the result of the others.
    if indexes.is_empty() && !step.reasons.is_empty() {
        indexes.insert(step.reasons.len() - 1);
    }
    indexes
}

/// The index of the last reason that has set the value which a link passes on, if the description knows of one.
fn setter(description: &StepDescription, link: &CausalLink, subject: &[(&str, Datum)]) -> Option<usize> {
    let Some(StateLocation::Field(_, part)) = link.location else { return None };
    let step = &description.step;
    step.reasons.iter().rposition(|reason| {
        description.rule_sets_field(reason.rule, part.field)
            && rate_fit(reason, subject).is_on_topic
            && !is_redundant(reason.rule, step)
    })
}

/// The index of the reason that fits a subject best, among those that concern the `links` if any are given. The last of
/// equally good reasons wins.
fn best_reason(step: &Step, subject: &[(&str, Datum)], links: Option<&[CausalLink]>) -> Option<usize> {
    let candidates = step.reasons.iter().enumerate();
    let relevant = candidates.filter(|(_, reason)| {
        causal_history::is_reason_relevant(reason, links) && !is_redundant(reason.rule, step)
    });
    let (index, _) = relevant.max_by_key(|(_, reason)| rate_fit(reason, subject))?;
    Some(index)
}

/// What sets the message or value of a link apart from others of the same event, such as its slot or its receiver.
/// The names are those that reasons use for their arguments, so that the two can be compared.
fn subject_of(link: &CausalLink, step: &Step) -> Vec<(&'static str, Datum)> {
    if let Some(StateLocation::Field(_, FieldPart { selector: Selector::Index(index), .. })) = link.location {
        return vec![("slot", index.into())];
    }
    let Some(message) = step.sent.iter().find(|message| is_about(link, message.id())) else {
        return Vec::new();
    };

    // Messages about slots or transactions differ in their fields. Others differ only in their receiver.
    let names_instance = ["slot", "transaction"].iter().any(|name| message.field(name).is_some());
    if names_instance { message.fields() } else { vec![("peer", message.to().into())] }
}

fn is_about(link: &CausalLink, message: MessageId) -> bool {
    link.description.arguments.contains(&("message", message.to_string().into()))
}

/// How well a reason fits a subject. The derived order compares the fields from the top, and a greater fit is better.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
struct Fit {
    /// Whether it is not about another slot, transaction or peer.
    is_on_topic: bool,
    /// How many of the subject's values the reason has too.
    shared_values: usize,
}

fn rate_fit(reason: &Reason, subject: &[(&str, Datum)]) -> Fit {
    let mut fit = Fit { is_on_topic: true, shared_values: 0 };
    for (name, value) in subject {
        let value_in_reason = reason.argument(name);
        let is_identifier = ["slot", "transaction", "peer"].contains(name);
        if value_in_reason == *value {
            fit.shared_values += 1;
        } else if is_identifier && value_in_reason != Datum::Nothing {
            fit.is_on_topic = false;
        }
    }
    fit
}
