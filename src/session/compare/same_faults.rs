//! Runs a twin that gets the main run's requests and faults, but sends its own messages and fires its own timers.
//!
//! Another protocol or option sends other messages, so only *outside events* are copied: those that a client, an
//! administrator or a fault causes. [`roles`] decides which nodes they hit, and [`ties`] makes the twin's messages
//! travel with the main run's.
//!
//! The twin's clock advances as much as that of the main run. But the main run's clock stops when nothing is left to do
//! there, which would freeze a slower twin in the middle of a round. So the twin may *catch up* until it is as much at
//! [rest](Rest) as the main run. Its times are therefore not comparable.
//!
//! The twin depends only on the events of the main run and on their times, and not on the keys that caused them.

use crate::account::event::is_reply;
use crate::history::{History, MomentId};
use crate::model::{Activity, AnyInFlight, Datum, Event, Facts, NodeFacts, NodeId, Verb, Voters};
use crate::sim::{Refusal, Simulation, Step};
use roles::Roles;
use ties::{Ties, apply_where, is_own, link_of};

mod roles;
mod ties;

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
    /// The main run's node that needs promises for a request which the twin's leader has already sent out. The twin stands
    /// still meanwhile, so that its entry travels with the main run's proposal.
    preparing: Option<NodeId>,
    /// The main run's step in which that wait last ended. Its older messages hold back none of the twin's.
    prepared_in: u64,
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
            preparing: None,
            prepared_in: 0,
            roles: Roles::default(),
        }
    }

    /// Takes the twin through a step of the main run. Fails if the step is an outside event that is impossible there.
    /// `twin_moment` gives the twin's moment after an earlier step of the main run.
    pub fn follow(
        &mut self,
        twin: &mut History,
        main: &dyn Simulation,
        step: &Step,
        twin_moment: impl Fn(u64) -> MomentId,
    ) -> Result<(), Refusal> {
        let new_status = step.change.as_ref().filter(|(before, after)| before.status != after.status);
        if self.is_moving() {
            let ties = self.ties(twin, main, step, twin_moment);
            self.run_until(twin, step, &ties)?;
            ties.mirror(main, step, twin, step.time + self.lead_ms)?;
        } else if self.awaits_candidate
            && let Some((_, node)) = new_status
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
        self.stop_waiting_for_promises(twin, main, step)?;

        if self.is_moving() && self.allowance_ms > 0 && twin.present().next().is_some() {
            let rest = Rest::of(main);
            let is_as_calm = |twin: &dyn Simulation| rest == Rest::Busy || Rest::of(twin) >= rest;
            self.catch_up(twin, step.time, is_as_calm)?;

            // The main run has made up for lost messages. The twin's retry may be slower, and must not miss the next fault.
            if !step.acknowledged().is_empty() && twin.present().oldest().is_none() {
                let waiting = main.clients().pending_count();
                self.catch_up(twin, step.time, |twin| twin.clients().pending_count() <= waiting)?;
                self.catch_up(twin, step.time, is_as_calm)?;
            }
        }
        copied
    }

    fn is_moving(&self) -> bool {
        !self.awaits_candidate && self.preparing.is_none()
    }

    fn ties(
        &self,
        twin: &History,
        main: &dyn Simulation,
        step: &Step,
        twin_moment: impl Fn(u64) -> MomentId,
    ) -> Ties {
        if !Ties::are_possible(main, twin.present()) {
            return Ties::default();
        }

        let roles = self.roles.for_messages(self.main_leader, &step.event, twin.present());
        let slow_links = if self.has_slow_links { twin.present().facts().slow } else { Vec::new() };
        let mut ties = Ties::new(slow_links.into_iter().map(|(link, _)| link).collect());

        let twin_step = |main_step| twin.depth(twin_moment(main_step));
        ties.add_messages(main, step, self.prepared_in, roles, twin_step);
        twin.present().flights().iter().rev().for_each(|flight| ties.add_partner(flight.message()));
        ties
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

        if is_request(&event) {
            self.align_request(twin, step, &copied)?;
        }
        Ok(())
    }

    /// Brings both runs to the same point of a new request, although only one of them may need promises first.
    fn align_request(&mut self, twin: &mut History, step: &Step, copied: &Step) -> Result<(), Refusal> {
        let (Some((_, asked)), Some((_, twin_asked))) = (&step.change, &copied.change) else { return Ok(()) };
        match (asked.activity(), twin_asked.activity()) {
            (Activity::Asks, Activity::Leads) if asked.profile != twin_asked.profile => {
                self.preparing = Some(asked.id);
            }
            (Activity::Leads, Activity::Asks) => self.collect_promises(twin, twin_asked.id, step.time)?,
            _ => {}
        }

        // A proposer accepts its own proposal at once, as a Raft leader stores its own entry.
        let time = step.time + self.lead_ms;
        apply_where(Verb::Deliver, |message| is_own(message) && !is_reply(message), twin, time)
    }

    /// Runs the twin's phase 1. It stands for an election that the main run has already won, so chance loses none of its
    /// messages.
    fn collect_promises(&mut self, twin: &mut History, node: NodeId, main_time: u64) -> Result<(), Refusal> {
        // Its own Prepare arrives at once, and then its own promise, which counts first like a candidate's own vote.
        for _ in 0..2 {
            apply_where(Verb::Deliver, is_own, twin, main_time + self.lead_ms)?;
        }

        while !has_finished_asking(twin.present(), node)
            && let Some((event, time)) = self.next_event(twin.present())
            && self.run_ahead_to(time, main_time)
        {
            let arrival = event.message().map(Event::Deliver);
            let possible = arrival.filter(|arrival| twin.present().check(arrival).is_ok());
            twin.act(&possible.unwrap_or(event), time, true)?;
        }
        Ok(())
    }

    /// Lets the twin go on once the main run's proposal has been sent, or will not be sent soon.
    fn stop_waiting_for_promises(
        &mut self,
        twin: &mut History,
        main: &dyn Simulation,
        step: &Step,
    ) -> Result<(), Refusal> {
        let Some(node) = self.preparing.map(|node| main.node(node)) else { return Ok(()) };
        let is_stalled = main.oldest().is_none() || matches!(step.event, Event::Fire(..));
        if node.up && node.activity() == Activity::Asks && !is_stalled {
            return Ok(());
        }
        self.preparing = None;
        self.prepared_in = step.number;
        if node.up {
            return Ok(());
        }

        // The node has crashed before it could propose, so the twin's entry must not get out either.
        let down = twin.present().facts().down();
        apply_where(Verb::Drop, |message| down.contains(message.from()), twin, step.time + self.lead_ms)
    }

    /// The next event of the schedule. As in the lab's phases, messages arrive in the order in which they were sent, unless
    /// a link is slow. Otherwise the twin's trail would look more tangled than the main run's, whatever its protocol.
    /// They also go before a timer that is [overdue](is_overdue).
    fn next_event(&self, twin: &dyn Simulation) -> Option<(Event, u64)> {
        let (scheduled, time) = twin.next()?;
        let keeps_order =
            !self.has_slow_links && (scheduled.message().is_some() || is_overdue(&scheduled, twin));
        Some((keeps_order.then(|| twin.oldest()).flatten().unwrap_or(scheduled), time))
    }

    /// Like [`Coupling::next_event`], but tied messages wait for the main run. As in the lab's phases, so do the timers,
    /// unless one fires in the main run's `step` or only slow links have tied messages.
    fn next_untied_event(&self, twin: &dyn Simulation, step: &Step, ties: &Ties) -> Option<(Event, u64)> {
        if ties.is_empty() {
            return self.next_event(twin);
        }

        // Usually the oldest message is tied, and everything waits for it.
        let is_timeout = matches!(step.event, Event::Fire(..));
        let oldest = twin.oldest().and_then(|arrival| arrival.message());
        if !is_timeout && !self.has_slow_links && oldest.is_some_and(|oldest| ties.contains(oldest)) {
            return None;
        }

        let facts = twin.facts();
        let paused = facts.paused();
        let in_transit =
            facts.messages.iter().filter(|flight| !flight.held && !paused.contains(flight.message().to()));
        let mut tied_links = Vec::new();
        let mut arrivals = Vec::new();
        for flight in in_transit {
            let message = flight.message();
            let is_behind_tied = if self.has_slow_links {
                tied_links.contains(&link_of(message))
            } else {
                !tied_links.is_empty()
            };
            // A proposer's own reply arrives with the tied ones.
            let is_own_reply = is_own(message) && is_reply(message);
            if ties.contains(message.id()) {
                tied_links.push(link_of(message));
            } else if !is_behind_tied && !is_own_reply {
                let arrives = facts.arrives(message.from(), message.to()) && !twin.will_lose(message.id());
                let verb = if arrives { Verb::Deliver } else { Verb::Drop };
                arrivals.push((verb.event(message.id()), flight.due.max(facts.time)));
            }
        }
        if !self.has_slow_links {
            arrivals.truncate(1);
        }

        let may_fire = is_timeout || tied_links.iter().all(|link| ties.is_slow(*link));
        let must_wait = |timeout: &Event| {
            !self.has_slow_links && is_overdue(timeout, twin) && timer_of(timeout) != timer_of(&step.event)
        };
        let timeout = next_timeout(twin, &facts).filter(|(timeout, _)| may_fire && !must_wait(timeout));
        arrivals.into_iter().chain(timeout).min_by_key(|(_, time)| *time)
    }

    /// Runs the twin up to the time of a step of the main run.
    fn run_until(&self, twin: &mut History, step: &Step, ties: &Ties) -> Result<(), Refusal> {
        let end = step.time + self.lead_ms;
        while let Some((event, time)) = self.next_untied_event(twin.present(), step, ties) {
            // A timer that expires at this very instant may not have fired in the main run either.
            let is_early = match (&event, &step.event) {
                (Event::Fire(node, ..), Event::Fire(fired, ..)) => node != fired,
                (event, _) => matches!(event, Event::Fire(..)),
            };
            if time > end || (time == end && is_early) {
                break;
            }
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
            && self.run_ahead_to(time, main_time)
        {
            twin.act(&event, time, true)?;
        }
        Ok(())
    }

    /// Moves the twin's clock to a time, and returns whether its allowance was enough for that.
    fn run_ahead_to(&mut self, time: u64, main_time: u64) -> bool {
        let wait_ms = time.saturating_sub(main_time + self.lead_ms);
        if wait_ms > self.allowance_ms {
            return false;
        }
        self.allowance_ms -= wait_ms;
        self.lead_ms += wait_ms;
        true
    }
}

/// The timeout that is due first, and its time.
fn next_timeout(cluster: &dyn Simulation, facts: &Facts) -> Option<(Event, u64)> {
    let running = facts.nodes.iter().filter(|node| node.up && !node.paused);
    let timers = running.flat_map(|node| node.timers.iter().map(|&(timer, due)| (node.id, timer, due)));
    let (node, timer, due) = timers.min_by_key(|(.., due)| *due)?;
    Some((Event::Fire(node, timer, cluster.choices(timer).iter().next()), due.max(facts.time)))
}

fn timer_of(event: &Event) -> Option<&'static str> {
    if let Event::Fire(_, timer, _) = event { Some(timer.name) } else { None }
}

/// Whether an event is a timeout that has been held back. Such timers expire together, so followers would campaign before
/// the next heartbeat could reach them.
fn is_overdue(event: &Event, cluster: &dyn Simulation) -> bool {
    let Event::Fire(node, timer, _) = event else { return false };
    cluster.node(*node).timers.iter().any(|(other, due)| other == timer && *due < cluster.time())
}

/// Whether a node leads and has received its late replies too, or else no message is in transit.
fn has_finished_asking(cluster: &dyn Simulation, node: NodeId) -> bool {
    let Some(oldest) = cluster.oldest().and_then(|arrival| arrival.message()) else { return true };
    let is_its_own = |flight: &AnyInFlight| flight.message().from() == node;
    cluster.node(node).activity() == Activity::Leads
        && cluster.flights_up_to(oldest).last().is_some_and(is_its_own)
}

pub(super) fn is_request(event: &Event) -> bool {
    matches!(event, Event::Request(..) | Event::Read(..) | Event::Again(..))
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
    let log_end = |node: &NodeFacts| node.log().map(|log| log.last_index());

    let mut is_timer_reset = false;
    for leader in facts.leaders().filter(|leader| sends_heartbeats(leader) && !leader.paused) {
        if leader.id == node.id {
            let has_quorum = Voters::of(node, facts).is_quorum(facts.connected_to(node.id));
            if has_quorum && awaits_acknowledgments(node) {
                return false;
            }
            is_timer_reset |= has_quorum;
        } else if facts.arrives(leader.id, node.id) {
            // Heartbeats leave a deposed leader's surplus entries alone, and its higher commit index too.
            let lacks_commit = matches!(leader.committed(), Datum::Number(index) if !node.is_final(index));
            let is_behind = node.epoch != leader.epoch || lacks_commit || log_end(node) < log_end(leader);
            if node.activity() != Activity::Rests || is_behind {
                return false;
            }
            is_timer_reset = true;
        }
    }
    is_timer_reset || node.timers.iter().all(|(timer, _)| timer.is_heartbeat())
}

/// Whether a leader has an entry that the replies to its next heartbeat can commit. That must be one of its own term.
fn awaits_acknowledgments(leader: &NodeFacts) -> bool {
    leader.log().is_some_and(|log| log.last_term() == leader.epoch && !leader.is_final(log.last_index()))
}
