//! The runs that lead to given Raft logs. Every printed script is played again here, and checked against its comments.

use crate::common::random::Rng;
use crate::common::seeds::Seed;
use crate::common::sessions::{session, session_from_script};
use crate::common::tier::{Thin, by_tier};
use std::collections::BTreeSet;
use std::ops::RangeInclusive;
use synod::i18n::Language;
use synod::model::event::PartitionGroups;
use synod::model::{Event, Facts, NodeId, NodeSet};
use synod::protocol::raft::ELECTION;
use synod::protocol::raft::message::APPEND;
use synod::session::Session;
use synod::sim::Simulation;
use synod::sim::script::LocatedText;
use synod::util::text::join;

const FIGURE_7: &str = "n1 1,1,1,4,4,5,5,6,6,6; n2 1,1,1,4,4,5,5,6,6; n3 1,1,1,4; n4 1,1,1,4,4,5,5,6,6,6,6; \
    n5 1,1,1,4,4,5,5,6,6,6,7,7; n6 1,1,1,4,4,4,4; n7 1,1,1,2,2,2,3,3,3,3,3";
const UNDECIDED: &str =
    "synod found no contradiction, but also no run that leads to this state. Its search is limited.\n";

/// What the tests compare of a node.
#[derive(Clone, Debug, PartialEq)]
pub(super) struct Node {
    /// The term and the value of each entry.
    pub log: Vec<(u64, String)>,
    pub term: u64,
    pub vote: Option<NodeId>,
    pub is_leader: bool,
}

pub(super) fn nodes_of(facts: &Facts) -> Vec<Node> {
    let text = |node: &synod::model::NodeFacts, field| node.field(field).unwrap().to_string();
    let nodes = facts.nodes.iter().map(|node| {
        let entries = node.log().unwrap().entries().into_iter();
        Node {
            log: entries.map(|(_, entry)| (entry.term, entry.command.unwrap().to_string())).collect(),
            term: node.epoch,
            vote: text(node, "voted_for").parse().ok(),
            is_leader: text(node, "role") == "leader",
        }
    });
    nodes.collect()
}

pub(super) fn show(session: &Session, view: &str, language: Language) -> String {
    session.show(Some(&LocatedText { text: view.into(), column: 1 }), language.catalog()).unwrap()
}

fn answer(cluster: &str, given: &str) -> String {
    show(&session_from_script(&format!("cluster raft {cluster}\ngiven {given}")), "given", Language::En)
}

fn comments(script: &str) -> Vec<&str> {
    script.lines().filter_map(|line| line.strip_prefix("# ")).collect()
}

fn numbers_in(text: &str) -> Vec<u64> {
    text.split([' ', ',', '.', ':']).filter_map(|word| word.parse().ok()).collect()
}

fn names_in(text: &str) -> Vec<NodeId> {
    text.split([' ', ',', '.', ':']).filter_map(|word| word.parse().ok()).collect()
}

/// The clauses of a comment begin with these words, in the order in which their commands can come.
const CLAUSES: [&str; 7] =
    ["restarts", "loses the", "is elected", "starts an", "is cut off from", "appends", "copies"];

/// The clauses of a comment, each as its first words and the text after them.
fn clauses(actions: &str) -> Vec<(&'static str, &str)> {
    let starts = CLAUSES.iter().filter_map(|verb| Some((actions.find(&format!(" {verb}"))?, *verb)));
    let starts: Vec<(usize, &str)> = starts.collect();
    assert!(starts.is_sorted(), "{actions}");

    let ends = starts.iter().skip(1).map(|(start, _)| *start).chain([actions.len()]);
    starts
        .iter()
        .zip(ends)
        .map(|((start, verb), end)| (*verb, &actions[start + verb.len() + 1..end]))
        .collect()
}

/// The range that a text gives by its first and last number.
fn range_in(text: &str) -> RangeInclusive<u64> {
    let numbers = numbers_in(text);
    numbers[0]..=numbers[numbers.len() - 1]
}

/// The state around the commands of a comment.
struct Passage<'a> {
    commands: &'a [&'a str],
    before: Vec<Node>,
    after: Vec<Node>,
    /// The last `partition` or `heal` command so far.
    network: &'a str,
}

/// Checks a comment such as "Term 2: n1 appends entry 2, and copies its first 2 entries to n3." It must name every
/// restart, lost election and changed log, and the partition in which the logs change.
fn assert_comment_holds(comment: &str, passage: &Passage<'_>) {
    let Passage { commands, before, after, network } = passage;
    let (heading, actions) = comment.split_once(": ").unwrap();
    let term = numbers_in(heading)[0];
    let node = names_in(actions)[0];
    let (own_before, own) = (&before[node.index()], &after[node.index()]);
    assert_eq!((own.term, own.is_leader), (term, !actions.contains("does not win")), "{comment}");

    let mut logs: Vec<_> = before.iter().map(|node| node.log.clone()).collect();
    let mut timeouts = 0;
    let mut unreached = NodeSet::default();
    for (verb, text) in clauses(actions) {
        match verb {
            "restarts" => assert!(own_before.is_leader, "{comment}"),
            "loses the" => {
                assert_eq!(range_in(text), own_before.term + 1..=term - 1, "{comment}");
                timeouts += range_in(text).count();
            }
            "is elected" | "starts an" => {
                let voters: NodeSet = names_in(text).into_iter().chain([node]).collect();
                assert!(!own.is_leader || voters.len() > after.len() / 2, "{comment}");
                for voter in voters.iter().map(|voter| &after[voter.index()]) {
                    assert_eq!((voter.term, voter.vote), (term, Some(node)), "{comment}");
                }
                timeouts += 1;
            }
            "is cut off from" if text.contains("all other") => {
                unreached = NodeId::all(after.len() as u8).filter(|other| *other != node).collect();
            }
            "is cut off from" => unreached = names_in(text).into_iter().collect(),
            "appends" => {
                assert_eq!(
                    range_in(text),
                    own_before.log.len() as u64 + 1..=own.log.len() as u64,
                    "{comment}"
                );
                logs[node.index()].extend_from_slice(&own.log[own_before.log.len()..]);
            }
            _ => {
                for follower in names_in(text) {
                    let copied = &logs[node.index()][..numbers_in(text)[0] as usize];
                    assert_ne!(logs[follower.index()], copied, "{comment}");
                    logs[follower.index()] = copied.to_vec();
                }
            }
        }
    }

    assert!(logs.iter().eq(after.iter().map(|node| &node.log)), "{comment}");
    let count = |verb: &str| commands.iter().filter(|command| command.starts_with(verb)).count();
    assert_eq!(
        (count("timeout"), count("restart")),
        (timeouts, actions.matches("restarts").count()),
        "{comment}"
    );
    if timeouts == 0 && count("settle") > 0 {
        let other_group = network.split_once('|').map_or(Vec::new(), |(_, others)| names_in(others));
        assert_eq!(unreached, other_group.into_iter().collect(), "{comment}");
    }
}

/// Plays an English script, and checks that its comments are true and leave out no term. Returns the state at its end.
fn replay(script: &str) -> Vec<Node> {
    let mut passages =
        script.trim_start_matches("# ").split("\n# ").map(|passage| Vec::from_iter(passage.lines()));
    let mut session = session_from_script(passages.next().unwrap()[1]);
    let mut described = BTreeSet::new();
    let mut leaderless = BTreeSet::new();
    let mut network = "heal";

    for passage in passages {
        let (comment, commands) = passage.split_first().unwrap();
        let before = nodes_of(&session.facts());
        for command in commands {
            session.read(command, &mut |_| {}).unwrap();
        }
        let after = nodes_of(&session.facts());
        let is_network = |command: &&&str| command.starts_with("partition") || command.starts_with("heal");
        let mut until_last_step = commands.iter().rev().skip_while(is_network);
        let network_of_steps = until_last_step.find(is_network).map_or(network, |command| command);
        network = commands.iter().rfind(is_network).map_or(network, |command| command);

        if comment.contains("no leader") {
            assert!(commands.is_empty(), "{comment}");
            assert!(
                range_in(comment).all(|term| described.insert(term) && leaderless.insert(term)),
                "{comment}"
            );
        } else if comment.starts_with("Term") {
            assert!(!after.iter().any(|node| node.is_leader && leaderless.contains(&node.term)), "{comment}");
            assert_comment_holds(comment, &Passage { commands, before, after, network: network_of_steps });
            described.insert(numbers_in(comment)[0]);
        } else {
            assert!(commands.is_empty(), "{comment}");
        }
    }

    session.read("expect violated == []", &mut |_| {}).unwrap();
    let nodes = nodes_of(&session.facts());
    assert!(described.into_iter().eq(1..=nodes.iter().map(|node| node.term).max().unwrap()));
    nodes
}

/// Prints the input if a test fails.
pub(super) struct Case<'a>(pub &'a str);

impl Drop for Case<'_> {
    #[allow(clippy::print_stderr, reason = "a failure must name its input")]
    fn drop(&mut self) {
        if std::thread::panicking() {
            eprintln!("{}", self.0);
        }
    }
}

/// Whether `given` gets a script. That must reach the logs, and the terms, votes and leaders that were typed.
fn is_confirmed(cluster: &str, given: &str) -> bool {
    let input = format!("cluster raft {cluster}\ngiven {given}");
    let _case = Case(&input);
    let session = session_from_script(&input);
    let script = show(&session, "given", Language::En);
    if !script.starts_with('#') {
        assert!(!script.contains("can occur"), "{script}");
        return false;
    }

    let (wanted, reached) = (nodes_of(&session.facts()), replay(&script));
    assert!(wanted.iter().map(|node| &node.log).eq(reached.iter().map(|node| &node.log)), "{script}");
    for typed in given.split(';') {
        let index = names_in(typed)[0].index();
        let (wanted, reached) = (&wanted[index], &reached[index]);
        assert!(!typed.contains("term=") || wanted.term == reached.term, "{script}");
        assert!(!typed.contains("vote=") || wanted.vote == reached.vote, "{script}");
        assert!(!typed.contains("leader") || reached.is_leader, "{script}");
    }
    true
}

#[test]
fn the_figures_of_the_paper_get_a_run_with_the_default_options() {
    let figure_6 = "n1 1:x=3,1:y=1,1:y=9,2:x=2,3:x=0,3:y=7,3:x=5,3:x=4 leader; n2 1:x=3,1:y=1,1:y=9,2:x=2,3:x=0; \
        n3 1:x=3,1:y=1,1:y=9,2:x=2,3:x=0,3:y=7,3:x=5,3:x=4; n4 1:x=3,1:y=1; \
        n5 1:x=3,1:y=1,1:y=9,2:x=2,3:x=0,3:y=7,3:x=5";
    for (cluster, given) in [
        ("nodes=5", figure_6),
        ("nodes=7", FIGURE_7),
        ("nodes=7", &FIGURE_7.replacen(';', " term=8 leader;", 1)),
        ("nodes=5", "n1 1,2 leader; n2 1,2; n3 1; n4 1; n5 1"),
        ("nodes=5", "n1 1,2 down; n2 1,2; n3 1; n4 1; n5 1,3 leader"),
        ("nodes=5", "n1 1,2,4 leader; n2 1,2; n3 1,2; n4 1; n5 1,3 down"),
        ("nodes=5", "n1 1,3; n2 1,3; n3 1,3; n4 1,3; n5 1,3"),
        ("nodes=5", "n1 1,2,4 down; n2 1,3; n3 1,3; n4 1,3; n5 1,3 term=5 leader"),
        ("nodes=5", "n1 1,2,4 leader; n2 1,2,4; n3 1,2,4; n4 1; n5 1,3"),
    ]
    .thin(2)
    {
        assert!(is_confirmed(cluster, given), "{given}");
        assert!(!answer(cluster, given).contains("batch"), "{given}");
    }
}

#[test]
fn the_comments_answer_the_homework_in_each_language() {
    let given = "n1 5,6,7; n2 5,8; n3 5,8";
    assert!(is_confirmed("nodes=3", given));

    let session = session_from_script(&format!("cluster raft nodes=3\ngiven {given}"));
    let [english, chinese] = [Language::En, Language::Zh].map(|language| show(&session, "given", language));
    assert_eq!(
        comments(&english)[1..7],
        [
            "Terms 1 to 4 have no leader.",
            "Term 5: n1 loses the elections for terms 1 to 4 while it is cut off, and is elected by n2.",
            "Term 5: n1 is cut off from all other nodes, and appends entry 1.",
            "Term 6: n1 restarts, and is elected by n2.",
            "Term 6: n1 is cut off from n3, and copies entry 1 to n2.",
            "Term 6: n1 is cut off from all other nodes, and appends entry 2.",
        ]
    );
    assert_eq!(comments(&chinese)[3], "任期 5：n1 与其他所有节点断开，追加条目 1。");
    assert_eq!(session_from_script(&english).script(), session_from_script(&chinese).script());
    assert!(show(&session, "outlook", Language::En).contains("`show given`"));
}

#[test]
fn the_script_keeps_the_options_but_no_bug_and_names_an_option_that_it_adds() {
    let given = "n1 1; n2 1,1; n3 2";
    for (cluster, first_lines) in [
        (
            "nodes=3 bug=no-up-to-date",
            "given logs, with batch=1\ncluster raft nodes=3 seed=1 option=batch=1\n",
        ),
        ("nodes=3 option=batch=2", "given logs, with batch=1\ncluster raft nodes=3 seed=1 option=batch=1\n"),
        ("nodes=3 option=batch=1", "given logs\ncluster raft nodes=3 seed=1 option=batch=1\n"),
        ("nodes=3 option=serials", "option=batch=1 option=serials=on\n"),
    ] {
        assert!(is_confirmed(cluster, given), "{cluster}");
        assert!(answer(cluster, given).contains(first_lines), "{cluster}");
    }
}

#[test]
fn small_clusters_and_lost_elections_get_a_run() {
    for (cluster, given) in [
        ("nodes=1", "n1 2,2,4 term=6"),
        ("nodes=2", "n1 1,3; n2 1"),
        ("nodes=3", "n1 term=2 vote=n2; n3 term=5"),
        ("nodes=3", "n1 1 vote=n2; n2 1,2; n3 1,2"),
        ("nodes=3", "n1 1,4 leader; n2 1 term=4 vote=n2"),
    ] {
        assert!(is_confirmed(cluster, given), "{given}");
    }
}

#[test]
fn logs_without_a_played_run_are_neither_confirmed_nor_refuted() {
    let long_log = format!("n1 {}", join(vec![1; 501], ","));
    for (cluster, given) in [
        ("nodes=5", "n2 1; n3 2,2; n4 2,4; n5 3"),
        ("nodes=3", "n1 1,101"),
        ("nodes=3", "n1 1 term=1000000000"),
        ("nodes=3", &long_log),
        // These have a plan, but playing it ends elsewhere or fails.
        ("nodes=3 option=leader_noop=on", "n1 1,1; n2 1"),
        ("nodes=3 option=prevote", "n1 1,1; n2 1"),
    ] {
        assert_eq!(answer(cluster, given), UNDECIDED, "{given}");
    }
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn nine_nodes_with_a_hundred_terms_get_a_run() {
    let states = (1..=9).map(|node| format!("n{node} {}", join(1..=107 - 7 * node, ",")));
    assert!(is_confirmed("nodes=9", &join(states, "; ")));
}

/// An event of a run with many elections, partitions and crashes, which loses this percentage of AppendEntries.
fn random_event(sim: &dyn Simulation, loss: usize, random: &mut Rng) -> Event {
    let nodes: Vec<NodeId> = sim.config().node_ids().collect();
    let node = random.one_of(&nodes);
    if let Some(oldest) = sim.oldest_message_event() {
        let flights = sim.messages_in_flight();
        let first = &flights[0].message;
        if first.kind() == &APPEND && random.below(100) < loss {
            return Event::Drop(first.id());
        }

        let any = random.one_of(&flights).message.id();
        match random.below(20) {
            0 => return Event::Drop(any),
            1 => return Event::Deliver(any),
            2 => {}
            _ => return oldest,
        }
    }

    match random.below(12) {
        0..=3 => Event::Timeout(node, &ELECTION, None),
        4 => {
            let (one, other): (Vec<_>, Vec<_>) = nodes.iter().partition(|_| random.below(4) == 0);
            Event::Partition(PartitionGroups(vec![one.into_iter().collect(), other.into_iter().collect()]))
        }
        5 if sim.node(node).up => Event::Crash(node),
        5..=8 => Event::Restart(nodes.into_iter().find(|node| !sim.node(*node).up).unwrap_or(node)),
        _ => {
            let leaders: Vec<NodeId> = sim.facts().leaders().map(|leader| leader.id).collect();
            Event::Request(random.pick(&leaders).unwrap_or(node), format!("x={}", sim.step_count()).into())
        }
    }
}

/// The nodes at the end of a random run in which something was written.
pub(super) fn random_state(random: &mut Rng) -> Vec<Node> {
    let size = 3 + random.below(5);
    let batch = random.one_of(&["batch=off", "batch=1"]);
    let loss = random.one_of(&[20, 50, 70, 90]);
    let mut sim = session("raft", &[("nodes", &size.to_string()), ("option", batch)]).cluster().fork();
    loop {
        for _ in 0..size * (20 + random.below(130)) {
            // An event that is impossible at this moment is refused.
            let _ = sim.apply(&random_event(&*sim, loss, random), 0);
        }
        let nodes = nodes_of(&sim.facts());
        if nodes.iter().any(|node| !node.log.is_empty()) {
            return nodes;
        }
    }
}

/// The arguments of `given`, with the terms, votes and leaders of some nodes.
fn notation(nodes: &[Node], mut is_detailed: impl FnMut() -> bool) -> String {
    let states = NodeId::all(nodes.len() as u8).zip(nodes).map(|(id, node)| {
        let entries = node.log.iter().map(|(term, value)| format!("{term}:{value}"));
        let mut state = format!("{id} {}", join(entries, ",").trim_end_matches(':').replace(":,", ","));
        if is_detailed() {
            state += &format!(" term={}", node.term);
            state.extend(node.vote.map(|vote| format!(" vote={vote}")));
            state.extend(node.is_leader.then_some(" leader"));
        }
        state
    });
    join(states.collect::<Vec<_>>(), "; ")
}

/// Changes one node. Values are left to `given`, because different ones would refute most changes at once.
pub(super) fn mutate(nodes: &mut [Node], random: &mut Rng) {
    let other = random.below(nodes.len());
    let other_log = nodes[other].log.clone();
    let node = &mut nodes[random.below(nodes.len())];
    let last_term = node.log.last().map_or(1, |(term, _)| *term);
    match random.below(5) {
        0 => node.log.truncate(random.below(node.log.len() + 1)),
        1 => node.log.push((last_term + random.below(3) as u64, String::new())),
        2 => node.log.last_mut().into_iter().for_each(|(term, _)| *term += 1),
        3 => node.log = other_log,
        _ => node.vote = NodeId::new(other as u8 + 1),
    }
    node.term = node.term.max(node.log.last().map_or(0, |(term, _)| *term));

    for (_, value) in nodes.iter_mut().flat_map(|node| &mut node.log) {
        value.clear();
    }
}

/// `SYNOD_MONKEY_SEED` chooses other runs, and `--nocapture` shows the counts.
fn check_random_runs(runs: usize) {
    let mut random = Rng(Seed::new_or(1).number);
    let (mut diverging, mut logs, mut states, mut mutants) = (0, 0, 0, 0);
    for _ in 0..runs {
        let mut nodes = random_state(&mut random);
        let cluster = format!("nodes={}", nodes.len());
        let longest = nodes.iter().map(|node| &node.log).max_by_key(|log| log.len()).unwrap();
        diverging += usize::from(nodes.iter().any(|node| !longest.starts_with(&node.log)));

        for (is_detailed, confirmed) in [(false, &mut logs), (true, &mut states)] {
            let given = notation(&nodes, || is_detailed);
            if is_confirmed(&cluster, &given) {
                *confirmed += 1;
            } else {
                assert_eq!(answer(&cluster, &given), UNDECIDED, "a real state is refuted: {given}");
            }
        }
        mutate(&mut nodes, &mut random);
        mutants += usize::from(is_confirmed(&cluster, &notation(&nodes, || random.below(4) == 0)));
    }

    let counts = format!(
        "{runs} runs, {diverging} with conflicting logs. Confirmed: {logs} as logs, {states} with all terms, \
         votes and leaders, {mutants} after a mutation."
    );
    println!("{counts}");
    assert!(logs * 100 >= runs * 99, "{counts}");

    // The runs must be hard, and the mutations must give both answers. A small sample may miss that.
    let is_varied = diverging > runs / 3 && states > runs / 2 && (1..runs).contains(&mutants);
    assert!(is_varied || runs < 100, "{counts}");
}

#[test]
fn a_sample_of_random_runs_is_confirmed_and_no_script_is_wrong() {
    check_random_runs(4);
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn a_hundred_random_runs_are_confirmed_and_no_script_is_wrong() {
    check_random_runs(100);
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn heavy_99_percent_of_random_runs_are_confirmed_and_no_script_is_wrong() {
    check_random_runs(by_tier(1_000, 5_000));
}
