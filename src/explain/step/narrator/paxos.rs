//! The steps of Paxos and Multi-Paxos: which rules matter most, which promises decided a proposal, and when a value is
//! chosen.
//!
//! See [narrators](crate::explain::step::narrator) for how a statement about a ballot is reworded.

use super::Narrator;
use crate::explain::step::statement::Detail;
use crate::explain::step::{NewlyChosenValue, Statement, StepContext, StepDescription, Weight, nodes_where};
use crate::model::{Activity, AnyEnvelope, Ballot, Command, Datum, Event, NodeFacts, NodeSet, UiText};
use crate::protocol::multi_paxos::elections::ELECTION;
use crate::protocol::multi_paxos::guarantees::records_by_slot;
use crate::protocol::multi_paxos::{fields as multi_fields, rules as multi};
use crate::protocol::paxos::PaxosRecord;
use crate::protocol::paxos::explain::overview::blocking_acceptors;
use crate::protocol::paxos::fields::{ACCEPTED_VALUE, DECIDED};
use crate::protocol::paxos::message::{PREPARE, PROMISE as PROMISE_MESSAGE, PROPOSE};
#[allow(clippy::wildcard_imports, reason = "a narrator names most rules of its protocol")]
use crate::protocol::paxos::rules::*;
use crate::protocol::paxos::safety_history::paxos_record;
use crate::sim::Step;
use crate::util::text::distinct;

mod elections;
mod forgetting;

#[rustfmt::skip]
pub(super) static NARRATOR: Narrator = Narrator {
    surprises: &[&PROMISE_REPORTS, &REFUSE_PREPARE, &REFUSE_PROPOSE, &ADOPT_HIGHEST],
    weights: &[
        (Weight::Loss, &[&DECISION_DIFFERS]),
        (Weight::Success, &[&CHOSEN, &LEARN]),
        (Weight::Surprise, &[&REQUEST_BUSY, &REQUEST_DECIDED]),
        (Weight::Change, &[&PROMISE_REPORTS]),
        (Weight::Bookkeeping, &[&PROMISES_MISSING, &ACCEPTED_MISSING, &RETRY, &NO_REFUSALS]),
        (Weight::Ignored, &[
            &NO_PROPOSER, &PROMISE_DECIDED, &STALE_PROMISE, &LATE_PROMISE, &SAME_PROMISE, &SAME_ACCEPTED,
            &ACCEPTED_KNOWN, &DECISION_KNOWN, &STALE_REFUSAL,
        ]),
    ],
    refine_wording: refine,
    add_context,
    relate_statements: conclude,
    ..Narrator::PLAIN
};

#[rustfmt::skip]
pub(super) static MULTI_NARRATOR: Narrator = Narrator {
    surprises: &[
        &REFUSE_PREPARE, &multi::REFUSE_PROPOSE, &multi::ADOPT_HIGHEST, &multi::HOLE, &multi::FILL_HOLE,
        &multi::LEAD_ENDS, &multi::STEP_DOWN, &multi::REFUSE_HEARTBEAT,
    ],
    weights: &[
        (Weight::Loss, &[&multi::LEAD_ENDS, &multi::STEP_DOWN]),
        (Weight::Success, &[&multi::LEAD, &multi::CHOSEN, &LEARN, &multi::READ]),
        (Weight::Surprise, &[&multi::NOT_LEADER, &multi::NO_LEADER]),
        (Weight::Change, &[&multi::FILL_HOLE]),
        (Weight::Bookkeeping, &[&PROMISES_MISSING, &ACCEPTED_MISSING, &RETRY, &multi::ELECTION_TIMEOUT, &multi::EXECUTE]),
        (Weight::Ignored, &[
            &STALE_PROMISE, &DECISION_KNOWN, &STALE_REFUSAL, &multi::ALREADY_TOLD, &multi::HEARTBEAT, &multi::RESEND,
            &multi::HEAR_LEADER,
        ]),
    ],
    setters: &[
        (&multi_fields::DECIDED, &[&multi::CHOSEN, &LEARN]),
        (&multi_fields::ACCEPTANCES, &[&ACCEPTED_MISSING, &multi::CHOSEN]),
        (&multi_fields::APPLIED, &[&multi::EXECUTE, &multi::EXECUTE_ONCE]),
        (&multi_fields::STORE, &[&multi::EXECUTE]),
        (&multi_fields::ROUND, &[&NEW_BALLOT]),
        (&multi_fields::PROPOSER, &[&NEW_BALLOT, &multi::LEAD, &multi::LEAD_ENDS, &multi::STEP_DOWN, &multi::WITHDRAW]),
        (&multi_fields::PROMISED, &[&multi::PROMISE, &multi::ACCEPT, &multi::HEAR_LEADER]),
        (&multi_fields::SLOTS, &[&multi::ACCEPT]),
        (&multi_fields::PROMISES, &[&PROMISES_MISSING, &multi::LEAD]),
    ],
    position: Some("slot"),
    refine_wording: refine_multi,
    add_context: add_multi_context,
    revise_outdated: drop_filled_holes,
    relate_statements: conclude,
};

/// Chooses the wordings of Paxos that follow from the step alone.
fn refine(description: &mut StepDescription) {
    refine_counts(description);
    refine_first_ballot(description);
    refine_restart(description);
    refine_late_promise(description);
    refine_adoption(description);
}

/// Says so if a proposer adopts another value than its client's.
fn refine_adoption(description: &mut StepDescription) {
    let Some(adoption) = description.action_mut(&ADOPT_HIGHEST) else { return };
    let client_value = adoption.argument("wish");
    if adoption.argument("value") != client_value {
        adoption.set_outcome("rule.paxos.adopt-highest.instead");
    } else {
        adoption.question = Some("rule.asked.paxos.adopt-highest-own");
    }
}

/// A ballot of the first round has no earlier one to outrank.
fn refine_first_ballot(description: &mut StepDescription) {
    if let Some(start) = description.action_mut(&NEW_BALLOT)
        && matches!(start.argument("ballot"), Datum::Ballot(Ballot { round: 1, .. }))
    {
        start.set_answer("rule.because.paxos.new-ballot-first");
    }
}

/// Names the accepted value that a restarted acceptor finds on its disk.
fn refine_restart(description: &mut StepDescription) {
    let Some((_, after)) = &description.step.before_and_after else { return };
    let accepted = after.read(ACCEPTED_VALUE.whole());

    if accepted.is_truthy()
        && let Some(restart) = description.action_mut(&RESTART)
    {
        restart.set("value", accepted).set_cause("rule.paxos.restart.accepted");
    }
}

/// Makes a late promise a surprise if it reports another value, which one would expect the proposer to adopt.
fn refine_late_promise(description: &mut StepDescription) {
    let Some(reported) =
        description.step.message.as_deref().and_then(|promise| promise.field("accepted_value"))
    else {
        return;
    };
    let Some(late) = description.action_mut(&LATE_PROMISE) else { return };

    if reported.is_truthy() && reported != *late.argument("value") {
        late.set("other", reported).set_outcome("rule.paxos.late-promise.reports");
        late.weight = Weight::Surprise;
    }
}

/// Chooses the wordings of Multi-Paxos that follow from the step alone.
fn refine_multi(description: &mut StepDescription) {
    refine_counts(description);
    refine_first_ballot(description);
    refine_repetition(description);
    refine_repeated_acceptance(description);
    refine_crash_of_leader(description);
    elections::refine(description);

    if let Some(promise) = description.action_mut(&multi::PROMISE) {
        let is_empty = *promise.argument("accepted") == Datum::Slots(Default::default());
        let key =
            if is_empty { "rule.multi-paxos.promise.nothing" } else { "rule.multi-paxos.promise.reports" };
        promise.set_cause(key).set_answer("rule.because.paxos.promise");
    }
    if let Some(restart) = description.action_mut(&RESTART)
        && matches!(restart.argument("accepted"), Datum::Slots(slots) if !slots.is_empty())
    {
        restart.set_cause("rule.paxos.restart.slots");
    }
}

/// Names the ballot of a leader that crashes, because another node may lead with a higher one.
fn refine_crash_of_leader(description: &mut StepDescription) {
    if let (Event::Crash(node), Some((before, _))) =
        (&description.step.event, &description.step.before_and_after)
        && before.status.activity == Activity::Leading
    {
        let ballot = Ballot { round: before.status.epoch, proposer: *node };
        description.event.set("ballot", ballot).set_outcome("event.crash.in-ballot");
    }
}

/// Says so if an acceptor already had the proposal that it accepts.
fn refine_repeated_acceptance(description: &mut StepDescription) {
    let is_unchanged = description
        .step
        .before_and_after
        .as_ref()
        .is_some_and(|(before, after)| before.has_same_state(after));
    if is_unchanged && let Some(acceptance) = description.action_mut(&multi::ACCEPT) {
        acceptance.set_outcome("rule.multi-paxos.accept.again");
    }
}

/// Tells a leader's new proposals after a timeout from those that it resends.
fn refine_repetition(description: &mut StepDescription) {
    let Some(repetition) = description.action_mut(&multi::REPEAT) else { return };
    if repetition.number("count") == 0 {
        repetition.set_outcome("rule.multi-paxos.repeat.nothing");
        repetition.weight = Weight::Bookkeeping;
    }

    // A waiting command needs a new slot only if its old one has another value.
    for proposal in description.actions.iter_mut().filter(|action| action.follows(&FREE_CHOICE)) {
        proposal.set_cause("rule.multi-paxos.free-choice.again");
    }
}

/// Rewords a count that includes only the counting node, so that it does not name itself as if it were another.
fn refine_counts(description: &mut StepDescription) {
    if let Some(count) = description.action_mut(&PROMISES_MISSING)
        && count.nodes("promises") == count.nodes("node")
    {
        count.set_cause("rule.paxos.promises-missing.own");
    }
    if let Some(count) = description.action_mut(&ACCEPTED_MISSING)
        && count.nodes("voters") == count.nodes("node")
    {
        count.set_cause("rule.paxos.accepted-missing.own");
    }
}

/// Finds out whether the step has made a value chosen, and chooses the wordings that depend on the history.
fn add_context(description: &mut StepDescription, context: &StepContext<'_>) {
    explain_bugs(description, context);
    forgetting::explain(description, context);

    let before = Some(paxos_record(context.safety_before));
    let after = paxos_record(context.cluster_after.safety());
    if let Some(acceptance) = Acceptance::in_step(&description.step, before, after) {
        description.acceptor_count = Some(acceptance.acceptors.len());
        description.newly_chosen = acceptance.newly_chosen(before, after, context);
    }

    if let Some(decision) = description.action_mut(&LEARN) {
        explain_decision(decision, Some(after), "rule.paxos.learn.founded");
    }
    if let Some(proposal) = description.action_mut(&FREE_CHOICE) {
        explain_free_choice(proposal, context);
    }
    if let Some(adoption) = description.action_mut(&ADOPT_HIGHEST) {
        explain_adoption(adoption, context);
    }
    if let Some(restart) = description.actions.iter_mut().find(|action| action.follows(&RESTART)) {
        explain_restart(restart, context);
    }
}

/// Treats the slot of the step's message as an instance of Paxos.
fn add_multi_context(description: &mut StepDescription, context: &StepContext<'_>) {
    explain_bugs(description, context);
    forgetting::explain(description, context);
    explain_stale_proposal(description, context);
    explain_outdated_catch_up(description, context);

    let Some(Datum::Number(slot)) =
        description.step.message.as_deref().and_then(|message| message.field("slot"))
    else {
        return;
    };
    let before = records_by_slot(context.safety_before).get(slot);
    let after = records_by_slot(context.cluster_after.safety()).get(slot);

    if let Some(decision) = description.action_mut(&LEARN) {
        explain_decision(decision, after, "rule.multi-paxos.learn.founded");
    }

    if let Some(after) = after
        && let Some(acceptance) = Acceptance::in_step(&description.step, before, after)
        && let Some(mut chosen) = acceptance.newly_chosen(before, after, context)
    {
        chosen.statement.set("slot", slot).set_outcome("rule.multi-paxos.accept.chosen");
        description.newly_chosen = Some(chosen);
    }
}

/// Says so if a node has no decision to resend, or only those that their receiver has learned since it asked.
fn explain_outdated_catch_up(description: &mut StepDescription, context: &StepContext<'_>) {
    let Some(answer) = description.action_mut(&multi::TELL) else { return };
    let is_known = |decision: &dyn AnyEnvelope| matches!(decision.field("slot"), Some(Datum::Number(slot)) if context.cluster_after.node(decision.to()).knows_committed(slot));

    let sent = &context.step.sent;
    if sent.is_empty()
        && let (&Datum::Node(asker), &Datum::Number(applied)) =
            (answer.argument("from"), answer.argument("slot"))
    {
        let has_learned = context.cluster_after.node(asker).knows_committed(applied + 1);
        let key = if has_learned { "rule.multi-paxos.tell.nothing" } else { "rule.multi-paxos.tell.unknown" };
        answer.set("hole", applied + 1).set_outcome(key).set_cause("rule.multi-paxos.tell.asked");
    } else if sent.iter().all(|decision| is_known(&**decision)) {
        answer.set_outcome("rule.multi-paxos.tell.outdated").set_cause("rule.multi-paxos.tell.known");
    }
}

/// Says so if a leader proposes a client's command although no majority is left to accept its ballot.
fn explain_stale_proposal(description: &mut StepDescription, context: &StepContext<'_>) {
    if matches!(description.step.event, Event::Request(..))
        && let Some(proposal) = description.action_mut(&FREE_CHOICE)
        && let Datum::Ballot(ballot) = *proposal.argument("ballot")
        && let Some(names) = blocking_acceptors(ballot, NodeSet::default(), &context.cluster_after.facts())
    {
        proposal.set("names", names).set_cause("rule.multi-paxos.free-choice.stale");
    }
}

/// Rewords the steps whose meaning depends on an injected bug.
fn explain_bugs(description: &mut StepDescription, context: &StepContext<'_>) {
    for action in &mut description.actions {
        // A ballot that is not persisted does no harm until it is used again.
        if action.bug == Some(&REUSE_NUMBER) {
            if was_prepared_before(action.argument("ballot"), context) {
                action.set_outcome("rule.paxos.new-ballot.reused");
            } else {
                action.is_bug_harmless = true;
            }
        }

        let is_count = action.follows_any(&[&PROMISES_MISSING, &ACCEPTED_MISSING]);
        if is_count && context.has_bug(&QUORUM_HALF) == Some(true) {
            action.set_outcome("rule.paxos.promises-missing.fewer");
        }

        // This proposer would have ignored the report even if it had come in time.
        if is_about_late_promise(action) && context.has_bug(&OWN_VALUE) == Some(true) {
            action.set_outcome("rule.paxos.late-promise.outcome");
            action.weight = Weight::Ignored;
        }
    }
}

/// Whether an earlier step has sent a Prepare with this ballot.
fn was_prepared_before(ballot: &Datum, context: &StepContext<'_>) -> bool {
    context.sent_earlier().any(|message| *message.kind() == PREPARE && carries(message, "ballot", ballot))
}

/// A proposal that has just gained an acceptor.
struct Acceptance<V> {
    ballot: Ballot,
    value: V,
    /// All nodes that have accepted the proposal so far.
    acceptors: NodeSet,
}

impl<V: Ord + Clone + Into<Datum>> Acceptance<V> {
    /// The proposal that was accepted in a step, given the record of all ballots before and after the step.
    fn in_step(
        step: &Step,
        before: Option<&PaxosRecord<V>>,
        after: &PaxosRecord<V>,
    ) -> Option<Acceptance<V>> {
        let proposal = step.message.as_deref().filter(|message| *message.kind() == PROPOSE)?;
        let Datum::Ballot(ballot) = proposal.field("ballot")? else { return None };

        // With a bug, a ballot can have several values. Find the one whose acceptors have changed.
        let old_entries = before.and_then(|before| before.accepted.get(ballot.to_key()));
        let new_entries = after.accepted.get(ballot.to_key())?;
        let (value, acceptors) =
            new_entries.iter().find(|entry| old_entries.is_none_or(|old| !old.contains(entry)))?;
        Some(Acceptance { ballot, value: value.clone(), acceptors: *acceptors })
    }

    /// The news that the value is chosen, if this acceptance has made it so.
    fn newly_chosen(
        &self,
        before: Option<&PaxosRecord<V>>,
        after: &PaxosRecord<V>,
        context: &StepContext<'_>,
    ) -> Option<NewlyChosenValue> {
        let was_chosen = before.is_some_and(|before| before.chosen.contains(&self.value));
        if was_chosen || self.acceptors.len() < context.cluster_after.config().quorum() {
            return None;
        }

        let text = UiText::plain("rule.paxos.accept")
            .with("value", self.value.clone())
            .with("ballot", self.ballot)
            .with("names", self.acceptors);
        let mut statement = Statement::new(text, Weight::Success);
        statement.set_outcome("rule.paxos.accept.chosen").set_cause("rule.paxos.accept.majority");

        let is_learned = after.decided.contains(&self.value);
        if !is_learned {
            statement.set_consequence("rule.paxos.accept.unknown");
        }
        Some(NewlyChosenValue { statement, is_learned })
    }
}

/// Calls a learned value chosen, with the outcome `chosen_key`, only if it really is. Otherwise says that it is not.
fn explain_decision<V: Clone + Into<Datum>>(
    decision: &mut Statement,
    ballots: Option<&PaxosRecord<V>>,
    chosen_key: &'static str,
) {
    let mut chosen_values = ballots.into_iter().flat_map(|ballots| &ballots.chosen);
    let is_chosen = chosen_values.any(|value| value.clone().into() == *decision.argument("value"));
    if is_chosen {
        decision.set_outcome(chosen_key);
    } else {
        decision.set_consequence("rule.paxos.learn.unfounded");
    }
}

/// Says so if a restarted node knew the decision before its crash.
fn explain_restart(restart: &mut Statement, context: &StepContext<'_>) {
    let before_crash = context.before_crash(restart.node());
    if before_crash.is_some_and(|node| known_decision(&node).is_some()) {
        restart.set_consequence("rule.paxos.restart.forgot-decision");
    }
}

/// Names an earlier proposal that some node has accepted, and that these promises rule out.
fn explain_free_choice(proposal: &mut Statement, context: &StepContext<'_>) {
    // An injected bug may be content with fewer promises.
    if proposal.nodes("promises").len() >= context.cluster_after.config().quorum() {
        proposal.set_cause("rule.paxos.free-choice.majority").set_answer("rule.because.paxos.free-choice");
    }

    let Datum::Ballot(ballot) = *proposal.argument("ballot") else { return };
    let client_value = proposal.argument("wish");
    if let Some((rival_ballot, rival_value)) = earlier_rival(ballot, client_value, context)
        && context.cluster_after.facts().assumptions_hold()
    {
        proposal
            .set("rival", rival_ballot)
            .set("other", rival_value)
            .set_cause("rule.paxos.free-choice.outruns")
            .set_answer("rule.because.paxos.free-choice");
    }
}

/// The first accepted proposal of another value in a lower ballot.
fn earlier_rival(ballot: Ballot, value: &Datum, context: &StepContext<'_>) -> Option<(Ballot, Command)> {
    paxos_record(context.cluster_after.safety()).accepted.find_map(|key, proposals| {
        let rival_ballot = Ballot::from_key(key).filter(|rival_ballot| *rival_ballot < ballot)?;
        let (rival_value, _) = proposals.iter().find(|(accepted, _)| Datum::from(accepted) != *value)?;
        Some((rival_ballot, rival_value.clone()))
    })
}

/// Names the acceptors whose reports decided the value.
fn explain_adoption(adoption: &mut Statement, context: &StepContext<'_>) {
    let mut promises = context.received_since(adoption.node(), |message| *message.kind() == PREPARE);
    promises.retain(|message| {
        *message.kind() == PROMISE_MESSAGE && carries(*message, "ballot", adoption.argument("ballot"))
    });

    let mut reporters = NodeSet::default();
    for &promise in &promises {
        if carries(promise, "accepted_ballot", adoption.argument("reported"))
            && carries(promise, "accepted_value", adoption.argument("value"))
        {
            reporters.insert(promise.from());
        }
    }
    if reporters.is_empty() {
        return;
    }

    // The highest ballot is worth mentioning only if it decided between values.
    let reported = promises.iter().filter_map(|promise| promise.field("accepted_value"));
    let has_rivals = distinct(reported.filter(Datum::is_truthy)).len() > 1;

    // Only acceptors that have reported the value, or have not replied, can be part of a majority that chose it.
    let without_value =
        promises.iter().filter(|promise| !carries(**promise, "accepted_value", adoption.argument("value")));
    let without_value: NodeSet = without_value.map(|promise| promise.from()).collect();
    let config = context.cluster_after.config();
    let may_be_chosen = config.acceptors().without(without_value).len() >= config.quorum();

    // With a bug, a majority may report what it has not accepted.
    let mut chosen = paxos_record(context.cluster_after.safety()).chosen.iter();
    let is_chosen = chosen.any(|value| Datum::from(value) == *adoption.argument("value"));

    let key = if reporters.len() >= config.quorum() && is_chosen {
        "rule.paxos.adopt-highest.proven"
    } else if !may_be_chosen {
        "rule.paxos.adopt-highest.by-rule"
    } else if has_rivals {
        "rule.paxos.adopt-highest.highest"
    } else {
        "rule.paxos.adopt-highest.reported"
    };
    adoption.set("names", reporters).set_cause(key).set_answer("rule.because.paxos.adopt-highest");
}

/// Whether a field of a message has this value.
fn carries(message: &dyn AnyEnvelope, field: &str, value: &Datum) -> bool {
    message.field(field).as_ref() == Some(value)
}

/// Removes the statement that a node cannot apply a slot, if it has done so later in the same phase.
fn drop_filled_holes(statements: &mut Vec<Statement>, context: &StepContext<'_>) {
    statements.retain(|statement| {
        let applied = || context.cluster_after.node(statement.node()).read(multi_fields::APPLIED.whole());
        !statement.follows(&multi::HOLE)
            || !matches!(applied(), Datum::Number(slot) if slot >= statement.number("slot"))
    });
}

/// Relates the statements of several steps, before their explanation is picked from them.
fn conclude(statements: &mut Vec<Statement>, context: &StepContext<'_>) {
    fold_acceptances(statements);
    explain_new_ballot(statements, context);
    prefer_adopted_values(statements);
    prefer_reported_values(statements);
    attach_late_promise(statements);
    explain_hopeless_count(statements, context);
    name_untold_proposers(statements, context);
}

/// Says why the other proposers, if they are no acceptors, do not learn a decision with them.
fn name_untold_proposers(statements: &mut [Statement], context: &StepContext<'_>) {
    let config = context.cluster_after.config();
    let Some(decision) = statements.iter_mut().find(|statement| statement.follows(&LEARN)) else { return };
    if !config.has_separate_roles() || !matches!(decision.consequence, Detail::Usual) {
        return;
    }

    let untold = nodes_where(config.proposers().without(decision.nodes("from")), |proposer| {
        let node = context.cluster_after.node(proposer);
        node.up && known_decision(&node).is_none()
    });
    if !untold.is_empty() {
        decision.set("names", untold).set_consequence("rule.paxos.learn.acceptors-only");
    }
}

/// Says so if a proposer counts the acceptances of a ballot that no majority can accept any more.
fn explain_hopeless_count(statements: &mut [Statement], context: &StepContext<'_>) {
    let mut counts = statements.iter_mut().filter(|statement| statement.follows(&ACCEPTED_MISSING));
    let Some(count) = counts.find(|count| !count.is_span()) else { return };
    let Datum::Ballot(ballot) = *count.argument("ballot") else { return };
    let facts = context.cluster_after.facts_without_messages();

    let voters = if facts.profile.liveness.is_single_decree {
        paxos_record(&facts.safety).acceptors_of(ballot)
    } else {
        records_by_slot(&facts.safety)
            .get(count.number("slot"))
            .map_or_default(|slot| slot.acceptors_of(ballot))
    };

    if let Some(names) = blocking_acceptors(ballot, voters, &facts)
        && facts.assumptions_hold()
    {
        count.set("names", names).set_outcome("rule.paxos.accepted-missing.hopeless");
        count.set_cause("rule.paxos.accepted-missing.outbid");
    }
}

/// Puts the promises that report a value before those that report none, because they decide what is proposed.
fn prefer_reported_values(statements: &mut [Statement]) {
    let first_plain = statements.iter().position(|statement| statement.follows(&PROMISE));
    let first_reporting = statements.iter().position(|statement| statement.follows(&PROMISE_REPORTS));
    if let (Some(plain), Some(reporting)) = (first_plain, first_reporting)
        && plain < reporting
    {
        statements.swap(plain, reporting);
    }
}

/// Removes the statements that nodes have accepted a proposal which is now chosen. The statement that it is chosen names
/// those nodes instead, and moves to the front.
fn fold_acceptances(statements: &mut Vec<Statement>) {
    let (mut choices, mut rest): (Vec<_>, Vec<_>) = statements.drain(..).partition(Statement::is_choice);

    for choice in &mut choices {
        let mut acceptors = choice.nodes("names");
        for acceptance in rest.extract_if(.., |statement| is_acceptance_of(statement, choice)) {
            acceptors = acceptors.union(acceptance.nodes("node"));
        }
        choice.set("names", acceptors);
    }

    statements.extend(choices);
    statements.extend(rest);
}

/// Whether a statement says that nodes have accepted the proposal that is now chosen.
fn is_acceptance_of(statement: &Statement, chosen: &Statement) -> bool {
    statement.follows_any(&[&ACCEPT, &ACCEPT_RAISES, &multi::ACCEPT])
        && !statement.is_span()
        && !chosen.is_span()
        && ["value", "ballot", "slot"].iter().all(|name| statement.optional(name) == chosen.optional(name))
}

/// Names the request or the timer that started a ballot, because an explanation does not mention the event.
fn explain_new_ballot(statements: &mut [Statement], context: &StepContext<'_>) {
    let new_ballot = statements.iter_mut().find(|statement| statement.has_usual_wording(&NEW_BALLOT));
    let Some(new_ballot) = new_ballot else { return };

    if let Event::Request(_, command) = &context.step.event {
        new_ballot.set("wish", command).set_cause("rule.paxos.new-ballot.asked");
    } else if matches!(context.step.event, Event::Timeout(_, timer, _) if *timer == ELECTION) {
        new_ballot.set_cause("rule.paxos.new-ballot.campaigns");
    } else if let Event::Timeout(..) = context.step.event {
        new_ballot.set_cause("rule.paxos.new-ballot.retried");
    }
}

/// Joins the news of a new Multi-Paxos leader with the first value that it must propose, which matters more.
fn prefer_adopted_values(statements: &mut Vec<Statement>) {
    let mut adoptions = statements.iter_mut().filter(|statement| statement.follows(&multi::ADOPT_HIGHEST));
    let Some(first) = adoptions.next() else { return };
    first.set_outcome(if first.is_span() {
        "rule.multi-paxos.adopt-highest.as-new-leader-span"
    } else {
        "rule.multi-paxos.adopt-highest.as-new-leader"
    });
    let leader = first.node();

    for adoption in std::iter::once(first).chain(adoptions) {
        adoption.weight = Weight::Success;
    }
    statements.retain(|statement| !(statement.follows(&multi::LEAD) && statement.node() == leader));
}

/// Whether a statement is about a promise that reported another value than was proposed, too late to count.
pub(crate) fn is_about_late_promise(statement: &Statement) -> bool {
    statement.follows(&LATE_PROMISE) && statement.weight == Weight::Surprise
}

/// Turns a promise that reported another value too late into the last sentence about the proposal.
fn attach_late_promise(statements: &mut Vec<Statement>) {
    let Some(late_index) = statements.iter().position(is_about_late_promise) else { return };

    let proposal_index = statements[..late_index]
        .iter()
        .position(|earlier| earlier.follows_any(&[&FREE_CHOICE, &ADOPT_HIGHEST]));
    let Some(proposal_index) = proposal_index else { return };

    if statements[proposal_index].node() == statements[late_index].node() {
        let footnote = statements.remove(late_index).sentence("rule.paxos.late-promise.after");
        statements[proposal_index].consequence = Detail::Other(footnote);
    }
}

/// The value that a node knows to be decided.
fn known_decision(node: &NodeFacts) -> Option<Datum> {
    let value = node.read(DECIDED.whole());
    if value.is_truthy() { Some(value) } else { None }
}
