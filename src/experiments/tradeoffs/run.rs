//! Runs one design. The work is done in slices, so that a screen can handle keys in between.

use super::clients::Clients;
use super::finished_run::{ClusterState, commands_after, writes};
use super::{
    DURATION_MS, Design, END_MS, FIRST_REQUEST_MS, Fault, FaultAction, Figures, FinishedRun, Kind, Target,
};
use crate::model::Command;
use crate::session::Session;
use crate::sim::Simulation;
use crate::sim::script::ScriptCommand;
use std::collections::BTreeSet;

/// How long the repaired copy of a cluster runs. A slow message, a takeover and its updates take less together.
const SETTLE_MS: u64 = 600;
/// Why the simulator refuses none of a run's events.
const POSSIBLE: &str = "events are derived from the present state, and happen in order of time";

/// A run in progress.
#[derive(Debug)]
pub struct Run {
    design: Design,
    session: Session,
    clients: Clients,
    faults: Vec<Fault>,
    faults_done: usize,
    record: FinishedRun,
    /// The messages between nodes, from the first request until the first fault.
    healthy_messages: u64,
    /// After the end, a copy of the cluster in which everything is repaired. It shows which writes are lost for good.
    repaired: Option<Box<dyn Simulation>>,
}

/// Who acts next. At the same time, they act in this order.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Actor {
    Cluster,
    Client,
    Fault,
}

impl Run {
    pub(super) fn new(design: &Design, faults: &[Fault], seed: u64) -> Run {
        let mut session = Session::new(design.setup(seed)).expect("a design has only valid settings");
        // So n1 leads in both designs, and a fault hits the same role in each.
        if session.facts().leaders().next().is_none() {
            session.read("timeout n1", &mut |_| {}).expect("a node without a leader has a timer");
        }

        let states = vec![ClusterState::of(&session.facts(), session.history().cursor())];
        Run {
            design: design.clone(),
            session,
            clients: Clients::new(design),
            faults: faults.to_vec(),
            faults_done: 0,
            record: FinishedRun { states, ..FinishedRun::default() },
            healthy_messages: 0,
            repaired: None,
        }
    }

    /// Performs at most this many steps. Returns whether the run is complete.
    pub fn advance(&mut self, steps: usize) -> bool {
        for _ in 0..steps {
            let Some(repaired) = &mut self.repaired else {
                self.step();
                continue;
            };
            let Some((event, time)) = repaired.next_event().filter(|(_, time)| *time <= END_MS + SETTLE_MS)
            else {
                return true;
            };
            let step = repaired.apply(&event, time).expect(POSSIBLE);
            self.record.note_overwrite(&step, self.session.history().cursor());
        }
        false
    }

    fn step(&mut self) {
        let due = [
            self.session.cluster().next_event().map(|(_, time)| (time, Actor::Cluster)),
            self.clients.next_action_ms().map(|time| (time, Actor::Client)),
            self.faults.get(self.faults_done).map(|fault| (fault.at, Actor::Fault)),
        ];
        let Some((time, actor)) = due.into_iter().flatten().min().filter(|(time, _)| *time <= END_MS) else {
            self.repaired = Some(self.repaired_copy());
            return;
        };

        let earlier_moment = self.session.history().cursor();
        match actor {
            Actor::Cluster => {
                self.session.advance(&mut |_| {}).expect(POSSIBLE);
            }
            Actor::Client => {
                self.wait_until(time);
                self.clients.perform_next(&mut self.session);
            }
            Actor::Fault => {
                self.wait_until(time);
                return self.apply_next_fault();
            }
        }

        let history = self.session.history();
        if let Some(step) = history.last_step().filter(|_| history.cursor() != earlier_moment) {
            if (FIRST_REQUEST_MS..self.healthy_until()).contains(&time) {
                self.healthy_messages += step.sent.len() as u64;
            }
            self.record.observe(step, history.cursor(), || self.session.facts());
        }
    }

    fn healthy_until(&self) -> u64 {
        self.faults.first().map_or(DURATION_MS, |fault| fault.at)
    }

    fn wait_until(&mut self, time: u64) {
        self.session.run(ScriptCommand::SetClock { time_ms: time }, &mut |_| {}).expect(POSSIBLE);
    }

    fn apply_next_fault(&mut self) {
        let fault = self.faults[self.faults_done];
        self.faults_done += 1;

        let facts = self.session.facts();
        let sites = self.design.sites();
        match fault.events(&facts, sites) {
            Ok(events) => {
                self.record.applied.extend(fault.nodes(&facts, sites).map(|nodes| (fault, nodes)));
                for event in &events {
                    self.session.apply(event, &mut |_| {}).expect(POSSIBLE);
                }
                let state = ClusterState::of(&self.session.facts(), self.session.history().cursor());
                let heals = facts
                    .cut_links
                    .iter()
                    .zip(&state.unreachable_by_node)
                    .any(|(old, new)| !old.without(*new).is_empty());
                if heals && fault.action == FaultAction::Isolate {
                    self.record.partitions_that_healed_links.push(fault);
                }
                self.record.states.push(ClusterState { is_caused_by_fault: true, ..state });
            }
            Err(reason) => self.record.skipped_faults.push((fault, reason)),
        }
    }

    fn repaired_copy(&self) -> Box<dyn Simulation> {
        let mut copy = self.session.cluster().fork();
        for action in [FaultAction::Heal, FaultAction::Restart] {
            let repair = Fault { at: END_MS, action, target: Target::All };
            // A repair is refused if nothing is broken.
            for event in repair.events(&copy.facts(), self.design.sites()).unwrap_or_default() {
                copy.apply(&event, END_MS).expect(POSSIBLE);
            }
        }
        copy
    }

    /// Completes the run. Returns what the clients experienced, and the session that has every step.
    pub fn finish(mut self) -> (FinishedRun, Session) {
        self.advance(usize::MAX);
        let Run { design, session, clients, faults, mut record, healthy_messages, repaired, .. } = self;

        let nodes = repaired.into_iter().flat_map(|cluster| cluster.facts().nodes);
        let kept: BTreeSet<Command> = nodes.flat_map(|node| commands_after(&writes(&node), 0)).collect();
        record.requests = clients.finish(&session);
        for write in record.requests.iter_mut().filter(|request| request.kind == Kind::Write) {
            write.is_lost_or_stale = write.reply.is_some() && !kept.contains(&write.command);
        }

        record.outages = record.find_outages(&design);
        record.figures = Figures::of(&record, design.subject(), &faults, healthy_messages);
        (record, session)
    }
}
