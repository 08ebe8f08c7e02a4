//! The level of detail: one key adds detail to the texts, and changes nothing else.

use crate::screen::course::lesson::{lesson_after, screen};
use crate::screen::driver::press;
use crate::screen::harness::{
    NARROW, app, assert_screen_snapshot, assert_shows, assert_text_snapshot, five_node_lab, home_lab,
    screen_prose, session,
};
use synod::i18n::Language;
use synod::storage::settings::Settings;
use synod::tui::app::State;

const SIZES: [(u16, u16); 4] = [(160, 45), (120, 36), (80, 24), (40, 12)];

/// The screen without the notice that a key has left.
fn without_notice(state: &mut State) -> String {
    state.notice = None;
    if let Some(lab) = state.screens.lab_mut() {
        lab.notice = None;
    }
    screen(state, SIZES[0]).join("\n")
}

#[test]
fn one_key_changes_the_level_of_detail_and_back() {
    // The explanation of a granted vote has the ends of both logs in parentheses.
    for (language, parenthesis) in [(Language::En, '('), (Language::Zh, '（')] {
        let lines = ["given n1 1; n2 1; n3 1", "fire n1 election", "deliver n1>n2 vote"];
        let mut state = app(session("raft", &[], &lines), language);
        let before = without_notice(&mut state);
        press(&mut state, "F");
        let seen = without_notice(&mut state);
        assert!(seen.matches(parenthesis).count() > before.matches(parenthesis).count(), "{before}\n{seen}");
        press(&mut state, "L");
        assert!(state.language.is_detailed(), "the level of detail does not depend on the language");
        while state.language != language.with_detail(true) {
            press(&mut state, "L");
        }
        press(&mut state, "F");
        assert_eq!(without_notice(&mut state), before);
    }
}

#[test]
fn the_notice_says_what_is_added_and_where() {
    let mut app = home_lab("raft", "→ space");
    assert!(!screen_prose(&mut app, NARROW).contains("term=1"));
    press(&mut app, "F");
    assert_shows(&mut app, "explanations of single steps include message fields");
    assert_shows(&mut app, "term=1");
    press(&mut app, "F");
    assert_shows(&mut app, "explanations omit message fields");
}

#[test]
fn the_choice_is_remembered_beside_the_language() {
    let folder = tempfile::tempdir().unwrap();
    let settings = || Settings::read(Some(folder.path().into()));
    let mut state = State { settings: settings(), ..lesson_after("quorum", 0, "", Language::En) };
    press(&mut state, "F L");
    let kept = std::fs::read_to_string(folder.path().join("settings.toml")).unwrap();
    assert!(kept.contains("words = \"field\"") && kept.contains("lang = \"zh\""), "{kept}");
    press(&mut state, "F");
    let kept = std::fs::read_to_string(folder.path().join("settings.toml")).unwrap();
    assert!(kept.contains("words = \"plain\""), "{kept}");
}

#[test]
fn a_lesson_and_the_lab_match_snapshots_in_the_technical_terms() {
    for size in SIZES {
        for language in Language::all() {
            let mut state = lesson_after("kill-a-leader", 5, "1 k 2 t", language.with_detail(true));
            let name = format!("field-story-{}x{}-{}", size.0, size.1, language.code());
            assert_text_snapshot(&name, &screen(&mut state, size).join("\n"));
            let lines = ["fire n1 election", "settle", "request n1 x=1", "deliver n1>n2"];
            let lab = app(session("raft", &[], &lines), language.with_detail(true));
            assert_screen_snapshot("field-lab", &lab, size);
        }
    }
}

#[test]
fn chinese_has_no_blank_after_a_number_of_nodes_that_replaces_their_names() {
    let mut app = five_node_lab("paxos", "`:request n1 Minerva` enter →*5 L");
    let seen = screen(&mut app, (120, 36)).join("\n");
    assert!(seen.contains("4 个节点得知 Minerva"), "{seen}");
}
