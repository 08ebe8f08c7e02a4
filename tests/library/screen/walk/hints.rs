//! The walk's rules for the hint, and for the advice that ends a notice.

use super::frame::{Frame, has_key, named};
use super::rule::{ACTIVE, MULTI_PAXOS, PAXOS, RAFT, Rule, Verdict, WITH_MAJORITIES, rule, untidy};
use crate::screen::harness::is_cut;
use crate::screen::words::tour::keys_in;
use ratatui::layout::Rect;
use synod::i18n::Language;
use synod::model::{Event, NodeFacts, UiText};
use synod::tui::lab::Notice;
use synod::tui::lab::keys::{LabAction, action_label};

pub const RULES: &[Rule] = &[
    untidy(
        "Hint: in a whole network, it asks for a new ballot without saying how",
        &[PAXOS],
        new_ballot_is_possible,
    ),
    rule("Hint: it denies a majority that is up and connected", WITH_MAJORITIES, |frame| {
        advice_among(&["hint.no-majority", "hint.select-no-majority", "hint.heal"], frame)?;
        has_majority(frame).map(|has_majority| !has_majority)
    }),
    rule("Hint: it suggests a request without a majority", WITH_MAJORITIES, |frame| {
        advice_among(&REQUESTS, frame)?;
        has_majority(frame)
    }),
    untidy("Hint: a cluster that is stalled for good has no key", &[PAXOS, MULTI_PAXOS], stall_has_key),
    rule(
        "Hint: it offers healing as the remedy for a round that nothing will resume",
        &[PAXOS, ACTIVE],
        |frame| {
            let last = advice(frame).filter(|_| is_stalled_for_good(frame) && is_cut(frame.app))?;
            Some(!has_key(last, "hint.cut"))
        },
    ),
    rule("Hint: it restarts another node than `r`", WITH_MAJORITIES, restarts_node_of_key),
    untidy("Hint: it says to select the selected node", WITH_MAJORITIES, |frame| {
        let advice = Language::En.catalog().format(advice(frame)?).replace('`', "");
        let digit = keys_in(&advice).first()?.parse::<u8>().ok()?;
        Some(digit != frame.lab.selection.node.number())
    }),
    untidy(
        "Hint: it explains the bar of a timer again, or after a fault",
        &[PAXOS, MULTI_PAXOS],
        timer_is_explained_once,
    ),
    rule("Hint: it explains a bar that no card has", &[PAXOS, MULTI_PAXOS], |frame| {
        let hint = advice_among(&["hint.timer"], frame)?;
        let has_bars = frame.app.hit_map.cards.iter().any(|(_, card)| card.rows > 1);
        Some(has_bars || !frame.shows(frame.buffer.area, hint))
    }),
    untidy(
        "Hint: it names only some of the followers that have the same extra entries",
        &[RAFT],
        surplus_has_all_nodes,
    ),
    untidy("Hint: it repeats the keys beside the messages", &[RAFT], |frame| {
        let hint = advice_among(&["hint.election-message"], frame)?;
        let has_keys = frame.shows(frame.layout.map, &"lab.in-flight-keys".into());
        Some(!has_keys || !frame.shows(frame.layout.hint_row, hint))
    }),
];

/// The advice to send a request that should succeed.
const REQUESTS: [&str; 5] =
    ["phase.idle", "hint.write", "hint.select-write", "hint.propose", "hint.successor"];

/// The advice to restart a voter.
const RESTARTS: [&str; 6] = [
    "hint.no-majority",
    "hint.select-no-majority",
    "hint.restart",
    "hint.select-restart",
    "hint.restart-first",
    "hint.select-restart-first",
];

/// The end of the notice, or else the hint.
fn advice<'a>(frame: &Frame<'a>) -> Option<&'a UiText> {
    match &frame.lab.notice {
        Some(Notice::Stall(stall)) => stall.texts().last(),
        Some(Notice::Info(text) | Notice::Hint(text)) => Some(text),
        Some(_) => None,
        None => frame.lab.hint.as_ref(),
    }
}

fn advice_among<'a>(keys: &[&str], frame: &Frame<'a>) -> Option<&'a UiText> {
    advice(frame).filter(|text| keys.iter().any(|key| has_key(text, key)))
}

/// Whether a majority is up and connected; `None` if the protocol needs none, or the nodes disagree on who votes.
fn has_majority(frame: &Frame<'_>) -> Option<bool> {
    let facts = frame.lab.run.facts();
    let voters = frame.voters_of(facts.nodes[0].id);
    let agree = facts.config.node_ids().all(|node| frame.voters_of(node) == voters);

    let has_separate_roles = facts.profile.name == PAXOS && voters.len() < facts.nodes.len();
    let mut starters = facts.config.node_ids().filter(|node| voters.contains(*node) != has_separate_roles);
    let is_known = agree && WITH_MAJORITIES.contains(&facts.profile.name);
    is_known
        .then(|| starters.any(|node| 2 * facts.connected_to(node).intersection(voters).len() > voters.len()))
}

fn new_ballot_is_possible(frame: &Frame<'_>) -> Verdict {
    let Some(Notice::Stall(stall)) = &frame.lab.notice else { return None };
    stall.texts().find(|text| has_key(text, "round.not-resent"))?;
    Some(is_cut(frame.app) || !stall.key_advice.is_empty())
}

fn is_stalled_for_good(frame: &Frame<'_>) -> bool {
    frame.lab.run.session().cluster().next_event().is_none()
        && matches!(frame.lab.notice, Some(Notice::Stall(_)))
}

/// One key helps if it leads to a majority, or to a new round in a whole network.
fn stall_has_key(frame: &Frame<'_>) -> Verdict {
    let can_be_helped = !has_majority(frame)? || !is_cut(frame.app);
    let last = advice(frame).filter(|_| can_be_helped && is_stalled_for_good(frame))?;

    // A text that names keys has them between backticks, or has another form for touch screens.
    let has_keys =
        frame.forms(last)[0].contains('`') || frame.app.catalog().has(&format!("{}-touch", last.key));

    let screen = frame.buffer.area;
    Some(has_keys && frame.shows(Rect { y: screen.bottom() - 4, height: 3, ..screen }, last))
}

/// In a whole network, one voter is as good as another. But a blocked transaction needs its coordinator.
fn restarts_node_of_key(frame: &Frame<'_>) -> Verdict {
    let facts = frame.lab.run.facts();
    if !WITH_MAJORITIES.contains(&facts.profile.name) && matches!(frame.lab.notice, Some(Notice::Stall(_))) {
        return None;
    }

    let hinted = named(advice_among(&RESTARTS, frame)?, "node").iter().next()?;
    let offered = named(&action_label(frame.lab, LabAction::Restart), "node").iter().next()?;
    facts.down().contains(offered).then_some(())?;

    let voters = frame.voters_of(hinted);
    let agree = facts.config.node_ids().all(|node| frame.voters_of(node) == voters);
    let is_as_good = agree && !is_cut(frame.app) && voters.contains(offered) == voters.contains(hinted);
    is_as_good.then_some(offered == hinted)
}

fn timer_is_explained_once(frame: &Frame<'_>) -> Verdict {
    let hint = advice_among(&["hint.timer"], frame)?;
    let is_fault =
        matches!(frame.steps.last()?.step.event, Event::Crash(_) | Event::Drop(_) | Event::Partition(_));
    Some(!is_fault && frame.before.hint.as_ref() != Some(hint))
}

fn surplus_has_all_nodes(frame: &Frame<'_>) -> Verdict {
    let hint = advice_among(&["hint.surplus", "hint.select-surplus", "phase.idle-surplus"], frame)?;
    let facts = frame.lab.run.facts();
    let followers = named(hint, "other");
    let first = &facts.nodes[followers.iter().next()?.index()];

    let leader = facts.newest_leader()?.id;
    let is_alike = |node: &&NodeFacts| {
        facts.can_deliver(leader, node.id)
            && node.epoch == first.epoch
            && node.field("log") == first.field("log")
    };
    Some(facts.nodes.iter().filter(is_alike).all(|node| followers.contains(node.id)))
}
