//! Reads the hints of an exercise, and does what they say.

use super::player::{Player, has_words_of, squeezed};
use super::rule::Rule;
use synod::model::Event;
use synod::teaching::lesson::markup::plain_lines;
use synod::teaching::lesson::sheet::TextRole;
use synod::tui::lab::mission::MissionStage;
use synod::tui::lesson::update::refresh;

/// The phrase for each move, and the key that makes it.
const KEYS: [(&str, &str); 10] = [
    ("way.drop", "d"),
    ("way.deliver-own", "space"),
    ("way.deliver", "space"),
    ("way.request", "c"),
    ("way.heartbeat", "t"),
    ("way.time-out", "t"),
    ("way.crash", "k"),
    ("way.restart", "r"),
    ("way.isolate", "x"),
    ("way.heal", "x"),
];
const MAX_HINTS: usize = 80;

fn hint(player: &Player) -> Option<String> {
    let item = player.page().runner.page_items().into_iter().find(|item| item.role == TextRole::Hint)?;
    Some(plain_lines(&item.blocks).concat())
}

pub fn check_written(player: &mut Player) {
    let goes_back = player.says("way.hint-passed");
    let is_missed = player.page().runner.why_mission_is_lost(&player.page().runner.facts()).is_some();
    let has_failed = match player.stage() {
        // After one ending, the other one needs a new run.
        Some(stage) => matches!(stage, MissionStage::GoalMissed | MissionStage::OneEndingReached),
        None => player.is_lost() || is_missed,
    };
    player.require(Rule::WrittenHint, has_failed || !goes_back, "there is no need to go back");

    let is_exercise = player.page().awaits_action();
    let is_for_start = player.says("way.hint-for-start");
    player.require(Rule::WrittenHint, has_failed || !is_for_start, "the hint needs no label");

    let Some(hint) = hint(player).filter(|_| is_exercise) else { return };
    let written = player.page().runner.every_hint();
    let is_later = written.iter().skip(1).any(|later| hint.ends_with(&plain_lines(later).concat()));
    if has_failed {
        let has_label = if is_later { is_for_start } else { goes_back };
        player.require(Rule::WrittenHint, has_label, "the run has passed the hint");
    } else if player.page().has_acted() {
        player.require(Rule::WrittenHint, !is_later, "the learner has left the author's start");
    }
}

/// Wins by the computed hints. Before the first move there are none, so that move is the author's.
pub fn follow(player: &mut Player) {
    // A hint selects what it names, but stray keys may have selected something else since.
    if player.page().awaits_action() && player.says("way.next") {
        player.press("u");
    }
    if !player.page().has_acted() && (!player.has_moved || player.says("way.next")) {
        let first = player.page().runner.task().commands().next().unwrap().command.to_string();
        player.outcome.has_followed_hints = true;
        type_command(player, &first);
    }

    for _ in 0..MAX_HINTS {
        if player.page().is_task_solved() {
            return;
        }
        player.outcome.has_followed_hints = true;
        while player.page().runner.has_unshown_hint() {
            player.press("H");
        }

        let hint = hint(player).unwrap_or_default();
        if player.is_lost() || !player.shows(&hint) || !obey(player, &hint) {
            return player.require(Rule::ComputedHint, false, &format!("a dead end at the hint {hint:?}"));
        }
    }
    player.require(Rule::ComputedHint, false, "the hints lead nowhere");
}

fn type_command(player: &mut Player, command: &str) {
    let page = player.state.screens.lesson_mut().unwrap();
    page.runner.run_command(command, &mut |_| {}).unwrap();
    refresh(page);
    player.look();
}

/// Presses the one key that a hint stands for. Returns whether that made the move which the hint names.
fn obey(player: &mut Player, hint: &str) -> bool {
    if player.says("way.command-in-lab") {
        type_command(player, hint.split('`').nth(1).unwrap().trim_start_matches(':'));
        return true;
    }

    let catalog = player.state.catalog();
    let Some((phrase, key)) = KEYS.into_iter().find(|(phrase, _)| has_words_of(catalog.get(phrase), hint))
    else {
        return false;
    };
    let selected = player.page().selected_message().cloned();
    let moves = player.moves().len();
    player.press(key);

    let values = match (&player.moves()[moves..], selected) {
        ([Event::Deliver(_) | Event::Drop(_)], Some(message)) => {
            let label = catalog.format(&message.label);
            vec![("message", label.into()), ("from", message.from.into()), ("node", message.to.into())]
        }
        ([Event::Crash(node) | Event::Restart(node) | Event::Timeout(node, ..)], _) => {
            vec![("node", (*node).into())]
        }
        ([Event::Partition(groups)], _) if phrase == "way.isolate" => {
            vec![("node", groups.0[0].iter().next().into())]
        }
        ([Event::Request(node, _)], _) => return hint.contains(node.name()),
        ([Event::Heal(None)], _) => return phrase == "way.heal",
        _ => return false,
    };
    squeezed(hint).contains(&squeezed(&catalog.fill(phrase, &values)))
}
