//! Parses a lesson file, and reports all errors together.
//!
//! [`TomlFields`] hands out the fields of one TOML table. A [`LessonReader`] turns them into the parts of a [`Lesson`].
//! After an error it continues with a default, so that it finds the other errors too. There are three kinds of errors:
//!
//! - A *malformed* field is missing or has the wrong type. There is no lesson, and errors in values are not reported.
//! - A *fatal* error in a value, such as an unknown command, means that the lesson cannot be played.
//! - After a *recoverable* error, such as a mistake in a text or an unknown field, it can still be played and checked.
//!
//! This file reads the top-level table and collects the errors. The submodules read the other tables and single values.

use super::file::{LessonFile, LessonProblem};
use super::format::{CHAPTERS, Lesson, Level, ProofSearch, Task};
use crate::catalog::{self, Setup};
use crate::diagram::Visibility;
use crate::i18n::Language;
use crate::model::decoding;
use crate::model::{Diagnostic, RunFormat, UiText};
use crate::sim::parse::Grammar;
use crate::util::text;
use fields::{FieldProblems, MAX_PROBLEMS, SpannedText, TomlFields};
use std::collections::BTreeMap;
use std::ops::RangeInclusive;
use std::sync::Arc;
use strum::VariantArray;
use toml::Spanned;

mod cluster;
mod exam;
mod extras;
mod fields;
mod mission;
mod named_nodes;
mod picture;
mod search;
mod story;
mod task;
mod texts;
mod values;

/// The maximum size of a lesson file, in bytes.
pub const MAX_BYTES: usize = 1024 * 1024;

/// How many of something a lesson may have, with the catalog key of the error for more.
#[derive(Clone, Copy)]
struct Limit {
    error_key: &'static str,
    max: usize,
}

const TASKS: Limit = Limit { error_key: "lesson.tasks", max: 200 };
const EXPLORES: Limit = Limit { error_key: "lesson.explores", max: 8 };

impl Lesson {
    /// Parses a lesson file, or returns all of its errors.
    pub fn parse(bytes: &[u8]) -> Result<Lesson, Vec<LessonProblem>> {
        match Lesson::parse_leniently(bytes) {
            (Some(lesson), problems) if problems.is_empty() => Ok(lesson),
            (_, problems) => Err(problems),
        }
    }
}

/// Parses as much of a file as possible. Its runs have this format unless the file names one.
pub(super) fn read_as(bytes: &[u8], format: RunFormat) -> (Option<Lesson>, Vec<LessonProblem>) {
    match decode(bytes).and_then(|file| read_file(Arc::new(file), format)) {
        Ok(lesson_and_problems) => lesson_and_problems,
        Err(problems) => (None, problems),
    }
}

/// Turns bytes into the text of a file. Fails if they are too many, or are not UTF-8.
fn decode(bytes: &[u8]) -> Result<LessonFile, Vec<LessonProblem>> {
    if bytes.len() > MAX_BYTES {
        let error = Diagnostic::from_key("lesson.large").with("most", MAX_BYTES / 1024 / 1024);
        return Err(vec![LessonProblem::new(1, error.at_column(1))]);
    }

    let text = decoding::decode(bytes).into_valid_text();
    text.map(LessonFile::new).map_err(|invalid| vec![LessonProblem::new(invalid.line, invalid.error())])
}

/// Like [`read_as`], but fails if the file's structure is invalid.
fn read_file(
    file: Arc<LessonFile>,
    format: RunFormat,
) -> Result<(Option<Lesson>, Vec<LessonProblem>), Vec<LessonProblem>> {
    let mut fields = TomlFields::read(&file)?;
    let mut cluster = fields.required_table("cluster");
    let mut reader = LessonReader::new(file.clone(), &mut cluster).map_err(|problem| vec![problem])?;
    reader.setup.config.format = format;

    let lesson = reader.read_lesson(&mut fields, cluster);
    reader.finish_table(fields);

    let LessonReader { is_unplayable, mut problems, malformed, unknown, .. } = reader;
    if !malformed.is_empty() {
        // A field may be missing because its name is misspelled, and the remaining errors may be side effects.
        return Err(unknown.into_iter().chain(malformed).take(MAX_PROBLEMS).collect());
    }

    problems.extend(unknown);
    problems.sort_by_key(LessonProblem::position);
    problems.truncate(MAX_PROBLEMS);
    let playable_lesson = if is_unplayable { None } else { lesson };
    Ok((playable_lesson, problems))
}

/// Whether a word is a valid id: lowercase ASCII letters, digits and hyphens, and not a number.
pub fn is_id(word: &str) -> bool {
    let has_valid_chars = word.chars().all(|ch| ch.is_ascii_lowercase() || ch.is_ascii_digit() || ch == '-');
    !word.is_empty() && has_valid_chars && text::parse_number(word).is_none()
}

/// Turns the tables of a file into a lesson, and collects the errors.
struct LessonReader {
    file: Arc<LessonFile>,
    grammar: Grammar,
    setup: Setup,
    languages: Vec<Language>,
    /// The running total for each limit, by the key of its error.
    counts: BTreeMap<&'static str, usize>,
    /// Whether an error prevents playing the lesson.
    is_unplayable: bool,
    /// The errors in the values of fields.
    problems: Vec<LessonProblem>,
    /// The errors about fields that are missing or have the wrong type.
    malformed: Vec<LessonProblem>,
    /// The errors about fields that the format does not have.
    unknown: Vec<LessonProblem>,
    /// See [`Lesson::task_lines`].
    task_lines: Vec<RangeInclusive<usize>>,
    /// See [`Lesson::invalid_expressions`].
    invalid_expressions: Vec<usize>,
}

impl LessonReader {
    /// Reads the protocol first, because commands and expressions cannot be parsed without it.
    fn new(file: Arc<LessonFile>, cluster: &mut TomlFields<'_>) -> Result<LessonReader, LessonProblem> {
        let protocol: Option<SpannedText> = cluster.required("protocol");
        let nodes: Option<Spanned<u64>> = cluster.optional("nodes");
        let entry = match &protocol {
            Some(name) => {
                catalog::protocol(name.get_ref()).map_err(|error| file.problem_in_string(name, 0, error))?
            }
            // The missing name is reported, and then there is no lesson.
            None => &catalog::PROTOCOLS[0],
        };

        let mut setup = Setup::new(entry);
        if let Some(nodes) = nodes {
            let result = setup.set("nodes", &nodes.get_ref().to_string());
            result.map_err(|error| file.problem_at(nodes.span().start, error))?;
        }
        if let Some(seed) = cluster.optional::<Option<u64>>("seed") {
            setup.config.seed = seed;
        }

        Ok(LessonReader {
            file,
            grammar: Grammar::new(setup.profile(), setup.config.nodes),
            setup,
            languages: Vec::new(),
            counts: BTreeMap::new(),
            is_unplayable: false,
            problems: Vec::new(),
            malformed: Vec::new(),
            unknown: Vec::new(),
            task_lines: Vec::new(),
            invalid_expressions: Vec::new(),
        })
    }

    /// Parses the lesson's languages, which must be known before any text is read.
    fn read_languages(&mut self, fields: &mut TomlFields<'_>) {
        let codes: Vec<SpannedText> = fields.required("languages");

        // Any well-formed code is valid. The program's own languages are added as suggestions for an invalid one.
        let well_formed = codes.iter().filter_map(|code| Language::of_lesson(code.get_ref()));
        let known: Vec<_> =
            well_formed.chain(Language::all()).map(|language| (language.code(), language)).collect();

        self.check_unique(codes.iter());
        self.languages = codes.iter().filter_map(|code| self.look_up(code, &known)).collect();
    }

    /// Parses the top-level table and everything in it. `None` if the chapter or the level is invalid.
    fn read_lesson(&mut self, fields: &mut TomlFields<'_>, mut cluster: TomlFields<'_>) -> Option<Lesson> {
        let id = self.read_id(fields);
        self.read_languages(fields);
        let chapter =
            self.look_up(&fields.required_string("chapter"), &CHAPTERS.map(|chapter| (chapter, chapter)));
        let levels: Vec<_> = Level::VARIANTS.iter().map(|&level| (level.name(), level)).collect();
        let level = self.look_up(&fields.required_string("level"), &levels);

        self.read_cluster_settings(&mut cluster);
        let setup_commands = self.read_commands(cluster.optional("start"));
        let mut visibility = self.read_show(cluster.optional("show"));
        let twin = self.read_twin(&mut cluster);
        let excerpt = self.read_quote(&mut cluster);
        let hides_unrelated_parts = cluster.optional("focused");
        let picture = self.read_picture(&mut cluster);
        self.finish_table(cluster);

        let sources = self.read_tables(fields.tables("source"), LessonReader::read_source);
        self.check_unique(sources.iter().map(|source| &source.id));

        let mut tasks = self.read_tasks(fields);
        let mut task_ids: Vec<&str> = tasks.iter().map(|task| task.id.get_ref().as_str()).collect();
        let proof_searches = self.read_searches(fields, &task_ids);

        // The answer to the exam question may also refer to the state after the goal.
        if fields.has_table("goal") {
            task_ids.push("goal");
        }
        let exam = fields
            .table("exam")
            .map(|table| self.read_table(table, |reader, exam| reader.read_exam(exam, &task_ids)));

        if let Some(table) = fields.table("goal") {
            self.task_lines.push(table.lines());
            match self.read_table(table, LessonReader::read_goal) {
                Some(goal) => tasks.push(goal),
                None => self.is_unplayable = true,
            }
        }
        if tasks.is_empty() && !self.is_unplayable {
            self.report(&id, UiText::plain("lesson.empty"));
        }
        unify_term_colors(&mut visibility, &mut tasks);

        let topic = self.read_text(fields.optional("topic"));
        let takeaway_rule = self.read_text(fields.optional("rule"));
        let story =
            fields.table("story").map(|table| Arc::new(self.read_table(table, LessonReader::read_story)));

        Some(Lesson {
            title: self.read_one_line(fields.required("title"), &id),
            objective: self.read_one_line(fields.required("objective"), &id),
            id,
            order: fields.required("order"),
            minutes: fields.required("minutes"),
            requires: fields.optional("requires"),
            misconceptions: fields.optional("fixes"),
            languages: self.languages.clone(),
            setup: self.setup.clone(),
            setup_commands,
            visibility,
            twin,
            excerpt,
            sources,
            tasks,
            proof_searches,
            topic,
            takeaway_rule,
            exam,
            story,
            hides_unrelated_parts,
            picture,
            file: self.file.clone(),
            is_valid: self.problems.is_empty(),
            task_lines: self.task_lines.clone(),
            invalid_expressions: self.invalid_expressions.clone(),
            // Return early only here, after all fields have been read.
            chapter: chapter?,
            level: level?,
        })
    }

    /// Parses the `[[task]]` tables.
    fn read_tasks(&mut self, fields: &mut TomlFields<'_>) -> Vec<Task> {
        let tables = self.within_limit(fields.tables("task"), TASKS);
        self.task_lines.extend(tables.iter().map(TomlFields::lines));
        let tasks = self.read_tables(tables, LessonReader::read_task);
        self.check_unique(tasks.iter().map(|task| &task.id));
        self.check_unique(tasks.iter().flat_map(Task::measurements).map(|measure| &measure.id));
        tasks
    }

    /// Parses the `[[explore]]` tables, and leaves out the invalid ones.
    fn read_searches(&mut self, fields: &mut TomlFields<'_>, task_ids: &[&str]) -> Vec<ProofSearch> {
        let tables = self.within_limit(fields.tables("explore"), EXPLORES);
        let searches = self.read_tables(tables, |reader, table| reader.read_search(table, task_ids));
        let searches: Vec<ProofSearch> = searches.into_iter().flatten().collect();
        self.check_unique(searches.iter().map(|search| &search.id));
        searches
    }

    /// Parses a table with `read`, and then collects the errors in its fields.
    fn read_table<'a, T>(
        &mut self,
        mut table: TomlFields<'a>,
        read: impl FnOnce(&mut LessonReader, &mut TomlFields<'a>) -> T,
    ) -> T {
        let value = read(self, &mut table);
        self.finish_table(table);
        value
    }

    fn read_tables<'a, T>(
        &mut self,
        tables: Vec<TomlFields<'a>>,
        mut read: impl FnMut(&mut LessonReader, &mut TomlFields<'a>) -> T,
    ) -> Vec<T> {
        tables.into_iter().map(|table| self.read_table(table, &mut read)).collect()
    }

    /// Collects the errors of a table whose fields have all been taken.
    fn finish_table(&mut self, table: TomlFields<'_>) {
        let FieldProblems { malformed, unknown } = table.into_problems();
        self.malformed.extend(malformed);
        self.unknown.extend(unknown);
    }

    /// The tables up to the limit.
    fn within_limit<'a>(&mut self, tables: Vec<TomlFields<'a>>, limit: Limit) -> Vec<TomlFields<'a>> {
        let mut allowed = Vec::new();
        for table in tables {
            let is_within_limit = self.count_toward(limit, 1, table.offset);
            if is_within_limit {
                allowed.push(table);
            }
        }
        allowed
    }

    /// Adds to the total for a limit. Returns false above the limit, which is reported once, at this byte offset.
    fn count_toward(&mut self, limit: Limit, amount: usize, offset: usize) -> bool {
        let total = self.counts.entry(limit.error_key).or_default();
        let was_within_limit = *total <= limit.max;
        *total += amount;
        let is_within_limit = *total <= limit.max;

        if was_within_limit && !is_within_limit {
            self.report_fatal(|file| {
                file.problem_at(offset, Diagnostic::from_key(limit.error_key).with("most", limit.max))
            });
        }
        is_within_limit
    }

    /// The value that was parsed from a string, or `None` after reporting a recoverable error inside that string.
    fn ok_or_recover<T>(&mut self, source: &SpannedText, result: Result<T, Diagnostic>) -> Option<T> {
        match result {
            Ok(value) => Some(value),
            Err(error) => {
                self.report_recoverable(|file| file.problem_in_string(source, 0, error));
                None
            }
        }
    }

    /// The value of a result, or `None` after reporting a fatal error at this byte offset in the file.
    fn ok_or_report<T>(&mut self, offset: usize, result: Result<T, Diagnostic>) -> Option<T> {
        match result {
            Ok(value) => Some(value),
            Err(error) => {
                self.report_fatal(|file| file.problem_at(offset, error));
                None
            }
        }
    }

    /// Reports a fatal error at the start of a value.
    fn report<T>(&mut self, value: &Spanned<T>, message: UiText) {
        self.report_fatal(|file| file.error_at(&value.span(), message));
    }

    /// Adds an error, and marks the lesson as unplayable.
    fn report_fatal(&mut self, problem: impl FnOnce(&LessonFile) -> LessonProblem) {
        self.report_recoverable(problem);
        self.is_unplayable = true;
    }

    /// Adds an error that does not prevent playing the lesson. Errors beyond the limit are not even located.
    fn report_recoverable(&mut self, problem: impl FnOnce(&LessonFile) -> LessonProblem) {
        if self.problems.len() < MAX_PROBLEMS {
            self.problems.push(problem(&self.file));
        }
    }
}

/// If any diagram of the lesson is colored by term, all are, so that colors mean the same on each page.
fn unify_term_colors(initial: &mut Visibility, tasks: &mut [Task]) {
    let mut shows: Vec<&mut Visibility> =
        tasks.iter_mut().filter_map(|task| task.visibility.as_mut()).collect();
    shows.push(initial);

    let has_terms = shows.iter().any(|show| show.colors_by_term);
    for show in shows {
        show.colors_by_term = has_terms;
    }
}
