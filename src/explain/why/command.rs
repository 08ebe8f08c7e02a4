//! Answers `why-not` for a command: why it is rejected now or, if it is possible, what it would do.
//!
//! For example, `why-not deliver m3` says that the receiver of m3 is down, and names the step of its crash. An answer
//! is a [`WhyAnswer`]: its sentences, and the steps that are their evidence ([`WhyAnswer::evidence_steps`]).

use super::causal_history::MessageFate;
use super::client::is_newest_rejected;
use super::inquiry::Inquiry;
use super::{StateLocation, WhyAnswer, health};
use crate::explain::step::StepDescription;
use crate::model::{Event, MessageId, UiText};
use crate::protocol::leaders;
use crate::sim::history::History;
use crate::sim::script::{MessageSelector, ScriptCommand};

impl Inquiry<'_, '_> {
    /// Why a command is rejected, with the events that made it impossible. For a possible one, what it would do.
    pub(super) fn explain_command(&mut self, command: &ScriptCommand) -> WhyAnswer {
        let event = match self.past.history.event_of(command) {
            None => return WhyAnswer::default(),
            Some(Err(refusal)) => {
                return WhyAnswer::new(refusal).followed_by(self.fate_of_addressed(command));
            }
            Some(Ok(event)) => event,
        };

        let sim = self.past.cluster();
        let Err(refusal) = sim.check(&event) else {
            return self
                .explain_reset_timer(&event)
                .unwrap_or_default()
                .followed_by(dry_run(&event, self.past.history));
        };

        // The evidence is the step since which the event's node or message has made it impossible.
        let node_step = self.blocking_place(&event).map(|place| self.last_write(place));
        let message_step = event.message().and_then(|id| self.blocking_step(id));
        WhyAnswer::new(refusal).with_evidence_from(node_step).with_evidence_from(message_step)
    }

    /// Why a follower's timer does not run out by itself.
    fn explain_reset_timer(&self, event: &Event) -> Option<WhyAnswer> {
        let Event::Timeout(node, ..) = *event else { return None };
        let leader = health::heard_leader(self.facts.node(node)?, self.facts)?;
        Some(WhyAnswer::new(leaders::timer_reset(leader, node.into())))
    }

    /// The fate of the newest message that fits the address in a command.
    fn fate_of_addressed(&self, command: &ScriptCommand) -> WhyAnswer {
        let ScriptCommand::Message(_, address @ MessageSelector::Route { .. }) = command else {
            return WhyAnswer::default();
        };
        let fate = MessageFate::of_newest(self.past, |message| address.matches(message));
        fate.map_or_default(|fate| fate.answer(self.past))
    }

    /// The part of a node's state that makes an event impossible.
    fn blocking_place(&self, event: &Event) -> Option<StateLocation> {
        let node = self.facts.node(event.node()?)?;
        let is_running = node.up && !node.paused;
        match event {
            // The role determines which timers run.
            Event::Timeout(..) if is_running => {
                let role_field = node.profile.role_field?;
                Some(StateLocation::Field(node.id, role_field.whole()))
            }
            Event::Request(..) | Event::Read(..) | Event::Retry(..) | Event::Admin(..) if is_running => None,
            // Any other event depends on whether the node is up, down or paused.
            _ => Some(StateLocation::Up(node.id)),
        }
    }

    /// The step since which a message in flight is stuck.
    fn blocking_step(&mut self, id: MessageId) -> Option<u64> {
        let message =
            self.facts.messages.iter().map(|flight| &*flight.message).find(|message| message.id() == id)?;
        match self.explain_outage(message.from(), message.to()) {
            Some(outage) => outage.evidence_steps.first().copied(),
            None => MessageFate::of(id, message.sent_in_step(), self.past).end_step,
        }
    }
}

/// Describes the effect of an event by applying it to a copy of the cluster.
fn dry_run(event: &Event, history: &History) -> WhyAnswer {
    let sim = history.cluster();
    let mut copy = sim.fork();
    let Ok(step) = copy.apply(event, sim.time()) else {
        return WhyAnswer::new(UiText::plain("why-not.possible"));
    };

    let is_rejected = matches!(event, Event::Request(..)) && is_newest_rejected(&*copy);
    let opening = if is_rejected { "why-not.would-reject" } else { "why-not.possible" };
    let mut answer = WhyAnswer::new(UiText::plain(opening).with("node", event.node()));
    for action in &StepDescription::of_preview(history, &step, &*copy).actions {
        answer.add_sentences(action.hypothetical_sentences());
    }
    answer
}
