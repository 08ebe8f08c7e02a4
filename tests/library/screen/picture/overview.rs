//! Compares the round tracker and the node table with the facts at every step of seeded random runs.

use crate::common::random::Rng;
use crate::common::tier::by_tier;
use crate::screen::harness::{app, screen, session};
use synod::catalog::PROTOCOLS;
use synod::diagram::overview;
use synod::i18n::Language;
use synod::model::overview::{Overview, RoundState, TrackedRound};
use synod::model::{
    Activity, Ballot, Datum, Event, Facts, NodeFacts, NodeNames, NodeSet, UiText, VoteStatus, labels,
};
use synod::protocol::paxos::paxos_record;
use synod::sim::script::ScriptCommand;

pub fn argument(text: &UiText, name: &str) -> Datum {
    text.arguments.iter().find(|(known, _)| *known == name).map_or(Datum::Nothing, |(_, value)| value.clone())
}

fn count(round: &TrackedRound) -> Option<(&'static str, usize, usize)> {
    round
        .quorum_progress
        .as_ref()
        .map(|count| (count.text_key, count.quorums[0].agreed, count.quorums[0].needed))
}

/// Every column that is named after a fact shows that fact, and every tile shows its log entry.
fn check_table(overview: &Overview, facts: &Facts) {
    let (table, catalog) = (&overview.table, Language::En.catalog());
    for (index, node) in facts.nodes.iter().enumerate() {
        assert_eq!((table.rows[index].id, table.rows[index].up), (node.id, node.up));
        for column in table.columns.iter().filter(|it| {
            ["term", "vote", "commit", "promise", "decided", "view", "number", "applied", "balance"]
                .contains(&it.id)
        }) {
            let field = facts.profile.fields.iter().find(|field| field.why_name == column.id).unwrap();
            let value = if node.up || field.is_on_disk() { node.read(field.whole()) } else { Datum::Nothing };
            assert_eq!(catalog.format(&column.cells[index].text), value.to_string(), "{}", column.id);
        }
        let Some(log) = node.log() else { continue };
        for column in &table.grid.columns {
            let (tile, entry) = (&column.tiles[index], log.entry(column.position).filter(|it| !it.is_hole()));
            assert_eq!(tile.is_some(), entry.is_some());
            let Some((tile, entry)) = tile.as_ref().zip(entry) else { continue };
            let committed = facts.profile.commit_field.is_some() && node.knows_committed(column.position);
            assert_eq!(tile.committed, committed);
            // A decided slot shows the decision, which may differ from what the node once accepted.
            if let Some(command) =
                entry.command_text().filter(|it| *it != "–" && (!committed || entry.request_number == 0))
            {
                assert_eq!(catalog.format(&tile.text), labels::short_command(command, NodeNames::STANDARD));
            }
        }
    }
}

/// The number of nodes that the protocol's own poll counts as having agreed, and the quorum.
fn polled(node: &NodeFacts, facts: &Facts) -> (usize, usize) {
    let poll = (facts.profile.vote_collection)(node, facts).unwrap();
    (poll.votes.iter().filter(|answer| **answer == VoteStatus::Yes).count(), poll.needed)
}

fn check_round(round: &TrackedRound, facts: &Facts) {
    let Some(node) = round.owner.and_then(|node| facts.node(node)) else { return };
    let index = if let Datum::Number(index) = argument(&round.title, "index") { index } else { 0 };
    let those = |is: &dyn Fn(&NodeFacts) -> bool| facts.nodes.iter().filter(|node| is(node)).count();
    let knows = |node: &NodeFacts| {
        if index > 0 { node.knows_committed(index) } else { node.status.activity == Activity::Decided }
    };
    let Some((key, have, needed)) = count(round) else {
        if round.state == RoundState::Done && facts.profile.commit_field.is_some() {
            assert!(if index > 0 {
                node.knows_committed(index)
            } else {
                node.status.activity == Activity::Leading
            });
        }
        return;
    };
    assert!(have < needed, "a phase ends with its quorum: {round:?}");
    // The protocol's poll is about only one of the open transactions.
    let is_vetoed = key == "tracker.count-beaten" && facts.profile.name == "two-phase-commit";
    let key = if is_vetoed { "tracker.count-yes" } else { key };
    match (key, argument(&round.title, "ballot")) {
        ("tracker.count-votes" | "tracker.count-beaten" | "tracker.count-promises", _) => {
            assert_eq!((have, needed), polled(node, facts), "{round:?}")
        }
        ("tracker.count-copies", _) => {
            let Some(Datum::PerNode(matched)) = node.field("match_index") else { panic!("no matchIndex") };
            assert_eq!(have, those(&|other| other.id == node.id || matched.get(other.id) >= index));
            assert!(!node.knows_committed(index) && needed == facts.config.quorum());
        }
        ("tracker.count-accepted", Datum::Ballot(ballot)) => {
            let voters = paxos_record(&facts.safety).accepted.get(Ballot::to_key(ballot));
            assert_eq!(have, voters.map_or(0, |all| all[0].1.len()));
        }
        ("tracker.count-accepted", _) => {
            assert!(have >= polled(node, facts).0 && !node.knows_committed(index))
        }
        ("tracker.count-know", _) => assert_eq!(have, those(&knows)),
        ("tracker.count-acks", _) => {
            let has_write = |it: &NodeFacts| {
                it.id != node.id
                    && (it.epoch > node.epoch
                        || it
                            .field("number")
                            .is_some_and(|it| matches!(it, Datum::Number(last) if last >= index)))
            };
            assert!(have <= those(&has_write) && needed + 1 == polled(node, facts).1);
        }
        ("tracker.count-yes" | "tracker.count-finished", _) => {
            let in_doubt = those(&|it| {
                let states = it.field("transactions").unwrap().items().unwrap();
                states.iter().any(|state| state.to_string() == format!("{index}:yes"))
            });
            assert!(if key.ends_with("yes") { have <= in_doubt } else { have + in_doubt <= needed });
        }
        ("tracker.count-nodes", _) => {
            let value = argument(&round.title, "value").to_string();
            let has = |it: &NodeFacts| {
                it.log().unwrap().entries().iter().any(|(_, entry)| entry.to_string() == value)
            };
            assert_eq!(have, those(&has));
        }
        other => panic!("unchecked count {other:?}"),
    }
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn tracker_and_table_agree_with_the_facts() {
    for (entry, seed) in
        PROTOCOLS.iter().flat_map(|entry| (1..=by_tier(2, 40)).map(move |seed: u64| (entry, seed)))
    {
        let name = entry.profile.name;
        let mut run = session(name, &[], &[&format!("cluster {name} nodes={} seed={seed}", 3 + seed % 3)]);
        let (mut rng, mut counts) = (Rng(seed), 0);
        for _ in 0..120 {
            let (before, enabled) = (run.facts(), run.cluster().enabled_events());
            let node = before.newest_leader().unwrap_or(&before.nodes[rng.below(before.nodes.len())]).id;
            let request = Event::Request(
                node,
                (entry.profile.default_command)(before.clients.len() as usize + 1).as_str().into(),
            );
            let next = run.cluster().next_event().map(|(event, _)| event);
            let event = match rng.below(12) {
                0 => request,
                1 | 2 => enabled[rng.below(enabled.len())].clone(),
                _ => next.unwrap_or(request),
            };
            if run.apply(&event, &mut |_| {}).is_err() {
                continue;
            }
            let (history, facts) = (run.history(), run.facts());
            let overview =
                overview::after_step_from_facts(history, history.cursor(), Some(&before), &facts, None);
            check_table(&overview, &facts);
            overview.rounds.iter().for_each(|round| check_round(round, &facts));
            counts += overview.rounds.iter().filter_map(count).count();
            if name == "paxos" {
                let is_chosen = overview.table.grid.columns.iter().any(|it| it.chosen_value.is_some());
                assert_eq!(is_chosen, !paxos_record(&facts.safety).chosen.is_empty());
            }
        }
        assert!(counts > 0 || seed > 1, "{name}: no count was checked");

        // Stepping through the run gives the same trail as jumping. Both end with a step, so that their words are the
        // same.
        let steps = run.facts().step.min(by_tier(20, 120));
        let mut app = app(run, Language::En);
        let lab = app.screens.lab_mut().unwrap();
        lab.run_command(ScriptCommand::Back(1));
        lab.run_command(ScriptCommand::Forward(1));
        let after_jump = lab.run.cache().trail.rows.clone();
        lab.run_command(ScriptCommand::Back(steps));
        for _ in 0..steps {
            lab.run_command(ScriptCommand::Forward(1));
        }
        assert_eq!(after_jump, lab.run.cache().trail.rows, "{name} {seed}");
    }
}

/// The voters of a Raft node according to its facts: one set, or the old and the new one.
pub fn voter_sets(node: &NodeFacts) -> Vec<NodeSet> {
    let sets = match node.field("joint").unwrap() {
        Datum::Record(parts) => parts.into_iter().take(2).map(|(_, voters)| voters).collect(),
        _ => vec![node.field("members").unwrap()],
    };
    sets.iter().map(|set| if let Datum::Nodes(voters) = set { *voters } else { panic!("{set}") }).collect()
}

/// Checks the config column and every count of a Raft cluster. Returns the number of counts that have two parts.
fn check_configurations(overview: &Overview, facts: &Facts) -> usize {
    let column = overview.table.columns.iter().find(|column| column.id == "members").unwrap();
    for (node, cell) in facts.nodes.iter().zip(&column.cells) {
        let names: Vec<String> =
            voter_sets(node).into_iter().map(|it| labels::short_value(&it.into(), &node.names)).collect();
        assert_eq!(Language::En.catalog().format(&cell.text), names.join(" + "));
    }
    let counts = overview.rounds.iter().filter_map(|round| Some((round, round.quorum_progress.as_ref()?)));
    for (round, count) in counts.clone() {
        let node = facts.node(round.owner.unwrap()).unwrap();
        let agreed =
            match (argument(&round.title, "index"), node.field("match_index"), node.field("votes_granted")) {
                (Datum::Number(index), Some(Datum::PerNode(matched)), _) => {
                    facts.config.node_ids().filter(|it| *it == node.id || matched.get(*it) >= index).collect()
                }
                (.., Some(Datum::Nodes(votes))) => votes,
                other => panic!("unchecked count {other:?}"),
            };
        let expected = voter_sets(node)
            .into_iter()
            .map(|voters| (agreed.intersection(voters).len(), voters.len() / 2 + 1));
        assert!(count.quorums.iter().map(|part| (part.agreed, part.needed)).eq(expected), "{round:?}");
        assert!(
            count.quorums.iter().any(|part| part.agreed < part.needed),
            "a phase ends with its quorum: {round:?}"
        );
    }
    counts.filter(|(_, count)| count.quorums.len() == 2).count()
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn tracker_and_table_follow_membership_changes() {
    let mut joint_counts = 0;
    for seed in 0..by_tier(4, 200) {
        let joint = ["on", "off"][seed as usize % 2];
        let cluster = format!("cluster raft nodes=5 seed={seed} option=members=3 option=joint={joint}");
        let (mut run, mut random) =
            (session("raft", &[], &[&cluster, "fire n1 election", "settle"]), Rng(seed));
        for number in 0..120 {
            let node = 1 + random.below(5);
            let command = match random.below(24) {
                0 => {
                    format!("members {}", random.pick(&["n3,n4,n5", "n1,n2,n3", "n2,n5,n1:learner"]).unwrap())
                }
                1 => format!("promote n{node}"),
                2 => format!("remove n{node}"),
                3 => format!("fire n{node} election"),
                4 => format!("request leader x={number}"),
                5 => format!("{} n{node}", ["crash", "restart", "restart"][number % 3]),
                _ => "step".into(),
            };
            if run.read(&command, &mut |_| {}).is_ok() {
                let facts = run.facts();
                joint_counts += check_configurations(&overview::of(&facts), &facts);
            }
        }
    }
    assert!(joint_counts > 0, "no count of a joint configuration was checked");
}

#[test]
fn the_status_line_does_not_deny_a_choice_that_a_given_state_may_hide() {
    let shown = |given| screen(&mut app(session("paxos", &[], &[given]), Language::En), (160, 45));
    let hidden = shown("given n1 1.1:red; n2 2.2:red; n3 promised=2.2");
    assert!(hidden.contains("no value known to be chosen") && !hidden.contains("chosen yet"), "{hidden}");
    assert!(shown("given n1 1.1:red").contains("no value chosen yet"));
}
