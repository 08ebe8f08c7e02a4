//! The excerpts of the article (`assets/article`): the marked lines are those that the last event has executed.

use crate::common::sessions::session_after;
use strum::VariantArray;
use synod::catalog::PROTOCOLS;
use synod::i18n::Language;
use synod::model::{BugSource, Profile};
use synod::session::Session;
use synod::teaching::lesson::article::{self, Excerpt, excerpts};
use synod::teaching::lesson::article::{StatementVerdict, statements};
use synod::teaching::lesson::library;

fn excerpt(name: &str) -> &'static Excerpt {
    excerpts().iter().find(|excerpt| excerpt.name == name).unwrap()
}

/// The table `runs` of an excerpt: for each injected bug and reason, the lines.
fn runs(name: &str) -> toml::Table {
    let file = std::path::Path::new(env!("CARGO_MANIFEST_DIR")).join(format!("assets/article/{name}.toml"));
    let file: toml::Table = std::fs::read_to_string(file).unwrap().parse().unwrap();
    file["runs"].as_table().unwrap().clone()
}

#[test]
fn excerpts_have_the_same_indentation_and_comment_lines_in_each_language() {
    let shape = |line: &str| (line.len() - line.trim_start().len(), line.trim_start().starts_with('#'));

    for excerpt in excerpts() {
        let [en, zh] =
            [Language::En, Language::Zh].map(|code| excerpt.lines(code).map(shape).collect::<Vec<_>>());
        assert_eq!(en, zh, "{}", excerpt.name);
    }
}

#[test]
fn every_excerpt_begins_by_saying_that_it_is_paraphrased() {
    for excerpt in excerpts() {
        for (language, word) in [(Language::En, "paraphrased"), (Language::Zh, "转述")] {
            assert!(excerpt.lines(language).next().unwrap().contains(word), "{}", excerpt.name);
        }
    }
}

#[test]
fn excerpts_refer_to_existing_lines_and_reasons() {
    let rules = |profile: &Profile| profile.rules.iter().map(|rule| rule.name).collect::<Vec<_>>();
    for excerpt in excerpts() {
        let entry = PROTOCOLS.iter().find(|entry| entry.profile.name == excerpt.protocol).unwrap();
        let lines: Vec<&str> = excerpt.lines(Language::En).collect();
        for (bug, reasons) in runs(excerpt.name) {
            let known = entry.profile.bugs().find(|known| known.name == bug);
            let known = known.unwrap_or_else(|| panic!("{}: {bug}", excerpt.name));
            assert!(known.sources.iter().any(|source| matches!(source, BugSource::Tutorial { .. })), "{bug}");
            for (reason, ran) in reasons.as_table().unwrap() {
                let (name, key) = reason.split_once('.').unwrap_or((reason, "explanation"));
                let is_bug = name == known.name && (key == "explanation" || known.texts.contains(&key));
                let is_rule = key == "explanation" && rules(entry.profile).contains(&name);
                assert!(is_bug || is_rule, "{}: {reason}", excerpt.name);
                for line in ran.as_array().unwrap() {
                    let text = lines[line.as_integer().unwrap() as usize - 1].trim();
                    assert!(!text.is_empty() && !text.starts_with('#'), "{}: {reason}: {text}", excerpt.name);
                }
            }
        }
    }
}

/// The lines of an excerpt that were executed last.
fn ran(session: &Session, name: &str) -> Vec<String> {
    let lines: Vec<&str> = excerpt(name).lines(Language::En).collect();
    article::executed_lines(excerpt(name), session)
        .iter()
        .map(|line| lines[line - 1].trim().to_string())
        .collect()
}

fn with_bug(name: &str, broken: &str, lines: &[&str]) -> Session {
    let injection = format!("break {broken}");
    session_after(name, &[("nodes", "3")], &[&[injection.as_str()], lines].concat())
}

#[test]
fn the_mark_follows_the_run_forwards_back_and_into_branches() {
    let mut run = with_bug("raft", "article-request-vote", &["fire n1 election"]);
    let mut then = |line: &str| {
        run.read(line, &mut |_| {}).unwrap();
        let lines = ran(&run, "request-vote");
        (lines.last().cloned().unwrap_or_default(), lines.len())
    };
    let (yes, no) = ((String::from("grant the vote"), 3), (String::from("deny the vote"), 2));
    let nothing = (String::new(), 0);
    assert_eq!(then("duplicate n1>n2 vote"), nothing);
    assert_eq!(then("deliver n1>n2 vote"), yes);
    assert_eq!(then("deliver n1>n2 vote"), no, "the same candidate again");
    assert_eq!(then("deliver n2>n1 vote-reply"), no, "that was the event before");
    assert_eq!(then("back 2"), yes);
    assert_eq!(then("fire n3 election"), yes, "on a branch");
    assert_eq!(then("deliver n3>n2 vote"), yes, "a second vote");
    assert_eq!(then("switch main"), no);
    assert_eq!(then("mend article-request-vote"), nothing, "nobody works by it any more");
}

#[test]
fn an_empty_loop_runs_no_line_of_its_body() {
    let lead = ["fire n1 election", "deliver n1>n2 vote", "deliver n2>n1 vote-reply", "deliver n1>n2 append"];
    let lines = ran(&with_bug("raft", "article-append", &lead), "append-entries");
    assert_eq!(lines.last().unwrap(), "reply with success");
    assert!(!lines.iter().any(|line| line.starts_with("add")), "{lines:?}");
    let entry = ["mend article-append", "request n1 X", "deliver n1>n2 append", "break article-append"];
    let again = ["fire n1 heartbeat", "deliver n1>n2 append"];
    let all = [&lead[..], &entry[..], &again[..]].concat();
    let lines = ran(&with_bug("raft", "article-append", &all), "append-entries");
    assert!(lines.contains(&"add that entry to the end of log".into()), "{lines:?}");
}

#[test]
fn steps_are_marked_as_they_are_taken() {
    let steps = ["request n1 X", "deliver n1>n1 prepare", "deliver n1>n1 promise", "deliver n1>n2 prepare"];
    let more = ["deliver n2>n1 promise", "deliver n1>n1 propose"];
    let both = [&steps[..], &more[..]].concat();
    let step = |broken: &str, count: usize| {
        let lines = ran(&with_bug("paxos", broken, &both[..count]), "paxos-steps");
        lines.first().map(|line| line[..2].to_string()).unwrap_or_default()
    };
    assert_eq!(step("own-value", 4), "", "it asks all nodes");
    assert_eq!(step("own-value", 5), "2.", "it chooses a value");
    assert_eq!(step("own-value", 6), "2.", "votes are right here");
    assert_eq!(step("first-come-vote", 6), "3.", "the first vote");
    assert_eq!(step("lock-on-prepare", 2), "3.");
}

#[test]
fn each_statement_is_reported_in_every_language_with_its_source_and_a_lesson_that_is_there() {
    assert_eq!(statements().len(), 41);
    let count = |verdict| statements().iter().filter(|statement| statement.verdict == verdict).count();
    let counts: Vec<_> = StatementVerdict::VARIANTS.iter().copied().map(count).collect();
    assert_eq!(counts, [16, 12, 10, 3]);
    for statement in statements() {
        for language in Language::all().take(2) {
            let (key, fact) = (statement.text(language), statement.correct_fact(language));
            assert!(!key.is_empty() && !fact.is_empty(), "{}: {statement:?}", language.code());
        }
        let is_vague = statement.verdict == StatementVerdict::Vague;
        assert!(is_vague || !statement.source.is_empty(), "{statement:?}");
        let is_there = |id: &String| library().iter().any(|card| card.id == *id);
        assert!(statement.lesson.iter().all(is_there), "{statement:?}");
    }
    assert!(statements().is_sorted_by_key(|statement| &statement.section), "they stand as in the article");
}
