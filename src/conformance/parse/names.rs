//! Finds the meaning of names in a trace, in any spelling, and collects those that are not understood.

use super::gaps::{self, FieldGap};
use super::line::{self, JsonText, Row, TraceEntry, TraceMessage, TraceState};
pub use super::parts::FileLine;
use super::parts::{PARTS, STEP};
use super::spellings;
use crate::conformance::{Fields, Recorded};
use crate::i18n::Language;
use crate::model::{Diagnostic, Timer};
use crate::protocol::raft::{ELECTION, HEARTBEAT, PROFILE, Role};
use std::collections::BTreeMap;
use std::fmt;

/// The remark about lines that are not in order of time.
pub const ORDER: &str = "error.record-order";
/// The remark about steps for which only the states are recorded.
pub(crate) const STATE_ONLY: &str = "error.record-bare";
const KINDS: [&str; 6] = ["deliver", "timeout", "client_request", "read", "crash", "restart"];
/// The note that says which indexes were renumbered.
pub(crate) const RENUMBERED: &str = "error.record-renumbered";
/// The remarks that do not prevent a verdict.
const HARMLESS: [&str; 7] = [
    "error.record-nobody",
    "error.record-dead",
    "error.record-value",
    "error.record-address",
    "error.record-term",
    STATE_ONLY,
    ORDER,
];
/// Messages that Figure 2 does not have, but that are accepted beside its own.
const MORE_TYPES: [&str; 3] = ["pre_vote", "pre_vote_response", "timeout_now"];

const STATE: usize = 7;
const ENTRY: usize = 8;

/// The type of a message. Names as in Go and Java are accepted, too: `RequestVoteArgs`.
fn kind_of(name: &str) -> Option<usize> {
    let is_spelled = |part: &usize| {
        let (known, suffixes): (&str, &[&str]) = match PARTS[*part].0.strip_suffix("_response") {
            Some(request) => (request, &["response", "reply", "result", "results"]),
            None => (PARTS[*part].0, &["", "args", "request"]),
        };
        suffixes.iter().any(|suffix| line::letters(known).chain(suffix.bytes()).eq(line::letters(name)))
    };
    let named = |name: &str| (0..STEP).find(|part| PARTS[*part].0 == name);
    named(name).or_else(|| (0..STEP).find(is_spelled)).or_else(|| named(spellings::message_type(name)?))
}

pub(crate) fn message(name: &str) -> Option<&'static str> {
    kind_of(name).map(|part| PARTS[part].0)
}

pub(crate) fn is_extension(name: &str) -> bool {
    MORE_TYPES.iter().any(|known| line::is_same(known, name))
}

/// A problem found while parsing a trace.
#[derive(Debug)]
pub struct Remark {
    /// Where the problem first occurs.
    pub place: FileLine,
    /// The description of the problem.
    pub trouble: Diagnostic,
    /// Whether the problem prevented steps from being checked.
    pub hides: bool,
}

impl fmt::Display for Remark {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "line {}: {}", self.place.1.max(1), Language::En.catalog().format(&self.trouble.what))
    }
}

impl std::error::Error for Remark {}

/// The names in a trace so far.
#[derive(Debug, Default)]
pub(crate) struct SeenNames {
    pub(crate) place: FileLine,
    /// The fields that occurred in each object.
    seen: [u32; PARTS.len()],
    /// Unknown fields, each with its object and the place where it first occurred.
    fields: BTreeMap<(usize, String), FileLine>,
    /// Other warnings by catalog key and argument, each with its first location and its count.
    words: BTreeMap<(&'static str, String), (FileLine, u64)>,
    /// Invalid lines by their error, with the first place and their number.
    refused: Vec<(Diagnostic, FileLine, u64)>,
    /// Messages without a field that no earlier message of their type has had either.
    gaps: Vec<FieldGap>,
    /// The first state of a leader.
    pub(crate) first_leader: Option<FileLine>,
}

/// The maximum number of distinct errors to list.
const MAX_DISTINCT_ERRORS: usize = 20;

impl SeenNames {
    pub(crate) fn add_row(&mut self, row: &Row<'_>, kind: &str, servers: &[String]) {
        self.note(STEP, row.seen, row.invalid, &row.unknown);
        if !kind.is_empty() && !is_known(kind) {
            self.warn("error.record-kind", kind);
        }
        if let Some(name) = row.timer.0.as_deref().filter(|name| timer(name).is_none()) {
            self.warn("error.record-timer", name);
        }
        for raw in row.message.iter().chain(row.sent.iter().flatten()) {
            let kind = raw.kind.text();
            let is_server = |name: &JsonText<'_>| servers.iter().any(|known| known == name.text());
            let is_between = || is_server(raw.sender()) && is_server(&raw.to);
            match kind_of(kind) {
                Some(part) => {
                    let unknown = gaps::REQUIRED[part] & (!(raw.seen | self.seen[part]) | raw.invalid);
                    if unknown != 0 {
                        self.gaps.push(FieldGap::new(self.place, part, unknown, raw.invalid));
                    }
                    self.note(part, raw.seen, raw.invalid, &raw.unknown);
                }
                // Requests and replies of clients are not checked.
                None if !is_between() || is_extension(kind) => {}
                None => self.warn("error.record-type", kind),
            }
            self.entries(raw.entries.as_deref().unwrap_or_default());
        }
        row.states.iter().flatten().for_each(|(_, raw_state)| self.state(raw_state));
    }

    pub(crate) fn state(&mut self, raw_state: &TraceState<'_>) {
        self.note(STATE, raw_state.seen, raw_state.invalid, &raw_state.unknown);
    }

    pub(crate) fn entries(&mut self, items: &[TraceEntry<'_>]) {
        items.iter().for_each(|item| self.note(ENTRY, item.seen, item.invalid, &item.unknown));
    }

    fn note(&mut self, part: usize, seen: u32, invalid: u32, unknown: &[JsonText<'_>]) {
        self.seen[part] |= seen;
        for name in unknown {
            self.fields.entry((part, name.text().into())).or_insert(self.place);
        }
        if invalid != 0 {
            let (about, names, _) = PARTS[part];
            for (place, name) in names.iter().enumerate().filter(|(place, _)| invalid & 1 << place != 0) {
                self.seen[part] |= 1 << place;
                self.warn("error.record-value", &format!("{about}.{name}"));
            }
        }
    }

    pub(crate) fn warn(&mut self, key: &'static str, word: &str) {
        self.words.entry((key, word.into())).or_insert((self.place, 0)).1 += 1;
    }

    /// Skips an invalid line.
    pub(crate) fn refuse(&mut self, place: FileLine, error: Diagnostic) {
        let known = self.refused.iter().position(|(known, ..)| known.what == error.what);
        match known {
            Some(known) => self.refused[known].2 += 1,
            None if self.refused.len() < MAX_DISTINCT_ERRORS => self.refused.push((error, place, 1)),
            None => {}
        }
    }

    pub(crate) fn first_error(&self) -> Option<(FileLine, Diagnostic)> {
        self.refused.first().map(|(error, place, _)| (*place, error.clone()))
    }

    /// The messages whose omitted fields cannot be taken for zero, because no message of their type has them.
    pub(crate) fn gaps(&self) -> impl Iterator<Item = FieldGap> {
        self.gaps.iter().filter_map(|gap| gap.without(&self.seen))
    }

    /// The fields that no state contains.
    pub(crate) fn never_recorded(&self) -> Fields {
        Fields::omitted(self.seen[STATE])
    }

    /// Whether `next_index` and `match_index` are recorded.
    pub(crate) fn has_peer_indexes(&self) -> bool {
        let known = ["next_index", "match_index"];
        known.iter().any(|name| line::is_seen(TraceState::NAMES, self.seen[STATE], name))
    }

    /// Remarks about unknown names and missing data. It is an error if an unknown field could be a missing required
    /// one: otherwise the Raft would be blamed for it.
    pub(crate) fn remarks(&self, steps: &[Recorded]) -> Result<Vec<Remark>, Remark> {
        for ((part, name), place) in &self.fields {
            let (about, names, needed) = PARTS[*part];
            let is_missing = |name: &&str| !line::is_seen(names, self.seen[*part], name);
            let missing: Vec<&str> = needed.iter().copied().filter(is_missing).collect();
            if !missing.is_empty() {
                let error = Diagnostic::unknown("error.record-field", name, missing);
                let error = error.with("part", String::from(about));
                return Err(Remark { place: *place, trouble: error, hides: true });
            }
        }
        let refused = self.refused.iter().flat_map(|(error, place, count)| {
            // A process that is killed while writing leaves a partial line.
            let hides = &*error.what.key != "error.record-cut";
            let more = Diagnostic::plain("error.record-passed").with("count", *count);
            let both = [error.clone(), more].map(|error| Remark { place: *place, trouble: error, hides });
            both.into_iter().take(if hides || *count > 1 { 2 } else { 1 })
        });
        let words = self.words.iter().map(|((key, word), (place, count))| {
            let right = match *key {
                "error.record-kind" => KINDS.join(", "),
                "error.record-timer" => [ELECTION.name, HEARTBEAT.name].join(", "),
                _ => PARTS[..STEP].iter().map(|part| part.0).collect::<Vec<_>>().join(", "),
            };
            let error = Diagnostic::word(key, word).with("count", *count).with("right", right);
            Remark { place: *place, trouble: error, hides: !HARMLESS.contains(key) }
        });
        let mut all: Vec<Remark> = refused.chain(words).collect();
        all.extend(self.omissions(steps).into_iter().map(|(place, error)| Remark {
            place,
            trouble: error,
            hides: false,
        }));
        Ok(all)
    }

    /// Data that is not recorded, and so was not checked.
    fn omissions(&self, steps: &[Recorded]) -> Vec<(FileLine, Diagnostic)> {
        let mut all = Vec::new();
        let mut remark = |place: Option<FileLine>, error: Diagnostic| {
            all.extend(place.map(|place| (place, error)));
        };
        let first = steps.iter().map(|step| step.place).find(|(_, line)| *line > 0);
        let mut names: Vec<&str> = self.fields.keys().map(|(_, name)| name.as_str()).collect();
        names.sort_unstable();
        names.dedup();
        let unknown = self.fields.values().min().copied();
        remark(unknown, Diagnostic::plain("error.record-names").with("names", names.join(", ")));
        let missing: Vec<&str> = self.never_recorded().names().collect();
        let has_states = first.filter(|_| self.seen[STATE] != 0 && !missing.is_empty());
        remark(has_states, Diagnostic::plain("error.record-lacks").with("names", missing.join(", ")));
        remark(
            self.first_leader.filter(|_| !self.has_peer_indexes()),
            Diagnostic::plain("error.record-known"),
        );
        let gap = self.gaps().find(FieldGap::is_omitted).filter(|_| self.refused.is_empty());
        if let Some(gap) = gap {
            remark(Some(gap.place), gap.describe("error.record-zero"));
        }
        let is_silent = steps.iter().all(|step| step.sent.is_empty());
        remark(first.filter(|_| is_silent), Diagnostic::plain("error.record-unsent"));
        all
    }
}

/// The role for a word: `StateLeader` is a leader. A node in the pre-vote phase is a follower.
pub(crate) fn role(word: &str) -> Result<Role, Diagnostic> {
    let known = [Role::Follower, Role::Candidate, Role::Leader];
    if let Some(role) = known.into_iter().find(|role| word.eq_ignore_ascii_case(role.name())) {
        return Ok(role);
    }
    let name = word.to_lowercase();
    let role = known.into_iter().find(|role| name.ends_with(role.name()));
    let role = role.map(|role| if is_precandidate(word) { Role::Follower } else { role });
    role.ok_or_else(|| Diagnostic::unknown("error.record-role", word, known.map(Role::name)))
}

/// Whether a role is that of a node in the pre-vote phase, such as `StatePreCandidate`.
pub(crate) fn is_precandidate(role: &str) -> bool {
    role.as_bytes().windows(3).any(|letters| letters.eq_ignore_ascii_case(b"pre"))
}

/// The timer for a word: `electionTimeout` is the election timer.
pub(crate) fn timer(name: &str) -> Option<&'static Timer> {
    PROFILE.timers.iter().copied().find(|timer| name.to_lowercase().contains(timer.name))
}

fn is_known(kind: &str) -> bool {
    // Other events in synod's own traces: network faults, and events after which only the state is checked.
    let is_fault =
        || matches!(kind, "drop" | "duplicate" | "partition" | "heal" | "note" | "pause" | "resume" | "slow");
    let is_order =
        || matches!(kind, "again" | "transfer" | "force" | "compact" | "restore" | "wipe" | "timeouts");
    KINDS.contains(&kind) || is_fault() || is_order()
}

impl Row<'_> {
    /// The kind of event. An unknown kind with a message to its own node is a delivery.
    pub(crate) fn kind(&self) -> &str {
        let kind = self.kind.text();
        if is_known(kind) {
            return kind;
        }
        let is_own = |raw: &TraceMessage<'_>| self.node.0.is_none() || self.node == raw.to;
        if self.message.as_ref().is_some_and(is_own) {
            return "deliver";
        }
        KINDS.iter().find(|known| line::is_same(known, kind)).copied().unwrap_or(kind)
    }
}
