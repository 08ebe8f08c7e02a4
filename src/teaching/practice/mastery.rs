//! What a learner has mastered for each rule. This is plain data, which is saved with the learner's progress.
//!
//! A rule is mastered after a streak of right answers that covers all its traps. It then comes up for review at growing
//! intervals (spaced repetition), and a wrong answer starts it over. A *trap* is a situation that invites a common
//! mistake about a rule, such as a candidate whose log is longer but older.

use super::questions::trap_names;
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;

/// Right answers in a row until a rule counts as mastered and the next one is added.
pub const MASTERY_STREAK: u32 = 3;
/// Days until a mastered rule is repeated: the first time, the second, and so on.
const REVIEW_INTERVAL_DAYS: [u64; 5] = [1, 3, 7, 21, 60];

/// The learner's mastery of every rule that has been asked.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[serde(transparent)]
pub struct MasteryByRule {
    /// The mastery of each rule, by rule name.
    pub rules: BTreeMap<String, Mastery>,
}

/// The learner's mastery of one rule.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct Mastery {
    /// The number of right answers.
    pub right: u32,
    /// The number of questions answered.
    pub asked: u32,
    /// Right answers in a row.
    pub streak: u32,
    /// The number of days that ended with the rule mastered.
    #[serde(rename = "days", skip_serializing_if = "is_zero")]
    pub days_mastered: u32,
    /// The day of the last question, counted from 1970.
    #[serde(rename = "day")]
    pub last_asked_day: u64,
    /// Traps with a wrong answer and no right one since, the oldest first.
    #[serde(rename = "missed", skip_serializing_if = "Vec::is_empty")]
    pub missed_traps: Vec<String>,
    /// The rule's traps that have not been asked yet.
    #[serde(rename = "unmet", skip_serializing_if = "Vec::is_empty")]
    pub unasked_traps: Vec<String>,
    /// Keys written by other versions, which are preserved.
    #[serde(flatten)]
    pub other_keys: toml::Table,
}

fn is_zero(number: &u32) -> bool {
    *number == 0
}

impl Mastery {
    /// Whether the rule is mastered: the recent answers were right, and so was the latest answer to every trap.
    pub fn is_mastered(&self) -> bool {
        self.has_streak() && self.unasked_traps.is_empty()
    }

    fn has_streak(&self) -> bool {
        self.streak >= MASTERY_STREAK && self.missed_traps.is_empty()
    }

    /// Whether the rule is due on this day: it has been asked, and is either not mastered or due for review.
    pub fn is_due(&self, today: u64) -> bool {
        self.asked > 0 && (!self.is_mastered() || today >= self.last_asked_day + self.review_interval_days())
    }

    fn review_interval_days(&self) -> u64 {
        let reviews = self.days_mastered.saturating_sub(1) as usize;
        REVIEW_INTERVAL_DAYS[reviews.min(REVIEW_INTERVAL_DAYS.len() - 1)]
    }

    fn record_answer(&mut self, trap: &str, is_right: bool, today: u64) {
        self.asked += 1;
        self.missed_traps.retain(|missed| missed != trap);
        if is_right {
            self.right += 1;
            self.streak += 1;
        } else {
            self.streak = 0;
            self.days_mastered = 0;
            self.missed_traps.push(trap.into());
        }

        let is_first_mastery_today = self.days_mastered == 0 || today > self.last_asked_day;
        if self.is_mastered() && is_first_mastery_today {
            self.days_mastered += 1;
        }
        self.last_asked_day = today;
    }
}

impl MasteryByRule {
    /// Whether the rule with this name is mastered.
    pub fn is_mastered(&self, rule: &str) -> bool {
        self.rules.get(rule).is_some_and(Mastery::is_mastered)
    }

    /// Whether the recent answers about a rule were right, so that the next rule can be added.
    pub(super) fn has_streak(&self, rule: &str) -> bool {
        self.rules.get(rule).is_some_and(Mastery::has_streak)
    }

    /// Whether a trap has not been asked yet, although its rule has.
    pub(super) fn is_unasked(&self, rule: &str, trap: &str) -> bool {
        self.rules.get(rule).is_some_and(|mastery| mastery.unasked_traps.iter().any(|unmet| unmet == trap))
    }

    /// The rules that are due on this day, counted from 1970.
    pub fn due_rules(&self, today: u64) -> impl Iterator<Item = &str> {
        self.rules.iter().filter(move |(_, mastery)| mastery.is_due(today)).map(|(rule, _)| rule.as_str())
    }

    /// Records an answer.
    pub fn record_answer(&mut self, rule: &str, trap: &str, right: bool, today: u64) {
        let mastery = self.rules.entry(rule.into()).or_insert_with(|| Mastery {
            unasked_traps: trap_names(rule).map(String::from).collect(),
            ..Mastery::default()
        });

        // This trap has now been asked. The file may also name traps that only another version has.
        mastery.unasked_traps.retain(|unmet| unmet != trap && trap_names(rule).any(|known| known == unmet));
        mastery.record_answer(trap, right, today);
    }
}
