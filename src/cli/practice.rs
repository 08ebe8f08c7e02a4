//! `synod practice`: a round on the screen, cases as JSON, or an exam on paper.
//!
//! A *rule* here is the subject of a kind of question, such as when a node grants its vote. A *case* is a question
//! about one step of one node; other questions are about a whole cluster or a client history. The user selects rules by
//! *topic*.

use super::args::{Arguments, PracticeArguments};
use super::lab;
use super::report::{CommandResult, Output};
use crate::catalog::DEFAULT_PROTOCOL;
use crate::i18n::MessageCatalog;
use crate::model::Diagnostic;
use crate::storage::settings::Settings;
use crate::teaching::practice::{
    ALL_PROTOCOLS, CasePool, PracticeRule, Question, all_rules, one_node_rule, one_node_rules,
};
use crate::tui::home::navigation;
use crate::tui::practice;
use serde_json::{Value, json};

mod exam_files;
mod shares;
mod sheet;

/// The default seed of `--json`. An exam has none, because students could print its key.
const DEFAULT_SEED: u64 = 1;
/// The topic that stands for all rules about whole clusters and histories.
const CLUSTERS: &str = "clusters";
/// The topic that stands for [`COURSE_RULES`].
const COURSE: &str = "course";
/// The rules that the course teaches. Raft and Paxos alternate, so that a short exam has both. Seeded exams depend on
/// this list, so it must not change.
const COURSE_RULES: &[&str] = &[
    "up-to-date",
    "promises",
    "commit",
    "adopts",
    "entries",
    "accepts",
    "votes",
    "takeover",
    "terms",
    "counts",
    "all-slots",
    "stable-leader",
    "slot-order",
    "safe-entries",
    "choosable",
    "electable",
    "possible-logs",
];

/// Which rules the name of a protocol stands for.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Scope {
    /// Only the rules about what one node does.
    SingleNodes,
    /// Also the rules about whole clusters and histories.
    Everything,
}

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
    let scope = if arguments.json { Scope::SingleNodes } else { Scope::Everything };
    let rules_by_topic = select_rules(&topics, scope)?;
    let rules = rules_by_topic.concat();

    if let Some(count) = arguments.sheet {
        let seed = arguments.seed.map_or_else(random_seed, Ok)?;
        let exam = sheet::ExamRequest {
            rules_by_topic,
            topics: &topics,
            count,
            seed,
            title: arguments.title.as_deref(),
        };
        return exam_files::write(&exam, arguments, catalog);
    }
    if arguments.json {
        let seed = arguments.seed.unwrap_or(DEFAULT_SEED);
        return print_questions(CasePool::new(seed, rules), arguments.count, catalog);
    }

    let mut state = lab::initial_state(global, settings, catalog)?;
    navigation::show_home(&mut state);
    if arguments.night {
        practice::update::open_night_shift(&mut state);
    } else if arguments.saboteur {
        practice::update::open_sabotage(&mut state);
    } else {
        practice::update::open_round(&mut state, rules);
    }
    lab::run(state, global)
}

fn random_seed() -> Result<u64, Diagnostic> {
    getrandom::u64()
        .map_err(|error| Diagnostic::from_key("practice.sheet.no-seed").with("why", error.to_string()))
}

/// Prints each question as one line of JSON.
fn print_questions(mut pool: CasePool, count: u64, catalog: &MessageCatalog) -> CommandResult {
    let mut out = Output::new();
    for _ in 0..count {
        out.json(&as_json(&pool.next_question()?, catalog).to_string());
        if out.is_closed() {
            break;
        }
    }
    out.end()
}

/// The rules that each topic stands for. Without topics, those of the default protocol.
fn select_rules(topics: &[&str], scope: Scope) -> Result<Vec<Vec<PracticeRule>>, Diagnostic> {
    let topics = if topics.is_empty() { &[DEFAULT_PROTOCOL] } else { topics };

    let mut selected = Vec::new();
    for &topic in topics {
        let mut matching: Vec<PracticeRule> =
            all_rules(ALL_PROTOCOLS).filter(|rule| is_in_topic(rule, topic, scope)).collect();
        if matching.is_empty() {
            return Err(unknown_topic(topic));
        }
        if topic == COURSE {
            matching.sort_by_key(|rule| COURSE_RULES.iter().position(|name| *name == rule.name));
        }
        selected.push(matching);
    }
    Ok(selected)
}

/// Whether a topic includes a rule. A topic is the name of a rule, the name of a protocol, [`COURSE`] or [`CLUSTERS`].
fn is_in_topic(candidate: &PracticeRule, topic: &str, scope: Scope) -> bool {
    let is_about_cluster = one_node_rule(candidate.name).is_none();
    if candidate.name == topic || (topic == CLUSTERS && is_about_cluster) {
        return true;
    }

    let protocol = crate::catalog::protocol(topic).map_or(topic, |entry| entry.profile.name);
    let is_included =
        if topic == COURSE { COURSE_RULES.contains(&candidate.name) } else { candidate.protocol == protocol };
    is_included && (scope == Scope::Everything || !is_about_cluster)
}

fn unknown_topic(topic: &str) -> Diagnostic {
    let mut topics: Vec<&str> = one_node_rules(ALL_PROTOCOLS).map(|rule| rule.protocol).collect();
    topics.dedup();
    topics.extend([COURSE, CLUSTERS]);
    topics.extend(all_rules(ALL_PROTOCOLS).map(|rule| rule.name));
    Diagnostic::unknown_word("practice.trouble.rule", topic, topics)
}

/// A question with its answers and its solution, for other programs.
fn as_json(question: &Question, catalog: &MessageCatalog) -> Value {
    let mut answers = Vec::new();
    for (index, answer) in question.answers().enumerate() {
        answers.push(json!({"says": catalog.format(&answer), "right": index == question.correct_index()}));
    }

    let given_state = question.given_state();
    let mut rows = Vec::new();
    for (name, cells) in given_state.rows(catalog) {
        rows.push(json!({"name": name, "cells": cells}));
    }

    // Only a question about one node has a case.
    let case = question.case();
    let facts: Vec<String> = question.extra_facts().iter().map(|fact| catalog.format(fact)).collect();
    json!({
        "protocol": question.rule().protocol,
        "rule": question.rule().name,
        "trap": question.trap_name(),
        "server": case.map(|case| case.learner_node().name()),
        "from": case.and_then(|case| case.message()).map(|message| message.from().name()),
        "says": question.message_text().map(|message| catalog.format(&message)),
        "heard": facts,
        "asks": catalog.format(&question.question_text()),
        "answers": answers,
        "why": question.explanation(catalog),
        "trace": case.map(|case| case.trace_lines()),
        "intro": catalog.format(&question.intro()),
        "table": {"headings": given_state.headings(catalog), "rows": rows},
    })
}
