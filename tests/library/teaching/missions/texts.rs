//! What the text of each goal asks of a run.

use super::scene::{Scene, Write};
use synod::model::{Ballot, Entry, Event};

/// Whether a goal is fulfilled now. `since` has the states from the previous goal up to now.
pub type Goal = fn(now: &Scene, since: &[Scene]) -> bool;

/// The goals of a mission, for each ending that it asks for.
pub type Endings = Vec<Vec<Goal>>;

pub fn of_course(mission: &str) -> Endings {
    match mission {
        "stop-writes" => vec![stop_writes()],
        "both-sides" => vec![both_sides()],
        "lose-a-write" => vec![lose_a_write()],
        "mid-write" => mid_write(),
        "one-down" => vec![one_down()],
        "half-accepted" => half_accepted(),
        "two-names" => vec![two_names()],
        "duel" => vec![duel()],
        _ => panic!("{mission} has no check"),
    }
}

/// Whether the text asks for two endings without saying which comes first.
pub fn has_any_order(mission: &str) -> bool {
    ["half-accepted", "mid-write"].contains(&mission)
}

/// The missions of version 0.7 are held only to their own texts, where those differ.
pub fn of_release(mission: &str) -> Endings {
    let mut endings = of_course(mission);
    let goals = &mut endings[0];
    match mission {
        "stop-writes" => {
            goals[2] = |now, _| now.running_of(5) < 3 && matches!(now.event, Some(Event::Request(..)));
            goals[3] = |now, _| {
                now.running_of(5) == 3
                    && now.confirmed().any(|write| write.confirmed_at == Some(now.facts.step))
            };
        }
        "both-sides" => {
            goals[2] = |now, _| {
                let is_split = now.nodes().any(|node| now.is_isolated(node));
                is_split
                    && now.confirmed().any(|write| {
                        write.confirmed_at == Some(now.facts.step) && !now.is_isolated(write.node)
                    })
            }
        }
        "one-down" => {
            goals[0] = |now, _| now.running_of(3) == 2;
            goals[1] = |now, since| {
                now.running_of(3) == 2
                    && now.sent("propose").iter().any(|sent| sent.step > since[0].facts.step)
            };
            goals[2] = |now, _| !now.chosen().is_empty();
            goals.push(|now, _| now.informed.len() >= 2);
        }
        "half-accepted" => {
            goals[0] = |now, _| !now.is_up(1) && now.acceptors_of("Momo").len() == 1;
            goals[1] =
                |now, _| now.wishes.len() > 1 && now.chosen().contains("Momo") && !now.informed.is_empty();
        }
        "two-names" => {
            goals[0] = |now, _| !now.chosen().is_empty();
            goals[1] = |_, since| since.iter().all(|scene| scene.informed.is_empty());
            goals[2] = |now, _| {
                now.chosen().len() > 1 && now.sent("decide").iter().all(|sent| sent.from.number() != 1)
            };
        }
        _ => {}
    }
    endings
}

fn stop_writes() -> Vec<Goal> {
    vec![
        |now, _| !now.elections.is_empty(),
        |now, _| now.confirmed().count() > 0,
        |now, _| now.running_of(5) < 3 && now.new_write().is_some(),
        |now, since| now.confirmed().any(|write| write.sent_at >= since[0].facts.step),
    ]
}

fn both_sides() -> Vec<Goal> {
    vec![
        |now, _| now.nodes().any(|node| now.leads(node) && now.is_isolated(node)),
        |now, _| now.new_write().is_some_and(|write| now.is_isolated(write.node)),
        |now, since| {
            let first = since[0].new_write().unwrap();
            let is_confirmed = now.confirmed().any(|write| write.entry.term > first.entry.term);
            is_confirmed && since.iter().all(|scene| scene.is_isolated(first.node))
        },
        |now, _| {
            let logs: Vec<_> = now.nodes().map(|node| now.log(node)).collect();
            now.facts.cut_links.iter().all(|cut| cut.is_empty()) && logs.iter().all(|log| *log == logs[0])
        },
    ]
}

fn lacks(log: &[(u64, Entry)], write: &Write) -> bool {
    !log.contains(&(write.index, write.entry.clone()))
}

fn is_replaced(write: &Write, now: &Scene) -> bool {
    now.applied.iter().any(|(index, entry)| *index == write.index && *entry != write.entry)
}

fn lose_a_write() -> Vec<Goal> {
    vec![
        |now, _| now.confirmed().any(|write| now.nodes().any(|node| lacks(&now.log(node), write))),
        |now, _| {
            now.confirmed().any(|write| {
                now.elections.iter().any(|(term, log)| *term > write.entry.term && lacks(log, write))
            })
        },
        |now, _| now.confirmed().any(|write| is_replaced(write, now)),
    ]
}

fn mid_write() -> Endings {
    vec![
        vec![|now, _| !now.is_up(1) && now.writes[0].confirmed_at.is_none(), |now, _| {
            let deposit = &now.writes[0];
            !is_replaced(deposit, now) && now.confirmed().any(|write| write.entry.term > deposit.entry.term)
        }],
        vec![|now, _| is_replaced(&now.writes[0], now)],
    ]
}

fn one_down() -> Vec<Goal> {
    vec![
        |now, _| now.running_of(3) < 3 && now.chosen().is_empty(),
        |now, _| !now.sent("propose").is_empty(),
        |_, since| {
            let choice = since.iter().find(|scene| !scene.chosen().is_empty());
            choice.is_some_and(|scene| scene.running_of(3) < 3)
        },
    ]
}

/// Whether the latest proposal is one in which n5 gives up its own name for Momo.
fn n5_adopts_momo(scene: &Scene) -> bool {
    let Some(propose) = scene.sent("propose").pop() else { return false };
    let (_, default_command) = scene.wishes.iter().rfind(|(node, _)| *node == propose.from).unwrap();
    propose.from.number() == 5 && propose.value == "Momo" && default_command != "Momo"
}

fn half_accepted() -> Endings {
    vec![
        vec![|now, _| !now.is_up(4) && now.acceptors_of("Momo").len() == 1, |now, since| {
            now.chosen().contains("Momo")
                && since.iter().any(|scene| n5_adopts_momo(scene) && scene.chosen().is_empty())
        }],
        vec![|now, _| now.acceptors_of("Momo").len() == 1 && !now.chosen().is_empty()],
    ]
}

fn two_names() -> Vec<Goal> {
    vec![
        |now, _| !now.chosen().is_empty(),
        |now, _| {
            let mut proposals =
                now.facts.messages.iter().filter(|flight| flight.message.kind().script_name == "propose");
            proposals
                .any(|flight| !now.chosen().contains(flight.field("value").unwrap().to_string().as_str()))
        },
        |now, _| now.chosen().len() > 1,
    ]
}

fn rival_promises(scene: &Scene) -> Vec<Ballot> {
    scene.promises().into_iter().filter(|ballot| ballot.proposer.number() != 1).collect()
}

fn duel() -> Vec<Goal> {
    vec![
        |now, _| now.chosen().is_empty() && rival_promises(now).len() >= 2,
        |now, since| {
            let rival = rival_promises(&since[0]).into_iter().max().unwrap();
            let won_back =
                now.promises().into_iter().filter(|ballot| ballot.proposer.number() == 1 && *ballot > rival);
            now.chosen().is_empty() && won_back.count() >= 2
        },
        |now, _| !now.informed.is_empty(),
    ]
}
