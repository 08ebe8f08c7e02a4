//! The walk's rules on ways that its tour does not take.

use super::Setting;
use super::findings::Findings;
use super::user::User;
use crate::common::sessions::session;
use crate::common::tier::{Thin, sample};
use crate::screen::course::missions;
use crate::screen::harness::{NARROW, record_deliveries};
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
    for run in runs.thin(3) {
        findings.merge(check_keys(User::after(Setting::large(protocol), &[]), run));
    }
    findings.assert_none(protocol);
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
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
            "W,k,r,→,→,→",
        ],
    );
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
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

#[test]
fn heartbeats_and_denied_votes_that_a_phase_passes_over_are_accounted_for() {
    for run in ["→,→,→,k,r,→", "→,→,→,c,→,space,→", "2 t,4 t,→,→,→"].thin(3) {
        check_free_play("raft", "--nodes 5 --seed 4", NARROW, run);
    }
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn a_new_leader_has_not_marked_the_committed_entries_of_the_old_one() {
    check_free_play("raft", "--nodes 5 --seed 4", NARROW, "W,c,→,k,→,→,→,→");
}

/// Checks a run in a lab of three nodes, on the smallest screen that has all parts.
fn check_small(protocol: &str, options: &[(&str, &str)], run: &str) {
    let settings = [&[("nodes", "3")], options].concat();
    check_keys(User::in_lab(session(protocol, &settings), NARROW, Language::En), run).assert_none(protocol);
}

/// Checks a run as free play prints it, in both languages.
fn check_free_play(protocol: &str, flags: &str, size: (u16, u16), run: &str) {
    let settings: Vec<_> = flags.split("--").filter_map(|flag| flag.trim().split_once(' ')).collect();
    for language in [Language::En, Language::Zh] {
        check_keys(User::in_lab(session(protocol, &settings), size, language), run).assert_none(flags);
    }
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn a_bar_does_not_hang_from_a_ballot_between_its_two() {
    let run = "1 k,→,→,→,→,→,→,r,5 c,→,→,3 k,→,→,→,→,r,2 k,4 k,r,c,→,→";
    check_free_play("paxos", "--nodes 5 --option acceptors=3", (120, 36), run);
}

#[test]
fn two_candidates_without_other_voters_have_no_split_vote() {
    check_free_play("raft", "--nodes 5", NARROW, "3 k,4 k,5 k,1 t,2 t,→,→,→");
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn a_denied_vote_keeps_its_election_in_the_tracker() {
    let flags = "--nodes 3 --seed 848 --option prevote=on --option check_quorum=on";
    let run = "space,→,→,space,→,→,→,→,→,→,→,→,c,c,c,1 k,k,→,→,→,1 r,→,→,→,3 t,→,→,1 k,k";
    check_free_play("raft", flags, NARROW, run);
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn a_notice_adds_that_a_voter_who_refused_is_down() {
    let run = "→,→,space,→,→,space,→,c,3 t,1 c,→,space,2 k,1 k,→";
    check_free_play("raft", "--nodes 3 --seed 644 --option members=3", (120, 30), run);
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn a_late_ack_is_not_a_confirmation_of_the_newest_write() {
    check_free_play("passive", "--nodes 6 --seed 531", NARROW, "→,→,→,→,→,c,5 k,2 c,→,5 r,space,4 c,→");
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn a_result_about_many_senders_is_whole() {
    check_free_play("raft", "--nodes 6 --seed 199", (120, 30), "→,space,5 k,5 r,4 c,→,→,→,→");
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn seven_nodes_with_several_requests_are_told_consistently() {
    let run = "→,7 k,→,→,→,space,7 c,→,4 c,6 c,→,→,→,→,→,→,5 c,→,c,space,7 r,→";
    check_free_play("raft", "--nodes 7 --seed 761", super::LARGE, run);

    let flags = "--nodes 7 --seed 177 --option prevote=on --option members=5";
    let run = "space,5 k,5 r,→,→,→,→,→,→,→,→,7 c,→,2 k,2 r,→,3 c,space,→,c,→,→,1 t,space,5 c,→,→,→,3 c,→";
    check_free_play("raft", flags, super::LARGE, run);
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn a_notice_names_every_node_that_is_cut_off() {
    check_free_play("passive", "--nodes 3", (120, 30), "c,c,space,x,→,c,→");
    check_free_play("two-phase-commit", "--nodes 6 --seed 154", NARROW, "→,→,→,6 c,→,x 1,→,→");
}

#[test]
fn a_notice_tells_of_all_missed_commands_and_promises_no_repair() {
    check_free_play("active", "--nodes 3", (120, 30), "c,c,space,d,2 k,→,x,c,→");
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn a_message_to_a_dead_node_is_lost_at_the_wall() {
    check_free_play("raft", "--nodes 3", NARROW, "W,c,space,x,c,→,3 t,→,→,c,1 k,→,→");
}

#[test]
fn a_preempted_ballot_is_preempted_in_the_tracker_too() {
    check_small("paxos", &[], "→,c,→,→,k,k");
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn trackers_follow_refusals_and_open_rounds() {
    check_small("two-phase-commit", &[], "→,→,→,→,c,→,1 k,→");
    check_small("raft", &[("option", "prevote=on")], "→,→,→,→,→,→,1 t,→,→");
    check_small("multi-paxos", &[], "→,2 c,→,→");
    check("paxos", &["→,k,k,r,c,→,→,→,→,→,5 c,→"]);
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn trackers_wait_for_decides_and_name_every_repair() {
    check("paxos", &["→,→,→,→,→,→,c,→,→,→,→"]);
    check("raft", &["W,→,→,→,c,space,k,k,4 t,→,→,→"]);
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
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
    for protocol in super::HOME_LABS.thin(2) {
        let mut user = User::after(Setting::large(protocol), &["N 5".into()]);
        for _ in 0..9 {
            user.press("→");
        }
        user.findings.assert_none(protocol);
    }
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn playback_with_a_kill_is_told_consistently() {
    for protocol in super::HOME_LABS.thin(2) {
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
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn a_kill_in_a_mission_is_told_consistently() {
    let mut findings = Findings::default();
    for mission in sample(synod::tui::home::missions(), 3).thin(3) {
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
            "space,3 t,→,→",
        ],
    );
    check("passive", &["→,→,→,k,→,→,→,c,→,→,1 r,→,→,x,c,→,space,space,5 t,→,→"]);
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn a_denial_that_is_drawn_for_the_words_overtakes_an_earlier_grant() {
    check("raft", &["W,→,→,→,k,→,→,→,→,5 k,5 r,→,→,→"]);
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn a_result_counts_a_list_of_nodes_that_includes_its_subject() {
    check_free_play("paxos", "--nodes 6 --seed 195", (120, 30), "x 1,→,c,6 c,→,→,→,4 k,k,→");
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn primaries_that_step_down_together_share_a_sentence_and_a_result() {
    let run = "→,→,c,→,x 1,5 k,5 r,→,1 c,→,3 c,→,→,→,→,space,space,→,x,3 c,→,→,→,→,x,→";
    check_free_play("passive", "--nodes 7 --seed 84 --option ack=majority", NARROW, run);
}

#[test]
fn the_client_above_a_card_is_that_of_the_tracker() {
    check_small("two-phase-commit", &[], "c,c,→");
    check_small("passive", &[], "c,c,space,d");
}

#[test]
fn a_restarted_coordinator_says_that_it_presumes_aborts() {
    check_small("two-phase-commit", &[], "c,c,→,→,space,k,k,→,c,r");
    check_small("two-phase-commit", &[], "c,c,k,r");
}

#[test]
fn no_hint_explains_a_bar_that_small_cards_lack() {
    check_free_play("paxos", "--nodes 7 --seed 4", NARROW, "→,→");
}

/// Screens that seeded keys seldom reach: the rejected slots of a stale leader, two followers with extra entries, and an
/// Append that a later one has overtaken.
pub fn rare_screens() -> Findings {
    let mut findings = Findings::default();
    for language in [Language::En, Language::Zh] {
        let user = User::in_lab(session("multi-paxos", &[("nodes", "3"), ("seed", "7")]), NARROW, language);
        findings.merge(check_keys(user, "c,→,→,c,c,d,d,space,space,space,space,1 k,k,2 c,3 c,→,→,→,→,→"));

        let user = User::after(Setting { language, ..Setting::large("raft") }, &[]);
        findings.merge(check_keys(user, "→,→,→,→,x,c,→,→,→,→,→,→,x,→,→,→,→"));

        let mut user =
            User::after(Setting { language, ..Setting::large("raft") }, &["→*4 c enter c enter".into()]);
        record_deliveries(&mut user.app, "n1>n2, n1>n2, n1>n5, n1>n4 #2, n1>n5, n1>n3 #2, n1>n3, n1>n4");
        findings.merge(check_keys(user, "→"));
    }
    findings
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn a_stale_leaders_slots_and_extra_entries_are_told_consistently() {
    let findings = rare_screens();
    findings.assert_none("rare screens");
    assert!(findings.has_applied(("Result: it does not say that a message came too late to matter", "raft")));
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn an_aborted_client_does_not_stay_under_the_commit_of_another() {
    check_free_play(
        "two-phase-commit",
        "--nodes 4",
        NARROW,
        "→,c,→,d,→,1 k,k,→,→,1 r,→,→,3 k,c,→,→,→,3 r,→,→,→",
    );
}

#[test]
fn a_notice_names_every_replica_with_a_gap() {
    check_free_play("active", "--nodes 4", NARROW, "→,d,3 k,→,2 c,→,3 r,3 c,x,→");
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn a_late_acceptance_is_drawn_for_the_words_below_the_decide_that_passed_its_tail() {
    check("paxos", &["→,→,→,→,→,→,1 k,1 r,c,5 k,k,5 r,c,→,→,→,space,space,↓ d,→"]);
}

#[test]
fn a_notice_adds_a_refusal_by_the_rival_that_the_words_only_mention() {
    let run = "→,x 2,→,↓*0 d,c,2 c,c,x enter,→,→,↓ d,→";
    check_free_play("raft", "--nodes 5 --seed 490 --option members=3", NARROW, run);
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn a_count_of_acceptances_comes_with_the_rejection_that_was_ignored() {
    let run = "→,x 2,4 c,→,→,→,c,2 k,space,x enter,→,→,space,5 k,→";
    check_free_play("multi-paxos", "--nodes 5 --seed 619", NARROW, run);
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn words_about_ignored_replies_lead_with_one_that_is_drawn() {
    let run = "→,→,→,c,→,1 c,→,4 k,k,→,→,4 r,→,→,→,space,→";
    check_free_play("paxos", "--nodes 7 --seed 231", super::LARGE, run);
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn a_result_that_several_learners_share_is_not_cut() {
    let run = "→,→,→,x 1,space,c,→,→,→,2 k,2 r,5 c,→,x,3 c,→,→,space,→,→,→,→,→";
    check_free_play("multi-paxos", "--nodes 5 --seed 662", (120, 30), run);
}
