//! The help: a window with all keys of the screen behind it, which is read page by page.
//!
//! Its rows ask the key bindings what each key does now. They form *sections*, each below a heading, in one or two
//! columns. Every column breaks between sections, and a section that is taller than a page repeats its heading.

use super::State;
use super::screen_keys::{help_keys, key_label, screen_binding};
use super::screens::Screen;
use crate::model::Facts;
use crate::tui::action::{Binding, UiCommand, bind};
use crate::tui::footer_key::{FooterKey, FooterKeys};
use crate::tui::lab::context::Context;
use crate::tui::lab::layout::LabLayout;
use crate::tui::lab::{self, Lab, picture::marks};
use crate::tui::list::{selection_delta, step_clamped};
use crate::tui::terminal::{IN_BROWSER, KeyCode};
use crate::tui::widgets::frame::WINDOW_FRAME;
use crate::tui::widgets::paint::{HelpRow, Painter, widest};
use crate::util::text::grouped;
use crate::util::text_layout::cut;
use ratatui::layout::{Rect, Size};

/// The blanks between two columns, and between a key and its description.
const GAP: u16 = 2;
/// The number of the lab's sections of keys that stand in the left one of two columns.
const LEFT_SECTIONS: usize = 2;

/// What a key does while the help is open. The keys of a list turn its pages, and any other reads on and finally closes
/// it.
pub(super) fn binding(state: &State, code: KeyCode) -> Option<Binding> {
    if matches!(code, KeyCode::Esc | KeyCode::Char('q')) {
        return bind("keys.close", UiCommand::Help);
    }

    let count = page_count(state);
    let page = state.screens.help_page()?.min(count - 1);
    let by = match code {
        KeyCode::PageUp | KeyCode::Left | KeyCode::Backspace => Some(-1),
        KeyCode::PageDown => Some(1),
        _ => selection_delta(code),
    };
    match by {
        Some(_) if count == 1 => None,
        Some(by) => bind("keys.page", UiCommand::ShowHelpPage { index: step_clamped(page, by, count) }),
        None if page + 1 < count => bind("keys.rest", UiCommand::ShowHelpPage { index: page + 1 }),
        None => bind("keys.close", UiCommand::Help),
    }
}

pub(super) fn footer_keys(state: &State) -> FooterKeys {
    let count = page_count(state);
    let has_more = state.screens.help_page().is_some_and(|page| page + 1 < count);
    let paging = [FooterKey::new("?", "keys.rest").only_if(has_more), FooterKey::as_bound("↑↓")];
    FooterKeys::of_window(paging.into_iter().filter(|_| count > 1))
}

/// The number of pages of the current screen's help.
pub fn page_count(state: &State) -> usize {
    let (columns, rows) = state.size;
    pages(state, room(Rect::new(0, 0, columns, rows))).len()
}

/// The rows for the keys of the screen behind the help. Outside the lab, keys with the same description share a row.
pub(super) fn key_rows(state: &State) -> Vec<HelpRow> {
    let catalog = &state.catalog_with_node_names();
    if let Screen::Lab(lab) = state.screens.below_help() {
        return lab_rows(state, lab, false);
    }

    let mut described_keys = Vec::new();
    for (key, label) in help_keys(state) {
        // The down arrow stands for both arrows, and `?` means something else while the help is open.
        if !matches!(key.code, KeyCode::Up | KeyCode::Char('?'))
            && let Some((description, command)) = screen_binding(state, key)
        {
            described_keys.push((catalog.format(&description), (key_label(state, key.code, label), command)));
        }
    }

    let mut rows = Vec::new();
    for (description, keys) in grouped(described_keys) {
        let (labels, commands): (Vec<String>, Vec<UiCommand>) = keys.into_iter().unzip();
        rows.push(HelpRow { label: labels.join(" "), description, command: commands.into_iter().next() });
    }
    rows.extend(toolbar_row(state));
    rows
}

fn lab_rows(state: &State, lab: &Lab, is_short: bool) -> Vec<HelpRow> {
    let cx = Context { theme: state.theme, catalog: &state.catalog_with_node_names(), lab };
    let mut rows = lab::help::rows(is_short, |key| screen_binding(state, key), cx);
    rows.extend(toolbar_row(state));
    rows
}

/// The key that leads to the toolbar of a web page. The page handles it itself.
fn toolbar_row(state: &State) -> Option<HelpRow> {
    let description = state.catalog().get("browser.to-buttons").into();
    IN_BROWSER.then(|| HelpRow { label: "shift-tab".into(), description, command: None })
}

/// Rows that belong together. The first one is their heading, unless the help has no other section.
type Section = Vec<HelpRow>;

fn heading(text: &str) -> HelpRow {
    HelpRow { label: String::new(), description: text.into(), command: None }
}

fn is_heading(row: &HelpRow) -> bool {
    row.label.is_empty()
}

/// Rows that stand below each other on one page.
struct Column {
    rows: Vec<HelpRow>,
    /// The width of the keys, with the blanks after them.
    label_width: u16,
    width: u16,
}

impl Column {
    fn new(rows: Vec<HelpRow>, state: &State) -> Column {
        let (headings, keys): (Vec<&HelpRow>, Vec<&HelpRow>) = rows.iter().partition(|row| is_heading(row));
        let label_width = widest(keys.iter().map(|row| state.theme.spell_arrows(&row.label))) as u16 + GAP;
        let key_width = label_width + widest(keys.iter().map(|row| &row.description)) as u16;
        let heading_width = widest(headings.iter().map(|row| &row.description)) as u16;
        Column { rows, label_width, width: key_width.max(heading_width) }
    }

    fn draw(&self, painter: &mut Painter<'_>, area: Rect) {
        let theme = painter.theme;
        for (entry, row) in self.rows.iter().zip(area.rows()) {
            let indent = if is_heading(entry) { 0 } else { self.label_width };
            let style = if is_heading(entry) { theme.accent } else { theme.text };
            let description =
                cut(&entry.description, row.width.saturating_sub(indent).into(), theme.glyphs.more);

            painter.put(area, (row.x, row.y), &entry.label, theme.key);
            painter.put(area, (row.x + indent, row.y), &description, style);
            painter.register_click(row, entry.command.clone());
        }
    }
}

/// The columns that are shown together.
#[derive(Default)]
struct Page {
    columns: Vec<Column>,
}

impl Page {
    fn size(&self) -> Size {
        let width = self.columns.iter().map(|column| column.width + GAP).sum::<u16>().saturating_sub(GAP);
        let height = self.columns.iter().map(|column| column.rows.len()).max().unwrap_or(0);
        Size::new(width, height as u16)
    }
}

/// The room for the text of a page. The last row of the screen is the footer.
fn room(screen: Rect) -> Size {
    let inside = Rect { height: screen.height.saturating_sub(1), ..screen }.inner(WINDOW_FRAME);
    // A page needs a heading and one more row.
    Size::new(inside.width, inside.height.max(2))
}

/// The pages of the help. In the lab and in a lesson, the marks of the picture follow the keys.
fn pages(state: &State, room: Size) -> Vec<Page> {
    match state.screens.below_help() {
        Screen::Lab(lab) => lab_pages(state, lab, room),
        Screen::Lesson(lesson) => lesson_pages(state, &lesson.runner.facts(), room),
        _ => paginate(vec![vec![key_rows(state)]], state, room),
    }
}

/// The marks stand beside the keys if there is room. Keys that do not fit into their column continue above the marks.
fn lesson_pages(state: &State, facts: &Facts, room: Size) -> Vec<Page> {
    let arrange = |has_two_columns: bool| {
        let mut keys = vec![heading(state.catalog().get("lab.keys-all"))];
        keys.extend(key_rows(state));
        let messages = marks::lesson_legend(facts, state.theme, state.catalog());

        let mut left = split(keys, room.height.into());
        left.push(messages);
        let right = if has_two_columns { left.split_off(1) } else { Vec::new() };
        paginate(vec![left, right], state, room)
    };

    let side_by_side = arrange(true);
    if fit(&side_by_side, room) { side_by_side } else { arrange(false) }
}

/// The lab has many keys. So that its first page has them all, it takes two columns and short descriptions as needed.
fn lab_pages(state: &State, lab: &Lab, room: Size) -> Vec<Page> {
    let arrange = |has_two_columns: bool, is_short: bool| {
        let mut left = sections_of(lab_rows(state, lab, is_short));
        let nodes = marks::node_legend(lab.run.facts().profile, state.theme, state.catalog());
        let messages = marks::message_legend(lab.run.facts().profile, state.theme, state.catalog());
        if !has_two_columns {
            left.extend([nodes, messages]);
            return paginate(vec![left], state, room);
        }

        let mut right = left.split_off(LEFT_SECTIONS);
        left.push(nodes);
        right.push(messages);
        paginate(vec![left, right], state, room)
    };

    let is_tall = key_rows(state).len() <= room.height.into();
    let arrangements = [(!is_tall, false), (true, true), (false, false)];
    let mut candidates =
        arrangements.into_iter().map(|(has_two_columns, is_short)| arrange(has_two_columns, is_short));
    candidates.find(|pages| fit(pages, room)).unwrap_or_else(|| arrange(false, true))
}

fn fit(pages: &[Page], room: Size) -> bool {
    pages.iter().all(|page| page.size().width <= room.width)
}

/// Divides rows before each heading.
fn sections_of(rows: Vec<HelpRow>) -> Vec<Section> {
    let mut sections: Vec<Section> = Vec::new();
    for row in rows {
        match sections.last_mut() {
            Some(section) if !is_heading(&row) => section.push(row),
            _ => sections.push(vec![row]),
        }
    }
    sections
}

/// Breaks each list of sections into a column for each page.
fn paginate(lists: Vec<Vec<Section>>, state: &State, room: Size) -> Vec<Page> {
    let mut pages: Vec<Page> = Vec::new();
    for sections in lists {
        let columns = break_between(sections, room.height.into());
        pages.resize_with(pages.len().max(columns.len()), Page::default);
        for (page, rows) in pages.iter_mut().zip(columns) {
            page.columns.push(Column::new(rows, state));
        }
    }
    pages
}

/// Fills columns of this height with whole sections.
fn break_between(sections: Vec<Section>, height: usize) -> Vec<Vec<HelpRow>> {
    let mut columns: Vec<Vec<HelpRow>> = Vec::new();
    for section in sections.into_iter().flat_map(|section| split(section, height)) {
        match columns.last_mut() {
            Some(column) if column.len() + section.len() <= height => column.extend(section),
            _ => columns.push(section),
        }
    }
    columns
}

/// Divides a section into parts of at most this height, each with its heading.
fn split(mut section: Section, height: usize) -> Vec<Section> {
    let mut parts = Vec::new();
    while section.len() > height {
        let mut rest = section.split_off(height);
        if is_heading(&section[0]) {
            rest.insert(0, heading(&section[0].description));
        }
        parts.push(std::mem::replace(&mut section, rest));
    }
    parts.push(section);
    parts
}

/// Draws the page with this index, or the last one.
pub(super) fn draw(painter: &mut Painter<'_>, area: Rect, state: &State, index: usize) {
    let theme = painter.theme;
    let pages = pages(state, room(area));
    let Some(page) = pages.get(index).or(pages.last()) else { return };

    let window = window(area, state, page.size());
    if let Some(lab) = state.screens.lab().filter(|_| window.width == area.width) {
        // What is left of a region above or below the help would lack its heading or its frame.
        let layout = LabLayout::of_lab(area, Context { theme, catalog: painter.catalog, lab });
        for region in layout.multi_row_regions().into_iter().filter(|region| region.intersects(window)) {
            painter.clear(Rect { y: region.y, height: region.height, ..area }, theme.background);
        }
    }
    painter.clear(window, theme.window_background);
    painter.register_click(window, None);
    painter.window_frame(window, theme.dim);

    let inner = window.inner(WINDOW_FRAME);
    let mut x = inner.x;
    for column in &page.columns {
        column.draw(painter, Rect { x, width: column.width, ..inner }.intersection(inner));
        x += column.width + GAP;
    }
}

/// The window, with its frame, for a text of this size.
fn window(screen: Rect, state: &State, text: Size) -> Rect {
    // The last row is the footer.
    let room = screen.height.saturating_sub(1);
    let mut width = (text.width + 2 * WINDOW_FRAME.horizontal).min(screen.width);
    // A sliver of the screen behind the help would only distract.
    if screen.width - width < screen.width / 5 {
        width = screen.width;
    }
    let height = (text.height + 2 * WINDOW_FRAME.vertical).min(room);

    let spare_columns = screen.width - width;
    let spare_rows = room - height;
    let (x, y) = match state.screens.full_screen() {
        // The help opens at the right, below the status line.
        Screen::Lab(_) => (spare_columns, spare_rows.min(1)),
        // It opens at the bottom right, away from the message that the question is about.
        Screen::Practice(_) => (spare_columns, spare_rows),
        _ => (spare_columns / 2, spare_rows / 2),
    };
    Rect::new(x, y, width, height)
}
