//! Every case has exactly one right answer, which is what the protocol does; and all of its sentences exist.

use super::case::PracticeCase;
use super::harmful_cases::{Mistake, SHORT_SEARCH_STATES, precomputed_cases};
use super::questions::{AnswerEffect, CLUSTER_KINDS, ClusterKind, PracticeQuestion, trap_names};
use super::random_runs::{CandidateCase, starts_from_scenario, visit_candidate_cases};
use super::rng::Rng;
use super::{
    CasePool, Consequence, MESSAGES_PER_SHIFT, MasteryByRule, NightShift, PracticeRound, WrongAnswerOutcome,
    all_rules, one_node_rules,
};
use crate::catalog::protocol;
use crate::i18n::Language;
use crate::model::Datum;
use crate::protocol::raft::rules::LATE_VOTE;
use crate::util::tasks::block_on;
use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet};

/// Plays this many runs of each kind of cluster, and counts the traps.
fn count_traps(runs: u64) -> BTreeMap<&'static str, usize> {
    let mut traps = BTreeMap::new();
    for kind in CLUSTER_KINDS {
        for seed in 0..runs {
            visit_candidate_cases(kind, seed, &mut |candidate| {
                assert!(candidate.matches_protocol, "{}, seed {seed}: {candidate:#?}", kind.protocol);
                *traps.entry(candidate.trap.name).or_insert(0) += 1;
            })
            .unwrap();
        }
    }
    traps
}

fn questions() -> impl Iterator<Item = (&'static str, &'static PracticeQuestion)> {
    CLUSTER_KINDS.iter().flat_map(|kind| kind.questions.iter().map(|question| (kind.protocol, *question)))
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn heavy_the_true_answer_is_what_the_protocol_does() {
    let traps = count_traps(600);
    let all = questions().flat_map(|(_, question)| question.traps).map(|trap| trap.name);
    let missing: Vec<&str> = all.filter(|name| !traps.contains_key(name)).collect();
    assert!(missing.is_empty(), "no case has these traps: {missing:?}");
    assert!(traps.values().sum::<usize>() >= 10_000, "{traps:?}");
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn heavy_the_true_answer_is_what_the_protocol_does_in_100_000_cases() {
    let traps = count_traps(6_000);
    println!("{traps:#?}");
    assert!(traps.values().sum::<usize>() >= 100_000);
}

#[test]
fn the_true_answer_is_what_the_protocol_does_in_a_few_runs() {
    assert!(count_traps(10).values().sum::<usize>() >= 100);
}

#[test]
fn traps_and_answers_name_existing_rules_and_bugs() {
    let mut names = BTreeSet::new();
    for kind in CLUSTER_KINDS {
        let profile = protocol(kind.protocol).unwrap().profile;
        for question in kind.questions {
            for trap in question.traps {
                assert!(kind.rules.contains(&trap.rule), "{}: {} is no rule", trap.name, trap.rule);
                assert!(names.insert(trap.name), "two traps are called {}", trap.name);
            }
            for answer in question.answers {
                for rule in answer.rules {
                    assert!(rule.is_among(profile.rules), "{} is of another protocol", rule.name);
                }
                let (AnswerEffect::WithBugs(bugs) | AnswerEffect::LosesData(bugs)) = answer.effect_if_wrong
                else {
                    continue;
                };
                assert!(bugs.iter().all(|bug| profile.bug(bug.name).is_some()), "{bugs:?}");
            }
        }
    }
}

#[test]
fn every_question_has_its_sentences_and_none_is_unused() {
    let mut used: BTreeSet<String> = BTreeSet::new();
    for rule in all_rules("") {
        used.insert(format!("practice.rule.{}", rule.name));
        used.insert(format!("practice.purpose.{}", rule.name));
        used.extend(trap_names(rule.name).map(|trap| format!("practice.trap.{trap}")));
    }
    for (protocol, question) in questions() {
        let key = |name: &str| format!("practice.{protocol}.{name}");
        used.insert(key(question.name));
        used.extend(question.answers.iter().map(|answer| key(&format!("{}-{}", question.name, answer.name))));
        used.extend(question.extra_facts.iter().map(|fact| key(fact.name)));
    }
    for catalog in Language::all().map(Language::catalog) {
        let missing: Vec<&String> = used.iter().filter(|key| !catalog.has(key)).collect();
        assert!(missing.is_empty(), "no sentence in {}: {missing:?}", catalog.language.code());

        let keys = catalog.all().map(|(key, _)| key);
        let unused: Vec<String> = keys.filter(|key| is_unused(key, &used)).collect();
        assert!(unused.is_empty(), "nothing uses {unused:?}");
    }
}

/// Whether a catalog key belongs to the tables of questions, although they do not use it.
fn is_unused(key: &str, used: &BTreeSet<String>) -> bool {
    let Some((section, name)) = key.strip_prefix("practice.").and_then(|rest| rest.split_once('.')) else {
        return false;
    };
    let is_from_tables = matches!(section, "rule" | "purpose" | "trap")
        || CLUSTER_KINDS.iter().any(|kind| kind.protocol == section);
    let is_optional = name.starts_with("message-") || name.starts_with("keep-");

    // An explanation is used if its answer is.
    let explained = format!("practice.{section}.{}", name.trim_start_matches("why-"));
    is_from_tables && !is_optional && !used.contains(key) && !used.contains(&explained)
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn first_round_answers_and_positions_vary() {
    // The answers are shuffled at random, so a single round may leave out a position.
    let mut indexes = BTreeSet::new();
    for seed in 1..if cfg!(full_tests) { 4 } else { 3 } {
        let mut round = PracticeRound::new(seed, "raft", &MasteryByRule::default()).unwrap();
        let mut right_answers = BTreeMap::new();
        loop {
            let case = round.case();
            *right_answers.entry(case.right_answer().name).or_insert(0) += 1;
            indexes.insert(case.correct_index());
            round.record_answer(true);
            if round.is_over() {
                break;
            }
            round.advance().unwrap();
        }
        let all: usize = right_answers.values().sum();
        assert!(right_answers.values().all(|count| 3 * count <= all), "{right_answers:?}");
    }
    assert!(indexes.len() > 2, "{indexes:?}");
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn a_night_shift_without_mistakes_ends_without_harm() {
    let mut night = NightShift::new(3).unwrap();
    while !night.is_over() {
        let right = night.case().correct_index();
        night = night.answer(right);
    }
    assert!(night.violating_run().is_none(), "{:?}", night.violating_run());
    assert_eq!((night.answered_count(), night.mistakes()), (MESSAGES_PER_SHIFT, 0));
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn heavy_counting_a_vote_from_an_old_term_is_played_as_that_mistake() {
    let case = block_on(super::pool::find_case(&mut Rng::new(1), "terms", "late-yes")).unwrap();
    let counts = |name| {
        let effect = case.effect_of(case.index_of(name).unwrap());
        matches!(effect, AnswerEffect::WithBugs(bugs) if bugs == [&LATE_VOTE])
    };
    let name = ["lead", "wait"].into_iter().find(|name| counts(name)).unwrap();
    let index = case.index_of(name).unwrap();
    let aftermath = WrongAnswerOutcome::of(&case, index);
    assert!(aftermath.in_other_case.iter().all(|(other, _)| other.trap_name() == "late-yes"));
    let history = aftermath.consequence().example_run().unwrap().session.history();
    let bugs = history.moments_to(history.cursor()).map(|moment| moment.event.to_string());
    assert_eq!(bugs.filter(|line| line.starts_with("break")).collect::<Vec<_>>(), ["break late-vote"]);
    assert_eq!(case.takeaway_for_wrong_answer(index).key, "practice.trap.late-yes");
}

/// A number from an environment variable.
fn number(name: &str, default: usize) -> usize {
    std::env::var(name).ok().and_then(|number| number.parse().ok()).unwrap_or(default)
}

/// The consequences of many wrong answers.
#[derive(Default)]
struct Tally {
    harmful: usize,
    slower: usize,
    harmful_elsewhere: usize,
    /// The dangerous mistakes for which no case shows any consequence.
    unexplained: Vec<String>,
}

/// Tries all wrong answers to this many cases of a protocol.
fn tally_wrong_answers(protocol: &str, cases: usize) -> Tally {
    let mut pool = CasePool::new(7, one_node_rules(protocol).collect());
    let mut tally = Tally::default();
    for _ in 0..cases {
        let case = pool.next_case().unwrap();
        for index in (0..case.answers().count()).filter(|index| *index != case.correct_index()) {
            let WrongAnswerOutcome { in_this_case, in_other_case } = WrongAnswerOutcome::of(&case, index);
            match (&in_this_case, in_other_case) {
                (Consequence::Harm(_), _) => tally.harmful += 1,
                (Consequence::Slower(_), _) => tally.slower += 1,
                (_, Some(_)) => tally.harmful_elsewhere += 1,
                (Consequence::Harmless(example), None)
                    if example.sentences[0].key != "practice.lucky.nothing" => {}
                (_, None) => tally.unexplained.push(format!("{:?}", Mistake::of(&case, index))),
            }
        }
    }
    tally
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn heavy_an_entry_of_an_older_term_that_is_committed_by_counting_gets_lost() {
    let mut rng = Rng::new(1);
    let harms = |_| {
        let case = block_on(super::pool::find_case(&mut rng, "commit", "older-term")).unwrap();
        matches!(case.consequence_of_answer(case.index_of("yes").unwrap()), Consequence::Harm(_))
    };
    assert!((0..8).any(harms));
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn precomputed_cases_are_harmful() {
    let harmless: Vec<_> =
        precomputed_cases().filter(|(mistake, seed)| block_on(mistake.play(*seed)).is_none()).collect();
    assert!(harmless.is_empty(), "see `harmful_cases.rs`: nothing comes of {harmless:?}");
}

#[test]
#[ignore = "a table to read: CASES=200 cargo test-full --lib practice -- --ignored --nocapture shares"]
fn heavy_shares_of_wrong_answers_that_hurt() {
    for protocol in ["raft", "paxos", "multi-paxos", "two-phase-commit"] {
        let Tally { harmful, slower, harmful_elsewhere, unexplained } =
            tally_wrong_answers(protocol, number("CASES", 50));
        println!(
            "{protocol}: {harmful} do harm, {slower} cost time, {harmful_elsewhere} hurt in another case"
        );
        assert!(unexplained.is_empty(), "nothing comes of {unexplained:?}");
    }
}

/// How well a consequence shows a mistake. The least is the best: quick harm, and then a long delay.
#[derive(Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord)]
enum Example {
    Harm {
        steps: usize,
    },
    Delay {
        ms: Reverse<u64>,
    },
    #[default]
    Harmless,
}

/// An example that needs no improvement.
const GOOD_ENOUGH: Example = Example::Harm { steps: 3 };

impl Example {
    fn of(consequence: &Consequence) -> Example {
        match consequence {
            Consequence::Harm(run) => Example::Harm { steps: run.events_after_answer() },
            Consequence::Slower(run) => {
                let mut values = run.sentences.iter().flat_map(|text| &text.arguments);
                let delay = values
                    .find_map(|(_, value)| if let Datum::Number(ms) = value { Some(*ms) } else { None });
                Example::Delay { ms: Reverse(delay.unwrap_or(0)) }
            }
            _ => Example::Harmless,
        }
    }
}

/// The best run so far for one mistake.
#[derive(Default)]
struct BestRun {
    example: Example,
    seed: u64,
    /// The number of cases that have been tried.
    tries: usize,
}

/// A line of harmful-cases.txt without its seed.
fn row_name(Mistake { protocol, question, right, wrong }: Mistake<'_>) -> String {
    format!("{protocol} {question} {right} {wrong}")
}

/// The rows of harmful-cases.txt, which are written if UPDATE_GOLDENFILES is set.
fn write_rows(best_runs: &BTreeMap<String, BestRun>) -> String {
    let harmful = best_runs.iter().filter(|(_, best)| best.example != Example::Harmless);
    let mut seeds: BTreeMap<String, u64> = harmful.map(|(name, best)| (name.clone(), best.seed)).collect();

    // Seeded exams depend on the listed runs.
    seeds.extend(precomputed_cases().map(|(mistake, seed)| (row_name(mistake), seed)));

    let rows: String = seeds.into_iter().map(|(name, seed)| format!("{name} {seed}\n")).collect();
    if std::env::var_os("UPDATE_GOLDENFILES").is_some() {
        std::fs::write(concat!(env!("CARGO_MANIFEST_DIR"), "/assets/generated/harmful-cases.txt"), &rows)
            .unwrap();
    }
    rows
}

/// Whether a kind of cluster can have rows that begin with `only`.
fn is_selected(kind: &ClusterKind, only: &str) -> bool {
    let mut names = kind.questions.iter().map(|question| format!("{} {}", kind.protocol, question.name));
    names.any(|name| name.starts_with(only) || only.starts_with(&name))
}

/// The first candidate of a run for each question and right answer.
fn first_candidates(kind: &'static ClusterKind, seed: u64) -> Vec<CandidateCase> {
    let mut seen = BTreeSet::new();
    let mut candidates = Vec::new();
    visit_candidate_cases(kind, seed, &mut |candidate| {
        if seen.insert((candidate.question.name, candidate.correct_index)) {
            candidates.push(candidate);
        }
    })
    .unwrap();
    candidates
}

/// One mistake for each wrong answer of a candidate.
fn possible_mistakes(candidate: &CandidateCase) -> Vec<Mistake<'static>> {
    let protocol = candidate.cluster_kind.protocol;
    let question = candidate.question.name;
    let right = candidate.right_answer().name;
    let wrong_answers = candidate.question.answers.iter().filter(|answer| answer.name != right);
    wrong_answers.map(|wrong| Mistake { protocol, question, right, wrong: wrong.name }).collect()
}

#[test]
#[ignore = "minutes: it looks for the runs of harmful-cases.txt, and writes them if UPDATE_GOLDENFILES is set"]
fn heavy_elsewhere_is_found_again() {
    let only = std::env::var("ONLY").unwrap_or_default();
    let runs = number("RUNS", 300) as u64;
    let max_tries = number("TRIES", 6);
    let mut best_runs: BTreeMap<String, BestRun> = BTreeMap::new();

    for seed in (0..runs).filter(|seed| !starts_from_scenario(&mut Rng::new(*seed))) {
        let kinds = CLUSTER_KINDS.iter().filter(|kind| is_selected(kind, &only));
        for candidate in kinds.flat_map(|kind| first_candidates(kind, seed)) {
            let mut mistakes = possible_mistakes(&candidate);
            mistakes.retain(|mistake| {
                let name = row_name(*mistake);
                let can_improve = best_runs
                    .get(&name)
                    .is_none_or(|best| best.tries < max_tries && best.example > GOOD_ENOUGH);
                name.starts_with(&only) && can_improve
            });
            if mistakes.is_empty() {
                continue;
            }

            let case = PracticeCase::new(candidate).unwrap();
            for mistake in mistakes {
                let index = case.index_of(mistake.wrong).unwrap();
                let consequence = block_on(case.answer_async(index, SHORT_SEARCH_STATES));
                let example = Example::of(&consequence);
                let best = best_runs.entry(row_name(mistake)).or_default();
                best.tries += 1;
                if example < best.example {
                    best.example = example;
                    best.seed = seed;
                }
            }
            write_rows(&best_runs);
        }
    }
    println!("{}", write_rows(&best_runs));
}
