//! Opens and closes the panes. They share the screen, so opening one may close another.

use super::outcome::ClosedByEsc;
use super::panes::given_run::GIVEN_RUN_NAME;
use super::panes::pages::{self, Page};
use super::panes::scroll::Scroll;
use super::panes::{Pane, Target};
use super::{Lab, Notice};

impl Lab {
    pub(super) fn toggle_pane(&mut self, pane: Pane) {
        if pane == Pane::Inspector {
            self.toggle_inspector();
        } else {
            self.focus(if self.panes.focus() == pane { Pane::InFlight } else { pane });
        }
    }

    pub(super) fn toggle_printed_view(&mut self, name: &'static str) {
        let is_open = self.panes.side_pane() == Some(Pane::Printed) && self.panes.printed_view == name;
        self.panes.printed_view = name;
        self.focus(if is_open { Pane::InFlight } else { Pane::Printed });
    }

    pub(super) fn toggle_map(&mut self) {
        self.panes.has_map = !self.panes.has_map;
        self.panes.has_sequence = false;
        self.focus(Pane::InFlight);
    }

    /// Answers `esc`. It closes a printed text, or else the innermost open thing or a command's error.
    pub(crate) fn escape(&mut self) -> ClosedByEsc {
        let had_error = self.shows_command_error();
        let closed_notice = self.notice.take();
        if matches!(closed_notice, Some(Notice::PrintedView(_))) {
            return ClosedByEsc::Other;
        }

        let had_timeline = self.panes.has_timeline;
        let closed_something = self.close_innermost();
        if !closed_something && !had_error {
            ClosedByEsc::Lab
        } else if had_timeline && !self.panes.has_timeline {
            ClosedByEsc::Timeline
        } else {
            ClosedByEsc::Other
        }
    }

    /// Closes the innermost open thing: a search, playback, the sequence diagram, a comparison, a pane, the inspector or
    /// the timeline. Returns false if the lab itself is to be closed.
    fn close_innermost(&mut self) -> bool {
        if self.search.is_some() {
            self.search = None;
        } else if self.playback.playing {
            self.pause();
        } else if self.is_sequence_focused() {
            self.close_sequence();
        } else if self.shows_comparison() && self.panes.focus() == Pane::InFlight {
            self.compare(None);
            return !self.run.mode().is_opened_for_one_run();
        } else if self.has_open_pane() {
            self.close_pane();
        } else if self.panes.has_inspector {
            self.panes.has_inspector = false;
        } else if self.panes.has_timeline {
            self.toggle_timeline();
        } else {
            return false;
        }
        true
    }

    /// Takes one step out of the open pane: back to the earlier explanation, out of the zoom, or to the pending events.
    fn close_pane(&mut self) {
        let earlier = self.explanation.pop_previous();
        if self.panes.focus() == Pane::Explanation
            && let Some(earlier) = earlier
        {
            let request = self.explanation.return_to(earlier, self.selected_step());
            self.carry_out(request);
        } else if self.panes.is_zoomed {
            self.panes.is_zoomed = false;
        } else {
            self.focus(Pane::InFlight);
        }
    }

    /// Whether `esc` closes something before it leaves the lab.
    pub fn is_anything_open(&self) -> bool {
        self.has_open_pane()
            || self.playback.playing
            || self.panes.has_sequence
            || self.panes.has_inspector
            || self.panes.has_timeline
    }

    /// Whether the timeline is what `esc` would close.
    pub(crate) fn esc_closes_timeline(&self) -> bool {
        let has_other_use = self.has_open_pane()
            || self.playback.playing
            || self.panes.has_sequence
            || self.panes.has_inspector
            || self.panes.is_covered_by_overlay;
        self.panes.has_timeline && !has_other_use
    }

    /// Whether a search, a side pane or a comparison is open, or the focus has left the list of pending events.
    pub fn has_open_pane(&self) -> bool {
        self.search.is_some()
            || self.panes.side_pane().is_some()
            || self.panes.focus() != Pane::InFlight
            || self.shows_comparison()
    }

    /// Opens or closes the inspector. If another pane has taken its place, that closes instead.
    fn toggle_inspector(&mut self) {
        self.panes.has_inspector = !self.panes.is_inspecting();
        self.panes.has_sequence = false;
        self.sequence.clear_selection();
        self.focus(Pane::InFlight);

        // A node that was selected many steps ago is of less interest than the message that is due now.
        self.selection.node_selected_at =
            self.selection.was_node_just_acted_on(&self.run).then_some(self.run.cache().moment);
        self.inspector.scroll = Scroll::TOP;

        // If a timer is next, the mark moves to the message that is inspected.
        let inspected = self.selection.inspected_target(&self.run);
        if self.panes.has_inspector
            && matches!(inspected, Target::Message(_))
            && self.selection.selected_or_next_event(&self.run) != Some(inspected)
        {
            self.selection.event = Some(inspected);
        }
    }

    /// Switches between the sequence diagram and the map. If a pane covers the diagram, that closes instead.
    pub fn toggle_sequence(&mut self) {
        let is_covered = self.panes.side_pane().is_some() || self.panes.focus() == Pane::Explanation;
        self.panes.has_sequence = !self.panes.has_sequence || is_covered;
        self.sequence.clear_selection();
        self.focus(Pane::InFlight);
        self.update_sequence(None);
    }

    /// Whether the diagram is open, and no pane has taken the focus from it.
    fn is_sequence_focused(&self) -> bool {
        self.panes.has_sequence && self.panes.focus() == Pane::InFlight && self.panes.side_pane().is_none()
    }

    /// Clears the selected row, or closes the diagram if there is none.
    fn close_sequence(&mut self) {
        if self.selected_step().is_none() {
            self.panes.has_sequence = false;
        }
        self.sequence.clear_selection();
    }

    pub fn toggle_timeline(&mut self) {
        self.panes.has_timeline = !self.panes.has_timeline;
        if self.panes.focus() == Pane::Timeline {
            self.focus(Pane::InFlight);
        }
    }

    pub(crate) fn show_script_to_given_state(&mut self) {
        self.panes.printed_view = GIVEN_RUN_NAME;
        self.text_scrolls.insert(Pane::Printed, Scroll::TOP);
        self.focus(Pane::Printed);
    }

    /// Opens the past leaders, if there are any, before the timeline opens, and closes them before it closes.
    pub(crate) fn toggle_history_pages(&mut self) {
        let has_had_leader = self.run.facts().clients.availability.leaderships().next().is_some();
        if self.panes.has_timeline {
            if self.panes.side_pane() == Some(Pane::Printed) {
                self.focus(Pane::InFlight);
            }
        } else if let Some(name) = pages::history_pages(&self.run).next().filter(|_| has_had_leader) {
            self.panes.printed_view = name;
            self.focus(Pane::Printed);
        }
    }

    /// The other pages of the open view, unless a search or the output of `show` covers it.
    pub(super) fn other_pages(&self) -> Vec<Page> {
        let is_covered = self.search.is_some() || matches!(self.notice, Some(Notice::PrintedView(_)));
        if is_covered { Vec::new() } else { pages::other_pages(&self.run, &self.panes) }
    }
}
