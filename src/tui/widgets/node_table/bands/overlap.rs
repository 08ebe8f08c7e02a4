//! Shows that two majorities overlap, by lines between their bands.

use super::PlacedBand;
use crate::model::NodeId;
use crate::model::overview::Observation;
use crate::tui::widgets::node_table::observations;
use crate::tui::widgets::paint::{Painter, Wording};
use crate::util::text_layout::width;
use ratatui::layout::Rect;

/// Connects the acceptances that chose a value with the same nodes' replies to a later ballot, and labels the lines.
/// If a line would touch a reply to another ballot, there are no lines, and a sentence names the two ballots.
pub(super) fn draw(
    painter: &mut Painter<'_>,
    area: Rect,
    overlap: &Observation,
    bands: &[PlacedBand<'_>],
    cards: &[(NodeId, Rect)],
) {
    let Some(spanned) = spanned_bands(overlap, bands) else { return };
    let [_, between @ .., later] = spanned else { return };

    let shared_cards = cards.iter().filter(|(node, _)| overlap.nodes.contains(*node));
    let line_columns: Vec<u16> = shared_cards.map(|(_, card)| card.x + card.width / 2).collect();

    // The label belongs to the later ballot, so it stands in its title or just above it.
    let mut crossed = empty_rows(spanned, area);
    let mut label_rows = crossed.clone();
    label_rows.retain(|row| row.y + 1 >= later.free.y);

    let has_reply =
        |placed: &PlacedBand<'_>| overlap.nodes.iter().any(|node| placed.band.reply_of(node).is_some());
    if between.iter().any(has_reply) {
        // Beside another ballot's replies, the sentence would be read as a part of its title.
        label_rows.sort_by_key(|row| between.iter().any(|placed| placed.reply_row == row.y));
        let x = line_columns.first().copied().unwrap_or(0);
        return draw_sentence(painter, &label_rows, overlap, x);
    }

    // The lines also cross the ballots in between, or those would seem to be the earlier majority.
    crossed.extend(between.iter().map(|placed| Rect { y: placed.reply_row, height: 1, ..area }));
    let style = observations::style(overlap, painter.theme).not_italic();
    for row in crossed {
        for &x in line_columns.iter().filter(|x| **x >= row.x) {
            painter.put(row, (x, row.y), painter.theme.glyphs.commit_bar, style);
        }
    }

    if let Some(row) = label_rows.first() {
        draw_label(painter, *row, overlap, &line_columns);
    }
}

/// The bands from the ballot that chose to the later one, if both are shown.
fn spanned_bands<'a, 'b>(overlap: &Observation, bands: &'a [PlacedBand<'b>]) -> Option<&'a [PlacedBand<'b>]> {
    let earlier_ballot = overlap.text.argument("earlier");
    let earlier = bands.iter().position(|placed| earlier_ballot == placed.band.summary.ballot.into())?;
    let later = bands.iter().position(|placed| Some(placed.band.column.position) == overlap.position)?;
    bands.get(earlier..=later)
}

/// The blank rows between these bands, and the empty parts of the titles below the first.
fn empty_rows(bands: &[PlacedBand<'_>], area: Rect) -> Vec<Rect> {
    let mut rows = Vec::new();
    for [upper, lower] in bands.array_windows() {
        let blank_rows = upper.reply_row + 1..lower.free.y;
        rows.extend(blank_rows.map(|y| Rect { y, height: 1, ..area }));
        rows.push(lower.free);
    }
    rows
}

/// Names the nodes and both ballots in the first of these rows that has room, as near to the column `x` as possible.
fn draw_sentence(painter: &mut Painter<'_>, rows: &[Rect], overlap: &Observation, x: u16) {
    let text = overlap.text.clone().reworded("observed.in-both-ballots");
    let style = observations::style(overlap, painter.theme);

    for wording in Wording::LONGEST_FIRST {
        let sentence = format!(" {}", wording.format(&text, painter.catalog));
        let columns = width(&sentence) as u16;
        if let Some(row) = rows.iter().find(|row| row.width >= columns) {
            painter.put(*row, (x.clamp(row.x, row.right() - columns), row.y), &sentence, style);
            return;
        }
    }
}

/// Writes the label after the last line or before the first, or else across them.
fn draw_label(painter: &mut Painter<'_>, row: Rect, overlap: &Observation, line_columns: &[u16]) {
    let Some((first, last)) = line_columns.first().zip(line_columns.last()) else { return };
    let style = observations::style(overlap, painter.theme);
    let labels = painter.both_forms(&overlap.text).map(|label| format!(" {label} "));

    for label in &labels {
        let label_width = width(label) as u16;
        let after_lines = Some(row.x.max(last + 1));
        let before_lines = first.checked_sub(label_width);
        let fits = |x: &u16| *x >= row.x && x + label_width <= row.right();

        if let Some(x) = after_lines.filter(fits).or(before_lines.filter(fits)) {
            painter.put(row, (x, row.y), label, style);
            return;
        }
    }

    let [_, short] = labels;
    if let Some(spare) = row.width.checked_sub(width(&short) as u16) {
        painter.put(row, (row.x + spare / 2, row.y), &short, style);
    }
}
