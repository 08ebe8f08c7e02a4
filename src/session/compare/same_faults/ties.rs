//! Ties the twin's messages to those of the main run, so that a fault meets both at the same point of a request.
//!
//! A message of the main run has at most one *partner* in the twin: the newest message on the same link that was sent no
//! later. The partner stays in flight just as long, and is delivered, dropped, held or duplicated with it. So a Propose
//! reaches exactly the followers that Raft's Append has reached. Any other message, such as a Decide, is *untied*. It
//! follows the twin's schedule, but does not overtake a tied one.

use super::apply;
use super::node_mapping::NodeMapping;
use crate::model::{AnyEnvelope, Event, MessageAction, MessageId, NodeId};
use crate::protocol::classify::{is_rejection, is_reply};
use crate::session::ChosenBy;
use crate::sim::history::History;
use crate::sim::{Refusal, Simulation, Step};

/// With more messages than this in flight, none is tied, because each step would have to look at them all.
const MAX_IN_FLIGHT: usize = 200;

pub(super) type Link = (NodeId, NodeId);

/// A message of the main run.
struct Tie {
    message: MessageId,
    /// The twin's link.
    link: Link,
    /// The first and the last step of the twin that may have sent its partner.
    steps: (u64, u64),
    partner: Option<MessageId>,
}

/// The ties before one step of the main run.
#[derive(Default)]
pub(super) struct TiedMessages {
    /// The oldest first.
    all: Vec<Tie>,
    /// The twin's links that the user has slowed down.
    slow_links: Vec<Link>,
}

impl TiedMessages {
    /// Whether any message can have a partner.
    pub fn are_possible(main: &dyn Simulation, twin: &dyn Simulation) -> bool {
        (1..=MAX_IN_FLIGHT).contains(&twin.in_flight_count()) && main.in_flight_count() <= MAX_IN_FLIGHT
    }

    pub fn new(slow_links: Vec<Link>) -> TiedMessages {
        TiedMessages { all: Vec::new(), slow_links }
    }

    /// Adds the messages that were in flight before `step`, and were sent in `first_step` or later. `twin_step`
    /// translates a step number of the main run.
    pub fn add_messages(
        &mut self,
        main: &dyn Simulation,
        step: &Step,
        first_step: u64,
        roles: NodeMapping,
        twin_step: impl Fn(u64) -> u64,
    ) {
        let flights = main.messages_in_flight();
        let mut messages: Vec<_> =
            flights.iter().map(|flight| &*flight.message).chain(step.message.as_deref()).collect();
        messages.retain(|message| (first_step..step.number).contains(&message.sent_in_step()));
        messages.sort_by_key(|message| message.id());

        for broadcast in messages.chunk_by(|one, other| one.sent_in_step() == other.sent_in_step()) {
            let sent = broadcast[0].sent_in_step();
            let last = twin_step(sent);
            for message in broadcast {
                let link = (roles.counterpart_of(message.from()), roles.counterpart_of(message.to()));
                // On a slow link, holding back an earlier heartbeat would double its delay, and could cause an election.
                let needs_same_step = self.is_slow(link) && sent > first_step;
                let first = if needs_same_step { twin_step(sent - 1) + 1 } else { 0 };
                self.all.push(Tie { message: message.id(), link, steps: (first, last), partner: None });
            }
        }
    }

    /// Ties a message of the twin to the last free one of the earliest step that fits. The newest messages must come
    /// first.
    pub fn tie_twin_message(&mut self, message: &dyn AnyEnvelope) {
        let link = link_of(message);
        let fits =
            |tie: &&Tie| tie.link == link && (tie.steps.0..=tie.steps.1).contains(&message.sent_in_step());
        let Some(steps) = self.all.iter().find(fits).map(|tie| tie.steps) else { return };

        let is_free = |tie: &&mut Tie| tie.link == link && tie.steps == steps && tie.partner.is_none();
        if let Some(tie) = self.all.iter_mut().rfind(is_free) {
            tie.partner = Some(message.id());
        }
    }

    pub fn is_empty(&self) -> bool {
        self.all.iter().all(|tie| tie.partner.is_none())
    }

    pub fn is_slow(&self, link: Link) -> bool {
        self.slow_links.contains(&link)
    }

    /// Whether a tied message is on its way to or from a node of the twin, at the usual speed.
    pub fn has_fast_message_at(&self, node: NodeId) -> bool {
        let mut links = self.all.iter().filter(|tie| tie.partner.is_some()).map(|tie| tie.link);
        links.any(|(from, to)| (from == node || to == node) && !self.is_slow((from, to)))
    }

    /// Whether a message of the twin is tied.
    pub fn contains(&self, message: MessageId) -> bool {
        self.all.iter().any(|tie| tie.partner == Some(message))
    }

    /// Does to the partner what a step has done to a message of the main run.
    pub fn mirror_step(
        &self,
        main: &dyn Simulation,
        step: &Step,
        twin: &mut History,
        time: u64,
    ) -> Result<(), Refusal> {
        let Some((verb, message)) = step.event.message_action() else { return Ok(()) };
        let Some(tie) = self.all.iter().rfind(|tie| tie.message == message) else { return Ok(()) };

        // A user who drops the last message of a crashed node means that nothing more arrives from it.
        let (sender, _) = tie.link;
        let is_last = self.all.iter().all(|other| other.link != tie.link || other.message == message);
        if verb == MessageAction::Drop && is_last && !twin.cluster().node(sender).up {
            return apply_where(MessageAction::Drop, |other| link_of(other) == tie.link, twin, time);
        }

        let Some(partner) = tie.partner else { return Ok(()) };
        if verb == MessageAction::Deliver && main.profile() != twin.cluster().profile() {
            for earlier in self.forerunners(partner, twin.cluster()) {
                apply_if_possible(&Event::Deliver(earlier), twin, time)?;
            }
        }
        apply_if_possible(&verb.event(partner), twin, time)
    }

    /// The messages that arrive just before a partner does, in their order.
    ///
    /// One message of Raft stands for several of Multi-Paxos: an Append carries the earlier entries, and its reply
    /// confirms them too. So the earlier messages on the link come first, and the replies to earlier broadcasts, which
    /// also keeps each broadcast in one row of the trail. A proposer's own reply counts first, like a leader's own
    /// copy.
    fn forerunners(&self, partner: MessageId, twin: &dyn Simulation) -> Vec<MessageId> {
        let flights = twin.messages_in_flight();
        let messages = flights.iter().map(|flight| &*flight.message);
        let Some(partner) = messages.clone().find(|message| message.id() == partner) else {
            return Vec::new();
        };

        let is_answer = is_reply(partner);
        let comes_first = |other: &&dyn AnyEnvelope| {
            if other.to() != partner.to() || self.is_slow(link_of(*other)) {
                false
            } else if !is_answer || !is_reply(*other) {
                other.from() == partner.from() && other.id() < partner.id()
            } else if is_own(*other) {
                other.reply_to() < partner.reply_to() || is_same_round(*other, partner)
            } else {
                // Whether a rejection overtakes another node's reply decides what a client is told, so that order stays.
                let is_race =
                    other.from() != partner.from() && (is_rejection(*other) || is_rejection(partner));
                other.reply_to() < partner.reply_to() && !is_same_round(*other, partner) && !is_race
            }
        };
        let mut earlier: Vec<_> = messages.filter(comes_first).collect();
        if is_answer {
            earlier.sort_by_key(|message| message.reply_to());
        }
        earlier.iter().map(|message| message.id()).collect()
    }
}

/// Whether two replies are about the same thing. Promises of one ballot are, whatever they report.
fn is_same_round(one: &dyn AnyEnvelope, other: &dyn AnyEnvelope) -> bool {
    match one.field("ballot") {
        None => one.fields() == other.fields(),
        ballot => ballot == other.field("ballot") && one.field("slot") == other.field("slot"),
    }
}

/// Whether a node has sent a message to itself.
pub(super) fn is_own(message: &dyn AnyEnvelope) -> bool {
    message.from() == message.to()
}

pub(super) fn link_of(message: &dyn AnyEnvelope) -> Link {
    (message.from(), message.to())
}

/// Applies a verb to the messages in flight that meet a condition, as far as that is possible.
pub(super) fn apply_where(
    verb: MessageAction,
    is_wanted: impl Fn(&dyn AnyEnvelope) -> bool,
    twin: &mut History,
    time: u64,
) -> Result<(), Refusal> {
    let flights = twin.cluster().messages_in_flight();
    let mut wanted = flights.iter().map(|flight| &*flight.message).filter(|message| is_wanted(*message));
    wanted.try_for_each(|message| apply_if_possible(&verb.event(message.id()), twin, time))
}

fn apply_if_possible(event: &Event, twin: &mut History, time: u64) -> Result<(), Refusal> {
    if twin.cluster().check(event).is_ok() {
        apply(twin, event, time, ChosenBy::Scheduler)?;
    }
    Ok(())
}
