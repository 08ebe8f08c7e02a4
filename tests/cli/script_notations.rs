//! Scripts with values and names as exam papers print them.

use crate::commands::Place;

#[test]
fn a_number_equals_the_value_that_spells_it() {
    let script = "cluster paxos\npropose n1 42\nsettle\n\
        expect chosen == [42] and chosen == ['42'] and 42 == n2.accepted_value\n\
        expect 42 in chosen and 4 not in chosen and '042' != 42 and '1.5' == 1.5 and '1.10' != 1.1\n";
    Place::new().play(script, &[]).good();
}

#[test]
fn the_names_of_given_work_in_other_commands() {
    let script = "cluster raft nodes=3\ngiven S1: 2 2 2; S2: 2 3; S3: 2\ntimeout S2\ndeliver S2>S1 vote\nsettle\n\
        write S2 s1\nkill S1,S3\nexpect S2.role == 'leader' and n2.log[-1].command == 's1'\n";
    Place::new().play(script, &[]).good();
}

#[test]
fn an_acceptors_proposal_may_be_a_pair() {
    let script = "cluster paxos nodes=3\ngiven A1: (4, Tea); A2: (6, 7)\n\
        expect n1.accepted_value == 'Tea' and n2.accepted_value == 7\n";
    Place::new().play(script, &[]).good();
}
