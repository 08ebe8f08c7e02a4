//! `synod check`: checks lessons and reports their faults.
//!
//! Results go to standard output, one line for each lesson and each of its searches; faults and warnings go to standard
//! error. The exit status is 0 if all lessons are valid, 1 if one is wrong or there is none, and 2 if a file cannot be
//! read.
//!
//! To check a lesson is to play it and to test the *claims* that its text makes about the run, some of which need a
//! search. The result is called its [`CheckReport`]. A [`LessonProblem`] is a position in the file with a [`Diagnostic`],
//! whose kind is told by the catalog key of its message.

mod problem_printer;

use super::report::{self, CommandResult};
use crate::experiments::measure::in_parallel;
use crate::i18n::MessageCatalog;
use crate::model::decoding::decode;
use crate::model::{Diagnostic, ErrorKind};
use crate::search;
use crate::storage::files;
use crate::teaching::lesson::check::cross_references::{self, LessonToCheck};
use crate::teaching::lesson::check::{self, CheckReport, CompletedSearch, TestedConclusion};
use crate::teaching::lesson::file::{LessonFile, LessonProblem};
use crate::teaching::lesson::{Lesson, library, read::MAX_BYTES};
use problem_printer::{ProblemPrinter, Severity};
use std::path::{Path, PathBuf};
use std::process::ExitCode;
use std::sync::Arc;

/// Few lessons are checked at the same time, because each may need the memory of a search.
const MAX_THREADS: usize = 2;

/// A lesson file as it was read.
struct SourceFile {
    name: String,
    bytes: Vec<u8>,
}

/// A lesson file and what its check has found.
struct CheckedFile<'a> {
    source: &'a SourceFile,
    file: LessonFile,
    /// `None` if the file could not be read as a lesson.
    lesson: Option<Arc<Lesson>>,
    /// The faults that were found, and the searches that were run.
    report: CheckReport,
    conclusions: Vec<TestedConclusion>,
}

/// Collects what is printed about the lessons.
struct Results<'a> {
    catalog: &'a MessageCatalog,
    printer: ProblemPrinter,
    /// Whether the lessons are drafts, which may lack texts in some languages.
    are_drafts: bool,
    stdout: String,
    stderr: String,
    valid_lessons: usize,
    errors: usize,
}

/// Checks the lessons in these files and folders, or else the built-in ones.
pub fn check(paths: &[PathBuf], draft: bool, no_color: bool, catalog: &MessageCatalog) -> CommandResult {
    let mut problems = Vec::new();
    let sources = if paths.is_empty() { built_in_sources() } else { read_sources(paths, &mut problems) };

    let mut results = Results {
        catalog,
        printer: ProblemPrinter::for_stderr(no_color),
        are_drafts: draft,
        stdout: String::new(),
        stderr: String::new(),
        valid_lessons: 0,
        errors: 0,
    };
    for checked in check_all(&sources) {
        results.add_file(&checked);
    }
    for problem in &problems {
        results.stderr += &format!("synod: {}\n", catalog.diagnostic(problem));
    }

    let is_success = !sources.is_empty() && problems.is_empty() && results.valid_lessons == sources.len();
    if is_success {
        results.stdout += &results.summary(sources.len());
    } else if !sources.is_empty() {
        results.stderr += &results.summary(sources.len());
    }

    // The faults are shown even if standard output fails.
    let printed = report::emit(results.stdout);
    report::print_error(&results.stderr);
    printed?;

    if problems.iter().any(|problem| problem.is(ErrorKind::ReadFailed)) {
        return Ok(ExitCode::from(report::EXIT_INVALID_INPUT));
    }
    Ok(if is_success { ExitCode::SUCCESS } else { ExitCode::FAILURE })
}

impl Results<'_> {
    /// Adds the faults of a file, and the result of its lesson if none of them is an error.
    fn add_file(&mut self, checked: &CheckedFile<'_>) {
        let errors_before = self.errors;
        for problem in &checked.report.problems {
            self.add_problem(checked, problem);
        }

        if self.errors == errors_before
            && let Some(lesson) = &checked.lesson
        {
            self.add_valid_lesson(checked, lesson);
        }
    }

    /// Adds a fault as an error, or as a warning if it is a missing translation in a draft.
    fn add_problem(&mut self, checked: &CheckedFile<'_>, problem: &LessonProblem) {
        let message = self.catalog.diagnostic(&problem.diagnostic);
        let is_missing_translation = problem.diagnostic.is(ErrorKind::MissingTranslation);
        if self.are_drafts && is_missing_translation {
            let message = self.catalog.fill("check.draft", &[("what", message.into())]);
            self.add_message(checked, problem, &message, Severity::Warning);
        } else {
            self.add_message(checked, problem, &message, Severity::Error);
            self.errors += 1;
        }
    }

    fn add_valid_lesson(&mut self, checked: &CheckedFile<'_>, lesson: &Arc<Lesson>) {
        let false_conclusions = checked.conclusions.iter().flat_map(|tested| &tested.warnings);
        for warning in check::warnings(lesson).iter().chain(false_conclusions) {
            let message = self.catalog.diagnostic(&warning.diagnostic);
            self.add_message(checked, warning, &message, Severity::Warning);
        }
        self.stdout += &describe_lesson(lesson, checked, self.catalog);
        self.valid_lessons += 1;
    }

    fn add_message(
        &mut self,
        checked: &CheckedFile<'_>,
        problem: &LessonProblem,
        message: &str,
        severity: Severity,
    ) {
        self.stderr += &self.printer.format(&checked.source.name, &checked.file, problem, message, severity);
    }

    /// The last line, which counts the valid lessons among `total` files.
    fn summary(&self, total: usize) -> String {
        let key = if self.valid_lessons == total { "check.all-proved" } else { "check.some-wrong" };
        let values =
            [("count", self.valid_lessons.into()), ("most", total.into()), ("errors", self.errors.into())];
        self.catalog.fill(key, &values) + "\n"
    }
}

fn built_in_sources() -> Vec<SourceFile> {
    let files = library::files().into_iter();
    files.map(|(file, bytes)| SourceFile { name: format!("lessons/{file}"), bytes: bytes.into() }).collect()
}

/// Checks each file, and compares all of them with each other and with the built-in lessons.
fn check_all(sources: &[SourceFile]) -> Vec<CheckedFile<'_>> {
    let threads = search::processors().min(MAX_THREADS);
    // A single lesson may use all threads for its searches.
    let search_threads = if sources.len() > 1 { 1 } else { threads };
    let mut checked = in_parallel(sources.len(), threads.min(sources.len()), |index| {
        let source = &sources[index];
        let file = LessonFile::new(decode(&source.bytes).text);
        let (lesson, report) = check::check_file(&source.bytes, search_threads);

        let is_valid_draft =
            report.problems.iter().all(|problem| problem.diagnostic.is(ErrorKind::MissingTranslation));
        let conclusions = match &lesson {
            Some(lesson) if is_valid_draft => check::test_conclusions(lesson, check::SOLUTION_VARIANTS),
            _ => Vec::new(),
        };
        CheckedFile { source, file, lesson, report, conclusions }
    });

    let references: Vec<LessonToCheck<'_>> = checked.iter().map(CheckedFile::reference).collect();
    let problems_by_file = cross_references::check(&references, &other_built_in_ids(sources));
    for (file, problems) in checked.iter_mut().zip(problems_by_file) {
        file.report.problems.extend(problems);
        file.report.problems.sort_by_key(LessonProblem::position);
    }
    checked
}

impl CheckedFile<'_> {
    /// What the comparison with other lessons needs. Even an invalid file may have an id.
    fn reference(&self) -> LessonToCheck<'_> {
        let id = match &self.lesson {
            Some(lesson) => lesson.id.get_ref(),
            None => cross_references::guess_id_of_invalid_file(self.file.text()).unwrap_or_default(),
        };
        LessonToCheck { name: &self.source.name, id, lesson: self.lesson.as_deref() }
    }
}

/// The ids of the built-in lessons that are not being checked, either themselves or as a copy. A copy from another
/// release is known by the name of its file.
fn other_built_in_ids(sources: &[SourceFile]) -> Vec<&'static str> {
    let mut ids = Vec::new();
    for (name, bytes) in library::files() {
        let has_same_name =
            |source: &SourceFile| Path::new(&source.name).file_name() == Path::new(name).file_name();
        let is_checked = sources.iter().any(|source| has_same_name(source) || source.bytes == bytes);
        if !is_checked && let Ok(text) = std::str::from_utf8(bytes) {
            ids.extend(cross_references::guess_id_of_invalid_file(text));
        }
    }
    ids
}

/// A line about a valid lesson, and one for each of its searches and of its languages without a catalog.
fn describe_lesson(lesson: &Lesson, checked: &CheckedFile<'_>, catalog: &MessageCatalog) -> String {
    // A task makes claims of its own, and in each of the beats that its animation consists of.
    let mut claims = 0;
    for task in &lesson.tasks {
        claims += task.claims.len();
        claims += task.beats.iter().map(|beat| beat.claims.len()).sum::<usize>();
    }
    let name = format!("{:<24}", lesson.id.get_ref());
    let values = [("word", name.into()), ("tasks", lesson.tasks.len().into()), ("claims", claims.into())];
    let mut text = catalog.fill("check.proved", &values) + "\n";

    for CompletedSearch { id, states, bounds } in &checked.report.searches {
        // The search without an id is the one for the par: the fewest events that solve the lesson.
        let id = id.as_deref().unwrap_or("par").to_string();
        let values = [("word", id.into()), ("states", (*states).into()), ("bounds", bounds.clone().into())];
        text += &format!("  {}\n", catalog.fill("check.searched", &values));
    }
    for TestedConclusion { task, other_solutions, .. } in &checked.conclusions {
        let values = [("word", task.clone().into()), ("count", (*other_solutions).into())];
        text += &format!("  {}\n", catalog.fill("check.conclusion-tested", &values));
    }
    for language in lesson.languages.iter().filter(|language| !language.has_catalog()) {
        let values = [("language", String::from(language.code()).into())];
        text += &format!("  {}\n", catalog.fill("check.language", &values));
    }
    text
}

/// The files to check, in order and without duplicates. Unreadable files and folders without lessons are added to
/// `problems`.
fn read_sources(paths: &[PathBuf], problems: &mut Vec<Diagnostic>) -> Vec<SourceFile> {
    let mut sources: Vec<SourceFile> = Vec::new();
    for path in paths {
        for file in files_at(path, problems) {
            let name = file.display().to_string();
            if sources.iter().any(|source| source.name == name) {
                continue;
            }

            // One byte more than the limit is enough to see that a file is too large.
            match files::read_prefix(&file, MAX_BYTES as u64 + 1) {
                Ok(bytes) => sources.push(SourceFile { name, bytes }),
                Err(error) => {
                    problems.push(error);
                    // `synod check raft` is a mistake that deserves its own explanation.
                    if crate::catalog::protocol(&name).is_ok() {
                        problems.push(Diagnostic::about_word("check.not-protocols", &name));
                    }
                }
            }
        }
    }
    sources
}

/// The lesson files in a folder, or the path itself if it is not a folder.
fn files_at(path: &Path, problems: &mut Vec<Diagnostic>) -> Vec<PathBuf> {
    if !path.is_dir() {
        return vec![path.into()];
    }

    let mut found = Vec::new();
    if let Err(error) = collect_toml_files(path, &mut found) {
        problems.push(error);
    }
    if found.is_empty() {
        problems.push(no_lessons(path));
    }
    found
}

/// The lessons in a folder, ordered by chapter.
pub fn lessons_in(folder: &Path) -> Result<Vec<String>, Diagnostic> {
    let mut files = Vec::new();
    collect_toml_files(folder, &mut files)?;
    if files.is_empty() {
        return Err(no_lessons(folder));
    }
    // Unreadable files are reported when they are opened.
    files.sort_by_cached_key(|file| std::fs::read(file).ok().and_then(|bytes| library::sort_key(&bytes)));
    Ok(files.iter().map(|file| file.display().to_string()).collect())
}

fn no_lessons(folder: &Path) -> Diagnostic {
    Diagnostic::from_key("check.no-lessons-in").with("file", folder.display().to_string())
}

/// Adds all `*.toml` files in a folder and its subfolders, sorted. Hidden files and links to folders are skipped.
fn collect_toml_files(folder: &Path, found: &mut Vec<PathBuf>) -> Result<(), Diagnostic> {
    for path in super::folders::paths_in(folder)? {
        if path.is_dir() {
            if !path.is_symlink() {
                collect_toml_files(&path, found)?;
            }
        } else if path.extension().is_some_and(|extension| extension == "toml") {
            found.push(path);
        }
    }
    Ok(())
}
