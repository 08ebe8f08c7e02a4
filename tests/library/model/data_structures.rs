//! Data structures of runs: logs and maps that share their past, and digests with renamed nodes.

use std::collections::BTreeMap;
use std::hash::Hash;
use synod::model::{
    Entry, Log, MAX_NODES, NodeId, NodeRenaming, NodeSet, PerNode, RenamingHasher, SharedMap,
};

fn log(text: &str) -> Log {
    let entry = |word: &str| {
        let (term, command) = word.split_once(':').unwrap();
        Entry { term: term.parse().unwrap(), command: Some(command.into()), request_number: 0 }
    };
    text.split_whitespace().map(entry).collect()
}

#[test]
fn every_entry_is_found_by_its_index() {
    let log: Log = (1..=1000).map(|n| Entry { term: n, command: None, request_number: 0 }).collect();
    assert_eq!((log.last_index(), log.last_term()), (1000, 1000));
    for index in 1..=1000 {
        assert_eq!(log.term_at(index), Some(index));
    }
    assert_eq!((log.term_at(0), log.term_at(1001), log.entry(0)), (Some(0), None, None));
    assert_eq!(log.slice(997, 999).to_vec().iter().map(|e| e.0).collect::<Vec<_>>(), [998, 999]);
}

#[test]
fn logs_are_equal_exactly_where_their_entries_are() {
    let (one, two) = (log("1:a 1:b 2:c 3:d"), log("1:a 1:b 2:x 3:d"));
    assert_eq!(one.common_prefix_len(&two), 2);
    assert_eq!(one.digest_at(2), two.digest_at(2));
    assert_ne!(one.digest_at(4), two.digest_at(4));
    assert_eq!(one.common_prefix_len(&log("")), 0);
    assert_eq!(one.up_to(2), log("1:a 1:b"));
}

#[test]
fn entries_append_after_a_log_that_shares_nothing_with_them() {
    let entries = log("1:a 1:b 2:c 2:d").slice(1, 4);
    let mut same = log("1:a 1:b");
    let mut other = log("1:z 1:b");
    entries.append_to(&mut same);
    entries.append_to(&mut other);
    assert_eq!(same, log("1:a 1:b 2:c 2:d"));
    assert_eq!(other, log("1:z 1:b 2:c 2:d"));
    assert_eq!(
        (entries.term_at(1), entries.term_at(2), entries.to_string()),
        (None, Some(1), "1:b 2:c 2:d".into())
    );
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn a_million_entries_are_dropped_on_a_small_stack() {
    let log: Log = (0..1_000_000).map(|_| Entry { term: 1, command: None, request_number: 0 }).collect();
    let kept = log.up_to(3);
    std::thread::Builder::new().stack_size(64 << 10).spawn(|| drop(log)).unwrap().join().unwrap();
    assert_eq!(kept.last_index(), 3);
}

#[test]
fn the_shared_map_agrees_with_an_ordinary_one() {
    let (mut shelf, mut map) = (SharedMap::default(), BTreeMap::new());
    for n in 0..2000_u64 {
        let key = n.wrapping_mul(0x9E37_79B9_7F4A_7C15) >> (63 - n % 64);
        *shelf.entry(key) = n;
        map.insert(key, n);
        assert_eq!(shelf.get(key), Some(&n));
        // Neighbouring keys are missing, also those after the last one.
        for other in (0..16).map(|level| key ^ 1 << (4 * level)) {
            assert_eq!(shelf.get(other), map.get(&other), "{other}");
        }
    }
    for key in map.keys().copied().chain([1, 2, 3, u64::MAX, u64::MAX - 1]) {
        assert_eq!(shelf.get(key), map.get(&key), "{key}");
    }
}

#[test]
fn the_shared_map_is_searched_in_order() {
    let mut shelf: SharedMap<&str> = SharedMap::default();
    for (key, name) in [(70_000, "far"), (3, "near"), (18, "next")] {
        *shelf.entry(key) = name;
    }
    let mut seen = Vec::new();
    let found = shelf.find_map(|key, name| {
        seen.push(key);
        (key > 10).then_some(*name)
    });
    assert_eq!((found, seen), (Some("next"), vec![3, 18]));
    assert_eq!(shelf.find_map(|key, _| (key > 18).then_some(key)), Some(70_000));
    assert_eq!(SharedMap::<u64>::default().find_map(|key, _| Some(key)), None);
}

#[test]
fn a_copy_does_not_see_later_changes() {
    let mut shelf: SharedMap<u64> = SharedMap::default();
    *shelf.entry(5) = 1;
    let copy = shelf.clone();
    *shelf.entry(5) = 2;
    *shelf.entry(5000) = 3;
    assert_eq!((copy.get(5), copy.get(5000)), (Some(&1), None));
    assert_eq!((shelf.get(5), shelf.get(5000)), (Some(&2), Some(&3)));
}

fn node(number: u8) -> NodeId {
    NodeId::new(number).unwrap()
}

fn digest(of: &impl Hash, names: NodeRenaming) -> u128 {
    let mut digest = RenamingHasher::new(names);
    of.hash(&mut digest);
    digest.finish128()
}

fn per_node(numbers: &[(u8, u64)]) -> PerNode {
    let mut all = PerNode::default();
    numbers.iter().for_each(|(place, number)| all.set(node(*place), *number));
    all
}

#[test]
fn renaming_nodes_equals_exchanging_them() {
    let thing = |one, other| {
        let set: NodeSet = [node(one), node(3)].into_iter().collect();
        (node(one), set, per_node(&[(one, 7), (other, 5)]), per_node(&[(other, 7)]), "n1")
    };
    let exchanged = NodeRenaming::IDENTITY.with(node(1), 2).with(node(2), 1);
    assert_eq!(digest(&thing(1, 2), exchanged), digest(&thing(2, 1), NodeRenaming::IDENTITY));
    assert_ne!(digest(&thing(1, 2), NodeRenaming::IDENTITY), digest(&thing(2, 1), NodeRenaming::IDENTITY));
}

#[test]
fn a_digest_for_one_node_does_not_distinguish_the_others() {
    let seen =
        |other| digest(&(node(1), per_node(&[(1, 4), (other, 9)])), NodeRenaming::distinguishing(node(1)));
    assert_eq!(seen(2), seen(3));
    let votes = |votes: &[u8]| votes.iter().copied().filter_map(NodeId::new).collect::<NodeSet>();
    assert_ne!(
        digest(&votes(&[2]), NodeRenaming::distinguishing(node(1))),
        digest(&votes(&[2, 3]), NodeRenaming::distinguishing(node(1)))
    );
    assert_eq!(NodeRenaming::IDENTITY.count_by_new_name(NodeSet::full(MAX_NODES)), 0x11_1111_1110);
}
