//! The move that each key of an exercise makes now. The keys, their labels and the hints all ask here.

use super::{LearnerRun, Runner};
use crate::model::{Event, MessageId, NodeId, NodeSet, PartitionGroups, UiText};
use crate::sim::script::ScriptCommand;
use crate::teaching::lesson::solver::moves::{request_value, verb_of_event};

impl Runner {
    /// The move of the key with this verb, given the selected node and message, or else why it has none.
    pub(crate) fn move_for_verb(
        &self,
        verb: &str,
        node: NodeId,
        message: Option<MessageId>,
    ) -> Result<Event, UiText> {
        let turn = self.learner_run().ok_or_else(|| UiText::plain("lesson.not-your-turn"))?;
        let event = self.intended_move(turn, verb, node, message);
        let event = event.map_err(|reason| UiText::plain(reason).with("node", node))?;

        self.lesson.check_allowed(self.task_index, &ScriptCommand::from(event.clone()))?;
        turn.run.cluster().check(&event)?;
        Ok(event)
    }

    /// The move whether or not the task allows it. An error is the catalog key of a reason.
    fn intended_move(
        &self,
        turn: &LearnerRun,
        verb: &str,
        node: NodeId,
        message: Option<MessageId>,
    ) -> Result<Event, &'static str> {
        let facts = turn.run.facts();
        let state = facts.node(node).ok_or("exercise.no-node")?;

        match verb {
            "drop" => message.map(Event::Drop).ok_or("exercise.no-message"),
            "cut" if facts.has_cuts() => Ok(Event::Heal(None)),
            "cut" if facts.nodes.len() == 1 => Err("exercise.no-links"),
            "cut" => {
                let sides = vec![NodeSet::from_iter([node]), facts.config.others(node).collect()];
                Ok(Event::Partition(PartitionGroups(sides)))
            }
            "restart" if state.up => Err("notice.none-down"),
            "restart" => Ok(Event::Restart(node)),

            _ if !state.up => Err("refusal.down"),
            "crash" => Ok(Event::Crash(node)),
            "request" => Ok(Event::Request(node, request_value(&self.lesson, self.task(), node))),
            "fire" => {
                // Any other timer is preferred to a heartbeat.
                let (timer, _) = state
                    .timers
                    .iter()
                    .min_by_key(|(timer, _)| timer.is_heartbeat)
                    .ok_or("notice.no-timer")?;
                // An injected bug may let the timer name a node at random.
                let choices: Vec<NodeId> = turn.run.cluster().timeout_choices(timer).iter().collect();
                let choice = choices.get(facts.step as usize % choices.len().max(1));
                Ok(Event::Timeout(node, timer, choice.copied()))
            }
            _ => Err("notice.unknown-key"),
        }
    }

    /// Whether a move would at once bring about what the exercise must avoid.
    #[cfg(feature = "screen")]
    pub(crate) fn would_lose_at_once(&self, event: &Event) -> bool {
        let Some(turn) = self.learner_run() else { return false };
        let Some(avoid) = &self.task().losing_condition else { return false };
        let mut cluster = turn.run.cluster().fork();
        cluster.apply(event, cluster.time()).is_ok() && avoid.is_true(&cluster.facts())
    }

    /// Whether the learner can select what a move acts on, and then make it with one key.
    pub(super) fn has_key_for(&self, event: &Event) -> bool {
        let shown = self.lesson.visibility(self.task_index).nodes;
        if let Event::Deliver(id) | Event::Drop(id) = event {
            let facts = self.facts();
            let message =
                facts.messages.iter().map(|flight| &*flight.message).find(|message| message.id() == *id);
            return message
                .is_some_and(|message| shown.contains(message.from()) && shown.contains(message.to()));
        }
        self.node_to_select(event).is_some()
    }

    /// The first node with which a key makes this move.
    pub(crate) fn node_to_select(&self, event: &Event) -> Option<NodeId> {
        let verb = verb_of_event(event)?;
        let mut shown = self.lesson.visibility(self.task_index).nodes.iter();
        shown.find(|node| self.move_for_verb(verb, *node, None).is_ok_and(|made| made == *event))
    }
}
