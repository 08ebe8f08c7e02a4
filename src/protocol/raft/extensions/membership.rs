//! Membership changes (Ongaro's dissertation, §4.1 to 4.3), one server at a time.
//!
//! The command `members=n1,n2,n3,n4` changes the configuration. At the start all servers are members; with the option
//! `members=3`, the first three are. In `members=n1,n2,n3,n4:learner`, n4 receives all entries but does not vote yet
//! (§4.2.1), so that a new server can catch up first. The configuration is an entry of the log, and a server uses the
//! newest one that it has, committed or not. While some servers use the old configuration and others the new one, any
//! majority of one must share a server with any majority of the other. That holds if the configurations differ by one
//! server, so the next change waits until the last one is committed. With `joint=on`, any number of servers can change
//! at once, by joint consensus.
//!
//! A leader must also have committed an entry of its own term first. The dissertation was corrected in this point in
//! 2015: otherwise a new leader could change an old configuration while the change of an older leader still exists, and
//! these two differ by two servers.
//!
//! This file has what every server derives from its configuration, and [`change`] has the leader's side of a change.
//!
//! # A forced configuration
//!
//! A leader cannot remove a majority that is lost for good, as that needs the majority. So an administrator stops the
//! remaining servers, writes a configuration to a disk with `force n1 members=n1`, and restarts them. Consul has
//! `raft/peers.json` for this, etcd `--force-new-cluster`, TiKV `unsafe recover`. This bypasses all guarantees of Raft:
//! entries that only the others had are lost, even if a client got an acknowledgment; uncommitted entries may be
//! committed; and others that come back with the old configuration may elect a second leader.
//!
//! # Witnesses
//!
//! With `witnesses=1` the last server votes without executing commands (Pâris, *Voting with Witnesses*, 1986). It
//! stores all entries, so its votes and answers count like any other's. So two machines with data and a small one
//! survive the loss of any one. A witness answers no reads and is never a candidate: if only it has the newest entry,
//! there is no leader until another server with that entry is back.

use super::client_sessions::NO_SERIAL;
use super::configuration::{Configuration, configuration_of};
use crate::model::members::{MemberList, looks_like_configuration};
use crate::model::{
    AdminCommand, Command, Config, Entry, Event, JointConfiguration, NodeId, NodeSet, Ticket, UiText,
};
use crate::protocol::World;
use crate::protocol::cache::Cache;
use crate::protocol::raft::fields::{LOG, MEMBERS, ROLE};
use crate::protocol::raft::{ELECTION, INITIAL_MEMBERS, JOINT, Out, Raft, Role, WITNESSES, rules};
use entries::ChangeEntries;

mod change;
mod entries;

/// A client's request to change the members.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(super) struct ChangeRequest {
    /// The new configuration, such as `members=n1,n2,n4`.
    pub(super) command: Command,
    /// The number of the request.
    pub(super) number: u64,
}

/// The configurations that a server has used, and the requested changes.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub(crate) struct Members {
    /// The voters, by the newest configuration in its log.
    pub(crate) voters: NodeSet,
    /// The learners, by the same configuration.
    pub(crate) learners: NodeSet,
    /// The old and the new voters, if that configuration is a joint one.
    pub(crate) joint: Option<JointConfiguration>,
    /// The index of its entry; 0 for the first configuration.
    pub(crate) entry_index: u64,
    /// The voters of the configuration before it.
    previous_voters: NodeSet,
    /// The changes that this leader has not begun yet, oldest first.
    pending: Vec<ChangeRequest>,
    /// The request for which this leader appended the joint configuration.
    pub(super) in_progress: Option<ChangeRequest>,
    /// The index of this leader's last configuration entry that has no reply, or 0.
    pub(super) unanswered_index: u64,
    /// Those of the log as it was when the configuration was last adopted.
    change_entries: Cache<ChangeEntries>,
}

impl Members {
    /// The size of the smallest quorum. In a joint configuration, not every set of this size is one.
    pub(crate) fn quorum(&self) -> usize {
        self.joint.map_or(self.voters.majority_size(), |joint| joint.smallest_quorum_with(NodeSet::default()))
    }

    /// Forgets the requests of a leader that has stepped down. Their clients were told at that time.
    fn clear_requests(&mut self) {
        self.pending.clear();
        self.in_progress = None;
        self.unanswered_index = 0;
    }
}

/// Sets the option `members` to the size of the cluster when the first change is requested, so that users need not set
/// it.
pub(crate) fn enable_option_for(config: &mut Config, event: &Event) {
    let is_change = match event {
        Event::Request(_, command) => {
            looks_like_configuration(command.as_str(), config.option_is(&JOINT, "on"))
        }
        Event::Admin(_, AdminCommand::ForceMembers(_)) => true,
        _ => false,
    };
    if is_change
        && config.option_number(&INITIAL_MEMBERS).is_none()
        && config.format.changes_members_without_option()
    {
        let cluster_size = config.nodes.to_string();
        INITIAL_MEMBERS.set(config, &cluster_size);
    }
}

/// Whether a command is a configuration, and not one for the store.
pub(crate) fn is_configuration(command: &Command, world: &World) -> bool {
    world.config.option_number(&INITIAL_MEMBERS).is_some() && configuration_of(command, world).is_some()
}

/// Whether a server is a witness. With `witnesses=N`, the last N servers are.
pub(crate) fn is_witness(id: NodeId, world: &World) -> bool {
    let witnesses = world.config.option_number(&WITNESSES).unwrap_or(0);
    let later_servers = u64::from(world.config.nodes - id.number());
    later_servers < witnesses
}

fn configuration_in(entry: &Entry, world: &World) -> Option<Configuration> {
    configuration_of(entry.command.as_ref()?, world)
}

/// The configuration before any change, in which the first `size` servers vote.
fn initial_configuration(size: usize, world: &World) -> Configuration {
    Configuration { voters: world.config.node_ids().take(size).collect(), ..Configuration::default() }
}

impl Raft {
    /// All other servers that receive its entries.
    pub(crate) fn peers(&self) -> impl Iterator<Item = NodeId> + use<> {
        let Members { voters, learners, .. } = &self.extensions.members;
        let mut peers: NodeSet = voters.iter().chain(learners.iter()).collect();
        peers.remove(self.id);
        peers.iter()
    }

    /// All other servers that vote.
    pub(crate) fn other_voters(&self) -> impl Iterator<Item = NodeId> + use<> {
        let mut voters = self.extensions.members.voters;
        voters.remove(self.id);
        voters.iter()
    }

    /// The servers known to have this leader's whole log; `None` until it has appended an entry of its term.
    pub(crate) fn up_to_date_servers(&self) -> Option<NodeSet> {
        if self.role != Role::Leader || self.disk.log.last_term() != self.term() {
            return None;
        }

        let up_to_date = self.match_index.iter().filter(|(_, matched)| *matched >= self.last_index());
        Some(up_to_date.map(|(node, _)| node).chain([self.id]).collect())
    }

    /// Adopts the newest configuration in the log.
    pub(crate) fn reload_configuration(&mut self, world: &World) {
        if world.config.option_number(&INITIAL_MEMBERS).is_some() {
            self.extensions.members.change_entries = Cache(self.change_entries());
        }

        let (index, newest) = self.configuration_at(self.last_index(), world);
        let (_, previous) = self.configuration_at(index.saturating_sub(1), world);

        let members = &mut self.extensions.members;
        members.voters = newest.voters;
        members.learners = newest.learners;
        members.joint = newest.joint;
        members.entry_index = index;
        members.previous_voters = previous.voters;
    }

    fn change_entries(&self) -> ChangeEntries {
        self.extensions.members.change_entries.0.of_log(&self.disk.log)
    }

    /// The newest configuration up to an index, with the index of its entry.
    pub(crate) fn configuration_at(&self, index: u64, world: &World) -> (u64, Configuration) {
        // Without the option, all servers vote, and that never changes.
        let Some(initial_size) = world.config.option_number(&INITIAL_MEMBERS) else {
            return (0, initial_configuration(usize::from(world.config.nodes), world));
        };

        let listed_at = |index| configuration_in(self.disk.log.entry(index)?, world);
        let changes = self.change_entries();
        let entry_index = changes.up_to(index).find(|index| listed_at(*index).is_some()).unwrap_or(0);
        if entry_index > self.disk.snapshot_index()
            && let Some(configuration) = listed_at(entry_index)
        {
            return (entry_index, configuration);
        }

        // No entry after the snapshot is a configuration.
        match &self.disk.snapshot {
            Some(snapshot) => (entry_index, snapshot.members),
            None => (entry_index, initial_configuration(initial_size as usize, world)),
        }
    }

    /// Runs at the end of each step: adopts the newest configuration, and acts on it.
    pub(crate) fn update_membership(&mut self, out: &mut Out) {
        if out.world.config.option_number(&INITIAL_MEMBERS).is_none() {
            return;
        }
        self.reload_configuration(&out.world);

        if self.role == Role::Leader {
            self.continue_changes(out);
            self.step_down_if_removed(out);
        } else {
            self.extensions.members.clear_requests();
        }

        if !self.can_campaign() {
            self.stop_campaigning(out);
        }
    }

    /// Ends the pre-vote of a server that may not be a candidate, and stops its election timer if nothing needs it.
    fn stop_campaigning(&mut self, out: &mut Out) {
        let format = out.world.config.format;
        if format.ends_prevote_of_nonvoter() {
            self.extensions.prevotes = NodeSet::default();
        }

        // The timer still ends the contact with a leader, and it shows that a witness is waiting.
        let is_waiting_witness =
            self.extensions.is_witness && (format.keeps_timer_of_removed_witness() || self.may_be_member());
        if !is_waiting_witness && !self.has_leader_contact() {
            out.disarm(&ELECTION);
        }
    }

    /// The election timer of a server that cannot campaign fired: candidates may get its vote again.
    pub(crate) fn on_nonvoter_timeout(&mut self, out: &mut Out) {
        if self.extensions.is_witness {
            out.because(&rules::WITNESS_WAITS);
            out.arm(&ELECTION);
        } else {
            out.because(&rules::LEADER_SILENT).with_new_value(
                "members",
                self.extensions.members.voters,
                &MEMBERS,
            );
        }
    }

    /// Whether it may be a candidate.
    pub(crate) fn can_campaign(&self) -> bool {
        !self.extensions.is_witness && self.may_be_member()
    }

    /// Whether it is a member, or was one before a change that may be undone.
    fn may_be_member(&self) -> bool {
        let Members { voters, entry_index: index, previous_voters, .. } = self.extensions.members;
        let was_member = previous_voters.contains(self.id) && self.commit_index < index;
        voters.contains(self.id) || was_member
    }

    /// Whether an answer comes from a server that was removed, which receives no more messages.
    pub(crate) fn is_from_removed_peer(&self, from: NodeId, out: &mut Out) -> bool {
        let Members { voters, entry_index: index, .. } = self.extensions.members;
        let removed = self.role == Role::Leader && !self.peers().any(|peer| peer == from);
        if removed {
            let reason =
                out.because(&rules::REMOVED).reading_new(&ROLE).with_new_value("members", voters, &MEMBERS);
            reason.reading_new(LOG.index(index));
        }
        removed
    }

    /// Appends a configuration to the log of a server that is down, as a leader would have done.
    pub(crate) fn force_configuration(&mut self, members: NodeSet, out: &mut Out) -> Result<(), UiText> {
        let previous_voters = self.extensions.members.voters;
        // An entry needs a term, even on a new disk.
        self.disk.current_term = self.term().max(1);
        let command = MemberList { voters: members, learners: NodeSet::default() }.to_command();
        let Ticket { index, .. } = self.append_to_log(Some(command), NO_SERIAL, out);
        self.reload_configuration(&out.world);

        let reason = out.because(&rules::FORCE_MEMBERS).with("members", members);
        reason.with_old_value("before", previous_voters, &MEMBERS).with_new_value(
            "index",
            index,
            LOG.index(index),
        );
        reason.with("quorum", self.extensions.members.quorum());
        Ok(())
    }
}
