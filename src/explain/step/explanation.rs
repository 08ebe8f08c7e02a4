//! Picks the explanation of a step or a phase: at most three sentences about its [net change](mod@net_change).
//!
//! 1. The *main* statement, which has the highest [rank](super::Rank), gives the outcome.
//! 2. The other changes and the refusals are *news*. If there is too much of it, it is summarized.
//! 3. The outcome's cause and lesser details take the room that is left.
//! 4. The chosen sentences are put into the order of events, as far as they concern the same nodes.
//!
//! A [`StepDescription`] lists what happened in one step as [`Statement`]s, each with a [`Weight`] that says how much it
//! matters. A *phase* is a series of steps that are explained together. For example, the steps in which n2 and n3
//! vote for n1 yield one statement about both, and if n1 then becomes leader, that is the main one.

use super::idle::follows_heartbeat;
use super::order::{Occurrence, TimedSentence, chronological};
use super::statement::Detail;
use super::{
    Impact, Rank, Sentence, SentenceLength, Statement, StepContext, StepDescriber, StepDescription, Weight,
    event, is_idle_heartbeat,
};
use crate::i18n::MessageCatalog;
use crate::model::{Event, NodeId, NodeSet, UiText};
use crate::protocol::classify::is_rejection;
use crate::sim::history::History;
use crate::sim::history::timeline::Timeline;
use crate::util::text::grouped;
use net_change::{join_violator, merge_lookalikes, net_change, summarize};
use std::cmp::Reverse;
use std::collections::BTreeSet;

mod net_change;

const MAX_SENTENCES: usize = 3;
/// The ways to summarize. Those that lose little are worth it to make room for the cause.
const SUMMARIES: [Summary; 3] = [
    Summary { part: None, min_news: 2 },
    Summary { part: Some("general"), min_news: 2 },
    Summary { part: Some("summary"), min_news: 3 },
];
/// The number of idle steps after which the search for the latest news ends.
const MAX_IDLE_STEPS: usize = 20_000;

/// At most three sentences, in the order of events.
#[derive(Clone, Debug, Default, PartialEq)]
pub(crate) struct Explanation {
    pub sentences: Vec<Sentence>,
    /// The index of the sentence that matters most.
    pub main_sentence_index: usize,
    /// The number of the step whose rule words this sentence. It is the first, if several nodes did the same.
    #[cfg(feature = "screen")]
    pub main_step: Option<u64>,
    /// The numbers of all steps that this sentence is about.
    #[cfg(feature = "screen")]
    pub main_sentence_steps: Vec<u64>,
    /// The number of the first step that is explained.
    #[cfg(feature = "screen")]
    pub first_step: u64,
    /// The acceptor whose promise came [too late](StepDescription::late_promise_sender) in the last step.
    #[cfg(feature = "screen")]
    pub late_promise_sender: Option<NodeId>,
    /// The short form of that sentence, for a screen that would cut it off.
    pub short_main_sentence: Option<Sentence>,
    /// The index of the sentence to leave out where space is short. Two sentences always stay.
    pub droppable_sentence_index: Option<usize>,
    /// Whether the last sentence names a violation.
    pub ends_with_violation: bool,
}

impl Explanation {
    /// Explains the latest step after the number `after` that is not an idle heartbeat, or else the last one.
    pub fn of_latest_non_idle_step(
        history: &History,
        after: u64,
    ) -> Option<(Explanation, Vec<StepDescription>)> {
        let timeline = Timeline::of(history);
        let mut reader = StepDescriber::new(history);
        let current = timeline.current_step_number();

        // Dropping a whole broadcast takes several steps, which are explained together.
        let drops = trailing_drops(&timeline);
        if drops > 1 {
            return Explanation::with_descriptions(history, drops);
        }

        for number in (after + 1..=current).rev().take(MAX_IDLE_STEPS) {
            // Only a replay shows whether a bug acted in an idle step. That is checked for the current step alone.
            if number != current && is_idle_heartbeat(&timeline, number) {
                continue;
            }
            let description = reader.describe(timeline.moment_id(number)?)?;
            if !description.is_idle_heartbeat(&timeline) {
                let descriptions = vec![description];
                return Some((Explanation::of(&descriptions, &reader.last_context()?), descriptions));
            }
        }
        Explanation::with_descriptions(history, 1)
    }

    /// Explains the steps that led to the current moment as one phase.
    pub fn of_last_steps(history: &History, count: usize) -> Option<Explanation> {
        Explanation::with_descriptions(history, count).map(|(explanation, _)| explanation)
    }

    /// The same, with the descriptions of those steps.
    pub fn with_descriptions(history: &History, count: usize) -> Option<(Explanation, Vec<StepDescription>)> {
        let timeline = Timeline::of(history);
        let last = timeline.current_step_number();
        let first = (last + 1).saturating_sub(count as u64);
        let moments = (first..=last).filter_map(|number| timeline.moment_id(number));

        let mut reader = StepDescriber::new(history);
        let descriptions: Vec<StepDescription> =
            moments.filter_map(|moment| reader.describe(moment)).collect();

        let explanation = Explanation::of(&descriptions, &reader.last_context()?);
        Some((explanation, descriptions))
    }

    /// Explains consecutive steps, the last of which has led to this context.
    pub fn of(descriptions: &[StepDescription], context: &StepContext<'_>) -> Explanation {
        let violation = first_violation(descriptions);
        let statements = net_change(descriptions, context);

        // A summary would lose the cause of a violation.
        let statements = match violation {
            None => make_room(merge_lookalikes(statements), descriptions),
            Some(_) => join_violator(statements, descriptions),
        };

        let Some(selection) = Selection::of(&statements, descriptions) else { return Explanation::default() };
        Explanation {
            #[cfg(feature = "screen")]
            first_step: descriptions[0].step.number,
            #[cfg(feature = "screen")]
            late_promise_sender: descriptions.last().and_then(StepDescription::late_promise_sender),
            ..selection.explain(violation, descriptions)
        }
    }

    /// The whole text, followed by ever shorter versions for where space is short.
    pub fn ever_shorter_texts(&self, catalog: &MessageCatalog) -> Vec<String> {
        let mut versions =
            vec![self.text_without(None, catalog), self.text_without(self.droppable_sentence_index, catalog)];

        let main_sentence = self.sentences.get(self.main_sentence_index);
        let outcomes = main_sentence.into_iter().chain(&self.short_main_sentence);
        versions.extend(outcomes.map(|outcome| outcome.render(catalog)));

        versions.dedup();
        versions
    }

    /// The sentences as a paragraph, without the one at this index.
    fn text_without(&self, omitted: Option<usize>, catalog: &MessageCatalog) -> String {
        let kept = self.sentences.iter().enumerate().filter(|(index, _)| Some(*index) != omitted);
        catalog.join_sentences(kept.map(|(_, sentence)| sentence.render(catalog)))
    }
}

/// A way to [`summarize`] statements.
struct Summary {
    /// The part of a wording that replaces the outcome.
    part: Option<&'static str>,
    /// The amount of news that calls for it.
    min_news: usize,
}

/// Summarizes statements for as long as there is too much news, the least important first.
fn make_room(mut statements: Vec<Statement>, descriptions: &[StepDescription]) -> Vec<Statement> {
    let ranks: BTreeSet<Rank> = statements.iter().map(Statement::rank).collect();
    for summary in SUMMARIES {
        for rank in &ranks {
            let news = Selection::of(&statements, descriptions).map_or(0, |selection| selection.news.len());
            if news < summary.min_news {
                break;
            }
            statements = summarize(statements, summary.part, *rank);
        }
    }
    statements
}

/// The statements that are worth mentioning. Each list begins with the most important.
struct Selection<'a> {
    main: &'a Statement,
    /// What must not be left out: the other changes, the refusals, and more of the main statement's kind.
    news: Vec<&'a Statement>,
    /// Bookkeeping, and messages that were lost or made no difference.
    details: Vec<&'a Statement>,
}

impl<'a> Selection<'a> {
    fn of(statements: &'a [Statement], descriptions: &[StepDescription]) -> Option<Selection<'a>> {
        let main_index = index_of_main(statements, descriptions)?;
        let main = &statements[main_index];

        let earlier = statements[..main_index].iter().filter(|other| !is_implied(other, main));
        let later = &statements[main_index + 1..];
        let mut others: Vec<&Statement> = earlier.chain(later).collect();
        others.retain(|other| adds_to(other, main) || counts_against(other, main, descriptions));
        others.sort_by_key(|other| Reverse(other.rank()));

        let (news, mut details): (Vec<_>, Vec<_>) =
            others.into_iter().partition(|other| is_news(other, main, descriptions));

        // Beside what the nodes did, lost messages matter only if they are most of the phase.
        let lost = descriptions.iter().filter(|description| description.step.drop_cause.is_some()).count();
        let is_action = main.rule.is_some() || main.is_choice();
        if is_action && 2 * lost <= descriptions.len() {
            details.retain(|detail| detail.rule.is_some());
        }
        Some(Selection { main, news: each_node_first(news, main), details })
    }

    /// Chooses the sentences, the most important first, and then puts them into the order of events.
    fn explain(&self, violation: Option<TimedSentence>, descriptions: &[StepDescription]) -> Explanation {
        let main = self.main;
        let ends_with_violation = violation.is_some();

        // When room is short, the cause gives way to the news, unless it explains a violation.
        let mut essential: Vec<TimedSentence> = self.news.iter().map(|news| brief(news)).collect();
        essential.extend(specific_consequence(main));
        let is_crowded = !ends_with_violation && essential.len() >= MAX_SENTENCES - 1;
        let cause = if is_crowded { None } else { main.cause() };
        let has_cause = cause.is_some();

        // A reply to a client joins the outcome if it can, and then needs no sentence of its own.
        let mut outcome = main.outcome(if is_crowded { SentenceLength::Brief } else { SentenceLength::Full });
        if has_caused_reply(main, descriptions) && outcome.can_take_addition() {
            outcome.mention_reply();
        } else {
            let told = std::iter::once(main).chain(self.news.iter().copied());
            essential.extend(replies_to_clients(descriptions, told));
        }

        let mut chosen = vec![TimedSentence::of(outcome, main)];
        chosen.extend(cause.map(|cause| TimedSentence::of(cause, main)));
        chosen.extend(violation);
        chosen.extend(essential);
        self.add_details(&mut chosen);
        chosen.extend(usual_consequence(main));
        chosen.truncate(MAX_SENTENCES);

        // On a small screen too, the cause goes before any news.
        let is_last_needed = ends_with_violation || !self.news.is_empty();
        let dispensable = if has_cause && is_last_needed { 1 } else { MAX_SENTENCES - 1 };

        let order = chronological(&chosen);
        let main_sentence_index = order.iter().position(|index| *index == 0).unwrap_or_default();
        let droppable_sentence_index = match order.len() {
            MAX_SENTENCES => order.iter().position(|index| *index == dispensable),
            _ => None,
        };

        Explanation {
            sentences: order.iter().map(|index| chosen[*index].sentence.clone()).collect(),
            main_sentence_index,
            #[cfg(feature = "screen")]
            main_step: main.steps().next(),
            #[cfg(feature = "screen")]
            main_sentence_steps: main.steps().collect(),
            short_main_sentence: Some(main.outcome(SentenceLength::Short)),
            droppable_sentence_index,
            ends_with_violation,
            ..Explanation::default()
        }
    }

    /// Adds all details of a rule or none, and likewise the losses. To name only some would deny the others.
    fn add_details(&self, chosen: &mut Vec<TimedSentence>) {
        let by_rule = self.details.iter().map(|detail| (detail.rule.map(|rule| rule.name), *detail));
        for (_, details) in grouped(by_rule) {
            if chosen.len() + details.len() <= MAX_SENTENCES {
                chosen.extend(details.into_iter().map(brief));
            }
        }
    }
}

fn brief(statement: &Statement) -> TimedSentence {
    TimedSentence::of(statement.outcome(SentenceLength::Brief), statement)
}

/// The consequence that a narrator has found for the case at hand.
fn specific_consequence(main: &Statement) -> Option<TimedSentence> {
    if matches!(main.consequence, Detail::Usual) {
        return None;
    }
    Some(TimedSentence::of(main.consequence()?, main))
}

/// The consequence that the statement's wording always has, unless an injected bug has acted.
fn usual_consequence(main: &Statement) -> Option<TimedSentence> {
    if !matches!(main.consequence, Detail::Usual) || main.is_caused_by_bug {
        return None;
    }
    Some(TimedSentence::of(main.consequence()?, main))
}

/// Moves news about nodes that are already named to the end, so that each node gets a sentence before any gets two.
fn each_node_first<'a>(news: Vec<&'a Statement>, main: &Statement) -> Vec<&'a Statement> {
    let mut named = main.actors();
    let mut first = Vec::new();
    let mut later = Vec::new();

    for statement in news {
        let adds_node = !statement.actors().without(named).is_empty();
        if adds_node || statement.is_choice() {
            first.push(statement)
        } else {
            later.push(statement)
        }
        named = named.union(statement.actors());
    }

    first.extend(later);
    first
}

impl StepDescription {
    /// Whether the step belongs to a round of heartbeats and is no news.
    pub(crate) fn is_idle_heartbeat(&self, timeline: &Timeline<'_>) -> bool {
        let number = self.step.number;
        let cannot_arrive = self.step.drop_cause.is_some() && follows_heartbeat(timeline, number);
        cannot_arrive || (is_idle_heartbeat(timeline, number) && self.main_statement().weight < Weight::Bug)
    }
}

/// The number of steps at the end in which the user dropped messages of one node.
fn trailing_drops(timeline: &Timeline<'_>) -> usize {
    let Some(sender) = sender_of_drop(timeline, timeline.current_step_number()) else { return 0 };
    let steps = (1..=timeline.current_step_number()).rev();
    steps.take_while(|number| sender_of_drop(timeline, *number) == Some(sender)).count()
}

/// If the user dropped a message in this step, the node that sent it.
fn sender_of_drop(timeline: &Timeline<'_>, number: u64) -> Option<NodeId> {
    let moment = timeline.moment(number)?;
    if moment.is_scheduled || !matches!(moment.event, Event::Drop(_)) {
        return None;
    }
    Some(timeline.message(number)?.from())
}

/// Finds the statement that matters most. If the last step violates a guarantee, it is one about that step's node.
/// Among equal ranks, a node's action wins over an event, and then the earliest statement wins.
fn index_of_main(statements: &[Statement], descriptions: &[StepDescription]) -> Option<usize> {
    let violating_node = match descriptions.last() {
        Some(last) if !last.step.violations.is_empty() => last.step.node,
        _ => None,
    };

    let best = (0..statements.len()).max_by_key(|&index| {
        let statement = &statements[index];
        let is_by_violator = violating_node.is_some_and(|node| statement.actors().contains(node));
        (is_by_violator, statement.rank(), statement.rule.is_some(), Reverse(index))
    })?;
    Some(index_of_last_ignored(&statements[best], statements).unwrap_or(best))
}

/// If a node has only ignored messages, the last of them leads. The trail may have left no place for an earlier one.
fn index_of_last_ignored(first: &Statement, statements: &[Statement]) -> Option<usize> {
    if !is_ignored_message(first) {
        return None;
    }

    let alike = statements.iter().enumerate().filter(|(_, other)| {
        is_ignored_message(other) && other.rank() == first.rank() && other.actors() == first.actors()
    });
    let (index, _) = alike.max_by_key(|(index, other)| (other.steps().max(), Reverse(*index)))?;
    Some(index)
}

/// Whether a statement says that a node has ignored a message.
fn is_ignored_message(statement: &Statement) -> bool {
    statement.rule.is_some() && statement.weight == Weight::Ignored
}

/// Whether an earlier statement is an ordinary part of the main one's own steps, such as the term that precedes a vote.
fn is_implied(other: &Statement, main: &Statement) -> bool {
    let is_ordinary = other.rule.is_some() && other.weight <= Weight::Change;
    is_ordinary && other.steps().all(|step| main.is_about_step(step))
}

/// Whether a statement belongs to the [news](Selection::news).
fn is_news(other: &Statement, main: &Statement, descriptions: &[StepDescription]) -> bool {
    other.weight >= Weight::Change || other.has_wording_of(main) || counts_against(other, main, descriptions)
}

/// Whether a statement that did not lead to the main one adds anything to it.
fn adds_to(other: &Statement, main: &Statement) -> bool {
    // A node that has just given something up no longer waits for what it was counting.
    let is_of_same_nodes = other.actors().without(main.actors()).is_empty();
    if other.weight == Weight::Bookkeeping && main.weight == Weight::Loss && is_of_same_nodes {
        return false;
    }

    // That a node ignored a message matters only if nothing else happened.
    let makes_no_difference = other.rule.is_some() && other.rank().weight == Weight::Ignored;
    !makes_no_difference || main.rank() == other.rank()
}

/// Whether a statement tells of a rejection among the replies that the main one counts. Even if the node ignores it, its
/// sender would otherwise seem not to have answered.
fn counts_against(other: &Statement, main: &Statement, descriptions: &[StepDescription]) -> bool {
    let is_count = main.weight == Weight::Bookkeeping && main.optional("quorum").is_truthy();
    if !is_count || other.actors() != main.actors() {
        return false;
    }

    let description =
        descriptions.iter().find(|description| description.step.number == other.occurrences[0].step);
    description.and_then(|description| description.step.message.as_deref()).is_some_and(is_rejection)
}

/// Whether only one step replies to clients, and this statement is its main one and the reason for that.
fn has_caused_reply(main: &Statement, descriptions: &[StepDescription]) -> bool {
    let [only] = replying_steps(descriptions)[..] else { return false };
    if !only.has_reply_to(main) {
        return false;
    }

    let outcome_of_step = only.main_statement().outcome(SentenceLength::Full);
    outcome_of_step.says_the_same(&main.outcome(SentenceLength::Full))
}

/// The steps in which a node has replied to a client.
fn replying_steps(descriptions: &[StepDescription]) -> Vec<&StepDescription> {
    descriptions.iter().filter(|description| !description.acknowledged_commands.is_empty()).collect()
}

/// Names the nodes that replied to a client, if any did. `statements` are the others that will be told.
fn replies_to_clients<'a>(
    descriptions: &[StepDescription],
    statements: impl Iterator<Item = &'a Statement>,
) -> Option<TimedSentence> {
    let replying = replying_steps(descriptions);
    let nodes: NodeSet = replying.iter().filter_map(|description| description.step.node).collect();

    let text = match replying[..] {
        [] => return None,
        // The outcome may be about another command, so a single reply names its own.
        [only] if only.acknowledged_commands.len() == 1 && !only.decides_one_value() => {
            UiText::plain("account.replies.one").with("command", &only.acknowledged_commands[0])
        }
        _ => {
            let count: usize =
                replying.iter().map(|description| description.acknowledged_commands.len()).sum();
            UiText::plain("account.replies.outcome").with("count", count)
        }
    };
    let sentence = Sentence::clause_of(text.with("node", nodes), Weight::Success);

    // A reply is the last thing that a node does in its step.
    let mut occurrences: Vec<Occurrence> =
        replying.iter().map(|description| Occurrence::in_description(description, usize::MAX)).collect();

    // It also follows the whole of a series that has led to it.
    let steps: BTreeSet<u64> = replying.iter().map(|description| description.step.number).collect();
    let causes = statements.filter(|statement| statement.steps().any(|step| steps.contains(&step)));
    for occurrence in causes.flat_map(|statement| &statement.occurrences) {
        if occurrence.node.is_some_and(|node| nodes.contains(node)) {
            occurrences.push(Occurrence { statement_index: usize::MAX, ..*occurrence });
        }
    }

    // The first one at each node decides the order of the sentences.
    occurrences.sort_unstable_by_key(|occurrence| Reverse(*occurrence));
    Some(TimedSentence { sentence, occurrences, rank: Rank::of(Weight::Change, Impact::Change) })
}

/// Names the first guarantee that these steps violate.
fn first_violation(descriptions: &[StepDescription]) -> Option<TimedSentence> {
    let violation = descriptions.iter().flat_map(|description| &description.step.violations).next()?;
    let text = UiText::plain("account.violates.outcome").with("kind", event::guarantee_name_key(violation));
    Some(TimedSentence {
        sentence: Sentence::clause_of(text, Weight::Bug),
        occurrences: vec![Occurrence::LAST],
        rank: Rank::LOWEST,
    })
}
