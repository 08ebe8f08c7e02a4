//! The help topics, such as `synod help commands`. Most come from the program's own tables.

use super::argument_row;
use super::layout::HelpItem;
use crate::catalog::{self as protocols, PROTOCOLS, shown_name};
use crate::cli::usage;
use crate::i18n::MessageCatalog;
use crate::model::{Datum, Profile};
use crate::session::show::{displayed_view_name, verb_purpose, view_named, view_names};
use crate::sim::history::MAX_MOMENTS;
use crate::sim::parse::canonical_verb;
use crate::sim::script::ALL_FORMS;
use crate::tui::lab::keys::help_lines;

struct Topic {
    name: &'static str,
    contents: fn(&'static MessageCatalog) -> Vec<HelpItem>,
}

static TOPICS: [Topic; 10] = [
    Topic { name: "keys", contents: keys },
    Topic { name: "commands", contents: script_commands },
    Topic { name: "show", contents: views },
    Topic { name: "expressions", contents: |catalog| prose("topic.expressions", catalog) },
    Topic { name: "bugs", contents: bugs },
    Topic { name: "options", contents: options },
    Topic { name: "settings", contents: settings },
    Topic { name: "programs", contents: |catalog| prose("topic.programs", catalog) },
    Topic { name: "traces", contents: traces },
    Topic { name: "histories", contents: |catalog| prose("topic.histories", catalog) },
];

/// Other words for the topics, each with the topic that it stands for.
const ALIASES: [(&str, &str); 7] = [
    ("lines", "commands"),
    ("scripts", "commands"),
    ("views", "show"),
    ("protocols", "options"),
    ("flags", "settings"),
    ("servers", "programs"),
    ("breaks", "bugs"),
];

pub fn names() -> impl Iterator<Item = &'static str> {
    TOPICS.iter().map(|topic| topic.name)
}

/// The name of the topic that a word stands for. The word may be an alias, and may lack the `s` of the plural.
pub fn resolve_topic(word: &str) -> Option<&'static str> {
    if let Some(name) = names().find(|name| is_spelling_of(word, name)) {
        return Some(name);
    }
    let (_, name) = ALIASES.into_iter().find(|(alias, _)| is_spelling_of(word, alias))?;
    Some(name)
}

fn is_spelling_of(word: &str, name: &str) -> bool {
    name == word || name.strip_suffix('s') == Some(word)
}

/// The help on a script command, a topic, a protocol, a bug or a view. If a word names several, the first counts.
pub(super) fn find(word: &str, catalog: &'static MessageCatalog) -> Option<Vec<HelpItem>> {
    // `show` is a script command too, but its topic says more.
    if let Some(verb) = canonical_verb(word)
        && verb != "show"
        && let Some((_, forms)) = ALL_FORMS.iter().copied().find(|(name, _)| *name == verb)
    {
        return Some(script_command(verb, forms, catalog));
    }
    if let Some(name) = resolve_topic(word)
        && let Some(topic) = TOPICS.iter().find(|topic| topic.name == name)
    {
        return Some((topic.contents)(catalog));
    }
    if let Ok(entry) = protocols::protocol(word) {
        return Some(protocol(entry.profile, catalog));
    }
    if let Some(profile) = profiles().find(|profile| profile.bug(word).is_some()) {
        return Some(bug(word, profile, catalog));
    }
    if view_named(word).is_some() {
        return Some(views(catalog));
    }
    None
}

/// The forms of one script command, each on its own line, and its purpose.
fn script_command(verb: &str, forms: &str, catalog: &MessageCatalog) -> Vec<HelpItem> {
    let mut items = vec![HelpItem::text(catalog.get("topic.script-command"))];
    items.extend(forms.split(" · ").map(|form| HelpItem::text(format!("  {form}"))));
    items.push(HelpItem::text(format!("\n{}", verb_purpose(verb, catalog))));
    items
}

/// What one bug does, and the command that shows its consequences.
fn bug(name: &str, profile: &Profile, catalog: &MessageCatalog) -> Vec<HelpItem> {
    let example = format!("\n  synod what-if {} --bug {name}", shown_name(profile.name));
    vec![HelpItem::row(name, catalog.get(&format!("bug.{name}.about"))), HelpItem::Text(example)]
}

/// A topic that is a single text of the catalog.
fn prose(key: &str, catalog: &MessageCatalog) -> Vec<HelpItem> {
    vec![HelpItem::text(catalog.get(key))]
}

fn traces(catalog: &MessageCatalog) -> Vec<HelpItem> {
    vec![HelpItem::text(format!("{}\n\n{}", catalog.get("topic.traces"), catalog.get("topic.judge")))]
}

fn profiles() -> impl Iterator<Item = &'static Profile> {
    PROTOCOLS.iter().map(|entry| entry.profile)
}

/// The rows of each protocol that has any, under its name.
fn by_protocol(
    rows_of: fn(&'static Profile, &MessageCatalog) -> Vec<HelpItem>,
    catalog: &MessageCatalog,
) -> Vec<HelpItem> {
    let mut items = Vec::new();
    for profile in profiles() {
        let rows = rows_of(profile, catalog);
        if !rows.is_empty() {
            items.push(HelpItem::text(format!("\n{}", shown_name(profile.name))));
            items.extend(rows);
        }
    }
    items
}

fn script_commands(catalog: &MessageCatalog) -> Vec<HelpItem> {
    let mut items = vec![HelpItem::text(catalog.get("topic.script-command"))];
    items.extend(ALL_FORMS.iter().map(|(verb, forms)| HelpItem::row(*forms, verb_purpose(verb, catalog))));
    items.push(HelpItem::text(format!("\n{}", catalog.fill("topic.lines", &[("most", MAX_MOMENTS.into())]))));
    items
}

/// The views of `show`, and the questions that `show why-not` takes in each protocol.
fn views(catalog: &MessageCatalog) -> Vec<HelpItem> {
    let mut items = vec![HelpItem::text(catalog.get("topic.show"))];
    for name in view_names() {
        let key = format!("complete.show-{name}");
        items.push(HelpItem::row(format!("show {}", displayed_view_name(name)), catalog.get(&key)));
    }

    items.push(HelpItem::text(format!("\n{}", catalog.get("topic.why-not"))));
    items.extend(by_protocol(question_rows, catalog));
    items
}

/// The form of each `show why-not` question, with its arguments in capitals, and what it asks.
fn question_rows(profile: &'static Profile, catalog: &MessageCatalog) -> Vec<HelpItem> {
    let mut rows = Vec::new();
    for question in profile.why_not {
        let arguments: Vec<&'static str> = question.parameters.iter().map(|blank| blank.name()).collect();
        let form = format!("show why-not {} {}", question.name, arguments.join(" ").to_uppercase());

        // A list of one item makes the sentence singular.
        let placeholder = |name: &str| Datum::List(vec![name.to_uppercase().into()]);
        // Some questions also mention an `other` value, which is not an argument.
        let placeholders: Vec<_> =
            arguments.into_iter().chain(["other"]).map(|name| (name, placeholder(name))).collect();
        let meaning = catalog.fill(&question.text_key(), &placeholders);
        rows.push(HelpItem::row(form, meaning));
    }
    rows
}

fn keys(catalog: &MessageCatalog) -> Vec<HelpItem> {
    let text = format!("{}\n\n{}", catalog.get("topic.keys-story"), catalog.get("topic.keys-lab"));
    let rows = help_lines().map(|line| HelpItem::row(line.key_label, catalog.get(&line.description_key)));
    std::iter::once(HelpItem::Text(text)).chain(rows).collect()
}

fn bugs(catalog: &MessageCatalog) -> Vec<HelpItem> {
    let mut items = vec![HelpItem::text(catalog.get("topic.bugs"))];
    items.extend(by_protocol(bug_rows, catalog));
    items
}

fn bug_rows(profile: &'static Profile, catalog: &MessageCatalog) -> Vec<HelpItem> {
    profile
        .bugs()
        .map(|bug| HelpItem::row(bug.name, catalog.get(&format!("bug.{}.title", bug.name))))
        .collect()
}

fn options(catalog: &MessageCatalog) -> Vec<HelpItem> {
    let protocol_names = Datum::texts(protocols::shown_names());
    let mut items = vec![HelpItem::text(catalog.fill("topic.options", &[("right", protocol_names)]))];
    items.extend(by_protocol(option_rows, catalog));
    items
}

fn option_rows(profile: &'static Profile, catalog: &MessageCatalog) -> Vec<HelpItem> {
    let rows = profile.options.iter().map(|choice| {
        let form = format!("{}={}", choice.name, choice.valid_values().join("|"));
        HelpItem::row(form, catalog.get(&format!("option.{}", choice.name)))
    });
    rows.collect()
}

/// How to open a protocol, and its options and bugs.
fn protocol(profile: &'static Profile, catalog: &MessageCatalog) -> Vec<HelpItem> {
    let title = catalog.get(&format!("protocol.{}", profile.name)).to_string();
    let mut items = vec![HelpItem::text(format!("{title}\n\n  synod lab {}", shown_name(profile.name)))];

    for (flag, rows) in [("--option", option_rows(profile, catalog)), ("--bug", bug_rows(profile, catalog))] {
        if !rows.is_empty() {
            items.push(HelpItem::text(format!("\n{flag}")));
            items.extend(rows);
        }
    }
    items
}

/// The options that every command accepts.
fn settings(catalog: &'static MessageCatalog) -> Vec<HelpItem> {
    let program = usage::command(catalog);
    let options = program.get_arguments().filter(|argument| !argument.is_hide_set());
    std::iter::once(HelpItem::text(catalog.get("topic.settings"))).chain(options.map(argument_row)).collect()
}
