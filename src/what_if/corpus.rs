//! Saved runs from which others branch.
//!
//! A deep failure needs several unlikely episodes in a row. So a run is saved whenever its logs have a new *shape*:
//! terms and ballots count only by their rank, and nodes have no order. Runs in which an invariant of the unchanged
//! protocol has failed are kept apart and preferred, because a violation is then usually near.

use super::run::{Family, Run};
use crate::model::{Activity, Datum, Entry, NodeFacts, NodeId, NodeSet};
use crate::protocol::multi_paxos::MultiPaxos;
use crate::protocol::paxos::{Paxos, ballots};
use crate::protocol::raft::{Raft, terms};
use crate::sim::rng::Rng;
use siphasher::sip::SipHasher13;
use std::collections::BTreeSet;
use std::hash::{Hash, Hasher};

/// The most runs of each kind that are kept.
const CAPACITY: usize = 1_000;
/// A run with more events is neither saved nor extended.
pub const MAX_EVENTS: usize = 120;

struct Saved {
    run: Run,
    /// The number of different entries or ballots that the nodes store.
    variety: usize,
    branches: usize,
}

impl Saved {
    /// Short runs with simple logs and few branches are preferred.
    fn cost(&self) -> usize {
        self.run.events.len() + 4 * (self.variety + self.branches)
    }
}

#[derive(Default)]
pub struct Corpus {
    shapes: BTreeSet<u64>,
    ordinary: Vec<Saved>,
    suspicious: Vec<Saved>,
}

impl Corpus {
    /// Saves a run if its shape is new.
    pub fn offer(&mut self, run: &Run, rng: &mut Rng) {
        let warnings = warnings(run);
        if run.events.len() > MAX_EVENTS || !self.shapes.insert(shape(run, warnings)) {
            return;
        }
        let list = if warnings == 0 { &mut self.ordinary } else { &mut self.suspicious };
        if list.len() >= CAPACITY {
            let rivals = [(); 3].map(|()| rng.below(list.len()));
            let worst = rivals.into_iter().max_by_key(|index| list[*index].cost()).unwrap_or(0);
            list.swap_remove(worst);
        }
        list.push(Saved { run: run.clone(), variety: variety(run), branches: 0 });
    }

    /// Whether an invariant has failed in some run.
    pub fn is_suspicious(&self) -> bool {
        !self.suspicious.is_empty()
    }

    /// A copy of a saved run, or `None` if the next run should start from the beginning.
    pub fn branch(&mut self, rng: &mut Rng) -> Option<Run> {
        let is_suspicious = !self.suspicious.is_empty() && rng.chance(40);
        let list = if is_suspicious { &mut self.suspicious } else { &mut self.ordinary };
        if list.is_empty() || !is_suspicious && rng.chance(15) {
            return None;
        }
        let rivals = [(); 5].map(|()| rng.below(list.len()));
        let best = rivals.into_iter().min_by_key(|index| list[*index].cost())?;
        list[best].branches += 1;
        Some(list[best].run.clone())
    }
}

/// The nodes whose logs lack a committed entry, or that do not hold the decided or chosen value.
pub fn lacks_committed(run: &Run) -> NodeSet {
    let history = run.sim.ledger();
    let lacks = |node: &&NodeFacts| match run.family {
        Family::Raft => {
            let committed = &terms(history).committed;
            committed.common(&node.of::<Raft>().disk.log) < committed.last_index()
        }
        Family::Paxos => {
            let accepted = node.of::<Paxos>().accepted().map(|(_, value)| value);
            let settled = ballots(history).decided.first().or(ballots(history).chosen.first());
            settled.is_some_and(|value| accepted != Some(value))
        }
        _ => false,
    };
    run.nodes.iter().filter(lacks).map(|node| node.id).collect()
}

/// How much a node knows: the highest term or ballot in its log or accepted values, and their number.
pub fn knowledge(run: &Run, node: NodeId) -> (u64, usize) {
    let values = values(run, run.node(node));
    (values.iter().map(|(epoch, _)| *epoch).max().unwrap_or(0), values.len())
}

fn variety(run: &Run) -> usize {
    let all = run.nodes.iter().flat_map(|node| items(run, node).into_iter().enumerate());
    let item = |(index, (epoch, _))| (if run.family == Family::Raft { index } else { 0 }, epoch);
    all.map(item).collect::<BTreeSet<_>>().len()
}

/// One bit for each invariant of the unchanged protocol that does not hold.
fn warnings(run: &Run) -> u8 {
    let rafts = || run.all().iter().filter_map(|node| run.raft(node));
    let is_electable = |candidate: &Raft| {
        let request = candidate.vote_request(0);
        let voters = rafts().filter(|voter| !voter.is_ahead_of(&request)).map(|voter| voter.id);
        candidate.can_campaign() && candidate.extensions.members.is_quorum(voters.collect())
    };
    // A leader counts a copy that the follower does not have.
    let overestimates = |leader: &Raft| {
        rafts().any(|follower| {
            follower.term() <= leader.term()
                && leader.match_index.get(follower.id) > leader.disk.log.common(&follower.disk.log)
        })
    };
    let has_falling_terms = |raft: &Raft| {
        let log = &raft.disk.log;
        (1..log.last_index()).any(|index| log.term_at(index) > log.term_at(index + 1))
    };
    // In some majority, the highest accepted ballot is this node's.
    let is_adoptable = |node: NodeId| {
        let ballot = |node: NodeId| run.node(node).of::<Paxos>().accepted().map(|(ballot, _)| *ballot);
        run.all()
            .iter()
            .filter(|other| ballot(*other) <= ballot(node))
            .collect::<NodeSet>()
            .is_majority_of(run.all())
    };
    let can_win = |node: NodeId| run.raft(node).map_or_else(|| is_adoptable(node), is_electable);
    let all = [
        !run.sim.ledger().violations.is_empty(),
        lacks_committed(run).iter().any(can_win),
        rafts().filter(|raft| run.leads(raft.id)).any(overestimates),
        rafts().any(has_falling_terms),
    ];
    all.into_iter().fold(0, |bits, is_set| bits << 1 | u8::from(is_set))
}

/// What a node stores: its [`values`], and in Paxos its promise.
fn items(run: &Run, node: &NodeFacts) -> Vec<(u64, u64)> {
    let mut items = values(run, node);
    if matches!(run.family, Family::Paxos | Family::MultiPaxos) {
        items.push(match node.field("promised") {
            Some(Datum::Ballot(ballot)) => (ballot.key(), 0),
            _ => (0, 0),
        });
    }
    items
}

/// A node's entries or accepted values. Each has a term or ballot, and a small number for its other properties.
fn values(run: &Run, node: &NodeFacts) -> Vec<(u64, u64)> {
    match run.family {
        Family::Raft => raft_items(node.of()),
        Family::Paxos => {
            let requested = run.sim.ledger().requested();
            let accepted = node.of::<Paxos>().accepted().map(|(ballot, value)| {
                let same =
                    |other: &&NodeFacts| other.of::<Paxos>().accepted().is_some_and(|it| it.1 == *value);
                let is_chosen = ballots(run.sim.ledger()).chosen.contains(value);
                let copies = if requested.len() > 1 { run.nodes.iter().filter(same).count() } else { 0 };
                (ballot.key(), 2 * copies as u64 + u64::from(is_chosen))
            });
            accepted.into_iter().collect()
        }
        Family::MultiPaxos => {
            let slots = node.of::<MultiPaxos>().accepted().iter();
            slots.map(|(slot, (ballot, _))| (ballot.key(), *slot)).collect()
        }
        _ => {
            let mut hasher = SipHasher13::new();
            let stored = node.profile.fields.iter().filter(|field| field.is_on_disk());
            stored.for_each(|field| node.read(field.whole()).to_string().hash(&mut hasher));
            vec![(0, hasher.finish())]
        }
    }
}

fn raft_items(raft: &Raft) -> Vec<(u64, u64)> {
    let members = &raft.extensions.members;
    let item = |(index, entry): (u64, Entry)| {
        let voters = if index == members.index { members.voters.len() as u64 } else { 0 };
        (entry.term, 2 * voters + u64::from(index <= raft.disk.snapshot_index()))
    };
    raft.disk.log.entries().into_iter().map(item).collect()
}

fn shape(run: &Run, warnings: u8) -> u64 {
    let all: Vec<Vec<(u64, u64)>> = run.nodes.iter().map(|node| items(run, node)).collect();
    let epochs: BTreeSet<u64> = all.iter().flatten().map(|(epoch, _)| *epoch).collect();
    let rank = |(epoch, rest): &(u64, u64)| (epochs.range(..epoch).count() as u64, *rest);
    let newest = run.newest_leader(run.all());
    let misled = run.with_false_acknowledgments();
    let role =
        |id: NodeId| (newest == Some(id), run.node(id).status.doing == Activity::Knows, misled.contains(id));
    let described =
        run.all().iter().zip(&all).map(|(id, items)| (role(id), items.iter().map(rank).collect()));
    let mut nodes: Vec<(_, Vec<_>)> = described.collect();
    nodes.sort_unstable();
    let committed = match run.family {
        Family::Raft => terms(run.sim.ledger()).committed.last_index(),
        Family::Paxos => ballots(run.sim.ledger()).decided.len() as u64,
        _ => 0,
    };
    let mut hasher = SipHasher13::new();
    (nodes, committed, warnings).hash(&mut hasher);
    hasher.finish()
}
