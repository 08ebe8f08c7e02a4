//! `synod judge` convicts no correct run of synod's own Raft, however it is divided among files or joined with others.

use crate::common::random::Rng;
use crate::common::sessions::session;
use crate::common::tier::{by_tier, in_parallel};
use crate::judge::judge;
use serde_json::Value;
use std::collections::{BTreeMap, BTreeSet};
use synod::catalog::protocol;
use synod::model::NodeId;
use synod::session::Session;
use synod::session::trace::trace;

/// Every script command that acts on a Raft cluster and spares its disks, some after one that they need. The letters
/// `A` to `E` stand for different nodes.
const COMMANDS: [&str; 35] = [
    "timeout A; deliver A>B",
    "timeout A; drop A>B",
    "timeout A; duplicate A>B",
    "timeout A; delay A>B",
    "timeout A; delay A>B; step 5; release A>B",
    "timeout A",
    "write leader x+=1",
    "write A x=1",
    "read leader x",
    "read A x local",
    "retry 1 A",
    "snapshot A",
    "transfer A",
    "members A,B,C",
    "members A,B:learner",
    "add n6",
    "promote A",
    "remove A",
    "remove leader",
    "kill A",
    "restart all",
    "pause A",
    "pause A; run 60ms; resume A",
    "partition A,B | C,D,E",
    "isolate A",
    "cut A>B",
    "heal",
    "slow A 40ms",
    "loss 10%",
    "loss 0%",
    "timeouts A=100..200",
    "step 3",
    "run 60ms",
    "settle",
    "back 2",
];

/// How a run begins: with empty nodes, or in a state that can occur with three members or five.
const BEGINNINGS: [&[&str]; 5] = [
    &["timeout n1", "settle"],
    &["timeout n2", "settle"],
    &["given n1 1,1,2; n2 1,1,2; n3 1,1", "timeout n1", "settle"],
    &["given n1 1,2 leader; n2 1,2; n3 1", "run 100ms"],
    &["given n2 1 term=3; n3 1 term=3", "timeout n3", "settle"],
];

/// The fields that only a program with one clock for all nodes can log, or that can only be checked with one.
const NEED_ONE_CLOCK: [&str; 3] = ["step", "timers", "answers"];

/// What an adapter may leave out: nothing, the sent messages, or all messages.
const OMISSIONS: [&[&str]; 3] = [&[], &["sent"], &["sent", "message"]];

/// How many commands a run tries.
const COMMANDS_PER_RUN: usize = 25;

/// Each value of each of Raft's options. A number is 3, and a range is shorter than the default.
fn option_values() -> Vec<String> {
    let mut values = Vec::new();
    for option in protocol("raft").unwrap().profile.options {
        let mut own: Vec<&str> = option.keywords.to_vec();
        own.retain(|value| *value != option.default_value);
        own.extend(option.accepts_number.then_some("3"));
        own.extend(option.accepts_range.then_some("100..200"));
        values.extend(own.iter().map(|value| format!("{}={value}", option.name)));
    }
    values
}

/// The exported trace of a run.
struct Run {
    header: String,
    lines: Vec<Value>,
    /// The commands that the cluster has accepted, as [`COMMANDS`] has them.
    commands: BTreeSet<&'static str>,
}

impl Run {
    fn random(options: &[&str], rng: &mut Rng) -> Run {
        let seed = rng.below(10_000).to_string();
        let mut settings = vec![("nodes", "5"), ("seed", seed.as_str())];
        settings.extend(options.iter().map(|option| ("option", *option)));
        let mut session = session("raft", &settings);

        let mut commands = BTreeSet::new();
        for line in BEGINNINGS[rng.below(BEGINNINGS.len())] {
            session.read(line, &mut |_| {}).unwrap();
        }
        for _ in 0..COMMANDS_PER_RUN {
            let command = rng.one_of(&COMMANDS);
            let mut nodes = vec!["n1", "n2", "n3", "n4", "n5"];
            let mut line = String::from(command);
            for letter in ["A", "B", "C", "D", "E"] {
                line = line.replace(letter, nodes.remove(rng.below(nodes.len())));
            }

            // The cluster refuses a command that does not fit its state.
            if line.split("; ").all(|line| session.read(line, &mut |_| {}).is_ok()) {
                commands.insert(command);
            }
            let _ = session.read(rng.one_of(&["step", "step 5", "settle"]), &mut |_| {});
        }
        Run { commands, ..Run::of(&session) }
    }

    fn scripted(settings: &[(&str, &str)], script: &[&str]) -> Run {
        let mut session = session("raft", settings);
        for line in script {
            session.read(line, &mut |_| {}).unwrap();
        }
        Run::of(&session)
    }

    fn of(session: &Session) -> Run {
        let text = trace(session.history(), session.history().cursor());
        let (header, lines) = text.split_once('\n').unwrap();
        let lines = lines.lines().map(|line| serde_json::from_str(line).unwrap()).collect();
        Run { header: header.into(), lines, commands: BTreeSet::new() }
    }

    /// The files of the run. `name_of` chooses the file of a line, given its index.
    fn files(&self, name_of: impl Fn(usize, &Value) -> String) -> Vec<(String, String)> {
        let mut files = BTreeMap::new();
        for (index, line) in self.lines.iter().enumerate() {
            let text = files.entry(name_of(index, line)).or_insert_with(|| self.header.clone());
            *text += &format!("\n{line}");
        }
        files.into_iter().collect()
    }

    fn whole(&self, name: &str) -> Vec<(String, String)> {
        self.files(|_, _| name.into())
    }

    fn by_node(&self) -> Vec<(String, String)> {
        self.files(|_, line| {
            let node = line["node"].as_str().or(line["message"]["to"].as_str());
            node.unwrap_or("n1").into()
        })
    }

    /// What the nodes would log by themselves, without these fields. `ms_ahead` says how far a node's clock is ahead.
    fn logged_by_nodes(&self, omitted: &[&str], ms_ahead: impl Fn(&str) -> u64) -> Run {
        let mut lines = Vec::new();
        for mut line in self.lines.iter().cloned() {
            let Some(node) = line["node"].as_str() else { continue };
            line["time"] = (line["time"].as_u64().unwrap() + ms_ahead(node)).into();

            let fields = line.as_object_mut().unwrap();
            for name in NEED_ONE_CLOCK.iter().chain(omitted) {
                fields.remove(*name);
            }
            if !fields.contains_key("message") && fields["kind"] == "deliver" {
                fields.remove("kind");
            }
            lines.push(line);
        }
        Run { header: self.header.clone(), lines, commands: BTreeSet::new() }
    }
}

fn judged(files: &[(String, String)], options: &[&str]) -> (Option<i32>, Value) {
    let files: Vec<_> = files.iter().map(|(name, text)| (name.as_str(), text.clone())).collect();
    let output = judge(&files, &[&["--json"], options].concat());
    (output.code, serde_json::from_str(&output.out).unwrap())
}

/// Checks that correct files pass, at the latest with the options that the report names.
fn assert_not_convicted(files: &[(String, String)], case: &str) -> Option<i32> {
    let (status, report) = judged(files, &[]);
    assert!(matches!(status, Some(0 | 3)), "{case}: {report:#}");

    let options = report["confirm"].as_array().into_iter().flatten();
    let options: Vec<&str> = options.map(|option| option.as_str().unwrap()).collect();
    // `--strict` is for a trace that has every line in its true order, which files with equal times do not show.
    if !options.is_empty() && !options.contains(&"--strict") {
        let (confirmed, report) = judged(files, &options);
        assert_eq!(confirmed, Some(0), "{case}: {report:#}");
    }
    status
}

/// Splits a run with this option in two ways, joins it with another, and gives its nodes different clocks. Returns its
/// commands.
fn check_run(seed: u64, option: &str, options: &[String]) -> BTreeSet<&'static str> {
    let mut rng = Rng(seed);
    let chosen = [option, &options[rng.below(options.len())]];
    let run = Run::random(&chosen, &mut rng);
    let case = |layout: &str| format!("seed {seed}, {chosen:?}, {layout}");

    assert_not_convicted(&run.whole("run"), &case("one file"));

    let cut = rng.below(run.lines.len());
    let halves = run.files(|index, _| format!("part-{}", u8::from(index >= cut)));
    assert_not_convicted(&halves, &case("two parts"));

    assert_not_convicted(&run.by_node(), &case("a file for each node"));

    let joined = [run.whole("first"), Run::random(&chosen, &mut rng).whole("second")].concat();
    if assert_not_convicted(&joined, &case("two runs")) == Some(0) {
        assert_eq!(judged(&joined, &["--accept", "one-run"]).0, Some(0), "{}", case("as one run"));
    }

    for omitted in OMISSIONS {
        let clocks = [(); 6].map(|()| rng.one_of(&[0, 40, 90_000, 3_600_000]));
        let logged = run.logged_by_nodes(omitted, |node| clocks[node.parse::<NodeId>().unwrap().index()]);
        assert_not_convicted(&logged.by_node(), &case(&format!("clocks {clocks:?}, without {omitted:?}")));
    }
    run.commands
}

#[test]
fn a_slow_clock_does_not_put_a_commit_before_an_earlier_election() {
    let script = ["timeout n1", "settle", "timeout n2", "settle", "write n2 x=1", "settle"];
    let run = Run::scripted(&[], &script);
    for omitted in OMISSIONS {
        let logged = run.logged_by_nodes(omitted, |node| if node == "n2" { 0 } else { 90_000 });
        assert_eq!(judged(&logged.by_node(), &[]).0, Some(0), "without {omitted:?}");
    }
}

#[test]
fn an_entry_that_a_majority_has_lost_violates_durability_even_with_a_slow_clock() {
    let commit = ["timeout n1", "settle", "timeout n2", "settle", "write n2 x=1", "settle", "kill n2"];
    let loss =
        ["kill n1", "kill n3", "wipe n1", "wipe n3", "restart n1", "restart n3", "timeout n3", "settle"];
    let run = Run::scripted(&[], &[&commit[..], &loss].concat());

    for ms_ahead in [0, 90_000] {
        let logged = run.logged_by_nodes(&[], |node| if node == "n2" { 0 } else { ms_ahead });
        let (_, report) = judged(&logged.by_node(), &[]);
        let mut broken = report["broken"].as_array().unwrap().iter();
        assert!(broken.any(|violation| violation["guarantee"] == "durability"), "{ms_ahead}: {report:#}");
    }
}

#[test]
fn numbered_lines_prove_that_an_acknowledged_entry_is_not_on_a_majority() {
    let delayed_election = "timeout n1; deliver n1>n3 vote; deliver n1>n4 vote; drop n1>n2 vote";
    let lost_election = "timeout n2; drop n2>n3 vote; drop n2>n4 vote; drop n2>n5 vote";
    let election = "timeout n2; deliver n2>n3 vote; deliver n2>n4 vote; deliver n3>n2 vote-reply; deliver n4>n2 vote-reply";
    let early_commit = "drop n2>n5 append; request n2 x=1; deliver n2>n5 append; deliver n5>n2 append-reply";
    let late_votes = "deliver n3>n1 vote-reply; deliver n4>n1 vote-reply";

    let parts = [delayed_election, lost_election, election, early_commit, late_votes];
    let script: Vec<&str> = parts.iter().flat_map(|part| part.split("; ")).collect();
    let run = Run::scripted(&[("nodes", "5"), ("bug", "commit-at-once")], &script);

    let (_, report) = judged(&run.whole("run"), &[]);
    assert_eq!(report["broken"][0]["guarantee"], "durability", "{report:#}");
}

#[test]
fn two_runs_of_a_single_member_are_not_convicted() {
    for settings in [&[("nodes", "1")][..], &[("nodes", "3"), ("option", "members=1")]] {
        let files = ["x=1", "y=2"].map(|write| {
            let script = ["timeout n1", "settle", &format!("write n1 {write}"), "settle"];
            Run::scripted(settings, &script).whole(&write[..1])
        });
        assert_not_convicted(&files.concat(), &format!("{settings:?}"));
    }
}

/// A run of five nodes that writes after one of the [`BEGINNINGS`].
fn short_run(beginning: &[&str]) -> Run {
    Run::scripted(&[("nodes", "5")], &[beginning, &["write leader x=1", "settle"]].concat())
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn runs_from_given_states_are_undecided_together() {
    let runs = BEGINNINGS.map(short_run);
    for [first, second] in [[0, 2], [2, 0], [2, 2], [3, 4], [4, 3]] {
        let files = [runs[first].whole("first"), runs[second].whole("second")].concat();
        let case = format!("{first}, {second}");
        assert_eq!(assert_not_convicted(&files, &case), Some(3), "{case}");
        assert_ne!(judged(&files, &["--accept", "one-run"]).0, Some(0), "{case}");
    }
}

#[test]
fn a_later_part_that_repeats_the_initial_states_begins_no_run() {
    let forgets = ["timeout n1", "settle", "kill n2", "restart n2", "timeout n3", "settle"];
    let script = [BEGINNINGS[2], &forgets].concat();
    let run = Run::scripted(&[("nodes", "5"), ("bug", "forget-vote")], &script);
    let cut = run.lines.iter().position(|line| line["kind"] == "restart").unwrap();

    let (status, report) = judged(&run.files(|index, _| format!("part-{}", u8::from(index >= cut))), &[]);
    let (_, whole) = judged(&run.whole("run"), &[]);
    assert_eq!((status, &report["wrong"]["rule"]), (Some(1), &whole["wrong"]["rule"]), "{report:#}");
    assert!(report["runs"].is_null(), "{report:#}");
}

/// `JUDGED_SEEDS=100 cargo test-full --test cli judge_own_runs` tries that many runs with each option.
#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn no_correct_run_is_convicted() {
    let options = option_values();
    let rounds = std::env::var("JUDGED_SEEDS").map_or(by_tier(2, 8), |count| count.parse().unwrap());
    let cases = (1..).zip(options.iter().cycle().take(rounds * options.len()));

    let played = in_parallel(cases, |(seed, option)| check_run(seed, option, &options));
    let played: BTreeSet<&str> = played.into_iter().flatten().collect();
    assert_eq!(played, BTreeSet::from(COMMANDS));
}

#[test]
fn a_report_renames_nodes_but_not_a_value_that_looks_like_one() {
    let early_commit = ["timeout n1", "settle", "partition n1,n2 | n3,n4,n5", "write n1 x=n1", "settle"];
    let script = [&early_commit[..], &["timeout n3", "settle"]].concat();
    let run = Run::scripted(&[("nodes", "5"), ("bug", "commit-at-once")], &script);
    let (name, trace) = run.whole("run").remove(0);

    let (_, report) = judged(&[(name, trace.replace("\"n3\"", "\"elm\"").replace("\"n1\"", "\"ash\""))], &[]);
    let violation = report["broken"][0]["says"].as_str().unwrap();
    assert!(violation.contains("x=n1") && violation.contains("elm"), "{violation}");
}
