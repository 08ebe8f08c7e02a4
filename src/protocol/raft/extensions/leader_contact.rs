//! Whether a server hears from a leader.
//!
//! A server that does follows the leader, and restarts its election timer (§5.2). Two options go further. With
//! `prevote=on` it would vote for no other server (dissertation §9.6). With `lease=on` it does not vote at all
//! (§6.4.1), even if it knows of a later term or has restarted, since an older leader may still depend on it. Both end
//! when its own timer fires, or when it starts an election itself.

use crate::model::NodeId;
use crate::protocol::World;
use crate::protocol::raft::{ELECTION, LEASE, Out, PREVOTE, Raft, Role};

impl Raft {
    /// Records a message from the leader of the current term, and resets the election timer.
    pub(crate) fn record_leader_contact(&mut self, leader: NodeId, out: &mut Out) {
        self.leader = Some(leader);
        out.arm(&ELECTION);
        self.extensions.lease_active |= out.world.config.option_is(&LEASE, "on");
        if out.world.config.option_is(&PREVOTE, "on") {
            self.extensions.heard_from_leader = true;
            self.extensions.prevotes = Default::default();
        }
    }

    /// Forgets the leader, because the term is new or this node has stepped down.
    pub(crate) fn forget_leader(&mut self, world: &World) {
        self.leader = None;
        if world.config.format.ends_leader_contact_early() {
            self.extensions.heard_from_leader = false;
        }
    }

    /// Ends the contact when this server starts an election, which a leadership transfer can cause before its timer
    /// fires.
    pub(crate) fn end_contact_for_election(&mut self, world: &World) {
        if world.config.format.ends_leader_contact_early() {
            self.expire_leader_contact();
        }
    }

    /// Ends the contact, so that this server may vote again. That happens when its election timer fires.
    pub(crate) fn expire_leader_contact(&mut self) {
        self.extensions.heard_from_leader = false;
        self.extensions.lease_active = false;
    }

    /// Whether this server leads, or must not vote because of a leader. The latter needs one of the two options.
    pub(crate) fn has_leader_contact(&self) -> bool {
        self.role == Role::Leader || self.extensions.heard_from_leader || self.extensions.lease_active
    }
}
