//! `synod rules`, `synod facts` and `synod lessons`: the program's own tables.
//!
//! - A *rule* is one thing that a node of a protocol does, and a *bug* is a way to break it on purpose.
//! - A *fact* is a named part of a cluster's state, which expressions can read.
//! - A lesson's *card* is its entry in the library, and its *par* is the fewest events that solve it.
//!
//! Each list is built as text and as JSON at once. The names in the JSON are released, so some differ from those here.

use super::args::ListArguments;
use super::report::{self, CommandResult, Failure};
use crate::catalog;
use crate::expr::fact_table;
use crate::i18n::MessageCatalog;
use crate::model::{BugEffect, FactSignature, InjectedBug, Profile, UiText};
use crate::storage::settings::Settings;
use crate::teaching::lesson::course;
use crate::teaching::lesson::library::LessonCard;
use crate::teaching::lesson::tracks::{self, TrackStep};
use crate::teaching::lesson::{index, library};
use crate::teaching::progress::record::Progress;
use crate::teaching::progress::status::LessonStatus;
use crate::util::text::join;
use crate::util::text_layout::width;
use serde_json::{Value, json};

/// The named protocol, or else all of them.
fn profiles(arguments: &ListArguments) -> Result<Vec<&'static Profile>, Failure> {
    match &arguments.protocol {
        Some(name) => Ok(vec![catalog::protocol(name)?.profile]),
        None => Ok(catalog::PROTOCOLS.iter().map(|entry| entry.profile).collect()),
    }
}

/// A list in both of its forms: as text, and as the items of a JSON array.
#[derive(Default)]
struct Listing {
    text: String,
    items: Vec<Value>,
}

impl Listing {
    fn line(&mut self, line: impl std::fmt::Display) {
        self.text += &format!("{line}\n");
    }

    fn print(self, as_json: bool) -> CommandResult {
        if as_json {
            report::print_json(&format!("{:#}\n", Value::Array(self.items)))
        } else {
            report::print(self.text)
        }
    }
}

/// Lists the rules of each protocol, with the bugs that can be injected into them.
pub fn rules(arguments: &ListArguments, catalog: &MessageCatalog) -> CommandResult {
    let mut listing = Listing::default();
    for profile in profiles(arguments)? {
        listing.line(catalog::shown_name(profile.name));
        for rule in profile.rules {
            let about = catalog.get(&format!("rule.{}.{}.about", profile.name, rule.name)).to_string();
            listing.line(format!("  {:<22} {about} [{}]", rule.name, rule.citation));

            let bugs: Vec<Value> =
                rule.bugs.iter().map(|bug| add_bug(&mut listing, bug, profile, catalog)).collect();
            listing.items.push(json!({
                "protocol": profile.name, "name": rule.name, "about": about, "cite": rule.citation, "breakages": bugs,
            }));
        }
    }
    listing.print(arguments.json)
}

/// Adds lines about an injected bug: what it does, where it occurred in practice, and its minimal counterexamples.
/// Returns the same as JSON.
fn add_bug(
    listing: &mut Listing,
    bug: &'static InjectedBug,
    profile: &Profile,
    catalog: &MessageCatalog,
) -> Value {
    let about = catalog.get(&format!("bug.{}.about", bug.name)).to_string();
    listing.line(format!("    --bug {:<18} {about}", bug.name));

    // Some kinds of messages exist only with this bug.
    let kinds: Vec<&str> = bug.sends.iter().map(|kind| kind.script_name).collect();
    for &kind in &kinds {
        listing.line(format!("      {}", catalog.fill("word.only-with", &[("kind", kind.into())])));
    }
    if let Some(sources) = bug.seen_in() {
        listing.line(format!("      {}", catalog.format(&sources)));
    }

    let shortest = add_counterexamples(listing, bug, profile, catalog);
    json!({
        "name": bug.name, "about": about, "kinds": kinds, "sources": bug.sources, "shortest": shortest,
    })
}

/// Adds a line for each shortest run in which a bug does harm, with the command that finds it. Returns the same as JSON.
fn add_counterexamples(
    listing: &mut Listing,
    bug: &'static InjectedBug,
    profile: &Profile,
    catalog: &MessageCatalog,
) -> Vec<Value> {
    let mut shortest = Vec::new();
    for example in profile.counterexamples_of(bug) {
        let command = example.search_command(profile.name);
        let (key, guarantee) = match example.effect {
            BugEffect::Violates(id) => ("shortest.breaks", Some(id)),
            BugEffect::DeadEnd(_) => ("shortest.dead-end", None),
        };
        let name = guarantee.map_or_default(|id| catalog.get(&format!("guarantee.{id}.name")).to_string());
        let sentence = UiText::plain(key)
            .with("count", u64::from(example.step_count))
            .with("guarantee", name)
            .with("command", shown_command(&command));

        listing.line(format!("      {}", catalog.format(&sentence)));
        shortest.push(json!({
            "guarantee": guarantee, "until": example.goal_expression(), "events": example.step_count, "command": command,
        }));
    }
    shortest
}

/// Rewrites a command with `--bug`, which the help teaches. The JSON output has its alias `--break`.
fn shown_command(command: &str) -> String {
    command.replace(" --break ", " --bug ")
}

/// The name of a fact in the list. A field that has another name on the screen is listed with both, that one first.
fn fact_heading(scope: &str, name: &'static str) -> String {
    let shown = fact_table::shown_field(name);
    match scope {
        "cluster" if name == "n1" => String::from("n1 … n9"),
        "node" if shown != name => format!("{shown} ({name})"),
        _ => name.into(),
    }
}

/// A type in the reader's language. Field names and quoted texts are not translated.
fn translate_type(name: &str, catalog: &MessageCatalog) -> String {
    let key = format!("type.{}", name.replace(' ', "-"));
    if catalog.has(&key) {
        return catalog.get(&key).into();
    }

    // Any other type is a list, a map, a function or a choice between two types.
    if let Some(item) = name.strip_prefix("list of ") {
        return catalog.fill("type.list", &[("what", translate_type(item, catalog).into())]);
    }
    if let Some(entry) = name.strip_circumfix('{', '}')
        && let Some((key, value)) = entry.split_once(": ")
    {
        return format!("{{{key}: {}}}", translate_type(value, catalog));
    }
    if let Some((parameter, result)) = name.strip_prefix('(').and_then(|rest| rest.split_once(") ")) {
        return format!("({}) {}", translate_type(parameter, catalog), translate_type(result, catalog));
    }
    if let Some((first, second)) = name.rsplit_once(" or ") {
        let first = translate_type(first, catalog);
        let second = translate_type(second, catalog);
        return catalog.fill("type.or", &[("one", first.into()), ("other", second.into())]);
    }
    name.into()
}

/// Lists the facts that expressions can use, with their types and meanings.
pub fn facts(arguments: &ListArguments, catalog: &MessageCatalog) -> CommandResult {
    const TYPE_COLUMNS: usize = 34;

    let mut listing = Listing::default();
    for profile in profiles(arguments)? {
        let scopes: [(&str, Vec<FactSignature>); 3] = [
            ("cluster", fact_table::cluster(profile).collect()),
            ("node", fact_table::node(profile).collect()),
            ("message", fact_table::message(profile).collect()),
        ];
        for (scope, facts) in scopes {
            listing.line(format!("{} {scope}", catalog::shown_name(profile.name)));
            for fact in facts {
                let name = fact_heading(scope, fact.name);
                let type_name = translate_type(fact.fact_type, catalog);
                let padding = " ".repeat(TYPE_COLUMNS.saturating_sub(width(&type_name)));
                let meaning = catalog.get(&format!("fact.{scope}.{}", fact.name)).to_string();

                listing.line(format!("  {name:<27} {type_name}{padding} {meaning}"));
                listing.items.push(json!({
                    "protocol": profile.name, "of": scope, "name": fact.name, "type": fact.fact_type, "meaning": meaning,
                }));
            }
        }
    }
    listing.print(arguments.json)
}

/// Lists all lessons in order, or the search results, the best first.
pub fn lessons(query: &str, as_json: bool, settings: &Settings, catalog: &MessageCatalog) -> CommandResult {
    let (progress, warning) = Progress::read_from(settings.folder());
    report::print_notices(&warning, catalog);
    let statuses = progress.statuses();

    let is_search = !query.trim().is_empty();
    let cards = if is_search {
        library::find(query, catalog.language)
    } else if as_json {
        // JSON has no sections, so it keeps the order of the library.
        library().iter().collect()
    } else {
        course::all_lessons_in_order().collect()
    };

    let mut listing = Listing::default();
    // The query may name a feature that synod is known to lack.
    if let Some(notice) = index::uncovered_topic_notice(query, catalog) {
        listing.line(notice);
    } else if cards.is_empty() {
        listing.line(catalog.get("home.none"));
    }

    let id_width = cards.iter().map(|card| card.id.len()).max().unwrap_or(0);
    let mut current_section = "";
    for card in cards {
        let section = course::section(card);
        if !is_search && section != current_section {
            current_section = section;
            listing.line(course::section_title(section, catalog));
        }

        let index = library().iter().position(|known| known.id == card.id);
        let status = index.map_or(LessonStatus::New, |index| statuses[index]);
        add_lesson(&mut listing, card, status, &progress, id_width, catalog);
    }

    if !is_search {
        add_exam_track(&mut listing, catalog);
    }
    listing.print(as_json)
}

/// Adds the short sequence of lessons and practice that prepares for an exam.
fn add_exam_track(listing: &mut Listing, catalog: &MessageCatalog) {
    let steps = tracks::exam_track().map(|step| match step {
        TrackStep::Lesson(card) => card.id.clone(),
        TrackStep::Practice(protocol) => format!("synod practice {protocol}"),
    });
    listing.line(catalog.get("exam.short"));
    listing.line(format!("  {}", join(steps, " → ")));
}

/// Adds a lesson with its level, its duration and the learner's progress in it.
fn add_lesson(
    listing: &mut Listing,
    card: &'static LessonCard,
    status: LessonStatus,
    progress: &Progress,
    id_width: usize,
    catalog: &MessageCatalog,
) {
    let id = &card.id;
    let best = progress.lessons.get(id).and_then(|record| record.fewest_events);
    let par = card.par_events();

    let title = card.heading(catalog.language);
    let level = catalog.get(&format!("level.{}", card.level.name())).to_string();
    let minutes = catalog.fill("learn.minutes", &[("count", u64::from(card.minutes).into())]);
    let mut line = format!("  {id:<id_width$}  {title} ({level}, {minutes}) ");
    line += catalog.get(&format!("learn.{}", status.name()));
    if let Some((best, par)) = best.zip(par) {
        line += &format!("  {}", catalog.fill("learn.best", &[("best", best.into()), ("par", par.into())]));
    }

    listing.line(line);
    listing.items.push(json!({
        "id": id, "chapter": card.chapter, "title": card.title(catalog.language),
        "topic": card.topic(catalog.language), "level": card.level.name(), "minutes": card.minutes,
        "progress": status.name(), "best": best, "par": par, "optional": !course::is_in_course(id),
    }));
}
