//! Key bindings: maps a key to its current command, which the footer and the help show and
//! [`update`](crate::tui::update) performs.

use super::action::{Binding, UiCommand, bind};
use super::home::HomeItem;
use super::keys::{self, Key, lesson_actions};
use super::practice::{Phase, PracticeMode};
use super::{LessonScreen, Practice, Screen, State};
use crate::i18n::text_layout::width;
use crate::lesson::course::Next;
use crate::lesson::runner::Page;
use crate::model::{NodeId, UiText};
use crate::progress::status::rules_of_lesson;
use crate::tui::terminal::{IN_BROWSER, KeyCode, KeyEvent, KeyModifiers};

const KEYS: [&str; 26] = [
    "space", "enter", "←", "↑", "↓", "1-9", "k", "t", "r", "c", "x", "d", "H", "w", "p", "tab", "pgup",
    "pgdn", "/", "esc", "L", "F", "M", "?", "q", "→",
];

/// Keys that exist only in a web page.
const BROWSER_KEYS: [&str; 2] = ["O", "S"];

/// The minimum width at which the footer shows a message's sender and receiver, and the lab key next to node
/// actions.
pub const WIDE: u16 = 100;
/// The widest message label that a narrow footer can show beside no key of a node action, and beside one.
const MAX_NARROW_LABEL: [usize; 2] = [14, 8];

pub fn binding(state: &State, key: KeyEvent) -> Option<Binding> {
    if state.screens.help().is_none() || key.modifiers.contains(KeyModifiers::CONTROL) {
        return screen_binding(state, key);
    }
    // While the help is open, any key closes it.
    if key.code == KeyCode::Esc { bind("keys.close", UiCommand::Close) } else { help(state) }
}

/// What a key does when the help is closed.
pub fn screen_binding(state: &State, key: KeyEvent) -> Option<Binding> {
    if key.modifiers.contains(KeyModifiers::CONTROL) {
        return match key.code {
            KeyCode::Char('c') if !IN_BROWSER => bind("keys.quit", UiCommand::Quit),
            KeyCode::Char('z') if !IN_BROWSER => bind("keys.suspend", UiCommand::Suspend),
            _ => in_lab(state, key),
        };
    }
    if let (Screen::Overlay(overlay), Some(lab)) = (state.screens.below_help(), state.screens.lab()) {
        return overlay.binding(lab, key.code);
    }
    match key.code {
        KeyCode::Char('?') => help(state),
        KeyCode::Char('L') => bind("keys.language", UiCommand::Language),
        KeyCode::Char('F') => bind("keys.words", UiCommand::ToggleDetail),
        KeyCode::Char('q') if !IN_BROWSER => bind("keys.quit", UiCommand::Quit),
        _ if state.screens.lab().is_some() => in_lab(state, key),
        KeyCode::Char('M') => bind("keys.theme", UiCommand::Theme),
        code => match state.screens.full() {
            Screen::Practice(practice) => in_practice(state, practice, code),
            Screen::Lesson(screen) => in_lesson(state, screen, code),
            _ => in_home(state, code),
        },
    }
}

fn help(state: &State) -> Option<Binding> {
    let word = match state.screens.help() {
        None => "keys.help",
        Some(_) if state.hit_map.text_rows.1 > 0 => "keys.rest",
        Some(_) => "keys.close",
    };
    bind(word, UiCommand::Help)
}

fn in_lab(state: &State, key: KeyEvent) -> Option<Binding> {
    let lab = state.screens.lab()?;
    if key.code == KeyCode::Esc {
        let word = match state.screens.below_lab() {
            _ if lab.is_anything_open() => "keys.close",
            Screen::Lesson(_) => "keys.to-lesson",
            // Closing returns to the practice case that the run belongs to.
            Screen::Practice(_) => "keys.close",
            _ => "keys.home",
        };
        return bind(word, UiCommand::Close);
    }
    let (name, command) = keys::resolve(lab, key)?;
    // A web page cannot quit.
    let command = command.ok().filter(|command| !IN_BROWSER || *command != UiCommand::Quit)?;
    Some((keys::action_label(lab, name), command))
}

fn in_home(state: &State, code: KeyCode) -> Option<Binding> {
    let home = &state.home;
    match code {
        KeyCode::Up => bind("keys.choose", UiCommand::MoveSelection(-1)),
        KeyCode::Down => bind("keys.choose", UiCommand::MoveSelection(1)),
        KeyCode::Char(' ') if state.hit_map.text_rows.1 > 0 => bind("keys.rest", UiCommand::ScrollDown),
        KeyCode::Enter | KeyCode::Char(' ') => {
            let word = match home.items(state.language).get(home.selected)? {
                HomeItem::Continue(_) if home.is_new() => "keys.begin",
                HomeItem::Statement(statement) if statement.lesson.is_none() => return None,
                HomeItem::Statement(_) | HomeItem::Answer(_) => "keys.lesson",
                _ => "keys.open",
            };
            bind(word, UiCommand::Open)
        }
        KeyCode::Char('/') => bind("keys.find", UiCommand::Find),
        KeyCode::Char('O') if IN_BROWSER => bind("browser.open", UiCommand::ChooseFile),
        KeyCode::Char('S') if IN_BROWSER => bind("browser.take-along", UiCommand::ExportProgress),
        KeyCode::Esc if home.filter.is_some() || home.open.is_some() => bind("keys.close", UiCommand::Close),
        _ => None,
    }
}

fn in_lesson(state: &State, screen: &LessonScreen, code: KeyCode) -> Option<Binding> {
    let turn = screen.page() == Page::Turn;
    let runner = &screen.runner;
    let leads_on = !turn && !screen.is_question() && !screen.is_last();
    match code {
        KeyCode::Esc | KeyCode::Char(' ') | KeyCode::Enter if screen.why.is_some() => {
            bind("keys.close", UiCommand::Close)
        }
        KeyCode::Esc | KeyCode::Char(' ') | KeyCode::Enter if screen.playback.is_some() => {
            bind("keys.skip-animation", UiCommand::Close)
        }
        KeyCode::Esc => bind("keys.home", UiCommand::Close),
        KeyCode::Char(' ') | KeyCode::Enter => Some(match screen {
            _ if state.hit_map.text_rows.1 > 0 => (UiText::plain("keys.rest"), UiCommand::ScrollDown),
            _ if screen.awaits_action() => (deliver_label(screen, state), UiCommand::Deliver),
            _ if screen.is_last() => (next_label(screen), UiCommand::NextLesson),
            _ if screen.is_question() => (UiText::plain("keys.answer"), UiCommand::Continue),
            _ if screen.page() == Page::Exam => (UiText::plain("exam.compare"), UiCommand::Continue),
            _ => (UiText::plain("keys.go-on"), UiCommand::Continue),
        }),
        // Rereading earlier pages keeps the result, unless the learner is looking for a shorter solution.
        KeyCode::Left if screen.has_acted() && (!screen.is_reached() || runner.counted().is_some()) => {
            bind("keys.take-back", UiCommand::Undo)
        }
        KeyCode::Left | KeyCode::PageUp if !screen.is_first() => bind("keys.back", UiCommand::Back),
        KeyCode::Right if leads_on => bind("keys.go-on", UiCommand::Continue),
        KeyCode::Char('H') if runner.offers_best() => bind("keys.best-way", UiCommand::Hint),
        KeyCode::Char('r') if matches!(screen.page(), Page::Film(_)) => bind("keys.again", UiCommand::Replay),
        KeyCode::Char('w') if turn || runner.page_event_count() > 0 => {
            let word = match &screen.why {
                Some(why) if why.is_earliest => "keys.close",
                Some(_) => "keys.earlier",
                None => "keys.why",
            };
            bind(word, UiCommand::Why)
        }
        KeyCode::Char('p') if screen.page() == Page::End && !rules_of_lesson(screen.id()).is_empty() => {
            bind("keys.practise", UiCommand::Practice)
        }
        KeyCode::Char('p') if leads_on => bind("keys.play", UiCommand::Play),
        KeyCode::Tab => bind("keys.lab", UiCommand::Lab),
        KeyCode::PageDown if !screen.is_last() => bind("keys.go-on", UiCommand::SkipPage),
        _ if turn => in_turn(screen, code),
        _ if screen.is_question() => in_question(screen, code),
        _ => None,
    }
}

fn in_practice(state: &State, practice: &Practice, code: KeyCode) -> Option<Binding> {
    let moves = practice.mistake().is_some_and(|mistake| !mistake.playback.is_over());
    match code {
        KeyCode::Esc if moves => bind("keys.skip-animation", UiCommand::Close),
        KeyCode::Esc => bind("keys.home", UiCommand::Close),
        KeyCode::Char(' ') | KeyCode::Enter => match practice.is_asking() {
            _ if state.hit_map.text_rows.1 > 0 => bind("keys.rest", UiCommand::ScrollDown),
            true => practice.selected.and_then(|_| bind("keys.answer", UiCommand::Continue)),
            false if matches!(practice.phase, Phase::Simulating(_) | Phase::FindingCase(_)) => None,
            false if practice.is_over() => {
                let next = if matches!(practice.mode, PracticeMode::Night(_)) {
                    "keys.next-night"
                } else if practice.is_test {
                    "keys.go-on"
                } else {
                    "keys.next-round"
                };
                bind(next, UiCommand::Continue)
            }
            false if matches!(&practice.phase, Phase::Harmless(after) if after.elsewhere.is_some()) => {
                bind("keys.other-case", UiCommand::Continue)
            }
            false if practice.round().is_some() => bind("round.next", UiCommand::Continue),
            false => bind("keys.next-message", UiCommand::Continue),
        },
        KeyCode::Up if practice.is_asking() => bind("keys.choose", UiCommand::MoveSelection(-1)),
        KeyCode::Down if practice.is_asking() => bind("keys.choose", UiCommand::MoveSelection(1)),
        KeyCode::Char(digit @ '1'..='9') if practice.is_asking() => {
            let index = usize::from(digit as u8 - b'1');
            let is_an_answer = index < practice.case().answers().count();
            if is_an_answer { bind("keys.answer", UiCommand::SelectIndex(index)) } else { None }
        }
        KeyCode::Char('r') if practice.mistake().is_some() => bind("keys.again", UiCommand::Replay),
        KeyCode::Tab if practice.mistake().is_some() => bind("keys.closer", UiCommand::Lab),
        _ => None,
    }
}

fn in_question(screen: &LessonScreen, code: KeyCode) -> Option<Binding> {
    let command = match code {
        KeyCode::Up => UiCommand::MoveSelection(-1),
        KeyCode::Down => UiCommand::MoveSelection(1),
        KeyCode::Char(digit @ '1'..='9') => UiCommand::SelectIndex(usize::from(digit as u8 - b'1')),
        _ => return None,
    };
    match command {
        UiCommand::SelectIndex(index) if index >= screen.runner.task().options.len() => None,
        command => bind("keys.choose", command),
    }
}

fn in_turn(screen: &LessonScreen, code: KeyCode) -> Option<Binding> {
    let has_others = screen.deliverable().nth(1).is_some();
    match code {
        KeyCode::Up if has_others => bind("keys.message", UiCommand::MoveSelection(-1)),
        KeyCode::Down if has_others => bind("keys.message", UiCommand::MoveSelection(1)),
        KeyCode::Char(digit @ '1'..='9') => {
            let node = NodeId::new(digit as u8 - b'0').filter(|node| screen.show.nodes.contains(*node))?;
            bind("keys.server", UiCommand::SelectNode(node))
        }
        KeyCode::Char('H') if screen.runner.has_hint() => bind("keys.hint", UiCommand::Hint),
        KeyCode::Char('H') => bind("keys.solution", UiCommand::Hint),
        KeyCode::Char(ch) => {
            let action =
                lesson_actions().find(|action| action.label().is_some_and(|label| label.starts_with(ch)))?;
            screen.command_for(action.verb)?;
            let selected = screen.selected_message().map(|message| format!("m{}", message.id));
            let word = UiText::plain(format!("keys.{}", action.name));
            Some((word.with("node", screen.node).with("message", selected), UiCommand::Do(action.verb)))
        }
        _ => None,
    }
}

/// All keys that may do something here, in the order of the help.
pub fn help_keys(state: &State) -> Vec<Key> {
    let mut all: Vec<Key> = if state.screens.lab().is_some() { keys::all() } else { Vec::new() };
    let in_browser: &[&'static str] = if IN_BROWSER { &BROWSER_KEYS } else { &[] };
    for key in KEYS.iter().chain(in_browser).copied().map(keys::key) {
        if !all.contains(&key) {
            all.push(key);
        }
    }
    all
}

/// The keys for the footer, the most important first. It shows as many as fit.
pub fn footer_keys(state: &State) -> Vec<Key> {
    let named = match state.screens.top() {
        Screen::Help(_) => vec!["?"],
        Screen::Practice(_) => vec!["space", "1-9", "↓", "r"],
        Screen::Overlay(overlay) => overlay.keys().into(),
        Screen::Lab(lab) => return keys::footer_keys(lab).iter().map(|offer| offer.key).collect(),
        Screen::Lesson(screen) => lesson_footer_keys(screen, state.hit_map.text_rows.1 > 0),
        // If there is more text, `space` scrolls to it.
        Screen::Home if state.hit_map.text_rows.1 > 0 => {
            vec!["space", "enter", "↓", "/", "?", "q", "O"]
        }
        Screen::Home => vec!["enter", "↓", "/", "?", "q", "O", "S"],
    };
    let is_offered = |(key, _): &Key| binding(state, *key).is_some();
    named.into_iter().map(keys::key).filter(is_offered).collect()
}

fn lesson_footer_keys(screen: &LessonScreen, has_more: bool) -> Vec<&'static str> {
    if screen.is_question() {
        let answer = screen.runner.chosen().map(|_| "space");
        return answer.into_iter().chain(["1-9", "←"]).collect();
    }
    if !screen.awaits_action() {
        let mut keys = vec!["space"];
        if screen.runner.offers_best() {
            keys.push("H");
        }
        if screen.page() == Page::End {
            keys.push("p");
        }
        keys.extend(["←", "r", "w"]);
        return keys;
    }

    let mut keys: Vec<&str> = screen.needed_keys().collect();
    let can_arrive = screen.selected_message().is_some();
    if can_arrive || has_more {
        let comes_later = screen.starts_with_node_action() && !has_more;
        keys.insert(if comes_later { keys.len() } else { 0 }, "space");
    }

    // Undo and hints are visible even on a narrow screen.
    keys.extend([if screen.has_node_actions() { "1-9" } else { "↓" }, "←", "H"]);
    if screen.has_node_actions() && can_arrive {
        keys.push("↓");
    }
    keys
}

/// The label for delivering the selected message. It includes the route and name only if there is room, since
/// the diagram marks the message anyway.
fn deliver_label(screen: &LessonScreen, state: &State) -> UiText {
    let Some(message) = screen.selected_message() else { return UiText::plain("keys.nothing") };
    let word = state.catalog().format(&message.word);
    let fits = MAX_NARROW_LABEL.get(screen.needed_keys().count()).is_some_and(|max| width(&word) <= *max);
    // The keys of node actions need the room, and the key for a hint must stay visible.
    let wide = if screen.has_node_actions() { WIDE + 20 } else { WIDE };
    let key = match state.size.0 {
        columns if columns >= wide => message.key("keys.deliver-own", "keys.deliver"),
        _ if !fits => "keys.deliver-short",
        _ => message.key("keys.deliver-own", "keys.deliver-narrow"),
    };
    UiText::plain(key).with("message", word).with("from", message.from).with("node", message.to)
}

/// The label for the action after a lesson.
fn next_label(screen: &LessonScreen) -> UiText {
    UiText::plain(match screen.runner.next {
        Some(Next::Lesson(_)) => "keys.next",
        Some(Next::Choice | Next::Closing) => "keys.go-on",
        None => "keys.home",
    })
}
