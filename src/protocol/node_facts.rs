//! The view of a node that the layers above the protocols see.

use super::Protocol;
use crate::model::{Activity, NodeFacts, NodeId, NodeNames, RoleStatus, Timer};
use std::sync::Arc;

/// The visible state of a node. Each timer comes with the time at which it fires.
pub fn facts<P: Protocol>(
    id: NodeId,
    up: bool,
    timers: Vec<(&'static Timer, u64)>,
    node: Arc<P>,
) -> NodeFacts {
    let status = if up { node.status() } else { RoleStatus::new(Activity::Down, "role.down", 0) };
    NodeFacts {
        names: NodeNames::default(),
        id,
        up,
        paused: false,
        timers,
        status,
        epoch: node.epoch(),
        profile: P::PROFILE,
        state: node,
    }
}
