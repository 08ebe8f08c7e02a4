//! The random draws of the schedule never change, as every run depends on them.

use synod::model::{Config, NodeId};
use synod::protocol::raft;
use synod::sim::schedule::{draw_latency, draw_timeout};

fn drawn(seed: u64, (from, to): (u8, u8), copies: bool, count: u32) -> Vec<u64> {
    let link = (NodeId::new(from).unwrap(), NodeId::new(to).unwrap());
    (0..count).map(|ordinal| draw_latency(seed, link, (ordinal, copies), 5..=15)).collect()
}

#[test]
fn draws_never_change() {
    let mut config = Config::default();
    config.seed = 7;
    let patience = |ordinal| draw_timeout(&config, NodeId::FIRST, &raft::ELECTION, ordinal, None);
    assert_eq!(drawn(7, (1, 2), false, 8), [13, 12, 5, 6, 10, 5, 12, 10]);
    assert_eq!([0, 1, 2, 3].map(patience), [185, 285, 187, 212]);
}

#[test]
fn draws_stay_in_their_range_and_reach_both_ends() {
    let one = drawn(1, (1, 2), false, 500);
    assert_eq!((one.iter().min(), one.iter().max()), (Some(&5), Some(&15)));
    assert!(one != drawn(1, (2, 1), false, 500) && one != drawn(1, (1, 2), true, 500));
}
