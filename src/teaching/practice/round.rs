//! A round: ten different questions about rules that the learner has not mastered yet, the questions of the
//! [placement test](super::placement), or the cases that follow a lesson.
//!
//! A [`PracticeRound`] holds the current question and keeps the score. Its [`plan`] chooses the questions. Most of them
//! are *cases*, in which the learner plays one node. Each has a *trap*: a common mistake that it invites.

use super::case::PracticeCase;
use super::mastery::MasteryByRule;
use super::question::{AskedCase, Question};
use super::questions::{ALL_PROTOCOLS, PracticeRule, one_node_rule, one_node_rules};
use super::{placement, pool};
use crate::model::Diagnostic;
use crate::util::tasks::block_on;
use plan::RoundPlan;

mod plan;

pub use plan::LessonCases;
pub(crate) use plan::RoundKind;

/// Questions per round.
pub const QUESTIONS_PER_ROUND: usize = 10;

/// A round of practice. Show [`PracticeRound::case`], [record](PracticeRound::record_answer) whether the answer was
/// right, and continue with the [next case](PracticeRound::advance).
#[derive(Clone, Debug)]
pub struct PracticeRound {
    plan: RoundPlan,
    question: Question,
}

impl PracticeRound {
    /// A round about a protocol. The same seed gives the same round.
    pub fn new(seed: u64, protocol: &str, mastery: &MasteryByRule) -> Result<PracticeRound, Diagnostic> {
        PracticeRound::for_rules(seed, one_node_rules(protocol).collect(), mastery, 0)
    }

    /// A round about these rules of one protocol, on this day (counted from 1970).
    pub fn for_rules(
        seed: u64,
        rules: Vec<PracticeRule>,
        mastery: &MasteryByRule,
        today: u64,
    ) -> Result<PracticeRound, Diagnostic> {
        let mut plan = RoundPlan::new(seed, rules, mastery.clone(), today);
        let question = block_on(plan.next_question())?;
        plan.record_question(&question);
        Ok(PracticeRound { plan, question })
    }

    /// Like [`PracticeRound::for_rules`], but the question is a placeholder until the first
    /// [`PracticeRound::advance_async`].
    pub(crate) fn for_rules_deferred(
        seed: u64,
        rules: Vec<PracticeRule>,
        mastery: &MasteryByRule,
        today: u64,
    ) -> Result<PracticeRound, Diagnostic> {
        let plan = RoundPlan::new(seed, rules, mastery.clone(), today);
        Ok(PracticeRound { plan, question: Question::AsOneNode(pool::placeholder()?) })
    }

    /// The placement test, before its first question is drawn.
    pub(crate) fn placement_test(seed: u64) -> Result<PracticeRound, Diagnostic> {
        let mut round = PracticeRound::for_rules_deferred(
            seed,
            one_node_rules(ALL_PROTOCOLS).collect(),
            &MasteryByRule::default(),
            0,
        )?;
        round.plan.kind = RoundKind::PlacementTest;
        Ok(round)
    }

    /// The cases that follow a lesson, before the first one after the `skipped` ones is drawn.
    pub(crate) fn after_lesson(
        cases: &'static LessonCases,
        skipped: usize,
    ) -> Result<PracticeRound, Diagnostic> {
        let rules = Vec::from_iter(one_node_rule(&cases.rule));
        let mut round = PracticeRound::for_rules_deferred(0, rules, &MasteryByRule::default(), 0)?;
        round.plan.kind = RoundKind::AfterLesson { cases, skipped };
        Ok(round)
    }

    pub(crate) fn kind(&self) -> RoundKind {
        self.plan.kind
    }

    /// All rules of the round, including those that are not asked yet.
    pub fn rules(&self) -> &[PracticeRule] {
        &self.plan.rules
    }

    /// The current question.
    pub fn question(&self) -> &Question {
        &self.question
    }

    /// The current case.
    ///
    /// # Panics
    ///
    /// If the question is about a whole cluster. Only rules from [`all_rules`](super::all_rules) have such questions.
    pub fn case(&self) -> &PracticeCase {
        self.question.case().expect("the rules of a node have only cases")
    }

    /// The rule and the trap of the current case, unless it has been answered.
    pub(crate) fn unanswered_rule_and_trap(&self) -> Option<(&'static str, &'static str)> {
        let current = self.plan.asked.last()?;
        if current.was_correct.is_none() { Some((current.rule, current.trap)) } else { None }
    }

    /// Records only whether the answer was right, for screens that call [`PracticeCase::consequence_of_answer`]
    /// themselves.
    pub fn record_answer(&mut self, right: bool) {
        self.plan.record_answer(right);
    }

    /// Continues with the next case. Takes about 10 ms, and ten times as long for a rare trap.
    pub fn advance(&mut self) -> Result<(), Diagnostic> {
        block_on(self.advance_async())
    }

    /// The async version, which yields regularly for hosts without threads.
    pub(crate) async fn advance_async(&mut self) -> Result<(), Diagnostic> {
        if let Some(follow_up) = self.plan.follow_up(&self.question) {
            self.plan.record_follow_up(&follow_up);
            self.question = follow_up;
        } else {
            self.question = self.plan.next_question().await?;
            self.plan.record_question(&self.question);
        }
        Ok(())
    }

    /// The number of the current question, counted from 1.
    pub fn question_number(&self) -> usize {
        let skipped = if let RoundKind::AfterLesson { skipped, .. } = self.kind() { skipped } else { 0 };
        skipped + self.plan.asked.len()
    }

    /// The number of questions. In the placement test, a wrong answer lowers it.
    pub(crate) fn question_count(&self) -> usize {
        match self.kind() {
            RoundKind::Ordinary => QUESTIONS_PER_ROUND,
            RoundKind::PlacementTest => placement::questions(self.asked()).len(),
            RoundKind::AfterLesson { cases, .. } => cases.traps.len(),
        }
    }

    /// The ids of the lessons that the placement test has shown to be known.
    pub(crate) fn known_lessons(&self) -> Vec<&'static str> {
        placement::known_lessons(self.asked())
    }

    /// Whether the round's last question has been answered.
    pub fn is_over(&self) -> bool {
        let has_asked_all = self.question_number() >= self.question_count();
        has_asked_all && self.asked().iter().all(|asked| asked.was_correct.is_some())
    }

    /// All cases so far, the current one last.
    pub fn asked(&self) -> &[AskedCase] {
        &self.plan.asked
    }

    /// For each rule, the numbers of right answers and of all answers.
    pub fn score_by_rule(&self) -> Vec<(&'static str, usize, usize)> {
        let mut score = Vec::new();
        for rule in self.rules() {
            let cases = self.asked().iter().filter(|asked| asked.rule == rule.name);
            let results: Vec<bool> = cases.filter_map(|asked| asked.was_correct).collect();
            if !results.is_empty() {
                let right_count = results.iter().filter(|is_right| **is_right).count();
                score.push((rule.name, right_count, results.len()));
            }
        }
        score
    }

    /// The learner's progress, to be saved.
    pub fn mastery(&self) -> &MasteryByRule {
        &self.plan.mastery
    }
}
