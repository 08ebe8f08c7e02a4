//! Divides the screen between the diagram and the text of a task.

use super::{LONGEST, PageLayout, ROOMY, SIDE_BY_SIDE_COLUMNS, TaskLayout};
use crate::diagram::areas::Area;
use crate::diagram::board::layout::{BoardLayout, BoardSizes};
use crate::diagram::placement::Form;
use crate::i18n::text_layout::wrap;
use crate::lesson::article::Excerpt;
use crate::lesson::runner::{Page, Runner};
use crate::lesson::sheet::{Compactness, SheetItem, Tone, lay_out};

const PANEL_COLUMNS: (u16, u16) = (40, 56); // minimum and maximum width of that text
const SHORT_TEXT_ROWS: usize = 4; // a text of up to this many rows goes below the diagram, like a caption
const TALL_DIAGRAM_ROWS: u16 = 10; // a diagram of this height has priority over empty rows in the text

pub(super) struct LayoutInput<'a> {
    pub columns: u16,
    pub rows: u16,
    pub pages: Vec<Vec<SheetItem>>,
    pub captions: Vec<String>,
    pub boards: Vec<BoardSizes<'a>>,
    /// The rows that the text must leave for the nodes.
    pub min_rows: usize,
    pub code: Option<&'static Excerpt>,
}

impl LayoutInput<'_> {
    /// The area between the title and the footer.
    fn inner(&self) -> Area {
        let taken = 2 + u16::from(self.rows >= ROOMY);
        Area { column: 0, row: 1, columns: self.columns, rows: self.rows.saturating_sub(taken) }
    }

    fn longest(&self, columns: u16, compactness: Compactness) -> usize {
        self.pages.iter().map(|page| lay_out(page, columns.into(), compactness, 0).len()).max().unwrap_or(0)
    }

    fn animation(&self, columns: u16) -> usize {
        let captions = self.captions.iter().filter(|caption| !caption.is_empty());
        captions.map(|caption| wrap(caption, columns.into()).len()).max().unwrap_or(0)
    }

    /// Places the tutorial excerpt and, below it, the boards in an area. Two boards each have a title. They are side by
    /// side, unless that would cut them and there is room for one above the other.
    pub fn boards(&self, area: Area, runner: &Runner) -> (Area, Vec<BoardLayout>) {
        let min_rows = self.boards.iter().map(BoardSizes::min_rows).max().unwrap_or(0);
        let (count, titles) = (self.boards.len() as u16, u16::from(self.boards.len() > 1));
        let code = self.code.map_or(0, |code| code.rows(runner.language, area.columns).len() as u16);
        let code = code.min(area.rows.saturating_sub(min_rows + 1 + titles));
        let below = if code > 0 { code + 1 } else { 0 };
        let rest = Area { row: area.row + below, rows: area.rows.saturating_sub(below), ..area };
        let (half_width, half_height) = (rest.columns / count, rest.rows / count);
        let is_cut = |board: &BoardSizes<'_>| board.is_cut_at(half_width);
        let is_stacked = count > 1 && self.boards.iter().any(is_cut) && half_height > min_rows;
        let board = |(index, sizes): (u16, &BoardSizes<'_>)| {
            let part = if is_stacked {
                let gap = u16::from(half_height > min_rows + 2);
                Area { row: rest.row + index * half_height, rows: half_height - gap, ..rest }
            } else {
                Area {
                    column: rest.column + index * half_width,
                    columns: half_width.saturating_sub(titles),
                    ..rest
                }
            };
            sizes.layout(Area { row: part.row + titles, rows: part.rows.saturating_sub(titles), ..part })
        };
        (Area { rows: code, ..area }, (0..).zip(&self.boards).map(board).collect())
    }

    /// The layout with the text to the right of the diagram and the caption below the diagram, or `None` if all text should
    /// go below.
    pub fn side_by_side(&self, runner: &Runner) -> Option<TaskLayout> {
        let mut tones = self.pages.iter().flatten().map(|item| item.tone);
        let is_plain_text =
            tones.all(|tone| !tone.is_block() && !matches!(tone, Tone::Aim(_) | Tone::Message(_)));
        let columns = self.columns.saturating_sub(2).min(LONGEST);
        let has_table =
            self.pages.iter().flatten().flat_map(|item| &item.blocks).any(|block| !block.cells().is_empty());
        let is_short = is_plain_text && self.longest(columns, Compactness::Some) <= SHORT_TEXT_ROWS;
        let inner = self.inner();
        if self.columns < SIDE_BY_SIDE_COLUMNS
            || inner.rows < 2
            || self.boards.len() > 1
            || is_short
            || has_table
        {
            return None;
        }
        let panel = (self.columns * 2 / 5).clamp(PANEL_COLUMNS.0, PANEL_COLUMNS.1);
        let (column, left) = (self.columns - panel, self.columns - panel - 3);
        let columns = left.min(LONGEST);
        let caption_rows = self.animation(columns) as u16;
        let gap = u16::from(caption_rows > 0);
        let inner = Area { row: inner.row + 1, rows: inner.rows - 1, ..inner };
        let rows = inner.rows.saturating_sub(caption_rows + 2 * gap);
        let area = Area { column: 1, columns: left, rows, ..inner };
        let (code, boards) = self.boards(area, runner);
        let stages = boards.iter().map(|board| board.placement.clone()).collect();
        let compactness = Compactness::ALL
            .into_iter()
            .find(|compactness| self.longest(panel - 2, *compactness) <= inner.rows.into())?;
        let words = Area { column, columns: panel - 2, ..inner };
        let caption = Area {
            column: area.column + (left - columns) / 2,
            row: area.row + area.rows + gap,
            columns,
            rows: caption_rows,
        };
        let page = PageLayout { stages, area, code, words, film: caption, air: compactness, surplus: 0 };
        let is_wide_enough = !self.boards[0].has_table() || self.boards[0].table_width() <= left;
        Some(TaskLayout { page, boards }).filter(|layout| is_wide_enough && layout.has_form(Form::Ring))
    }

    /// The layout without a diagram, with the text in the middle of the screen.
    pub fn text_only(&self) -> TaskLayout {
        let (inner, columns) = (self.inner(), self.columns.saturating_sub(2).min(LONGEST));
        let fits = |air: &Compactness| self.longest(columns, *air) < inner.rows.into();
        let air = Compactness::ALL.into_iter().find(fits).unwrap_or(Compactness::Bare);
        let needed = self.longest(columns, air);
        let rows = needed.min(inner.rows.into()) as u16;
        let row = inner.row + (inner.rows - rows).div_ceil(2);
        let words = Area { column: (self.columns - columns) / 2, row, columns, rows };
        let (none, surplus) = (Area::default(), needed - usize::from(rows));
        let page =
            PageLayout { stages: Vec::new(), area: none, code: none, words, film: words, air, surplus };
        TaskLayout { page, boards: Vec::new() }
    }

    pub fn below(&self, runner: &Runner) -> TaskLayout {
        let has_table = self.boards[0].has_table();
        let (inner, columns) = (self.inner(), self.columns.saturating_sub(2).min(LONGEST));
        let arrange = |compactness: Compactness| {
            let needed = self.longest(columns, compactness).max(self.animation(columns));
            // Always leave a row for the leader.
            let words = (needed as u16).min(inner.rows.saturating_sub(1));
            let free = inner.rows.saturating_sub(words);
            let margin = u16::from(free > 14 && (!has_table || free > 22));
            let (gap, top) = (u16::from(free > 2) + u16::from(free > 16) * margin, margin);
            let area = Area { row: inner.row + top, rows: free.saturating_sub(gap + top), ..inner };
            let (code, boards) = self.boards(area, runner);
            let stages = boards.iter().map(|board| board.placement.clone()).collect();
            let left = (self.columns - columns) / 2;
            let words = Area { column: left, row: inner.row + free, columns, rows: words };
            let surplus = (needed + self.min_rows).saturating_sub(inner.rows.into());
            let page = PageLayout { stages, area, code, words, film: words, air: compactness, surplus };
            TaskLayout { page, boards }
        };
        let mut all: Vec<TaskLayout> = Compactness::ALL.into_iter().map(arrange).collect();
        // Show as much of the excerpt as possible while each node still has a row.
        let compares =
            |layout: &&TaskLayout| layout.boards.iter().all(|board| board.placement.form != Form::Chips);
        let max =
            all.iter().filter(compares).map(|layout| layout.page.code.rows).max().filter(|rows| *rows > 0);
        if let Some(max) = max {
            all.retain(|layout| layout.page.code.rows == max && compares(&layout));
        }
        // At the end the text has priority.
        let is_end = runner.is_over() && runner.page == Page::End;
        let first = all.iter().position(|layout| is_end && layout.page.surplus == 0);
        let best = first.or_else(|| if has_table { best_for_table(&all) } else { best_for_cards(&all) });
        all.swap_remove(best.unwrap_or(all.len() - 1))
    }
}

/// The index of the roomiest layout with a tall ring, or else of the best one that leaves out no text.
fn best_for_cards(all: &[TaskLayout]) -> Option<usize> {
    let find =
        |form, rows| all.iter().position(|layout| layout.page.area.rows >= rows && layout.has_form(form));
    let is_complete = |layout: &TaskLayout| {
        let is_tall = layout.page.area.rows >= TALL_DIAGRAM_ROWS && layout.page.air <= Compactness::None;
        is_tall && layout.has_form(Form::Ring) && layout.boards.iter().all(|board| board.is_complete)
    };
    let tight = Some(2).filter(|index| all.get(*index).is_some_and(|layout| layout.has_form(Form::Ring)));
    let best = all.iter().position(is_complete).or(find(Form::Ring, TALL_DIAGRAM_ROWS));
    best.or(tight).or(find(Form::Ring, 0)).or(find(Form::Rows, 0))
}

/// The index of the roomiest layout that shows the most of the boards. Text is left out only for a table's rows.
fn best_for_table(all: &[TaskLayout]) -> Option<usize> {
    let rank = |layout: &TaskLayout| {
        let each = |is: &dyn Fn(&BoardLayout) -> bool| layout.boards.iter().all(is);
        let has_all_text = layout.page.air <= Compactness::None;
        let parts = [
            each(&|board| board.has_headings),
            each(&|board| board.area.columns == layout.page.area.columns),
            each(&|board| board.states.rows > 0),
            each(&|board| board.tracker.rows > 0),
            each(&|board| board.is_complete),
            layout.has_form(Form::Ring),
        ];
        (each(&|board| board.table.rows > 0), has_all_text, parts.map(|part| part && has_all_text))
    };
    let best = all.iter().map(rank).max().filter(|(has_table, ..)| *has_table)?;
    all.iter().position(|layout| rank(layout) == best)
}
