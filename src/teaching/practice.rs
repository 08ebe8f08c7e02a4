//! Practice: the learner plays one node, decides how it handles a message, and sees the consequences.
//!
//! A [`Round`] asks several [`Case`]s. A case is a state of a random run (`random_runs`), just before an event at a
//! node. Its question comes from the tables in `questions`, which list the traps for each rule and the answers with
//! their conditions, exactly one of which holds. [`Case::answer`] applies the learner's answer by injecting a bug, and
//! searches for a [`Consequence`]. If the answer is harmless, [`elsewhere()`] finds a case in which the same mistake
//! does harm. In a [`NightShift`], one cluster keeps running with every answer, right or wrong. In `sabotage`, the
//! learner looks for the answer that does harm.
//!
//! A [`Question`] is either a case or a [`ClusterQuestion`], which is about all nodes or a history of clients.
//!
//! What the learner has [mastered](MasteryByRule) is plain data, which is saved.
//!
//! ```
//! use synod::teaching::practice::{Consequence, MasteryByRule, Round};
//!
//! let mut round = Round::new(7, "raft", &MasteryByRule::default()).unwrap();
//! let case = round.case();
//! assert!(case.answers().count() >= 3);
//! let right = round.question().correct_index();
//! assert!(matches!(case.answer(right), Consequence::Right));
//! round.record_answer(true);
//! ```

mod case;
mod consequence;
mod givens;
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

pub use case::PracticeCase as Case;
pub use consequence::{Consequence, ExampleRun};
#[cfg(feature = "screen")]
pub(crate) use givens::Givens;
pub use harmful_cases::{Aftermath, elsewhere};
pub use mastery::{Mastery, MasteryByRule};
pub use night_shift::{NightShift, SHIFT_LENGTH};
pub use pool::Pool;
pub use question::Question;
pub use questions::cluster::ClusterQuestion;
pub use questions::{PracticeRule as Rule, all_rules, rule, rules};
pub(crate) use random_walk::{ObservedStep, walk, walk_session};
pub use round::{AskedCase, CASES, PracticeRound as Round};
#[cfg(feature = "screen")]
pub(crate) use sabotage::{SABOTAGE_CASES, Sabotage};

#[cfg(test)]
mod tests;
