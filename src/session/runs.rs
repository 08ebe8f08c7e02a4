//! Several runs in one session, created by changing the cluster, setting disks or resetting.
//!
//! Branches share their initial state, so a different initial state needs a separate run. The previous run is
//! kept: `switch run-1` returns to it.

use super::{OtherRun, Session, Stop};
use crate::catalog::{self, Setup};
use crate::history::{History, MomentId};
use crate::model::config::RunFormat;
use crate::model::text::join;
use crate::model::{Datum, Diagnostic, Event, Facts, MAX_NODES, NodeFacts, NodeId, NodeSet, UiText};
use crate::sim::cluster::InitialFields;
use crate::sim::script::{ClusterCommand, MemberChange, ScriptCommand};

/// The maximum number of runs besides the current one.
const MAX_OTHER_RUNS: usize = 50;
pub(super) const RUN_PREFIX: &str = "run-";
/// The name of the option, the fact and the request for the list of members.
const MEMBERS: &str = "members";

/// A run that is kept while another one is shown.
#[derive(Debug)]
pub(super) struct StoredRun {
    /// The number in the run's name.
    pub number: usize,
    /// The run's setup.
    pub setup: Setup,
    /// The run's history.
    pub history: History,
    /// The run's last wait, as in [`Session`].
    pub waited: Option<(MomentId, u64, u8)>,
}

impl StoredRun {
    /// The virtual time in milliseconds, like [`Session::now`].
    pub fn now(&self) -> u64 {
        let waited = self.waited.filter(|(moment, ..)| *moment == self.history.cursor());
        waited.map_or(self.history.present().time(), |(_, until, _)| until)
    }
}

impl Session {
    /// The name by which `switch` returns to this run.
    pub fn run_name(&self) -> String {
        format!("{RUN_PREFIX}{}", self.number)
    }

    /// How often the current run has been replaced. Moment ids become invalid when this changes.
    pub fn starts(&self) -> usize {
        self.starts
    }

    /// The names of the other runs, each with its number of moments.
    pub fn other_runs(&self) -> impl Iterator<Item = (String, usize)> {
        self.others.iter().map(|other| (format!("{RUN_PREFIX}{}", other.number), other.history.len()))
    }

    /// Begins a run. The previous one is kept unless it is empty.
    pub fn begin(&mut self, setup: Setup) -> Result<(), Diagnostic> {
        if setup.program.is_some() {
            setup.check_supports_external()?;
        }
        let history = History::new(setup.start()?);
        let is_untouched = self.history.is_empty() && (self.setup.plants.is_empty() || self.setup == setup);
        if !is_untouched && self.others.len() == MAX_OTHER_RUNS {
            return Err(Diagnostic::plain("refusal.runs").with("most", MAX_OTHER_RUNS));
        }
        let number = if is_untouched { self.number } else { self.others.len() + 2 };
        let before = self.swap_run(StoredRun { number, setup, history, waited: None });
        self.others.extend((!is_untouched).then_some(before));
        self.compare_again()
    }

    /// Changes the disk of a node. Only possible before the first event.
    pub(super) fn plant(&mut self, node: NodeId, planting: InitialFields) -> Result<(), Diagnostic> {
        if !self.history.is_empty() {
            return Err(Diagnostic::plain("error.plant-late"));
        }
        let mut setup = self.setup.clone();
        setup.plants.push((node, planting));
        self.replace(setup)
    }

    /// Sets all disks. After the first event, this begins a new run.
    pub(super) fn give(&mut self, given: Vec<(NodeId, InitialFields)>) -> Result<(), Diagnostic> {
        let Some(last) = given.iter().map(|(node, _)| node.number()).max() else {
            return Err(Diagnostic::plain("refusal.given-nothing"));
        };
        let (is_new, mut setup) = (!self.history.is_empty(), self.setup.clone());
        let is_given = |node: NodeId| given.iter().any(|(other, _)| *other == node);
        setup.plants.retain(|(node, _)| !is_new && !is_given(*node));
        setup.plants.extend(given);
        setup.recording = None;
        // Stored scripts rely on getting a cluster that is large enough. The lab refuses this with `check_size`.
        if last > setup.config.nodes {
            (setup.config.nodes, setup.latency) = (last, None);
            setup.clear_initial_members();
        }
        // A state that cannot occur still runs; `contradiction` reports it.
        let _ = setup.complete();
        if is_new { self.begin(setup) } else { self.replace(setup) }
    }

    /// Replaces the start of a run that has no events.
    fn replace(&mut self, setup: Setup) -> Result<(), Diagnostic> {
        let (number, history) = (self.number, History::new(setup.start()?));
        self.swap_run(StoredRun { number, setup, history, waited: None });
        self.compare_again()
    }

    /// Replays the whole run with an additional node, which is not a member yet.
    pub(super) fn add(&mut self, node: NodeId) -> Result<(), Stop> {
        let nodes = self.setup.config.nodes;
        if node.number() <= nodes {
            let members = self.members()?;
            let key = if members.contains(node) { "refusal.member" } else { "refusal.added" };
            return Err(UiText::plain(key).with("node", node).with("members", members).into());
        }
        let next = NodeId::new(nodes + 1);
        if next != Some(node) {
            let what =
                UiText::plain("refusal.add-next").with("node", next).with("most", u64::from(MAX_NODES));
            return Err(what.into());
        }
        self.has_members()?;
        let mut setup = self.setup.clone();
        // The current members become the initial ones, unless that option is already set.
        if setup.profile().choices.iter().any(|it| it.name == MEMBERS && it.get(&setup.config) == "off") {
            setup.set("option", &format!("{MEMBERS}={nodes}"))?;
        }
        setup.config.nodes += 1;
        (setup.latency, setup.recording) = (None, None);
        if setup.program.is_some() {
            setup.check_supports_external()?;
        }
        let mut again = Session::new(setup)?;
        for mut line in self.lines() {
            // A partition lists every node. The new one took no part in it, so it is in a group of its own.
            if let ScriptCommand::Event(Event::Partition(groups)) = &mut line {
                groups.0.push(NodeSet::from_iter([node]));
            }
            again.run(line, &mut |_| {})?;
        }
        let Session { setup, history, waited, .. } = again;
        self.swap_run(StoredRun { number: self.number, setup, history, waited });
        Ok(self.compare_again()?)
    }

    pub(super) fn has_members(&self) -> Result<(), UiText> {
        let profile = self.setup.profile();
        let has_some = profile.node_facts().any(|field| field.name == MEMBERS);
        let none = || UiText::plain("refusal.no-members").with("protocol", profile.name);
        has_some.then_some(()).ok_or_else(none)
    }

    /// The node with the newest configuration: the leader, unless it was deposed, or else the most up-to-date log.
    /// A high term says nothing, because a removed node raises its term without hearing of any change.
    fn best_informed(facts: &Facts) -> Option<&NodeFacts> {
        let end = |node: &NodeFacts| node.log().map_or((0, 0), |log| (log.last_term(), log.last_index()));
        let newest = facts.nodes.iter().max_by_key(|node| end(node))?;
        Some(facts.newest_leader().filter(|leader| leader.epoch >= end(newest).0).unwrap_or(newest))
    }

    /// The members according to the leader, or otherwise the most up-to-date log.
    pub fn members(&self) -> Result<NodeSet, UiText> {
        self.has_members()?;
        let facts = self.facts();
        Ok(match Session::best_informed(&facts).and_then(|node| node.field(MEMBERS)) {
            Some(Datum::Nodes(members)) => members,
            _ => facts.config.all().collect(),
        })
    }

    /// The request to the leader for a membership change.
    pub(super) fn change_members(&self, change: &MemberChange) -> Result<Event, UiText> {
        self.has_members()?;
        let facts = self.facts();
        let leader = facts.newest_leader().filter(|leader| leader.up);
        let leader = leader.ok_or_else(|| UiText::plain("refusal.nobody-leads"))?;
        let known = |name: &str| match leader.field(name) {
            Some(Datum::Nodes(nodes)) => Some(nodes),
            _ => None,
        };
        let mut members = known(MEMBERS).unwrap_or_else(|| facts.config.all().collect());
        let mut learners = known("learners").unwrap_or_default();
        // The next change starts from the configuration that the current one leads to.
        if let Some(joint) = leader.joint() {
            (members, learners) = (joint.new, joint.learners);
        }
        let refuse = |key: &'static str, node: NodeId| {
            Err(UiText::plain(key).with("node", node).with("members", members))
        };
        match *change {
            MemberChange::List(ref list) => {
                return Ok(Event::Request(leader.id, format!("{MEMBERS}={list}").as_str().into()));
            }
            MemberChange::Remove(node) if !members.contains(node) && !learners.contains(node) => {
                return refuse("refusal.no-member", node);
            }
            MemberChange::Promote(node) | MemberChange::Learner(node) if members.contains(node) => {
                return refuse("refusal.member", node);
            }
            MemberChange::Learner(node) => drop(learners.insert(node)),
            MemberChange::Promote(node) => {
                members.insert(node);
                learners.remove(node);
            }
            MemberChange::Remove(node) => {
                members.remove(node);
                learners.remove(node);
            }
        }
        let learners = learners.iter().map(|node| format!("{node}:learner"));
        let list = join(members.iter().map(|node| node.to_string()).chain(learners), ",");
        Ok(Event::Request(leader.id, format!("{MEMBERS}={list}").as_str().into()))
    }

    /// Applies a `cluster` command to the current setup. A named protocol starts with its default options.
    pub(super) fn changed(&self, line: &ClusterCommand) -> Result<Setup, Diagnostic> {
        let mut setup = match &line.protocol {
            Some((name, column)) => {
                let mut setup = Setup::new(catalog::protocol(name).map_err(|error| error.at(*column))?);
                (setup.config.nodes, setup.config.seed) = (self.setup.config.nodes, self.setup.config.seed);
                setup
            }
            None => self.setup.clone(),
        };
        (setup.plants, setup.recording, setup.config.format) = (Vec::new(), None, RunFormat::CURRENT);
        let before = setup.config.nodes;
        setup.take(line)?;
        let names_members = |(key, value, _): &(String, String, usize)| {
            key == "option" && value.split('=').next() == Some(MEMBERS)
        };
        if setup.config.nodes != before && !line.pairs.iter().any(names_members) {
            setup.clear_initial_members();
        }
        // Measured latencies belong to the old links.
        let is_new = line.pairs.iter().any(|(key, ..)| key == "latency");
        setup.latency = setup.latency.filter(|_| is_new || setup.config.nodes == before);
        Ok(setup)
    }

    pub(super) fn is_run(&self, name: &str) -> bool {
        let is_branch = self.history.branches().iter().any(|branch| branch.name == name);
        !is_branch && self.other_runs().any(|(known, _)| known == name)
    }

    pub(super) fn switch_run(&mut self, name: &str) -> Result<(), UiText> {
        let index = self.other_runs().position(|(known, _)| known == name);
        let other = self.others.remove(index.unwrap_or(0));
        let before = self.swap_run(other);
        self.others.push(before);
        self.others.sort_by_key(|other| other.number);
        // A comparison may be impossible for the new run.
        self.compare_again().map_err(|error| error.what)
    }

    /// Replaces the current run, and returns it.
    fn swap_run(&mut self, run: StoredRun) -> StoredRun {
        self.starts += 1;
        self.occurrence.take();
        StoredRun {
            number: std::mem::replace(&mut self.number, run.number),
            setup: std::mem::replace(&mut self.setup, run.setup),
            history: std::mem::replace(&mut self.history, run.history),
            waited: std::mem::replace(&mut self.waited, run.waited),
        }
    }

    /// Restarts the comparison. A comparison with a branch ends, since the branch belongs to the previous
    /// run.
    pub(super) fn compare_again(&mut self) -> Result<(), Diagnostic> {
        let other = self.twin.take().map(|twin| twin.other().clone());
        self.compare(other.filter(|other| !matches!(other, OtherRun::Branch(_))))
    }
}
