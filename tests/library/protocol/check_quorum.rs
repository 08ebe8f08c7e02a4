//! What CheckQuorum does about a leader that can send but not receive, alone and with PreVote.

use crate::common::sessions::session_from_script;

/// Asserts a condition after n1 has been elected, and has then received nothing for three seconds.
fn assert_after_fault(options: &str, condition: &str) {
    let fault = "fire n1 election\nsettle\ncut n2>n1\ncut n3>n1\nrun 3s";
    session_from_script(&format!("cluster raft nodes=3 seed=1 {options}\n{fault}\nexpect {condition}\n"));
}

#[test]
fn without_check_quorum_the_leader_is_never_replaced() {
    assert_after_fault("", "led|length == 1 and n1.role == 'leader'");
}

#[test]
fn with_check_quorum_alone_the_old_leader_deposes_one_successor_after_another() {
    assert_after_fault("option=check_quorum=on", "led|length > 4 and n1.role != 'leader' and n1.term > 5");
}

#[test]
fn with_prevote_too_the_first_successor_stays() {
    assert_after_fault("option=check_quorum=on option=prevote=on", "led|length == 2 and n1.role != 'leader'");
}
