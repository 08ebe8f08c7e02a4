//! Picks the explanation of a step or a phase: the outcome, its cause, and at most one more sentence.
//!
//! 1. The statements of all steps are collected. Outdated counts are dropped, and nodes that did the same share a
//!    statement.
//! 2. The *main* statement, which has the highest [rank](super::Rank), gives the outcome and the cause.
//! 3. The [`Candidates`] compete for the room that is left.
//! 4. The chosen sentences are put into the order of events, as far as they concern the same nodes.
//!
//! An [`Account`] lists what happened in one step as [`Statement`]s, each with a [`Weight`] that says how much it
//! matters. A *phase* is a series of steps that are explained together. For example, the steps in which n2 and n3
//! vote for n1 yield one statement about both, and if n1 then becomes leader, that is the main one.

use super::idle::follows_heartbeat;
use super::order::{Occurrence, Tier, TimedSentence, chronological};
use super::statement::Detail;
use super::{
    Account, AccountReader, Effect, Form, Narrator, Scene, Sentence, Statement, Weight, event, is_idle,
};
use crate::history::History;
use crate::history::timeline::Timeline;
use crate::i18n::MessageCatalog;
use crate::model::{Event, NodeId, NodeSet, UiText};
use crate::protocol::news::is_rejection;
use std::cmp::Reverse;

const MAX_SENTENCES: usize = 3;
/// The outcome and its cause take one sentence each.
const OPENING_SENTENCES: usize = 2;
/// The number of idle steps after which the search for the latest news ends.
const MAX_IDLE_STEPS: usize = 20_000;

/// At most three sentences, in the order of events.
#[derive(Clone, Debug, Default, PartialEq)]
pub(crate) struct Explanation {
    pub sentences: Vec<Sentence>,
    /// The index of the sentence that matters most.
    pub outcome: usize,
    /// The number of the step whose rule words this sentence. It is the first, if several nodes did the same.
    #[cfg(feature = "screen")]
    pub step: Option<u64>,
    /// The number of the first step that is explained.
    #[cfg(feature = "screen")]
    pub first_step: u64,
    /// The [late reporter](Account::late_reporter) of the last step.
    #[cfg(feature = "screen")]
    pub late_reporter: Option<NodeId>,
    /// The short form of that sentence, for a screen that would cut it off.
    pub gist: Option<Sentence>,
    /// The index of the sentence to leave out where space is short. Two sentences always stay.
    pub dispensable: Option<usize>,
    /// Whether the last sentence names a violation.
    pub ends_with_violation: bool,
}

impl Explanation {
    /// Explains the latest step after the number `after` that is not an idle heartbeat, or else the last one.
    pub fn of_latest_news(history: &History, after: u64) -> Option<(Explanation, Vec<Account>)> {
        let timeline = Timeline::of(history);
        let mut reader = AccountReader::new(history);
        let current = timeline.here();

        // Dropping a whole broadcast takes several steps, which are explained together.
        let drops = trailing_drops(&timeline);
        if drops > 1 {
            return Explanation::with_accounts(history, drops);
        }

        for number in (after + 1..=current).rev().take(MAX_IDLE_STEPS) {
            // Only a replay shows whether a bug acted in an idle step. That is checked for the current step alone.
            if number != current && is_idle(&timeline, number) {
                continue;
            }
            let account = reader.read(timeline.id(number)?)?;
            if !account.is_idle(&timeline) {
                let accounts = vec![account];
                return Some((Explanation::of(&accounts, &reader.scene()?), accounts));
            }
        }
        Explanation::with_accounts(history, 1)
    }

    /// Explains the steps that led to the current moment as one phase.
    pub fn of_last_steps(history: &History, count: usize) -> Option<Explanation> {
        Explanation::with_accounts(history, count).map(|(explanation, _)| explanation)
    }

    /// The same, with the accounts of those steps.
    pub fn with_accounts(history: &History, count: usize) -> Option<(Explanation, Vec<Account>)> {
        let timeline = Timeline::of(history);
        let mut reader = AccountReader::new(history);
        let first = (timeline.here() + 1).saturating_sub(count as u64);

        let moments = (first..=timeline.here()).filter_map(|number| timeline.id(number));
        let accounts: Vec<Account> = moments.filter_map(|moment| reader.read(moment)).collect();
        Some((Explanation::of(&accounts, &reader.scene()?), accounts))
    }

    /// Explains consecutive steps, the last of which has led to this scene.
    pub fn of(accounts: &[Account], scene: &Scene<'_>) -> Explanation {
        let mut statements = merge(current_statements(accounts));
        let narrator = Narrator::of(scene.cluster.profile());
        (narrator.conclude)(&mut statements, scene);

        let Some(main_index) = index_of_main(&statements, accounts) else { return Explanation::default() };
        let main = &statements[main_index];
        let mut candidates = Candidates::new(main, &worth_mentioning(&statements, main_index), accounts);

        // A reply to a client joins the outcome if it can, and then needs no sentence of its own.
        let mut outcome = main.outcome(Form::Full);
        if has_caused_reply(main, accounts) && outcome.can_take_addition() {
            outcome.mention_reply();
            candidates.replies = None;
        }

        let has_violation = candidates.violation.is_some();
        let mut chosen = opening(main, outcome, &candidates);
        chosen.extend(candidates.in_priority_order(MAX_SENTENCES - chosen.len()));
        chosen.truncate(MAX_SENTENCES);
        Explanation {
            #[cfg(feature = "screen")]
            first_step: accounts[0].step.number,
            #[cfg(feature = "screen")]
            late_reporter: accounts.last().and_then(Account::late_reporter),
            ..Explanation::in_order_of_events(&chosen, main, has_violation)
        }
    }

    /// The whole text, followed by ever shorter versions for where space is short.
    pub fn versions(&self, catalog: &MessageCatalog) -> Vec<String> {
        let without = |omitted: Option<usize>| {
            let kept = self.sentences.iter().enumerate().filter(|(index, _)| Some(*index) != omitted);
            catalog.join_sentences(kept.map(|(_, sentence)| sentence.render(catalog)))
        };
        let outcomes = self.sentences.get(self.outcome).into_iter().chain(&self.gist);

        let mut versions = vec![without(None), without(self.dispensable)];
        versions.extend(outcomes.map(|outcome| outcome.render(catalog)));
        versions.dedup();
        versions
    }

    /// Arranges sentences that are listed by importance, beginning with the outcome.
    fn in_order_of_events(
        chosen: &[TimedSentence],
        main: &Statement,
        ends_with_violation: bool,
    ) -> Explanation {
        let order = chronological(chosen);
        let outcome = order.iter().position(|rank| *rank == 0).unwrap_or_default();

        let before_violation = order.len() - usize::from(ends_with_violation);
        let least_important = (0..before_violation).max_by_key(|position| order[*position]);
        Explanation {
            sentences: order.iter().map(|rank| chosen[*rank].sentence.clone()).collect(),
            outcome,
            #[cfg(feature = "screen")]
            step: main.occurrences.first().map(|occurrence| occurrence.step),
            gist: Some(main.outcome(Form::Short)),
            dispensable: least_important.filter(|_| order.len() == MAX_SENTENCES),
            ends_with_violation,
            ..Explanation::default()
        }
    }
}

/// The outcome and its cause. If room is short and the outcome has a brief form, that form replaces both.
fn opening(main: &Statement, outcome: Sentence, candidates: &Candidates) -> Vec<TimedSentence> {
    let brief = main.outcome(Form::Brief);
    if candidates.is_crowded() && brief.text != outcome.text {
        return vec![timed(brief, main)];
    }

    let mut sentences = vec![timed(outcome, main)];
    sentences.extend(main.cause().map(|cause| timed(cause, main)));
    sentences
}

/// A sentence about a statement, with the time of that statement.
fn timed(sentence: Sentence, statement: &Statement) -> TimedSentence {
    TimedSentence { sentence, occurrences: statement.occurrences.clone(), tier: statement.rank().tier }
}

/// The sentences that may accompany the outcome and its cause, from the most important to the least.
#[derive(Default)]
struct Candidates {
    violation: Option<TimedSentence>,
    /// Other values that became chosen together with that of the outcome. Without them, their slots would seem open.
    also_chosen: Vec<TimedSentence>,
    /// A consequence that a narrator has found for this very case.
    specific_consequence: Option<TimedSentence>,
    /// The other changes.
    news: Vec<TimedSentence>,
    replies: Option<TimedSentence>,
    /// Bookkeeping, and messages that made no difference.
    details: Vec<TimedSentence>,
    /// Messages that could not arrive, with a sentence for each reason.
    losses: Vec<TimedSentence>,
    /// The consequence that the rule always has.
    usual_consequence: Option<TimedSentence>,
}

impl Candidates {
    fn new(main: &Statement, others: &[&Statement], accounts: &[Account]) -> Candidates {
        let mut candidates = Candidates {
            violation: first_violation(accounts),
            replies: replies_to_clients(accounts),
            ..Candidates::default()
        };

        let consequence = main.consequence().map(|consequence| timed(consequence, main));
        if !matches!(main.consequence, Detail::Usual) {
            candidates.specific_consequence = consequence;
        } else if !main.is_bug {
            candidates.usual_consequence = consequence;
        }

        for other in others {
            let sentence = timed(other.outcome(Form::Brief), other);
            if other.is_choice() && main.is_choice() {
                candidates.also_chosen.push(sentence);
            } else if other.weight >= Weight::Change {
                candidates.news.push(sentence);
            } else if other.rule.is_none() {
                candidates.losses.push(sentence);
            } else {
                candidates.details.push(sentence);
            }
        }

        // Beside what the nodes did, lost messages matter only if they are most of the phase.
        let lost = accounts.iter().filter(|account| account.step.lost.is_some()).count();
        let is_action = main.rule.is_some() || main.is_choice();
        if is_action && 2 * lost <= accounts.len() {
            candidates.losses.clear();
        }
        candidates
    }

    /// Whether some news would be cut off if the outcome and its cause took a sentence each. The cause of a violation
    /// matters more than any news.
    fn is_crowded(&self) -> bool {
        if self.violation.is_some() || self.news.is_empty() {
            return false;
        }
        let before_news = usize::from(self.specific_consequence.is_some());
        let room = MAX_SENTENCES - OPENING_SENTENCES;
        before_news + self.news.len() > room
    }

    /// The candidates, of which the first `room` will be shown.
    fn in_priority_order(self, room: usize) -> Vec<TimedSentence> {
        let mut sentences = Vec::from_iter(self.violation);
        sentences.extend(self.also_chosen);
        sentences.extend(self.specific_consequence);
        sentences.extend(self.news);
        sentences.extend(self.replies);
        sentences.extend(self.details);
        // To name only some of the losses would suggest that the other messages arrived.
        if sentences.len() + self.losses.len() <= room {
            sentences.extend(self.losses);
        }
        sentences.extend(self.usual_consequence);
        sentences
    }
}

impl Account {
    /// Whether the step belongs to a round of heartbeats and is no news.
    pub(crate) fn is_idle(&self, timeline: &Timeline<'_>) -> bool {
        let number = self.step.number;
        let cannot_arrive = self.step.lost.is_some() && follows_heartbeat(timeline, number);
        cannot_arrive || (is_idle(timeline, number) && self.main().weight < Weight::Bug)
    }
}

/// The number of steps at the end in which the user dropped messages of one node.
fn trailing_drops(timeline: &Timeline<'_>) -> usize {
    let Some(sender) = sender_of_drop(timeline, timeline.here()) else { return 0 };
    let steps = (1..=timeline.here()).rev();
    steps.take_while(|number| sender_of_drop(timeline, *number) == Some(sender)).count()
}

/// If the user dropped a message in this step, the node that sent it.
fn sender_of_drop(timeline: &Timeline<'_>, number: u64) -> Option<NodeId> {
    let moment = timeline.moment(number)?;
    if moment.scheduled || !matches!(moment.event, Event::Drop(_)) {
        return None;
    }
    Some(timeline.message(number)?.from())
}

/// The statements of the steps in order, without those that a later one has made outdated.
fn current_statements(accounts: &[Account]) -> Vec<Statement> {
    let has_rejection = accounts.iter().any(|account| account.step.message().is_some_and(is_rejection));
    let mut statements: Vec<Statement> = Vec::new();
    for account in accounts {
        // An idle reply would only repeat a heartbeat among these steps, or take the place of a rejection.
        if let Some(reply) = account.step.message().filter(|reply| event::is_acknowledgment(*reply))
            && account.effect == Effect::None
            && !account.step.is_irregular()
            && (has_rejection || reply.step() >= accounts[0].step.number && !statements.is_empty())
        {
            continue;
        }

        if let Some(crash) = crash_with_bug(account) {
            statements.push(occurring(crash, account, 0));
            continue;
        }

        let chosen = account.chosen.iter().map(|chosen| &chosen.statement);
        for (index, statement) in account.statements().into_iter().chain(chosen).enumerate() {
            if statement.rule.is_some() && statement.weight >= Weight::Tally {
                statements.retain(|earlier| !is_outdated(earlier, statement));
            }
            statements.push(occurring(statement.clone(), account, index));
        }
    }
    statements
}

/// Notes in a statement that it has this position in the account of a step.
fn occurring(mut statement: Statement, account: &Account, index: usize) -> Statement {
    statement.occurrences = vec![occurrence(account, index)];
    statement
}

fn occurrence(account: &Account, index: usize) -> Occurrence {
    Occurrence { step: account.step.number, index, node: account.step.node, effect: account.effect }
}

/// Whether `earlier` is a node's count, such as that of its votes, which the node's next action has overtaken.
fn is_outdated(earlier: &Statement, later: &Statement) -> bool {
    let is_by_same_node = earlier.actors() == later.actors();
    earlier.weight == Weight::Tally && is_by_same_node && earlier.merged_with(later).is_none()
}

/// A crash in which a bug acts. What the bug loses takes the place of the usual cause.
fn crash_with_bug(account: &Account) -> Option<Statement> {
    let Event::Crash(_) = account.step.event else { return None };
    let bug = account.actions.iter().find(|action| action.weight == Weight::Bug)?;

    let mut crash = account.event.clone();
    crash.cause = Detail::Other(bug.outcome(Form::Full));
    crash.consequence = bug.cause().map_or(Detail::Omitted, Detail::Other);
    Some(crash)
}

/// Drops repeated statements, and lets nodes that did the same share one.
fn merge(statements: Vec<Statement>) -> Vec<Statement> {
    let mut distinct: Vec<Statement> = Vec::new();
    for statement in statements {
        let outcome = statement.outcome(Form::Brief);
        if !distinct.iter().any(|earlier| earlier.outcome(Form::Brief).says_the_same(&outcome)) {
            distinct.push(statement);
        }
    }

    let mut merged = Vec::new();
    for statement in distinct {
        merge_or_push(&mut merged, statement);
    }
    merged
}

/// Merges a statement with the first one that differs only in its nodes, or else appends it.
fn merge_or_push(statements: &mut Vec<Statement>, statement: Statement) {
    for earlier in statements.iter_mut() {
        if let Some(merged) = earlier.merged_with(&statement) {
            *earlier = merged;
            return;
        }
    }
    statements.push(statement);
}

/// Finds the statement that matters most. If the last step violates a guarantee, it is one about that step's node.
/// Among equal ranks, a node's action wins over an event, and then the earliest statement wins.
fn index_of_main(statements: &[Statement], accounts: &[Account]) -> Option<usize> {
    let violating_node = match accounts.last() {
        Some(last) if !last.step.violations().is_empty() => last.step.node,
        _ => None,
    };

    (0..statements.len()).max_by_key(|&index| {
        let statement = &statements[index];
        let is_by_violator = violating_node.is_some_and(|node| statement.actors().contains(node));
        (is_by_violator, statement.rank(), statement.rule.is_some(), Reverse(index))
    })
}

/// The statements that are worth mentioning beside the main one, the most important first.
fn worth_mentioning(statements: &[Statement], main_index: usize) -> Vec<&Statement> {
    let main = &statements[main_index];
    let earlier = statements[..main_index].iter().filter(|other| adds_before(other, main));
    let later = statements[main_index + 1..].iter().filter(|other| adds_to(other, main));

    let mut others: Vec<&Statement> = earlier.chain(later).collect();
    // More refusals by the same rule say less than what the other nodes did, such as granting their votes.
    let is_repetition =
        |other: &Statement| other.weight == Weight::Surprise && other.follows_any(main.rule.as_slice());
    others.sort_by_key(|statement| (is_repetition(statement), Reverse(statement.rank())));
    others
}

/// Whether a statement that comes before the main one adds anything to it. The outcome implies the actions of its own
/// nodes that led to it, unless something went wrong in them. A loss implies no success, and one transaction no other.
fn adds_before(other: &Statement, main: &Statement) -> bool {
    if is_action_of_same_nodes(other, main) && other.optional("transaction") == main.optional("transaction") {
        let is_success_before_loss = other.weight == Weight::Success && main.weight == Weight::Loss;
        return is_success_before_loss
            || matches!(other.weight, Weight::Surprise | Weight::Loss | Weight::Bug);
    }
    adds_to(other, main)
}

/// Whether a statement that did not lead to the main one adds anything to it.
fn adds_to(other: &Statement, main: &Statement) -> bool {
    // A second refusal for the same reason would only repeat the outcome.
    if other.weight == Weight::Surprise && is_action_of_same_nodes(other, main) {
        return !other.follows_any(main.rule.as_slice());
    }

    // A node that has just given something up no longer waits for what it was counting.
    if other.weight == Weight::Tally && main.weight == Weight::Loss && is_action_of_same_nodes(other, main) {
        return false;
    }

    // That a node ignored a message matters only if nothing else happened.
    let is_ignored_message = other.rule.is_some() && other.weight == Weight::Ignored;
    !is_ignored_message || main.rank() == other.rank()
}

/// Whether a statement is about a rule, and only about nodes of the main statement.
fn is_action_of_same_nodes(other: &Statement, main: &Statement) -> bool {
    let nodes = other.actors();
    other.rule.is_some() && nodes.among(main.actors()) == nodes
}

/// Whether the statement is the main one of a single step, and is the reason for that step's reply to a client.
fn has_caused_reply(main: &Statement, accounts: &[Account]) -> bool {
    let outcome = main.outcome(Form::Full);
    let source = accounts.iter().find(|account| account.main().outcome(Form::Full).says_the_same(&outcome));
    source.is_some_and(|account| account.has_reply_to(main))
}

/// Names the nodes that replied to a client, if any did.
fn replies_to_clients(accounts: &[Account]) -> Option<TimedSentence> {
    let replying: Vec<&Account> = accounts.iter().filter(|account| !account.replies.is_empty()).collect();
    let nodes: NodeSet = replying.iter().filter_map(|account| account.step.node).collect();

    let text = match replying[..] {
        [] => return None,
        // The outcome may be about another command, so a single reply names its own.
        [only] if only.replies.len() == 1 && !only.decides_one_value() => {
            UiText::plain("account.replies.one").with("command", &only.replies[0])
        }
        _ => UiText::plain("account.replies.outcome"),
    };
    let sentence = Sentence::clause_of(text.with("node", nodes), Weight::Success);

    // A reply is the last thing that a node does in its step.
    let occurrences = replying.iter().map(|account| occurrence(account, usize::MAX)).collect();
    Some(TimedSentence { sentence, occurrences, tier: Tier::Change })
}

/// Names the first guarantee that these steps violate.
fn first_violation(accounts: &[Account]) -> Option<TimedSentence> {
    let violation = accounts.iter().flat_map(|account| account.step.violations()).next()?;
    let text = UiText::plain("account.violates.outcome").with("kind", event::guarantee(violation));
    Some(TimedSentence {
        sentence: Sentence::clause_of(text, Weight::Bug),
        occurrences: vec![Occurrence::LAST],
        tier: Tier::Idle,
    })
}
