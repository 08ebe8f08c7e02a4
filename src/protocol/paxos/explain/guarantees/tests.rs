//! Tests that each guarantee of Paxos can break. Part of the library, as it changes private state.

use crate::protocol::paxos::Paxos;
use crate::protocol::test_support::assert_only_last_step_violates;

/// Pairs of a guarantee and a script whose last step violates it. Clients have requested X and Y.
const BROKEN: &[(&str, &str)] = &[
    ("agreement", "n1 accepted=1.n1:X; n2 accepted=1.n1:X; n2 accepted=2.n2:Y; n3 accepted=2.n2:Y"),
    ("agreement", "n1 decided=X; n2 decided=Y"),
    // Also if only one of the announced values was chosen.
    ("agreement", "n1 accepted=1.n1:X; n2 accepted=1.n1:X; n1 decided=X; n2 decided=Y"),
    ("validity", "n1 accepted=1.n1:X; n2 accepted=1.n1:X; n1 accepted=2.n1:Z; n2 accepted=2.n1:Z"),
    ("decided_is_chosen", "n1 accepted=1.n1:X; n2 accepted=2.n2:X; n1 decided=X"),
    ("one_value_per_ballot", "n1 accepted=1.n1:X; n1 accepted=2.n1:Y; n2 accepted=1.n1:Z"),
    ("promises_never_fall", "n1 promised=2.n2; n1 promised=2.n3; n1 promised="),
];

#[test]
fn each_guarantee_is_broken_by_the_last_step_and_by_none_before() {
    assert_only_last_step_violates(BROKEN, |paxos: &mut Paxos, word, value| match word {
        "promised" => paxos.disk.promised = value.parse().ok(),
        "decided" => paxos.decided = Some(value.into()),
        _ => {
            let (ballot, value) = value.split_once(':').unwrap();
            paxos.disk.accepted = Some((ballot.parse().unwrap(), value.into()));
        }
    });
}
