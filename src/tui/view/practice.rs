//! Practice: the round tracker and the node table above the question, or the animation of an answer's consequences.

use super::cluster_diagram::Scene;
use super::{Painter, below, board, cut, sheet, to_area, tracker, width};
use crate::diagram::Diagram;
use crate::diagram::animation::AnimatedMessage;
use crate::diagram::board::layout::BoardSizes;
use crate::i18n::MessageCatalog;
use crate::lesson::sheet::{Compactness, SheetItem, SheetRow, Tone, lay_out};
use crate::practice::SABOTAGE_CASES;
use crate::tui::state::practice::{Mistake, Phase, Practice, PracticeMode};
use ratatui::layout::Rect;

mod table;

const WIDE: u16 = 100; // minimum width at which the text is on the right
const PANEL: (u16, u16) = (40, 56); // minimum and maximum columns of the text there
const MAX_WIDTH: u16 = 72; // of the longest lines
const ROOMY: u16 = 16; // minimum rows at which there is an empty one above the keys
const TALL: u16 = 26; // minimum rows at which there is an empty one below the title
const FEEDBACK_ROWS: u16 = 4; // rows that empty rows must leave for the feedback
const MIN_TEXT_ROWS: u16 = 4; // minimum rows for the text below a table
const MIN_NODE_ROWS: u16 = 2; // minimum rows for an animation
const TABLE_ROWS: u16 = 7; // rows for an animation's table with its headings
const BOARD_ROWS: u16 = 11; // the same with the tracker, the legend and the messages

pub fn draw(painter: &mut Painter<'_>, area: Rect, practice: &Practice) {
    title(painter, area, practice);
    if practice.is_finding_case() {
        return;
    }
    let rows = area.height.saturating_sub(2 + u16::from(area.height >= ROOMY));
    let inner = Rect { y: area.y + 1, height: rows, ..area };
    match practice.mistake() {
        None if !practice.is_over() => draw_question(painter, inner, practice),
        mistake => draw_outcome(painter, inner, practice, mistake),
    }
}

/// The tracker, the table and the question, from top to bottom. Without room for the table, its rows become text.
fn draw_question(painter: &mut Painter<'_>, area: Rect, practice: &Practice) {
    let (catalog, question) = (painter.catalog, practice.case());
    let (givens, me) = (question.givens(), question.case().map(|case| case.me()));
    let columns = area.width.saturating_sub(2).min(MAX_WIDTH);
    let x = (area.width - columns) / 2;
    let is_tall = area.height >= TALL;
    let area = below(area, u16::from(is_tall));
    let top = Rect { x: x.saturating_sub(1), width: area.width - x, ..area };
    let table = table::Table::fitting(painter, &givens, me, top.width)
        .filter(|table| table.height() + MIN_TEXT_ROWS <= area.height);
    let rows = if table.is_some() { Vec::new() } else { givens.lines(catalog) };
    let legend = Some(givens.legend(painter.theme.glyphs.yes, catalog)).filter(|text| !text.is_empty());
    let mut items: Vec<SheetItem> = rows.into_iter().map(|row| SheetItem::plain(Tone::Tell, row)).collect();
    items.extend(legend.map(|legend| SheetItem::plain(Tone::Was, legend)));
    items
        .extend(question.message_text().map(|message| SheetItem::plain(Tone::Say, catalog.format(&message))));
    items.extend(practice.question(catalog));
    let table_rows = table.as_ref().map_or(0, table::Table::height);
    // The tracker and the empty rows around the table are shown if the question leaves room for them.
    let used = table_rows + lay_out(&items, columns.into(), Compactness::None, 0).len() as u16;
    let free = area.height.saturating_sub(used + FEEDBACK_ROWS);
    let rounds = givens.round.as_slice();
    let tracker_rows = if rounds.is_empty() || used >= area.height { 0 } else { 1 + u16::from(free >= 3) };
    let gap = u16::from(table_rows > 0 && free >= 2);
    tracker::draw(painter, Rect { x, width: top.width - 1, height: tracker_rows.min(1), ..top }, rounds);
    if let Some(table) = &table {
        table.draw(painter, below(top, tracker_rows));
    }
    items.extend(practice.feedback(catalog));
    let text_area = Rect { x, width: columns, ..below(area, tracker_rows + table_rows + gap) };
    text(painter, text_area, practice, &fitting(&items, columns, text_area.height, &[0]));
}

/// The text of a mistake or of the result, beside or below the animation.
fn draw_outcome(painter: &mut Painter<'_>, area: Rect, practice: &Practice, mistake: Option<&Mistake>) {
    let items = practice.items(painter.catalog);
    let (animation, text_area, lines) = if area.width >= WIDE {
        let (panel, area) = ((area.width * 2 / 5).clamp(PANEL.0, PANEL.1), below(area, 1));
        let text_area = Rect { x: area.width - panel, width: panel - 2, ..area };
        let lines = fitting(&items, text_area.width, text_area.height, &[0]);
        let top = text_area.height.saturating_sub(lines.len() as u16) / 4;
        (Rect { x: 1, width: area.width - panel - 3, ..area }, below(text_area, top), lines)
    } else {
        let columns = area.width.saturating_sub(2).min(MAX_WIDTH);
        let lines = fitting(&items, columns, area.height, &[BOARD_ROWS, TABLE_ROWS, MIN_NODE_ROWS + 1]);
        let free = area.height - (lines.len() as u16).min(area.height.saturating_sub(MIN_NODE_ROWS));
        let animation = Rect { height: free.saturating_sub(u16::from(free > MIN_NODE_ROWS)), ..area };
        (animation, Rect { x: (area.width - columns) / 2, width: columns, ..below(area, free) }, lines)
    };
    if let Some(mistake) = mistake {
        draw_animation(painter, animation, mistake);
    }
    text(painter, text_area, practice, &lines);
}

/// The name of the game; the sender and the receiver, or the progress of a search; and the number of the message.
pub fn heading(practice: &Practice, catalog: &MessageCatalog) -> (String, String, String) {
    let (position, name) = match &practice.mode {
        PracticeMode::Round(round) => {
            let length = round.length();
            let position = (round.message() + usize::from(practice.is_finding_case())).min(length);
            let place = catalog.fill("story.place", &[("task", position.into()), ("tasks", length.into())]);
            (place, if practice.is_test { "home.test" } else { "round.title" })
        }
        PracticeMode::Night(night) => {
            let position = night.survived() + usize::from(!practice.is_over());
            (catalog.fill("night.place", &[("count", position.into())]), "night.title")
        }
        PracticeMode::Sabotage(game) => {
            let position = game.number() + usize::from(practice.is_finding_case());
            (
                catalog.fill("story.place", &[("task", position.into()), ("tasks", SABOTAGE_CASES.into())]),
                "saboteur.title",
            )
        }
    };
    let other = practice.mistake().and_then(Mistake::other_case);
    let who = match (&practice.phase, other) {
        (Phase::End, _) => catalog.get(name).into(),
        (Phase::FindingCase(_), _) => catalog.get("round.draws").into(),
        (Phase::FindingConsequence(_), _) => catalog.get("round.looks").into(),
        (_, Some(other)) => catalog.fill("round.other", &[("who", catalog.format(&other.intro()).into())]),
        _ => catalog.format(&practice.case().intro()),
    };
    (catalog.get(name).into(), who, position)
}

fn title(painter: &mut Painter<'_>, area: Rect, practice: &Practice) {
    let (theme, (_, who, position)) = (painter.theme, heading(practice, painter.catalog));
    let column = area.right().saturating_sub(width(&position) as u16 + 1);
    let who = cut(&who, usize::from(column.saturating_sub(3)), theme.glyphs.more);
    painter.put(area, (1, area.y), &who, if practice.is_over() { theme.dim } else { theme.strong });
    painter.put(area, (column, area.y), &position, theme.dim);
}

/// The text with as many empty rows as possible, while leaving one of these numbers of rows to the nodes.
fn fitting(items: &[SheetItem], columns: u16, rows: u16, leaves: &[u16]) -> Vec<SheetRow> {
    let lay = |spacing: Compactness| lay_out(items, columns.into(), spacing, 0);
    let fits = |lines: &Vec<SheetRow>, left: u16| lines.len() <= rows.saturating_sub(left).into();
    let find = |left: &u16| Compactness::ALL.into_iter().map(lay).find(|lines| fits(lines, *left));
    leaves.iter().find_map(find).unwrap_or_else(|| lay(Compactness::None))
}

fn text(painter: &mut Painter<'_>, area: Rect, practice: &Practice, lines: &[SheetRow]) {
    let diagram = practice.mistake().map(|mistake| mistake.playback.frame().picture.clone());
    let hue = |name: &str| {
        let mut cards = diagram.iter().flat_map(|diagram| &diagram.cards);
        cards.find(|card| card.id.name() == name).map_or(0, |card| card.hue)
    };
    let top = practice.scroll.min(lines.len().saturating_sub(1));
    sheet::draw(painter, area, &lines[top..], &hue);
    let shown = usize::from(area.height).min(lines.len() - top);
    painter.hit_map.text_rows = (shown, lines.len() - top - shown);
    if painter.hit_map.text_rows.1 > 0 {
        let (_, down) = painter.theme.glyphs.scroll;
        painter.put(painter.buffer.area, (area.right(), area.bottom() - 1), down, painter.theme.strong);
    }
}

/// Only the picture, for hosts that show the text themselves: the animation, or the tracker and the table if they fit.
pub fn draw_picture(painter: &mut Painter<'_>, area: Rect, practice: &Practice) {
    if let Some(mistake) = practice.mistake() {
        return draw_animation(painter, area, mistake);
    }
    let question = practice.case();
    let (givens, me) = (question.givens(), question.case().map(|case| case.me()));
    let table =
        table::Table::fitting(painter, &givens, me, area.width).filter(|it| it.height() <= area.height);
    let free = area.height - table.as_ref().map_or(0, table::Table::height);
    let tracker_rows = free.min(givens.round.iter().count() as u16);
    tracker::draw(painter, Rect { height: tracker_rows, ..area }, givens.round.as_slice());
    if let Some(table) = table {
        table.draw(painter, below(area, tracker_rows));
    }
}

/// The animation. At its end, the last message on each link stays. The learner's node is selected.
fn draw_animation(painter: &mut Painter<'_>, area: Rect, mistake: &Mistake) {
    let animation = &mistake.playback.animation;
    let diagrams: Vec<&Diagram> = std::iter::once(&animation.start)
        .chain(animation.rounds.iter().map(|round| &round.picture))
        .collect();
    let layout = BoardSizes::new(mistake.has_table, diagrams, &mistake.overviews, painter.catalog)
        .layout(to_area(area));
    let mut scene = Scene { node: Some(mistake.node), ..Scene::of_frame(mistake.playback.frame()) };
    if mistake.playback.is_over() {
        let messages = &scene.diagram.notes;
        let is_free = |passed: &&AnimatedMessage| {
            let ends = [(passed.note.from, passed.note.to), (passed.note.to, passed.note.from)];
            !messages.iter().any(|message| ends.contains(&(message.from, message.to)))
        };
        scene.past_messages = animation.last_moves().into_iter().filter(is_free).collect();
    }
    let step = animation.steps_done(mistake.playback.time.as_millis() as u64);
    if let Some(overview) = mistake.overviews.get(step) {
        board::draw(painter, &layout, scene, overview);
    }
}
