//! Explanations are claims, and this test tries to refute them.
//!
//! It asks every question in random states of every protocol. Sentences about the past and the present are compared
//! with the trace ([`past`], [`slots`], [`answers`], [`losses`]), and predictions with continuations ([`future`], [`trials`],
//! [`outlook`]). A sentence without a check fails the test, so a new kind of sentence needs a new check. [`views`] checks
//! what `show` prints, and that no sentence contains the signs of a table.

use crate::common::random::Numbers;
use crate::common::tier::by_tier;
use std::collections::{BTreeMap, BTreeSet};
use synod::catalog::PROTOCOLS;
use synod::i18n::Language;
use synod::model::{Answer, Datum, NodeId, NodeSet, QuestionArgument, Request, UiText};
use synod::why::{NonEvent, Past, Subject, health};

mod answers;
mod examples;
mod future;
mod losses;
mod outlook;
mod past;
mod runs;
mod slots;
mod trials;
mod views;

use runs::Run;

/// What a sentence answers.
#[derive(Debug)]
enum Question {
    Why(Subject),
    WhyNot(&'static str, Vec<Datum>),
    Health,
}

/// One sentence of an answer.
struct Claim<'a> {
    run: &'a Run,
    question: &'a Question,
    text: &'a UiText,
}

impl Claim<'_> {
    fn value(&self, name: &str) -> Datum {
        let found = self.text.values.iter().find(|(known, _)| *known == name);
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
        for blank in known.blanks {
            let values: Vec<Datum> = match blank {
                QuestionArgument::Index => (1..=3_u64).map(Datum::from).collect(),
                QuestionArgument::Value => facts.ledger.requested().into_iter().map(Datum::from).collect(),
                _ => facts.config.all().map(Datum::from).collect(),
            };
            let longer = |list: &Vec<Datum>| {
                values.iter().map(|value| [list.clone(), vec![value.clone()]].concat()).collect::<Vec<_>>()
            };
            lists = lists.iter().flat_map(longer).collect();
        }
        all.extend(lists.into_iter().map(|values| NonEvent::Known(known, values)));
    }
    all
}

/// Every node with its fields and first entries, every seventh message, every request and the choice.
fn why_questions(run: &Run) -> Vec<Subject> {
    let (facts, profile) = (run.now(), run.now().profile);
    let entries = profile.log.into_iter().flat_map(|log| (1..=3).map(|index| log.index(index)));
    let parts: Vec<_> = profile.questions().map(|field| field.whole()).chain(entries).collect();
    let parts = facts.config.all().flat_map(|node| parts.iter().map(move |part| Subject::Part(node, *part)));
    let messages = run.sent().step_by(7).map(|message| Subject::Message(message.id()));
    let requests = (1..=facts.clients.len() + 1).map(Subject::Answer);
    let chosen = profile.facts.iter().any(|fact| fact.name.name == "chosen").then_some(Subject::Chosen);
    let nodes = facts.config.all().map(Subject::Node);
    parts.chain(nodes).chain(messages).chain(requests).chain(chosen).collect()
}

fn answers(run: &Run) -> Vec<(Question, Vec<UiText>)> {
    let (facts, mut past) = (run.session.facts(), Past::new(run.session.history()));
    let mut all = vec![(Question::Health, health::of(run.session.present()))];
    for question in why_not_questions(run) {
        let sentences = question.answer(&mut past, &facts).says;
        assert!(!sentences.is_empty(), "no answer to `{question}` after\n{}", run.session.script());
        let NonEvent::Known(known, values) = question else { continue };
        trials::check_first_obstacle(run, known.word, &values, &sentences);
        losses::check_wipe_is_named(run, known.word, &values, &sentences);
        // In Raft, both words ask the same.
        let word = if known.word == "apply" && facts.profile.name == "raft" { "commit" } else { known.word };
        all.push((Question::WhyNot(word, values), sentences));
    }
    for subject in why_questions(run) {
        let mut sentences =
            subject.answer(&mut past, &facts).map_or_else(|error| vec![error.what], |answer| answer.says);
        // For a pending request, the answer also includes the answers to the open `why-not` questions.
        let request =
            if let Subject::Answer(number) = subject { facts.clients.get(number - 1) } else { None };
        // A read or a queued change of the members is explained by the step that took it.
        let is_write = |it: &&Request| it.mode.is_none() && !it.command.starts_with("members=");
        if request.filter(is_write).is_some_and(|it| matches!(it.answer, Answer::Nothing)) {
            assert!(sentences.len() > 1, "no reason for {subject:?} after\n{}", run.session.script());
        }
        let commit = facts.profile.why_not.iter().find(|known| known.word == "commit");
        let own = commit.zip(request.filter(|it| it.ticket.index > 0));
        let own = own.map(|(known, it)| NonEvent::Known(known, vec![it.node.into(), it.ticket.index.into()]));
        for question in own.into_iter().chain(NonEvent::open(&facts, None)).filter(|_| request.is_some()) {
            let theirs = question.answer(&mut past, &facts).says;
            let NonEvent::Known(known, values) = question else { continue };
            let borrowed = sentences.extract_if(.., |text| theirs.contains(text)).collect();
            all.push((Question::WhyNot(known.word, values), borrowed));
        }
        all.push((Question::Why(subject), sentences));
    }
    all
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

    fn check(&mut self, run: &Run, random: &mut Numbers) {
        let mut seen = Vec::new();
        for (question, sentences) in answers(run) {
            for (name, holds) in losses::check_answer(run, &sentences) {
                self.record(name, holds, || format!("{question:?}: {sentences:?}\n{}", run.session.script()));
            }
            for text in &sentences {
                let sentence = Language::En.catalog().format(text);
                // A value that is only said to be stored or given has the same checks as the action that stores it.
                let plain = UiText {
                    key: text.key.trim_end_matches("-stored").trim_end_matches("-given").to_string().into(),
                    ..text.clone()
                };
                let is_action = losses::names_an_action(&Claim { run, question: &question, text });
                let claim = Claim { run, question: &question, text: &plain };
                self.record(
                    &format!("prose of {}", text.key),
                    views::is_prose(&sentence) && !text.key.starts_with("why.field"),
                    || format!("a sign in: {sentence}"),
                );
                let holds =
                    answers::holds(&claim).or_else(|| slots::holds(&claim)).or_else(|| trials::holds(&claim));
                let holds =
                    holds.or_else(|| losses::holds(&claim)).or_else(|| past::holds(&claim)).or_else(|| {
                        // A prediction does not depend on the question, so one attempt to refute it is enough.
                        let is_known = seen.contains(text);
                        seen.push(text.clone());
                        if is_known { Some(true) } else { future::holds(&claim, random) }
                    });
                self.record(&text.key, is_action && holds == Some(true), || {
                    let problem = if holds.is_some() { "false" } else { "no check" };
                    let asked = match &question {
                        Question::Why(Subject::Part(node, part)) => {
                            format!("why {} {node} {:?}", part.field.word, part.of)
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

/// Checks random states of a protocol. The sentences in `expected` must occur, so that the test cannot pass vacuously.
fn refute(protocol: &str, states: u64, expected: &[&str]) {
    let mut results = Results::default();
    for seed in runs::seeds(states) {
        let mut random = Numbers(seed);
        let run = Run::random(protocol, seed, &mut random);
        results.check(&run, &mut random);
    }
    let reports: Vec<String> =
        results.refuted.iter().map(|(key, report)| format!("## {key}: {report}")).collect();
    assert!(reports.is_empty(), "\n{}", reports.join("\n"));
    let missing: Vec<_> = expected.iter().filter(|key| !results.checked.contains(**key)).collect();
    assert!(missing.is_empty(), "{missing:?} did not occur, only {:?}", results.checked);
}

#[test]
fn explanations_of_raft_are_true() {
    let rare = [
        "why-not.wins-later",
        "why-not.learner",
        "why-not.older-term",
        "why.log-at-snapshot-is",
        "why-not.would-refuse",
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
        by_tier(&[], &rare),
    ]
    .concat();
    refute("raft", by_tier(10, 250), &expected);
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
    let expected = [&["why-not.cannot-win-joint"][..], by_tier(&[], &rare)].concat();
    refute(runs::JOINT_RAFT, by_tier(3, 120), &expected);
}

#[test]
fn explanations_of_paxos_are_true() {
    refute(
        "paxos",
        by_tier(12, 300),
        &["why-not.did-promise", "why-not.did-choose", "why.chosen", "outlook.impossible"],
    );
}

#[test]
fn explanations_of_multi_paxos_are_true() {
    let usual = ["why-not.did-choose", "why.chosen", "outlook.chosen", "why-not.slot-open", "show leaders"];
    refute(
        "multi-paxos",
        by_tier(8, 200),
        &[&usual[..], by_tier(&[], &["why-not.gap", "why-not.slot-untold"])].concat(),
    );
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn explanations_of_two_phase_commit_are_true() {
    refute("two-phase-commit", by_tier(20, 300), &["why-not.did-abort", "why-not.no-transaction"]);
}

#[test]
fn explanations_of_simple_replication_are_true() {
    refute("active", by_tier(6, 100), &["why.executed-is"]);
    refute("passive", by_tier(6, 100), &["health.leads", "why-not.not-pending"]);
    assert_eq!(PROTOCOLS.len(), 6, "a new protocol needs a test here");
}

#[test]
fn every_prediction_in_the_catalog_has_a_check() {
    let modal = ["can", "cannot", "can't", "never", "will", "won't", "would", "must", "always"];
    for (key, text) in Language::En.with_detail(true).catalog().all() {
        let is_answer = ["why.", "why-not.", "health."].iter().any(|section| key.starts_with(section));
        let mut words = text.split(|ch: char| !ch.is_alphabetic() && ch != '\'');
        let predicts = !text.ends_with('?') && words.any(|word| modal.contains(&&*word.to_lowercase()));
        assert!(!is_answer || !predicts || future::PREDICTIONS.contains(&&*key), "{key}: {text}");
    }
}
