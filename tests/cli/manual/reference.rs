//! Generates the manual's reference tables from the tables that the program itself uses.
//!
//! A table stands between `<!-- generated: NAME -->` and `<!-- end -->`. `UPDATE_GOLDENFILES=1` rewrites it.

use super::pages;
use crate::commands::Place;
use serde_json::Value;
use synod::catalog::PROTOCOLS;
use synod::i18n::{Language, MessageCatalog};
use synod::model::Profile;
use synod::tui::lab::keys::help_lines;

const START: &str = "<!-- generated: ";
const END: &str = "<!-- end -->";

fn english() -> &'static MessageCatalog {
    Language::En.catalog()
}

fn text(key: String) -> String {
    assert!(english().has(&key) || english().get(&key) != key, "{key}");
    capitalized(english().get(&key))
}

fn capitalized(text: &str) -> String {
    let mut chars = text.chars();
    chars.next().into_iter().flat_map(char::to_uppercase).chain(chars).collect()
}

/// The name that the help uses for a protocol.
fn shown(protocol: &str) -> &str {
    match protocol {
        "passive" => "primary-backup",
        "active" => "active-replication",
        name => name,
    }
}

fn code(text: &str) -> String {
    format!("`{text}`")
}

/// A Markdown table, or nothing if there are no rows.
fn table<const N: usize>(headings: [&str; N], rows: impl IntoIterator<Item = [String; N]>) -> String {
    let line =
        |cells: [String; N]| format!("| {} |\n", cells.map(|cell| cell.replace('|', "\\|")).join(" | "));
    let body: String = rows.into_iter().map(line).collect();
    if body.is_empty() {
        return body;
    }
    format!("\n{}|{}\n{body}", line(headings.map(String::from)), "---|".repeat(N))
}

/// The script commands as `help` prints them: the syntax, and under it the purpose with the aliases.
fn script_commands() -> String {
    let help = Place::new().fed(&["play", "raft"], "help\n").good();
    let lines: Vec<&str> = help.lines().collect();
    table(["Command", "Effect"], lines.chunks(2).map(|pair| [code(pair[0]), capitalized(pair[1].trim())]))
}

/// The name of a node's field as `synod facts` prints it: the screen's word, and then its alias.
fn field_heading(name: &str, listing: &str) -> String {
    let with_alias = listing.lines().find_map(|line| line.trim().split_once(&format!(" ({name}) ")));
    match with_alias {
        Some((shown, _)) if !shown.contains(' ') => format!("`{shown}` (`{name}`)"),
        _ => code(name),
    }
}

/// The facts about the cluster, or about a node. Those that only some protocols have are marked.
fn facts(of: &str) -> String {
    let all: Vec<Value> = serde_json::from_str(&Place::new().synod(&["facts", "--json"]).good()).unwrap();
    let listing = Place::new().synod(&["facts"]).good();
    let mut rows: Vec<(&Value, Vec<&str>)> = Vec::new();
    for fact in all.iter().filter(|fact| fact["of"] == of) {
        let protocol = shown(fact["protocol"].as_str().unwrap());
        match rows.iter_mut().find(|(known, _)| known["name"] == fact["name"]) {
            Some((_, protocols)) => protocols.push(protocol),
            None => rows.push((fact, vec![protocol])),
        }
    }
    let row = |(fact, protocols): (&Value, Vec<&str>)| {
        let protocols = if protocols.len() == PROTOCOLS.len() { "all".into() } else { protocols.join(", ") };
        [
            field_heading(fact["name"].as_str().unwrap(), &listing),
            fact["meaning"].as_str().unwrap().into(),
            protocols,
        ]
    };
    table(["Fact", "Value", "Protocols"], rows.into_iter().map(row))
}

fn protocol(profile: &'static Profile) -> String {
    let options = profile.options.iter().map(|option| {
        [
            code(option.name),
            option.valid_values().join(", "),
            option.default_value.into(),
            text(format!("option.{}", option.name)),
        ]
    });
    let bugs = profile.bugs().map(|bug| [code(bug.name), text(format!("bug.{}.title", bug.name))]);
    let guarantees = profile.guarantees.iter().map(|guarantee| {
        let shared = format!("guarantee.{}.statement", guarantee.id);
        let own = format!("{shared}-{}", profile.name);
        [code(guarantee.id), text(if english().has(&own) { own } else { shared })]
    });
    let tables = [
        table(["Guarantee", "Statement"], guarantees),
        table(["Option", "Values", "Default", "Meaning"], options),
        table(["Injected bug", "Effect"], bugs),
    ];
    format!("\n### `{}`\n{}", shown(profile.name), tables.concat())
}

fn generate(name: &str) -> String {
    match name {
        "lab keys" => table(
            ["Key", "Action"],
            help_lines().map(|line| [code(line.key_label), text(line.description_key)]),
        ),
        "script commands" => script_commands(),
        "permitted deviations" => {
            let items = synod::conformance::permitted_deviations().iter().map(|key| text(key.to_string()));
            items.map(|item| format!("\n- {item}")).chain(["\n".into()]).collect()
        }
        "cluster facts" => facts("cluster"),
        "node facts" => facts("node"),
        "protocols" => PROTOCOLS.iter().map(|entry| protocol(entry.profile)).collect(),
        other => panic!("there is no table named `{other}`"),
    }
}

#[test]
fn generated_tables_are_current() {
    let mut count = 0;
    for (path, page) in pages() {
        let mut parts = page.split(START);
        let mut current = String::from(parts.next().unwrap());
        for part in parts {
            let (name, rest) = (part.split_once(" -->").unwrap().0, part.split_once(END).unwrap().1);
            current += &format!("{START}{name} -->\n{}\n{END}{rest}", generate(name));
            count += 1;
        }
        if std::env::var_os("UPDATE_GOLDENFILES").is_some() {
            std::fs::write(path, current).unwrap();
        } else {
            assert!(
                current == page,
                "{} is out of date; run this test with UPDATE_GOLDENFILES=1",
                path.display()
            );
        }
    }
    assert!(count >= 5, "{count}");
}
