//! Runs the twin through the time that one step of the main run has taken, while its [tied](super::ties) messages wait.

use super::apply;
use super::free_scheduler::{FreeScheduler, is_overdue};
use super::ties::{Link, TiedMessages, is_own, link_of};
use crate::model::{AnyEnvelope, Event, Facts};
use crate::protocol::classify::is_reply;
use crate::session::ChosenBy;
use crate::session::phase::{arrival_of, in_transit};
use crate::sim::history::History;
use crate::sim::{Refusal, Simulation};

/// Chooses the twin's events that come before one event of the main run.
pub(super) struct TiedScheduler<'a> {
    pub main_event: &'a Event,
    /// Without any, the twin follows its own schedule.
    pub ties: &'a TiedMessages,
    pub has_slow_links: bool,
}

/// The twin's messages in transit.
struct Traffic {
    /// The links on which a message waits for the main run.
    tied_links: Vec<Link>,
    /// The deliveries and losses that need not wait, with their times.
    arrivals: Vec<(Event, u64)>,
}

impl TiedScheduler<'_> {
    /// Runs the twin up to `end`, the time of the main run's event on the twin's clock.
    pub fn run_until(&self, twin: &mut History, end: u64) -> Result<(), Refusal> {
        while let Some((event, time)) = self.next_event(twin.cluster()) {
            // A timer that expires at this very instant may not have fired in the main run either.
            let is_early = match (&event, self.main_event) {
                (Event::Timeout(node, ..), Event::Timeout(fired, ..)) => node != fired,
                (event, _) => matches!(event, Event::Timeout(..)),
            };
            if time > end || (time == end && is_early) {
                break;
            }

            debug_assert!(
                !event.message().is_some_and(|message| self.ties.contains(message)),
                "a tied message moves only with its partner"
            );
            apply(twin, &event, time, ChosenBy::Scheduler)?;
        }
        Ok(())
    }

    /// The next event that need not wait for the main run. As in the lab's phases, timers wait for tied messages,
    /// unless one fires in the main run or only slow links have tied messages.
    fn next_event(&self, twin: &dyn Simulation) -> Option<(Event, u64)> {
        if self.ties.is_empty() {
            return FreeScheduler { has_slow_links: self.has_slow_links }.next_event(twin);
        }

        // Usually the oldest message is tied, and everything waits for it.
        let is_timeout = matches!(self.main_event, Event::Timeout(..));
        let oldest = twin.oldest_message_event().and_then(|arrival| arrival.message());
        if !is_timeout && !self.has_slow_links && oldest.is_some_and(|oldest| self.ties.contains(oldest)) {
            return None;
        }

        let facts = twin.facts();
        let Traffic { tied_links, arrivals } = self.traffic(twin, &facts);

        let may_fire = is_timeout || tied_links.iter().all(|link| self.ties.is_slow(*link));
        let must_wait = |timeout: &Event| {
            !self.has_slow_links
                && is_overdue(timeout, twin)
                && timer_of(timeout) != timer_of(self.main_event)
        };
        let timeout = next_timeout(twin, &facts).filter(|(timeout, _)| may_fire && !must_wait(timeout));
        arrivals.into_iter().chain(timeout).min_by_key(|(_, time)| *time)
    }

    /// One message of Raft stands for those of several slots, of which only the last is its partner. The others must not
    /// arrive sooner, or their replies would win races that Raft's reply loses.
    fn travels_with_partner(&self, message: &dyn AnyEnvelope, facts: &Facts) -> bool {
        let link = link_of(message);
        let mut on_link = in_transit(facts).map(|flight| &*flight.message).filter(|it| link_of(*it) == link);
        !self.ties.is_slow(link)
            && message.field("slot").is_some()
            && on_link.any(|other| other.kind() == message.kind() && self.ties.contains(other.id()))
    }

    fn traffic(&self, twin: &dyn Simulation, facts: &Facts) -> Traffic {
        let mut tied_links = Vec::new();
        let mut arrivals = Vec::new();
        for flight in in_transit(facts) {
            let message = &*flight.message;
            let is_behind_tied = if self.has_slow_links {
                tied_links.contains(&link_of(message))
            } else {
                !tied_links.is_empty()
            };
            // A proposer's own reply arrives with the tied ones.
            let is_own_reply =
                is_own(message) && is_reply(message) && self.ties.has_fast_message_at(message.to());
            let may_be_next = !is_behind_tied && (self.has_slow_links || arrivals.is_empty());
            if self.ties.contains(message.id()) || (may_be_next && self.travels_with_partner(message, facts))
            {
                tied_links.push(link_of(message));
            } else if may_be_next && !is_own_reply {
                arrivals.push((arrival_of(message, twin, facts), flight.due.max(facts.time)));
            }
        }
        Traffic { tied_links, arrivals }
    }
}

/// The timeout that is due first, and its time.
fn next_timeout(cluster: &dyn Simulation, facts: &Facts) -> Option<(Event, u64)> {
    let running = facts.nodes.iter().filter(|node| node.up && !node.paused);
    let timers = running.flat_map(|node| node.timers.iter().map(|&(timer, due)| (node.id, timer, due)));
    let (node, timer, due) = timers.min_by_key(|(.., due)| *due)?;
    Some((Event::Timeout(node, timer, cluster.timeout_choices(timer).iter().next()), due.max(facts.time)))
}

fn timer_of(event: &Event) -> Option<&'static str> {
    if let Event::Timeout(_, timer, _) = event { Some(timer.name) } else { None }
}
