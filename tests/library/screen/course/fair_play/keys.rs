//! Compares what a key has done with what the screen had offered.

use super::player::Player;
use super::rule::Rule;
use crate::screen::driver::Input;
use std::collections::BTreeSet;
use synod::model::{AnyEnvelope, Event, UiText};
use synod::sim::history::timeline::Timeline;
use synod::tui::action::UiCommand;
use synod::tui::app::bindings::{binding, footer_keys};
use synod::tui::lab::Notice;

/// The types of message that answer a broadcast, besides those whose name ends in `reply`.
const REPLIES: [&str; 6] = ["promise", "accepted", "refuse", "yes", "no", "done"];

/// What the screen offered before a key in an exercise or a mission.
pub struct Before {
    label: UiText,
    command: UiCommand,
    is_in_footer: bool,
    moves: usize,
    selected: Option<u64>,
    in_flight: Vec<u64>,
    /// The messages that can arrive, and are of the selected one's broadcast.
    broadcast: BTreeSet<u64>,
}

/// A name that the messages of one broadcast share, and another that the replies to it share.
fn broadcast_of(message: &dyn AnyEnvelope, timeline: &Timeline<'_>) -> String {
    let kind = message.kind().script_name;
    match timeline.message(message.sent_in_step()) {
        Some(request) if kind.ends_with("reply") || REPLIES.contains(&kind) => {
            format!("replies to {}", broadcast_of(&**request, timeline))
        }
        _ => format!("{kind} of step {} for {:?}", message.sent_in_step(), message.field("slot")),
    }
}

impl Before {
    pub fn of(player: &Player, input: Input<'_>) -> Option<Before> {
        let Input::Key(key) = input else { return None };
        let page = player.page();
        let turn = page.runner.learner_run().filter(|_| page.awaits_action() || player.stage().is_some())?;
        let (label, command) = binding(&player.state, key)?;

        let flights = turn.run.cluster().messages_in_flight();
        let timeline = Timeline::of(turn.run.history());
        let name_of = |id: u64| {
            let flight = flights.iter().find(|flight| flight.message.id().0 == id)?;
            Some(broadcast_of(&*flight.message, &timeline))
        };
        let selected = page.selected_message().map(|message| message.id);
        let deliverable = page.deliverable().map(|message| message.id);

        Some(Before {
            label,
            command,
            is_in_footer: footer_keys(&player.state).iter().any(|(offered, _)| *offered == key),
            moves: turn.attempt.event_count() as usize,
            selected,
            in_flight: flights.iter().map(|flight| flight.message.id().0).collect(),
            broadcast: deliverable.filter(|id| name_of(*id) == selected.and_then(name_of)).collect(),
        })
    }

    pub fn check(&self, player: &mut Player) {
        if let Some(lab) = player.state.screens.lab() {
            let is_refused = matches!(lab.notice, Some(Notice::CommandFailed(_)));
            return player.require(Rule::Key, !(self.is_in_footer && is_refused), "the key is refused");
        }

        let is_move = match self.command {
            UiCommand::Deliver => self.is_in_footer,
            UiCommand::DeliverPhase | UiCommand::ApplyVerb(_) => true,
            _ => false,
        };
        if !is_move {
            return;
        }

        let made = player.moves().split_off(self.moves);
        let does_as_labeled = made.first().is_some_and(|event| self.announces(event));
        player.require(Rule::Key, does_as_labeled, &format!("{} makes {made:?}", self.label.key));
        if self.command == UiCommand::DeliverPhase {
            self.check_broadcast(&made, player);
        }
    }

    fn announces(&self, event: &Event) -> bool {
        let label = &*self.label.key;
        let names = |node| self.label.arguments.contains(&("node", synod::model::Datum::from(node)));
        match event {
            Event::Deliver(id) => {
                !matches!(self.command, UiCommand::ApplyVerb(_)) && self.selected == Some(id.0)
            }
            Event::Drop(_) if label == "keys.drop-sent" => self.command == UiCommand::ApplyVerb("crash"),
            Event::Drop(id) => label.starts_with("keys.drop") && self.selected == Some(id.0),
            Event::Crash(node) => label == "keys.crash" && names(*node),
            Event::Restart(node) => label == "keys.restart" && names(*node),
            Event::Timeout(node, ..) => label == "keys.time-out" && names(*node),
            Event::Request(node, _) => label == "keys.request" && names(*node),
            Event::Partition(_) => label == "keys.links",
            Event::Heal(None) => label == "keys.mend-all",
            _ => false,
        }
    }

    fn check_broadcast(&self, made: &[Event], player: &mut Player) {
        let delivered: BTreeSet<u64> =
            made.iter().filter_map(Event::message_action).map(|(_, id)| id.0).collect();
        let fault = format!("delivered {delivered:?} instead of {:?}", self.broadcast);
        if player.page().is_task_solved() {
            return player.require(Rule::Broadcast, delivered.is_subset(&self.broadcast), &fault);
        }
        player.require(Rule::Broadcast, delivered == self.broadcast, &fault);

        let page = player.page();
        let caused = page.deliverable().find(|message| !self.in_flight.contains(&message.id));
        let is_selected = caused.is_none() || caused == page.selected_message();
        player.require(Rule::Broadcast, is_selected, "an older message is selected");
    }
}
