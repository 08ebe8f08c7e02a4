//! The Paxos lab with separate proposers and acceptors.

use crate::screen::driver::press;
use crate::screen::harness::{assert_shows, holds, home_lab, lab, narrow_screen};

#[test]
fn a_request_goes_to_a_free_proposer_which_adopts_the_chosen_value() {
    let mut app = home_lab("paxos", "1 c enter `:settle` enter");
    assert!(holds(&app, "n4.decided == 'X' and n5.decided is none"));
    press(&mut app, "2 c enter `:settle` enter");
    assert!(holds(&app, "n5.proposer.wish == 'Y' and n5.decided == 'X'"));
}

#[test]
fn new_runs_keep_the_roles_apart_until_the_other_form_is_chosen() {
    for (keys, nodes, quorum) in [
        ("N [number of nodes] 7", 7, 3),
        ("N [number of nodes] 2", 2, 1),
        ("N [number of nodes] 1", 1, 1),
        ("N [Two proposers compete]", 5, 2),
        ("N [adopts a value]", 5, 2),
        ("N [Options] [both roles]", 5, 3),
        ("N [Options] [both roles] N [Options] [separate proposers]", 5, 2),
        ("N [Switch to] [Raft] N [Switch to] [Paxos]", 5, 2),
    ] {
        let config = lab(&home_lab("paxos", keys)).run.facts().config;
        assert_eq!((config.nodes, config.quorum()), (nodes, quorum), "{keys}");
    }
}

#[test]
fn a_ballot_inside_a_value_points_to_the_command() {
    assert_shows(&mut home_lab("paxos", "`:propose n4 plum ballot=7` enter"), "ballot n4 7");
}

#[test]
fn the_inspector_shows_only_the_variables_of_a_role() {
    let [acceptor, proposer] = ["i 1", "i 5"].map(|keys| narrow_screen(&mut home_lab("paxos", keys)));
    assert!(acceptor.contains("accepted ballot") && !acceptor.contains("acceptances"), "{acceptor}");
    assert!(proposer.contains("last round used") && !proposer.contains("accepted ballot"), "{proposer}");
}
