//! The prompt `/`: a search is chosen or typed, runs in the background, and its result is played.

use crate::screen::driver::press;
use crate::screen::harness::{App, app, lab, screen, session, until_quiet};
use crossterm::event::{KeyCode, KeyEvent, KeyModifiers};
use std::time::Duration;
use synod::i18n::Language;

const NORMAL: (u16, u16) = (80, 24);
const WIDE: (u16, u16) = (120, 36);

/// Waits for the end of the search, and draws the screen.
fn found(app: &mut App) -> String {
    until_quiet(app);
    screen(app, WIDE)
}

#[test]
fn a_search_is_chosen_and_its_result_is_played_event_by_event() {
    let mut app = app(session("raft", &[], &[]), Language::En);
    press(&mut app, "/");
    let seen = screen(&mut app, WIDE);
    assert!(seen.contains("▸ any guarantee is violated") && seen.contains("leaders|length > 0"), "{seen}");
    press(&mut app, "↓*3 enter");
    assert!(app.time_to_next_tick().is_some(), "one looks how far it is");
    let seen = found(&mut app);
    assert!(seen.contains("Search: leaders|length > 1"), "{seen}");
    assert!(seen.contains("✓ Found a run of 6 events.") && seen.contains("  1 fire n1 election"), "{seen}");
    assert!(app.time_to_next_tick().is_none(), "a search that is over wakes nobody");
    press(&mut app, "enter");
    let history = lab(&app).run.session().history();
    assert_eq!(
        (history.branch().name.as_str(), history.cursor(), history.future_moments().len()),
        ("search", 0, 6)
    );
    assert!(lab(&app).search.is_none());
    press(&mut app, "space*6");
    assert_eq!(lab(&app).run.facts().leaders().count(), 2, "the usual key goes on, one event at a time");
    assert_eq!(lab(&app).run.session().history().branches().len(), 2);
}

#[test]
fn a_result_is_played_at_once_from_the_state_where_the_search_started() {
    let mut app = app(session("paxos", &[], &["request n1 X", "request n2 Y"]), Language::En);
    press(&mut app, "`/chosen == ['Y']` enter");
    until_quiet(&mut app);
    press(&mut app, "space space");
    assert_eq!(lab(&app).run.session().history().cursor(), 4, "other keys stay alive while it is shown");
    press(&mut app, "enter f [last step]");
    let history = lab(&app).run.session().history();
    assert_eq!(history.branch().fork_point, 2);
    assert_eq!(
        synod::protocol::paxos::paxos_record(&lab(&app).run.facts().safety)
            .chosen
            .iter()
            .map(ToString::to_string)
            .collect::<Vec<_>>(),
        ["Y"]
    );
    assert!(!history.has_future());
    press(&mut app, "`/chosen == ['Y']` enter");
    let seen = found(&mut app);
    assert!(seen.contains("The condition already holds."), "{seen}");
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn keys_work_during_a_search_and_esc_ends_it() {
    let mut app = app(session("raft", &[], &[]), Language::En);
    press(&mut app, "`/violated|length > 0 --crashes 2` enter");
    app.tick(Duration::from_millis(1));
    let seen = screen(&mut app, WIDE);
    assert!(seen.contains(" explored") && seen.contains("esc stop"), "{seen}");
    assert!(seen.contains("crashes: 2") && seen.contains("Starting at step 0"), "{seen}");
    press(&mut app, "space");
    assert_eq!(lab(&app).run.session().history().cursor(), 1);
    press(&mut app, "?");
    let states = |app: &mut App| {
        app.tick(Duration::from_millis(1));
        let report = lab(app).search.as_ref().unwrap().report();
        (report.progress.depth, report.progress.states)
    };
    let before = states(&mut app);
    assert!((0..100).any(|_| states(&mut app) != before), "the search goes on below the help");
    press(&mut app, "esc");
    assert!(lab(&app).search.is_some());
    press(&mut app, "esc");
    assert!(lab(&app).search.is_none() && app.time_to_next_tick().is_none_or(|wake| wake.as_millis() > 10));
}

#[test]
fn an_injected_bug_that_needs_a_crash_is_found_without_bounds() {
    let mut app = app(session("raft", &["forget-vote"], &[]), Language::En);
    press(&mut app, "`/violated|length > 0` enter");
    let seen = screen(&mut app, WIDE);
    assert!(seen.contains("Starting at step 0, within") && seen.contains("crashes: 1"), "{seen}");
    assert!(found(&mut app).contains("✓ Found a run of 5 events."), "{}", found(&mut app));
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn an_unsuccessful_search_is_reported_with_its_bounds() {
    let mut app = app(session("paxos", &[], &["request n1 X"]), Language::En);
    press(&mut app, "`/chosen|length > 1 --max-round 1 --requests 1` enter");
    let seen = found(&mut app);
    for part in ["No run found with --grain exchange", "--requests 1", "finished: explored every state"] {
        assert!(seen.contains(part), "{part} is not in\n{seen}");
    }
    press(&mut app, "enter");
    assert!(lab(&app).search.is_some(), "there is nothing to play: enter is the usual key");
    press(&mut app, "`/chosen|length > 1 --states 10` enter");
    let seen = found(&mut app);
    assert!(seen.contains("(--states)"), "{seen}");
}

#[test]
fn the_dead_end_check_is_in_the_same_menu() {
    let dead = ["request n1 X", "drop n1>n1 prepare", "drop n1>n2 prepare"];
    let mut app = app(session("paxos", &[], &dead), Language::En);
    press(&mut app, "/");
    press(&mut app, "↓*4");
    assert!(screen(&mut app, WIDE).contains("▸"), "{}", screen(&mut app, WIDE));
    press(&mut app, "enter");
    let seen = found(&mut app);
    assert!(seen.contains("Not a dead end: a value"), "{seen}");
    press(&mut app, "`/--dead-end --timeouts 0` enter");
    let seen = found(&mut app);
    assert!(seen.contains("Dead end within the search bounds"), "{seen}");
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn an_invalid_search_is_explained_in_place() {
    for (text, said, nearest) in [
        ("leaders|lenth > 1", "Unknown filter `lenth`.", "`length`"),
        ("leaders|length > 1 --crashs 1", "Unknown search option `--crashs`", "--crashes"),
        ("leaders|length > 1 --grain=mesage", "Invalid value `mesage` for `--grain`", "`message`"),
        ("leaders|length > 1 --crashes many", "Invalid value `many` for `--crashes`", ""),
        ("leaders|length > 1 --crashes", "`--crashes` needs a value", ""),
        ("--crashes 1", "Specify a condition to search for", ""),
        ("leaders|length > 1 --max-round 1", "`--max-round` does not apply to raft", "--max-term"),
    ] {
        let mut app = app(session("raft", &[], &[]), Language::En);
        press(&mut app, &format!("`/{text}` enter"));
        let seen = screen(&mut app, NORMAL);
        assert!(seen.contains(said) && seen.contains(nearest), "{text}:\n{seen}");
        assert!(seen.contains(&format!("/{text}")), "it can be put right: {seen}");
        assert!(lab(&app).search.is_none());
        press(&mut app, "esc");
        assert!(app.screens.overlay().is_none());
    }
}

#[test]
fn facts_and_bounds_are_completed() {
    let mut app = app(session("raft", &[], &[]), Language::En);
    press(&mut app, "`/lead`");
    assert!(screen(&mut app, WIDE).contains("leaders|length"));
    app.key(KeyCode::Tab.into());
    press(&mut app, "`|length > 1 --dr`");
    assert!(screen(&mut app, WIDE).contains("--drops"));
    app.key(KeyCode::Tab.into());
    let seen = screen(&mut app, WIDE);
    assert!(seen.contains("/leaders|length > 1 --drops ") && seen.contains(" any"), "{seen}");
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn the_search_prompt_fits_at_every_size() {
    for language in [Language::En, Language::Zh] {
        let mut app = app(session("paxos", &[], &["request n1 X", "request n2 Y"]), language);
        let sizes = [(160, 45), WIDE, NORMAL, (40, 12), (41, 13), (200, 60)];
        press(&mut app, "`/chosen|length > 0` enter");
        sizes.iter().for_each(|size| drop(screen(&mut app, *size)));
        until_quiet(&mut app);
        for size in sizes {
            let seen = screen(&mut app, size);
            assert!(seen.contains("deliver n1>n1 prepare"), "{size:?}:\n{seen}");
        }
        press(&mut app, "`/chosen|length > 1 --max-round 1 --requests 0` enter");
        until_quiet(&mut app);
        for size in sizes {
            let seen = screen(&mut app, size);
            assert!(
                seen.contains(if language == Language::En { "No run found" } else { "在搜索范围" }),
                "{seen}"
            );
        }
    }
}

#[test]
fn without_bugs_a_guarantee_is_reported_to_hold_within_bounds() {
    let mut app = app(session("raft", &[], &["request n1 x"]), Language::En);
    press(&mut app, "`/violated|length > 0` enter");
    let seen = screen(&mut app, WIDE);
    assert!(seen.contains(" explored") && seen.contains("No bug is injected"), "{seen}");
    app.tick(Duration::from_secs(31));
    let seen = screen(&mut app, WIDE);
    assert!(
        seen.contains("Nothing was found in 31 seconds") && seen.contains("No bug is injected"),
        "{seen}"
    );
    assert!(app.time_to_next_tick().is_none(), "it is over");
}

#[test]
fn characters_typed_with_alt_gr_are_text() {
    let mut app = app(session("raft", &[], &[]), Language::En);
    press(&mut app, "`/nodes`");
    // Windows reports AltGr as Ctrl+Alt. With an ASCII letter, that is a shortcut and not text.
    for ch in "[@]|ąx".chars() {
        app.key(KeyEvent::new(KeyCode::Char(ch), KeyModifiers::CONTROL | KeyModifiers::ALT));
    }
    let seen = screen(&mut app, WIDE);
    assert!(seen.contains("nodes[@]|ą") && !seen.contains("ąx"), "{seen}");
}
