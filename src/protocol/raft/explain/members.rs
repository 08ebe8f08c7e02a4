//! The members of a Raft cluster: the committed configuration, and the servers that use another one.
//!
//! Each server uses the newest configuration in its log (§6). No single server's view is the cluster's, because an
//! uncommitted configuration may still be overwritten.

use super::safety_history::committed_log;
use crate::model::{BugSet, Facts, NodeSet, UiText};
use crate::protocol::World;
use crate::protocol::raft::Raft;
use crate::protocol::raft::extensions::configuration::Configuration;
use crate::util::text::grouped;

/// The sentences of `show members`.
pub(crate) fn describe(facts: &Facts) -> Vec<UiText> {
    // Reading a configuration from a log needs only the options.
    let world = World {
        config: facts.config,
        injected_bugs: BugSet::default(),
        live: NodeSet::default(),
        now: 0,
        has_run_begun: true,
    };
    let Some(committed) = committed_configuration(facts, &world) else { return Vec::new() };

    let mut sentences = describe_committed(committed, facts);
    sentences.extend(describe_differing(committed, facts, &world));
    sentences
}

fn servers(facts: &Facts) -> impl Iterator<Item = &Raft> {
    facts.nodes.iter().map(|node| node.state_as())
}

/// The newest configuration within the longest committed prefix of any log.
fn committed_configuration(facts: &Facts, world: &World) -> Option<Configuration> {
    let most_complete = servers(facts).max_by_key(|raft| committed_prefix(raft, facts))?;
    let (_, configuration) = most_complete.configuration_at(committed_prefix(most_complete, facts), world);
    Some(configuration)
}

/// Names the servers that use an uncommitted or an older configuration. Those that use the same one share a sentence.
fn describe_differing(committed: Configuration, facts: &Facts, world: &World) -> Vec<UiText> {
    let mut differing = Vec::new();
    for raft in servers(facts) {
        let (index, used) = raft.configuration_at(raft.last_index(), world);
        if used != committed {
            let is_uncommitted = index > committed_prefix(raft, facts);
            let key = if is_uncommitted { "show.uncommitted-members" } else { "show.older-members" };
            differing.push(((key, used), raft.id));
        }
    }

    let mut sentences = Vec::new();
    for ((key, used), nodes) in grouped(differing) {
        sentences.push(about_configuration(key, used).with("nodes", NodeSet::from_iter(nodes)));
    }
    sentences
}

/// How many entries at the start of a server's log are committed, whether or not the server knows it.
fn committed_prefix(raft: &Raft, facts: &Facts) -> u64 {
    committed_log(&facts.safety).common_prefix_len(&raft.disk.log)
}

/// Lists the voters, the learners and the remaining nodes, and the two halves of a joint configuration.
fn describe_committed(configuration: Configuration, facts: &Facts) -> Vec<UiText> {
    let Configuration { voters, learners, joint } = configuration;
    let outsiders =
        facts.config.node_ids().filter(|node| !voters.contains(*node) && !learners.contains(*node));
    let groups =
        [("show.voters", voters), ("show.learners", learners), ("show.non-members", outsiders.collect())];

    let mut sentences = Vec::new();
    for (key, nodes) in groups {
        if !nodes.is_empty() {
            sentences.push(UiText::plain(key).with("nodes", nodes));
        }
    }
    if let Some(joint) = joint {
        sentences.push(UiText::new("show.joint", joint.name_arguments().into()));
    }
    sentences
}

/// A sentence that ends with a description of a configuration.
fn about_configuration(key: &'static str, configuration: Configuration) -> UiText {
    let Configuration { voters, learners, joint } = configuration;
    let description_key = match joint {
        None if learners.is_empty() => "show.plain-list",
        None => "show.plain-list-and-learners",
        Some(_) if learners.is_empty() => "show.joint-list",
        Some(_) => "show.joint-list-and-learners",
    };

    let mut text = UiText::plain(key).with("kind", UiText::plain(description_key));
    if let Some(joint) = joint {
        text.arguments.extend(joint.name_arguments());
    }
    text.with("members", voters).with("learners", learners)
}
