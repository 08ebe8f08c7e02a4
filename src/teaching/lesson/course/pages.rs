//! The pages of the course that are not lessons: the choice between Raft and Paxos, and the closing page.

use crate::i18n::MessageCatalog;
use crate::teaching::lesson::markup::Block;
use crate::teaching::lesson::sheet::{SheetItem, TextRole};

/// The text above the choice between the parts.
pub(crate) fn part_choice_page(catalog: &MessageCatalog) -> Vec<SheetItem> {
    vec![
        SheetItem::plain(TextRole::Important, catalog.get("course.choose")),
        SheetItem::plain(TextRole::Explanation, catalog.get("course.about-choice")),
    ]
}

/// The text of the closing page: the sentence with the score, and the safety arguments of Raft and Paxos side by side.
pub(crate) fn closing_page(completion: String, catalog: &MessageCatalog) -> Vec<SheetItem> {
    // The catalog has one line for each row of the table, with `|` between its cells.
    let mut table = Vec::new();
    for (index, row) in catalog.get("course.comparison").lines().enumerate() {
        let is_heading = index == 0;
        table.push(Block::table_row(row.split('|').map(str::trim), is_heading));
    }

    vec![
        SheetItem::plain(TextRole::Important, completion),
        SheetItem::plain(TextRole::Explanation, catalog.get("course.closing")),
        SheetItem::new(TextRole::Explanation, table),
    ]
}
