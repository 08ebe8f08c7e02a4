//! Where an exam and its answer key are written. They never share a file, so that handing out the exam gives nothing
//! away.

use super::sheet::{self, ExamPart, ExamRequest, Sheet};
use crate::cli::args::PracticeArguments;
use crate::cli::outputs::OutputKind;
use crate::cli::report::{self, CommandResult};
use crate::cli::script::open_output;
use crate::i18n::MessageCatalog;
use crate::model::{Diagnostic, UiText};
use std::path::{Path, PathBuf};

/// Writes the exam and its key, and tells the teacher whatever the command line does not show.
pub fn write(
    exam: &ExamRequest<'_>,
    arguments: &PracticeArguments,
    catalog: &MessageCatalog,
) -> CommandResult {
    let key_path = arguments.key.clone().or_else(|| key_beside(arguments.output.as_deref()?));
    if let (Some(exam), Some(key)) = (&arguments.output, &key_path)
        && resolved(exam) == resolved(key)
    {
        return Err(Diagnostic::from_key("practice.sheet.same-file")
            .with("file", key.display().to_string())
            .into());
    }
    let exam_file = open_output(None, arguments.output.as_deref(), OutputKind::Page)?;

    let sheet = Sheet::new(exam, catalog.language)?;
    let key_file =
        open_output(None, key_path.as_deref(), OutputKind::AnswerKey { fingerprint: &sheet.fingerprint })?;
    let page = |part| OutputKind::Page.with_checksum_comment(&sheet.page(part));
    if let Some(key_file) = key_file {
        report::replace_file(key_file, page(ExamPart::AnswerKey))?;
    }
    let status = report::write_or_print(exam_file, &page(ExamPart::Questions))?;

    if arguments.seed.is_none() {
        report::print_notice(
            &UiText::plain("practice.sheet.seed").with("seed", exam.seed.to_string()),
            catalog,
        );
    }
    if arguments.key.is_none() {
        let notice = match key_path {
            Some(file) => UiText::plain("practice.sheet.key-beside").with("file", file.display().to_string()),
            None => {
                UiText::plain("practice.sheet.no-key").with("command", key_command(exam, &sheet, catalog))
            }
        };
        report::print_notice(&notice, catalog);
    }
    Ok(status)
}

/// `exam-key.html` for `exam.html`. A device such as `/dev/stdout` has no files beside it.
fn key_beside(exam: &Path) -> Option<PathBuf> {
    if exam.starts_with("/dev") && exam.extension().is_none() {
        return None;
    }

    let mut name = exam.file_stem()?.to_os_string();
    name.push("-key");
    if let Some(extension) = exam.extension() {
        name.push(".");
        name.push(extension);
    }
    Some(exam.with_file_name(name))
}

/// The command that writes the key of a printed exam. The fingerprint in the files' names keeps other exams safe.
fn key_command(exam: &ExamRequest<'_>, sheet: &Sheet, catalog: &MessageCatalog) -> String {
    let command = sheet::command_to_regenerate(exam, catalog.language);
    let name = format!("exam-{}", sheet.fingerprint);
    format!("{command} -o {name}.html --key {name}-key.html")
}

/// The absolute path of a file that may not exist yet.
fn resolved(file: &Path) -> PathBuf {
    file.canonicalize().ok().or_else(|| resolve_folder_of(file)).unwrap_or_else(|| file.into())
}

/// The path of a file with only its folder made absolute.
fn resolve_folder_of(file: &Path) -> Option<PathBuf> {
    let folder = Path::new(".").join(file).parent()?.canonicalize().ok()?;
    Some(folder.join(file.file_name()?))
}
