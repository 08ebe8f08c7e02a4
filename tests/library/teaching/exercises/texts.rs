//! What the text and the aims of each exercise ask of a run.

use crate::screen::harness::node;
use crate::teaching::missions::scene::Scene;
use std::collections::BTreeSet;
use synod::model::{Datum, Entry, Event, NodeId};

/// Whether an exercise is fulfilled now. `run` has the states from its start up to now.
pub type Text = fn(now: &Scene, run: &[Scene]) -> bool;

pub fn of(lesson: &str, task: &str) -> Text {
    match (lesson, task) {
        ("one-server", "you-decide") => balances_agree,
        ("one-decides", "thief") => deposit_disappears,
        ("one-decides", "cable") => brain_is_split,
        ("kill-a-leader", "successor") => n5_succeeds_the_killed_leader,
        ("kill-a-leader", "riddle") => all_votes_are_too_few,
        ("quorum", "witness") => n1_wins_this_election,
        ("raft-election", "step-down") => n5_steps_down_before_a_heartbeat,
        ("raft-replicate", "thief") => one_copy_survives,
        ("raft-log-repair", "save") => deposit_reaches_another_log,
        ("raft-election-restriction", "anyway") => |now, run| now.leads(node(3)) && stays_down(1, run),
        ("raft-figure-8", "save") => nobody_would_vote_for_n2,
        ("raft-figure-8", "goal") => deposit_is_endangered,
        ("paxos-four-messages", "every-value") => |now, _| now.chosen().len() > 1,
        ("paxos-four-messages", "overtake") => |now, _| now.chosen().into_iter().eq(["Kiki"]),
        ("paxos-adopt", "ask-others") => n5_proposes_kiki,
        ("paxos-multi", "hole") => doubling_is_chosen_first,
        _ => panic!("{lesson}/{task} has no check"),
    }
}

fn field(scene: &Scene, node: NodeId, name: &str) -> Datum {
    scene.facts.node(node).unwrap().field(name).unwrap()
}

fn has_role(scene: &Scene, node: NodeId, role: &str) -> bool {
    field(scene, node, "role").to_string() == role
}

fn balance(scene: &Scene, node: NodeId) -> Datum {
    let Datum::Store(store) = field(scene, node, "store") else { panic!("{node} has no store") };
    store.get("balance")
}

fn term(scene: &Scene, node: NodeId) -> u64 {
    scene.facts.node(node).unwrap().epoch
}

fn running(scene: &Scene) -> BTreeSet<NodeId> {
    scene.nodes().filter(|node| scene.is_up(node.index() + 1)).collect()
}

fn stays_down(number: usize, run: &[Scene]) -> bool {
    run.iter().all(|scene| !scene.is_up(number))
}

/// The deposit that a Raft exercise is about: n1's last entry at the start.
fn deposit(run: &[Scene]) -> (u64, Entry) {
    run[0].log(node(1)).pop().unwrap()
}

fn running_copies(now: &Scene, run: &[Scene]) -> usize {
    running(now).into_iter().filter(|node| now.log(*node).contains(&deposit(run))).count()
}

fn balances_agree(now: &Scene, run: &[Scene]) -> bool {
    let has_executed_both = |node| {
        let mut commands: Vec<String> =
            now.log(node)[1..].iter().map(|(_, entry)| entry.command.as_ref().unwrap().to_string()).collect();
        commands.sort();
        commands == ["balance*=2", "balance+=20"]
    };
    let has_sent_another = run[1..].iter().any(|scene| matches!(scene.event, Some(Event::Request(..))));
    let agrees = |other| balance(now, other) == balance(now, node(1));
    !has_sent_another && now.nodes().all(has_executed_both) && now.nodes().all(agrees)
}

fn n5_succeeds_the_killed_leader(now: &Scene, run: &[Scene]) -> bool {
    // Only a crash ends a leadership within its term.
    now.leads(node(5)) && !now.is_up(3) && term(now, node(3)) == term(&run[0], node(3))
}

fn deposit_disappears(now: &Scene, run: &[Scene]) -> bool {
    let primaries = running(now).into_iter().filter(|node| has_role(now, *node, "primary"));
    let has_deposit = |scene: &Scene, number| matches!(balance(scene, node(number)), Datum::Number(290..));
    // A later deposit does not bring this one back.
    let is_on_disk =
        has_deposit(now, 1) && run.iter().all(|scene| has_deposit(scene, 1) || has_deposit(scene, 3));
    !now.is_up(1) && is_on_disk && primaries.eq([node(2)]) && balance(now, node(2)) == Datum::Number(240)
}

fn brain_is_split(now: &Scene, _: &[Scene]) -> bool {
    let primaries = || running(now).into_iter().filter(|node| has_role(now, *node, "primary"));
    primaries().any(|one| primaries().any(|other| now.facts.is_cut(one, other)))
}

fn all_votes_are_too_few(now: &Scene, run: &[Scene]) -> bool {
    let granted = Some(Datum::Flag(true));
    let has_all_votes = |candidate: NodeId| {
        let received = run.iter().filter_map(|scene| scene.received.as_ref());
        let votes = received.filter(|reply| {
            reply.to() == candidate
                && reply.epoch() == term(now, candidate)
                && reply.field("vote_granted") == granted
        });
        running(now).is_subset(&votes.map(|reply| reply.from()).chain([candidate]).collect())
    };
    let awaits_vote = |candidate: NodeId| {
        now.facts
            .messages
            .iter()
            .any(|flight| flight.message.to() == candidate && flight.field("vote_granted") == granted)
    };

    let candidates = || running(now).into_iter().filter(|node| has_role(now, *node, "candidate"));
    let has_leader = now.nodes().any(|node| now.leads(node));
    running(now).len() >= 2
        && !has_leader
        && candidates().any(has_all_votes)
        && !candidates().any(awaits_vote)
}

fn n1_wins_this_election(now: &Scene, run: &[Scene]) -> bool {
    // A node that has not heard of the election can still join it.
    now.leads(node(1)) && now.nodes().all(|other| term(now, other) <= term(&run[0], node(1)))
}

fn n5_steps_down_before_a_heartbeat(now: &Scene, run: &[Scene]) -> bool {
    let has_led_until_now = run[..run.len() - 1].iter().all(|scene| scene.leads(node(5)));
    let is_from_no_leader =
        now.received.as_ref().is_some_and(|message| message.kind().script_name != "append");
    has_led_until_now && !now.leads(node(5)) && is_from_no_leader
}

fn one_copy_survives(now: &Scene, run: &[Scene]) -> bool {
    // A restart takes a kill back.
    let has_killed_two = now.running_of(5) == 3 && run.iter().all(|scene| scene.running_of(5) >= 3);
    now.writes[0].confirmed_at.is_some() && has_killed_two && running_copies(now, run) == 1
}

fn deposit_reaches_another_log(now: &Scene, run: &[Scene]) -> bool {
    running_copies(now, run) >= 2 && !now.is_up(1) && now.running_of(5) == 4
}

fn nobody_would_vote_for_n2(now: &Scene, run: &[Scene]) -> bool {
    let recency = |number| now.log(node(number)).pop().map(|(index, entry)| (entry.term, index));
    let protects = |number| now.log(node(number)).contains(&deposit(run)) && recency(number) > recency(2);
    stays_down(2, run) && protects(1) && protects(3)
}

fn deposit_is_endangered(now: &Scene, run: &[Scene]) -> bool {
    let is_copied = |scene: &Scene| [1, 3].iter().all(|number| scene.log(node(*number)) == [deposit(run)]);
    let was_copied_first = run.iter().find(|scene| scene.is_up(2)).is_some_and(is_copied);
    let n2_leads = now.leads(node(2)) && term(now, node(2)) >= term(now, node(1));
    was_copied_first && is_copied(now) && n2_leads && now.log(node(2)) == run[0].log(node(2))
}

fn n5_proposes_kiki(now: &Scene, _: &[Scene]) -> bool {
    now.sent("propose").iter().any(|sent| sent.from == node(5) && sent.value == "Kiki")
}

fn doubling_is_chosen_first(now: &Scene, _: &[Scene]) -> bool {
    let Datum::Slots(known) = field(now, node(1), "decided") else { return false };
    let is_known = known.iter().any(|(slot, _)| *slot == 3);
    is_known && now.chosen_in(Some(3)).contains("balance*=2") && now.chosen_in(Some(2)).is_empty()
}
