//! What has happened in a run, worked out from its messages and the nodes' logs. No expression or guarantee is used.

use std::collections::BTreeSet;
use std::sync::Arc;
use synod::model::{AnyEnvelope, Ballot, Datum, Entry, Event, Facts, NodeId};
use synod::sim::Step;
use synod::sim::history::{History, HistoryReader, MomentId};

/// The scenes on the path to a run's current state.
pub struct Scenes {
    start: usize,
    path: Vec<MomentId>,
    /// The initial state, and one for each moment of the path.
    scenes: Vec<Scene>,
}

impl Scenes {
    /// Begins where a task starts.
    pub fn new(history: &History) -> Scenes {
        let scenes = vec![Scene::new(history.initial_cluster().facts())];
        Scenes { start: history.path(history.cursor()).len(), path: Vec::new(), scenes }
    }

    /// The scenes from the start of the task to the current state.
    pub fn follow(&mut self, history: &History) -> &[Scene] {
        let path = history.path(history.cursor());
        let shared = path.iter().zip(&self.path).take_while(|(new, old)| new == old).count();
        self.scenes.truncate(shared + 1);
        let mut reader = HistoryReader::new(history, path[..shared].last().copied().unwrap_or(0));
        for moment in &path[shared..] {
            let step = reader.move_to(history, *moment).unwrap();
            self.scenes.push(self.scenes.last().unwrap().after(&step, reader.cluster().facts()));
        }
        self.path = path;
        &self.scenes[self.start..]
    }
}

/// A write that a leader has appended.
#[derive(Clone)]
pub struct Write {
    pub node: NodeId,
    pub index: u64,
    pub entry: Entry,
    pub sent_at: u64,
    pub confirmed_at: Option<u64>,
}

/// A message of Paxos.
#[derive(Clone)]
pub struct Sent {
    pub kind: String,
    pub from: NodeId,
    pub ballot: Ballot,
    pub slot: Option<Datum>,
    pub value: String,
    pub step: u64,
}

/// A state, with everything that led to it.
#[derive(Clone)]
pub struct Scene {
    pub facts: Facts,
    pub event: Option<Event>,
    /// The message that the last step has delivered.
    pub received: Option<Arc<dyn AnyEnvelope>>,
    pub writes: Vec<Write>,
    /// Each entry that a node has committed, with its index.
    pub applied: BTreeSet<(u64, Entry)>,
    /// The term and the log of each leader when it was elected.
    pub elections: Vec<(u64, Vec<(u64, Entry)>)>,
    sent: Vec<Sent>,
    /// The requests that have started a proposal.
    pub wishes: Vec<(NodeId, String)>,
    /// The nodes that have sent or received a Decide.
    pub informed: BTreeSet<NodeId>,
}

impl Scene {
    pub fn new(facts: Facts) -> Scene {
        Scene {
            facts,
            event: None,
            received: None,
            writes: Vec::new(),
            applied: BTreeSet::new(),
            elections: Vec::new(),
            sent: Vec::new(),
            wishes: Vec::new(),
            informed: BTreeSet::new(),
        }
    }

    pub fn after(&self, step: &Step, facts: Facts) -> Scene {
        let received = step.message.clone().filter(|_| matches!(step.event, Event::Deliver(_)));
        let mut next = Scene { facts, received, event: Some(step.event.clone()), ..self.clone() };
        match step.node {
            Some(node) if self.facts.profile.name == "raft" => next.note_raft(node, step, self.leads(node)),
            Some(node) => next.note_paxos(node, step),
            None => {}
        }
        next
    }

    fn note_raft(&mut self, node: NodeId, step: &Step, was_leader: bool) {
        let log = self.log(node);
        let state = self.facts.node(node).unwrap();
        if was_leader && matches!(step.event, Event::Request(..)) {
            let (index, entry) = log.last().unwrap().clone();
            self.writes.push(Write { node, index, entry, sent_at: step.number, confirmed_at: None });
        }
        for (_, index) in &step.acknowledged {
            let write =
                self.writes.iter_mut().rfind(|write| write.node == node && Some(write.index) == *index);
            write.unwrap().confirmed_at = Some(step.number);
        }

        self.applied.extend(log.iter().filter(|(index, _)| state.knows_committed(*index)).cloned());
        if self.leads(node) && !was_leader {
            self.elections.push((state.epoch, log));
        }
    }

    fn note_paxos(&mut self, node: NodeId, step: &Step) {
        for message in &step.sent {
            let Some(Datum::Ballot(ballot)) = message.field("ballot") else { continue };
            let value = message.field("value").map(|value| value.to_string()).unwrap_or_default();
            self.sent.push(Sent {
                kind: message.kind().script_name.into(),
                from: node,
                ballot,
                slot: message.field("slot"),
                value,
                step: step.number,
            });
        }
        if let Event::Request(_, value) = &step.event
            && !step.sent.is_empty()
        {
            self.wishes.push((node, value.to_string()));
        }

        if self.received.iter().chain(&step.sent).any(|message| message.kind().script_name == "decide") {
            self.informed.insert(node);
        }
    }

    pub fn nodes(&self) -> impl Iterator<Item = NodeId> {
        self.facts.nodes.iter().map(|node| node.id)
    }

    pub fn is_up(&self, number: usize) -> bool {
        self.facts.nodes[number - 1].up
    }

    /// How many of the first nodes are running.
    pub fn running_of(&self, count: usize) -> usize {
        (1..=count).filter(|number| self.is_up(*number)).count()
    }

    pub fn leads(&self, node: NodeId) -> bool {
        self.facts.leaders().any(|leader| leader.id == node)
    }

    pub fn log(&self, node: NodeId) -> Vec<(u64, Entry)> {
        self.facts.node(node).unwrap().log().unwrap().entries()
    }

    pub fn is_isolated(&self, node: NodeId) -> bool {
        self.facts.cut_links.get(node.index()).is_some_and(|cut| cut.len() == self.facts.nodes.len() - 1)
    }

    pub fn confirmed(&self) -> impl Iterator<Item = &Write> {
        self.writes.iter().filter(|write| write.confirmed_at.is_some())
    }

    /// The write that the last step has sent.
    pub fn new_write(&self) -> Option<&Write> {
        self.writes.last().filter(|write| write.sent_at == self.facts.step)
    }

    pub fn sent(&self, kind: &str) -> Vec<&Sent> {
        self.sent.iter().filter(|sent| sent.kind == kind).collect()
    }

    /// The values that two of the three acceptors have accepted in one ballot.
    pub fn chosen(&self) -> BTreeSet<&str> {
        self.chosen_in(None)
    }

    pub fn chosen_in(&self, slot: Option<u64>) -> BTreeSet<&str> {
        let mut all = self.sent("accepted");
        all.retain(|sent| sent.slot == slot.map(Datum::Number));
        let is_seconded =
            |one: &Sent| all.iter().any(|other| other.ballot == one.ballot && other.from != one.from);
        all.iter().filter(|one| is_seconded(one)).map(|one| one.value.as_str()).collect()
    }

    pub fn acceptors_of(&self, value: &str) -> BTreeSet<NodeId> {
        self.sent("accepted").iter().filter(|sent| sent.value == value).map(|sent| sent.from).collect()
    }

    /// The highest ballot to which each acceptor has agreed.
    pub fn promises(&self) -> Vec<Ballot> {
        let all = [self.sent("promise"), self.sent("accepted")].concat();
        let highest = |node| all.iter().filter(|sent| sent.from == node).map(|sent| sent.ballot).max();
        self.nodes().filter_map(highest).collect()
    }
}
