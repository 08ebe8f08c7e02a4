//! `synod judge`: finds the steps of a trace that Raft does not allow. For a directory, it prints a table of
//! all traces.

use super::report::{self, CommandResult, Failure, Output};
use crate::conformance::Renames;
use crate::i18n::MessageCatalog;
use crate::judge::input::TraceNote;
use crate::judge::verdict::{self, JudgeOptions, Judgement, VerdictKind, worst_of};
use crate::model::Diagnostic;
use crate::session::Stop;
use serde_json::json;
use std::path::Path;
use std::process::ExitCode;

mod students;

pub fn options(strict: bool, allowed: &[String], renames: &[String]) -> Result<JudgeOptions, Failure> {
    Ok(JudgeOptions { allowed: allowed.to_vec(), strict, renames: Renames::parse(renames)? })
}

pub fn judge(
    files: &[String],
    json: bool,
    options: &JudgeOptions,
    catalog: &MessageCatalog,
) -> CommandResult {
    if let [folder] = files
        && Path::new(folder).is_dir()
    {
        return students::table(Path::new(folder), json, options, catalog);
    }
    let runs = verdict::judge(files, options)?;
    if json {
        let mut all: Vec<_> = runs.iter().map(|run| run.json(catalog)).collect();
        let worst = worst_of(&runs);
        let mut text = all[worst].clone();
        if all.len() > 1 {
            all.iter_mut().zip(&runs).for_each(|(text, run)| text["begins"] = json!(run.begins()));
            text["runs"] = json!(all);
        }
        report::print_json(&format!("{text:#}\n"))?;
    } else {
        let mut out = Output::new();
        for line in summarize(&runs, catalog) {
            out.line(line);
        }
        if runs.iter().any(|run| run.place().is_some()) && !files.iter().any(|file| file == "-") {
            let command =
                format!("synod lab {}", files.iter().map(|file| quoted(file)).collect::<Vec<_>>().join(" "));
            let field = options.renames.header_field();
            let key = if field.is_some() { "judge.see-renamed" } else { "judge.see" };
            out.line(catalog.fill(key, &[("command", command.into()), ("field", field.into())]));
        }
        out.end()?;
    }
    let code = match runs[worst_of(&runs)].outcome() {
        VerdictKind::Wrong | VerdictKind::Stuck => 1,
        VerdictKind::Unread => 2,
        VerdictKind::Incomplete | VerdictKind::Partly | VerdictKind::Right => 0,
    };
    // The program ends soon, and freeing a long run takes time.
    std::mem::forget(runs);
    Ok(ExitCode::from(code))
}

/// The result of all runs. If there are several: their number, and those with errors, the worst first.
fn summarize(runs: &[Judgement], catalog: &MessageCatalog) -> Vec<String> {
    if let [run] = runs {
        return run.lines(catalog);
    }
    let is_right = |run: &&Judgement| run.outcome() <= VerdictKind::Partly;
    let (right, all) = (runs.iter().filter(is_right).count(), runs.len());
    let count = [("count", all.into()), ("right", right.into())];
    let is_inconclusive = runs[worst_of(runs)].outcome() == VerdictKind::Incomplete;
    let mut text =
        vec![catalog.fill(if is_inconclusive { "judge.runs-inconclusive" } else { "judge.runs" }, &count)];
    let mut others: Vec<_> = (1_u64..).zip(runs).filter(|(_, run)| !is_right(run)).collect();
    others.sort_by_key(|(_, run)| std::cmp::Reverse(run.severity()));
    for (number, run) in others {
        let place = [("number", number.into()), ("place", run.begins().into())];
        text.push(format!("\n{}", catalog.fill("judge.run", &place)));
        text.extend(run.lines(catalog));
    }
    // The reasons for unchecked steps are usually the same in all runs.
    if let Some(run) = runs.iter().find(|run| run.outcome() == VerdictKind::Partly).filter(|_| right == all) {
        text.extend(run.lines(catalog).into_iter().skip(1));
    }
    text
}

/// Quotes a name for a shell.
pub(super) fn quoted(name: &str) -> String {
    let is_plain = |ch: char| ch.is_alphanumeric() || "-_./+=:,@%".contains(ch);
    match name.chars().all(is_plain) && !name.is_empty() {
        true => name.into(),
        false => format!("'{}'", name.replace('\'', r"'\''")),
    }
}

impl From<TraceNote> for Failure {
    fn from(note: TraceNote) -> Failure {
        Failure::at(&note.file, note.line, Stop::Trouble(*note.trouble))
    }
}

impl From<Result<TraceNote, Diagnostic>> for Failure {
    fn from(error: Result<TraceNote, Diagnostic>) -> Failure {
        error.map_or_else(Failure::from, Failure::from)
    }
}
