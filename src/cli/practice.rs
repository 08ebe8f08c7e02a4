//! `synod practice`: a round on the screen, cases as JSON, or an exam on paper.

use super::args::{Arguments, PracticeArguments};
use super::lab;
use super::play::target;
use super::report::{self, CommandResult, Output};
use crate::catalog::DEFAULT_PROTOCOL;
use crate::i18n::MessageCatalog;
use crate::model::Diagnostic;
use crate::practice::{Pool, Question, Rule, all_rules, rule, rules};
use crate::storage::settings::Settings;
use crate::tui::update;
use serde_json::{Value, json};
use sheet::Part;
use std::path::{Path, PathBuf};
use std::process::ExitCode;

mod sheet;

/// The default seed.
const SEED: u64 = 1;
/// The topic that stands for all rules about whole clusters and histories.
const CLUSTERS: &str = "clusters";

/// A round on the screen, an exam, or cases as JSON lines.
pub fn practice(
    arguments: &PracticeArguments,
    global: &Arguments,
    settings: Settings,
    catalog: &'static MessageCatalog,
) -> CommandResult {
    let topics = arguments.topics.iter().chain(&arguments.about).map(|name| name.trim());
    let topics: Vec<&str> = topics.filter(|name| !name.is_empty()).collect();
    // Programs that read the JSON of a protocol rely on every case having a node and a trace.
    let rules = about(&topics, !arguments.json)?;
    if !arguments.json && arguments.sheet.is_none() {
        let mut state = lab::state(global, settings, catalog)?;
        update::show_home(&mut state);
        if arguments.night {
            update::practice::open_night(&mut state);
        } else if arguments.saboteur {
            update::practice::open_sabotage(&mut state);
        } else {
            update::practice::open(&mut state, rules, false);
        }
        return lab::run(state, global);
    }
    let seed = arguments.seed.unwrap_or(SEED);
    if let Some(count) = arguments.sheet {
        let exam = sheet::Exam { rules, topics: &topics, count, seed, title: arguments.title.as_deref() };
        return write_exam(&exam, arguments, catalog);
    }
    let (mut pool, mut out) = (Pool::new(seed, rules), Output::new());
    for _ in 0..arguments.count {
        out.json(&as_json(&pool.question()?, catalog).to_string());
        if out.is_closed() {
            break;
        }
    }
    out.end()
}

/// Writes the exam, with its answer key at the end or in a file of its own.
fn write_exam(
    exam: &sheet::Exam<'_>,
    arguments: &PracticeArguments,
    catalog: &MessageCatalog,
) -> CommandResult {
    let (output, key) = (arguments.output.as_deref(), arguments.key.as_deref());
    if let Some((output, _)) = output.zip(key).filter(|(output, key)| resolved(output) == resolved(key)) {
        return Err(Diagnostic::plain("practice.sheet.same-file")
            .with("file", output.display().to_string())
            .into());
    }
    let (output, key) = (target(None, output)?, target(None, key)?);
    let sheet = sheet::Sheet::new(exam, catalog.language)?;
    let text = sheet.page(if key.is_some() { Part::Questions } else { Part::Both });
    if let Some(key) = key {
        key.write(&sheet.page(Part::Key), true)?;
    }
    match output {
        Some(output) => Ok(output.write(&text, true).map(|()| ExitCode::SUCCESS)?),
        None => report::print(text),
    }
}

/// The absolute path of a file that may not exist yet.
fn resolved(file: &Path) -> PathBuf {
    let in_folder = || Some(Path::new(".").join(file).parent()?.canonicalize().ok()?.join(file.file_name()?));
    file.canonicalize().ok().or_else(in_folder).unwrap_or_else(|| file.into())
}

/// The named rules, and all rules of the named protocols. The default is Raft. `with_clusters` says whether a protocol
/// includes its rules about whole clusters.
fn about(topics: &[&str], with_clusters: bool) -> Result<Vec<Rule>, Diagnostic> {
    let mut chosen = Vec::new();
    for topic in if topics.is_empty() { &[DEFAULT_PROTOCOL] } else { topics } {
        let protocol = crate::catalog::protocol(topic).map_or(*topic, |entry| entry.profile.name);
        let is_meant = |it: &Rule| {
            let is_cluster = rule(it.name).is_none();
            it.name == *topic
                || it.protocol == protocol && (with_clusters || !is_cluster)
                || *topic == CLUSTERS && is_cluster
        };
        let meant: Vec<Rule> = all_rules("").filter(is_meant).collect();
        if meant.is_empty() {
            let mut known: Vec<&str> = rules("").map(|rule| rule.protocol).collect();
            known.dedup();
            let known = known.into_iter().chain([CLUSTERS]).chain(all_rules("").map(|rule| rule.name));
            return Err(Diagnostic::unknown("practice.trouble.rule", topic, known));
        }
        chosen.extend(meant);
    }
    Ok(chosen)
}

fn as_json(question: &Question, catalog: &MessageCatalog) -> Value {
    let (case, givens) = (question.case(), question.givens());
    let answers = question.answers().enumerate();
    let answers =
        answers.map(|(index, it)| json!({"says": catalog.format(&it), "right": index == question.right()}));
    let rows = givens.rows(catalog).into_iter().map(|(name, cells)| json!({"name": name, "cells": cells}));
    json!({
        "protocol": question.rule().protocol, "rule": question.rule().name, "trap": question.trap(),
        "server": case.map(|case| case.me().name()),
        "from": case.and_then(|case| case.message()).map(|letter| letter.from().name()),
        "says": question.message_text().map(|message| catalog.format(&message)),
        "heard": question.facts().iter().map(|fact| catalog.format(fact)).collect::<Vec<_>>(),
        "asks": catalog.format(&question.asks()), "answers": answers.collect::<Vec<_>>(),
        "why": question.why(catalog), "trace": case.map(|case| case.trace()),
        "intro": catalog.format(&question.intro()),
        "table": {"headings": givens.headings(catalog), "rows": rows.collect::<Vec<_>>()},
    })
}
