//! Tests of `synod practice` without a screen: exams, and cases as JSON.

use crate::common::program::{ProcessOutput, assert_in_order, synod};
use crate::common::tier::by_tier;
use crate::judge::{AS_PART, judge};
use examinee::true_answers;
use serde_json::Value;
use shown::{Shown, between, of_sheet};
use std::collections::BTreeSet;

mod clusters;
mod examinee;
mod keys;
mod released_exams;
mod shown;

fn practice(arguments: &[&str]) -> ProcessOutput {
    let done = synod("en", &[&["practice"], arguments].concat(), "");
    assert_eq!(done.code, Some(0), "{}", done.err);
    done
}

/// An exam and its key.
fn exam_and_key(arguments: &[&str]) -> (String, String) {
    let place = crate::commands::Place::new();
    let exam = place.synod(&[&["practice", "--key", "key.html"], arguments].concat()).good();
    (exam, place.read("key.html"))
}

/// Checks that the examinee finds exactly one true answer to each question, and that it is the key.
fn examine(topic: &str, count: usize) {
    let questions = practice(&["--json", "--count", &count.to_string(), topic]).out;
    assert_eq!(questions.lines().count(), count);
    for line in questions.lines() {
        let json: Value = serde_json::from_str(line).unwrap();
        let (shown, answers) = (Shown::of_json(&json), json["answers"].as_array().unwrap());
        let has_leading_number =
            |answer: &Value| answer["says"].as_str().unwrap().starts_with(char::is_numeric);
        assert!(
            !answers.iter().any(has_leading_number),
            "a digit would seem to choose its number: {answers:#?}"
        );

        let truths = true_answers(&shown);
        let is_true =
            |answer: &&Value| truths.iter().any(|it| answer["says"].as_str().unwrap().starts_with(it));
        let found: Vec<&Value> = answers.iter().filter(is_true).collect();
        assert!(found.len() == 1 && found[0]["right"] == true, "{shown:#?}\n{answers:#?}\n{truths:?}");
    }
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn raft_keys_follow_from_what_is_shown() {
    examine("raft", by_tier(4, 280));
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn heavy_paxos_keys_follow_from_what_is_shown() {
    examine("paxos", 200);
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn a_learner_counts_its_own_acceptance() {
    examine("counts", by_tier(3, 90));
}

#[test]
fn no_text_of_practice_that_could_be_an_option_begins_with_a_number() {
    let tables = ["raft", "paxos", "multi-paxos", "two-phase-commit", "cluster"]
        .map(|name| format!("practice.{name}."));
    for language in synod::i18n::Language::all() {
        for (key, text) in
            language.catalog().all().filter(|(key, _)| tables.iter().any(|it| key.starts_with(it)))
        {
            let first_argument = text.strip_prefix("{{ ").and_then(|rest| rest.split(' ').next());
            let is_name =
                first_argument.is_none_or(|name| ["node", "nodes", "names", "from"].contains(&name));
            assert!(is_name && !text.starts_with(char::is_numeric), "{key}: {text}");
        }
    }
}

#[test]
fn multi_paxos_keys_follow_from_what_is_shown() {
    examine("multi-paxos", by_tier(2, 80));
}

#[test]
fn two_phase_commit_keys_follow_from_what_is_shown() {
    examine("two-phase-commit", by_tier(4, 120));
}

#[test]
fn keys_about_clusters_and_histories_follow_from_what_is_shown() {
    examine("electable,safe-entries,histories,choosable", by_tier(12, 600));
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn heavy_keys_about_possible_logs_agree_with_playing_every_run() {
    examine("possible-logs", 30);
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn heavy_every_key_of_a_sheet_follows_from_the_printed_question() {
    let (exam, key) =
        exam_and_key(&["--sheet", "48", "--seed", "1", "raft,paxos,multi-paxos,two-phase-commit"]);
    let questions = of_sheet(&exam, &key);
    for (shown, key) in &questions {
        assert!(true_answers(shown).iter().any(|it| key.starts_with(it)), "{shown:#?}\n{key}");
    }
    let different: BTreeSet<String> = questions.iter().map(|(shown, _)| format!("{shown:?}")).collect();
    assert_eq!(different.len(), 48);
    assert!(
        questions[..3].iter().any(|(shown, _)| shown.asks.contains("could win")),
        "even a short sheet has both kinds"
    );
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn heavy_the_run_in_a_solution_shows_its_first_state_and_names_no_message_ids() {
    for topic in ["entries", "adopts", "in-doubt"] {
        let (_, page) = exam_and_key(&["--sheet", "1", "--seed", "1", topic]);
        let run = between(&page, "that starts in the following state.", "</article>")[0];
        assert_in_order(run, &["<th>n1</th>", "<th>n2</th>", "<th>n3</th>", "It gives the wrong answer."]);
        let is_id = |word: &&str| word.strip_prefix('m').is_some_and(|rest| rest.parse::<u64>().is_ok());
        assert_eq!(page.split(|ch: char| !ch.is_ascii_alphanumeric()).find(is_id), None);
    }
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn sheets_and_the_revision_page_begin_in_the_chosen_language() {
    for command in [&["practice", "--sheet", "1", "histories"][..], &["page", "--revise"]] {
        for words in by_tier(&["field"][..], &["plain", "field"]) {
            let page = synod("zh", &[command, &["--words", words]].concat(), "").out;
            assert_in_order(&page, &["<html lang=\"zh\"", "<article lang=\"zh\"", "<article lang=\"en\""]);
        }
    }
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn heavy_a_sheet_obeys_the_level_of_detail_and_prints_the_command_that_makes_it() {
    for (words, has_fields) in [("plain", false), ("field", true)] {
        let (page, key) =
            exam_and_key(&["--sheet", "2", "--seed", "1", "--about", "up-to-date", "--words", words]);
        let questions = between(&page, "<div class=\"question\">", "<dl>");
        assert!(questions.iter().all(|question| question.contains("lastLogTerm") == has_fields), "{page}");
        let command = between(&key, "<code>synod ", "</code>")[0].replace(" --lang en", "");
        assert_eq!(synod("en", &command.split(' ').collect::<Vec<_>>(), "").out, page);
    }
}

#[test]
fn an_unknown_topic_is_not_suggested_to_itself() {
    let done = synod("en", &["practice", "--json", "--about", "primary-backup"], "");
    assert_eq!((done.code, done.err.matches("primary-backup").count()), (Some(2), 1), "{}", done.err);
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn the_revision_page_numbers_its_questions_and_links_to_every_subject() {
    let page = synod("en", &["page", "--revise"], "").out;
    let article = between(&page, "<article", "</article>")[0];
    let (links, sections) =
        (between(article, "<li><a href=\"#", "\""), between(article, "<section id=\"", "\""));
    assert!(links.len() > 3 && links == sections, "{links:?}");
    for (subject, section) in (1..).zip(between(article, "<section", "</section>")) {
        for (number, question) in (1..).zip(between(section, "<h3>", "</h3>")) {
            assert!(question.starts_with(&format!("{subject}.{number} ")), "{question}");
        }
    }
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn an_exam_includes_the_data_for_its_questions_and_depends_on_its_seed() {
    let exam = |seed| exam_and_key(&["--sheet", "8", "--about", "reads,members", "--seed", seed]);
    let first = exam("7");
    assert_in_order(
        &first.0,
        &["commitIndex", "with ReadIndex", "one node at a time", "Draw a run", "当前配置"],
    );
    assert!(first.1.contains("Answer key") && first == exam("7") && first.0 != exam("8").0);
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn heavy_each_case_as_json_has_one_right_answer_and_a_trace_that_raft_allows() {
    let cases =
        practice(&["--json", "--count", "40", "--about", "terms,votes,up-to-date,entries,commit"]).out;
    assert_eq!(cases.lines().count(), 40);
    for line in cases.lines() {
        let case: Value = serde_json::from_str(line).unwrap();
        let answers = case["answers"].as_array().unwrap();
        assert_eq!(answers.iter().filter(|answer| answer["right"] == true).count(), 1, "{line}");
        let trace = format!("{}\n{}\n", case["trace"][0], case["trace"][1]);
        let done = judge(&[("case", trace)], &["--strict", AS_PART]);
        assert_eq!(done.code, Some(0), "{line}\n{}{}", done.out, done.err);
    }
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn an_exam_gives_no_answer_away_and_its_key_can_be_a_separate_file() {
    let place = crate::commands::Place::new();
    let title = "Quiz <1> & Ann's";
    let options = ["--seed", "4", "--title", title, "-o", "exam.html", "--key", "key.html"];
    assert_eq!(place.synod(&[&["practice", "--sheet", "2", "votes"], &options[..]].concat()).good(), "");
    let (exam, key) = (place.read("exam.html"), place.read("key.html"));
    // The question that names a wrong answer is one of its own, and does not ask for the right one.
    let asked = between(&exam, "<dl>", "</dl>");
    assert!(asked[0].contains("Your answer:") && !asked[0].contains("given"), "{exam}");
    assert!(asked[1].contains("A faulty node answers:") && !asked[1].contains("Your answer:"), "{exam}");
    assert!(!asked[1].contains("Persistent state") && exam.contains("Draw a run"), "{exam}");
    for secret in ["class=\"solution\"", "Answer key", "参考答案", "--seed"] {
        assert!(key.contains(secret) && !exam.contains(secret), "{secret}");
    }
    assert!(!key.contains("class=\"question\""));
    assert!([&exam, &key].iter().all(|page| page.contains("<h1>Quiz &lt;1&gt; &amp; Ann's")));
    let english = between(&exam, "<article lang=\"en\"", "</article>")[0];
    let headings = between(english, "<div class=\"protocol dim\">", " points</div>");
    let points = headings.iter().map(|heading| heading.rsplit(' ').next().unwrap().parse::<u64>().unwrap());
    assert_eq!(points.collect::<Vec<_>>(), [4, 6]);
    assert!(english.contains("</span> / 10</p>") && key.contains("reason 2, run 4"), "{english}");
}

#[test]
fn the_key_never_replaces_the_exam() {
    let place = crate::commands::Place::new();
    let done = place.synod(&["practice", "--sheet", "1", "-o", "exam.html", "--key", "./exam.html"]);
    assert!(done.code == Some(2) && done.err.contains("--key") && place.names().is_empty(), "{done:?}");
}
