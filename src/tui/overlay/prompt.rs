//! The prompt in the last row: a command after `:`, a search after `/`, or the rest of a partial command.
//! Completions appear above it.

use super::Place;
use crate::i18n::MessageCatalog;
use crate::i18n::text_layout::{cut, pad, width};
use crate::model::{Diagnostic, NodeId, UiText};
use crate::session::complete::{ANY_VIOLATION, Completion, Suggestion, complete, complete_search};
use crate::session::{Session, describe};
use crate::tui::input::TextInput;
use crate::tui::state::action::UiCommand;
use crate::tui::state::lab::Lab;
use crate::tui::state::lab::requests::Recipient;
use crate::tui::state::touch::{Item, Look, Panel, Picture, capitalized};
use crate::tui::terminal::{KeyCode, KeyEvent};
use crate::tui::view::paint::{Painter, wrapped_lines};
use ratatui::layout::{Rect, Size};
use ratatui::text::Line;
use std::ops::Range;

const MAX_SUGGESTIONS: usize = 8;
const MAX_QUESTIONS: usize = 12; // suggested searches shown on an empty prompt
const MIN_QUESTIONS: u16 = 3; // with fewer rows above the logs, the searches cover them
const HINT_GAP: &str = "   "; // between two keys of a hint

#[derive(Debug)]
pub struct Prompt {
    pub prefix: String, // `:`, `/`, or the start of a command
    pub input: TextInput,
    pasted: Vec<String>,  // whole lines above the one that is edited: `enter` runs them all
    history_index: usize, // the position in the command history
    completion: Completion,
    selected: Option<usize>, // the selected suggestion
    error: Option<Diagnostic>,
    request: Option<RequestRoute>,
}

/// Where the request that is being typed goes.
#[derive(Clone, Copy, Debug)]
struct RequestRoute {
    offered: Recipient,
    is_unable_up: bool, // whether the selected node could at least receive it
    insists: bool,
}

impl RequestRoute {
    fn node(self) -> NodeId {
        match self.offered.unable {
            Some(selected) if self.insists => selected,
            _ => self.offered.node,
        }
    }

    /// The node that the user can choose instead.
    fn alternative(self) -> Option<NodeId> {
        let selected = self.offered.unable.filter(|node| self.is_unable_up && *node != self.offered.node)?;
        Some(if self.insists { self.offered.node } else { selected })
    }

    /// Why the request does not simply go to the selected node.
    fn note(self) -> Option<UiText> {
        let selected = self.offered.unable?;
        let key = if !self.is_unable_up {
            "prompt.node-down"
        } else if self.node() == selected {
            "prompt.will-reject"
        } else {
            "prompt.would-reject"
        };
        Some(UiText::plain(key).with("node", selected).with("other", self.offered.node))
    }
}

impl Prompt {
    /// Creates a prompt with initial text. `typed` is the length of the command history.
    pub fn new(before: String, text: &str, typed: usize, session: &Session) -> Prompt {
        let is_whole = [":", "/"].contains(&&*before);
        let mut prompt = Prompt {
            prefix: before,
            input: if is_whole { TextInput::new(text) } else { TextInput::placeholder(text) },
            pasted: Vec::new(),
            history_index: typed,
            completion: Completion::default(),
            selected: None,
            error: None,
            request: None,
        };
        prompt.complete(session);
        prompt
    }

    /// Creates the prompt for a client's request.
    pub fn request(lab: &Lab) -> Prompt {
        let route =
            RequestRoute { offered: lab.recipient(), is_unable_up: lab.is_selected_up(), insists: false };
        let prompt = Prompt::new(request_prefix(route.node()), &lab.next_value(), 0, &lab.session);
        Prompt { request: Some(route), ..prompt }
    }

    /// Switches a request between the node that serves it and the selected one, which would reject it.
    pub fn switch_recipient(&mut self) {
        if let Some(route) = &mut self.request
            && route.alternative().is_some()
        {
            route.insists = !route.insists;
            self.prefix = request_prefix(route.node());
        }
    }

    fn note(&self) -> Option<UiText> {
        self.request?.note()
    }

    fn alternative(&self) -> Option<NodeId> {
        self.request?.alternative()
    }

    fn is_command(&self) -> bool {
        self.prefix == ":"
    }

    pub fn is_search(&self) -> bool {
        self.prefix == "/"
    }

    /// Whether the suggestion to find any violation is selected, as opposed to the same expression being typed.
    pub fn asks_for_any_violation(&self) -> bool {
        let selected = self.selected.and_then(|index| self.completion.choices.get(index));
        self.offers_questions() && selected.is_some_and(|choice| choice.text == ANY_VIOLATION)
    }

    /// Whether the suggestions are questions that can be asked as they are.
    fn offers_questions(&self) -> bool {
        let choices = &self.completion.choices;
        self.is_search() && self.completion.start == 0 && choices.iter().any(|choice| choice.ready)
    }

    fn complete(&mut self, session: &Session) {
        let text = self.input.text();
        let cursor = self.input.byte_offset();
        self.completion = match &*self.prefix {
            ":" => complete(session, &text, cursor),
            "/" => complete_search(session, &text, cursor),
            _ => Completion::default(),
        };
        // On an empty prompt, `enter` runs the first suggested search.
        self.selected = if text.is_empty() && self.offers_questions() { Some(0) } else { None };
    }

    /// Handles a key. Returns the whole text on `enter`. `typed` is the command history.
    pub fn handle_key(&mut self, key: KeyEvent, typed: &[String], session: &Session) -> Option<String> {
        self.error = None;
        match key.code {
            KeyCode::Enter => return Some(self.take_text(session)),
            KeyCode::Tab | KeyCode::BackTab if self.request.is_some() => self.switch_recipient(),
            KeyCode::Tab if self.is_search() && self.input.text().is_empty() => self.suggest(0, session),
            KeyCode::Tab => self.suggest(1, session),
            KeyCode::BackTab => self.suggest(-1, session),
            KeyCode::Down if self.is_search() => self.suggest(1, session),
            KeyCode::Up if self.is_search() => self.suggest(-1, session),
            KeyCode::Up if self.is_command() && self.history_index > 0 => {
                self.recall(self.history_index - 1, typed, session);
            }
            KeyCode::Down if self.is_command() && self.history_index < typed.len() => {
                self.recall(self.history_index + 1, typed, session);
            }
            _ => {
                self.input.handle_key(key);
                self.complete(session);
            }
        }
        None
    }

    /// Selects a suggestion. Returns true if it was already selected.
    pub fn choose(&mut self, index: usize, session: &Session) -> bool {
        let is_again = self.selected == Some(index);
        if !is_again {
            self.selected = index.checked_sub(1);
            self.suggest(1, session);
        }
        is_again
    }

    /// Inserts pasted text. At the command prompt, each line becomes a command.
    pub fn paste(&mut self, text: &str, session: &Session) {
        let mut lines = text.split(['\r', '\n']);
        self.input.insert(lines.next().unwrap_or_default());
        for line in lines {
            if self.is_command() && !self.input.text().trim().is_empty() {
                self.pasted.push(std::mem::take(&mut self.input).text());
            }
            self.input.insert(line);
        }
        self.complete(session);
    }

    /// Shows a search error and moves the cursor to it.
    pub fn show_error(&mut self, error: Diagnostic) {
        if let Some(column) = error.column {
            self.input.set_cursor(column - 1);
        }
        self.completion = Completion::default();
        self.selected = None;
        self.error = Some(error);
    }

    fn take_text(&mut self, session: &Session) -> String {
        if self.is_search() && self.input.text().is_empty() {
            self.suggest(0, session);
        }
        self.pasted.push(self.input.text());
        let text = std::mem::take(&mut self.pasted).join("\n");
        let is_whole = self.is_search() || self.is_command() || text.trim().is_empty();
        if is_whole { text } else { format!("{}{text}", self.prefix) }
    }

    /// Recalls a command from the history. The entry after the last one is empty.
    fn recall(&mut self, index: usize, typed: &[String], session: &Session) {
        self.history_index = index;
        self.input = TextInput::new(typed.get(index).map_or("", String::as_str));
        self.complete(session);
    }

    /// Replaces the word at the cursor with the next suggestion. If there is only one, also completes
    /// the next word.
    fn suggest(&mut self, by: isize, session: &Session) {
        let count = self.completion.choices.len();
        if count == 0 {
            return;
        }
        let next = match self.selected {
            Some(index) => (index + count).wrapping_add_signed(by) % count,
            None if by >= 0 => 0,
            None => count - 1,
        };
        let text = self.input.text();
        let choice = &self.completion.choices[next];
        let blank = if choice.more { " " } else { "" };
        let head = format!("{}{}{blank}", &text[..self.completion.start], choice.text);
        self.input = TextInput::new(&format!("{head}{}", &text[self.completion.end..]));
        self.input.set_cursor(head.chars().count());
        self.completion.end = head.len();
        self.selected = Some(next);
        if count == 1 {
            self.complete(session);
        }
    }

    pub fn screen_reader_lines(&self, catalog: &MessageCatalog) -> Vec<String> {
        let selected = self.selected.and_then(|index| self.completion.choices.get(index));
        let selected = selected.map(|choice| format!("{}: {}", choice.text, catalog.format(&choice.about)));
        let wrong = self.error.as_ref().map(|error| describe::diagnostic(error, catalog));
        let typed = format!("{}{}", self.prefix, self.input.text());
        let note = self.note().map(|note| catalog.format(&note));
        [note, Some(typed), selected, wrong].into_iter().flatten().collect()
    }

    pub fn set_input(&mut self, input: TextInput, session: &Session) {
        self.input = input;
        self.error = None;
        self.complete(session);
    }

    /// The prompt on a touch screen: a text field, a button for each suggestion, and one that submits.
    pub fn touch_panel(&self, catalog: &MessageCatalog) -> Panel {
        let mut panel = Panel { input: Some(self.input.text()), ..Panel::default() };
        let submit = if let Some(route) = self.request {
            panel.title = catalog.fill("browser.request", &[("node", route.node().into())]);
            panel.picture = Picture::Half;
            panel.add(route.note().map(|note| Item::text(Look::Warning, catalog.format(&note))));
            panel.add(route.alternative().map(|other| {
                let label = catalog.fill("browser.send-to", &[("node", other.into())]);
                Item::button("other-node", &label, [UiCommand::MoveSelection(1)])
            }));
            panel.add([Item::text(Look::Dim, catalog.get("browser.request-about"))]);
            "browser.send"
        } else if self.is_search() {
            panel.title = capitalized(catalog.get("keys.search"));
            "keys.search"
        } else {
            panel.title = capitalized(catalog.get("keys.line"));
            "browser.run"
        };
        panel.controls = vec![vec![Item::main(catalog.get(submit), [UiCommand::Open])]];

        panel.add(
            self.error.as_ref().map(|error| Item::text(Look::Wrong, describe::diagnostic(error, catalog))),
        );
        panel.add(self.pasted.iter().map(|line| Item::text(Look::Preformatted, line)));
        panel.add(self.completion.choices.iter().enumerate().map(|(index, choice)| {
            let selected = self.selected == Some(index);
            let about = catalog.format(&choice.about);
            let (label, note) = if choice.ready { (&about, &choice.text) } else { (&choice.text, &about) };
            // Choosing the selected suggestion again submits the prompt. A complete search needs only one tap.
            let commands = match (selected, choice.ready) {
                (true, _) => vec![UiCommand::Open],
                (false, true) => vec![UiCommand::SelectIndex(index), UiCommand::Open],
                (false, false) => vec![UiCommand::SelectIndex(index)],
            };
            Item { selected, note: note.clone(), ..Item::choice(format!("option-{index}"), label, commands) }
        }));
        panel
    }

    pub fn draw(&self, painter: &mut Painter<'_>, place: Place) {
        let theme = painter.theme;
        let area = painter.buffer.area;
        let last = area.bottom() - 1;
        // The list of searches is a menu, so it ends above the logs.
        let free = Some(place.rows_above_table(area))
            .filter(|rows| self.offers_questions() && *rows >= MIN_QUESTIONS);
        let (bottom, rows) = free.map_or((last, area.height.saturating_sub(3)), |rows| (rows + 1, rows));
        let room = Size::new(area.width, rows);
        let above = self.lines_above(painter, room);
        let window = Rect { y: bottom - above.len() as u16, height: above.len() as u16, ..area };
        painter.clear(window, theme.raised);
        painter.clear(Rect { y: last, height: 1, ..area }, theme.raised);
        painter.lines(window, &above);
        if self.error.is_none() && self.pasted.is_empty() {
            // Suggestions are listed upward from the prompt.
            let shown = self.visible_range(room).rev();
            for (index, row) in shown.zip((window.y..bottom).rev()) {
                painter.click(Rect { y: row, height: 1, ..area }, Some(UiCommand::SelectIndex(index)));
            }
        }
        let column = self.input.column() + width(&self.prefix);
        // Long input scrolls left so that the cursor stays visible.
        let skipped = column.saturating_sub(usize::from(area.width) - 1);
        let mut left = skipped;
        let text = format!("{}{}", self.prefix, self.input.text());
        let shown = text.trim_start_matches(|ch: char| {
            let is_cut = left > 0;
            left = left.saturating_sub(width(ch.encode_utf8(&mut [0; 4])));
            is_cut
        });
        let end = painter.put(area, (0, last), shown, theme.strong);
        if self.input.is_placeholder() && skipped == 0 {
            painter.put(area, (width(&self.prefix) as u16, last), &self.input.text(), theme.selected);
        }
        let keys = painter.catalog.format(&self.keys());
        let hint = theme.spell_arrows(&keys);
        let start = area.right().saturating_sub(width(&hint) as u16 + 1);
        if start > end + 1 {
            // The last two keys of each hint submit and cancel.
            let mut end = painter.put(area, (start, last), &hint, theme.dim);
            for (key, command) in hint.rsplit(HINT_GAP).zip([UiCommand::Close, UiCommand::Open]) {
                let columns = width(key) as u16;
                painter.click(Rect::new(end.saturating_sub(columns), last, columns, 1), Some(command));
                end = end.saturating_sub(columns + HINT_GAP.len() as u16);
            }
        }
        painter.hit_map.cursor = Some(((column - skipped) as u16, last));
    }

    /// The keys that are named at the right.
    fn keys(&self) -> UiText {
        if let Some(other) = self.alternative() {
            UiText::plain("prompt.hint-other").with("node", other)
        } else if self.request.is_some() {
            "prompt.hint-send".into()
        } else if self.offers_questions() {
            "prompt.hint-search".into()
        } else if self.completion.choices.is_empty() {
            "prompt.hint".into()
        } else {
            "prompt.hint-tab".into()
        }
    }

    /// The rows above the prompt: an error, the pasted lines, or the suggestions.
    fn lines_above(&self, painter: &Painter<'_>, room: Size) -> Vec<Line<'static>> {
        let theme = painter.theme;
        let columns = usize::from(room.width);
        if let Some(note) = self.note() {
            return wrapped_lines(&painter.catalog.format(&note), columns, theme.warn);
        }
        let mut above = match &self.error {
            Some(error) => {
                let text = format!("{} {}", theme.glyphs.no, describe::diagnostic(error, painter.catalog));
                wrapped_lines(&text, columns, theme.bad)
            }
            None if self.pasted.is_empty() => self.suggestions(painter, room),
            None => self.pasted.iter().map(|line| Line::styled(format!(":{line}"), theme.text)).collect(),
        };
        above.split_off(above.len().saturating_sub(room.height.into()))
    }

    fn rows(&self, room: Size) -> usize {
        let max = if self.offers_questions() { MAX_QUESTIONS } else { MAX_SUGGESTIONS };
        max.min(room.height.into())
    }

    /// The range of visible suggestions, which includes the selected one.
    fn visible_range(&self, room: Size) -> Range<usize> {
        let rows = self.rows(room);
        let first = self.selected.map_or(0, |index| (index + 1).saturating_sub(rows));
        first..(first + rows).min(self.completion.choices.len())
    }

    /// The suggestions with their descriptions. For a complete search, the description comes first.
    fn suggestions(&self, painter: &Painter<'_>, room: Size) -> Vec<Line<'static>> {
        let theme = painter.theme;
        let more = painter.theme.glyphs.more;
        let columns = usize::from(room.width);
        let range = self.visible_range(room);
        let texts = |choice: &Suggestion| {
            let text = choice.text.clone();
            let about = painter.catalog.format(&choice.about);
            if choice.ready { (about, text) } else { (text, about) }
        };
        let shown: Vec<_> = self.completion.choices[range.clone()].iter().map(texts).collect();
        // A very long name pushes only its own description to the right.
        let names = shown.iter().map(|(name, _)| width(name)).max().unwrap_or(0).min(columns * 2 / 3);
        let mut lines = Vec::new();
        if self.offers_questions() && shown.len() < self.rows(room) {
            lines.push(Line::styled(
                format!(" {}", theme.spell_arrows(painter.catalog.get("prompt.search"))),
                theme.dim,
            ));
        }
        for (index, (name, about)) in shown.iter().enumerate() {
            let (mark, style) = match self.selected == Some(range.start + index) {
                true => (theme.glyphs.selected, theme.highlight),
                false => (" ", theme.text),
            };
            let text = format!("{mark}{}  {about}", pad(name, names.max(width(name)), more));
            lines.push(Line::styled(cut(&text, columns, more), style));
        }
        lines
    }
}

fn request_prefix(node: NodeId) -> String {
    format!("request {node} ")
}
