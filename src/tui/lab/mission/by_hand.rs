//! Lets the learner make an offered move with the ordinary keys: selects what it acts on, and says what to press.

use crate::model::{Event, UiText};
use crate::session::Session;
use crate::sim::script::ScriptCommand;
use crate::sim::script::resolve::command_of;
use crate::teaching::lesson::Runner;
use crate::teaching::lesson::mission::solver::is_same_move;
use crate::tui::action::{LabCommand, MenuKind, UiCommand};
use crate::tui::lab::Lab;
use crate::tui::lab::overlay::menu::{Menu, MenuItem};
use crate::tui::lab::panes::{Pane, Target};

/// The most presses of `→` that one offer asks for.
const MAX_PHASES: usize = 20;

/// What `→` does until no message can arrive, or until it would do more than let messages arrive.
pub(super) struct PhaseDeliveries {
    pub events: Vec<Event>,
    /// Whether no message can arrive after them.
    pub leaves_none_in_flight: bool,
}

impl PhaseDeliveries {
    /// Presses `→` in a copy of the run, which has no recorded steps ahead.
    pub fn of_next_phase(run: &Session) -> PhaseDeliveries {
        let mut copy = run.copy_until(run.history().cursor());
        let mut events = Vec::new();
        for _ in 0..MAX_PHASES {
            let facts = copy.facts();
            if !facts.messages.iter().any(|flight| facts.can_arrive(flight)) {
                return PhaseDeliveries { events, leaves_none_in_flight: true };
            }

            let plan = copy.plan_phase_for_screen(0, &[]);
            let phase = plan.steps.iter().map(|step| step.event.clone());
            let only_arrives = phase.clone().all(|event| matches!(event, Event::Deliver(_) | Event::Drop(_)));
            if !only_arrives || copy.apply_plan(&plan).is_err() {
                break;
            }
            events.extend(phase);
        }
        PhaseDeliveries { events, leaves_none_in_flight: false }
    }
}

impl Lab {
    /// Selects what a move acts on, and returns the offer that names its keys.
    pub(super) fn prepare_move(&mut self, event: &Event, runner: &Runner) -> UiText {
        self.run.note_hinted_move(event);
        let subject = self.subject_of(event);
        match subject {
            Some(node @ Target::Node(_)) => self.select(self.panes.focus(), Some(node)),
            Some(pending) => self.select(Pane::InFlight, Some(pending)),
            None => {}
        }

        let key = |label: &str| UiText::plain("mission.offer-key").with("key", String::from(label));
        let offer = match event {
            Event::Deliver(_) => key("space"),
            Event::Drop(_) => key("d"),
            Event::Crash(_) => key("k"),
            Event::Restart(_) => key("r"),
            Event::Timeout(..) if subject.is_some() => key("t"),
            Event::Request(..) if self.selection.is_node_up(&self.run) => {
                UiText::plain("mission.offer-request")
            }
            _ => self.menu_or_command(event, runner),
        };
        offer.with("move", runner.move_as_instruction(event, self.run.session().cluster()))
    }

    /// The message or the node that must be selected for the key of a move.
    fn subject_of(&self, event: &Event) -> Option<Target> {
        match event {
            Event::Deliver(id) | Event::Drop(id) => Some(Target::Message(*id)),
            Event::Crash(node) | Event::Restart(node) | Event::Request(node, _) => Some(Target::Node(*node)),
            // `t` fires the first timer of a node.
            Event::Timeout(node, timer, None) => {
                let (first, _) = self.run.facts().node(*node)?.timers.first()?;
                (first == timer).then_some(Target::Node(*node))
            }
            Event::Partition(groups) => {
                let alone = groups.0.iter().find(|group| group.len() == 1)?;
                alone.iter().next().map(Target::Node)
            }
            _ => None,
        }
    }

    /// The offer of a move that has no key of its own.
    fn menu_or_command(&self, event: &Event, runner: &Runner) -> UiText {
        let items = Menu::new(MenuKind::Network, self, runner.language).items;
        match self.menu_index_of_hinted_move(&items) {
            Some(index) => UiText::plain("mission.offer-network").with("item", items[index].label.clone()),
            None => {
                let command = command_of(event, self.run.session().cluster());
                UiText::plain("mission.offer-command").with("command", command.to_string())
            }
        }
    }

    /// The index of the item of the network menu that makes the offered move.
    pub(crate) fn menu_index_of_hinted_move(&self, items: &[MenuItem]) -> Option<usize> {
        let offered = self.run.hinted_move()?;
        items.iter().position(|item| match &item.command {
            UiCommand::LabCommand(LabCommand::Run(command)) if *offered == Event::Heal(None) => {
                *command == self.run.heal_command()
            }
            UiCommand::LabCommand(LabCommand::Run(ScriptCommand::Event(event))) => {
                is_same_move(event, offered)
            }
            _ => false,
        })
    }
}
