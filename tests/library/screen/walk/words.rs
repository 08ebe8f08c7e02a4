//! The walk's rules for the words, and for the parts that follow them: the algorithm, `w` and the cards.

use super::frame::{Frame, RawStep, argument, is_refusal, named};
use super::omissions::is_veto;
use super::rule::{
    EVERYWHERE, MULTI_PAXOS, PASSIVE, PAXOS, RAFT, Rule, TWO_PHASE_COMMIT, Verdict, each, rule, untidy,
};
use crate::screen::harness::unframed;
use ratatui::layout::Rect;
use synod::explain::why::question::AnswerPart;
use synod::model::{Datum, Event, NodeFacts, UiText};
use synod::tui::action::{LabCommand, MenuKind, UiCommand};
use synod::tui::lab::overlay::menu::Menu;
use synod::tui::lab::panes::explanation::command::ExplanationCommand;
use synod::util::text_layout::width;

pub const RULES: &[Rule] = &[
    untidy("Words: no outcome is in bold", EVERYWHERE, |frame| {
        let has_room = !frame.layout.algorithm.is_empty() && frame.lab.notice.is_none();
        has_room.then_some(frame.outcome.is_some())
    }),
    untidy(
        "Words: they lead with a refusal or a side issue, although a node has changed",
        EVERYWHERE,
        leads_with_change,
    ),
    untidy("Words: they lead with idle replies", EVERYWHERE, leads_with_effect),
    rule("Algorithm: its lines are not those of the words", EVERYWHERE, algorithm_follows_words),
    untidy("Algorithm: it does not show the node and its lines", EVERYWHERE, algorithm_names_node),
    rule("Algorithm: its title names another node or step", EVERYWHERE, algorithm_title_is_true),
    rule("Causes: they begin at another step than the words", EVERYWHERE, causes_follow_words),
    untidy(
        "Why: the first question is about another step than the words",
        &[RAFT, PAXOS],
        questions_follow_words,
    ),
    untidy(
        "Card: it lacks a part of the node's state",
        &[RAFT, PAXOS, MULTI_PAXOS, TWO_PHASE_COMMIT, PASSIVE],
        cards_show_state,
    ),
    rule(
        "Card: it shows another value than its node has",
        &[RAFT, PAXOS, MULTI_PAXOS, TWO_PHASE_COMMIT, PASSIVE],
        cards_are_true,
    ),
    rule("Marks: they are not the changes of the last key", EVERYWHERE, marks_follow_key),
    rule("Inspector: a decided node has no acceptances", &[PAXOS], decided_node_has_acceptances),
    untidy("Inspector: an old vote passes without a reason", &[RAFT], old_vote_has_reason),
];

/// The catalog keys with which a card can state each variable.
const CARD_VARIABLES: [&[&str]; 7] = [
    &["map.term", "map.stale-term"],
    &["map.voted", "map.no-vote"],
    &["map.promised", "map.no-promise"],
    &["map.accepted", "map.no-value"],
    &["map.decided"],
    &["map.view", "map.stale-view"],
    &["map.balance"],
];

/// The steps of the last key that a sentence can be about: those in which one of its nodes applied its rule.
pub fn steps_behind<'a>(text: &UiText, frame: &Frame<'a>) -> Vec<&'a RawStep> {
    let mut steps: Vec<&RawStep> =
        if frame.keeps_words() { frame.steps } else { frame.new_steps() }.iter().collect();
    let Some(rule) = text.key.strip_prefix("rule.").and_then(|key| key.split('.').nth(1)) else {
        // One sentence covers a series of drops, even if each had its own key.
        let earlier = frame.steps.iter().rev().take_while(|raw| matches!(raw.step.event, Event::Drop(_)));
        steps.extend(earlier);
        return steps;
    };

    let nodes = Some(named(text, "node")).filter(|nodes| !nodes.is_empty()).unwrap_or(named(text, "names"));
    // The summary of an election covers both kinds of reply.
    let family = |name: &str| name.replace("vote-denied", "votes-missing");
    let is_rule = |name: &str| {
        family(rule).starts_with(&family(name)) || rule == "accept" && name.starts_with("accept-")
    };
    // That several slots are chosen is about the acceptors of any of them.
    let is_about_all = named(text, "node").is_empty() && argument(text, "span").is_truthy();
    steps.retain(|raw| is_about_all || raw.is_at(nodes));
    let has_exact_name =
        |raw: &&RawStep| raw.step.reasons.iter().any(|reason| family(reason.rule.name) == family(rule));
    if rule != "accept" && steps.iter().any(has_exact_name) {
        steps.retain(has_exact_name);
    }
    // A special case of a rule has a longer name.
    steps.retain(|raw| raw.step.reasons.iter().any(|reason| is_rule(reason.rule.name)));
    steps
}

fn leading_steps<'a>(frame: &Frame<'a>) -> Vec<&'a RawStep> {
    steps_behind(&frame.lab.run.explanation_texts()[0], frame)
}

/// A node's own steps keep their order, so the words may begin with an earlier one of a node that has changed.
fn leads_with_change(frame: &Frame<'_>) -> Verdict {
    let changes = frame.new_steps().iter().filter(|raw| {
        raw.is_grant() || is_veto(raw) || raw.has_changed("role") || !raw.step.acknowledged.is_empty()
    });
    let leads_to_change = |first: &&RawStep| {
        changes.clone().any(|raw| raw.node() == first.node() && raw.step.number >= first.step.number)
    };
    frame.new_steps().iter().any(RawStep::is_grant).then(|| leading_steps(frame).iter().any(leads_to_change))
}

fn leads_with_effect(frame: &Frame<'_>) -> Verdict {
    let is_idle = |raw: &&RawStep| {
        let is_acknowledgment =
            raw.delivered().is_some_and(|it| it.kind().script_name.ends_with("-reply") && !is_refusal(it));
        is_acknowledgment && !raw.has_effect
    };
    let has_effect = !frame.keeps_words() && frame.new_steps().iter().any(|raw| raw.has_effect);
    has_effect.then(|| !leading_steps(frame).iter().all(is_idle))
}

fn algorithm_follows_words(frame: &Frame<'_>) -> Verdict {
    let outcome = frame.outcome.as_ref()?;
    let listing = frame.lab.algorithm.listing(&frame.lab.run);
    let facts = frame.lab.run.facts();
    Some(steps_behind(outcome, frame).iter().any(|raw| {
        let expected = listing.code.trace(&raw.step, facts.profile, &facts.config);
        expected.handler_index == listing.trace.handler_index
            && expected.executed_lines.iter().map(|mark| (mark.line, &mark.values)).eq(listing
                .trace
                .executed_lines
                .iter()
                .map(|mark| (mark.line, &mark.values)))
    }))
}

/// The title that the algorithm pane must have, if it is open and some lines have run.
fn algorithm_title(frame: &Frame<'_>) -> Option<UiText> {
    if frame.layout.algorithm.is_empty()
        || frame.lab.algorithm.listing(&frame.lab.run).trace.executed_lines.is_empty()
    {
        return None;
    }
    let step = &frame.explained().step;
    Some(UiText::plain("algorithm.step").with("node", step.node).with("step", step.number))
}

fn algorithm_names_node(frame: &Frame<'_>) -> Verdict {
    let (pane, title) = (frame.layout.algorithm, algorithm_title(frame)?);
    Some(frame.text(pane).contains('✓') && frame.shows(pane, &title))
}

pub fn algorithm_title_is_true(frame: &Frame<'_>) -> Verdict {
    let (pane, title) = (frame.layout.algorithm, algorithm_title(frame)?);
    Some(frame.shows(pane, &title) || !frame.has_row_like(pane, &title.key))
}

fn causes_follow_words(frame: &Frame<'_>) -> Verdict {
    let is_explained = |raw: &&RawStep| std::ptr::eq(*raw, frame.explained());
    frame.outcome.as_ref().map(|outcome| steps_behind(outcome, frame).iter().any(is_explained))
}

/// Matters only if the key's steps have changed nodes or refused requests by different rules.
fn questions_follow_words(frame: &Frame<'_>) -> Verdict {
    let outcome = frame.outcome.as_ref()?;
    let behind = steps_behind(outcome, frame);
    let is_deed = |raw: &RawStep| !raw.changes.is_empty() || raw.sends_refusal;
    let is_behind = |number: u64| behind.iter().any(|raw| raw.step.number == number);
    let has_other_deed = frame.new_steps().iter().any(|raw| is_deed(raw) && !is_behind(raw.step.number));
    if !has_other_deed || !behind.iter().any(|raw| is_deed(raw)) {
        return None;
    }

    let menu = Menu::new(MenuKind::Why, frame.lab, frame.app.language);
    let UiCommand::LabCommand(LabCommand::Explanation(ExplanationCommand::Ask(question))) =
        &menu.items[0].command
    else {
        return Some(false);
    };
    // One question covers all nodes that it can be asked about, whichever sentence names them.
    let actions = question.answer_parts.iter().filter_map(|part| match part {
        AnswerPart::WhyAction { step, .. } => Some(*step),
        _ => None,
    });
    actions.map(is_behind).reduce(|any, one| any || one)
}

/// The lines that a node's card must have. Each may be any one of several texts.
fn card_lines(node: &NodeFacts, frame: &Frame<'_>) -> Vec<Vec<UiText>> {
    let field = |name| node.field(name).filter(|value| *value != Datum::Nothing);
    let line = |key, argument, name| field(name).map(|value| UiText::plain(key).with(argument, value));
    let epoch =
        |keys: [&'static str; 2], name| keys.map(|key| UiText::plain(key).with(name, node.epoch)).to_vec();
    let promise = line("map.promised", "ballot", "promised").unwrap_or("map.no-promise".into());
    let decision = line("map.decided", "value", "decided");

    match node.profile.name {
        RAFT => {
            let vote = line("map.voted", "node", "voted_for").unwrap_or("map.no-vote".into());
            vec![epoch(["map.term", "map.stale-term"], "term"), vec![vote]]
        }
        PAXOS if frame.voters_of(node.id).contains(node.id) => {
            let value = line("map.accepted", "value", "accepted_value");
            let value = value
                .map_or("map.no-value".into(), |it| it.with("ballot", field("accepted_ballot").unwrap()));
            [promise, value].into_iter().chain(decision).map(|text| vec![text]).collect()
        }
        PAXOS => decision.into_iter().map(|text| vec![text]).collect(),
        MULTI_PAXOS => vec![vec![promise]],
        PASSIVE => vec![epoch(["map.view", "map.stale-view"], "view")],
        TWO_PHASE_COMMIT if node.id.index() > 0 => {
            vec![Vec::from_iter(line("map.balance", "value", "balance"))]
        }
        _ => Vec::new(),
    }
}

/// The lines for which the cards have the rows and the columns, each with the area of its card.
fn lines_with_room(frame: &Frame<'_>) -> Vec<(Rect, Vec<UiText>)> {
    let mut lines = Vec::new();
    for (node, card) in &frame.app.hit_map.cards {
        let card = Rect::new(card.column, card.row, card.columns, card.rows);
        let fits = |text: &UiText| frame.forms(text).iter().any(|form| width(form) + 2 <= card.width.into());
        let expected = card_lines(&frame.lab.run.facts().nodes[node.index()], frame);
        let with_row = expected.into_iter().take(usize::from(card.height) - 1);
        lines.extend(with_row.filter(|texts| texts.iter().all(fits)).map(|texts| (card, texts)));
    }
    lines
}

fn cards_show_state(frame: &Frame<'_>) -> Verdict {
    each(lines_with_room(frame), |(card, texts)| texts.iter().any(|text| card_shows(frame, card, text)))
}

/// Whether a card has a text, and no further digit changes its numbers.
fn card_shows(frame: &Frame<'_>, card: Rect, text: &UiText) -> bool {
    let shown = frame.text(card);
    let is_digit = |ch: char| ch.is_ascii_digit();
    let is_whole = |(at, form): (usize, &str)| {
        !shown[..at].ends_with(is_digit) && !shown[at + form.len()..].starts_with(is_digit)
    };
    frame.forms(text).iter().any(|form| shown.match_indices(form.as_str()).any(is_whole))
}

/// A line may be missing, but no other line about the same variable may take its place.
pub fn cards_are_true(frame: &Frame<'_>) -> Verdict {
    each(lines_with_room(frame), |(card, texts)| {
        let variable = CARD_VARIABLES.iter().find(|keys| keys.contains(&&*texts[0].key)).unwrap();
        texts.iter().any(|text| card_shows(frame, card, text))
            || !variable.iter().any(|key| frame.has_row_like(card, key))
    })
}

/// A line of a card is marked if it is new, and so is a tile of a log that has grown.
fn marks_follow_key(frame: &Frame<'_>) -> Verdict {
    let table = &frame.lab.run.cache().overview.table;
    let mut cards = table.rows.iter().zip(&frame.before.overview.table.rows);
    let are_cards_marked = cards.all(|(card, old)| {
        card.card_lines
            .iter()
            .all(|line| line.changed == old.card_lines.iter().all(|old| old.text != line.text))
    });

    let are_logs_marked = frame.new_steps().iter().filter(|raw| raw.has_changed("log")).all(|raw| {
        let mut tiles =
            table.grid.columns.iter().filter_map(|column| column.tiles[raw.node().unwrap().index()].as_ref());
        tiles.any(|tile| tile.changed)
    });
    Some(are_cards_marked && are_logs_marked)
}

/// What follows a label in the inspector, up to the end of its row.
fn inspected(key: &str, frame: &Frame<'_>) -> Option<String> {
    let catalog = frame.app.catalog();
    assert!(catalog.has(key), "the catalog has no {key}");
    let pane = unframed(&frame.text(frame.layout.inspector));
    let values = pane.lines().filter_map(|row| row.split_once(&format!(" {}", catalog.get(key))));
    values.map(|(_, value)| value.trim_start_matches([':', '：']).trim().to_string()).next_back()
}

fn decided_node_has_acceptances(frame: &Frame<'_>) -> Verdict {
    let none = frame.app.catalog().get("inspect.none");
    let acceptances = inspected("inspect.name.acceptances", frame)?;
    Some(inspected("field.decided", frame)? == none || acceptances != none)
}

fn old_vote_has_reason(frame: &Frame<'_>) -> Verdict {
    let vote = inspected("field.vote", frame)?;
    Some(!vote.ends_with('✓') || vote.starts_with(frame.app.catalog().get("inspect.none")))
}
