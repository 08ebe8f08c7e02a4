//! The lab's picture without its words and its selection, for the slides of a script.

use super::picture::{map, table, tracker};
use crate::session::phase::PhasePlan;
use crate::session::{CommandError, Session};
use crate::sim::history::timeline::Timeline;
use crate::sim::script::ScriptCommand;
use crate::storage::journal::Journal;
use crate::tui::lab::context::Context;
use crate::tui::lab::layout::LaneRows;
use crate::tui::lab::run::narration::{ReachedBy, is_deliberate_drop};
use crate::tui::lab::status::safety;
use crate::tui::lab::{Lab, view};
use crate::tui::widgets::frame::SIDE_MARGINS;
use crate::tui::widgets::paint::{Painter, Wording};
use ratatui::layout::{Constraint, Layout, Rect};

/// The text of a larger picture would be under 16 pixels high on a slide of 1280 by 720 pixels.
pub const MAX_PICTURE_AREA: Rect = Rect { x: 0, y: 0, width: 88, height: 28 };

pub fn open(session: Session) -> Lab {
    let mut lab = Lab::new(session, Journal::default());
    lab.selection.is_hidden = true;
    lab
}

/// Catches up with the session, which has taken this many steps in the same run. Only their rows are bright.
pub fn refresh(lab: &mut Lab, steps: usize) {
    let from = lab.run.cache().moment;
    lab.change_run(|editor| editor.narrate_as(ReachedBy::Phase { from, steps }));
}

/// Replays the next phase within this many recorded steps, as `→` does. Returns the number of its steps, without the
/// heartbeats before it.
pub fn replay_phase(lab: &mut Lab, recorded: u64) -> Result<usize, CommandError> {
    let mut plan = lab.run.session().plan_phase(recorded);
    stop_at_drops(&mut plan);
    let steps = &plan.steps[plan.phase_start.unwrap_or(0)..];

    lab.change_run(|editor| {
        editor.run(ScriptCommand::Forward(plan.steps.len().max(1) as u64))?;
        let timeline = Timeline::of(editor.session().history());
        let from =
            timeline.moment_id(timeline.current_step_number() - steps.len() as u64).unwrap_or_default();
        editor.narrate_phase(from, steps);
        Ok(steps.len())
    })
}

/// Ends a plan with the first messages that the user has dropped, if it would pass over them.
fn stop_at_drops(plan: &mut PhasePlan) {
    let skipped = &plan.steps[..plan.phase_start.unwrap_or(0)];
    if let Some(first) = skipped.iter().position(is_deliberate_drop) {
        let count = skipped[first..].iter().take_while(|step| is_deliberate_drop(step)).count();
        plan.steps.truncate(first + count);
        plan.phase_start = Some(first);
    }
}

/// Draws the tracker, any injected bugs, the cards with their lanes, and the logs or ballots.
pub fn draw(painter: &mut Painter<'_>, lab: &Lab) {
    let cx = Context { theme: painter.theme, catalog: painter.catalog, lab };
    let rows = LaneRows::USUAL.within(MAX_PICTURE_AREA, lab.run.facts().nodes.len());
    // The spare row takes a lost write.
    let table_rows = table::rows(rows.cards > 1, cx.for_pane()).wanted + 1;

    let heights = [Constraint::Length(1), Constraint::Fill(1), Constraint::Length(table_rows)];
    let [top, lanes, logs] = Layout::vertical(heights).spacing(1).areas(MAX_PICTURE_AREA);
    tracker::draw(painter, top.inner(SIDE_MARGINS), cx.for_pane());
    let below_tracker = Rect { y: top.bottom(), ..top };
    painter.paragraph(
        below_tracker.inner(SIDE_MARGINS),
        &safety::injected_bugs(cx.for_pane(), Wording::Full),
        cx.theme.warn,
    );
    map::draw(painter, lanes, rows, cx.lab.map_state(), cx.for_pane());
    view::draw_table(painter, logs, cx);
}
