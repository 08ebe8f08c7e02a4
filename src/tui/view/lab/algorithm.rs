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

use super::{record_click, record_pane, verdicts, with_keys};
use crate::tui::state::lab::algorithm::Listing;
use crate::tui::state::pane::{CodeRow, Pane, Target};
use crate::tui::theme::Theme;
use crate::tui::view::{Context, Painter, TextRows, below, cut, width, wrap};
use entries::{Diff, Effect, Entry};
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

pub fn draw(painter: &mut Painter<'_>, area: Rect, cx: Context<'_>) {
    let listing = cx.lab.listing();
    let theme = cx.theme;
    let inner = painter.titled(area, &spell(&entries::title(&listing, cx), theme));
    let columns = usize::from(inner.width);
    let height = usize::from(inner.height);
    if let Some(step) = entries::step_label(&listing, cx) {
        let step = format!(" {step} ");
        let column = inner.right().saturating_sub(width(&step) as u16);
        painter.put(area, (column, area.y), &step, theme.accent);
    }

    let mut bottom = status_lines(cx, columns);
    bottom.push(key_line(&listing, cx, columns));
    if height > AMPLE_CODE_ROWS + bottom.len() {
        bottom.insert(bottom.len() - 1, legend(&listing, cx, columns));
    }
    bottom.truncate(height.saturating_sub(MIN_CODE_ROWS));
    let room = height - bottom.len();
    painter.lines(below(inner, room as u16), &bottom);

    let rows = code_lines(&listing, cx, columns);
    let first = first_visible(&rows, &listing, room);
    for ((row, line), at) in rows.iter().skip(first).take(room).zip(inner.rows()) {
        painter.lines(at, [line]);
        record_click(painter, at, Pane::Algorithm, Some(Target::Code(*row)));
    }
    painter.scroll_marks(Rect { height: room as u16, ..inner }, first > 0, first + room < rows.len());
    record_pane(painter, area, Pane::Algorithm, rows.len().saturating_sub(room));
}

/// The title, the visible rows and what is shown below them, for a screen reader.
pub fn screen_reader_lines(cx: Context<'_>, columns: usize) -> Vec<String> {
    let listing = cx.lab.listing();
    let code = code_lines(&listing, cx, columns).into_iter().map(|(_, line)| line);
    let lines = [title_line(&listing, cx, columns)].into_iter().chain(code).chain(status_lines(cx, columns));
    let lines = lines.chain([legend(&listing, cx, columns), key_line(&listing, cx, columns)]);
    lines.map(|line| line.to_string().split_whitespace().collect::<Vec<_>>().join(" ")).collect()
}

fn title_line(listing: &Listing<'_>, cx: Context<'_>, columns: usize) -> Line<'static> {
    let step = entries::step_label(listing, cx).unwrap_or_default();
    let room = columns.saturating_sub(width(&step) + EDGE);
    let title =
        cut(&spell(&entries::title(listing, cx), cx.theme), room.saturating_sub(1), cx.theme.glyphs.more);
    let gap = " ".repeat(room.saturating_sub(width(&title)));
    Line::from(vec![Span::styled(title + &gap, cx.theme.strong), Span::styled(step, cx.theme.accent)])
}

/// The first row to show. The selection is visible, and with it as much as fits of its handler, or of the last step.
fn first_visible(rows: &[(CodeRow, Line<'_>)], listing: &Listing<'_>, room: usize) -> usize {
    let span = |is_in: &dyn Fn(CodeRow) -> bool| -> Range<usize> {
        let start = rows.iter().position(|(row, _)| is_in(*row)).unwrap_or(0);
        start..rows.iter().rposition(|(row, _)| is_in(*row)).map_or(start, |last| last + 1)
    };
    let selected = listing.selected();
    let handler = selected.and_then(CodeRow::handler);
    let follows = listing.trace.handler.is_some() && selected == listing.trace.handler.map(CodeRow::Handler);
    let needed = span(&|row| Some(row) == selected);
    let wanted = span(&|row| {
        row.handler() == handler || (follows && row.handler().is_some_and(|it| listing.trace.includes(it)))
    });
    let first = wanted.end.saturating_sub(room).min(needed.start);
    first.max(needed.end.saturating_sub(room))
}

fn code_lines(listing: &Listing<'_>, cx: Context<'_>, columns: usize) -> Vec<(CodeRow, Line<'static>)> {
    let selected = if cx.lab.panes.focus == Pane::Algorithm { listing.selected() } else { None };
    let mut lines = Vec::new();
    for row in listing.rows() {
        let is_active = row.handler().is_some_and(|index| listing.trace.includes(index));
        for entry in entries::of(row, listing, cx) {
            let style = match (row, entry.diff, entry.effect) {
                (_, Diff::Removed, _) | (CodeRow::Extensions, ..) => cx.theme.dim,
                (_, Diff::Added, _) => cx.theme.bad,
                (_, _, Effect::Ran) => cx.theme.strong,
                (CodeRow::Handler(_), ..) if is_active => cx.theme.accent,
                _ => cx.theme.text,
            };
            let highlight = if Some(row) == selected { Some(cx.theme.highlight) } else { None };
            lines
                .extend(wrapped(&entry, style, highlight, cx.theme, columns).into_iter().map(|it| (row, it)));
        }
    }
    lines
}

/// An entry in as many rows as it needs. Its aside is in the last one, or in a row of its own.
fn wrapped(
    entry: &Entry,
    style: Style,
    highlight: Option<Style>,
    theme: Theme,
    columns: usize,
) -> Vec<Line<'static>> {
    let [ran, acted, changeable] = marks(theme);
    let effect = match entry.effect {
        Effect::Idle => " ",
        Effect::Ran => ran,
        Effect::BugActed => acted,
    };
    let indent = "  ".repeat(entry.depth.saturating_sub(1).into());
    let head = match entry.diff {
        _ if entry.depth == 0 => "  ".into(),
        Diff::Same => format!("  {effect} {indent}"),
        Diff::Removed => format!("{effect} − {indent}"),
        Diff::Added => format!("{effect} + {indent}"),
    };
    let inset = width(&head);
    let aside = spell(&entry.aside, theme);
    let room = columns.saturating_sub(inset + EDGE);
    // Continued rows are indented further.
    let text = spell(&entry.text, theme);
    let mut texts = if width(&text) <= room { vec![text] } else { wrap(&text, room.saturating_sub(2)) };
    texts.iter_mut().skip(1).for_each(|text| text.insert_str(0, "  "));
    let is_crowded =
        !aside.is_empty() && texts.last().is_some_and(|last| width(last) + 2 + width(&aside) > room);
    // A citation is not worth a row.
    let aside =
        if is_crowded && entry.depth == 0 { String::new() } else { cut(&aside, room, theme.glyphs.more) };
    if is_crowded && entry.depth > 0 {
        texts.push(String::new());
    }

    let last = texts.len() - 1;
    let aside_style = if entry.effect == Effect::Ran { theme.changed } else { theme.dim };
    let row = |(index, text): (usize, String)| {
        let head = if index == 0 { head.clone() } else { " ".repeat(inset) };
        let aside = if index == last { aside.as_str() } else { "" };
        let gap = " ".repeat(room.saturating_sub(width(&text) + width(aside)));
        let edge = if index == 0 && entry.is_changeable { changeable } else { " " };
        let parts =
            [(head + &text + &gap, style), (aside.into(), aside_style), (format!(" {edge}"), theme.key)];
        parts.into_iter().map(|(text, style)| Span::styled(text, highlight.unwrap_or(style))).collect()
    };
    texts.into_iter().enumerate().map(row).collect()
}

/// The marks for a line that ran, a bug that acted, and a line that can be changed. `+` is taken by the diff.
fn marks(theme: Theme) -> [&'static str; 3] {
    if theme.glyphs.is_unicode { ["✓", "✗", "±"] } else { ["*", "!", "~"] }
}

/// Replaces mathematical signs in ASCII mode.
fn spell(text: &str, theme: Theme) -> String {
    const PLAIN: [(&str, &str); 5] = [("←", "<-"), ("→", "->"), ("≠", "!="), ("≤", "<="), ("§", "#")];
    if theme.glyphs.is_unicode {
        return text.into();
    }
    PLAIN.iter().fold(text.into(), |text: String, (sign, plain)| text.replace(sign, plain))
}

/// The verdicts on the injected bugs.
fn status_lines(cx: Context<'_>, columns: usize) -> Vec<Line<'static>> {
    let mut rows = TextRows::new(columns);
    verdicts::add_rows(cx, &mut rows);
    entries::caveats(cx).for_each(|text| rows.paragraph(&text, cx.theme.warn));
    rows.into_lines()
}

/// The marks that the pane may show now, each with its meaning.
fn legend_items(listing: &Listing<'_>, cx: Context<'_>) -> Vec<String> {
    let keys = ["algorithm.legend-ran", "algorithm.legend-acted", "algorithm.legend-changeable"];
    let are_shown = [true, !listing.trace.bugs.is_empty(), cx.lab.facts.profile.bugs().next().is_some()];
    let items = marks(cx.theme).into_iter().zip(keys).zip(are_shown).filter(|(_, is_shown)| *is_shown);
    items.map(|((mark, key), _)| format!("{mark} {}", cx.catalog.get(key))).collect()
}

fn legend(listing: &Listing<'_>, cx: Context<'_>, columns: usize) -> Line<'static> {
    Line::styled(fitting(legend_items(listing, cx), columns), cx.theme.dim)
}

/// The keys of the pane, the most important first.
fn key_line(listing: &Listing<'_>, cx: Context<'_>, columns: usize) -> Line<'static> {
    let item = |key: &str, label: &str| format!("`{key}` {}", cx.catalog.get(label));
    let mut items = Vec::from_iter(listing.selected_action().ok().map(|(label, _)| item("enter", label)));
    items.push(item("↑↓", "algorithm.select"));
    if cx.lab.has_bugs() {
        items.extend([item("/", "keys.find-bug"), item("b", "algorithm.next-changeable")]);
    }

    let text = fitting(items.iter().map(|item| cx.theme.spell_arrows(item).into_owned()), columns);
    with_keys(&text, cx.theme.dim, cx.theme)
        .into_iter()
        .map(|(text, style)| Span::styled(text, style))
        .collect()
}

/// As many of the items as fit in one row. Backticks take no room.
fn fitting(items: impl IntoIterator<Item = String>, columns: usize) -> String {
    let mut row = String::new();
    for item in items {
        let longer = if row.is_empty() { item } else { format!("{row}  {item}") };
        if width(&longer.replace('`', "")) <= columns {
            row = longer;
        }
    }
    row
}
