//! The trail as it is drawn. `explain/claims/steps/trail.rs` checks its rows against random runs.

use crate::common::tier::Thin;
use crate::screen::driver::press;
use crate::screen::harness::{
    App, NARROW, WIDE, assert_screen_snapshot, assert_shows, home_lab, lab, narrow_screen, screen,
    screen_prose, until_quiet,
};
use crate::screen::picture::whole::played;
use std::time::Duration;
use synod::i18n::Language;
use synod::tui::terminal::KeyCode;

const WRITTEN: &str = "→*4 c enter →*4";
/// The leader has crashed and restarted while its write is in flight.
const RESTARTED: &str = "→*4 c enter k r";

fn row_count(app: &App) -> usize {
    lab(app).run.cache().trail.rows.len()
}

#[test]
fn rivals_a_failover_and_a_repair_are_drawn_as_in_a_textbook() {
    assert_screen_snapshot("trail-duel", &home_lab("paxos", "→*2 5 c enter →*3"), (120, 30));
    assert_screen_snapshot("trail-votes", &home_lab("raft", &format!("{WRITTEN} k →*2 space")), WIDE);
    assert_screen_snapshot("trail-split", &home_lab("raft", "1 t 5 t 3 k →"), NARROW);

    let mut app = home_lab("raft", &format!("{WRITTEN} x 1 c enter →*7 c enter →"));
    assert_screen_snapshot("trail-partition", &app, NARROW);
    press(&mut app, "→*3 x enter →*3");
    assert_screen_snapshot("trail-repair", &app, NARROW);
    assert_screen_snapshot("trail-repair", &app, (200, 55));
}

#[test]
fn a_paxos_round_takes_five_rows_and_a_failover_eight() {
    assert_eq!(row_count(&home_lab("paxos", "→*6")), 5);
    assert_eq!(row_count(&home_lab("raft", &format!("{WRITTEN} k →*3"))), 8);
}

#[test]
fn every_futile_election_of_a_minority_has_its_row() {
    for time_passes in ["`:run 1s` enter", "→*12"].thin(2) {
        let app = home_lab("raft", &format!("→*4 `:partition n1,n2,n3 | n4,n5` enter {time_passes}"));
        let history = lab(&app).run.session().history();
        let is_timeout = |id: &_| history.moment(*id).unwrap().command.to_string().contains("election");
        let timeouts: Vec<_> = history.path(history.cursor()).into_iter().filter(is_timeout).collect();
        assert!(timeouts.len() > 3);

        let rows = &lab(&app).run.cache().trail.rows;
        let row_of = |id: &_| rows.iter().position(|row| row.steps.contains(&history.depth(*id))).unwrap();
        assert!(timeouts.iter().map(row_of).is_sorted_by(|upper, lower| upper < lower));
    }
}

#[test]
fn a_short_trail_skips_no_futile_ballot() {
    let mut app = home_lab("paxos", "1 k 2 k →*7");
    for language in Language::all() {
        app.language = language;
        let text = narrow_screen(&mut app);
        let places = [1, 2, 3].map(|round| text.find(&format!("Prepare({round}.n4)")).expect(&text));
        assert!(places.is_sorted(), "{text}");
    }
}

#[test]
fn a_denial_keeps_its_row_and_does_not_split_the_granted_votes() {
    let mut app = home_lab("raft", "→*4 c enter space k k →*3");
    let text = narrow_screen(&mut app);
    assert!(text.contains("denied") && !text.contains("also arrives"), "{text}");

    press(&mut app, "→");
    let text = screen(&mut app, (120, 50));
    // One row of votes is that of the first election.
    assert_eq!([text.matches("denied").count(), text.matches("vote granted").count()], [1, 2], "{text}");
}

#[test]
fn short_lanes_give_the_row_of_the_partitions_caption_to_the_trail() {
    let mut app = home_lab("raft", "→*4 c enter →*2 x enter c enter →*5");
    let text = narrow_screen(&mut app);
    assert!(text.contains("RequestVote") && text.contains('┃') && !text.contains("minority"), "{text}");
    assert!(screen(&mut app, WIDE).contains("minority"));
}

#[test]
fn both_compared_runs_draw_their_futile_attempts() {
    let mut app = home_lab("raft", "v [Compare runs] [CheckQuorum] 1 k 2 k 3 k →*9");
    let text = screen(&mut app, (200, 55));
    let halves = text
        .lines()
        .map(|row| (String::from_iter(row.chars().take(100)), String::from_iter(row.chars().skip(100))));
    let (own, other): (String, String) = halves.unzip();
    for half in [own, other] {
        assert!(half.matches("vote granted").count() >= 3, "{text}");
    }
}

/// Asserts that the last row of the trail has the four replies to n1's write, and that the words are about them.
#[track_caller]
fn assert_shows_ignored_replies(app: &mut App) {
    let text = narrow_screen(app);
    assert!(
        text.contains("◀─ success ─────●") && text.contains("n1 ignores n2's, n3's, n4's and n5's"),
        "{text}"
    );
    assert_eq!(lab(app).run.cache().trail.rows.last().unwrap().arrows.len(), 4);
}

#[test]
fn the_replies_to_a_restarted_leader_arrive_in_a_phase_of_their_own_and_keep_their_row() {
    let mut app = home_lab("raft", &format!("{RESTARTED} →"));
    app.key(KeyCode::Right.into());
    while let Some(interval) = app.time_to_next_tick() {
        assert!(narrow_screen(&mut app).contains("success"), "the replies vanish during the animation");
        app.tick(interval);
    }
    assert_shows_ignored_replies(&mut app);

    press(&mut app, "→ →");
    assert!(screen(&mut app, WIDE).contains("◀─ success ─────●"));
}

#[test]
fn playback_shows_the_replies_to_a_restarted_leader() {
    let mut app = home_lab("raft", &format!("{RESTARTED} → f `automatic writes` enter p"));
    while !lab(&app).run.facts().messages.is_empty() {
        assert!(lab(&app).playback.playing);
        app.tick(Duration::from_millis(50));
    }
    assert_shows_ignored_replies(&mut app);
}

#[test]
fn only_the_rows_of_the_last_key_are_recent() {
    let recent = |app: &App| -> Vec<bool> {
        let trail = &lab(app).run.cache().trail;
        trail.rows.iter().map(|row| row.has_step_after(trail.recent_after_step)).collect()
    };
    let mut app = home_lab("paxos", "→*4");
    assert_eq!(recent(&app), [false, false, true]);
    press(&mut app, "2 ↓");
    assert_eq!(recent(&app), [false, false, true]);
    press(&mut app, "u");
    assert_eq!(recent(&app), [false, true]);
    press(&mut app, "`:settle` enter");
    assert_eq!(recent(&app), [false, false, true, true, true]);
}

#[test]
fn the_sentence_waits_for_its_messages() {
    let mut app = home_lab("paxos", "<send-proposal>");
    app.key(KeyCode::Right.into());
    app.tick(Duration::from_millis(100));
    let moving = narrow_screen(&mut app);
    assert!(moving.contains("no value chosen yet") && !moving.contains("is now chosen"), "{moving}");

    until_quiet(&mut app);
    assert!(narrow_screen(&mut app).contains("X is now chosen"));
}

#[test]
fn a_label_has_the_field_that_decides() {
    let mut app = home_lab("raft", "→*4 5 k 1 c enter →*4 5 r t →");
    let text = screen(&mut app, (240, 55));
    assert!(
        text.contains("RequestVote (empty log)")
            && text.contains("⊕ restarted")
            && text.contains("─ RequestVote ──"),
        "{text}"
    );

    let text = screen(&mut home_lab("paxos", "→*4 4 k 5 c enter →*4"), WIDE);
    assert!(text.contains("Promise (X in 1.n4)"), "{text}");
}

#[test]
fn a_promise_shows_its_report_even_if_it_is_late_or_long() {
    let late = "cluster paxos nodes=5 option=acceptors=3; request n4 X; deliver n4>n2,n3; deliver n2,n3>n4; deliver n4>n3 propose; \
                request n5 Y; deliver n5>n1,n2,n3; deliver n1,n2,n3>n5";
    let text = screen(&mut played(late, ""), WIDE);
    assert!(text.contains("─ Promise (X in 1.n4) ─"), "{text}");

    let long =
        "cluster multi-paxos nodes=5; request n1 x=1; settle; request n1 x=2; settle; request n3 x=3; settle";
    let text = screen(&mut played(long, ""), (240, 50));
    assert!(text.contains("Promise (with values)"), "{text}");
}

#[test]
fn on_a_narrow_screen_the_labels_have_a_column() {
    assert_screen_snapshot("trail-votes", &home_lab("raft", &format!("{WRITTEN} k →*2 space")), (44, 30));
}

#[test]
fn the_map_stays_until_it_is_switched_off() {
    let mut app = home_lab("raft", "v [Map] →*2 w esc");
    for size in [NARROW, WIDE] {
        assert!(!screen(&mut app, size).contains("─▶"));
    }
    press(&mut app, "v [Map]");
    assert!(narrow_screen(&mut app).contains("─ RequestVote ─▶"));
}

#[test]
fn idle_heartbeats_stay_on_the_lane_of_a_leader_between_two_close_ones() {
    let text = narrow_screen(&mut played("cluster raft nodes=3; timeout n2; settle", "→*3"));
    assert!(text.contains("◷ heartbeats continue"), "{text}");
}

#[test]
fn heartbeats_that_were_in_flight_are_drawn_until_the_next_key() {
    let mut app = home_lab("raft", "→*3 k r →");
    assert_shows(&mut app, "○─ heartbeat ───▶");
    press(&mut app, "→");
    assert!(!screen_prose(&mut app, NARROW).contains("heartbeat"));

    assert_shows(&mut home_lab("raft", "→*3 c enter → →"), "Replies to heartbeats from n2, n3, n4 and n5");
}

#[test]
fn an_idle_reply_does_not_push_the_cause_of_a_commit_out_of_view() {
    let mut app = home_lab("raft", "→*4 c enter 2 k 3 k 4 k →*2 r →*2");
    let shown = screen(&mut app, NARROW);
    assert!(shown.contains("Append x=1") && shown.contains("x=1 ✓ confirmed"), "{shown}");
    assert_shows(&mut app, "A reply to a heartbeat from n5 also arrives.");
}
