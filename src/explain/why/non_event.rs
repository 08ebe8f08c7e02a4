//! The subjects of `why-not` questions, and their syntax.
//!
//! Each protocol lists its questions and their conditions ([`WhyNot`]), which are checked against the history.
//! Questions about impossible commands work for every protocol. If the event did happen, the answer says when.
//!
//! For example, `why-not commit n1 3` is the question `commit` with a node and an index, and `why-not deliver m3` is
//! about a command.

use super::causal_history::CausalHistory;
use super::inquiry::Inquiry;
use super::subject::need_index;
use super::{WhyAnswer, health};
use crate::model::{
    Command, Datum, Diagnostic, Event, Facts, Named, NodeFacts, NodeId, NodeNames, Obstacle,
    QuestionArgument, UiText, WhyNot, display_with_standard_names,
};
use crate::protocol::classify::effective_timer;
use crate::sim::parse::{CommandWords, Grammar, Word, error_at, expect_rest};
use crate::sim::script::{ALL_VERBS, ScriptCommand};
use crate::util::text::{distinct, parse_number};
use std::fmt;

/// Something that did not happen, as the subject of a `why-not` question.
#[derive(Clone, Debug, PartialEq)]
pub enum NonEvent {
    /// A protocol's question with its arguments, optionally followed by the actual value. A node that the user
    /// left out is [`Datum::Nothing`].
    ProtocolQuestion(&'static WhyNot, Vec<Datum>),
    /// A command that is rejected or has no effect.
    RejectedCommand(ScriptCommand),
}

impl Named for NonEvent {
    fn write_named(&self, names: &NodeNames, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let (question, values) = match self {
            NonEvent::RejectedCommand(line) => return line.write_named(names, f),
            NonEvent::ProtocolQuestion(question, values) => (question, values),
        };

        f.write_str(question.name)?;
        for value in values.iter().take(question.parameters.len()) {
            match value {
                Datum::Nothing => {}
                Datum::Command(text) => write!(f, " {text}")?,
                value => write!(f, " {}", names.show(value))?,
            }
        }
        Ok(())
    }
}

display_with_standard_names!(NonEvent);

impl NonEvent {
    /// The protocol's question with this name, if it has one.
    pub(crate) fn named(word: &str, values: Vec<Datum>, facts: &Facts) -> Option<NonEvent> {
        let question = facts.profile.why_not.iter().find(|question| question.name == word)?;
        Some(NonEvent::ProtocolQuestion(question, values))
    }

    /// The question as a sentence.
    pub fn question_text(&self, names: &NodeNames) -> UiText {
        match self {
            NonEvent::ProtocolQuestion(question, values) if !lacks_node(values) => {
                // The actual value follows the arguments.
                let names = question.parameters.iter().map(|parameter| parameter.name()).chain(["other"]);
                let values = names.zip(values.iter().cloned()).collect();
                UiText::new(question.text_key(), values)
            }
            _ => UiText::plain("why-not.ask-line").with("line", names.text(self)),
        }
    }

    /// The questions that make sense now: those of the protocol, and impossible commands for the selected
    /// node.
    pub fn applicable(facts: &Facts, node: Option<NodeId>) -> Vec<NonEvent> {
        let mut open = Vec::new();
        for question in facts.profile.why_not {
            open.extend(
                (question.applicable_arguments)(facts)
                    .into_iter()
                    .map(|values| NonEvent::ProtocolQuestion(question, values)),
            );
        }
        if let Some(node) = node.and_then(|node| facts.node(node)) {
            for event in ineffective_events(node, facts) {
                open.push(NonEvent::RejectedCommand(event.into()));
            }
        }
        open
    }

    /// Parses a question. Its first word may be inflected: both `accept` and `accepted` are valid.
    pub fn parse(mut words: CommandWords<'_>, grammar: &Grammar) -> Result<NonEvent, Diagnostic> {
        let whole_line = words;
        let first = words.expect_word("question")?;
        let mut questions = grammar.profile.why_not.iter();
        let Some(question) = questions.find(|question| first.text.starts_with(question.name)) else {
            return NonEvent::read_command(whole_line, first, grammar);
        };

        let mut values = Vec::new();
        for parameter in question.parameters {
            let remainder = words.peek_rest().text;
            values.push(match parameter {
                QuestionArgument::Node if may_omit_node(question, remainder) => Datum::Nothing,
                QuestionArgument::Node | QuestionArgument::Requester => {
                    grammar.expect_node(&mut words)?.into()
                }
                QuestionArgument::Index => need_index(&mut words)?.into(),
                QuestionArgument::Value => Command::from(expect_rest(&mut words, "command")?.text).into(),
            });
        }
        words.expect_end()?;
        Ok(NonEvent::ProtocolQuestion(question, values))
    }

    /// Parses a question that is a command, such as `deliver m3`. It must stand for a single event.
    fn read_command(
        words: CommandWords<'_>,
        first: Word<'_>,
        grammar: &Grammar,
    ) -> Result<NonEvent, Diagnostic> {
        if !ALL_VERBS.contains(&first.text) {
            return Err(unknown_question(first, grammar));
        }

        match grammar.parse(words)? {
            Some(
                line @ (ScriptCommand::Event(_) | ScriptCommand::Message(..) | ScriptCommand::Restore { .. }),
            ) => Ok(NonEvent::RejectedCommand(line)),
            _ => Err(error_at("error.no-event", first)),
        }
    }

    /// Like [`NonEvent::answer`], without a trial run. A trial follows the clock, but in the lab the user decides what
    /// happens next.
    pub(super) fn answer_without_forecast(&self, past: &mut CausalHistory<'_>, facts: &Facts) -> WhyAnswer {
        match self {
            NonEvent::ProtocolQuestion(question, values) if !lacks_node(values) => {
                Inquiry { past, facts }.check_all(vec![Obstacle::OtherQuestion(question, values.clone())])
            }
            _ => self.answer(past, facts),
        }
    }

    /// What prevented it, or when it happened. The answer may end with a forecast for the command `run`.
    pub fn answer(&self, past: &mut CausalHistory<'_>, facts: &Facts) -> WhyAnswer {
        let mut inquiry = Inquiry { past, facts };
        let answer = match self {
            NonEvent::ProtocolQuestion(question, values) if lacks_node(values) => {
                let values_after_node = &values[1..];
                inquiry.answer_for_default_nodes(question, values_after_node)
            }
            NonEvent::ProtocolQuestion(question, values) => {
                inquiry.check_with_trial(inquiry.obstacles_of(question, values))
            }
            NonEvent::RejectedCommand(line) => inquiry.explain_command(line),
        };
        // Several obstacles may lead to the same outage.
        WhyAnswer { sentences: distinct(answer.sentences), ..answer }
    }
}

impl Inquiry<'_, '_> {
    /// Answers a question whose node was left out. `lead` and `commit` are about the leader, if there is one, and all
    /// other questions are about every node.
    fn answer_for_default_nodes(&mut self, question: &'static WhyNot, other_values: &[Datum]) -> WhyAnswer {
        let is_up_to_leader = ["lead", "commit"].contains(&question.name);
        let mut nodes: Vec<NodeId> = match self.facts.newest_leader() {
            Some(leader) if is_up_to_leader => vec![leader.id],
            _ => self.facts.config.node_ids().collect(),
        };

        // Only an answer about a single node includes a trial run.
        if let [node] = nodes[..] {
            return self.check_with_trial(self.obstacles_of(question, &with_node(node, other_values)));
        }

        // The answer for the whole cluster comes first, and then the candidates.
        let mut obstacles = Vec::new();
        if question.name == "lead" && !self.facts.has_leaders() {
            obstacles.extend(self.facts.why_no_majority().map(Obstacle::Text));
        } else if question.name == "lead" {
            obstacles.extend(
                health::explain_vacancy(self.past.cluster(), self.facts).into_iter().map(Obstacle::Text),
            );
            let candidates = health::candidates(self.facts);
            nodes.sort_by_key(|node| !candidates.contains(*node));
        }
        obstacles.extend(
            nodes.into_iter().map(|node| Obstacle::OtherQuestion(question, with_node(node, other_values))),
        );
        self.check_all(obstacles)
    }
}

/// The error for a first word that is neither a question nor a command.
fn unknown_question(word: Word<'_>, grammar: &Grammar) -> Diagnostic {
    let questions = grammar.profile.why_not.iter().map(|question| question.name);
    let listed = questions.chain(["deliver", "request", "fire"]);
    let error = Diagnostic::unknown_word("error.question", word.text, listed.clone()).at_column(word.column);

    // The error lists only the common verbs, but a misspelling is matched against the others too.
    let unlisted = ["drop", "duplicate", "hold", "release", "crash", "restart", "break", "mend"];
    error.suggest_nearest(word.text, listed.chain(unlisted))
}

/// The arguments of a question: a node, and then the others.
fn with_node(node: NodeId, other_values: &[Datum]) -> Vec<Datum> {
    [&[node.into()], other_values].concat()
}

/// Whether the user has left out the node of a question.
fn lacks_node(values: &[Datum]) -> bool {
    values.first() == Some(&Datum::Nothing)
}

/// Whether the rest of a question is complete without its node, as in `lead` and `commit 1`.
fn may_omit_node(question: &WhyNot, remainder: &str) -> bool {
    match question.parameters {
        [QuestionArgument::Node] => remainder.is_empty(),
        [QuestionArgument::Node, QuestionArgument::Index] => parse_number(remainder).is_some(),
        _ => false,
    }
}

/// Events at a node that are impossible now or would have no effect.
fn ineffective_events(node: &NodeFacts, facts: &Facts) -> Vec<Event> {
    let mut events = Vec::new();
    if !node.up || (node.profile.refuses_requests)(node) {
        // The command does not matter.
        events.push(Event::Request(node.id, "x".into()));
    }

    for timer in node.profile.timers {
        let is_armed = node.timers.iter().any(|(armed, _)| armed == timer);
        let is_used =
            timer.is_used(&facts.config) && effective_timer(timer, node.profile, &facts.config) == *timer;
        if is_used && !is_armed {
            events.push(Event::Timeout(node.id, timer, None));
        }
    }

    events.push(if node.up { Event::Restart(node.id) } else { Event::Crash(node.id) });
    events
}
