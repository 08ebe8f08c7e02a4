//! What has to be on the screen.

use super::player::Player;
use super::rule::Rule;
use crate::screen::course::arrow_selection::cell_of;
use crate::screen::course::lesson::NORMAL;
use crate::screen::driver::press_without_frames;
use std::collections::BTreeSet;
use synod::teaching::lesson::Page;
use synod::teaching::lesson::markup::plain_lines;
use synod::tui::lab::mission::MissionStage;

pub fn check(player: &mut Player) {
    let page = player.page();
    if player.state.screens.lab().is_some() {
        check_mission(player);
    } else if page.is_question() && player.state.hit_map.text_rows_shown_and_below.1 == 0 {
        check_question(player);
    } else if page.page() == Page::Exercise && !page.runner.is_mission() {
        check_goals(player);
        check_selection(player);
    }
}

fn check_mission(player: &mut Player) {
    if player.stage() != Some(MissionStage::InProgress) || player.state.screens.overlay().is_some() {
        return;
    }
    // A run may head for a later ending first, so the current goal need not be the first open one.
    let goals = player.page().runner.conditions_with_status();
    let is_shown =
        goals.iter().any(|(goal, is_reached)| !is_reached && player.shows(&plain_lines(goal).concat()));
    player.require(Rule::Goals, is_shown, "the mission's goal is missing");
}

fn check_goals(player: &mut Player) {
    for (goal, _) in player.page().runner.conditions_with_status() {
        player.require(Rule::Goals, player.shows(&plain_lines(&goal).concat()), "a goal is missing");
    }
}

fn check_question(player: &mut Player) {
    let runner = &player.page().runner;
    let mut parts: Vec<String> =
        runner.answer_options().iter().flat_map(|option| plain_lines(option)).collect();
    // A row of a table or a timeline is known by its first cell.
    let text = plain_lines(&runner.fill(&runner.task().text, &runner.facts()));
    parts.extend(text.iter().filter_map(|row| row.split(" | ").next()).map(String::from));

    let has_picture = !player.page().cached_layout.as_ref().unwrap().layout.diagrams.is_empty();
    if let Some(quote) = runner.lesson().excerpt_of_task(runner.position().task).filter(|_| has_picture) {
        let rows = quote.excerpt.rows(runner.language, NORMAL.0).into_iter().map(|(_, row)| row);
        parts.extend(rows.filter(|row| !row.trim_start().starts_with('#')));
    }
    for part in parts {
        player.require(Rule::Question, player.shows(&part), &format!("{part:?} is missing"));
    }
}

fn check_selection(player: &mut Player) {
    let page = player.page();
    if !page.awaits_action() {
        return;
    }
    let in_flight: BTreeSet<u64> = page.diagram.messages.iter().map(|message| message.id).collect();
    let chosen = page.selected_message_id;

    if let Some(selected) = page.selected_message() {
        let is_sensible =
            selected.can_arrive || chosen == Some(selected.id) || page.deliverable().next().is_none();
        let is_drawn = cell_of(&player.state, selected.id).is_some();
        player.require(Rule::Selection, is_sensible, "a blocked message is the default");
        player.require(Rule::Selection, is_drawn, "the selected message has no arrow");
    }

    let mut reached = BTreeSet::new();
    for _ in &in_flight {
        press_without_frames(&mut player.state, "↓");
        reached.extend(player.page().selected_message().map(|message| message.id));
    }
    player.state.screens.lesson_mut().unwrap().selected_message_id = chosen;
    player.require(Rule::Selection, reached == in_flight, "↓ misses a message");
}
