//! The prompt in the last row: a command after `:`, a search after `/`, or the rest of a partial command.
//! Completions appear above it.
//!
//! A [`Suggestion`] is a completion of the word at the cursor. It is *ready* if it is a whole search that can run as it
//! is, and it has *more* if further words must follow. The prompt for a client's request begins with `request n1 `, and
//! `tab` switches there between the selected node and one that would serve the request.

use crate::i18n::MessageCatalog;
use crate::model::labels::READ_PREFIX;
use crate::model::{Diagnostic, NodeId, UiText};
use crate::session::Session;
use crate::session::complete::{ANY_VIOLATION, Completion, Suggestion, complete, complete_search};
use crate::tui::action::UiCommand;
use crate::tui::lab::run::LabRun;
use crate::tui::lab::run::requests::Recipient;
use crate::tui::lab::selection::Selection;
use crate::tui::list::{page_jump_delta, step_wrapping};
use crate::tui::terminal::{KeyCode, KeyEvent};
use crate::tui::widgets::input::TextInput;
use crate::tui::widgets::touch::{Item, Look, Panel, PictureSize, capitalized};

mod draw;

/// An open prompt.
#[derive(Debug)]
pub struct Prompt {
    /// The text before the input: `:`, `/`, or the start of a command.
    pub prefix: String,
    pub input: TextInput,
    /// The pasted lines above the one that is being edited. `enter` runs them all.
    pasted: Vec<String>,
    /// The position in the command history.
    history_index: usize,
    completion: Completion,
    /// The selected suggestion.
    selected: Option<usize>,
    error: Option<Diagnostic>,
    /// Set if the prompt is for a client's request.
    request: Option<RequestRoute>,
    /// Whether the last key was `→` on the suggested request. Another one sends it.
    is_suggestion_accepted: bool,
    /// The answer to the last key or paste. It stands above the prompt until the next key.
    pub(crate) feedback: Option<UiText>,
}

/// What a prompt has made of a key.
pub(crate) enum KeyOutcome {
    Edited,
    /// The whole text, which is to be run.
    Submitted(String),
    Ignored,
}

/// Where the request that is being typed goes.
#[derive(Clone, Copy, Debug)]
struct RequestRoute {
    /// The node that the lab proposes, and the selected node if that would not serve the request.
    offered: Recipient,
    /// Whether the selected node could at least receive it.
    is_selected_up: bool,
    /// Whether the user has chosen the selected node, although it will reject the request.
    prefers_selected: bool,
    /// The catalog key of the sentence that says why.
    rejection: &'static str,
}

impl RequestRoute {
    /// The node that gets the request.
    fn node(self) -> NodeId {
        match self.offered.selected_but_unable {
            Some(selected) if self.prefers_selected => selected,
            _ => self.offered.node,
        }
    }

    /// The node that the user can choose instead.
    fn alternative(self) -> Option<NodeId> {
        let selected = self.offered.selected_but_unable?;
        if !self.is_selected_up || selected == self.offered.node {
            return None;
        }
        Some(if self.prefers_selected { self.offered.node } else { selected })
    }

    /// Why the request does not simply go to the selected node.
    fn note(self) -> Option<UiText> {
        let selected = self.offered.selected_but_unable?;
        let key = if !self.is_selected_up {
            "prompt.node-down"
        } else if self.node() == selected {
            self.rejection
        } else {
            "prompt.would-reject"
        };
        Some(UiText::plain(key).with("node", selected).with("other", self.offered.node))
    }
}

impl Prompt {
    /// Creates a prompt with initial text. After the start of a command, that text is only a placeholder.
    pub fn new(prefix: String, text: &str, history_len: usize, session: &Session) -> Prompt {
        let is_whole_line = prefix == ":" || prefix == "/";
        let mut prompt = Prompt {
            prefix,
            input: if is_whole_line { TextInput::new(text) } else { TextInput::with_placeholder(text) },
            pasted: Vec::new(),
            history_index: history_len,
            completion: Completion::default(),
            selected: None,
            error: None,
            request: None,
            is_suggestion_accepted: false,
            feedback: None,
        };
        prompt.complete(session);
        prompt
    }

    /// Creates the prompt for a client's request.
    pub fn for_client_request(run: &LabRun, selection: &Selection) -> Prompt {
        let route = RequestRoute {
            offered: run.request_recipient(selection.node),
            is_selected_up: selection.is_node_up(run),
            // The goals of a mission depend on which node is asked.
            prefers_selected: run.mode().mission().is_some()
                && selection.has_just_selected_node(run)
                && selection.is_node_up(run),
            rejection: selection.request_rejection_key(run),
        };
        // Earlier commands cannot be recalled here.
        let history_len = 0;
        let prefix = request_prefix(route.node(), run.session());
        let prompt = Prompt::new(prefix, &run.next_unused_value(), history_len, run.session());
        Prompt { request: Some(route), ..prompt }
    }

    /// Switches a request between the node that serves it and the selected one, which would reject it.
    fn switch_recipient(&mut self, session: &Session) {
        if let Some(route) = &mut self.request
            && route.alternative().is_some()
        {
            route.prefers_selected = !route.prefers_selected;
            self.prefix = request_prefix(route.node(), session);
        }
    }

    /// What to say after sending, if the request goes to another node than the selected one.
    pub(crate) fn redirection_notice(&self) -> Option<UiText> {
        let route = self.request?;
        let selected = route.offered.selected_but_unable.filter(|selected| *selected != route.node())?;
        Some(UiText::plain("prompt.redirected").with("node", selected).with("other", route.node()))
    }

    fn note(&self) -> Option<UiText> {
        self.feedback.clone().or_else(|| self.request?.note())
    }

    fn alternative(&self) -> Option<NodeId> {
        self.request?.alternative()
    }

    pub(crate) fn is_command(&self) -> bool {
        self.prefix == ":"
    }

    pub(crate) fn is_request(&self) -> bool {
        self.request.is_some()
    }

    pub fn is_search(&self) -> bool {
        self.prefix == "/"
    }

    /// Whether the suggestion to find any violation is selected, as opposed to the same expression being typed.
    pub fn asks_for_any_violation(&self) -> bool {
        self.offers_ready_searches()
            && self.selected_suggestion().is_some_and(|choice| choice.text == ANY_VIOLATION)
    }

    fn selected_suggestion(&self) -> Option<&Suggestion> {
        self.completion.suggestions.get(self.selected?)
    }

    /// Whether the suggestions are whole searches that can run as they are.
    fn offers_ready_searches(&self) -> bool {
        let choices = &self.completion.suggestions;
        self.is_search()
            && self.completion.start == 0
            && choices.iter().any(|choice| choice.is_complete_query)
    }

    /// Computes the suggestions for the word at the cursor.
    fn complete(&mut self, session: &Session) {
        let text = self.input.text();
        let cursor = self.input.byte_offset();
        self.completion = match &*self.prefix {
            ":" => complete(session, &text, cursor),
            "/" => complete_search(session, &text, cursor),
            _ => Completion::default(),
        };
        // On an empty prompt, `enter` runs the first suggested search.
        self.selected = if text.is_empty() && self.offers_ready_searches() { Some(0) } else { None };
    }

    pub(crate) fn handle_key(&mut self, key: KeyEvent, history: &[String], session: &Session) -> KeyOutcome {
        self.error = None;
        self.feedback = None;
        let accepts_suggestion =
            key.code == KeyCode::Right && self.request.is_some() && self.input.is_placeholder();
        let was_accepted = std::mem::replace(&mut self.is_suggestion_accepted, accepts_suggestion);
        if let Some(by) = page_jump_delta(key.code).filter(|_| self.offers_ready_searches()) {
            let index = step_wrapping(self.selected.unwrap_or(0), by, self.completion.suggestions.len());
            self.apply_suggestion(index, session);
            return KeyOutcome::Edited;
        }

        match key.code {
            KeyCode::Right if was_accepted => return KeyOutcome::Submitted(self.take_text(session)),
            KeyCode::Enter => return KeyOutcome::Submitted(self.take_text(session)),
            KeyCode::Tab | KeyCode::BackTab if self.alternative().is_some() => self.switch_recipient(session),
            KeyCode::Tab | KeyCode::BackTab if self.completion.suggestions.is_empty() => {
                return KeyOutcome::Ignored;
            }
            // In an empty search, the first suggestion is selected but not yet inserted.
            KeyCode::Tab if self.is_search() && self.input.text().is_empty() => {
                self.cycle_suggestions(0, session)
            }
            KeyCode::Tab => self.cycle_suggestions(1, session),
            KeyCode::BackTab => self.cycle_suggestions(-1, session),
            KeyCode::Down if self.is_search() => self.cycle_suggestions(1, session),
            KeyCode::Up if self.is_search() => self.cycle_suggestions(-1, session),
            KeyCode::Up if self.is_command() && self.history_index > 0 => {
                self.recall(self.history_index - 1, history, session);
            }
            KeyCode::Down if self.is_command() && self.history_index < history.len() => {
                self.recall(self.history_index + 1, history, session);
            }
            _ if TextInput::handles_key(key) => {
                self.input.handle_key(key);
                self.complete(session);
            }
            _ => return KeyOutcome::Ignored,
        }
        KeyOutcome::Edited
    }

    /// The key that `ctrl-n` or `ctrl-p` stands for. As in vim, they move in the suggestions for a command, except that
    /// `ctrl-p` first leads into the history.
    pub(crate) fn key_for_ctrl_n_or_p(&self, by: isize, history_len: usize) -> KeyCode {
        let is_in_history = self.history_index < history_len || (by < 0 && self.selected.is_none());
        let is_in_suggestions = self.request.is_some() || (self.is_command() && !is_in_history);
        match (is_in_suggestions, by < 0) {
            (true, true) => KeyCode::BackTab,
            (true, false) => KeyCode::Tab,
            (false, true) => KeyCode::Up,
            (false, false) => KeyCode::Down,
        }
    }

    /// Selects a suggestion. Returns whether that submits the prompt, because it is complete or was selected already.
    pub fn choose_suggestion(&mut self, index: usize, session: &Session) -> bool {
        let is_ready =
            self.completion.suggestions.get(index).is_some_and(|suggestion| suggestion.is_complete_query);
        let was_selected = self.selected == Some(index);
        if !was_selected {
            // This works like `tab` on the suggestion before it.
            self.selected = index.checked_sub(1);
            self.cycle_suggestions(1, session);
        }
        was_selected || is_ready
    }

    /// Inserts pasted text. A search takes all of it, and at the command prompt, each line becomes a command. The rest of
    /// a partial command is a single line.
    pub fn paste(&mut self, text: &str, session: &Session) {
        self.is_suggestion_accepted = false;
        self.feedback = None;
        let mut lines = text.split(['\r', '\n']);

        if self.is_search() {
            self.input.insert(text);
        } else if self.is_command() {
            self.input.insert(lines.next().unwrap_or_default());
            for line in lines {
                if !self.input.text().trim().is_empty() {
                    self.pasted.push(std::mem::take(&mut self.input).text());
                }
                self.input.insert(line);
            }
        } else {
            let mut lines = lines.filter(|line| !line.trim().is_empty());
            self.input.insert(lines.next().unwrap_or_default());
            self.feedback = lines.next().map(|_| UiText::plain("prompt.first-line"));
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

    /// The pasted lines and the input, as they are to be run.
    fn take_text(&mut self, session: &Session) -> String {
        if self.is_search() && self.input.text().is_empty() {
            self.cycle_suggestions(0, session);
        }
        self.pasted.push(self.input.text());
        let text = std::mem::take(&mut self.pasted).join("\n");

        // As a write, `read x` would be confirmed without a value.
        if let Some(route) = self.request
            && let Some(key) = text.trim().strip_prefix(READ_PREFIX)
            && !session.setup().profile().read_modes.is_empty()
        {
            return format!("read {} {key}", session.names().of(route.node()));
        }

        // The start of a command belongs to the text, but `:` and `/` do not.
        let needs_prefix = !self.is_search() && !self.is_command() && !text.trim().is_empty();
        if needs_prefix { format!("{}{text}", self.prefix) } else { text }
    }

    /// Recalls a command from the history. The entry after the last one is empty.
    fn recall(&mut self, index: usize, history: &[String], session: &Session) {
        self.history_index = index;
        self.input = TextInput::new(history.get(index).map_or("", String::as_str));
        self.complete(session);
    }

    /// Moves this far through the suggestions, around the ends of the list, and applies the one that it reaches.
    fn cycle_suggestions(&mut self, by: isize, session: &Session) {
        let count = self.completion.suggestions.len();
        if count == 0 {
            return;
        }
        let next = match self.selected {
            Some(index) => step_wrapping(index, by, count),
            None if by >= 0 => 0,
            None => count - 1,
        };
        self.apply_suggestion(next, session);
    }

    /// Replaces the word at the cursor with a suggestion. If it is the only one, also completes the next word.
    fn apply_suggestion(&mut self, index: usize, session: &Session) {
        let text = self.input.text();
        let choice = &self.completion.suggestions[index];
        let blank = if choice.needs_more { " " } else { "" };
        let before_cursor = format!("{}{}{blank}", &text[..self.completion.start], choice.text);
        let after_cursor = &text[self.completion.end..];
        self.input = TextInput::new(&format!("{before_cursor}{after_cursor}"));
        self.input.set_cursor(before_cursor.chars().count());

        // The next suggestion replaces this one.
        self.completion.end = before_cursor.len();
        self.selected = Some(index);
        if self.completion.suggestions.len() == 1 {
            self.complete(session);
        }
    }

    pub fn screen_reader_lines(&self, catalog: &MessageCatalog) -> Vec<String> {
        let mut lines = Vec::new();
        if let Some(note) = self.note() {
            lines.push(catalog.format(&note));
        }
        lines.push(format!("{}{}", self.prefix, self.input.text()));
        if let Some(suggestion) = self.selected_suggestion() {
            lines.push(format!("{}: {}", suggestion.text, catalog.format(&suggestion.description)));
        }
        if let Some(error) = &self.error {
            lines.push(catalog.diagnostic(error));
        }
        lines
    }

    pub fn set_input(&mut self, input: TextInput, session: &Session) {
        self.input = input;
        self.error = None;
        self.complete(session);
    }

    /// The prompt on a touch screen: a text field, a button for each suggestion, and one that submits.
    pub fn touch_panel(&self, catalog: &MessageCatalog) -> Panel {
        let is_input_suggested = self.input.is_placeholder();
        let mut panel = Panel { input: Some(self.input.text()), is_input_suggested, ..Panel::default() };
        let submit_label = if let Some(route) = self.request {
            add_request_route(&mut panel, route, catalog);
            "browser.send"
        } else if self.is_search() {
            panel.title = capitalized(catalog.get("keys.search"));
            "keys.search"
        } else {
            panel.title =
                if self.is_command() { capitalized(catalog.get("keys.line")) } else { self.prefix.clone() };
            "browser.run"
        };
        panel.controls = vec![vec![Item::main_button(catalog.get(submit_label), [UiCommand::OpenSelected])]];

        if let Some(error) = &self.error {
            panel.add([Item::text(Look::Wrong, catalog.diagnostic(error))]);
        }
        panel.add(self.pasted.iter().map(|line| Item::text(Look::Preformatted, line)));
        panel.add((0..self.completion.suggestions.len()).map(|index| self.suggestion_button(index, catalog)));
        panel
    }

    fn suggestion_button(&self, index: usize, catalog: &MessageCatalog) -> Item {
        let suggestion = &self.completion.suggestions[index];
        let selected = self.selected == Some(index);
        let commands = [UiCommand::SelectIndex(index)];

        let SuggestionText { name, note } = SuggestionText::of(suggestion, catalog);
        Item { selected, note, ..Item::choice(format!("option-{index}"), &name, commands) }
    }
}

fn request_prefix(node: NodeId, session: &Session) -> String {
    format!("request {} ", session.names().of(node))
}

/// The two parts of a suggestion as it is listed.
struct SuggestionText {
    name: String,
    note: String,
}

impl SuggestionText {
    /// A complete search is listed by its description, and anything else by the text that it inserts.
    fn of(suggestion: &Suggestion, catalog: &MessageCatalog) -> SuggestionText {
        let text = suggestion.text.clone();
        let description = catalog.format(&suggestion.description);
        if suggestion.is_complete_query {
            SuggestionText { name: description, note: text }
        } else {
            SuggestionText { name: text, note: description }
        }
    }
}

/// Says on a touch screen where a request goes, and offers the other node.
fn add_request_route(panel: &mut Panel, route: RequestRoute, catalog: &MessageCatalog) {
    panel.title = catalog.fill("browser.request", &[("node", route.node().into())]);
    panel.picture = PictureSize::Half;

    if let Some(note) = route.note() {
        panel.add([Item::text(Look::Warning, catalog.format(&note))]);
    }
    if let Some(other) = route.alternative() {
        let label = catalog.fill("browser.send-to", &[("node", other.into())]);
        panel.add([Item::button("other-node", &label, [UiCommand::MoveSelection { by: 1 }])]);
    }
    panel.add([Item::text(Look::Dim, catalog.get("browser.request-about"))]);
}
