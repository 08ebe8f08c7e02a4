//! Pages show or say what their pictures and questions depend on.

use crate::screen::course::true_labels::visit;
use crate::screen::driver::press;
use crate::screen::harness::{NARROW, assert_shows, home_lab, screen_prose};
use synod::i18n::Language;

fn page(place: &str, keys: &str) -> String {
    screen_prose(&mut visit(place, keys, Language::En), NARROW)
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn a_page_has_the_cause_of_what_it_shows() {
    for (place, keys, cause) in [
        ("price/far", "", "│◁"),
        ("price/choose", "3 space", "▼ waiting"),
        ("empty-disk", "space space", "─ heartbeat ─"),
        ("broken-length-confirm/one-entry", "", "─ heartbeat ─"),
        ("redpanda-2606", "", "x=1 ✓ confirmed"),
        ("braft-261/page-b", "", "delay 160 ms"),
        ("broken-commit-clears-log", "", "leaderCommit is 0"),
        ("raft-membership/swap", "3 space space", "the new configuration"),
    ] {
        assert_shows(&mut visit(place, keys, Language::En), cause);
    }
}

#[test]
fn an_optional_lesson_and_an_outage_end_by_saying_that_they_are_complete() {
    for place in ["mystery-c/name-it", "redpanda-2606/page-d"] {
        let mut app = visit(place, "1", Language::En);
        while !app.screens.lesson().unwrap().is_last_page() {
            press(&mut app, "space");
        }
        assert_shows(&mut app, "✓ Lesson complete");
    }
}

#[test]
fn a_lone_value_keeps_its_key_beside_a_node_with_other_keys() {
    let seen = page("mongodb-2013", "");
    assert_eq!(seen.matches("│a=1 │").count(), 4, "{seen}");
}

#[test]
fn no_single_node_is_in_both_majorities_where_the_table_shows_two() {
    for seen in [page("mystery-e", ""), page("consensus-guarantees/honest-node", "2 space")] {
        assert!(seen.contains("Ballot 1.n1") && !seen.contains("both majorities"), "{seen}");
    }
}

#[test]
fn no_command_is_said_to_replace_itself() {
    let mut app = home_lab("raft", "");
    let commands = "timeout n1; settle; request n1 x=1; drop n1>n2,n3,n4,n5; timeout n2; settle; request n2 x=1; deliver n2>n1";
    for command in commands.split("; ") {
        press(&mut app, &format!("`:{command}` enter"));
    }
    assert_shows(&mut app, "n1 replaces its log from index 1");
}
