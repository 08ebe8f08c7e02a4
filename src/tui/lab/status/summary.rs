//! The facts that the status line states about the cluster, and which of them it can do without.

use crate::explain::why::given::hedge_for_given_state;
use crate::model::UiText;
use crate::model::overview::{MinorFact, SummaryFact};
use crate::tui::lab::Lab;

/// The largest number of facts that can be left out.
pub(crate) const MAX_OMITTED_FACTS: usize = MinorFact::COUNT;

impl Lab {
    /// The main facts of the cluster, without the first `omitted` of the minor ones.
    pub(crate) fn summary(&self, omitted: usize) -> Vec<UiText> {
        let mut facts = Vec::new();
        if self.run.journal.is_behind() {
            facts.push(UiText::plain("kept.not-saved"));
        }

        // The main fact is who leads, which a comparison says in its titles.
        let is_news = |fact: &&SummaryFact| !self.names_leaders_in_titles() || fact.minor.is_some();
        let is_kept = |fact: &&SummaryFact| fact.minor.is_none_or(|minor| minor as usize >= omitted);
        let summary = self.run.cache().overview.summary.iter().filter(is_news).filter(is_kept);
        facts.extend(
            summary.map(|fact| hedge_for_given_state(fact.text.clone(), self.run.session().history())),
        );
        facts
    }
}
