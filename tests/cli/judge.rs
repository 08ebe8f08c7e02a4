//! Tests that `synod judge` finds the first wrong step of a recorded run, and no other.

use crate::common::options::each_turned_on;
use crate::common::program::{ProcessOutput, run};
#[cfg(unix)]
use crate::common::pty::{Terminal, folder};
use crate::common::random::Rng;
use crate::common::tier::{Thin, by_tier, sample};
use std::sync::Arc;
use synod::catalog::{Recording, Setup, TraceReader};
use synod::i18n::Language;
use synod::model::{AdminCommand, Event, InjectedBug, NodeFacts, NodeId, PartitionGroups, ReadMode, Rule};
use synod::session::describe;
use synod::session::trace::trace;
use synod::sim::Step;
use synod::sim::history::History;
use synod::sim::history::timeline::Timeline;

#[allow(dead_code, reason = "the tests do not call its `main`")]
#[path = "../../examples/student_raft.rs"]
pub mod student;

pub fn read(lines: &str) -> Arc<Recording> {
    Arc::new(TraceReader::parse("run", lines).unwrap_or_else(|(line, error)| panic!("{line}: {error:?}")))
}

/// The line of the first wrong step, the rules that it cites (the violated one first), and its description.
pub fn wrong(recording: &Arc<Recording>) -> Option<(u32, Vec<&'static Rule>, String)> {
    let mut cluster = Setup::of_recording(recording.clone()).unwrap().start().unwrap();
    let profile = cluster.profile();
    recording.steps().iter().find_map(|recorded| {
        let step = cluster.apply(&recorded.event, recorded.time).unwrap();
        let rules = step.reasons.iter().map(|reason| reason.rule).collect();
        let said =
            || format!("{} {:?}", describe::line(0, &step, profile, Language::En.catalog()), step.violations);
        (!step.is_correct()).then(|| (recorded.location.line, rules, said()))
    })
}

fn right(recording: &Arc<Recording>) {
    let found = wrong(recording).map(|(line, _, said)| (line, said));
    assert_eq!(found, None);
}

/// A line of a trace, and the rows of the rules that were broken there.
pub type Broken = (u32, Vec<&'static str>);

/// A random run of synod's own Raft. If an injected bug has an effect, the run ends there, and the result includes that
/// line of its trace and the rows of the violated rules.
pub fn own(setup: &Setup, seed: u64, most: usize) -> (Vec<(Event, u64)>, Option<Broken>) {
    let mut rng = Rng(seed);
    let (mut sim, mut events, mut acted) = (setup.start().unwrap(), Vec::new(), None);
    while events.len() < most && acted.is_none() {
        let chance = rng.below(100);
        // No event is due if all nodes are down.
        let (due, time) = sim.next_event().unwrap_or((Event::Restart(NodeId::FIRST), sim.time()));
        let ids: Vec<_> = setup.config.node_ids().collect();
        let node = ids[rng.below(ids.len())];
        let flights = sim.messages_in_flight();
        let message = (!flights.is_empty()).then(|| flights[rng.below(flights.len())].message.id());
        let event = match (chance, message) {
            (0..15, _) => Event::Request(node, format!("x={chance}").as_str().into()),
            (15..18, _) => Event::Crash(node),
            (18..30, _) => Event::Restart(node),
            (30..34, Some(id)) => Event::Drop(id),
            (34..40, Some(id)) => Event::Duplicate(id),
            (40..53, Some(id)) => Event::Deliver(id),
            (53, _) => Event::Admin(node, AdminCommand::Compact),
            (54, _) => Event::Read(node, "x".into(), ReadMode::Index),
            (55, _) => Event::Partition(PartitionGroups(vec![[node].into_iter().collect()])),
            (56..60, _) => Event::Heal(None),
            (60, _) => Event::Timeout(node, setup.profile().timers[0], None),
            _ => due,
        };
        let time = if chance > 60 { time } else { sim.time() };
        let mut right = sim.fork();
        let Ok(step) = sim.apply(&event, time) else { continue };
        let broken = step.reasons.iter().filter(|reason| reason.bug.is_some());
        let rows: Vec<_> = broken.map(|reason| reason.rule.row).collect();
        if !rows.is_empty() {
            setup
                .injected_bugs
                .iter()
                .for_each(|on| drop(right.apply(&Event::FixBug(on), right.time()).unwrap()));
            // The bug may have caused the event itself.
            let differs = right.apply(&event, time).map_or(true, |right| differs(&step, &right));
            acted = differs.then(|| (events.len() as u32 + 2, rows));
        }
        events.push((event, time));
    }
    (events, acted)
}

/// Whether a step produced a state or a reply that the rules do not allow. Committing later is allowed.
fn differs(step: &Step, right: &Step) -> bool {
    let said = |step: &Step| {
        let answers = step.sent.iter().filter(|letter| letter.kind().script_name.ends_with("-reply"));
        answers.map(|letter| letter.fields()).collect::<Vec<_>>()
    };
    let [(before, is), (_, by)] = [step, right].map(|step| step.before_and_after.clone().unwrap());
    let [before, commit, most] =
        [&before, &is, &by].map(|node| node.field("commit_index").unwrap().to_string());
    let [before, commit, most] = [before, commit, most].map(|index| index.parse::<u64>().unwrap());
    let state = |node: &NodeFacts| {
        let others =
            node.traced_fields().filter(|(name, _)| !["commit_index", "last_applied"].contains(name));
        others.collect::<Vec<_>>()
    };
    let commits = commit > most || commit < before.min(most);
    commits || state(&is) != state(&by) || is.timers != by.timers || said(step) != said(right)
}

fn traced(setup: &Setup, events: &[(Event, u64)]) -> Arc<Recording> {
    read(&written(setup, events))
}

pub fn written(setup: &Setup, events: &[(Event, u64)]) -> String {
    let mut history = History::new(setup.start().unwrap());
    events.iter().for_each(|(event, time)| drop(history.apply(event, *time, false).unwrap()));
    trace(&history, history.cursor())
}

pub fn setup(option: &str, broken: &[&'static InjectedBug]) -> Setup {
    let mut setup = Setup::new(synod::catalog::protocol("raft").unwrap());
    setup.set("option", option).unwrap();
    setup.injected_bugs = broken.to_vec();
    setup
}

/// `JUDGED_EVENTS=1000000 cargo test-full --test cli judge` judges that many events.
#[test]
fn correct_runs_are_judged_right() {
    let count = std::env::var("JUDGED_EVENTS").map_or(12_000, |count| count.parse().unwrap());
    let options = each_turned_on(&["leader_noop=off", "batch=1"], "raft", &["lease", "joint"]);
    for (seed, option) in (1..).zip(options.iter().cycle()).take((count / 2000).max(options.len())) {
        let setup = setup(option, &[]);
        let (events, _) = own(&setup, seed, by_tier(200, 2000));
        right(&traced(&setup, &events));
    }
}

/// The wrong answers in practice. Each may break several rules at once, and some only cause a delay.
const ANSWERS: [&str; 6] =
    ["give-up", "vote-for-all", "append-at-end", "replace-all", "commit-at-once", "commit-never"];

/// Whether a bug's transcript uses reads, membership changes or leadership transfer, which Figure 2 lacks.
fn is_beyond(bug: &InjectedBug) -> bool {
    let folder = concat!(env!("CARGO_MANIFEST_DIR"), "/tests/golden/raft");
    let lines = std::fs::read_to_string(format!("{folder}/{}", bug.name.replace('-', "_"))).unwrap();
    ["members=", "witnesses=", "> read ", "> transfer "].iter().any(|beyond| lines.contains(beyond))
}

#[test]
fn each_bug_is_found_at_its_step() {
    let profile = synod::catalog::protocol("raft").unwrap().profile;
    let mut failed = Vec::new();
    for rule in sample(profile.rules, 12) {
        let judged = |it: &&&InjectedBug| !is_beyond(it) && !ANSWERS.contains(&it.name);
        for bug in rule.bugs.iter().filter(judged) {
            let setup = setup("batch=1", &[bug]);
            // A leader that counts log lengths may just commit late, which is allowed.
            let may_be_right = bug.name.starts_with("length-confirm");
            let acts = (1..400).find_map(|seed| {
                let (events, acted) = own(&setup, seed, 1000);
                let (acted, found) = (acted?, wrong(&traced(&setup, &events)));
                // A missing line could explain harmless mistakes.
                (found.is_some() || !may_be_right && seed > 30).then_some((found, acted, seed))
            });
            let Some((found, (acted, rows), seed)) = acts else {
                failed.push(format!("{} never acts", bug.name));
                continue;
            };
            let is_found = found.as_ref().is_some_and(|(line, named, _)| {
                // An earlier crash may already have lost what was not persisted.
                let is_lost = *line < acted && named[0].row == "disk" && bug.name == "article-request-vote";
                *line == acted && named.iter().any(|named| rows.contains(&named.row)) || is_lost
            });
            if !is_found {
                let found = found.map(|(line, named, said)| (line, named[0].name, said));
                failed.push(format!("{} {seed}: {acted} {rows:?}, {found:?}", bug.name));
            }
        }
    }
    assert!(failed.is_empty(), "{}", failed.join("\n"));
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn ten_mistakes_in_a_small_raft_are_found_at_their_steps() {
    for seed in 1..by_tier(2, 6) {
        let mut run = student::Run::new("", seed);
        (0..1000).for_each(|_| run.step());
        right(&read(&run.lines.join("\n")));
    }
    let plainly = [
        "resets its election timer",
        "whose log is less up-to-date than its own",
        "keeps its vote",
        "A node must persist",
        "has no entry at index",
        "It has received no conflicting entry",
        "is known to match the leader's only up to",
        "known to match only up to",
        "the index after its last entry",
        "the entry is from an earlier term",
    ];
    let mut failed = Vec::new();
    for ((mistake, rule), message) in sample(student::MISTAKES.into_iter().zip(plainly), 5) {
        let acts = (1..300).find_map(|seed| {
            let mut run = student::Run::new(mistake, seed);
            (0..2000).find(|_| {
                run.step();
                run.acted
            })?;
            let found = wrong(&read(&run.lines.join("\n")));
            // Before it does harm, a missing line could also explain it.
            (found.is_some() || seed == 299).then_some((run.lines, found))
        });
        let (lines, found) = acts.unwrap_or_else(|| panic!("{mistake} never acts"));
        if found.as_ref().is_none_or(|(line, named, said)| {
            (*line as usize, named[0].name) != (lines.len(), rule) || !said.contains(message)
        }) {
            failed.push(format!("{mistake}: {} {rule}, {found:?}", lines.len()));
        }
    }
    assert!(failed.is_empty(), "{}", failed.join("\n"));
}

pub const HEADER: &str = r#"{"schema":"consensus-trace/1","protocol":"raft","nodes":["a","b","c"]}"#;

/// Lets a trace pass that has only the few lines that its test is about.
pub const AS_PART: &str = "--accept=missing-nodes,no-leader";

pub fn judge(files: &[(&str, String)], more: &[&str]) -> ProcessOutput {
    let folder = tempfile::tempdir().unwrap();
    files.iter().for_each(|(name, text)| std::fs::write(folder.path().join(name), text).unwrap());
    let names = files.iter().map(|(name, _)| *name);
    let arguments: Vec<&str> = ["judge"].into_iter().chain(names).chain(more.iter().copied()).collect();
    run(&folder.path().join("state"), folder.path(), "en", &arguments, "")
}

/// A line that has states only.
pub fn state(node: &str, role: &str, term: u64, vote: &str) -> String {
    format!(r#"{{"states":{{"{node}":{{"role":"{role}","current_term":{term},"voted_for":"{vote}"}}}}}}"#)
}

#[test]
fn states_without_messages_are_judged() {
    let right = [HEADER.into(), state("b", "follower", 4, "a"), state("c", "follower", 4, "c")];
    let done = judge(&[("run", right.join("\n"))], &[AS_PART]);
    assert!(
        done.code == Some(0)
            && done.out.starts_with("No violation was found")
            && done.out.contains("in 2 steps"),
        "{}",
        done.out
    );
    assert!(done.out.contains("Only the state was checked in 2 such steps."), "{}", done.out);
    let wrong = [right.join("\n"), state("b", "follower", 4, "c")].join("\n");
    let done = judge(&[("run", wrong.clone())], &[]);
    assert!(
        done.code == Some(1)
            && done.out.starts_with("run:4: Raft does not allow the result of this step. b "),
        "{}",
        done.out
    );
    assert!(
        done.out.contains("b's votedFor in term 4: expected a, got c. [one-vote, Raft §5.2]"),
        "{}",
        done.out
    );
    let done = judge(&[("run", wrong)], &["--json"]);
    let json: serde_json::Value = serde_json::from_str(&done.out).unwrap();
    assert_eq!((done.code, &json["right"], &json["wrong"]["line"]), (Some(1), &false.into(), &4.into()));
    assert_eq!((&json["wrong"]["node"], &json["wrong"]["rule"]), (&"b".into(), &"one-vote".into()));
}

#[test]
fn invalid_lines_are_reported() {
    let line = || state("b", "follower", 4, "a");
    let at = |time: u64| line().replacen('{', &format!(r#"{{"time":{time},"#), 1);
    let other = HEADER.replace("trace/1", "trace/9");
    for (lines, code, message) in [
        (vec![other, line()], 2, "run:1:1: The header has the unknown schema `consensus-trace/9`"),
        (
            vec![HEADER.into(), line(), line().replace("\"b\"", "\"d\"")],
            2,
            "run:3: Node `d` is not in the header",
        ),
        (vec![HEADER.into(), line(), "{\"node\"]".into(), line()], 2, "run:3: Cannot parse this line"),
        (vec![HEADER.into(), line(), line()[..30].into()], 0, "run:3: The line is truncated"),
        (vec![HEADER.into(), line(), line()[..30].into(), line()], 3, "run:3: This line may be a step"),
        (vec![HEADER.into(), "starting …".into(), line()], 0, "run:2: Skipped 1 line without a JSON object"),
        (vec![HEADER.into(), "{1 2 true}".into(), line()], 0, "run:2: Skipped 1 line without a JSON object"),
        (vec![HEADER.into(), format!("2024/01/01 10:00:00 {}", line())], 0, "in 1 step,"),
        (vec![HEADER.into(), at(5), at(3), at(4)], 0, "run:3: 1 line has an earlier timestamp"),
        (vec![HEADER.into()], 2, "Nothing to check"),
        (vec![line()], 2, "run:1:1: The trace has no header."),
        (vec![], 2, "run:1:1: The file is empty."),
        (vec!["import json".into()], 2, "run:1:1: This file is not a trace"),
    ]
    .thin(3)
    {
        let done = judge(&[("run", lines.join("\n"))], &[AS_PART]);
        assert!(
            done.code == Some(code) && (done.out + &done.err).contains(message),
            "{message}: {:?} {}",
            done.code,
            done.err
        );
    }
}

/// A run in which a follower deletes what does not conflict, with some words replaced.
fn reworded(words: &[(&str, &str)]) -> ProcessOutput {
    let run = words.iter().fold(mistaken("old-message-deletes"), |run, (old, new)| run.replace(old, new));
    judge(&[("run", run)], &[])
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn names_are_understood_or_reported() {
    let known = reworded(&[]);
    assert!(known.code == Some(1) && known.out.contains("deletes its log from index "), "{}", known.out);
    assert!(known.out.contains("\n  Expected in Raft: s") && !known.out.contains("(m"), "{}", known.out);
    let spelt = [
        ("\"request_vote\"", "\"RequestVoteArgs\""),
        ("append_entries_response", "AppendEntriesReply"),
        ("current_term", "currentTerm"),
        ("prev_log_index", "PrevLogIndex"),
        ("\"deliver\"", "\"receive\""),
        ("\"leader\"", "\"StateLeader\""),
        ("\"from\"", "\"leaderId\""),
    ];
    assert_eq!(reworded(&spelt).out, known.out);
    for (old, new, message) in [
        (
            "current_term",
            "curTerm",
            "Unknown field `curTerm`, and no state has the required field current_term.",
        ),
        ("prev_log_index", "before", "Unknown field `before`, and no append_entries has"),
        ("\"append_entries\"", "\"AppEnt\"", "of the unknown type `AppEnt` were not checked"),
        ("\"timeout\"", "\"tick\"", "Unknown step kind `tick`"),
        ("\"election\"", "\"alarm\"", "Unknown timer `alarm`"),
        ("\"sent\"", "\"out\"", "does not read the field out"),
        ("\"from\"", "\"host\"", "The message has no sender. Add a `from` field."),
    ] {
        let done = reworded(&[(old, new)]);
        assert!((done.out.clone() + &done.err).contains(message), "{message}: {}{}", done.out, done.err);
        assert!(!done.out.contains("Right"), "{}", done.out);
    }
}

#[test]
fn a_message_without_a_term_is_not_a_broken_rule() {
    let asks = r#"{"kind":"deliver","node":"b","message":{"type":"request_vote","from":"a","to":"b"},"#;
    let line = state("b", "follower", 4, "a").replacen('{', asks, 1);
    let done = judge(&[("run", [HEADER.into(), line].join("\n"))], &[]);
    let said = done.out + &done.err;
    assert!(
        said.contains("cannot be checked without its term") && !said.contains("does not allow"),
        "{said}"
    );
}

#[test]
fn a_crash_erases_memory_whatever_the_line_has() {
    let lines = [
        HEADER.into(),
        state("b", "leader", 4, "b"),
        state("b", "leader", 4, "b").replacen('{', r#"{"kind":"crash","node":"b","#, 1),
        state("b", "follower", 4, "b").replacen('{', r#"{"kind":"restart","node":"b","#, 1),
    ];
    let done = judge(&[("run", lines.join("\n"))], &[AS_PART]);
    assert_eq!(done.code, Some(0), "{}", done.out);
}

#[test]
fn a_restarted_server_rebuilds_the_same_store() {
    let entry = |index: u64| {
        let state =
            format!(r#""log_from":{index},"log":[{{"term":1,"command":"x+=1"}}],"commit_index":{index}"#);
        format!(r#"{{"states":{{"b":{{"role":"follower","current_term":1,{state}}}}}}}"#)
    };
    let commit = |index: u64| format!(r#"{{"states":{{"b":{{"commit_index":{index}}}}}}}"#);
    let [crash, restart] = ["crash", "restart"].map(|kind| format!(r#"{{"kind":"{kind}","node":"b"}}"#));
    let again = |indexes: [u64; 2]| [crash.clone(), restart.clone()].into_iter().chain(indexes.map(commit));
    let lines = [HEADER.into()].into_iter().chain((1..=600).map(entry));
    let lines: Vec<String> =
        lines.chain(again([600, 600])).chain(again([300, 600])).chain(again([1, 599])).collect();
    let recording = read(&lines.join("\n"));
    let mut cluster = Setup::of_recording(recording.clone()).unwrap().start().unwrap();
    for recorded in recording.steps() {
        let (_, server) = cluster.apply(&recorded.event, recorded.time).unwrap().before_and_after.unwrap();
        let [commit, store] = ["commit_index", "store"].map(|name| server.field(name).unwrap().to_string());
        assert!(commit == "0" || store.contains(&commit), "{commit} {store}");
    }
}

#[test]
fn names_like_n1_are_kept_and_unsent_messages_have_their_text() {
    let run = mistaken("old-message-deletes").replace("\"sent\"", "\"moment\"");
    let run = run.replace("\"s2\"", "\"n1\"").replace("\"s0\"", "\"n2\"").replace("\"s1\"", "\"n3\"");
    let recording = read(&run);
    assert_eq!(
        (recording.describe_renaming().len(), recording.step_line_count()),
        (0, run.lines().count() as u64 - 1)
    );
    let mut history = History::new(Setup::of_recording(recording.clone()).unwrap().start().unwrap());
    recording.steps().iter().for_each(|step| drop(history.apply(&step.event, step.time, false).unwrap()));
    let trail = Timeline::of(&history);
    let is_told = |number: &u64| {
        let arrives = matches!(trail.moment(*number).unwrap().event, Event::Deliver(_));
        !arrives || trail.message(*number).is_some()
    };
    assert!((1..=trail.current_step_number()).all(|number| is_told(&number)));
}

#[test]
fn separate_files_are_merged_despite_different_clocks() {
    let mut run = student::Run::new("", 3);
    (0..500).for_each(|_| run.step());
    let own = |server: usize| {
        let late = |line: &String| {
            let mut line: serde_json::Value = serde_json::from_str(line).unwrap();
            (line["node"] == format!("s{server}")).then(|| {
                line["time"] = (line["time"].as_u64().unwrap() + 40 * server as u64).into();
                line.to_string()
            })
        };
        let lines: Vec<String> = run.lines[1..].iter().filter_map(late).collect();
        format!("{}\n{}\n", run.lines[0], lines.join("\n"))
    };
    let done = judge(&[("0.log", own(0)), ("1.log", own(1)), ("2.log", own(2))], &[]);
    assert_eq!(done.code, Some(0), "{}{}", done.out, done.err);
    assert!(done.out.contains(&format!("({} steps checked)", run.lines.len() - 1)), "{}", done.out);
}

/// The trace of a run in which a mistake has an effect.
fn mistaken(mistake: &str) -> String {
    let acts = |seed| {
        let mut run = student::Run::new(mistake, seed);
        (0..1000)
            .any(|_| {
                run.step();
                run.acted
            })
            .then_some(run)
    };
    let mut run = (1..).find_map(acts).unwrap();
    (0..20).for_each(|_| run.step());
    run.lines.join("\n")
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn a_recorded_run_can_continue_with_synods_raft() {
    let folder = tempfile::tempdir().unwrap();
    let file = |name: &str, text: String| std::fs::write(folder.path().join(name), text).unwrap();
    file("run.jsonl", mistaken("any-message-restarts-timer"));
    let script = "cluster raft trace=run.jsonl\nstep 1000\ngoto 5\ncrash n1\nrun 3s\nexpect leaders|length == 1\n\
                  expect n1.up == false\nshow guarantees\n";
    file("on.synod", script.into());
    let synod = |arguments: &[&str]| run(&folder.path().join("state"), folder.path(), "en", arguments, "");
    let done = synod(&["play", "on.synod", "-q"]);
    assert_eq!(done.code, Some(0), "{}{}", done.out, done.err);
    let page = synod(&["page", "run.jsonl"]);
    assert!(page.code == Some(0) && page.out.contains("resets its election timer"), "{}", page.err);
}

#[cfg(unix)]
#[test]
fn the_lab_opens_at_the_first_wrong_step() {
    let state = folder();
    std::fs::write(state.path().join("run.jsonl"), mistaken("any-message-restarts-timer")).unwrap();
    let mut terminal = Terminal::start(state.path(), &["--lang", "en", "lab", "run.jsonl"], &[]);
    terminal.see_all(&["The first step that Raft does not allow is at", "s1 becomes leader of term 1"]);
    terminal.get("1k", "s0 crashes");
    terminal.get(":restart s0\r", "s0 restarts");
    terminal.quit();
}

#[cfg(unix)]
#[test]
fn the_lab_opens_a_file_for_each_server() {
    let state = folder();
    let run = mistaken("any-message-restarts-timer");
    for server in ["s0", "s1", "s2"] {
        let own = |line: &&str| line.contains("schema") || line.contains(&format!(r#""node":"{server}""#));
        let lines: Vec<&str> = run.lines().filter(own).collect();
        std::fs::write(state.path().join(server), lines.join("\n")).unwrap();
    }
    let mut terminal = Terminal::start(state.path(), &["--lang", "en", "lab", "s0", "s1", "s2"], &[]);
    terminal.wait_for("The first step that Raft does not allow is at");
    terminal.quit();
}

#[cfg(unix)]
#[test]
fn home_leads_to_judge() {
    let state = folder();
    let mut terminal = Terminal::home(state.path(), &["--lang", "en"], &[]);
    terminal.wait_for("Start the course");
    terminal.get("/check your raft", "Record a trace from your own Raft");
    terminal.get("\r", "Finding a bug in a Raft trace");
    terminal.quit();
}
