//! The pages of a text that is too long for the rows below the picture.

use super::LessonScreen;
use crate::diagram::board::layout::Fit;
use crate::i18n::MessageCatalog;
use crate::teaching::lesson::runner::TextRows;

use crate::teaching::lesson::sheet::pages::{paginate, total_rows};
use crate::teaching::lesson::sheet::{SheetItem, SheetRow, TextRole};

/// The rows of the screen that an explanation leaves: those of the title, a notice and the keys.
const ROWS_AROUND_EXPLANATION: u16 = 3;

impl LessonScreen {
    /// The rows of each page of the text. There are none on a touch screen, which shows the text elsewhere.
    pub fn text_pages(&self) -> Vec<Vec<SheetRow>> {
        let Some(cached) = self.cached_layout.as_ref().filter(|cached| cached.layout.text_area.rows > 0)
        else {
            return Vec::new();
        };
        let (_, (_, screen_rows), language) = cached.key;
        let area = cached.layout.text_area;
        let columns = usize::from(area.columns);

        // An explanation on request may cover the picture. It has empty rows only if it need not.
        if let Some(why) = &self.why_explanation {
            let most = area.rows.max(screen_rows.saturating_sub(ROWS_AROUND_EXPLANATION));
            let room = total_rows(&why.items, columns).clamp(area.rows.into(), most.into());
            return paginate(&why.items, columns, room);
        }

        // On a very low screen, the last row of the text may have to name the selected message.
        let lacks_arrows = cached.boards.iter().any(|board| board.fit < Fit::OneMessageRow);
        let touches_footer = area.row + area.rows + 1 == screen_rows;
        let names_selection =
            lacks_arrows && touches_footer && self.awaits_action() && self.selected_message().is_some();
        let room = usize::from(area.rows) - usize::from(names_selection);

        let mut items = self.text_items(language.catalog());
        if self.is_under_way(&items) && total_rows(&items, columns) > room {
            shorten(&mut items, columns, room);
            // The space bar delivers messages now, so there is only one page, with the latest news.
            let rows = paginate(&items, columns, total_rows(&items, columns)).concat();
            // Without its beginning, the notice of a loss would read like advice to make the losing move.
            let notice_rows = rows.iter().rev().take_while(|row| row.role == TextRole::Conclusion).count();
            let first = rows.len().saturating_sub(room.max(notice_rows));
            return vec![rows.into_iter().skip(first).take(room).collect()];
        }
        paginate(&items, columns, area.rows.into())
    }

    /// The caption, the items, or both. A verdict waits until the animation has ended.
    pub(super) fn text_items(&self, catalog: &MessageCatalog) -> Vec<SheetItem> {
        let caption = self.runner.caption();
        if self.playback.is_none() && (caption.is_empty() || self.why_explanation.is_some()) {
            return self.items_below_diagram(catalog);
        }

        let mut items = vec![SheetItem::new(TextRole::Explanation, caption)];
        if self.playback.is_none() && self.runner.ends_with_answer_verdict() {
            items.extend(self.items_below_diagram(catalog));
        }
        items
    }

    /// Measures the text at this width.
    pub(super) fn text_rows(&self, columns: usize) -> TextRows {
        let caption = SheetItem::new(TextRole::Explanation, self.runner.caption());
        if self.runner.ends_with_answer_verdict() {
            return self.rows_with_verdict(caption, columns);
        }
        if !caption.blocks.is_empty() {
            return self.runner.text_rows(&[caption], columns);
        }

        let mut items = self.own_items();
        // A page leaves these options out if it is short of room.
        items.retain(|item| item.role != TextRole::OtherOption);
        let mut rows = self.runner.text_rows(&items, columns);

        let shortest = self.with_last_move(items, self.runner.language.catalog()).pop().unwrap_or_default();
        if self.runner.is_mission() || self.is_exercise() {
            rows.largest_unbreakable_block = total_rows(&shortest, columns);
            rows.prefers_one_page = true;
        }
        if self.is_exercise() {
            rows.exercise_instructions = rows.largest_unbreakable_block;
        }
        rows
    }

    /// The verdict must be seen with the caption. What follows may have another page, because the picture is the proof.
    fn rows_with_verdict(&self, caption: SheetItem, columns: usize) -> TextRows {
        let items = self.own_items();
        let table_rows = self.runner.text_rows(&items, columns).largest_unbreakable_block;

        let mut together = vec![caption];
        together.extend(items.into_iter().filter(|item| item.role.is_option()));
        let total = total_rows(&together, columns);
        TextRows { total, largest_unbreakable_block: total.max(table_rows), ..TextRows::default() }
    }

    /// Whether the learner has made a move in an exercise, or has asked for a hint.
    fn is_under_way(&self, items: &[SheetItem]) -> bool {
        self.has_acted() || (self.awaits_action() && items.iter().any(|item| item.role == TextRole::Hint))
    }

    /// Turns to the next page of the text. Returns false if there is none.
    pub(super) fn read_on(&mut self) -> bool {
        let has_more = self.text_page + 1 < self.text_pages().len();
        if has_more {
            self.text_page += 1;
            self.playback = None;
        }
        has_more
    }

    /// Turns to the first page that has a row with this role, if there is one.
    pub(super) fn turn_to(&mut self, role: TextRole) {
        let has_role = |page: &Vec<SheetRow>| page.iter().any(|row| row.role == role);
        self.text_page = self.text_pages().iter().position(has_role).unwrap_or(self.text_page);
    }
}

/// Makes room for the goals of an exercise, its hint and its result. The instructions go first, from their last
/// paragraph on, and then the explanation of the last move.
fn shorten(items: &mut [SheetItem], columns: usize, room: usize) {
    while total_rows(items, columns) > room {
        let is_prose = |item: &&mut SheetItem| {
            matches!(item.role, TextRole::Explanation | TextRole::Important) && !item.blocks.is_empty()
        };
        let Some(prose) = items.iter_mut().find(is_prose) else { return };
        prose.blocks.pop();
    }
}
