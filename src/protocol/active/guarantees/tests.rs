//! Tests that each guarantee of active replication can break.

use super::Active;
use crate::model::{Entry, RandomSource};
use crate::protocol::test_support::assert_only_last_step_violates;

#[test]
fn each_guarantee_is_broken_by_the_last_step_and_by_none_before() {
    let cases = [
        ("same_order", "n1 does=a does=b; n2 does=a; n3 does=b"),
        ("same_state", "n1 does=x=random; n2 does=x=random"),
    ];
    assert_only_last_step_violates(&cases, |server: &mut Active, _, command| {
        server
            .disk
            .store
            .execute(&command.into(), RandomSource { seed: 1, node: server.id, command_index: 1 });
        server.disk.executed.push(Entry { term: 0, command: Some(command.into()), request_number: 0 });
    });
}
