//! The comparison of two runs, which replaces the lab's picture. The keys act on the user's run as always.

use crate::catalog::Setup;
use crate::diagram::trail::Trail;
use crate::diagram::trail::shown::{TrailRow, Viewpoint};
use crate::diagram::trail::unfolding::FoldedAttempt;
use crate::diagram::{Diagram, overview};
use crate::model::overview::NodeTable;
use crate::model::{Diagnostic, Facts, InjectedBug, UiText};
use crate::search::exact::fate::Fates;
use crate::session::clients::attempts::{self, AttemptRow};
use crate::session::compare::Variation;
use crate::session::{OtherRun, Session};
use crate::sim::history::MomentId;
use crate::tui::home::{NODES, SEED};
use crate::tui::lab::cache::{map_diagram, map_show};
use crate::tui::lab::panes::Pane;
use crate::tui::lab::{Lab, Notice};
use std::sync::Arc;

mod side;
pub(crate) mod view;

/// The most requests that are listed below a picture.
const MAX_REQUESTS: usize = 8;

/// The other run at the current step.
#[derive(Debug)]
pub(crate) struct ComparedRun {
    kind: OtherRun,
    /// Its own moment.
    moment: MomentId,
    trail: Trail,
    rows: Vec<Arc<TrailRow>>,
    folded: Vec<FoldedAttempt>,
    background: Vec<u64>,
    facts: Facts,
    diagram: Diagram,
    table: NodeTable,
    requests: Vec<AttemptRow>,
}

/// The user's cluster in a new comparison of the protocols.
fn first_setup() -> Result<Setup, Diagnostic> {
    Variation::main_setup_for_protocols(NODES, SEED).ok_or_else(|| Diagnostic::from_key("versus.impossible"))
}

/// Whether a run has neither violated a guarantee nor contradicted a client.
pub(crate) fn is_safe(facts: &Facts) -> bool {
    facts.safety.violations.is_empty() && facts.clients.violation.is_none()
}

impl Lab {
    /// A lab with Raft beside Multi-Paxos. It has no journal, so the user's last run can still be resumed.
    pub(crate) fn comparing_protocols() -> Result<Lab, Diagnostic> {
        let mut lab = Lab::unrecorded(Session::new(first_setup()?)?);
        lab.compare(Some(OtherRun::SameFaults(Variation::Protocol)));
        Ok(lab)
    }

    /// Shows another run beside this one, or with `None` stops doing so.
    pub fn compare(&mut self, other: Option<OtherRun>) {
        if let Some(OtherRun::SameFaults(variation)) = other {
            let copies_timeouts =
                matches!(variation, Variation::Protocol | Variation::Bugs) && self.facts.holds_elections();
            let key = if copies_timeouts { "versus.opened-with-timeouts" } else { "versus.opened" };
            self.notice = Some(Notice::Info(key.into()));
        }
        if let Err(error) = self.session.compare_for_drawing(other) {
            return self.refuse(error);
        }

        self.compared_run = None;
        self.update_trail();
        self.update_compared_run();
        if self.compared_run.is_some() {
            self.close_search();
            self.panes.show_sequence(false);
            self.panes.show_inspector(false);
            self.focus(Pane::InFlight);
        }
    }

    /// Begins a run of Raft, with Multi-Paxos beside it.
    pub(crate) fn compare_protocols(&mut self) -> Result<(), Diagnostic> {
        self.begin_run(first_setup()?)?;
        self.refresh();
        self.compare(Some(OtherRun::SameFaults(Variation::Protocol)));
        Ok(())
    }

    /// Whether the picture shows two runs. A view of the user's run takes their place until it is closed.
    pub(crate) fn shows_comparison(&self) -> bool {
        self.compared_run.is_some()
            && self.searches.condition.is_none()
            && self.panes.side().is_none()
            && matches!(self.panes.focus(), Pane::InFlight | Pane::Timeline)
            && !self.panes.has_sequence()
            && !self.panes.has_inspector()
    }

    /// Whether the titles of the two runs say who leads.
    pub(crate) fn names_leaders_in_titles(&self) -> bool {
        self.shows_comparison() && side::has_leader_in_title(&self.facts)
    }

    /// Whether the other run is shown, and has violated a guarantee or contradicted a client.
    pub(crate) fn shows_other_run_failing(&self) -> bool {
        self.shows_comparison() && self.compared_run.as_ref().is_some_and(|other| !is_safe(&other.facts))
    }

    /// The bug that only the other run has.
    pub(crate) fn compared_bug(&self) -> Option<&'static InjectedBug> {
        let other = self.compared_run.as_ref().filter(|other| matches!(other.kind, OtherRun::Bugs(_)))?;
        other.facts.injected_bugs.iter().copied().find(|bug| !self.facts.injected_bugs.contains(bug))
    }

    /// Brings the picture of the other run to the current step.
    pub(crate) fn update_compared_run(&mut self) {
        let earlier = self.compared_run.take();
        let Some(twin) = self.session.twin() else { return };
        if twin.has_excessive_workload() {
            self.compare(None);
            return self.refuse(UiText::plain("versus.too-much-work"));
        }

        let history = twin.history();
        let moment = history.cursor();
        let (mut trail, known_rows, known_attempts) =
            match earlier.filter(|earlier| earlier.kind == *twin.other()) {
                Some(unchanged) if unchanged.moment == moment => {
                    self.compared_run = Some(unchanged);
                    return;
                }
                Some(earlier) => (earlier.trail, earlier.rows, earlier.folded),
                None => (Trail::after(history, 0).watched_after(0), Vec::new(), Vec::new()),
            };

        let facts = twin.facts();
        let fates = Fates::new(history.cluster(), &facts, self.session.setup().given_state.is_empty());
        let requests = attempts::latest_attempts(&facts, &fates, MAX_REQUESTS);
        trail.find_results(history, None);
        let view = Viewpoint { history, moment, facts: &facts, show: &map_show(&facts) };
        self.compared_run = Some(ComparedRun {
            kind: twin.other().clone(),
            moment,
            rows: trail.last_rows(view, &known_rows),
            folded: trail.folded_attempts(view, &known_attempts),
            trail,
            background: super::trail::background_messages(history, &facts),
            diagram: map_diagram(&facts),
            table: overview::of(&facts).table,
            requests,
            facts,
        });
    }
}
