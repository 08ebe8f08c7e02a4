//! Lays out the text of a page in rows: questions, explanations and choices.
//!
//! A page is a list of [`SheetItem`]s, and [`lay_out`] wraps them into [`SheetRow`]s. The TUI draws these rows and the
//! checker counts them, so both agree on what fits. If space is short, empty rows are dropped first, then gray text,
//! then options that are neither chosen nor correct.
//!
//! ```text
//! Who wins the election?        an item with the role `Important`
//!  1  n1                        two options, with the role `OpenOption` and the keys 1 and 2
//!  2  nobody
//! ```

use super::markup::{Block, Style, paragraph};
use crate::util::text_layout::width;
use strum::VariantArray;

pub(crate) mod pages;
mod table;
mod timeline;
mod wrap;

/// The role of an item, which determines how it is drawn.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum TextRole {
    /// A question or a heading.
    Important,
    /// Ordinary prose.
    Explanation,
    /// A reminder or a side remark, which is drawn in gray.
    EarlierText,
    /// The result of a task.
    Conclusion,
    /// An option of an open question.
    OpenOption {
        /// Whether it is selected.
        is_selected: bool,
    },
    /// The learner's answer.
    Answer {
        /// Whether it is correct.
        is_correct: bool,
    },
    /// The right answer, if the learner gave another one.
    CorrectOption,
    /// Any other option, after the learner has answered.
    OtherOption,
    /// A condition to reach.
    Condition {
        /// Whether it holds.
        is_met: bool,
    },
    /// A hint that the learner has asked for.
    Hint,
    /// A deliverable message.
    Message {
        /// Whether it is selected.
        is_selected: bool,
    },
    /// In a lost exercise, a condition that held at the start and no longer does.
    ConditionNoLongerMet,
    /// In a list of rules, the one that the lesson has added.
    NewRule,
}

impl TextRole {
    /// Whether the item is an option, which is drawn on a background of its own after its key.
    pub fn is_option(self) -> bool {
        matches!(
            self,
            TextRole::OpenOption { .. }
                | TextRole::Answer { .. }
                | TextRole::CorrectOption
                | TextRole::OtherOption
        )
    }
}

/// What a click on an item does.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Click {
    /// Nothing.
    None,
    /// Chooses an option.
    ChooseOption {
        /// The index of the option.
        index: usize,
    },
    /// Chooses a message.
    ChooseMessage {
        /// The id of the message.
        id: u64,
    },
    /// Opens the next lesson.
    NextLesson,
    /// Leaves the lesson.
    LeaveLesson,
    /// Opens the exam question.
    OpenExam,
    /// Opens the lesson that the item names.
    OpenNamedLesson,
}

/// One item of a page, before wrapping.
#[derive(Clone, Debug, PartialEq)]
pub struct SheetItem {
    /// How it is drawn and spaced.
    pub role: TextRole,
    /// The key that chooses it, or a mark; empty for none.
    pub key: String,
    /// Its paragraphs, list items and table rows.
    pub blocks: Vec<Block>,
    /// What a click on it does.
    pub click: Click,
}

impl SheetItem {
    /// An item without a key or a click action.
    pub fn new(role: TextRole, blocks: Vec<Block>) -> SheetItem {
        SheetItem { role, key: String::new(), blocks, click: Click::None }
    }

    /// An item of unstyled text.
    pub fn plain(role: TextRole, words: impl Into<String>) -> SheetItem {
        SheetItem::new(role, paragraph(words))
    }

    /// An item of unstyled text that begins with the mark of its role.
    pub(crate) fn with_role_marker(role: TextRole, words: impl Into<String>) -> SheetItem {
        SheetItem::plain(role, words).with_key("-", Click::None)
    }

    /// Sets the item's key and click action.
    pub fn with_key(self, key: impl Into<String>, click: Click) -> SheetItem {
        SheetItem { key: key.into(), click, ..self }
    }
}

/// One screen row of a page.
#[derive(Clone, Debug, PartialEq)]
pub struct SheetRow {
    /// The role of its item.
    pub role: TextRole,
    /// The item's key or marker on its first row; otherwise empty.
    pub key_or_marker: String,
    /// The indentation of the text, in columns.
    pub indent: usize,
    /// The styled text.
    pub spans: Vec<(String, Style)>,
    /// What a click on it does.
    pub click: Click,
}

impl SheetRow {
    fn empty(role: TextRole, indent: usize, click: Click) -> SheetRow {
        SheetRow { role, key_or_marker: String::new(), indent, spans: Vec::new(), click }
    }
}

/// How much is omitted to save space, from nothing to the most.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, VariantArray)]
pub enum Compactness {
    /// A margin around everything.
    #[default]
    Roomy,
    /// Empty rows between paragraphs of different kinds.
    FewEmptyRows,
    /// No empty rows.
    NoEmptyRows,
    /// Also no gray text.
    NoDimText,
    /// Also no answers that are neither the learner's nor right.
    NoOtherOptions,
}

impl Compactness {
    fn has_empty_rows(self) -> bool {
        self < Compactness::NoEmptyRows
    }
}

/// The columns that an option or a message has to the left of its text, in addition to its key.
const KEY_PADDING: usize = 3;
const CONCLUSION_INSET: usize = 3;
/// The columns of a one-character marker and the space after it.
const MARKER_INSET: usize = 2;

/// Wraps a page into rows of this width.
pub fn lay_out(items: &[SheetItem], columns: usize, compactness: Compactness) -> Vec<SheetRow> {
    let visible: Vec<&SheetItem> = items.iter().filter(|item| is_visible(item, compactness)).collect();
    wrap_items(&visible, columns, compactness)
}

fn is_visible(item: &SheetItem, compactness: Compactness) -> bool {
    match item.role {
        TextRole::EarlierText => compactness < Compactness::NoDimText,
        TextRole::OtherOption => compactness < Compactness::NoOtherOptions,
        _ => !item.blocks.is_empty(),
    }
}

/// The rows of these items, with empty rows between them as far as the compactness allows.
fn wrap_items(items: &[&SheetItem], columns: usize, compactness: Compactness) -> Vec<SheetRow> {
    let options = items.iter().filter(|item| item.role.is_option());
    let option_key_width = options.map(|option| width(&option.key)).max().unwrap_or(0);

    let mut rows = Vec::new();
    for (index, item) in items.iter().enumerate() {
        if index > 0 && has_gap_between(items[index - 1].role, item.role, compactness) {
            rows.push(SheetRow::empty(item.role, 0, Click::None));
        }

        let inset = inset_of(item, option_key_width);
        let right_padding = usize::from(item.role.is_option());
        let text_columns = columns.saturating_sub(right_padding).saturating_sub(inset);
        push_item(&mut rows, item, text_columns, inset, compactness);
    }
    rows
}

/// Whether an empty row separates two items.
fn has_gap_between(previous: TextRole, next: TextRole, compactness: Compactness) -> bool {
    let are_options = previous.is_option() && next.is_option();
    let are_same_kind = are_options || std::mem::discriminant(&previous) == std::mem::discriminant(&next);
    match compactness {
        Compactness::Roomy => {
            !are_same_kind || next.is_option() || matches!(next, TextRole::Important | TextRole::Explanation)
        }
        Compactness::FewEmptyRows => !are_same_kind,
        Compactness::NoEmptyRows | Compactness::NoDimText | Compactness::NoOtherOptions => false,
    }
}

/// The columns to the left of an item's text, which hold its key or its marker. All options are aligned.
fn inset_of(item: &SheetItem, option_key_width: usize) -> usize {
    match item.role {
        TextRole::OpenOption { .. }
        | TextRole::Answer { .. }
        | TextRole::CorrectOption
        | TextRole::OtherOption => option_key_width + KEY_PADDING,
        TextRole::Message { .. } => width(&item.key) + KEY_PADDING,
        TextRole::Conclusion => CONCLUSION_INSET,
        TextRole::Condition { .. } | TextRole::ConditionNoLongerMet | TextRole::NewRule | TextRole::Hint => {
            MARKER_INSET
        }
        TextRole::Important | TextRole::Explanation | TextRole::EarlierText => 0,
    }
}

/// Adds the rows of one item. A table that is too wide for the page becomes a list.
fn push_item(
    rows: &mut Vec<SheetRow>,
    item: &SheetItem,
    text_columns: usize,
    indent: usize,
    compactness: Compactness,
) {
    let blocks = timeline::stretched(&item.blocks, text_columns);
    let Some(column_widths) = table::column_widths(&blocks, text_columns) else {
        let as_list = SheetItem { blocks: table::as_list(&blocks), ..item.clone() };
        push_item(rows, &as_list, text_columns, indent, compactness);
        return;
    };

    let SheetItem { role, click, .. } = *item;
    let mut key = item.key.clone();
    for (index, block) in blocks.iter().enumerate() {
        if index > 0 && compactness.has_empty_rows() && begins_paragraph(block, &blocks[index - 1]) {
            rows.push(SheetRow::empty(role, indent, click));
        }

        let lines = if block.is_table_row() {
            table::wrap_row(block, &column_widths)
        } else {
            wrap::wrap_paragraph(block, text_columns)
        };
        for spans in lines {
            // Only the first row has the key.
            rows.push(SheetRow { role, key_or_marker: std::mem::take(&mut key), indent, spans, click });
        }
    }
}

/// Whether a block is set off from the previous one. List items and the rows of a table follow without a gap.
fn begins_paragraph(block: &Block, previous: &Block) -> bool {
    let continues_table = block.is_table_row() && previous.is_table_row();
    block.bullet.is_none() && !continues_table
}
