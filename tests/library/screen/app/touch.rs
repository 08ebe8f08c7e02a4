//! The touch interface, used only through its buttons and its rendered screen.

use crate::common::tier::sample;
use crate::screen::driver::item_index;
use crate::screen::harness::{holds, home_lab, is_cut, lab, new_state, rows};
use ratatui::buffer::Buffer;
use ratatui::layout::Rect;
use std::collections::BTreeSet;
use synod::catalog::PROTOCOLS;
use synod::i18n::Language;
use synod::storage::settings::Settings;
use synod::teaching::lesson::library::library;
use synod::teaching::lesson::markup::{ACTION_KEYS, plain_lines};
use synod::teaching::lesson::runner::Page;
use synod::tui::action::UiCommand;
use synod::tui::app::{State, address, touch, update};
use synod::tui::home::navigation;
use synod::tui::lab::keys::lesson_actions;
use synod::tui::widgets::touch::{Item, Panel, PictureSize, ScreenKind};

const RUN: &str = "lab=cluster raft nodes=3\nfire n1 election";

pub fn open(address: &str, language: Language) -> State {
    let mut state = State { reduced_motion: true, ..new_state(language, Settings::default()) };
    navigation::show_home(&mut state);
    address::open(&mut state, address);
    state
}

pub fn text(item: &Item) -> String {
    plain_lines(&item.blocks).join("\n")
}

/// The current panel. Its buttons must have distinct names, and nothing in it may name a key.
pub fn panel(state: &State) -> Panel {
    let (panel, mut names) = (touch::panel(state), BTreeSet::new());
    for item in panel.items() {
        assert!(item.name.is_empty() || names.insert(&item.name), "two buttons are named {}", item.name);
        let spans = item.blocks.iter().flat_map(|block| &block.spans).filter(|span| span.style.is_key_name);
        for label in spans.map(|span| span.text.clone()).chain([text(item)]) {
            assert!(ACTION_KEYS.iter().all(|(_, key)| *key != label), "{}: the key {label}", panel.page_id);
        }
    }
    panel
}

/// Taps buttons by their names, and menu items by `[label]` as in the driver.
pub fn tap(state: &mut State, names: &[&str]) {
    for name in names {
        let name = match name.strip_prefix('[') {
            Some(label) => format!("option-{}", item_index(state, label.trim_end_matches(']'))),
            None => name.to_string(),
        };
        let panel = panel(state);
        let button = panel.button(&name).unwrap_or_else(|| panic!("no button {name} in {panel:#?}"));
        update::touch::press(state, button);
    }
}

/// The screen at this size.
pub fn picture(state: &mut State, (columns, height): (u16, u16)) -> String {
    let (panel, mut buffer) = (panel(state), Buffer::empty(Rect::new(0, 0, columns, height)));
    touch::render(state, &panel, &mut buffer);
    rows(&buffer).join("\n")
}

fn last_command(state: &State) -> String {
    state.screens.lab().unwrap().run.session().script().lines().last().unwrap().into()
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn heavy_buttons_lead_through_every_lesson_and_offer_every_action_that_it_needs() {
    for (card, language) in library().iter().zip([Language::En, Language::Zh].into_iter().cycle()) {
        let mut state = open(&card.id, language);
        for _ in 0..500 {
            let (screen, panel) = (state.screens.lesson().unwrap(), panel(&state));
            let has = |name: &str| panel.items().any(|item| item.name == name);
            let name = match () {
                () if screen.page() == Page::End => break,
                () if has("solution") => "solution",
                () if screen.awaits_mission() => "hint",
                () if screen.awaits_action() => {
                    for row in lesson_actions().filter(|row| screen.needs_verb(row.script_verb)) {
                        assert!(has(row.action.name()), "{}: no button {:?}", panel.page_id, row.action);
                    }
                    "hint"
                }
                () if panel.button("next").is_some() => "next",
                () => "option-0",
            };
            let is_blank =
                panel.picture != PictureSize::Hidden && picture(&mut state, (48, 18)).trim().is_empty();
            assert!(!is_blank, "{}", panel.page_id);
            tap(&mut state, &[name]);
        }
        tap(&mut state, &["stop"]);
        assert!(state.is_home(), "{}", card.id);
    }
}

#[test]
fn a_tap_on_the_diagram_continues_but_never_answers_or_acts() {
    let mut state = open("one-server", Language::En);
    while panel(&state).button("option-0").is_none() {
        picture(&mut state, (50, 22));
        assert_eq!(state.hit_map.command_at(25, 11), Some(&UiCommand::Continue));
        tap(&mut state, &["next"]);
    }
    assert!(panel(&state).button("next").is_none());
    tap(&mut state, &["option-0"]);
    picture(&mut state, (50, 22));
    assert_eq!(state.hit_map.command_at(25, 11), None);
}

#[test]
fn a_node_can_get_a_request_time_out_crash_and_be_cut_off() {
    let mut state = open(RUN, Language::En);
    tap(&mut state, &["node-2", "request", "close", "request"]);
    update::touch::set_text(&mut state, "y=7");
    for (taps, command) in [
        (&["next"][..], "request n2 y=7"),
        (&["time-out"], "fire n2 election"),
        (&["crash"], "crash n2"),
        (&["restart"], "restart n2"),
        (&["links", "[Choose groups]", "node-2", "node-3", "next"], "cut n1 | n2,n3"),
        (&["links", "[Heal]"], "heal"),
    ] {
        tap(&mut state, taps);
        assert_eq!((last_command(&state).as_str(), panel(&state).screen), (command, ScreenKind::Lab));
    }
    tap(&mut state, &["back"]);
    assert!(state.screens.lab().unwrap().run.facts().cut_links.iter().any(|cut| !cut.is_empty()));
}

#[test]
fn a_bug_is_injected_by_line_and_its_violation_is_played() {
    let mut state = open(RUN, Language::En);
    tap(&mut state, &["more", "algorithm", "handler-vote", "line-vote-one-vote", "[vote-for-all]"]);
    assert_eq!(last_command(&state), "break vote-for-all");
    assert!(panel(&state).items().any(|item| text(item) == "− if votedFor is another node: deny"));
    while panel(&state).button("watch").is_none() {
        assert!(update::time_to_next_tick(&state).is_some());
        update::tick(&mut state, std::time::Duration::ZERO);
    }
    tap(&mut state, &["watch", "watch"]);
    assert!(state.screens.lab().unwrap().run.session().history().has_future());
    tap(&mut state, &["more", "algorithm", "line-vote-one-vote"]);
    assert!(state.screens.lab().unwrap().run.facts().injected_bugs.is_empty());
}

#[test]
fn every_window_and_pane_of_the_lab_opens_and_closes_by_button() {
    let mut state = open(RUN, Language::En);
    tap(&mut state, &["more", "view"]);
    let views: Vec<String> = panel(&state).body.iter().map(|row| row[0].name.clone()).collect();
    let mut ways: Vec<Vec<&str>> =
        ["break", "search", "line", "palette"].map(|name| vec!["more", name]).into();
    ways.extend([vec!["why"], vec!["why", "option-0"], vec!["links"], vec!["new-run"], vec!["more"]]);
    ways.extend(sample(&views, 4).map(|name| vec!["more", "view", name]));
    for way in ways {
        let mut state = open(RUN, Language::En);
        tap(&mut state, &way);
        for size in [(50, 40), (41, 6), (30, 10), (1, 1)] {
            picture(&mut state, size);
        }
        if panel(&state).button("node-1").is_none() || state.screens.overlay().is_some() {
            tap(&mut state, &["close"]);
        }
        assert!(state.screens.overlay().is_none() && panel(&state).button("node-1").is_some(), "{way:?}");
    }
}

#[test]
fn a_typed_command_runs() {
    let mut state = open(RUN, Language::En);
    tap(&mut state, &["more", "line"]);
    update::touch::set_text(&mut state, "crash n3");
    tap(&mut state, &["next"]);
    assert_eq!(last_command(&state), "crash n3");
}

#[test]
fn the_lab_names_buttons_and_shows_its_map_on_a_phone() {
    let mut state = open("lab=cluster raft nodes=5", Language::En);
    assert!(panel(&state).items().any(|item| text(item).contains("Press Next phase to let it expire")));
    let picture = picture(&mut state, (50, 23));
    // Once on a card, and once in the table.
    assert_eq!(picture.matches("n5").count(), 2, "{picture}");
    assert!(picture.contains("term votedFor"), "{picture}");
}

#[test]
fn searching_for_an_interview_finds_lessons_in_either_language() {
    for (language, query) in [(Language::En, "interview"), (Language::Zh, "面试"), (Language::En, "面试")]
    {
        let mut state = open("find", language);
        update::touch::set_text(&mut state, query);
        tap(&mut state, &["lesson-0"]);
        assert!(state.screens.lesson().is_some(), "{query}");
    }
}

#[test]
fn buttons_open_the_sequence_diagram_and_move_through_it() {
    let mut state = open(&format!("{RUN}\nstep 2"), Language::En);
    tap(&mut state, &["sequence"]);
    assert!(picture(&mut state, (44, 24)).contains("election timer"));
    tap(&mut state, &["up", "up", "up"]);
    assert!(panel(&state).items().any(|item| text(item).contains("n1 starts an election for term 1")));
    tap(&mut state, &["go-there", "sequence"]);
    assert_eq!(state.screens.lab().unwrap().run.facts().step, 1);
    assert!(!picture(&mut state, (44, 24)).contains("election timer"));
}

#[test]
fn the_goals_take_as_few_taps() {
    let mut app = home_lab("raft", "");
    tap(&mut app, &["phase", "phase", "phase", "request", "next", "phase", "phase"]);
    assert!(holds(&app, "told|length == 1"));
    tap(&mut app, &["back"]);
    assert!(holds(&app, "told|length == 0 and n2.log == n1.log"), "Back undoes one whole phase");
    tap(&mut app, &["links", "[in the minority]"]);
    assert!(is_cut(&app));
    tap(&mut app, &["links", "[Heal]"]);
    assert!(!is_cut(&app));
    tap(&mut app, &["more", "faster", "new-run", "[Start over]"]);
    assert!(lab(&app).run.session().history().is_empty() && lab(&app).playback.speed_level == 1);
    tap(&mut app, &["new-run", "[Log repair]"]);
    assert!(panel(&app).items().any(|item| text(item).contains("Press Next phase to watch the repair")));
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn the_status_line_is_never_cut_off_on_a_phone() {
    for (entry, language) in PROTOCOLS.iter().flat_map(|it| [(it, Language::En), (it, Language::Zh)]) {
        let mut state = open(&format!("lab=cluster {} nodes=5", entry.profile.name), language);
        for button in
            ["phase", "phase", "links", "[in the minority]", "phase", "phase", "node-3", "crash", "phase"]
        {
            tap(&mut state, &[button]);
            for columns in sample([40, 44, 50], 1).filter(|_| button != "links") {
                let picture = picture(&mut state, (columns, 24));
                assert!(!picture.lines().next().unwrap().contains('…'), "{picture}");
            }
        }
    }
}

#[test]
fn a_lesson_calls_the_back_button_by_its_label() {
    for (language, label) in [(Language::En, "Back"), (Language::Zh, "后退")] {
        let mut state = open("quorum", language);
        let back =
            |state: &synod::tui::app::State| text(panel(state).items().find(|it| it.name == "back").unwrap());
        while !state.screens.lesson().unwrap().has_acted() {
            assert_eq!(back(&state), label);
            let button = if panel(&state).button("next").is_some() { "next" } else { "option-0" };
            tap(&mut state, &[button]);
        }
        assert_eq!(back(&state), label);
        for key in ["keys.idle-touch", "keys.unreachable-touch", "keys.all-arrived-touch"] {
            assert!(state.catalog().get(key).contains(label), "{key}");
        }
    }
}
