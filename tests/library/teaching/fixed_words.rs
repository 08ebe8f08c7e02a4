//! What the checker lets an author write without a proof: titles, citations, `ok`, and the footer's words for keys.

use crate::common::program::run;
use crate::screen::harness::{home_lab, screen};

/// The errors in a lesson with this text.
fn errors(text: &str) -> String {
    errors_of_task(&format!("text.en = \"{text}\""))
}

fn errors_of_task(keys: &str) -> String {
    let lesson = format!(
        r#"schema = 2
        id = "own"
        chapter = "paxos"
        order = 1
        level = "easy"
        minutes = 3
        languages = ["en"]
        title.en = "CS 425, day 7"
        objective.en = "Explain Figure 8."
        cluster = {{ protocol = "paxos", format = 5, nodes = 5, start = ["propose n1 red"] }}
        [[task]]
        id = "only"
        {keys}"#
    );
    let folder = tempfile::tempdir().unwrap();
    std::fs::write(folder.path().join("own.toml"), lesson).unwrap();
    run(folder.path(), folder.path(), "en", &["check", "own.toml"], "").err
}

#[test]
fn numbers_and_colors_that_do_not_depend_on_the_run_pass() {
    for text in [
        "In Week 7, read section 5.4.2, Figure 8(c) and Fig. 2.",
        "See Figures 6, 7 and 8 on pp. 7-9 (Lamport, 2001).",
        "Phase 2a needs 3 of 5 promises, because there are 5 nodes.",
        "Read (Ongaro and Ousterhout, 2014, page 8) by March 12 at 17:00. A ballot needs 3 promises.",
        "见图 8、第 5.4 节和第7周。",
        "[[ok|Room 214 has a green door.]] A client wants red.",
    ] {
        assert_eq!(errors(text), "", "{text}");
    }
}

#[test]
fn those_that_may_depend_on_it_are_refused() {
    for (text, word) in [
        ("Term 7 begins.", "7"),
        ("Look at the figure. 4 nodes agree.", "4"),
        ("In Figure 8, 4 nodes agree.", "4"),
        ("It has 2 of 5 promises.", "2"),
        ("There are 15 nodes.", "15"),
        ("It ends in 2000 ms.", "2000"),
        ("It takes 2000 ms.", "2000"),
        ("这是第 4 个条目。", "4"),
        ("[[ok|A green door]] and a green node.", "green"),
    ] {
        assert!(errors(text).contains(&format!("`{word}`")), "{text}");
    }
}

#[test]
fn a_key_can_be_named_as_in_the_footer() {
    for protocol in ["raft", "paxos"] {
        let shown = screen(&mut home_lab(protocol, ""), (80, 24));
        let items = shown.trim_end().lines().last().unwrap().split("  ");
        let names: Vec<&str> = items.filter_map(|item| item.split_whitespace().nth(1)).collect();
        assert!(names.contains(&"kill"), "{shown}");

        let keys: Vec<String> = names.iter().map(|name| format!("{{{{ key('{name}') }}}}")).collect();
        assert_eq!(errors(&keys.join(" ")), "");
    }
    assert!(errors("{{ key('explode') }}").contains("crash, restart"));
}

#[test]
fn an_option_may_have_any_number_and_a_claim_those_of_its_expression() {
    let question = r#"kind = "predict"
        text.en = "How many are there?"
        so.en = "[[all|There are 5.]]"
        claims.all = "nodes|length == 5"
        option = [
            { id = "a", holds = "nodes|length == 5", text.en = "5" },
            { id = "b", holds = "nodes|length < 5", text.en = "4", why.en = "Count again." },
        ]"#;
    assert_eq!(errors_of_task(question), "");
    assert!(errors_of_task(&question.replace("are 5", "are 6")).contains("`6`"));
}

#[test]
fn the_markers_of_a_numbered_list_are_no_claims() {
    for list in ["7. Ask.\n8. Wait.", "Steps:\n\n 7) Ask.\n 8) Wait.", "- Ask.\n\n  17. Wait.\n  18. Go."] {
        assert_eq!(errors_of_task(&format!("text.en = '''{list}'''")), "", "{list}");
    }

    // A wrapped line that begins with a number is no item.
    for text in
        ["7. Start term 9.", "7. 9 nodes agree.", "- 9 nodes agree.", "It is in term\n9. That is all."]
    {
        let errors = errors_of_task(&format!("text.en = '''{text}'''"));
        assert!(errors.contains("`9`") && !errors.contains("`7`"), "{errors}");
    }
}
