//! The commands that change the members of a cluster: `members`, `add`, `promote` and `remove`.
//!
//! A leader takes a change as a client request that lists all new members. The commands name only what changes, so the
//! session works out that list from the leader's current configuration.

use super::{CommandError, Listener, Session};
use crate::catalog::Setup;
use crate::model::members::{self, MemberList};
use crate::model::{
    Command, Config, Datum, Diagnostic, Event, Facts, MAX_NODES, NodeFacts, NodeId, NodeNames, NodeSet,
    Profile, UiText,
};
use crate::sim::script::{MemberChange, ScriptCommand};

/// The name of the option, the fact and the request for the list of members.
pub(super) const MEMBERS: &str = "members";

impl Session {
    /// The members according to the leader, or otherwise the most up-to-date log.
    pub fn members(&self) -> Result<NodeSet, UiText> {
        self.check_supports_membership()?;

        let facts = self.facts();
        let members = best_informed(&facts).and_then(|node| node_set(node, MEMBERS));
        Ok(members.unwrap_or_else(|| facts.config.node_ids().collect()))
    }

    /// Fails if the protocol has no membership changes.
    pub(super) fn check_supports_membership(&self) -> Result<(), UiText> {
        let profile = self.setup.profile();
        if !profile.fact_fields().any(|field| field.name == MEMBERS) {
            return Err(UiText::plain("refusal.no-members").with("protocol", profile.name));
        }
        Ok(())
    }

    /// Asks the leader for a membership change. A learner that does not exist yet is added to the cluster first.
    pub(super) fn change_members(
        &mut self,
        change: &MemberChange,
        listener: Listener<'_>,
    ) -> Result<(), CommandError> {
        let request = self.membership_request(change)?;
        if let MemberChange::MakeLearner(node) = *change
            && node.number() > self.setup.config.nodes
        {
            self.add_node(node)?;
        }

        self.apply(&request, listener)?;
        Ok(())
    }

    /// The client request to the leader that brings about a membership change.
    pub(super) fn membership_request(&self, change: &MemberChange) -> Result<Event, UiText> {
        self.check_supports_membership()?;
        let facts = self.facts();
        let Some(leader) = facts.newest_leader().filter(|leader| leader.up) else {
            return Err(UiText::plain("refusal.nobody-leads"));
        };

        let list = Configuration::of(leader, &facts).list_after(change)?;
        let command = Command::from(format!("{MEMBERS}={list}"));
        Ok(Event::Request(leader.id, self.command_for_leader(&names_in_requests(&self.setup).text(&command))))
    }

    /// Gives the members in a request the names that a leader knows.
    pub(super) fn with_standard_members(&self, command: ScriptCommand) -> ScriptCommand {
        match command {
            ScriptCommand::Event(Event::Request(node, typed)) if typed.is_change_of_members() => {
                Event::Request(node, self.command_for_leader(typed.as_str())).into()
            }
            other => other,
        }
    }

    /// The command that a leader gets for one with the user's names.
    ///
    /// Without the option `members`, only names such as `n0` make a list a configuration. Any other is a write to the key
    /// `members`, and saved runs rely on that.
    fn command_for_leader(&self, typed: &str) -> Command {
        let has_option = has_members_option(self.setup.profile(), self.cluster().config());
        let allows_joint = true;
        if !has_option && !members::looks_like_configuration(typed, allows_joint) {
            return typed.into();
        }
        Command::from(&*members::renamed(typed, self.names(), NodeNames::STANDARD))
    }

    /// Replays the whole run with an additional node, which is not a member yet.
    pub(super) fn add_node(&mut self, node: NodeId) -> Result<(), CommandError> {
        self.check_can_add(node)?;

        let mut replay = Session::new(self.setup_with_another_node()?)?;
        for mut command in self.commands() {
            // A partition lists every node. The new one took no part in it, so it is in a group of its own.
            if let ScriptCommand::Event(Event::Partition(groups)) = &mut command {
                groups.0.push(NodeSet::from_iter([node]));
            }
            replay.run(command, &mut |_| {})?;
        }

        self.replace_run(replay)?;
        Ok(())
    }

    /// Fails unless the protocol has membership changes and `node` is the next unused name.
    fn check_can_add(&self, node: NodeId) -> Result<(), UiText> {
        let size = self.setup.config.nodes;
        if node.number() <= size {
            let members = self.members()?;
            let key = if members.contains(node) { "refusal.member" } else { "refusal.added" };
            return Err(UiText::plain(key).with("node", node).with("members", members));
        }

        let next = NodeId::new(size + 1);
        if next != Some(node) {
            return Err(UiText::plain("refusal.add-next")
                .with("node", next)
                .with("most", u64::from(MAX_NODES)));
        }
        self.check_supports_membership()
    }

    fn setup_with_another_node(&self) -> Result<Setup, Diagnostic> {
        let mut setup = self.setup.clone();

        // The current members become the initial ones, unless that option is already set.
        if !has_members_option(setup.profile(), &setup.config) {
            setup.set("option", &format!("{MEMBERS}={}", setup.config.nodes))?;
        }

        setup.config.nodes += 1;
        setup.latency = None;
        setup.recording = None;
        if setup.program.is_some() {
            setup.check_supports_external()?;
        }
        Ok(setup)
    }
}

/// The names with which a request lists members, so that [`Session::command_for_leader`] takes it for a configuration.
pub(super) fn names_in_requests(setup: &Setup) -> NodeNames {
    let names = setup.names();
    if names.are_standard() || has_members_option(setup.profile(), &setup.config) {
        return names.clone();
    }
    members::server_names(names)
}

fn has_members_option(profile: &Profile, config: &Config) -> bool {
    let option = profile.options.iter().find(|option| option.name == MEMBERS);
    option.is_some_and(|option| config.option_number(option).is_some())
}

/// The nodes that vote, and those that only receive the log.
struct Configuration {
    members: NodeSet,
    learners: NodeSet,
}

impl Configuration {
    /// The configuration that a leader's next change starts from. During a change, that is the one it leads to.
    fn of(leader: &NodeFacts, facts: &Facts) -> Configuration {
        if let Some(joint) = leader.joint_configuration() {
            return Configuration { members: joint.new, learners: joint.learners };
        }

        Configuration {
            members: node_set(leader, MEMBERS).unwrap_or_else(|| facts.config.node_ids().collect()),
            learners: node_set(leader, "learners").unwrap_or_default(),
        }
    }

    /// The configuration after a change, as a request lists it: `n1,n2,n3:learner`.
    fn list_after(mut self, change: &MemberChange) -> Result<String, UiText> {
        match *change {
            MemberChange::SetAll(ref list) => return Ok(list.to_string()),
            MemberChange::Remove(node) if !self.members.contains(node) && !self.learners.contains(node) => {
                return Err(self.refusal("refusal.no-member", node));
            }
            MemberChange::Promote(node) | MemberChange::MakeLearner(node) if self.members.contains(node) => {
                return Err(self.refusal("refusal.member", node));
            }
            MemberChange::MakeLearner(node) => {
                self.learners.insert(node);
            }
            MemberChange::Promote(node) => {
                self.members.insert(node);
                self.learners.remove(node);
            }
            MemberChange::Remove(node) => {
                self.members.remove(node);
                self.learners.remove(node);
            }
        }

        Ok(MemberList { voters: self.members, learners: self.learners }.to_string())
    }

    fn refusal(&self, key: &'static str, node: NodeId) -> UiText {
        UiText::plain(key).with("node", node).with("members", self.members)
    }
}

/// The node with the newest configuration: the leader, unless it was deposed, or else the most up-to-date log.
/// A high term says nothing, because a removed node raises its term without hearing of any change.
fn best_informed(facts: &Facts) -> Option<&NodeFacts> {
    let most_up_to_date = facts.nodes.iter().max_by_key(|node| last_term_and_index(node))?;
    let (newest_term, _) = last_term_and_index(most_up_to_date);

    match facts.newest_leader() {
        Some(leader) if leader.epoch >= newest_term => Some(leader),
        _ => Some(most_up_to_date),
    }
}

fn last_term_and_index(node: &NodeFacts) -> (u64, u64) {
    node.log().map_or((0, 0), |log| (log.last_term(), log.last_index()))
}

/// The value of a node's field, if that is a set of nodes.
fn node_set(node: &NodeFacts, field: &str) -> Option<NodeSet> {
    match node.field(field)? {
        Datum::Nodes(nodes) => Some(nodes),
        _ => None,
    }
}
