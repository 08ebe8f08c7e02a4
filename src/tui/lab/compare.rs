//! Begins and ends a [comparison](super::picture::comparison) of two runs.

use super::panes::Pane;
use super::picture::comparison::{has_leader_in_title, is_safe};
use super::{Lab, Notice};
use crate::catalog::Setup;
use crate::model::Diagnostic;
use crate::session::compare::Variation;
use crate::session::{OtherRun, Session};
use crate::storage::settings::Settings;
use crate::tui::home::{DEFAULT_LAB_NODES, DEFAULT_LAB_SEED};

/// The user's cluster in a new comparison of the protocols.
fn first_setup() -> Result<Setup, Diagnostic> {
    Variation::main_setup_for_protocols(DEFAULT_LAB_NODES, DEFAULT_LAB_SEED)
        .ok_or_else(|| Diagnostic::from_key("versus.impossible"))
}

impl Lab {
    /// A lab with Raft beside Multi-Paxos.
    pub(crate) fn with_raft_beside_multi_paxos(settings: &Settings) -> Result<Lab, Diagnostic> {
        let mut lab = Lab::with_side_journal(Session::new(first_setup()?)?, settings);
        lab.compare(Some(OtherRun::SameFaults(Variation::Protocol)));
        Ok(lab)
    }

    /// Shows another run beside this one, or with `None` stops doing so.
    pub fn compare(&mut self, other: Option<OtherRun>) {
        if let Some(OtherRun::SameFaults(variation)) = other {
            let copies_timeouts = matches!(variation, Variation::Protocol | Variation::Bugs)
                && self.run.facts().holds_elections();
            let key = if copies_timeouts { "versus.opened-with-timeouts" } else { "versus.opened" };
            self.notice = Some(Notice::Info(key.into()));
        }
        if let Err(error) = self.change_run(|editor| editor.compare_with(other)) {
            return self.refuse(error);
        }

        if self.run.compared_run().is_some() {
            self.search = None;
            self.panes.has_sequence = false;
            self.panes.has_inspector = false;
            self.focus(Pane::InFlight);
        }
    }

    /// Begins a run of Raft, with Multi-Paxos beside it.
    pub(crate) fn compare_protocols(&mut self) -> Result<(), Diagnostic> {
        let setup = first_setup()?;
        self.change_run(|editor| editor.attempt(|editor| editor.begin_run(setup)))?;
        self.compare(Some(OtherRun::SameFaults(Variation::Protocol)));
        Ok(())
    }

    /// Whether the picture shows two runs. A view of the user's run takes their place until it is closed.
    pub(crate) fn shows_comparison(&self) -> bool {
        self.run.compared_run().is_some()
            && self.search.is_none()
            && self.panes.side_pane().is_none()
            && matches!(self.panes.focus(), Pane::InFlight | Pane::Timeline)
            && !self.panes.has_sequence
            && !self.panes.has_inspector
    }

    /// Whether the titles of the two runs say who leads.
    pub(crate) fn names_leaders_in_titles(&self) -> bool {
        self.shows_comparison() && has_leader_in_title(self.run.facts())
    }

    /// Whether the other run is shown, and has violated a guarantee or contradicted a client.
    pub(crate) fn shows_other_run_failing(&self) -> bool {
        self.shows_comparison() && self.run.compared_run().is_some_and(|other| !is_safe(&other.facts))
    }
}
