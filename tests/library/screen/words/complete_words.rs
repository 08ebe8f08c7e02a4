//! Screens that were true, but misled by what they left out.

use crate::common::tier::Thin;
use crate::screen::course::lesson::{lesson_after, screen as lesson_screen};
use crate::screen::driver::press;
use crate::screen::harness::{NARROW, WIDE, home_lab, lab, last_event, screen_prose};
use crate::screen::picture::whole::played;
use std::assert_matches;
use synod::i18n::Language;
use synod::model::Event;

#[test]
fn a_summary_names_the_node_whose_step_broke_a_guarantee() {
    for (language, summary) in [(Language::En, "n1, n2 and n3 apply ×2"), (Language::Zh, "n1、n2 和 n3 应用")]
    {
        let lesson = synod::teaching::lesson::library::lesson("one-server").unwrap();
        let task = lesson.tasks.iter().position(|task| task.id.get_ref() == "you-decide").unwrap();
        let mut state = lesson_after("one-server", task, "→", language);
        let seen = lesson_screen(&mut state, WIDE).join("\n");
        assert!(seen.contains(summary), "{seen}");
    }
}

#[test]
fn after_going_back_the_next_row_shows_the_recorded_step_or_nothing() {
    let mut app = played("cluster paxos nodes=5 option=acceptors=3; propose n4 tea; settle; goto 0", "5");
    let seen = screen_prose(&mut app, NARROW);
    assert!(seen.contains("client request tea") && !seen.contains("request X"), "{seen}");
    press(&mut app, "space");
    assert_matches!(last_event(&app), Event::Request(node, _) if node.to_string() == "n4");

    // A timer is due, but the recorded step is a crash.
    let mut app = played("cluster raft nodes=3; kill n2; goto 0", "");
    assert!(lab(&app).selection.selected_or_next_event(&lab(&app).run).is_none());
    let seen = screen_prose(&mut app, NARROW);
    assert!(!seen.contains('◷'), "{seen}");
}

#[test]
fn a_ballot_that_has_chosen_its_value_is_not_called_abandoned() {
    let chosen =
        "cluster paxos nodes=5 option=acceptors=3; propose n4 X; run until chosen|length > 0; kill n4";
    for rest in ["", "; settle", "; settle; restart n4"] {
        let seen = screen_prose(&mut played(&format!("{chosen}{rest}"), ""), WIDE);
        assert!(seen.contains("✓ chosen, but n4 does not know it") && !seen.contains("abandoned"), "{seen}");
    }

    let unchosen = "cluster paxos nodes=5 option=acceptors=3; propose n4 X; kill n4; settle";
    let seen = screen_prose(&mut played(unchosen, ""), WIDE);
    assert!(seen.contains("✗ abandoned by n4"), "{seen}");
}

#[test]
fn a_result_names_a_refusal_beside_the_votes() {
    let mut app = home_lab("raft", "→*4 c enter →*3 c enter space k k →*3");
    let seen = screen_prose(&mut app, WIDE);
    assert!(seen.contains("n2 and n3 vote for n5; n4 refuses"), "{seen}");
}

#[test]
fn the_legend_says_what_a_filled_card_means_in_the_protocol() {
    for (protocol, meaning) in [
        ("raft", "Leader (a filled card)"),
        ("multi-paxos", "Leader (a filled card)"),
        ("paxos", "In phase 2 (a filled card)"),
        ("two-phase-commit", "Coordinator (a filled card)"),
        ("passive", "Primary (a filled card)"),
    ]
    .thin(3)
    {
        let seen = screen_prose(&mut played(&format!("cluster {protocol}"), "?"), (200, 70));
        assert!(seen.contains(meaning), "{seen}");
    }

    let mut lesson = lesson_after("paxos-four-messages", 0, "space ?", Language::En);
    let seen = lesson_screen(&mut lesson, NARROW).join("\n");
    assert!(seen.contains("In phase 2 (a filled card)"), "{seen}");
}
