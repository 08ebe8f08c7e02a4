//! Names the entries that have just been overwritten, beside the rows that had them.
//!
//! ```text
//! n1   t1 x=1 ✓   t2 x=3 ✓  ◂ replaced t1 x=2    lost, but never confirmed
//! n2   t1 x=1 ✓   t2 x=3 ✓  ◂ replaced t1 x=2
//! ```

use super::observations::{self, Margin};
use super::tiles::{self, Form};
use crate::i18n::text_layout::width;
use crate::model::UiText;
use crate::model::overview::{Grid, Observation, ReplacedEntry};
use crate::model::text::join;
use crate::tui::widgets::paint::{Painter, Wording};
use ratatui::layout::Rect;

/// The blanks between an entry and its fate.
const GAP: u16 = 4;

/// Draws the notes that fit. Returns the margins that are still free, and the observations that no note includes.
pub(super) fn draw<'a>(
    painter: &mut Painter<'_>,
    grid: &'a Grid,
    margins: Vec<Margin>,
) -> (Vec<Margin>, Vec<&'a Observation>) {
    let mut free = Vec::new();
    let mut observations: Vec<&Observation> = grid.observations.iter().collect();
    for margin in margins {
        let entries: Vec<&ReplacedEntry> =
            grid.replaced.iter().filter(|entry| entry.node == margin.node).collect();
        let Some(note) = note(painter, &entries, &margin) else {
            free.push(margin);
            continue;
        };

        let area = margin.area;
        let x = painter.put(area, (area.x, area.y), &note, painter.theme.warn) + GAP;
        if let [entry] = entries[..] {
            let rest = Rect { x, width: area.right().saturating_sub(x), ..area };
            observations.retain(|observation| !draw_fate(painter, rest, entry, observation));
        }
    }
    (free, observations)
}

/// The longest form of a note that fits. It points at the last tile of its row only if that has replaced an entry.
fn note(painter: &Painter<'_>, entries: &[&ReplacedEntry], margin: &Margin) -> Option<String> {
    let catalog = painter.catalog;
    let is_adjoining = margin.follows <= Some(entries.last()?.position);
    let pointer = if is_adjoining { painter.theme.glyphs.pointer } else { " " };

    let names = entries.iter().map(|entry| tiles::text(&entry.tile, Form::Whole(Wording::Short), catalog));
    let text = UiText::plain("table.replaced")
        .with("text", join(names, &catalog.comma()))
        .with("count", entries.len());
    let notes = Wording::LONGEST_FIRST.map(|wording| format!("{pointer} {}", wording.format(&text, catalog)));
    notes.into_iter().find(|note| width(note) <= margin.area.width.into())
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
