//! Moving in a list: the keys that do it, and where they lead. Every list, menu and question uses these, and so do the
//! pages of the help. The messages in flight are a list too, in the order of their rows.

use crate::diagram::contents::{ShownMessage, grouping};
use crate::tui::action::{Binding, UiCommand, bind};
use crate::tui::terminal::KeyCode;

/// The number of items that `pgup` and `pgdn` skip.
const PAGE_ITEMS: isize = 8;

/// What a key does in a list in which `j` and `k` are free.
pub(crate) fn binding(code: KeyCode) -> Option<Binding> {
    bind("keys.choose", UiCommand::MoveSelection { by: selection_delta(code)? })
}

/// What a key does with Ctrl in a list whose letters are typed into a filter.
pub(crate) fn binding_with_control(code: KeyCode) -> Option<Binding> {
    match code {
        KeyCode::Char('p') => binding(KeyCode::Up),
        KeyCode::Char('n') => binding(KeyCode::Down),
        _ => None,
    }
}

/// How far a key moves the selection down.
pub(crate) fn selection_delta(code: KeyCode) -> Option<isize> {
    match code {
        KeyCode::Up | KeyCode::Char('k') => Some(-1),
        KeyCode::Down | KeyCode::Char('j') => Some(1),
        _ => page_jump_delta(code),
    }
}

/// Like [`selection_delta`], but only for the keys that skip items.
pub(crate) fn page_jump_delta(code: KeyCode) -> Option<isize> {
    match code {
        KeyCode::Home => Some(-isize::MAX),
        KeyCode::End => Some(isize::MAX),
        KeyCode::PageUp => Some(-PAGE_ITEMS),
        KeyCode::PageDown => Some(PAGE_ITEMS),
        _ => None,
    }
}

/// Moves an index within a list of `count` items, and stops at its ends.
pub(crate) fn step_clamped(index: usize, by: isize, count: usize) -> usize {
    let last = count.saturating_sub(1);
    index.min(last).saturating_add_signed(by).min(last)
}

/// Like [`step_clamped`], but a single step wraps around.
pub(crate) fn step_wrapping(index: usize, by: isize, count: usize) -> usize {
    let last = count.saturating_sub(1);
    match by {
        -1 if index == 0 => last,
        1 if index >= last => 0,
        _ => step_clamped(index, by, count),
    }
}

/// The first selection in a list that has none. The move starts above the first item.
pub(crate) fn first_selection(by: isize, count: usize) -> usize {
    step_clamped(0, by.saturating_sub(1), count)
}

/// Orders pending events as they are drawn: messages that can share a row follow the first of them. Among those, the
/// minor ones stay together, because they share a row even where the others have one each.
pub(crate) fn sorted_as_drawn<'a, T>(
    events: Vec<T>,
    message_of: impl Fn(&T) -> Option<&'a ShownMessage>,
    is_minor: impl Fn(&ShownMessage) -> bool,
) -> Vec<T> {
    let messages: Vec<Option<&ShownMessage>> = events.iter().map(message_of).collect();
    let fates: Vec<_> = messages.iter().flatten().map(|message| (*message, message.can_arrive)).collect();
    let mut likenesses = grouping::of_messages(&fates).into_iter();

    // A row is where its first event is.
    let mut first_positions = vec![None; fates.len()];
    let mut first_minor_positions = vec![None; fates.len()];
    let mut placed = Vec::with_capacity(events.len());
    for (position, event) in events.into_iter().enumerate() {
        let row =
            messages[position].and_then(|_| likenesses.next()).map(|grouping_key| grouping_key.row_class);
        let minor_row = row.filter(|_| messages[position].is_some_and(&is_minor));

        let place = row.map_or(position, |row| *first_positions[row].get_or_insert(position));
        let place_within =
            minor_row.map_or(position, |row| *first_minor_positions[row].get_or_insert(position));
        placed.push(((place, place_within), event));
    }

    placed.sort_by_key(|(place, _)| *place);
    placed.into_iter().map(|(_, event)| event).collect()
}
