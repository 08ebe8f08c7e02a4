//! Checks the causes that an answer gives for a timeout against the trace, and that each kind of fault is named.

use super::runs::Run;
use super::{Claim, Question, attempts, questions, steps};
use crate::common::random::Rng;
use crate::common::sessions::session_from_script;
use crate::common::tier::{Thin, by_tier};
use synod::explain::why::{CausalHistory, Subject};
use synod::model::{Activity, AnyEnvelope, Event, Facts, NodeId, Timer, UiText};
use synod::sim::Step;

/// Each cluster, with the commands after which n1 leads and every timer has just been reset.
const CLUSTERS: [&str; 3] = [
    "cluster raft nodes=3; timeout n1; settle",
    "cluster multi-paxos nodes=3 option=elections=on; timeout n1; settle",
    "cluster passive nodes=3; fire n1 heartbeat; settle",
];

fn leads(facts: &Facts, node: NodeId) -> bool {
    facts.node(node).unwrap().status.activity == Activity::Leading
}

fn due(facts: &Facts, node: NodeId, timer: &Timer) -> Option<u64> {
    facts.node(node).unwrap().timers.iter().find(|(other, _)| *other == timer).map(|(_, due)| *due)
}

/// The last step that moved the deadline of the timer which fires in this step.
pub fn timer_start(run: &Run, fired: usize) -> usize {
    let Event::Timeout(node, timer, _) = run.steps[fired - 1].event else {
        panic!("no timeout in step {fired}")
    };
    let has_moved_timer = |number: &usize| {
        let event = &run.steps[number - 1].event;
        // A new range sets the timer anew, even if that gives the old deadline.
        let is_rearmed = matches!(event, Event::SetTimeouts(changed, _) if *changed == node);
        let has_moved = due(&run.states[*number], node, timer) != due(&run.states[number - 1], node, timer);
        is_rearmed || (has_moved && *event != Event::Resume(node))
    };
    (1..fired).rfind(has_moved_timer).unwrap_or(0)
}

/// Whether the sentence is true; `None` if it is of another kind.
pub fn holds(claim: &Claim<'_>) -> Option<bool> {
    let key = &*claim.text.key;
    let cause = key.strip_prefix("why.silence-").or((key == "why.timed-out").then_some(key))?;
    let (run, node, fired) = (claim.run, claim.node("node"), claim.number("timeout") as usize);
    let timeout = &run.steps[fired - 1];
    let Event::Timeout(owner, timer, _) = timeout.event else { return Some(false) };

    let is_forced = due(&run.states[fired - 1], node, timer) > Some(timeout.time);
    let started = timer_start(run, fired);

    let holds = match cause {
        "why.timed-out" => claim.number("moment") as usize == fired,
        "forced" => is_forced,
        _ if is_forced => false,
        "no-leader" => run.states[..fired].iter().all(|facts| facts.leaders().next().is_none()),
        "short-timer" => {
            let step = run.step(claim.number("moment"))?;
            matches!(step.event, Event::SetTimeouts(own, Some(range)) if own == node && range.0 < 150)
        }
        _ => leader_holds(claim, cause, started, fired)? && !attempts::blames_older_leader(claim, started),
    };
    Some(owner == node && holds)
}

/// Sentences about a leader, while a timer ran from the step `started` to the step `fired`.
fn leader_holds(claim: &Claim<'_>, cause: &str, started: usize, fired: usize) -> Option<bool> {
    let (run, node, leader) = (claim.run, claim.node("node"), claim.node("from"));
    let moment = claim.number("moment") as usize;
    let step = || &run.steps[moment - 1];
    let leads_after = |number: usize| leads(&run.states[number], leader);

    let is_on_link = |message: &dyn AnyEnvelope| (message.from(), message.to()) == (leader, node);
    let meets_message = |step: &Step| step.message.as_deref().is_some_and(is_on_link);
    let wait = &run.steps[started..fired - 1];
    let drops = || wait.iter().filter(|step| matches!(step.event, Event::Drop(_)) && meets_message(step));
    let flights = || run.states[fired - 1].messages.iter().filter(|flight| is_on_link(&*flight.message));
    let count = claim.number("count") as usize;

    Some(match cause {
        "late" => moment > started && !leads_after(moment - 1) && leads_after(moment),
        "crashed" | "stepped-down" => {
            let is_crash = step().event == Event::Crash(leader);
            moment < fired
                && leads_after(moment - 1)
                && !leads_after(moment)
                && is_crash == (cause == "crashed")
        }
        "pause" => {
            let paused = &run.states[moment..=started.max(moment)];
            step().event == Event::Pause(leader)
                && leads_after(moment)
                && paused.iter().all(|facts| facts.paused().contains(leader))
        }
        "cut" => {
            let is_cut = |number: usize| run.states[number].is_cut(leader, node);
            let has_lasted = |end: usize| end >= moment && (moment..=end).all(is_cut);
            let has_stopped_message = drops().any(|drop| has_lasted(drop.number as usize))
                || (flights().next().is_some() && has_lasted(fired - 1));
            !is_cut(moment - 1) && has_stopped_message
        }
        "slow" => {
            let is_slow = run.states[moment].slow_links.iter().any(|(link, _)| *link == (leader, node));
            let late = flights().filter(|flight| flight.message.sent_in_step() as usize > moment);
            matches!(step().event, Event::SetLatency(..)) && is_slow && late.count() >= count
        }
        "lost" => {
            let since: Vec<_> = drops().filter(|drop| drop.number as usize >= moment).collect();
            since.len() >= count && since[0].number as usize == moment
        }
        "delayed" => flights().any(|flight| flight.held && step().event == Event::Hold(flight.message.id())),
        "in-flight" => {
            flights().any(|flight| !flight.held && flight.message.sent_in_step() as usize == moment)
        }
        "ignored" => moment > started && matches!(step().event, Event::Deliver(_)) && meets_message(step()),
        "unsent" => {
            // A message from the node's own leader resets its timer, even if the deadline stays the same by chance.
            let epoch = |id: NodeId| run.states[moment].node(id).unwrap().epoch;
            let is_reset = moment > started
                && matches!(step().event, Event::Deliver(_))
                && meets_message(step())
                && epoch(node) == epoch(leader);
            let wait = if is_reset { &run.steps[moment..fired - 1] } else { wait };

            let mut sent = wait.iter().flat_map(|step| &step.sent).filter(|it| is_on_link(&***it));
            leads_after(fired - 1)
                && !sent.any(|it| ["append", "heartbeat", "update"].contains(&it.kind().script_name))
        }
        _ => return None,
    })
}

/// The causes of the timeout in a step, each of which must be true. Those that quote a deed are left out.
#[track_caller]
pub fn checked_causes(run: &Run, step: u64) -> Vec<String> {
    let mut past = CausalHistory::new(run.session.history());
    let subject = Subject::Moment(past.moment_of_step(step));
    let sentences = subject.answer(&mut past, &run.session.facts()).unwrap().sentences;

    for text in &sentences {
        let claim = Claim { run, question: &Question::Offered, text };
        let holds = holds(&claim)
            .or_else(|| attempts::holds(&claim))
            .or_else(|| questions::reason_holds(&claim))
            .or_else(|| steps::quotation_holds(run, text));
        assert!(holds == Some(true) && questions::is_complete(text), "{text:?}\n{}", run.session.script());
    }
    let cause = |text: &UiText| {
        text.key.strip_prefix("why.silence-").or(text.key.strip_prefix("attempt.")).map(String::from)
    };
    sentences.iter().filter_map(cause).collect()
}

fn is_timeout(step: &Step) -> bool {
    matches!(step.event, Event::Timeout(_, timer, _) if ["election", "takeover"].contains(&timer.name))
}

pub fn play(script: &str) -> Run {
    Run::of(session_from_script(&script.replace("; ", "\n")), false)
}

/// The causes of the first timeout after a set-up.
#[track_caller]
fn causes_after(setup: &str, faults: &str) -> Vec<String> {
    let run = play(&format!("{setup}; {faults}; run 400ms"));
    let timeout = run.steps[play(setup).steps.len()..].iter().find(|step| is_timeout(step));
    checked_causes(&run, timeout.unwrap_or_else(|| panic!("no timeout after {setup}; {faults}")).number)
}

#[test]
fn each_kind_of_fault_is_named_as_the_cause_of_a_timeout() {
    for cluster in CLUSTERS {
        for (fault, cause) in [
            ("crash n1", "crashed"),
            ("pause n1", "pause"),
            ("isolate n1", "cut"),
            ("cut n1>n2", "cut"),
            ("slow n1>n2 900ms", "slow"),
            ("loss 100%", "lost"),
            ("timeout n2", "forced"),
        ]
        .thin(3)
        {
            assert_eq!(causes_after(cluster, fault), [cause], "{cluster}; {fault}");
        }
        assert_eq!(causes_after(cluster, "timeouts n2=10..10"), ["unsent", "short-timer"], "{cluster}");
    }
}

#[test]
fn the_first_timeout_has_no_leader_to_blame() {
    for cluster in ["cluster raft nodes=3", "cluster multi-paxos nodes=3 option=elections=on"] {
        assert_eq!(causes_after(cluster, "run 1ms"), ["no-leader"], "{cluster}");
    }
}

#[test]
fn all_faults_that_contribute_are_named_and_no_other() {
    for cluster in CLUSTERS {
        for (faults, causes) in [
            ("isolate n1; run 80ms; crash n1", &["cut", "crashed"][..]),
            ("pause n1; run 80ms; crash n1", &["pause", "crashed"]),
            ("fire n1 heartbeat; drop n1>n2; drop n1>n3; pause n1", &["pause", "lost"]),
            ("fire n1 heartbeat; hold n1>n2; hold n1>n3; crash n1", &["delayed", "crashed"]),
            // These faults stop no heartbeat.
            ("isolate n1; heal; pause n1; resume n1; cut n2-n3; crash n1", &["crashed"]),
        ] {
            assert_eq!(causes_after(cluster, faults), causes, "{cluster}; {faults}");
        }
    }
}

#[test]
fn a_cause_stays_the_same_after_its_repair() {
    for cluster in CLUSTERS {
        assert_eq!(causes_after(cluster, "isolate n1; run 400ms; heal; crash n1"), ["cut"], "{cluster}");
    }
}

/// A run in which six random faults hit the first three nodes.
pub fn under_random_faults(setup: &str, seed: u64) -> Run {
    let faults = [
        "crash N",
        "restart all",
        "pause N",
        "resume N",
        "isolate N",
        "cut n1>N",
        "heal",
        "slow N 100..400ms",
        "loss 60%",
        "loss 0%",
        "timeout N",
        "timeouts N=30..90",
        "request N x=1",
    ];

    let mut random = Rng(seed);
    let mut session = play(&setup.replace("nodes=", &format!("seed={seed} nodes="))).session;
    for _ in 0..6 {
        let fault = random.one_of(&faults).replace('N', random.one_of(&["n1", "n2", "n3"]));
        // A fault that is impossible now is left out.
        _ = session.read(&fault, &mut |_| {});
        session.read(&format!("run {}ms", 1 + random.below(250)), &mut |_| {}).unwrap();
    }
    Run::of(session, false)
}

#[test]
fn every_timeout_under_random_faults_has_a_true_cause() {
    let mut timeouts = 0;
    for seed in 0..by_tier(3, 300) {
        let run = under_random_faults(CLUSTERS[seed as usize % CLUSTERS.len()], seed);
        for step in run.steps.iter().filter(|step| is_timeout(step)) {
            assert!(!checked_causes(&run, step.number).is_empty(), "{}", run.session.script());
            timeouts += 1;
        }
    }
    assert!(timeouts > 3);
}
