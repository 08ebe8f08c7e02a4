//! The walk's rules for what the words and the notice must not leave out.
//!
//! Only a sentence that is whole on the screen counts, and only the arguments that it prints.

use super::frame::{Frame, RawStep, argument, has_key, is_refusal, is_reply, named};
use super::rule::{
    ACTIVE, EVERYWHERE, MULTI_PAXOS, PASSIVE, PAXOS, RAFT, Rule, TWO_PHASE_COMMIT, Verdict, each, rule,
    untidy,
};
use super::words::steps_behind;
use ratatui::layout::Rect;
use synod::i18n::Language;
use synod::model::overview::{ReplyBoxesState, RoundState};
use synod::model::{AnyEnvelope, Datum, Event, NodeId, NodeSet, Reason, UiText};
use synod::tui::lab::Notice;

const REFUSING: &[&str] = &[RAFT, PAXOS, MULTI_PAXOS, TWO_PHASE_COMMIT];

pub const RULES: &[Rule] = &[
    untidy("Words: they omit a node that has changed", EVERYWHERE, changes_are_told),
    untidy("Words: they name some nodes and omit others that did the same", EVERYWHERE, fellows_are_named),
    untidy(
        "Words: they tell of only some of a node's entries, slots or transactions",
        &[RAFT, MULTI_PAXOS, TWO_PHASE_COMMIT, ACTIVE],
        positions_are_covered,
    ),
    untidy("Words: they omit a node that refuses", REFUSING, refusals_are_told),
    untidy("Words: they count replies, and omit the refusals among them", &[RAFT], counts_have_refusals),
    untidy(
        "Words: a refusal of several slots does not say whose they are",
        &[MULTI_PAXOS],
        refused_slots_have_owner,
    ),
    untidy("Words: a veto is not the outcome", &[TWO_PHASE_COMMIT], veto_is_outcome),
    rule("Notice: it does not name its round", REFUSING, notice_names_round),
    untidy(
        "Notice: it names only some of the voters that are down or cut off",
        &[RAFT, PAXOS, MULTI_PAXOS, TWO_PHASE_COMMIT, PASSIVE],
        notice_names_all,
    ),
    untidy(
        "Notice: it names only some of the missed commands, or of the replicas that have missed one",
        &[ACTIVE],
        notice_has_all_gaps,
    ),
    rule(
        "Words: they blame a dead receiver for a loss at the wall",
        &[RAFT, TWO_PHASE_COMMIT, PASSIVE],
        wall_comes_first,
    ),
    untidy(
        "Words: they do not say why a restarted coordinator has aborts",
        &[TWO_PHASE_COMMIT],
        aborts_are_presumed,
    ),
    untidy(
        "Words: two sentences differ only in their nodes",
        &[RAFT, MULTI_PAXOS, TWO_PHASE_COMMIT, PASSIVE],
        fellows_share_sentence,
    ),
];

/// The arguments by which a rule says which part of a log or which transaction it is about.
const POSITIONS: [&str; 5] = ["range", "slot", "transaction", "place", "number"];

/// Whether a text would read differently without this argument.
pub fn prints(text: &UiText, name: &str) -> bool {
    let mut other = text.clone();
    for (_, value) in other.arguments.iter_mut().filter(|(known, _)| *known == name) {
        *value = Datum::Number(999);
    }
    Language::En.catalog().format(text) != Language::En.catalog().format(&other)
}

/// The sentences that are whole on the screen.
pub fn sentences(frame: &Frame<'_>) -> Vec<UiText> {
    let shown = frame.text(area_of_words(frame)).replace([' ', '\n'], "");
    let mut texts = frame.lab.run.explanation_texts();
    texts.retain(|text| shown.contains(&frame.app.catalog().format(text).replace(' ', "")));
    texts
}

/// The words share their rows with the hint, and make way for a notice.
fn area_of_words(frame: &Frame<'_>) -> Rect {
    let area = frame.layout.explanation.union(frame.layout.hint_row);
    let is_notice =
        |row: &Rect| row.positions().any(|cell| Some(frame.buffer[cell].fg) == frame.app.theme.warn.fg);
    Rect { height: area.rows().take_while(|row| !is_notice(row)).count() as u16, ..area }
}

/// The steps that the words must cover. A violation and its cause take all their room, and a single row has only the
/// outcome.
fn steps_to_tell<'a>(frame: &Frame<'a>) -> &'a [RawStep] {
    let has_violation = frame.new_steps().iter().any(|raw| !raw.step.violations.is_empty());
    let has_one_row = area_of_words(frame).height < 2;
    if has_violation || has_one_row || frame.keeps_words() { &[] } else { frame.new_steps() }
}

/// Whether a sentence names a node as one that has acted.
fn is_subject(node: NodeId, text: &UiText) -> bool {
    ["node", "names"].iter().any(|name| is_named(name, node, text))
}

fn is_named(argument: &str, node: NodeId, text: &UiText) -> bool {
    named(text, argument).contains(node) && prints(text, argument)
}

fn is_mentioned(node: NodeId, text: &UiText) -> bool {
    Language::En.catalog().format(text).contains(&node.to_string())
}

fn changes_are_told(frame: &Frame<'_>) -> Verdict {
    let sentences = sentences(frame);
    let changed = steps_to_tell(frame).iter().filter(|raw| !raw.changes.is_empty()).filter_map(RawStep::node);
    each(changed, |node| sentences.iter().any(|text| is_subject(node, text)))
}

fn fellows_are_named(frame: &Frame<'_>) -> Verdict {
    let sentences = sentences(frame);
    let did_the_same = |one: &RawStep, other: &RawStep| {
        one.contents == other.contents
            && (&one.changes, one.has_effect) == (&other.changes, other.has_effect)
            && one.rules() == other.rules()
    };

    // The receivers of a broadcast differ, and the senders of its replies.
    let mut fellows = NodeSet::default();
    for text in sentences.iter().filter(|text| text.key.starts_with("rule.")) {
        for told in steps_behind(text, frame).into_iter().filter(|raw| is_stated(raw, text)) {
            let Some(message) = told.delivered() else { continue };
            let others = steps_to_tell(frame).iter().filter(|raw| did_the_same(raw, told));
            for other in others.filter_map(RawStep::delivered).filter(|other| other.id() != message.id()) {
                if is_reply(message) && other.to() == message.to() && is_named("from", message.from(), text) {
                    fellows.insert(other.from());
                } else if !is_reply(message)
                    && other.from() == message.from()
                    && is_named("node", message.to(), text)
                {
                    fellows.insert(other.to());
                }
            }
        }
    }
    each(fellows.iter(), |node| sentences.iter().any(|text| is_mentioned(node, text)))
}

/// A sentence that says how far a node has confirmed is not about that node's lower confirmations.
fn is_stated(raw: &RawStep, text: &UiText) -> bool {
    let is_confirmation = raw.delivered().is_some_and(is_reply) && prints(text, "from");
    let mut printed = ["match", "number"].into_iter().filter(|name| is_confirmation && prints(text, name));
    printed.all(|name| raw.step.reasons.iter().any(|reason| reason.argument(name) == argument(text, name)))
}

/// The numbers in a value such as `2` or `1–3, 5`.
pub fn numbers(value: &Datum) -> Vec<u64> {
    let mut numbers = Vec::new();
    for part in value.to_string().split(", ") {
        let (first, last) = part.split_once('–').unwrap_or((part, part));
        if let (Ok(first), Ok(last)) = (first.parse::<u64>(), last.parse()) {
            numbers.extend(first..=last);
        }
    }
    numbers
}

/// Whether a sentence tells of this position. One that prints none, or only the last, tells of all up to there.
fn covers(text: &UiText, name: &str, position: u64) -> bool {
    match ["span", name].into_iter().find(|name| prints(text, name)) {
        Some("number") => numbers(&argument(text, "number"))[0] >= position,
        Some(name) => numbers(&argument(text, name)).contains(&position),
        None => {
            numbers(&argument(text, "last")).iter().all(|last| *last >= position) || !prints(text, "last")
        }
    }
}

/// That a slot had to wait for a gap is no part of the net change once its node has applied it.
fn is_over(reason: &Reason, raw: &RawStep, frame: &Frame<'_>) -> bool {
    let applied = raw.node().and_then(|node| frame.lab.run.facts().nodes[node.index()].field("last_applied"));
    reason.rule.name == "hole"
        && applied.is_some_and(|applied| numbers(&applied) >= numbers(&reason.argument("slot")))
}

/// Two rules with the same outcome may share a sentence.
fn states_rule(text: &UiText, rule: &str, frame: &Frame<'_>) -> bool {
    let english = Language::En.catalog();
    let outcome = format!("rule.{}.{rule}.outcome", frame.lab.run.facts().profile.name);
    text.key.split('.').nth(2) == Some(rule)
        || (english.has(&outcome) && english.get(&outcome) == english.get(&text.key))
}

/// If the words say that a node has followed a rule, they do so for each position at which that has changed the node.
/// An entry that has replaced another has a sentence of its own.
fn positions_are_covered(frame: &Frame<'_>) -> Verdict {
    let sentences = sentences(frame);
    let mut cases = Vec::new();
    for raw in steps_to_tell(frame).iter().filter(|raw| !raw.changes.is_empty()) {
        for reason in raw.step.reasons.iter().filter(|reason| !is_over(reason, raw, frame)) {
            let Some(name) = POSITIONS.into_iter().find(|name| reason.argument(name).is_truthy()) else {
                continue;
            };
            let is_about_it = |text: &&UiText| {
                let is_at_node = raw.is_at(named(text, "node")) || raw.is_at(named(text, "names"));
                is_at_node && states_rule(text, reason.rule.name, frame)
            };

            let about: Vec<&UiText> = sentences.iter().filter(is_about_it).collect();
            if !about.is_empty() {
                let is_replaced = |position: u64| {
                    let mut at_node = sentences.iter().filter(|text| raw.is_at(named(text, "node")));
                    at_node.any(|text| prints(text, "index") && argument(text, "index") == position.into())
                };
                let is_covered =
                    |position| is_replaced(position) || about.iter().any(|text| covers(text, name, position));
                cases.push(numbers(&reason.argument(name)).into_iter().all(is_covered));
            }
        }
    }
    each(cases, |is_covered| is_covered)
}

fn tells_of(raw: &RawStep, text: &UiText, frame: &Frame<'_>) -> bool {
    // Refusals for different reasons may share a sentence.
    raw.is_at(named(text, "node")) && steps_behind(text, frame).iter().any(|behind| behind.sends_refusal)
}

fn refusals_are_told(frame: &Frame<'_>) -> Verdict {
    let sentences = sentences(frame);
    let refusals = steps_to_tell(frame).iter().filter(|raw| raw.sends_refusal);

    // The notice counts the repeated ones that `→` has played on its way to the phase. An undo returns to a screen
    // that had this notice, and says instead what it has taken back.
    let has_count = match &frame.lab.notice {
        Some(Notice::SkippedEventsReport(count)) => frame.shows(frame.buffer.area, count),
        Some(Notice::Info(text)) => text.key.starts_with("notice.undone"),
        _ => false,
    };
    let phase = frame.lab.run.phases().played.get(&frame.lab.run.cache().moment).filter(|_| has_count);
    let is_counted = |raw: &RawStep| phase.is_some_and(|phase| raw.step.number < phase.steps[0].number);
    each(refusals, |raw| is_counted(raw) || sentences.iter().any(|text| tells_of(raw, text, frame)))
}

fn counts_have_refusals(frame: &Frame<'_>) -> Verdict {
    let sentences = sentences(frame);
    let outcome = frame.outcome.as_ref().filter(|outcome| prints(outcome, "quorum"))?;
    let replies = steps_to_tell(frame).iter().filter(|raw| raw.is_at(named(outcome, "node")));
    let refusals = replies.filter_map(RawStep::delivered).filter(|reply| is_refusal(*reply));

    // Among several counts, there is no room for the voters of each.
    let is_only_count = sentences.iter().filter(|text| prints(text, "quorum")).count() == 1;
    each(refusals.filter(|_| is_only_count), |reply| {
        sentences.iter().any(|text| is_mentioned(reply.from(), text))
    })
}

/// A *veto* is a refusal in a round that needs every voter.
pub fn is_veto(raw: &RawStep) -> bool {
    !raw.changes.is_empty() && raw.step.sent.iter().any(|reply| reply.kind().script_name == "no")
}

fn veto_is_outcome(frame: &Frame<'_>) -> Verdict {
    let vetoes: Vec<&RawStep> = steps_to_tell(frame).iter().filter(|raw| is_veto(raw)).collect();
    let outcome = frame.outcome.as_ref().filter(|_| !vetoes.is_empty())?;
    Some(vetoes.iter().any(|raw| tells_of(raw, outcome, frame)))
}

/// A notice that says more than its keys opens with the title of its round, or with the round's own sentence.
fn notice_names_round(frame: &Frame<'_>) -> Verdict {
    let Some(Notice::Stall(stall)) = &frame.lab.notice else { return None };
    let area = frame.layout.explanation.union(frame.layout.hint_row);
    let first = &stall.sentences[0];
    let is_standing =
        ["round.down", "round.cut-off", "round.refused", "round.request-lost", "round.reply-lost"]
            .iter()
            .any(|key| has_key(first, key));
    (is_standing && !frame.layout.hint_row.is_empty() && frame.shows(area, first))
        .then(|| frame.shows(area, &stall.title))
}

fn notice_names_all(frame: &Frame<'_>) -> Verdict {
    let Some(Notice::Stall(stall)) = &frame.lab.notice else { return None };
    let facts = frame.lab.run.facts();

    let lists = stall.texts().filter(|text| has_key(text, "round.down") || has_key(text, "round.cut-off"));
    let verdicts = lists.filter_map(|text| {
        let owner = named(text, "node").iter().next()?;
        let mut rounds = frame.lab.run.cache().overview.rounds.iter();
        let round = rounds.rfind(|round| round.owner == Some(owner) && round.state != RoundState::Done)?;
        let slots = round.reply_boxes.as_ref().filter(|slots| slots.state != ReplyBoxesState::PhaseEnded)?;

        // A transaction involves only some of the participants.
        let is_involved = |node: NodeId| {
            let transaction = Some(argument(&round.title, "index"));
            facts.profile.name != TWO_PHASE_COMMIT
                || frame.sent().any(|it| it.to() == node && it.field("transaction") == transaction)
        };
        let is_missing = |node: &NodeId| {
            *node != owner
                && is_involved(*node)
                && slots.groups.iter().all(|group| !group.voters_in_reply_order.contains(node))
                && !frame.in_flight().any(|reply| reply.from() == *node && reply.to() == owner)
        };
        let is_alike = |node: &NodeId| {
            let is_down = facts.down().contains(*node);
            if has_key(text, "round.down") { is_down } else { !is_down && facts.is_cut(owner, *node) }
        };
        let mut alike = frame.voters_of(owner).iter().filter(is_missing).filter(is_alike);
        Some(alike.all(|node| named(text, "names").contains(node)))
    });
    each(verdicts, |names_all| names_all)
}

fn notice_has_all_gaps(frame: &Frame<'_>) -> Verdict {
    let Some(Notice::Stall(stall)) = &frame.lab.notice else { return None };
    let text = stall
        .texts()
        .find(|text| has_key(text, "round.unapplied") || has_key(text, "round.unapplied-more"))?;

    let dropped = frame.steps.iter().filter(|raw| raw.delivered().is_none()).filter_map(RawStep::message);
    each(dropped, |lost| {
        if prints(text, "value") {
            is_named("names", lost.to(), text)
                && lost.field("text").is_some_and(|command| command.text() == argument(text, "value").text())
        } else {
            is_named("others", lost.to(), text)
        }
    })
}

/// The picture ends a message at the wall, whatever has become of its receiver.
fn wall_comes_first(frame: &Frame<'_>) -> Verdict {
    let sentences = sentences(frame);
    let losses = sentences.iter().filter(|text| has_key(text, "account.undeliverable.outcome"));
    each(losses, |text| {
        let is_cut = |from| named(text, "to").iter().any(|to| frame.lab.run.facts().is_cut(from, to));
        !named(text, "from").iter().any(is_cut)
    })
}

/// While the coordinator is down, its row has only what is on its disk, and an abort is not.
fn aborts_are_presumed(frame: &Frame<'_>) -> Verdict {
    let has_restart = steps_to_tell(frame).iter().any(|raw| raw.step.event == Event::Restart(NodeId::FIRST));
    let columns = frame.before.overview.table.grid.columns.iter().filter(|_| has_restart);
    let presumed = columns.filter(|column| {
        column.tiles[0].as_ref().is_some_and(|tile| has_key(&tile.text, "table.presumed-abort"))
    });

    let words = frame.lab.run.explanation_texts();
    each(presumed, |column| {
        words.iter().any(|text| {
            let is_about_it = argument(text, "transaction") == column.position.into();
            has_key(text, "rule.two-phase-commit.restart.presumes")
                || (has_key(text, "rule.two-phase-commit.restart.undecided") && is_about_it)
        })
    })
}

/// The receivers of one broadcast share a sentence, unless a cause follows that holds for only some.
fn fellows_share_sentence(frame: &Frame<'_>) -> Verdict {
    let mut outcomes = sentences(frame);
    let has_cause = outcomes.iter().any(|text| Language::En.catalog().format(text).ends_with('.'));
    outcomes.retain(|text| !has_cause && text.key.starts_with("rule.") && prints(text, "node"));

    let broadcast =
        |text: &UiText| steps_behind(text, frame).first()?.delivered().map(AnyEnvelope::sent_in_step);
    let without_nodes = |text: &UiText| {
        let mut text = text.clone();
        text.arguments.retain(|(name, _)| *name != "node");
        Language::En.catalog().format(&text.with("node", NodeId::FIRST))
    };
    let pairs = (0..outcomes.len()).flat_map(|later| (0..later).map(move |earlier| (earlier, later)));
    each(pairs.map(|(earlier, later)| (&outcomes[earlier], &outcomes[later])), |(one, other)| {
        broadcast(one).is_none()
            || broadcast(one) != broadcast(other)
            || without_nodes(one) != without_nodes(other)
    })
}

/// Slots are refused only if there are two proposers.
fn refused_slots_have_owner(frame: &Frame<'_>) -> Verdict {
    let sentences = sentences(frame);
    let series = sentences.iter().filter(|text| text.key.ends_with("refuse-propose.span"));
    each(series, |text| prints(text, "from") || prints(text, "ballot"))
}
