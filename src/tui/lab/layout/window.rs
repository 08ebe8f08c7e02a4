//! Makes room for a menu, a form or the list above a prompt.
//!
//! Such a window covers nothing in part. It ends where a region of the lab ends, and grows upward from there. The
//! picture and the panes get shorter above it, and keep their frames. Any other region that it touches is left out, and
//! the window takes its rows.

use super::{LabLayout, LaneRows, map_inside, rows_between};
use crate::tui::lab::panes::{Pane, Panes};
use crate::tui::widgets::frame::has_frames;
use ratatui::layout::Rect;

/// The rows that a comparison or a sequence diagram needs to show its nodes.
const OTHER_PICTURE_ROWS: u16 = 4;
/// The least height of a pane, with its title or its frame.
const MIN_PANE_ROWS: u16 = 4;
/// The least height of a list that leaves the cards visible: three items in a frame.
const MIN_LIST_ROWS: u16 = 5;

/// Which rows a window may take.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(in crate::tui::lab) enum WindowKind {
    /// All that it needs.
    Menu,
    /// All but those of the cards.
    Filtered,
    /// Likewise, and it ends at the last row, which has its input.
    AbovePrompt,
}

impl LabLayout {
    /// Places a window. `height_of` gives the height that it wants for a width, or `None` if that is too narrow. The
    /// last `notice_rows` above the footer stay free.
    pub(in crate::tui::lab) fn open_window(
        &mut self,
        kind: WindowKind,
        height_of: impl Fn(u16) -> Option<u16>,
        notice_rows: u16,
        screen: Rect,
        panes: &Panes,
    ) {
        let footer = screen.bottom() - 1;
        let all = Rect { height: footer - screen.y - notice_rows, ..screen };
        let full_height = height_of(all.width).unwrap_or(all.height);

        let rooms =
            if kind == WindowKind::AbovePrompt { Vec::new() } else { self.rooms(kind, all, screen, panes) };
        let fitting = rooms.into_iter().find_map(|room| {
            let height = if room.width == all.width { full_height } else { height_of(room.width)? };
            (height <= room.height).then(|| last_rows(room, height))
        });
        let window = fitting.unwrap_or_else(|| last_rows(self.largest_room(kind, all, screen), full_height));

        if !window.is_empty() {
            self.give_way_to(window, screen);
        }
        if notice_rows > 0 {
            self.hint_row = Rect { y: footer - 1, height: 1, ..screen };
        }
    }

    /// The areas that a window may end at the bottom of, from the best to the worst.
    fn rooms(&self, kind: WindowKind, all: Rect, screen: Rect, panes: &Panes) -> Vec<Rect> {
        let mut rooms = Vec::new();
        let mut widths = vec![all.width];
        if self.side_pane.is_empty() {
            rooms.push(self.right_column().intersection(all));
        } else if self.side_pane.x > all.x && panes.side_pane() == Some(Pane::Algorithm) {
            // The menu may be about a line of that pane.
            widths.insert(0, self.side_pane.x - all.x);
        }

        let below_cards = self.rows_of_cards(self.lane_rows.cards, screen).bottom();
        let mut spans = vec![rows_between(below_cards, self.picture().bottom(), all)];
        // A menu is often about the table, and rather takes the rows of the cards.
        if kind == WindowKind::Menu && !self.logs.is_empty() {
            spans.push(rows_between(self.status_line.bottom(), self.logs.y, all));
        }
        spans.extend(
            [self.logs, self.explanation, all].map(|last| rows_between(below_cards, last.bottom(), all)),
        );

        for width in widths {
            rooms.extend(spans.iter().map(|span| Rect { width, ..*span }));
        }
        rooms.retain(|room| !room.is_empty());
        rooms
    }

    /// All rows, or for a list those below the folded cards, if they are enough.
    fn largest_room(&self, kind: WindowKind, all: Rect, screen: Rect) -> Rect {
        let rows = all.bottom().saturating_sub(self.rows_of_cards(1, screen).bottom());
        if kind != WindowKind::Menu && rows >= MIN_LIST_ROWS { last_rows(all, rows) } else { all }
    }

    /// The picture, or what has replaced it.
    fn picture(&self) -> Rect {
        let pictures = [self.comparison, self.sequence];
        pictures.into_iter().find(|picture| !picture.is_empty()).unwrap_or(self.cluster)
    }

    /// The panes that a wide screen has beside the picture.
    fn right_column(&self) -> Rect {
        let picture = self.picture();
        let panes = [self.inspector, self.algorithm].into_iter().filter(|pane| pane.x >= picture.right());
        panes.filter(|pane| !pane.is_empty()).reduce(Rect::union).unwrap_or(Rect::ZERO)
    }

    /// The picture if it ends below cards of this height.
    fn rows_of_cards(&self, card_rows: u16, screen: Rect) -> Rect {
        let picture = self.picture();
        if picture != self.cluster {
            return Rect { height: OTHER_PICTURE_ROWS, ..picture };
        }
        let frame = if has_frames(screen) { 2 } else { 0 };
        Rect { height: frame + self.lane_rows.clients + card_rows, ..picture }
    }

    /// Shortens or leaves out the regions that a window would cover.
    fn give_way_to(&mut self, mut window: Rect, screen: Rect) {
        let least_picture = self.rows_of_cards(1, screen).height;
        let mut regions = [
            (&mut self.hint_row, u16::MAX),
            (&mut self.explanation, u16::MAX),
            (&mut self.violation, u16::MAX),
            (&mut self.timeline, u16::MAX),
            (&mut self.logs, u16::MAX),
            (&mut self.algorithm, MIN_PANE_ROWS),
            (&mut self.inspector, MIN_PANE_ROWS),
            (&mut self.side_pane, MIN_PANE_ROWS),
            (&mut self.cluster, least_picture),
            (&mut self.sequence, least_picture),
            (&mut self.comparison, least_picture),
            (&mut self.round_tracker, u16::MAX),
            (&mut self.status_line, u16::MAX),
        ];

        // The window takes the rows of a region that would get too short. A pane at its right may just go.
        for (region, least_rows) in &regions {
            let is_too_short = window.y.saturating_sub(region.y) < *least_rows;
            if !region.is_empty()
                && region.intersects(window)
                && is_too_short
                && region.x <= window.x
                && region.y < window.y
            {
                window = Rect { y: region.y, height: window.bottom() - region.y, ..window };
            }
        }
        for (region, least_rows) in regions.iter_mut().filter(|(region, _)| region.intersects(window)) {
            let rows = window.y.saturating_sub(region.y);
            region.height = if rows < *least_rows { 0 } else { rows };
        }

        // A pane beside the window takes the rows that the window has cleared.
        if !self.side_pane.is_empty() && self.side_pane.x >= window.right() {
            self.side_pane.height = self.side_pane.height.max(window.bottom() - self.side_pane.y);
        }

        self.overlay_window = window;
        let map = map_inside(self.cluster, screen);
        if !self.cluster.is_empty() && map != self.map {
            let has_whole_cards = map.height >= self.lane_rows.clients + self.lane_rows.cards;
            let cards = if has_whole_cards { self.lane_rows.cards } else { 1 };
            self.lane_rows = LaneRows { cards, bottom_margin: 0, is_height_reduced: true, ..self.lane_rows };
        }
        self.map = map;
    }
}

/// The last rows of an area, as far as it has them.
fn last_rows(area: Rect, rows: u16) -> Rect {
    let height = rows.min(area.height);
    Rect { y: area.bottom() - height, height, ..area }
}
