//! `→` obeys the selected message, and `↑` and `↓` follow the order in which the messages are drawn.

use super::contexts::{after, play};
use crate::common::random::Rng;
use crate::common::tier::by_tier;
use crate::screen::course::lost_task::page;
use crate::screen::driver::{press, press_without_frames};
use crate::screen::harness::{App, NARROW, home_lab, lab, render};
use crossterm::event::{KeyModifiers, MouseButton, MouseEvent, MouseEventKind};
use std::assert_matches;
use synod::i18n::Language;
use synod::model::{Event, MessageId};
use synod::tui::action::{LabCommand, UiCommand};
use synod::tui::app::{State, update};
use synod::tui::lab::mission::MissionStage;
use synod::tui::lab::panes::Target;

/// Two candidates have asked for votes, n1 first.
const RIVALS: &str = "→ 2 t";

/// Presses `↓` until the message from one node to another is selected.
fn select(app: &mut App, from: u8, to: u8) -> MessageId {
    for _ in 0..40 {
        press_without_frames(app, "↓");
        if let Some(Target::Message(id)) = lab(app).selection.event {
            let message = &lab(app).run.in_flight(id).unwrap().message;
            if (message.from().number(), message.to().number()) == (from, to) {
                return id;
            }
        }
    }
    panic!("no message from n{from} to n{to}");
}

/// Presses `→`, and returns its events.
fn phase(state: &mut State) -> Vec<Event> {
    let before = state.screens.lab().unwrap().run.facts().step as usize;
    press(state, "→");
    let history = state.screens.lab().unwrap().run.session().history();
    let path = history.path(history.cursor());
    path[before..].iter().map(|moment| history.moment(*moment).unwrap().event.clone()).collect()
}

fn sent_by(app: &App, node: u8) -> Vec<MessageId> {
    let messages = lab(app).run.facts().messages.iter().map(|flight| &flight.message);
    messages.filter(|message| message.from().number() == node).map(|message| message.id()).collect()
}

fn sorted_messages(events: &[Event]) -> Vec<MessageId> {
    let mut messages: Vec<MessageId> =
        events.iter().filter_map(Event::message_action).map(|(_, id)| id).collect();
    messages.sort();
    messages
}

#[test]
fn the_selected_message_goes_first_and_then_the_rest_of_its_broadcast() {
    // After going back, the selection also decides against the recorded phase.
    for earlier in ["", "→ u", "→ shift-←"] {
        let mut app = home_lab("raft", &format!("{RIVALS} {earlier}"));
        let broadcast = sent_by(&app, 2);
        let selected = select(&mut app, 2, 5);

        let events = phase(&mut app);
        assert_eq!(
            (&events[0], sorted_messages(&events)),
            (&Event::Deliver(selected), broadcast),
            "{earlier}"
        );
        press(&mut app, "u");
        assert_eq!(lab(&app).run.facts().step, 2, "{earlier}");
    }
}

#[test]
fn the_selection_that_space_leaves_is_obeyed() {
    let mut app = home_lab("raft", RIVALS);
    select(&mut app, 2, 3);
    press(&mut app, "space");
    let Some(Target::Message(selected)) = lab(&app).selection.event else { panic!("nothing is selected") };
    assert_eq!(phase(&mut app)[0], Event::Deliver(selected));
}

#[test]
fn a_click_selects_as_the_arrows_do() {
    let mut app = home_lab("raft", RIVALS);
    let wanted = *sent_by(&app, 2).last().unwrap();
    let selects_it = |command: &UiCommand| matches!(command, UiCommand::LabCommand(LabCommand::Select(_, Some(Target::Message(id)))) if *id == wanted);
    let (area, _) = app
        .hit_map
        .click_regions
        .iter()
        .rfind(|(_, command)| command.as_ref().is_some_and(selects_it))
        .unwrap();

    let kind = MouseEventKind::Down(MouseButton::Left);
    let click = MouseEvent { kind, column: area.column, row: area.row, modifiers: KeyModifiers::NONE };
    update::mouse(&mut app, click);
    assert_eq!(phase(&mut app)[0], Event::Deliver(wanted));
}

#[test]
fn a_partition_and_a_loss_affect_the_selected_broadcast() {
    let mut app = home_lab("raft", &format!("{RIVALS} `:isolate n5` enter"));
    let (blocked, selected) = (select(&mut app, 2, 5), select(&mut app, 2, 3));
    let events = phase(&mut app);
    assert!(events[0] == Event::Deliver(selected) && events.contains(&Event::Drop(blocked)), "{events:?}");

    let mut app = home_lab("raft", &format!("`:loss 90%` enter {RIVALS}"));
    select(&mut app, 2, 3);
    let is_lost = |id: &MessageId| lab(&app).run.session().cluster().will_lose(*id);
    let lost: Vec<MessageId> = sent_by(&app, 2).into_iter().filter(is_lost).collect();
    let mut events = phase(&mut app);
    events.retain(|event| matches!(event, Event::Drop(_)));
    assert!(!lost.is_empty() && sorted_messages(&events) == lost, "{events:?}");
}

#[test]
fn a_slow_message_stays_in_flight() {
    let keys = format!("`:slow n2>n5 2s` enter {RIVALS}");
    let mut app = home_lab("raft", &keys);
    let (slow, _) = (select(&mut app, 2, 5), select(&mut app, 2, 3));
    assert_eq!(phase(&mut app).len(), 3);
    assert!(lab(&app).run.in_flight(slow).is_some());

    // Selecting it does not make it due.
    let mut app = home_lab("raft", &keys);
    select(&mut app, 2, 5);
    assert_eq!(phase(&mut app), phase(&mut home_lab("raft", &keys)));
}

#[test]
fn a_timer_and_a_story_keep_the_usual_phase() {
    let mut app = home_lab("raft", RIVALS);
    while !matches!(lab(&app).selection.event, Some(Target::Timer { .. })) {
        press(&mut app, "↓");
    }
    assert_eq!(phase(&mut app), phase(&mut home_lab("raft", RIVALS)));

    let story = "b g p → ";
    let mut app = home_lab("raft", &format!("{story} ↓"));
    assert_matches!(lab(&app).selection.event, Some(Target::Message(_)));
    assert_eq!(phase(&mut app), phase(&mut home_lab("raft", story)));
}

#[test]
fn the_duel_is_not_lost_by_selecting_the_rival() {
    let mut state = after("@paxos-duel/duel space → → 3 c enter", Language::En);
    let kind = |state: &State| {
        state
            .screens
            .lab()
            .unwrap()
            .selection
            .message(&state.screens.lab().unwrap().run)
            .unwrap()
            .message
            .kind()
            .script_name
    };
    while kind(&state) != "prepare" {
        play(&mut state, "↓");
    }
    play(&mut state, "→");
    assert_eq!(state.screens.lab().unwrap().run.mode().mission().unwrap().stage, MissionStage::InProgress);
}

/// The rows of the messages in one round of `↓`, from the first message on. Scrolled pictures are skipped.
fn visited_rows(state: &mut State) -> Option<Vec<u16>> {
    let count = state.screens.lab().unwrap().run.pending_events().len();
    render(state);
    let regions = state.hit_map.click_regions.clone();
    let row_of = |target: Target| {
        let selects_it = |command: &UiCommand| matches!(command, UiCommand::LabCommand(LabCommand::Select(_, Some(it))) if *it == target);
        regions.iter().find(|(_, command)| command.as_ref().is_some_and(selects_it)).map(|(area, _)| area.row)
    };

    let mut rows = Vec::new();
    press_without_frames(state, "home");
    for _ in 0..count {
        if let Some(message @ Target::Message(_)) = state.screens.lab().unwrap().selection.event {
            rows.push(row_of(message)?);
        }
        press_without_frames(state, "↓");
    }
    state.screens.lab_mut().unwrap().selection.event = None;
    Some(rows)
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn the_arrows_visit_the_rows_from_top_to_bottom() {
    let mut duel = after("@paxos-duel/duel space → → 3 c enter", Language::En);
    assert!(visited_rows(&mut duel).unwrap().is_sorted());

    // Two Prepares to dead nodes share a row, and the third is due between them.
    let mut crashed = home_lab("paxos", "→ → 1 c enter 1 x 1 1 k 3 x 1 4 c enter 2 k");
    crashed.size = (120, 30);
    assert!(visited_rows(&mut crashed).unwrap().is_sorted());

    let mut shared_rows = 0;
    for seed in 0..by_tier(4, 200) {
        let mut random = Rng(seed);
        let mut keys = String::from("→");
        let mut app = home_lab(random.one_of(&["raft", "paxos", "multi-paxos"]), &keys);
        app.size = random.one_of(&[NARROW, (120, 30)]);

        for _ in 0..8 {
            let node = 1 + random.below(5);
            let next = random.one_of(&["space", "space space", "→", "t", "c enter", "k", "x 1"]);
            press_without_frames(&mut app, &format!("{node} {next}"));
            keys += &format!(" {node} {next}");

            let rows = visited_rows(&mut app).unwrap_or_default();
            assert!(rows.is_sorted(), "seed {seed}, {keys}: {rows:?}");
            shared_rows += rows.windows(2).filter(|pair| pair[0] == pair[1]).count();
        }
    }
    assert!(shared_rows > 0);
}

#[test]
fn after_skipping_a_message_an_exercise_selects_what_the_delivery_caused() {
    let mut state = after("@golf-two-leaders t → → 2 t ↓", Language::En);
    let delivered = page(&state).selected_message().unwrap().clone();
    play(&mut state, "space");
    let reply = page(&state).selected_message().unwrap();
    assert_eq!((reply.from, reply.to), (delivered.to, delivered.from));

    let state = after("@paxos-adopt/ask-others ↓ tab space", Language::En);
    let reply =
        &state.screens.lab().unwrap().selection.message(&state.screens.lab().unwrap().run).unwrap().message;
    assert_eq!(reply.kind().script_name, "promise");
}
