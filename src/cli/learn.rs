//! `synod learn`, which opens a lesson in the terminal UI or as plain text, and `synod new-lesson`.

use super::args::{Arguments, LearnArguments};
use super::check::lessons_in;
use super::report::{self, CommandResult, Failure};
use super::{is_dumb, lab, learn_plain};
use crate::catalog::{self, Setup};
use crate::i18n::{Language, MessageCatalog};
use crate::lesson::file::Fault;
use crate::lesson::library::{self, library};
use crate::lesson::{Lesson, Runner, template};
use crate::model::text::{join, number};
use crate::model::{Diagnostic, UiText};
use crate::progress::record::Progress;
use crate::session::Stop;
use crate::storage::files::{self, AtomicFile};
use crate::storage::settings::Settings;
use crate::tui::update;
use std::path::Path;
use std::sync::Arc;

/// The most lessons that an error lists.
const MAX_MATCHES: usize = 5;

pub fn learn(
    learn: &LearnArguments,
    global: &Arguments,
    settings: Settings,
    catalog: &'static MessageCatalog,
) -> CommandResult {
    let (lesson, name) = find(learn.lesson.as_deref(), &settings)?;
    let (lesson, task) = match &learn.task {
        Some(id) => library::with_task(lesson, id),
        None => (lesson, None),
    };
    if let (Some(id), None) = (&learn.task, task) {
        let ids = lesson.tasks.iter().map(|task| task.id.get_ref().as_str());
        return Err(Diagnostic::unknown("learn.no-task", id, ids).into());
    }
    let located_failure = |fault| located_failure(name.as_deref(), fault);
    // A dumb terminal gets plain text, but `--watch` needs the terminal UI.
    if !learn.plain && (learn.watch || !is_dumb()) {
        if learn.watch && name.is_none() {
            return Err(Diagnostic::word("learn.watch-file", lesson.id.get_ref()).into());
        }
        let mut state = lab::state(global, settings, catalog)?;
        update::lesson::open(&mut state, lesson, task).map_err(located_failure)?;
        if let Some(file) = name.as_ref().filter(|_| learn.watch) {
            update::reload::watch(&mut state, file.into());
        }
        return lab::run(state, global);
    }
    let mut runner = Runner::new(lesson, catalog.language).map_err(located_failure)?;
    if let Some(task) = task {
        runner.go_to(task);
    }
    let (mut store, notice) = Progress::open(settings.folder());
    let found = store.find(runner.lesson());
    for notice in [notice, found, runner.lesson().format_notice()].iter().flatten() {
        report::notice(notice, catalog);
    }
    runner.next = store.progress().after(runner.lesson());
    let name = name.unwrap_or_else(|| runner.lesson().id.get_ref().clone());
    learn_plain::run(runner, name, store, catalog)
}

/// The named lesson or the next one, and its file if it is not built in.
fn find(named: Option<&str>, settings: &Settings) -> Result<(Arc<Lesson>, Option<String>), Failure> {
    let Some(named) = named else {
        let (progress, _) = Progress::read_from(settings.folder());
        let next = progress.next().or(library().first());
        let next = next.ok_or_else(|| Diagnostic::plain("lesson.empty"))?;
        return Ok((next.lesson(), None));
    };
    if Path::new(named).is_dir() && !library().iter().any(|card| card.id == named) {
        return chapter(Path::new(named), settings);
    }
    if !named.ends_with(".toml") && !Path::new(named).exists() {
        crate::lesson::lesson(named).map_err(|error| with_matches(error, named))?;
    }
    self::named(named)
}

/// Lists the lessons that a search finds, unless the unknown ID is only misspelled.
fn with_matches(error: Diagnostic, query: &str) -> Diagnostic {
    let found = library::find(query, Language::En);
    if error.nearest.is_some() || found.is_empty() || number(query).is_some() {
        return error;
    }

    let ids = found.iter().take(MAX_MATCHES).map(|card| card.id.as_str());
    Diagnostic::word("usage.lesson-matches", query).with("right", join(ids, ", "))
}

/// A folder of lessons as a chapter. It starts with the first unfinished one.
fn chapter(folder: &Path, settings: &Settings) -> Result<(Arc<Lesson>, Option<String>), Failure> {
    let files = lessons_in(folder)?;
    let lessons = files.iter().map(|file| Ok(named(file)?.0)).collect::<Result<Vec<_>, Failure>>()?;
    library::open_chapter(files.iter().cloned().zip(lessons.iter().cloned()));
    let (progress, _) = Progress::read_from(settings.folder());
    let is_over =
        |lesson: &Arc<Lesson>| progress.name_of(lesson).is_some_and(|name| progress.lessons[name].finished);
    let next = lessons.iter().position(|lesson| !is_over(lesson)).unwrap_or(0);
    Ok((lessons[next].clone(), Some(files[next].clone())))
}

/// A lesson by id or file name, and its file.
pub(super) fn named(named: &str) -> Result<(Arc<Lesson>, Option<String>), Failure> {
    let known = library().iter().any(|card| card.id == named);
    if known || !(Path::new(named).exists() || named.ends_with(".toml")) {
        return Ok((crate::lesson::lesson(named)?, None));
    }
    let bytes = files::read(named)?;
    let lesson = Lesson::read(&bytes).map_err(|faults| match faults.into_iter().next() {
        Some(fault) => located_failure(Some(named), fault),
        None => Diagnostic::plain("lesson.empty").into(),
    })?;
    Ok((Arc::new(lesson), Some(named.into())))
}

pub(super) fn located_failure(file: Option<&str>, fault: Fault) -> Failure {
    Failure::at(file.unwrap_or("lesson"), fault.line, Stop::Trouble(fault.trouble))
}

/// Writes a small valid lesson as a template. Existing files are not overwritten.
pub fn new_lesson(
    id: &str,
    protocol: &str,
    chapter: Option<&str>,
    catalog: &MessageCatalog,
) -> CommandResult {
    let entry = catalog::protocol(protocol)?;
    let text = template::new(id, &Setup::new(entry), chapter, catalog)?;
    let file = format!("{id}.toml");
    let notice =
        |key: &'static str| UiText::plain(key).with("file", file.clone()).with("word", id.to_string());
    if library().iter().any(|card| card.id == id) {
        return Err(Diagnostic::new(notice("fresh.built-in")).into());
    }
    if Path::new(&file).symlink_metadata().is_ok() {
        return Err(Diagnostic::new(notice("fresh.there")).into());
    }
    AtomicFile::open(Path::new(&file))?.write(&text, false)?;
    report::print(catalog.format(&notice("fresh.written")) + "\n")
}
