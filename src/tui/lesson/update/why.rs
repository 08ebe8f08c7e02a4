//! The `w` key in a lesson, which explains the events of the current page, from the last one backward.
//!
//! An event is a step of the run, such as the delivery of a message. Its *description* says what the node did and by
//! which rule. A page may play many events, so only those that have changed the diagram are offered.

use crate::diagram::contents::ShownMessage;
use crate::diagram::{Diagram, Visibility};
use crate::explain::step::StepDescriber;
use crate::i18n::MessageCatalog;
use crate::model::{Event, Facts, UiText};
use crate::session::describe::{self, rule_source};
use crate::sim::Step;
use crate::sim::history::{History, MomentId};
use crate::teaching::lesson::runner::Page;
use crate::teaching::lesson::sheet::{SheetItem, TextRole};
use crate::tui::lesson::{LessonScreen, WhyExplanation};

/// Explains the last event on this page that changed the diagram, or the learner's last action. Each further
/// press goes one event back. In the learner's turn, the checked condition comes last. A page with a proof shows that.
pub(super) fn explain_previous(screen: &mut LessonScreen, catalog: &MessageCatalog) {
    if screen.is_inspecting {
        screen.close_explanation();
    }
    screen.text_page = 0;
    let proof = screen.runner.full_argument();
    if !proof.is_empty() && screen.why_explanation.is_none() {
        screen.why_explanation = Some(WhyExplanation {
            later_event_count: 0,
            items: vec![SheetItem::new(TextRole::Explanation, proof)],
            is_earliest: true,
        });
        return;
    }

    let run_so_far = screen.runner.copy_of_run();
    let events = events_to_explain(screen, run_so_far.history());
    let already_explained = screen.why_explanation.as_ref().map_or(0, |why| why.later_event_count + 1);
    let is_turn = screen.page() == Page::Exercise;

    screen.why_explanation = if let Some(moment) = events.iter().rev().nth(already_explained) {
        let items = explanation_items(run_so_far.history(), *moment, &screen.visibility, catalog);
        let is_earliest = already_explained + 1 == events.len() && !is_turn;
        Some(WhyExplanation { later_event_count: already_explained, items, is_earliest })
    } else if is_turn && already_explained == events.len() {
        let items = vec![checked_conditions(screen, catalog)];
        Some(WhyExplanation { later_event_count: already_explained, items, is_earliest: true })
    } else {
        None
    };
}

/// The conditions of the task, as the program checks them.
fn checked_conditions(screen: &LessonScreen, catalog: &MessageCatalog) -> SheetItem {
    let conditions: Vec<&str> =
        screen.runner.task().win_conditions.iter().map(|expr| expr.compiled.text()).collect();
    let text = catalog.fill("story.checked", &[("conditions", conditions.join("; ").into())]);
    SheetItem::plain(TextRole::Important, text)
}

/// The events of the page that changed the diagram. The last event counts even without a change if it has sent a message,
/// if the learner caused it, or if there is no other.
fn events_to_explain(screen: &LessonScreen, history: &History) -> Vec<MomentId> {
    let path = history.path(history.cursor());
    let page_events = &path[path.len().saturating_sub(screen.runner.page_event_count())..];
    let mut events = visible_changes(history, page_events, &screen.visibility);

    let has_sent = history.last_step().is_some_and(|step| !step.sent.is_empty());
    let last_counts = has_sent || screen.has_acted() || events.is_empty();
    if last_counts && events.last() != page_events.last() {
        events.extend(page_events.last());
    }
    events
}

/// Replays consecutive events, and returns those that changed the diagram.
fn visible_changes(history: &History, events: &[MomentId], show: &Visibility) -> Vec<MomentId> {
    let Some(first) = events.first().and_then(|id| history.moment(*id)) else { return Vec::new() };
    let (mut cluster, _) = history.replay(first.parent);
    let mut before = Diagram::of(&cluster.facts(), show);

    let mut changes = Vec::new();
    for id in events {
        let Some(moment) = history.moment(*id) else { continue };
        if cluster.apply(&moment.event, moment.time).is_err() {
            continue;
        }

        let after = Diagram::of(&cluster.facts(), show);
        if !before.same_state_as(&after) {
            changes.push(*id);
        }
        before = after;
    }
    changes
}

/// What happened at a step, then the reasons, and their sources at the end.
fn explanation_items(
    history: &History,
    moment: MomentId,
    show: &Visibility,
    catalog: &MessageCatalog,
) -> Vec<SheetItem> {
    let mut reader = StepDescriber::new(history);
    let Some(description) = reader.describe(moment) else { return Vec::new() };
    let Some(facts) = reader.last_context().map(|scene| scene.cluster_after.facts()) else {
        return Vec::new();
    };

    // The reason already describes a restart, and the generic sentence would be wrong for a new node.
    let mut items = Vec::new();
    if !matches!(description.step.event, Event::Restart(_)) {
        items.push(SheetItem::plain(
            TextRole::Important,
            describe_event(&description.step, &facts, show, catalog),
        ));
    }

    let mut sources = Vec::new();
    for (text, rule) in description.sentences_with_rules(catalog) {
        items.push(SheetItem::plain(TextRole::Explanation, text));
        sources.extend(rule.map(|rule| rule_source(rule, catalog)));
    }

    sources.dedup();
    items.extend(
        sources.into_iter().map(|source| SheetItem::plain(TextRole::EarlierText, format!("({source})"))),
    );
    items
}

/// The sentence for the event of a step, in the words of the lesson.
fn describe_event(step: &Step, facts: &Facts, show: &Visibility, catalog: &MessageCatalog) -> String {
    match (&step.event, step.message.as_deref()) {
        // Messages have the same names as in the diagram.
        (Event::Deliver(_), Some(message)) => {
            let shown = ShownMessage::of(message, facts, show);
            let text = UiText::plain(shown.key_for_self_or_peer("story.did", "story.received"))
                .with("message", shown.label.clone())
                .with("from", shown.from)
                .with("node", shown.to);
            catalog.format(&text)
        }
        // Lessons explain clients' commands in words, so their syntax is left out.
        (Event::Request(..), _) => describe::event_sentence(&step.event, None, catalog),
        _ => describe::event(step, catalog),
    }
}
