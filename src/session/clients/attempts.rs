//! The rows of the clients' table: one for each attempt of a request.
//!
//! A row sets what the client knows beside what is true. The two differ when a reply is lost, for example: the client
//! has no reply, but its write is committed. Such a truth is called the *fate* of the write.
//!
//! An attempt is [`RequestStatus::Pending`] while the client waits, [`RequestStatus::Unknown`] if no reply will come,
//! [`RequestStatus::Refused`] if the node has rejected it, and [`RequestStatus::Acknowledged`] once there is a reply.

use crate::i18n::MessageCatalog;
use crate::model::overview::Tone;
use crate::model::{Attempt, Facts, NodeId, Request, RequestStatus, UiText, labels};
use crate::search::exact::NO_OP;
use crate::search::exact::fate::{WriteFate, WriteFates};
use crate::session::Session;
use crate::util::text::clip;
use std::cmp::Reverse;

/// The maximum number of characters of a command in a row.
const MAX_COMMAND_CHARS: usize = 64;

/// One attempt of one request.
#[derive(Clone, Debug)]
pub(crate) struct AttemptRow {
    /// The number of the request, from 1. A retry has the same number.
    pub number: u64,
    pub request: Request,
    pub attempt: Attempt,
    /// Whether the client has sent the request again since.
    pub is_retried: bool,
    /// What has become of the write, if the client's reply does not say it.
    pub fate: Option<WriteFate>,
    /// Whether the protocol says "chosen" where others say "committed".
    chooses_values: bool,
}

impl Session {
    /// The fates of the writes at the current moment, whose facts are `facts`.
    pub(crate) fn fates<'a>(&'a self, facts: &'a Facts) -> WriteFates<'a> {
        // A state that was entered by hand may be one that no run produces.
        let is_reachable = self.setup.given_state.is_empty()
            || self.exact_outlook().is_ok_and(|exact| !exact.has_unsafe_commit());
        WriteFates::new(self.cluster(), facts, is_reachable)
    }
}

/// The newest `count` attempts, oldest first.
pub(crate) fn latest_attempts(facts: &Facts, fates: &WriteFates<'_>, count: usize) -> Vec<AttemptRow> {
    let clients = &facts.clients;

    // An old request can have a recent attempt, so all retried requests are candidates too.
    let mut numbers: Vec<u64> = clients.newest_first().take(count).map(|(number, _)| number).collect();
    numbers.extend(&clients.retried);
    numbers.sort_unstable();
    numbers.dedup();

    let mut rows = Vec::new();
    for number in numbers {
        if let Some(request) = clients.get(number) {
            add_attempts(&mut rows, number, request, fates);
        }
    }

    rows.sort_by_key(|row| Reverse(row.attempt.sent_at));
    rows.truncate(count);
    rows.reverse();

    // Fates take time to work out, so that is done only for the rows that remain.
    for row in &mut rows {
        let with_all_attempts = clients.get(row.number - 1);
        row.fate = with_all_attempts.and_then(|request| fates.of(request, &row.attempt, row.is_retried));
    }
    rows
}

/// Adds a row for each attempt of a request, without its fate. `number` counts from 0.
fn add_attempts(rows: &mut Vec<AttemptRow>, number: u64, request: &Request, fates: &WriteFates<'_>) {
    let attempts = request.earlier_attempts.iter().cloned().chain([request.last_attempt()]);
    for (position, attempt) in attempts.enumerate() {
        rows.push(AttemptRow {
            number: number + 1,
            request: Request { earlier_attempts: Vec::new(), ..request.clone() },
            attempt,
            is_retried: position < request.earlier_attempts.len(),
            fate: None,
            chooses_values: fates.says_chosen_for_committed(),
        });
    }
}

impl AttemptRow {
    pub fn node(&self) -> NodeId {
        self.attempt.node
    }

    pub fn is_read(&self) -> bool {
        self.request.is_read()
    }

    /// The request as it would be if this attempt were its last.
    pub(super) fn as_request(&self) -> Request {
        Request { status: self.attempt.status.clone(), ..self.request.clone() }
    }

    /// The command or the read, as a table shows it.
    pub fn request_label(&self, catalog: &MessageCatalog) -> String {
        let command = &self.request.command;
        let label = if self.is_read() {
            catalog.fill("fate.read", &[("key", command.into())])
        } else if labels::describe_configuration(command.as_str()).is_some() {
            catalog.fill("clients.subject", &[("command", command.into())])
        } else {
            labels::short_command(command.as_str(), catalog.names())
        };
        clip(&label, MAX_COMMAND_CHARS).into_owned()
    }

    /// What the client knows.
    pub fn client_knowledge(&self, catalog: &MessageCatalog) -> String {
        catalog.format(&self.client_knowledge_text(catalog))
    }

    /// The same before it is translated.
    pub fn client_knowledge_text(&self, catalog: &MessageCatalog) -> UiText {
        match &self.attempt.status {
            // A proposer whose value has lost still replies, with the value that won.
            RequestStatus::Pending if self.fate == Some(WriteFate::NeverCommits) && !self.chooses_values => {
                UiText::plain("fate.no-reply")
            }
            RequestStatus::Pending => UiText::plain("fate.waiting"),
            RequestStatus::Unknown => UiText::plain("fate.no-reply"),
            RequestStatus::Refused(_) => match super::rejection_summary(&self.as_request()) {
                Some(summary) if catalog.has(&summary.key) => summary,
                _ => UiText::plain("clients.refused"),
            },
            RequestStatus::Acknowledged(reply) if self.is_read() => {
                let value_read = reply.result.value.clone();
                let key = if self.request.is_stale_read { "clients.got-stale" } else { "clients.got" };
                UiText::plain(key).with("value", value_read)
            }
            RequestStatus::Acknowledged(reply) if self.got_other_value() => {
                let chosen_value = reply.result.command.clone();
                UiText::plain("fate.got-other").with("value", chosen_value)
            }
            RequestStatus::Acknowledged(_) => UiText::plain("fate.confirmed"),
        }
    }

    /// Whether the client of a Paxos proposer was told that another value is chosen.
    fn got_other_value(&self) -> bool {
        matches!(self.attempt.status, RequestStatus::Acknowledged(_))
            && self.as_request().other_chosen_value().is_some()
    }

    /// What is true, if the client does not know it. Nothing is said about a request that is waiting and may still
    /// succeed.
    pub fn actual_outcome(&self, catalog: &MessageCatalog) -> Option<String> {
        self.actual_outcome_text().map(|text| catalog.format(&text))
    }

    pub(crate) fn actual_outcome_text(&self) -> Option<UiText> {
        Some(match self.fate.as_ref()? {
            WriteFate::MayCommit if matches!(self.attempt.status, RequestStatus::Pending) => return None,
            WriteFate::MayCommit if self.chooses_values => UiText::plain("fate.may-be-chosen"),
            WriteFate::MayCommit => UiText::plain("fate.may-commit"),
            WriteFate::Committed if self.chooses_values => UiText::plain("fate.chosen"),
            WriteFate::Committed => UiText::plain("fate.committed"),
            WriteFate::NeverCommits if self.chooses_values => UiText::plain("fate.never-chosen"),
            WriteFate::NeverCommits => UiText::plain("fate.never-commits"),
            WriteFate::NotAccepted => UiText::plain("fate.not-accepted"),
            WriteFate::HeldByPrimary(node) => UiText::plain("fate.held-by").with("node", *node),
            WriteFate::ConfirmedButLost => UiText::plain("fate.lost"),
            WriteFate::ConfirmedButMissingAt(node) => UiText::plain("fate.missing-at").with("node", *node),
            WriteFate::OtherValueChosen(value) => {
                let value = value.clone().unwrap_or_else(|| NO_OP.into());
                UiText::plain("fate.contradicted").with("value", value)
            }
        })
    }

    /// Whether the row is good news, bad news, or an open question for the client.
    pub fn tone(&self) -> Tone {
        match (&self.attempt.status, &self.fate) {
            (_, Some(WriteFate::NeverCommits)) | (RequestStatus::Refused(_), _) => Tone::Bad,
            // A confirmed write has a fate only if the confirmation was wrong.
            (RequestStatus::Acknowledged(_), Some(_)) => Tone::Bad,
            (RequestStatus::Acknowledged(_), None) if self.request.is_stale_read => Tone::Bad,
            (RequestStatus::Acknowledged(_), None) if self.got_other_value() => Tone::Pending,
            (RequestStatus::Acknowledged(_), None) => Tone::Good,
            (RequestStatus::Unknown, _) => Tone::Pending,
            (RequestStatus::Pending, _) => Tone::Neutral,
        }
    }
}
