//! The facts about a cluster that a status line states.

use crate::model::UiText;

/// One fact of a status line, such as the term or the leader.
#[derive(Clone, Debug, PartialEq)]
pub struct SummaryFact {
    /// The fact in a few words.
    pub text: UiText,
    /// Set if a narrow line may leave it out, because the cards show it too.
    pub minor: Option<MinorFact>,
}

/// The facts that a narrow status line leaves out, in this order.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum MinorFact {
    /// No node knows the chosen value yet.
    NoneDecided,
    /// The highest term.
    Term,
    /// The highest view.
    View,
    /// The leader's ballot.
    Ballot,
    /// Which node is the coordinator, while it is up.
    Coordinator,
}

impl MinorFact {
    /// The number of variants.
    pub const COUNT: usize = MinorFact::Coordinator as usize + 1;
}

impl SummaryFact {
    /// A fact that is always stated.
    pub fn main(text: impl Into<UiText>) -> SummaryFact {
        SummaryFact { text: text.into(), minor: None }
    }

    /// A fact that may be left out.
    pub fn minor(kind: MinorFact, text: impl Into<UiText>) -> SummaryFact {
        SummaryFact { text: text.into(), minor: Some(kind) }
    }
}
