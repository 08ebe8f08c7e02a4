//! How a catalog reads on a touch screen, which has buttons in place of keys and no command line.
//!
//! An entry with the suffix `-touch` replaces the one without it. In all entries, backticks remain only around keys,
//! which the screen replaces with its buttons. Arguments are filled in later, so what a user has typed stays as it is.

use super::MessageCatalog;
use super::wording::Entry;
use crate::util::text_layout::split_at_keys;
use std::collections::BTreeMap;

/// The keys whose names are not a single letter or arrow, and the arguments that hold a key.
const LONG_KEYS: [&str; 8] =
    ["space", "enter", "esc", "tab", "↑↓", "{{ number }}", "{{ digits }}", "{{ key }}"];

/// Rewords the entries of a section.
pub(super) fn reworded(
    section: impl IntoIterator<Item = (String, Entry)>,
    catalog: &MessageCatalog,
) -> impl Iterator<Item = (String, Entry)> {
    let (variants, mut entries): (BTreeMap<_, _>, BTreeMap<_, _>) =
        section.into_iter().partition(|(name, _)| name.ends_with("-touch"));
    for (name, variant) in variants {
        let name = name.trim_end_matches("-touch");
        entries.remove(&format!("{name}-short"));
        entries.insert(name.into(), variant);
    }

    for Entry { text, parts } in entries.values_mut() {
        for text in parts.values_mut().chain([text]).filter(|text| text.contains('`')) {
            *text = with_quotes(text, catalog);
        }
    }
    entries.into_iter()
}

/// Puts quotation marks in place of the backticks around code. A command such as `:save` says where to type it.
fn with_quotes(text: &str, catalog: &MessageCatalog) -> String {
    let mut quoted = String::new();
    for (part, has_backticks) in split_at_keys(text) {
        quoted += &match part.strip_prefix(':') {
            _ if !has_backticks => part.into(),
            _ if is_key(part) => format!("`{part}`"),
            Some(command) => format!("“{command}”{}", catalog.get("phone.where-to-type")),
            None => format!("“{part}”"),
        };
    }

    // Full-width punctuation has its own spacing.
    if catalog.full_stop().is_ascii() {
        return quoted;
    }
    quoted.replace(" “", "“").replace("” ", "”").replace("） ", "）")
}

fn is_key(name: &str) -> bool {
    let is_letter_or_arrow = |ch: char| ch.is_ascii_alphabetic() || "←→↑↓".contains(ch);
    name.parse().is_ok_and(is_letter_or_arrow) || LONG_KEYS.contains(&name)
}
