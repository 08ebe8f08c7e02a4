//! The environment in which a node runs: the configuration, the clock and the injected bugs.

use crate::model::{BugSet, Config, InjectedBug, NodeSet};

/// The environment that a node can read besides its own state.
#[derive(Clone, Copy, Debug)]
pub struct World {
    /// The cluster's size and options.
    pub config: Config,
    /// The injected bugs that are enabled.
    pub injected_bugs: BugSet,
    /// Nodes that are up. Only injected bugs may read this: a real node cannot know.
    pub live: NodeSet,
    /// The node's clock, in virtual milliseconds, for protocols that trust one.
    pub now: u64,
    /// Whether the run has begun: a node that starts now has crashed before.
    pub has_run_begun: bool,
}

impl World {
    /// Whether an injected bug is enabled.
    pub fn has_bug(&self, bug: &InjectedBug) -> bool {
        self.injected_bugs.contains(bug)
    }
}
