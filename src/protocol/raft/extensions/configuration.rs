//! Configurations as log entries: `members=n1,n2,n4:learner`, or `members=n1,n2,n3+n3,n4,n5` for a joint one.

use crate::model::store::normalize_command;
use crate::model::{Command, JointConfiguration, NodeId, NodeSet};
use crate::protocol::World;
use crate::protocol::raft::JOINT;
use crate::util::text::join;

/// Marks a command as a configuration.
pub(super) const PREFIX: &str = "members=";
/// Follows the name of a server that does not vote.
pub(super) const LEARNER: &str = ":learner";
/// Separates the old voters from the new configuration in the entry for C_old,new.
pub(super) const SEPARATOR: char = '+';

/// The servers of a cluster.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
pub(crate) struct Configuration {
    /// The servers that vote. In a joint configuration, these are both the old and the new ones.
    pub(crate) voters: NodeSet,
    /// Servers that receive all entries, but do not vote.
    pub(crate) learners: NodeSet,
    /// The old and the new voters apart, if this is C_old,new.
    pub(crate) joint: Option<JointConfiguration>,
}

/// Parses the command of a configuration entry.
pub(super) fn parse_configuration(command: &str, world: &World) -> Option<Configuration> {
    let command = normalize_command(command);
    let list = command.strip_prefix(PREFIX)?;
    parse_list(list, world).or_else(|| parse_joint(list, world))
}

/// Parses a list of voters and learners; `None` if it has unknown servers or no voter.
fn parse_list(list: &str, world: &World) -> Option<Configuration> {
    let mut configuration = Configuration::default();
    for member in list.split(',').map(str::trim) {
        let (name, group) = match member.strip_suffix(LEARNER) {
            Some(name) => (name, &mut configuration.learners),
            None => (member, &mut configuration.voters),
        };
        let node: NodeId = name.parse().ok()?;
        if node.number() > world.config.nodes {
            return None;
        }
        group.insert(node);
    }

    // A server that is listed as both is a voter.
    for voter in configuration.voters.iter() {
        configuration.learners.remove(voter);
    }
    if configuration.voters.is_empty() { None } else { Some(configuration) }
}

pub(super) fn uses_joint_consensus(world: &World) -> bool {
    world.config.option_is(&JOINT, "on")
}

/// Parses the two lists of the entry for C_old,new.
fn parse_joint(lists: &str, world: &World) -> Option<Configuration> {
    if !uses_joint_consensus(world) {
        return None;
    }

    let (old_list, new_list) = lists.split_once(SEPARATOR)?;
    let old = parse_list(old_list, world)?.voters;
    let new = parse_list(new_list, world)?;
    let joint = JointConfiguration { old, new: new.voters, learners: new.learners };

    // A server that is becoming a learner still votes while it is among the old voters.
    let learners = new.learners.iter().filter(|node| !old.contains(*node)).collect();
    Some(Configuration { voters: joint.voters(), learners, joint: Some(joint) })
}

/// The command for C_new.
pub(super) fn new_configuration(joint: JointConfiguration) -> Command {
    let voters = joint.new.iter().map(|node| node.to_string());
    let learners = joint.learners.iter().map(|node| format!("{node}{LEARNER}"));
    format!("{PREFIX}{}", join(voters.chain(learners), ",")).into()
}
