//! For a wrong answer that happens to be harmless, finds another case in which the same mistake does harm.
//!
//! A *case* is a question to one node in a state of a random run, and *harm* is the violation of a guarantee. Granting
//! a second vote, for example, does harm only in a state in which both candidates can then win.
//!
//! The runs with such cases are precomputed. `assets/generated/harmful-cases.txt` lists the protocol, question, right
//! answer, wrong answer and seed of each. The consequences are recomputed each time. The ignored test
//! `heavy_elsewhere_is_found_again` searches for missing rows, and adds them if `UPDATE_GOLDENFILES` is set. A row is
//! never replaced, because it may be the last question of a seeded exam.

use super::case::PracticeCase;
use super::consequence::Consequence;
use super::questions::{CLUSTER_KINDS, ClusterKind};
use super::random_runs::{CandidateCase, visit_candidate_cases};
use super::wrong_answer::{MAX_STATES, can_harm};
use crate::util::tasks::{block_on, yield_now};

static HARMFUL_CASES: &str = include_str!("../../../assets/generated/harmful-cases.txt");

/// The maximum number of states in the search for a violation. It is small so that examples are short.
pub(super) const SHORT_SEARCH_STATES: u64 = 1_500;
/// How many random runs are tried for a dangerous answer without an entry in the list.
const MAX_ATTEMPTS: u64 = 12;

/// The consequences of a wrong answer.
#[derive(Debug)]
pub struct WrongAnswerOutcome {
    /// The consequence in the case itself.
    pub in_this_case: Consequence,
    /// If that is not harm: another case in which the same mistake does harm, with its consequence.
    pub in_other_case: Option<(PracticeCase, Consequence)>,
}

impl WrongAnswerOutcome {
    /// Computes the consequences of the answer with this index. Takes up to a third of a second.
    pub fn of(case: &PracticeCase, index: usize) -> WrongAnswerOutcome {
        block_on(WrongAnswerOutcome::of_async(case, index))
    }

    /// The async version, which yields regularly for hosts without threads.
    pub(crate) async fn of_async(case: &PracticeCase, index: usize) -> WrongAnswerOutcome {
        let consequence = case.answer_async(index, MAX_STATES).await;
        let was_lucky = !is_violation(&consequence) && can_harm(case.cluster_kind(), case.effect_of(index));
        let in_other_case = if was_lucky { find_other_case(case, index, is_violation).await } else { None };
        WrongAnswerOutcome { in_this_case: consequence, in_other_case }
    }

    /// Whether the answer does harm in the case itself.
    pub(super) fn is_harmful_here(&self) -> bool {
        is_violation(&self.in_this_case)
    }

    /// The consequence in the other case if there is one, and otherwise in this case.
    pub fn consequence(&self) -> &Consequence {
        self.in_other_case.as_ref().map_or(&self.in_this_case, |(_, consequence)| consequence)
    }
}

/// A wrong answer to a question that has a certain right answer. All are given by their names in the tables.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct Mistake<'a> {
    pub(super) protocol: &'a str,
    pub(super) question: &'a str,
    pub(super) right: &'a str,
    pub(super) wrong: &'a str,
}

impl<'a> Mistake<'a> {
    /// The mistake of giving the answer with this index.
    pub(super) fn of(case: &'a PracticeCase, index: usize) -> Mistake<'a> {
        Mistake {
            protocol: case.cluster_kind().protocol,
            question: case.question_name(),
            right: case.right_answer().name,
            wrong: case.answer_at(index).name,
        }
    }

    /// The kind of cluster that has the question.
    fn kind(&self) -> Option<&'static ClusterKind> {
        let mut kinds = CLUSTER_KINDS.iter().copied().filter(|kind| kind.protocol == self.protocol);
        kinds.find(|kind| kind.questions.iter().any(|question| question.name == self.question))
    }

    /// The first case of a run in which the mistake is possible.
    fn first_case(&self, seed: u64) -> Option<PracticeCase> {
        let mut first = None;
        let result = visit_candidate_cases(self.kind()?, seed, &mut |candidate| {
            if first.is_none() && self.is_possible_in(&candidate) {
                first = Some(candidate);
            }
        });
        result.ok()?;
        PracticeCase::new(first?).ok()
    }

    fn is_possible_in(&self, candidate: &CandidateCase) -> bool {
        candidate.question.name == self.question && candidate.right_answer().name == self.right
    }

    /// The case of a run in which the mistake is possible, with its consequences. `None` if they are harmless.
    pub(super) async fn play(&self, seed: u64) -> Option<(PracticeCase, Consequence)> {
        let case = self.first_case(seed)?;
        let index = case.index_of(self.wrong)?;
        let consequence = case.answer_async(index, SHORT_SEARCH_STATES).await;
        if is_violation_or_delay(&consequence) { Some((case, consequence)) } else { None }
    }
}

/// The listed mistakes, each with the seed of its run.
pub(super) fn precomputed_cases() -> impl Iterator<Item = (Mistake<'static>, u64)> {
    HARMFUL_CASES.lines().filter_map(parse_line)
}

fn parse_line(line: &str) -> Option<(Mistake<'_>, u64)> {
    let mut fields = line.split(' ');
    let mistake = Mistake {
        protocol: fields.next()?,
        question: fields.next()?,
        right: fields.next()?,
        wrong: fields.next()?,
    };
    let seed = fields.next()?.parse().ok()?;
    Some((mistake, seed))
}

pub(super) fn is_violation(consequence: &Consequence) -> bool {
    matches!(consequence, Consequence::Harm(_))
}

fn is_violation_or_delay(consequence: &Consequence) -> bool {
    matches!(consequence, Consequence::Harm(_) | Consequence::Slower(_))
}

/// Another case with the same question and right answer, in which the wrong answer with this index does harm or costs
/// time. It is returned with its consequence.
pub fn other_case_with_harm(case: &PracticeCase, index: usize) -> Option<(PracticeCase, Consequence)> {
    block_on(find_other_case(case, index, is_violation_or_delay))
}

/// Another case with the same mistake whose consequence is of the wanted kind.
async fn find_other_case(
    case: &PracticeCase,
    index: usize,
    is_wanted: fn(&Consequence) -> bool,
) -> Option<(PracticeCase, Consequence)> {
    let mistake = Mistake::of(case, index);
    let effect = case.effect_of(index);

    // The listed run is tried first, and random ones only for an answer that could do harm.
    let mut seeds: Vec<u64> =
        precomputed_cases().filter(|(listed, _)| *listed == mistake).map(|(_, seed)| seed).collect();
    if can_harm(case.cluster_kind(), effect) {
        seeds.extend(0..MAX_ATTEMPTS);
    }

    for seed in seeds {
        // The same answer can be a different mistake in another state, so its effect must be the same too.
        if let Some((other, consequence)) = mistake.play(seed).await
            && let Some(other_index) = case.same_answer_index_in(&other, index)
            && other.effect_of(other_index) == effect
            && is_wanted(&consequence)
        {
            return Some((other, consequence));
        }
        yield_now().await;
    }
    None
}
