//! Random persistent state that a real Raft run could have left: several leaders, each of which reached only some
//! nodes.
//!
//! Such logs rarely come about in a short random run. So they are made by a simplified Raft without messages, in
//! which nodes are referred to by their indexes.

use crate::model::{NodeId, majority_size};
use crate::sim::cluster::InitialFields;
use crate::teaching::practice::rng::{Rng, random_amount};

const MAX_TERMS: usize = 3;
/// The maximum number of entries that a leader appends in its term.
const MAX_APPENDS_PER_TERM: usize = 2;
const MAX_ENTRIES: usize = 4;

/// A log entry that pays an amount into the account.
#[derive(Clone, Copy, Debug, PartialEq)]
struct Deposit {
    term: u64,
    amount: usize,
}

impl Deposit {
    fn random(rng: &mut Rng, term: u64) -> Deposit {
        Deposit { term, amount: random_amount(rng) }
    }
}

#[derive(Clone, Debug, Default)]
struct Disk {
    term: u64,
    /// The index of the node that it has voted for.
    vote: Option<usize>,
    log: Vec<Deposit>,
}

/// Random initial disks. One time in four they are empty, and as often five nodes start as in Figure 8.
pub(super) fn random_disks(rng: &mut Rng, nodes: u8) -> Vec<(NodeId, InitialFields)> {
    // Each range has three of the twelve numbers, and a random run gets all that remain.
    let disks = match rng.below(12) {
        0..3 => Vec::new(),
        3..6 if nodes == 5 => figure_8(rng),
        _ => random_run(rng, nodes),
    };
    NodeId::all(nodes).zip(disks).map(|(node, disk)| (node, disk.initial_fields(nodes))).collect()
}

/// In each term, a random node campaigns. If it wins, it appends some entries and replicates them.
fn random_run(rng: &mut Rng, nodes: u8) -> Vec<Disk> {
    let mut disks = vec![Disk::default(); usize::from(nodes)];
    let last_term = 1 + rng.below(MAX_TERMS) as u64;

    for term in 1..=last_term {
        let leader = rng.below(disks.len());
        if !elect(rng, &mut disks, leader, term) {
            continue;
        }

        for _ in 0..rng.below(MAX_APPENDS_PER_TERM + 1) {
            disks[leader].log.push(Deposit::random(rng, term));
        }
        disks[leader].log.truncate(MAX_ENTRIES);
        replicate(rng, &mut disks, leader, term);
    }
    disks
}

/// Figure 8 of the Raft paper before n1 leads again: it may copy an entry of term 2 to a majority, and n5 can still
/// overwrite it.
fn figure_8(rng: &mut Rng) -> Vec<Disk> {
    const N1: Option<usize> = Some(0);
    const N5: Option<usize> = Some(4);

    let first = Deposit::random(rng, 1);
    let second = Deposit::random(rng, 2);
    let third = Deposit::random(rng, 3);
    vec![
        Disk { term: 3, vote: N1, log: vec![first, second] },
        Disk { term: 2, vote: N1, log: vec![first, second] },
        Disk { term: 3, vote: N5, log: vec![first] },
        Disk { term: 3, vote: N5, log: vec![first] },
        Disk { term: 3, vote: N5, log: vec![first, third] },
    ]
}

/// Some nodes vote for a candidate, if their logs are not newer. Returns whether it has a majority.
fn elect(rng: &mut Rng, disks: &mut [Disk], candidate: usize, term: u64) -> bool {
    let candidate_log_end = disks[candidate].log_end();
    let mut votes = 0;

    for (index, disk) in disks.iter_mut().enumerate() {
        let is_unreachable = index != candidate && rng.below(3) == 0;
        if is_unreachable {
            continue;
        }

        disk.term = term;
        disk.vote = None;
        if disk.log_end() <= candidate_log_end {
            disk.vote = Some(candidate);
            votes += 1;
        }
    }
    votes >= majority_size(disks.len())
}

/// The leader copies its log to about half of the nodes, perhaps without its last entry. Conflicting entries are removed.
fn replicate(rng: &mut Rng, disks: &mut [Disk], leader: usize, term: u64) {
    let log = disks[leader].log.clone();
    for (index, disk) in disks.iter_mut().enumerate() {
        if index == leader || rng.below(2) == 0 {
            continue;
        }

        if disk.term < term {
            disk.term = term;
            disk.vote = None;
        }

        let unsent = rng.below(2);
        let sent = &log[..log.len().saturating_sub(unsent)];
        if !disk.log.starts_with(sent) {
            disk.log = sent.to_vec();
        }
    }
}

impl Disk {
    /// The last term and index, which compare as in §5.4.1.
    fn log_end(&self) -> (Option<u64>, usize) {
        (self.log.last().map(|entry| entry.term), self.log.len())
    }

    /// The disk in the notation of the `plant` command.
    fn initial_fields(&self, nodes: u8) -> InitialFields {
        let mut fields = Vec::new();
        if !self.log.is_empty() {
            let entries: Vec<String> =
                self.log.iter().map(|entry| format!("{}:balance+={}", entry.term, entry.amount)).collect();
            fields.push(("log", entries.join(",")));
        }
        fields.push(("term", self.term.to_string()));
        if let Some(candidate) = self.vote.and_then(|index| NodeId::all(nodes).nth(index)) {
            fields.push(("vote", candidate.to_string()));
        }

        // No text was parsed, so any column will do for error messages.
        let column = 1;
        fields.into_iter().map(|(name, value)| (name.into(), value, column)).collect()
    }
}
