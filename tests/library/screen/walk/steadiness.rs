//! The walk's rules against what moves by itself: the keys of the footer, the selected node and the highlight.

use super::Setting;
use super::frame::Frame;
use super::rule::{EVERYWHERE, Rule, Verdict, rule};
use super::user::User;
use crate::screen::driver::Input;
use crate::screen::harness::{App, NARROW};
use crossterm::event::KeyCode;
use synod::i18n::Language;
use synod::model::{Event, MessageId, NodeId};
use synod::tui::app::screens::Screen;
use synod::tui::lab::panes::{Pane, Target};
use synod::util::text_layout::width;

pub const RULES: &[Rule] = &[
    rule("Steady: a key of the footer has appeared, vanished or moved", EVERYWHERE, footer_stays),
    rule("Steady: a kill has moved the selection", EVERYWHERE, kill_leaves_selection),
    rule("Steady: `→` has passed over the highlighted message", EVERYWHERE, |frame| {
        delivers_highlighted(KeyCode::Right, frame)
    }),
    rule("Steady: `space` has passed over the highlighted message", EVERYWHERE, |frame| {
        delivers_highlighted(KeyCode::Char(' '), frame)
    }),
];

/// The last key, and what was selected when it was pressed.
pub struct KeyPress {
    code: KeyCode,
    step: u64,
    node: NodeId,
    highlighted: Option<MessageId>,
}

impl KeyPress {
    /// `None` if the key goes to a menu or a prompt.
    pub fn of(input: Input<'_>, app: &App) -> Option<KeyPress> {
        let (Input::Key(key), Screen::Lab(lab)) = (input, app.screens.top()) else { return None };
        let highlighted = match lab.selection.selected_or_next_event(&lab.run) {
            Some(Target::Message(id)) => Some(id),
            _ => None,
        };
        Some(KeyPress { code: key.code, step: lab.run.facts().step, node: lab.selection.node, highlighted })
    }
}

/// The keys of a footer, and what may change them.
pub struct Footer {
    mode: Mode,
    keys: Vec<(String, usize)>,
}

#[derive(PartialEq)]
struct Mode {
    columns: u16,
    language: &'static str,
    focus: Pane,
    has_open_pane: bool,
    is_demo: bool,
}

impl Footer {
    pub fn of(frame: &Frame<'_>) -> Footer {
        let mode = Mode {
            columns: frame.buffer.area.width,
            language: frame.app.language.code(),
            focus: frame.lab.panes.focus(),
            has_open_pane: frame.lab.has_open_pane(),
            is_demo: frame.lab.run.bug_demo().is_some(),
        };
        let row = frame.buffer.area.rows().next_back().unwrap();
        Footer { mode, keys: key_columns(&frame.text(row)) }
    }
}

/// Each key of a footer's row, with its column.
pub fn key_columns(row: &str) -> Vec<(String, usize)> {
    let mut keys = Vec::new();
    let mut column = 0;
    for cell in row.split("  ") {
        let indent = cell.len() - cell.trim_start().len();
        keys.extend(cell.split_whitespace().next().map(|key| (key.into(), column + indent)));
        column += width(cell) + 2;
    }
    keys
}

fn footer_stays(frame: &Frame<'_>) -> Verdict {
    let footer = Footer::of(frame);
    let earlier = frame.earlier_footer.filter(|earlier| earlier.mode == footer.mode)?;
    Some(earlier.keys == footer.keys)
}

fn events_of<'a>(key: &KeyPress, frame: &Frame<'a>) -> impl Iterator<Item = &'a Event> + use<'a> {
    frame.steps.iter().skip(key.step as usize).map(|raw| &raw.step.event)
}

fn kill_leaves_selection(frame: &Frame<'_>) -> Verdict {
    let key = frame.key.filter(|key| key.code == KeyCode::Char('k'))?;
    events_of(key, frame).next()?;
    Some(frame.lab.selection.node == key.node)
}

/// The network may lose that message, as it may any other of its phase.
fn delivers_highlighted(code: KeyCode, frame: &Frame<'_>) -> Verdict {
    let key = frame.key.filter(|key| key.code == code)?;
    let highlighted = key.highlighted?;
    events_of(key, frame).find(|event| matches!(event, Event::Deliver(_)))?;
    Some(events_of(key, frame).any(|event| event.message() == Some(highlighted)))
}

#[test]
fn the_screen_is_steady_beside_a_stale_leader_and_in_a_duel() {
    for (protocol, moves) in [
        ("raft", "→,→,→,→,c,→,→,x,c,→,→,→,→,→,→,k,k"),
        ("paxos", "→,→,→,space,space,k,k,c,→,→"),
        ("paxos", "→,space,5 c,space,→,space,→,4 t,space,→,space,→"),
    ] {
        let mut user = User::after(Setting { protocol, size: NARROW, language: Language::En }, &[]);
        for keys in moves.split(',') {
            user.press(keys);
        }
        user.findings.into_run().assert_none(moves);
    }
}
