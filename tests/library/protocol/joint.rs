//! Joint consensus: random runs, a fault at every point of a change, and exhaustive searches.

use crate::common::random::Rng;
use crate::common::tier::{FULL, by_tier, sample};
use std::collections::BTreeSet;
use std::sync::Arc;
use synod::catalog::{Setup, protocol};
use synod::expr::CompiledExpr;
use synod::model::{Datum, NodeFacts};
use synod::search::{self, Search, SearchEnd};
use synod::session::Session;
use synod::sim::Step;

const EXTENSIONS: [&str; 8] = [
    "",
    "option=prevote=on",
    "option=check_quorum=on",
    "option=lease=on",
    "option=leader_noop=on option=batch=1",
    "option=witnesses=1",
    "option=prevote=on option=check_quorum=on option=lease=on",
    "option=serials=on",
];

/// Five nodes, of which n1 leads the first three and has committed an entry.
fn cluster(settings: &str) -> Session {
    let mut session = Session::new(Setup::new(protocol("raft").unwrap())).unwrap();
    let cluster = format!("cluster raft nodes=5 option=members=3 option=joint=on {settings}");
    run(&mut session, &[&cluster, "fire n1 election", "settle", "request n1 x=0", "settle"]);
    session
}

fn run(session: &mut Session, commands: &[&str]) {
    for command in commands {
        session.read(command, &mut |_| {}).unwrap_or_else(|stop| panic!("`{command}`: {stop:?}"));
    }
}

/// Runs a command, unless it is impossible in this state.
fn attempt(session: &mut Session, command: &str) {
    session.read(command, &mut |_| {}).ok();
}

fn holds(session: &Session, condition: &str) -> bool {
    let facts = session.facts();
    CompiledExpr::new(condition, facts.profile, facts.config.nodes).unwrap().holds(&facts).unwrap()
}

fn is_joint(node: &NodeFacts) -> bool {
    node.field("joint") != Some(Datum::Nothing)
}

/// A list of one to five voters, sometimes with a learner. It includes a node that is never a witness.
fn random_members(random: &mut Rng) -> String {
    let (first, learner) = (1 + random.below(4), 1 + random.below(15));
    let names = (1..=5).filter_map(|node| match random.below(5) {
        chance if chance < 2 || node == first => Some(format!("n{node}")),
        _ => (node == learner).then(|| format!("n{node}:learner")),
    });
    names.collect::<Vec<_>>().join(",")
}

/// Leases rely on clocks, so with `is_timed` no timer fires early.
fn random_command(session: &Session, number: usize, is_timed: bool, random: &mut Rng) -> String {
    let facts = session.facts();
    let (node, other) = (1 + random.below(5), 1 + random.below(5));
    let leaders: Vec<_> = facts.leaders().map(|leader| usize::from(leader.id.number())).collect();
    let leader = random.pick(&leaders).unwrap_or(node);
    let message = random.pick(&facts.messages).map_or(String::new(), |it| it.message.id().to_string());
    match random.below(40) {
        0..8 => format!("deliver {message}"),
        8..13 => format!("step {}", 1 + random.below(8)),
        13..16 => "settle".into(),
        16..20 if is_timed => format!("run {}ms", 1 + random.below(150)),
        16..20 => format!("fire n{node} election"),
        20..24 => format!("request n{leader} members={}", random_members(random)),
        24..26 => format!("request n{leader} x={number}"),
        26 | 27 => format!("read n{leader} x {}", if is_timed { "lease" } else { "index" }),
        28 => format!("crash n{}", if number.is_multiple_of(2) { leader } else { node }),
        29..32 => facts.down().iter().next().map_or(String::new(), |node| format!("restart {node}")),
        32 | 33 => {
            let sides = 1 + random.below(30);
            let side = |bit| {
                (1..=5).filter(move |node| sides >> (node - 1) & 1 == bit).map(|node| format!("n{node}"))
            };
            format!(
                "cut {} | {}",
                side(0).collect::<Vec<_>>().join(","),
                side(1).collect::<Vec<_>>().join(",")
            )
        }
        34 => "heal".into(),
        35 => format!("{} {message}", ["drop", "duplicate"][number % 2]),
        36 => format!("transfer n{leader}>n{other}"),
        _ => format!("compact n{}", if number.is_multiple_of(2) { leader } else { node }),
    }
}

/// At full size, this finds lost entries if a joint configuration ignores its old majority.
#[test]
fn random_runs_with_faults_during_joint_changes_violate_no_guarantee() {
    let mut seen = BTreeSet::new();
    for seed in 0..by_tier(4, 1_500) {
        let extensions = EXTENSIONS[seed as usize % EXTENSIONS.len()];
        let (mut session, mut random) = (cluster(&format!("seed={seed} {extensions}")), Rng(seed));
        for number in 0..120 {
            let command = random_command(&session, number, extensions.contains("lease"), &mut random);
            let mut record = |step: &Arc<Step>| {
                let rules = step.reasons.iter().map(|reason| reason.rule.name);
                seen.extend(
                    rules
                        .filter(|_| step.before_and_after.as_ref().is_some_and(|(_, after)| is_joint(after))),
                );
            };
            session.read(&command, &mut record).ok();
        }
        let violations = session.facts().safety.violations;
        assert!(violations.is_empty(), "seed {seed}: {violations:?}\n{}", session.script());
        assert!(holds(&session, "linearizable != false"), "seed {seed}:\n{}", session.script());
    }
    let common = ["enter-joint", "election-timeout", "restart", "compact"];
    let rare = [
        "majority-of-votes",
        "load",
        "take-snapshot",
        "called",
        "quorum-silent",
        "enough-would-vote",
        "read-after-round",
        "read-by-lease",
    ];
    for rule in common.iter().chain(rare.iter().filter(|_| FULL)) {
        assert!(seen.contains(rule), "no node followed {rule} in a joint configuration");
    }
}

#[test]
fn a_change_is_completed_or_cancelled_after_a_fault_at_any_point() {
    let compact = "compact n1;compact n2;compact n3;compact n4;compact n5";
    let restart =
        "crash n1;crash n2;crash n3;crash n4;crash n5;restart n1;restart n2;restart n3;restart n4;restart n5";
    let faults = [
        "crash n1",
        "crash n3",
        "cut n1 | n2,n3,n4,n5",
        "transfer n1>n2",
        restart,
        &format!("{compact};{restart}"),
    ];
    let cases = (0..24)
        .flat_map(|point| faults.iter().flat_map(move |fault| EXTENSIONS.map(|it| (point, *fault, it))));
    for (point, fault, extensions) in sample(cases, 577) {
        let mut session = cluster(extensions);
        run(&mut session, &["members n3,n4,n5"]);
        (0..point).for_each(|_| attempt(&mut session, "step"));
        let is_committed = holds(&session, "'leave-joint' in rules");
        fault.split(';').for_each(|command| attempt(&mut session, command));
        run(&mut session, &["run 600ms"]);
        ["heal", "restart n1", "restart n3", "run 1500ms"].iter().for_each(|it| attempt(&mut session, it));

        let context = format!("{fault} after {point} steps with `{extensions}`");
        let facts = session.facts();
        let leader = facts.newest_leader().unwrap_or_else(|| panic!("no leader: {context}"));
        let members = leader.field("members").unwrap().to_string();
        assert!(members == "n3, n4, n5" || members == "n1, n2, n3" && !is_committed, "{members}: {context}");
        assert!(members.contains(&leader.id.to_string()), "{context}");
        run(&mut session, &["request leader x=1", "run 100ms"]);
        assert!(holds(&session, "(clients|last).state == 'told' and violated|length == 0"), "{context}");
    }
}

/// Searches from a state with one timeout for each node. Returns whether the condition can be reached.
fn is_reachable(from: &Session, condition: &str) -> bool {
    let mut bounds = search::default_bounds(from.setup().profile());
    for (name, value) in [("timeouts", "1"), ("max-term", "2"), ("requests", "0"), ("heartbeats", "0")] {
        search::set_bound(&mut bounds, name, value).unwrap();
    }
    let mut search = Search::new(from.cluster(), condition, &bounds, 1).unwrap();
    let end = search.advance(u64::MAX).unwrap().end;
    assert!(search.found_events().is_some() || end == Some(SearchEnd::Exhausted), "{end:?}");
    search.found_events().is_some()
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn heavy_the_search_finds_a_violation_only_if_the_joint_configuration_is_skipped() {
    for (settings, is_unsafe) in [("", false), ("break=direct-reconfig", true)] {
        let mut session = cluster(settings);
        run(&mut session, &["cut n1,n4,n5 | n2,n3", "members n1,n4,n5"]);
        assert_eq!(is_reachable(&session, "violated|length > 0"), is_unsafe);
    }
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn heavy_the_search_completes_a_change_only_with_both_majorities() {
    let partitioned = |cut: &str| {
        let mut session = cluster("");
        run(&mut session, &[cut, "members n3,n4,n5"]);
        session
    };
    assert!(is_reachable(&partitioned("cut n1,n3,n4 | n2,n5"), "'leader-removed' in rules"));
    for cut in ["cut n1,n4,n5 | n2,n3", "cut n1,n2,n3 | n4,n5"] {
        assert!(!is_reachable(&partitioned(cut), "committed|length > 1"), "{cut}");
    }
}
