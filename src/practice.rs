//! Practice: the learner plays one server, answers what it does when a message arrives, and sees the consequences.
//!
//! A [`Round`] asks several [`Case`]s. A case is a moment of a random run from [`scene`], just before something arrives
//! at a server. Its [`PracticeQuestion`](table::PracticeQuestion) comes from a [`table`] of traps for each rule and of
//! answers with their conditions, of which exactly one holds. [`Case::answer`] applies the learner's answer with a
//! breakage of the protocol and searches for harm: a [`Consequence`]. If the answer is harmless, [`elsewhere()`] finds a
//! case in which the same mistake does harm. In a [`NightShift`], one cluster continues with all answers, right or
//! wrong. In [`sabotage`], the learner looks for the answer that does harm.
//!
//! What the learner has [mastered](Known) is plain data, which is saved.
//!
//! ```
//! use synod::practice::{Consequence, Known, Round};
//!
//! let mut round = Round::new(7, "raft", &Known::default()).unwrap();
//! let case = round.case();
//! assert!(case.answers().count() >= 3);
//! let right = case.right();
//! assert!(matches!(round.answer(right), Consequence::Right));
//! ```

mod case;
mod consequence;
mod dice;
mod elsewhere;
mod known;
mod moments;
mod night;
mod picture;
mod pool;
mod round;
mod sabotage;
mod scene;
mod table;
mod view;
mod walk;

pub use case::PracticeCase as Case;
pub(crate) use consequence::harm;
pub use consequence::{Consequence, Tale};
pub use elsewhere::{Aftermath, elsewhere};
pub use known::{Known, Sure};
pub use night::{MORNING, NightShift};
pub use pool::Pool;
pub use round::{AskedCase, CASES, PracticeRound as Round};
pub(crate) use sabotage::{PLOTS, Sabotage};
pub use table::{PracticeRule as Rule, rule, rules};
pub(crate) use walk::{Happening, walk, walk_again};

#[cfg(test)]
#[path = "../tests/practice/cases.rs"]
mod tests;
