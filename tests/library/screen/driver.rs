//! Presses the keys that a user would press, written as words with spaces between them.
//!
//! | Word | Meaning |
//! |---|---|
//! | `k`, `→`, `space`, `enter`, `esc`, `tab`, `pgdn`, `shift-←`, `ctrl-p` | A key, as the help writes it |
//! | `→*4` | A key, several times |
//! | `` `:kill n2` `` | Typed text |
//! | `[Start over]` | The item of the open menu whose English label is or contains this text |
//! | `[Heal\|Isolate]` | The first of these items that the menu has |
//! | `<elect-leader>` | A set-up from `setups.rs` |
//!
//! For example, `<elect-leader> x [in the minority] c enter` sends a write to a leader that is cut off from the majority.

use super::harness::render;
use super::setups;
use crate::common::tier::is_small;
use crossterm::event::{KeyCode, KeyEvent, KeyModifiers};
use synod::i18n::Language;
use synod::tui::app::screens::Screen;
use synod::tui::app::{State, update};
use synod::tui::lab::overlay::Overlay;
use synod::tui::lab::overlay::menu::Menu;

/// One thing that the user does.
#[derive(Clone, Copy, Debug, PartialEq)]
pub enum Input<'a> {
    Key(KeyEvent),
    MenuItem(&'a str),
    Setup(&'a str),
}

/// Presses keys. Each is followed by a frame, as in the event loop, and the lab's animations are skipped. At the
/// [small size](is_small), a frame between two keys is drawn only if the second may depend on it.
#[track_caller]
pub fn press(state: &mut State, keys: &str) {
    let mut inputs = parse(keys).into_iter().peekable();
    while let Some(input) = inputs.next() {
        send(state, input);

        let is_unread = inputs.peek().is_some_and(|next| needs_no_frame(state, *next));
        if !(is_unread && is_small()) {
            render(state);
        }
    }
}

/// Whether an input is known to do the same without a frame before it. Scrolling and the keys of a lesson do not.
fn needs_no_frame(state: &State, input: Input<'_>) -> bool {
    let is_in_lab = match state.screens.top() {
        Screen::Lab(_) => true,
        Screen::Overlay(_) => matches!(state.screens.full_screen(), Screen::Lab(_)),
        _ => false,
    };
    let ignores_layout = match input {
        Input::Key(key) => {
            matches!(key.code, KeyCode::Char(_) | KeyCode::Enter | KeyCode::Left | KeyCode::Right)
        }
        Input::MenuItem(_) | Input::Setup(_) => true,
    };
    is_in_lab && ignores_layout
}

/// Like [`press`], but faster, for tests that need no screen. Scrolling and clicks depend on the last frame.
#[track_caller]
pub fn press_without_frames(state: &mut State, keys: &str) {
    for input in parse(keys) {
        send(state, input);
    }
}

#[track_caller]
pub fn send(state: &mut State, input: Input<'_>) {
    match input {
        Input::Key(key) => update::key(state, key),
        Input::MenuItem(label) => choose(state, label),
        Input::Setup(name) => setups::play(state, name),
    }
    if state.screens.lab().is_some() {
        update::skip_animations(state);
    }
}

#[track_caller]
pub fn parse(keys: &str) -> Vec<Input<'_>> {
    let mut rest = keys.trim_start_matches(' ');
    assert!(keys.is_empty() || !rest.is_empty(), "the space bar is written as `space`");

    let mut inputs = Vec::new();
    while !rest.is_empty() {
        let after_word = if let Some((text, after)) = enclosed(rest, '`', '`') {
            inputs.extend(text.chars().map(|ch| Input::Key(KeyCode::Char(ch).into())));
            after
        } else if let Some((label, after)) = enclosed(rest, '[', ']') {
            inputs.push(Input::MenuItem(label));
            after
        } else if let Some((name, after)) = enclosed(rest, '<', '>') {
            inputs.push(Input::Setup(name));
            after
        } else {
            let (word, after) = rest.split_once(' ').unwrap_or((rest, ""));
            let (name, times) = word.split_once('*').unwrap_or((word, "1"));
            let (Some(key), Ok(times)) = (key(name), times.parse()) else {
                panic!("{word:?} in {keys:?} is not a key")
            };
            inputs.extend(std::iter::repeat_n(Input::Key(key), times));
            after
        };
        rest = after_word.trim_start_matches(' ');
    }
    inputs
}

/// If a text starts with `open`, returns what is before and after the next `close`.
fn enclosed(text: &str, open: char, close: char) -> Option<(&str, &str)> {
    text.strip_prefix(open)?.split_once(close)
}

/// The key with this name.
pub fn key(name: &str) -> Option<KeyEvent> {
    for (prefix, modifier) in
        [("ctrl-", KeyModifiers::CONTROL), ("shift-", KeyModifiers::SHIFT), ("alt-", KeyModifiers::ALT)]
    {
        if let Some(rest) = name.strip_prefix(prefix) {
            return Some(KeyEvent::new(key(rest)?.code, modifier));
        }
    }

    let code = match name {
        "←" => KeyCode::Left,
        "→" => KeyCode::Right,
        "↑" => KeyCode::Up,
        "↓" => KeyCode::Down,
        "space" => KeyCode::Char(' '),
        "enter" => KeyCode::Enter,
        "esc" => KeyCode::Esc,
        "tab" => KeyCode::Tab,
        "backspace" => KeyCode::Backspace,
        "home" => KeyCode::Home,
        "end" => KeyCode::End,
        "pgup" => KeyCode::PageUp,
        "pgdn" => KeyCode::PageDown,
        _ => KeyCode::Char(name.parse().ok().filter(|ch: &char| !ch.is_control())?),
    };
    Some(code.into())
}

/// The open menu.
#[track_caller]
pub fn menu(state: &State) -> &Menu {
    let Some(Overlay::Menu(menu)) = state.screens.overlay() else { panic!("no menu is open") };
    menu
}

/// The labels of the open menu, in the language of the screen.
#[track_caller]
pub fn labels(state: &State) -> Vec<String> {
    labels_in(state.language, menu(state))
}

pub fn labels_in(language: Language, menu: &Menu) -> Vec<String> {
    menu.visible_items().iter().map(|item| language.catalog().format(&item.label)).collect()
}

/// The position in the open menu of the item that `[wanted]` stands for.
#[track_caller]
pub fn item_index(state: &State, wanted: &str) -> usize {
    let labels = labels_in(Language::En, menu(state));
    for text in wanted.split('|') {
        if let Some(index) = labels.iter().position(|label| label == text) {
            return index;
        }

        let mut matches = (0..labels.len()).filter(|index| labels[*index].contains(text));
        if let Some(index) = matches.next() {
            assert!(matches.next().is_none(), "[{text}] matches several items of {labels:?}");
            return index;
        }
    }
    panic!("[{wanted}] matches no item of {labels:?}");
}

/// The key that chooses an item of the open menu at once. In a menu with a filter, keys are typed text.
#[track_caller]
pub fn item_key(state: &State, label: &str) -> Option<KeyEvent> {
    let item = menu(state).visible_items()[item_index(state, label)];
    if menu(state).filter_input.is_some() { None } else { key(item.key) }
}

/// Chooses an item by its key if it has one, and otherwise with the arrows and `enter`.
#[track_caller]
fn choose(state: &mut State, label: &str) {
    if let Some(key) = item_key(state, label) {
        return update::key(state, key);
    }

    let (wanted, selected) = (item_index(state, label), menu(state).selected);
    let arrow = if wanted < selected { KeyCode::Up } else { KeyCode::Down };
    for _ in 0..wanted.abs_diff(selected) {
        update::key(state, arrow.into());
    }
    update::key(state, KeyCode::Enter.into());
}

#[test]
fn typed_text_and_repeated_keys_are_single_keys() {
    assert_eq!(parse("`/a [b]` →*2 ↓*0"), parse("/ a space `[` b ] → →"));
}

#[test]
#[should_panic(expected = "is not a key")]
fn keys_without_a_space_between_them_are_refused() {
    parse("2k");
}

#[test]
#[should_panic(expected = "matches several items")]
fn an_ambiguous_label_is_refused() {
    super::harness::home_lab("raft", "x [in the m]");
}
