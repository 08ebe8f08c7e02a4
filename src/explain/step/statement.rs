//! One thing that happened in a step: its outcome, its cause, its consequence, and how much it matters.
//!
//! For example, the outcome is "n1 refuses to vote for n4", and the cause is "Its log is more up-to-date". A statement
//! starts with the usual parts of its rule's wording, and a narrator may replace each part with a more specific entry.
//!
//! A *wording* is a group of entries in the message catalog whose keys have a common prefix. Its *parts* are the
//! endings of those keys: `outcome`, its shorter forms `brief` and `short`, `cause`, `consequence`, and others that
//! [`crate::i18n`] lists. A *narrator* holds what is known about one protocol's rules.

use super::Sentence;
use super::order::Occurrence;
use super::sentence::{self, Addition, SharedSubject, reference_catalog};
use crate::i18n::{self, MessageCatalog};
use crate::model::overview::{ChangeSummary, Tone};
use crate::model::rule::{EXPECTED_RULE_TEXT, RECORDED_VIOLATION, SUSPECTED_VIOLATION};
use crate::model::{Datum, InjectedBug, NodeId, NodeSet, Reason, Rule, UiText};
use std::borrow::Cow;

/// How much something matters to a learner, from least to most.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Weight {
    /// A message that makes no difference.
    Ignored,
    /// Bookkeeping, such as a count of votes. What the node does next replaces it, and the history leaves it out.
    Bookkeeping,
    /// An ordinary change of a node's state.
    Change,
    /// A refusal, or anything else that blocks progress or comes unexpectedly.
    Surprise,
    /// Progress, such as a new leader or a commit.
    Success,
    /// A node, a link, a leadership or data is lost.
    Loss,
    /// A rule is broken.
    Bug,
}

/// The length at which an outcome is told.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum SentenceLength {
    /// The cause follows as a sentence.
    Full,
    /// It stands alone, so that a refusal includes its reason.
    Brief,
    /// It must fit into a narrow column.
    Short,
}

/// Where a cause or a consequence comes from.
#[derive(Clone, Debug)]
pub(super) enum Detail {
    /// The wording's part of that name, if it has one.
    Usual,
    /// The entry with this key, which gets the statement's values.
    Case(&'static str),
    /// A sentence about something else.
    Other(Sentence),
    Omitted,
}

/// Something that happened, with a wording whose parts a narrator can replace.
#[derive(Clone, Debug)]
pub(crate) struct Statement {
    /// The catalog key of the wording, and its arguments.
    pub(super) wording: UiText,
    pub weight: Weight,
    /// The rule that the node applied or broke, unless that is secret.
    pub rule: Option<&'static Rule>,
    /// Whether an injected bug acted.
    pub is_caused_by_bug: bool,
    /// The injected bug, or the mark of a recorded node's mistake.
    pub(super) bug: Option<&'static InjectedBug>,
    /// Whether the bug has had no effect that could lead to a violation.
    pub is_bug_harmless: bool,
    /// Whether only the full description mentions it.
    pub is_minor: bool,
    source: Source,
    /// The key of an outcome that replaces the wording's own.
    outcome: Option<Cow<'static, str>>,
    pub(super) cause: Detail,
    pub(super) consequence: Detail,
    /// The key of a question that replaces the usual one about its rule.
    pub(super) question: Option<&'static str>,
    /// The key of the past tense of the case that a narrator has found.
    pub(super) answer: Option<&'static str>,
    /// When it happened, once it is among the statements of an explanation. A shared statement happened several times.
    pub(super) occurrences: Vec<Occurrence>,
    /// Whether it stands for several steps.
    is_shared: bool,
    /// Whether its nodes had different reasons, so that the brief form would be wrong for some.
    has_mixed_reasons: bool,
}

/// Where the wording of a statement comes from.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Source {
    /// A rule was followed, and has its usual wording.
    Rule,
    /// A rule was followed, and the node has named a special case.
    SpecialCase,
    /// What a correct node of this protocol would have done in place of a recorded one.
    Expected(&'static str),
    /// Anything else, such as an event or a bug.
    Other,
}

impl Statement {
    /// Whether it says that a value is chosen. That is the only success that no rule states.
    pub(super) fn is_choice(&self) -> bool {
        self.rule.is_none() && self.weight == Weight::Success
    }

    pub(super) fn new(wording: UiText, weight: Weight) -> Statement {
        Statement {
            wording,
            weight,
            rule: None,
            is_caused_by_bug: false,
            bug: None,
            is_bug_harmless: false,
            is_minor: false,
            source: Source::Other,
            outcome: None,
            cause: Detail::Usual,
            consequence: Detail::Usual,
            question: None,
            answer: None,
            occurrences: Vec::new(),
            is_shared: false,
            has_mixed_reasons: false,
        }
    }

    /// The statement for a rule that a node has applied or broken. `weight` is that of applying it correctly.
    pub(super) fn of_reason(reason: &Reason, protocol: &'static str, weight: Weight) -> Statement {
        let mut statement = Statement::new(reason.text(protocol), weight);
        if reason.is_redacted() {
            return Statement { weight: Weight::Bug, ..statement };
        }

        statement.rule = Some(reason.rule);
        // A reason may name a text that replaces the rule's usual wording.
        let special_text = reason.text_name;
        if special_text == EXPECTED_RULE_TEXT {
            statement.source = Source::Expected(protocol);
            statement.is_minor = true;
        } else if let Some(bug) = reason.bug {
            statement.weight = Weight::Bug;
            statement.bug = Some(bug);
            // A recorded node that breaks a rule has no injected bug.
            statement.is_caused_by_bug = ![&RECORDED_VIOLATION, &SUSPECTED_VIOLATION].contains(&bug);
        } else {
            statement.source = if special_text.is_empty() { Source::Rule } else { Source::SpecialCase };
        }
        statement
    }

    /// A change of a node's state for which no rule is known.
    pub(super) fn of_change(change: ChangeSummary) -> Statement {
        let weight = match change.tone {
            Tone::Good => Weight::Success,
            Tone::Bad => Weight::Loss,
            _ => Weight::Change,
        };
        Statement::new(change.text.with("names", change.nodes), weight)
    }

    /// What happened.
    pub fn outcome(&self, form: SentenceLength) -> Sentence {
        let key = self.outcome_key(form);

        // A wording without parts consists of whole sentences.
        let is_clause = key.is_some();
        let sentence = self.sentence(key.unwrap_or_else(|| self.wording.key.to_string()));
        let addition = if self.is_caused_by_bug { Some(Addition::Bug) } else { None };
        Sentence { is_clause, addition, ..sentence }
    }

    /// The catalog key of the outcome in this form: the one that a narrator has set, or else the best part that the
    /// wording has.
    fn outcome_key(&self, form: SentenceLength) -> Option<String> {
        if let Some(key) = &self.outcome {
            let variant = match form {
                SentenceLength::Full => None,
                SentenceLength::Brief => variant_of(key, "brief"),
                SentenceLength::Short => variant_of(key, "short"),
            };
            return Some(variant.unwrap_or_else(|| key.to_string()));
        }
        let preferred_parts: &[&str] = match form {
            SentenceLength::Full => &["outcome"],
            SentenceLength::Brief if self.has_mixed_reasons => &["outcome"],
            SentenceLength::Brief => &["brief", "outcome"],
            SentenceLength::Short => &["short", "outcome"],
        };
        preferred_parts.iter().find_map(|part| self.key_of(part))
    }

    /// Why it happened.
    pub fn cause(&self) -> Option<Sentence> {
        self.detail(&self.cause, "cause")
    }

    /// What follows from it.
    pub fn consequence(&self) -> Option<Sentence> {
        self.detail(&self.consequence, "consequence")
    }

    /// The outcome, the cause and the consequence, as far as the catalog's level of detail shows them.
    pub fn sentences(&self, catalog: &MessageCatalog) -> Vec<String> {
        // The outcome need not be marked as a bug here, because the consequence names the rule that is broken.
        let mut outcome = self.outcome(SentenceLength::Full).without_remark().render(catalog);
        if let Source::Expected(protocol) = self.source {
            outcome = catalog.expected(protocol, outcome);
        }

        let mut sentences = vec![outcome];
        sentences.extend(self.cause().map(|cause| cause.render(catalog)));
        sentences.extend(self.consequence().map(|consequence| consequence.render(catalog)));
        sentences.retain(|text| !text.is_empty());
        sentences
    }

    /// The sentence for a cause or a consequence. `part` is its name in the wording.
    fn detail(&self, detail: &Detail, part: &str) -> Option<Sentence> {
        match detail {
            Detail::Usual => self.part(part),
            Detail::Case(key) => Some(self.sentence(*key)),
            Detail::Other(sentence) => Some(sentence.clone()),
            Detail::Omitted => None,
        }
    }

    /// The sentence of this name in the wording, if there is one.
    pub(super) fn part(&self, part: &str) -> Option<Sentence> {
        Some(self.sentence(self.key_of(part)?))
    }

    /// The catalog key of a part of the wording, if the wording has that part.
    fn key_of(&self, part: &str) -> Option<String> {
        let key = format!("{}.{part}", self.wording.key);
        if reference_catalog().has(&key) { Some(key) } else { None }
    }

    /// The entry with this key, filled with the statement's values.
    pub(super) fn sentence(&self, key: impl Into<Cow<'static, str>>) -> Sentence {
        let text = UiText::new(key, self.wording.arguments.clone());
        Sentence { weight: self.weight, is_shared: self.is_shared, ..Sentence::complete(text) }
    }

    pub(super) fn has_wording_of(&self, other: &Statement) -> bool {
        reference_catalog().get(&self.wording.key) == reference_catalog().get(&other.wording.key)
    }

    /// Whether it belongs to the series that begins with this statement. That takes a wording with a `span`.
    pub(super) fn continues(&self, first: &Statement) -> bool {
        let is_alike =
            self.weight == first.weight && self.actors() == first.actors() && self.has_wording_of(first);
        let has_same_sender = || self.optional("from") == first.optional("from");
        is_alike
            && self
                .span_key()
                .is_some_and(|key| has_same_sender() || !self.sentence(key).prints_argument("from"))
    }

    /// Whether it lists the several positions of a series.
    pub(super) fn is_span(&self) -> bool {
        self.optional("span").is_truthy()
    }

    /// The key of the outcome for a series of such statements.
    fn span_key(&self) -> Option<String> {
        self.outcome.as_ref().and_then(|key| variant_of(key, "span")).or_else(|| self.key_of("span"))
    }

    /// The same statement, with the outcome for a whole series. A particular case is kept only if all of them have it.
    pub(super) fn for_series(&self, series: &[Statement]) -> Statement {
        let is_uniform = series.iter().all(|other| other.outcome == self.outcome);
        let key = if is_uniform { self.span_key() } else { self.key_of("span") };
        Statement { outcome: key.map(Cow::Owned), ..self.clone() }
    }

    /// The same statement without its reasons. If the wording has this part, it replaces the outcome.
    pub(super) fn in_general(&self, part: Option<&str>) -> Statement {
        let mut general = Statement { has_mixed_reasons: true, ..self.clone() };
        general.omit_details();
        if let Some(key) = part.and_then(|part| self.key_of(part)) {
            general.outcome = Some(key.into());
        }
        general
    }

    /// One statement about the nodes of both, if they did the same.
    pub(super) fn merged_with(&self, other: &Statement) -> Option<Statement> {
        // The same action may matter more at one node than at another, but only some may have broken a rule by it.
        if (self.weight == Weight::Bug) != (other.weight == Weight::Bug) {
            return None;
        }
        let subject =
            self.outcome(SentenceLength::Full).shared_subject(&other.outcome(SentenceLength::Full))?;
        let cause = self.shared_cause(other, subject)?;

        let weight = self.weight.max(other.weight);
        let mut merged = Statement { cause, weight, is_shared: true, ..self.clone() };
        merged.set(subject.argument, subject.nodes);
        merged.occurrences.extend(&other.occurrences);
        if !agree(self.consequence(), other.consequence(), subject) {
            merged.consequence = Detail::Omitted;
        }
        if !agree(
            Some(self.outcome(SentenceLength::Brief)),
            Some(other.outcome(SentenceLength::Brief)),
            subject,
        ) {
            merged.has_mixed_reasons = true;
        }
        Some(merged)
    }

    /// A cause that is true of the nodes of both statements, if there is one.
    fn shared_cause(&self, other: &Statement, subject: SharedSubject) -> Option<Detail> {
        if self.cause().is_none() || other.cause().is_none() {
            return Some(Detail::Omitted);
        }

        // A wording may have a more general cause for several nodes.
        let several = self
            .part("several")
            .filter(|several| agree(Some(several.clone()), other.part("several"), subject));
        let general_cause = several.map(|cause| Detail::Other(cause.about(subject)));
        if !agree(self.cause(), other.cause(), subject) {
            return general_cause;
        }

        // The causes agree. The general one is still better if the usual one has no plural form.
        let lacks_plural = self
            .cause()
            .is_some_and(|cause| !reference_catalog().inflects(&cause.text.key, subject.argument));
        if lacks_plural && general_cause.is_some() { general_cause } else { Some(self.cause.clone()) }
    }

    /// Whether the statement says that a node has correctly applied this rule.
    pub(super) fn follows(&self, rule: &Rule) -> bool {
        let is_followed = matches!(self.source, Source::Rule | Source::SpecialCase);
        is_followed && self.rule.is_some_and(|applied| std::ptr::eq(applied, rule))
    }

    pub(super) fn follows_any(&self, rules: &[&Rule]) -> bool {
        rules.iter().any(|rule| self.follows(rule))
    }

    /// Whether it follows this rule, and has the rule's usual wording.
    pub(super) fn has_usual_wording(&self, rule: &Rule) -> bool {
        self.source == Source::Rule && self.follows(rule)
    }

    /// The argument with this name, which the statement must have.
    pub fn argument(&self, name: &str) -> &Datum {
        if self.wording.arguments.iter().all(|(known, _)| *known != name) {
            i18n::report_missing_argument(&self.wording.key, name);
        }
        self.optional(name)
    }

    /// The argument with this name, or [`Datum::Nothing`] if statements of this kind have none.
    pub(super) fn optional(&self, name: &str) -> &Datum {
        sentence::value(&self.wording.arguments, name)
    }

    /// The argument with this name, which must be a number.
    pub(super) fn number(&self, name: &str) -> u64 {
        let Datum::Number(number) = self.optional(name) else {
            i18n::report_missing_argument(&self.wording.key, name);
            return 0;
        };
        *number
    }

    /// The node or the nodes in the argument with this name, which the statement must have.
    pub(super) fn nodes(&self, name: &str) -> NodeSet {
        sentence::nodes_in(self.argument(name))
    }

    /// The nodes that acted. An event in the network has none.
    pub(super) fn actors(&self) -> NodeSet {
        sentence::nodes_in(self.optional("node"))
    }

    /// The numbers of the steps in which it [happened](Self::occurrences).
    pub(super) fn steps(&self) -> impl Iterator<Item = u64> {
        self.occurrences.iter().map(|occurrence| occurrence.step)
    }

    /// Whether it happened in the step with this number.
    pub(super) fn is_about_step(&self, number: u64) -> bool {
        self.steps().any(|step| step == number)
    }

    /// The node that acted, or the first of them.
    pub(super) fn node(&self) -> NodeId {
        self.nodes("node").iter().next().unwrap_or_default()
    }

    /// Sets an argument of the wording.
    pub(super) fn set(&mut self, name: &'static str, value: impl Into<Datum>) -> &mut Statement {
        sentence::set(&mut self.wording.arguments, name, value.into());
        self
    }

    /// Replaces the outcome with the clause that has this key.
    pub(super) fn set_outcome(&mut self, key: &'static str) -> &mut Statement {
        self.outcome = Some(key.into());
        self
    }

    /// Replaces the cause with the sentence that has this key.
    pub(super) fn set_cause(&mut self, key: &'static str) -> &mut Statement {
        self.cause = Detail::Case(key);
        self.answer = None;
        self
    }

    /// Replaces the consequence with the sentence that has this key.
    pub(super) fn set_consequence(&mut self, key: &'static str) -> &mut Statement {
        self.consequence = Detail::Case(key);
        self.answer = None;
        self
    }

    /// Leaves out the cause and the consequence.
    pub(super) fn omit_details(&mut self) {
        self.cause = Detail::Omitted;
        self.consequence = Detail::Omitted;
    }

    /// Names the entry that gives the present cause in the past tense. It lasts until the cause or consequence changes.
    pub(super) fn set_answer(&mut self, key: &'static str) -> &mut Statement {
        self.answer = Some(key);
        self
    }
}

/// The key of an entry with a suffix, if the catalog has it.
fn variant_of(key: &str, suffix: &str) -> Option<String> {
    Some(format!("{key}-{suffix}")).filter(|variant| reference_catalog().has(variant))
}

/// Whether two sentences say the same once both are about these nodes, or are both missing.
fn agree(first: Option<Sentence>, second: Option<Sentence>, subject: SharedSubject) -> bool {
    match (first, second) {
        (Some(first), Some(second)) => first.about(subject).says_the_same(&second.about(subject)),
        (None, None) => true,
        _ => false,
    }
}
