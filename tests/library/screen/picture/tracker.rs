//! The round tracker: its slots, the round that it shows, and rounds that fail or are overtaken.

use crate::common::tier::Thin;
use crate::screen::driver::press;
use crate::screen::harness::{App, WIDE, app, home_lab, lab, narrow_screen, node, screen_prose, session};
use crate::screen::picture::whole::played;
use synod::i18n::Language;

/// The tracker at 80x24, with single blanks.
fn tracker(app: &mut App) -> String {
    narrow_screen(app).lines().nth(1).unwrap().split_whitespace().collect::<Vec<_>>().join(" ")
}

#[test]
fn slots_fill_in_the_order_of_the_replies_and_stay_for_their_phase() {
    let mut app = played("cluster raft nodes=5; timeout n3", "→");
    for (delivery, expected) in [
        ("n5>n3", "Votes n3 n5 [ ] awaits 1 vote ▸ Leader"),
        ("n1>n3", "Votes n3 n5 n1 ▸ Leader ✓"),
        ("n2>n3", "Votes n3 n5 n1 ▸ Leader ✓"),
        ("n3>n1", "Votes ▸ Leader ✓"),
    ] {
        press(&mut app, &format!("`:deliver {delivery}` enter"));
        let row = tracker(&mut app).replace("Timeout ▸ ", "");
        assert_eq!(row, format!("Election of n3 RequestVote ▸ {expected}"));
    }
}

#[test]
fn every_phase_that_counts_replies_is_seen_with_full_slots() {
    for (script, phases) in [
        (
            "cluster raft nodes=3 option=prevote=on option=leader_noop=on",
            &["PreVote", "Votes", "Replicate"][..],
        ),
        ("cluster paxos nodes=3", &["Promise", "Propose X"]),
        ("cluster multi-paxos nodes=3", &["Promise", "Propose"]),
        ("cluster two-phase-commit nodes=3", &["Vote"]),
        ("cluster passive nodes=3; write n1 x=1", &["Update"]),
    ]
    .thin(3)
    {
        let mut app = played(script, "");
        let mut seen = String::new();
        for _ in 0..10 {
            press(&mut app, "→");
            seen += &tracker(&mut app).replace(char::is_numeric, "");
        }
        assert!(phases.iter().all(|phase| seen.contains(&format!("{phase} n n ▸"))), "{script}: {seen}");
    }
}

#[test]
fn selecting_a_node_shows_its_own_round() {
    let mut app = played("cluster paxos nodes=5", "→*2 5 c enter →*3 5");
    assert_eq!(lab(&app).tracker().rounds(1)[0].owner, Some(node(5)));
    press(&mut app, "1");
    assert_eq!(lab(&app).tracker().rounds(1)[0].owner, Some(node(1)));
}

#[test]
fn a_ballot_that_a_bug_has_finished_is_not_called_abandoned() {
    let script = "cluster paxos nodes=4 bug=quorum-half; partition n1,n2 | n3,n4; propose n1 X; settle";
    let row = tracker(&mut played(script, ""));
    assert!(row.ends_with("Decide X"), "{row}");
}

#[test]
fn the_repair_of_a_wiped_log_is_confirmed_only_when_the_reply_arrives() {
    let script = "timeout n1; settle; kill n3; write n1 x=1; settle; kill n2; wipe n2; restart n2; fire n1 heartbeat; \
                  deliver n1>n2; deliver n2>n1; deliver n1>n2";
    let mut app = played(script, "");
    assert_eq!(tracker(&mut app), "Repair n2 Reject ▸ Retry ▸ Copy ▸ Confirm");
    press(&mut app, "`:deliver n2>n1` enter");
    assert!(tracker(&mut app).ends_with("Confirm index 1 ✓"));
}

#[test]
fn participants_that_all_abort_a_committed_transaction_violate_atomicity() {
    let lines = ["request n1 n2-=30 n3+=30", "step 4", "cut n1 | n2,n3", "run 1s"];
    let mut app = app(session("two-phase-commit", &["abort-alone"], &lines), Language::En);
    let shown = screen_prose(&mut app, WIDE);
    assert!(shown.contains("VIOLATED: Atomicity"), "{shown}");
    assert!(shown.contains("Commit ▸ ✗ n2 and n3 cannot commit it"), "{shown}");
}

#[test]
fn a_ballot_that_its_own_proposer_replaced_is_not_called_preempted() {
    let lines = ["request n1 X", "step 3", "fire n1 retry", "deliver n1>n2 prepare", "deliver n1>n3 prepare"];
    let shown = screen_prose(&mut app(session("paxos", &[], &lines), Language::En), WIDE);
    assert!(shown.contains("promise sent promise sent 1.n1") && !shown.contains("preempted"), "{shown}");
}

#[test]
fn the_tracker_shows_no_abort_that_no_node_has_seen() {
    let mut app = home_lab("two-phase-commit", "→ → 1 k");
    let shown = screen_prose(&mut app, WIDE);
    assert!(shown.contains("Vote ▸ ✗ blocked"), "{shown}");
}

#[test]
fn a_candidate_for_a_term_that_has_a_leader_is_not_said_to_need_more_votes() {
    let deliveries =
        ["n1>n2", "n1>n4", "n2>n1", "n4>n1", "n3>n2", "n2>n3"].map(|link| format!("`:deliver {link}` enter"));
    let shown = screen_prose(&mut home_lab("raft", &format!("3 t 1 t {}", deliveries.join(" "))), (120, 36));
    assert!(shown.contains("n3 is still a candidate for term 1, which n1 has already won"), "{shown}");
    assert!(!shown.contains("awaits 2 votes"), "{shown}");
}

#[test]
fn in_a_split_vote_the_tracker_follows_the_explanation() {
    let mut app =
        played("cluster raft nodes=5; timeout n1; timeout n5; deliver n1>n2; deliver n5>n4; pause n3", "→*2");
    assert!(narrow_screen(&mut app).contains("n1 has 2 votes"));
    assert!(tracker(&mut app).contains("Votes n1 n2 [ ]"), "{}", narrow_screen(&mut app));
}

/// The numbers of the nodes whose rounds get two rows.
fn tracked(app: &App) -> Vec<u8> {
    let rounds = lab(app).tracker().rounds(2);
    assert_eq!(rounds.len(), usize::from(lab(app).tracker().rows()));
    rounds.iter().map(|round| round.owner.unwrap().number()).collect()
}

#[test]
fn two_rivals_have_a_row_each() {
    assert_eq!(tracked(&home_lab("raft", "5 t")), [5]);
    assert_eq!(tracked(&home_lab("raft", "1 t 5 t 3 k →")), [1, 5]);
    assert_eq!(tracked(&home_lab("paxos", "→*2 5 c enter →*3")), [4, 5]);
    assert_eq!(tracked(&played("cluster multi-paxos; write n1 x=1; write n3 x=2", "")), [1, 3]);
}

#[test]
fn of_three_rivals_the_selected_and_the_newest_are_shown() {
    let script = "cluster raft nodes=5; timeout n1; timeout n2; timeout n2; timeout n3";
    assert_eq!(tracked(&played(script, "1")), [1, 2]);
    assert_eq!(tracked(&played(script, "3")), [2, 3]);
}

#[test]
fn a_rejected_ballot_cannot_win_and_is_preempted_once_the_rejections_have_arrived() {
    let mut app = home_lab("paxos", "→*2 5 c enter →*3 4");
    assert!(tracker(&mut app).contains("Propose X [ ] [ ] cannot win"), "{}", narrow_screen(&mut app));
    press(&mut app, "`:deliver n1,n2,n3>n4` enter 4");
    assert!(tracker(&mut app).contains("preempted"), "{}", narrow_screen(&mut app));
}

#[test]
fn a_round_that_too_many_have_refused_awaits_nobody() {
    for (mut app, expected) in [
        (played("cluster raft nodes=3 option=prevote=on", "→*6 1 t → →"), "PreVote n1 [ ] cannot win"),
        (home_lab("paxos", "→ k k r c enter →*5 5 c enter →"), "Promise [ ] [ ] cannot win"),
        (
            played("cluster two-phase-commit nodes=3; request n1 n2-=500 n3+=500; deliver n1>n2", ""),
            "Vote [ ] [ ] cannot commit",
        ),
    ] {
        assert!(tracker(&mut app).contains(expected), "{}", narrow_screen(&mut app));
    }
}

#[test]
fn the_tracker_shows_the_request_that_the_words_are_about() {
    for (mut app, expected) in [
        (home_lab("raft", "<elect-leader> c enter c enter"), "Entry 2"),
        (played("cluster multi-paxos nodes=3", "→*3 c enter"), "n1's slot 2"),
        (played("cluster two-phase-commit nodes=3", "→*4 c enter → 1 k →"), "Txn 2"),
    ] {
        assert!(tracker(&mut app).starts_with(expected), "{}", narrow_screen(&mut app));
    }
}

#[test]
fn followers_that_reject_together_share_a_repair() {
    let mut app = home_lab("raft", "→*4 c enter →*3 c enter space k k 4 t →*3");
    assert!(
        tracker(&mut app).starts_with("Repair n2, n3 and n5 Reject at index 2"),
        "{}",
        narrow_screen(&mut app)
    );
}

#[test]
fn phases_that_a_bug_has_skipped_are_left_out() {
    let script = "cluster paxos nodes=5 option=acceptors=3 bug=skip-prepare; propose n4 X";
    for keys in ["", "→*3", "4 k"] {
        let row = tracker(&mut played(script, keys));
        assert!(row.starts_with("1.n4 Propose X"), "{row}");
    }
}

#[test]
fn an_entry_ends_with_the_leaders_mark_and_names_the_reply_where_that_fits() {
    let mut app = home_lab("raft", "→*4 c enter →");
    assert!(tracker(&mut app).ends_with("awaits 2 acks ▸ Mark committed"));
    assert!(screen_prose(&mut app, WIDE).contains("awaits 2 acks ▸ Mark committed and reply"));

    let phases: Vec<&str> =
        lab(&app).tracker().most_relevant_round().unwrap().phases.iter().map(|it| &*it.key).collect();
    assert_eq!(phases, ["tracker.append", "tracker.replicate", "tracker.commit", "tracker.reply"]);

    press(&mut app, "→");
    assert!(tracker(&mut app).ends_with("▸ Mark committed and reply ✓"));
    assert!(screen_prose(&mut app, (40, 12)).contains("▸ Reply ✓"));

    let mut without_client = played("cluster raft nodes=3 option=leader_noop=on; timeout n1; settle", "");
    assert!(tracker(&mut without_client).ends_with("▸ Mark committed ✓"));
}

#[test]
fn a_vote_is_split_only_if_a_majority_has_voted_whether_or_not_it_still_runs() {
    let rivals = "cluster raft nodes=5; timeout n1; timeout n2";
    let losses = "drop n1>n4; drop n1>n5; drop n2>n3; drop n2>n4; drop n2>n5";
    for (script, verdict) in [
        (format!("{rivals}; {losses}; drop n1>n3; settle"), "cannot win"),
        (format!("{rivals}; {losses}; settle"), "split vote"),
        (format!("{rivals}; {losses}; settle; kill n3"), "split vote"),
    ] {
        let tracker = tracker(&mut played(&script, ""));
        assert!(tracker.contains(verdict), "{script}\n{tracker}");
    }
}
