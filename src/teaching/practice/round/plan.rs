//! Chooses the questions of a round.
//!
//! Each question practices one *rule* of a protocol, and has a *trap*: a common mistake that it invites. A *case* is a
//! question in which the learner plays one node. A rule has a *streak* once its recent answers were all right.
//!
//! The next question is the first of these that applies:
//!
//! 1. After some right answers, a *follow-up*: a second question about the same message.
//! 2. A *retry*: another case of a trap that was answered wrongly a few questions ago.
//! 3. A new question about the rule and the trap that the round has asked least often.
//!
//! Follow-ups and retries wait until several different rules have come up. The placement test and the cases after a
//! lesson use none of this, and take their questions from a fixed list.

use crate::model::Diagnostic;
use crate::teaching::practice::mastery::MasteryByRule;
use crate::teaching::practice::question::{AskedCase, Question};
use crate::teaching::practice::questions::{PracticeRule, cluster_kind, trap_names};
use crate::teaching::practice::random_runs::CandidateCase;
use crate::teaching::practice::rng::Rng;
use crate::teaching::practice::{placement, pool};
use serde::Deserialize;
use std::collections::{BTreeSet, VecDeque};
use std::sync::Arc;

/// The number of questions after which a trap that was answered wrongly comes up again, in another case.
const RETRY_AFTER: usize = 3;
/// How many new rules are practiced at once. A round asks about this many rules before it returns to one.
const NEW_RULES: usize = 5;
/// How many questions are drawn to find one that the round has not asked yet.
const MAX_REPEATS: usize = 40;
/// How many questions are set aside for resembling an earlier one, before the first of them is asked anyway.
const MAX_SIMILAR_QUESTIONS: usize = 6;
/// How often a draw is repeated because its random runs had no case of a rare rule.
const MAX_FAILED_DRAWS: usize = 8;
/// How often the same answer may be right in a round before such cases are penalized.
const MAX_SAME_ANSWER: usize = 2;
/// A follow-up question is considered after every this many right answers.
const FOLLOW_UP_INTERVAL: usize = 3;
/// What a case costs for each time that its answer would be right too often. A trap other than the wanted one costs 1.
const SAME_ANSWER_COST: usize = 4;
/// What a case costs for each time that its trap has been asked.
const SAME_TRAP_COST: usize = 2;

/// The cases that follow a lesson.
#[derive(Debug, PartialEq, Deserialize)]
pub struct LessonCases {
    /// The name of the rule that they are about.
    pub rule: String,
    /// The name of each one's trap, and the seed of a random run that sets it.
    pub traps: Vec<(String, u64)>,
    /// The ids of the state columns that have not been taught yet.
    #[serde(default, rename = "hide")]
    pub hidden_columns: Vec<String>,
}

/// Where the questions of a round come from.
#[derive(Clone, Copy, Debug, PartialEq)]
pub(crate) enum RoundKind {
    /// They are drawn for what the learner has yet to master.
    Ordinary,
    PlacementTest,
    /// They are the cases that follow a lesson, without the first ones, which were answered before a reload.
    AfterLesson {
        cases: &'static LessonCases,
        skipped: usize,
    },
}

/// The questions so far, and the plan for the next ones.
#[derive(Clone, Debug)]
pub(super) struct RoundPlan {
    /// All rules of the round, also those that are added later.
    pub rules: Vec<PracticeRule>,
    pub mastery: MasteryByRule,
    /// The cases so far, including the current one, each with its result.
    pub asked: Vec<AskedCase>,
    pub kind: RoundKind,
    rng: Rng,
    /// The day on which answers are recorded, counted from 1970.
    today: u64,
    /// The names of the right answers so far.
    right_answers: Vec<&'static str>,
    /// The traps to ask about again, in the order in which they are due.
    retries: VecDeque<Retry>,
    /// The signatures of the questions so far.
    seen: BTreeSet<String>,
}

/// A trap that was answered wrongly.
#[derive(Clone, Debug)]
struct Retry {
    /// The number of the question from which it can come up again.
    due: usize,
    rule: &'static str,
    trap: &'static str,
}

/// How soon a rule should be asked. The least rank comes first.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
struct RuleRank {
    /// Whether it has been asked while the round still lacks other rules.
    must_wait: bool,
    /// How often it has been asked. A mastered rule counts as asked once more.
    times_asked: usize,
    tie_breaker: u64,
}

impl RoundPlan {
    pub fn new(seed: u64, rules: Vec<PracticeRule>, mastery: MasteryByRule, today: u64) -> RoundPlan {
        RoundPlan {
            rules,
            rng: Rng::new(seed),
            today,
            mastery,
            asked: Vec::new(),
            right_answers: Vec::new(),
            retries: VecDeque::new(),
            seen: BTreeSet::new(),
            kind: RoundKind::Ordinary,
        }
    }

    /// Adds a question to those that have been asked.
    pub fn record_question(&mut self, question: &Question) {
        self.asked.push(AskedCase {
            rule: question.rule().name,
            trap: question.trap_name(),
            was_correct: None,
            is_follow_up: false,
        });
        self.seen.insert(question.signature());
        if let Some(case) = question.case() {
            self.right_answers.push(case.right_answer().name);
        }
    }

    pub fn record_follow_up(&mut self, question: &Question) {
        self.record_question(question);
        if let Some(asked) = self.asked.last_mut() {
            asked.is_follow_up = true;
        }
    }

    /// Records the result of the current question, unless it already has one. A wrong answer schedules a retry.
    pub fn record_answer(&mut self, is_right: bool) {
        let retry_due = self.asked.len() + RETRY_AFTER;
        let Some(current) = self.asked.last_mut() else { return };
        if current.was_correct.is_some() {
            return;
        }

        current.was_correct = Some(is_right);
        self.mastery.record_answer(current.rule, current.trap, is_right, self.today);
        if !is_right {
            self.retries.push_back(Retry { due: retry_due, rule: current.rule, trap: current.trap });
        }
    }

    /// A second question about the message of the current one, if that is due and there is a suitable one.
    pub fn follow_up(&self, current: &Question) -> Option<Question> {
        if !self.is_follow_up_due() {
            return None;
        }

        let question = Question::AsOneNode(Arc::new(current.case()?.follow_up()?));
        let is_active = self.active_rules().any(|rule| rule.name == question.rule().name);
        let is_new = question.trap_name() != current.trap_name()
            && !self.resembles_earlier(&question)
            && !self.is_repeat(&question);
        if is_active && is_new { Some(question) } else { None }
    }

    /// A follow-up is due after the first right answer and then at regular intervals, but never twice in a row.
    fn is_follow_up_due(&self) -> bool {
        let Some(current) = self.asked.last() else { return false };
        let was_right = current.was_correct == Some(true);
        let was_follow_up = current.is_follow_up;
        if self.kind != RoundKind::Ordinary || !was_right || was_follow_up {
            return false;
        }
        let right_count = self.asked.iter().filter(|asked| asked.was_correct == Some(true)).count();
        right_count % FOLLOW_UP_INTERVAL == 1 && !self.needs_more_rules()
    }

    async fn next_placement_question(&mut self) -> Result<Question, Diagnostic> {
        let rung = placement::questions(&self.asked).get(self.asked.len()).copied();
        let rung = rung.ok_or_else(|| Diagnostic::from_key("practice.trouble.nothing"))?;

        // The random runs of one draw may have no such case.
        for _ in 0..MAX_FAILED_DRAWS {
            if let Ok(question) = pool::find_question(&mut self.rng, rung.rule, rung.trap).await {
                return Ok(question);
            }
        }
        Err(Diagnostic::from_key("practice.trouble.none"))
    }

    /// Whether too few different rules have come up so far.
    fn needs_more_rules(&self) -> bool {
        let asked: BTreeSet<&str> = self.asked.iter().map(|asked| asked.rule).collect();
        asked.len() < NEW_RULES && self.active_rules().any(|rule| !asked.contains(rule.name))
    }

    /// The next question: another case of a trap that was missed, or else a new one.
    pub async fn next_question(&mut self) -> Result<Question, Diagnostic> {
        match self.kind {
            RoundKind::Ordinary => {}
            RoundKind::PlacementTest => return self.next_placement_question().await,
            RoundKind::AfterLesson { cases, skipped } => {
                let (trap, seed) = &cases.traps[skipped + self.asked.len()];
                let mut case = pool::case_in_run(&cases.rule, trap, *seed)?;
                case.hidden_columns = &cases.hidden_columns;
                return Ok(Question::AsOneNode(Arc::new(case)));
            }
        }

        if let Some(retry) = self.take_due_retry()
            && let Ok(question) = pool::find_question(&mut self.rng, retry.rule, retry.trap).await
            && !self.is_repeat(&question)
        {
            return Ok(question);
        }
        self.new_question().await
    }

    /// Removes the next retry if it is due. Retries wait until enough different rules have come up.
    fn take_due_retry(&mut self) -> Option<Retry> {
        let next_number = self.asked.len() + 1;
        if self.retries.front()?.due > next_number || self.needs_more_rules() {
            return None;
        }
        self.retries.pop_front()
    }

    /// Draws questions until one is unlike all earlier ones. Failing that, one that is merely not identical will do.
    async fn new_question(&mut self) -> Result<Question, Diagnostic> {
        let mut rejected_traps = Vec::new();
        let mut similar_questions = Vec::new();
        let mut failures = 0;

        for _ in 0..MAX_REPEATS {
            let question = match self.draw_question(&rejected_traps).await {
                Ok(question) => question,
                Err(_) if failures < MAX_FAILED_DRAWS => {
                    failures += 1;
                    continue;
                }
                Err(error) => return Err(error),
            };

            let is_repeat = self.is_repeat(&question);
            if !is_repeat && !self.resembles_earlier(&question) {
                return Ok(question);
            }

            rejected_traps.push(question.trap_name());
            if !is_repeat {
                similar_questions.push(question);
            }
            if similar_questions.len() == MAX_SIMILAR_QUESTIONS {
                break;
            }
        }
        similar_questions.into_iter().next().ok_or_else(|| Diagnostic::from_key("practice.trouble.none"))
    }

    /// Whether the round has had a question that looks the same.
    fn is_repeat(&self, question: &Question) -> bool {
        self.seen.contains(&question.signature())
    }

    /// Whether the round has had the same trap. A round about one rule has too few traps to avoid that.
    fn resembles_earlier(&self, question: &Question) -> bool {
        self.rules.len() > 1 && self.asked.iter().any(|asked| asked.trap == question.trap_name())
    }

    /// A question about a rare rule and trap, preferably with another right answer than before. The `rejected` traps
    /// have just produced a question that was too like an earlier one, and count as asked once more.
    async fn draw_question(&mut self, rejected: &[&'static str]) -> Result<Question, Diagnostic> {
        let active: Vec<&'static str> = self.active_rules().map(|rule| rule.name).collect();
        let mut asked_traps: Vec<&str> = self.asked.iter().map(|asked| asked.trap).collect();
        asked_traps.extend(rejected);

        let rule = self.rarest_rule(&active, &asked_traps)?;
        let trap = self.rarest_trap(rule, &asked_traps, rejected)?;
        let Some(kind) = cluster_kind(rule) else {
            // The rule is about a whole cluster.
            return pool::find_question(&mut self.rng, rule, trap).await;
        };

        // If the learner knows the rule and has yet to meet this trap, search for exactly this trap, because it may be as
        // rare as Figure 8. That is too slow for the first question, which must appear at once.
        let is_first_question = self.asked.is_empty();
        let needs_this_trap = self.mastery.has_streak(rule) && self.is_new_to_learner(rule, trap, rejected);
        if needs_this_trap
            && !is_first_question
            && let Ok(question) = pool::find_question(&mut self.rng, rule, trap).await
        {
            return Ok(question);
        }

        // Once enough rules have come up, a case about any active rule will do.
        let allowed_rules = if self.needs_more_rules() { vec![rule] } else { active };
        let case = pool::find_cheapest(kind, &mut self.rng, |candidate| {
            if !allowed_rules.contains(&candidate.trap.rule) {
                return None;
            }
            Some(cost(candidate, trap, &asked_traps, &self.right_answers))
        });
        Ok(Question::AsOneNode(Arc::new(case.await?)))
    }

    /// The rule that should be asked next, according to its [`RuleRank`].
    fn rarest_rule(
        &mut self,
        rules: &[&'static str],
        asked_traps: &[&str],
    ) -> Result<&'static str, Diagnostic> {
        let needs_more_rules = self.needs_more_rules();
        let rarest = rules.iter().copied().min_by_key(|rule| {
            let times_asked: usize = trap_names(rule).map(|trap| occurrences(asked_traps, trap)).sum();
            RuleRank {
                must_wait: needs_more_rules && times_asked > 0,
                times_asked: times_asked + usize::from(self.mastery.is_mastered(rule)),
                tie_breaker: self.rng.next_u64(),
            }
        });
        rarest.ok_or_else(|| Diagnostic::from_key("practice.trouble.nothing"))
    }

    /// A trap that the learner has never met if there is one, and otherwise the one that the round has asked least.
    fn rarest_trap(
        &mut self,
        rule: &str,
        asked_traps: &[&str],
        rejected: &[&str],
    ) -> Result<&'static str, Diagnostic> {
        let rarest = trap_names(rule).min_by_key(|trap| {
            let is_familiar = !self.is_new_to_learner(rule, trap, rejected);
            (is_familiar, occurrences(asked_traps, trap), self.rng.next_u64())
        });
        rarest.ok_or_else(|| Diagnostic::from_key("practice.trouble.nothing"))
    }

    /// Whether the learner has practiced the rule but never met this trap, and the trap has not just been rejected.
    fn is_new_to_learner(&self, rule: &str, trap: &str, rejected: &[&str]) -> bool {
        self.mastery.is_unasked(rule, trap) && !rejected.contains(&trap)
    }

    /// The rules that are asked now: the longest prefix of all rules with at most [`NEW_RULES`] that have no streak yet.
    fn active_rules(&self) -> impl Iterator<Item = &PracticeRule> {
        let mut new_rules = 0;
        self.rules.iter().take_while(move |rule| {
            if !self.mastery.has_streak(rule.name) {
                new_rules += 1;
            }
            new_rules <= NEW_RULES
        })
    }
}

/// How badly a candidate suits a round with these earlier traps and right answers. The best cost is 0.
fn cost(candidate: &CandidateCase, wanted_trap: &str, asked_traps: &[&str], right_answers: &[&str]) -> usize {
    let times_right = occurrences(right_answers, candidate.right_answer().name) + 1;
    let answer_cost = SAME_ANSWER_COST * times_right.saturating_sub(MAX_SAME_ANSWER);
    let trap_cost = SAME_TRAP_COST * occurrences(asked_traps, candidate.trap.name);
    let other_trap_cost = usize::from(candidate.trap.name != wanted_trap);
    answer_cost + trap_cost + other_trap_cost
}

fn occurrences(names: &[&str], name: &str) -> usize {
    names.iter().filter(|other| **other == name).count()
}
