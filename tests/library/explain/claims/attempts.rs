//! Checks what an answer says about the election or ballot before a repeated timeout against the trace, and that it is
//! said.

use super::runs::{self, Run};
use super::timeouts::{self, checked_causes, play, timer_start, under_random_faults};
use super::{Claim, Question, Results};
use crate::common::options;
use crate::common::random::Rng;
use crate::common::tier::by_tier;
use crate::screen::driver::press;
use crate::screen::harness::{app, screen};
use crate::screen::picture::overview::voter_sets;
use std::collections::BTreeSet;
use synod::explain::why::{CausalHistory, Subject};
use synod::i18n::Language;
use synod::model::{Activity, AnyEnvelope, Ballot, Datum, Event, NodeId, NodeSet};
use synod::sim::Step;

fn is_refusal(message: &dyn AnyEnvelope) -> bool {
    message.kind().script_name == "refuse" || message.field("vote_granted") == Some(Datum::Flag(false))
}

/// The term or the ballot of a message. A term is the same ballot for all nodes.
fn rank_of(message: &dyn AnyEnvelope) -> Datum {
    message.field("ballot").unwrap_or(message.epoch().into())
}

/// The term or the ballot that a step asks for or supports, unless it does neither.
fn supported_in(step: &Step) -> Option<Datum> {
    let supports = |message: &&dyn AnyEnvelope| match message.kind().script_name {
        "vote" | "prepare" => true,
        "vote-reply" | "promise" => !is_refusal(*message) && message.from() != message.to(),
        _ => false,
    };
    step.sent.iter().map(|message| &**message).find(supports).map(rank_of)
}

/// Whether a node has led this term or ballot before a step.
fn was_won(run: &Run, rank: &Datum, before: usize) -> bool {
    let mut leaders = run.states[..before].iter().flat_map(|facts| facts.leaders());
    leaders.any(|leader| {
        let epoch = leader.status.epoch;
        *rank == epoch.into() || *rank == Ballot { round: epoch, proposer: leader.id }.into()
    })
}

/// Whether a sentence is about a leader from before the election with which the timer was `started`.
pub fn blames_older_leader(claim: &Claim<'_>, started: usize) -> bool {
    let Some(rank) = claim.run.step(started as u64).and_then(supported_in) else { return false };
    let leader = claim.node("from");
    let states = &claim.run.states[..claim.number("timeout") as usize];
    let offices = states.iter().flat_map(|facts| facts.leaders()).filter(|node| node.id == leader);

    offices.map(|node| node.status.epoch).all(|epoch| match rank {
        Datum::Ballot(ballot) => Ballot { round: epoch, proposer: leader } < ballot,
        Datum::Number(term) => epoch < term,
        _ => false,
    })
}

/// Whether the sentence is true; `None` if it is of another kind.
pub fn holds(claim: &Claim<'_>) -> Option<bool> {
    let kind = claim.text.key.strip_prefix("attempt.")?;
    let (run, node, owner) = (claim.run, claim.node("node"), claim.node("owner"));
    let [asked, moment, fired] = ["asked", "moment", "timeout"].map(|name| claim.number(name) as usize);
    let rank = [claim.value("ballot"), claim.value("term")].into_iter().find(Datum::is_truthy);

    let step = &run.steps[moment - 1];
    let (before, after) = (run.states[moment - 1].node(owner)?, run.states[moment].node(owner)?);
    let sends = |step: &Step, kind: &str| step.sent.iter().any(|it| it.kind().script_name == kind);
    let is_start = step.node == Some(node) && timer_start(run, fired) <= moment;

    let holds = match kind {
        "pre-vote" => is_start && sends(step, "prevote"),
        "candidate" | "voted" | "proposer" | "promised" => {
            let is_own = ["candidate", "proposer"].contains(&kind);
            let is_for_owner = is_own || step.sent.iter().any(|it| it.to() == owner);
            is_start
                && is_own == (node == owner)
                && is_for_owner
                && supported_in(step).is_none_or(|supported| Some(supported) == rank)
                && !was_won(run, &rank?, fired)
        }
        "previous" => {
            let mut own =
                run.steps[..fired - 1].iter().flat_map(|step| &step.sent).filter(|it| it.from() == node);
            let last = own.rfind(|it| ["prepare", "propose"].contains(&it.kind().script_name))?;
            step.node == Some(node)
                && Some(rank_of(&**last)) == rank
                && step.sent.iter().any(|it| Some(rank_of(&**it)) == rank)
        }
        "crashed" => step.event == Event::Crash(owner) && before.up,
        "timed-out" => matches!(step.event, Event::Timeout(fired, ..) if fired == owner),
        "gave-up" => {
            step.node == Some(owner)
                && (after.status.activity != Activity::Campaigning
                    || after.epoch > before.epoch
                    || rank.is_none())
        }
        "split" => is_split(claim, moment),
        _ => round_holds(claim, kind, &run.steps[asked - 1..moment])?,
    };
    let has_timed_out =
        matches!(run.steps[fired - 1].event, Event::Timeout(timed_out, ..) if timed_out == node);
    Some(holds && has_timed_out && asked <= moment && moment < fired)
}

/// Whether the named nodes, and no others, have got votes in the term, and none of them a majority.
fn is_split(claim: &Claim<'_>, moment: usize) -> bool {
    let states = &claim.run.states[..=moment];
    let voters_of = |candidate: NodeId| -> NodeSet {
        let in_term =
            states.iter().flat_map(|facts| &facts.nodes).filter(|it| it.epoch == claim.number("term"));
        in_term.filter(|it| it.vote() == Some(candidate.into())).map(|it| it.id).collect()
    };
    let sets = voter_sets(states[moment].node(claim.node("owner")).unwrap());
    let has_majority =
        |voters: NodeSet| sets.iter().all(|set| 2 * voters.intersection(*set).len() > set.len());

    let candidates: NodeSet =
        states[0].config.node_ids().filter(|node| !voters_of(*node).is_empty()).collect();
    candidates == claim.nodes("names")
        && candidates.len() > 1
        && !candidates.iter().map(voters_of).any(has_majority)
}

/// The count and the standings, after the `steps` that begin with the owner's request.
fn round_holds(claim: &Claim<'_>, kind: &str, steps: &[std::sync::Arc<Step>]) -> Option<bool> {
    let owner = claim.node("owner");
    let facts = &claim.run.states[claim.number("moment") as usize];
    let sent = || steps.iter().flat_map(|step| &step.sent).map(|message| &**message);
    let has_arrived =
        |message: &dyn AnyEnvelope| steps.iter().any(|step| step.event == Event::Deliver(message.id()));
    let flies = |message: &dyn AnyEnvelope, held| {
        facts.messages.iter().any(|flight| flight.message.id() == message.id() && flight.held == held)
    };
    let is_lost =
        |message: &dyn AnyEnvelope| !has_arrived(message) && !flies(message, true) && !flies(message, false);

    // The requests of the round's last phase, and the replies to them.
    let is_request = |it: &&dyn AnyEnvelope| {
        it.from() == owner && ["prevote", "vote", "prepare", "propose"].contains(&it.kind().script_name)
    };
    let phase = sent().rfind(is_request)?.kind();
    let requests =
        |voter| sent().filter(move |it| it.kind() == phase && (it.from(), it.to()) == (owner, voter));
    let replies = |voter| {
        sent().filter(move |it| {
            it.from() == voter && requests(voter).any(|request| it.reply_to() == Some(request.id()))
        })
    };
    let grants = |voter| replies(voter).filter(|it| !is_refusal(*it));

    if let Some(wanted) = kind.strip_prefix("had-") {
        let is_raft = wanted.ends_with("votes");
        let voters = if is_raft { voter_sets(facts.node(owner)?)[0] } else { options::acceptors(facts) };
        let have = voters
            .iter()
            .filter(|voter| (is_raft && *voter == owner) || grants(*voter).any(has_arrived))
            .count() as u64;
        let phases = [
            ("pre-votes", "prevote"),
            ("votes", "vote"),
            ("promises", "prepare"),
            ("acceptances", "propose"),
        ];
        let is_counted = claim.number("have") == have || !claim.run.is_correct();
        return Some(
            phases.contains(&(wanted, phase.script_name))
                && is_counted
                && claim.number("needed") == voters.len() as u64 / 2 + 1,
        );
    }

    let holds = |voter: NodeId| {
        Some(match kind {
            "down" => facts.down().contains(voter),
            "paused" => facts.paused().contains(voter),
            "cut-off" => facts.is_cut(owner, voter) && facts.is_cut(voter, owner),
            "request-cut" => facts.is_cut(owner, voter),
            "reply-cut" => facts.is_cut(voter, owner),
            "request-in-flight" => requests(voter).any(|it| flies(it, false)),
            "request-delayed" => requests(voter).any(|it| flies(it, true)),
            "request-lost" => requests(voter).any(is_lost),
            "reply-in-flight" => grants(voter).any(|it| flies(it, false)),
            "reply-delayed" => grants(voter).any(|it| flies(it, true)),
            "reply-lost" => grants(voter).any(is_lost),
            "refused" => replies(voter).any(is_refusal),
            "unconfirmed" => requests(voter).any(has_arrived) && grants(voter).next().is_none(),
            "uncounted" => grants(voter).any(has_arrived),
            "not-asked" => requests(voter).next().is_none(),
            _ => return None,
        })
    };
    claim.nodes("names").iter().map(holds).try_fold(true, |all, holds| Some(all && holds?))
}

/// The causes of the last timeout of a script that is no heartbeat.
#[track_caller]
fn last_causes(script: &str) -> Vec<String> {
    let run = play(script);
    let timeout = run.steps.iter().rfind(|step| is_repeatable(step)).unwrap();
    checked_causes(&run, timeout.number)
}

fn is_repeatable(step: &Step) -> bool {
    matches!(step.event, Event::Timeout(_, timer, _) if ["election", "retry"].contains(&timer.name))
}

/// The leader of term 1 has crashed, and two candidates have two votes each.
const SPLIT: &str = "cluster raft nodes=5; timeout n1; settle; crash n1; timeout n2; timeout n4; deliver n2>n3; \
                     deliver n4>n5; settle";
const UNTIL_TERM_3: &str = "run until nodes|map(attribute='current_term')|max == 3";

#[test]
fn a_split_vote_is_blamed_and_the_crash_before_it_is_not() {
    for (slow_nodes, start) in [(["n3", "n5"], "candidate"), (["n2", "n4"], "voted")] {
        let slow = slow_nodes.map(|node| format!("timeouts {node}=900..900; ")).concat();
        let script = SPLIT.replace("crash n1", &format!("{slow}crash n1"));
        assert_eq!(last_causes(&format!("{script}; {UNTIL_TERM_3}")), [start, "split", "had-votes", "down"]);
    }
}

#[test]
fn each_way_for_an_election_to_fail_is_named() {
    for (cluster, start, count) in [
        ("raft nodes=3", "candidate", "had-votes"),
        ("raft nodes=3 option=prevote=on", "pre-vote", "had-pre-votes"),
        ("multi-paxos nodes=3 option=elections=on", "proposer", "had-promises"),
    ] {
        for (faults, cause) in [
            ("crash n2; crash n3", "down"),
            ("pause n2; pause n3", "paused"),
            ("isolate n1", "cut-off"),
            ("cut n2>n1; cut n3>n1", "reply-cut"),
            ("drop n1>n2; drop n1>n3", "request-lost"),
            ("hold n1>n2; hold n1>n3", "request-delayed"),
            ("deliver n1>n2; deliver n1>n3; drop n2>n1; drop n3>n1", "reply-lost"),
        ] {
            let script = format!(
                "cluster {cluster}; timeouts n2=900..900; timeouts n3=900..900; timeout n1; {faults}; run 301ms"
            );
            let run = play(&script);
            let second = run.steps.iter().filter(|step| is_repeatable(step)).nth(1).unwrap();
            assert_eq!(checked_causes(&run, second.number), [start, count, cause], "{script}");
        }
    }
}

#[test]
fn a_voter_is_told_what_became_of_its_candidate() {
    for (cluster, start) in
        [("raft nodes=3", "voted"), ("multi-paxos nodes=3 option=elections=on", "promised")]
    {
        let script = format!("cluster {cluster}; timeout n1; deliver n1>n2; crash n1; crash n3; timeout n2");
        assert_eq!(last_causes(&script), ["forced", start, "crashed"]);
    }
}

#[test]
fn a_retry_says_what_became_of_the_previous_ballot() {
    for protocol in ["paxos", "multi-paxos"] {
        let start = format!("cluster {protocol} nodes=3; request n1 x=1");
        let unanswered = format!("{start}; crash n2; crash n3; run 301ms");
        assert_eq!(last_causes(&unanswered), ["previous", "had-promises", "down"], "{protocol}");
    }

    // The acceptors promise a rival's ballot between the two phases.
    let preempted = "request n1 x=1; deliver n1>n1,n2,n3; request n3 x=2; deliver n3>n1,n2,n3 prepare; crash n3; \
                     settle; timeout n1";
    for (protocol, expected) in [("paxos", "had-acceptances"), ("multi-paxos", "gave-up")] {
        let session = play(&format!("cluster {protocol} nodes=3; {preempted}")).session;
        assert!(last_causes(&session.script()).iter().any(|cause| cause == expected), "{protocol}");

        let mut app = app(session, Language::En);
        press(&mut app, "w enter");
        let text = screen(&mut app, (120, 36));
        assert!(text.contains("previous ballot, 1.n1,") && text.contains("promised ballot 2.n3"), "{text}");
    }
}

#[test]
fn the_lab_names_the_split_vote_in_both_languages() {
    for (language, split) in [(Language::En, "split between n2 and n4"), (Language::Zh, "瓜分")] {
        let mut app = app(play(&format!("{SPLIT}; {UNTIL_TERM_3}")).session, language);
        press(&mut app, "w enter");
        let text = screen(&mut app, (80, 24));
        assert!(text.contains(split), "{text}");
    }
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn every_timeout_after_a_failed_attempt_is_explained_by_it() {
    let clusters = [
        "cluster raft nodes=4; timeout n1; settle; crash n1; timeout n2; timeout n3",
        "cluster raft nodes=3 option=prevote=on; timeout n1; settle; isolate n2",
        "cluster multi-paxos nodes=4 option=elections=on; loss 40%; timeout n1; timeout n2",
        "cluster multi-paxos nodes=3; loss 40%; request n1 a=1; request n2 a=2",
        "cluster paxos nodes=3; loss 40%; request n1 a; request n2 b",
    ];

    let mut seen = BTreeSet::new();
    for seed in 0..by_tier(60, 600) {
        let run = under_random_faults(clusters[seed as usize % clusters.len()], seed);
        for step in run.steps.iter().filter(|step| is_repeatable(step)) {
            let fired = step.number as usize;
            let causes = checked_causes(&run, step.number);
            let starts = ["candidate", "voted", "proposer", "promised", "previous"];
            let names_attempt = causes.iter().any(|cause| starts.contains(&cause.as_str()));

            let has_failed = if matches!(step.event, Event::Timeout(_, timer, _) if timer.name == "retry") {
                supported_in(step).is_some()
            } else {
                let rank = run.step(timer_start(&run, fired) as u64).and_then(supported_in);
                rank.is_some_and(|rank| !was_won(&run, &rank, fired))
            };
            assert!(names_attempt || !has_failed, "step {fired}: {causes:?}\n{}", run.session.script());
            seen.extend(causes);
        }
    }
    for cause in
        ["split", "voted", "promised", "pre-vote", "previous", "had-acceptances", "gave-up", "timed-out"]
    {
        assert!(seen.contains(cause), "{cause} did not occur: {seen:?}");
    }
}

/// These runs have injected bugs, lost disks, duplicates, changes of the members and given states.
#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn heavy_what_is_said_about_any_timeout_of_a_messy_run_is_true() {
    let mut results = Results::default();
    for protocol in
        ["raft", runs::JOINT_RAFT, "paxos", runs::SEPARATE_PAXOS, "multi-paxos", runs::ELECTING_PAXOS]
    {
        for seed in runs::seeds(250) {
            let run = Run::random(protocol, seed, &mut Rng(seed));
            let mut past = CausalHistory::new(run.session.history());
            for step in run.steps.iter().filter(|step| is_repeatable(step)) {
                let answer =
                    Subject::Moment(past.moment_of_step(step.number)).answer(&mut past, run.now()).unwrap();
                for text in &answer.sentences {
                    let claim = Claim { run: &run, question: &Question::Offered, text };
                    // Other tests check the deeds that an answer quotes.
                    if text.key.starts_with("attempt.") || text.key.starts_with("why.silence-") {
                        let is_true = holds(&claim).or_else(|| timeouts::holds(&claim)) == Some(true);
                        results.record(&text.key, is_true, || format!("{text:?}\n{}", run.session.script()));
                    }
                }
            }
        }
    }

    let reports: Vec<&str> = results.refuted.values().map(String::as_str).collect();
    assert!(reports.is_empty(), "\n{}", reports.join("\n"));
    assert!(results.checked.len() > 20, "{:?}", results.checked);
}
