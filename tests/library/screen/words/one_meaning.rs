//! Each word on the screen has one meaning, and is true where it stands.

use crate::common::sessions::session_after;
use crate::screen::course::lesson::{lesson_after, screen};
use crate::screen::course::missions;
use crate::screen::driver::press;
use crate::screen::harness::{App, NARROW, app, assert_shows, home_lab, screen_prose};
use synod::i18n::Language;
use synod::sim::script::LocatedText;
use synod::teaching::lesson::lesson;

#[track_caller]
fn assert_says(app: &mut App, right: &str, wrong: &str) {
    let seen = screen_prose(app, NARROW);
    assert!(seen.contains(right) && !seen.contains(wrong), "{seen}");
}

fn page(id: &str, task: &str, keys: &str, language: Language) -> App {
    App(lesson_after(id, lesson(id).unwrap().task_index(task).unwrap(), keys, language))
}

/// Texts about two-phase commit name a transaction. The rules of Raft in general, and the verdicts on other
/// implementations, keep the words of its paper.
#[test]
fn no_text_says_that_a_particular_raft_node_commits() {
    let verbs = [
        "commit ",
        "commits ",
        "committed entry",
        "has committed",
        "had committed",
        "has not committed",
        "has already committed",
        "had already committed",
        "had not yet committed",
        "cannot commit",
        "does not commit",
        "must commit",
        "must first commit",
    ];
    let is_about_node = |text: &str| {
        let mut said = text.split("}} ").skip(1).chain(text.strip_prefix("It "));
        said.any(|predicate| verbs.iter().any(|verb| predicate.starts_with(verb)))
    };
    let is_about_raft = |key: &str, text: &str| {
        let sections = [
            "rule.raft.",
            "rule.asked.raft.",
            "rule.because.raft.",
            "why",
            "question.",
            "bug.",
            "guarantee.",
        ];
        let is_transaction = text.contains("transaction")
            || ["bug.commit-early", "bug.tell-before-write"].iter().any(|bug| key.starts_with(bug));
        sections.iter().any(|section| key.starts_with(section))
            && !is_transaction
            && !key.starts_with("bug.recorded.")
    };

    let texts = Language::En.catalog().all();
    let faulty: Vec<_> =
        texts.filter(|(key, text)| is_about_raft(key, text) && is_about_node(text)).collect();
    assert!(faulty.is_empty(), "{faulty:#?}");
}

#[test]
fn the_question_about_a_committed_entry_asks_why_it_is_not_marked() {
    let mut app = home_lab("raft", "→*4 c enter c enter → k →*4 w");
    assert_says(&mut app, "Why has n5 not marked entry 2 committed", "not committed");
}

#[test]
fn a_mark_that_a_bug_has_made_false_gets_a_remark() {
    let mut mission = missions::open("lose-a-write", Language::En);
    press(&mut mission, "c enter →*2 3 k c enter →*2 r t →*4 c enter →");
    assert_shows(&mut mission, "marked committed on n1, but another entry was committed here");

    let lines = ["timeout n1", "settle", "write n1 x=1", "deliver n1>n2", "deliver n2>n1"];
    let session = session_after("raft", &[("nodes", "5"), ("break", "commit-at-once")], &lines);
    assert_shows(&mut app(session, Language::En), "marked committed on n1, but not committed");
}

#[test]
fn a_false_mark_on_a_given_entry_gets_a_remark() {
    let lines = [
        "given n1 1,2 term=3; n2 1 term=3; n3 1 term=3; n4 1 term=3; n5 1,3",
        "timeout n1",
        "deliver n1>n2,n3 vote",
        "deliver n2>n1",
        "deliver n3>n1",
        "cut n1,n2 | n3,n4,n5",
        "run 100ms",
    ];
    let session = || session_after("raft", &[("nodes", "5"), ("break", "commit-at-once")], &lines);
    for (language, remark) in [(Language::En, ", but not committed"), (Language::Zh, "但其实尚未提交")]
    {
        assert_shows(&mut app(session(), language), remark);
    }
}

#[test]
fn a_mark_on_an_entry_that_may_have_been_committed_before_the_run_gets_no_remark() {
    // The bug lets n3 win, after which its log is the most up-to-date one.
    let lines = [
        "given n1 1 term=2 commit=1; n2 1 term=2; n3 term=2",
        "cut n1 | n2,n3",
        "timeout n3",
        "deliver n3>n2",
        "deliver n2>n3",
        "write n3 x=9",
    ];
    for played in 1..=lines.len() {
        let session = session_after("raft", &[("break", "no-up-to-date")], &lines[..played]);
        let seen = screen_prose(&mut app(session, Language::En), (120, 36));
        assert!(seen.contains('✓') && !seen.contains("marked committed"), "{seen}");
    }
}

/// The rules in general may say that a leader commits, but a screen could show these beside a committed entry.
#[test]
fn no_bug_or_verdict_denies_that_a_raft_node_has_committed() {
    let denials = ["has not committed", "node never commits", "Never commit", "stays uncommitted"];
    let mut texts = Language::En.catalog().all();
    assert_eq!(texts.find(|(_, text)| denials.iter().any(|denial| text.contains(denial))), None);
}

#[test]
fn a_value_that_a_majority_reports_from_one_ballot_is_called_chosen() {
    let mut app = page("paxos-adopt", "two-names", "space →*3 c enter →*3 space space", Language::En);
    assert_says(&mut app, "Momo is already chosen", "may already");
}

#[test]
fn a_promise_that_was_not_counted_is_late_whether_or_not_its_ballot_had_a_majority() {
    let mut app = home_lab("paxos", "→*3 space space k k");
    assert_shows(&mut app, "n1 n2 n3 Ballots late promise accepted X accepted X 1.n4");

    let mut duel = missions::open("duel", Language::En);
    press(&mut duel, "3 c enter →*2 1 t →");
    assert_shows(&mut duel, "late promise late promise late promise 1.n1");
    assert_shows(&mut duel, "promised late promise promised 1.n3");
}

#[test]
fn a_count_of_further_remarks_does_not_look_like_a_deposit() {
    let mut app = App(crate::screen::app::touch::open("wait-or-not", Language::En));
    crate::screen::harness::until_quiet(&mut app);
    press(&mut app, "enter");
    assert_shows(&mut app, "n2 lacks it (and 20 more)");
}

#[test]
fn the_words_say_why_the_other_proposer_gets_no_decide() {
    assert_shows(&mut home_lab("paxos", "→*6"), "Decide goes only to the acceptors, so n5 gets none.");
    assert_says(&mut home_lab("paxos", "5 k →*6"), "learn that X is chosen", "gets none");
}

#[test]
fn the_advice_to_restart_an_acceptor_says_what_it_lacks() {
    assert_says(
        &mut home_lab("paxos", "→*6 1 k"),
        "restart n1. The next ballot can tell it the decision.",
        "before you",
    );
}

#[test]
fn a_reply_that_confirms_no_entry_gets_no_remark_on_logs() {
    assert_says(&mut home_lab("raft", "→ k →*4 r → →"), "acknowledge n4's message", "logs match");
}

#[test]
fn without_a_majority_only_paxos_speaks_of_rounds() {
    assert_says(&mut home_lab("paxos", "1 k 2 k →*4"), "No new round can reach a majority.", "new request");

    let mut app = home_lab("raft", "→*4 c enter 3 k 4 k 5 k →*3");
    assert_says(&mut app, "No new request can reach a majority.", "round");
}

#[test]
fn the_answers_say_why_nobody_replaces_a_leader_that_cannot_receive() {
    let session =
        session_after("raft", &[], &["timeout n1", "settle", "cut n2>n1", "cut n3>n1", "run 400ms"]);
    for question in ["why-not lead n2", "why-not fire n2"] {
        let view = LocatedText { text: question.into(), column: 1 };
        let answer = session.show(Some(&view), Language::En.catalog()).unwrap();
        assert!(answer.contains("Each heartbeat from n1 resets n2's election timer"), "{answer}");
    }

    let mut app = app(session, Language::En);
    press(&mut app, "w [Why do n2 and n3 not start an election?]");
    assert_shows(&mut app, "Each heartbeat from n1 resets n2's and n3's election timers");
}

const REPAIR_TERMS: [&str; 3] = ["consistency check", "一致性检查", "nextIndex"];

#[test]
fn a_page_explains_a_move_without_the_terms_of_log_repair_before_it_teaches_them() {
    for (id, task, keys) in
        [("raft-election", "step-down", "space"), ("raft-log-repair", "save", "t → → → → →")]
    {
        for language in Language::all() {
            let mut app = page(id, task, "", language);
            for key in keys.split(' ') {
                press(&mut app, key);
                let seen = screen(&mut app, (200, 50)).join("\n");
                assert!(!REPAIR_TERMS.iter().any(|term| seen.contains(term)), "{seen}");
            }
        }
    }
}

#[test]
fn a_mission_repairs_a_log_without_those_terms_too() {
    for language in Language::all() {
        let mut mission = missions::open("stop-writes", language);
        press(&mut mission, "→*3 5 k c enter →*3 1 k 5 r 2 t");

        let mut seen = String::new();
        for keys in ["→*3", "↓", "↓", "↓", "↓", "→", "→", "→"] {
            press(&mut mission, keys);
            seen += &screen_prose(&mut mission, NARROW);
        }
        let has_repair = ["mark-failed", "mark-next-without-next"]
            .iter()
            .all(|key| seen.contains(language.catalog().get(&format!("table.{key}"))));
        assert!(has_repair && !REPAIR_TERMS.iter().any(|term| seen.contains(term)), "{seen}");
    }
}

/// The pages about snapshots come after those about log repair.
#[test]
fn every_sentence_about_a_step_that_has_a_term_of_log_repair_has_a_plain_variant() {
    let catalog = Language::En.catalog();
    let is_about_step = |key: &str| {
        key.strip_prefix("rule.raft.").is_some_and(|part| part.contains('.'))
            && !key.ends_with(".about")
            && !key.contains(".covered")
    };
    let has_term =
        |text: &str| REPAIR_TERMS.iter().any(|term| text.split("{+").next().unwrap().contains(term));

    for (key, _) in catalog.all().filter(|(key, text)| is_about_step(key) && has_term(text)) {
        assert!(catalog.has(&format!("{key}-without-next")), "{key}");
    }
}
