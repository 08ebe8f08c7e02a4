//! `synod progress`: the finished lessons of the learner, or for teachers those of several learners or of a [`class`].
//! Nothing is sent anywhere: progress is one file that can be copied. `reset` deletes it and keeps a backup.

use super::args::ProgressArguments;
use super::report::{self, CommandResult};
use crate::i18n::MessageCatalog;
use crate::i18n::text_layout::{pad, width};
use crate::lesson::library;
use crate::model::lookalike::fold_char;
use crate::model::text::{join, plain};
use crate::model::{Diagnostic, UiText};
use crate::practice::Mastery;
use crate::progress::record::{LessonRecord, Progress};
use crate::progress::store;
use crate::session::incidents::incidents;
use crate::storage::settings::Settings;
use assignment::{Assigned, most_missed};
use serde_json::json;
use std::borrow::Cow;
use std::path::Path;
use students::Student;

mod assignment;
mod class;
mod students;

/// A learner's name, from the file name, and progress.
type Learner = (String, Progress);

/// Prints the progress. The file is not changed, because another synod may be using it.
pub fn show(arguments: &ProgressArguments, settings: &Settings, catalog: &MessageCatalog) -> CommandResult {
    let ProgressArguments { files, json, csv, .. } = arguments;
    // These commands existed in version 0.1.0.
    let is_gone = |word: &String| ["export", "import"].contains(&&**word) && !Path::new(word).exists();
    if files.first().is_some_and(is_gone) {
        let file = settings.folder().map(|folder| folder.join(store::FILE).display().to_string());
        return Err(Diagnostic::plain("error.gone-export").with("file", file.unwrap_or_default()).into());
    }
    if !arguments.lessons.is_empty() || files.iter().any(|file| Path::new(file).is_dir()) {
        return show_class(arguments, settings, catalog);
    }
    let learners = files.iter().map(|file| Ok((name(file), store::read_progress_file(file)?)));
    let mut learners = learners.collect::<Result<Vec<Learner>, Diagnostic>>()?;
    if files.is_empty() {
        learners.push((String::new(), own_progress(settings)?));
    }
    let text = match &*learners {
        _ if *csv => for_spreadsheets(table(&learners)),
        [(_, own)] if *json && files.is_empty() => return report::print_json(&json_text(&json!(own))),
        _ if *json => {
            let one = |(name, progress): &Learner| json!({ "learner": name, "progress": progress });
            return report::print_json(&json_text(&json!(learners.iter().map(one).collect::<Vec<_>>())));
        }
        [(_, own)] if files.is_empty() => {
            let lessons = own.lessons.iter().map(|(id, it)| about(id, it, catalog));
            lessons
                .chain(
                    own.practice().rules.iter().map(|(rule, mastery)| mastery_line(rule, mastery, catalog)),
                )
                .collect()
        }
        _ => by_file(&learners, catalog),
    };
    let text = if text.is_empty() { format!("{}\n", catalog.get("kept.nothing")) } else { text };
    report::print(text)
}

fn own_progress(settings: &Settings) -> Result<Progress, Diagnostic> {
    let (progress, message) = Progress::read_from(settings.folder());
    message.map_or(Ok(progress), |message| Err(Diagnostic::new(message)))
}

/// Prints a row for each student. Without files, the only student is the user.
fn show_class(arguments: &ProgressArguments, settings: &Settings, catalog: &MessageCatalog) -> CommandResult {
    let mut lessons = Assigned::named(&arguments.lessons)?;
    let mut students = students::find(&arguments.files)?;
    if arguments.files.is_empty() {
        let file = settings.folder().map(|folder| folder.join(store::FILE).display().to_string());
        let (name, progress) = (catalog.get("class.you").into(), Ok(own_progress(settings)?));
        students.push(Student { name, file: file.unwrap_or_default(), progress });
    }
    if arguments.lessons.is_empty() {
        lessons =
            Assigned::begun(&students.iter().filter_map(|it| it.progress.as_ref().ok()).collect::<Vec<_>>());
    }
    let class = class::Report { students: &students, lessons: &lessons, catalog };
    report::print(match (arguments.csv, arguments.json) {
        (true, _) => class.csv(),
        (_, true) => return report::print_json(&class.json()),
        _ => class.table(),
    })
}

/// Formats JSON, and also escapes the control characters that JSON allows but terminals act on.
fn json_text(value: &serde_json::Value) -> String {
    let escape = |ch: char| match ch {
        '\u{7f}'..='\u{9f}' => format!("\\u{:04x}", u32::from(ch)),
        _ => ch.to_string(),
    };
    format!("{value:#}\n").chars().map(escape).collect()
}

/// The name of a learner: the file name, or that of the folder for a `progress.toml`.
fn name(file: &str) -> String {
    let path = Path::new(file);
    let mut stem = path.file_stem().unwrap_or_default().to_string_lossy().into_owned();
    // A mail program may have added an extension, as in `ann.toml.txt`.
    if stem.to_ascii_lowercase().ends_with(".toml") {
        stem.truncate(stem.len() - ".toml".len());
    }
    if !stem.is_empty() && !stem.eq_ignore_ascii_case("progress") {
        return plain(&stem).into_owned();
    }

    match path.parent().and_then(Path::file_name) {
        Some(folder) => plain(&folder.to_string_lossy()).into_owned(),
        None => file.into(),
    }
}

/// Who has finished which lessons, and the questions with the most wrong answers.
fn by_file(learners: &[Learner], catalog: &MessageCatalog) -> String {
    let columns = learners.iter().map(|(name, _)| width(name)).max().unwrap_or(0);
    let mut text = String::new();
    for (name, progress) in learners {
        let mut message = Vec::new();
        for (key, finished) in [("kept.finished", true), ("kept.begun", false)] {
            let lessons = progress.lessons.iter().filter(|(_, record)| record.finished == finished);
            let lessons: Vec<_> =
                lessons.map(|(name, _)| title(name, catalog).unwrap_or(plain(name))).collect();
            if !lessons.is_empty() {
                message.push(format!(
                    "{} {}: {}",
                    lessons.len(),
                    catalog.get(key),
                    lessons.join(&catalog.comma())
                ));
            }
        }
        let message =
            if message.is_empty() { catalog.get("kept.nothing").into() } else { message.join("; ") };
        text += &format!("{}  {message}\n", pad(name, columns, ""));
    }
    let class: Vec<&Progress> = learners.iter().map(|(_, progress)| progress).collect();
    text + &class::missed_text(&most_missed(&Assigned::begun(&class), &class), catalog)
}

/// The title of a known lesson by the name of its record.
fn title(name: &str, catalog: &MessageCatalog) -> Option<Cow<'static, str>> {
    let id = name.split_once('/').map_or(name, |(id, _)| id);
    let card = library().iter().find(|card| card.id == name);
    let incident =
        || incidents().any(|known| known == id).then(|| catalog.get(&format!("incident.{id}")).to_string());
    card.map(|card| card.title(catalog.language).into()).or_else(|| incident().map(Cow::Owned))
}

/// Adds a byte order mark to non-ASCII text, which spreadsheets need to recognize UTF-8.
fn for_spreadsheets(table: String) -> String {
    if table.is_ascii() { table } else { format!("\u{feff}{table}") }
}

/// CSV with one row per answer, or per lesson without answers.
fn table(learners: &[Learner]) -> String {
    let mut text = String::from("learner,lesson,finished,best,hints,question,answer,right\n");
    for (name, progress) in learners {
        for (lesson, record) in &progress.lessons {
            let best = record.best.map_or(String::new(), |best| best.to_string());
            let hints = record.hints.values().sum::<usize>().to_string();
            let head = [name, lesson, &record.finished.to_string(), &best, &hints];
            let head = head.map(|text| field(text)).join(",");
            for (task, answer) in &record.answers {
                text += &format!("{head},{},{},{}\n", field(task), field(&answer.option), answer.right);
            }
            if record.answers.is_empty() {
                text += &format!("{head},,,\n");
            }
        }
    }
    text
}

/// A CSV field. Spreadsheets must not read any part of it as a formula.
fn field(text: &str) -> String {
    // A spreadsheet that splits at `;` ignores quotes that do not begin its own cell, so each part gets a mark.
    let text = join(plain(text).split(';').map(marked_as_text), ";");
    if text.contains([',', ';', '"']) { format!("\"{}\"", text.replace('"', "\"\"")) } else { text }
}

/// Puts an apostrophe before a cell that would be a formula.
fn marked_as_text(cell: &str) -> String {
    let content = cell.trim_start_matches(|ch: char| ch.is_whitespace() || ch == '"');
    let first = content.chars().next().map(fold_char);
    if matches!(first, Some('=' | '+' | '-' | '@')) { format!("'{cell}") } else { cell.into() }
}

fn about(id: &str, record: &LessonRecord, catalog: &MessageCatalog) -> String {
    let state = match record {
        LessonRecord { finished: true, .. } => "kept.finished",
        LessonRecord { known: true, .. } => "learn.known",
        _ => "kept.begun",
    };
    let title = title(id, catalog).map(String::from);
    let mut parts = vec![UiText::plain(state)];
    let task = record.task.as_ref().filter(|_| !record.finished);
    parts.extend(task.map(|task| UiText::plain("kept.task").with("task", plain(task).into_owned())));
    let par = library().iter().find(|card| card.id == id).and_then(|card| card.par());
    parts.extend(record.best.map(|best| match par {
        Some(par) => UiText::plain("kept.best-par").with("count", best).with("par", par),
        None => UiText::plain("kept.best").with("count", best),
    }));
    if !record.answers.is_empty() {
        let right = record.answers.values().filter(|answer| answer.right).count();
        parts.push(UiText::plain("kept.answers").with("right", right).with("count", record.answers.len()));
    }
    let hints: usize = record.hints.values().sum();
    if hints > 0 {
        parts.push(UiText::plain("kept.hints").with("count", hints));
    }
    let text = title.into_iter().chain(parts.iter().map(|part| catalog.format(part)));
    format!("{:<22} {}\n", plain(id), join(text, "  "))
}

fn mastery_line(rule: &str, mastery: &Mastery, catalog: &MessageCatalog) -> String {
    let name = plain(catalog.get(&format!("practice.rule.{rule}"))).into_owned();
    let values = [("right", u64::from(mastery.right).into()), ("asked", u64::from(mastery.asked).into())];
    let key = if mastery.is_mastered() { "practice.sure" } else { "practice.not-sure" };
    format!("{} {}\n", pad(&name, 22, ""), catalog.fill(key, &values))
}

/// Deletes the progress of a lesson or of all lessons, and prints where the backup is.
pub fn reset(lesson: Option<&str>, settings: &Settings, catalog: &MessageCatalog) -> CommandResult {
    let (mut store, message) = Progress::open(settings.folder());
    let backup = store.reset(lesson)?;
    message.iter().for_each(|message| report::notice(message, catalog));
    let saying = match backup {
        Some(backup) => UiText::plain("kept.forgotten").with("file", backup.display().to_string()),
        None => UiText::plain("kept.nothing-to-forget"),
    };
    report::print(format!("{}\n", catalog.format(&saying)))
}

/// Merges the progress of another file. Fails if the result cannot be saved.
pub fn take(file: &str, settings: &Settings, catalog: &MessageCatalog) -> CommandResult {
    let done = store::read_progress_file(file)?;
    let (mut store, text) = Progress::open(settings.folder());
    let mut warnings: Vec<UiText> = text.into_iter().chain(store.take_in(done)).collect();
    let failure = warnings.pop_if(|_| !store.is_saved());
    warnings.iter().for_each(|text| report::notice(text, catalog));
    failure.map_or(Ok(()), |failure| Err(Diagnostic::new(failure)))?;
    report::print(format!("{}\n", catalog.get("browser.taken-in")))
}
