//! An independent check of runs, which sees only the changes of each node.

use std::collections::{BTreeMap, BTreeSet};
use synod::model::{Ballot, Command, Datum, Entry, Log, NodeFacts, NodeId, NodeSet};
use synod::sim::Step;

#[derive(Default)]
pub struct ReferenceChecker {
    quorum: usize,
    /// Paxos: the ballots of proposers, and the acceptors of each value.
    ballots: BTreeSet<Ballot>,
    acceptances: BTreeMap<Ballot, (Command, NodeSet)>,
    chosen: BTreeSet<Command>,
    decided: BTreeSet<Command>,
    /// Multi-Paxos: the same for each slot.
    slots: BTreeMap<u64, Slot>,
    /// Raft: the leader of each term, the votes of each node, and the committed entries.
    leaders: BTreeMap<u64, NodeId>,
    votes: BTreeMap<(NodeId, u64), NodeId>,
    committed: BTreeMap<u64, Entry>,
}

/// The accepted values by ballot with their acceptors, and the chosen ones.
#[derive(Default)]
struct Slot {
    acceptances: BTreeMap<Ballot, (String, NodeSet)>,
    chosen: BTreeSet<String>,
}

/// The fields of a Paxos node that it reads.
struct PaxosFacts {
    promised: Option<Ballot>,
    accepted: Option<(Ballot, Command)>,
    decided: Option<Command>,
    /// The ballot of its proposer.
    own: Option<Ballot>,
    highest_round: u64,
}

/// The fields of a Raft server that it reads.
struct RaftFacts {
    leads: bool,
    current_term: u64,
    voted_for: Option<NodeId>,
    log: Log,
    commit_index: u64,
    last_applied: u64,
}

fn ballot(value: Option<Datum>) -> Option<Ballot> {
    if let Some(Datum::Ballot(ballot)) = value { Some(ballot) } else { None }
}

fn text(value: Option<Datum>) -> Option<Command> {
    if let Some(Datum::Command(text)) = value { Some(text) } else { None }
}

fn number(value: Option<Datum>) -> u64 {
    let Some(Datum::Number(number)) = value else { panic!("{value:?} is no number") };
    number
}

fn slots(node: &NodeFacts, field: &str) -> Vec<(u64, Datum)> {
    let Some(Datum::Slots(slots)) = node.field(field) else { panic!("{field} has no slots") };
    slots.to_vec()
}

impl PaxosFacts {
    fn of(node: &NodeFacts) -> PaxosFacts {
        let own = match node.field("proposer") {
            Some(Datum::Record(parts)) => parts.into_iter().find(|(name, _)| *name == "ballot"),
            _ => None,
        };
        PaxosFacts {
            promised: ballot(node.field("promised")),
            accepted: ballot(node.field("accepted_ballot")).zip(text(node.field("accepted_value"))),
            decided: text(node.field("decided")),
            own: ballot(own.map(|(_, ballot)| ballot)),
            highest_round: number(node.field("highest_round")),
        }
    }
}

impl RaftFacts {
    fn of(node: &NodeFacts) -> RaftFacts {
        let vote = node.field("voted_for");
        RaftFacts {
            leads: node.field("role") == Some("leader".into()),
            current_term: number(node.field("current_term")),
            voted_for: if let Some(Datum::Node(node)) = vote { Some(node) } else { None },
            log: node.field("log").and_then(|log| log.log().cloned()).unwrap(),
            commit_index: number(node.field("commit_index")),
            last_applied: number(node.field("last_applied")),
        }
    }
}

impl ReferenceChecker {
    /// For a cluster with this quorum.
    pub fn new(quorum: usize) -> ReferenceChecker {
        ReferenceChecker { quorum, ..ReferenceChecker::default() }
    }

    /// Checks the changes of an event. An error describes a contradiction.
    pub fn see(&mut self, step: &Step) -> Result<(), String> {
        let Some((before, after)) = &step.before_and_after else { return Ok(()) };
        match after.profile.name {
            "paxos" => self.see_paxos(after.id, &PaxosFacts::of(before), &PaxosFacts::of(after)),
            "multi-paxos" => self.see_multi_paxos(before, after),
            _ => self.see_raft(after.id, &RaftFacts::of(before), &RaftFacts::of(after)),
        }
    }

    fn see_paxos(&mut self, id: NodeId, before: &PaxosFacts, after: &PaxosFacts) -> Result<(), String> {
        ensure(after.promised >= before.promised, || format!("{id}'s promise falls"))?;
        ensure(after.highest_round >= before.highest_round, || format!("{id}'s highest round falls"))?;
        let accepted = after.accepted.as_ref().map(|(ballot, _)| *ballot);
        ensure(accepted <= after.promised, || format!("{id} accepted above its promise"))?;
        if let Some(taken) = after.own.filter(|taken| before.own != Some(*taken)) {
            ensure(taken.proposer == id, || format!("{id} takes {taken}, which is not its own"))?;
            ensure(self.ballots.insert(taken), || format!("{id} takes {taken} a second time"))?;
            ensure(taken.round <= after.highest_round, || format!("{taken} is not on {id}'s disk"))?;
        }
        if let Some((ballot, value)) = after.accepted.clone().filter(|_| before.accepted != after.accepted) {
            ensure(before.promised <= Some(ballot), || format!("{id} accepts {ballot} below its promise"))?;
            ensure(self.ballots.contains(&ballot), || format!("nobody took {ballot}"))?;
            let (first, voters) =
                self.acceptances.entry(ballot).or_insert_with(|| (value.clone(), NodeSet::default()));
            ensure(*first == value, || format!("{ballot} carries {first} and {value}"))?;
            voters.insert(id);
            if voters.len() >= self.quorum {
                self.chosen.insert(value);
            }
        }
        if let Some(value) = &after.decided {
            ensure(self.chosen.contains(value), || format!("{id} announces {value}, which is not chosen"))?;
            self.decided.insert(value.clone());
        }
        ensure(self.chosen.len() <= 1, || format!("chosen: {:?}", self.chosen))
    }

    fn see_multi_paxos(&mut self, before: &NodeFacts, after: &NodeFacts) -> Result<(), String> {
        let (id, quorum) = (after.id, self.quorum);
        let [promised, now] = [before, after].map(|node| ballot(node.field("promised")));
        ensure(now >= promised, || format!("{id}'s promise falls"))?;
        let was = slots(before, "accepted");
        for (slot, proposal) in slots(after, "accepted") {
            if was.iter().any(|known| *known == (slot, proposal.clone())) {
                continue;
            }
            let Datum::Record(parts) = proposal else { panic!("{proposal:?} is no proposal") };
            let (number, value) = (ballot(Some(parts[0].1.clone())).unwrap(), parts[1].1.to_string());
            ensure(promised <= Some(number), || format!("{id} accepts {number} below its promise"))?;
            let books = self.slots.entry(slot).or_default();
            let votes = books.acceptances.entry(number);
            let (first, voters) = votes.or_insert_with(|| (value.clone(), NodeSet::default()));
            ensure(*first == value, || format!("{number} carries {first} and {value} in slot {slot}"))?;
            voters.insert(id);
            if voters.len() >= quorum {
                books.chosen.insert(value);
            }
            ensure(books.chosen.len() <= 1, || format!("chosen in slot {slot}: {:?}", books.chosen))?;
        }
        let decided = slots(after, "decided");
        for (slot, value) in &decided {
            let chosen = self.slots.get(slot).is_some_and(|books| books.chosen.contains(&value.to_string()));
            ensure(chosen, || format!("{id} announces {value} in slot {slot}, which is not chosen"))?;
        }
        let in_order = decided.iter().zip(1..).take_while(|((slot, _), place)| slot == place).count();
        ensure(number(after.field("last_applied")) == in_order as u64, || {
            format!("{id} executes past a hole")
        })
    }

    fn see_raft(&mut self, id: NodeId, before: &RaftFacts, after: &RaftFacts) -> Result<(), String> {
        ensure(after.current_term >= before.current_term, || format!("{id}'s term falls"))?;
        ensure(after.log.last_term() <= after.current_term, || format!("{id}'s log is ahead of its term"))?;
        ensure(after.commit_index <= after.log.last_index(), || format!("{id} commits what it has not"))?;
        ensure(after.last_applied <= after.commit_index, || format!("{id} applies what is not committed"))?;
        if let Some(vote) = after.voted_for {
            let first = *self.votes.entry((id, after.current_term)).or_insert(vote);
            ensure(first == vote, || format!("{id} votes twice in term {}", after.current_term))?;
        }
        if after.leads {
            let first = *self.leaders.entry(after.current_term).or_insert(id);
            ensure(first == id, || format!("term {} has two leaders", after.current_term))?;
        }
        if after.commit_index > before.commit_index {
            for (index, entry) in after.log.entries() {
                if index <= after.commit_index {
                    let first = self.committed.entry(index).or_insert_with(|| entry.clone());
                    ensure(*first == entry, || format!("{id} commits another entry {index}"))?;
                }
            }
        }
        Ok(())
    }

    /// Whether a value was chosen, or a leader has committed an entry.
    pub fn made_progress(&self) -> bool {
        let in_slots = || self.slots.values().any(|slot| !slot.chosen.is_empty());
        !self.chosen.is_empty() || in_slots() || self.committed.values().any(|entry| entry.command.is_some())
    }
}

fn ensure(holds: bool, what: impl Fn() -> String) -> Result<(), String> {
    if holds { Ok(()) } else { Err(what()) }
}
