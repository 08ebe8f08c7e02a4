//! The selection among the [pending events](crate::tui::lab::run::pending). The selected one is previewed, and `space`
//! triggers it.

use super::{Pane, Target};
use crate::model::{AnyInFlight, UiText};
use crate::tui::lab::Lab;
use crate::tui::list::step_wrapping;
use std::collections::BTreeSet;

pub(crate) mod view;

impl Lab {
    /// The selected event, or by default the next one; `None` if nothing is pending.
    pub fn current_event(&self) -> Option<Target> {
        self.selection
            .event
            .or_else(|| self.run.upcoming_event())
            .or_else(|| self.run.first_arriving())
            .or_else(|| self.run.pending_events().first().copied())
    }

    /// The messages around the selected one, the later ones first; empty if the user has selected none.
    pub fn adjacent_messages(&self) -> Vec<Target> {
        let Some(selected) = self.selection.event else { return Vec::new() };
        let mut messages = self.run.events_by_row();
        messages.retain(|target| matches!(target, Target::Message(_)));
        let Some(index) = messages.iter().position(|target| *target == selected) else { return Vec::new() };

        let later = messages[index + 1..].iter();
        let earlier = messages[..index].iter().rev();
        later.chain(earlier).copied().collect()
    }

    /// The selected message. If a timer is selected, the first message that can arrive.
    pub fn selected_message(&self) -> Option<&AnyInFlight> {
        if let Some(Target::Message(id)) = self.current_event()
            && let Some(flight) = self.run.in_flight(id)
        {
            return Some(flight);
        }

        // The messages that can arrive come first in this list.
        self.run.pending_events().into_iter().find_map(|target| match target {
            Target::Message(id) => self.run.in_flight(id),
            _ => None,
        })
    }

    pub(crate) fn move_among_events(&mut self, by: isize) {
        // From a node, the inspector first returns to the message that is marked.
        let was_on_node = self.inspector.follows_node();
        self.inspector.follow_message();
        let by = if was_on_node && self.panes.has_inspector() { 0 } else { by };
        self.panes.reset_scroll(Pane::Inspector);

        // A duplicated message is listed twice, and the selection could never pass its second copy.
        let mut listed = BTreeSet::new();
        let mut pending = self.run.events_by_row();
        pending.retain(|target| if let Target::Message(id) = target { listed.insert(*id) } else { true });

        let current = self.current_event();
        let index = pending.iter().position(|target| Some(*target) == current).unwrap_or(0);
        let next = pending.get(step_wrapping(index, by, pending.len())).copied();
        if by != 0 && next == self.selection.event {
            self.refuse(UiText::plain("notice.nothing-to-select"));
        }
        self.selection.event = next;
        self.selection.previews_node = false;
    }
}
