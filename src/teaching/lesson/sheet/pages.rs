//! Breaks the text of a lesson into pages that fit below its picture.
//!
//! A page ends between two *passages*. A passage is a paragraph, a list item, a table with the paragraph before it,
//! or a question with its options.
//! Only one that is longer than a page is itself divided.

use super::{Click, Compactness, SheetItem, SheetRow, TextRole, wrap_items};

type Passage = Vec<SheetRow>;

/// The rows of each page. There is at least one page.
pub(crate) fn paginate(items: &[SheetItem], columns: usize, room: usize) -> Vec<Vec<SheetRow>> {
    let room = room.max(1);
    let mut passages = passages(items, columns);
    // Options that are neither chosen nor correct are not worth another page.
    if height(&passages) > room {
        for passage in &mut passages {
            passage.retain(|row| row.role != TextRole::OtherOption);
        }
    }

    let mut pages: Vec<Vec<Passage>> = Vec::new();
    for part in passages.iter().flat_map(|passage| passage.chunks(room)) {
        match pages.last_mut() {
            Some(page) if height(page) + part.len() <= room => page.push(part.to_vec()),
            _ => pages.push(vec![part.to_vec()]),
        }
    }
    if pages.is_empty() {
        return vec![Vec::new()];
    }
    pages.iter().map(|page| spaced(page, room)).collect()
}

/// The rows of the whole text, without empty ones.
pub(crate) fn total_rows(items: &[SheetItem], columns: usize) -> usize {
    height(&passages(items, columns))
}

/// The rows of the largest table or open question, which are of no use in pieces.
pub(crate) fn largest_unbreakable_block(items: &[SheetItem], columns: usize) -> usize {
    let is_unbroken = |item: &SheetItem| matches!(item.click, Click::ChooseOption { .. }) || is_table(item);
    let groups = groups(items).into_iter().filter(|group| group.iter().any(is_unbroken));
    groups.map(|group| rows_of(&group, columns).len()).max().unwrap_or(0)
}

fn is_table(item: &SheetItem) -> bool {
    item.blocks.iter().any(|block| block.is_table_row())
}

fn height(passages: &[Passage]) -> usize {
    passages.iter().map(Vec::len).sum()
}

/// The rows of a page, with an empty one between its passages if there is room for all of those.
fn spaced(passages: &[Passage], room: usize) -> Vec<SheetRow> {
    let with_gaps = passages.join(&SheetRow::empty(TextRole::Explanation, 0, Click::None));
    if with_gaps.len() <= room { with_gaps } else { passages.concat() }
}

fn passages(items: &[SheetItem], columns: usize) -> Vec<Passage> {
    groups(items).iter().map(|group| rows_of(group, columns)).collect()
}

/// The items of each passage.
fn groups(items: &[SheetItem]) -> Vec<Vec<SheetItem>> {
    let mut parts = Vec::new();
    for item in items {
        // An item with a key or a mark is not divided.
        let paragraphs = item.blocks.chunk_by(|_, next| !item.key.is_empty() || next.is_table_row());
        parts.extend(
            paragraphs
                .map(|blocks| SheetItem::new(item.role, blocks.to_vec()).with_key(&item.key, item.click)),
        );
    }
    parts.chunk_by(|item, next| belong_together(item.role, next.role)).map(<[SheetItem]>::to_vec).collect()
}

fn belong_together(role: TextRole, next: TextRole) -> bool {
    let is_aim = |role| {
        matches!(role, TextRole::Condition { .. } | TextRole::ConditionNoLongerMet | TextRole::NewRule)
    };
    let leads_to_option = next.is_option() && (role.is_option() || role == TextRole::Important);
    leads_to_option || (is_aim(next) && (is_aim(role) || role == TextRole::Important))
}

fn rows_of(group: &[SheetItem], columns: usize) -> Passage {
    // A conclusion begins at the same margin as all other prose, so it is wrapped like that.
    if let [conclusion] = group
        && conclusion.role == TextRole::Conclusion
    {
        let rows = rows_of(&[SheetItem { role: TextRole::Explanation, ..conclusion.clone() }], columns);
        return rows.into_iter().map(|row| SheetRow { role: TextRole::Conclusion, ..row }).collect();
    }
    // An empty row sets a table off from the paragraph before it.
    let compactness =
        if group.iter().all(is_table) { Compactness::FewEmptyRows } else { Compactness::NoEmptyRows };
    wrap_items(&Vec::from_iter(group), columns, compactness)
}
