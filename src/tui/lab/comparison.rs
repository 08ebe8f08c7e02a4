//! The pane that compares two runs by their trails: side by side on a wide screen, and otherwise one above the other.

use super::Lab;
use super::cache::{map_diagram, map_show};
use super::context::Context;
use super::map;
use crate::diagram::map::{LAB_CARD_ROWS, bodies_fit};
use crate::diagram::trail::Trail;
use crate::diagram::trail::shown::{TrailRow, Viewpoint};
use crate::diagram::{Diagram, overview};
use crate::model::overview::NodeTable;
use crate::model::{Facts, UiText};
use crate::session::OtherRun;
use crate::session::compare::text::{describe_impossible, describe_run};
use crate::tui::widgets::lanes::{self, LaneScene, Retrospect};
use crate::tui::widgets::node_table::TableView;
use crate::tui::widgets::paint::{Painter, below, shortened, to_area};
use ratatui::layout::Rect;
use std::sync::Arc;

/// The columns for each node from which the runs stand side by side.
const MIN_LANE_COLUMNS: u16 = 16;
/// The rows that a trail gets before the bodies of the cards and the logs do.
const USUAL_TRAIL_ROWS: u16 = 8;

/// The other run at the current step.
#[derive(Debug)]
pub(super) struct ComparedRun {
    kind: OtherRun,
    trail: Trail,
    rows: Vec<Arc<TrailRow>>,
    facts: Facts,
    diagram: Diagram,
    table: NodeTable,
}

/// One of the two pictures.
struct Side<'a> {
    heading: String,
    facts: &'a Facts,
    diagram: &'a Diagram,
    table: &'a NodeTable,
    rows: &'a [Arc<TrailRow>],
}

impl Lab {
    /// Brings the picture of the other run to the current step.
    pub(super) fn update_compared_run(&mut self) {
        let earlier = self.compared_run.take();
        let Some(twin) = self.session.twin() else { return };
        let history = twin.history();
        let (mut trail, known_rows) = match earlier {
            Some(earlier) if earlier.kind == *twin.other() => (earlier.trail, earlier.rows),
            _ => (Trail::after(history, 0), Vec::new()),
        };

        let facts = twin.facts();
        trail.find_results(history, None);
        let view = Viewpoint { history, moment: history.cursor(), facts: &facts, show: &map_show(&facts) };
        self.compared_run = Some(ComparedRun {
            kind: twin.other().clone(),
            rows: trail.last_rows(view, &known_rows),
            trail,
            diagram: map_diagram(&facts),
            table: overview::of(&facts).table,
            facts,
        });
    }
}

/// Draws both runs. The last row says so if the other run could not take the last step.
pub(super) fn draw(painter: &mut Painter<'_>, mut area: Rect, cx: Context<'_>) {
    let Context { theme, catalog, lab } = cx;
    let (Some(twin), Some(other)) = (lab.session.twin(), &lab.compared_run) else {
        return painter.paragraph(area, catalog.get("pane.beside-about"), theme.text);
    };

    let history = lab.session.history();
    if let Some(refusal) = twin.refusal(history.cursor()) {
        let text = shortened(&describe_impossible(refusal, catalog), area.width.into(), 1, theme.glyphs.more);
        let rows_above = area.height.saturating_sub(1);
        painter.paragraph(below(area, rows_above), &text.concat(), theme.warn);
        area.height = rows_above;
    }

    let [name, other_name] = twin.names(history, catalog);
    let sides = [
        Side {
            heading: describe_run(&name, &lab.facts, &other.facts, catalog),
            facts: &lab.facts,
            diagram: &lab.cache.diagram,
            table: &lab.cache.overview.table,
            rows: &lab.cache.trail.rows,
        },
        Side {
            heading: describe_run(&other_name, &other.facts, &lab.facts, catalog),
            facts: &other.facts,
            diagram: &other.diagram,
            table: &other.table,
            rows: &other.rows,
        },
    ];

    let nodes = lab.facts.config.nodes.max(other.facts.config.nodes);

    let is_wide = area.width >= 2 * MIN_LANE_COLUMNS * u16::from(nodes);

    // ratatui's `Layout` needs a lock that a browser does not provide. Halves of one height show the same parts.
    let half = if is_wide {
        Rect { width: area.width / 2 - 1, ..area }
    } else {
        Rect { height: area.height / 2, ..area }
    };
    let other_half = Rect { x: area.right() - half.width, y: area.bottom() - half.height, ..half };
    for (side, half) in sides.iter().zip([half, other_half]).filter(|_| half.height > 1) {
        side.draw(painter, half);
    }
    painter.click(area, None);
}

impl Side<'_> {
    fn draw(&self, painter: &mut Painter<'_>, area: Rect) {
        self.draw_heading(painter, area);
        let mut picture = below(area, 1);
        let nodes = self.facts.nodes.len();
        let has_bodies = picture.height >= LAB_CARD_ROWS + USUAL_TRAIL_ROWS && bodies_fit(area.width, nodes);
        let card_rows = if has_bodies { LAB_CARD_ROWS } else { 1 };

        let table_rows = nodes as u16 + 1;
        if self.table.grid.len > 0 && picture.height >= card_rows + USUAL_TRAIL_ROWS + table_rows {
            picture.height -= table_rows;
            let table = TableView { columns: Some(&[]), shrinks: true, ..TableView::new(self.table) };
            table.draw(painter, below(area, area.height - table_rows));
        }

        let map = map::scene(self.diagram, self.table, None);
        let scene = LaneScene {
            card_rows,
            trail: self.rows,
            has_results: true,
            facts: Some(self.facts),
            retrospect: Some(Retrospect::default()),
            ..LaneScene::new(&map)
        };
        lanes::draw(painter, to_area(picture), &scene);
    }

    /// Names the run, and its latest violation.
    fn draw_heading(&self, painter: &mut Painter<'_>, area: Rect) {
        let theme = painter.theme;
        let end = painter.put(area, area.as_position(), &self.heading, theme.accent);
        if let Some(violation) = self.facts.safety().violations.last() {
            let name =
                painter.catalog.format(&UiText::plain(format!("guarantee.{}.name", violation.guarantee)));
            painter.put(area, (end, area.y), &format!("  {} {name}", theme.glyphs.no), theme.bad);
        }
    }
}
