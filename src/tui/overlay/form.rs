//! A form for the initial state of a run, in the notation of exam papers: each node's role, term, vote and
//! log.
//!
//! ```text
//!     role       term  vote  entries
//! n1  leader     4           1 1 2 4
//! n2  follower         n3    1 1 2
//! ```
//!
//! The form shows the `given` command that it produces, so that users learn it.

use super::{Place, window};
use crate::i18n::MessageCatalog;
use crate::i18n::text_layout::{cut, pad};
use crate::model::text::{join, number};
use crate::model::{Facts, MAX_NODES, NodeId};
use crate::session::Session;
use crate::sim::script::terms_of;
use crate::tui::input::TextInput;
use crate::tui::state::action::{Action, Binding, FormChoice, UiCommand, bind, step_wrapping};
use crate::tui::state::lab::Lab;
use crate::tui::state::touch::{Item, Look, Panel};
use crate::tui::terminal::{KeyCode, KeyEvent};
use crate::tui::view::paint::{Painter, below};
use ratatui::layout::Rect;

pub const KEYS: [&str; 3] = ["enter", "tab", "↓"];

/// The initial roles: their catalog keys and their names in a `given` command.
const ROLES: [(&str, &str); 3] =
    [("menu.form-follows", ""), ("menu.form-leads", Facts::LEADER_KEYWORD), ("menu.form-down", "down")];
/// Headings with their columns.
const HEADINGS: [(&str, u16); 4] =
    [("menu.form-role", 4), ("menu.form-term", 14), ("menu.form-vote", 20), ("menu.form-entries", 26)];
const ROLE: usize = 0;
const ENTRIES: usize = 3;

#[derive(Debug)]
pub struct LogForm {
    nodes: Vec<InitialNode>,
    row: usize,
    column: usize,
}

#[derive(Clone, Debug, Default)]
struct InitialNode {
    role: usize,
    cells: [TextInput; 3], // term, vote and entries
}

impl InitialNode {
    /// What follows the node's name in a `given` command.
    fn words(&self) -> Vec<String> {
        let [term, vote, entries] = self.cells.each_ref().map(|cell| cell.text().trim().to_string());
        let entries = join(entries.split([' ', ',', '，', '、']).filter(|entry| !entry.is_empty()), ",");
        let vote = if number(&vote).is_some() { format!("n{vote}") } else { vote };

        let mut words = vec![entries];
        for (name, value) in [("term", term), ("vote", vote)] {
            if !value.is_empty() {
                words.push(format!("{name}={value}"));
            }
        }
        words.push(ROLES[self.role].1.into());
        words.retain(|word| !word.is_empty());
        words
    }
}

pub fn binding(code: KeyCode) -> Option<Binding> {
    match code {
        KeyCode::Enter => bind("keys.begin", UiCommand::Action(Action::Form(FormChoice::Start))),
        KeyCode::Tab => bind("keys.next-cell", UiCommand::MoveSelection(0)),
        KeyCode::Up | KeyCode::Down => bind("keys.server", UiCommand::MoveSelection(0)),
        _ => None,
    }
}

impl LogForm {
    /// Starts with the logs of the current run, if they were given.
    pub fn new(lab: &Lab) -> LogForm {
        let nodes = lab.facts.nodes.len();
        let mut initial = vec![InitialNode::default(); nodes];
        for (node, fields) in &lab.session.setup().plants {
            let row = &mut initial[node.index()];
            for (field, value, column) in fields {
                match (field.as_str(), value.as_str()) {
                    // This value is derived from the others.
                    _ if *column == 0 => {}
                    ("term", term) => row.cells[0] = TextInput::new(term),
                    ("vote", vote) => row.cells[1] = TextInput::new(vote),
                    ("log", log) => row.cells[2] = TextInput::new(&terms_of(log).replace(',', " ")),
                    ("role", Facts::LEADER_KEYWORD) => row.role = 1,
                    ("up", "no") => row.role = 2,
                    _ => {}
                }
            }
        }
        LogForm { nodes: initial, row: 0, column: ENTRIES }
    }

    /// The commands that start the run: `cluster` if the number of nodes changes, then `given`.
    fn script(&self, nodes: usize) -> String {
        let mut given = Vec::new();
        for (index, node) in self.nodes.iter().enumerate() {
            let words = node.words();
            if !words.is_empty() {
                given.push(format!("n{} {}", index + 1, words.join(" ")));
            }
        }

        let given = format!("given {}", given.join("; "));
        if self.nodes.len() == nodes { given } else { format!("cluster nodes={}\n{given}", self.nodes.len()) }
    }

    /// Applies a choice. Returns the commands if the run should start.
    pub fn choose(&mut self, choice: FormChoice, session: &Session) -> Option<String> {
        match choice {
            FormChoice::Start => return Some(self.script(session.setup().config.nodes.into())),
            // Choosing a role again changes it.
            FormChoice::Cell(row, ROLE) if (row, ROLE) == (self.row, self.column) => self.cycle_role(1),
            FormChoice::Cell(row, column) => (self.row, self.column) = (row, column),
            FormChoice::Resize(more) => self.resize(more),
        }
        None
    }

    fn cycle_role(&mut self, by: isize) {
        let role = &mut self.nodes[self.row].role;
        *role = step_wrapping(*role, by, ROLES.len());
    }

    fn cell(&mut self) -> Option<&mut TextInput> {
        self.nodes[self.row].cells.get_mut(self.column.checked_sub(1)?)
    }

    /// Types into the selected cell, or moves to another. Returns false for other keys.
    pub fn handle_key(&mut self, key: KeyEvent) -> bool {
        let count = self.nodes.len();
        match key.code {
            KeyCode::Enter | KeyCode::Esc => return false,
            KeyCode::Up => self.row = step_wrapping(self.row, -1, count),
            KeyCode::Down => self.row = step_wrapping(self.row, 1, count),
            KeyCode::Tab | KeyCode::BackTab => {
                let by = if key.code == KeyCode::Tab { 1 } else { -1 };
                let cells = HEADINGS.len();
                let index = step_wrapping(self.row * cells + self.column, by, count * cells);
                self.row = index / cells;
                self.column = index % cells;
            }
            KeyCode::Char('+') => self.resize(1),
            KeyCode::Char('-') => self.resize(-1),
            KeyCode::Left if self.column == ROLE => self.cycle_role(-1),
            KeyCode::Right | KeyCode::Char(' ') if self.column == ROLE => self.cycle_role(1),
            _ => {
                if let Some(cell) = self.cell() {
                    cell.handle_key(key);
                }
            }
        }
        true
    }

    fn resize(&mut self, more: isize) {
        let count = self.nodes.len().saturating_add_signed(more).clamp(1, MAX_NODES.into());
        self.nodes.resize(count, InitialNode::default());
        self.row = self.row.min(count - 1);
    }

    pub fn paste(&mut self, text: &str) {
        if let Some(cell) = self.cell() {
            cell.insert(text);
        }
    }

    /// The selected cell with its node and heading, and the resulting command, for screen readers.
    pub fn screen_reader_lines(&self, catalog: &MessageCatalog) -> Vec<String> {
        let node = &self.nodes[self.row];
        let text = match self.column.checked_sub(1) {
            Some(cell) => node.cells[cell].text(),
            None => catalog.get(ROLES[node.role].0).into(),
        };
        let heading = catalog.get(HEADINGS[self.column].0);
        vec![format!("n{}, {heading}: {text}", self.row + 1), self.script(self.nodes.len())]
    }

    pub fn set_input(&mut self, input: TextInput) {
        if let Some(cell) = self.cell() {
            *cell = input;
        }
    }

    /// The form on a touch screen: a button for each cell, and a text field for the selected one.
    pub fn touch_panel(&self, catalog: &MessageCatalog) -> Panel {
        let choose = |choice| UiCommand::Action(Action::Form(choice));
        let input = self.column.checked_sub(1).map(|cell| self.nodes[self.row].cells[cell].text());
        let mut panel = Panel { title: catalog.get("menu.form").into(), input, ..Panel::default() };
        panel.add([Item::text(Look::Dim, catalog.get("browser.form-about"))]);
        for (row, node) in self.nodes.iter().enumerate() {
            let role = catalog.get(ROLES[node.role].0).to_string();
            let cells = std::iter::once(role).chain(node.cells.iter().map(TextInput::text)).enumerate();
            let cells = cells.map(|(column, text)| {
                let selected = (row, column) == (self.row, self.column);
                // A role changes when it is chosen while it is selected.
                let commands =
                    vec![choose(FormChoice::Cell(row, column)); 1 + usize::from(column == ROLE && !selected)];
                let note = format!("n{} {}", row + 1, catalog.get(HEADINGS[column].0));
                Item { selected, note, ..Item::choice(format!("cell-{row}-{column}"), &text, commands) }
            });
            panel.body.push(cells.collect());
        }
        let resize = [("add", "menu.form-more", 1), ("remove", "menu.form-fewer", -1)];
        let resize = resize.map(|(name, label, by)| {
            Item::button(name, catalog.get(label), [choose(FormChoice::Resize(by))])
        });
        panel.controls = vec![
            resize.into(),
            vec![Item::main(catalog.get("menu.form-begin"), [choose(FormChoice::Start)])],
        ];
        panel
    }

    pub fn draw(&self, painter: &mut Painter<'_>, place: Place) {
        let theme = painter.theme;
        let catalog = painter.catalog;
        let area = window(painter, place, catalog.get("menu.form"), self.nodes.len() as u16 + 9);
        for (heading, column) in HEADINGS {
            painter.put(area, (area.x + column, area.y), catalog.get(heading), theme.dim);
        }
        for ((index, node), row) in self.nodes.iter().enumerate().zip(below(area, 1).rows()) {
            let name = NodeId::new(index as u8 + 1).unwrap_or_default();
            painter.put(row, (row.x, row.y), name.name(), theme.strong);
            let role = catalog.get(ROLES[node.role].0).to_string();
            let texts = std::iter::once(role).chain(node.cells.iter().map(TextInput::text));
            for (column, text) in texts.enumerate() {
                let left = row.x + HEADINGS[column].1;
                let right = HEADINGS.get(column + 1).map_or(row.right(), |(_, next)| row.x + next - 1);
                let is_selected = (index, column) == (self.row, self.column);
                let style = if is_selected { theme.selected } else { theme.raised };
                let columns = usize::from(right.saturating_sub(left));
                painter.put(row, (left, row.y), &pad(&text, columns, theme.glyphs.more), style);
                let cell = Rect::new(left, row.y, right.saturating_sub(left), 1);
                painter.click(cell, Some(UiCommand::Action(Action::Form(FormChoice::Cell(index, column)))));
                if is_selected && column != ROLE {
                    let input = &node.cells[column - 1];
                    painter.hit_map.cursor = Some((left + input.column() as u16, row.y));
                }
            }
        }
        let rest = below(area, self.nodes.len() as u16 + 2);
        let mut column = rest.x;
        for (label, choice) in [
            ("menu.form-begin", FormChoice::Start),
            ("menu.form-more", FormChoice::Resize(1)),
            ("menu.form-fewer", FormChoice::Resize(-1)),
        ] {
            let end = painter.put(rest, (column, rest.y), &format!(" {} ", catalog.get(label)), theme.raised);
            let button = Rect::new(column, rest.y, end.saturating_sub(column), 1);
            painter.click(button, Some(UiCommand::Action(Action::Form(choice))));
            column = end + 2;
        }
        let line = self.script(self.nodes.len());
        let line = cut(&line, area.width.into(), theme.glyphs.more);
        painter.paragraph(below(rest, 2), catalog.get("menu.form-about"), theme.dim);
        painter.put(rest, (rest.x, rest.bottom().saturating_sub(1)), &line, theme.accent);
    }
}
