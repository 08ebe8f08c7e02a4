//! Practice: the round tracker and the node table above the question, or the animation of an answer's consequences.
//!
//! A question is about the state of a cluster, its [`GivenState`]. The *tracker* shows how far an election or a write
//! has come there, and the table has a row for each node. After a harmful answer, an animation on the *board*, a small
//! picture of the cluster, shows what goes wrong.

use super::{Mistake, Phase, Practice, PracticeMode};
use crate::diagram::board::sizes::BoardSizes;
use crate::diagram::contents::Card;
use crate::i18n::MessageCatalog;
use crate::teaching::lesson::sheet::{Compactness, SheetItem, SheetRow, TextRole, lay_out};
use crate::teaching::practice::{GivenState, SABOTAGE_CASES};
use crate::tui::widgets::board::{self, Scene};
use crate::tui::widgets::paint::{Painter, below, position_text, to_area};
use crate::tui::widgets::{sheet, tracker};
use crate::util::text_layout::{cut, width};
use ratatui::layout::Rect;
use strum::VariantArray;
use table::Table;

mod table;

/// The minimum width at which the text is to the right of an animation, and the limits of its width there.
const WIDE: u16 = 120;
const MIN_PANEL_WIDTH: u16 = 40;
const MAX_PANEL_WIDTH: u16 = 56;
/// Longer lines are hard to read.
const MAX_WIDTH: u16 = 72;
/// The minimum height for an empty row above the keys, and for one below the title.
const ROOMY: u16 = 16;
const TALL: u16 = 26;
/// The rows that are kept for the feedback before any are left empty.
const FEEDBACK_ROWS: u16 = 4;
/// The rows that a table must leave for the text below it.
const MIN_TEXT_ROWS: u16 = 4;
/// The rows of an animation: at least, with a table and its headings, and with the whole board.
const MIN_NODE_ROWS: u16 = 2;
const TABLE_ROWS: u16 = 7;
const BOARD_ROWS: u16 = 13;
/// Lets [`fit_text`] use all rows.
const NOTHING_RESERVED: &[u16] = &[0];

/// Draws the title, and below it the question or its outcome.
pub fn draw(painter: &mut Painter<'_>, area: Rect, practice: &Practice) {
    draw_title(painter, area, practice);
    if practice.is_finding_case() {
        return;
    }

    // The title and the footer take a row each.
    let rows = area.height.saturating_sub(2 + u16::from(area.height >= ROOMY));
    let inner = Rect { y: area.y + 1, height: rows, ..area };
    let mistake = practice.mistake();
    if mistake.is_some() || practice.is_over() {
        draw_outcome(painter, inner, practice, mistake);
    } else {
        draw_question(painter, inner, practice);
    }
}

/// The tracker, the table and the question, from top to bottom. Without room for the table, its rows become text.
fn draw_question(painter: &mut Painter<'_>, area: Rect, practice: &Practice) {
    let catalog = painter.catalog;
    let question = practice.current_question();
    let given_state = question.given_state();
    let learners_node = question.case().map(|case| case.learner_node());

    let columns = area.width.saturating_sub(2).min(MAX_WIDTH);
    let x = (area.width - columns) / 2;
    let area = below(area, u16::from(area.height >= TALL));
    // The table starts one column earlier, for its selection mark, and may reach further right than the text.
    let table_area = Rect { x: x.saturating_sub(1), width: area.width - x, ..area };
    let table = Table::fitting(painter, &given_state, learners_node, table_area.width);
    let table = table.filter(|table| table.height() + MIN_TEXT_ROWS <= area.height);
    let table_rows = table.as_ref().map_or(0, Table::height);

    let mut items = Vec::new();
    if table.is_none() {
        items.extend(
            given_state.lines(catalog).into_iter().map(|line| SheetItem::plain(TextRole::Explanation, line)),
        );
    }
    items.extend(question_items(painter, practice, &given_state));

    let question_rows = lay_out(&items, columns.into(), Compactness::NoEmptyRows).len() as u16;
    let rounds = given_state.round.as_slice();
    let used = table_rows + question_rows;
    let has_tracker = !rounds.is_empty() && used < area.height;

    // Blank rows are added only if they leave room for the feedback: first below the table, then below the tracker.
    let spare_rows = area.height.saturating_sub(used + FEEDBACK_ROWS);
    let gap = u16::from(table_rows > 0 && spare_rows >= 2);
    let tracker_rows = if has_tracker { 1 + u16::from(spare_rows >= 3) } else { 0 };

    let tracker_area = Rect { x, width: table_area.width - 1, height: tracker_rows.min(1), ..area };
    tracker::draw(painter, tracker_area, rounds);
    if let Some(table) = &table {
        table.draw(painter, below(table_area, tracker_rows));
    }

    items.extend(practice.feedback(catalog));
    let text_area = Rect { x, width: columns, ..below(area, tracker_rows + table_rows + gap) };
    let lines = fit_text(&items, columns, text_area.height, NOTHING_RESERVED);
    draw_text(painter, text_area, practice, &lines);
}

/// The legend of the table, the message that has arrived, and the question with its options.
fn question_items(painter: &Painter<'_>, practice: &Practice, given_state: &GivenState) -> Vec<SheetItem> {
    let catalog = painter.catalog;
    let mut items = Vec::new();

    let legend = given_state.legend(painter.theme.glyphs.yes, catalog);
    if !legend.is_empty() {
        items.push(SheetItem::plain(TextRole::EarlierText, legend));
    }
    if let Some(message) = practice.current_question().message_text() {
        items.push(SheetItem::plain(TextRole::Important, catalog.format(&message)));
    }
    items.extend(practice.question(catalog));
    items
}

/// Where the animation and the text of an outcome go.
struct OutcomeLayout {
    animation: Rect,
    text: Rect,
    lines: Vec<SheetRow>,
}

impl OutcomeLayout {
    /// Puts the text into a column at the right, which takes about a third of the width.
    fn side_by_side(area: Rect, items: &[SheetItem]) -> OutcomeLayout {
        let area = below(area, 1);
        let panel_width = (area.width / 3).clamp(MIN_PANEL_WIDTH, MAX_PANEL_WIDTH);
        let panel = Rect { x: area.width - panel_width, width: panel_width - 2, ..area };
        let lines = fit_text(items, panel.width, panel.height, NOTHING_RESERVED);

        let margin = panel.height.saturating_sub(lines.len() as u16) / 4;
        let animation = Rect { width: area.width - panel_width - 1, ..area };
        OutcomeLayout { animation, text: below(panel, margin), lines }
    }

    /// Puts the text at the bottom. It is made as compact as necessary to leave room for the whole board, or for less.
    fn stacked(area: Rect, items: &[SheetItem]) -> OutcomeLayout {
        let columns = area.width.saturating_sub(2).min(MAX_WIDTH);
        let lines = fit_text(items, columns, area.height, &[BOARD_ROWS, TABLE_ROWS, MIN_NODE_ROWS + 1]);
        let text_rows = (lines.len() as u16).min(area.height.saturating_sub(MIN_NODE_ROWS));

        let rows_above = area.height - text_rows;
        let gap = u16::from(rows_above > MIN_NODE_ROWS);
        let animation = Rect { height: rows_above - gap, ..area };
        let text = Rect { x: (area.width - columns) / 2, width: columns, ..below(area, rows_above) };
        OutcomeLayout { animation, text, lines }
    }
}

/// The text of a mistake or of the result, beside or below the animation.
fn draw_outcome(painter: &mut Painter<'_>, area: Rect, practice: &Practice, mistake: Option<&Mistake>) {
    let items = practice.items(painter.catalog);
    let layout = if area.width >= WIDE {
        OutcomeLayout::side_by_side(area, &items)
    } else {
        OutcomeLayout::stacked(area, &items)
    };

    if let Some(mistake) = mistake {
        draw_animation(painter, layout.animation, mistake);
    }
    draw_text(painter, layout.text, practice, &layout.lines);
}

/// The texts at the top of a page of practice.
pub struct Heading {
    /// The name of the game.
    pub game: String,
    /// The sender and the receiver of the message, or what is being searched for.
    pub situation: String,
    /// The number of the message.
    pub position: String,
}

pub fn heading(practice: &Practice, catalog: &MessageCatalog) -> Heading {
    let game = catalog.get(match &practice.mode {
        PracticeMode::Round(_) if practice.is_placement_test() => "home.test",
        PracticeMode::Round(_) => "round.title",
        PracticeMode::NightShift(_) => "night.title",
        PracticeMode::Sabotage(_) => "saboteur.title",
    });

    let other_case = practice.mistake().and_then(Mistake::other_case);
    let situation = match (&practice.phase, other_case) {
        (Phase::End, _) => game.into(),
        (Phase::FindingCase(_), _) => catalog.get("round.draws").into(),
        (Phase::FindingConsequence(_), _) => catalog.get("round.looks").into(),
        (_, Some(other)) => catalog.fill("round.other", &[("who", other.intro().into())]),
        _ => catalog.format(&practice.current_question().intro()),
    };

    Heading { game: game.into(), situation, position: position(practice, catalog) }
}

/// The number of the current message, or of the next one while it is being searched for.
fn position(practice: &Practice, catalog: &MessageCatalog) -> String {
    let upcoming = usize::from(practice.is_finding_case());
    match &practice.mode {
        PracticeMode::Round(round) => {
            let number = (round.question_number() + upcoming).min(round.question_count());
            position_text(number, round.question_count(), catalog)
        }
        PracticeMode::NightShift(night) => {
            let number = night.answered_count() + usize::from(!practice.is_over());
            catalog.fill("night.place", &[("count", number.into())])
        }
        PracticeMode::Sabotage(game) => position_text(game.case_number() + upcoming, SABOTAGE_CASES, catalog),
    }
}

fn draw_title(painter: &mut Painter<'_>, area: Rect, practice: &Practice) {
    let theme = painter.theme;
    let Heading { situation, position, .. } = heading(practice, painter.catalog);
    let position_x = area.right().saturating_sub(width(&position) as u16 + 1);

    let situation = cut(&situation, usize::from(position_x.saturating_sub(3)), theme.glyphs.more);
    let style = if practice.is_over() { theme.dim } else { theme.strong };
    painter.put(area, (1, area.y), &situation, style);
    painter.put(area, (position_x, area.y), &position, theme.dim);
}

/// Lays out a text with as many empty rows as fit. `reserved_rows` lists how many rows to leave free for something else,
/// in the order of preference.
fn fit_text(items: &[SheetItem], columns: u16, rows: u16, reserved_rows: &[u16]) -> Vec<SheetRow> {
    for reserved in reserved_rows {
        let room = usize::from(rows.saturating_sub(*reserved));
        for &compactness in Compactness::VARIANTS {
            let lines = lay_out(items, columns.into(), compactness);
            if lines.len() <= room {
                return lines;
            }
        }
    }
    lay_out(items, columns.into(), Compactness::NoEmptyRows)
}

/// Draws the lines from the scrolled position on. After a mistake, nodes have the colors of its animation.
fn draw_text(painter: &mut Painter<'_>, area: Rect, practice: &Practice, lines: &[SheetRow]) {
    let cards = practice.mistake().map_or(&[][..], |mistake| &mistake.playback.frame().diagram.cards);

    let top = practice.scroll.min(lines.len().saturating_sub(1));
    sheet::draw(painter, area, &lines[top..], &|name| hue_of(cards, name));

    painter.record_text_rows(lines.len() - top, area.height.into());
    if painter.has_text_below() {
        let (_, down) = painter.theme.glyphs.scroll;
        painter.put(painter.buffer.area, (area.right(), area.bottom() - 1), down, painter.theme.strong);
    }
}

/// The hue of the node with this name; 0 if there is none.
fn hue_of(cards: &[Card], name: &str) -> u64 {
    cards.iter().find(|card| card.id.name() == name).map_or(0, |card| card.hue)
}

/// The height of the question's table; `None` if it does not fit this width.
pub(super) fn table_rows(painter: &Painter<'_>, practice: &Practice, columns: u16) -> Option<u16> {
    let question = practice.current_question();
    let learners_node = question.case().map(|case| case.learner_node());
    Table::fitting(painter, &question.given_state(), learners_node, columns).map(|table| table.height())
}

/// Only the picture, for hosts that show the text themselves: the animation, or the tracker and the table if they fit.
pub fn draw_picture(painter: &mut Painter<'_>, area: Rect, practice: &Practice) {
    if let Some(mistake) = practice.mistake() {
        return draw_animation(painter, area, mistake);
    }

    let question = practice.current_question();
    let given_state = question.given_state();
    let learners_node = question.case().map(|case| case.learner_node());
    let table = Table::fitting(painter, &given_state, learners_node, area.width)
        .filter(|table| table.height() <= area.height);

    let rounds = given_state.round.as_slice();
    let free = area.height - table.as_ref().map_or(0, Table::height);
    let tracker_rows = free.min(rounds.len() as u16);
    tracker::draw(painter, Rect { height: tracker_rows, ..area }, rounds);
    if let Some(table) = table {
        table.draw(painter, below(area, tracker_rows));
    }
}

/// The animation. The learner's node is selected.
fn draw_animation(painter: &mut Painter<'_>, area: Rect, mistake: &Mistake) {
    let playback = &mistake.playback;
    let sizes =
        BoardSizes::new(mistake.has_table, playback.diagrams(), &mistake.board_states, painter.catalog);

    let layout = sizes.layout(to_area(area));

    let scene = Scene { selected_node: Some(mistake.learner_node), ..Scene::of_playback(playback) };
    if let Some(overview) = mistake.board_states.get(playback.steps_done()) {
        board::draw(painter, &layout, &scene, overview);
    }
}
