//! The walk's rules for the words, and for the parts that follow them: the algorithm, `w`, the cards and the hints.

use super::frame::{Frame, RawStep, Rule, is_refusal, is_reply, named};
use crate::screen::harness::is_cut;
use ratatui::layout::Rect;
use synod::model::{Datum, Event, NodeId, UiText};
use synod::tui::action::{Action, MenuKind, UiCommand};
use synod::tui::lab::Notice;
use synod::tui::lab::overlay::menu::Menu;
use synod::why::question::Part;

pub const RULES: &[Rule] = &[
    ("Words: no outcome is in bold", |frame| {
        frame.outcome.is_some() || frame.layout.algorithm.is_empty() || frame.lab.notice.is_some()
    }),
    ("Words: they lead with a refusal or a side issue, although a node has changed", leads_with_change),
    ("Words: they lead with idle replies", leads_with_effect),
    ("Algorithm: its lines are not those of the words", algorithm_follows_words),
    ("Algorithm: it does not show the node and its lines", algorithm_names_node),
    ("Causes: they begin at another step than the words", causes_follow_words),
    ("Why: the first question is about another step than the words", questions_follow_words),
    ("Card: it lacks a part of the node's state", cards_show_state),
    ("Marks: they are not the changes of the last key", marks_follow_key),
    ("Hint: in a whole network, it asks for a new ballot without saying how", new_ballot_is_possible),
    ("Hint: it denies a majority while replies can still complete one", hint_allows_for_replies),
    (
        "Inspector: a decided node has no acceptances, or an old vote passes without a reason",
        inspector_agrees,
    ),
];

/// The steps of the last key that a sentence can be about: those in which one of its nodes applied its rule.
fn steps_behind<'a>(text: &UiText, frame: &Frame<'a>) -> Vec<&'a RawStep> {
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
    steps.retain(|raw| raw.is_at(nodes));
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
    steps_behind(&frame.lab.explanation_texts()[0], frame)
}

/// A node's own steps keep their order, so the words may begin with an earlier one of a node that has changed.
fn leads_with_change(frame: &Frame<'_>) -> bool {
    let changes = frame
        .new_steps()
        .iter()
        .filter(|raw| raw.is_grant() || raw.has_changed("role") || !raw.step.told.is_empty());
    let leads_to_change = |first: &&RawStep| {
        changes.clone().any(|raw| raw.node() == first.node() && raw.step.number >= first.step.number)
    };
    !frame.new_steps().iter().any(RawStep::is_grant) || leading_steps(frame).iter().any(leads_to_change)
}

fn leads_with_effect(frame: &Frame<'_>) -> bool {
    let is_idle = |raw: &&RawStep| {
        let is_acknowledgment =
            raw.delivered().is_some_and(|it| it.kind().line.ends_with("-reply") && !is_refusal(it));
        is_acknowledgment && !raw.has_effect
    };
    frame.keeps_words()
        || !leading_steps(frame).iter().all(is_idle)
        || !frame.new_steps().iter().any(|raw| raw.has_effect)
}

fn algorithm_follows_words(frame: &Frame<'_>) -> bool {
    let Some(outcome) = &frame.outcome else { return true };
    let listing = frame.lab.listing();
    let facts = &frame.lab.facts;
    steps_behind(outcome, frame).iter().any(|raw| {
        let expected = listing.code.trace(&raw.step, facts.profile, &facts.config);
        expected.handler == listing.trace.handler
            && expected.marks.iter().map(|mark| (mark.line, &mark.values)).eq(listing
                .trace
                .marks
                .iter()
                .map(|mark| (mark.line, &mark.values)))
    })
}

fn algorithm_names_node(frame: &Frame<'_>) -> bool {
    if frame.layout.algorithm.is_empty() || frame.lab.listing().trace.marks.is_empty() {
        return true;
    }
    let pane = frame.text(frame.layout.algorithm);
    let step = &frame.explained().step;
    pane.contains('✓') && pane.contains(&format!(" {}, step {} ", step.node.unwrap(), step.number))
}

fn causes_follow_words(frame: &Frame<'_>) -> bool {
    let is_explained = |raw: &&RawStep| std::ptr::eq(*raw, frame.explained());
    frame.outcome.as_ref().is_none_or(|outcome| steps_behind(outcome, frame).iter().any(is_explained))
}

/// Matters only if the key's steps have changed nodes or refused requests by different rules.
fn questions_follow_words(frame: &Frame<'_>) -> bool {
    let Some(outcome) = &frame.outcome else { return true };
    let behind = steps_behind(outcome, frame);
    let is_deed = |raw: &RawStep| !raw.changes.is_empty() || raw.sends_refusal;
    let is_behind = |number: u64| behind.iter().any(|raw| raw.step.number == number);
    let has_other_deed = frame.new_steps().iter().any(|raw| is_deed(raw) && !is_behind(raw.step.number));
    if !has_other_deed || !behind.iter().any(|raw| is_deed(raw)) {
        return true;
    }

    let menu = Menu::new(MenuKind::Why, frame.lab, frame.app.language);
    let UiCommand::Action(Action::Ask(question)) = &menu.items[0].command else { return false };
    question.parts.iter().any(|part| match part {
        Part::Deed { step, .. } => is_behind(*step),
        _ => true,
    })
}

fn card_text(node: NodeId, frame: &Frame<'_>) -> String {
    let (_, card) = frame.app.hit_map.cards.iter().find(|(id, _)| *id == node).unwrap();
    frame.text(Rect::new(card.column, card.row, card.columns, card.rows))
}

fn cards_show_state(frame: &Frame<'_>) -> bool {
    let facts = &frame.lab.facts;
    let lines: &[(&str, &str)] = match facts.profile.name {
        _ if frame.layout.algorithm.is_empty() => &[],
        "raft" => &[("current_term", "term"), ("voted_for", "voted")],
        "paxos" => &[("promised", "promised"), ("accepted_value", "has"), ("decided", "decided")],
        "multi-paxos" => &[("promised", "promised")],
        _ => &[],
    };
    facts.nodes.iter().all(|node| {
        let card = card_text(node.id, frame);
        lines.iter().all(|(field, word)| match node.field(field).unwrap() {
            Datum::Nothing => !card.contains(word),
            value => {
                card.contains(&format!("{word} {value}"))
                    || (*word == "has" && card.contains(&format!("{value} in ")))
            }
        })
    })
}

/// A line of a card is marked if it is new, and so is a tile of a log that has grown.
fn marks_follow_key(frame: &Frame<'_>) -> bool {
    let table = &frame.lab.cache.overview.table;
    let mut cards = table.rows.iter().zip(&frame.before.overview.table.rows);
    let are_cards_marked = cards.all(|(card, old)| {
        card.body.iter().all(|line| line.changed == old.body.iter().all(|old| old.text != line.text))
    });

    let are_logs_marked = frame.new_steps().iter().filter(|raw| raw.has_changed("log")).all(|raw| {
        let mut tiles =
            table.grid.columns.iter().filter_map(|column| column.tiles[raw.node().unwrap().index()].as_ref());
        tiles.any(|tile| tile.changed)
    });
    are_cards_marked && are_logs_marked
}

fn new_ballot_is_possible(frame: &Frame<'_>) -> bool {
    let Some(Notice::Stall(texts)) = &frame.lab.notice else { return true };
    is_cut(frame.app) || texts.last().is_none_or(|last| last.key != "round.not-resent")
}

fn hint_allows_for_replies(frame: &Frame<'_>) -> bool {
    let hint = frame.text(frame.layout.hint);
    !hint.contains("can reach a majority")
        || hint.contains("No new round")
        || !frame.in_flight().any(is_reply)
}

fn inspector_agrees(frame: &Frame<'_>) -> bool {
    let pane = frame.text(frame.layout.inspector);
    let words: Vec<&str> = pane.split_whitespace().collect();
    let has_decided =
        words.windows(2).any(|pair| pair[0] == "decided" && pair[1].starts_with(char::is_uppercase));
    let lacks_acceptances = words.windows(2).any(|pair| pair == ["acceptances", "none"]);
    let has_bare_mark =
        words.windows(4).any(|row| matches!(row, ["votedFor:", vote, "✓", "│"] if *vote != "none"));
    !(has_bare_mark || has_decided && lacks_acceptances)
}
