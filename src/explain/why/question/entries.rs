//! The question whether a Raft entry can still commit, after its client was left without a reply.
//!
//! The [`ExactOutlook`] answers it from the logs, without a search. It does not apply to a run with a bug or a lost disk,
//! and then the question is not offered.

use super::{AnswerPart, Question, QuestionCollector};
use crate::model::{NodeSet, Request, RequestStatus, UiText};
use crate::search::exact::logs::{EntryStatus, EntryVerdict};
use crate::search::exact::{ExactOutlook, ItemVerdict};

/// How many of the newest requests are searched for one without a reply.
const MAX_REQUESTS: usize = 8;

impl QuestionCollector<'_> {
    /// Whether the newest write that will get no reply can still commit, unless it is safe or no log has it.
    pub(super) fn about_orphaned_entry(&self) -> Option<Question> {
        let mut requests = self.facts.clients.newest_first().take(MAX_REQUESTS).map(|(_, request)| request);
        let request = requests.find(|request| is_orphaned_write(request))?;
        let holders = self.holders_of(request);
        if holders.is_empty() {
            return None;
        }

        let entry = self.verdict_on(request)?;
        let mut sentences = match entry.status {
            EntryStatus::Safe => return None,
            EntryStatus::Doomed => vec![UiText::plain("why.entry-doomed").with("names", holders)],
            EntryStatus::AtRisk => vec![UiText::plain("why.entry-at-risk").with("names", holders)],
        };
        if entry.status == EntryStatus::AtRisk {
            sentences.extend(threat(&entry));
        }

        let with_entry = |text: UiText| text.with("index", entry.index).with("term", entry.term);
        Some(Question {
            text: with_entry(UiText::plain("question.entry-chance").with("command", &request.command)),
            answer_parts: sentences.into_iter().map(|text| AnswerPart::Sentence(with_entry(text))).collect(),
        })
    }

    /// The nodes whose logs have the entry of a request.
    fn holders_of(&self, request: &Request) -> NodeSet {
        let holders = self.facts.nodes.iter().filter(|node| {
            node.log().is_some_and(|log| request.matches_entry(log.entry(request.ticket.index)))
        });
        holders.map(|node| node.id).collect()
    }

    fn verdict_on(&self, request: &Request) -> Option<EntryVerdict> {
        let outlook = ExactOutlook::of(self.past.cluster()).ok()?;
        outlook.verdicts.into_iter().find_map(|finding| match finding {
            ItemVerdict::Entry(entry)
                if (entry.index, entry.term) == (request.ticket.index, request.ticket.epoch) =>
            {
                Some(entry)
            }
            _ => None,
        })
    }
}

/// Whether a request is a write that was sent once, and whose client will get no reply.
fn is_orphaned_write(request: &Request) -> bool {
    matches!(request.status, RequestStatus::Unknown)
        && !request.is_read()
        && request.earlier_attempts.is_empty()
}

/// The node that can overwrite an entry, unless other things would have to happen first.
fn threat(entry: &EntryVerdict) -> Option<UiText> {
    let (node, voters) = entry.overwritten_by().filter(|_| entry.log_changes_to_lose().is_empty())?;
    let key = if entry.is_missing_on_leader() { "why.entry-leader-lacks" } else { "why.entry-rival-wins" };
    Some(UiText::plain(key).with("node", node).with("voters", voters))
}
