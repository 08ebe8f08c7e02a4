//! What a node does by a rule fits the narrowest column of results, so that the trail need not cut it off.
//!
//! This measures the shortest form that the column can make: without the subject, and with a count in place of a list of
//! nodes. Numbers have one digit, and commands are those that the lab suggests. A user's longer text is cut.

use std::collections::BTreeSet;
use synod::catalog::PROTOCOLS;
use synod::i18n::{Language, MessageCatalog};
use synod::util::text_layout::width;

const NARROWEST_COLUMN: usize = 28;
/// The parts of a wording that are never a result in the lab.
const OTHER_PARTS: [&str; 6] = ["about", "brief", "figure", "refused", "span", "summary"];

fn short_key(key: &str) -> String {
    key.strip_suffix(".outcome").map_or(format!("{key}-short"), |name| format!("{name}.short"))
}

fn arguments(entry: &str) -> BTreeSet<&str> {
    entry.split("{{").skip(1).filter_map(|placeholder| placeholder.split_whitespace().next()).collect()
}

/// Whether several nodes can share a clause although they cannot share its shorter form: that has further values, or
/// another wording has the same clause with another shorter form.
fn is_shared_in_full(key: &str, entry: &str, clauses: &[(String, &str)], english: &MessageCatalog) -> bool {
    let shorter_form = |key: &str| {
        let general = key.rsplit_once('.').map(|(name, _)| format!("{name}.general"));
        let found = general.into_iter().chain([short_key(key)]).find(|form| english.has(form));
        found.map(|form| english.get(&form).to_string())
    };
    let Some(shorter) = shorter_form(key).filter(|_| entry.contains("| and }}")) else { return false };

    let mut twins = clauses.iter().filter(|(_, text)| *text == entry);
    twins.any(|(twin, _)| shorter_form(twin).as_ref() != Some(&shorter))
        || !arguments(&shorter).is_subset(&arguments(entry))
}

/// The keys of the clauses that have no shorter form, for one node or for several.
fn shortest_clauses(protocol: &str) -> Vec<String> {
    let english = Language::En.with_detail(false).catalog();
    let section = format!("rule.{protocol}.");
    let mut clauses: Vec<(String, &str)> =
        english.all().filter(|(key, _)| key.starts_with(&section)).collect();
    clauses
        .retain(|(key, entry)| !entry.ends_with('.') && !OTHER_PARTS.iter().any(|part| key.ends_with(part)));

    let shortest = clauses.iter().filter(|(key, entry)| {
        let is_needed = !english.has(&short_key(key)) || is_shared_in_full(key, entry, &clauses, english);
        is_needed && !english.has(&format!("{key}-narrow"))
    });
    shortest.map(|(key, _)| key.clone()).collect()
}

fn typical_value(placeholder: &str, protocol: &str, catalog: &MessageCatalog) -> String {
    match placeholder.split('|').map(str::trim).collect::<Vec<_>>()[..] {
        [_, _, plural] => plural.into(),
        [_, "and" | "and fixed" | "whose" | "object"] => {
            catalog.fill("trail.counted-nodes", &[("count", 7_u64.into())])
        }
        [name, "is"] => {
            catalog.fill("phrase.has-value", &[("text", typical_value(name, protocol, catalog).into())])
        }
        ["value" | "command" | "wish", ..] => if protocol == "paxos" { "X" } else { "x=1" }.into(),
        ["ballot" | "promised" | "reported", ..] => "2.n2".into(),
        ["range"] => "1–2".into(),
        ["node" | "from" | "heir" | "leader" | "primary", ..] => "n1".into(),
        _ => "1".into(),
    }
}

fn shortest_text(key: &str, protocol: &str, catalog: &MessageCatalog) -> String {
    let entry = catalog.get(key);
    // An ellipsis stands for several nodes. A narrow form keeps its subject.
    let subjects = [("{{ node }} ", ""), ("{{ node | and }} ", "… "), ("{{ from | and }} ", "… ")];
    let predicate =
        subjects.iter().find_map(|(subject, mark)| Some(format!("{mark}{}", entry.strip_prefix(subject)?)));
    let predicate = predicate.filter(|_| !key.ends_with("-narrow")).unwrap_or(entry.into());

    let pieces = predicate.split("{{").map(|piece| match piece.split_once("}}") {
        Some((placeholder, rest)) => typical_value(placeholder, protocol, catalog) + rest,
        None => piece.into(),
    });
    pieces.collect()
}

#[test]
fn every_result_of_a_rule_has_a_form_that_fits() {
    let mut too_wide = Vec::new();
    for protocol in PROTOCOLS.iter().map(|entry| entry.profile.name) {
        let keys = shortest_clauses(protocol);
        assert!(!keys.is_empty(), "{protocol} has no wordings");
        for catalog in Language::all().map(|language| language.with_detail(false).catalog()) {
            let texts = keys.iter().map(|key| (key.clone(), shortest_text(key, protocol, catalog)));
            too_wide.extend(texts.filter(|(_, text)| width(text) > NARROWEST_COLUMN));
        }
    }
    assert!(too_wide.is_empty(), "give these a short form: {too_wide:#?}");
}
