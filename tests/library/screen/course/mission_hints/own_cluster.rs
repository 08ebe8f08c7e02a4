//! Hints start from the learner's cluster, which may differ from the author's.

use super::by_hand::{Patience, follow_by_hand};
use super::{MOVE, all_tasks, ask_for_offer};
use crate::common::tier::Thin;
use crate::screen::course::lesson::NORMAL;
use crate::screen::course::missions::{assert_shows, open};
use crate::screen::driver::{press, press_without_frames};
use crate::screen::harness::{App, holds, lab, last_event, screen};
use synod::i18n::Language;
use synod::model::Event;

/// Accepts offers until a write is confirmed.
fn assert_no_timeout_before_first_write(app: &mut App, place: &str) {
    assert!(holds(app, "leaders|length == 1"), "{place}");
    while !holds(app, "told|length > 0") {
        assert_eq!(ask_for_offer(app), MOVE, "{place}");
        press_without_frames(app, "enter");
        assert!(!matches!(last_event(app), Event::Timeout(..)), "{place}: {}", last_event(app));
    }
}

#[test]
fn no_offer_deposes_the_leader_that_the_ordinary_path_elects() {
    let mut app = open("stop-writes", Language::En);
    press_without_frames(&mut app, "→*3");
    assert_no_timeout_before_first_write(&mut app, "→*3");
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn no_offer_for_the_first_write_is_a_timeout_whichever_node_leads() {
    for leader in 1..=5 {
        // The new leader's first heartbeats are in flight, or all is quiet.
        for (election, language) in ["t → →", "t →*4"].into_iter().zip(Language::all()) {
            let keys = format!("{leader} {election}");
            let mut app = open("stop-writes", language);
            press_without_frames(&mut app, &keys);

            assert!(holds(&app, &format!("n{leader}.role == 'leader'")), "{keys}");
            assert_no_timeout_before_first_write(&mut app, &keys);
        }
    }
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn an_offer_does_not_repeat_a_value_that_a_log_holds() {
    for language in Language::all() {
        let mut app = open("lose-a-write", language);
        press_without_frames(&mut app, "c enter → → 3 k c enter → → r t →*4");
        assert_eq!(lab(&app).run.next_unused_value(), "balance+=10");

        // The solution's next value is +20, which n1 and n2 hold.
        let moves = follow_by_hand(&mut app, Patience::UntilAllArrive, "lose-a-write");
        assert_eq!(moves[0].to_string(), "request n3 balance+=10");
    }
}

#[test]
fn a_way_with_other_nodes_lets_all_messages_arrive_if_their_order_does_not_matter() {
    let mut app = open("one-down", Language::En);
    press_without_frames(&mut app, "1 k");
    ask_for_offer(&mut app);
    press_without_frames(&mut app, "c enter");
    assert_shows(&mut app, "H", "until all messages and replies have arrived");
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn a_way_with_other_nodes_kills_no_bystander() {
    for keys in ["d d 1 k", "2 t 2 t → 2 k 1 k"] {
        let mut app = open("mid-write", Language::En);
        press_without_frames(&mut app, keys);

        // These are the offers up to the first ending.
        while !holds(&app, "told|length > 0") && ask_for_offer(&mut app) == MOVE {
            press_without_frames(&mut app, "enter");
            assert_ne!(last_event(&app).to_string(), "crash n3", "{keys}");
        }
    }
}

#[test]
fn the_keys_of_the_duels_hint_work_after_a_rewind() {
    for (language, beginning) in
        [(Language::En, "Hint: At the start, ask n3"), (Language::Zh, "在起点让 n3")].thin(2)
    {
        let mut app = open("duel", language);
        assert_shows(&mut app, "→*4 u H R H H", beginning);
        press(&mut app, "3 c enter → →");
        assert!(
            app.screens.lesson().unwrap().runner.conditions_with_status()[0].1,
            "{}",
            screen(&mut app, NORMAL)
        );
    }
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn a_written_hint_selects_a_node_only_in_a_sentence_that_plain_text_leaves_out() {
    for task in all_tasks() {
        for (language, verb) in [(Language::En, "select "), (Language::Zh, "选中")] {
            let app = open(task, language);
            for block in app.screens.lesson().unwrap().runner.every_hint().into_iter().flatten() {
                let spans =
                    block.spans.iter().map(|span| if span.style.is_key_name { "⌨" } else { &span.text });
                let hint = spans.collect::<String>().to_lowercase();

                let mut sentences = hint.split(['.', '。']);
                assert!(
                    sentences.all(|sentence| !sentence.contains(verb) || sentence.contains('⌨')),
                    "{hint}"
                );
            }
        }
    }
}
