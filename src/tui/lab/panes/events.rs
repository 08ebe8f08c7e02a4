//! The selection among the [pending events](crate::tui::lab::run::pending). The selected one is previewed, and `space`
//! triggers it.

use super::request::PaneRequest;
use super::{Panes, Target};
use crate::tui::lab::run::LabRun;
use crate::tui::lab::selection::Selection;
use crate::tui::list::{first_selection, step_wrapping};
use std::collections::BTreeSet;

pub(crate) mod view;

/// Whether `↑` and `↓` have anything else to select.
pub(crate) fn can_move_selection(mut selection: Selection, run: &LabRun, panes: &Panes) -> bool {
    move_selection(&mut selection, 1, run, panes).is_none()
}

pub(crate) fn move_selection(
    selection: &mut Selection,
    by: isize,
    run: &LabRun,
    panes: &Panes,
) -> Option<PaneRequest> {
    // From a node, the inspector first returns to the message that is marked.
    let was_on_node = selection.node_selected_at.take().is_some();
    let by = if was_on_node && panes.has_inspector { 0 } else { by };

    // A duplicated message is listed twice, and the selection could never pass its second copy.
    let mut listed = BTreeSet::new();
    let mut pending = run.events_by_row();
    pending.retain(|target| if let Target::Message(id) = target { listed.insert(*id) } else { true });

    let current = selection.selected_or_next_event(run);
    let index = match pending.iter().position(|target| Some(*target) == current) {
        Some(index) => step_wrapping(index, by, pending.len()),
        None => first_selection(by, pending.len()),
    };
    let next = pending.get(index).copied();
    let is_stuck = by != 0 && next == selection.event;

    selection.event = next;
    selection.previews_node_crash = false;
    is_stuck.then(|| PaneRequest::Refuse("notice.nothing-to-select".into()))
}
