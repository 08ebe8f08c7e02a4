//! Tasks that the reader can solve on the page itself, by choosing which message to deliver next.
//!
//! The page has no simulator. So every state that deliveries can reach is computed in advance, and the page's script
//! only moves between their diagrams. That works for small tasks; the others send the reader to the terminal.

use super::picture::{BoardSpace, DiagramRenderer, PictureMarkup, fit_board};
use crate::diagram::Diagram;
use crate::diagram::board::ShownParts;
use crate::i18n::MessageCatalog;
use crate::model::{Event, Facts, MessageId};
use crate::sim::Simulation;
use crate::teaching::lesson::format::{Lesson, Task};
use crate::tui::widgets::board::Scene;
use serde_json::{Value, json};
use std::collections::{BTreeMap, VecDeque};
use std::sync::Arc;

/// The maximum number of cluster states in a task that can be solved on the page.
const MAX_STATES: usize = 150;

/// All states that deliveries can reach, in breadth-first order. The first is the start of the task.
pub struct PlayableTask {
    states: Vec<State>,
}

struct State {
    facts: Arc<Facts>,
    /// Empty once the task is solved.
    deliveries: Vec<Delivery>,
    is_solved: bool,
}

struct Delivery {
    message: MessageId,
    /// The index of the state that it leads to.
    next_state: usize,
}

impl PlayableTask {
    /// Explores a task. Returns `None` if it has too many states, or cannot be solved or checked on the page.
    pub fn explore(start: Box<dyn Simulation>, lesson: &Lesson, task: usize) -> Option<PlayableTask> {
        // The page cannot check a condition that the run must avoid.
        if lesson.tasks[task].losing_condition.is_some() {
            return None;
        }
        let states = reachable_states(start, &lesson.tasks[task])?;
        states.iter().any(|state| state.is_solved).then_some(PlayableTask { states })
    }

    /// The diagram of the first state, followed by the data of all states for the page's script.
    pub fn draw(
        &self,
        renderer: &mut DiagramRenderer,
        parts: &ShownParts,
        room: BoardSpace,
        catalog: &'static MessageCatalog,
    ) -> PictureMarkup {
        let diagrams: Vec<Diagram> =
            self.states.iter().map(|state| Diagram::of(&state.facts, &parts.visibility)).collect();
        let overviews: Vec<_> = self.states.iter().map(|state| parts.board_state(&state.facts)).collect();
        let board = fit_board(parts.has_table(), diagrams.iter().collect(), &overviews, room, catalog);

        let mut states = Vec::new();
        for ((state, diagram), overview) in self.states.iter().zip(&diagrams).zip(&overviews) {
            let moves = describe_deliveries(state, diagram, catalog);
            let rows = renderer.scene(&board, &Scene::of_diagram(diagram), overview, catalog);
            states.push(json!([rows, state.is_solved, moves]));
        }

        // An unescaped `<` could close the script element.
        let states = json!(states).to_string().replace('<', "\\u003c");
        let data = format!("<script type=\"application/json\">{states}</script>\n");
        let first_diagram = renderer.still(&board, &Scene::of_diagram(&diagrams[0]), &overviews[0], catalog);
        PictureMarkup::single(first_diagram + &data)
    }
}

/// Searches breadth-first. Returns `None` if there are too many states.
fn reachable_states(start: Box<dyn Simulation>, task: &Task) -> Option<Vec<State>> {
    let mut index_by_fingerprint = BTreeMap::from([(start.fingerprint(), 0)]);
    let mut queue = VecDeque::from([start]);
    let mut states = Vec::new();

    while let Some(cluster) = queue.pop_front() {
        let facts = Arc::new(cluster.facts());
        let is_solved = task.win_conditions.iter().all(|condition| condition.is_true(&facts));
        let events = if is_solved { Vec::new() } else { cluster.enabled_events() };

        let mut deliveries = Vec::new();
        for event in events {
            let Event::Deliver(message) = event else { continue };
            let mut successor = cluster.fork();
            successor.apply(&event, cluster.time()).ok()?;

            let unused_index = index_by_fingerprint.len();
            let next_state = *index_by_fingerprint.entry(successor.fingerprint()).or_insert(unused_index);
            let is_new = next_state == unused_index;
            if is_new {
                queue.push_back(successor);
            }
            deliveries.push(Delivery { message, next_state });
        }

        states.push(State { facts, deliveries, is_solved });
        if index_by_fingerprint.len() > MAX_STATES {
            return None;
        }
    }
    Some(states)
}

/// For each deliverable message that the diagram shows, its description and the index of the next state.
fn describe_deliveries(state: &State, diagram: &Diagram, catalog: &MessageCatalog) -> Vec<Value> {
    let mut moves = Vec::new();
    for delivery in &state.deliveries {
        if let Some(message) = diagram.messages.iter().find(|shown| MessageId(shown.id) == delivery.message) {
            moves.push(json!([message.description(catalog), delivery.next_state]));
        }
    }
    moves
}
