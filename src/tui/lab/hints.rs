//! The hint that suggests what to try next, and the advice for a cluster that is idle or has stalled.
//!
//! The hint below the map depends only on the state of the lab. If the user has gone back, the steps after the current
//! one are *recorded*, and the hint says which of them will be replayed. During playback it says what the keys do.
//! Otherwise it suggests one of the [`experiments`] or the next stop of the [`tour`], or it stays empty.

use super::Notice;
use super::panes::verdicts::{self, VerdictsPane};
use super::panes::{Pane, Panes};
use super::run::LabRun;
use super::selection::Selection;
use crate::model::{Datum, Event, Facts, UiText};
use crate::tui::widgets::hit_map::HitMap;
use experiments::{MESSAGE_KEYS_HINT, node_hint};

mod experiments;
mod stalls;
mod tour;

/// Explains the bar under a card.
const TIMER_HINT: &str = "hint.timer";

/// The number of recorded steps that are searched for something that the user did.
const REPLAY_HORIZON: usize = 400;

/// The catalog key that says what replaying an event does, or `None` if the cluster causes such events by itself.
fn replayed_action_key(event: &Event) -> Option<&'static str> {
    match event {
        Event::Deliver(_) | Event::Drop(_) | Event::Timeout(..) | Event::SpontaneousStep(_) => None,
        Event::Crash(_) => Some("hint.replays-crash"),
        Event::Restart(_) => Some("hint.replays-restart"),
        Event::Request(..) | Event::Read(..) | Event::Retry(..) => Some("hint.replays-request"),
        Event::Partition(_) | Event::Cut(_) => Some("hint.replays-cut"),
        Event::Heal(_) => Some("hint.replays-heal"),
        _ => Some("hint.replays-other"),
    }
}

/// The ballot that the first step has begun, until the next step.
fn opening_ballot(facts: &Facts) -> Option<Datum> {
    facts.messages.first().filter(|_| facts.step == 1)?.field("ballot")
}

fn has_timer_bar(facts: &Facts) -> bool {
    let mut timers = facts.nodes.iter().filter(|node| node.up).flat_map(|node| &node.timers);
    timers.any(|(timer, _)| !timer.is_heartbeat)
}

/// The hints that a picture makes pointless: it has their keys already, or it lacks what they explain.
pub(super) fn pointless_beside(picture: &HitMap) -> impl Iterator<Item = &'static str> {
    let has_bars = picture.cards.iter().any(|(_, card)| card.rows > 1);
    picture
        .shows_message_key_hints
        .then_some(MESSAGE_KEYS_HINT)
        .into_iter()
        .chain((!has_bars).then_some(TIMER_HINT))
}

/// Whether the next recorded step is something that the user did, and the cluster could continue without it.
pub(crate) fn can_skip_recorded_action(run: &LabRun) -> bool {
    let Some(next_event) = run.recorded_events_ahead().next() else { return false };
    let is_user_action = replayed_action_key(next_event).is_some();
    is_user_action && run.has_scheduled_event()
}

/// What the hints and the advice depend on.
#[derive(Clone, Copy)]
pub(super) struct Advisor<'a> {
    pub run: &'a LabRun,
    pub selection: &'a Selection,
    pub panes: &'a Panes,
    pub verdicts: &'a VerdictsPane,
    pub is_playing: bool,
}

impl Advisor<'_> {
    /// Says that waiting would change nothing, and what to do instead.
    pub(crate) fn idle_advice(&self) -> Notice {
        if !self.run.shows_trace() {
            if let Some(hint) = self.recovery_hint() {
                return Notice::Hint(hint);
            }
            if let Some(advice) = self.surplus_advice().or_else(|| self.earlier_term_advice()) {
                return Notice::Info(advice);
            }
            if self.has_untried_bug() {
                let waiting = UiText::plain(self.result_of_waiting());
                return Notice::Hint(UiText::plain("phase.idle-injected").with("kind", waiting));
            }
        }

        let event = if self.run.shows_trace() { None } else { self.run.wake_up_event(self.selection.node) };
        let advice = match &event {
            Some(request @ Event::Request(node, _)) if self.run.is_servable_request(request) => {
                node_hint("phase.idle", *node)
            }
            Some(Event::Restart(node)) => {
                self.restart_hint(*node, "phase.idle-restart", "phase.select-idle-restart")
            }
            _ => "phase.over".into(),
        };
        Notice::Info(advice.with("kind", UiText::plain(self.result_of_waiting())))
    }

    /// The catalog key that says what an idle cluster would still do by itself.
    fn result_of_waiting(&self) -> &'static str {
        let mut timers = self.run.facts().nodes.iter().filter(|node| node.up).flat_map(|node| &node.timers);
        let has_heartbeat_timer = timers.any(|(timer, _)| timer.is_heartbeat);
        if self.run.compared_run().is_some() {
            "versus.idle"
        } else if has_heartbeat_timer {
            "phase.only-heartbeats"
        } else if self.run.has_scheduled_event() {
            "phase.no-change"
        } else {
            "phase.nothing-more"
        }
    }

    /// The hint for the current state. The first case that applies decides.
    pub(crate) fn next_action_hint(&self) -> Option<UiText> {
        if !self.run.mode().gives_advice() || self.run.shows_trace() {
            return None;
        }
        if self.is_playing {
            return Some(self.playing_hint());
        }
        if let Some(conclusion) = self.run.situation_conclusion() {
            return Some(conclusion);
        }
        if let Some(demo) = self.run.bug_demo() {
            return Some(self.run.bug_demo_hint(demo));
        }
        if self.verdicts.failing_run(self.run, self.panes).is_some()
            || (verdicts::are_shown(self.run, self.panes) && self.run.timer_bug_situation().is_some())
        {
            return Some("hint.watch-failure".into());
        }

        if let Some(hint) = self.run.end_of_script_hint() {
            return Some(hint);
        }
        // A caption needs the row, and the class should not read what comes next.
        if self.run.cache().moment > 0 && self.run.caption().is_some() {
            return None;
        }

        let history = self.run.session().history();
        // An introduction already says to press `→`.
        if self.run.situation_introduction().is_some() {
            return None;
        }
        if history.is_empty() {
            return self.notation_hint();
        }
        if self.run.is_replaying() {
            return self.replay_hint();
        }

        self.newest_step_hint()
    }

    /// The hint at the end of a branch: a remark on what the user has just done, or else something new to try.
    fn newest_step_hint(&self) -> Option<UiText> {
        if let Some(hint) = self.injection_hint().or_else(|| self.messages_after_crash_hint()) {
            return Some(hint);
        }
        if let Some(acceptor) = self.run.shown_explanation().and_then(|words| words.late_promise_sender) {
            return Some(node_hint("hint.late-promise", acceptor));
        }
        self.urgent_experiment().or_else(|| self.tour_hint()).or_else(|| self.notation_hint())
    }

    /// Explains a ballot number and then the bar of a timer, each once, in the first phases of a run.
    fn notation_hint(&self) -> Option<UiText> {
        let facts = self.run.facts();
        if let Some(ballot) = opening_ballot(facts) {
            return Some(UiText::plain("hint.ballot").with("ballot", ballot));
        }

        // Where a request opens the run, the first timer starts with it.
        let last_step = if facts.clients.len() == 1 { facts.nodes.len() as u64 + 1 } else { 0 };
        let last_event = self.run.session().history().last_step().map(|step| &step.event);
        let follows_fault =
            last_event.is_some_and(|it| !matches!(it, Event::Request(..) | Event::Deliver(_)));
        let before_key = self.run.cache().facts_before_key.as_deref();
        let is_new =
            !before_key.is_some_and(|before| has_timer_bar(before) && opening_ballot(before).is_none());

        let is_due = facts.step <= last_step && is_new && !follows_fault && self.run.compared_run().is_none();
        (is_due && has_timer_bar(facts)).then(|| TIMER_HINT.into())
    }

    /// A hint that names the digits which select nodes, such as `1-5`.
    fn digits_hint(&self, key: &'static str) -> UiText {
        UiText::plain(key).with("digits", format!("1-{}", self.run.facts().nodes.len()))
    }

    /// What the keys do during playback.
    fn playing_hint(&self) -> UiText {
        if self.run.is_replaying() {
            return "hint.playing-recorded".into();
        }
        match self.run.facts().down().iter().next() {
            Some(node) => self.restart_hint(node, "hint.playing-restart", "hint.playing-select-restart"),
            None => self.digits_hint("hint.playing").with("node", self.selection.node),
        }
    }

    /// Right after a bug is injected, offers its demo. After the demo, offers the way back to a healthy cluster.
    fn injection_hint(&self) -> Option<UiText> {
        let is_injection = matches!(self.run.session().history().last_step()?.event, Event::InjectBug(_));
        if !is_injection
            || verdicts::are_shown(self.run, self.panes)
            || verdicts::check_applicable(self.run).is_err()
        {
            return None;
        }
        Some(UiText::plain(if self.run.has_seen_bugs_fail() { "hint.remove-bug" } else { "hint.injected" }))
    }

    /// Whether the user has only stepped since injecting a bug, and has not seen it fail.
    fn has_untried_bug(&self) -> bool {
        if self.run.facts().injected_bugs.is_empty() || !self.run.facts().safety.violations.is_empty() {
            return false;
        }
        matches!(self.run.last_user_action(), Some(Event::InjectBug(_)))
            && !self.run.has_seen_bugs_fail()
            && verdicts::check_applicable(self.run).is_ok()
    }

    /// Says which of the user's recorded actions `→` will replay, and how to do something else.
    fn replay_hint(&self) -> Option<UiText> {
        let situation = self.run.phases().situation.as_ref();
        let is_in_situation =
            situation.is_some_and(|situation| self.run.cache().moment < situation.script_ends_at);
        // A prepared situation does not give away what comes after its next step.
        let horizon = if is_in_situation { 1 } else { REPLAY_HORIZON };

        // Since `→` plays a phase, `←` is often expected to take one back.
        let offers_phase = self.run.has_stepped_back() && self.run.cache().moment > 0;

        for (steps_ahead, event) in self.run.recorded_events_ahead().take(horizon).enumerate() {
            let Some(action) = replayed_action_key(event) else { continue };
            let key = if steps_ahead > 0 && offers_phase {
                "hint.stepped-back-later"
            } else if steps_ahead > 0 {
                "hint.replay-later"
            } else if can_skip_recorded_action(self.run) && self.panes.focus() == Pane::InFlight {
                "hint.replay-or-skip"
            } else {
                "hint.replay-next"
            };
            return Some(UiText::plain(key).with("kind", UiText::plain(action)).with("node", event.node()));
        }

        if offers_phase {
            return Some("hint.stepped-back".into());
        }
        if is_in_situation { None } else { Some("hint.replay".into()) }
    }

    /// Right after a crash, points out that the messages which the node has sent are still in flight.
    fn messages_after_crash_hint(&self) -> Option<UiText> {
        let Event::Crash(node) = self.run.session().history().last_step()?.event else { return None };
        let count = self.run.in_flight_from_down_node(node).len();
        if count == 0 {
            return None;
        }
        Some(self.action_hint(node, "hint.left", "hint.select-left").with("count", count))
    }
}
