//! Checks the lab's trail against the events of random runs with faults and bugs.

use super::super::runs::{self, Run};
use super::{Claim, Shown, Trace, has_bug, holds, is_refusal};
use crate::common::random::Rng;
use crate::common::tier::{Thin, by_tier};
use crate::screen::harness::session;
use std::collections::BTreeMap;
use synod::model::{AnyEnvelope, Event, NodeId, UiText};
use synod::session::Session;
use synod::sim::Step;
use synod::sim::script::ScriptCommand;
use synod::storage::journal::Journal;
use synod::tui::lab::Lab;

/// The rules by which a node turns a request down without a reply.
const SILENT_REFUSALS: [&str; 4] = ["no-refusals", "old-view", "lease-holds", "outside-candidate"];

/// The step numbers in each row, from top to bottom.
type Rows = Vec<Vec<u64>>;

fn open(session: Session) -> Lab {
    Lab::new(session, Journal::default())
}

fn rows(lab: &Lab) -> Rows {
    lab.run.cache().trail.rows.iter().map(|row| row.steps.clone()).collect()
}

fn step(trace: &Trace, number: u64) -> &Step {
    &trace.steps[number as usize - 1]
}

/// The message that a step delivers or drops.
fn moved(step: &Step) -> Option<&dyn AnyEnvelope> {
    step.message.as_deref().filter(|_| matches!(step.event, Event::Deliver(_) | Event::Drop(_)))
}

fn actor(step: &Step) -> Option<NodeId> {
    if let Event::Deliver(_) = step.event { moved(step).map(|it| it.to()) } else { step.event.node() }
}

/// The first way in which rows misstate the order of their steps.
fn misorder(rows: &Rows, trace: &Trace) -> Option<&'static str> {
    let places: BTreeMap<u64, usize> =
        rows.iter().enumerate().flat_map(|(index, steps)| steps.iter().map(move |it| (*it, index))).collect();
    let is_about_cluster = |step: &Step| actor(step).is_none() && moved(step).is_none();

    for (&number, &row) in &places {
        let later = step(trace, number);
        for (&earlier, _) in places.range(..number).filter(|(_, other)| **other > row) {
            let earlier = step(trace, earlier);
            let sender = moved(earlier).map(|it| it.from());
            let shares_lifeline = actor(later).is_some() && [actor(earlier), sender].contains(&actor(later));
            if shares_lifeline && !is_idle_denial_before_grant(earlier, later) {
                return Some("a lifeline is out of order");
            }
            if moved(later)
                .is_some_and(|it| actor(earlier) == Some(it.from()) && earlier.number <= it.sent_in_step())
            {
                return Some("a message is above its cause");
            }
            if is_about_cluster(earlier) || is_about_cluster(later) {
                return Some("a step is on the wrong side of a change of the network");
            }
        }
    }
    None
}

/// A denied vote that changes nothing does not split the granted ones.
fn is_idle_denial_before_grant(earlier: &Step, later: &Step) -> bool {
    let vote = |step| moved(step)?.field("vote_granted");
    vote(earlier) == Some(false.into()) && vote(later) == Some(true.into()) && !changes_node(earlier)
}

fn has_unlike_messages(row: &[u64], trace: &Trace) -> bool {
    let messages: Vec<_> = row.iter().filter_map(|it| moved(step(trace, *it))).collect();
    let contents = |message: &dyn AnyEnvelope| {
        let mut fields = message.fields();
        fields.retain(|(name, _)| *name != "leader_commit");
        (message.kind().script_name, fields)
    };

    messages.iter().enumerate().any(|(index, one)| {
        messages[..index].iter().any(|other| {
            let shares_one_end = (one.from() == other.from()) != (one.to() == other.to());
            let are_requests_of_rivals =
                one.to() == other.to() && one.reply_to().is_none() && one.kind().script_name != "inquire";
            !shares_one_end || are_requests_of_rivals || contents(*one) != contents(*other)
        })
    })
}

fn changes_node(step: &Step) -> bool {
    step.before_and_after.as_ref().is_some_and(|(before, after)| {
        let mut stored = after.profile.fields.iter().filter(|field| field.is_on_disk());
        stored.any(|field| before.read(field.whole()) != after.read(field.whole()))
            || before.status.activity != after.status.activity
            || before.commit_progress() != after.commit_progress()
            || before.field("votes") != after.field("votes")
    })
}

/// Whether a step must have a row, judged from the states around it and not from its rules.
fn must_be_drawn(step: &Step) -> bool {
    let is_notable = match step.event {
        Event::Deliver(_) => step.message.iter().chain(&step.sent).any(|it| is_refusal(&**it)),
        Event::Drop(_) => step.drop_cause.is_none(),
        Event::Timeout(..) => false,
        _ => true,
    };
    is_notable
        || changes_node(step)
        || has_bug(step)
        || !step.acknowledged.is_empty()
        || !step.violations.is_empty()
}

/// Whether a step has answered a request, and the clients' history is not linearizable.
fn may_answer_wrong_read(step: &Step, lab: &Lab) -> bool {
    let clients = &lab.run.facts().clients;
    let mut replies = clients.newest_first().filter_map(|(_, request)| request.reply());
    clients.violation.is_some() && replies.any(|reply| reply.received_at.step == step.number)
}

/// What is wrong with the row that the lab's current step has opened or joined.
fn fault_of_last_step(lab: &Lab, trace: &Trace) -> Option<String> {
    let last = step(trace, lab.run.facts().step);
    let Some(row) = lab.run.cache().trail.rows.iter().find(|row| row.steps.contains(&last.number)) else {
        let rules: Vec<_> = last.reasons.iter().map(|it| it.rule.name).collect();
        return must_be_drawn(last).then(|| format!("a step with the rules {rules:?} is missing"));
    };
    if has_unlike_messages(&row.steps, trace) {
        return Some("unlike messages share a row".into());
    }

    if let Some(message) = moved(last) {
        let arrow = row.arrows.last().unwrap();
        let end = match last.event {
            Event::Drop(_) => "Lost",
            _ if last.sent.iter().any(|it| is_refusal(&**it)) => "Refused",
            _ if last.reasons.iter().any(|it| SILENT_REFUSALS.contains(&it.rule.name))
                && last.sent.is_empty() =>
            {
                "Refused"
            }
            _ => "Received",
        };
        if (arrow.message.from, arrow.message.to) != (message.from(), message.to())
            || format!("{:?}", arrow.outcome) != end
        {
            return Some("an arrow has a wrong end".into());
        }
        if row.down_nodes.contains(message.from()) && !arrow.is_sent_earlier {
            return Some("a dead node sends".into());
        }
        if row.down_nodes.contains(message.to()) && end != "Lost" {
            return Some("a dead node receives".into());
        }
    }

    let mut steps = row.steps.iter().map(|it| step(trace, *it));
    let violates = steps.clone().any(|it| !it.violations.is_empty());
    let may_violate = violates || steps.clone().any(|it| may_answer_wrong_read(it, lab));
    let is_marked_rightly = if row.has_violation { may_violate } else { !violates };
    if (row.has_bug && !steps.any(has_bug)) || !is_marked_rightly {
        return Some("a bug or a violation is marked wrongly".into());
    }
    let result = row.result_text()?;
    (!is_true_of_row(result, &row.steps, trace))
        .then(|| format!("the result {} is false or has no check", result.key))
}

/// A result must be true of the row's first steps, if not of all.
fn is_true_of_row(text: &UiText, row: &[u64], trace: &Trace) -> bool {
    // A short form has the check of the whole one.
    let text = &text.clone().reworded(text.key.trim_end_matches("-short").to_string());
    row.iter().any(|last| {
        let from = row[0] as usize - 1;
        let shown = Shown { before_key: from, from, to: *last as usize, texts: Vec::new() };
        let claim = Claim { trace, shown: &shown, text };
        holds(claim) == Some(true)
    })
}

/// The trail draws what the words lead with, and after a jump they skip idle heartbeats.
fn repeat_last_step(lab: &mut Lab) {
    lab.run_command(ScriptCommand::Back(1));
    lab.run_command(ScriptCommand::Forward(1));
}

fn refute(protocol: &str) {
    let mut faults: BTreeMap<String, String> = BTreeMap::new();
    for seed in runs::seeds(by_tier(2, 100)).thin(3) {
        let random = &mut Rng(seed);
        let mut session = Run::random(protocol, seed, random).session;
        let trace = Trace::of(session.history());
        let length = trace.steps.len();
        let mut at_once = open(session.copy_until(session.history().cursor()));
        if length == 0 {
            continue;
        }
        repeat_last_step(&mut at_once);

        session.read(&format!("back {length}"), &mut |_| {}).unwrap();
        let mut lab = open(session);
        let mut seen = Vec::new();
        for number in 1..=length {
            lab.run_command(ScriptCommand::Forward(1));
            let misordered = misorder(&rows(&lab), &trace).map(String::from);
            if let Some(fault) = misordered.or_else(|| fault_of_last_step(&lab, &trace)) {
                faults.entry(fault).or_insert(format!("seed {seed}, step {number}"));
            }
            seen.push((lab.run.cache().moment, lab.run.cache().trail.rows.clone()));
        }
        assert_eq!(rows(&at_once), rows(&lab), "seed {seed}");

        // Each jump comes from another branch.
        for _ in 0..3 {
            let (moment, expected) = random.one_of(&seen);
            lab.run_command(ScriptCommand::Goto(moment));
            repeat_last_step(&mut lab);
            assert_eq!(lab.run.cache().trail.rows, expected, "seed {seed}, moment {moment}");
            lab.run_command(Event::Crash(NodeId::new(2).unwrap()).into());
            lab.play_phase();
        }
    }
    assert!(faults.is_empty(), "{faults:#?}");
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn the_trail_of_raft_is_true() {
    refute("raft");
    refute(runs::JOINT_RAFT);
}

#[test]
fn the_trail_of_paxos_is_true() {
    refute("paxos");
    refute(runs::SEPARATE_PAXOS);
}

#[test]
fn the_trail_of_multi_paxos_is_true() {
    refute("multi-paxos");
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn the_trail_of_multi_paxos_with_elections_is_true() {
    refute(crate::explain::claims::runs::ELECTING_PAXOS);
}

#[test]
fn the_trails_of_the_other_protocols_are_true() {
    for protocol in ["two-phase-commit", "passive", "active"].thin(3) {
        refute(protocol);
    }
}

#[test]
fn rows_that_are_joined_without_a_guard_are_refuted() {
    let script = ["fire n1 election", "fire n3 election", "deliver n3>n2 vote", "deliver n1>n2 vote"];
    let lab = open(session("raft", &[], &script));
    let trace = Trace::of(lab.run.session().history());

    assert_eq!(rows(&lab), [vec![1], vec![2, 3], vec![4]]);
    assert_eq!(misorder(&vec![vec![1, 4], vec![2, 3]], &trace), Some("a lifeline is out of order"));
    assert_eq!(misorder(&vec![vec![1], vec![3], vec![2]], &trace), Some("a message is above its cause"));
    assert!(has_unlike_messages(&[3, 4], &trace));
}

#[test]
fn an_idle_cluster_keeps_no_row() {
    for entry in synod::catalog::PROTOCOLS.thin(3) {
        let name = entry.profile.name;
        let request = runs::request(name, 1, 1);
        let start = if name == "raft" { "fire n1 election" } else { "settle" };
        for fault in ["settle", "kill n3"] {
            let mut lab =
                open(session(name, &[], &[start, "settle", &request, "run 500ms", fault, "run 500ms"]));
            let before = rows(&lab);

            lab.play_phase();
            lab.run_command(lab.run.session().parse("run 1s").unwrap().unwrap());
            assert!(!before.is_empty());
            // The words lead with the last heartbeat or its reply, and only those are drawn.
            let after = rows(&lab);
            assert!(after.starts_with(&before) && after.len() <= before.len() + 2, "{name} after `{fault}`");
        }
    }
}
