//! A line of editable text. `tui-input` does the editing; this module adds the keys, a length limit, placeholders and
//! scrolling.

use crate::tui::terminal::{KeyCode, KeyEvent, KeyModifiers};
use crate::util::text_layout::{cut, width};
use tui_input::{Input, InputRequest};

/// The length at which further input is dropped.
const MAX_CHARS: usize = 2_000;

/// A line of text with a cursor.
#[derive(Clone, Debug, Default)]
pub struct TextInput {
    input: Input,
    /// Whether the text is only a suggestion, which typing replaces.
    is_placeholder: bool,
}

/// The part of a text that its field shows.
pub(crate) struct VisibleText {
    pub text: String,
    /// The distance of the cursor from the left edge of the field.
    pub cursor: u16,
}

impl TextInput {
    pub fn new(text: &str) -> TextInput {
        TextInput { input: text.into(), is_placeholder: false }
    }

    /// Creates an input whose text is replaced by typing, unless the cursor is moved first.
    pub fn with_placeholder(text: &str) -> TextInput {
        TextInput { is_placeholder: !text.is_empty(), ..TextInput::new(text) }
    }

    pub fn is_placeholder(&self) -> bool {
        self.is_placeholder
    }

    fn clear_placeholder(&mut self) {
        if std::mem::take(&mut self.is_placeholder) {
            self.input.reset();
        }
    }

    pub fn text(&self) -> String {
        self.input.value().into()
    }

    /// Moves the cursor to a character index, clamped to the end.
    pub fn set_cursor(&mut self, index: usize) {
        self.input.handle(InputRequest::SetCursor(index));
    }

    /// The position of the cursor in bytes.
    pub fn byte_offset(&self) -> usize {
        self.input.value().chars().take(self.input.cursor()).map(char::len_utf8).sum()
    }

    /// The text in a field of this width, scrolled so that the cursor is inside. An ellipsis marks where it is cut.
    pub(crate) fn visible(&self, columns: usize, ellipsis: &str) -> VisibleText {
        let text = self.input.value();
        let (before, after) = text.split_at(self.byte_offset());

        // The cursor needs the character that it is on, and an ellipsis if more follows.
        let (at_cursor, rest) = after.split_at(after.chars().next().map_or(0, char::len_utf8));
        let kept = width(at_cursor).max(1) + width(rest).min(width(ellipsis));
        let room = columns.saturating_sub(kept);

        let start = if width(before) <= room {
            before.into()
        } else {
            format!("{ellipsis}{}", suffix(before, room.saturating_sub(width(ellipsis))))
        };
        let cursor = width(&start).min(columns.saturating_sub(1)) as u16;
        VisibleText { text: cut(&format!("{start}{after}"), columns, ellipsis), cursor }
    }

    /// Inserts text at the cursor. A line break or a tab becomes a space, and other control characters are skipped.
    pub fn insert(&mut self, text: &str) {
        self.clear_placeholder();
        let room = MAX_CHARS.saturating_sub(self.input.value().chars().count());
        let line = text.replace("\r\n", " ").replace(['\r', '\n', '\t'], " ");
        for ch in line.chars().filter(|ch| !ch.is_control()).take(room) {
            self.input.handle(InputRequest::InsertChar(ch));
        }
    }

    /// Types a character or applies an editing key. Other keys do nothing.
    pub fn handle_key(&mut self, key: KeyEvent) {
        if let Some(ch) = typed_character(key) {
            return self.insert(ch.encode_utf8(&mut [0; 4]));
        }

        match editing_request(key) {
            None => return,
            Some(InputRequest::DeletePrevChar | InputRequest::DeleteNextChar) if self.is_placeholder => {
                self.clear_placeholder();
            }
            Some(InputRequest::DeletePrevWord) if key.code == KeyCode::Char('w') => self.delete_to_space(),
            Some(InputRequest::Yank) => self.yank(),
            Some(request) => {
                self.input.handle(request);
            }
        }
        self.is_placeholder = false;
    }

    /// Whether a key belongs to a text field. A letter does even with Alt, so that it never acts as a shortcut.
    pub(crate) fn handles_key(key: KeyEvent) -> bool {
        let is_character =
            matches!(key.code, KeyCode::Char(_)) && !key.modifiers.contains(KeyModifiers::CONTROL);
        is_character || editing_request(key).is_some()
    }

    /// Edits the filter of a list. Returns false if the key is left to the list, as `home` and `end` are once the cursor
    /// is there.
    pub(crate) fn handle_filter_key(&mut self, key: KeyEvent) -> bool {
        if !TextInput::handles_key(key) {
            return false;
        }

        let earlier_cursor = self.input.cursor();
        self.handle_key(key);
        !matches!(key.code, KeyCode::Home | KeyCode::End) || self.input.cursor() != earlier_cursor
    }

    /// Deletes back to the previous space, as a shell does. The words of `tui-input` would also end inside `n1>n2`.
    fn delete_to_space(&mut self) {
        let text = self.text();
        let (before, after) = text.split_at(self.byte_offset());
        let kept = before.trim_end().trim_end_matches(|ch: char| !ch.is_whitespace());

        // `tui-input` deletes the word as a line of its own, so that `ctrl-y` can bring it back.
        let mut input = Input::from(&before[kept.len()..]);
        input.handle(InputRequest::DeleteLine);
        self.input = input.with_value([kept, after].concat()).with_cursor(kept.chars().count());
    }

    /// Inserts the text that was deleted last, if there is room for it.
    fn yank(&mut self) {
        let mut input = self.input.clone();
        input.handle(InputRequest::Yank);
        if input.value().chars().count() <= MAX_CHARS {
            self.input = input;
        }
    }
}

/// The longest end of a text that fits into `columns`.
fn suffix(text: &str, columns: usize) -> &str {
    let starts = text.char_indices().rev().map(|(offset, _)| offset);
    let start = starts.take_while(|offset| width(&text[*offset..]) <= columns).last();
    &text[start.unwrap_or(text.len())..]
}

/// The character that a key types. On a Mac, Alt types symbols such as `|`, so only a letter with it is a shortcut.
fn typed_character(key: KeyEvent) -> Option<char> {
    let KeyCode::Char(ch) = key.code else { return None };
    let is_alt_shortcut = key.modifiers.contains(KeyModifiers::ALT) && ch.is_ascii_alphabetic();
    if is_alt_shortcut || key.modifiers.contains(KeyModifiers::CONTROL) { None } else { Some(ch) }
}

/// The editing keys of a shell. The table in `tui-input` needs a terminal, and expects Meta where terminals report Alt.
fn editing_request(key: KeyEvent) -> Option<InputRequest> {
    let has_control = key.modifiers.contains(KeyModifiers::CONTROL);
    let has_alt = key.modifiers.contains(KeyModifiers::ALT);
    let is_by_word = has_control || has_alt;

    let request = match key.code {
        KeyCode::Char('b') if has_alt => InputRequest::GoToPrevWord,
        KeyCode::Char('f') if has_alt => InputRequest::GoToNextWord,
        KeyCode::Char('d') if has_alt => InputRequest::DeleteNextWord,
        KeyCode::Char(_) if has_alt => return None,

        KeyCode::Left if is_by_word => InputRequest::GoToPrevWord,
        KeyCode::Right if is_by_word => InputRequest::GoToNextWord,
        KeyCode::Backspace if is_by_word => InputRequest::DeletePrevWord,
        KeyCode::Delete if is_by_word => InputRequest::DeleteNextWord,

        // The remaining letters come with Ctrl.
        KeyCode::Char('a') | KeyCode::Home => InputRequest::GoToStart,
        KeyCode::Char('e') | KeyCode::End => InputRequest::GoToEnd,
        KeyCode::Char('b') | KeyCode::Left => InputRequest::GoToPrevChar,
        KeyCode::Char('f') | KeyCode::Right => InputRequest::GoToNextChar,
        KeyCode::Char('h') | KeyCode::Backspace => InputRequest::DeletePrevChar,
        KeyCode::Char('d') | KeyCode::Delete => InputRequest::DeleteNextChar,
        KeyCode::Char('w') => InputRequest::DeletePrevWord,
        KeyCode::Char('u') => InputRequest::DeleteFromStart,
        KeyCode::Char('k') => InputRequest::DeleteTillEnd,
        KeyCode::Char('y') => InputRequest::Yank,
        _ => return None,
    };
    Some(request)
}
