//! Why a server has not voted, is not the leader, or cannot win an election.
//!
//! The functions named `why_not_*` answer the questions. What the voters would do is never predicted here: it comes from
//! a trial election on a copy of the cluster.
//!
//! An answer lists each [`Obstacle`] that may hold up a vote or an election.
//!
//! A [`TrialElection`] holds up to three results: the `first` election, the `last` one, which is a second try if the
//! first was lost, and [`TrialElection::after_other_timeouts`], which is held after the timers of the other servers have
//! fired.

use super::{in_term, is_responsive, leader_in_term, running, server, servers, with_count};
use crate::model::why_not::{ElectionResult, TrialElection, TrialStart};
use crate::model::{Activity, Datum, EarlierEvent, Facts, NodeId, NodeSet, Obstacle, UiText};
use crate::protocol::raft::explain::fields::{LEADER, ROLE, VOTE};
use crate::protocol::raft::explain::grants::{VOTES, ungranted_pairs};
use crate::protocol::raft::explain::{rules, status};
use crate::protocol::raft::{Raft, Role};

/// Each pair of a voter and a candidate or leader that does not have its vote.
pub(super) fn missing_votes(facts: &Facts) -> Vec<Vec<Datum>> {
    let mut open = VOTES.ungranted_pairs(facts);
    for leader in running(facts).filter(|raft| raft.role == Role::Leader) {
        open.extend(ungranted_pairs(leader, |voter| has_voted_for(voter, leader.id, facts)));
    }
    open
}

fn has_voted_for(voter: NodeId, candidate: NodeId, facts: &Facts) -> bool {
    server(facts, voter).is_some_and(|raft| raft.disk.voted_for == Some(candidate))
}

/// Why the first server has not voted for the second.
pub(super) fn why_not_vote(facts: &Facts, arguments: &[Datum]) -> Vec<Obstacle> {
    let [Datum::Node(voter), Datum::Node(candidate)] = *arguments else { return Vec::new() };
    if voter != candidate {
        return vec![Obstacle::NewestRequestFate(&VOTES.grant, voter, candidate)];
    }

    // A server votes for itself without a request.
    let key = if has_voted_for(voter, voter, facts) { "why-not.voted-itself" } else { "why-not.itself-vote" };
    vec![Obstacle::TextAtEvent(
        UiText::plain(key).with("node", voter),
        EarlierEvent::LastWrite(voter, VOTE.whole()),
    )]
}

/// The servers to ask about: the candidates, or all running servers if there is neither a leader nor a candidate.
pub(super) fn aspiring_leaders(facts: &Facts) -> Vec<Vec<Datum>> {
    let has_only_followers =
        facts.nodes.iter().all(|node| matches!(node.status.activity, Activity::Following | Activity::Down));
    let open = running(facts).filter(|raft| has_only_followers || raft.role == Role::Candidate);
    open.map(|raft| vec![raft.id.into()]).collect()
}

/// Why a server is not the leader: it is stopped, may not be a candidate, lacks votes, or has not started an election.
pub(super) fn why_not_lead(facts: &Facts, arguments: &[Datum]) -> Vec<Obstacle> {
    let [Datum::Node(node)] = *arguments else { return Vec::new() };
    let Some(raft) = server(facts, node) else { return Vec::new() };
    if !is_responsive(node, facts) {
        return vec![Obstacle::DownOrPaused(node)];
    }
    if raft.role == Role::Leader {
        return vec![Obstacle::TextAtEvent(in_term("why-not.did-lead", raft), last_role_change(node))];
    }
    if let Some(sentence) = why_not_candidate(raft, facts) {
        return [sentence].into_iter().chain(counted_by_others(raft, facts)).map(Obstacle::Text).collect();
    }

    // A learner may still campaign while the change that made it one is not committed.
    let mut obstacles = Vec::new();
    if raft.extensions.members.learners.contains(node) && raft.can_campaign() {
        obstacles.push(Obstacle::Text(UiText::plain("why-not.learner-pending").with("node", node)));
    }

    let Some(tally) = status::election_tally(raft, facts) else {
        obstacles.extend(why_follower_waits(raft, facts));
        return obstacles;
    };

    // The fate of a candidate's messages does not matter if it would lose anyway.
    let missing = Obstacle::FirstOf(vec![
        vec![lasting_refusals(node)],
        vec![Obstacle::AwaitedVoters(tally.uncounted_voters())],
    ]);
    if raft.is_prevoting() {
        let count =
            vote_count(["why-not.prevotes-missing", "why-not.prevotes-missing-joint"], raft, tally.counted);
        obstacles.extend([Obstacle::Text(count), missing]);
    } else {
        let count = vote_count(["why-not.votes-missing", "why-not.votes-missing-joint"], raft, tally.counted);
        obstacles.push(Obstacle::TextNamingStep(count, last_role_change(node)));
        for rule in [&rules::VOTES_MISSING, &rules::MAJORITY_OF_VOTES] {
            obstacles.extend(rule.bug_caveat(facts).map(Obstacle::Text));
        }
        obstacles.extend([missing, Obstacle::EventOnly(last_role_change(node))]);
    }
    obstacles
}

/// Names the servers that count a node's vote, although its own configuration does not make it a voter.
fn counted_by_others(raft: &Raft, facts: &Facts) -> Option<UiText> {
    let counting = servers(facts).filter(|other| other.extensions.members.voters.contains(raft.id));
    let names: NodeSet = counting.map(|other| other.id).collect();
    if names.is_empty() || names.contains(raft.id) {
        return None;
    }
    Some(UiText::plain("why-not.voter-elsewhere").with("node", raft.id).with("names", names))
}

/// The event that gave a server its current role.
fn last_role_change(node: NodeId) -> EarlierEvent {
    EarlierEvent::LastWrite(node, ROLE.whole())
}

/// Whether a server would win with its log, if all were up and it timed out first (§5.4.1).
pub(super) fn why_not_win(facts: &Facts, arguments: &[Datum]) -> Vec<Obstacle> {
    let [Datum::Node(node)] = *arguments else { return Vec::new() };
    match server(facts, node).and_then(|raft| why_not_candidate(raft, facts)) {
        Some(sentence) => vec![Obstacle::Text(sentence)],
        None => vec![Obstacle::TrialElection(node, TrialStart::Recovered, describe_trial)],
    }
}

/// Says who refuses a node, if it loses the trial, and then how many votes it gets.
fn describe_trial(facts: &Facts, trial: &TrialElection) -> Vec<Obstacle> {
    let Some(raft) = server(facts, trial.node) else { return Vec::new() };
    let keys = if trial.last.won_term.is_some() {
        ["why-not.can-win", "why-not.can-win-joint"]
    } else {
        ["why-not.cannot-win", "why-not.cannot-win-joint"]
    };

    let mut obstacles = describe_denials(facts, trial);
    obstacles.push(Obstacle::Text(vote_count(keys, raft, trial.last.votes)));
    obstacles
}

/// Says why a server may not be a candidate: it is a witness, a learner or not a member.
fn why_not_candidate(raft: &Raft, facts: &Facts) -> Option<UiText> {
    // With this bug, any node names a leader when its timer fires.
    if raft.can_campaign() || facts.injected_bugs.contains(&&rules::RANDOM_LEADER) {
        return None;
    }

    let members = &raft.extensions.members;
    let key = if raft.extensions.is_witness {
        "why-not.witness"
    } else if members.learners.contains(raft.id) {
        "why-not.learner"
    } else {
        "why-not.no-member"
    };
    Some(UiText::plain(key).with("node", raft.id).with("members", members.voters))
}

/// A sentence about the votes that count for a candidate.
fn vote_count([key, joint_key]: [&'static str; 2], raft: &Raft, votes: NodeSet) -> UiText {
    let votes = votes.intersection(raft.extensions.members.voters);
    with_count(in_term(key, raft).with("votes", votes), joint_key, raft, votes)
}

/// What delays a follower's next election: a leader, too few votes, or only a timer.
fn why_follower_waits(raft: &Raft, facts: &Facts) -> Vec<Obstacle> {
    let node = raft.id;
    if let Some(leader) = raft.leader
        && facts.can_deliver(leader, node)
        && leader_in_term(facts, leader, raft.term()).is_some()
    {
        let sentence = in_term("why-not.follows", raft).with("leader", leader);
        return vec![
            Obstacle::TextAtEvent(sentence, EarlierEvent::LastWrite(node, LEADER.whole())),
            Obstacle::Text(in_term("why-not.timer-reset", raft).with("leader", leader)),
            lasting_refusals(node),
        ];
    }

    // An outage or a vote in this term would hide the voters that refuse in any case.
    let next = Obstacle::TrialElection(node, TrialStart::Now, describe_next_election);
    vec![Obstacle::FirstOf(vec![vec![lasting_refusals(node)], vec![next]])]
}

/// The voters that refuse a node even without an outage, a lease or a rival, if it loses because of them.
fn lasting_refusals(node: NodeId) -> Obstacle {
    Obstacle::TrialElection(node, TrialStart::Recovered, describe_denials)
}

/// Names the voters that made a node lose a trial election, with their logs if those explain it, or else their reasons.
fn describe_denials(facts: &Facts, trial: &TrialElection) -> Vec<Obstacle> {
    let Some(candidate) = server(facts, trial.node) else { return Vec::new() };
    let denied_by: NodeSet =
        candidate.other_voters().filter(|voter| has_denied(&trial.last, *voter)).collect();
    if trial.last.won_term.is_some() || denied_by.is_empty() {
        return Vec::new();
    }

    let deniers: Vec<&Raft> = denied_by.iter().filter_map(|voter| server(facts, voter)).collect();
    let request = candidate.vote_request(candidate.term());
    let is_log_behind = deniers.iter().all(|voter| voter.has_newer_log_than(&request));

    let key = if is_log_behind { "why-not.log-behind" } else { "why-not.would-refuse" };
    let mut sentences = vec![UiText::plain(key).with("node", candidate.id).with("names", denied_by)];
    if is_log_behind {
        sentences.push(describe_log_end(candidate));
        sentences.extend(deniers.into_iter().map(describe_log_end));
    } else {
        sentences.extend(denied_by.iter().filter_map(|voter| denial_reason(&trial.last, voter)));
    }
    sentences.into_iter().map(Obstacle::Text).collect()
}

fn describe_log_end(raft: &Raft) -> UiText {
    let key = if raft.last_index() == 0 { "why-not.log-empty" } else { "why-not.log-end" };
    let sentence = UiText::plain(key).with("node", raft.id);
    sentence.with("index", raft.last_index()).with("term", raft.disk.log.last_term())
}

fn has_denied(election: &ElectionResult, voter: NodeId) -> bool {
    election.denials.iter().any(|(denier, _)| *denier == voter)
}

/// The reason that a voter gave for its denial in a trial election, if any.
fn denial_reason(election: &ElectionResult, voter: NodeId) -> Option<UiText> {
    let (_, reason) = election.denials.iter().find(|(denier, _)| *denier == voter)?;
    reason.clone()
}

/// Whether a follower would win its next election and, if not, what each voter would do.
fn describe_next_election(facts: &Facts, trial: &TrialElection) -> Vec<Obstacle> {
    let node = trial.node;
    let Some(raft) = server(facts, node) else { return Vec::new() };
    let sentence = |key: &'static str| UiText::plain(key).with("node", node);
    if let Some(term) = trial.first.won_term {
        return vec![Obstacle::Text(sentence("why-not.waits").with("term", term))];
    }

    let mut obstacles = vec![Obstacle::Text(sentence("why-not.votes-short"))];
    for voter in raft.other_voters().filter_map(|voter| server(facts, voter)) {
        obstacles.push(Obstacle::Disconnected(node, voter.id));
        obstacles.extend(expected_reply(raft, voter, trial).into_iter().map(Obstacle::Text));
    }

    // It may still win a second election, or one after the other servers have timed out.
    if let Some(term) = trial.last.won_term {
        obstacles.push(Obstacle::Text(sentence("why-not.wins-later").with("term", term)));
    }
    if trial.after_other_timeouts.as_ref().is_some_and(|later| later.won_term.is_some()) {
        obstacles.push(Obstacle::Text(sentence("why-not.wins-after-timeouts")));
    }
    obstacles
}

/// Why a voter's reply would not help a candidate in its next election. The list is empty if there is nothing to say.
fn expected_reply(candidate: &Raft, voter: &Raft, trial: &TrialElection) -> Vec<UiText> {
    let sentence = |key: &'static str| UiText::plain(key).with("node", candidate.id).with("other", voter.id);

    // A denial that outlasts a higher term and the voter's own timeout matters more than one in the first election.
    let denies_after_timeout =
        trial.after_other_timeouts.as_ref().is_some_and(|later| has_denied(later, voter.id));
    let mut sentences = Vec::new();
    if denies_after_timeout && has_denied(&trial.last, voter.id) {
        sentences.push(sentence("why-not.would-deny-again"));
        sentences.extend(denial_reason(&trial.last, voter.id));
    } else if has_denied(&trial.first, voter.id) {
        sentences.push(sentence("why-not.would-deny"));
        sentences.extend(denial_reason(&trial.first, voter.id));
    } else if voter.term() > candidate.term() && trial.first.votes.contains(voter.id) {
        sentences.push(sentence("why-not.higher-term").with("term", voter.term()));
    }
    sentences
}
