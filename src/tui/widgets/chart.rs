//! The bar chart of a measurement, which a lesson shows in place of the cluster.
//!
//! A measurement compares variants of a cluster over many runs. Each variant has a name, a bar and its numbers. The
//! solid part of a bar ends at the median, and the light part at the 99th percentile.
//! [`crate::diagram::chart`] computes the lengths and the texts.

use super::paint::{Painter, below, widest};
use crate::diagram::chart;
use crate::model::Distribution;
use ratatui::layout::Rect;

/// The columns before the names.
const INDENT: u16 = 3;
/// The blank columns around a bar and after its numbers.
const PADDING: usize = 5;
const MAX_BAR_ROWS: u16 = 3;
/// The rows of the legend, with the blank one above it.
const LEGEND_ROWS: usize = 3;

/// The least number of rows that a chart needs. Bars that count runs have no legend.
pub fn chart_rows(distributions: &[Distribution]) -> usize {
    let only_counts_runs = distributions.iter().all(|distribution| distribution.is_flag);
    let legend_rows = LEGEND_ROWS + usize::from(chart::lacks_values(distributions));
    distributions.len() + if only_counts_runs { 0 } else { legend_rows }
}

/// Draws a measurement: a bar for each variant with its numbers, and a legend below. If there is room, the bars are
/// higher, with space between them, and centered.
pub fn draw_chart(painter: &mut Painter<'_>, area: Rect, distributions: &[Distribution]) {
    let theme = painter.theme;
    let catalog = painter.catalog;
    let names: Vec<&str> =
        distributions.iter().map(|distribution| chart::variant_name(distribution, catalog)).collect();
    let numbers: Vec<String> =
        distributions.iter().map(|distribution| catalog.format(&chart::bar_label(distribution))).collect();

    // The bars get the columns that the texts leave.
    let name_width = widest(&names);
    let text_width = usize::from(INDENT) + name_width + widest(&numbers) + PADDING;
    let bars = chart::bar_lengths(distributions, usize::from(area.width).saturating_sub(text_width));
    let name_x = area.x + INDENT;
    let bar_x = if name_width > 0 { name_x + name_width as u16 + 2 } else { name_x };

    // Spare rows go to the bars first, and the rest becomes a margin.
    let count = distributions.len().max(1) as u16;
    let min_rows = chart_rows(distributions) as u16;
    let extra_rows = (area.height.saturating_sub(min_rows) / count).min(MAX_BAR_ROWS);
    // The first extra row separates the bars, and further ones make them higher.
    let rows_per_bar = 1 + extra_rows;
    let bar_height = extra_rows.max(1);
    let area = below(area, area.height.saturating_sub(min_rows + extra_rows * count) / 2);

    for (index, (solid, light)) in bars.into_iter().enumerate() {
        let top = area.y + index as u16 * rows_per_bar;
        let middle = top + (bar_height - 1) / 2;
        painter.put(area, (name_x, middle), names[index], theme.text);

        for y in top..top + bar_height {
            let end = draw_bar_row(painter, area, (bar_x, y), solid, light);
            if y == middle {
                let gap = u16::from(solid + light > 0);
                painter.put(area, (end + gap, y), &numbers[index], theme.strong);
            }
        }
    }

    // On a low screen, the legend follows without a blank row.
    let gap = u16::from(area.height >= min_rows);
    let legend = chart::legend(distributions, (theme.glyphs.full, theme.glyphs.empty), catalog);
    for (line, row) in legend.iter().zip(below(area, count * rows_per_bar + gap).rows()) {
        painter.put(row, (name_x, row.y), line, theme.dim);
    }
}

/// Draws one row of a bar's solid and light segments. Returns the column after them.
fn draw_bar_row(
    painter: &mut Painter<'_>,
    area: Rect,
    (x, y): (u16, u16),
    solid: usize,
    light: usize,
) -> u16 {
    let theme = painter.theme;
    // With background colors, a bar is a filled area.
    let solid_sign = if theme.has_backgrounds() { " " } else { theme.glyphs.full };
    let light_sign = if theme.has_backgrounds() { " " } else { theme.glyphs.empty };

    let solid_end = painter.put(area, (x, y), &solid_sign.repeat(solid), theme.highlight);
    painter.put(area, (solid_end, y), &light_sign.repeat(light), theme.text_on(theme.colors.card))
}
