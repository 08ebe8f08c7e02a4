//! The lab's menus: every entry works, and none is offered where it cannot.

use crate::common::tier::in_parallel;
use crate::screen::driver::{labels, menu, press, press_without_frames};
use crate::screen::harness::{
    App, NARROW, WIDE, assert_shows, holds, home_lab, is_cut, lab, last_event, narrow_screen, node, render,
    rows, screen_prose, wait_for_failing_run,
};
use std::assert_matches;
use std::collections::BTreeMap;
use synod::catalog::PROTOCOLS;
use synod::model::{Event, ReadMode};
use synod::session::OtherRun;
use synod::tui::action::{LabCommand, MenuKind, UiCommand};
use synod::tui::app::{LoopRequest, update};
use synod::tui::lab::Notice;
use synod::tui::lab::overlay::Overlay;
use synod::tui::lab::overlay::menu::{Menu, MenuItem};

/// The keys to the states in which the menus are opened. Each entry must work in one of them.
const STATES: [&str; 8] = [
    "→*4 c enter",
    "→",
    "→*4 c enter →*4 2",
    "→*3 ← 2 k x [Isolate] ←",
    "→ a b",
    "→*2 ← b enter v [Compare runs] enter",
    "→*4 `:add n6` enter 6",
    "→*4 `:break random-leader` enter 2",
];

/// Chooses the entries of one protocol's menus, each in a new lab.
struct Crawler {
    protocol: &'static str,
    /// Why an entry has not worked so far, by its label.
    results: BTreeMap<String, Result<(), String>>,
}

impl Crawler {
    fn lab_in(&self, state: &str) -> App {
        let mut app = home_lab(self.protocol, "");
        app.reduced_motion = true;
        // Choosing the usual theme can only change another one.
        if state == STATES[0] {
            update::perform(&mut app, UiCommand::NextTheme);
        }
        press_without_frames(&mut app, state);
        app
    }

    /// Tries the entries of a menu, and of the menus that they open.
    fn visit_menu(&mut self, state: &str, kind: MenuKind, visited: &mut Vec<MenuKind>) {
        if visited.contains(&kind) {
            return;
        }
        visited.push(kind);
        let app = self.lab_in(state);
        let menu = Menu::new(kind, lab(&app), app.language);
        assert!(!menu.items.is_empty(), "{}: {kind:?} is empty", self.protocol);

        for item in &menu.items {
            // Entries that differ only in the selected node or message are the same entry.
            let label = app.catalog().format(&item.label);
            let label = (1..=9).fold(label, |label, number| label.replace(&format!("n{number}"), "NODE"));
            let name = format!("{}: {}", self.protocol, label.replace("NODE → NODE", "–"));
            if self.results.get(&name).is_none_or(Result::is_err) {
                let result = if item.disabled {
                    Err("is disabled".into())
                } else {
                    self.try_entry(state, item, &name)
                };
                self.results.insert(name, result);
            }
            if let UiCommand::LabCommand(LabCommand::Menu(next)) = item.command {
                self.visit_menu(state, next, visited);
            }
        }
    }

    /// Starts each search that `/` lists. The list is longest with a bug.
    fn visit_searches(&self) {
        let mut searches = Vec::new();
        loop {
            let mut app = self.lab_in(&format!("→ b enter /{}", " ↓".repeat(searches.len() + 1)));
            let Some(Overlay::Prompt(prompt)) = app.screens.overlay() else { panic!("no prompt") };
            let name = format!("{}: /{}", self.protocol, prompt.input.text());
            if searches.contains(&name) {
                break;
            }

            press_without_frames(&mut app, "enter");
            let has_started = lab(&app).search.is_some() || lab(&app).panes.side_pane().is_some();
            assert!(has_started && app.screens.overlay().is_none(), "{name}\n{}", narrow_screen(&mut app));
            play_on(&mut app, &name);
            searches.push(name);
        }
        assert!(searches.len() > 2, "{searches:?}");
    }

    fn try_entry(&self, state: &str, item: &MenuItem, name: &str) -> Result<(), String> {
        let mut app = self.lab_in(state);
        app.screens.lab_mut().unwrap().notice = None;
        // Only a wide screen has a pane beside the picture, which can be zoomed.
        if lab(&app).panes.side_pane().is_some() {
            app.size = WIDE;
        }
        let before = (render(&mut app), lab(&app).run.step_id());

        update::perform(&mut app, item.command.clone());
        if item.command == UiCommand::LabCommand(LabCommand::SaveTrailAsSvg) {
            remove_saved_picture(&app);
        }
        // A prompt for the rest of a command must suggest something that works.
        if matches!(app.screens.overlay(), Some(Overlay::Prompt(prompt)) if prompt.prefix != ":") {
            press_without_frames(&mut app, "enter");
        }
        if let Some(Notice::CommandFailed(stop)) = &lab(&app).notice {
            return Err(format!("is refused: {stop}"));
        }
        let after = (render(&mut app), lab(&app).run.step_id());
        if after == before && app.loop_request == LoopRequest::default() {
            return Err("changes nothing".into());
        }
        play_on(&mut app, name);
        Ok(())
    }
}

/// Checks the screen after an entry was chosen, and again after a few more keys.
fn play_on(app: &mut App, name: &str) {
    assert_no_internal_error(app, name);
    app.screens.close_overlay();
    app.screens.close_help();
    press_without_frames(app, "→ c enter →");
    assert_no_internal_error(app, name);
}

fn remove_saved_picture(app: &App) {
    let Some(Notice::Info(notice)) = &lab(app).notice else { return };
    let mut values = notice.arguments.iter().map(|(_, value)| value.to_string());
    std::fs::remove_file(values.find(|value| value.ends_with(".svg")).unwrap()).unwrap();
}

fn assert_no_internal_error(app: &mut App, name: &str) {
    let screen = rows(&render(app)).join("\n");
    let is_name = |part: &str| part.len() > 3 && part.chars().all(|ch| ch.is_ascii_lowercase() || ch == '-');
    let is_catalog_key =
        |word: &str| word.split_once('.').is_some_and(|(table, key)| is_name(table) && is_name(key));
    let has_raw_text =
        screen.split_whitespace().any(|word| is_catalog_key(word) && !word.ends_with(".synod"));
    assert!(!has_raw_text && !screen.contains("{{"), "{name}\n{screen}");

    // Only a run with other bugs, or another branch, may be unable to follow.
    let session = lab(app).run.session();
    if let Some(twin) =
        session.twin().filter(|twin| !matches!(twin.other(), OtherRun::Bugs(_) | OtherRun::Branch { .. }))
    {
        let refusal = (0..=session.history().len()).find_map(|moment| twin.refusal(moment));
        assert!(refusal.is_none(), "{name}: {refusal:?}");
    }
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn every_entry_of_every_menu_works() {
    let results = in_parallel(PROTOCOLS, |entry| {
        let mut crawler = Crawler { protocol: entry.profile.name, results: BTreeMap::new() };
        for state in STATES {
            // The palette leads to all other menus.
            crawler.visit_menu(state, MenuKind::Palette, &mut Vec::new());
        }
        crawler.visit_searches();
        assert!(crawler.results.len() > 100);
        crawler.results
    });
    let failures: Vec<String> = results
        .into_iter()
        .flatten()
        .filter_map(|(name, result)| Some(format!("{name} {}", result.err()?)))
        .collect();
    assert!(failures.is_empty(), "{failures:#?}");
}

#[test]
fn equal_timeouts_expire_in_one_phase_and_split_the_first_vote() {
    let mut app = home_lab("raft", "N [Options] [timeouts=equal]");
    assert!(!narrow_screen(&mut app).contains("shortest"));
    for keys in ["→", "u →"] {
        press(&mut app, keys);
        assert_eq!(lab(&app).run.facts().step, 5);
    }
    press(&mut app, "→*3");
    assert!(holds(&app, "led|length == 0"));
}

#[test]
fn with_leases_the_offered_read_uses_one() {
    let mut app = home_lab("raft", "N [Options] [lease=on] <elect-leader> <commit-write>");
    app.perform("read");
    press(&mut app, "enter");
    assert_matches!(last_event(&app), Event::Read(_, _, ReadMode::Lease));
    assert!(lab(&app).run.facts().clients.newest_first().next().unwrap().1.reply().is_some());
}

#[test]
fn choosing_groups_ends_in_the_lab() {
    let app = home_lab("raft", "x [Choose groups] 1 enter");
    assert!(is_cut(&app) && app.screens.overlay().is_none());
}

#[test]
fn a_proposer_in_the_minority_leaves_its_rival_a_majority() {
    let app = home_lab("paxos", "→ x [in the minority]");
    assert_eq!(lab(&app).run.facts().connected_to(node(5)).to_string(), "n1,n2,n5");
}

#[test]
fn break_a_rule_keeps_its_other_protocol_after_a_story() {
    let mut app = home_lab("raft", "b tab");
    assert_eq!(lab(&app).run.facts().profile.name, "raft");
    synod::tui::app::lab_host::open_with_bug_menu(&mut app, "raft");
    press(&mut app, "g b tab");
    assert_eq!(lab(&app).run.facts().profile.name, "paxos");
}

#[test]
fn single_guarantees_are_searched_for_only_with_a_bug() {
    let last_search = |keys| match home_lab("raft", keys).screens.overlay() {
        Some(Overlay::Prompt(prompt)) => prompt.input.text(),
        other => panic!("{other:?}"),
    };
    assert!(!last_search("/ end").contains("violated"));
    assert!(last_search("b enter / end").ends_with("in violated"));
}

#[test]
fn the_list_of_searches_has_its_whole_heading_on_a_narrow_screen() {
    assert_shows(&mut home_lab("raft", "/"), "such as --crashes 1");
}

#[test]
fn a_verdict_names_no_bug_if_none_is_injected() {
    let mut app = home_lab("two-phase-commit", "/ enter");
    wait_for_failing_run(&mut app, "No progress");
    assert!(!screen_prose(&mut app, WIDE).contains("the bug"));
}

#[test]
fn paxos_offers_neither_logs_nor_past_leaders() {
    let mut app = home_lab("paxos", "→*6 N");
    assert!(!labels(&app).concat().contains("given logs"));
    press(&mut app, "esc v [Timeline]");
    assert!(lab(&app).panes.has_timeline && !screen_prose(&mut app, NARROW).contains("eaders"));
    assert_shows(&mut home_lab("raft", "<elect-leader> v [Timeline]"), "has been the leader");
}

#[test]
fn home_end_and_the_page_keys_move_through_lists() {
    for keys in ["f", "N [Options]", "b", "b /"] {
        let mut app = home_lab("raft", keys);
        let last = labels(&app).len() - 1;
        for (key, expected) in [("end", last), ("pgup", last - 8), ("home", 0), ("pgdn", 8)] {
            press_without_frames(&mut app, key);
            assert_eq!(menu(&app).selected, expected, "{keys} {key}");
        }
    }
    let after = |keys| narrow_screen(&mut home_lab("raft", keys));
    assert_eq!(after("a end"), after("a home ↑"));
    assert_ne!(after("a end"), after("a home"));
}
