//! Starter templates for new lessons: a small valid lesson with comments, and one made from the commands of a run.
//!
//! Both are rendered from `assets/templates/lesson.toml`. Its texts and comments are in the catalog under `skeleton`,
//! so authors read them in their own language.
//!
//! A *beat* is a few commands with the sentence that explains them.

use super::{format::CHAPTERS, read::is_id};
use crate::catalog::Setup;
use crate::i18n::MessageCatalog;
use crate::model::{Config, Diagnostic};
use crate::session::Session;
use crate::sim::script::ScriptCommand;
use crate::util::text::join;
use minijinja::syntax::SyntaxConfig;
use minijinja::{Environment, context};

const FILE: &str = include_str!("../../../assets/templates/lesson.toml");
/// The most beats in one task, because they are read together.
const MAX_BEATS: usize = 5;

/// The TOML text of a starter lesson. Fails if the id or the chapter is invalid.
pub fn new(
    id: &str,
    setup: &Setup,
    chapter: Option<&str>,
    catalog: &MessageCatalog,
) -> Result<String, Diagnostic> {
    if !is_id(id) {
        return Err(Diagnostic::about_word("lesson.id", id));
    }
    let chapter = chapter.unwrap_or(chapter_of(setup));
    if !CHAPTERS.contains(&chapter) {
        return Err(Diagnostic::unknown_word("lesson.word", chapter, CHAPTERS));
    }
    Ok(render(id, chapter, &cluster_table::<&str>(setup, &[]), None, catalog))
}

/// The TOML text of a lesson that replays the path to the current state, without other branches. Each action begins a
/// beat, and the author only has to write the explanations.
pub fn of_run(session: &Session, name: &str, catalog: &MessageCatalog) -> String {
    let setup = session.setup();
    let plants: Vec<String> = setup.plant_commands().iter().map(ScriptCommand::to_string).collect();
    let cluster = cluster_table(setup, &plants);

    let beats = beats(session).iter().map(|beat| toml_array(beat)).collect();
    let id = if is_id(name) { name } else { "my-lesson" };
    render(id, chapter_of(setup), &cluster, Some(beats), catalog)
}

/// The commands of a run, in beats. A delivery continues the beat before it.
fn beats(session: &Session) -> Vec<Vec<String>> {
    let mut beats: Vec<Vec<String>> = Vec::new();
    let mut pending = Vec::new();
    for line in session.path_commands() {
        let is_time = line.starts_with("at ");
        let is_delivery = line.starts_with("deliver ");
        pending.push(line);
        // An `at` command belongs with the next command.
        if is_time {
            continue;
        }

        match beats.last_mut() {
            Some(beat) if is_delivery => beat.append(&mut pending),
            _ => beats.push(std::mem::take(&mut pending)),
        }
    }
    beats
}

/// The chapter named after the protocol, or the first chapter.
fn chapter_of(setup: &Setup) -> &'static str {
    CHAPTERS.into_iter().find(|chapter| *chapter == setup.profile().name).unwrap_or(CHAPTERS[0])
}

/// Renders the template with these beats, or with example tasks if there are none.
fn render(
    id: &str,
    chapter: &str,
    cluster: &str,
    beats: Option<Vec<String>>,
    catalog: &MessageCatalog,
) -> String {
    let language = catalog.language;
    let mut template = Environment::new();
    template.set_syntax(
        SyntaxConfig::builder().trim_blocks(true).build().expect("the delimiters are the usual ones"),
    );
    template.add_function("text", move |name: &str| {
        language.catalog().get(&format!("skeleton.{name}")).to_string()
    });

    let lang = language.code();
    let say = quoted(catalog.get("skeleton.say"));
    let values = context! { id, chapter, cluster, beats, lang, say, most_beats => MAX_BEATS };
    let text = template.render_str(FILE, values).expect("a test writes it");
    text.trim_end().to_string() + "\n"
}

/// The table `[cluster]` for a setup.
pub(super) fn cluster_table<T: AsRef<str>>(setup: &Setup, start: &[T]) -> String {
    let Config { nodes, seed, hides_bugs, .. } = setup.config;
    let name = setup.profile().name;
    let mut text = format!("[cluster]\nprotocol = \"{name}\"\nnodes = {nodes}\nseed = {seed}\n");
    text.push_str(&format!("format = {}\n", setup.config.format.number()));

    // Only the settings that differ from their defaults are written.
    for choice in setup.profile().options {
        let value = choice.get(&setup.config);
        if value != choice.get(&Config::default()) {
            text.push_str(&format!("options.{} = {}\n", choice.name, quoted(&value.to_string())));
        }
    }
    if !setup.injected_bugs.is_empty() {
        let broken: Vec<&str> = setup.injected_bugs.iter().map(|bug| bug.name).collect();
        text.push_str(&format!("broken = {}\n", toml_array(&broken)));
    }
    if hides_bugs {
        text.push_str("secret = true\n");
    }
    if !start.is_empty() {
        text.push_str(&format!("start = {}\n", toml_array(start)));
    }
    text
}

/// Formats strings as a TOML array.
pub(super) fn toml_array(texts: &[impl AsRef<str>]) -> String {
    format!("[{}]", join(texts.iter().map(|text| quoted(text.as_ref())), ", "))
}

fn quoted(text: &str) -> String {
    toml::Value::from(text).to_string()
}
