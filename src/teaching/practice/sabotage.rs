//! The saboteur: a game in which the learner looks for the one answer that lets the cluster violate a guarantee.
//!
//! Cases are drawn from a [`CasePool`] and all their answers are tried, until a case has exactly one harmful answer.
//!
//! A *case* is a question to one node, with the run up to it. An answer is *harmful* if a search finds a violation
//! after it.

use super::case::PracticeCase;
use super::harmful_cases::{SHORT_SEARCH_STATES, WrongAnswerOutcome, is_violation};
use super::pool::{self, CasePool};
use super::questions::one_node_rules;
use super::wrong_answer::{MAX_STATES, can_harm};
use crate::catalog::DEFAULT_PROTOCOL;
use crate::model::Diagnostic;
use std::sync::Arc;

/// Cases per game.
pub(crate) const SABOTAGE_CASES: usize = 5;
/// Until this many cases have been drawn, skip any that repeats the harmful answer of an earlier case.
const REPEAT_AFTER_DRAWS: usize = 40;
/// The maximum number of cases drawn to find a suitable one.
const MAX_DRAWN: usize = 400;

/// A game of cases in which exactly one answer does harm, as far as the search for harm goes.
#[derive(Clone, Debug)]
pub struct Sabotage {
    pool: CasePool,
    case: Arc<PracticeCase>,
    /// The consequences of each answer. Empty until a case [was found](Sabotage::find_next_case).
    consequences: Vec<Arc<WrongAnswerOutcome>>,
    /// The harmful answer of each case so far.
    played: Vec<HarmfulAnswer>,
    /// The number of cases in which the learner found the harmful answer.
    win_count: usize,
}

/// An answer that does harm, by its name and that of its question.
#[derive(Clone, Debug, PartialEq)]
struct HarmfulAnswer {
    question: &'static str,
    answer: &'static str,
}

impl Sabotage {
    /// Creates a game. Its case is only a placeholder until the first [`Sabotage::find_next_case`], which takes longer.
    pub(crate) fn new(seed: u64) -> Result<Sabotage, Diagnostic> {
        let pool = CasePool::new(seed, one_node_rules(DEFAULT_PROTOCOL).collect());
        Ok(Sabotage {
            pool,
            case: pool::placeholder()?,
            consequences: Vec::new(),
            played: Vec::new(),
            win_count: 0,
        })
    }

    /// Looks for the next case.
    pub(crate) async fn find_next_case(&mut self) -> Result<(), Diagnostic> {
        for drawn in 0..MAX_DRAWN {
            // A short search rules out most cases, before all answers are searched in full.
            let case = self.pool.draw_async().await?;
            let excluded = if drawn < REPEAT_AFTER_DRAWS { self.played.as_slice() } else { &[] };
            let Some(harmful) = quickly_harmful_answer(&case, excluded).await else { continue };

            let consequences = all_consequences(&case).await;
            let harmful_count = consequences.iter().filter(|outcome| outcome.is_harmful_here()).count();
            if harmful_count == 1 {
                self.case = Arc::new(case);
                self.consequences = consequences;
                self.played.push(harmful);
                return Ok(());
            }
        }
        Err(Diagnostic::from_key("practice.trouble.none"))
    }

    pub(crate) fn case(&self) -> &Arc<PracticeCase> {
        &self.case
    }

    /// The index of the answer that does harm.
    pub(crate) fn harmful_answer_index(&self) -> usize {
        self.consequences.iter().position(|outcome| outcome.is_harmful_here()).unwrap_or_default()
    }

    /// The consequences of an answer by its index.
    pub(crate) fn consequences(&self, index: usize) -> Option<&Arc<WrongAnswerOutcome>> {
        self.consequences.get(index)
    }

    /// Counts the learner's answer by its index.
    pub(crate) fn answer(&mut self, index: usize) {
        if index == self.harmful_answer_index() {
            self.win_count += 1;
        }
    }

    /// The number of the current case, counted from 1.
    pub(crate) fn case_number(&self) -> usize {
        self.played.len()
    }

    /// How often the harmful answer was found.
    pub(crate) fn win_count(&self) -> usize {
        self.win_count
    }
}

/// The consequence of each answer, in the case itself.
async fn all_consequences(case: &PracticeCase) -> Vec<Arc<WrongAnswerOutcome>> {
    let mut consequences = Vec::new();
    for index in 0..case.answers().count() {
        let consequence = case.answer_async(index, MAX_STATES).await;
        consequences.push(Arc::new(WrongAnswerOutcome { in_this_case: consequence, in_other_case: None }));
    }
    consequences
}

/// The first answer that is not `excluded`, and whose harm a short search finds.
async fn quickly_harmful_answer(case: &PracticeCase, excluded: &[HarmfulAnswer]) -> Option<HarmfulAnswer> {
    for index in 0..case.answers().count() {
        let answer = HarmfulAnswer { question: case.question_name(), answer: case.answer_at(index).name };
        if excluded.contains(&answer) || !can_harm(case.cluster_kind(), case.effect_of(index)) {
            continue;
        }

        let consequence = case.answer_async(index, SHORT_SEARCH_STATES).await;
        if is_violation(&consequence) {
            return Some(answer);
        }
    }
    None
}
