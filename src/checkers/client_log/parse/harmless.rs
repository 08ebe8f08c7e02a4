//! Decides whether a column or a field that is not read is known to be harmless.
//!
//! The lists here may only name what cannot hold a key, a status or a value. A name that they lack costs the user one
//! option, but never a wrong verdict. So `level` and `note` are missing, which may hold a status.

use super::layout::letters;
use std::collections::BTreeSet;

/// Names that are harmless alone, or with one of their endings. All are in lower case, and have only letters.
struct Family {
    stems: &'static str,
    endings: &'static str,
}

const UNITS: &str = "s ms us ns sec seconds millis micros nanos iso utc";

const FAMILIES: [Family; 5] = [
    Family {
        stems: "server node replica member host pod leader 服务器 节点",
        endings: "id name ip addr address port",
    },
    Family {
        stems: "term raftterm currentterm logindex raftindex commitindex appliedindex 任期",
        endings: "",
    },
    Family {
        stems: "port retries retrycount numretries attempts attemptcount numattempts tries redirects redirectcount \
                wrongleadercount notleadercount 重试次数",
        endings: "",
    },
    Family { stems: "trace span", endings: "id" },
    Family {
        stems: "time timestamp ts datetime walltime logtime servertime starttime endtime responsetime duration \
                latency elapsed took rtt 时间 时间戳 耗时 延迟",
        endings: UNITS,
    },
];

/// These number the rows if no value repeats.
const ROW_IDS: &str = "id uuid index idx rowid unnamed";
/// These identify a request if no client repeats a value, as it would in a retry.
const REQUEST_IDS: &str = "requestid reqid rid opid operationid callid commandid msgid messageid correlationid \
                           idempotencykey seq seqno seqnum sequence";

/// These number the attempts of a request, each of which may have a row.
const ATTEMPTS: &str = "attempt attemptno attemptnum attemptnumber try";

pub(super) fn numbers_attempts(heading: &str) -> bool {
    is_listed(&plain_name(heading), ATTEMPTS)
}

/// Whether a name is harmless, whatever stands under it.
pub(super) fn has_harmless_name(heading: &str) -> bool {
    let name = plain_name(heading);
    FAMILIES.iter().any(|family| {
        let mut endings = family.stems.split_whitespace().filter_map(|stem| name.strip_prefix(stem));
        endings.any(|ending| ending.is_empty() || is_listed(ending, family.endings))
    })
}

/// The letters of a heading, without the JSON object that it is in. A table names a column without a heading `#1`.
fn plain_name(heading: &str) -> String {
    let name = letters(heading.rsplit('.').next().unwrap_or(heading));
    if name.is_empty() && heading.starts_with('#') { "unnamed".into() } else { name }
}

fn is_listed(name: &str, list: &str) -> bool {
    list.split_whitespace().any(|known| known == name)
}

/// Among which rows the values of a column must differ for it to be an ID.
#[derive(Clone, Copy)]
enum Scope {
    File,
    Client,
}

/// What has been seen under one name.
pub(super) struct Contents<'a> {
    has_harmless_name: bool,
    /// The value in the first row whose outcome is known.
    first: Option<&'a str>,
    /// Whether another such row has another value.
    varies: bool,
    /// `None` if the name is not that of an ID, or once a value has repeated or is missing.
    id_scope: Option<Scope>,
    /// The values so far, each with its client if that is their scope.
    ids: BTreeSet<(Option<&'a str>, &'a str)>,
}

impl<'a> Contents<'a> {
    pub(super) fn new(heading: &str) -> Contents<'a> {
        let name = plain_name(heading);
        let id_scope = if is_listed(&name, ROW_IDS) {
            Some(Scope::File)
        } else {
            is_listed(&name, REQUEST_IDS).then_some(Scope::Client)
        };
        let has_harmless_name = has_harmless_name(heading);
        Contents { has_harmless_name, first: None, varies: false, id_scope, ids: BTreeSet::new() }
    }

    /// Notes the value in a row whose outcome is known. It is empty if there is none.
    pub(super) fn add(&mut self, client: &'a str, value: &'a str) {
        self.varies |= *self.first.get_or_insert(value) != value;
        if value.is_empty() {
            self.id_scope = None;
        }
        self.add_id(client, value);
    }

    /// Notes the value in any other row. Its operation may have done anything, so only a repeated ID tells more.
    pub(super) fn add_unknown(&mut self, client: &'a str, value: &'a str) {
        if !value.is_empty() {
            self.add_id(client, value);
        }
    }

    fn add_id(&mut self, client: &'a str, value: &'a str) {
        let owner = match self.id_scope {
            Some(Scope::File) => None,
            Some(Scope::Client) => Some(client),
            None => return,
        };
        if !self.ids.insert((owner, value)) {
            self.id_scope = None;
        }
    }

    pub(super) fn is_harmless(&self) -> bool {
        self.has_harmless_name || !self.varies || self.id_scope.is_some()
    }
}
