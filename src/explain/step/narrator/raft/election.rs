//! The wordings of Raft's elections: why a vote was granted or refused, and how far a candidate is from winning.
//!
//! See [narrators](crate::explain::step::narrator) for how a statement about a vote is reworded.

use crate::explain::step::context::Loss;
use crate::explain::step::statement::Detail;
use crate::explain::step::{Sentence, Statement, StepContext, StepDescription, Weight, event, nodes_where};
use crate::model::{AnyEnvelope, Datum, Event, NodeId, NodeSet, UiText, safety};
use crate::protocol::classify::is_rejection;
use crate::protocol::raft::explain::status::can_still_win;
use crate::protocol::raft::message::{APPEND, PREVOTE, VOTE, VOTE_REPLY};
#[allow(clippy::wildcard_imports, reason = "a narrator names most rules of its protocol")]
use crate::protocol::raft::rules::*;
use crate::protocol::raft::{Raft, Role, raft_record};
use crate::util::text::merge_by;

/// The number of sentences that can follow an outcome: a cause and a consequence.
const MAX_DETAILS: usize = 2;

/// Chooses the wordings that follow from the step and the node's state before it.
pub(super) fn refine(description: &mut StepDescription, before: &Raft) {
    // A leader loses more than a candidate by stepping down, and a vote in its own term reaches it after it has won.
    if before.role == Role::Leader {
        description.set_weight(&[&STEP_DOWN], Weight::Loss);
        name_term_of_crash(description, before);
        if let Some(late_vote) = description.action_mut(&NOT_CANDIDATE)
            && late_vote.number("term") == before.term()
        {
            late_vote.set_cause("rule.raft.not-candidate.won");
        }
    }

    // A candidate whose only vote is its own should not name itself as if it were another node.
    if let Some(count) = description.action_mut(&VOTES_MISSING)
        && count.nodes("votes") == count.nodes("node")
    {
        count.set_cause("rule.raft.votes-missing.own");
    }

    refine_only_voter(description);

    // The only message that starts an election by this rule is the deciding pre-vote.
    if description.step.message.is_some()
        && let Some(election) = description.action_mut(&ELECTION_TIMEOUT)
    {
        election.set_answer("rule.because.raft.election-timeout-prevote");
    }

    if let Some(restart) = description.action_mut(&RESTART)
        && matches!(restart.argument("vote"), Datum::Node(_))
    {
        restart.set_cause("rule.raft.restart.voted");
    }

    refine_denied_prevote(description);
    refine_reply_with_newer_term(description);
    refine_second_vote(description);
    refine_log_comparison(description);
}

/// The only voter asks nobody. It may still send heartbeats to learners in the same step.
fn refine_only_voter(description: &mut StepDescription) {
    if description.step.sent.iter().any(|message| [&VOTE, &PREVOTE].contains(&message.kind())) {
        return;
    }
    if let Some(election) = description.action_mut(&ELECTION_TIMEOUT) {
        election
            .set_cause("rule.raft.election-timeout.alone")
            .set_answer("rule.because.raft.election-timeout");
    }
    if let Some(round) = description.action_mut(&ASK_FIRST) {
        round.set_outcome("rule.raft.ask-first.alone");
    }
}

/// A pre-vote that is denied is counted by the same rule as one that is granted.
fn refine_denied_prevote(description: &mut StepDescription) {
    if description.step.message.as_deref().is_some_and(is_rejection)
        && let Some(count) = description.actions.iter_mut().find(|action| action.follows(&TOO_FEW_WOULD_VOTE))
    {
        count.set_outcome("rule.raft.too-few-would-vote.denied");
    }
}

/// Names the term of a leader that crashes, because another node may lead a later one.
fn name_term_of_crash(description: &mut StepDescription, leader: &Raft) {
    if let Event::Crash(_) = description.step.event {
        description.event.set("epoch", leader.term()).set_outcome("event.crash.in-term");
    }
}

/// Does not call a reply ignored if the node has adopted its term.
fn refine_reply_with_newer_term(description: &mut StepDescription) {
    if !description.follows(&STEP_DOWN) && !description.follows(&NEWER_TERM) {
        return;
    }

    let ignoring_rules = [&STALE_REPLY, &NOT_CANDIDATE, &NOT_LEADING, &ASKS_NO_MORE];
    for reply in description.actions.iter_mut().filter(|action| action.follows_any(&ignoring_rules)) {
        reply.set_outcome("rule.raft.step-down.only-term");
        reply.cause = Detail::Omitted;
    }
}

/// Names the earlier vote if an injected bug makes a node vote for a second candidate.
fn refine_second_vote(description: &mut StepDescription) {
    if let Some(vote) = description.actions.iter_mut().find(|action| action.bug == Some(&VOTE_FOR_ALL))
        && let Datum::Node(first_choice) = *vote.argument("vote")
        && !vote.nodes("from").contains(first_choice)
    {
        let name = name_or_itself(first_choice, vote.node());
        vote.set("vote", name).set_outcome("rule.raft.grant-vote.despite");
    }
}

/// Says in which way a voter's log is more up-to-date than the candidate's.
fn refine_log_comparison(description: &mut StepDescription) {
    let Some(refusal) = description.action_mut(&UP_TO_DATE) else { return };
    let is_candidate_log_empty = refusal.number("last_index") == 0;
    let have_same_last_term = refusal.number("own_term") == refusal.number("last_term");

    let (cause, answer) = if is_candidate_log_empty {
        ("rule.raft.up-to-date.empty", "rule.because.raft.up-to-date-empty")
    } else if have_same_last_term {
        ("rule.raft.up-to-date.longer", "rule.because.raft.up-to-date-longer")
    } else {
        ("rule.raft.up-to-date.later", "rule.because.raft.up-to-date")
    };
    refusal.set_cause(cause).set_answer(answer);
}

/// The candidate's name in a sentence about the voter.
fn name_or_itself(candidate: NodeId, voter: NodeId) -> Datum {
    if candidate == voter { "account.itself".into() } else { candidate.into() }
}

/// Chooses the wordings that depend on the network or on the past.
pub(super) fn add_context(description: &mut StepDescription, context: &StepContext<'_>) {
    explain_vote(description, context);
    explain_vote_after_crash(description, context);

    let mut actions = description.actions.iter_mut();
    if let Some(timeout) = actions.find(|action| action.follows_any(&[&ASK_FIRST, &ELECTION_TIMEOUT])) {
        event::explain_timeout(timeout, &APPEND, context);
    }
}

/// Says why a vote does not count for a node that crashed as a candidate.
fn explain_vote_after_crash(description: &mut StepDescription, context: &StepContext<'_>) {
    let Some(ignored) = description.action_mut(&NOT_CANDIDATE) else { return };
    let Some(vote) = context.step.message.as_deref().filter(|reply| !is_rejection(*reply)) else { return };

    // A node that has won needs no search for a crash.
    if matches!(ignored.cause, Detail::Usual)
        && let Some(crashed) = context.before_crash(ignored.node())
        && crashed.state_as::<Raft>().role == Role::Candidate
        && crashed.epoch == vote.epoch()
    {
        ignored.set_outcome("rule.raft.not-candidate.crashed");
        ignored.cause = Detail::Omitted;
        ignored.weight = Weight::Bookkeeping;
    }
}

/// Says whether a vote is the voter's first in its term, or the voter has forgotten one for another candidate.
fn explain_vote(description: &mut StepDescription, context: &StepContext<'_>) {
    let Some(vote) = description.action_mut(&GRANT_VOTE) else { return };
    let voter = vote.node();
    let term = vote.number("term");

    let earlier_choices = raft_record(context.safety_before)
        .votes
        .get(safety::epoch_node_key(term, voter))
        .copied()
        .unwrap_or_default();
    if earlier_choices.is_empty() {
        // Comparing two empty logs explains nothing.
        let has_logs = vote.number("last_index") > 0;
        let cause =
            if has_logs { "rule.raft.grant-vote.first" } else { "rule.raft.grant-vote.first-without-log" };
        vote.set_cause(cause).set_answer("rule.because.raft.grant-vote");
        return;
    }
    let Some(forgotten) = earlier_choices.iter().find(|choice| !vote.nodes("from").contains(*choice)) else {
        return;
    };

    let key = match context.loss_since(voter, |message| shows_vote(message, forgotten, term)) {
        Loss::InCrash => "rule.raft.grant-vote.lost-in-crash",
        Loss::WithDisk => "rule.raft.grant-vote.lost-with-disk",
        Loss::Otherwise => "rule.raft.grant-vote.lost",
    };
    vote.set("vote", name_or_itself(forgotten, voter)).set_cause(key);
    vote.weight = Weight::Surprise;
}

/// Whether a message shows that its sender has voted for this candidate in this term.
fn shows_vote(message: &dyn AnyEnvelope, candidate: NodeId, term: u64) -> bool {
    let is_grant = *message.kind() == VOTE_REPLY && !is_rejection(message) && message.to() == candidate;
    // A candidate votes for itself before it asks the others.
    let is_own_request = *message.kind() == VOTE && message.from() == candidate;
    message.epoch() == term && (is_grant || is_own_request)
}

/// Names the timer if its firing is all that happened, and replaces each count of votes with a summary of the election.
pub(super) fn conclude(statements: &mut Vec<Statement>, context: &StepContext<'_>) {
    if let Event::Timeout(..) = context.step.event
        && let [election] = statements.as_mut_slice()
        && election.has_usual_wording(&ELECTION_TIMEOUT)
        && matches!(election.cause, Detail::Usual)
    {
        election.set_cause("rule.raft.election-timeout.timer");
    }

    for statement in statements.iter_mut() {
        let is_count =
            statement.has_usual_wording(&VOTES_MISSING) || statement.has_usual_wording(&VOTE_DENIED);
        if is_count && let Some(summary) = summarize_election(statement, context) {
            *statement = summary;
        }
    }
    fold_split_vote(statements);
}

/// Whether a statement is the summary of an election that its candidate cannot win. No other count is a surprise.
fn is_defeat(statement: &Statement) -> bool {
    let is_count =
        statement.rule.is_some_and(|rule| [VOTES_MISSING.name, VOTE_DENIED.name].contains(&rule.name));
    is_count && statement.weight == Weight::Surprise
}

/// Joins the candidates that cannot win the same term. One that was left out for lack of room would seem able to win.
fn fold_split_vote(statements: &mut Vec<Statement>) {
    let Some(first) = statements.iter().position(is_defeat) else { return };
    let term = statements[first].number("term");
    let is_loser = |statement: &mut Statement| is_defeat(statement) && statement.number("term") == term;
    let others: Vec<NodeId> =
        statements.extract_if(first + 1.., is_loser).map(|other| other.node()).collect();

    let split = &mut statements[first];
    let losers: NodeSet = others.into_iter().chain([split.node()]).collect();
    if losers.len() > 1 {
        split.set("node", losers).set_outcome("rule.raft.vote-denied.all-hopeless");
        split.set_cause("rule.raft.vote-denied.too-few-left");
        split.consequence = Detail::Omitted;
    }
}

/// Summarizes all the replies that a candidate has received in its term, as in "n4 cannot win term 4. n1 and n2
/// refused, because their logs are more up-to-date." Returns `None` if the election of this count is over.
fn summarize_election(count: &Statement, context: &StepContext<'_>) -> Option<Statement> {
    let node = context.cluster_after.node(count.node());
    let candidate: &Raft = node.state_as();
    if candidate.role != Role::Candidate || candidate.term() != count.number("term") {
        return None;
    }

    let refusals = received_refusals(candidate, context);
    let refusers: NodeSet = refusals.iter().map(|message| message.from()).collect();
    let supporters = nodes_where(candidate.votes_granted, |voter| voter != node.id);

    let wording = UiText::new("rule.raft.votes-missing", count.wording.arguments.clone());
    let mut summary = Statement::new(wording, count.weight);
    summary.rule = count.rule;
    summary.occurrences.clone_from(&count.occurrences);
    summary.set("votes", candidate.votes_granted).set_outcome("rule.raft.votes-missing.outcome");

    // 1. Say that the election is lost, or else who has voted for the candidate.
    let mut details = Vec::new();
    if let Some(winner) = leader_of(candidate.term(), context) {
        summary.set("leader", winner).set_outcome("rule.raft.vote-denied.beaten");
    } else if !can_still_win(candidate, &context.cluster_after.facts()) {
        summary.set_outcome("rule.raft.vote-denied.hopeless");
        summary.weight = Weight::Surprise;
        if refusals.is_empty() {
            details.push(summary.sentence("rule.raft.vote-denied.too-few-left"));
        }
    } else if !supporters.is_empty() {
        summary.set("names", supporters);
        details.push(summary.sentence("rule.raft.votes-missing.voters"));
    }

    // 2. Give the reasons of the refusals if there is room, and otherwise only the names.
    let reasons = reasons_for_refusals(&refusals, refusers, context);
    if details.len() + reasons.len() <= MAX_DETAILS {
        details.extend(reasons);
    } else {
        details.push(plain_refusal(refusers));
    }

    // 3. These sentences take the places of the cause and the consequence.
    let mut details = details.into_iter().map(Detail::Other);
    let only_own_vote = Detail::Case("rule.raft.votes-missing.own");
    summary.cause =
        details.next().unwrap_or(if supporters.is_empty() { only_own_vote } else { Detail::Omitted });
    summary.consequence = details.next().unwrap_or(Detail::Omitted);
    Some(summary)
}

/// The node that leads a term now, if there is one.
fn leader_of(term: u64, context: &StepContext<'_>) -> Option<NodeId> {
    context.cluster_after.facts().leaders().find(|leader| leader.epoch == term).map(|leader| leader.id)
}

/// The refusals that a candidate has received in its term, from voters whose vote it still lacks.
fn received_refusals<'a>(candidate: &Raft, context: &StepContext<'a>) -> Vec<&'a dyn AnyEnvelope> {
    let mut refusals = context.received_since(candidate.id, |message| *message.kind() == VOTE);
    refusals.retain(|message| {
        let is_current =
            message.epoch() == candidate.term() && !candidate.votes_granted.contains(message.from());
        *message.kind() == VOTE_REPLY && is_rejection(*message) && is_current
    });
    refusals
}

/// One sentence for each reason that the voters had.
fn reasons_for_refusals(
    refusals: &[&dyn AnyEnvelope],
    refusers: NodeSet,
    context: &StepContext<'_>,
) -> Vec<Sentence> {
    let sentences = refusers.iter().map(|voter| {
        let refusal = refusals.iter().find(|message| message.from() == voter);
        let reason = refusal.and_then(|message| reason_for_refusal(*message, context));
        reason.unwrap_or_else(|| plain_refusal(NodeSet::from_iter([voter])))
    });
    merge_by(sentences, Sentence::merged_with)
}

/// Says that these voters refused, without a reason.
fn plain_refusal(voters: NodeSet) -> Sentence {
    Sentence::complete(UiText::plain("rule.raft.vote-denied.refused").with("node", voters))
}

/// Replays the step in which a voter refused, and returns the reason that it gave.
fn reason_for_refusal(refusal: &dyn AnyEnvelope, context: &StepContext<'_>) -> Option<Sentence> {
    let step = context.replay_sending(refusal)?;
    if !matches!(step.event, Event::Deliver(_)) {
        return None;
    }
    StepDescription::of_step_alone(&step).actions.iter().find_map(|action| action.part("refused"))
}
