//! `synod check`: checks lessons and reports their faults.
//!
//! Results go to standard output, one line for each lesson and each of its searches; faults and warnings go to standard
//! error. The exit status is 0 if all lessons are valid, 1 if one is wrong or there is none, and 2 if a file cannot be read.

use super::report::{self, CommandResult};
use super::variable;
use crate::i18n::MessageCatalog;
use crate::i18n::text_layout::{cut, width};
use crate::lesson::check::cross_references::{self, Checked};
use crate::lesson::check::{self, CompletedSearch, Proof};
use crate::lesson::file::{Fault, LessonFile};
use crate::lesson::{Lesson, library, read::MAX_BYTES};
use crate::measure::in_parallel;
use crate::model::text::{clip, normalize_text, plain};
use crate::model::{Datum, Diagnostic};
use crate::search;
use crate::session::describe;
use crate::storage::files;
use crate::tui::terminal;
use std::io::IsTerminal;
use std::path::{Path, PathBuf};
use std::process::ExitCode;
use std::sync::Arc;

/// Few lessons are checked at the same time, because each may need the memory of a search.
const MAX_THREADS: usize = 2;
/// The width if the terminal's is unknown.
const COLUMNS: usize = 100;
/// The maximum length of a printed message or value, in characters.
const MAX_CHARS: usize = 600;
const MORE: &str = "...";

struct SourceFile {
    name: String,
    bytes: Vec<u8>,
}

struct CheckedFile<'a> {
    source: &'a SourceFile,
    file: LessonFile,
    lesson: Option<Arc<Lesson>>,
    proof: Proof,
}

pub fn check(paths: &[PathBuf], draft: bool, no_color: bool, catalog: &MessageCatalog) -> CommandResult {
    let mut problems = Vec::new();
    let named =
        |(file, bytes): (&str, &[u8])| SourceFile { name: format!("lessons/{file}"), bytes: bytes.into() };
    let sources: Vec<SourceFile> = match paths {
        [] => library::files().into_iter().map(named).collect(),
        paths => gather(paths, &mut problems),
    };
    // Drafts may lack texts in some languages.
    let is_error = |fault: &&Fault| !draft || fault.trouble.what.key != "check.no-language";
    let (mut stdout, mut stderr, mut right, mut errors) = (String::new(), String::new(), 0, 0);
    let printer = FaultPrinter::of_terminal(no_color);
    for CheckedFile { source, file, lesson, proof } in judge(&sources) {
        for fault in &proof.faults {
            let (text, is_error) = (describe::diagnostic(&fault.trouble, catalog), is_error(&fault));
            let text = if is_error { text } else { catalog.fill("check.draft", &[("what", text.into())]) };
            stderr += &printer.snippet(&source.name, &file, fault, &text, is_error);
        }
        let wrong = proof.faults.iter().filter(is_error).count();
        errors += wrong;
        if let Some(lesson) = lesson.filter(|_| wrong == 0) {
            for warning in check::warnings(&lesson) {
                let text = describe::diagnostic(&warning.trouble, catalog);
                stderr += &printer.snippet(&source.name, &file, &warning, &text, false);
            }
            stdout += &line(&lesson, &proof.searches, catalog);
            right += 1;
        }
    }
    stderr.extend(problems.iter().map(|error| format!("synod: {}\n", describe::diagnostic(error, catalog))));
    let (all, is_right) = (sources.len(), right == sources.len());
    let values = [("count", Datum::from(right)), ("most", all.into()), ("errors", errors.into())];
    let key = if is_right { "check.all-proved" } else { "check.some-wrong" };
    let summary = if all > 0 { catalog.fill(key, &values) + "\n" } else { String::new() };
    let is_right = is_right && problems.is_empty() && all > 0;
    *(if is_right { &mut stdout } else { &mut stderr }) += &summary;
    let printed = report::print(stdout);
    report::print_error(&stderr);
    match printed? {
        _ if problems.iter().any(|error| error.what.key == "error.read") => Ok(ExitCode::from(2)),
        _ if !is_right => Ok(ExitCode::FAILURE),
        done => Ok(done),
    }
}

/// Checks each file, and compares all of them with each other and with the built-in lessons.
fn judge(sources: &[SourceFile]) -> Vec<CheckedFile<'_>> {
    let threads = search::processors().min(MAX_THREADS);
    // A single lesson may use all threads for its searches.
    let (workers, each) = if sources.len() > 1 { (threads.min(sources.len()), 1) } else { (1, threads) };
    let mut judged = in_parallel(sources.len(), workers, |index| {
        let source = &sources[index];
        let file = LessonFile::new(String::from_utf8_lossy(&normalize_text(&source.bytes)).into());
        let (lesson, proof) = check::read(&source.bytes, each);
        CheckedFile { source, file, lesson, proof }
    });
    // A file may be a built-in lesson or a copy of it.
    let is_among = |(name, bytes): &(&str, &[u8])| {
        sources.iter().any(|source| Path::new(&source.name).ends_with(name) || source.bytes == *bytes)
    };
    let others = library::files().into_iter().filter(|built_in| !is_among(built_in));
    let others = others.filter_map(|(_, bytes)| cross_references::id_of(std::str::from_utf8(bytes).ok()?));
    let checked = judged.iter().map(|CheckedFile { source, file, lesson, .. }| {
        let id = lesson.as_ref().map(|lesson| lesson.id.get_ref().as_str());
        let id = id.or_else(|| cross_references::id_of(file.text())).unwrap_or_default();
        Checked { name: &source.name, id, lesson: lesson.as_deref() }
    });
    let between = cross_references::prove(&checked.collect::<Vec<_>>(), &others.collect::<Vec<_>>());
    for (judged, found) in judged.iter_mut().zip(between) {
        judged.proof.faults.extend(found);
        judged.proof.faults.sort_by_key(Fault::position);
    }
    judged
}

/// The result of a lesson and of its searches.
fn line(lesson: &Lesson, searches: &[CompletedSearch], catalog: &MessageCatalog) -> String {
    let beats = lesson.tasks.iter().flat_map(|task| &task.beats).map(|beat| beat.claims.len());
    let claims: usize = lesson.tasks.iter().map(|task| task.claims.len()).chain(beats).sum();
    let name = format!("{:<24}", lesson.id.get_ref());
    let values = [("word", name.into()), ("tasks", lesson.tasks.len().into()), ("claims", claims.into())];
    let searched = searches.iter().map(|CompletedSearch { id, states, bounds }| {
        let id = id.as_deref().unwrap_or("par").to_string();
        let values = [("word", id.into()), ("states", (*states).into()), ("bounds", bounds.clone().into())];
        catalog.fill("check.searched", &values)
    });
    let others = lesson.languages.iter().filter(|language| !language.has_catalog());
    let others =
        others.map(|it| catalog.fill("check.language", &[("language", String::from(it.code()).into())]));
    let more = searched.chain(others).map(|line| format!("  {line}\n"));
    catalog.fill("check.proved", &values) + "\n" + &more.collect::<String>()
}

/// The files to check, in order and without duplicates. Unreadable files and folders without lessons are reported as
/// errors.
fn gather(paths: &[PathBuf], problems: &mut Vec<Diagnostic>) -> Vec<SourceFile> {
    let mut sources: Vec<SourceFile> = Vec::new();
    for path in paths {
        let mut found = Vec::new();
        match path.is_dir() {
            true => problems.extend(walk(path, &mut found).err()),
            false => found.push(path.clone()),
        }
        if found.is_empty() {
            problems.push(no_lessons(path));
        }
        for path in found {
            let name = path.display().to_string();
            // Reads only enough to see whether the file is too large.
            match files::read_prefix(&path, MAX_BYTES as u64 + 1) {
                _ if sources.iter().any(|source| source.name == name) => {}
                Ok(bytes) => sources.push(SourceFile { name, bytes }),
                Err(error) => {
                    problems.push(error);
                    if crate::catalog::protocol(&name).is_ok() {
                        problems.push(Diagnostic::word("check.not-protocols", &name));
                    }
                }
            }
        }
    }
    sources
}

/// The lessons in a folder, ordered by chapter.
pub fn lessons_in(folder: &Path) -> Result<Vec<String>, Diagnostic> {
    let mut files = Vec::new();
    walk(folder, &mut files)?;
    if files.is_empty() {
        return Err(no_lessons(folder));
    }
    // Unreadable files are reported when they are opened.
    files.sort_by_cached_key(|file| std::fs::read(file).ok().and_then(|bytes| library::sort_key(&bytes)));
    Ok(files.iter().map(|file| file.display().to_string()).collect())
}

fn no_lessons(folder: &Path) -> Diagnostic {
    Diagnostic::plain("check.no-lessons-in").with("file", folder.display().to_string())
}

/// All `*.toml` files in a folder, sorted. Hidden files and links to folders are skipped.
fn walk(folder: &Path, found: &mut Vec<PathBuf>) -> Result<(), Diagnostic> {
    let unread = |error| files::io_error("error.read", &folder.display().to_string(), &error);
    let mut entries: Vec<_> = std::fs::read_dir(folder).map_err(unread)?.flatten().collect();
    entries.sort_by_key(|entry| entry.file_name());
    entries.retain(|entry| !entry.file_name().to_string_lossy().starts_with('.'));
    for path in entries.iter().map(|entry| entry.path()) {
        if !path.is_dir() {
            found.extend(Some(path).filter(|path| path.extension().is_some_and(|kind| kind == "toml")));
        } else if !path.is_symlink() {
            walk(&path, found)?;
        }
    }
    Ok(())
}

/// Prints faults like a compiler: location and message, the source line, and a caret under the column.
#[derive(Clone, Copy)]
struct FaultPrinter {
    colors: bool,
    columns: usize,
}

impl FaultPrinter {
    /// Settings for the terminal of standard error, or plain text without one.
    fn of_terminal(no_color: bool) -> FaultPrinter {
        let size = if std::io::stderr().is_terminal() { terminal::size().ok() } else { None };
        FaultPrinter {
            colors: !no_color && variable("NO_COLOR").is_none() && report::stderr_takes_escape_codes(),
            columns: size.map_or(COLUMNS, |(columns, _)| usize::from(columns).clamp(40, 200)),
        }
    }

    fn snippet(self, name: &str, file: &LessonFile, fault: &Fault, message: &str, is_error: bool) -> String {
        let (line, column) = (fault.line, fault.trouble.column.unwrap_or(1));
        let color = if is_error { "1;31" } else { "1;33" };
        let location = self.paint("1", &plain(&format!("{name}:{line}:{column}:")));
        let mut text = format!("{location} {}\n", self.paint(color, &clip(message, MAX_CHARS)));
        let number = line.to_string();
        let gutter = |number: &str, width: usize| self.paint("34", &format!("{number:>width$} |"));
        let columns = number.len() + 2;
        if let Some((source, column)) = file.around(line, column, self.columns) {
            let (shown, blanks) = window(&source, column, self.columns.saturating_sub(columns + 3));
            let mark = self.paint(color, "^");
            text.push_str(&format!("{} {shown}\n", gutter(&number, columns)));
            text.push_str(&format!("{} {}{mark}\n", gutter("", columns), " ".repeat(blanks)));
        }
        for line in &fault.evidence {
            text.push_str(&format!("{} {}\n", gutter("", columns), plain(&clip(line, MAX_CHARS))));
        }
        text
    }

    fn paint(self, code: &str, text: &str) -> String {
        if self.colors { format!("\u{1b}[{code}m{text}\u{1b}[0m") } else { text.into() }
    }
}

/// The part of a line around `column` that fits, and the width before the mark.
fn window(line: &str, column: usize, columns: usize) -> (String, usize) {
    let shown = |ch: char| match ch {
        '\t' => String::from("  "),
        ch => plain(&ch.to_string()).into_owned(),
    };
    let chars: Vec<String> = line.chars().map(shown).collect();
    let (before, after) = chars.split_at((column - 1).min(chars.len()));
    let (mut before, after) = (before.concat(), after.concat());
    if width(&before) + width(&after) > columns {
        // At most a third of the width is for the text before the location.
        let fits = |at: &usize| width(&before[*at..]) + MORE.len() <= columns / 3;
        let from = before.char_indices().map(|(at, _)| at).find(fits).unwrap_or(before.len());
        before.replace_range(..from, if from > 0 { MORE } else { "" });
    }
    (cut(&(before.clone() + &after), columns, MORE), width(&before))
}
