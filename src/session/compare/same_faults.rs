//! Runs a twin that gets the main run's requests and faults, but delivers its own messages and fires its own timers.
//!
//! Another protocol or option sends other messages, so only *outside events* are copied: those that a client, an
//! administrator or a fault causes. [`roles`] decides which nodes they hit.
//!
//! The twin's clock advances as much as that of the main run. But the main run's clock stops when nothing is left to do
//! there, which would freeze a slower twin in the middle of a round. So the twin may *catch up* until it is as much at
//! [rest](Rest) as the main run. Its times are therefore not comparable.
//!
//! The twin depends only on the events of the main run and on their times, and not on the keys that caused them.

use crate::history::History;
use crate::model::{Activity, Event, Facts, NodeFacts, NodeId, Voters};
use crate::sim::{Refusal, Simulation, Step};
use roles::Roles;

mod roles;

/// How far the twin may catch up after each outside event or change of leader: two of the longest election timeouts.
const CATCH_UP_MS: u64 = 600;

/// What ties the twin to the main run at one moment.
#[derive(Clone, Copy, Debug)]
pub(super) struct Coupling {
    /// How far the twin's clock is ahead.
    lead_ms: u64,
    /// How much further it may get ahead.
    allowance_ms: u64,
    /// Whether the twin's timers wait for the main run's first candidate.
    awaits_candidate: bool,
    main_leader: Option<NodeId>,
    /// Whether a leader of the main run reaches a majority.
    is_main_available: bool,
    has_slow_links: bool,
    roles: Roles,
}

impl Coupling {
    /// The coupling of two runs in their initial states.
    pub fn new(main: &dyn Simulation, twin: &dyn Simulation) -> Coupling {
        let has_equal_timeouts = [main, twin].into_iter().any(|cluster| {
            let range = cluster.profile().timers.first().map(|timer| timer.timeout_range(cluster.config()));
            range.is_some_and(|range| range.start() == range.end())
        });
        let main_leader = leader_of(&main.facts());
        Coupling {
            lead_ms: 0,
            allowance_ms: CATCH_UP_MS,
            awaits_candidate: main_leader.is_none() && !has_equal_timeouts,
            main_leader,
            is_main_available: is_available(main),
            has_slow_links: false,
            roles: Roles::default(),
        }
    }

    /// Takes the twin through a step of the main run. Fails if the step is an outside event that is impossible there.
    pub fn follow(&mut self, twin: &mut History, main: &dyn Simulation, step: &Step) -> Result<(), Refusal> {
        let new_status = step.change.as_ref().filter(|(before, after)| before.status != after.status);
        if !self.awaits_candidate {
            self.run_until(twin, step.time + self.lead_ms)?;
        } else if let Some((_, node)) = new_status
            && matches!(node.activity(), Activity::Asks | Activity::Leads)
        {
            self.start_first_election(twin, node.id, step)?;
        }

        let copied = if is_from_outside(&step.event) { self.copy(twin, main, step) } else { Ok(()) };

        if new_status.is_some() || is_from_outside(&step.event) {
            let facts = main.facts();
            self.has_slow_links = !facts.slow.is_empty();
            let leader = leader_of(&facts);
            if std::mem::replace(&mut self.main_leader, leader) != leader {
                self.allowance_ms = CATCH_UP_MS;
            }
        }
        self.is_main_available = is_available(main);

        if !self.awaits_candidate && self.allowance_ms > 0 && twin.present().next().is_some() {
            let rest = Rest::of(main);
            self.catch_up(twin, step.time, |twin| rest == Rest::Busy || Rest::of(twin) >= rest)?;
        }
        copied
    }

    /// Lets the same node campaign first, so that the two pictures differ only where the algorithms do.
    fn start_first_election(&mut self, twin: &mut History, node: NodeId, step: &Step) -> Result<(), Refusal> {
        self.awaits_candidate = false;
        let Some(&(timer, _)) = twin.present().node(node).timers.first() else { return Ok(()) };
        twin.act(&Event::Fire(node, timer, None), step.time, false)?;

        // Multi-Paxos campaigns because of a request, which Raft would reject during its election.
        if is_from_outside(&step.event) {
            self.catch_up(twin, step.time, |twin| Rest::of(twin) > Rest::Busy)?;
        }
        Ok(())
    }

    fn copy(&mut self, twin: &mut History, main: &dyn Simulation, step: &Step) -> Result<(), Refusal> {
        // The user has waited for the main run's election, and could not wait for the twin's.
        if self.is_main_available {
            self.catch_up(twin, step.time, is_available)?;
        }
        self.allowance_ms = CATCH_UP_MS;

        let event = self.roles.translate(&step.event, main, self.main_leader, &twin.present().facts())?;
        let copied = twin.act(&event, step.time + self.lead_ms, false)?;
        // A request can make Multi-Paxos campaign before Raft does, and that ballot must not stand still.
        self.awaits_candidate &= copied.sent.is_empty();
        Ok(())
    }

    /// The next event of the schedule. As in the lab's phases, messages arrive in the order in which they were sent, unless
    /// a link is slow. Otherwise the twin's trail would look more tangled than the main run's, whatever its protocol.
    fn next_event(&self, twin: &dyn Simulation) -> Option<(Event, u64)> {
        let (scheduled, time) = twin.next()?;
        let keeps_order = scheduled.message().is_some() && !self.has_slow_links;
        Some((if keeps_order { twin.oldest()? } else { scheduled }, time))
    }

    fn run_until(&self, twin: &mut History, end: u64) -> Result<(), Refusal> {
        while let Some((event, time)) = self.next_event(twin.present()).filter(|(_, time)| *time <= end) {
            twin.act(&event, time, true)?;
        }
        Ok(())
    }

    /// Runs the twin ahead until a condition holds, or its allowance is used up.
    fn catch_up(
        &mut self,
        twin: &mut History,
        main_time: u64,
        is_done: impl Fn(&dyn Simulation) -> bool,
    ) -> Result<(), Refusal> {
        while !is_done(twin.present())
            && let Some((event, time)) = self.next_event(twin.present())
        {
            let wait_ms = time.saturating_sub(main_time + self.lead_ms);
            if wait_ms > self.allowance_ms {
                break;
            }
            self.allowance_ms -= wait_ms;
            self.lead_ms += wait_ms;
            twin.act(&event, time, true)?;
        }
        Ok(())
    }
}

fn is_from_outside(event: &Event) -> bool {
    event.message().is_none() && !matches!(event, Event::Fire(..) | Event::Turn(_))
}

fn is_available(cluster: &dyn Simulation) -> bool {
    cluster.clients().service.state.works
}

/// The newest leader, unless a majority has moved on without its knowledge.
pub(crate) fn leader_of(facts: &Facts) -> Option<NodeId> {
    facts.newest_leader().filter(|leader| facts.superseded_by(leader).is_none()).map(|leader| leader.id)
}

/// How little is left to happen in a cluster.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Rest {
    Busy,
    /// No message is in transit.
    Quiet,
    /// Nor will a timer cause more than idle heartbeats.
    Steady,
}

impl Rest {
    fn of(cluster: &dyn Simulation) -> Rest {
        if cluster.oldest().is_some() {
            return Rest::Busy;
        }
        let facts = cluster.facts();
        let mut running = facts.nodes.iter().filter(|node| node.up && !node.paused);
        if running.all(|node| is_steady(node, &facts)) { Rest::Steady } else { Rest::Quiet }
    }
}

/// Whether a node will neither time out nor learn anything from a heartbeat.
fn is_steady(node: &NodeFacts, facts: &Facts) -> bool {
    let sends_heartbeats = |node: &NodeFacts| node.timers.iter().any(|(timer, _)| timer.is_heartbeat());
    let progress = |node: &NodeFacts| (node.epoch, node.committed(), node.log().map(|log| log.last_index()));

    let mut is_timer_reset = false;
    for leader in facts.leaders().filter(|leader| sends_heartbeats(leader) && !leader.paused) {
        if leader.id == node.id {
            is_timer_reset |= Voters::of(node, facts).is_quorum(facts.connected_to(node.id));
        } else if facts.arrives(leader.id, node.id) {
            if node.activity() != Activity::Rests || progress(node) != progress(leader) {
                return false;
            }
            is_timer_reset = true;
        }
    }
    is_timer_reset || node.timers.iter().all(|(timer, _)| timer.is_heartbeat())
}
