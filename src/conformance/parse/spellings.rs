//! Other names that programs commonly give to the fields and messages of the paper.
//!
//! Case and separators never matter, so `prevLogIndex` is `prev_log_index`. If that is not enough, a name is reduced to
//! its [`stem`] and looked up in the tables of this file.

/// Abbreviations and variants of words, each with the form that it has in a stem.
const WORDS: [(&str, &str); 13] = [
    ("idx", "index"),
    ("indexes", "index"),
    ("indices", "index"),
    ("previous", "prev"),
    ("prelog", "prevlog"),
    ("included", "include"),
    ("committed", "commit"),
    ("commited", "commit"),
    ("entries", "entry"),
    ("entrys", "entry"),
    ("granted", "grant"),
    ("voted", "vote"),
    ("votes", "vote"),
];

/// The stems of synonyms, each with the field that it stands for. A synonym may be listed twice, for the fields of
/// different kinds of objects.
const FIELDS: [(&str, &str); 25] = [
    ("leadercommitindex", "leader_commit"),
    ("commitindex", "leader_commit"),
    ("previndex", "prev_log_index"),
    ("prevterm", "prev_log_term"),
    ("logentry", "entries"),
    ("log", "entries"),
    ("logs", "entries"),
    ("logentry", "log"),
    ("logs", "log"),
    ("lastindex", "last_log_index"),
    ("lastterm", "last_log_term"),
    ("snapshotindex", "last_included_index"),
    ("snapshotterm", "last_included_term"),
    ("lastsnapshotindex", "last_included_index"),
    ("lastsnapshotterm", "last_included_term"),
    ("grant", "vote_granted"),
    ("isvotegrant", "vote_granted"),
    ("issuccess", "success"),
    ("succeeded", "success"),
    ("currentterm", "term"),
    ("leaderterm", "term"),
    ("candidateterm", "term"),
    ("logterm", "term"),
    ("logindex", "index"),
    ("cmd", "command"),
];

/// One of the paper's remote procedure calls.
struct Call {
    /// Its names as [`stem`] writes them, beginning with the full one.
    names: &'static [&'static str],
    request_type: &'static str,
    reply_type: &'static str,
}

const CALLS: [Call; 3] = [
    Call {
        names: &["requestvote", "vote"],
        request_type: "request_vote",
        reply_type: "request_vote_response",
    },
    Call {
        names: &["appendentry", "appendlog", "append"],
        request_type: "append_entries",
        reply_type: "append_entries_response",
    },
    Call {
        names: &["installsnapshot", "snapshot"],
        request_type: "install_snapshot",
        reply_type: "install_snapshot_response",
    },
];
const REQUEST_SUFFIXES: &[&str] = &["args", "arg", "arguments", "request", "req"];
const REPLY_SUFFIXES: &[&str] = &["reply", "response", "resp", "result", "results"];

impl Call {
    /// Whether a stem is a name of this call followed by one of the suffixes.
    fn matches(&self, stem: &str, suffixes: &[&str]) -> bool {
        self.names.iter().filter_map(|name| stem.strip_prefix(name)).any(|suffix| suffixes.contains(&suffix))
    }
}

/// Whether two names are equal, ignoring case and separators.
pub(crate) fn is_same_name(left: &str, right: &str) -> bool {
    left == right || lowercase_alphanumerics(left).eq(lowercase_alphanumerics(right))
}

/// The letters and digits of a name, in lowercase.
pub(crate) fn lowercase_alphanumerics(name: &str) -> impl Iterator<Item = u8> {
    name.bytes().filter(u8::is_ascii_alphanumeric).map(|letter| letter.to_ascii_lowercase())
}

/// A name without case, separators and variants of words: `previousLogIdx` becomes `prevlogindex`.
fn stem(name: &str) -> String {
    let mut stem: String = lowercase_alphanumerics(name).map(char::from).collect();
    for (variant, standard) in WORDS {
        if stem.contains(variant) {
            stem = stem.replace(variant, standard);
        }
    }
    stem
}

/// The field among `known` that a name stands for.
pub(super) fn field(name: &str, known: &[&'static str]) -> Option<&'static str> {
    let name = stem(name);
    for (synonym, field) in FIELDS {
        if synonym == name && known.contains(&field) {
            return Some(field);
        }
    }

    // Computing a stem is slow, so the first two letters are compared before that.
    let start = name.as_bytes().get(..2);
    known.iter().copied().find(|field| field.as_bytes().get(..2) == start && stem(field) == name)
}

/// The type of message that a name such as `AppendEntryArgs` stands for.
pub(super) fn message_type(name: &str) -> Option<&'static str> {
    let name = stem(name);
    for call in &CALLS {
        let is_full_name = name == call.names[0];
        if is_full_name || call.matches(&name, REQUEST_SUFFIXES) {
            return Some(call.request_type);
        }
        if call.matches(&name, REPLY_SUFFIXES) {
            return Some(call.reply_type);
        }
    }
    None
}
