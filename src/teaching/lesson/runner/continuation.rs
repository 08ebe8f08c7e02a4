//! After an exercise or a mission, the lesson continues from its own solution. The learner must not take that for their
//! run.

use super::Runner;
use crate::diagram::Diagram;
use crate::diagram::board::filter::PicturePart;
use crate::diagram::contents::Card;
use crate::model::UiText;
use crate::teaching::lesson::format::TaskKind;

impl Runner {
    /// Says so on the first page that shows the nodes again, if any of them looks different from the learner's.
    pub(crate) fn notice_that_nodes_differ(&self) -> Option<UiText> {
        if self.page != self.pages()[0] || !self.draws_nodes() {
            return None;
        }
        let shows_nodes = |task: &usize| {
            self.lesson.tasks[*task].kind == TaskKind::Exercise || !self.hides(PicturePart::Cluster, *task)
        };
        let exercise = (0..self.task_index).rfind(shows_nodes)?;
        let turn = self.progress[exercise].turn.as_ref()?;

        let solution = self.playthrough.played_tasks[exercise].end_state();
        let continues =
            self.playthrough.run.history().is_ancestor(solution.moment, self.played_state().moment);
        if !continues || !self.concludes_with_own_run(exercise) {
            return None;
        }

        let show = self.lesson.visibility(self.task_index);
        let learners = Diagram::of(&turn.facts(), show).cards;
        let authors = Diagram::of(&solution.facts, show).cards;
        let differs = learners.iter().zip(&authors).any(|(one, other)| !look_alike(one, other));
        differs.then(|| UiText::plain("exercise.continues"))
    }
}

/// Whether two cards have the same role, values and log. A node that is down has that in place of its role.
fn look_alike(one: &Card, other: &Card) -> bool {
    one.role_key() == other.role_key() && one.lines == other.lines && one.table_row == other.table_row
}
