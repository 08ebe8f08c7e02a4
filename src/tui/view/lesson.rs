//! A page of a lesson: its title, the diagram, and the text beside or below it.

use super::cluster_diagram::{self, Scene};
use super::{Painter, below, board, cut, sheet, to_rect, width};
use crate::diagram::animation::AnimatedMessage;
use crate::diagram::areas::Area;
use crate::i18n::text_layout::wrap_looks;
use crate::lesson::article::MARK;
use crate::lesson::runner::TaskLayout;
use crate::lesson::sheet::lay_out;
use crate::tui::state::LessonScreen;
use crate::tui::state::lesson::{CachedLayout, page_items};
use ratatui::layout::Rect;

const SIDE_KEYS: [&str; 2] = ["diagram.left-run", "diagram.right-run"];

/// Computes the layout of the current task for a screen of this size, if it is missing.
pub fn update_layout(screen: &mut LessonScreen, size: (u16, u16)) {
    let of = (screen.runner.scene(), size, screen.runner.language);
    if screen.cached_layout.as_ref().is_none_or(|placed| placed.key != of) {
        let TaskLayout { page, boards } = screen.runner.task_layout(size, &page_items);
        screen.cached_layout = Some(CachedLayout { key: of, layout: page, boards });
    }
}

pub fn draw(painter: &mut Painter<'_>, area: Rect, screen: &LessonScreen) {
    title(painter, area, screen);
    let Some(cached) = &screen.cached_layout else { return };
    draw_diagram(painter, screen, cached);
    let layout = &cached.layout;
    let shown = screen.playback.as_ref().map_or(&screen.diagram, |playback| playback.frame().picture);
    let cards = &shown.cards;
    let hue =
        |name: &str| cards.iter().find(|card| card.up && card.id.name() == name).map_or(0, |card| card.hue);
    if screen.playback.is_some() || !screen.runner.caption().is_empty() && screen.why.is_none() {
        draw_caption(painter, screen, layout.film, &hue);
        if !layout.is_side_by_side() {
            return painter.hit_map.text_rows = (usize::from(layout.film.rows), 0);
        }
    }
    let items = screen.items(painter.catalog);
    let Area { columns, rows, .. } = layout.words;
    let lines = lay_out(&items, columns.into(), layout.air, rows.into());
    // An explanation on request may cover the diagram; other text is scrolled.
    let max = if screen.why.is_some() { rows.max(area.height.saturating_sub(3)) } else { rows };
    let needed = (lines.len() as u16).clamp(rows, max);
    let mut text_area = to_rect(layout.words);
    (text_area.y, text_area.height) = ((text_area.y + rows).saturating_sub(needed), needed);
    if needed > rows {
        // Over the diagram it has the whole width.
        let wide = if layout.is_side_by_side() { text_area } else { area };
        let over = Rect { y: text_area.y.saturating_sub(1), height: needed + 1, ..wide };
        painter.clear(over, painter.theme.background);
    }
    // During the learner's turn, scroll to the messages at the end.
    let is_low = screen.has_acted() && screen.scroll == 0;
    let last = if is_low { lines.len().saturating_sub(needed.into()) } else { 0 };
    let top = screen.scroll.max(last).min(lines.len().saturating_sub(1));
    if layout.is_side_by_side() {
        // Beside a tall diagram, the text starts a little lower, at eye level.
        text_area = below(text_area, usize::from(needed).saturating_sub(lines.len()) as u16 / 3);
    }
    sheet::draw(painter, text_area, &lines[top..], &hue);
    let shown = usize::from(text_area.height).min(lines.len() - top);
    painter.hit_map.text_rows = (shown, lines.len() - top - shown);
    if painter.hit_map.text_rows.1 > 0 {
        let (_, down) = painter.theme.glyphs.scroll;
        painter.put(area, (text_area.right(), text_area.bottom() - 1), down, painter.theme.strong);
    }
}

fn title(painter: &mut Painter<'_>, area: Rect, screen: &LessonScreen) {
    let (theme, catalog, position) = (painter.theme, painter.catalog, screen.runner.position());
    let title = screen.runner.title();
    let label = catalog
        .fill("story.place", &[("task", (position.task + 1).into()), ("tasks", position.tasks.into())]);
    let back = if screen.rewound { format!("↶ {}   ", catalog.get("story.back")) } else { String::new() };
    let column = area.right().saturating_sub(width(&label) as u16 + 1);
    let room = usize::from(column).saturating_sub(3 + width(&back));
    let end = painter.put(area, (1, area.y), &cut(&title, room, theme.glyphs.more), theme.dim);
    if usize::from(end) + 3 + width(&back) <= usize::from(column) {
        painter.put(area, (column - width(&back) as u16, area.y), &back, theme.strong);
    }
    painter.put(area, (column, area.y), &label, theme.dim);
}

/// Draws an animation frame, the current state, two runs side by side, or a measurement.
pub fn draw_diagram(painter: &mut Painter<'_>, screen: &LessonScreen, cached: &CachedLayout) {
    let CachedLayout { layout, boards, .. } = cached;
    let task = screen.runner.position().task;
    if layout.code.rows > 0 {
        code(painter, to_rect(layout.code), screen, task);
    }
    if !screen.diagram.spreads.is_empty() {
        return cluster_diagram::draw_chart(painter, to_rect(layout.area), &screen.diagram.spreads);
    }
    let sides = screen.runner.lesson().twin_at(task);
    let names = sides.and_then(|beside| beside.sides.get(screen.runner.language)).into_iter().flatten();
    let names: Vec<&String> = names.map(|side| side.written.get_ref()).collect();
    let scene = match &screen.playback {
        Some(playback) => Scene::of_frame(playback.frame()),
        None => static_scene(screen),
    };
    let twin = screen.twin_diagram.iter().map(|diagram| (Scene::of_diagram(diagram), &screen.twin_overview));
    let runs = std::iter::once((scene, screen.shown_overview())).chain(twin);
    for (index, (layout, (scene, overview))) in boards.iter().zip(runs).enumerate() {
        if let Some(name) = names.get(index).filter(|_| boards.len() > 1 && layout.area.row > 0) {
            // Lessons speak of the left and the right run, even if the screen has to stack them.
            let side = painter.catalog.fill(SIDE_KEYS[index], &[("name", (*name).clone().into())]);
            let is_stacked = boards[0].area.column == boards[1].area.column;
            board::draw_title(painter, layout, if is_stacked { &side } else { name });
        }
        board::draw(painter, layout, scene, overview);
    }
    if let [left, right] = &boards[..]
        && left.area.column != right.area.column
    {
        draw_divider(painter, Rect { x: right.area.column - 1, width: 1, ..to_rect(right.area) });
    }
}

/// Draws a vertical line through the empty cells of a column.
fn draw_divider(painter: &mut Painter<'_>, column: Rect) {
    let theme = painter.theme;
    for at in column.positions() {
        if painter.buffer.cell(at).is_some_and(|cell| cell.symbol() == " ") {
            painter.put(column, at, theme.glyphs.border.vertical_left, theme.faint);
        }
    }
}

/// An excerpt of the tutorial above the nodes: the part around the lines that were executed last.
fn code(painter: &mut Painter<'_>, area: Rect, screen: &LessonScreen, task: usize) {
    let Some(quote) = screen.runner.lesson().quote(task) else { return };
    let (theme, rows) = (painter.theme, quote.excerpt.rows(painter.catalog.language, area.width));
    let room = usize::from(area.height).min(rows.len());
    let last = rows.iter().rposition(|(line, _)| screen.executed_lines.contains(line)).unwrap_or(0);
    let first = (last + 1).saturating_sub(room).min(rows.len() - room);
    for ((line, text), row) in rows[first..].iter().zip(area.rows()) {
        let mut style = theme.text;
        if screen.executed_lines.contains(line) {
            style = theme.accent;
            painter.put(row, (row.x + 1, row.y), theme.glyphs.selected, style);
        }
        painter.put(row, (row.x + MARK, row.y), text, style);
    }
}

/// The current state, with the last messages, or the learner's next step.
fn static_scene(screen: &LessonScreen) -> Scene<'_> {
    let (diagram, turn) = (&screen.diagram, screen.awaits_action());
    let is_free = |passed: &&AnimatedMessage| {
        let ends = (passed.note.from, passed.note.to);
        !diagram
            .notes
            .iter()
            .any(|message| [(message.from, message.to), (message.to, message.from)].contains(&ends))
    };
    Scene {
        past_messages: screen.past_messages.iter().filter(is_free).collect(),
        node: Some(screen.node).filter(|_| turn && screen.has_node_actions()),
        message: screen.selected_message().map(|message| message.id).filter(|_| turn),
        ..Scene::of_diagram(diagram)
    }
}

/// Draws the animation's caption, revealed as its events happen. Until the picture changes, the previous
/// caption stays dimmed.
fn draw_caption(painter: &mut Painter<'_>, screen: &LessonScreen, area: Area, hue: sheet::Hue<'_>) {
    let theme = painter.theme;
    let revealed = screen.playback.as_ref().map_or(usize::MAX, |playback| playback.frame().said);
    let caption = screen.runner.caption();
    let (blocks, revealed) =
        if revealed == 0 { (screen.lingering_text(), usize::MAX) } else { (&caption[..], revealed) };
    let is_old = blocks != caption;
    let mut char_count = 0;
    let mut looks: Vec<(String, (bool, u64))> = Vec::new();
    for block in blocks {
        if !looks.is_empty() {
            looks.push((String::from(" "), (true, 0)));
        }
        let parts = block.spans.iter().flat_map(|span| sheet::split_node_names(&span.words, hue));
        for (ch, hue) in parts.flat_map(|(part, hue)| part.chars().map(move |ch| (ch, hue))) {
            char_count += 1;
            looks.push((ch.into(), (char_count <= revealed, hue)));
        }
    }
    let rows = wrap_looks(&looks, area.columns.into());
    let wide = |row: &Vec<(String, _)>| row.iter().map(|(text, _)| width(text)).sum::<usize>();
    let longest = rows.iter().map(wide).max().unwrap_or(0) as u16;
    for (row, at) in rows.iter().zip(to_rect(area).rows()) {
        let mut column = at.x + at.width.saturating_sub(longest) / 2;
        for (text, (is_true, hue)) in row {
            let style = match hue {
                _ if is_old => theme.dim,
                0 => theme.strong,
                hue => theme.term_text(*hue).bold(),
            };
            let text = if *is_true { text.clone() } else { " ".repeat(width(text)) };
            column = painter.put(at, (column, at.y), &text, style);
        }
    }
}
