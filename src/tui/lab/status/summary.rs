//! The facts that the status line states about the cluster, and which of them it can do without.

use crate::model::UiText;
use crate::tui::lab::Lab;
use crate::why::given::qualify;

/// The facts that a narrow status line leaves out, in this order. The cards show them too.
const MINOR_FACTS: [&str; 5] =
    ["status.none-decided", "status.term", "status.view", "table.ballot", "status.coordinator"];

/// The largest number of facts that can be left out.
pub(crate) const MAX_OMITTED: usize = MINOR_FACTS.len();

impl Lab {
    /// The main facts of the cluster, without the first `omitted` of the minor ones.
    pub(crate) fn summary(&self, omitted: usize) -> Vec<UiText> {
        let mut facts = Vec::new();
        if self.commands.journal.is_behind() {
            facts.push(UiText::plain("kept.not-saved"));
        } else if self.has_unrecorded_steps() {
            facts.push(UiText::plain("kept.unrecorded"));
        }

        // The main fact is who leads, which a comparison says in its titles.
        let is_news = |fact: &&UiText| !self.names_leaders_in_titles() || !is_kept(fact, MAX_OMITTED);
        let summary = self.cache.overview.summary.iter().filter(is_news);
        facts.extend(summary.map(|fact| qualify(fact.clone(), self.session.history())));

        facts.retain(|fact| is_kept(fact, omitted));
        facts
    }
}

/// Whether a fact remains when the first `omitted` of the minor ones are left out.
fn is_kept(fact: &UiText, omitted: usize) -> bool {
    !MINOR_FACTS[..omitted].contains(&fact.key.as_ref())
}
