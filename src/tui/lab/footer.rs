//! The lab's footer and the rows of its help. The main keys keep their places, even while they are disabled.
//!
//! The table of [`keys`] offers more keys than fit. The main ones fill the row from the left, and `?` ends it. Keys that
//! come and go stand before `?` and cover the last main ones, so that they push no key aside. The exception is `r`
//! while a node is down, for which the other keys shorten their texts.

use super::Lab;
use super::keys::{self, DIGITS, FooterKey, Group, LabAction, Place};
use crate::i18n::MessageCatalog;
use crate::i18n::text_layout::width;
use crate::model::UiText;
use crate::tui::app::State;
use crate::tui::app::screen_keys::screen_binding;
use crate::tui::terminal::IN_BROWSER;
use crate::tui::widgets::paint::{HelpRow, Painter};
use ratatui::layout::Rect;

/// The blank columns at each end of the footer.
const MARGIN: usize = 1;
/// The width from which other keys make room for `esc`.
const WAY_OUT_WIDTH: usize = 120;

/// How much room the footer has for the words of a key.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Room {
    /// Every text has its short form.
    Tight,
    /// The same for some keys of a wider row, which then reserve no room for another text either.
    Squeezed,
    Narrow,
    /// There is room for more of the keys that come and go.
    Wide,
}

impl Room {
    fn for_width(columns: usize) -> Room {
        match columns {
            ..60 => Room::Tight,
            60..100 => Room::Narrow,
            _ => Room::Wide,
        }
    }
}

/// The blanks between two keys in a footer of this width.
fn usual_gap(columns: usize) -> usize {
    match columns {
        ..60 => 1,
        60..140 => 2,
        _ => 3,
    }
}

/// A key in the footer.
struct ShownKey {
    offer: FooterKey,
    label: String,
    text: String,
    /// The columns that it takes, including any that are reserved for another text.
    width: usize,
    /// Its distance from the left edge.
    column: usize,
}

impl ShownKey {
    fn new(offer: FooterKey, room: Room, state: &State, lab: &Lab) -> ShownKey {
        let (key, key_label) = offer.key;
        let is_short = matches!(room, Room::Tight | Room::Squeezed);
        let format = |word: UiText| state.catalog().format_as(&word, is_short);
        let text = match offer.row.action {
            // Where `esc` leads depends on the screens below the lab.
            LabAction::Close => {
                screen_binding(state, key).map(|(description, _)| format(description)).unwrap_or_default()
            }
            LabAction::Help if is_short => String::new(),
            _ => format(offer.word(lab)),
        };

        let label = label(state, lab, key_label);
        let reserved_word = offer.reserved_word(lab).filter(|_| room != Room::Squeezed);
        let reserved = reserved_word.map_or(0, |word| width(&format(word)));
        let width = width(&label) + usize::from(!text.is_empty()) + width(&text).max(reserved);
        ShownKey { offer, label, text, width, column: 0 }
    }
}

/// The label of a key. The digits end at the last node.
fn label(state: &State, lab: &Lab, label: &str) -> String {
    match label {
        DIGITS if lab.facts.nodes.len() == 1 => "1".into(),
        DIGITS => format!("1-{}", lab.facts.nodes.len()),
        "→" | "←" => state.theme.spell_arrows(label).to_string(),
        _ => state.theme.label(label).into_owned(),
    }
}

/// The keys that come and go, followed by `?`. Beyond the most urgent ones, they get at most a third of the row.
fn right_keys(offers: &[FooterKey], columns: usize, state: &State, lab: &Lab) -> Vec<ShownKey> {
    let room = Room::for_width(columns);
    let always_shown = if room == Room::Tight { 1 } else { 2 };

    let mut items = Vec::new();
    let mut used = 0;
    for offer in offers {
        let item = ShownKey::new(*offer, room, state, lab);
        let is_shown = match offer.place {
            Place::Last => true,
            Place::Spare => false,
            Place::Needed => room != Room::Tight,
            Place::Urgent(_) if items.len() < always_shown => true,
            _ => room == Room::Wide && used + item.width <= columns / 3,
        };
        if is_shown {
            used += item.width;
            items.push(item);
        }
    }
    items
}

/// The keys that fit into a row, each with its column.
fn placed_keys(columns: usize, state: &State, lab: &Lab) -> Vec<ShownKey> {
    let offers = keys::footer_keys(lab);
    let usual = arrange(&offers, Place::Hidden, columns, state, lab);

    let has_restart = |item: &ShownKey| item.offer.row.action == LabAction::Restart;
    let lacks_restart = !lab.facts.down().is_empty() && !usual.iter().any(has_restart);
    let has_needed_key = usual.iter().any(|item| item.offer.place == Place::Needed);
    if lacks_restart || has_needed_key { squeeze(usual, &offers, columns, state, lab) } else { usual }
}

/// Shortens texts from the right, as far as that brings back a basic key or, in a wide row, `esc`.
fn squeeze(
    usual: Vec<ShownKey>,
    offers: &[FooterKey],
    columns: usize,
    state: &State,
    lab: &Lab,
) -> Vec<ShownKey> {
    let is_basic = |offer: &FooterKey| offer.place <= Place::LAST_BASIC;
    let is_wanted = |offer: &FooterKey| is_basic(offer) || (is_close(offer) && columns >= WAY_OUT_WIDTH);
    let wanted = offers.iter().filter(|offer| is_wanted(offer)).count();
    let count = |items: &[ShownKey]| items.iter().filter(|item| is_wanted(&item.offer)).count();

    let mut best = usual;
    for offer in offers.iter().rev().filter(|offer| is_basic(offer) || offer.place >= Place::Needed) {
        if count(&best) == wanted {
            break;
        }
        let shortened = arrange(offers, offer.place, columns, state, lab);
        if count(&shortened) > count(&best) {
            best = shortened;
        }
    }
    best
}

fn is_close(offer: &FooterKey) -> bool {
    offer.row.action == LabAction::Close
}

/// Places as many keys as fit. From the place `short_from` on, they have their short texts.
fn arrange(
    offers: &[FooterKey],
    short_from: Place,
    columns: usize,
    state: &State,
    lab: &Lab,
) -> Vec<ShownKey> {
    let gap = usual_gap(columns);
    let room = Room::for_width(columns);
    let room_of = |offer: &FooterKey| if offer.place < short_from { room } else { Room::Squeezed };
    let (main, others) =
        offers.split_at(offers.partition_point(|offer| matches!(offer.place, Place::Main(_))));

    let mut right = right_keys(others, columns, state, lab);
    // At 80 columns, the main keys may need the last one too.
    let mut end = if room == Room::Wide { columns - MARGIN } else { columns };
    for item in right.iter_mut().rev() {
        if item.offer.place >= short_from {
            *item = ShownKey::new(item.offer, Room::Squeezed, state, lab);
        }
        item.column = end.saturating_sub(item.width);
        end = item.column.saturating_sub(gap);
    }

    // `esc` takes the room that more important keys leave, also if it has lost its place among those that come and go.
    let close =
        others.iter().find(|offer| is_close(offer) && !right.iter().any(|item| is_close(&item.offer)));
    let close = close.map(|offer| ShownKey::new(*offer, room, state, lab));
    let close_columns =
        close.as_ref().filter(|_| columns >= WAY_OUT_WIDTH).map_or(0, |item| gap + item.width);

    let mut items = Vec::new();
    // In ASCII, the arrow of the first key takes the margin.
    let mut column = if state.theme.glyphs.is_unicode { MARGIN } else { 0 };
    // In a tight row, the digits would push out the keys that act.
    for offer in main.iter().filter(|offer| room != Room::Tight || offer.row.label() != Some(DIGITS)) {
        let reserved = if offer.place >= Place::AFTER_WAY_OUT { close_columns } else { 0 };
        let mut forms =
            [room_of(offer), Room::Tight].into_iter().map(|room| ShownKey::new(*offer, room, state, lab));
        let Some(item) = forms.find(|item| column + item.width + reserved <= end) else { break };
        let item = ShownKey { column, ..item };
        column += item.width + gap;
        right.retain(|other| other.offer.key != offer.key);
        items.push(item);
    }

    if let Some(item) = close.filter(|item| column + item.width <= end) {
        items.push(ShownKey { column: end - item.width, ..item });
    }
    items.extend(right);
    items
}

/// Draws the keys that fit into the row. Those that do nothing now are dimmed.
pub fn draw(painter: &mut Painter<'_>, row: Rect, state: &State, lab: &Lab) {
    let theme = painter.theme;
    for ShownKey { offer, label, text, column, .. } in placed_keys(row.width.into(), state, lab) {
        let x = row.x + column as u16;
        let command = offer.row.command(lab).ok();
        let style = if command.is_some() { theme.key } else { theme.dim };
        let label_end = painter.write((x, row.y), &label, row.width, style);
        let end = painter.put(row, (label_end + 1, row.y), &text, theme.dim).min(row.right());
        painter.click(Rect { x, width: end.saturating_sub(x), ..row }, command);
    }
}

/// All keys of the lab, grouped by purpose. If `is_short`, the descriptions fit into half of 80 columns.
pub fn help_rows(state: &State, lab: &Lab, catalog: &MessageCatalog, is_short: bool) -> Vec<HelpRow> {
    let mut rows = Vec::new();
    for group in Group::ALL {
        let heading = catalog.get(group.title()).into();
        rows.push(HelpRow { label: String::new(), description: heading, command: None });

        for line in group.lines(keys::Mode::of(lab)) {
            let (key, _) = keys::key(line.label);
            let command = screen_binding(state, key).map(|(_, command)| command);
            // A web page cannot quit, and always has the mouse.
            if !(IN_BROWSER && matches!(line.label, "q" | "f mouse")) {
                let description = catalog.format_as(&UiText::plain(line.description), is_short);
                rows.push(HelpRow { label: label(state, lab, line.label), description, command });
            }
        }
    }
    rows
}
