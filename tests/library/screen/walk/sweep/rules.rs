//! What the sweep checks in each frame.

use super::picture::Picture;
use crate::screen::harness::is_cut;
use crate::screen::walk::rule::{Verdict, each};
use ratatui::layout::{Margin, Rect};
use ratatui::style::Color;
use synod::model::overview::{Grid, Observation};
use synod::model::{NodeSet, UiText};
use synod::tui::action::{LabCommand, UiCommand};
use synod::tui::lab::context::Context;
use synod::tui::lab::layout::LabLayout;
use synod::tui::lab::overlay::Overlay;
use synod::tui::lab::overlay::menu::Menu;
use synod::tui::lab::panes::Target;
use synod::tui::widgets::frame::has_frames;
use synod::tui::widgets::paint::to_rect;

type Check = fn(&Picture<'_>) -> Verdict;

pub const RULES: [(&str, Check); 14] = [
    ("Table: a remark can be read as being about another column", remarks_belong_to_their_columns),
    ("Table: a pointer has no remark", pointers_have_remarks),
    ("Table: a column of ballots does not name its acceptor", ballots_name_their_acceptors),
    ("Window: a menu or a list has no full frame", window_has_frame),
    ("Window: it covers a part of a card or of a region", window_covers_nothing_in_part),
    ("Window: the heading of the results has lost its body", results_have_a_body),
    (
        "Window: a menu scrolls although there are more rows, or does not say that it is cut",
        menu_has_its_rows,
    ),
    (
        "Window: a filtered list hides the cards, is short, or is apart from its input",
        filtered_list_is_in_place,
    ),
    ("Lanes: a label is apart from its arrow", labels_adjoin_their_arrows),
    ("Lanes: messages in flight leave no room for their heading and the trail", trail_keeps_its_room),
    ("Panes: a frame is broken", frames_are_whole),
    ("Panes: a neighbor of the picture begins in another row, or has no divider", neighbors_line_up),
    ("Panes: the cards have moved", cards_stay_in_their_row),
    ("Panes: a row of the trail has vanished although there is room", trail_gives_up_only_what_it_must),
];

/// The symbols that arrows are made of.
const ARROW_PARTS: &str = "●○◆◷▷◁▶◀╳‖↺·─✗";
/// The smallest screen on which the cards and a list of eight rows have room together.
const USUAL_HEIGHT: u16 = 24;

fn without_blanks(text: &str) -> String {
    text.split_whitespace().collect()
}

fn grid<'a>(picture: &Picture<'a>) -> &'a Grid {
    &picture.lab.run.cache().overview.table.grid
}

/// The row of the table's headings and the rows below it, if it has columns for the entries or ballots.
fn table_rows(picture: &Picture<'_>) -> Option<(String, Vec<Rect>)> {
    let layout = &picture.layout;
    if layout.logs.is_empty() || layout.logs.intersects(layout.side_pane) {
        return None;
    }
    let mut rows = Rect { height: layout.logs.bottom() - layout.table.y, ..layout.table }.rows();
    let headings = picture.text(rows.next()?);
    let has_columns =
        grid(picture).columns.iter().any(|column| has_heading(picture, &headings, column.position));
    has_columns.then(|| (headings, rows.collect()))
}

/// Whether the column at a position has its heading in a row, in full or as a bare number.
fn has_heading(picture: &Picture<'_>, headings: &str, position: u64) -> bool {
    let Some(column) = grid(picture).columns.iter().find(|column| column.position == position) else {
        return false;
    };
    headings.contains(&picture.catalog.format(&column.heading))
        || headings.split_whitespace().any(|word| word == position.to_string())
}

/// What stands after the last tile of each row, as one text. A tile has a background of its own.
fn margin_text(picture: &Picture<'_>, rows: &[Rect]) -> String {
    // The second cell of a wide character has no color.
    let outside_tiles = [picture.app.theme.background.bg, Some(Color::Reset)];
    let mut text = String::new();
    for row in rows {
        let is_tile = |x: &u16| !outside_tiles.contains(&Some(picture.buffer[(*x, row.y)].bg));
        let x = (row.x..row.right()).rfind(is_tile).map_or(row.x, |x| x + 1);
        text += &picture.text(Rect { x, width: row.right() - x, ..*row });
    }
    without_blanks(&text)
}

fn remarks_belong_to_their_columns(picture: &Picture<'_>) -> Verdict {
    let (headings, rows) = table_rows(picture)?;
    let margins = margin_text(picture, &rows).replace('◂', "");
    let columns = || grid(picture).columns.iter();
    let last_shown = columns().rfind(|column| has_heading(picture, &headings, column.position))?;

    let text_before = |observation: &Observation| {
        let UiText { key, arguments: values, .. } = &observation.text;
        let keys = [key.to_string(), format!("{key}-short")];
        let forms =
            keys.iter().filter(|key| picture.catalog.has(key)).map(|key| picture.catalog.fill(key, values));
        let start = forms.filter_map(|form| margins.find(&without_blanks(&form))).min()?;
        Some((observation.position?, &margins[..start]))
    };
    // The reason for a denied vote is about whole logs.
    let remarks = grid(picture).observations.iter().filter(|it| !it.text.key.starts_with("observed.denies"));
    each(remarks.filter_map(text_before), |(position, before)| {
        let Some(name) = before.strip_suffix([':', '：']) else { return position == last_shown.position };
        let name = name.rsplit_once('(').filter(|_| name.ends_with(')')).map_or(name, |(name, _)| name);
        let column = columns().find(|column| column.position == position);
        column.is_none_or(|column| name.ends_with(&without_blanks(&picture.catalog.format(&column.heading))))
    })
}

fn pointers_have_remarks(picture: &Picture<'_>) -> Verdict {
    let (_, rows) = table_rows(picture)?;
    let texts: Vec<String> = rows.iter().map(|row| picture.text(*row)).collect();
    let after_pointers = texts.iter().filter_map(|text| text.split_once('◂'));
    after_pointers.map(|(_, after)| after.contains(char::is_alphanumeric)).reduce(|any, one| any || one)
}

fn ballots_name_their_acceptors(picture: &Picture<'_>) -> Verdict {
    let logs = picture.layout.logs;
    let has_bands =
        picture.lab.run.facts().profile.liveness.is_single_decree && table_rows(picture).is_none();
    let is_framed = has_frames(picture.buffer.area) && !logs.is_empty() && logs != picture.layout.table;
    if !has_bands || !is_framed || picture.lanes().is_empty() || !picture.layout.side_pane.is_empty() {
        return None;
    }
    // Every Paxos run of the sweep has at least three acceptors.
    each(NodeSet::full(3).iter(), |node| {
        let above_column = Rect { y: logs.y, height: 1, ..picture.cards[node.index()] };
        picture.text(above_column).contains(&node.to_string())
    })
}

fn has_corners(picture: &Picture<'_>, area: Rect) -> bool {
    let (right, bottom) = (area.right() - 1, area.bottom() - 1);
    let corners = [(area.x, area.y), (right, area.y), (area.x, bottom), (right, bottom)];
    let sides = (area.y + 1..bottom).flat_map(|y| [(area.x, y), (right, y)]);
    corners.map(|at| picture.buffer[at].symbol()) == ["╭", "╮", "╰", "╯"]
        && sides.into_iter().all(|at| picture.buffer[at].symbol() == "│")
}

fn open_menu<'a>(picture: &Picture<'a>) -> Option<&'a Menu> {
    if let Overlay::Menu(menu) = picture.app.screens.overlay()? { Some(menu) } else { None }
}

/// The rows of the items of a menu or a list that can be clicked.
fn item_areas(picture: &Picture<'_>) -> Vec<Rect> {
    let regions = picture.app.hit_map.click_regions.iter();
    let items = regions
        .filter(|(_, click)| matches!(click, Some(UiCommand::OpenIndex(_) | UiCommand::SelectIndex(_))));
    items
        .map(|(area, _)| to_rect(*area))
        .filter(|area| area.intersects(picture.layout.overlay_window))
        .collect()
}

/// Whether the window's lower edge counts hidden items.
fn says_it_is_cut(picture: &Picture<'_>) -> bool {
    let window = picture.layout.overlay_window;
    let start_of_edge = picture.text(Rect::new(window.x, window.bottom() - 1, 4, 1));
    start_of_edge.contains(['↑', '↓'])
}

fn window_has_frame(picture: &Picture<'_>) -> Verdict {
    let is_prompt = matches!(picture.app.screens.overlay()?, Overlay::Prompt(_));
    (!is_prompt || !item_areas(picture).is_empty())
        .then(|| has_corners(picture, picture.layout.overlay_window))
}

/// The regions that have a frame on a large screen, as far as they are not behind a pane.
fn framed_regions(picture: &Picture<'_>) -> Vec<Rect> {
    let it = &picture.layout;
    let logs = if it.table.y > it.logs.y { it.logs } else { Rect::ZERO };
    let mut regions = vec![it.cluster, it.sequence, it.inspector, it.algorithm, logs];
    for region in
        regions.iter_mut().filter(|region| !it.side_pane.is_empty() && region.intersects(it.side_pane))
    {
        region.width = it.side_pane.x.saturating_sub(region.x);
    }
    regions.push(it.side_pane);
    regions.retain(|region| !region.is_empty());
    regions
}

fn window_covers_nothing_in_part(picture: &Picture<'_>) -> Verdict {
    let it = &picture.layout;
    let others =
        [it.status_line, it.round_tracker, it.comparison, it.logs, it.timeline, it.violation, it.explanation];
    let parts = framed_regions(picture).into_iter().chain(others).chain(picture.cards.iter().copied());
    each(parts.filter(|part| !part.is_empty() && !it.overlay_window.is_empty()), |part| {
        !part.intersects(it.overlay_window)
    })
}

fn results_have_a_body(picture: &Picture<'_>) -> Verdict {
    let card = picture.cards.first().filter(|_| !picture.layout.map.is_empty())?;
    let last_card_row = Rect { y: card.bottom() - 1, height: 1, ..picture.layout.map };
    let has_heading = picture.text(last_card_row).contains(picture.catalog.get("trail.result"));
    (has_heading && !picture.lab.run.cache().trail.rows.is_empty()).then(|| picture.trail_rows() > 0)
}

fn menu_has_its_rows(picture: &Picture<'_>) -> Verdict {
    let menu = open_menu(picture)?;
    let is_cut = item_areas(picture).len() < menu.visible_items().len();
    let has_all_rows = picture.layout.overlay_window.height == picture.buffer.area.height - 1;
    Some(is_cut == says_it_is_cut(picture) && (!is_cut || has_all_rows || menu.filter_input.is_some()))
}

fn filtered_list_is_in_place(picture: &Picture<'_>) -> Verdict {
    let is_filtered = match picture.app.screens.overlay()? {
        Overlay::Menu(menu) => menu.filter_input.is_some(),
        Overlay::Prompt(_) => !item_areas(picture).is_empty(),
        Overlay::Links(_) | Overlay::Form(_) => false,
    };
    let (_, input_row) = picture.app.hit_map.text_cursor.filter(|_| is_filtered)?;

    let window = picture.layout.overlay_window;
    let adjoins_input = input_row == window.y || input_row == window.bottom();
    let cx = Context { theme: picture.app.theme, catalog: picture.catalog, lab: picture.lab };
    let is_behind_pane =
        LabLayout::of_lab(picture.buffer.area, cx).side_pane.width == picture.buffer.area.width;
    let shows_cards = !picture.cards.is_empty() || is_behind_pane;
    // A wrapped item is shown whole or not at all, so it may leave a row or two empty.
    let item_rows: u16 = item_areas(picture).iter().map(|item| item.height).sum();
    let is_long = item_rows >= 6 || !says_it_is_cut(picture) || picture.buffer.area.height < USUAL_HEIGHT;
    Some(adjoins_input && shows_cards && is_long)
}

/// Whether an arrow begins at the start of a text, or behind one lane or wall.
fn leads_to_arrow(text: impl Iterator<Item = char>) -> bool {
    let mut near = text.take(4).filter(|ch| *ch != ' ').skip_while(|ch| "│┃".contains(*ch));
    near.next().is_some_and(|ch| ARROW_PARTS.contains(ch))
}

fn labels_adjoin_their_arrows(picture: &Picture<'_>) -> Verdict {
    let lanes = picture.lanes();
    let last_card = picture.cards.last().filter(|_| !lanes.is_empty())?;
    let is_message = |click: &Option<UiCommand>| {
        matches!(click, Some(UiCommand::LabCommand(LabCommand::Select(_, Some(Target::Message(_))))))
    };
    let messages = picture.app.hit_map.click_regions.iter().filter(|(_, click)| is_message(click));

    each(messages, |(area, _)| {
        // What is right of the cards stands in the column of labels, or among the results.
        let below_cards = picture.text(Rect::new(lanes.x, area.row, last_card.right() - lanes.x, 1));
        let Some(start) = below_cards.find(char::is_alphanumeric) else { return true };
        let (before, label) = below_cards.split_at(start);
        let after =
            label.find(|ch| ARROW_PARTS.contains(ch) || "│┃".contains(ch)).map_or("", |end| &label[end..]);
        let last_lane = last_card.x + last_card.width / 2;
        leads_to_arrow(before.chars().rev())
            || leads_to_arrow(after.chars())
            || lanes.x + before.chars().count() as u16 > last_lane
    })
}

fn trail_keeps_its_room(picture: &Picture<'_>) -> Verdict {
    let lanes = picture.lanes();
    if lanes.height < 8 || picture.lab.run.facts().messages.is_empty() {
        return None;
    }
    let has_heading =
        picture.lane_rows.iter().any(|row| row.contains(picture.catalog.get("lanes.in-flight")));
    // A short picture shows a standing wall rather than the rows from before it.
    let newest_first = picture.lab.run.cache().trail.rows.iter().rev();
    let hides_earlier_rows = is_cut(picture.app) && lanes.height <= 12;
    let wanted =
        newest_first.take_while(|row| !hides_earlier_rows || row.partition_groups.len() > 1).take(3).count();
    Some(has_heading && picture.trail_rows() >= wanted)
}

fn frames_are_whole(picture: &Picture<'_>) -> Verdict {
    let regions = framed_regions(picture).into_iter().filter(|_| has_frames(picture.buffer.area));
    each(regions, |region| has_corners(picture, region))
}

fn neighbors_line_up(picture: &Picture<'_>) -> Verdict {
    let it = &picture.layout;
    if it.side_pane.is_empty() || it.side_pane.x == 0 || it.cluster.is_empty() {
        return None;
    }
    if has_frames(picture.buffer.area) {
        return Some(it.side_pane.y == it.cluster.y);
    }
    each(it.side_pane.inner(Margin::new(0, 1)).rows(), |row| {
        picture.buffer[row.as_position()].symbol() == "│"
    })
}

fn cards_stay_in_their_row(picture: &Picture<'_>) -> Verdict {
    let before = picture.resting?.card_row?;
    let now = picture.cards.first().filter(|_| !picture.is_ring())?;
    (picture.buffer.area.height >= USUAL_HEIGHT).then_some(now.y == before)
}

fn trail_gives_up_only_what_it_must(picture: &Picture<'_>) -> Verdict {
    let (resting, lanes) = (picture.resting?, picture.lanes());
    if lanes.is_empty() || resting.lanes.is_empty() {
        return None;
    }
    // A command needs a numbered row for each message.
    let needs_more_rows = picture.lab.panes.is_typing_command && !picture.lab.run.facts().messages.is_empty();
    let has_less_room = lanes.height < resting.lanes.height || needs_more_rows;
    // One blank row sets the divider apart, and another one the table.
    Some(picture.trail_rows() >= resting.trail_rows || (has_less_room && picture.blank_rows() <= 2))
}
