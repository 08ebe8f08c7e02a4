//! `synod learn`, which opens a lesson in the terminal UI or as plain text, and `synod new-lesson`.

use super::args::{Arguments, LearnArguments};
use super::check::lessons_in;
use super::report::{self, CommandResult, Failure};
use super::{is_dumb, lab, learn_plain};
use crate::catalog::{self, Setup};
use crate::experiments::tradeoffs;
use crate::i18n::{Language, MessageCatalog};
use crate::model::{Datum, Diagnostic, ErrorKind, UiText, UsageError};
use crate::session::CommandError;
use crate::storage::files;
use crate::storage::settings::Settings;
use crate::teaching::lesson::cards::card;
use crate::teaching::lesson::file::LessonProblem;
use crate::teaching::lesson::groups;
use crate::teaching::lesson::library::{self, library};
use crate::teaching::lesson::{Lesson, Runner, template};
use crate::teaching::progress::course;
use crate::teaching::progress::record::Progress;
use crate::tui::lesson::{self, reload};
use crate::util::text::parse_number;
use std::path::Path;
use std::sync::Arc;

/// The most lessons that an error lists.
const MAX_MATCHES: usize = 5;

/// A lesson, and where it comes from.
pub(super) struct LoadedLesson {
    pub lesson: Arc<Lesson>,
    /// `None` if the lesson is built in.
    pub file: Option<String>,
}

impl LoadedLesson {
    /// The name by which the command line refers to it: its file, or else its id.
    pub fn name(&self) -> String {
        self.file.clone().unwrap_or_else(|| self.lesson.id.get_ref().clone())
    }

    /// Prepares to play the lesson from its first page.
    pub fn runner(&self, language: Language) -> Result<Runner, Failure> {
        Runner::new(self.lesson.clone(), language)
            .map_err(|problem| located_failure(self.file.as_deref(), problem))
    }

    /// The index of the task with this id. If the task has moved to another built-in lesson, `self` becomes that one.
    fn select_task(&mut self, id: &str) -> Result<usize, Diagnostic> {
        let (lesson, task) = library::locate_task(self.lesson.clone(), id);
        self.lesson = lesson;

        let valid_ids = self.lesson.tasks.iter().map(|task| task.id.get_ref().as_str());
        task.ok_or_else(|| Diagnostic::unknown_word("learn.no-task", id, valid_ids))
    }
}

/// Opens the named lesson or trade-off, or else the next lesson.
pub fn learn(
    arguments: &LearnArguments,
    global: &Arguments,
    settings: Settings,
    catalog: &'static MessageCatalog,
) -> CommandResult {
    // A file or a folder of the same name comes first.
    let name = arguments.lesson.as_deref().filter(|name| !is_path(name));
    if let Some(question) = name.and_then(tradeoffs::question) {
        if arguments.task.is_some() || arguments.watch {
            return Err(Diagnostic::about_word("tradeoffs.no-tasks", &question.id).into());
        }
        if arguments.plain || is_dumb() {
            return super::tradeoffs::print(question, catalog);
        }
        if !lab::has_terminal() {
            return Err(Diagnostic::from_key("error.lesson-terminal").of_kind(ErrorKind::NoTerminal).into());
        }
        let mut state = lab::initial_state(global, settings, catalog)?;
        crate::tui::tradeoffs::update::open(&mut state, question);
        return lab::run(state, global);
    }

    let mut loaded = match &arguments.lesson {
        Some(name) => find_lesson(name, &settings)?,
        None => next_lesson(&settings)?,
    };
    let task = match &arguments.task {
        Some(id) => Some(loaded.select_task(id)?),
        None => None,
    };

    // A dumb terminal gets plain text, but `--watch` needs the terminal UI.
    if arguments.plain || (is_dumb() && !arguments.watch) {
        return learn_as_text(&loaded, task, &settings, catalog);
    }

    let LoadedLesson { lesson, file } = loaded;
    if arguments.watch && file.is_none() {
        return Err(Diagnostic::about_word("learn.watch-file", lesson.id.get_ref()).into());
    }
    if !lab::has_terminal() {
        return Err(Diagnostic::from_key("error.lesson-terminal").of_kind(ErrorKind::NoTerminal).into());
    }

    let mut state = lab::initial_state(global, settings, catalog)?;
    lesson::update::open(&mut state, lesson, task)
        .map_err(|problem| located_failure(file.as_deref(), problem))?;
    if arguments.watch
        && let Some(file) = &file
    {
        reload::watch(&mut state, file.into());
    }
    lab::run(state, global)
}

/// Plays a lesson as plain text, from its start or from the task with this index.
fn learn_as_text(
    loaded: &LoadedLesson,
    task: Option<usize>,
    settings: &Settings,
    catalog: &'static MessageCatalog,
) -> CommandResult {
    let mut runner = loaded.runner(catalog.language)?;
    if let Some(task) = task {
        runner.go_to(task);
    }

    let (mut store, warning) = Progress::open(settings.folder());
    report::print_notices(&warning, catalog);
    report::print_notices(&store.adopt_results_of_old_title(runner.lesson()), catalog);
    report::print_notices(&runner.lesson().unknown_format_notice(), catalog);
    runner.next_in_course = course::next_after_lesson(runner.lesson());

    learn_plain::run(runner, loaded.name(), store, catalog)
}

/// Whether a name is meant as a path, and not as the id of a lesson.
fn is_path(name: &str) -> bool {
    name.ends_with(".toml") || Path::new(name).exists()
}

/// The built-in lesson with which the learner continues.
fn next_lesson(settings: &Settings) -> Result<LoadedLesson, Failure> {
    let (progress, _warning) = Progress::read_from(settings.folder());
    let card =
        progress.next_lesson().or(library().first()).ok_or_else(|| Diagnostic::from_key("lesson.empty"))?;
    Ok(LoadedLesson { lesson: card.lesson(), file: None })
}

/// The lesson that an id, a chapter, a file or a folder stands for.
fn find_lesson(name: &str, settings: &Settings) -> Result<LoadedLesson, Failure> {
    if Path::new(name).is_dir() && card(name).is_none() {
        return open_chapter(Path::new(name), settings);
    }
    if !is_path(name)
        && let Some(ids) = groups::lesson_ids(name)
    {
        let (progress, _warning) = Progress::read_from(settings.folder());
        return load_lesson(progress.first_unfinished_among(&ids));
    }
    if !is_path(name)
        && let Err(error) = crate::teaching::lesson::lesson(name)
    {
        return Err(with_matches(error, name).into());
    }
    load_lesson(name)
}

/// Lists the lessons that a search finds, unless the unknown ID is only misspelled.
fn with_matches(error: Diagnostic, query: &str) -> Diagnostic {
    let nearest_lesson = error.suggestion.clone();
    let questions = tradeoffs::questions().iter().map(|question| question.id.as_str());
    let error = error.suggest_nearest(query, nearest_lesson.as_deref().into_iter().chain(questions));

    let found = library::find(query, Language::En);
    if error.suggestion.is_some() || found.is_empty() || parse_number(query).is_some() {
        return error;
    }

    let ids = found.iter().take(MAX_MATCHES).map(|card| card.id.as_str());
    Diagnostic::about_word("usage.lesson-matches", query)
        .of_kind(ErrorKind::Usage(UsageError::Other))
        .with("right", Datum::texts(ids))
}

/// Opens a folder of lessons as a chapter, and returns its first unfinished lesson.
fn open_chapter(folder: &Path, settings: &Settings) -> Result<LoadedLesson, Failure> {
    let files = lessons_in(folder)?;
    let mut lessons = Vec::new();
    for file in &files {
        lessons.push(load_lesson(file)?.lesson);
    }
    library::register_chapter(files.iter().cloned().zip(lessons.iter().cloned()));

    let (progress, _warning) = Progress::read_from(settings.folder());
    let next = lessons.iter().position(|lesson| !is_finished(lesson, &progress)).unwrap_or(0);
    Ok(LoadedLesson { lesson: lessons[next].clone(), file: Some(files[next].clone()) })
}

fn is_finished(lesson: &Lesson, progress: &Progress) -> bool {
    progress.record_of(lesson).is_some_and(|record| record.finished)
}

/// Loads a lesson by its id or its file name. Of the faults in a file, only the first is reported.
pub(super) fn load_lesson(name: &str) -> Result<LoadedLesson, Failure> {
    if card(name).is_some() || !is_path(name) {
        return Ok(LoadedLesson { lesson: crate::teaching::lesson::lesson(name)?, file: None });
    }

    let bytes = files::read(name)?;
    let lesson = Lesson::parse(&bytes).map_err(|problems| match problems.into_iter().next() {
        Some(problem) => located_failure(Some(name), problem),
        None => Diagnostic::from_key("lesson.empty").into(),
    })?;
    Ok(LoadedLesson { lesson: Arc::new(lesson), file: Some(name.into()) })
}

/// The error for a fault in a lesson, with its line.
fn located_failure(file: Option<&str>, problem: LessonProblem) -> Failure {
    Failure::at(file.unwrap_or("lesson"), problem.line, CommandError::Invalid(problem.diagnostic))
}

/// Writes a small valid lesson as a template. Existing files are not overwritten.
pub fn new_lesson(
    id: &str,
    protocol: &str,
    chapter: Option<&str>,
    catalog: &MessageCatalog,
) -> CommandResult {
    let id = id.trim_suffix(".toml");
    let entry = catalog::protocol(protocol)?;
    let text = template::new(id, &Setup::new(entry), chapter, catalog)?;

    let file = format!("{id}.toml");
    if card(id).is_some() {
        return Err(Diagnostic::new(about_new_lesson("fresh.built-in", id, &file)).into());
    }
    if Path::new(&file).symlink_metadata().is_ok() {
        return Err(Diagnostic::new(about_new_lesson("fresh.there", id, &file)).into());
    }

    report::create_file(&file, &text)?;
    report::print(catalog.format(&about_new_lesson("fresh.written", id, &file)) + "\n")
}

fn about_new_lesson(key: &'static str, id: &str, file: &str) -> UiText {
    UiText::plain(key).with("file", file.to_string()).with("word", id.to_string())
}
