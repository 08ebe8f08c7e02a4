//! What holds in every lesson, however it is played.

use crate::common::seeds::Kind;

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Rule {
    /// In an exercise, `→` delivers one broadcast or the replies to one, and then selects what that caused.
    Broadcast,
    /// A key that the footer or the help offers works, and does what its label says.
    Key,
    /// A computed hint works now, and such hints lead to a win with credit.
    ComputedHint,
    /// A first hint says to go back exactly if the exercise is lost. After a move, a later one is shown only in a lost
    /// exercise, and says that it is written for the start. A missed goal has no written hint.
    WrittenHint,
    /// The selected message is on the screen, `↓` reaches every other, and a blocked one is the default only if all are.
    Selection,
    /// The goals of an exercise, or the current goal of a mission, are on the screen.
    Goals,
    /// A question is on the screen together with its answers, its code and the labels of the page before.
    Question,
    /// A lesson says that it continues from its own solution exactly if a node then looks different.
    Continuation,
    /// The task can be won from before the move that is blamed for its loss, with the moves that it offers, and from no
    /// later state of the learner's run.
    Blame,
    /// The marks of promises, the labels and the notes agree with the run; see `true_labels.rs`.
    Labels,
}

impl Rule {
    pub fn kind(self) -> Kind {
        match self {
            Rule::Selection | Rule::Goals | Rule::Question => Kind::Untidy,
            _ => Kind::False,
        }
    }
}
