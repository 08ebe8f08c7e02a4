//! The walk's rules on ways that its tour does not take.

use super::Setting;
use super::findings::Findings;
use super::user::User;
use crate::common::sessions::session;
use crate::common::tier::sample;
use crate::screen::course::missions;
use crate::screen::harness::NARROW;
use synod::i18n::Language;

const WRITE: &str = "→,→,→,→,c";

/// Checks a run whose moves are separated by commas.
fn check_keys(mut user: User, run: &str) -> Findings {
    for keys in run.replace('W', WRITE).split(',') {
        user.press(keys);
    }
    user.undo();
    user.findings
}

/// Checks such runs in a home lab.
fn check(protocol: &'static str, runs: &[&str]) {
    let mut findings = Findings::default();
    for run in runs {
        findings.merge(check_keys(User::after(Setting::large(protocol), &[]), run));
    }
    findings.assert_none(protocol);
}

#[test]
fn kills_and_rivals_in_raft_are_told_consistently() {
    check(
        "raft",
        &[
            "k,→,→,→,→,r,→",
            "W,space,space,k,k,→,→,→",
            "W,2 k,→,→,→,r,→,→",
            "2 t,4 t,→,→",
            "W,→,→,k,→,→,→,→,→",
            "W,space,2 k,3 k,4 k,→,→",
            "5 t,→,→,→,→,x",
        ],
    );
}

#[test]
fn kills_and_rivals_in_paxos_are_told_consistently() {
    check(
        "paxos",
        &[
            "→,→,→,→,k,c,→,→,→,→,→,4 r",
            "→,→,→,→,k,r,→",
            "→,→,→,→,→,space,k,k",
            "→,→,→,c,→,space,2 k,k,→,→,→,→",
            "→,→,→,space,space,k,k,c,→",
            "→,→,→,→,→,→,1 k,c,→,→,→,→,→,1 r,→",
        ],
    );
}

/// Checks a run in a lab of three nodes, on the smallest screen that has all parts.
fn check_small(protocol: &str, options: &[(&str, &str)], run: &str) {
    let settings = [&[("nodes", "3")], options].concat();
    check_keys(User::in_lab(session(protocol, &settings), NARROW, Language::En), run).assert_none(protocol);
}

#[test]
fn trackers_follow_refusals_and_open_rounds() {
    check_small("two-phase-commit", &[], "→,→,→,→,c,→,1 k,→");
    check_small("raft", &[("option", "prevote=on")], "→,→,→,→,→,→,1 t,→,→");
    check_small("multi-paxos", &[], "→,2 c,→,→");
    check("paxos", &["→,k,k,r,c,→,→,→,→,→,5 c,→"]);
}

#[test]
fn trackers_wait_for_decides_and_name_every_repair() {
    check("paxos", &["→,→,→,→,→,→,c,→,→,→,→"]);
    check("raft", &["W,→,→,→,c,space,k,k,4 t,→,→,→"]);
}

#[test]
fn the_status_line_the_wall_and_the_bands_agree_with_the_cards() {
    check_small("passive", &[], "→,→,→,x 2,3 c,→,1 k,→,3 k,→,→");
    let paxos = |size| User::after(Setting { size, ..Setting::large("paxos") }, &[]);
    check_keys(paxos(NARROW), "→,x 2").assert_none("wall");
    check_keys(paxos((120, 30)), "→,→,→,→,d,d,d,→,→,→,5 c").assert_none("bands");
}

#[test]
fn hints_offer_one_key_that_helps() {
    check("paxos", &["→,k,→,r,→,→", "1 k,2 k,→,→,→,→"]);
    check_small("multi-paxos", &[], "→,2 k,1 k,k,→");
}

#[test]
fn dueling_proposers_and_a_split_vote_are_told_consistently() {
    for protocol in super::HOME_LABS {
        let mut user = User::after(Setting::large(protocol), &["N 5".into()]);
        for _ in 0..9 {
            user.press("→");
        }
        user.findings.assert_none(protocol);
    }
}

#[test]
fn playback_with_a_kill_is_told_consistently() {
    for protocol in super::HOME_LABS {
        let mut user = User::after(Setting::large(protocol), &["→ p".into()]);
        for keys in ["k", "r", "2 k"] {
            for _ in 0..6 {
                user.watch();
            }
            user.press(keys);
        }
        user.findings.assert_none(protocol);
    }
}

#[test]
fn a_kill_in_a_mission_is_told_consistently() {
    let mut findings = Findings::default();
    for mission in sample(synod::tui::home::missions(), 3) {
        let mut user = User::of(missions::open(&mission.task, Language::En));
        user.app.size = super::LARGE;
        user.keys.push(format!("({})", mission.task));
        for keys in ["c", "→", "space", "k", "→", "→", "r", "→"] {
            user.press(keys);
        }
        findings.merge(user.findings);
    }
    findings.assert_none("missions");
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn rare_pairs_of_faults_are_told_consistently() {
    check("paxos", &["→,→,4 k,c,→,→,5 k,→,→", "→,→,→,→,→,→,1 k,space,4 k,→,→,→,→,3 k,→"]);
    check(
        "raft",
        &["W,→,→,space,space,4 t,→,2 t,→,→,→", "W,→,→,→,k,W,space,space,5 k,k,→,space,space,3 k,k,3 r,→"],
    );
    check(
        "raft",
        &[
            "→,→,→,→,space,↓ d,↓*2 d",
            "W,→,→,→,k,W,→,→,→,1 r,→,space,space,2 t,→,space,space,x 2,→,→,→,→",
            "W,space,1 k,k,space,5 t,→,→,→,c,→,→,→,1 r,→,→",
            "W,→,→,space,space,x 1,→,→,space,space,2 k,→,1 c,4 c,2 r,→,→,→,→,→,x,→,→,→,→",
        ],
    );
    check(
        "raft",
        &[
            "W,space,space,1 k,k,→,→,→,1 r,→,→,→,3 t,→",
            "W,→,→,→,k,W,→,→,space,x 1,c,→,→,→,space,space,5 c,→,2 c,→,→,→,x,→,→,→,→",
        ],
    );
    check(
        "raft",
        &[
            "→,space,1 k,k,1 r,space,space,5 k,→",
            "→,→,3 t,space,space,d,→,→,→,→,→",
            "space,space,5 t,space,3 t,→,→,→",
        ],
    );
    check("passive", &["→,→,→,k,→,→,→,c,→,→,1 r,→,→,x,c,→,space,space,5 t,→,→"]);
}
