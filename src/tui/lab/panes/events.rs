//! The selection among the [pending events](crate::tui::lab::run::pending). The selected one is previewed, and `space`
//! triggers it.

use super::{Pane, Target};
use crate::model::UiText;
use crate::tui::lab::Lab;
use crate::tui::list::step_wrapping;
use std::collections::BTreeSet;

pub(crate) mod view;

impl Lab {
    pub(crate) fn move_among_events(&mut self, by: isize) {
        // From a node, the inspector first returns to the message that is marked.
        let was_on_node = self.selection.node_selected_at.take().is_some();
        let by = if was_on_node && self.panes.has_inspector() { 0 } else { by };
        self.panes.reset_scroll(Pane::Inspector);

        // A duplicated message is listed twice, and the selection could never pass its second copy.
        let mut listed = BTreeSet::new();
        let mut pending = self.run.events_by_row();
        pending.retain(|target| if let Target::Message(id) = target { listed.insert(*id) } else { true });

        let current = self.selection.current_event(&self.run);
        let index = pending.iter().position(|target| Some(*target) == current).unwrap_or(0);
        let next = pending.get(step_wrapping(index, by, pending.len())).copied();
        if by != 0 && next == self.selection.event {
            self.refuse(UiText::plain("notice.nothing-to-select"));
        }
        self.selection.event = next;
        self.selection.previews_node = false;
    }
}
