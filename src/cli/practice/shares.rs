//! Divides the questions of an exam equally among its topics.

use crate::teaching::practice::PracticeRule;

/// How many questions each topic has so far. In the end, the counts differ by at most one.
pub(super) struct Shares<'a> {
    rules_by_topic: &'a [Vec<PracticeRule>],
    counts: Vec<u64>,
    total: u64,
}

impl<'a> Shares<'a> {
    /// The shares of an exam with `total` questions, before the first.
    pub fn new(rules_by_topic: &'a [Vec<PracticeRule>], total: u64) -> Shares<'a> {
        Shares { rules_by_topic, counts: vec![0; rules_by_topic.len()], total }
    }

    /// Whether a question about this rule still fits.
    pub fn has_room_for(&self, rule: &str) -> bool {
        self.topic_with_room(rule).is_some()
    }

    /// Counts a question about this rule.
    pub fn add(&mut self, rule: &str) {
        if let Some(topic) = self.topic_with_room(rule) {
            self.counts[topic] += 1;
        }
    }

    /// The first topic that includes the rule and may get another question.
    fn topic_with_room(&self, rule: &str) -> Option<usize> {
        let topic_count = self.counts.len() as u64;
        let share = self.total / topic_count;

        // What cannot be divided goes to the topics that are full first.
        let above_share = self.counts.iter().filter(|count| **count > share).count() as u64;
        let limit = if above_share < self.total % topic_count { share + 1 } else { share };

        let mut topics = self.rules_by_topic.iter().zip(&self.counts);
        topics.position(|(rules, count)| *count < limit && rules.iter().any(|other| other.name == rule))
    }
}
