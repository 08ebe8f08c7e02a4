//! Names the entries that have just been overwritten, beside the rows that had them.
//!
//! ```text
//! n1   t1 x=1 ✓   t2 x=3 ✓  ◂ replaced t1 x=2    lost, but never confirmed
//! n2   t1 x=1 ✓   t2 x=3 ✓  ◂ replaced t1 x=2
//! ```

use super::observations::{self, GOOD_PLACES, LAST_PLACES, RemarkPlacement, RowMargin, Site};
use super::tiles::{self, TileForm};
use crate::model::overview::{Grid, Observation, ReplacedEntry};
use crate::model::{NodeSet, UiText};
use crate::tui::widgets::paint::{Painter, Wording};
use crate::util::text::join;
use crate::util::text_layout::width;
use ratatui::layout::Rect;

/// The blanks between an entry and its fate.
const GAP: u16 = 4;

/// Draws the notes that fit. Returns the margins that are still free, and the observations that no note includes.
pub(super) fn draw<'a>(
    painter: &mut Painter<'_>,
    grid: &'a Grid,
    margins: Vec<RowMargin>,
) -> (Vec<RowMargin>, Vec<&'a Observation>) {
    let mut free = Vec::new();
    let mut observations: Vec<&Observation> = grid.observations.iter().collect();
    for margin in margins {
        let entries: Vec<&ReplacedEntry> =
            grid.replaced.iter().filter(|entry| entry.node == margin.node).collect();
        let Some((area, note)) = note(painter, &entries, &margin, grid) else {
            free.push(margin);
            continue;
        };

        let x = painter.put(area, (area.x, area.y), &note, painter.theme.warn) + GAP;
        if let [entry] = entries[..] {
            let rest = Rect { x, width: area.right().saturating_sub(x), ..area };
            observations.retain(|observation| !draw_fate(painter, rest, entry, observation));
        }
    }
    (free, observations)
}

/// The longest form of a note that fits, and its room. Like an observation, it names its column unless it adjoins it.
fn note(
    painter: &Painter<'_>,
    entries: &[&ReplacedEntry],
    margin: &RowMargin,
    grid: &Grid,
) -> Option<(Rect, String)> {
    let catalog = painter.catalog;
    let position = entries.first()?.position;
    let names =
        entries.iter().map(|entry| tiles::text(&entry.tile, TileForm::Whole(Wording::Short), catalog));
    let text = UiText::plain("table.replaced")
        .with("text", join(names, &catalog.comma()))
        .with("count", entries.len());

    GOOD_PLACES.into_iter().chain(LAST_PLACES).find_map(|RemarkPlacement { wording, site }| {
        let words = wording.format(&text, catalog);
        let note = match site {
            Site::Adjoining => format!("{} {words}", painter.theme.glyphs.pointer),
            Site::BeyondGrid | Site::Anywhere => {
                format!(" {}", observations::with_column(words, position, NodeSet::default(), grid, catalog))
            }
        };
        let room = margin.area_for_remark(site, Some(position));
        (width(&note) <= room.width.into()).then_some((room, note))
    })
}

/// Draws an observation if it is about the loss of this entry and has room. Returns whether it did.
fn draw_fate(
    painter: &mut Painter<'_>,
    area: Rect,
    entry: &ReplacedEntry,
    observation: &Observation,
) -> bool {
    let Some(lost) = &observation.lost_entry else { return false };
    let (key, style) = if lost.was_confirmed {
        ("table.replaced-lost", observations::style(observation, painter.theme))
    } else {
        ("table.replaced-vanished", painter.theme.dim)
    };

    let text = painter.catalog.get(key);
    let is_drawn =
        lost.index == entry.position && lost.text == entry.tile.text && width(text) <= area.width.into();
    if is_drawn {
        painter.put(area, (area.x, area.y), text, style);
    }
    is_drawn
}
