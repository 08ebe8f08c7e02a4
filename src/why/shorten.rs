//! Shortens an answer for the lab, which has room for a few sentences. Scripts get the whole answer.
//!
//! Sentences are left out by their [`Topic`], and always all of one topic, because to name only some of the lost
//! messages would suggest that the others arrived. The trial run says which topics matter: if waiting is enough, an
//! outage is not what holds things up, and if it is not, the messages in flight will not help.

use super::Findings;
use super::merge::nodes;
use crate::model::UiText;

/// An answer of this many sentences is short enough.
const SHORT_ANSWER: usize = 3;
/// Without a trial run, nothing shows which obstacle matters, so up to this many sentences are kept.
const LONG_ANSWER: usize = 5;

/// Questions, each with the sentence of its answer that only repeats its premise.
const PREMISES: [(&str, &str); 3] = [
    ("why-not.ask-decide", "why-not.not-told"),
    ("why-not.ask-commit", "why-not.commit-known"),
    ("why-not.ask-outcome", "why-not.in-doubt"),
];

/// What a sentence of an answer is about.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Topic {
    InFlight,
    LostMessage,
    /// A node that is down, or a cut link.
    Outage,
    /// A trial run in which waiting was enough.
    Waiting,
    /// A trial run in which waiting was not enough.
    Remedy,
    /// A trial run that ended in a loss or a violation, to which any obstacle may have contributed.
    Failure,
    Other,
}

impl Topic {
    fn of(text: &UiText) -> Topic {
        match text.key.trim_end_matches("-own") {
            "why-not.in-flight" => Topic::InFlight,
            "why-not.dropped" => Topic::LostMessage,
            "why-not.down" | "why-not.cut" => Topic::Outage,
            "why-not.tried-waiting" => Topic::Waiting,
            "why-not.tried-repair"
            | "why-not.tried-request"
            | "why-not.tried-repair-and-request"
            | "why-not.tried-all" => Topic::Remedy,
            "why-not.trial-loses" | "why-not.trial-violates" => Topic::Failure,
            _ => Topic::Other,
        }
    }
}

impl Findings {
    /// The merged answer to a question, without what adds least to it.
    pub(super) fn shortened(mut self, question: &UiText) -> Findings {
        if self.says.iter().any(|text| !is_prediction(text) && !is_premise(text, question)) {
            self.says.retain(|text| !is_premise(text, question));
        }
        self.says = without_reverse_cuts(self.says);

        let dispensable = self.dispensable_topics();
        if self.says.first().is_some_and(|first| !dispensable.contains(&Topic::of(first))) {
            self.says.retain(|text| !dispensable.contains(&Topic::of(text)));
        }

        // An answer about several nodes has a trial for each. They all come after the reasons.
        self.says.sort_by_key(|text| (text.key == "why-not.ignores-recording", is_prediction(text)));
        self
    }

    /// The topics that the answer can do without.
    fn dispensable_topics(&self) -> &'static [Topic] {
        if self.says.len() <= SHORT_ANSWER || self.has(Topic::Failure) {
            return &[];
        }

        match (self.has(Topic::Waiting), self.has(Topic::Remedy)) {
            (true, false) if self.has(Topic::InFlight) => &[Topic::Outage],
            (false, true) if self.has(Topic::Outage) || self.has(Topic::LostMessage) => &[Topic::InFlight],
            (false, false) if self.says.len() > LONG_ANSWER => {
                &[Topic::InFlight, Topic::LostMessage, Topic::Outage]
            }
            _ => &[],
        }
    }

    fn has(&self, topic: Topic) -> bool {
        self.says.iter().any(|text| Topic::of(text) == topic)
    }
}

/// Whether a sentence says what it takes to reach the goal.
fn is_prediction(text: &UiText) -> bool {
    matches!(Topic::of(text), Topic::Waiting | Topic::Remedy)
}

fn is_premise(text: &UiText, question: &UiText) -> bool {
    PREMISES.contains(&(&question.key, &text.key))
}

/// A partition cuts both directions, which need not be said twice.
fn without_reverse_cuts(sentences: Vec<UiText>) -> Vec<UiText> {
    let mut kept: Vec<UiText> = Vec::new();
    for text in sentences {
        if !kept.iter().any(|earlier| is_reverse_cut(earlier, &text)) {
            kept.push(text);
        }
    }
    kept
}

/// Whether two sentences are about the two directions of the same cut.
fn is_reverse_cut(first: &UiText, second: &UiText) -> bool {
    let are_cuts = first.key == "why-not.cut" && second.key == first.key;
    are_cuts && nodes(first, "from") == nodes(second, "to") && nodes(first, "to") == nodes(second, "from")
}
