//! Keeps the explanation of a learner's move to what the page has introduced.
//!
//! The lab's sentences assume the whole protocol. One that names a field or a ballot may have a variant
//! `-without-NAME` in the catalog, for pages that do not show it. An exercise that hides its injected bug does not
//! mention it either.

use super::Runner;
use crate::diagram::board::filter::PicturePart;
use crate::explain::step::{Explanation, Sentence};
use crate::i18n::Language;
use crate::model::UiText;
use crate::teaching::lesson::Lesson;

impl Lesson {
    /// Switches a text to the variant that does without the fields which the task with this index does not show.
    pub(crate) fn leave_out_hidden_fields(&self, task: usize, text: &mut UiText) {
        let shown = &self.visibility(task).fields;
        for hidden in self.setup.profile().fields.iter().filter(|field| !shown.contains(field)) {
            leave_out(hidden.why_name, text);
        }
    }
}

impl Runner {
    /// Rewords an explanation for the current page. `None` if it cannot be said in the page's terms.
    pub(super) fn in_known_terms(&self, mut explanation: Explanation) -> Option<Explanation> {
        // A mission is played in the lab, which names every bug.
        if self.hides(PicturePart::Bug, self.task_index) && !self.lesson.is_mission(self.task_index) {
            explanation
                .sentences
                .iter_mut()
                .chain(&mut explanation.short_main_sentence)
                .for_each(Sentence::remove_bug_remark);
        }

        if self.lesson.visibility(self.task_index).hides_ballots() {
            return self.without_ballots(&explanation);
        }

        for sentence in explanation.sentences.iter_mut().chain(&mut explanation.short_main_sentence) {
            self.lesson.leave_out_hidden_fields(self.task_index, &mut sentence.text);
        }
        Some(explanation)
    }

    /// Only the outcome, because the causes in Paxos are about ballots.
    fn without_ballots(&self, explanation: &Explanation) -> Option<Explanation> {
        let mut outcome = explanation.sentences.get(explanation.main_sentence_index)?.clone();
        leave_out("ballot", &mut outcome.text);

        // A ballot such as `1.n4` may also be part of a message's label.
        let text = outcome.clause(self.language.catalog());
        let has_ballot = self.lesson.setup.config.node_ids().any(|node| text.contains(&format!(".{node}")));
        if has_ballot {
            return None;
        }
        Some(Explanation { sentences: vec![outcome], ..Explanation::default() })
    }
}

/// Switches to the variant of a text that does without this name, if there is one. All catalogs have the same keys.
fn leave_out(name: &str, text: &mut UiText) {
    let variant = format!("{}-without-{name}", text.key);
    if Language::En.catalog().has(&variant) {
        text.key = variant.into();
    }
}
