//! The inspector by key, by tap and with a screen reader. `explain/claims/inspector.rs` checks that it is right.

use crate::common::tier::Thin;
use crate::screen::app::touch;
use crate::screen::course::lesson;
use crate::screen::driver::press;
use crate::screen::harness::{App, app, home_lab, lab, screen, session, unframed};
use std::assert_matches;
use synod::catalog::PROTOCOLS;
use synod::i18n::Language;
use synod::teaching::lesson::library::library;
use synod::tui::action::UiCommand;
use synod::tui::app::{State, screen_reader, update};
use synod::tui::lab::panes::Target;
use synod::tui::practice;

/// n1 has just been elected, and its first AppendEntries does not fit n3's log.
const MISMATCH: [&str; 6] = [
    "given n1 1,3; n2 1,3; n3 1,2",
    "fire n1 election",
    "deliver n1>n2 vote",
    "drop n1>n3 vote",
    "deliver n2>n1 vote-reply",
    "drop n1>n2 append",
];
const VOTED: [&str; 2] = ["fire n1 election", "deliver n1>n2 vote"];

fn raft(bugs: &[&str], lines: &[&str], keys: &str) -> App {
    let mut app = app(session("raft", bugs, lines), Language::En);
    app.screens.lab_mut().unwrap().panes.has_timeline = false;
    press(&mut app, keys);
    app
}

fn spoken(state: &State) -> String {
    screen_reader::screen_reader_lines(state).join("\n")
}

/// Requires some texts, whatever the blanks and frames between their words.
#[track_caller]
fn assert_has(text: &str, parts: &[&str]) {
    let words = unframed(text).split_whitespace().collect::<Vec<_>>().join(" ");
    for part in parts {
        assert!(words.contains(part), "no `{part}` in\n{text}");
    }
}

#[test]
fn a_rejection_is_announced_with_the_field_that_causes_it() {
    let mut app = raft(&[], &MISMATCH, "i");
    for size in [(80, 24), (120, 30), (120, 36), (200, 55), (40, 12)] {
        let expected =
            ["prevLogTerm 3 term at index 2: 2", "✗ the terms differ", "If it arrives now: n3 rejects"];
        assert_has(&screen(&mut app, size), &expected);
    }
    assert_has(&spoken(&app), &["prevLogTerm: 3; n3 has term at index 2: 2 ✗ the terms differ"]);
}

#[test]
fn the_inspector_follows_the_selection_until_it_is_closed() {
    let mut app = raft(&[], &MISMATCH, "i 1");
    assert_has(&screen(&mut app, (80, 24)), &["Inside n1", "nextIndex n2:3 n3:3", "matchIndex n2:0 n3:0"]);

    press(&mut app, "↓");
    assert_has(&screen(&mut app, (80, 24)), &["AppendEntries (heartbeat) from n1 to n3"]);
    press(&mut app, "enter");
    assert_has(&screen(&mut app, (80, 24)), &["AppendEntries reply from n3 to n1", "success false"]);

    press(&mut app, "esc");
    assert!(!screen(&mut app, (80, 24)).contains("In the message"));
    assert_has(&screen(&mut app, (200, 55)), &["In the message"]);
}

#[test]
fn a_slow_message_is_marked_in_place_of_the_next_timer_and_shows_its_delay() {
    let app = raft(&[], &["slow n1 400ms", "fire n1 election"], "i");
    assert_matches!(lab(&app).selection.selected_or_next_event(&lab(&app).run), Some(Target::Message(_)));
    assert_has(&spoken(&app), &["the message is due in 400 ms"]);
}

#[test]
fn a_reply_to_a_role_that_the_node_has_left_fails_a_check() {
    let lines = [&VOTED[..], &["crash n1", "restart n1", "drop n1>n3 vote"]].concat();
    assert_has(&spoken(&raft(&[], &lines, "i")), &["role: follower ✗ only a candidate counts votes"]);
}

#[test]
fn a_small_pane_scrolls_with_the_focus() {
    let mut app = raft(&[], &MISMATCH, "i 1");
    let top = screen(&mut app, (40, 12));
    assert!(top.contains("tab more") && !top.contains("state machine"), "{top}");

    press(&mut app, "tab ↓*4");
    assert_has(&screen(&mut app, (40, 12)), &["state machine empty"]);
}

#[test]
fn a_kill_erases_the_memory_and_keeps_the_disk() {
    for keys in ["i 2 k", "2 k i"] {
        let mut app = raft(&[], &VOTED, keys);
        assert_has(&screen(&mut app, (80, 24)), &["currentTerm 1", "votedFor n1", "commitIndex gone"]);
    }
}

#[test]
fn a_vote_that_a_bug_does_not_save_is_shown_in_memory() {
    let app = raft(&["forget-vote"], &VOTED, "2 i");
    assert_has(&spoken(&app), &["currentTerm: 1; votedFor: none", "crash); votedFor: n1 (not on disk)"]);
}

#[test]
fn a_message_that_cannot_arrive_has_no_outcome() {
    for (fault, reason) in
        [("crash n3", "n3 is down"), ("pause n3", "n3 is paused"), ("cut n1>n3", "the link")]
    {
        let app = raft(&[], &[&MISMATCH[..], &[fault]].concat(), "i");
        assert_has(&spoken(&app), &[&format!("It cannot arrive while {reason}")]);
    }
}

#[test]
fn every_protocol_can_be_inspected_in_both_languages() {
    for (entry, language) in
        PROTOCOLS.iter().flat_map(|entry| [(entry, Language::En), (entry, Language::Zh)]).thin(5)
    {
        let mut app = app(session(entry.profile.name, &[], &[]), language);
        app.size = (80, 24);
        for (keys, heading) in [("i →", "inspect.message-says"), ("→ 2", "inspect.on-disk")] {
            press(&mut app, keys);
            let text = screen(&mut app, (80, 24));
            assert_has(&text, &[language.catalog().get(heading)]);
            assert!(
                ["inspect.", "field.", "word.", "phrase."].iter().all(|table| !text.contains(table)),
                "{text}"
            );
        }
    }
}

#[test]
fn a_chinese_line_joins_the_receiver_and_its_value_grammatically() {
    let paxos = ["request n1 A"];
    for (protocol, lines, expected) in
        [("raft", &MISMATCH[..], "在 n3 上，最后索引：2"), ("paxos", &paxos[..], "在 n2 上，已承诺：无")]
    {
        let mut app = app(session(protocol, &[], lines), Language::Zh);
        press(&mut app, "i");
        assert_has(&spoken(&app), &[expected]);
    }
}

#[test]
fn a_tap_opens_a_message_or_a_node() {
    let mut state = touch::open("lab=cluster raft nodes=3\nfire n1 election", Language::En);
    for (button, expected) in [
        ("message-1", "If it arrives now: n2 votes for n1"),
        ("nodes", "votedFor: n1"),
        ("crash", "commitIndex: gone"),
    ] {
        touch::tap(&mut state, &[button]);
        let texts: Vec<String> = touch::panel(&state).items().map(touch::text).collect();
        assert_has(&texts.join("\n"), &[expected]);
    }
}

/// Presses `i`, and requires that all new lines only list fields.
fn assert_adds_only_fields(state: &mut State) {
    let before = screen_reader::screen_reader_lines(state);
    press(state, "i");

    let mut added = screen_reader::screen_reader_lines(state);
    added.retain(|line| !before.contains(line));
    assert!(added.iter().any(|line| line.contains(" from n")), "{added:?}");
    assert!(!added.concat().contains(['✓', '✗']) && !added.concat().contains("If it arrives"), "{added:?}");
}

#[test]
fn practice_shows_only_the_fields() {
    let mut state = lesson::home(Language::En);
    practice::update::open_night_shift(&mut state);
    assert_adds_only_fields(&mut state);
}

/// The first question of a lesson that is asked while a message is in flight.
fn question_about_a_message(id: &str) -> Option<State> {
    let mut state = touch::open(id, Language::En);
    for _ in 0..100 {
        let page = state.screens.lesson()?;
        if page.is_question() && page.deliverable().next().is_some() {
            return Some(state);
        }
        update::perform(&mut state, UiCommand::SkipPage);
    }
    None
}

#[test]
fn a_question_in_a_lesson_shows_only_the_fields_even_in_the_lab() {
    let mut app = App(library().iter().find_map(|card| question_about_a_message(&card.id)).unwrap());
    assert_adds_only_fields(&mut app);

    press(&mut app, "i tab");
    assert!(!lab(&app).run.facts().messages.is_empty());
    assert_adds_only_fields(&mut app);
}

#[test]
fn the_round_that_a_proposer_has_received_is_not_called_its_highest() {
    let mut app = home_lab("paxos", "→ → 4 t");
    assert_has(&screen(&mut app, (200, 50)), &["own ballot 2.n4", "max round received 0"]);
    press(&mut app, "`:deliver n1>n4 promise` enter 4");
    assert_has(&screen(&mut app, (200, 50)), &["max round received 1"]);
}
