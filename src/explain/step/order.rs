//! Puts the sentences of an explanation into the order of events.
//!
//! Sentences are chosen by weight, but a reader takes their order for that of time. "n1 replaces its entry. n1 steps
//! down." would describe a leader that overwrites its own log.

use super::{Impact, Rank, Sentence, Statement, StepDescription};
use crate::model::NodeId;
use std::cmp::Reverse;

/// When and where a statement happened.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct Occurrence {
    pub step: u64,
    /// The position among the statements of that step.
    pub statement_index: usize,
    pub node: Option<NodeId>,
    /// What that step did to its node.
    pub impact: Impact,
}

impl Occurrence {
    /// Later than every step.
    pub const LAST: Occurrence =
        Occurrence { step: u64::MAX, statement_index: 0, node: None, impact: Impact::None };

    /// The statement with this position in the description of a step.
    pub fn in_description(description: &StepDescription, statement_index: usize) -> Occurrence {
        Occurrence {
            step: description.step.number,
            statement_index,
            node: description.step.node,
            impact: description.impact,
        }
    }
}

/// A sentence with the occurrences of its statement. All sentences of one statement have the same.
#[derive(Clone, Debug)]
pub(super) struct TimedSentence {
    pub sentence: Sentence,
    pub occurrences: Vec<Occurrence>,
    pub rank: Rank,
}

impl TimedSentence {
    /// A sentence about a statement, with the time of that statement.
    pub fn of(sentence: Sentence, statement: &Statement) -> TimedSentence {
        TimedSentence { sentence, occurrences: statement.occurrences.clone(), rank: statement.rank() }
    }

    /// Whether this happened before the other. Sentences about several nodes can overlap in time, and then the order at
    /// a node that they share decides. If they share none, what matters more comes first.
    fn precedes(&self, other: &TimedSentence) -> bool {
        for ours in self.occurrences.iter().filter(|ours| ours.node.is_some()) {
            if let Some(theirs) = other.occurrences.iter().find(|theirs| theirs.node == ours.node) {
                return ours < theirs;
            }
        }
        (Reverse(self.rank), self.occurrences.first()) < (Reverse(other.rank), other.occurrences.first())
    }
}

/// The indexes of the sentences in the order of events. Those of one statement keep their order.
pub(super) fn chronological(sentences: &[TimedSentence]) -> Vec<usize> {
    // `precedes` is not a total order, which the standard sort would require.
    let mut order: Vec<usize> = Vec::new();
    for (index, sentence) in sentences.iter().enumerate() {
        let first_later = order.iter().position(|placed| sentence.precedes(&sentences[*placed]));
        order.insert(first_later.unwrap_or(order.len()), index);
    }
    order
}
