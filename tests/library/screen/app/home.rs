//! The entries of the home screen, and where they lead.

use crate::common::tier::Thin;
use crate::screen::course::lesson::{NORMAL, home, screen};
use crate::screen::driver::press;
use synod::i18n::Language;
use synod::teaching::lesson::library::library;
use synod::tui::app::State;
use synod::tui::app::screen_reader::screen_reader_lines;
use synod::tui::home::update::stop_animation;
use synod::tui::home::{HomeItem, Section};

const SMALL: (u16, u16) = (80, 24);

fn kinds(state: &State) -> Vec<&'static str> {
    state.home.items().into_iter().map(HomeItem::kind).collect()
}

/// Opens the first item of each of these kinds, one after the other.
pub fn open(state: &mut State, path: &[&str]) {
    for kind in path {
        let index = kinds(state).iter().position(|known| known == kind);
        state.home.selected = index.unwrap_or_else(|| panic!("no {kind} in {:?}", kinds(state)));
        press(state, "enter");
    }
}

#[test]
fn a_first_start_lists_the_entries_in_order() {
    let seen = screen(&mut home(Language::En), NORMAL).join("\n");
    assert!(seen.contains("L 中文") && !seen.contains("level of detail"), "{seen}");
    let mut rest = seen.as_str();
    for text in [
        "Learn Paxos and Raft by stepping through a live cluster.",
        "Start the course",
        "Paxos lab",
        "Prepare, Promise, Propose, Decide",
        "Raft lab",
        "elections, replication, crashes",
        "Break a rule",
        "Trade-offs",
        "Missions and challenges",
        "Practice",
        "Lessons and more",
    ] {
        rest = rest.split_once(text).unwrap_or_else(|| panic!("{text}\n{seen}")).1;
    }
}

#[test]
fn the_paxos_and_raft_labs_open_with_one_enter_from_a_first_start() {
    for language in Language::all() {
        for (keys, protocol) in [("↓ enter", "paxos"), ("↓ ↓ enter", "raft")] {
            let mut state = home(language);
            state.size = NORMAL;
            press(&mut state, keys);
            assert_eq!(state.screens.lab().unwrap().run.session().facts().profile.name, protocol);
            let opener = state.home.selected;
            press(&mut state, "esc");
            assert!(state.screens.lab().is_none());
            assert_eq!((state.home.section, state.home.selected), (None, opener));
        }
    }
}

#[test]
fn a_run_that_was_left_comes_last_and_displaces_no_item() {
    let mut state = home(Language::En);
    open(&mut state, &["more", "labs", "passive"]);
    press(&mut state, "space space");
    press(&mut state, "esc*3");
    assert_eq!(
        kinds(&state),
        ["continue", "paxos", "raft", "break", "tradeoffs", "missions", "practice", "more", "resume"]
    );

    // A lab in which nothing happens does not replace it.
    open(&mut state, &["raft"]);
    press(&mut state, "esc");
    open(&mut state, &["resume"]);
    let facts = state.screens.lab().unwrap().run.facts();
    assert_eq!((facts.profile.name, facts.step), ("passive", 2));
}

/// Checks the open list and every list below it. Returns the number of titles.
fn assert_titles_are_whole(state: &mut State) -> usize {
    let items = state.home.items();
    let mut checked = items.len();
    for (index, item) in items.into_iter().enumerate() {
        state.home.selected = index;
        let title = screen_reader_lines(state).remove(usize::from(state.home.section.is_some()));
        for size in [SMALL, NORMAL] {
            let seen = screen(state, size).join("\n");
            assert!(seen.contains(&title), "{title}\n{seen}");
        }

        // The tutorial's claims and the review are pages of text.
        let is_list = matches!(item, HomeItem::Section(name) if ![Section::FactCheck, Section::ModelAnswers].contains(&name));
        if is_list || matches!(item, HomeItem::PracticeRulesOf(_)) {
            press(state, "enter");
            checked += assert_titles_are_whole(state);
            press(state, "esc");
            assert_eq!(state.home.selected, index, "{title}");
        }
    }
    checked
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn no_title_is_cut_off() {
    for language in Language::all() {
        assert!(assert_titles_are_whole(&mut home(language)) > library().len());

        let mut state = home(language);
        state.home.lesson_statuses[0] = synod::teaching::progress::status::LessonStatus::Begun;
        for card in library() {
            state.home.next_lesson_and_task = Some((card, 0, 0));
            let seen = screen(&mut state, SMALL).join("\n");
            assert!(seen.contains(card.title(language)), "{seen}");
        }
    }
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn a_lesson_returns_to_the_list_that_it_was_opened_from() {
    let mut state = State { reduced_motion: true, ..home(Language::En) };
    open(&mut state, &["more", "short", "lesson"]);
    press(&mut state, "esc");
    assert!(state.is_home() && state.home.section == Some(Section::ExamTrack));

    open(&mut state, &[Section::ModelAnswers.name()]);
    for section in [Some(Section::ExamTrack), Some(Section::More), None] {
        press(&mut state, "esc");
        assert_eq!(state.home.section, section);
    }
}

#[test]
fn the_paging_keys_move_the_selection() {
    for path in [&[][..], &["more", "incidents"], &["more", Section::FactCheck.name(), "claims"]] {
        let mut state = home(Language::En);
        open(&mut state, path);
        let last = kinds(&state).len() - 1;
        for (key, index) in
            [("end", last), ("pgup", last.saturating_sub(8)), ("home", 0), ("pgdn", last.min(8))]
        {
            press(&mut state, key);
            assert_eq!(state.home.selected, index, "{path:?} {key}");
        }
    }
}

#[test]
fn three_groups_list_every_mission_and_challenge_with_its_description() {
    let challenges = library().iter().filter(|card| card.chapter == "challenges").count();
    for language in Language::all().thin(2) {
        let mut count = 0;
        for group in ["lab-missions", "shortest-runs", "hidden-bugs"] {
            let mut state = home(language);
            open(&mut state, &["missions", group]);
            for _ in kinds(&state) {
                // The path, the title and the detail come before it, and a key after it.
                let lines = screen_reader_lines(&state);
                let description = lines[3..lines.len() - 1].concat().replace(' ', "");
                let seen = screen(&mut state, SMALL).concat().replace(' ', "");
                assert!(!description.is_empty() && seen.contains(&description), "{lines:?}");
                press(&mut state, "↓");
                count += 1;
            }
        }
        assert_eq!(count, synod::tui::home::missions().len() + challenges);
    }
}

#[test]
fn the_animation_rests_on_a_working_cluster_with_terms_and_votes() {
    for size in [SMALL, (120, 30), (120, 36), (200, 55)] {
        let mut state = home(Language::En);
        stop_animation(&mut state.home);
        let seen = screen(&mut state, size).join("\n");
        let counts = ["n1 leader", "follower", "term 2", "voted n1"].map(|text| seen.matches(text).count());
        assert_eq!(counts, [1, 4, 5, 5], "{seen}");
        assert!(!seen.contains("partition") && !seen.contains(['╳', '✗']), "{seen}");
    }
}
