//! The algorithm pane: the lines that ran, injecting bugs by line, and their verdicts.

use crate::common::tier::{Thin, sample};
use crate::screen::driver::press;
use crate::screen::harness::{App, app, assert_shows, home_lab, lab, screen, session, wait_for_failing_run};
use std::time::Duration;
use synod::catalog::PROTOCOLS;
use synod::explain::pseudocode::Pseudocode;
use synod::i18n::Language;
use synod::tui::lab::panes::Pane;
use synod::tui::lab::panes::algorithm::command::AlgorithmCommand;
use synod::tui::theme::{ColorDepth, Theme, ThemeName};

const NORMAL: (u16, u16) = (120, 36);
const SIZES: [(u16, u16); 4] = [(160, 45), NORMAL, (80, 24), (40, 12)];
const ELECTED: &[&str] = &["fire n1 election", "settle"];

fn open(protocol: &str, lines: &[&str], keys: &str) -> App {
    let mut app = app(session(protocol, &[], lines), Language::En);
    press(&mut app, keys);
    app
}

/// The row of the screen with this text, with single spaces.
fn row(app: &mut App, text: &str) -> String {
    let seen = screen(app, (100, 30));
    let found =
        seen.lines().find(|row| row.contains(text)).unwrap_or_else(|| panic!("no `{text}` in\n{seen}"));
    crate::screen::harness::unframed(found).split_whitespace().collect::<Vec<_>>().join(" ")
}

fn injected(app: &App) -> Vec<&'static str> {
    lab(app).run.facts().injected_bugs.iter().map(|bug| bug.name).collect()
}

fn play_to_the_end(app: &mut App) {
    for _ in 0..500 {
        if !lab(app).run.session().history().has_future() {
            return;
        }
        press(app, "space");
    }
}

#[test]
fn the_handler_of_the_last_step_is_open_and_the_lines_that_ran_are_marked() {
    let mut app = open("raft", &[ELECTED, &["request n1 y=7", "deliver n1>n2 append"]].concat(), "a");
    assert!(row(&mut app, "Raft (§").ends_with("n2, step 11"));
    assert!(row(&mut app, "on AppendEntries from").contains("from n1"));
    assert!(row(&mut app, "append the new").contains("✓ append the new entries; persist y=7 at index 1"));
    assert!(row(&mut app, "reply success").contains("✓ reply success matchIndex 1"));
    assert!(!row(&mut app, "if an entry conflicts").contains("✓ if"));
    press(&mut app, "←");
    assert!(row(&mut app, "append the command").contains("✓ append the command"));
    assert!(!screen(&mut app, NORMAL).contains("reply success"));
    press(&mut app, "a");
    assert_eq!(lab(&app).panes.side_pane(), None);
}

#[test]
fn a_bug_is_chosen_by_line_reads_as_a_diff_and_is_undone_there() {
    let mut app = open("raft", &[], "a b enter");
    assert!(row(&mut app, "Compare logs by length only").starts_with("2 "));
    assert!(screen(&mut app, NORMAL).contains("(length-only)"));
    press(&mut app, "↓ enter");
    assert_eq!(injected(&app), ["length-only"]);
    assert!(row(&mut app, "is higher: deny").contains("− if my (last term, length)"));
    assert!(row(&mut app, "my log is longer").contains("+ if my log is longer: deny length-only"));
    assert!(row(&mut app, "undo bug").contains("enter undo bug"));
    press(&mut app, "enter");
    assert!(injected(&app).is_empty() && !screen(&mut app, NORMAL).contains("my log is longer"));
}

#[test]
fn every_bug_is_found_by_its_name_and_its_line_is_visible_at_every_size() {
    for (profile, bug) in
        sample(PROTOCOLS.iter().flat_map(|it| it.profile.bugs().map(|bug| (it.profile, bug))), 20).thin(3)
    {
        let mut app = open(profile.name, &[], &format!("b `/{}` enter", bug.name));
        assert_eq!(injected(&app), [bug.name]);
        for size in SIZES {
            let seen = screen(&mut app, size);
            assert!(seen.contains(" − ") || seen.contains(" + "), "{}:\n{seen}", bug.name);
            assert!(seen.contains("Safety") && seen.contains("Progress"), "{}:\n{seen}", bug.name);
        }
    }
}

#[test]
fn pressing_b_again_and_again_reaches_every_bug_once_extensions_are_shown() {
    for profile in PROTOCOLS.iter().map(|entry| entry.profile).thin(4) {
        let mut app = open(profile.name, &[], "a");
        let opened = app.screens.lab_mut().unwrap();
        opened.algorithm.perform(AlgorithmCommand::ToggleExtensions, &opened.run, &opened.panes);
        let mut offered = std::collections::BTreeSet::new();
        for _ in Pseudocode::of(profile).lines().filter(|(_, line)| !line.bug_changes.is_empty()) {
            press(&mut app, "b");
            offered.extend(
                lab(&app)
                    .algorithm
                    .listing(&lab(&app).run)
                    .bugs_of_selected_line()
                    .iter()
                    .map(|bug| bug.name),
            );
        }
        assert_eq!(offered, profile.bugs().map(|bug| bug.name).collect(), "{}", profile.name);
    }
    assert!(screen(&mut open("active", &[], "b"), NORMAL).contains("no bugs to inject"));
}

#[test]
fn lines_of_an_extension_appear_with_its_option() {
    assert!(!screen(&mut open("raft", &[], "a"), NORMAL).contains("on PreVote"));
    assert!(screen(&mut open("raft", &["cluster option=prevote=on"], "a"), NORMAL).contains("on PreVote"));
    let mut all = open("raft", &[], "a ↑ enter");
    assert!(screen(&mut all, (160, 60)).contains("option prevote"));
}

#[test]
fn all_of_the_pseudocode_has_an_ascii_form() {
    for entry in PROTOCOLS {
        let mut app = open(entry.profile.name, &[], "a");
        app.theme = Theme::new(ThemeName::Dark, ColorDepth::None, true);
        let lab = app.screens.lab_mut().unwrap();
        lab.algorithm.perform(AlgorithmCommand::ToggleExtensions, &lab.run, &lab.panes);
        for handler in 0..Pseudocode::of(entry.profile).handlers.len() {
            if !lab.algorithm.listing(&lab.run).is_unfolded(handler) {
                lab.algorithm.perform(AlgorithmCommand::ToggleFold { handler }, &lab.run, &lab.panes);
            }
        }
        let seen = screen(&mut app, (90, 200));
        assert!(seen.is_ascii() && !seen.contains("pseudocode."), "{seen}");
    }
}

#[test]
fn an_injected_bug_shows_its_verdict_and_g_plays_the_violation() {
    let mut app = open("raft", ELECTED, "b `/vote-for-all` enter");
    wait_for_failing_run(&mut app, "Unsafe: another run");
    app.size = NORMAL;
    press(&mut app, "g");
    assert!(lab(&app).playback.playing && lab(&app).panes.side_pane().is_none());
    press(&mut app, "p");
    play_to_the_end(&mut app);
    assert!(!lab(&app).run.facts().safety.violations.is_empty());
    assert!(lab(&app).run.session().script().contains("fire n1 election"), "the earlier run is kept");
}

#[test]
fn the_search_stops_with_its_pane_or_at_its_time_limit_and_then_the_lab_is_idle() {
    let mut app = open("raft", &["break vote-once"], "a");
    app.tick(Duration::ZERO);
    assert!(app.time_to_next_tick().is_some() && screen(&mut app, NORMAL).contains("searching"));
    press(&mut app, "a");
    app.tick(Duration::ZERO);
    assert!(app.time_to_next_tick().is_none());
    press(&mut app, "a");
    app.tick(Duration::ZERO);
    while screen(&mut app, NORMAL).contains(" 0 runs") {
        app.tick(Duration::ZERO);
    }
    app.tick(Duration::from_secs(31));
    assert!(app.time_to_next_tick().is_none() && !app.tick(Duration::from_secs(1)));
    assert!(row(&mut app, "Safety  ").contains("no violation found in"));
}

#[test]
fn the_first_search_uses_the_verdicts_and_a_typed_one_the_model_checker() {
    let mut app = open("paxos", &["break own-value"], "/ enter");
    assert_eq!(lab(&app).panes.side_pane(), Some(Pane::Verdicts));
    wait_for_failing_run(&mut app, "Unsafe: another run");
    press(&mut app, "enter p");
    play_to_the_end(&mut app);
    assert!(
        lab(&app).run.facts().safety.violations.iter().any(|violation| violation.guarantee == "agreement")
    );
    press(&mut app, "`/violated|length > 0` enter");
    assert!(lab(&app).search.is_some());
}

#[test]
fn a_secret_bug_is_not_given_away() {
    let mut setup = session("raft", &["vote-for-all"], &[]).setup().clone();
    setup.config.hides_bugs = true;
    let mut app = app(synod::session::Session::new(setup).unwrap(), Language::En);
    press(&mut app, "`:fire n1 election` enter `:fire n2 election` enter `:deliver n1>n2 vote` enter a");
    let seen = screen(&mut app, NORMAL);
    assert!(!seen.contains("vote-for-all") && !seen.contains(" − ") && !seen.contains("Progress"), "{seen}");
    assert!(app.time_to_next_tick().is_none());
}

#[test]
fn the_pseudocode_names_the_entry_that_was_appended() {
    assert_shows(
        &mut home_lab("raft", "<elect-leader> c enter → a"),
        "append the new entries; persist x=1 at index 1",
    );
}
