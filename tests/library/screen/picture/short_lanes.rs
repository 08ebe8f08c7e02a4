//! On a short screen, pending events move together so that the past of the current round stays in view.

use crate::common::tier::Thin;
use crate::screen::driver::{key, press};
use crate::screen::harness::{App, home_lab, render, rows, screen_buffer};

const SMALL: (u16, u16) = (80, 24);
const WRITTEN: &str = "<elect-leader> <commit-write> →";

fn failover() -> App {
    home_lab("raft", &format!("{WRITTEN} k → → →"))
}

/// The rows between the cards and the logs.
fn lanes(screen: Vec<String>) -> Vec<String> {
    let below_cards = screen.into_iter().skip_while(|row| !row.contains('╰')).skip(1);
    below_cards.take_while(|row| !row.contains("index 1")).collect()
}

fn small_lanes(app: &App) -> Vec<String> {
    lanes(rows(&screen_buffer(app, SMALL)))
}

#[test]
fn a_failover_shows_the_crash_the_request_and_the_votes_at_once() {
    let lanes = small_lanes(&failover());
    let texts = ["crashed", "RequestVote", "vote granted", "in flight", "heartbeat"];
    assert!(lanes.len() == 5 && lanes.iter().zip(texts).all(|(row, text)| row.contains(text)), "{lanes:#?}");
}

#[test]
fn the_divider_names_the_selected_message_above_its_mark_and_no_row_moves() {
    let mut app = failover();
    let first = small_lanes(&app);
    let mut receivers = Vec::new();
    for _ in 0..3 {
        let lanes = small_lanes(&app);
        assert_eq!((&lanes[..3], &lanes[4]), (&first[..3], &first[4]));

        let (before, name) = lanes[3].split_once("space: n5 → n").unwrap();
        let receiver: usize = name[..1].parse().unwrap();
        let lane = 16 * receiver - 9;
        assert!((lane - 16..=lane).contains(&before.chars().count()), "{lanes:#?}");
        receivers.push(receiver);
        press(&mut app, "↓");
    }
    receivers.sort_unstable();
    assert_eq!(receivers, [2, 3, 4]);
}

#[test]
fn a_lone_timer_stands_on_the_divider() {
    let lanes = small_lanes(&home_lab("raft", WRITTEN));
    assert!(
        lanes[0].contains("Append x=1") && lanes[3].contains("◷") && lanes[3].contains('╌'),
        "{lanes:#?}"
    );
}

#[test]
fn a_finished_election_earns_no_room_above_a_write() {
    let lanes = small_lanes(&home_lab("raft", "<elect-leader> → c enter"));
    assert!(lanes[0].contains("client request") && lanes.concat().contains("in flight"), "{lanes:#?}");
}

#[test]
fn a_standing_wall_reaches_up_between_the_cards() {
    for start in ["<elect-leader>", WRITTEN].thin(2) {
        let mut app = home_lab("raft", &format!("{start} x [in the minority]"));
        for _ in 0..4 {
            let screen = rows(&screen_buffer(&app, SMALL));
            assert!(screen.iter().any(|row| row.contains("voted n") && row.contains('┃')), "{screen:#?}");
            press(&mut app, "→");
        }
    }
}

#[test]
fn a_moving_message_is_an_arrowhead_and_no_further_sender() {
    let mut app = home_lab("raft", &format!("{WRITTEN} k →"));
    app.size = SMALL;
    app.key(key("→").unwrap());

    let mut broadcasts = Vec::new();
    while let Some(interval) = app.time_to_next_tick() {
        broadcasts
            .extend(lanes(rows(&render(&mut app))).into_iter().filter(|row| row.contains("RequestVote")));
        app.tick(interval);
    }
    assert!(broadcasts.iter().all(|row| row.matches('●').count() == 1), "{broadcasts:#?}");
    assert!(broadcasts.iter().any(|row| row.contains("·◀─")), "{broadcasts:#?}");
}

#[test]
fn the_name_of_the_selected_message_stays_on_its_side_of_a_wall() {
    let lanes = small_lanes(&home_lab("raft", "<elect-leader> → x [in the minority] c enter"));
    let divider = lanes.iter().find(|row| row.contains("in flight")).unwrap();
    assert!(divider.split_once('┃').unwrap().0.contains("n1 → n2"), "{lanes:#?}");
}
