//! The menu of views, and the views that have several pages.

use crate::common::tier::Thin;
use crate::screen::driver::{labels, press};
use crate::screen::harness::{assert_shows, home_lab, lab};
use synod::tui::lab::panes::Pane;

#[test]
fn the_menus_are_short() {
    assert_eq!(labels(&home_lab("raft", "v")).len(), 7);
    assert_eq!(labels(&home_lab("raft", "N [Switch to]")).len(), synod::catalog::PROTOCOLS.len());
}

#[test]
fn tab_turns_the_pages_of_the_guarantees() {
    let mut app = home_lab("raft", "v [Guarantees]");
    assert_shows(&mut app, "tab Safety and progress, Possible outcomes");
    for page in [Pane::Verdicts, Pane::Outlook, Pane::Guarantees] {
        press(&mut app, "tab");
        assert_eq!(lab(&app).panes.side_pane(), Some(page));
    }

    press(&mut app, "tab v [Guarantees]");
    assert_eq!(lab(&app).panes.side_pane(), None);
}

#[test]
fn the_search_finds_each_page_by_its_title() {
    for title in ["Safety and progress", "Possible outcomes", "Past leaders", "Terms and votes"].thin(4) {
        let app = home_lab("raft", &format!("f `{title}` enter"));
        assert_eq!(app.catalog().get(&lab(&app).panes.side_pane_title_key().expect(title)), title);
    }
}

#[test]
fn the_timeline_is_seen_below_the_past_leaders() {
    let mut app = home_lab("raft", "<elect-leader> v [Timeline]");
    assert_shows(&mut app, "Past leaders");
    assert_shows(&mut app, " main ");
}
