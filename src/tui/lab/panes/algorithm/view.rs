//! The algorithm pane: the pseudocode with the lines that just ran, and injected bugs as a diff.
//!
//! ```text
//! Raft (§ of the paper)                    n2, step 75
//!   on RequestVote from n1                §5.2, §5.4.1
//!     if term < currentTerm: deny                       ±
//!   − if my (last term, length) is higher: deny
//! ✗ + if my log is longer: deny            length-only
//!   ✓ votedFor ← candidate; persist                 n1  ±
//! Unsafe: another run elects a leader that lacks a committed entry. g shows it.
//! ✓ ran in this step  ✗ the bug acted  ± can be changed
//! enter undo the bug
//! ```
//!
//! A *handler* is the code for one kind of event, and can be folded. An [`Entry`] is one line of it as text, and its
//! *aside* is the remark at its right: a citation, what the line did, or the name of a bug.

use super::row::CodeRow;
use super::{AlgorithmPane, CodeListing};
use crate::tui::lab::panes::drawing::{
    PaneContext, register_click, register_scrollable_pane, spans_with_styled_keys,
};
use crate::tui::lab::panes::verdicts::{self, VerdictsPane};
use crate::tui::lab::panes::{Pane, Target};
use crate::tui::theme::Theme;
use crate::tui::widgets::frame::{SIDE_MARGINS, title_row};
use crate::tui::widgets::paint::{Painter, TextRows, below};
use crate::util::text::join;
use crate::util::text_layout::{cut, width, width_with_keys, wrap};
use entries::{Diff, Entry, RowActivity};
use ratatui::layout::Rect;
use ratatui::style::Style;
use ratatui::text::{Line, Span};
use std::ops::Range;

mod entries;
pub mod touch;

/// The rows that the pseudocode keeps before anything is shown below it, and before the legend is.
const MIN_CODE_ROWS: usize = 4;
const AMPLE_CODE_ROWS: usize = 11;
/// The columns at the right edge for the mark of a line that can be changed.
const EDGE: usize = 2;
/// The least distance between a text and its aside.
const ASIDE_GAP: usize = 2;
/// One level of indentation.
const INDENT: &str = "  ";

/// Draws the pane: the title, the pseudocode scrolled to the selection, and the lines below it.
pub fn draw(
    painter: &mut Painter<'_>,
    area: Rect,
    pane: &AlgorithmPane,
    verdicts: &VerdictsPane,
    cx: PaneContext<'_>,
) {
    let listing = pane.listing(cx.run);
    let theme = cx.theme;
    let step = entries::step_label(&listing, cx).map_or_default(|step| format!(" {step} "));
    let title_room = usize::from(title_row(area, painter.buffer.area).width).saturating_sub(width(&step) + 1);
    let title = cut(&theme.spell_arrows(&entries::title(&listing, cx)), title_room, theme.glyphs.more);

    let inner = painter.accented_pane(area, &title);
    let columns = usize::from(inner.width);
    let height = usize::from(inner.height);
    painter.put(area, (inner.right().saturating_sub(width(&step) as u16), area.y), &step, theme.accent);

    let bottom = bottom_lines(&listing, verdicts, cx, columns, height);
    let room = height - bottom.len();
    painter.lines(below(inner, room as u16), &bottom);

    let max_scroll = draw_code(painter, Rect { height: room as u16, ..inner }, &listing, cx);
    register_scrollable_pane(painter, area, Pane::Algorithm, max_scroll);
}

/// Draws only the pseudocode, for a screen that has room for it while the keys act on the cluster.
pub fn draw_unfocused(painter: &mut Painter<'_>, area: Rect, pane: &AlgorithmPane, cx: PaneContext<'_>) {
    let listing = pane.listing(cx.run);
    let step = entries::step_label(&listing, cx);
    let inner = painter.pane(area, &cx.theme.spell_arrows(&entries::title(&listing, cx)), step.as_slice());
    draw_code(painter, inner.inner(SIDE_MARGINS), &listing, cx);
}

/// Draws the lines around the selection. Returns how many others there are.
fn draw_code(painter: &mut Painter<'_>, area: Rect, listing: &CodeListing<'_>, cx: PaneContext<'_>) -> usize {
    let room = usize::from(area.height);
    let rows = code_lines(listing, cx, area.width.into());
    let first = first_visible(&rows, listing, room);
    for ((row, line), at) in rows.iter().skip(first).zip(area.rows()) {
        painter.lines(at, [line]);
        register_click(painter, at, Pane::Algorithm, Some(Target::CodeRow(*row)));
    }

    painter.scroll_marks(area, first > 0, first + room < rows.len());
    rows.len().saturating_sub(room)
}

/// The lines below the pseudocode in a pane of this height: the verdicts, the legend if there is room, and the keys.
fn bottom_lines(
    listing: &CodeListing<'_>,
    verdicts: &VerdictsPane,
    cx: PaneContext<'_>,
    columns: usize,
    height: usize,
) -> Vec<Line<'static>> {
    let mut lines = status_lines(verdicts, cx, columns);
    let rows_without_legend = lines.len() + 1;
    if height > AMPLE_CODE_ROWS + rows_without_legend {
        lines.push(legend(listing, cx, columns));
    }
    lines.push(key_line(listing, cx, columns));

    lines.truncate(height.saturating_sub(MIN_CODE_ROWS));
    lines
}

/// The title, the visible rows and what is shown below them, for a screen reader.
pub fn screen_reader_lines(
    pane: &AlgorithmPane,
    verdicts: &VerdictsPane,
    cx: PaneContext<'_>,
    columns: usize,
) -> Vec<String> {
    let listing = pane.listing(cx.run);
    let title = cx.theme.spell_arrows(&entries::title(&listing, cx)).into_owned();
    let step = entries::step_label(&listing, cx).unwrap_or_default();
    let mut lines = vec![Line::from(format!("{title} {step}"))];
    lines.extend(code_lines(&listing, cx, columns).into_iter().map(|(_, line)| line));
    lines.extend(status_lines(verdicts, cx, columns));
    lines.push(legend(&listing, cx, columns));
    lines.push(key_line(&listing, cx, columns));

    // The blanks that align the columns mean nothing when they are read out.
    lines.iter().map(|line| join(line.to_string().split_whitespace(), " ")).collect()
}

/// The first row to show. The selection is visible, and with it as much as fits of its handler, or of the explained step.
fn first_visible(rows: &[(CodeRow, Line<'_>)], listing: &CodeListing<'_>, room: usize) -> usize {
    let trace = &listing.trace;
    let selected = listing.selected();
    let selected_handler = selected.and_then(CodeRow::handler);
    let follows_step = trace.handler_index.is_some_and(|index| selected == Some(CodeRow::Handler { index }));

    let needed = range_of(rows, |row| Some(row) == selected);
    let wanted = range_of(rows, |row| {
        let has_run = row.handler().is_some_and(|index| trace.ran_handler(index));
        row.handler() == selected_handler || (follows_step && has_run)
    });

    // Scroll to the end of what is wanted, but not so far that the selection leaves the pane at either edge.
    let first = wanted.end.saturating_sub(room).min(needed.start);
    first.max(needed.end.saturating_sub(room))
}

/// The indexes from the first matching row to the last one.
fn range_of(rows: &[(CodeRow, Line<'_>)], matches: impl Fn(CodeRow) -> bool) -> Range<usize> {
    let start = rows.iter().position(|(row, _)| matches(*row)).unwrap_or(0);
    let end = rows.iter().rposition(|(row, _)| matches(*row)).map_or(start, |last| last + 1);
    start..end
}

/// The pseudocode, wrapped. Each line comes with the row that a click on it selects.
fn code_lines(
    listing: &CodeListing<'_>,
    cx: PaneContext<'_>,
    columns: usize,
) -> Vec<(CodeRow, Line<'static>)> {
    let selected = if cx.panes.focus() == Pane::Algorithm { listing.selected() } else { None };
    let mut lines = Vec::new();
    for row in listing.rows() {
        for entry in entries::of(row, listing, cx) {
            let look = if Some(row) == selected {
                EntryLook::selected(cx.theme)
            } else {
                EntryLook::of(&entry, row, listing, cx.theme)
            };
            lines.extend(wrapped(&entry, look, cx.theme, columns).into_iter().map(|line| (row, line)));
        }
    }
    lines
}

/// The styles of the parts of an entry.
#[derive(Clone, Copy)]
struct EntryLook {
    text: Style,
    aside: Style,
    /// The mark at the right edge.
    edge: Style,
}

impl EntryLook {
    fn selected(theme: Theme) -> EntryLook {
        EntryLook { text: theme.highlight, aside: theme.highlight, edge: theme.highlight }
    }

    /// The look of an entry that is not selected.
    fn of(entry: &Entry, row: CodeRow, listing: &CodeListing<'_>, theme: Theme) -> EntryLook {
        let is_active_handler = matches!(row, CodeRow::Handler { index } if listing.trace.ran_handler(index));
        let has_run = entry.activity == RowActivity::Ran;

        let text = if entry.activity == RowActivity::BugActed {
            theme.bad
        } else if entry.diff == Diff::Removed || row == CodeRow::ExtensionsToggle {
            theme.dim
        } else if entry.diff == Diff::Added {
            theme.bad
        } else if has_run {
            theme.strong
        } else if is_active_handler {
            theme.accent
        } else {
            theme.text
        };
        EntryLook { text, aside: if has_run { theme.changed } else { theme.dim }, edge: theme.key }
    }
}

/// An entry in as many rows as it needs. Its aside is in the last one, or in a row of its own.
fn wrapped(entry: &Entry, look: EntryLook, theme: Theme, columns: usize) -> Vec<Line<'static>> {
    let prefix = prefix(entry, theme);
    let inset = width(&prefix);
    let room = columns.saturating_sub(inset + EDGE);
    let mut texts = wrap_indented(theme.spell_arrows(&entry.text).into_owned(), room);

    let mut aside = theme.spell_arrows(&entry.right_text).into_owned();
    let is_crowded =
        !aside.is_empty() && texts.last().is_some_and(|last| width(last) + ASIDE_GAP + width(&aside) > room);
    if is_crowded && entry.indent_level == 0 {
        // The citation of a handler is not worth a row.
        aside.clear();
    } else if is_crowded {
        texts.push(String::new());
    }
    let aside = cut(&aside, room, theme.glyphs.more);

    let mut lines = Vec::new();
    for (index, text) in texts.iter().enumerate() {
        let is_first = index == 0;
        let is_last = index + 1 == texts.len();

        let start = if is_first { prefix.clone() } else { " ".repeat(inset) };
        let aside = if is_last { aside.as_str() } else { "" };
        let gap = " ".repeat(room.saturating_sub(width(text) + width(aside)));
        let edge = if is_first && entry.has_injectable_bug { marks(theme).changeable } else { " " };
        lines.push(Line::from(vec![
            Span::styled(start + text + &gap, look.text),
            Span::styled(aside.to_string(), look.aside),
            Span::styled(format!(" {edge}"), look.edge),
        ]));
    }
    lines
}

/// Wraps a text that is too long for one row, and indents the rows after the first.
fn wrap_indented(text: String, columns: usize) -> Vec<String> {
    if width(&text) <= columns {
        return vec![text];
    }
    let mut rows = wrap(&text, columns.saturating_sub(INDENT.len()));
    for continued in rows.iter_mut().skip(1) {
        continued.insert_str(0, INDENT);
    }
    rows
}

/// What precedes the text of an entry: the mark of its effect, its sign in the diff, and its indentation.
fn prefix(entry: &Entry, theme: Theme) -> String {
    if entry.indent_level == 0 {
        return "  ".into();
    }

    let effect = match entry.activity {
        RowActivity::NotRun => " ",
        RowActivity::Ran => marks(theme).ran,
        RowActivity::BugActed => marks(theme).bug_acted,
    };
    let indent = INDENT.repeat(usize::from(entry.indent_level - 1));
    match entry.diff {
        Diff::Same => format!("  {effect} {indent}"),
        Diff::Removed => format!("{effect} − {indent}"),
        Diff::Added => format!("{effect} + {indent}"),
    }
}

/// The marks next to the lines of the pseudocode.
struct Marks {
    ran: &'static str,
    bug_acted: &'static str,
    changeable: &'static str,
}

fn marks(theme: Theme) -> Marks {
    if theme.glyphs.is_unicode {
        Marks { ran: "✓", bug_acted: "✗", changeable: "±" }
    } else {
        // The usual `+` for a check mark is taken by the diff.
        Marks { ran: "*", bug_acted: "!", changeable: "~" }
    }
}

/// The verdicts on the injected bugs.
fn status_lines(verdicts: &VerdictsPane, cx: PaneContext<'_>, columns: usize) -> Vec<Line<'static>> {
    let mut rows = TextRows::new(columns);
    verdicts::view::add_rows(verdicts, cx, &mut rows);
    for text in entries::bug_caveats(cx) {
        rows.paragraph(&text, cx.theme.warn);
    }
    rows.into_lines()
}

/// The marks that the pane may show now, each with its meaning.
fn legend_items(listing: &CodeListing<'_>, cx: PaneContext<'_>) -> Vec<String> {
    let marks = marks(cx.theme);
    let mut items = vec![(marks.ran, "algorithm.legend-ran")];
    if !listing.trace.bugs_by_handler.is_empty() {
        items.push((marks.bug_acted, "algorithm.legend-acted"));
    }
    if cx.run.facts().profile.bugs().next().is_some() {
        items.push((marks.changeable, "algorithm.legend-changeable"));
    }
    items.iter().map(|(mark, key)| format!("{mark} {}", cx.catalog.get(key))).collect()
}

fn legend(listing: &CodeListing<'_>, cx: PaneContext<'_>, columns: usize) -> Line<'static> {
    Line::styled(join_fitting(legend_items(listing, cx), columns), cx.theme.dim)
}

/// The keys of the pane, the most important first.
fn key_line(listing: &CodeListing<'_>, cx: PaneContext<'_>, columns: usize) -> Line<'static> {
    let mut keys = Vec::new();
    if let Ok((label, _)) = listing.selected_enter_action() {
        keys.push(("enter", label));
    }
    keys.push(("↑↓", "algorithm.select"));
    if cx.run.has_injectable_bugs() {
        keys.extend([("/", "keys.find-bug"), ("b", "algorithm.next-changeable")]);
    }

    let items = keys.iter().map(|(key, label)| format!("`{key}` {}", cx.catalog.get(label)));
    let text = join_fitting(items.map(|item| cx.theme.spell_arrows(&item).into_owned()), columns);
    spans_with_styled_keys(&text, cx.theme.dim, cx.theme)
        .into_iter()
        .map(|(text, style)| Span::styled(text, style))
        .collect()
}

/// As many of the items as fit in one row. Backticks take no room.
fn join_fitting(items: impl IntoIterator<Item = String>, columns: usize) -> String {
    let mut row = String::new();
    for item in items {
        let longer = if row.is_empty() { item } else { format!("{row}  {item}") };
        if width_with_keys(&longer) <= columns {
            row = longer;
        }
    }
    row
}
