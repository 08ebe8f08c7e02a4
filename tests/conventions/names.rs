//! Code that serves several protocols looks up fields, rules and bugs by name. A mistyped name would find nothing, and
//! nobody would notice, so every such name must exist in some protocol.

use crate::source::{library_sources, without_tests};
use std::collections::BTreeSet;
use synod::catalog::PROTOCOLS;
use synod::model::Profile;

/// A kind of name, and how the code writes one.
struct Kind {
    names: fn(&'static Profile) -> Vec<&'static str>,
    /// The code before a name or a list of names, without spaces.
    after: &'static [&'static str],
    /// The expressions that hold such a name, and may be compared with a literal.
    held_by: &'static [&'static str],
}

const KINDS: &[Kind] = &[
    Kind { names: field_names, after: &[".field(", "has_node_fact(profile,"], held_by: &["field.name"] },
    Kind {
        names: |profile| profile.message_fields.iter().map(|field| field.name).collect(),
        after: &[
            "message.field(",
            "message_field(",
            "message_number(",
            "message_flag(",
            "message_ballot(",
            "number(message,",
            "carries(message,",
            "carries(*message,",
            "carries(promise,",
            "carries(**promise,",
            "field(&fields,",
        ],
        held_by: &[],
    },
    Kind {
        names: |profile| profile.fields.iter().map(|field| field.why_name).collect(),
        after: &["shows_field(", "FIELDS_OF_ROLES:&[&str]=&"],
        held_by: &["field.why_name"],
    },
    Kind {
        names: |profile| profile.rules.iter().map(|rule| rule.name).collect(),
        after: &["VALUE_PICKING_RULES:&[&str]=&"],
        held_by: &["rule.name"],
    },
    Kind {
        names: |profile| profile.rules.iter().map(|rule| rule.row).collect(),
        after: &["has_bug_in_row(given,"],
        held_by: &["rule.row"],
    },
    Kind {
        names: |profile| profile.bugs().map(|bug| bug.name).collect(),
        after: &["CORRECTED_BUGS:&[&str]=&", "bug_names:&"],
        held_by: &["bug.name"],
    },
    Kind {
        names: |profile| profile.guarantees.iter().map(|guarantee| guarantee.id).collect(),
        after: &[],
        held_by: &["violation.guarantee", "guarantee.id"],
    },
    Kind {
        names: |profile| synod::teaching::practice::all_rules(profile.name).map(|rule| rule.name).collect(),
        after: &["LadderQuestion::new(", ".practices(", "COURSE_RULES:&[&str]=&"],
        held_by: &[],
    },
];

/// The fields of a protocol's nodes and messages, and those that every node has.
fn field_names(profile: &'static Profile) -> Vec<&'static str> {
    let of_nodes = profile.fact_fields().map(|field| field.name);
    let of_messages = profile.message_fields.iter().map(|field| field.name);
    of_nodes.chain(of_messages).chain(["id", "up", "timers"]).collect()
}

/// The code of a file without spaces, so that its formatting makes no difference.
fn compact(text: &str) -> String {
    let is_code = |line: &&str| !line.trim_start().starts_with("//") && !line.contains("debug_struct");
    without_tests(text).lines().filter(is_code).flat_map(str::split_whitespace).collect()
}

/// The string, or the strings of the list, with which some code begins.
fn leading_strings(code: &str) -> Vec<&str> {
    if code.starts_with("[\"") {
        let list = code.split(']').next().unwrap();
        return list.split('"').skip(1).step_by(2).collect();
    }
    Vec::from_iter(code.strip_prefix('"').and_then(|rest| rest.split('"').next()))
}

impl Kind {
    fn names_in<'a>(&self, code: &'a str) -> Vec<&'a str> {
        let mut prefixes: Vec<String> = self.after.iter().map(ToString::to_string).collect();
        let mut names = Vec::new();
        for holder in self.held_by {
            prefixes.extend([format!("{holder}=="), format!("{holder}!=")]);
            for (end, _) in code.match_indices("].contains(&") {
                let call = code[end..].split(')').next().unwrap();
                if call.ends_with(holder) {
                    names.extend(leading_strings(&code[code[..end].rfind('[').unwrap()..]));
                }
            }
        }
        for prefix in &prefixes {
            names.extend(code.split(prefix).skip(1).flat_map(leading_strings));
        }
        names
    }
}

fn unknown_names(code: &str) -> BTreeSet<&str> {
    let mut unknown = BTreeSet::new();
    for kind in KINDS {
        let known: Vec<&str> = PROTOCOLS.iter().flat_map(|entry| (kind.names)(entry.profile)).collect();
        unknown.extend(kind.names_in(code).into_iter().filter(|name| !known.contains(name)));
    }
    unknown
}

#[test]
fn every_name_in_a_string_exists() {
    let code: String = library_sources().values().map(|text| compact(text)).collect();
    let unknown = unknown_names(&code);
    assert!(unknown.is_empty(), "no protocol has these names: {unknown:?}");

    for prefix in KINDS.iter().flat_map(|kind| kind.after) {
        assert!(code.contains(prefix), "`{prefix}` has been renamed, so its names are no longer checked");
    }
}

#[test]
fn mistyped_names_are_found() {
    let code = compact(
        r#"node.field("promised") == node.field("promisd") || reason.rule.name != "one_vote"
            || ["next", "macth"].contains(&field.why_name) || message.field("voted_for").is_some()"#,
    );
    assert_eq!(unknown_names(&code), ["macth", "one_vote", "promisd", "voted_for"].into());
}
