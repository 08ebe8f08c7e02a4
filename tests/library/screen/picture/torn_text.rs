//! Screens in which one text used to cut into another. Every frame passes the painter's guard against that.

use crate::screen::course::lesson::{home, lesson_after, screen};
use crate::screen::driver::press;
use synod::i18n::Language;
use synod::tui::app::State;

/// From the home screen to Raft with one committed write.
pub const RAFT_WRITE: &str = "↓ ↓ enter →*4 c enter →*3";

/// The program after these keys on the home screen, without animations.
pub fn from_home(keys: &str, size: (u16, u16), language: Language) -> State {
    let mut state = State { size, reduced_motion: true, ..home(language) };
    press(&mut state, keys);
    state
}

/// The row with this text after these keys.
fn row_with(text: &str, keys: &str, size: (u16, u16)) -> String {
    let rows = screen(&mut from_home(keys, size, Language::En), size);
    rows.iter().find(|row| row.contains(text)).unwrap_or_else(|| panic!("{}", rows.join("\n"))).clone()
}

#[test]
fn the_field_for_a_request_replaces_the_earlier_request() {
    assert!(!row_with("client:", &format!("{RAFT_WRITE} c"), (120, 36)).contains("irmed"));
}

#[test]
fn the_field_for_a_request_leaves_nothing_of_its_neighbor() {
    assert!(!row_with("client:", "↓ enter →*6 5 c", (120, 36)).contains('X'));
}

#[test]
fn the_field_for_a_request_spares_the_title_of_a_compared_run() {
    assert!(row_with("Multi-Paxos", "↓ ↓ enter N v enter c", (200, 50)).contains("Raft"));
}

#[test]
fn the_letter_of_a_side_spares_the_role_on_a_card() {
    let row = row_with("n1 acceptor", "↓ enter →*3 x 1 → → 5 c enter →*6", (120, 36));
    assert!(row.contains("n2 acceptor") && row.contains("n3 acceptor"), "{row}");
}

#[test]
fn a_wall_spares_the_letter_of_a_side() {
    let row = row_with("n1✓", "↓ enter →*3 x 1 → → 5 c enter →*6 a", (100, 30));
    assert!(row.contains("n2✓A"), "{row}");
}

#[test]
fn a_legend_that_is_too_long_for_the_screen_is_not_clipped() {
    let mut state = State { size: (60, 20), ..lesson_after("raft-retry", 0, "", Language::En) };
    press(&mut state, "enter pgdn");
    let shown = screen(&mut state, (60, 20)).join("\n");
    assert!(shown.contains("message sent earlier"), "{shown}");
}
