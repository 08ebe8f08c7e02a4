//! The entries of the home screen, and where they lead.

use crate::screen::lesson::{NORMAL, home, press, screen};
use synod::i18n::Language;
use synod::tui::state::home::{REVIEW, SHORT};

#[test]
fn a_first_start_lists_the_entries_in_order() {
    let seen = screen(&mut home(Language::En), NORMAL).join("\n");
    let mut rest = seen.as_str();
    for text in [
        "Learn Paxos and Raft by stepping through a live cluster.",
        "Start the course",
        "Paxos lab",
        "Prepare, Promise, Propose, Decide",
        "Raft lab",
        "elections, replication, crashes",
        "Lessons",
        "Practice",
        "Exam and interview preparation",
        "Outages and bugs",
        "All labs",
    ] {
        rest = rest.split_once(text).unwrap_or_else(|| panic!("{text}\n{seen}")).1;
    }
}

#[test]
fn the_paxos_and_raft_labs_open_with_one_enter_from_a_first_start() {
    for language in Language::all() {
        for (keys, protocol) in [("↓\r", "paxos"), ("↓↓\r", "raft")] {
            let mut state = home(language);
            state.size = NORMAL;
            press(&mut state, keys);
            assert_eq!(state.screens.lab().unwrap().session.facts().profile.name, protocol);
            let opener = state.home.selected;
            press(&mut state, "\u{1b}");
            assert!(state.screens.lab().is_none());
            assert_eq!((state.home.open, state.home.selected), (None, opener));
        }
    }
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn exam_preparation_leads_to_the_review_and_back() {
    let mut state = home(Language::En);
    state.size = NORMAL;
    press(&mut state, "↓↓↓↓↓\r");
    assert_eq!(state.home.open, Some(SHORT));
    // Only the outages and the other labs follow the review.
    let review = state.home.items(Language::En).len() - 3;
    state.home.selected = review;
    press(&mut state, "\r");
    assert_eq!(state.home.open, Some(REVIEW));
    press(&mut state, "\u{1b}");
    assert_eq!((state.home.open, state.home.selected), (Some(SHORT), review));
}
