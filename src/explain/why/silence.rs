//! Explains a timeout: why a node heard from no leader while its election or takeover timer ran.
//!
//! The answer lists every [`Cause`] that acted during that [`Wait`], each with its step, and ranks none of them. A
//! fault of the network counts only if it met a message that would have reset the timer. The sentences are in the past
//! tense, so they stay true after a repair.
//!
//! If the timer began with a candidacy or a vote, older leaders could not have reset it. Unless that election was won,
//! the answer says what became of it, as it does of the ballot before a Paxos retry; see [`super::attempt`].

use super::health::leading_role;
use super::{CausalHistory, StateLocation, WhyAnswer};
use crate::model::{Activity, AnyEnvelope, Event, NodeFacts, NodeId, Timer, UiText};
use crate::protocol::campaign::Campaign;
use crate::protocol::classify::ReplyKind;
use crate::protocol::leaders::is_sent_only_by_leader;
use crate::sim::DropCause;
use crate::util::text::grouped;
use std::cmp::Ordering;

/// The steps during which a node's timer ran.
struct Wait {
    node: NodeId,
    timer: &'static Timer,
    /// The step that last set the timer. 0 is the start.
    started: u64,
    fired: u64,
}

/// The steps during which a node led.
struct Leadership {
    leader: NodeId,
    began: u64,
    ended: Option<u64>,
}

/// What kept a leader from resetting a timer. A fault that has a step of its own carries it, because it may recur.
#[derive(Clone, Copy, PartialEq)]
enum Cause {
    ElectedLate,
    Paused { step: u64 },
    Cut { step: u64 },
    Slow { step: u64 },
    Lost,
    Delayed,
    InFlight,
    Ignored,
    Crashed,
    SteppedDown,
    NothingSent,
}

impl Cause {
    fn key(self) -> &'static str {
        match self {
            Cause::ElectedLate => "why.silence-late",
            Cause::Paused { .. } => "why.silence-pause",
            Cause::Cut { .. } => "why.silence-cut",
            Cause::Slow { .. } => "why.silence-slow",
            Cause::Lost => "why.silence-lost",
            Cause::Delayed => "why.silence-delayed",
            Cause::InFlight => "why.silence-in-flight",
            Cause::Ignored => "why.silence-ignored",
            Cause::Crashed => "why.silence-crashed",
            Cause::SteppedDown => "why.silence-stepped-down",
            Cause::NothingSent => "why.silence-unsent",
        }
    }

    fn fault_step(self) -> Option<u64> {
        if let Cause::Paused { step } | Cause::Cut { step } | Cause::Slow { step } = self {
            Some(step)
        } else {
            None
        }
    }
}

impl Wait {
    fn text(&self, key: &'static str) -> UiText {
        UiText::plain(key).with("node", self.node).with("timeout", self.fired)
    }

    fn due_at(&self, node: &NodeFacts) -> Option<u64> {
        node.timers.iter().find(|(timer, _)| *timer == self.timer).map(|(_, due)| *due)
    }
}

impl Leadership {
    fn has_sent(&self, message: &dyn AnyEnvelope) -> bool {
        let is_still_leader = (self.began..self.ended.unwrap_or(u64::MAX)).contains(&message.sent_in_step());
        message.from() == self.leader && is_still_leader && is_sent_only_by_leader(message)
    }
}

impl CausalHistory<'_> {
    /// Says that a node timed out in this step, and why. Returns `None` unless it was waiting for a leader, or retries
    /// a ballot.
    pub(super) fn explain_timeout(&mut self, step_number: u64) -> Option<WhyAnswer> {
        let wait = self.wait_until(step_number)?;
        Some(
            self.answer_citing_step(wait.text("why.timed-out"), step_number)
                .followed_by(self.explain_wait(&wait)),
        )
    }

    /// Why a node timed out before it began to campaign in this step. With PreVote, that was in an earlier step.
    pub(super) fn explain_campaign(&mut self, step_number: u64) -> Option<WhyAnswer> {
        if let Some(wait) = self.wait_until(step_number) {
            return Some(self.explain_wait(&wait));
        }

        let reply = self
            .timeline
            .message(step_number)
            .filter(|it| ReplyKind::of(&***it) == Some(ReplyKind::PreVote))?;
        let is_own_timeout = |event: &Event| matches!(event, Event::Timeout(node, ..) if *node == reply.to());
        let (timeout, _) = self.last_event(step_number, is_own_timeout)?;
        self.explain_timeout(timeout)
    }

    /// The wait for a leader or a ballot that this step ends, if it ends one. A recorded run does not show its timers.
    fn wait_until(&mut self, fired: u64) -> Option<Wait> {
        let Event::Timeout(node, timer, _) = self.timeline.moment(fired)?.event else { return None };
        let was_waiting = if self.has_heartbeats() {
            !self.leads_after(fired - 1, node)
        } else {
            self.campaign_begun_in(fired).is_some()
        };
        if !was_waiting || self.cluster_after(0).is_recorded() {
            return None;
        }

        let mut wait = Wait { node, timer, started: 0, fired };
        wait.started = (1..fired).rev().find(|number| self.sets_timer(*number, &wait)).unwrap_or(0);
        Some(wait)
    }

    fn has_heartbeats(&self) -> bool {
        self.cluster().profile().has_heartbeats(self.cluster().config())
    }

    fn sets_timer(&mut self, step_number: u64, wait: &Wait) -> bool {
        let Some(moment) = self.timeline.moment(step_number) else { return false };
        // After a pause, a timer only continues.
        if moment.summary.node != Some(wait.node) || moment.event == Event::Resume(wait.node) {
            return false;
        }

        // A new deadline may equal the old one by chance, but not at two different times.
        let before = self.cluster_after(step_number - 1);
        [moment.time, moment.time + 1].into_iter().any(|time| {
            let mut after = before.fork();
            after.apply(&moment.event, time).is_ok()
                && wait.due_at(&after.node(wait.node)) != wait.due_at(&before.node(wait.node))
        })
    }

    fn explain_wait(&mut self, wait: &Wait) -> WhyAnswer {
        let due = wait.due_at(&self.cluster_after(wait.fired - 1).node(wait.node));
        let mut leaderships = self.leaderships_before(wait.fired);
        let failure = self.explain_failure(wait, &mut leaderships);
        if due > Some(self.time_of(wait.fired)) {
            return WhyAnswer::new(wait.text("why.silence-forced")).followed_by(failure);
        }

        let mut answer = failure;
        if self.has_heartbeats() {
            self.keep_awaited(&mut leaderships, wait);
            if leaderships.is_empty() && !answer.has_sentences() {
                answer.add_sentence(wait.text("why.silence-no-leader"));
            }
            answer = answer.followed_by(self.explain_silence(&leaderships, wait));
        }
        answer.followed_by(self.explain_short_timer(wait, due.unwrap_or(0)).unwrap_or_default())
    }

    /// What became of the election or ballot that the node was waiting for, if there was one and it has failed. Removes
    /// the leaderships that are older than that election.
    fn explain_failure(&mut self, wait: &Wait, leaderships: &mut Vec<Leadership>) -> WhyAnswer {
        if !self.has_heartbeats() {
            let previous = self.previous_attempt(wait.node, wait.fired);
            return previous.map_or_default(|attempt| self.explain_previous_ballot(&attempt));
        }
        let Some(attempt) = self.attempt_joined_in(wait.started, wait.fired) else {
            return WhyAnswer::default();
        };

        // A PreVote round that succeeds starts an election, which sets the timer again.
        let can_be_won = !matches!(attempt.campaign, Campaign::PreVote { .. });
        let mut is_won = false;
        leaderships.retain(|it| {
            let rank = attempt.campaign.compare_leader(&self.cluster_after(it.began).node(it.leader));
            is_won |= can_be_won && rank == Ordering::Equal;
            rank != Ordering::Less
        });
        if is_won { WhyAnswer::default() } else { self.explain_failed_election(&attempt) }
    }

    /// What kept these leaders from resetting the timer.
    fn explain_silence(&mut self, leaderships: &[Leadership], wait: &Wait) -> WhyAnswer {
        let mut answer = WhyAnswer::default();
        let role = leading_role(self.cluster().profile());
        for leadership in leaderships {
            for (cause, steps) in grouped(self.causes_of_silence(leadership, wait)) {
                let text = wait.text(cause.key()).with("from", leadership.leader).with("role", role);
                let step_number = cause.fault_step().unwrap_or(steps[0]);
                answer =
                    answer.followed_by(self.answer_citing_step(text.with("count", steps.len()), step_number));
            }
        }
        answer
    }

    /// Says so if a command has made the timer shorter than it could otherwise be.
    fn explain_short_timer(&self, wait: &Wait, due: u64) -> Option<WhyAnswer> {
        let shortest_ms = *wait.timer.timeout_range(self.cluster().config()).start();
        let is_change = |event: &Event| matches!(event, Event::SetTimeouts(node, _) if *node == wait.node);
        let (step_number, _) = self.last_event(wait.fired, is_change)?;

        let is_short = due < self.time_of(wait.started) + shortest_ms;
        is_short.then(|| self.answer_citing_step(wait.text("why.silence-short-timer"), step_number))
    }

    fn leaderships_before(&self, step_number: u64) -> Vec<Leadership> {
        let mut all: Vec<Leadership> = Vec::new();
        for number in 0..step_number {
            for node in self.cluster().config().node_ids() {
                let open = all.iter_mut().rfind(|it| it.leader == node).filter(|it| it.ended.is_none());
                match (open, self.leads_after(number, node)) {
                    (None, true) => all.push(Leadership { leader: node, began: number, ended: None }),
                    (Some(leadership), false) => leadership.ended = Some(number),
                    _ => {}
                }
            }
        }
        all
    }

    /// Keeps the leaderships that could have reset the timer: the newest when it was set, any later one, and the one that
    /// set it.
    fn keep_awaited(&self, all: &mut Vec<Leadership>, wait: &Wait) {
        let newest = all.iter().map(|it| it.began).filter(|began| *began <= wait.started).max();
        let last_heard = self.timeline.message(wait.started);
        all.retain(|it| {
            Some(it.began) >= newest || last_heard.is_some_and(|message| it.has_sent(&**message))
        });
    }

    /// What kept one leader from resetting the timer, each time with the step in which it did.
    fn causes_of_silence(&mut self, leadership: &Leadership, wait: &Wait) -> Vec<(Cause, u64)> {
        let mut causes = Vec::new();
        if leadership.began > wait.started {
            causes.push((Cause::ElectedLate, leadership.began));
        }

        causes.extend(self.pauses(leadership, wait));
        causes.extend(self.ended_messages(leadership, wait));
        causes.extend(self.messages_in_flight(leadership, wait));

        if let Some(end) = leadership.ended {
            let is_down = self.timeline.activities(end)[leadership.leader.index()] == Activity::Down;
            causes.push((if is_down { Cause::Crashed } else { Cause::SteppedDown }, end));
        }
        if causes.is_empty() {
            causes.push((Cause::NothingSent, wait.started));
        }
        causes
    }

    /// The leader's pauses in which a part of the wait has passed.
    fn pauses(&self, leadership: &Leadership, wait: &Wait) -> Vec<(Cause, u64)> {
        let mut pauses = Vec::new();
        let mut paused_in = None;
        for number in leadership.began..=leadership.ended.unwrap_or(wait.fired) {
            if number > wait.started && self.time_of(number) > self.time_of(number - 1) {
                pauses.extend(paused_in.map(|pause| (Cause::Paused { step: pause }, number)));
            }
            match self.timeline.moment(number).map(|moment| &moment.event) {
                Some(Event::Pause(node)) if *node == leadership.leader => paused_in = Some(number),
                Some(Event::Resume(node)) if *node == leadership.leader => paused_in = None,
                _ => {}
            }
        }
        pauses
    }

    /// The leader's messages that were dropped during the wait, or that arrived without ending it.
    fn ended_messages(&mut self, leadership: &Leadership, wait: &Wait) -> Vec<(Cause, u64)> {
        let mut causes = Vec::new();
        for number in wait.started + 1..wait.fired {
            let message = self.timeline.message(number);
            let is_awaited = message.is_some_and(|it| it.to() == wait.node && leadership.has_sent(&**it));
            let Some(step) = is_awaited.then(|| self.step(number)).flatten() else { continue };

            let cause = match (&step.event, step.drop_cause) {
                (Event::Deliver(_), _) => Cause::Ignored,
                (Event::Drop(_), Some(DropCause::LinkDown)) => self.cut_before(number, leadership, wait),
                (Event::Drop(_), _) => Cause::Lost,
                _ => continue,
            };
            causes.push((cause, number));
        }
        causes
    }

    /// The leader's messages that were still in flight when the timer fired.
    fn messages_in_flight(&mut self, leadership: &Leadership, wait: &Wait) -> Vec<(Cause, u64)> {
        let facts = self.cluster_after(wait.fired - 1).facts();
        let link = (leadership.leader, wait.node);
        let sets_latency = |event: &Event| {
            let Event::SetLatency(ends, _) = event else { return false };
            ends.directions(facts.config.nodes).any(|direction| direction == link)
        };

        let mut causes = Vec::new();
        for flight in &facts.messages {
            let message = &*flight.message;
            if message.to() != wait.node || !leadership.has_sent(message) {
                continue;
            }

            let sent = message.sent_in_step();
            causes.push(if flight.held {
                let hold = self.last_event(wait.fired, |event| *event == Event::Hold(message.id()));
                (Cause::Delayed, hold.map_or(sent, |(number, _)| number))
            } else if facts.is_cut(leadership.leader, wait.node) {
                (self.cut_before(wait.fired, leadership, wait), sent)
            } else if let Some((number, Event::SetLatency(_, Some(_)))) = self.last_event(sent, sets_latency)
            {
                (Cause::Slow { step: number }, sent)
            } else {
                (Cause::InFlight, sent)
            });
        }
        causes
    }

    fn cut_before(&mut self, step_number: u64, leadership: &Leadership, wait: &Wait) -> Cause {
        let link = StateLocation::Link(leadership.leader, wait.node);
        Cause::Cut { step: self.last_writer(link, step_number).unwrap_or(0) }
    }

    /// The last such event before a step, with its number.
    fn last_event(&self, before: u64, is_wanted: impl Fn(&Event) -> bool) -> Option<(u64, &Event)> {
        let moments = (1..before).rev().filter_map(|number| self.timeline.moment(number));
        moments.map(|moment| (moment.step, &moment.event)).find(|(_, event)| is_wanted(event))
    }

    fn leads_after(&self, step_number: u64, node: NodeId) -> bool {
        self.timeline.activities(step_number)[node.index()] == Activity::Leading
    }

    fn time_of(&self, step_number: u64) -> u64 {
        self.timeline.moment(step_number).map_or(0, |moment| moment.time)
    }
}
