//! Divides the screen between the picture and the text below it, once for a whole lesson.
//!
//! The largest picture of the lesson decides where the text begins. The length of the text does not matter, because it
//! can [continue on another page](crate::teaching::lesson::sheet::pages).

use crate::diagram::areas::Area;
use crate::diagram::board::layout::NeededRows;

/// The maximum width of text. Longer lines are hard to read.
pub(super) const MAX_TEXT_COLUMNS: u16 = 72;
/// The minimum screen height that gets an empty row above the footer.
pub(super) const MIN_ROWS_FOR_FOOTER_GAP: u16 = 16;
/// The empty columns between the edge of the screen and the text.
const SCREEN_MARGIN: u16 = 1;

/// The rows that the text keeps before the screen gets a margin at the top.
const AMPLE_TEXT_ROWS: u16 = 12;
/// The rows that it keeps before the picture gets more than its essential parts.
const USUAL_TEXT_ROWS: u16 = 7;
/// The rows that it keeps throughout a lesson with large pictures.
const TIGHT_TEXT_ROWS: u16 = 6;
/// The rows that it keeps in a task whose picture is larger still.
const MIN_TEXT_ROWS: u16 = 4;
/// The rows that an exercise keeps besides the state of its nodes: for clients, cards and two messages.
const MIN_NETWORK_ROWS: u16 = 4;
/// The rows that the longest trail has beyond a usual one, and the room for a picture from which they are kept free.
const LONG_TRAIL_ROWS: u16 = 3;
const TALL_PICTURE_ROWS: u16 = 20;

/// The height of a page's text.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) struct TextRows {
    pub total: usize,
    /// The most rows that must be seen together, such as a question with its options.
    pub largest_unbreakable_block: usize,
    /// In an exercise, the rows of its whole text. For these, a long list of messages scrolls.
    pub exercise_instructions: usize,
    /// Whether the picture gives up all but its messages to keep the whole text on one page.
    pub prefers_one_page: bool,
}

/// The division of the screen for all tasks of a lesson.
#[derive(Clone, Copy, Debug)]
pub(crate) struct ScreenDivision {
    /// The area of the picture and the text together.
    pub(super) body: Area,
    /// The rows above the text.
    picture_rows: u16,
}

impl ScreenDivision {
    /// The division for pictures with these needs. The clients of a story keep a distance from the title.
    pub(super) fn new(size: (u16, u16), needs: NeededRows, has_lesson_story: bool) -> ScreenDivision {
        let body = body(size);
        // An empty row sets the text apart.
        let (essential, whole) = (needs.for_all_parts + 1, needs.for_everything + 1);
        let usual_room = rows_above(body, USUAL_TEXT_ROWS);
        let long_trail = if usual_room >= TALL_PICTURE_ROWS { LONG_TRAIL_ROWS } else { 0 };
        let picture_rows =
            (whole + long_trail).min(usual_room).max(essential.min(rows_above(body, TIGHT_TEXT_ROWS)));

        let spare_rows = body.rows.saturating_sub(picture_rows + AMPLE_TEXT_ROWS);
        let room_with_margin = if has_lesson_story { rows_above(body, TIGHT_TEXT_ROWS) } else { usual_room };
        let margin = (spare_rows / 2).max(u16::from(picture_rows < room_with_margin));
        ScreenDivision {
            body: Area { row: body.row + margin, rows: body.rows - margin, ..body },
            picture_rows,
        }
    }

    /// The rows above the text of one page. They differ from the lesson's only if the picture would lose a part, or if
    /// a text would be divided that must be seen together. For that, the picture shrinks to no less than `least_rows`.
    pub(super) fn picture_rows(&self, needs: NeededRows, text: TextRows, least_rows: u16) -> u16 {
        let preferred = self.picture_rows.max(self.rows_for_parts(needs, text));
        let ceiling = self.rows_left_by(self.undivided_text_rows(needs, text));

        // A long list of messages scrolls rather than displace the instructions of an exercise.
        let playable = needs.for_state + MIN_NETWORK_ROWS;
        let beside_instructions = self.rows_left_by(text.exercise_instructions).max(playable);
        let floor = least_rows.min(beside_instructions);

        preferred.min(ceiling.max(floor))
    }

    /// The rows that a picture claims for its parts. Only the messages are worth another page of text.
    fn rows_for_parts(&self, needs: NeededRows, text: TextRows) -> u16 {
        let with_gap = needs.for_all_parts + 1;
        let beside_whole_text = with_gap.min(self.rows_left_by(text.total));
        let largest_picture = rows_above(self.body, MIN_TEXT_ROWS);
        beside_whole_text.max(needs.for_one_message).min(largest_picture)
    }

    /// The rows of a text that stay on one page.
    fn undivided_text_rows(&self, needs: NeededRows, text: TextRows) -> usize {
        let has_one_page = text.prefers_one_page && self.rows_left_by(text.total) >= needs.for_one_message;
        if has_one_page {
            text.total.max(text.largest_unbreakable_block)
        } else {
            text.largest_unbreakable_block
        }
    }

    fn rows_left_by(&self, text_rows: usize) -> u16 {
        self.body.rows.saturating_sub(u16::try_from(text_rows).unwrap_or(u16::MAX))
    }

    /// The area of the text below a picture of this height.
    pub(super) fn text_area(&self, picture_rows: u16) -> Area {
        let columns = text_columns(self.body.columns);
        Area {
            column: (self.body.columns - columns) / 2,
            row: self.body.row + picture_rows,
            columns,
            rows: self.body.rows - picture_rows,
        }
    }
}

/// The area between the title and the footer, which have one row each.
pub(super) fn body((columns, rows): (u16, u16)) -> Area {
    let footer_gap = u16::from(rows >= MIN_ROWS_FOR_FOOTER_GAP);
    Area { column: 0, row: 1, columns, rows: rows.saturating_sub(2 + footer_gap) }
}

/// The width of the text on a screen of this width.
pub(crate) fn text_columns(screen_columns: u16) -> u16 {
    screen_columns.saturating_sub(2 * SCREEN_MARGIN).min(MAX_TEXT_COLUMNS)
}

/// The rows above a text of this height, which gets at most half of a small screen.
fn rows_above(body: Area, text_rows: u16) -> u16 {
    body.rows - text_rows.min(body.rows / 2)
}
