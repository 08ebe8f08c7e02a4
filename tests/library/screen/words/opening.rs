//! What a lab says before its first phase, and what it offers to search for.

use crate::screen::driver::press;
use crate::screen::harness::{App, NARROW, app, assert_shows, home_lab, lab, screen_prose, session};
use synod::i18n::Language;
use synod::model::{Activity, NodeId};

fn candidates(app: &App) -> Vec<NodeId> {
    lab(app)
        .run
        .facts()
        .nodes
        .iter()
        .filter(|node| node.status.activity == Activity::Campaigning)
        .map(|node| node.id)
        .collect()
}

#[test]
fn the_first_words_name_the_node_that_becomes_a_candidate() {
    let mut passed_over = 0;
    for option in ["witnesses=1", "members=3"] {
        for seed in 0..8 {
            let cluster = format!("cluster raft nodes=4 seed={seed} option={option}");
            let mut app = app(session("raft", &[], &[&cluster]), Language::En);
            let said = screen_prose(&mut app, NARROW);
            passed_over += usize::from(said.contains("can be elected"));

            press(&mut app, "→");
            let named = format!("{} has the shortest", candidates(&app)[0]);
            assert!(said.contains(&named), "{cluster}: {said}");
        }
    }
    assert!(passed_over > 0);
}

#[test]
fn multi_paxos_offers_to_search_for_another_value_once_one_is_chosen() {
    assert_shows(&mut home_lab("multi-paxos", "/"), " a value is chosen");
    assert_shows(&mut home_lab("multi-paxos", "→*6 /"), "another value is chosen");
}
