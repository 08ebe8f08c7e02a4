//! The walk's rules for the tracker that are particular to the ballots of Paxos and the elections of Raft.

use super::frame::{Frame, argument, has_key, is_refusal, named};
use super::rule::{PAXOS, RAFT, Rule, Verdict, each, rule, untidy};
use super::tracker::tracked;
use ratatui::layout::Rect;
use synod::model::overview::{ReplyBoxesState, RoundState, TrackedRound};
use synod::model::{Activity, AnyEnvelope, Event, NodeId, NodeSet, UiText};

pub const RULES: &[Rule] = &[
    rule("Tracker: a ballot's phase is not that of its own messages", &[PAXOS], |frame| {
        each(ballots(frame), |round| has_own_phase(round, frame))
    }),
    rule("Tracker: a dead proposer's ballot is neither down nor abandoned", &[PAXOS], |frame| {
        each(ballots(frame), |round| shows_dead_owner(round, frame))
    }),
    rule("Tracker: a lost election awaits votes, or an open one cannot win", &[RAFT], elections_are_judged),
    rule("Tracker: a minority has voted, and it says “split vote”", &[RAFT], split_votes_have_a_majority),
    rule(
        "Tracker: “Commit” is ahead of an entry, although a majority commits it",
        &[RAFT],
        entries_are_only_marked,
    ),
    rule("Tracker: the words count on an election that cannot be won", &[RAFT], words_agree_on_election),
    rule("Tracker: a ballot whose Decide has reached everyone has no check mark", &[PAXOS], |frame| {
        each(ballots(frame).filter(|round| has_told_all(round, frame)), |round| {
            round.state == RoundState::Done
        })
    }),
    untidy("Tracker: it hides a proposer that is at work", &[PAXOS], shows_working_proposers),
];

/// The rounds of single-decree Paxos. Selecting a node can bring any of them into the tracker.
fn ballots<'a>(frame: &Frame<'a>) -> impl Iterator<Item = &'a TrackedRound> + use<'a> {
    let is_paxos = frame.lab.run.facts().profile.name == "paxos";
    frame
        .lab
        .run
        .cache()
        .overview
        .rounds
        .iter()
        .map(TrackedRound::round_to_show)
        .filter(move |round| is_paxos && round.owner.is_some())
}

fn is_of(round: &TrackedRound, message: &dyn AnyEnvelope) -> bool {
    message.field("ballot") == Some(argument(&round.title, "ballot"))
}

fn has_own_phase(round: &TrackedRound, frame: &Frame<'_>) -> bool {
    let phases = frame.sent().filter(|message| is_of(round, *message)).map(|message| {
        match message.kind().script_name {
            "prepare" => 0,
            "promise" | "refuse" => 1,
            "propose" | "accepted" => 2,
            _ => 3,
        }
    });
    phases.max() == Some(round.current_phase)
}

fn shows_dead_owner(round: &TrackedRound, frame: &Frame<'_>) -> bool {
    let is_down = !frame.lab.run.facts().nodes[round.owner.unwrap().index()].up;
    let has_messages = frame.in_flight().any(|message| is_of(round, message));
    match &round.state {
        RoundState::Stuck(why) if has_key(why, "tracker.down") => {
            is_down && (has_messages || round.current_phase == 3)
        }
        RoundState::Stuck(why) if has_key(why, "tracker.abandoned") => {
            round.current_phase < 3 && (!is_down || !has_messages)
        }
        RoundState::Running => !is_down,
        _ => true,
    }
}

fn has_told_all(round: &TrackedRound, frame: &Frame<'_>) -> bool {
    let is_decide =
        |message: &&dyn AnyEnvelope| message.kind().script_name == "decide" && is_of(round, *message);
    let delivered = frame.steps.iter().filter_map(|raw| raw.delivered()).filter(is_decide).count();
    delivered > 0 && delivered == frame.sent().filter(is_decide).count()
}

/// One of the two rows may go to a ballot that is over, if the words are about it.
fn shows_working_proposers(frame: &Frame<'_>) -> Verdict {
    let facts = frame.lab.run.facts();
    let working = facts
        .nodes
        .iter()
        .filter(|node| matches!(node.status.activity, Activity::Campaigning | Activity::Leading));
    let working: NodeSet = working.map(|node| node.id).collect();
    let shown: NodeSet = frame.lab.tracker().rounds(2).iter().filter_map(|round| round.owner).collect();

    let is_full = shown.len() == 2 && !shown.intersection(working).is_empty();
    (facts.profile.name == PAXOS && !working.is_empty())
        .then(|| is_full || working.intersection(shown) == working)
}

/// Whether a majority has voted for a candidate without losing that vote, or would if its request arrived now.
fn can_win(candidate: NodeId, frame: &Frame<'_>) -> bool {
    let facts = frame.lab.run.facts();
    let term = facts.nodes[candidate.index()].epoch;
    let is_vote = |message: &dyn AnyEnvelope| {
        message.kind().script_name == "vote-reply"
            && message.to() == candidate
            && message.epoch() == term
            && !is_refusal(message)
    };
    let replies = frame.steps.iter().filter_map(|raw| raw.delivered()).chain(frame.in_flight());
    let mut voters: NodeSet = replies.filter(|reply| is_vote(*reply)).map(|vote| vote.from()).collect();

    for request in frame.in_flight().filter(|it| it.kind().script_name == "vote" && it.from() == candidate) {
        let mut cluster = frame.lab.run.session().cluster().fork();
        for event in [Event::Heal(None), Event::Restart(request.to()), Event::Deliver(request.id())] {
            if cluster.apply(&event, facts.time).is_ok_and(|step| step.sent.iter().any(|it| is_vote(&**it))) {
                voters.insert(request.to());
            }
        }
    }
    voters.insert(candidate);
    let members = frame.voters_of(candidate);
    2 * voters.intersection(members).len() > members.len()
}

/// A voter that is still in an earlier term may yet lose entries, so its refusal is not certain.
fn elections_are_judged(frame: &Frame<'_>) -> Verdict {
    let counts_votes = |round: &&TrackedRound| {
        round.reply_boxes.as_ref().is_some_and(|slots| has_key(&round.phases[slots.phase], "tracker.votes"))
    };
    each(tracked(frame).filter(counts_votes), |round| {
        let candidate = round.owner.unwrap();
        let is_open = |request: &dyn AnyEnvelope| {
            request.from() == candidate
                && frame.lab.run.facts().nodes[request.to().index()].epoch < request.epoch()
        };
        match round.reply_boxes.as_ref().map(|slots| slots.state) {
            Some(ReplyBoxesState::Waiting) => frame.in_flight().any(is_open) || can_win(candidate, frame),
            Some(ReplyBoxesState::Unfillable) => !can_win(candidate, frame),
            _ => true,
        }
    })
}

/// Each round in the tracker, with its row.
fn rows<'a>(frame: &Frame<'a>) -> impl Iterator<Item = (&'a TrackedRound, Rect)> + use<'a> {
    let area = frame.layout.round_tracker;
    frame.lab.tracker().rounds(area.height).into_iter().zip(area.rows())
}

/// A candidate votes for itself. Every other vote is a reply, even if that is lost or its sender is down.
fn split_votes_have_a_majority(frame: &Frame<'_>) -> Verdict {
    let is_beaten = |round: &TrackedRound| {
        round.reply_boxes.as_ref().is_some_and(|slots| slots.state == ReplyBoxesState::Unfillable)
    };
    let lacks_majority = |round: &TrackedRound| {
        let is_vote = |message: &&dyn AnyEnvelope| {
            ["vote", "vote-reply"].contains(&message.kind().script_name)
                && !is_refusal(*message)
                && argument(&round.title, "term") == message.epoch().into()
        };
        let voters: NodeSet = frame.sent().filter(is_vote).map(|vote| vote.from()).collect();
        let members = frame.voters_of(round.owner.unwrap());
        2 * voters.intersection(members).len() <= members.len()
    };

    let elections = rows(frame).filter(|(round, _)| has_key(&round.title, "tracker.election-of"));
    let hopeless = elections.filter(|(round, _)| is_beaten(round) && lacks_majority(round));
    each(hopeless, |(_, row)| !frame.shows(row, &UiText::plain("tracker.split-vote")))
}

/// The table may call an entry committed while its leader still waits, so the phase ahead is only the leader's mark.
fn entries_are_only_marked(frame: &Frame<'_>) -> Verdict {
    let commit = format!("▸ {}", frame.app.catalog().get("tracker.commit"));
    let entries = rows(frame)
        .filter(|(round, _)| has_key(&round.phases[0], "tracker.append") && round.state != RoundState::Done);
    each(entries, |(_, row)| !frame.text(row).contains(&commit))
}

fn words_agree_on_election(frame: &Frame<'_>) -> Verdict {
    let is_beaten = |round: &&TrackedRound| {
        round.reply_boxes.as_ref().is_some_and(|slots| slots.state == ReplyBoxesState::Unfillable)
    };
    let beaten: NodeSet = tracked(frame).filter(is_beaten).filter_map(|round| round.owner).collect();
    let counts = frame
        .lab
        .run
        .explanation_texts()
        .into_iter()
        .filter(|text| has_key(text, "rule.raft.votes-missing.outcome"));
    each(counts, |count| named(&count, "node").intersection(beaten).is_empty())
}
