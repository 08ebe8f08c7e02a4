//! The verdict of what-if on every injected bug.

use super::{report, verdicts};
use crate::commands::Place;
use crate::common::program::synod;
use crate::common::tier::{by_tier, in_parallel};
use Expected::{Both, Nothing, Safe, Stuck, Violated};
use std::collections::BTreeSet;
use synod::catalog::{self, PROTOCOLS};
use synod::model::BugEffect;

#[derive(Clone, Copy, Debug, PartialEq)]
enum Expected {
    /// Progress is left open: it has no agreed meaning once logs disagree.
    Violated,
    Both,
    Stuck,
    /// Progress is left open: the bug has a dead end, but one that few runs reach.
    Safe,
    /// The bug only costs time, or it needs real timers or one-way links.
    Nothing,
}

const VERDICTS: &[(&str, Expected, &str)] = &[
    (
        "raft",
        Violated,
        "forget-vote forget-suffix forget-term random-leader article-request-vote append-clears-vote \
        no-up-to-date length-only witness-votes-blind vote-for-all late-vote lead-at-once \
        majority-of-live append-at-end truncate-on-heartbeat replace-all keep-tail confirm-unwritten \
        article-append follower-commit-unbounded follower-commit-backwards commit-all-sent \
        match-log-end commit-at-once length-confirm-1 commit-own-length clear-log count-learners \
        commit-old-term leader-local-read snapshot-discards-log direct-reconfig reconfig-no-barrier \
        leave-joint-early",
    ),
    ("raft", Both, "length-confirm-3"),
    ("raft", Stuck, "give-up refuse-all up-to-date-strict commit-never never-leave-joint step-down-early"),
    ("raft", Safe, "vote-by-list"),
    ("raft", Nothing, "vote-once old-heartbeat refusal-resets-timer transfer-keeps-serving"),
    (
        "paxos",
        Violated,
        "forget-promise forget-all promise-as-accepted reuse-number no-promise report-nothing \
        count-old-promise quorum-half adopt-nothing own-value adopt-lowest adopt-if-majority \
        adopt-most-common skip-prepare accept-keeps-promise no-ballots count-values",
    ),
    ("paxos", Stuck, "lock-on-prepare refuse-numbers first-come-vote accept-strict"),
    (
        "multi-paxos",
        Violated,
        "forget-promise forget-all promise-as-accepted reuse-number count-old-promise quorum-half \
        adopt-nothing own-value",
    ),
    ("two-phase-commit", Violated, "forget-yes commit-early tell-before-write abort-alone"),
    ("two-phase-commit", Both, "yes-always"),
];

fn cases() -> impl Iterator<Item = (&'static str, &'static str, Expected)> {
    VERDICTS
        .iter()
        .flat_map(|(protocol, expected, bugs)| bugs.split_whitespace().map(|bug| (*protocol, bug, *expected)))
}

#[test]
fn the_table_has_every_bug_and_agrees_with_the_rules() {
    let profiles = PROTOCOLS.iter().map(|entry| entry.profile);
    let all: BTreeSet<_> =
        profiles.flat_map(|profile| profile.bugs().map(|bug| (profile.name, bug.name))).collect();
    assert_eq!(cases().map(|(protocol, bug, _)| (protocol, bug)).collect::<BTreeSet<_>>(), all);
    for (protocol, bug, expected) in cases() {
        let profile = catalog::protocol(protocol).unwrap().profile;
        for row in profile.counterexamples_of(profile.bug(bug).unwrap()) {
            let wanted = if matches!(row.effect, BugEffect::Violates(_)) { Violated } else { Stuck };
            assert!([wanted, Both].contains(&expected), "{protocol} {bug}");
        }
    }
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn heavy_every_bug_gets_its_verdict() {
    let quick = ["no-up-to-date", "own-value", "give-up", "abort-alone", "vote-once"];
    let cases = cases().filter(|(_, bug, _)| by_tier(quick.contains(bug), true));
    let lengths = in_parallel(cases, |(protocol, bug, expected)| {
        // The search for a violation ends when it finds one, so only the others need a smaller budget.
        let steps = by_tier("4000", if matches!(expected, Violated | Both) { "500000" } else { "60000" });
        let report = report(&Place::new(), &[protocol, "--break", bug, "--steps", steps], &[]);
        let [safety, progress] = verdicts(&report);
        let found = match (safety == "violated", progress == "stuck") {
            (true, true) if expected != Violated => Both,
            (true, _) => Violated,
            (false, _) if expected == Safe => Safe,
            (false, true) => Stuck,
            (false, false) => Nothing,
        };
        assert_eq!(found, expected, "{protocol} {bug}: {report}");
        report["violation"]["events"].as_u64()
    });
    let mut lengths: Vec<u64> = lengths.into_iter().flatten().collect();
    lengths.sort_unstable();
    assert!(lengths[lengths.len() / 2] <= 20, "{lengths:?}");
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn append_at_end_gets_a_cluster_stuck_once_its_members_can_change() {
    let place = Place::new();
    let bug = ["raft", "--bug", "append-at-end", "--nodes", "3"];
    let fixed = report(&place, &[&bug[..], &["--steps", "2000"]].concat(), &[]);
    assert!(fixed["not_tried"].as_array().unwrap().contains(&"members".into()), "{fixed}");

    // The only remaining member has acknowledged the change without storing it, so it needs the removed node's vote.
    let changing = report(&place, &[&bug[..], &["--steps", "20000", "--option", "members=2"]].concat(), &[]);
    assert_eq!(verdicts(&changing)[1], "stuck");
    let script = changing["stuck"]["script"].as_str().unwrap();
    place.play(format!("{script}run 10s\nexpect leaders|length == 0\n"), &["--quiet"]).good();
}

#[test]
fn progress_is_unknown_with_a_bug_in_a_timer() {
    for bug in ["old-heartbeat", "refusal-resets-timer"] {
        let text = synod("en", &["what-if", "raft", "--bug", bug, "--steps", "200"], "").out;
        assert!(text.contains("ignores the clock") && !text.contains("never stuck"), "{text}");
        assert_eq!(
            report(&Place::new(), &["raft", "--bug", bug, "--steps", "200"], &[])["ignores_timer_bug"],
            true
        );
    }
}

#[test]
fn a_twin_does_not_vouch_for_a_bug_in_a_timer_either() {
    for (bug, is_in_timer) in [("old-heartbeat", true), ("vote-once", false)] {
        let output = synod("en", &["play", "raft", "-", "--twin", bug], "run 200ms\nshow twin\n");
        for text in [output.out, output.err] {
            assert_eq!(text.contains("The timeouts were copied"), is_in_timer, "{text}");
        }
    }
}
