//! The questions of the placement test, and the lessons that its answers show to be known.
//!
//! Each protocol has a ladder of questions in the order of the course, and a wrong answer ends its ladder. A lesson
//! counts as known once the learner has climbed to its rung. The first lesson of a ladder takes several right answers,
//! so that a lucky guess is not enough.
//!
//! For example, `LadderQuestion::new("entries", "conflict").completes("raft-log-repair")` asks about the rule `entries`
//! in a situation with conflicting entries. A right answer shows that the lesson `raft-log-repair` is known.

use super::question::AskedCase;

/// One question of a ladder: any case with this rule and trap.
#[derive(Clone, Copy, Debug)]
pub(super) struct LadderQuestion {
    pub rule: &'static str,
    pub trap: &'static str,
    /// The lesson that is known once this question and all before it are answered correctly.
    lesson: Option<&'static str>,
}

impl LadderQuestion {
    /// A question that practices a rule, in a situation that invites the common mistake named by `trap`.
    const fn new(rule: &'static str, trap: &'static str) -> LadderQuestion {
        LadderQuestion { rule, trap, lesson: None }
    }

    /// Makes this the last question for the lesson with this id.
    const fn completes(self, lesson: &'static str) -> LadderQuestion {
        LadderQuestion { lesson: Some(lesson), ..self }
    }

    /// Whether the answer was right, if there is one.
    fn result(&self, asked: &[AskedCase]) -> Option<bool> {
        asked.iter().filter(|case| case.trap == self.trap).find_map(|case| case.was_correct)
    }
}

const RAFT: &[LadderQuestion] = &[
    // Elections.
    LadderQuestion::new("votes", "other-vote"),
    LadderQuestion::new("votes", "enough-votes"),
    LadderQuestion::new("terms", "leader-hears-newer"),
    LadderQuestion::new("terms", "old-leader").completes("raft-election"),
    // Replication.
    LadderQuestion::new("commit", "with-oneself").completes("raft-replicate"),
    LadderQuestion::new("entries", "conflict").completes("raft-log-repair"),
    // Safety.
    LadderQuestion::new("up-to-date", "longer-log").completes("raft-election-restriction"),
    LadderQuestion::new("commit", "older-term").completes("raft-figure-8"),
];

const PAXOS: &[LadderQuestion] = &[
    // The four messages.
    LadderQuestion::new("promises", "has-accepted"),
    LadderQuestion::new("accepts", "promised-since"),
    LadderQuestion::new("counts", "enough-have-accepted"),
    LadderQuestion::new("accepts", "never-asked").completes("paxos-four-messages"),
    // The choice of a value.
    LadderQuestion::new("adopts", "two-values").completes("paxos-adopt"),
    // Multi-Paxos.
    LadderQuestion::new("stable-leader", "skips-phase-1"),
    LadderQuestion::new("takeover", "unreported-slot").completes("paxos-multi"),
];

const LADDERS: [&[LadderQuestion]; 2] = [RAFT, PAXOS];

/// The number of questions if every answer is right.
pub(crate) const MAX_QUESTIONS: usize = RAFT.len() + PAXOS.len();

/// The questions of the test, given the answers so far: each ladder up to its first wrong answer.
pub(super) fn questions(asked: &[AskedCase]) -> Vec<LadderQuestion> {
    let mut questions = Vec::new();
    for ladder in LADDERS {
        for rung in ladder {
            questions.push(*rung);
            if rung.result(asked) == Some(false) {
                break;
            }
        }
    }
    questions
}

/// The ids of the lessons that the answers show to be known, without their prerequisites.
pub(super) fn known_lessons(asked: &[AskedCase]) -> Vec<&'static str> {
    let passed = questions(asked).into_iter().filter(|rung| rung.result(asked) == Some(true));
    passed.filter_map(|rung| rung.lesson).collect()
}
