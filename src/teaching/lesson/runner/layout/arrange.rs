//! Divides the picture of a task among its parts.
//!
//! ```text
//! excerpt
//! board   twin board
//! ```

use crate::diagram::areas::Area;
use crate::diagram::board::layout::{BoardLayout, NeededRows};
use crate::diagram::board::sizes::BoardSizes;
use crate::i18n::Language;
use crate::teaching::lesson::article::Excerpt;

/// The width of a board on a wide screen, unless it has so many nodes that each needs [`NODE_COLUMNS`].
const BOARD_COLUMNS: u16 = 100;
const NODE_COLUMNS: u16 = 16;
/// The rows that an excerpt keeps before the boards get more than the state of their nodes.
const MIN_EXCERPT_ROWS: u16 = 3;

/// What a page does with its excerpt, which decides how much of it has to be seen.
#[derive(Clone, Copy, PartialEq)]
pub(super) enum ExcerptUse {
    /// A question depends on all but its comments.
    AskedAbout,
    /// It scrolls to the lines that ran.
    Followed,
    /// In an exercise, it gives way to the messages.
    Background,
}

/// Everything that the picture of one task has to show.
pub(super) struct Picture<'a> {
    pub language: Language,
    /// The board of the lesson's run, and that of its twin if it has one.
    pub boards: Vec<BoardSizes<'a>>,
    pub excerpt: Option<&'static Excerpt>,
    pub excerpt_use: ExcerptUse,
}

impl Picture<'_> {
    /// The width of the picture on a screen of this width.
    pub fn columns(&self, screen_columns: u16) -> u16 {
        let widths = self.boards.iter().map(|board| BOARD_COLUMNS.max(board.node_count() * NODE_COLUMNS));
        screen_columns.min(BOARD_COLUMNS.max(widths.sum()))
    }

    /// The rows that the picture needs on a screen of this width.
    pub fn needed_rows(&self, screen_columns: u16) -> NeededRows {
        let columns = self.columns(screen_columns);
        let is_stacked = self.wants_stacking(columns);
        let board_columns =
            if self.has_twin() && !is_stacked { (columns / 2).saturating_sub(1) } else { columns };

        let boards = self.aligned_boards();
        let each = boards.iter().map(|board| board.needed_rows(board_columns));
        let mut needs = each.fold(NeededRows::default(), |most, needs| most.combine(needs, u16::max));
        needs = needs.combine(NeededRows::uniform(self.board_title_rows()), u16::saturating_add);
        if is_stacked {
            needs = needs.combine(needs, u16::saturating_add);
        }

        let Some(excerpt) = self.excerpt else { return needs };
        let excerpt_rows = excerpt.rows(self.language, columns).len() as u16 + 1;
        let least_rows = match self.excerpt_use {
            ExcerptUse::AskedAbout => excerpt.rows_without_comments(self.language, columns).len() as u16 + 1,
            ExcerptUse::Followed | ExcerptUse::Background => excerpt_rows.min(MIN_EXCERPT_ROWS + 1),
        };
        NeededRows {
            for_one_message: least_rows + needs.for_one_message,
            for_all_parts: excerpt_rows + needs.for_one_message,
            for_everything: excerpt_rows + needs.for_everything,
            ..needs
        }
    }

    /// The area of the excerpt, and the boards below it.
    pub fn place(&self, area: Area) -> (Area, Vec<BoardLayout>) {
        let excerpt_rows = self.excerpt_rows(area);
        let gap = u16::from(excerpt_rows > 0);
        (Area { rows: excerpt_rows, ..area }, self.place_boards(without_top_rows(area, excerpt_rows + gap)))
    }

    /// The height of the tutorial excerpt. It is cut so that the boards and the gap above them still fit into the area.
    fn excerpt_rows(&self, area: Area) -> u16 {
        let Some(excerpt) = self.excerpt else { return 0 };
        let full_rows = excerpt.rows(self.language, area.columns).len() as u16;
        let room = area.rows.saturating_sub(1 + self.board_title_rows());
        let board_columns = area.columns / self.boards.len().max(1) as u16;
        let with_messages = self
            .boards
            .iter()
            .map(|board| board.needed_rows(board_columns).for_one_message)
            .max()
            .unwrap_or(0);

        let beside_messages = room.saturating_sub(with_messages);
        if self.excerpt_use == ExcerptUse::Background && beside_messages < MIN_EXCERPT_ROWS.min(full_rows) {
            return 0;
        }

        let wanted = beside_messages.max(MIN_EXCERPT_ROWS);
        full_rows.min(wanted).min(room.saturating_sub(self.min_board_rows()))
    }

    /// Divides an area equally among the boards. Two boards are side by side, unless that would cut them and there is
    /// room for one above the other.
    fn place_boards(&self, area: Area) -> Vec<BoardLayout> {
        let board_count = self.boards.len().max(1) as u16;
        let width = area.columns / board_count;
        let height = area.rows / board_count;
        let min_rows = self.min_board_rows();
        let is_stacked = self.wants_stacking(area.columns) && height > min_rows;

        let mut boards = Vec::new();
        for (index, board) in (0..).zip(self.aligned_boards()) {
            let share = if is_stacked {
                let gap = u16::from(
                    height > board.needed_rows(area.columns).for_all_parts + self.board_title_rows(),
                );
                Area { row: area.row + index * height, rows: height - gap, ..area }
            } else {
                let gap = u16::from(self.has_twin());
                Area {
                    column: area.column + index * (width + gap),
                    columns: width.saturating_sub(gap),
                    ..area
                }
            };
            boards.push(board.layout(without_top_rows(share, self.board_title_rows())));
        }
        boards
    }

    fn wants_stacking(&self, columns: u16) -> bool {
        self.has_twin() && self.boards.iter().any(|board| board.cuts_state_at_width(columns / 2))
    }

    fn aligned_boards(&self) -> Vec<BoardSizes<'_>> {
        let mut boards = self.boards.clone();
        if let [left, right] = &mut boards[..] {
            left.grow_to_match(right);
            right.grow_to_match(left);
        }
        boards
    }

    fn has_twin(&self) -> bool {
        self.boards.len() > 1
    }

    /// Boards have a title only if there are two to tell apart.
    fn board_title_rows(&self) -> u16 {
        u16::from(self.has_twin())
    }

    fn min_board_rows(&self) -> u16 {
        self.boards.iter().map(BoardSizes::min_rows).max().unwrap_or(0)
    }
}

fn without_top_rows(area: Area, count: u16) -> Area {
    Area { row: area.row + count, rows: area.rows.saturating_sub(count), ..area }
}
