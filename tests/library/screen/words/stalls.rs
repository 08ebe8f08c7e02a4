//! The notice about a stalled round, beside the explanation.

use crate::screen::app::touch::{panel, text};
use crate::screen::driver::press;
use crate::screen::harness::{App, NARROW, app, home_lab, lab, screen, session};
use synod::i18n::Language;
use synod::tui::lab::Notice;

const SPLIT_VOTE: &str = "k 2 t 4 t → →";

fn squeezed(text: &str) -> String {
    text.split_whitespace().collect()
}

/// In both languages, the explanation and the notice's sentences are whole, and the notice does not move the cards.
fn check(mut app: App, opening: &str) {
    assert!(text(&panel(&app).notice.unwrap()).starts_with(opening));
    for language in Language::all() {
        app.language = language;
        for size in [NARROW, (120, 30)] {
            let shown = screen(&mut app, size);
            let Some(Notice::Stall(stall)) = &lab(&app).notice else { panic!("{shown}") };
            for text in lab(&app).run.explanation_texts().iter().chain(&stall.sentences) {
                assert!(
                    squeezed(&shown).contains(&squeezed(&app.catalog().format(text))),
                    "{text:?}\n{shown}"
                );
            }

            let cards = app.hit_map.cards.clone();
            let notice = app.screens.lab_mut().unwrap().notice.take();
            screen(&mut app, size);
            assert_eq!(app.hit_map.cards, cards, "{shown}");
            app.screens.lab_mut().unwrap().notice = notice;
        }
    }
}

#[test]
fn in_a_split_vote_the_notice_says_whom_the_voters_refused() {
    check(home_lab("raft", SPLIT_VOTE), "Election of n4, term 1: n1 is down. n2 and n5 refused.");
}

#[test]
fn in_a_split_vote_the_trail_has_the_denials_to_both_candidates() {
    let shown = screen(&mut home_lab("raft", SPLIT_VOTE), (120, 30));
    assert!(shown.contains("n2 gets no vote") && shown.contains("n4 gets no vote"), "{shown}");
}

#[test]
fn a_leader_in_the_minority_keeps_its_explanation() {
    check(home_lab("raft", "→*4 x 1 c enter → →"), "Entry 1 (x=1): n3, n4 and n5 are cut off from n1.");
}

#[test]
fn a_leader_that_steps_down_keeps_its_reason() {
    check(home_lab("raft", "→*4 5 x 3 → → x 0 → →"), "Election of n5, term 2: ");
}

#[test]
fn the_notice_names_a_transaction_that_the_tracker_does_not_show() {
    let mut app = app(session("two-phase-commit", &[], &[]), Language::En);
    press(&mut app, "→*3 x 1 c enter →");
    check(app, "Transaction 2: n2 and n3 are cut off from n1.");
}

#[test]
fn the_keys_stay_on_the_smallest_screens() {
    let mut app = home_lab("raft", "→*4 x 1 c enter → →");
    for size in [(40, 12), (40, 24), (60, 18)] {
        let shown = screen(&mut app, size);
        assert!(squeezed(&shown).contains("thenenter,toheal"), "{shown}");
    }
}
