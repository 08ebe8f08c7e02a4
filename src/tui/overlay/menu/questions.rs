//! The questions of the `w` menu.

use super::{MenuItem, item};
use crate::model::UiText;
use crate::tui::state::action::Action;
use crate::tui::state::lab::Lab;
use crate::why::{NonEvent, Past, Subject, suggestions};

/// In runs longer than this, the menu does not filter out questions about events that did happen.
const MAX_CHECKED_STEPS: usize = 2_000;

/// Every question that can be asked now.
pub fn all(lab: &Lab) -> Vec<MenuItem> {
    offered(lab)
}

/// The questions, the most relevant first: violations, a recent log repair, what is stuck, what was achieved, and
/// then the details.
pub fn offered(lab: &Lab) -> Vec<MenuItem> {
    let (facts, history) = (&lab.facts, lab.session.history());
    let mut stuck = suggestions::suggested_questions(facts, history);
    let mut others = suggestions::other_non_events(facts, lab.node);
    others.retain(|(text, _)| stuck.iter().all(|(suggested, _)| suggested != text));
    // Questions about something that did happen are left out. In a long run, the check would take too long.
    let mut past = Past::new(history);
    let mut has_happened = |question: &NonEvent| {
        let answer = question.answer(&mut past, facts);
        answer.says.first().is_some_and(|text| text.key.contains(".did-"))
    };
    for questions in [&mut stuck, &mut others].into_iter().filter(|_| history.len() < MAX_CHECKED_STEPS) {
        questions.retain(|(_, parts)| !parts.iter().any(&mut has_happened));
    }
    let why = |(subject, text): (Subject, UiText)| item(text.clone(), Action::Why(subject, text));
    let why_not =
        |(text, parts): (UiText, Vec<NonEvent>)| item(text.clone(), Action::SuggestedQuestion(text, parts));
    let message = lab.selected_message().map(|flight| &*flight.letter);
    let mut items: Vec<MenuItem> = suggestions::violations(facts).into_iter().map(why).collect();
    let (new_repairs, old_repairs) = suggestions::repairs(&mut past, facts);
    items.extend(new_repairs.into_iter().map(why));
    items.extend(stuck.into_iter().map(why_not));
    items.extend(suggestions::results(facts, history).into_iter().chain(old_repairs).map(why));
    items.extend(others.into_iter().map(why_not));
    for detail in suggestions::details(facts, lab.node, message).into_iter().map(why) {
        if items.iter().all(|item| item.label != detail.label) {
            items.push(detail);
        }
    }
    items
}
