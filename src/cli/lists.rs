//! `synod rules`, `synod facts` and `synod lessons`: the program's own tables.

use super::args::ListArguments;
use super::report::{self, CommandResult, Failure};
use crate::catalog;
use crate::expr::fact_table;
use crate::i18n::MessageCatalog;
use crate::i18n::text_layout::width;
use crate::lesson::course;
use crate::lesson::tracks::{self, TrackStep};
use crate::lesson::{index, library};
use crate::model::text::join;
use crate::model::{BugEffect, FactName, InjectedBug, Profile, UiText};
use crate::progress::record::Progress;
use crate::progress::status::LessonStatus;
use crate::storage::settings::Settings;
use serde_json::{Value, json};

fn profiles(arguments: &ListArguments) -> Result<Vec<&'static Profile>, Failure> {
    match &arguments.protocol {
        Some(name) => Ok(vec![catalog::protocol(name)?.profile]),
        None => Ok(catalog::PROTOCOLS.iter().map(|entry| entry.profile).collect()),
    }
}

fn print_all(as_json: bool, text: String, json: Vec<Value>) -> CommandResult {
    let json = Value::Array(json);
    if as_json { report::print_json(&format!("{json:#}\n")) } else { report::print(text) }
}

pub fn rules(arguments: &ListArguments, catalog: &MessageCatalog) -> CommandResult {
    let (mut text, mut all) = (String::new(), Vec::new());
    for profile in profiles(arguments)? {
        text += &format!("{}\n", catalog::shown_name(profile.name));
        for rule in profile.rules {
            let about = catalog.get(&format!("rule.{}.{}.about", profile.name, rule.name)).to_string();
            text += &format!("  {:<22} {about} [{}]\n", rule.name, rule.cite);
            let bugs = rule.breakages.iter().map(|it| describe_bug(it, profile, &mut text, catalog));
            let bugs: Vec<Value> = bugs.collect();
            all.push(json!({
                "protocol": profile.name, "name": rule.name, "about": about, "cite": rule.cite, "breakages": bugs,
            }));
        }
    }
    print_all(arguments.json, text, all)
}

/// Describes an injected bug: what it does, where it occurred in practice, and its minimal counterexamples.
fn describe_bug(
    bug: &'static InjectedBug,
    profile: &Profile,
    text: &mut String,
    catalog: &MessageCatalog,
) -> Value {
    let about = catalog.get(&format!("bug.{}.about", bug.name)).to_string();
    *text += &format!("    --bug {:<18} {about}\n", bug.name);
    let kinds: Vec<&str> = bug.kinds.iter().map(|kind| kind.line).collect();
    for kind in &kinds {
        *text += &format!("      {}\n", catalog.fill("word.only-with", &[("kind", (*kind).into())]));
    }
    if !bug.sources.is_empty() {
        let sources = [("sources", bug.sources.join("; ").into())];
        *text += &format!("      {}\n", catalog.fill("menu.seen-in", &sources));
    }
    let mut shortest = Vec::new();
    for row in profile.counterexamples_of(bug) {
        let (command, events) = (row.command(profile.name), row.events);
        let (key, guarantee) = match row.damage {
            BugEffect::Guarantee(id) => ("shortest.breaks", Some(id)),
            BugEffect::DeadEnd(_) => ("shortest.dead-end", None),
        };
        let name = guarantee.map_or(String::new(), |id| catalog.get(&format!("guarantee.{id}.name")).into());
        let notice = UiText::plain(key).with("count", u64::from(events)).with("guarantee", name);
        *text += &format!("      {}\n", catalog.format(&notice.with("command", shown_command(&command))));
        shortest.push(
            json!({"guarantee": guarantee, "until": row.until(), "events": events, "command": command}),
        );
    }
    json!({
        "name": bug.name, "about": about, "kinds": kinds, "sources": bug.sources, "shortest": shortest,
    })
}

/// A command from the JSON output, with the flag that the help uses.
fn shown_command(command: &str) -> String {
    command.replace(" --break ", " --bug ")
}

/// A fact's name. A node's field has the screen's word first, and its name in traces after it.
fn fact_heading(of: &str, name: &'static str) -> String {
    let shown = fact_table::shown_field(name);
    match of {
        "cluster" if name == "n1" => String::from("n1 … n9"),
        "node" if shown != name => format!("{shown} ({name})"),
        _ => name.into(),
    }
}

/// A type in the reader's language. Field names and quoted texts are not translated.
fn kind(written: &str, catalog: &MessageCatalog) -> String {
    let key = format!("type.{}", written.replace(' ', "-"));
    if catalog.has(&key) {
        return catalog.get(&key).into();
    }
    if let Some(what) = written.strip_prefix("list of ") {
        return catalog.fill("type.list", &[("what", kind(what, catalog).into())]);
    }
    if let Some((key, value)) =
        written.strip_prefix('{').and_then(|rest| rest.strip_suffix('}')?.split_once(": "))
    {
        return format!("{{{key}: {}}}", kind(value, catalog));
    }
    if let Some((takes, gives)) = written.strip_prefix('(').and_then(|rest| rest.split_once(") ")) {
        return format!("({}) {}", kind(takes, catalog), kind(gives, catalog));
    }
    match written.rsplit_once(" or ") {
        Some((one, other)) => catalog
            .fill("type.or", &[("one", kind(one, catalog).into()), ("other", kind(other, catalog).into())]),
        None => written.into(),
    }
}

pub fn facts(arguments: &ListArguments, catalog: &MessageCatalog) -> CommandResult {
    let (mut text, mut all) = (String::new(), Vec::new());
    for profile in profiles(arguments)? {
        let groups: [(&str, Vec<FactName>); 3] = [
            ("cluster", fact_table::cluster(profile).collect()),
            ("node", fact_table::node(profile).collect()),
            ("message", fact_table::message(profile).collect()),
        ];
        for (of, fields) in groups {
            text.push_str(&format!("{} {of}\n", catalog::shown_name(profile.name)));
            for field in fields {
                let meaning = catalog.get(&format!("fact.{of}.{}", field.name)).to_string();
                let name = fact_heading(of, field.name);
                let kind = kind(field.kind, catalog);
                let blanks = " ".repeat(34_usize.saturating_sub(width(&kind)));
                text.push_str(&format!("  {name:<27} {kind}{blanks} {meaning}\n"));
                all.push(json!({
                    "protocol": profile.name, "of": of, "name": field.name, "type": field.kind, "meaning": meaning,
                }));
            }
        }
    }
    print_all(arguments.json, text, all)
}

/// All lessons in order, or the search results, the best first.
pub fn lessons(query: &str, as_json: bool, settings: &Settings, catalog: &MessageCatalog) -> CommandResult {
    let (progress, notice) = Progress::read_from(settings.folder());
    notice.iter().for_each(|notice| report::notice(notice, catalog));
    let (mut text, mut all, mut chapter) = (String::new(), Vec::new(), "");
    let standings = progress.statuses();
    let known = library().iter().zip(&standings);
    let is_search = !query.trim().is_empty();
    let found = match is_search {
        true => library::find(query, catalog.language),
        false if as_json => library().iter().collect(),
        false => course::in_order().collect(),
    };
    if let Some(name) = index::absent(query) {
        text += &format!("{}\n", catalog.fill("home.absent", &[("name", name.into())]));
    } else if found.is_empty() {
        text += &format!("{}\n", catalog.get("home.none"));
    }
    let width = found.iter().map(|lesson| lesson.id.len()).max().unwrap_or(0);
    for lesson in found {
        let status = known
            .clone()
            .find(|(card, _)| card.id == lesson.id)
            .map_or(LessonStatus::New, |(_, known)| *known);
        let section = course::section(lesson);
        if !is_search && std::mem::replace(&mut chapter, section) != section {
            text += &format!("{}\n", course::section_title(section, catalog));
        }
        let (id, title, level) = (&lesson.id, lesson.heading(catalog.language), lesson.level.name());
        let (best, par) = (progress.lessons.get(id).and_then(|record| record.best), lesson.par());
        let minutes = catalog.fill("learn.minutes", &[("count", u64::from(lesson.minutes).into())]);
        let (level_key, status_key) = (format!("level.{level}"), format!("learn.{}", status.name()));
        text += &format!("  {id:<width$}  {title} ({}, {minutes}) ", catalog.get(&level_key));
        text += catalog.get(&status_key);
        if let Some((best, par)) = best.zip(par) {
            text +=
                &format!("  {}", catalog.fill("learn.best", &[("best", best.into()), ("par", par.into())]));
        }
        text.push('\n');
        all.push(json!({
            "id": id, "chapter": lesson.chapter, "title": lesson.title(catalog.language),
            "topic": lesson.topic(catalog.language), "level": level, "minutes": lesson.minutes,
            "progress": status.name(), "best": best, "par": par, "optional": !course::is_on_route(id),
        }));
    }
    let short = tracks::short().map(|step| match step {
        TrackStep::Lesson(card) => card.id.clone(),
        TrackStep::Practice(protocol) => format!("synod practice {protocol}"),
    });
    if !is_search {
        text += &format!("{}\n  {}\n", catalog.get("exam.short"), join(short, " → "));
    }
    print_all(as_json, text, all)
}
