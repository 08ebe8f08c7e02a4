//! Keeps the explanation of a learner's move to what the page has introduced.
//!
//! The lab's sentences assume the whole protocol. One that names a field or a ballot may have a variant
//! `-without-NAME` in the catalog, for pages that do not show it. An exercise that hides its injected bug does not
//! mention it either.

use super::Runner;
use crate::diagram::board::focus::Part;
use crate::explain::step::{Explanation, Sentence};

impl Runner {
    /// Rewords an explanation for the current page. `None` if it cannot be said in the page's terms.
    pub(super) fn in_known_terms(&self, mut explanation: Explanation) -> Option<Explanation> {
        // A mission is played in the lab, which names every bug.
        if self.hides(Part::Bug, self.task_index) && !self.lesson.is_mission(self.task_index) {
            explanation.sentences.iter_mut().chain(&mut explanation.gist).for_each(Sentence::omit_bug);
        }

        let show = self.lesson.show(self.task_index);
        if show.hides_ballots() {
            return self.without_ballots(&explanation);
        }

        let fields = self.lesson.setup.profile().fields.iter();
        for hidden in fields.filter(|field| !show.fields.contains(field)) {
            for sentence in explanation.sentences.iter_mut().chain(&mut explanation.gist) {
                self.leave_out(hidden.why_name, sentence);
            }
        }
        Some(explanation)
    }

    /// Only the outcome, because the causes in Paxos are about ballots.
    fn without_ballots(&self, explanation: &Explanation) -> Option<Explanation> {
        let mut outcome = explanation.sentences.get(explanation.outcome)?.clone();
        self.leave_out("ballot", &mut outcome);

        // A ballot such as `1.n4` may also be part of a message's label.
        let text = outcome.clause(self.language.catalog());
        let has_ballot = self.lesson.setup.config.node_ids().any(|node| text.contains(&format!(".{node}")));
        if has_ballot {
            return None;
        }
        Some(Explanation { sentences: vec![outcome], ..Explanation::default() })
    }

    /// Switches to the variant of a sentence that does without this name, if there is one.
    fn leave_out(&self, name: &str, sentence: &mut Sentence) {
        let variant = format!("{}-without-{name}", sentence.text.key);
        if self.language.catalog().has(&variant) {
            sentence.text.key = variant.into();
        }
    }
}
