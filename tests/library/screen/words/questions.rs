//! The questions that `w` offers, and their answers.

use crate::common::tier::{Thin, sample};
use crate::screen::driver::{labels, press};
use crate::screen::harness::{App, five_node_lab, home_lab, lab, screen_prose};
use synod::catalog::PROTOCOLS;
use synod::i18n::Language;
use synod::tui::app::screen_reader::screen_reader_lines;

#[test]
fn every_question_is_a_question_and_the_most_relevant_comes_first() {
    for (protocol, keys, first) in [
        ("raft", "", "Why is there no leader?"),
        ("raft", "<elect-leader>", "Why did n1 become the leader?"),
        ("raft", "<elect-leader> c enter", "Why is n1's client still waiting for x=1?"),
        ("paxos", "<decide-value>", "How did n1, n2, n3, n4 and n5 learn that X is chosen?"),
        ("passive", "", "Since when has n1 been the primary?"),
    ]
    .thin(3)
    {
        assert_eq!(labels(&five_node_lab(protocol, &format!("{keys} w")))[0], first);
    }
    for entry in PROTOCOLS.thin(4) {
        for keys in sample(["→*5 w", "w", "→ → 2 k w", "→*7 2 w"], 1) {
            let mut app = five_node_lab(entry.profile.name, keys);
            for (language, mark) in [(Language::En, '?'), (Language::Zh, '？')] {
                app.language = language;
                let mut questions = labels(&app);
                let search = questions.pop();
                assert_eq!(search.as_deref(), Some(app.catalog().get("question.find")));
                assert!(questions.len() <= 5, "{questions:?}");
                assert!(questions.iter().all(|it| it.ends_with(mark) && !it.contains('`')), "{questions:?}");
            }
        }
    }
}

#[test]
fn a_write_that_reached_one_follower_has_a_question_about_its_chances() {
    let mut app = home_lab("raft", "<elect-leader> c enter space k k w");
    press(&mut app, "[Can x=1 still commit?]");
    let answer = lab(&app).explanation.explained().answer.iter().map(|text| app.catalog().format(text));
    let answer = answer.collect::<Vec<_>>().join(" ");
    assert!(
        answer.starts_with(
            "Yes, as long as a node that has the entry leads or can be elected. It is on n1 and "
        ),
        "{answer}"
    );
    assert!(answer.contains("can win with the votes of"), "{answer}");
}

#[test]
fn questions_are_offered_even_when_nothing_is_open() {
    let app = home_lab("two-phase-commit", "→*5 1 k w");
    assert!(labels(&app)[0].starts_with("Why did"), "{:?}", labels(&app));
}

fn ask(app: &mut App, question: &str) -> String {
    press(app, &format!("w [{question}]"));
    screen_reader_lines(app).join("\n")
}

#[test]
fn a_log_repair_can_be_asked_about_until_a_client_starts_something_new() {
    let mut app = home_lab("raft", "N [Log repair] →*6");
    let deletion = "Why did n3 delete its entry 2?";
    assert!(ask(&mut app, deletion).contains("The deleted entry was from term 2"));

    press(&mut app, "esc c enter →*3 c enter w");
    assert!(labels(&app)[0].contains("still waiting") && !labels(&app).iter().any(|it| it == deletion));
    for (words, part) in [
        ("delete", "The deleted entry was from term 2"),
        ("reject appendentries index 2", "its entry at index 2 was from term 2, and n1's was from term 3"),
        ("lower nextindex", "n1 went further back"),
    ]
    .thin(2)
    {
        press(&mut app, &format!("`/{words}` enter"));
        let answer = screen_reader_lines(&app).join("\n");
        assert!(answer.contains(part), "{answer}");
        press(&mut app, "esc w");
    }
}

#[test]
fn the_answer_about_an_adopted_value_shows_who_had_accepted_it() {
    let mut app = home_lab("paxos", "<send-proposal> space k k c enter → → w [propose X and not Y?]");
    let shown = screen_prose(&mut app, (120, 36));
    assert!(shown.contains("propose X and not Y?") && shown.contains("n3 accepts X"), "{shown}");

    press(&mut app, "enter");
    assert!(screen_prose(&mut app, (120, 36)).contains("to select one of the steps"));
}

#[test]
fn the_answer_about_a_timeout_names_the_fault_behind_it() {
    let with_prevote = "`:cluster option=prevote=on` enter →*6 k `:run until nodes|map(attribute='current_term')|max == 2` enter \
                        w [start an election]";
    for (protocol, keys, cause) in [
        ("raft", "→*4 k → w", "n1 was the leader until it crashed in step"),
        ("raft", "→*4 x [in the minority] → w [start an election]", "The network was cut in step"),
        ("raft", "→*4 3 t w", "n3's timer was fired early, by hand."),
        ("raft", "→ w", "There was no leader yet"),
        ("raft", with_prevote, "until it crashed"),
        (
            "multi-paxos",
            "`:cluster option=elections=on` enter →*4 k → w [start a ballot]",
            "until it crashed",
        ),
        ("passive", "1 k → w [take over]", "n1 was the primary until it crashed in step 1"),
    ]
    .thin(3)
    {
        let mut app = home_lab(protocol, keys);
        if keys.ends_with('w') {
            press(&mut app, "enter");
        }
        let answer: Vec<String> =
            lab(&app).explanation.explained().answer.iter().map(|text| app.catalog().format(text)).collect();
        assert!(answer.join(" ").contains(cause), "{keys}: {answer:?}");
    }
}
