//! The timeline, with a row per branch and a mark per step.
//!
//! ```text
//! main      tt····c·····◆··
//! without        ╰⊗··t··
//! ```
//!
//! The history is a tree, because the user can go back and try something else. A step's *depth* is its distance from
//! the start, and decides its column. A branch runs from its *fork* to its *tip*. A long run does not fit, so only the
//! depths in a [`VisibleDepths`] around the current step are drawn.

use super::drawing::{PaneContext, register_click};
use super::request::PaneRequest;
use super::{Pane, Target};
use crate::model::Event;
use crate::sim::history::MomentId;
use crate::sim::history::timeline::Landmark;
use crate::sim::script::ScriptCommand;
use crate::tui::action::{LabCommand, UiCommand};
use crate::tui::lab::run::LabRun;
use crate::tui::widgets::paint::{Painter, below};
use crate::util::text_layout::{cut, width};
use ratatui::layout::Rect;
use ratatui::style::Style;
use tree::{BranchRow, VisibleDepths};

pub(crate) mod legend;
pub mod tree;

/// A longer name of a branch is cut.
pub const MAX_NAME_WIDTH: usize = 18;
/// The columns that the steps keep before the command that returns to a branch is shown.
const MIN_STEP_COLUMNS: usize = 24;

/// The columns around the names: the mark before them, and two blanks after them.
const NAME_MARGINS: u16 = 3;
/// The columns between the steps and the command that returns to a branch.
const WAY_BACK_GAP: u16 = 2;

/// Where the branches and their steps are drawn.
struct Grid {
    rows: Vec<BranchRow>,
    window: VisibleDepths,
    name_width: usize,
    /// The column of the first step.
    left: u16,
    /// The column after the last step.
    right: u16,
    /// How to return to the earlier branch, if there is room to say so.
    way_back: Option<String>,
}

impl Grid {
    /// Divides the width among the names, the steps and the way back. The last column stays free.
    fn fit(area: Rect, cx: PaneContext<'_>) -> Grid {
        let history = cx.run.session().history();
        let longest_name = history.branches().iter().map(|branch| width(&branch.name)).max().unwrap_or(0);
        let name_width = longest_name.min(MAX_NAME_WIDTH).min(usize::from(area.width) / 4);
        let left = area.x + name_width as u16 + NAME_MARGINS;

        let mut columns = usize::from(area.right() - 1 - left);
        let way_back = way_back(cx).filter(|text| width(text) + MIN_STEP_COLUMNS < columns);
        if let Some(text) = &way_back {
            columns -= width(text) + usize::from(WAY_BACK_GAP);
        }

        let rows = tree::rows(history);
        let deepest = rows.iter().map(|row| row.tip_depth).max().unwrap_or(0);
        let window = VisibleDepths::new(deepest, history.depth(history.cursor()), columns as u64);
        Grid { rows, window, name_width, left, right: left + columns as u16, way_back }
    }

    /// The screen column of the steps at this depth.
    fn column(&self, depth: u64) -> u16 {
        self.left + self.window.column(depth) as u16
    }
}

/// Moves one step back or forward through the known steps. It never creates new ones.
pub(crate) fn move_through_history(by: isize, run: &LabRun) -> Option<PaneRequest> {
    let history = run.session().history();
    if by < 0 && history.cursor() > 0 {
        Some(PaneRequest::Run(ScriptCommand::Back(1)))
    } else if by > 0 && history.has_future() {
        Some(PaneRequest::Run(ScriptCommand::Forward(1)))
    } else {
        None
    }
}

/// Goes to the branch that is this many rows below the current one.
pub(crate) fn move_selection(by: isize, run: &LabRun) -> Option<PaneRequest> {
    tree::neighboring_branch(run.session().history(), by).map(|index| switch_to_branch(index, run))
}

pub(crate) fn switch_to_branch(index: usize, run: &LabRun) -> PaneRequest {
    PaneRequest::Run(ScriptCommand::SwitchBranch(run.session().history().branches()[index].name.clone()))
}

/// Draws the branches that fit, and below them the other runs. `is_closed_next` says that `esc` would close them.
pub fn draw(painter: &mut Painter<'_>, area: Rect, is_closed_next: bool, cx: PaneContext<'_>) {
    let PaneContext { theme, run, panes, .. } = cx;
    let current = run.session().history().branch_index();
    let grid = Grid::fit(area, cx);

    // Other runs get the rows that the branches leave.
    let room = grid.rows.len().min(area.height.into());
    draw_other_runs(painter, below(area, room as u16), cx);

    let (up, down) = theme.glyphs.scroll;
    let shown = tree::visible_rows(&grid.rows, current, run.previously_shown_branch(), room);
    for (position, (&index, line)) in shown.iter().zip(area.rows()).enumerate() {
        let is_selected = grid.rows[index].branch == current && panes.focus() == Pane::Timeline;
        let has_hidden_above = position == 0 && index > 0;
        let has_hidden_below = position + 1 == room && index + 1 < grid.rows.len();
        let mark = if is_selected {
            theme.glyphs.selected
        } else if has_hidden_above {
            up
        } else if has_hidden_below {
            down
        } else {
            " "
        };
        draw_branch(painter, line, &grid, index, mark, is_closed_next, cx);
    }
}

/// Draws the grid's row with this index: the mark, the name of the branch, its steps, and the way back to it.
fn draw_branch(
    painter: &mut Painter<'_>,
    line: Rect,
    grid: &Grid,
    index: usize,
    mark: &str,
    is_closed_next: bool,
    cx: PaneContext<'_>,
) {
    let PaneContext { theme, run, .. } = cx;
    let history = run.session().history();
    let branch = grid.rows[index].branch;

    let name = cut(&history.branches()[branch].name, grid.name_width, theme.glyphs.more);
    let style = if branch == history.branch_index() { theme.strong } else { theme.dim };
    painter.put(line, (line.x, line.y), &format!("{mark}{name}"), style);
    register_click(painter, line, Pane::Timeline, Some(Target::Branch { index: branch }));

    draw_steps(painter, line, grid, index, cx);
    let Some(way_back) = &grid.way_back else { return };
    let start = (grid.right + WAY_BACK_GAP, line.y);
    if run.previously_shown_branch() == Some(branch) {
        painter.put(line, start, way_back, theme.dim);
    } else if branch == history.branch_index() && is_closed_next {
        painter.put(line, start, cx.catalog.get("pane.close-timeline"), theme.dim);
    }
}

/// Says how to return to the branch that the user came from.
fn way_back(cx: PaneContext<'_>) -> Option<String> {
    let branch = &cx.run.session().history().branches()[cx.run.previously_shown_branch()?];
    Some(cx.catalog.fill("pane.way-back", &[("name", branch.name.clone().into())]))
}

/// Draws a row for each of the session's other runs, the last one first. A click switches to it.
fn draw_other_runs(painter: &mut Painter<'_>, area: Rect, cx: PaneContext<'_>) {
    let runs: Vec<(String, usize)> = cx.run.session().other_runs().collect();
    for ((name, steps), row) in runs.into_iter().rev().zip(area.rows()) {
        let values = [("name", name.clone().into()), ("count", steps.into())];
        painter.put(row, (row.x + 1, row.y), &cx.catalog.fill("pane.other-run", &values), cx.theme.dim);
        painter.register_click(
            row,
            Some(UiCommand::LabCommand(LabCommand::Run(ScriptCommand::SwitchBranch(name)))),
        );
    }
}

/// Draws the steps of the branch in the grid's row with this index.
fn draw_steps(painter: &mut Painter<'_>, line: Rect, grid: &Grid, index: usize, cx: PaneContext<'_>) {
    let PaneContext { theme, run, .. } = cx;
    let row = &grid.rows[index];
    let window = grid.window;

    // The line from a branch above this one to its child below passes through this row.
    for other in &grid.rows[index + 1..] {
        if other.parent_row.is_some_and(|parent| parent < index) && window.contains(other.fork_depth) {
            painter.put(line, (grid.column(other.fork_depth), line.y), theme.glyphs.pass, theme.faint);
        }
    }

    for depth in window.first.max(row.fork_depth)..=window.last.min(row.tip_depth) {
        let column = grid.column(depth);
        if row.parent_row.is_some() && depth == row.fork_depth {
            painter.put(line, (column, line.y), theme.glyphs.fork, theme.dim);
            continue;
        }
        let moment =
            if depth == 0 { Some(0) } else { run.session().history().moment_created_on(row.branch, depth) };
        let (sign, style) = moment_glyph(cx, moment.unwrap_or(0));
        painter.put(line, (column, line.y), sign, style);
        if let Some(id) = moment {
            let cell = Rect::new(column, line.y, window.columns_per_step as u16, 1);
            register_click(painter, cell, Pane::Timeline, Some(Target::Moment(id)));
        }
    }

    // The numbers of the steps that are out of view cover the ends of the row.
    let (before, after) = window.hidden_counts(row);
    if before > 0 {
        painter.put(line, (grid.left, line.y), &format!("{before}{}", theme.glyphs.more), theme.dim);
    }
    if after > 0 {
        let text = format!("{}{after}", theme.glyphs.more);
        painter.put(line, (grid.right + 1 - width(&text) as u16, line.y), &text, theme.dim);
    }
}

/// The mark for a step. Crashes, restarts, requests and timeouts show the letter of their key.
fn moment_glyph(cx: PaneContext<'_>, id: MomentId) -> (&'static str, Style) {
    let theme = cx.theme;
    let history = cx.run.session().history();
    let moment = history.moment(id);
    let has_violation = moment.is_some_and(|moment| !moment.summary.violated_guarantees.is_empty());
    let style = if has_violation { theme.bad } else { theme.strong };

    if id == history.cursor() {
        return (theme.glyphs.here, style);
    }
    if has_violation {
        return (theme.glyphs.no, style);
    }
    if let Some(glyph) = landmark(cx, id) {
        return (glyph, style);
    }

    match moment.map(|moment| &moment.event) {
        Some(Event::Crash(_)) => ("k", style),
        Some(Event::Restart(_)) => ("r", style),
        Some(Event::Request(..)) => ("c", style),
        Some(Event::Timeout(_, timer, _)) if !timer.is_heartbeat => ("t", style),
        _ => (theme.glyphs.wait, theme.dim),
    }
}

/// The symbol for a notable step.
fn landmark(cx: PaneContext<'_>, id: MomentId) -> Option<&'static str> {
    let glyphs = cx.theme.glyphs;
    let moment = cx.run.session().history().moment(id)?;
    Some(match moment.summary.changed_fields.landmark()? {
        Landmark::NewLeader => glyphs.leader,
        Landmark::Overwritten => glyphs.overwritten,
        Landmark::ClientReply => glyphs.yes,
    })
}
