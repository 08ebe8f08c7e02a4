//! Writes each [`Observation`] once: beside the rows of its nodes if there is room, and otherwise below the table.
//!
//! What a node knows is on a tile. An observation is colored text outside the tiles, or italic where there is no color.

use crate::i18n::MessageCatalog;
use crate::i18n::text_layout::{cut, width, wrap};
use crate::model::overview::{Grid, Observation, Tone};
use crate::model::{NodeId, UiText};
use crate::tui::theme::Theme;
use crate::tui::widgets::paint::{Painter, Wording};
use ratatui::layout::Rect;
use ratatui::style::Style;

/// In a narrower margin, words would be split.
const MIN_WIDTH: u16 = 11;
/// An observation that needs more lines gets its short form.
const MAX_LINES: usize = 3;
/// The blanks between two observations in one row.
const GAP: usize = 3;
/// The width of the count of observations that do not fit.
const COUNT_WIDTH: usize = 5;

/// The free part of a node's row.
pub(super) struct Margin {
    pub node: NodeId,
    pub area: Rect,
    /// The position of the tile to its left.
    pub follows: Option<u64>,
}

pub(super) fn style(observation: &Observation, theme: Theme) -> Style {
    let style = if observation.is_overlap { theme.key } else { theme.tone(observation.tone) };
    if theme.has_backgrounds() { style } else { style.italic() }
}

/// Draws the observations that fit beside their nodes, and returns the others.
pub(super) fn draw_beside<'a>(
    painter: &mut Painter<'_>,
    grid: &Grid,
    observations: Vec<&'a Observation>,
    mut margins: Vec<Margin>,
) -> Vec<&'a Observation> {
    let theme = painter.theme;
    let mut unplaced = Vec::new();
    for observation in observations {
        let style = style(observation, theme);
        if observation.is_overlap {
            for Margin { area, .. } in
                margins.iter_mut().filter(|margin| observation.nodes.contains(margin.node))
            {
                painter.put(*area, (area.x, area.y), theme.glyphs.pointer, style);
                *area = Rect { x: area.x + 1, width: area.width.saturating_sub(1), ..*area };
            }
        }

        let Some((block, lines)) = find_place(observation, &margins, grid, painter.catalog) else {
            unplaced.push(observation);
            continue;
        };
        for (line, row) in lines.iter().zip(block.rows()) {
            painter.put(row, (row.x, row.y), line, style);
            margins.retain(|margin| margin.area.y != row.y);
        }
        // Any other text after a pointer would seem to explain it.
        margins.retain(|margin| !(observation.is_overlap && observation.nodes.contains(margin.node)));
    }
    unplaced
}

/// The fewest adjacent margins of an observation's nodes that have room for it, and its lines there. Margins directly
/// after its tile are preferred. Elsewhere it has to name its column.
fn find_place(
    observation: &Observation,
    margins: &[Margin],
    grid: &Grid,
    catalog: &MessageCatalog,
) -> Option<(Rect, Vec<String>)> {
    let own: Vec<&Margin> = margins.iter().filter(|margin| observation.nodes.contains(margin.node)).collect();
    if own.is_empty() {
        return None;
    }
    let mut adjoining = own.clone();
    adjoining.retain(|margin| observation.position.is_none() || margin.follows == observation.position);

    Wording::LONGEST_FIRST.into_iter().find_map(|wording| {
        wrap_into(&wording.format(&observation.text, catalog), &adjoining)
            .or_else(|| wrap_into(&with_column(observation, wording, grid, catalog), &own))
    })
}

fn wrap_into(text: &str, margins: &[&Margin]) -> Option<(Rect, Vec<String>)> {
    (1..=MAX_LINES).flat_map(|count| margins.windows(count)).find_map(|rows| {
        let all = rows.iter().map(|margin| margin.area).reduce(Rect::union)?;
        let narrowest = rows.iter().map(|margin| margin.area).min_by_key(|area| area.width)?;
        if usize::from(all.height) > rows.len() || narrowest.width <= MIN_WIDTH {
            return None;
        }

        let block = Rect { x: narrowest.x + 1, width: narrowest.width - 1, ..all };
        let lines = wrap(text, block.width.into());
        (lines.len() <= rows.len()).then_some((block, lines))
    })
}

/// An observation after the heading of its column, and after the term of its entry if that has a rival.
fn with_column(observation: &Observation, wording: Wording, grid: &Grid, catalog: &MessageCatalog) -> String {
    let text = wording.format(&observation.text, catalog);
    let Some((position, first)) = observation.position.zip(grid.columns.first()) else { return text };

    let mut columns = grid.earlier_choices.iter().chain(&grid.columns);
    let name = if let Some(column) = columns.find(|column| column.position == position) {
        let heading = catalog.format(&column.heading);
        let own = observation.nodes.iter().find_map(|node| column.tiles[node.index()].as_ref());
        match own.filter(|own| column.tiles.iter().flatten().any(|tile| tile.prefix != own.prefix)) {
            Some(own) => format!("{heading} ({})", own.prefix),
            None => heading,
        }
    } else if first.band.is_none() {
        catalog.format(&UiText { key: first.heading.key.clone(), values: vec![("index", position.into())] })
    } else {
        return text;
    };
    catalog.fill("table.about-entry", &[("name", name.into()), ("text", text.into())])
}

/// Writes observations into one row, and counts those that do not fit. Returns the screen column after them.
pub(super) fn draw_below(
    painter: &mut Painter<'_>,
    row: Rect,
    grid: &Grid,
    observations: &[&Observation],
) -> u16 {
    let theme = painter.theme;
    let mut x = row.x + 1;
    for (index, observation) in observations.iter().enumerate() {
        let remaining = observations.len() - index;
        let reserved = if remaining > 1 { COUNT_WIDTH } else { 0 };
        let room = usize::from(row.right().saturating_sub(x)).saturating_sub(reserved);

        let [full, short] = Wording::LONGEST_FIRST.map(|wording| {
            let text = with_column(observation, wording, grid, painter.catalog);
            // Before “X is chosen”, the mark would read as a denial.
            if observation.tone == Tone::Bad && observation.position.is_none() {
                format!("{} {text}", theme.glyphs.no)
            } else if observation.is_overlap {
                format!("{} {text}", theme.glyphs.pointer)
            } else {
                text
            }
        });
        let text = if width(&full) <= room / remaining { full } else { short };
        if width(&text) > room && index > 0 {
            return painter.put(row, (x + 1 - GAP as u16, row.y), &format!("+{remaining}"), theme.strong);
        }
        x = painter.put(row, (x, row.y), &cut(&text, room, theme.glyphs.more), style(observation, theme))
            + GAP as u16;
    }
    x
}

/// Writes the observations about requests that no node has over a row, because they matter more than what is there.
/// They spare the headings, which end at the screen column `grid_end`, if they fit after them.
pub(super) fn cover_with_losses(
    painter: &mut Painter<'_>,
    row: Rect,
    grid_end: u16,
    grid: &Grid,
    observations: &[&Observation],
) {
    let losses: Vec<&Observation> =
        observations.iter().copied().filter(|observation| observation.nodes.is_empty()).collect();
    let after_grid = Rect { x: grid_end, width: row.right().saturating_sub(grid_end), ..row };
    let fits = |loss: &Observation| {
        width(&Wording::Short.format(&loss.text, painter.catalog)) + GAP <= after_grid.width.into()
    };

    let place = match losses[..] {
        [] => return,
        [loss] if fits(loss) => after_grid,
        _ => row,
    };
    painter.clear(place, painter.theme.background);
    draw_below(painter, place, grid, &losses);
}
