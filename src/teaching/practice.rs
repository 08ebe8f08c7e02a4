//! Practice: the learner plays one node, decides how it handles a message, and sees the consequences.
//!
//! A [`PracticeRound`] asks several [`PracticeCase`]s.
//!
//! A case is a state of a random run (`random_runs`), just before an event at a single node. Its question comes from the
//! tables in `questions`, which list the traps for each rule and the answers with their conditions, exactly one of which
//! holds. [`PracticeCase::consequence_of_answer`] applies the learner's answer by injecting a bug, and searches for a
//! [`Consequence`]. If the answer is harmless, [`other_case_with_harm()`] finds a case in which the same mistake does harm.
//! In a [`NightShift`], one cluster keeps running with every answer, right or wrong. In `sabotage`, the learner looks for
//! the answer that does harm.
//!
//! A [`Question`] is either a case or a [`ClusterQuestion`], which is about all nodes or a history of clients.
//!
//! What the learner has [mastered](MasteryByRule) is plain data, which is saved.
//!
//! ```
//! use synod::teaching::practice::{Consequence, MasteryByRule, PracticeRound};
//!
//! let mut round = PracticeRound::new(7, "raft", &MasteryByRule::default()).unwrap();
//! let case = round.case();
//! assert!(case.answers().count() >= 3);
//! let right = round.question().correct_index();
//! assert!(matches!(case.consequence_of_answer(right), Consequence::AnswerIsCorrect));
//! round.record_answer(true);
//! ```

mod case;
mod consequence;
mod given_state;
mod harmful_cases;
mod mastery;
mod night_shift;
pub(crate) mod placement;
mod pool;
mod question;
mod questions;
mod random_events;
mod random_runs;
mod random_walk;
mod rng;
mod round;
mod sabotage;
mod scenarios;
mod view;
mod wrong_answer;

pub use case::PracticeCase;
pub use consequence::{Consequence, ExampleRun};
#[cfg(feature = "screen")]
pub(crate) use given_state::GivenState;
pub use harmful_cases::{WrongAnswerOutcome, other_case_with_harm};
pub use mastery::{Mastery, MasteryByRule};
pub use night_shift::{MESSAGES_PER_SHIFT, NightShift};
pub use pool::CasePool;
pub use question::{AskedCase, Question};
#[cfg(feature = "terminal")]
pub(crate) use questions::ALL_PROTOCOLS;
pub use questions::cluster::ClusterQuestion;
pub use questions::{PracticeRule, all_rules, one_node_rule, one_node_rules};
pub(crate) use random_walk::{ObservedStep, walk, walk_session};
#[cfg(feature = "screen")]
pub(crate) use round::RoundKind;
pub use round::{LessonCases, PracticeRound, QUESTIONS_PER_ROUND};
#[cfg(feature = "screen")]
pub(crate) use sabotage::{SABOTAGE_CASES, Sabotage};

#[cfg(test)]
mod tests;
