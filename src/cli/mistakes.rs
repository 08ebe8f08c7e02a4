//! Adds the command that was meant to the error for a mistaken command line.
//!
//! Nothing here changes what a valid line does. [`line`](mod@line) splits the line, [`kind`] tells what each word is, and
//! [`repair`](mod@repair) puts the words where a command takes them.

use super::args::{Arguments, CliCommand};
use super::help::pages::Page;
use super::report::Failure;
use crate::i18n::MessageCatalog;
use crate::model::text::{join, nearest};
use crate::model::{Datum, Diagnostic};
use crate::session::Stop;
use clap::Command;
use kind::{Kind, file_kind};
use line::{Line, find_option, grammar};
use std::ffi::OsString;
use std::path::Path;

mod kind;
mod line;
mod repair;

/// The extensions of pictures and documents that `synod diagram` cannot write.
const FOREIGN_FORMATS: [&str; 11] =
    ["png", "jpg", "jpeg", "gif", "webp", "bmp", "pdf", "eps", "html", "docx", "pptx"];

/// The command that a line names, with its subcommand.
pub fn command_words(arguments: &[OsString]) -> Vec<String> {
    let program = grammar();
    let line = Line::split(arguments, &program);
    let Some(command) = line.command.as_ref().and_then(|name| program.find_subcommand(name)) else {
        return Vec::new();
    };

    let subcommand = line.words.first().and_then(|word| command.find_subcommand(word));
    std::iter::once(command).chain(subcommand).map(|command| command.get_name().into()).collect()
}

/// Refuses a file of the wrong type, for the commands that would otherwise misread it line by line or miswrite it.
pub fn check_files(arguments: &Arguments) -> Result<(), Failure> {
    let (command, files, wrong): (&str, Vec<String>, &[Kind]) = match &arguments.command {
        Some(CliCommand::Check { paths, .. }) => {
            let files = paths.iter().map(|path| path.display().to_string());
            ("check", files.collect(), &[Kind::Script, Kind::Trace, Kind::History, Kind::Progress])
        }
        Some(CliCommand::Judge { files, .. }) => {
            ("judge", files.clone(), &[Kind::Script, Kind::LessonFile, Kind::History])
        }
        Some(CliCommand::Linearizable(own)) => {
            ("linearizable", vec![own.file.clone()], &[Kind::Script, Kind::LessonFile])
        }
        Some(CliCommand::Diagram(own)) if own.format.is_none() => {
            return own.output.as_deref().map_or(Ok(()), check_diagram_format);
        }
        _ => return Ok(()),
    };

    match &files[..] {
        [file] => match file_kind(file) {
            Some(kind) if wrong.contains(&kind) => Err(wrong_file(file, kind, command).into()),
            _ => Ok(()),
        },
        // Among several files, each gets its own verdict.
        _ => Ok(()),
    }
}

fn check_diagram_format(output: &Path) -> Result<(), Failure> {
    let extension = output.extension().unwrap_or_default().to_string_lossy().to_lowercase();
    if !FOREIGN_FORMATS.contains(&&*extension) {
        return Ok(());
    }

    let error = Diagnostic::word("usage.diagram-format", &extension);
    Err(Diagnostic { nearest: Some(output.with_extension("svg").display().to_string()), ..error }.into())
}

fn wrong_file(file: &str, kind: Kind, command: &str) -> Diagnostic {
    let key = match kind {
        Kind::Script => "usage.is-script",
        Kind::Trace => "usage.is-trace",
        Kind::History => "usage.is-history",
        Kind::Progress => "usage.is-progress",
        _ => "usage.is-lesson",
    };
    Diagnostic::word(key, file).with("name", command.to_string())
}

/// Adds a second line to a failure: the command that was meant, or else where to read about the typed one.
pub fn advise(mut failure: Failure, arguments: &[OsString], catalog: &MessageCatalog) -> Failure {
    let Stop::Trouble(error) = &mut failure.stop else { return failure };
    if !failure.health.is_empty() {
        return failure;
    }

    let program = grammar();
    let line = Line::split(arguments, &program);
    let Some(meant) = repair::repair(&line, &program, catalog.language) else {
        suggest_spelling(error, &line, &program);
        failure.health = usage_advice(error, &line, &program, catalog).unwrap_or_default();
        return failure;
    };

    // A guess at the spelling would contradict the command below it.
    error.nearest = None;
    error.what.values.retain(|(name, _)| *name != "all");
    if let Some(error) = misplaced_file(&line) {
        failure = error.into();
    }
    failure.health = catalog.fill("usage.try", &[("command", format!("synod {meant}").into())]);
    failure
}

/// The error for the first file that the typed command does not read.
fn misplaced_file(line: &Line) -> Option<Diagnostic> {
    let command = line.command.as_deref()?;
    line.words.iter().find_map(|word| {
        let kind = file_kind(word)?;
        match repair::flag_for(command, kind) {
            Some(_) => None,
            None => Some(wrong_file(word, kind, command)),
        }
    })
}

/// Suggests the command or option that is spelled nearly like an unknown one. Clap's own suggestions can be far off.
fn suggest_spelling(error: &mut Diagnostic, line: &Line, program: &Command) {
    let command = line.command.as_ref().and_then(|name| program.find_subcommand(name)).unwrap_or(program);
    let Some((_, word)) = error.what.values.iter().find(|(name, _)| *name == "word") else { return };
    let word = word.to_string();

    if error.what.key == "usage.command" {
        error.nearest = nearest(&word, command.get_subcommands().map(Command::get_name)).map(String::from);
    } else if error.what.key == "usage.argument" && word.starts_with("--") {
        let longs = command.get_arguments().filter_map(|argument| argument.get_long_and_visible_aliases());
        error.nearest =
            nearest(word.trim_start_matches('-'), longs.flatten()).map(|long| format!("--{long}"));
    }
}

/// The second line of an error in the arguments that has no correction of its own.
fn usage_advice(
    error: &Diagnostic,
    line: &Line,
    program: &Command,
    catalog: &MessageCatalog,
) -> Option<String> {
    let lists_values = error.what.values.iter().any(|(name, _)| *name == "all");
    let is_explained = error.nearest.is_some() || lists_values || error.what.key.starts_with("usage.is-");
    if !error.what.key.starts_with("usage.") || is_explained {
        return None;
    }
    let Some(page) = line.command.as_deref().and_then(Page::find) else {
        return Some(catalog.get("error.see-help").into());
    };

    let command = program.find_subcommand(page.name)?;
    let name = ("name", Datum::from(page.name.to_string()));
    if line.options.iter().any(|option| find_option(command, &option.flag).is_none()) {
        let own = command.get_arguments().filter(|argument| !argument.is_global_set());
        let flags = own.filter_map(|argument| Some(format!("--{}", argument.get_long()?)));
        return Some(catalog.fill("usage.its-options", &[name, ("right", join(flags, ", ").into())]));
    }

    let example = page.examples.iter().find(|example| !example.is_empty())?;
    Some(catalog.fill("usage.example", &[name, ("command", page.command_line(example).into())]))
}
