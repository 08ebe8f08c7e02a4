//! The configuration that a log entry stands for. [`members`](crate::model::members) has the notation of its command.

use crate::model::members::{ListedMembers, MemberList};
use crate::model::{Command, JointConfiguration, NodeSet};
use crate::protocol::World;
use crate::protocol::raft::JOINT;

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

/// The configuration that a command lists; `None` if this cluster cannot have it.
pub(super) fn configuration_of(command: &Command, world: &World) -> Option<Configuration> {
    let members @ ListedMembers { old, new } = command.members()?;
    if members.nodes().any(|node| node.number() > world.config.nodes) {
        return None;
    }

    // A server that is listed as both is a voter.
    let learners = new.learners.without(new.voters);
    let Some(old) = old else { return Some(Configuration { voters: new.voters, learners, joint: None }) };
    if !uses_joint_consensus(world) {
        return None;
    }

    // A server that is becoming a learner still votes while it is among the old voters.
    let joint = JointConfiguration { old: old.voters, new: new.voters, learners };
    Some(Configuration { voters: joint.voters(), learners: learners.without(old.voters), joint: Some(joint) })
}

pub(super) fn uses_joint_consensus(world: &World) -> bool {
    world.config.option_is(&JOINT, "on")
}

/// The command for C_new.
pub(super) fn new_configuration(joint: JointConfiguration) -> Command {
    MemberList { voters: joint.new, learners: joint.learners }.to_command()
}
