//! Plays runs for the grader, which tests a learner's server, and shows it every step that a node takes.
//!
//! Unlike [`random_runs`](super::random_runs), it includes events that would make no good question for a learner.

use super::questions::{CLUSTER_KINDS, ClusterKind, Trap};
use super::random_events::{EVENTS_PER_RUN, random_event, random_setup};
use super::random_runs::Arrival;
use super::rng::{Rng, random_expendable_node};
use super::view::NodeView;
use crate::catalog::Setup;
use crate::model::{Diagnostic, Event};
use crate::session::Session;
use crate::sim::{Simulation, Step};

/// An event at a node, with the step of the protocol.
pub(crate) struct ObservedStep<'a> {
    pub(crate) setup: &'a Setup,
    /// The events before it.
    pub(crate) earlier_events: &'a [Event],
    /// The cluster before it.
    pub(crate) before: &'a dyn Simulation,
    /// The kind of a message, the name of a timer, or `request`.
    pub(crate) event_kind: &'static str,
    pub(crate) step: &'a Step,
    /// The traps of practice questions that are set in this step.
    pub(crate) traps: Vec<&'static Trap>,
}

/// Plays a run, and calls `visit` for each event at a node.
pub(crate) fn walk(
    protocol: &str,
    seed: u64,
    visit: &mut dyn FnMut(&ObservedStep<'_>),
) -> Result<(), Diagnostic> {
    let kind = basic_cluster_kind(protocol)?;
    let mut rng = Rng::new(seed);
    let setup = random_setup(kind, &mut rng, seed)?;
    let mut sim = setup.start()?;
    let mut observer = Observer { kind, setup: &setup, events: Vec::new(), visit };

    for _ in 0..EVENTS_PER_RUN {
        let Some(event) = random_event(&mut rng, kind, &*sim, &sim.messages_in_flight()) else { break };
        let before = sim.fork();

        // Clients do not always ask the leader, so each request is also tried at a random node, outside the run.
        if let Event::Request(_, command) = &event
            && let Some(other) = random_expendable_node(&mut rng, &*before)
            && let Ok(step) = before.fork().apply(&Event::Request(other, command.clone()), before.time())
        {
            observer.observe(&*before, &step);
        }

        let Ok(step) = sim.apply(&event, sim.time()) else { continue };
        observer.observe(&*before, &step);
        observer.events.push(event);
    }
    Ok(())
}

/// Like [`walk`], for an existing run.
pub(crate) fn walk_session(
    session: &Session,
    visit: &mut dyn FnMut(&ObservedStep<'_>),
) -> Result<(), Diagnostic> {
    let setup = session.setup();
    let kind = basic_cluster_kind(setup.profile().name)?;
    let mut sim = setup.start()?;
    let mut observer = Observer { kind, setup, events: Vec::new(), visit };

    let history = session.history();
    for moment in history.moments_to(history.cursor()) {
        let before = sim.fork();
        let step = sim.apply(&moment.event, moment.time).map_err(Diagnostic::new)?;
        observer.observe(&*before, &step);
        observer.events.push(moment.event.clone());
    }
    Ok(())
}

/// The basic kind of cluster for a protocol.
fn basic_cluster_kind(protocol: &str) -> Result<&'static ClusterKind, Diagnostic> {
    let kind = CLUSTER_KINDS.iter().copied().find(|kind| kind.protocol == protocol);
    kind.ok_or_else(|| Diagnostic::from_key("practice.trouble.nothing"))
}

/// Passes the steps of one run to a visitor.
struct Observer<'a> {
    kind: &'static ClusterKind,
    setup: &'a Setup,
    /// The events so far.
    events: Vec<Event>,
    visit: &'a mut dyn FnMut(&ObservedStep<'_>),
}

impl Observer<'_> {
    /// Visits a step, if it is one in which a node handles a message, a request or a timer.
    fn observe(&mut self, before: &dyn Simulation, step: &Step) {
        let event = &step.event;
        let Some(arrival) = Arrival::new(event, &before.messages_in_flight()) else { return };
        let me = before.node(arrival.node);
        let node_count = usize::from(self.setup.config.nodes);
        let view = NodeView { node: &me, event, message: step.message.as_deref(), node_count };

        let mut traps = Vec::new();
        for question in self.kind.questions {
            if question.applies(arrival.about, &view) {
                traps.extend(question.traps.iter().filter(|trap| (trap.applies_when)(&view)));
            }
        }

        let event_kind = match event {
            Event::Timeout(_, timer, _) => timer.name,
            _ => arrival.about,
        };
        (self.visit)(&ObservedStep {
            setup: self.setup,
            earlier_events: &self.events,
            before,
            event_kind,
            step,
            traps,
        });
    }
}
