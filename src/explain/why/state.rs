//! Answers `why` about the state of a node: the value of a field, and the event since which it has had that value.
//!
//! For example, `why vote n2` is answered with the node that n2 has voted for and the step in which it did. An answer
//! has [`WhyAnswer::sentences`], and [`WhyAnswer::evidence_steps`] lists the steps that are their evidence, where 0 is the
//! start. Questions refer to a field by its [`Field::why_name`].

use super::causal_history::newest_sent;
use super::inquiry::Inquiry;
use super::{Phrasing, StateLocation, WhyAnswer, field_text, is_empty, is_role};
use crate::model::{Datum, Diagnostic, EarlierEvent, Field, FieldPart, NodeFacts, NodeId, Selector, UiText};
use crate::protocol::classify;
use crate::util::text::distinct;

/// The number of slots that an answer about a whole log lists.
const MAX_SLOTS: usize = 5;
/// The fields that only some roles use. An answer about a whole node leaves them out if they have never had a value.
const FIELDS_OF_ROLES: &[&str] = &["heard", "decision", "store", "balance", "locked", "open", "yes"];

impl Inquiry<'_, '_> {
    /// States the value of a location, and since which event it has had that value.
    pub(super) fn explain_place(&mut self, place: StateLocation) -> WhyAnswer {
        let step_number = self.past.unchanged_since(place, self.past.next_step()).unwrap_or(0);
        let node = if let StateLocation::Field(node, _) = place { self.facts.node(node) } else { None };
        let phrasing = if step_number == 0 { Phrasing::SinceStart } else { Phrasing::SinceEvent };
        self.past.answer_citing_step(place.sentence(phrasing, node), step_number)
    }

    /// The fields of a node, each with the event that wrote it. The newest of these events comes first.
    pub(super) fn explain_node(&mut self, node: NodeId) -> WhyAnswer {
        let profile = self.facts.profile;
        let main_fields = profile.explaining_fields;
        let fields =
            if main_fields.is_empty() { profile.why_fields().collect() } else { main_fields.to_vec() };

        let mut answer = self.explain_stop(node).unwrap_or_default();
        for field in fields {
            let findings = self.explain_field(node, field);
            if !self.is_unused(node, field, &findings) {
                answer = answer.followed_by(findings);
            }
        }

        answer.sentences = distinct(answer.sentences);
        answer.evidence_steps.sort_unstable_by_key(|step_number| std::cmp::Reverse(*step_number));
        answer
    }

    /// Whether a field is empty because the node has no use for it. `answer` is the explanation of that field.
    fn is_unused(&self, node: NodeId, field: &'static Field, answer: &WhyAnswer) -> bool {
        let Some(node) = self.facts.node(node) else { return false };
        let was_never_written = answer.evidence_steps == [0];
        let is_finished_count = field.why_name == "yes" && node.up;

        FIELDS_OF_ROLES.contains(&field.why_name)
            && is_empty(&node.read(field.whole()))
            && (was_never_written || is_finished_count)
    }

    /// Explains a field, or one entry of it. Fails if the node has never had that entry.
    pub(super) fn explain_part(&mut self, node: NodeId, part: FieldPart) -> Result<WhyAnswer, Diagnostic> {
        let Selector::Index(index) = part.selector else { return Ok(self.explain_field(node, part.field)) };
        if let Some(answer) = self.explain_lost_memory(node, part.field) {
            return Ok(answer);
        }

        let answer = self.explain_place(StateLocation::Field(node, part));
        let last = self.facts.node(node).map_or(0, |node| node.read(part.field.whole()).last_index());
        // The evidence is step 0, the start, if no event has written the entry.
        let was_never_written = answer.evidence_steps == [0];
        let has_never_existed = was_never_written && index > last;
        if has_never_existed {
            let text =
                UiText::plain("why.no-entry").with("node", node).with("index", index).with("last", last);
            return Err(Diagnostic::new(text));
        }
        Ok(answer)
    }

    /// Names the event with which a numeric field reached at least this value. Fails if the field is lower now.
    pub(super) fn explain_reached(
        &mut self,
        node: NodeId,
        part: FieldPart,
        minimum: u64,
    ) -> Result<WhyAnswer, Diagnostic> {
        if let Some(answer) = self.explain_lost_memory(node, part.field) {
            return Ok(answer);
        }

        let value = self.facts.node(node).map(|node| node.read(part));
        let has_reached = matches!(value, Some(Datum::Number(number)) if number >= minimum);
        if !has_reached {
            let text = field_text(node, part, "-below").with("index", minimum).with("value", value);
            return Err(Diagnostic::new(text));
        }

        let step_number = self.find_step(&EarlierEvent::RaisedTo(node, part, minimum));
        let text = field_text(node, part, "-reached").with("index", minimum).with("value", value);
        Ok(self.past.answer_citing_step(text, step_number.unwrap_or(0)))
    }

    /// Explains a whole field, by the first special case that applies, or else by the event that wrote it.
    fn explain_field(&mut self, node: NodeId, field: &'static Field) -> WhyAnswer {
        self.explain_outcomes(node, field)
            .or_else(|| self.explain_lost_memory(node, field))
            .or_else(|| self.explain_unsent_proposal(node, field))
            .or_else(|| self.explain_slots(node, field))
            .unwrap_or_else(|| self.explain_place(StateLocation::Field(node, field.whole())))
    }

    /// Explains the outcomes of a node's newest transactions. Its fields look the same after an abort and after a
    /// crash, so the protocol's question `outcome` is asked instead.
    fn explain_outcomes(&mut self, node: NodeId, field: &Field) -> Option<WhyAnswer> {
        if !["decision", "transactions"].contains(&field.why_name) {
            return None;
        }
        let outcome = self.facts.profile.why_not.iter().find(|question| question.name == "outcome")?;
        let answer = self.check_all(self.obstacles_of(outcome, &[node.into()]));
        if answer.has_sentences() { Some(answer) } else { None }
    }

    /// Says that a crashed node has lost a volatile field or its role. The field holds its initial value now, which
    /// must not be presented as what the node knows.
    fn explain_lost_memory(&mut self, node: NodeId, field: &'static Field) -> Option<WhyAnswer> {
        let is_volatile = !field.is_on_disk() || is_role(field);
        if !is_volatile || !self.facts.down().contains(node) {
            return None;
        }
        Some(self.explain_stop(node)?.with_sentence(UiText::plain("why.memory-lost").with("node", node)))
    }

    /// Says so if a Paxos proposer learned the decision in phase 1, and therefore never proposed the value that it
    /// holds.
    fn explain_unsent_proposal(&mut self, node: NodeId, field: &'static Field) -> Option<WhyAnswer> {
        let ballot = classify::finished_ballot(self.facts.node(node)?, field)?;
        let proposal = newest_sent(self.past, |message| {
            message.kind().script_name == "propose" && message.field("ballot").as_ref() == Some(&ballot)
        });
        if proposal.is_some() {
            return None;
        }
        let text = UiText::plain("why.proposer-stopped").with("node", node).with("ballot", ballot);
        Some(WhyAnswer::new(text).with_evidence(self.last_write(StateLocation::Field(node, field.whole()))))
    }

    /// For a field with a value in each slot: a sentence for each of the last slots.
    fn explain_slots(&mut self, node: NodeId, field: &'static Field) -> Option<WhyAnswer> {
        let slots = filled_slots(self.facts.node(node)?, field)?;
        if slots.is_empty() {
            let key = if field.is_on_disk() { "why.no-slot-accepted" } else { "why.no-slot-known" };
            return Some(WhyAnswer::new(UiText::plain(key).with("node", node)));
        }

        let omitted = slots.len().saturating_sub(MAX_SLOTS);
        let mut answer = WhyAnswer::default();
        for slot in &slots[omitted..] {
            answer = answer.followed_by(self.explain_place(StateLocation::Field(node, field.index(*slot))));
        }
        if omitted > 0 {
            // The argument `field` keeps this sentence from being dropped as a duplicate of the one about another
            // field.
            let text = UiText::plain("why.earlier-slots").with("count", omitted);
            answer.add_sentence(text.with("field", Datum::Keyword(field.why_name)));
        }
        Some(answer)
    }
}

/// The numbers of the slots in which a field has a value; `None` if the field has no slots.
fn filled_slots(node: &NodeFacts, field: &'static Field) -> Option<Vec<u64>> {
    let protocol_has_slots = node.profile.message_fields.iter().any(|field| field.name == "slot");
    let mut slots: Vec<u64> = match node.read(field.whole()) {
        Datum::Slots(slots) => slots.iter().map(|(slot, _)| *slot).collect(),
        Datum::Commands(log) if protocol_has_slots => (1..=log.last_index()).collect(),
        _ => return None,
    };
    slots.retain(|slot| node.read(field.index(*slot)) != Datum::Nothing);
    Some(slots)
}
