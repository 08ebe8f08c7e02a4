//! The fact-check: a claim, the learner's answer, the verdict and the run.

use crate::common::folders::paths_in;
use crate::screen::app::touch::{open, tap};
use crate::screen::controls::lab::click;
use crate::screen::driver::press;
use crate::screen::harness::{App, NARROW, assert_shows, lab, screen};
use synod::i18n::Language;
use synod::teaching::lesson::article::{Statement, statements};
use synod::tui::app::{State, address};

const CLAIMS: usize = 10;
/// The most presses of `→` that a run may take.
const MAX_PHASES: usize = 20;

/// Calls every claim correct, which leads to the whole list.
pub fn judge_all(state: &mut State) {
    address::open(state, "article");
    (0..CLAIMS).for_each(|_| press(state, "1 enter ↓ enter"));
    assert_eq!(address::current_address(state), "claims");
}

fn letters(text: &str) -> String {
    text.split_whitespace().collect()
}

fn shows(app: &mut App, text: &str) -> bool {
    letters(&screen(app, NARROW)).contains(&letters(text))
}

fn shown_claim(app: &mut App) -> &'static Statement {
    let seen = letters(&screen(app, (40, 12)));
    statements().iter().find(|claim| seen.contains(&letters(claim.text(app.language)))).expect(&seen)
}

#[test]
fn a_verdict_shows_only_after_the_answer() {
    for language in [Language::En, Language::Zh] {
        let mut app = App(open("article", language));
        for _ in 0..CLAIMS {
            let fact = shown_claim(&mut app).correct_fact(language);
            press(&mut app, "3");
            assert!(!shows(&mut app, fact));
            press(&mut app, "enter");
            assert!(shows(&mut app, fact), "{fact}");
            press(&mut app, "↓ enter");
        }
    }
}

#[test]
fn no_answer_is_preselected_and_three_keys_confirm_one() {
    for key in ["space", "enter", "→"] {
        for choice in ["3", "↓*3"] {
            let mut app = App(open("article", Language::En));
            press(&mut app, &format!("{key} / esc {key} {choice}"));
            assert_shows(&mut app, "That is incorrect.");
            press(&mut app, key);
            assert_shows(&mut app, "✓ You are right");
        }
    }
}

#[test]
fn no_claim_cites_a_step_of_the_tutorial() {
    for claim in statements() {
        assert!(
            !claim.text(Language::En).starts_with("Step") && !claim.text(Language::Zh).starts_with("第 ")
        );
    }
}

/// A run opens only if its `expect` commands hold.
#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn each_run_shows_all_its_captions_and_returns_to_its_claim() {
    let files = paths_in("assets/article/runs");
    assert_eq!(files.len(), CLAIMS);

    for (language, tag) in [(Language::En, "# "), (Language::Zh, "#zh ")] {
        let mut app = App(open("article", language));
        for file in &files {
            let script = std::fs::read_to_string(file).unwrap();
            assert!(script.lines().last().unwrap().starts_with("expect "), "{file:?}");
            assert_eq!(script.matches("# ").count(), script.matches("#zh ").count(), "{file:?}");

            press(&mut app, "1 enter enter");
            let mut phases = 0;
            for caption in script.lines().filter_map(|line| line.strip_prefix(tag)) {
                while !shows(&mut app, caption) {
                    press(&mut app, "→");
                    phases += 1;
                    assert!(phases <= MAX_PHASES, "{file:?}: {caption}");
                }
            }

            // The last caption states the result, so it must not come early.
            let history = lab(&app).run.session().history();
            assert_eq!(history.cursor(), history.len(), "{file:?}");
            press(&mut app, "esc enter");
        }
        assert_eq!(address::current_address(&app), "claims");
        assert!(app.previous_lab.is_none());
    }
}

#[test]
fn the_whole_list_keeps_back_the_verdicts_that_are_yet_to_be_judged() {
    let mut app = App(open("claims", Language::En));
    let fact = statements()[1].correct_fact(Language::En);
    press(&mut app, "↓");
    assert_shows(&mut app, "§1 Background");
    assert!(shows(&mut app, "? A design cannot maximize") && !shows(&mut app, fact));

    press(&mut app, "enter 1 enter");
    address::open(&mut app, "claims");
    press(&mut app, "↓");
    assert!(shows(&mut app, "✓ A design cannot maximize") && shows(&mut app, fact));
}

#[test]
fn the_score_outlasts_a_visit_to_a_lesson() {
    let mut app = App(open("", Language::En));
    judge_all(&mut app);
    press(&mut app, "esc ↓ enter");
    assert_eq!(address::current_address(&app), "broken-first-come");
    press(&mut app, "esc");
    assert_shows(&mut app, "You judged 3 of 10 claims correctly.");
}

#[test]
fn it_is_played_by_mouse_and_by_touch() {
    let mut app = App(open("article", Language::En));
    click(&mut app, NARROW, "That is incorrect.");
    click(&mut app, NARROW, "enter answer");
    assert_shows(&mut app, "You are right: the claim is incorrect.");
    click(&mut app, NARROW, "Next claim");

    tap(&mut app, &["item-1", "next", "item-0"]);
    assert_eq!(lab(&app).run.session().history().cursor(), 0);
    tap(&mut app, &["leave"]);
    assert_shows(&mut app, "You said “partly correct”, but the claim is correct.");
    tap(&mut app, &["item-1", "claims-3"]);
    assert_eq!(address::current_address(&app), "claims");
}

#[test]
fn a_passage_after_a_violation_is_explained_by_its_own_steps() {
    let mut app = App(open("article", Language::En));
    press(&mut app, "1 enter enter");
    while !shows(&mut app, "Redundancy alone") {
        press(&mut app, "→");
    }
    let words = app.screens.lab().unwrap().run.explanation_texts();
    assert!(!words.iter().any(|text| app.catalog().format(text).contains("n1 and n2 apply x=1")));
}

#[test]
fn a_node_that_has_decided_on_another_value_is_not_told_to_find_out() {
    let mut app = App(open("article", Language::En));
    (0..4).for_each(|_| press(&mut app, "1 enter ↓ enter"));
    press(&mut app, "1 enter enter →*20");
    assert!(shows(&mut app, "X and Y") && !shows(&mut app, "finds out"));
}
