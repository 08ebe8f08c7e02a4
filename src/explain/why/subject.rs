//! The subjects of *why* questions, their syntax, and the event that answers each.
//!
//! For example, `why vote n2` asks about a field, `why m3` about a message, and `why agreement` about a violation. An
//! answer is a [`WhyAnswer`]: its sentences, and the steps that are their evidence. A *moment* is the state after a
//! step, with an id that is unique across the branches of the history.

use super::causal_history::{CausalHistory, MessageFate, message_reference, newest_sent};
use super::inquiry::Inquiry;
use super::{WhyAnswer, given};
use crate::expr::fact_table;
use crate::model::{
    Datum, Diagnostic, EarlierEvent, FactSource, Facts, Field, FieldPart, MessageAction, MessageId, NodeId,
    Profile, SafetyHistory, UiText,
};
use crate::protocol::DERIVED_FACTS;
use crate::sim::history::MomentId;
use crate::sim::parse::{CommandWords, Grammar, Word, bad_argument, expect_number};
use crate::sim::script::{MessageSelector, ScriptCommand};
use crate::util::text::parse_number;

/// The subject of a `why` question.
#[derive(Clone, Debug, PartialEq)]
pub enum Subject {
    /// The event that led to a moment.
    Moment(MomentId),
    /// The current state of a node.
    Node(NodeId),
    /// A message and its fate.
    Message(MessageId),
    /// A field of a node, or a part of it.
    Field(NodeId, FieldPart),
    /// A numeric field of a node having reached at least some value.
    FieldAtLeast {
        /// The node that has the field.
        node: NodeId,
        /// The field, whose value is a number.
        part: FieldPart,
        /// The value that it has reached.
        minimum: u64,
    },
    /// The violation of the guarantee with this id.
    Violation(&'static str),
    /// The answer to a client request.
    ClientReply {
        /// The number of the request, from 1.
        request: u64,
    },
    /// The chosen values.
    ChosenValues,
}

impl Subject {
    /// The first words of all questions.
    pub fn first_words(profile: &Profile) -> Vec<&'static str> {
        let mut words: Vec<&'static str> = profile.why_fields().map(|field| field.why_name).collect();
        words.extend(["moment", "step", "answer"]);
        if profile.log_field.is_some() {
            words.push("entry");
        }
        if chosen_values_reader(profile).is_some() {
            words.push("chosen");
        }
        words.extend(profile.guarantees.iter().map(|guarantee| guarantee.id));
        words
    }

    /// Parses the words that follow `why`.
    pub fn parse(
        mut words: CommandWords<'_>,
        grammar: &Grammar,
        past: &CausalHistory<'_>,
    ) -> Result<Subject, Diagnostic> {
        let subject = Subject::parse_prefix(&mut words, grammar, past)?;
        words.expect_end()?;
        Ok(subject)
    }

    /// Parses a subject, and leaves any words that follow it.
    fn parse_prefix(
        words: &mut CommandWords<'_>,
        grammar: &Grammar,
        past: &CausalHistory<'_>,
    ) -> Result<Subject, Diagnostic> {
        let profile = grammar.profile;
        let mut from_start = *words;
        let first = words.expect_word("subject")?;
        if let Ok(node) = grammar.parse_node(first) {
            return Ok(Subject::Node(node));
        }

        // An expression writes a node's field as `n2.commitIndex`.
        if let Some((node, name)) = first.text.split_once('.') {
            let name = Word { text: name, column: first.column + node.chars().count() + 1 };
            let node = grammar.parse_node(Word { text: node, ..first })?;
            return Subject::of_field(node, field_named(name, profile)?, words, past);
        }

        // A message is given by its number, such as `m3`, or by its route, such as `n1>n2`.
        let is_message_number = first.text.strip_prefix('m').and_then(parse_number).is_some();
        if is_message_number || first.text.contains('>') {
            let address = grammar.parse_selector(&mut from_start)?;
            *words = from_start;
            return find_message(first, address, past);
        }
        if let Some(guarantee) = profile.guarantees.iter().find(|guarantee| guarantee.id == first.text) {
            return Ok(Subject::Violation(guarantee.id));
        }

        if first.text == "entry"
            && let Some(log) = profile.log_field
        {
            let node = grammar.expect_node(words)?;
            return Ok(Subject::Field(node, log.index(need_index(words)?)));
        }

        match first.text {
            "answer" => Ok(Subject::ClientReply { request: need_index(words)? }),
            "chosen" if chosen_values_reader(profile).is_some() => Ok(Subject::ChosenValues),
            "moment" => Ok(Subject::Moment(moment_id(expect_number(words)?))),
            "step" => {
                // A number that is not a step of the current branch is taken as the id of a moment.
                let number = expect_number(words)?;
                Ok(Subject::Moment(past.timeline.moment_id(number).unwrap_or(moment_id(number))))
            }
            _ => {
                let field = field_named(first, profile)?;
                Subject::of_field(grammar.expect_node(words)?, field, words, past)
            }
        }
    }

    /// The question about a node's field. A numeric field may be followed by a value that it has reached.
    fn of_field(
        node: NodeId,
        field: &'static Field,
        words: &mut CommandWords<'_>,
        past: &CausalHistory<'_>,
    ) -> Result<Subject, Diagnostic> {
        let is_numeric = matches!(past.cluster().node(node).read(field.whole()), Datum::Number(_));
        if is_numeric && let Some(value) = words.next() {
            return Ok(Subject::FieldAtLeast { node, part: field.whole(), minimum: parse_index(value)? });
        }
        Ok(Subject::Field(node, field.whole()))
    }

    /// Answers the question. Fails if the subject does not exist in this run.
    pub fn answer(&self, past: &mut CausalHistory<'_>, facts: &Facts) -> Result<WhyAnswer, Diagnostic> {
        let answer = self.find_events(past, facts)?;

        // No message leads to a timeout, so the chain of causes would end there.
        let is_about_node =
            !matches!(self, Subject::Violation(_) | Subject::ClientReply { .. } | Subject::ChosenValues);
        let evidence = answer.evidence_steps.iter().filter(|_| is_about_node);
        let timeout = evidence.copied().find_map(|step_number| past.explain_timeout(step_number));
        Ok(answer.followed_by(timeout.unwrap_or_default()))
    }

    fn find_events(&self, past: &mut CausalHistory<'_>, facts: &Facts) -> Result<WhyAnswer, Diagnostic> {
        let mut inquiry = Inquiry { past, facts };
        match *self {
            Subject::Moment(id) => {
                let number = inquiry.past.timeline.step_number_of(id);
                let number =
                    number.ok_or_else(|| Diagnostic::from_key("why.elsewhere").with("moment", id))?;
                Ok(WhyAnswer::default().with_evidence(number))
            }
            Subject::Node(node) => Ok(inquiry.explain_node(node)),
            Subject::Message(id) => inquiry.explain_message(id),
            Subject::Field(node, part) => inquiry.explain_part(node, part),
            Subject::FieldAtLeast { node, part, minimum } => inquiry.explain_reached(node, part, minimum),
            Subject::Violation(id) => inquiry.explain_violation(id),
            Subject::ClientReply { request } => inquiry.explain_answer(request),
            Subject::ChosenValues => Ok(inquiry.explain_chosen()),
        }
    }
}

impl Inquiry<'_, '_> {
    /// The chosen values, and the event that chose the last of them.
    fn explain_chosen(&mut self) -> WhyAnswer {
        let Some(read) = chosen_values_reader(self.facts.profile) else { return WhyAnswer::default() };
        let chosen = read(&self.facts.safety);
        let choices = chosen.items().unwrap_or_default();
        if choices.is_empty() {
            return WhyAnswer::new(given::hedge_for_given_state(
                UiText::plain("why-not.nothing-chosen"),
                self.past.history,
            ));
        }

        // Find the step since which all of them are chosen, and the choice that this step added.
        let is_complete = EarlierEvent::first_satisfying(move |history| read(history) == chosen);
        let number = self.find_step(&is_complete).unwrap_or(0);
        let cluster_before = self.past.cluster_after(number.saturating_sub(1));
        let earlier_choices = read(cluster_before.safety()).items().unwrap_or_default();
        let newest = choices.iter().find(|choice| !earlier_choices.contains(choice)).unwrap_or(&choices[0]);

        let key = match choices[..] {
            [Datum::Record(_)] => "why-not.did-choose-slot",
            [_] => "why-not.did-choose",
            _ => "why.chosen",
        };
        let mut text =
            UiText::plain(key).with("values", choices.iter().map(chosen_value).collect::<Vec<_>>());
        match newest {
            Datum::Record(slot_and_value) => text.arguments.extend(slot_and_value.iter().cloned()),
            value => text = text.with("value", value.clone()),
        }
        self.past.answer_citing_step(text, number)
    }

    /// The event that sent a message, and the fate of the message.
    fn explain_message(&self, id: MessageId) -> Result<WhyAnswer, Diagnostic> {
        let Some((number, message)) = newest_sent(self.past, |message| message.id() == id) else {
            return Err(Diagnostic::from_key("why.no-message").with("message", id.to_string()));
        };
        let sending =
            message_reference(&*message, self.past.history.cluster().names()).reworded("why.message-sent");

        let mut answer = WhyAnswer::new(sending.with("moment", number).with("is", "")).with_evidence(number);
        answer.add_sentences(MessageFate::of(id, number, self.past).answer(self.past).sentences);
        Ok(answer)
    }

    /// The injected bug or lost disk behind a violation, the violation, and the earlier event that it contradicts.
    fn explain_violation(&mut self, id: &'static str) -> Result<WhyAnswer, Diagnostic> {
        let Some(violation) = self.facts.safety.violations.iter().find(|violation| violation.guarantee == id)
        else {
            return Err(Diagnostic::from_key("why.holds").with("guarantee", String::from(id)));
        };

        let cause = match self.past.bug_action_behind(violation) {
            Some(action) => action.into_answer(),
            None => self.past.explain_lost_disks(violation),
        };
        let when = UiText::plain("why.broken-at").with("moment", violation.step);

        // The violating step is the first piece of evidence, although the sentences begin with its cause.
        let answer = WhyAnswer::default()
            .with_evidence(violation.step)
            .followed_by(cause)
            .with_sentence(violation.text())
            .with_sentence(when);
        Ok(answer.with_evidence_from(self.past.contradicted_steps(violation)))
    }
}

/// The field that a question names by its word, or as the screen or an expression does.
fn field_named(name: Word<'_>, profile: &'static Profile) -> Result<&'static Field, Diagnostic> {
    let with_word = |word: &str| profile.why_fields().find(|field| field.why_name == word);
    let by_other_name = || {
        let names: Vec<&str> = profile.fields.iter().map(|field| field.name).collect();
        let stored = fact_table::field_named(name.text, &names)?;
        let field = profile.why_fields().find(|field| field.name == stored);
        field.or_else(|| with_word(DERIVED_FACTS.iter().find(|(fact, _)| *fact == stored)?.1))
    };

    let unknown = || {
        Diagnostic::unknown_word("error.subject", name.text, Subject::first_words(profile))
            .at_column(name.column)
    };
    with_word(name.text).or_else(by_other_name).ok_or_else(unknown)
}

/// The value of a choice, which in a log comes with its slot.
fn chosen_value(choice: &Datum) -> Datum {
    match choice {
        Datum::Record(parts) => parts.last().map_or(Datum::Nothing, |(_, value)| value.clone()),
        value => value.clone(),
    }
}

/// The function that reads the chosen values from a safety history, if the protocol chooses values.
pub(super) fn chosen_values_reader(profile: &Profile) -> Option<fn(&SafetyHistory) -> Datum> {
    let fact = profile.facts.iter().find(|fact| fact.signature.name == "chosen")?;
    if let FactSource::SafetyHistory(read) = fact.source { Some(read) } else { None }
}

/// Reads the next word as a 1-based index.
pub(super) fn need_index(words: &mut CommandWords<'_>) -> Result<u64, Diagnostic> {
    parse_index(words.expect_word("number")?)
}

fn parse_index(word: Word<'_>) -> Result<u64, Diagnostic> {
    parse_number(word.text).filter(|index| *index > 0).ok_or_else(|| bad_argument("error.count", word))
}

/// A number as the id of a moment. One that is too large becomes an id that no moment has.
fn moment_id(number: u64) -> MomentId {
    usize::try_from(number).unwrap_or(usize::MAX)
}

/// Finds a message by number or address: one in flight, otherwise the newest sent one.
fn find_message(
    first: Word<'_>,
    address: MessageSelector,
    past: &CausalHistory<'_>,
) -> Result<Subject, Diagnostic> {
    match address {
        MessageSelector::Id(id) => Ok(Subject::Message(id)),
        MessageSelector::Route { from, to, kind, nth } => {
            // To resolve the address among the messages in flight, ask which one a `drop` command would mean.
            if let Some(Ok(event)) =
                past.history.event_of(&ScriptCommand::Message(MessageAction::Drop, address))
                && let Some(id) = event.message()
            {
                return Ok(Subject::Message(id));
            }
            // Among the earlier messages, only the newest can be addressed.
            if nth == 1
                && let Some((_, message)) = newest_sent(past, |message| address.matches(message))
            {
                return Ok(Subject::Message(message.id()));
            }

            let kind = kind.map_or("", |kind| kind.script_name);
            let text = UiText::plain("why.never-sent").with("from", from).with("to", to).with("kind", kind);
            Err(Diagnostic::new(text).at_column(first.column))
        }
    }
}
