//! `synod write`: creates a template for a server in a programming language, or a complete server.

use super::external_server::{LANGUAGES, ProgramLanguage};
use super::report::{self, CommandResult};
use crate::catalog;
use crate::i18n::MessageCatalog;
use crate::model::{Diagnostic, UiText};
use include_dir::{Dir, include_dir};
use std::path::Path;

/// One file per protocol and language. A language may have a `common` file, which ends each of its templates.
static TEMPLATES: Dir<'_> = include_dir!("$CARGO_MANIFEST_DIR/assets/templates/server");
/// The handlers of a correct server, for each template.
static SOLUTIONS: Dir<'_> = include_dir!("$CARGO_MANIFEST_DIR/assets/templates/solved");

/// The comments of a template that its handlers lie between.
const HANDLERS_BEGIN: &str = "The handlers begin here.";
const HANDLERS_END: &str = "The rest of this file connects your handlers to synod";

/// The beginning of the line that tells the learner what to do first.
const FIRST_STEP: &str = "Start with ";

/// Creates the file and prints the first steps. Existing files are not overwritten.
pub fn write(language: &str, protocol: &str, solved: bool, catalog: &MessageCatalog) -> CommandResult {
    let protocol = catalog::protocol(protocol)?.profile.name;
    let language = find_language(language)?;
    let file = language.server_file_name(protocol);
    let command = language.run_command(protocol);

    let Some(template) = embedded_text(&TEMPLATES, &file) else {
        let supported = catalog::names().filter(|name| TEMPLATES.contains(language.server_file_name(name)));
        return Err(Diagnostic::unknown_word("write.protocol", protocol, supported).into());
    };
    if Path::new(&file).symlink_metadata().is_ok() {
        return Err(Diagnostic::about_word("write.there", &file).with("command", command).into());
    }

    let mut text = match embedded_text(&SOLUTIONS, &file) {
        Some(handlers) if solved => {
            let first_step =
                format!("Change a rule, and see what fails: synod what-if {protocol} --server \"{command}\"");
            with_handlers(template, handlers, &first_step)
        }
        _ => language.with_platform_command(template, protocol),
    };
    if let Some(common) = embedded_text(&TEMPLATES, &format!("common.{}", language.extension)) {
        text += &format!("\n{common}");
    }
    report::create_file(&file, &text)?;

    let key = if solved { "write.solved".into() } else { format!("write.{protocol}") };
    let message = UiText::plain(key).with("file", file).with("protocol", protocol).with("command", command);
    report::print(catalog.format(&message) + "\n")
}

fn find_language(name: &str) -> Result<&'static ProgramLanguage, Diagnostic> {
    let names = LANGUAGES.iter().map(|language| language.name);
    let language = LANGUAGES.iter().find(|language| language.name == name);
    language.ok_or_else(|| Diagnostic::unknown_word("write.language", name, names))
}

fn embedded_text(folder: &'static Dir<'static>, file: &str) -> Option<&'static str> {
    folder.get_file(file)?.contents_utf8()
}

/// Replaces a template's empty handlers, and its advice on what to do first.
fn with_handlers(template: &str, handlers: &str, first_step: &str) -> String {
    let mut text = String::new();
    let mut lines = template.lines().peekable();
    while let Some(line) = lines.next() {
        if let Some((comment, _)) = line.split_once(FIRST_STEP) {
            text += &format!("{comment}{first_step}\n");
        } else if line.ends_with(HANDLERS_BEGIN) {
            // Skip the empty handlers.
            while lines.next_if(|line| !line.contains(HANDLERS_END)).is_some() {}

            // As many empty lines follow the handlers as precede them: two in Python, and one elsewhere.
            let after_last_line = text.trim_end().len() + "\n".len();
            let empty_lines = text[after_last_line..].to_owned();
            text += handlers;
            text += &empty_lines;
        } else {
            text += &format!("{line}\n");
        }
    }
    text
}
