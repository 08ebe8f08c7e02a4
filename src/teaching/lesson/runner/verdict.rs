//! The *verdict* says whether the learner's answer to a question was right.
//!
//! On a screen, it appears with the conclusion below the question's last beat, which plays the outcome. Printed and
//! exported lessons have both on [`Page::Answer`].

use super::{Page, Runner};
use crate::teaching::lesson::format::TaskKind;

impl Runner {
    /// The index of the beat whose page has the verdict, if that has no page of its own.
    pub(super) fn verdict_beat(&self) -> Option<usize> {
        let task = self.task();
        if self.is_in_tui && task.kind == TaskKind::Predict { task.beats.len().checked_sub(1) } else { None }
    }

    /// Whether the page is a beat that ends with the verdict.
    pub(crate) fn ends_with_answer_verdict(&self) -> bool {
        self.verdict_beat().is_some_and(|beat| self.page == Page::Animation { beat })
    }
}
