//! The `why-not` questions among those that the lab offers.

use crate::history::History;
use crate::model::{Facts, NodeId, UiText};
use crate::why::NonEvent;
use crate::why::client::awaited_event;
use crate::why::question::{self, Focus, Part};
use crate::why::subject::Subject;

/// The suggested questions, most likely first, each with the `why-not` questions that answer it.
pub fn suggested_questions(facts: &Facts, history: &History) -> Vec<(UiText, Vec<NonEvent>)> {
    let focus = Focus { first_step: facts.step, node: NodeId::FIRST, message: None };

    let mut suggested = Vec::new();
    for question in question::offered(history, facts, focus) {
        let parts: Vec<NonEvent> =
            question.parts.into_iter().flat_map(|part| non_events(part, facts)).collect();
        if !parts.is_empty() {
            suggested.push((question.text, parts));
        }
    }
    suggested
}

/// The `why-not` questions that give this part of an answer.
fn non_events(part: Part, facts: &Facts) -> Vec<NonEvent> {
    match part {
        Part::WhyNot(non_event) => vec![non_event],
        Part::Why(Subject::Answer(number)) => {
            let pending = facts.clients.get(number - 1).filter(|request| request.is_pending());
            Vec::from_iter(pending.and_then(|request| awaited_event(request, facts)))
        }
        Part::Winners => {
            facts.config.all().filter_map(|node| NonEvent::named("win", vec![node.into()], facts)).collect()
        }
        Part::Sentence(_) | Part::Deed { .. } | Part::Why(_) | Part::Silence(_) => Vec::new(),
    }
}

old_names!(why::suggestions);
