//! Draws the text of a page of a lesson or of practice, which [`crate::teaching::lesson::sheet`] has laid out in rows.
//!
//! Each row has a [`TextRole`], which says what kind of text it is and decides its style:
//!
//! | Role | Text |
//! |---|---|
//! | [`TextRole::Important`], [`TextRole::Explanation`] | an important sentence, and an explanation |
//! | [`TextRole::EarlierText`], [`TextRole::Conclusion`] | earlier text, and the conclusion |
//! | [`TextRole::OpenOption`] (whether it is selected) | an option of a question that is not answered yet |
//! | [`TextRole::Answer`] (whether it is correct) | the option that the learner chose |
//! | [`TextRole::CorrectOption`], [`TextRole::OtherOption`] | the right option if that was another one, and the others |
//! | [`TextRole::Condition`] (whether it is reached) | a condition that the learner has to reach |
//! | [`TextRole::Message`] (whether it is selected) | a message that the learner can deliver |
//!
//! Options have a background, white marks the next step, and red and green have a symbol. The name of a node is written
//! in its *hue*, the number of the color that the node has in the diagram.

use super::paint::Painter;
use crate::teaching::lesson::markup::Style as TextStyle;
use crate::teaching::lesson::sheet::{Click, SheetRow, TextRole};
use crate::tui::action::UiCommand;
use crate::tui::theme::Theme;
use ratatui::layout::Rect;
use ratatui::style::Style;

/// Returns the hue for the name of a node, or 0 if it has none.
pub type NodeHueLookup<'a> = &'a dyn Fn(&str) -> u64;

/// For a page without a diagram.
pub const NO_HUES: NodeHueLookup<'static> = &|_| NO_HUE;
/// The hue of ordinary text.
const NO_HUE: u64 = 0;

/// The length of a node's name: `n` and a digit.
const NAME_LEN: usize = 2;
/// The maximum width of the background of a selected message.
const MAX_MESSAGE_WIDTH: u16 = 40;

/// Splits a text at the names of nodes. Each part comes with its hue.
pub fn split_node_names<'t>(text: &'t str, hue: NodeHueLookup<'_>) -> Vec<(&'t str, u64)> {
    let mut parts = Vec::new();
    let mut start = 0;
    for (index, _) in text.match_indices('n') {
        if let Some(name) = node_name_at(text, index) {
            parts.push((&text[start..index], NO_HUE));
            parts.push((name, hue(name)));
            start = index + NAME_LEN;
        }
    }
    parts.push((&text[start..], NO_HUE));

    parts.retain(|(part, _)| !part.is_empty());
    parts
}

/// The name that begins with the `n` at this index, unless it is part of a longer word.
fn node_name_at(text: &str, index: usize) -> Option<&str> {
    let end = index + NAME_LEN;
    let name = text.get(index..end)?;
    let has_digit = name.ends_with(|ch: char| ch.is_ascii_digit());
    let is_in_word = text[..index].ends_with(|ch: char| ch.is_ascii_alphanumeric())
        || text[end..].starts_with(|ch: char| ch.is_ascii_alphanumeric());
    if has_digit && !is_in_word { Some(name) } else { None }
}

/// Draws the rows that fit, and records what a click on each does.
pub fn draw(painter: &mut Painter<'_>, area: Rect, rows: &[SheetRow], hue: NodeHueLookup<'_>) {
    let theme = painter.theme;
    let insets = rows.iter().filter(|row| row.role.is_option()).map(|row| row.indent);
    let key_width = insets.max().unwrap_or(0) as u16;

    for (row, line) in rows.iter().zip(area.rows()) {
        if row.spans.is_empty() {
            continue;
        }

        if has_background(row.role) {
            let is_message = matches!(row.role, TextRole::Message { .. });
            let width = if is_message { line.width.min(MAX_MESSAGE_WIDTH) } else { line.width };
            painter.clear(Rect { width, ..line }, row_style(row.role, theme));
        }
        draw_marker(painter, line, key_width, row);
        draw_spans(painter, line, row, hue);
        painter.register_click(line, command_of(row));
    }
}

fn has_background(role: TextRole) -> bool {
    matches!(
        role,
        TextRole::OpenOption { .. }
            | TextRole::Answer { .. }
            | TextRole::CorrectOption
            | TextRole::Message { is_selected: true }
    )
}

fn row_style(role: TextRole, theme: Theme) -> Style {
    match role {
        TextRole::Important | TextRole::NewRule => theme.strong,
        TextRole::Conclusion
        | TextRole::Explanation
        | TextRole::Hint
        | TextRole::Condition { .. }
        | TextRole::ConditionNoLongerMet => theme.text,
        TextRole::EarlierText | TextRole::OtherOption | TextRole::Message { is_selected: false } => theme.dim,
        TextRole::OpenOption { is_selected: false } => theme.text_on(theme.colors.card),
        TextRole::Answer { is_correct: false } => theme.text_on(theme.colors.lost),
        TextRole::Answer { is_correct: true } | TextRole::CorrectOption => {
            theme.background.patch(theme.success_bar())
        }
        TextRole::OpenOption { is_selected: true } | TextRole::Message { is_selected: true } => {
            theme.highlight
        }
    }
}

fn command_of(row: &SheetRow) -> Option<UiCommand> {
    match row.click {
        Click::None => None,
        Click::ChooseOption { index } => Some(UiCommand::SelectIndex(index)),
        Click::ChooseMessage { id } => Some(UiCommand::SelectMessage { id }),
        Click::NextLesson => Some(UiCommand::NextLesson),
        Click::OpenNamedLesson => Some(UiCommand::OpenSelected),
        Click::OpenExam => Some(UiCommand::OpenExam),
        Click::LeaveLesson => Some(UiCommand::Close),
    }
}

/// Draws the text of a row with its markup.
fn draw_spans(painter: &mut Painter<'_>, line: Rect, row: &SheetRow, hue: NodeHueLookup<'_>) {
    let theme = painter.theme;
    let base = row_style(row.role, theme);
    let colors_names = !has_background(row.role) && row.role != TextRole::EarlierText;

    let mut x = line.x + row.indent as u16;
    for (text, markup) in &row.spans {
        let style = match markup {
            // A key looks like a key cap.
            TextStyle { is_key_name: true, .. } => theme.text_on(theme.colors.card).bold(),
            TextStyle { strong: true, .. } | TextStyle { code: true, .. } => base.bold(),
            TextStyle { emphasis: true, .. } => base.patch(theme.text).italic(),
            _ => base,
        };

        let parts = if colors_names { split_node_names(text, hue) } else { vec![(text.as_str(), NO_HUE)] };
        for (part, part_hue) in parts {
            let style = if part_hue == NO_HUE { style } else { style.patch(theme.term_text(part_hue)) };
            x = painter.put(line, (x, line.y), part, style);
        }
    }
}

/// Draws the key or the mark before a row.
fn draw_marker(painter: &mut Painter<'_>, line: Rect, key_width: u16, row: &SheetRow) {
    let theme = painter.theme;
    let glyphs = theme.glyphs;
    let base = row_style(row.role, theme);
    let edge = (line.x, line.y);
    let inset = (line.x + 1, line.y);

    // Only the first row of an item has its key, and most marks replace that key.
    let has_key = !row.key_or_marker.is_empty();
    match row.role {
        TextRole::OpenOption { is_selected: false } => {
            draw_option_key(painter, Rect { width: key_width.saturating_sub(1), ..line }, &row.key_or_marker)
        }
        TextRole::OpenOption { is_selected: true }
        | TextRole::OtherOption
        | TextRole::Message { is_selected: true } => painter.put(line, inset, &row.key_or_marker, base),
        TextRole::Hint => painter.put(line, edge, &row.key_or_marker, theme.strong),
        // Without an inset, the bar stands in the margin.
        TextRole::Conclusion if row.indent == 0 => {
            painter.write((line.x.saturating_sub(2), line.y), glyphs.commit_bar, 1, theme.dim)
        }
        TextRole::Conclusion => painter.put(line, edge, glyphs.commit_bar, theme.dim),
        TextRole::Answer { is_correct: false } if has_key => painter.put(line, inset, glyphs.no, base),
        TextRole::Answer { is_correct: true } | TextRole::CorrectOption if has_key => {
            painter.put(line, inset, glyphs.yes, base)
        }
        TextRole::Condition { is_met: true } if has_key => {
            painter.put(line, edge, glyphs.yes, theme.good().bold())
        }
        TextRole::NewRule if has_key => painter.put(line, edge, glyphs.star, theme.key),
        TextRole::Condition { is_met: false } if has_key => {
            painter.put(line, edge, glyphs.follower, theme.strong)
        }
        TextRole::ConditionNoLongerMet if has_key => painter.put(line, edge, glyphs.no, theme.bad),
        _ => return,
    };
}

/// Draws the key of an option that is not selected, on a background of its own. Returns the column after it.
fn draw_option_key(painter: &mut Painter<'_>, area: Rect, key: &str) -> u16 {
    let theme = painter.theme;
    let mut style = theme.strong;
    if theme.has_backgrounds() {
        style = theme.text_on(theme.colors.dim);
        painter.clear(area, style);
    }
    painter.put(area, (area.x + 1, area.y), key, style)
}
