//! Explanations are claims, and this test tries to refute them.
//!
//! It asks every question in random states of every protocol. Sentences about the past and the present are compared
//! with the trace ([`past`], [`slots`], [`answers`], [`losses`], [`timeouts`], [`attempts`]), and predictions with
//! continuations ([`future`], [`trials`], [`outlook`]). [`questions`] checks the premise of each question of the lab. A
//! sentence without a check fails the test, so a new kind of sentence needs a new check. [`views`] checks what `show`
//! prints, and that no sentence contains the signs of a table.

use crate::common::random::Rng;
use crate::common::tier::{FULL, by_tier};
use std::collections::{BTreeMap, BTreeSet};
use synod::catalog::PROTOCOLS;
use synod::explain::why::{CausalHistory, NonEvent, Subject, health};
use synod::i18n::Language;
use synod::model::{Datum, NodeId, NodeSet, QuestionArgument, Request, RequestStatus, UiText};

mod answers;
mod attempts;
mod ballots;
mod committed;
mod examples;
mod future;
mod inspector;
mod losses;
mod obstacles;
mod outlook;
mod past;
mod questions;
mod rounds;
mod runs;
mod screen;
mod slots;
mod standings;
mod steps;
mod timeouts;
mod trials;
mod views;

use runs::Run;

/// What a sentence answers.
#[derive(Debug)]
enum Question {
    Why(Subject),
    WhyNot(&'static str, Vec<Datum>),
    Health,
    /// A question of the lab.
    Offered,
}

/// One sentence of an answer.
struct Claim<'a> {
    run: &'a Run,
    question: &'a Question,
    text: &'a UiText,
}

impl Claim<'_> {
    fn value(&self, name: &str) -> Datum {
        let found = self.text.arguments.iter().find(|(known, _)| *known == name);
        found.map_or(Datum::Nothing, |(_, value)| value.clone())
    }

    fn node(&self, name: &str) -> NodeId {
        let Datum::Node(node) = self.value(name) else { panic!("{:?} has no {name}", self.text) };
        node
    }

    fn nodes(&self, name: &str) -> NodeSet {
        let Datum::Nodes(nodes) = self.value(name) else { panic!("{:?} has no {name}", self.text) };
        nodes
    }

    fn number(&self, name: &str) -> u64 {
        let Datum::Number(number) = self.value(name) else { panic!("{:?} has no {name}", self.text) };
        number
    }
}

/// Every `why-not` question of the protocol, with every combination of arguments.
fn why_not_questions(run: &Run) -> Vec<NonEvent> {
    let facts = run.now();
    let mut all = Vec::new();
    for known in facts.profile.why_not {
        let mut lists: Vec<Vec<Datum>> = vec![Vec::new()];
        for blank in known.parameters {
            let values: Vec<Datum> = match blank {
                QuestionArgument::Index => (1..=3_u64).map(Datum::from).collect(),
                QuestionArgument::Value => facts.safety.requested().into_iter().map(Datum::from).collect(),
                _ => facts.config.node_ids().map(Datum::from).collect(),
            };
            let longer = |list: &Vec<Datum>| {
                values.iter().map(|value| [list.clone(), vec![value.clone()]].concat()).collect::<Vec<_>>()
            };
            lists = lists.iter().flat_map(longer).collect();
        }
        all.extend(lists.into_iter().map(|values| NonEvent::ProtocolQuestion(known, values)));
    }
    all
}

/// Every node with its fields and first entries, every seventh message, every request and the choice.
fn why_questions(run: &Run) -> Vec<Subject> {
    let (facts, profile) = (run.now(), run.now().profile);
    let entries = profile.log_field.into_iter().flat_map(|log| (1..=3).map(|index| log.index(index)));
    let parts: Vec<_> = profile.why_fields().map(|field| field.whole()).chain(entries).collect();
    let parts =
        facts.config.node_ids().flat_map(|node| parts.iter().map(move |part| Subject::Field(node, *part)));
    let messages = run.sent().step_by(7).map(|message| Subject::Message(message.id()));
    let requests = (1..=facts.clients.len() + 1).map(|request| Subject::ClientReply { request });
    let chosen =
        profile.facts.iter().any(|fact| fact.signature.name == "chosen").then_some(Subject::ChosenValues);
    let nodes = facts.config.node_ids().map(Subject::Node);
    let violations = facts.safety.violations.iter().map(|violation| Subject::Violation(violation.guarantee));
    parts.chain(nodes).chain(messages).chain(requests).chain(chosen).chain(violations).collect()
}

fn answers(run: &Run) -> Vec<(Question, Vec<UiText>)> {
    let (facts, mut past) = (run.session.facts(), CausalHistory::new(run.session.history()));
    let mut all =
        vec![(Question::Health, health::summary_at(run.session.cluster(), run.session.cluster().time()))];
    for question in why_not_questions(run) {
        let sentences = question.answer(&mut past, &facts).sentences;
        assert!(!sentences.is_empty(), "no answer to `{question}` after\n{}", run.session.script());
        let NonEvent::ProtocolQuestion(known, values) = question else { continue };
        trials::check_first_obstacle(run, known.name, &values, &sentences);
        losses::check_wipe_is_named(run, known.name, &values, &sentences);
        // In Raft, both words ask the same.
        let word = if known.name == "apply" && facts.profile.name == "raft" { "commit" } else { known.name };
        all.push((Question::WhyNot(word, values), sentences));
    }
    for subject in why_questions(run) {
        let sentences = subject
            .answer(&mut past, &facts)
            .map_or_else(|error| vec![error.message], |answer| answer.sentences);
        let request = if let Subject::ClientReply { request: number } = subject {
            facts.clients.get(number - 1)
        } else {
            None
        };
        if let Subject::Violation(id) = subject {
            check_bug_is_named(run, id, &sentences);
        }

        // A pending write is explained by the `why-not` question about what it waits for.
        let Some(request) = request.filter(|it| matches!(it.status, RequestStatus::Pending)) else {
            all.push((Question::Why(subject), sentences));
            continue;
        };
        // A read or a queued change of the members is explained by the step that took it.
        if request.read_mode.is_none() && !request.command.as_str().starts_with("members=") {
            assert_ne!(sentences[0].key, "why.request-pending", "no reason after\n{}", run.session.script());
        }
        let awaited = possibly_awaited(request, run)
            .into_iter()
            .find(|it| it.answer(&mut past, &facts).sentences == sentences);
        all.push(match awaited {
            Some(NonEvent::ProtocolQuestion(known, values)) => {
                (Question::WhyNot(known.name, values), sentences)
            }
            _ => (Question::Why(subject), sentences),
        });
    }
    all
}

/// The protocol's questions, each about the node, the entry or the command of a request.
fn possibly_awaited(request: &Request, run: &Run) -> Vec<NonEvent> {
    let argument = |blank: &QuestionArgument| match blank {
        QuestionArgument::Index => request.ticket.index.max(1).into(),
        QuestionArgument::Value => (&request.command).into(),
        _ => request.node.into(),
    };
    let known = run.now().profile.why_not.iter().filter(|known| !["lead", "win"].contains(&known.name));
    known
        .map(|known| NonEvent::ProtocolQuestion(known, known.parameters.iter().map(argument).collect()))
        .collect()
}

/// If only an injected bug can explain a violation, the answer begins with it.
fn check_bug_is_named(run: &Run, guarantee: &str, sentences: &[UiText]) {
    if !run.now().injected_bugs.is_empty() && !run.is_given && !run.has_lost_disk() {
        assert_eq!(sentences[0].key, "why.bug-acted", "why {guarantee}\n{}", run.session.script());
    }
}

/// The keys that were checked, and the shortest counterexample for each refuted one.
#[derive(Default)]
struct Results {
    checked: BTreeSet<String>,
    refuted: BTreeMap<String, String>,
}

impl Results {
    fn record(&mut self, key: &str, holds: bool, report: impl FnOnce() -> String) {
        self.checked.insert(key.into());
        if !holds {
            let report = report();
            if self.refuted.get(key).is_none_or(|known| report.len() < known.len()) {
                self.refuted.insert(key.into(), report);
            }
        }
    }

    fn check(&mut self, run: &Run, random: &mut Rng) {
        let mut seen = Vec::new();
        let mut answers = answers(run);
        for question in questions::listed(run) {
            let text = &question.text;
            let premise =
                questions::premise_holds(&Claim { run, question: &Question::Offered, text }, &question);
            self.record(&text.key, premise == Some(true) && questions::is_complete(text), || {
                let wording = Language::En.catalog().format(text);
                format!("premise {premise:?}: {wording}\n{}", run.session.script())
            });
            answers.push((Question::Offered, questions::own_sentences(run, &question)));
        }

        for (question, sentences) in answers {
            for (name, holds) in losses::check_answer(run, &sentences) {
                self.record(name, holds, || format!("{question:?}: {sentences:?}\n{}", run.session.script()));
            }
            for text in &sentences {
                let sentence = Language::En.catalog().format(text);
                // A value that is only said to be stored or given has the same checks as the action that stores it.
                let plain = text
                    .clone()
                    .reworded(text.key.trim_end_matches("-stored").trim_end_matches("-given").to_string());
                let is_action = losses::names_an_action(&Claim { run, question: &question, text });
                let claim = Claim { run, question: &question, text: &plain };
                self.record(
                    &format!("prose of {}", text.key),
                    views::is_prose(&sentence) && !text.key.starts_with("why.field"),
                    || format!("a sign in: {sentence}"),
                );
                // A prediction does not depend on the question, so one attempt to refute it is enough.
                let is_repeat = seen.contains(text);
                let holds = questions::reason_holds(&claim)
                    .or_else(|| steps::quotation_holds(run, text))
                    .or_else(|| timeouts::holds(&claim))
                    .or_else(|| attempts::holds(&claim))
                    .or_else(|| obstacles::holds(&claim, random))
                    .or_else(|| standings::holds(&claim))
                    .or_else(|| answers::holds(&claim))
                    .or_else(|| slots::holds(&claim))
                    .or_else(|| ballots::holds(&claim))
                    .or_else(|| trials::holds(&claim))
                    .or_else(|| losses::holds(&claim))
                    .or_else(|| past::holds(&claim))
                    .or_else(|| {
                        seen.push(text.clone());
                        if is_repeat { Some(true) } else { future::holds(&claim, random) }
                    });
                let is_action = is_action && questions::is_complete(text);
                self.record(&text.key, is_action && holds == Some(true), || {
                    let problem = if holds.is_some() { "false" } else { "no check" };
                    let asked = match &question {
                        Question::Why(Subject::Field(node, part)) => {
                            format!("why {} {node} {:?}", part.field.why_name, part.selector)
                        }
                        other => format!("{other:?}"),
                    };
                    format!("{problem}: {sentence}\nasked: {asked}\n{}", run.session.script())
                });
            }
        }
        for (key, text, holds) in views::check(run) {
            self.record(key, holds, || format!("false: {text}\n{}", run.session.script()));
        }
        let (key, holds) = future::dead_end_holds(run, random);
        self.record(&key, holds, || format!("false: show dead-end\n{}", run.session.script()));
        for (key, holds) in outlook::check(run, random) {
            self.record(&key, holds, || format!("false: show outlook\n{}", run.session.script()));
        }
    }
}

/// Checks random states of a protocol. The sentences in `expected` must occur in the full tier, so that the test cannot
/// pass vacuously.
fn refute(protocol: &str, states: u64, expected: &[&str]) {
    let mut results = Results::default();
    for seed in runs::seeds(states) {
        let mut random = Rng(seed);
        let run = Run::random(protocol, seed, &mut random);
        results.check(&run, &mut random);
    }
    let reports: Vec<String> =
        results.refuted.iter().map(|(key, report)| format!("## {key}: {report}")).collect();
    assert!(reports.is_empty(), "\n{}", reports.join("\n"));
    let missing: Vec<_> = expected.iter().filter(|key| !results.checked.contains(**key)).collect();
    assert!(!results.checked.is_empty());
    assert!(missing.is_empty() || !FULL, "{missing:?} did not occur, only {:?}", results.checked);
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn explanations_of_raft_are_true() {
    let rare = [
        "why-not.wins-later",
        "why-not.learner",
        "why-not.older-term",
        "why.log-at-snapshot-is",
        "why-not.log-behind",
        "why-not.doomed",
        "why-not.stale-leader-cut",
        "why-not.trial-loses",
        "why.bug-acted",
        "why-not.commit-known",
        "why-not.tried-repair",
        "why-not.tried-request",
        "why.memory-lost",
    ];
    let expected = [
        &[
            "why-not.votes-short",
            "why-not.can-win",
            "why-not.tried-waiting",
            "show members",
            "outlook.safe",
            "why.request-answered",
        ][..],
        &rare,
    ]
    .concat();
    refute("raft", by_tier(2, 250), &expected);
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn explanations_of_joint_consensus_are_true() {
    let rare = [
        "why-not.votes-missing-joint",
        "why-not.no-majority-joint",
        "why-not.can-win-joint",
        "outage.majority-joint",
    ];
    let expected = [&["why-not.cannot-win-joint"][..], &rare].concat();
    refute(runs::JOINT_RAFT, by_tier(1, 120), &expected);
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn explanations_of_paxos_are_true() {
    refute(
        "paxos",
        by_tier(12, 300),
        &["why-not.did-promise", "why-not.did-choose", "why-not.ask-propose", "outlook.impossible"],
    );
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn explanations_of_separate_roles_are_true() {
    refute(runs::SEPARATE_PAXOS, by_tier(4, 60), &["why-not.proposer-not-told", "outlook.impossible"]);
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn explanations_of_multi_paxos_are_true() {
    let usual = ["why-not.did-choose", "why.chosen", "outlook.chosen", "why-not.slot-open", "show leaders"];
    refute("multi-paxos", by_tier(2, 200), &[&usual[..], &["why-not.gap", "why-not.slot-untold"]].concat());
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn explanations_of_multi_paxos_with_elections_are_true() {
    refute(
        runs::ELECTING_PAXOS,
        by_tier(4, 100),
        &["why.nobody-leads", "why-not.slot-open", "why-not.leads-ballot", "why-not.follows-ballot"],
    );
}

#[test]
fn explanations_of_two_phase_commit_are_true() {
    refute(
        "two-phase-commit",
        by_tier(4, 300),
        &["why-not.did-abort", "why-not.did-abort-crash", "why-not.no-participant", "why-not.no-transaction"],
    );
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn explanations_of_simple_replication_are_true() {
    refute("active", by_tier(6, 100), &["why.executed-is"]);
    refute("passive", by_tier(6, 100), &["health.leads", "why-not.not-pending"]);
    assert_eq!(PROTOCOLS.len(), 6, "a new protocol needs a test here");
}

#[test]
fn every_prediction_in_the_catalog_has_a_check() {
    let modal = ["can", "cannot", "can't", "never", "will", "won't", "would", "must", "always"];
    for (key, text) in Language::En.with_detail(true).catalog().all() {
        let is_answer =
            ["why.", "why-not.", "health.", "attempt."].iter().any(|section| key.starts_with(section));
        let mut words = text.split(|ch: char| !ch.is_alphabetic() && ch != '\'');
        let predicts = !text.ends_with('?') && words.any(|word| modal.contains(&&*word.to_lowercase()));
        assert!(!is_answer || !predicts || future::PREDICTIONS.contains(&&*key), "{key}: {text}");
    }
}
