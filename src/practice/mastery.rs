//! What a learner has mastered for each rule. Plain data, which is saved.

use super::questions::traps;
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;

/// Right answers in a row until a rule counts as mastered and the next one is added.
pub const MASTERY_STREAK: u32 = 3;
/// Days until a mastered rule is repeated: the first time, the second, and so on.
const REVIEW_INTERVAL_DAYS: [u64; 5] = [1, 3, 7, 21, 60];

/// The learner's mastery of every rule that has been asked.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[serde(transparent)]
#[non_exhaustive]
pub struct MasteryByRule {
    /// The mastery of each rule, by rule name.
    pub rules: BTreeMap<String, Mastery>,
}

/// The learner's mastery of one rule.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
#[non_exhaustive]
pub struct Mastery {
    /// The number of right answers.
    pub right: u32,
    /// The number of questions answered.
    pub asked: u32,
    /// Right answers in a row.
    pub streak: u32,
    /// The number of days that ended with the rule mastered.
    #[serde(skip_serializing_if = "is_zero")]
    pub days: u32,
    /// The day of the last question, counted from 1970.
    pub day: u64,
    /// Traps with a wrong answer and no right one since, the oldest first.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub missed: Vec<String>,
    /// The rule's traps that have not been asked yet.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub unmet: Vec<String>,
    /// Keys written by other versions, which are preserved.
    #[serde(flatten)]
    pub others: toml::Table,
}

fn is_zero(number: &u32) -> bool {
    *number == 0
}

impl Mastery {
    /// Whether the rule is mastered: the recent answers were right, and so was the latest answer to every trap.
    pub fn is_mastered(&self) -> bool {
        self.has_streak() && self.unmet.is_empty()
    }

    fn has_streak(&self) -> bool {
        self.streak >= MASTERY_STREAK && self.missed.is_empty()
    }

    /// Whether the rule is due on this day: it has been asked, and is either not mastered or due for review.
    pub fn is_due(&self, today: u64) -> bool {
        let pause = REVIEW_INTERVAL_DAYS[(self.days.max(1) as usize - 1).min(REVIEW_INTERVAL_DAYS.len() - 1)];
        self.asked > 0 && (!self.is_mastered() || today >= self.day + pause)
    }

    fn take(&mut self, trap: &str, right: bool, today: u64) {
        self.asked += 1;
        self.missed.retain(|missed| missed != trap);
        if right {
            (self.right, self.streak) = (self.right + 1, self.streak + 1);
        } else {
            (self.streak, self.days) = (0, 0);
            self.missed.push(trap.into());
        }
        if self.is_mastered() && (self.days == 0 || today > self.day) {
            self.days += 1;
        }
        self.day = today;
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
        self.rules.get(rule).is_some_and(|mastery| mastery.unmet.iter().any(|unmet| unmet == trap))
    }

    /// The rules that are due on this day, counted from 1970.
    pub fn waiting(&self, today: u64) -> impl Iterator<Item = &str> {
        self.rules.iter().filter(move |(_, mastery)| mastery.is_due(today)).map(|(rule, _)| rule.as_str())
    }

    /// Records an answer.
    pub fn take(&mut self, rule: &str, trap: &str, right: bool, today: u64) {
        let others = || traps(rule).filter(|other| *other != trap);
        let new = || Mastery { unmet: others().map(String::from).collect(), ..Mastery::default() };
        let mastery = self.rules.entry(rule.into()).or_insert_with(new);
        // The file may name traps of another version.
        mastery.unmet.retain(|unmet| others().any(|other| other == unmet));
        mastery.take(trap, right, today);
    }
}

old_names!(practice::mastery);
