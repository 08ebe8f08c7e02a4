//! The practice questions: for each kind of cluster, its questions, answers and traps.
//!
//! The submodules have one table, a [`PracticeQuestion`], for each question. Its rows read like this:
//!
//! ```text
//! // "Grant the vote" is right if `grants_vote` holds, and then the protocol follows one of these rules.
//! // If the learner gives this answer wrongly, the node acts it out with the injected bug `vote-for-all`.
//! PossibleAnswer::right_if("yes", grants_vote)
//!     .by_rules(&[&rules::GRANT_VOTE, &rules::VOTE_AGAIN])
//!     .if_wrong(WithBugs(&[&rules::VOTE_FOR_ALL]))
//!
//! // To practice the rule `terms`, ask this question when the candidate's term is out of date.
//! Trap::new("terms", "old-candidate", is_stale_term)
//! ```
//!
//! A *trap* is a situation that invites a common mistake. All conditions use only what the node [sees](NodeView). A
//! case is used only if exactly one answer is right, so a condition says when the answer's *text* is true, even if the
//! protocol would give another reason first. The texts are in the catalog under `practice.<protocol>`.

use super::given_state::GivenState;
use super::rng::Rng;
use super::view::NodeView;
use crate::model::{AnyEnvelope, Datum, Event, InjectedBug, NodeId, Rule, RunFormat};
use crate::sim::cluster::InitialFields;
use crate::sim::{Simulation, Step};

pub(super) mod cluster;
mod disks;
mod multi_paxos;
mod paxos;
mod raft;
mod reads;
mod two_phase_commit;

/// A rule of a protocol that can be practiced.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct PracticeRule {
    /// Its name on the command line and in saved progress, unique in the whole program. Its title is in the catalog
    /// under `practice.rule`.
    pub name: &'static str,
    /// The name of its protocol.
    pub protocol: &'static str,
}

/// The format of practice runs. A wrong answer such as "append the entries" must happen whatever the message says, and
/// in this format the injected bugs that act it out skip the checks that would prevent it. A fixed format also keeps
/// seeded exams the same when a protocol changes.
pub(super) const RUN_FORMAT: RunFormat = RunFormat::V3;

/// The entry in [`ClusterKind::options`] that leaves the protocol as it is.
pub(super) const NO_OPTION: &str = "";

/// The argument for which [`one_node_rules`] lists the rules of every protocol.
pub(crate) const ALL_PROTOCOLS: &str = "";

/// A kind of cluster that cases are taken from. A *case* is a state of a random run, with a question about it.
#[derive(Debug)]
pub(crate) struct ClusterKind {
    pub(crate) protocol: &'static str,
    /// Its rules, in the order in which they are added to a round.
    pub(crate) rules: &'static [&'static str],
    /// The possible numbers of nodes.
    pub(crate) cluster_sizes: &'static [u8],
    /// Protocol options, one of which is chosen for each run.
    pub(crate) options: &'static [&'static str],
    /// Generates random persistent state for the start of a run.
    pub(crate) initial_disks: fn(&mut Rng, u8) -> Vec<(NodeId, InitialFields)>,
    /// Generates a random client request.
    pub(crate) random_request: fn(&mut Rng, &dyn Simulation) -> Option<Event>,
    pub(crate) questions: &'static [&'static PracticeQuestion],
    /// Rules that depend on more than the node and the message, so the learner could not know.
    pub(crate) rules_unknowable_to_learner: &'static [&'static Rule],
    /// Arguments for catalog messages, in addition to the fields of the arriving message.
    pub(crate) text_arguments: fn(&NodeView<'_>) -> Vec<(&'static str, Datum)>,
    /// Fills the table with the node's state and the content of the message.
    pub(crate) fill_given_state: fn(&NodeView<'_>, &mut GivenState),
    /// The harm that a wrong answer can lead to, as an expression.
    pub(crate) harm_condition: &'static str,
    /// Harm that is checked immediately after the answer, as an expression. Searches do not see answers to clients.
    pub(crate) immediate_harm_condition: Option<&'static str>,
}

impl ClusterKind {
    fn practice_rules(&self) -> impl Iterator<Item = PracticeRule> {
        self.rules.iter().map(|name| PracticeRule { name, protocol: self.protocol })
    }

    /// Whether a step follows a rule that the learner could not know to apply.
    pub(crate) fn uses_unknowable_rule(&self, step: &Step) -> bool {
        step.reasons.iter().any(|reason| reason.rule.is_among(self.rules_unknowable_to_learner))
    }
}

/// All kinds, grouped by protocol in the order in which their rules are added to a round.
pub(crate) static CLUSTER_KINDS: &[&ClusterKind] = &[
    &raft::CLUSTER_KIND,
    &reads::READS,
    &reads::MEMBERS,
    &paxos::CLUSTER_KIND,
    &multi_paxos::CLUSTER_KIND,
    &two_phase_commit::CLUSTER_KIND,
    &two_phase_commit::OUTCOMES,
];

/// The rules that a node of a protocol follows, in their order. With an empty name, those of all protocols.
pub fn one_node_rules(protocol: &str) -> impl Iterator<Item = PracticeRule> {
    let kinds =
        CLUSTER_KINDS.iter().filter(move |kind| protocol == ALL_PROTOCOLS || kind.protocol == protocol);
    kinds.flat_map(|kind| kind.practice_rules())
}

/// Like [`one_node_rules`], with the rules about whole clusters and histories after those of each protocol. Their
/// questions are not cases: use [`PracticeRound::question`](super::PracticeRound::question) to get them.
pub fn all_rules(protocol: &str) -> impl Iterator<Item = PracticeRule> {
    let mut protocols: Vec<&'static str> = one_node_rules(protocol).map(|rule| rule.protocol).collect();
    protocols.dedup();
    protocols.into_iter().flat_map(|protocol| one_node_rules(protocol).chain(cluster::rules(protocol)))
}

/// The rule of a node with this name.
pub fn one_node_rule(name: &str) -> Option<PracticeRule> {
    one_node_rules(ALL_PROTOCOLS).find(|rule| rule.name == name)
}

/// The kind of cluster for a rule.
pub(crate) fn cluster_kind(rule: &str) -> Option<&'static ClusterKind> {
    CLUSTER_KINDS.iter().copied().find(|kind| kind.rules.contains(&rule))
}

/// The names of a rule's traps.
pub(crate) fn trap_names(rule: &str) -> impl Iterator<Item = &'static str> {
    let questions = cluster_kind(rule).into_iter().flat_map(|kind| kind.questions);
    let node_traps = questions.flat_map(|question| question.traps).filter(move |trap| trap.rule == rule);
    node_traps.map(|trap| trap.name).chain(cluster::traps(rule))
}

/// A condition on what the learner's node knows.
pub(crate) type Condition = fn(&NodeView<'_>) -> bool;

fn always(_: &NodeView<'_>) -> bool {
    true
}

/// Whether the client of the last request has its reply.
fn is_last_request_answered(sim: &dyn Simulation) -> bool {
    sim.clients().newest_first().next().is_some_and(|(_, request)| request.reply().is_some())
}

/// A question about one kind of event, with all its answers and traps.
///
/// The learner plays one node, whose knowledge is a [`NodeView`]. The question can be asked about an event of its
/// [`event_kind`](Self::event_kind) if the condition [`applies_when`](Self::applies_when) holds. In a table, the quoted
/// names select its texts in the catalog, and a comment quotes the text of each answer.
///
/// An answer is right if the condition given to [`PossibleAnswer::right_if`] holds, and the protocol then follows one
/// of the rules in [`PossibleAnswer::by_rules`]. If the learner gives it wrongly, the node acts out the effect in
/// [`PossibleAnswer::if_wrong`], such as a step with injected bugs. [`PossibleAnswer::if_wrong_when`] replaces that
/// effect in some states, and [`PossibleAnswer::recognized_by`] tells from the protocol's step whether it gave this
/// answer.
///
/// A [`Trap`] is a situation that invites a common mistake. [`Trap::new`] takes the rule that it practices, its name,
/// and the condition under which it is set. An [`ExtraFact`] is a sentence that adds what the node's state does not
/// show, and the [`MessagePurpose`] is the progress that a wrong answer may delay.
#[derive(Debug)]
pub(crate) struct PracticeQuestion {
    /// Its name in the catalog. The text of an answer has the name `<question>-<answer>`.
    pub(crate) name: &'static str,
    /// The message kind or event verb that it applies to, as written in scripts.
    pub(crate) event_kind: &'static str,
    /// When it can be asked about such an event.
    pub(crate) applies_when: Condition,
    /// Facts that the table does not show. The first one that applies is used.
    pub(crate) extra_facts: &'static [ExtraFact],
    pub(crate) purpose: MessagePurpose,
    pub(crate) answers: &'static [PossibleAnswer],
    pub(crate) traps: &'static [Trap],
}

/// A sentence about something that the answer depends on, such as the votes that a candidate already has.
#[derive(Debug)]
pub(crate) struct ExtraFact {
    /// Its name in the catalog.
    pub(crate) name: &'static str,
    pub(crate) applies_when: Condition,
}

impl ExtraFact {
    const fn new(name: &'static str, applies_when: Condition) -> ExtraFact {
        ExtraFact { name, applies_when }
    }
}

/// The purpose of a message or a request, which a wrong answer may delay.
#[derive(Clone, Copy, Debug)]
pub(crate) struct MessagePurpose {
    /// Whether it is reached, for the node that was asked and its message.
    pub(crate) is_achieved: fn(&dyn Simulation, NodeId, Option<&dyn AnyEnvelope>) -> bool,
    /// The catalog key of the sentence about the delay.
    pub(crate) delay_text_key: &'static str,
}

/// The effect of an answer.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum AnswerEffect {
    /// The same as the right answer.
    SameAsCorrect,
    /// Nothing, as if nothing had arrived.
    IgnoresEvent,
    /// The step with these injected bugs, one for each rule that the answer may violate.
    WithBugs(&'static [&'static InjectedBug]),
    /// The right step, followed by a restart in which these injected bugs lose data.
    LosesData(&'static [&'static InjectedBug]),
    /// The right step, followed by a restart with the persistent state from before it.
    NotPersisted,
    /// No injected bug does this. The text with this key is shown instead of a run.
    OnlyDescribed(&'static str),
}

/// The effect of an answer that can be neither simulated nor described in general.
const UNSIMULATED: AnswerEffect = AnswerEffect::OnlyDescribed("practice.described.unsimulated");

/// One of the answers that a question offers.
#[derive(Clone, Copy, Debug)]
pub(crate) struct PossibleAnswer {
    pub(crate) name: &'static str,
    /// When it is right.
    pub(crate) correct_when: Condition,
    /// The rules of the protocol for this answer. Their sentences explain it.
    pub(crate) rules: &'static [&'static Rule],
    /// What happens if it is given although it is wrong.
    pub(crate) effect_if_wrong: AnswerEffect,
    /// Another effect, for states in which the answer is a different mistake.
    special_effect: Option<(Condition, AnswerEffect)>,
    /// How to recognize a step that gives this answer, if its rules are not enough.
    recognizer: Option<StepCondition>,
}

/// A condition on the step that the protocol takes.
type StepCondition = fn(&NodeView<'_>, &Step) -> bool;

impl PossibleAnswer {
    /// The answer with this name in the catalog, which is right under this condition.
    const fn right_if(name: &'static str, correct_when: Condition) -> PossibleAnswer {
        PossibleAnswer {
            name,
            correct_when,
            rules: &[],
            effect_if_wrong: AnswerEffect::IgnoresEvent,
            special_effect: None,
            recognizer: None,
        }
    }

    /// A tempting answer that the protocol never gives.
    const fn never_right(name: &'static str) -> PossibleAnswer {
        PossibleAnswer::right_if(name, |_| false)
    }

    /// Names the rules by which the protocol gives this answer.
    const fn by_rules(self, rules: &'static [&'static Rule]) -> PossibleAnswer {
        PossibleAnswer { rules, ..self }
    }

    /// Sets what the node does if the learner gives this answer although it is wrong.
    const fn if_wrong(self, effect_if_wrong: AnswerEffect) -> PossibleAnswer {
        PossibleAnswer { effect_if_wrong, ..self }
    }

    /// Replaces that effect in the states in which a condition holds.
    const fn if_wrong_when(self, condition: Condition, effect: AnswerEffect) -> PossibleAnswer {
        PossibleAnswer { special_effect: Some((condition, effect)), ..self }
    }

    /// Recognizes the answer in a step by a condition, instead of by its rules.
    const fn recognized_by(self, recognizer: StepCondition) -> PossibleAnswer {
        PossibleAnswer { recognizer: Some(recognizer), ..self }
    }

    /// What happens if the node gives this answer although it is wrong.
    pub(crate) fn effect_if_wrong_in(&self, view: &NodeView<'_>) -> AnswerEffect {
        match self.special_effect {
            Some((applies, effect)) if applies(view) => effect,
            _ => self.effect_if_wrong,
        }
    }

    /// Whether the protocol's step corresponds to this answer.
    pub(crate) fn matches_step(&self, view: &NodeView<'_>, step: &Step) -> bool {
        match self.recognizer {
            Some(recognizes) => recognizes(view, step),
            None => step.reasons.iter().any(|reason| reason.rule.is_among(self.rules)),
        }
    }
}

/// A situation that invites a common mistake.
#[derive(Debug)]
pub(crate) struct Trap {
    /// The name of the [`PracticeRule`] that it belongs to.
    pub(crate) rule: &'static str,
    /// Its name, unique across all questions. Its takeaway is in the catalog under `practice.trap`.
    pub(crate) name: &'static str,
    pub(crate) applies_when: Condition,
    /// The name of the right answer that the takeaway explains, if the condition also allows others.
    pub(crate) only_with_answer: Option<&'static str>,
}

impl Trap {
    pub(crate) const fn new(rule: &'static str, name: &'static str, applies_when: Condition) -> Trap {
        Trap { rule, name, applies_when, only_with_answer: None }
    }

    /// Restricts the trap to cases in which the answer with this name is right.
    pub(crate) const fn only_for_answer(self, answer: &'static str) -> Trap {
        Trap { only_with_answer: Some(answer), ..self }
    }

    /// Whether the trap is set in a case with this right answer.
    fn applies(&self, view: &NodeView<'_>, right: &PossibleAnswer) -> bool {
        self.only_with_answer.is_none_or(|name| name == right.name) && (self.applies_when)(view)
    }
}

impl PracticeQuestion {
    /// Whether it can be asked about an event with this message kind or verb.
    pub(crate) fn applies(&self, about: &str, view: &NodeView<'_>) -> bool {
        self.event_kind == about && (self.applies_when)(view)
    }

    /// The traps that are set in a case whose right answer has this index.
    pub(crate) fn active_traps(
        &'static self,
        view: &NodeView<'_>,
        right: usize,
    ) -> impl Iterator<Item = &'static Trap> {
        self.traps.iter().filter(move |trap| trap.applies(view, &self.answers[right]))
    }

    /// The index of the right answer. `None` unless exactly one is right.
    pub(crate) fn right_answer(&self, view: &NodeView<'_>) -> Option<usize> {
        let mut right_answers =
            (0..self.answers.len()).filter(|index| (self.answers[*index].correct_when)(view));
        let first = right_answers.next()?;
        if right_answers.next().is_some() { None } else { Some(first) }
    }
}
