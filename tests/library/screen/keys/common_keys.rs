//! Presses the keys that users of less, vim and lazygit try, in every [context](super::contexts).

use super::contexts::{CONTEXTS, Context, Habits, Kind, after, play, rows_for};
use crate::common::tier::{Thin, in_parallel};
use crate::screen::driver::key;
use crate::screen::harness::{render, rows};
use crossterm::event::{KeyCode, KeyEvent, KeyModifiers};
use ratatui::buffer::Buffer;
use std::collections::BTreeMap;
use synod::i18n::Language;
use synod::tui::app::bindings::binding;
use synod::tui::app::screens::Screen;
use synod::tui::app::{LoopRequest, State, update};
use synod::tui::lab::Notice;
use synod::util::text_layout::width;

const COMMON_KEYS: &str = "↑ ↓ ← → j k h l g G q ? / : Z 1 space enter esc tab backtab backspace home end pgup pgdn \
                           ctrl-n ctrl-p ctrl-d ctrl-g";

/// A key that has reached the end of its way may do nothing. The other key of its pair must then act.
const OPPOSITES: [[&str; 2]; 8] = [
    ["↑", "↓"],
    ["k", "j"],
    ["←", "→"],
    ["home", "end"],
    ["pgup", "pgdn"],
    ["ctrl-p", "ctrl-n"],
    ["ctrl-d", "backspace"],
    ["1", "2"],
];

/// All that the user perceives.
#[derive(Clone, PartialEq)]
struct Sight {
    cells: Buffer,
    cursor: Option<(u16, u16)>,
    flow: LoopRequest,
}

impl Sight {
    fn of(state: &mut State) -> Sight {
        Sight { cells: render(state), cursor: state.hit_map.text_cursor, flow: state.loop_request.clone() }
    }

    fn text(&self) -> String {
        rows(&self.cells).join("\n")
    }
}

/// Terminals report Shift with `backtab`.
pub fn event(name: &str) -> KeyEvent {
    if name == "backtab" { KeyEvent::new(KeyCode::BackTab, KeyModifiers::SHIFT) } else { key(name).unwrap() }
}

/// Removes the notice. Returns whether the lab had refused something.
fn dismiss_notice(state: &mut State) -> bool {
    state.notice = None;
    let notice = state.screens.lab_mut().and_then(|lab| lab.notice.take());
    matches!(notice, Some(Notice::CommandFailed(_)))
}

/// Tries single keys in a context, each from the same state.
struct Trial {
    context: &'static Context,
    language: Language,
    /// The context, as long as no key has changed it.
    state: Option<State>,
    before: Sight,
    /// What each key has led to, and whether it was refused.
    results: BTreeMap<String, (Sight, bool)>,
    faults: Vec<String>,
}

impl Trial {
    fn new(context: &'static Context, language: Language) -> Trial {
        let mut state = context.open(language);
        dismiss_notice(&mut state);
        let before = Sight::of(&mut state);
        Trial { context, language, state: Some(state), before, results: BTreeMap::new(), faults: Vec::new() }
    }

    fn take_state(&mut self) -> State {
        let mut state = self.state.take().unwrap_or_else(|| self.context.open(self.language));
        dismiss_notice(&mut state);
        state
    }

    fn press(&mut self, name: &str) -> (Sight, bool) {
        if let Some(result) = self.results.get(name) {
            return result.clone();
        }

        let mut state = self.take_state();
        let is_bound = binding(&state, event(name)).is_some();
        // A prompt's `enter` works even if the command is wrong.
        let is_prompt = matches!(Kind::of(&state), Kind::Prompt);
        update::key(&mut state, event(name));
        let sight = Sight::of(&mut state);

        let is_refused_in_lab = dismiss_notice(&mut state) && !is_prompt;
        let is_unchanged = !is_bound && Sight::of(&mut state) == self.before;
        if is_unchanged {
            self.state = Some(state);
        }
        self.results.insert(name.into(), (sight.clone(), is_refused_in_lab || is_unchanged));
        self.results[name].clone()
    }

    fn require(&mut self, holds: bool, fault: &str) {
        if !holds {
            self.faults.push(format!("{} in {}: {fault}", self.context.name(), self.language.code()));
        }
    }

    /// Whether a key changes the screen, or the opposite one does.
    fn has_effect(&mut self, name: &str) -> bool {
        let pair = OPPOSITES.iter().find(|pair| pair.contains(&name));
        let keys = pair.map_or(vec![name], |pair| pair.to_vec());
        self.press(name).0 != self.before || keys.into_iter().any(|key| self.press(key).0 != self.before)
    }

    fn check_that_keys_act_or_answer(&mut self) {
        for name in COMMON_KEYS.split_whitespace() {
            let has_effect = self.has_effect(name);
            self.require(has_effect, &format!("{name} neither acts nor answers"));
        }
    }

    /// The keys that the last row names, without those that are dimmed.
    fn footer_keys(&mut self) -> Vec<String> {
        let state = self.take_state();
        let y = self.before.cells.area.bottom() - 1;
        let footer = rows(&self.before.cells).pop().unwrap();
        let is_input = self.before.cursor.is_some_and(|(_, row)| row == y);

        let mut keys = Vec::new();
        let mut column = 0;
        for (index, entry) in footer.split("  ").enumerate() {
            let start = column + entry.len() - entry.trim_start().len();
            column += width(entry) + 2;
            let Some(label) = entry.split_whitespace().next().filter(|_| index > 0 || !is_input) else {
                continue;
            };
            if !is_input && Some(self.before.cells[(start as u16, y)].fg) == state.theme.dim.fg {
                continue;
            }

            // A label such as `↑↓` or `1-5` stands for several keys.
            let last = label.chars().last().unwrap().to_string();
            keys.push(if key(label).is_some() { label.into() } else { last });
        }
        self.state = Some(state);
        keys
    }

    fn check_footer(&mut self) {
        let keys = self.footer_keys();
        self.require(!keys.is_empty(), "the footer names no key");
        for name in &keys {
            let (_, is_refused) = self.press(name);
            let works = !is_refused && self.has_effect(name);
            self.require(works, &format!("the footer names {name}, which does not work"));
        }

        let names_way_out = keys.contains(&"esc".into());
        self.require(names_way_out || self.context.habits == Habits::Kills, "the footer does not name esc");
    }

    fn check_habits(&mut self) {
        let same_keys: &[[&str; 2]] = match self.context.habits {
            Habits::List => &[["j", "↓"], ["k", "↑"]],
            Habits::Menu => &[["j", "↓"], ["k", "↑"], ["space", "enter"]],
            Habits::Filter => &[["ctrl-n", "↓"], ["ctrl-p", "↑"]],
            Habits::Pager => &[["j", "↓"], ["pgdn", "↓"], ["k", "↑"], ["pgup", "↑"], ["q", "esc"]],
            Habits::Field | Habits::Kills | Habits::Pages => &[],
        };
        for [habit, usual] in same_keys {
            let is_same = self.press(habit).0 == self.press(usual).0;
            self.require(is_same, &format!("{habit} differs from {usual}"));
        }

        if self.context.habits == Habits::Kills {
            let answer = self.language.catalog().get("notice.use-arrows");
            let (sight, _) = self.press("j");
            self.require(sight.text().contains(answer), "j does not name the arrows");
        }
    }

    /// tmux turns `esc` and a quick second key into Alt with that key.
    fn check_merged_escape(&mut self) {
        let state = self.take_state();
        let is_menu = matches!(Kind::of(&state), Kind::LabMenu(_) | Kind::Links | Kind::Tradeoffs(Some(_)));
        self.state = Some(state);

        let keys: &[&str] = match self.context.habits {
            habits
                if cfg!(unix)
                    && (is_menu || matches!(habits, Habits::Field | Habits::Filter | Habits::Pager)) =>
            {
                &["alt-enter", "alt-space", "alt-1", "alt-k"]
            }
            Habits::Field | Habits::Filter => &["alt-enter"],
            _ => &[],
        };
        for name in keys {
            let is_same = self.press(name).0 == self.press("esc").0;
            self.require(is_same, &format!("{name} differs from esc"));
        }

        // A Mac sends `esc` with these too, but for Option.
        let has_choice_to_lose = is_menu || matches!(self.context.habits, Habits::Field | Habits::Filter);
        for name in ["alt-←", "alt-→"].into_iter().filter(|_| has_choice_to_lose) {
            let is_same = self.press(name).0 == self.press("esc").0;
            self.require(!is_same, &format!("{name} acts like esc"));
        }
    }

    fn check_way_back(&mut self) {
        let mut state = self.context.outside(self.language);
        let left = place(&state);
        play(&mut state, self.context.inside);

        let kind = Kind::of(&state);
        let is_listed = rows_for(&kind).contains(&(self.context.outside, self.context.inside));
        self.require(is_listed, &format!("the row opens {kind:?}"));

        play(&mut state, "esc");
        let reached = place(&state);
        self.require(reached == left, &format!("esc leads to {reached}, and not to {left}"));
    }
}

/// The screen, and the selected row of its list or menu.
fn place(state: &State) -> String {
    let home = &state.home;
    let detail = match state.screens.top() {
        Screen::Home => {
            format!("{:?}", (home.section, home.practice_protocol, home.search.is_some(), home.selected))
        }
        Screen::Lesson(screen) => {
            format!("{:?}", (screen.runner.position(), screen.why_explanation.is_some()))
        }
        Screen::Tradeoffs(screen) => format!("{:?}", screen.menu),
        Screen::Lab(lab) => {
            format!("{:?}", (lab.run.step_id(), lab.panes.open_panes(), lab.panes.has_sequence))
        }
        Screen::Overlay(_) if matches!(Kind::of(state), Kind::LabMenu(_)) => {
            crate::screen::driver::menu(state).selected.to_string()
        }
        Screen::Overlay(_) | Screen::Practice(_) | Screen::Help { .. } => String::new(),
    };
    format!("{:?} {detail}", Kind::of(state))
}

fn check(cases: Vec<(&'static Context, Language)>) {
    let only = std::env::var("SYNOD_CONTEXT").unwrap_or_default();
    let cases = cases.into_iter().filter(|(context, _)| context.name().contains(&only));

    let faults = in_parallel(cases.thin(2), |(context, language)| {
        let mut trial = Trial::new(context, language);
        trial.check_way_back();
        trial.check_that_keys_act_or_answer();
        trial.check_footer();
        trial.check_habits();
        trial.check_merged_escape();
        if !trial.faults.is_empty() {
            trial.faults.push(trial.before.text());
        }
        trial.faults
    });
    assert!(faults.concat().is_empty(), "{}", faults.concat().join("\n"));
}

#[test]
fn the_common_keys_work_in_a_list_and_a_menu() {
    let menu = CONTEXTS.iter().find(|context| context.inside == "v").unwrap();
    check(vec![(&CONTEXTS[0], Language::Zh), (menu, Language::En)]);
}

/// `SYNOD_CONTEXT` chooses the rows whose keys contain its text.
#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn the_common_keys_work_in_every_context_in_english() {
    check(CONTEXTS.iter().map(|context| (context, Language::En)).collect());
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn the_common_keys_work_in_every_context_in_chinese() {
    check(CONTEXTS.iter().map(|context| (context, Language::Zh)).collect());
}

#[test]
#[cfg(unix)]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn no_key_with_alt_answers_a_question() {
    // Practice, a lesson and the fact-check, each with an answer selected.
    for question in ["↓*6 enter enter ↓", "@quorum/rooms 1", "end enter ↓*5 enter 1"] {
        let sight_after = |key: &str| {
            let mut state = after(&format!("{question} {key}"), Language::En);
            dismiss_notice(&mut state);
            Sight::of(&mut state).text()
        };
        let (asking, cancelled) = (sight_after(""), sight_after("esc"));
        assert!(![&asking, &cancelled].contains(&&sight_after("enter")), "{question}:\n{asking}");

        for key in ["alt-1", "alt-space", "alt-enter"] {
            assert_eq!(sight_after(key), cancelled, "{question} {key}");
        }
        for key in ["alt-→", "alt-←", "alt-b", "alt-f"] {
            assert_eq!(sight_after(key), asking, "{question} {key}");
        }
    }
}

#[test]
fn a_capital_letter_mentions_caps_lock_if_the_small_one_would_act() {
    for (keys, is_mentioned) in [
        ("↓ ↓ enter K", true),
        ("↓ ↓ enter x J", true),
        ("@golf-two-leaders t K", true),
        ("J", true),
        ("Z", false),
        ("↓ ↓ enter x Z", false),
    ] {
        let mut state = after(keys, Language::En);
        let screen = Sight::of(&mut state).text();
        assert_eq!(screen.contains("Caps Lock"), is_mentioned, "{keys}:\n{screen}");
    }
}
