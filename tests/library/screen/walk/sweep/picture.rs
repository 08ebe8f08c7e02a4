//! A frame of the lab as the sweep reads it: its cells, and where the layout has put its regions.

use crate::screen::harness::{App, lab, render, rows};
use ratatui::buffer::{Buffer, CellWidth};
use ratatui::layout::Rect;
use synod::i18n::MessageCatalog;
use synod::tui::lab::Lab;
use synod::tui::lab::context::Context;
use synod::tui::lab::layout::LabLayout;
use synod::tui::widgets::paint::to_rect;

pub struct Picture<'a> {
    pub app: &'a App,
    pub lab: &'a Lab,
    pub catalog: &'a MessageCatalog,
    pub layout: LabLayout,
    pub buffer: Buffer,
    pub cards: Vec<Rect>,
    /// The text of each row of the lanes.
    pub lane_rows: Vec<String>,
    /// The same screen before something was opened.
    pub resting: Option<Outline>,
}

/// What an opening should leave as it is.
#[derive(Clone, Copy)]
pub struct Outline {
    pub card_row: Option<u16>,
    pub lanes: Rect,
    pub trail_rows: usize,
}

impl<'a> Picture<'a> {
    pub fn of(app: &'a mut App, size: (u16, u16), resting: Option<Outline>) -> Picture<'a> {
        app.size = size;
        let buffer = render(app);
        let cx = Context { theme: app.theme, catalog: app.catalog(), lab: lab(app) };
        let layout = LabLayout::with_overlay(buffer.area, app.screens.overlay(), cx);
        let cards = app.hit_map.cards.iter().map(|(_, card)| to_rect(*card)).collect();
        let Context { lab, catalog, .. } = cx;

        let mut picture =
            Picture { app, lab, catalog, layout, buffer, cards, lane_rows: Vec::new(), resting };
        picture.lane_rows = picture.text(picture.lanes()).lines().map(String::from).collect();
        picture
    }

    pub fn outline(&self) -> Outline {
        let card_row = self.cards.first().filter(|_| self.layout.comparison.is_empty()).map(|card| card.y);
        Outline { card_row, lanes: self.lanes(), trail_rows: self.trail_rows() }
    }

    pub fn whole_text(&self) -> String {
        rows(&self.buffer).join("\n")
    }

    /// The text in an area, with a line for each row.
    pub fn text(&self, area: Rect) -> String {
        let mut text = String::new();
        for row in area.rows() {
            let mut x = row.x;
            while x < row.right() {
                let cell = &self.buffer[(x, row.y)];
                text += cell.symbol();
                x += cell.cell_width().max(1);
            }
            text.push('\n');
        }
        text
    }

    pub fn is_ring(&self) -> bool {
        self.cards.iter().any(|card| card.y != self.cards[0].y)
    }

    /// The rows below the cards, as wide as the picture is drawn. They are empty unless the lab shows its lanes.
    pub fn lanes(&self) -> Rect {
        let LabLayout { map, side_pane, .. } = self.layout;
        let Some(card) = self.cards.first().filter(|_| !map.is_empty() && !self.is_ring()) else {
            return Rect::ZERO;
        };
        let padding = map.x;
        let right = if side_pane.is_empty() { map.right() } else { side_pane.x.saturating_sub(padding) };
        Rect::new(
            map.x,
            card.bottom(),
            right.saturating_sub(map.x),
            map.bottom().saturating_sub(card.bottom()),
        )
    }

    /// The number of rows with nothing but lanes and walls.
    pub fn blank_rows(&self) -> usize {
        self.lane_rows.iter().filter(|row| is_blank(row)).count()
    }

    /// The number of rows that show something past. They end at the dashed divider, or at a dotted arrow.
    pub fn trail_rows(&self) -> usize {
        let above = self.lane_rows.iter().take_while(|row| !row.contains(['╌', '·']));
        above.filter(|row| !is_blank(row)).count()
    }
}

fn is_blank(row: &str) -> bool {
    row.chars().all(|ch| matches!(ch, ' ' | '│' | '┃'))
}
