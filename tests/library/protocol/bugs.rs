//! Each guarantee is violated by some injected bug. Each bug violates a guarantee, leads to a dead end that the correct
//! protocol avoids, or wastes time, in which case the last expectation of its transcript is false. The
//! transcripts are the proof.

use crate::common::tier::{FULL, sample};
use std::collections::BTreeSet;
use synod::catalog::{PROTOCOLS, Setup, protocol};

use synod::i18n::MessageCatalog;
use synod::model::Profile;
use synod::search::{self, Bounds, DeadEndVerdict, Search};
use synod::session::{CommandError, Outcome, Session};
use synod::sim::parse;

/// The result of a transcript.
#[derive(Debug, Default, PartialEq, Eq)]
struct Proof {
    /// The guarantees that it violates.
    broken: BTreeSet<&'static str>,
    /// The verdict of each `show dead-end`.
    verdicts: Vec<&'static str>,
    /// Whether its last expectation holds.
    as_expected: bool,
}

/// The commands of a transcript, for each cluster.
fn runs(protocol: &str, name: &str) -> Vec<Vec<String>> {
    let file = format!("{}/tests/golden/{protocol}/{name}", env!("CARGO_MANIFEST_DIR"));
    let Ok(text) = std::fs::read_to_string(&file) else { return Vec::new() };
    let mut runs: Vec<Vec<String>> = Vec::new();
    for line in text.lines().filter_map(|line| line.strip_prefix("> ")) {
        if line.starts_with("cluster ") {
            runs.push(Vec::new());
        }
        runs.last_mut().unwrap().push(line.into());
    }
    runs
}

/// The verdict of the search behind `show dead-end`. An outage is only said to block progress `within the bounds`,
/// unless it has cost the cluster its majority.
fn verdict(session: &Session) -> &'static str {
    let bounds = Bounds { states: Some(200_000), ..search::dead_end_bounds_from(session.cluster()) };
    let mut search = Search::for_dead_end(session.cluster(), &bounds, 1).unwrap();
    search.advance(u64::MAX).unwrap();
    let report = search.report();
    let answer = report.result_sentence(&MessageCatalog::from_entries(""));
    let has_key = |key: &str| answer.starts_with(&format!("search.{key}"));
    match &report.verdict {
        DeadEndVerdict::CanProgress(events) if events.is_empty() && has_key("reached") => "reached",
        DeadEndVerdict::CanProgress(events) if !events.is_empty() && has_key("alive") => "alive",
        DeadEndVerdict::DeadEnd if has_key("dead") => "dead",
        DeadEndVerdict::StuckDuringOutage(_) if has_key("stuck") => "stuck",
        DeadEndVerdict::StuckDuringOutage(_) if has_key("no-progress") => "stuck within the bounds",
        DeadEndVerdict::UnavailableDuringOutage(_) if has_key("closed") => "closed",
        DeadEndVerdict::UnavailableDuringOutage(_) if has_key("no-progress") => "closed within the bounds",
        DeadEndVerdict::NoPendingRequest if has_key("idle") => "idle",
        DeadEndVerdict::Unknown if has_key("unknown") => "unknown",
        verdict => panic!("{verdict:?} is reported as {answer}"),
    }
}

/// The bugs whose transcript shows a dead end, and its verdict. A majority is up in all of them, so none is `stuck`.
const DEAD_ENDS: [(&str, &str); 6] = [
    ("length-confirm-3", "stuck within the bounds"),
    ("up-to-date-strict", "stuck within the bounds"),
    ("first-come-vote", "stuck within the bounds"),
    ("lock-on-prepare", "dead"),
    ("refuse-numbers", "dead"),
    ("accept-strict", "dead"),
];

/// Runs the commands for one cluster, skipping those that are impossible without the bug.
fn proof(entry: &str, lines: &[String]) -> Proof {
    let mut setup = Setup::new(protocol(entry).unwrap());
    setup.apply_command(&parse::parse_cluster(&lines[0]).unwrap().unwrap()).unwrap();
    let mut session = Session::new(setup).unwrap();
    let mut proof = Proof::default();
    for line in &lines[1..] {
        // Later `show` commands change nothing.
        proof.as_expected |= !line.starts_with("show ");
        match session
            .read(line, &mut |step| proof.broken.extend(step.violations.iter().map(|it| it.guarantee)))
        {
            Ok(Outcome::Show(Some(pane))) if pane.text == "dead-end" => {
                proof.verdicts.push(verdict(&session))
            }
            Err(CommandError::ExpectationFailed(_)) => proof.as_expected = false,
            _ => {}
        }
    }
    proof
}

/// The results of a bug's transcript with and without the bug, and whether the result with the bug is as
/// expected.
fn halves(protocol: &str, bug: &str) -> ([Proof; 2], bool) {
    let name = bug.replace('-', "_");
    let runs = [runs(protocol, &name), runs(protocol, &format!("{name}_kept"))].concat();
    let [wrong, right] = runs.as_slice() else { panic!("{bug}: its lines, broken and kept") };
    assert_eq!(wrong[0], format!("{} break={bug}", right[0]));
    let acts = |lines: &[String]| -> Vec<String> {
        lines[1..].iter().filter(|line| !line.starts_with("expect ")).cloned().collect()
    };
    // Only the last command may differ: a message that the bug causes may not exist.
    let (last, common) =
        acts(right).split_last().map(|(last, common)| (last.clone(), common.to_vec())).unwrap();
    assert!(acts(wrong).starts_with(&common), "{bug}: both have the same lines up to `{last}`");
    let both = [proof(protocol, wrong), proof(protocol, right)];
    assert!(both.iter().all(|proof| proof.as_expected), "{bug}: {both:?}");
    let same = proof(protocol, &[&right[..1], &wrong[1..]].concat()).as_expected;
    (both, same)
}

#[test]
fn each_bug_breaks_a_guarantee_or_leads_to_a_dead_end_and_the_correct_protocol_neither() {
    for profile in PROTOCOLS.iter().map(|entry| entry.profile) {
        // Their dead ends take a search of more than 10,000 states.
        let is_slow = |name| ["length-confirm-3", "first-come-vote", "accept-strict"].contains(&name);
        for bug in sample(profile.bugs(), 4).filter(|bug| FULL || !is_slow(bug.name)) {
            let ([wrong, right], same) = halves(profile.name, bug.name);
            println!("{} {}: {wrong:?}", profile.name, bug.name);
            assert_eq!(right.broken, BTreeSet::new(), "{}, kept", bug.name);
            assert!(
                right.verdicts.iter().all(|verdict| *verdict == "alive"),
                "{}, kept: {right:?}",
                bug.name
            );
            let expected = DEAD_ENDS.iter().find(|(name, _)| *name == bug.name).map(|(_, verdict)| *verdict);
            assert_eq!(wrong.verdicts, expected.as_slice(), "{}", bug.name);
            let ends = expected.is_some();
            assert!(ends || !wrong.broken.is_empty() || !same, "{} does no harm: {wrong:?}", bug.name);
        }
    }
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn heavy_each_guarantee_is_broken_by_an_injected_bug() {
    // In a protocol without injected bugs, the normal rules violate the guarantees, as the transcripts show.
    let can_break = |profile: &&Profile| profile.bugs().next().is_some();
    for profile in PROTOCOLS.iter().map(|entry| entry.profile).filter(can_break) {
        let broken: BTreeSet<&str> =
            profile.bugs().flat_map(|bug| halves(profile.name, bug.name).0[0].broken.clone()).collect();
        let given: BTreeSet<&str> = profile.guarantees.iter().map(|guarantee| guarantee.id).collect();
        assert_eq!(broken, given, "{}", profile.name);
    }
}

#[test]
fn the_verdict_depends_on_pending_requests_and_on_what_blocks_them() {
    for (name, lines, right) in [
        ("paxos", &["request n1 X", "crash n1", "deliver n1>n2 prepare"][..], "idle"),
        ("paxos", &["request n1 X", "settle", "crash n2"], "reached"),
        ("raft", &["crash n3", "fire n1 election", "settle"], "idle"),
        ("raft", &["crash n3", "fire n1 election", "settle", "request n1 x"], "alive"),
        ("raft", &["crash n3", "fire n1 election", "settle", "request n1 x", "crash n2"], "stuck"),
        ("raft", &["crash n3", "fire n1 election", "settle", "crash n2"], "closed"),
        (
            "raft",
            &["plant n1 log=1:a", "plant n2 log=1:a", "break up-to-date-strict", "crash n3"],
            "stuck within the bounds",
        ),
        ("raft", &["plant n1 log=1:a", "break up-to-date-strict", "crash n1"], "closed within the bounds"),
        ("paxos", &["break refuse-numbers", "request n1 X"], "dead"),
    ] {
        let mut session = Session::new(Setup::new(protocol(name).unwrap())).unwrap();
        lines.iter().for_each(|line| drop(session.read(line, &mut |_| {}).unwrap()));
        assert_eq!(verdict(&session), right, "{name}: {lines:?}");
    }
}

/// Explanations treat a run as correct if its first step removes the bug.
#[test]
fn no_bug_acts_before_the_first_step() {
    for entry in PROTOCOLS {
        let correct = Session::new(Setup::new(entry)).unwrap();
        for bug in entry.profile.bugs() {
            let mut setup = Setup::new(entry);
            setup.set("break", bug.name).unwrap();
            let mut fixed = Session::new(setup).unwrap();
            let command = fixed.parse(&format!("mend {}", bug.name)).unwrap().unwrap();
            fixed.run(command, &mut |_| {}).unwrap();

            assert_eq!(
                fixed.history().cluster().fingerprint(),
                correct.history().cluster().fingerprint(),
                "{}",
                bug.name
            );
        }
    }
}
