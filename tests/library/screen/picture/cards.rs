//! What the card of a node shows.

use crate::screen::harness::{
    NARROW, WIDE, assert_shows, five_node_lab, home_lab, rows, screen_buffer, screen_prose,
};
use crate::screen::picture::whole::played;
use ratatui::style::Modifier;

#[test]
fn cards_keep_a_spent_vote_and_show_a_newer_promise() {
    assert!(screen_prose(&mut home_lab("raft", "1 t → k"), NARROW).contains("voted n1"));

    let seen = screen_prose(
        &mut five_node_lab("paxos", "1 c enter →*3 k 3 c enter `:deliver n3>n2 prepare` enter"),
        WIDE,
    );
    assert!(seen.contains("promised 2.n3") && seen.contains("has X in 1.n1"), "{seen}");
}

#[test]
fn without_bodies_the_facts_of_the_cards_move_to_columns() {
    assert_shows(&mut played("cluster raft nodes=9", "1 t →"), "n9 1 n1");
}

#[test]
fn a_removed_node_says_so() {
    assert_shows(
        &mut played("timeout n1; settle; write n1 x=1; settle; members n1,n2; settle", ""),
        "n3 removed",
    );
}

#[test]
fn a_ballot_has_one_color_and_its_rival_another() {
    let app = played("cluster paxos nodes=5", "→*2 5 c enter →*3");
    let buffer = screen_buffer(&app, NARROW);
    let colors_of = |ballot: &str| {
        let mut colors = Vec::new();
        // The trackers and the cards. The trail fades.
        for (y, row) in (0..8).zip(rows(&buffer)) {
            let columns = row.match_indices(ballot).map(|(at, _)| row[..at].chars().count() as u16);
            colors.extend(columns.map(|x| buffer[(x, y)].fg));
        }
        colors.dedup();
        colors
    };
    let [first, second] = ["1.n1", "2.n5"].map(colors_of);
    assert!(first.len() == 1 && second.len() == 1 && first != second, "{first:?} {second:?}");
}

#[test]
fn separate_proposers_have_frames_and_no_acceptor_state() {
    let mut app = home_lab("paxos", "<send-proposal>");
    assert_shows(&mut app, "│promised 1.n4│ │ballot 1.n4 │ │no ballot");
    assert_shows(&mut app, "│no value │ │proposes X");
}

#[test]
fn the_letter_of_a_partition_does_not_cover_the_decision() {
    let mut app = played("cluster paxos nodes=5; propose n1 X; settle; partition n1,n3 | n2,n4,n5", "");
    let seen = screen_prose(&mut app, NARROW);
    assert!(seen.matches("decided X").count() == 5 && seen.contains(" A ╝"), "{seen}");
}

#[test]
fn every_value_that_a_phase_has_changed_is_bold() {
    let buffer = screen_buffer(&home_lab("raft", "→ →"), NARROW);
    let is_vote_bold = |card: u16| buffer[(16 * card + 1, 6)].modifier.contains(Modifier::BOLD);
    assert_eq!([0, 1, 2, 3, 4].map(is_vote_bold), [false, true, true, true, true]);
}

#[test]
fn on_a_narrow_card_the_letter_of_a_partition_takes_the_corner() {
    let mut app = played("cluster paxos nodes=6; propose n1 X; settle; partition n1,n3 | n2,n4,n5,n6", "");
    let seen = screen_prose(&mut app, (120, 30));
    assert_eq!(seen.matches("decided X A").count() + seen.matches("decided X B").count(), 6, "{seen}");
}

#[test]
fn a_selected_card_keeps_its_corners_and_its_role() {
    for (protocol, keys, title) in [
        ("raft", "→", "╭[n1]candidate╮"),
        ("raft", "→ L", "╭[n1]Candidate╮"),
        ("raft", "→ 2", "╭[n2] follower╮"),
        ("multi-paxos", "→", "╭[n1]preparing╮"),
    ] {
        let mut app = home_lab(protocol, keys);
        for size in [NARROW, WIDE] {
            let seen = screen_prose(&mut app, size);
            assert!(seen.contains(title), "{title}: {seen}");
        }
    }
}
