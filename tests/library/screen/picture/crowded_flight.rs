//! The lanes keep their arrows and their trail when more messages are in flight than they have rows for.

use crate::common::tier::Thin;
use crate::screen::course::lesson::{home, screen};
use crate::screen::driver::press;
use crate::screen::harness::{App, NARROW, WIDE, lab};
use crate::screen::picture::torn_text::{RAFT_WRITE, from_home};
use std::time::Duration;
use synod::i18n::Language;
use synod::tui::action::{LabCommand, UiCommand};
use synod::tui::app::update;
use synod::tui::lab::panes::{Pane, Target};

/// A slow leader has sent the same entry again and again.
fn resent() -> App {
    App(from_home(&format!("{RAFT_WRITE} x [Slow down] c enter →*7"), WIDE, Language::En))
}

#[test]
fn repeated_messages_are_folded_and_the_election_stays_in_view() {
    let mut app = resent();
    let shown = screen(&mut app, WIDE).join("\n");
    for text in ["in flight", "Append x=2 ×8", "n5 becomes leader of term 2"] {
        assert!(shown.contains(text), "{text}\n{shown}");
    }
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn the_arrow_keys_reach_every_folded_message_and_it_is_drawn() {
    let mut app = resent();
    let mut waiting: Vec<_> =
        lab(&app).run.facts().messages.iter().map(|flight| flight.message.id()).collect();
    for _ in 0..waiting.len() + 6 {
        press(&mut app, "↓");
        let Some(Target::Message(id)) = lab(&app).selection.event else { continue };
        let click =
            Some(UiCommand::LabCommand(LabCommand::Select(Pane::InFlight, Some(Target::Message(id)))));
        assert!(app.hit_map.click_regions.iter().any(|(_, offered)| *offered == click), "{id} is not drawn");
        waiting.retain(|other| *other != id);
    }
    assert!(waiting.is_empty(), "{waiting:?}");
}

#[test]
fn messages_that_fit_are_not_folded() {
    let mut app = resent();
    let shown = screen(&mut app, (120, 60)).join("\n");
    assert!(!shown.contains('×') && shown.matches("● Append x=2 ·").count() == 8, "{shown}");
}

#[test]
fn different_messages_for_a_dead_node_share_a_row_if_they_must() {
    let writes = "c enter ".repeat(7);
    let mut state = from_home(
        &format!("↓ ↓ enter N [number of nodes] 3 <elect-leader> 3 k 2 k 1 {writes}"),
        (120, 30),
        Language::En,
    );
    let shown = screen(&mut state, (120, 30)).join("\n");
    assert!(shown.contains("in flight") && shown.contains(",… ×"), "{shown}");
}

#[test]
fn the_film_of_the_home_screen_never_trades_its_arrows_for_a_count() {
    let mut state = home(Language::En);
    let mut arrows = 0;
    for _ in 0..120 {
        update::tick(&mut state, Duration::from_millis(100));
        let shown = screen(&mut state, NARROW).join("\n");
        assert!(!shown.replace("Lessons and more", "").contains(" more"), "{shown}");
        arrows += usize::from(shown.contains('●'));
    }
    assert!(arrows > 0);
}

#[test]
fn the_keys_beside_the_selected_message_stay_at_every_width() {
    for language in [Language::En, Language::Zh] {
        let mut state = from_home("↓ ↓ enter →", WIDE, language);
        let keys = language.catalog().get("lab.in-flight-keys").replace('`', "");
        for columns in (120..=135).chain(168..=171).chain(196..=201).thin(3) {
            let shown = screen(&mut state, (columns, 30)).join("\n");
            assert!(shown.contains(&keys), "{shown}");
        }
    }
}

#[test]
fn five_cards_have_padding_where_the_results_keep_their_room() {
    let mut state = from_home("↓ ↓ enter →", WIDE, Language::En);
    for (size, is_padded) in [((131, 36), false), ((132, 36), true), ((180, 50), false), ((200, 50), true)] {
        let shown = screen(&mut state, size).join("\n");
        assert_eq!(shown.contains("╭ n2 follower"), is_padded, "{shown}");
    }
}
