//! How far a pane is scrolled.

use super::Pane;
use crate::tui::list::step_clamped;
use crate::tui::widgets::hit_map::HitMap;

/// The number of a pane's rows that lie above the first visible one.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) struct Scroll(usize);

impl Scroll {
    pub const TOP: Scroll = Scroll(0);

    pub fn rows(self) -> usize {
        self.0
    }

    /// Scrolls down, or up if the number is negative, as far as the last frame of the pane has shown to be possible.
    pub fn move_by(&mut self, rows: isize, pane: Pane, hit_map: &HitMap) {
        self.0 = step_clamped(self.0, rows, hit_map.max_scroll(pane) + 1);
    }
}
