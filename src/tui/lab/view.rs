//! The lab: the status, the round tracker, the picture of the cluster, its logs or ballots, and the explanation of
//! the last step. [`layout`] places them, and panes open over them.
//!
//! The *panel* is the area in which one pane at a time opens over the others, such as the pseudocode or a search.
//! `Pane::Next` is the picture with its messages, `Pane::Now` the full explanation, and `Pane::Servers` the node
//! table.
//!
//! Nothing here knows a protocol. Everything that depends on the run is computed once per step, in
//! [`Lab::refresh`](crate::tui::lab::Lab::refresh), so a frame costs the same however long the run is.

use super::context::{Context, draw_scrolled, record_click, record_pane};
use super::inspector::view::text;
use super::layout::{self, LabLayout, LaneRows, Needs, StoryNeeds, TableRows};
use super::pane::Pane;
use super::story::view::Ending;
use super::timeline::{self, legend};
use super::tracker;
use super::{
    Notice, algorithm, comparison, explanation, inspector, map, search, sequence, side_panes, status, table,
};
use crate::i18n::text_layout::wrap;
use crate::tui::action::UiCommand;
use crate::tui::widgets::frame::{SIDES, has_frames};
use crate::tui::widgets::paint::{Painter, TextRow, Wording, below, to_rect};
use crate::tui::widgets::tracker::describe_round;
use crate::why::health;
use ratatui::layout::Rect;

pub(crate) mod touch;

/// The minimum size in columns and rows.
pub const MIN_SIZE: (u16, u16) = (40, 12);
/// The area in which a pane is laid out if only its text is needed. It is so large that little is wrapped.
const TEXT_ONLY_AREA: Rect = Rect { x: 0, y: 0, width: 240, height: 60 };

/// Draws the regions of the lab, then an open pane over them, and then the notice or the hint.
pub fn draw(painter: &mut Painter<'_>, cx: Context<'_>) {
    let screen = painter.buffer.area;
    let layout = LabLayout::of_lab(screen, cx);
    let has_panel = has_panel(cx);

    let regions: &[(Rect, DrawRegion)] = &[
        (layout.status.inner(SIDES), status::draw),
        (layout.tracker.inner(SIDES), tracker::draw),
        (layout.violation.inner(SIDES), draw_violation),
        (layout.sequence, sequence::view::draw),
        (layout.comparison, comparison::view::draw),
        (layout.algorithm, algorithm::view::draw_unfocused),
        (layout.inspector, inspector::view::draw),
        (layout.timeline, draw_timeline),
    ];
    let covered = if has_panel { layout.panel } else { Rect::ZERO };
    for (area, draw_region) in regions {
        let area = left_of(*area, covered);
        if !area.is_empty() {
            draw_region(painter, area, cx);
        }
    }

    let cluster = left_of(layout.cluster, covered);
    if !cluster.is_empty() {
        draw_cluster(painter, cluster, &layout, cx);
    }
    let logs = left_of(layout.logs, covered);
    if !logs.is_empty() {
        draw_logs(painter, logs, &layout, cx);
    }

    let words = left_of(explanation_area(&layout, screen, cx).inner(SIDES), covered);
    if let Some(ending) = Ending::of(cx) {
        ending.draw(painter, words, cx);
    } else if !words.is_empty() {
        sequence::view::draw_explanation(painter, words, !layout.violation.is_empty(), cx);
    }

    if has_panel {
        draw_panel(painter, layout.panel, cx);
        super::pages::draw_list(painter, layout.panel, cx);
    }

    // Without a row for hints, a notice covers the explanation, or the last row of an open pane.
    let hint_row = if layout.hint.intersects(covered) { Rect::ZERO } else { layout.hint };
    let last_panel_row = Rect { y: layout.panel.bottom() - 1, height: 1, ..layout.panel };
    let fallback = if has_panel {
        last_panel_row
    } else if layout.explanation.is_empty() {
        layout.logs
    } else if cx.lab.pictured_story().is_some() {
        // The first row has the verdict.
        below(layout.explanation, layout.explanation.height - 1)
    } else {
        layout.explanation
    };
    status::draw_notice(painter, hint_row, fallback, cx);
}

/// Whether a pane is open over the others.
fn has_panel(cx: Context<'_>) -> bool {
    let lab = cx.lab;
    let is_printing = matches!(lab.notice, Some(Notice::Text(_)));

    is_printing
        || lab.searches.condition.is_some()
        || lab.panes.side().is_some()
        || lab.panes.focus() == Pane::Now
}

impl LabLayout {
    /// The layout of a lab on this screen.
    pub fn of_lab(screen: Rect, cx: Context<'_>) -> LabLayout {
        let lab = cx.lab;
        let nodes = lab.facts.nodes.len();
        let columns = usize::from(screen.inner(SIDES).width);
        let has_cards = !lab.panes.has_sequence() && !has_panel(cx);
        let ending = Ending::of(cx);
        let mut needs = Needs {
            nodes,
            trackers: lab.tracker_rows(),
            // During playback, the cards would jump with every message.
            lanes: if lab.clock.playing { 0 } else { lab.cache.trail.least_height },
            has_observations: !lab.cache.overview.table.grid.observations.is_empty(),
            table: if has_cards && table::is_blank(screen, cx) {
                TableRows::NONE
            } else {
                table::rows(has_cards, cx)
            },
            table_with_facts: table::rows(false, cx),
            violation: status::violation(cx)
                .filter(|_| ending.is_none())
                .map_or(0, |text| wrap(&text, columns).len() as u16),
            has_long_explanation: lab.phases.captions.is_some(),
            has_long_notice: false,
            story: lab.pictured_story().map(|story| StoryNeeds {
                trail: u16::try_from(story.height).unwrap_or(u16::MAX),
                ending: ending.map(|ending| ending.lines(columns, cx).len() as u16),
                has_logs: !lab.facts.profile.purpose.one,
            }),
        };
        let mut layout = LabLayout::of(screen, &needs, &lab.panes);
        if lab.shows_comparison() && !has_panel(cx) {
            layout.place_comparison();
        } else if status::stall::is_crowded(&layout, cx) {
            needs.has_long_notice = true;
            layout = LabLayout::of(screen, &needs, &lab.panes);
        }

        // A menu over the lanes would cover half of the inspector.
        let is_covered = has_panel(cx) || (lab.panes.is_covered() && layout.algorithm.is_empty());
        if let Some(columns) = layout.inspector_width(screen, &lab.panes).filter(|_| !is_covered) {
            layout.place_inspector(
                inspector::view::height(cx, columns, screen),
                lab.facts.nodes.len(),
                screen,
            );
        }

        layout
    }
}

/// The rows of the explanation. It makes way for a long notice, and may use the row of a missing hint.
fn explanation_area(layout: &LabLayout, screen: Rect, cx: Context<'_>) -> Rect {
    if layout.explanation.is_empty() || layout.hint.is_empty() {
        return layout.explanation;
    }
    let lab = cx.lab;
    let has_hint = lab.cache.hint.is_some() || status::hint(cx, Wording::Short).is_some();
    let notice_rows = status::notice_lines(cx, screen).len() as u16;
    let taken = notice_rows.max(has_hint.into()) + u16::from(status::keeps_goal_row(cx, screen));
    Rect {
        height: (layout.explanation.height + layout.hint.height).saturating_sub(taken),
        ..layout.explanation
    }
}

fn draw_violation(painter: &mut Painter<'_>, area: Rect, cx: Context<'_>) {
    if let Some(text) = status::violation(cx) {
        painter.paragraph(area, &text, cx.theme.bad);
    }
}

/// A function that draws one region of the lab.
type DrawRegion = fn(&mut Painter<'_>, Rect, Context<'_>);

/// What is left of a region beside an open pane. Nothing is left of a region behind it.
fn left_of(region: Rect, pane: Rect) -> Rect {
    if region.intersects(pane) { Rect { width: pane.x.saturating_sub(region.x), ..region } } else { region }
}

/// Draws the notice again, at the bottom of a window that covers its usual row.
pub fn draw_covered_notice(painter: &mut Painter<'_>, window: Rect, hint: Rect, cx: Context<'_>) {
    if cx.lab.notice.is_none() || window.is_empty() {
        return;
    }
    let is_usual_row_hidden = hint.is_empty() || hint.y < window.bottom();
    if is_usual_row_hidden {
        let last_row = Rect { y: window.bottom() - 1, height: 1, ..window };
        status::draw_notice(painter, last_row, last_row, cx);
    }
}

/// Draws the picture in its frame.
fn draw_cluster(painter: &mut Painter<'_>, area: Rect, layout: &LabLayout, cx: Context<'_>) {
    let screen = painter.buffer.area;
    if has_frames(screen) {
        painter.pane(area, cx.catalog.get("map.title"), &[]);
    }
    record_click(painter, area, Pane::Next, None);
    record_pane(painter, area, Pane::Next, 0);

    // Beside an open pane, the cards are narrower than the layout has assumed.
    let inner = layout::map_inside(area, screen);
    let rows =
        if area == layout.cluster { layout.lanes } else { LaneRows::within(inner, cx.lab.facts.nodes.len()) };
    map::draw(painter, inner, rows, cx);
}

fn draw_map(painter: &mut Painter<'_>, area: Rect, cx: Context<'_>) {
    map::draw(painter, area, LaneRows::within(area, cx.lab.facts.nodes.len()), cx);
}

/// Draws the table to match the cards that have been drawn above it.
pub(super) fn draw_table(painter: &mut Painter<'_>, area: Rect, cx: Context<'_>) {
    let mut columns: Vec<_> =
        painter.hit_map.cards.iter().map(|(node, card)| (*node, to_rect(*card))).collect();
    let has_bodies = columns.iter().any(|(_, card)| card.height > 1);
    if columns.windows(2).any(|pair| pair[0].1.y != pair[1].1.y) {
        columns.clear();
    }
    table::draw(painter, area, &table::Cards { columns: &columns, has_bodies }, cx);
}

/// Draws the table, in a frame if the layout has one for it.
fn draw_logs(painter: &mut Painter<'_>, area: Rect, layout: &LabLayout, cx: Context<'_>) {
    let mut inner = layout.table.intersection(area);
    if layout.table != layout.logs {
        painter.pane(area, &cx.catalog.format(&cx.lab.cache.overview.table.title), &[]);
        // Without a spare row, the lower edge of the frame takes a lost write.
        inner.height += u16::from(inner.height == table::rows(true, cx).least && table::has_last_line(cx));
    }
    draw_table(painter, inner, cx);
}

fn draw_timeline(painter: &mut Painter<'_>, area: Rect, cx: Context<'_>) {
    let branches = legend::draw(painter, area, cx);
    timeline::draw(painter, branches, cx);
    record_pane(painter, area, Pane::Time, 0);
}

/// Draws the output of `show`, a search, a side pane or the full explanation.
fn draw_panel(painter: &mut Painter<'_>, area: Rect, cx: Context<'_>) {
    // The output of `show` stays until the next key.
    if let Some(Notice::Text(text)) = &cx.lab.notice {
        painter.clear(area, cx.theme.background);
        painter.paragraph(area.inner(SIDES), text, cx.theme.text);
        return painter.click(area, Some(UiCommand::Close));
    }

    let pane = cx.lab.panes.side().unwrap_or(Pane::Now);
    record_click(painter, area, pane, None);
    if let Some(task) = &cx.lab.searches.condition {
        let inner = painter.titled(area, &search::view::search_title(cx, task));
        painter.click(area, None);
        return painter.lines(inner, &search::view::search_lines(cx, task, inner.width.into()));
    }
    if pane == Pane::Algorithm {
        return algorithm::view::draw(painter, area, cx);
    }

    let title = match cx.lab.panes.title() {
        Some(key) => cx.catalog.get(&key).into(),
        None => explanation::view::title(cx),
    };
    let inner = painter.titled(area, &title);
    let rows = match pane {
        Pane::Now => explanation::view::full(cx, inner.width.into()),
        _ => side_panes::rows(inner.width, pane, cx),
    };
    let max_scroll = draw_scrolled(painter, inner, pane, cx, rows);
    record_pane(painter, area, pane, max_scroll);
}

/// The open pane as text, or else the last event, the state of the cluster and the hint.
pub fn screen_reader_lines(cx: Context<'_>) -> Vec<String> {
    if let Some(Notice::Text(text)) = &cx.lab.notice {
        return text.lines().map(String::from).collect();
    }
    if let Some(task) = &cx.lab.searches.condition {
        return search::view::search_lines(cx, task, usize::MAX).iter().map(ToString::to_string).collect();
    }

    match cx.lab.panes.side() {
        None => cluster_lines(cx),
        Some(Pane::Algorithm) => algorithm::view::screen_reader_lines(cx, TEXT_ONLY_AREA.width.into()),
        Some(pane) => {
            let mut lines = vec![cx.catalog.get(&pane.title()).into()];
            lines.extend(side_pane_rows(pane, cx).iter().map(|(_, line)| line.to_string()));
            lines
        }
    }
}

/// The rows of a side pane, without drawing it on the screen.
fn side_pane_rows(pane: Pane, cx: Context<'_>) -> Vec<TextRow> {
    side_panes::rows(TEXT_ONLY_AREA.width, pane, cx)
}

/// The explanation of the last step, the newest round, the state of the cluster, and the notice or the hint.
fn cluster_lines(cx: Context<'_>) -> Vec<String> {
    let Context { catalog, lab, .. } = cx;
    let mut lines: Vec<String> = if lab.panes.focus() == Pane::Now {
        explanation::view::full(cx, usize::MAX).iter().map(|(_, line)| line.to_string()).collect()
    } else {
        let text: String =
            explanation::view::sentences(cx).into_iter().flatten().map(|(text, _)| text).collect();
        vec![text.trim_end().into()]
    };
    lines.extend(Ending::of(cx).into_iter().flat_map(|ending| [ending.verdict, ending.reason]));
    lines.extend(lab.caption());
    lines.extend(sequence::view::selected_text(cx));
    if lab.is_inspecting() {
        lines.extend(text::screen_reader_lines(cx));
    }

    lines.extend(lab.tracked_round().and_then(|round| describe_round(round, catalog)));
    let health = health::at(lab.session.present(), lab.facts.time);
    lines.extend(health.iter().map(|text| catalog.format(text)));
    lines.push(status::verdict(cx, Wording::Full));
    lines.extend(status::violation(cx));
    lines.extend(comparison::view::screen_reader_lines(cx));

    if let Some((text, _)) = status::notice(cx).or_else(|| status::hint(cx, Wording::Full)) {
        lines.push(text.replace('`', ""));
    }
    lines
}
