//! The walk's rules for the trail and its results. They see the rows before the screen crops them.

use super::frame::{Frame, RawStep, is_refusal, is_reply, named};
use super::omissions::prints;
use super::rule::{
    EVERYWHERE, MULTI_PAXOS, PASSIVE, PAXOS, RAFT, Rule, TWO_PHASE_COMMIT, Verdict, each, rule, untidy,
};
use super::words::steps_behind;
use crate::screen::harness::written_row;
use std::collections::BTreeMap;
use synod::i18n::Language;
use synod::model::{AnyEnvelope, Event, NodeId, NodeSet, UiText};
use synod::sim::history::timeline::Timeline;

pub const RULES: &[Rule] = &[
    untidy("Trail: a change of the last key has no row", EVERYWHERE, changes_are_drawn),
    rule("Trail: an older change is bright, or a new one is dim", EVERYWHERE, brightness_is_true),
    untidy(
        "Trail: a reply lacks its request",
        &[RAFT, PAXOS, MULTI_PAXOS, TWO_PHASE_COMMIT],
        replies_have_requests,
    ),
    rule("Trail: a broadcast skips a live lane", EVERYWHERE, broadcasts_are_whole),
    untidy(
        "Trail: a request or a timeout seems lost, although it has reached a node",
        &[PAXOS],
        causes_do_not_seem_lost,
    ),
    rule("Trail: a lane is out of order", EVERYWHERE, lanes_are_in_order),
    rule("Trail: a message ends above an earlier fault or repair", EVERYWHERE, faults_keep_their_place),
    rule(
        "Trail: a message that was sent earlier has a solid tail",
        &[RAFT, PAXOS, MULTI_PAXOS],
        late_tails_are_hollow,
    ),
    rule("Trail: a denial that changes nothing splits the granted votes", &[RAFT], granted_votes_share_a_row),
    rule(
        "Picture: a result is cut off, or a line passes the wall at which it is lost",
        EVERYWHERE,
        picture_is_legible,
    ),
    untidy("Picture: a row of messages has turned into text", &[RAFT, PAXOS], arrows_stay_arrows),
    untidy("In flight: a heartbeat timer is selected before a message", &[RAFT], heartbeat_timer_waits),
    untidy("Wall: the sides are not in the order of the lanes", EVERYWHERE, sides_are_in_order),
    untidy("Result: it omits a node that did the same", EVERYWHERE, |frame| {
        each(results(frame), |result| result.is_complete())
    }),
    rule("Result: it names a node that has not denied its vote", &[RAFT], denials_are_true),
    untidy("Result: a refusal hides a grant", EVERYWHERE, |frame| {
        each(results(frame), |result| result.prefers_grants())
    }),
    untidy("Result: it is about another node than the words", EVERYWHERE, result_follows_words),
    rule(
        "Result: it does not say that a message came too late to matter",
        &[RAFT, PASSIVE],
        late_messages_are_late,
    ),
    rule("Result: it counts the votes of a lost election", &[RAFT], lost_elections_have_no_count),
    untidy("Trail: it lacks the message that the words lead with", EVERYWHERE, lead_is_drawn),
];

/// The index of each drawn step's row.
pub fn places(frame: &Frame<'_>) -> BTreeMap<u64, usize> {
    let rows = frame.lab.run.cache().trail.rows.iter().enumerate();
    rows.flat_map(|(index, row)| row.steps.iter().map(move |step| (*step, index))).collect()
}

/// The drawn steps, in the order of time, each with its row.
fn drawn<'a>(frame: &Frame<'a>) -> Vec<(&'a RawStep, usize)> {
    places(frame).into_iter().map(|(number, row)| (frame.step(number), row)).collect()
}

/// Whether a step may belong to a row that has left the top of the trail.
pub fn is_out_of_reach(number: u64, frame: &Frame<'_>) -> bool {
    let rows = &frame.lab.run.cache().trail.rows;
    rows.len() >= 48 && number < rows[16].steps[0]
}

fn changes_are_drawn(frame: &Frame<'_>) -> Verdict {
    let places = places(frame);
    let changes = frame.new_steps().iter().filter(|raw| !raw.changes.is_empty());
    each(changes, |raw| places.contains_key(&raw.step.number))
}

/// The bright rows claim to be the work of the last key.
pub fn brightness_is_true(frame: &Frame<'_>) -> Verdict {
    let is_bright = |number| number > frame.lab.run.cache().trail.recent_after_step;
    let changes = frame.steps.iter().filter(|raw| !raw.changes.is_empty());
    each(changes, |raw| is_bright(raw.step.number) == (raw.step.number > frame.before.facts.step))
}

fn replies_have_requests(frame: &Frame<'_>) -> Verdict {
    let places = places(frame);
    let messages = places.iter().filter_map(|(number, row)| Some((frame.step(*number).message()?, row)));
    each(messages.filter(|(message, _)| is_reply(*message)), |(reply, row)| {
        places.get(&reply.sent_in_step()).is_some_and(|request| request <= row)
            || is_out_of_reach(reply.sent_in_step(), frame)
    })
}

fn broadcasts_are_whole(frame: &Frame<'_>) -> Verdict {
    let mut broadcasts: BTreeMap<(u64, &str), Vec<usize>> = BTreeMap::new();
    for (raw, row) in drawn(frame) {
        if let Some(request) = raw.message().filter(|it| !is_reply(*it)) {
            broadcasts.entry((request.sent_in_step(), &raw.contents)).or_default().push(row);
        }
    }

    let rows = &frame.lab.run.cache().trail.rows;
    let parts = frame.steps.iter().filter_map(|raw| {
        let message = raw.message()?;
        Some((raw, message, broadcasts.get(&(message.sent_in_step(), &raw.contents))?))
    });
    each(parts, |(raw, message, indexes)| {
        let has_mark = |index: &usize| rows[*index].arrows.iter().any(|it| it.message.id == message.id().0);
        let was_down = || was_down_at(message.to(), message.sent_in_step(), frame);
        let is_dead = |index: &usize| {
            raw.delivered().is_none() && rows[*index].down_nodes.contains(message.to()) && was_down()
        };
        indexes.iter().any(has_mark) || indexes.iter().any(is_dead) || is_out_of_reach(raw.step.number, frame)
    })
}

/// A mark's row has more than messages to dead nodes, if another of its messages arrives while those are still down.
fn causes_do_not_seem_lost(frame: &Frame<'_>) -> Verdict {
    let rows = &frame.lab.run.cache().trail.rows;
    let places = places(frame);
    let verdicts = drawn(frame).into_iter().filter_map(|(raw, row)| {
        let cause = raw.delivered()?.sent_in_step();
        let cause_row = &rows[*places.get(&cause)?];
        let down = cause_row.down_nodes.intersection(rows[row].down_nodes);
        if frame.step(cause).message().is_some() || down.is_empty() {
            return None;
        }

        let mut receivers = cause_row.arrows.iter().map(|arrow| arrow.message.to);
        Some(cause_row.arrows.is_empty() || receivers.any(|node| !down.contains(node)))
    });
    each(verdicts, |is_clear| is_clear)
}

fn was_down_at(node: NodeId, step: u64, frame: &Frame<'_>) -> bool {
    let changes = frame.steps[..step as usize].iter().filter_map(|raw| raw.step.before_and_after.as_ref());
    let latest = changes.map(|(_, after)| after).rfind(|after| after.id == node);
    latest.is_none_or(|node| !node.up)
}

/// Whether a step is a fault or a repair: anything but the end of a message, a timeout and a client's request.
fn is_intervention(raw: &RawStep) -> bool {
    let is_request = matches!(raw.step.event, Event::Request(..) | Event::Read(..) | Event::Retry(..));
    raw.message().is_none() && !is_request && !matches!(raw.step.event, Event::Timeout(..))
}

/// Every fault and repair has a row. No later arrival is above it, and no later loss at its own node.
fn faults_keep_their_place(frame: &Frame<'_>) -> Verdict {
    let places = places(frame);
    let drawn = drawn(frame);
    let interventions = frame.steps.iter().filter(|raw| is_intervention(raw));

    each(interventions, |fault| {
        let Some(fault_row) = places.get(&fault.step.number) else {
            return is_out_of_reach(fault.step.number, frame);
        };
        let mut later_above =
            drawn.iter().filter(|(raw, row)| raw.step.number > fault.step.number && row < fault_row);
        later_above.all(|(raw, _)| {
            let receiver = raw.message().map(|message| message.to());
            raw.delivered().is_none() && receiver != fault.step.event.node()
        })
    })
}

fn is_vote_reply(raw: &RawStep) -> bool {
    raw.delivered().is_some_and(|it| it.kind().script_name.ends_with("vote-reply"))
}

fn is_granted_vote(raw: &RawStep) -> bool {
    is_vote_reply(raw) && !raw.message().is_some_and(is_refusal)
}

fn is_idle_denial(raw: &RawStep) -> bool {
    is_vote_reply(raw) && !is_granted_vote(raw) && !raw.has_effect
}

/// Only a granted vote may stand above an earlier step of its lane, if that is a denial that changes nothing.
fn lanes_are_in_order(frame: &Frame<'_>) -> Verdict {
    let drawn = drawn(frame);
    each(drawn.iter().enumerate(), |(position, (raw, row))| {
        let mut passed =
            drawn[..position].iter().filter(|(other, below)| below > row && other.node() == raw.node());
        raw.node().is_none() || passed.all(|(other, _)| is_idle_denial(other) && is_granted_vote(raw))
    })
}

fn late_tails_are_hollow(frame: &Frame<'_>) -> Verdict {
    let drawn = drawn(frame);
    let new = drawn.iter().filter(|(raw, _)| raw.step.number > frame.before.facts.step);
    let verdicts = new.filter_map(|(raw, row)| {
        let message = raw.message()?;
        let mut between = drawn.iter().filter(|(other, above)| {
            above < row && (message.sent_in_step() + 1..raw.step.number).contains(&other.step.number)
        });
        let is_late = between.any(|(other, _)| {
            let has_moved_on =
                ["role", "current_term", "promised"].iter().any(|name| other.has_changed(name));
            let overtakes = other
                .message()
                .is_some_and(|it| it.from() == message.from() && it.sent_in_step() > message.sent_in_step());
            overtakes || is_intervention(other) || (has_moved_on && other.node() == Some(message.from()))
        });

        let mut arrows = frame.lab.run.cache().trail.rows[*row].arrows.iter();
        is_late.then(|| arrows.any(|arrow| arrow.message.id == message.id().0 && arrow.is_sent_earlier))
    });
    each(verdicts, |is_hollow| is_hollow)
}

/// Two votes for one candidate and term are in one row, if only its idle denials have arrived between them.
fn granted_votes_share_a_row(frame: &Frame<'_>) -> Verdict {
    let drawn = drawn(frame);
    let (denials, others): (Vec<_>, Vec<_>) = drawn.iter().partition(|(raw, _)| is_idle_denial(raw));
    let split = others.array_windows().filter(|[(first, _), (second, _)]| {
        let between = first.step.number + 1..second.step.number;
        let own_denials = denials
            .iter()
            .filter(|(raw, _)| between.contains(&raw.step.number) && raw.node() == first.node());
        let are_alike = first.node() == second.node() && first.contents == second.contents;
        is_granted_vote(first)
            && are_alike
            && !between.is_empty()
            && own_denials.count() == between.clone().count()
    });
    each(split, |[(_, first_row), (_, second_row)]| first_row == second_row)
}

fn picture_is_legible(frame: &Frame<'_>) -> Verdict {
    let mut area = frame.layout.map;
    area.height = area.height.min(frame.lab.run.cache().trail.rows.len() as u16 + 8);
    let picture = frame.text(area);
    // A line with `▾` has the clients. The label of a mark, which may be cut beside a wall, is no result.
    let ends_in_label = |line: &str| line.rsplit("  ").next().unwrap().contains(['◆', '◷', '⊗', '⊕', '■']);
    let is_cut_off = frame.buffer.area.width >= 120
        && picture
            .lines()
            .filter_map(|line| line.trim_end().strip_suffix('…'))
            .any(|line| !ends_in_label(line) && !line.contains('▾') && !ends_in_value(line, frame));
    (!area.is_empty()).then(|| !is_cut_off && !picture.contains("╳┃──") && !picture.contains("──┃╳"))
}

/// Whether a text ends with the beginning of a client's value. A result shortens that, rather than lose its subject.
fn ends_in_value(text: &str, frame: &Frame<'_>) -> bool {
    const LEAST_KEPT: usize = 4;

    frame.lab.run.facts().clients.newest_first().any(|(_, request)| {
        let mut cuts = request.command.as_str().char_indices().skip(LEAST_KEPT);
        cuts.any(|(end, _)| text.ends_with(&request.command.as_str()[..end]))
    })
}

/// The lanes of more than five nodes may be too close for any label, and so may the walls of a partition.
fn arrows_stay_arrows(frame: &Frame<'_>) -> Verdict {
    let has_wall = frame.lab.run.cache().trail.rows.iter().any(|row| row.partition_groups.len() > 1);
    let has_room = frame.lab.run.facts().nodes.len() <= 5 && !has_wall;
    has_room.then(|| written_row(&frame.text(frame.layout.map)).is_none())
}

fn heartbeat_timer_waits(frame: &Frame<'_>) -> Verdict {
    let lab = frame.lab;
    let is_unhindered =
        lab.run.facts().slow_links.is_empty() && lab.run.session().cluster().loss_percent() == 0;
    let has_message = lab.run.facts().messages.iter().any(|flight| lab.run.will_arrive(flight));
    let has_recorded_future =
        Timeline::of(lab.run.session().history()).moment(lab.run.facts().step + 1).is_some();
    if !is_unhindered || !has_message || lab.selection.event.is_some() || has_recorded_future {
        return None;
    }

    let selected = lab.run.event_for(lab.selection.selected_or_next_event(&lab.run)?)?;
    Some(!matches!(selected, Event::Timeout(_, timer, _) if timer.is_heartbeat))
}

fn sides_are_in_order(frame: &Frame<'_>) -> Verdict {
    let rows = frame.lab.run.cache().trail.rows.iter();
    each(rows.filter(|row| matches!(frame.step(row.steps[0]).step.event, Event::Partition(_))), |row| {
        let text = Language::En.catalog().format(row.result_text().unwrap());
        text.rsplit(':').next().unwrap().split('|').is_sorted()
    })
}

/// The result of a row that the last key has changed, with the row's deliveries.
struct RowResult<'a> {
    text: &'a UiText,
    nodes: NodeSet,
    deliveries: Vec<&'a RawStep>,
}

/// The results that name acting nodes. That a value is chosen names none.
fn results<'a>(frame: &'a Frame<'a>) -> impl Iterator<Item = RowResult<'a>> {
    let rows =
        frame.lab.run.cache().trail.rows.iter().filter(|row| row.has_step_after(frame.before.facts.step));
    rows.filter_map(|row| {
        let text = row.result_text()?;
        let steps = row.steps.iter().map(|number| frame.step(*number));
        let deliveries: Vec<_> = steps.filter(|raw| raw.delivered().is_some()).collect();
        let nodes = named(text, "node");

        let is_about_mark = !row.has_violation
            && frame.step(row.steps[0]).message().is_none()
            && frame.step(row.steps[0]).is_at(nodes)
            && nodes.len() == 1;
        let is_about_receivers =
            !is_about_mark && !row.has_violation && deliveries.iter().any(|raw| raw.is_at(nodes));
        is_about_receivers.then_some(RowResult { text, nodes, deliveries })
    })
}

impl RowResult<'_> {
    fn is_complete(&self) -> bool {
        let (named_steps, omitted): (Vec<&RawStep>, Vec<_>) =
            self.deliveries.iter().partition(|raw| raw.is_at(self.nodes));
        let did_the_same = |one: &RawStep, other: &RawStep| {
            let is_deed = one.sends_refusal || !one.changes.is_empty();
            let are_both_votes = self.text.key.contains("grant-vote") && other.is_grant();
            are_both_votes
                || (is_deed
                    && one.changes == other.changes
                    && !leave_roles_differently(one, other)
                    && one.sends_refusal == other.sends_refusal
                    && one.step.acknowledged.len() == other.step.acknowledged.len())
        };

        let senders: NodeSet = self.deliveries.iter().map(|raw| raw.message().unwrap().from()).collect();
        let omits_denial = self.text.key.contains("vote-denied")
            && !senders.iter().all(|it| named(self.text, "from").contains(it));
        !omits_denial && !omitted.iter().any(|other| named_steps.iter().any(|one| did_the_same(one, other)))
    }

    fn prefers_grants(&self) -> bool {
        let mut named_steps = self.deliveries.iter().filter(|raw| raw.is_at(self.nodes));
        !self.deliveries.iter().any(|raw| raw.is_grant())
            || named_steps.any(|raw| raw.is_grant() || raw.has_changed("role"))
    }
}

fn denials_are_true(frame: &Frame<'_>) -> Verdict {
    each(results(frame).filter(|result| result.text.key.contains("vote-denied")), |result| {
        let denials = result.deliveries.iter().filter_map(|raw| raw.message()).filter(|it| is_refusal(*it));
        let deniers: NodeSet = denials.map(|denial| denial.from()).collect();
        named(result.text, "from").iter().all(|node| deniers.contains(node))
    })
}

/// A leader that steps down and a proposer that abandons its ballot end in the same state, but have not done the same.
fn leave_roles_differently(one: &RawStep, other: &RawStep) -> bool {
    let former_role =
        |raw: &RawStep| raw.step.before_and_after.as_ref().map(|(before, _)| before.status.activity);
    one.has_changed("role") && former_role(one) != former_role(other) && one.rules() != other.rules()
}

fn result_follows_words(frame: &Frame<'_>) -> Verdict {
    let explained = frame.explained();
    let of_words = named(frame.outcome.as_ref()?, "node");
    if explained.changes.is_empty() || of_words.is_empty() {
        return None;
    }

    let of_explained = results(frame).filter(|result| {
        let is_new = result.deliveries[0].step.number > frame.before.facts.step;
        is_new && result.deliveries.iter().any(|raw| std::ptr::eq(*raw, explained))
    });
    each(of_explained, |result| !of_words.intersection(result.nodes).is_empty())
}

/// Otherwise the result would seem to deny what the later message has done to the same nodes.
fn late_messages_are_late(frame: &Frame<'_>) -> Verdict {
    let is_overtaken = |raw: &&RawStep| {
        let late = raw.message().unwrap();
        let mut earlier = frame.new_steps().iter().filter(|other| other.step.number < raw.step.number);
        let is_overtaken = earlier.any(|other| {
            let is_later = other
                .delivered()
                .is_some_and(|it| it.from() == late.from() && it.sent_in_step() > late.sent_in_step());
            is_later && other.node() == raw.node() && !other.changes.is_empty()
        });
        let has_data = late.field("entries").is_none_or(|entries| entries.to_string().contains(':'));
        let is_acknowledged = raw.step.sent.iter().any(|it| it.kind().script_name.ends_with("-reply"));
        is_overtaken && has_data && is_acknowledged && raw.changes.is_empty() && !raw.sends_refusal
    };
    let late = results(frame).filter(|result| result.deliveries.iter().all(is_overtaken));
    each(late, |result| result.text.key.ends_with(".late"))
}

/// A candidate asks only once, so it has lost when nothing is in flight that could change its count.
fn lost_elections_have_no_count(frame: &Frame<'_>) -> Verdict {
    let counts = results(frame).filter(|result| {
        let is_awaited = |node| frame.in_flight().any(|it| it.from() == node || it.to() == node);
        result.deliveries.iter().all(|raw| is_vote_reply(raw)) && !result.nodes.iter().any(is_awaited)
    });
    each(counts, |result| !prints(result.text, "quorum") || !frame.shows(frame.layout.map, result.text))
}

/// A sentence about several messages to one node may show a later one instead.
fn lead_is_drawn(frame: &Frame<'_>) -> Verdict {
    let lead = frame.explained();
    lead.message()?;
    let mut told = frame.outcome.as_ref().map(|outcome| steps_behind(outcome, frame)).unwrap_or_default();
    told.retain(|raw| raw.node().is_some() && raw.node() == lead.node());
    told.push(lead);
    Some(told.iter().any(|raw| is_drawn_or_implied(raw, frame)))
}

/// Whether a step has a row. For a request to a dead node, the missing lane in the row of its broadcast is enough.
pub fn is_drawn_or_implied(raw: &RawStep, frame: &Frame<'_>) -> bool {
    frame.lab.run.cache().trail.rows.iter().any(|row| {
        let is_implied = |lost: &dyn AnyEnvelope| {
            let mut messages = row.steps.iter().filter_map(|step| frame.step(*step).message());
            row.down_nodes.contains(lost.to())
                && messages.any(|other| other.sent_in_step() == lost.sent_in_step())
        };
        row.steps.contains(&raw.step.number) || raw.message().is_some_and(is_implied)
    })
}
