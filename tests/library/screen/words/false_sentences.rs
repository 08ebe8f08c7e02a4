//! States in which an obvious sentence would be false.

use crate::screen::driver::press;
use crate::screen::harness::{app, screen_prose, session};
use synod::i18n::Language;

#[track_caller]
fn check(script: &str, keys: &str, right: &str, wrong: &str) {
    let mut app = app(session("raft", &[], &script.split("; ").collect::<Vec<_>>()), Language::En);
    press(&mut app, keys);
    let seen = screen_prose(&mut app, (110, 28));
    assert!(seen.contains(right) && !seen.contains(wrong), "{seen}");
}

#[test]
fn the_preview_of_a_kill_makes_no_forecast() {
    let script = "cluster raft nodes=5 seed=4";
    check(script, "<elect-leader> c enter space*3 1", "a connected majority remains", "can win");
}

#[test]
fn the_preview_of_a_kill_counts_a_follower_that_has_just_restarted() {
    let script = "cluster raft; timeout n1; settle; kill n3; restart n3; write n1 x=1; drop n1>n3; settle";
    check(script, "2", "a connected majority remains", "in contact");
}

#[test]
fn the_preview_of_a_kill_warns_of_the_last_majority() {
    let script = "cluster raft; kill n3";
    check(script, "2", "no connected majority remains", "can win");
}

#[test]
fn a_leader_stays_stale_when_its_successor_crashes() {
    let script = "cluster raft; timeout n1; settle; isolate n1; timeout n2; settle; kill n2";
    check(script, "", "stale", "] ● leader");
}

#[test]
fn a_fate_is_not_the_view_of_a_leader() {
    let script = "cluster raft; timeout n1; settle; isolate n1; write n1 x=1; timeout n2; settle; write n2 \
                  y=2; settle; kill n2";
    check(script, "", "✗ can never commit", "'s view");
}

#[test]
fn a_restarted_node_is_not_said_to_have_missed_a_commit() {
    let script = "cluster raft; timeout n1; settle; write n1 x=1; run 100ms";
    check(script, "3 k r", "✓ known committed", "has not heard");
}

#[test]
fn a_leader_that_forgot_its_own_commit_has_no_predecessor() {
    let script = "cluster raft; timeout n1; settle; write n1 x=1; settle; kill n1; restart n1; timeout n1";
    check(script, "`:settle` enter `:back 2` enter →", "is already committed", "earlier leader");
}

#[test]
fn healing_is_not_offered_if_nothing_would_be_resent() {
    let script = "cluster paxos; isolate n3; propose n1 X; settle";
    check(script, "→", "Only a new ballot", "to heal");
}

#[test]
fn a_node_that_missed_the_decision_is_told_to_propose() {
    let script = "cluster paxos; isolate n3; propose n1 X; settle";
    check(script, "→ x enter →", "Press c so that n3 proposes", "to heal");
}

#[test]
fn a_slow_link_between_other_nodes_is_not_blamed_for_a_timeout() {
    let script = "cluster raft nodes=5; timeout n1; settle; slow n2 400ms; timeout n1 heartbeat; kill n1";
    check(script, "→", "candidate", "slow message");
}

#[test]
fn an_old_message_does_not_make_its_sender_stale() {
    let script = "cluster raft; timeout n1; settle; write n1 x=1; hold n1>n3; settle; kill n1; restart n1; \
                  timeout n1; settle; release n1>n3";
    check(script, "enter", "rejects n1's outdated message", "stale leader");
}

#[test]
fn a_value_that_the_promises_rule_out_may_not_be_chosen() {
    let script = "cluster paxos nodes=2; propose n1 X; step 4; deliver n1>n1 propose; drop n1>n2 propose; \
                  settle; propose n2 Y";
    check(script, "→*2", "always adopts", "may already be chosen");
}

#[test]
fn the_inspector_shows_the_rule_that_refuses() {
    let script = "cluster raft option=lease=on; timeout n1; settle; timeout n2";
    check(script, "i", "✗ refuses this request", "would grant");
}

#[test]
fn the_end_of_a_leadership_is_explained_by_the_higher_term() {
    let script = "cluster raft nodes=3; timeout n1; settle; isolate n3; timeout n3; settle; heal; fire n1 \
                  heartbeat; settle";
    check(script, "`:show leaders` enter", "higher than", "nly the term");
}
