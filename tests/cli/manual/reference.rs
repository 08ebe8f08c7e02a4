//! Generates the manual's reference tables from the tables that the program itself uses.
//!
//! A table stands between `<!-- generated: NAME -->` and `<!-- end -->`. `UPDATE_GOLDENFILES=1` rewrites it.

use super::pages;
use crate::commands::Place;
use serde_json::Value;
use synod::catalog::PROTOCOLS;
use synod::i18n::{Language, MessageCatalog};
use synod::model::Profile;
use synod::sim::script::FORMS;
use synod::tui::state::keys::help_lines;

const START: &str = "<!-- generated: ";
const END: &str = "<!-- end -->";

fn english() -> &'static MessageCatalog {
    Language::En.catalog()
}

fn text(key: String) -> String {
    assert!(english().has(&key) || english().get(&key) != key, "{key}");
    let mut chars = english().get(&key).chars();
    chars.next().into_iter().flat_map(char::to_uppercase).chain(chars).collect()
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

fn subcommands() -> String {
    let help = Place::new().synod(&["--help"]).good();
    let lines =
        help.lines().skip_while(|line| *line != "Commands:").skip(1).take_while(|line| !line.is_empty());
    let rows = lines.map(|line| line.trim().split_once(' ').unwrap());
    table(
        ["Command", "Purpose"],
        rows.map(|(name, about)| [code(&format!("synod {name}")), about.trim().into()]),
    )
}

/// The facts about the cluster, or about a node. Those that only some protocols have are marked.
fn facts(of: &str) -> String {
    let all: Vec<Value> = serde_json::from_str(&Place::new().synod(&["facts", "--json"]).good()).unwrap();
    let mut rows: Vec<(&Value, Vec<&str>)> = Vec::new();
    for fact in all.iter().filter(|fact| fact["of"] == of) {
        let protocol = fact["protocol"].as_str().unwrap();
        match rows.iter_mut().find(|(known, _)| known["name"] == fact["name"]) {
            Some((_, protocols)) => protocols.push(protocol),
            None => rows.push((fact, vec![protocol])),
        }
    }
    let row = |(fact, protocols): (&Value, Vec<&str>)| {
        let protocols = if protocols.len() == PROTOCOLS.len() { "all".into() } else { protocols.join(", ") };
        [code(fact["name"].as_str().unwrap()), fact["meaning"].as_str().unwrap().into(), protocols]
    };
    table(["Fact", "Value", "Protocols"], rows.into_iter().map(row))
}

fn protocol(profile: &'static Profile) -> String {
    let options = profile.choices.iter().map(|option| {
        [
            code(option.name),
            option.valid_values(),
            option.usual.into(),
            text(format!("option.{}", option.name)),
        ]
    });
    let guarantees =
        profile.guarantees.iter().map(|it| [code(it.id), text(format!("guarantee.{}.name", it.id))]);
    let bugs = profile.bugs().map(|bug| [code(bug.name), text(format!("bug.{}.about", bug.name))]);
    let tables = [
        table(["Option", "Values", "Default", "Meaning"], options),
        table(["Guarantee", "Name"], guarantees),
        table(["Injected bug", "Effect"], bugs),
    ];
    format!("\n### `{}`\n{}", profile.name, tables.concat())
}

fn generate(name: &str) -> String {
    match name {
        "subcommands" => subcommands(),
        "lab keys" => {
            table(["Key", "Action"], help_lines().map(|line| [code(line.label), text(line.description)]))
        }
        "script commands" => table(
            ["Command", "Effect"],
            FORMS.iter().map(|(verb, form)| [code(form), text(format!("line.{verb}"))]),
        ),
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
    assert!(count >= 6, "{count}");
}
