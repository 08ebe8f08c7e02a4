//! Whether the pages of a lesson lead through its exam question.
//!
//! They do by default, as an exported lesson needs. For a learner the question is optional, and the last page offers it.

use super::{Page, Runner};
use crate::teaching::lesson::exam::Exam;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum ExamPlace {
    /// The question follows the last task.
    OnPath,
    /// The last page offers the question.
    Offered,
    /// The learner has taken that offer. Going back from the question returns to it.
    Opened,
}

impl Runner {
    /// Makes the last task lead straight to [`Page::End`], which then offers the exam question.
    pub fn leave_out_exam(&mut self) {
        self.exam_place = ExamPlace::Offered;
        if self.page == Page::Exam {
            self.page = Page::End;
        }
    }

    pub(crate) fn offers_exam(&self) -> bool {
        self.page == Page::End && self.exam_place == ExamPlace::Offered && self.lesson.exam.is_some()
    }

    /// Turns to the exam question, if the page offers it.
    pub fn open_exam(&mut self) {
        if self.offers_exam() {
            self.exam_place = ExamPlace::Opened;
            self.page = Page::Exam;
        }
    }

    /// The lesson's exam question, unless it is left out.
    pub(super) fn asked_exam(&self) -> Option<&Exam> {
        self.lesson.exam.as_ref().filter(|_| self.exam_place != ExamPlace::Offered)
    }
}
