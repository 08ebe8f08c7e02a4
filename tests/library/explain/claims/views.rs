//! Checks the views of `show` and the sentences about each step: no node's state passes for the cluster's, all views
//! agree on the time, and prose has none of the signs of a table.

use super::past::get;
use super::runs::Run;
use synod::i18n::Language;
use synod::model::{Activity, Datum, NodeSet};
use synod::session::describe;
use synod::sim::script::LocatedText;

/// The kind of a check, what was printed, and whether it is true.
type Checked = (&'static str, String, bool);

/// Whether a sentence is free of a table's sign for nothing, of raw fields, and of the labels of log cells.
pub fn is_prose(sentence: &str) -> bool {
    let has_entry = sentence.split(' ').any(|word| {
        word.split_once(':').is_some_and(|(head, rest)| {
            head.trim_start_matches('(').starts_with(char::is_numeric) && !rest.is_empty()
        })
    });
    let signs = [
        " – ",
        " –.",
        " –,",
        "[–",
        "(–",
        " –)",
        ",–",
        ", ,",
        "phase=",
        "members=",
        "+n1",
        "n1 n2",
        ": ,",
        "x?",
        "in step 0",
        "balance-=",
        "balance+=",
    ];
    !has_entry && signs.iter().all(|sign| !sentence.contains(sign))
}

fn show(run: &Run, view: &str) -> String {
    run.session.show(Some(&LocatedText { text: view.into(), column: 1 }), Language::En.catalog()).unwrap()
}

pub fn check(run: &Run) -> Vec<Checked> {
    let mut all = steps(run);
    all.extend(cluster(run));
    all.extend([leaders(run)]);
    all.extend(ends_of_leaderships(run));
    for view in ["clients", "guarantees", "leaders", "why"] {
        all.extend(show(run, view).lines().map(|line| ("prose", line.into(), is_prose(line))));
    }
    match run.now().profile.name {
        "raft" => all.push(members(run)),
        "two-phase-commit" => all.extend(transactions(run)),
        _ => {}
    }
    all
}

/// Each step's sentences are prose, and name only voters as a majority.
fn steps(run: &Run) -> Vec<Checked> {
    let mut all = Vec::new();
    for step in &run.steps {
        let line = describe::line(0, step, run.now().profile, Language::En.catalog());
        all.push((
            step.reasons.last().map_or("prose", |reason| reason.rule.name),
            line.clone(),
            is_prose(&line),
        ));
        if step.event.to_string().starts_with("restart") && line.contains("its promise for") {
            let promised =
                step.before_and_after.as_ref().and_then(|(_, after)| after.field("promised")).unwrap();
            all.push((
                "a restart",
                line.clone(),
                line.contains(&format!("its promise for ballot {promised}")),
            ));
        }
        let Some((before, after)) = &step.before_and_after else { continue };
        let voters = |nodes: NodeSet| {
            [before, after].iter().any(|it| match it.field("members") {
                Some(Datum::Nodes(members)) => nodes.intersection(members) == nodes,
                _ => true,
            })
        };
        for reason in step.reasons.iter().filter(|reason| reason.bug.is_none()) {
            let text = Language::En.catalog().reason(run.now().profile.name, reason);
            for name in ["answered", "votes", "holders"] {
                if let Datum::Nodes(nodes) = reason.argument(name)
                    && text.contains("majority")
                    && run.now().injected_bugs.is_empty()
                {
                    all.push(("a majority of voters", text.clone(), voters(nodes)));
                }
            }
        }
    }
    all
}

/// The number that follows a text.
fn number_after(text: &str, start: &str) -> Option<u64> {
    text.split_once(start)?.1.split(' ').next()?.parse().ok()
}

/// The summary counts from the current time, and a crashed node shows no volatile state.
fn cluster(run: &Run) -> Vec<Checked> {
    let (text, facts, now) = (show(run, "cluster"), run.now(), run.session.now());
    let mut all = Vec::new();
    if let Some((_, next)) = text.split_once("next timeout: ") {
        let timers = &facts.nodes.iter().find(|node| next.starts_with(&node.id.to_string())).unwrap().timers;
        let left = number_after(next, " in ");
        all.push((
            "the clock",
            text.clone(),
            timers.iter().any(|(_, due)| Some(due.saturating_sub(now)) == left),
        ));
    }
    if let Some(time) = number_after(text.lines().next().unwrap(), " for ") {
        let last = run.states.iter().rposition(|facts| facts.leaders().next().is_some()).unwrap();
        all.push(("the clock", text.clone(), run.states[last + 1].time + time == now));
    }
    for node in &facts.nodes {
        all.push((
            "a paused node",
            text.clone(),
            text.contains(&format!("{} PAUSED", node.id)) == node.paused,
        ));
    }
    for node in facts.nodes.iter().filter(|node| !node.up) {
        let line = text.lines().find(|line| line.starts_with(&format!("{} DOWN", node.id))).unwrap();
        let mut volatile = facts.profile.fact_fields().filter(|field| !field.is_on_disk());
        let is_blank =
            |name: &str| line.split_once(&format!("  {name} ")).is_none_or(|(_, rest)| rest.starts_with('–'));
        all.push(("a crashed node", line.into(), volatile.all(|field| is_blank(field.name))));
    }
    all
}

/// Every node that leads is listed as leading, and no other.
fn leaders(run: &Run) -> Checked {
    let (text, facts) = (show(run, "leaders"), run.now());
    let has_leaders = ["raft", "multi-paxos", "passive"].contains(&facts.profile.name);
    let is_right = |node: &synod::model::NodeFacts| {
        let is_listed = text
            .lines()
            .any(|line| line.starts_with(&format!("{} has ", node.id)) && line.contains(" since "));
        is_listed == (has_leaders && node.status.activity == Activity::Leading)
    };
    let holds = text.contains("no long-lived leader") != has_leaders && facts.nodes.iter().all(is_right);
    ("show leaders", text, holds)
}

/// A node led from the first step that is named until the second, which ended its leadership in the way that is named.
fn ends_of_leaderships(run: &Run) -> Vec<Checked> {
    let step_after = |line: &str, start: &str| {
        let digits: String = line.split_once(start)?.1.chars().take_while(char::is_ascii_digit).collect();
        digits.parse::<u64>().ok()
    };
    let holds = |line: &str| {
        let first = step_after(line, "from step ").unwrap_or(0);
        let last = run.step(step_after(line, " in step ")?)?;
        let (before, after) = last.before_and_after.as_ref()?;
        let led = |step: u64| run.states[step as usize].node(before.id).unwrap().status == before.status;
        Some(
            line.starts_with(&format!("{} ", before.id))
                && before.status.activity == Activity::Leading
                && (first..last.number).all(led)
                && (first == 0 || !led(first - 1))
                && !led(last.number)
                && line.contains("until it crashed") != after.up,
        )
    };
    let text = show(run, "leaders");
    let ended = text.lines().filter(|line| line.contains(" until it "));
    ended.map(|line| ("the end of a leadership", line.into(), holds(line) == Some(true))).collect()
}

/// The members are those of the last committed configuration, and a node with a later one is said to have it uncommitted.
fn members(run: &Run) -> Checked {
    let (text, facts) = (show(run, "members"), run.now());
    let committed = &super::committed::committed_log(&run.states);
    let last_change = |log: &synod::model::Log| {
        log.last_index_where(|it| it.command.as_ref().is_some_and(|it| it.as_str().starts_with("members=")))
    };
    let expected = match committed.entry(last_change(committed)).and_then(|entry| entry.command.clone()) {
        Some(list) => {
            let names =
                list.as_str()["members=".len()..].split([',', '+']).filter_map(|name| name.parse().ok());
            Datum::Nodes(names.collect())
        }
        None => get(&run.states[0], facts.nodes[0].id, "members"),
    };
    let is_marked = |node: &synod::model::NodeFacts| {
        let log = node.log().unwrap();
        let is_ahead = last_change(&log) > committed.common_prefix_len(&log)
            && node.field("members") != Some(expected.clone());
        let says = |line: &str| {
            line.split_once(" a change that is not committed")
                .is_some_and(|(names, _)| names.contains(&node.id.to_string()))
        };
        !is_ahead || text.lines().any(says)
    };
    let holds = text.starts_with(&format!("Members: {expected}.")) && facts.nodes.iter().all(is_marked);
    ("show members", text, holds || !facts.safety.violations.is_empty())
}

/// A transaction counts as applied, or as free of locks, only if no participant is in doubt.
fn transactions(run: &Run) -> Vec<Checked> {
    let facts = run.now();
    let check = |outcome: synod::model::PossibleOutcome| {
        let value = |name| outcome.arguments.iter().find(|(known, _)| *known == name).unwrap().1.clone();
        let those = |state: &str| {
            let wanted = format!("{}:{state}", value("transaction"));
            let has = |node: &_| {
                get(facts, *node, "transactions").items().unwrap().iter().any(|it| it.to_string() == wanted)
            };
            facts.config.node_ids().filter(has).collect::<NodeSet>()
        };
        let (status, first) = (value("kind").to_string(), facts.nodes[0].id);
        let holds = match &status["outlook.".len()..] {
            "applied-everywhere" => those("commit").len() == 3 && those("yes").is_empty(),
            "not-applied" => those("commit").contains(first) && those("commit").len() < 3,
            "undecided" => those("open").contains(first),
            name => {
                let is_split = !those("commit").is_empty();
                !those("commit").contains(first)
                    && !those("open").contains(first)
                    && name.starts_with("commit-lost") == is_split
                    && (is_split || name.starts_with("down") == facts.down().contains(first))
                    && name.ends_with("in-doubt") != those("yes").is_empty()
                    && value("names") == those("yes").into()
            }
        };
        ("the outcome of a transaction", status, holds)
    };
    (facts.profile.liveness.possible_outcomes)(facts).into_iter().map(check).collect()
}
