//! Names what a search leaves out, so that "no run found" is not read as more than it is.

use super::{Bounds, Granularity};
use crate::i18n::MessageCatalog;
use crate::model::{Config, Profile};
use crate::util::text::join;

/// The catalog keys of the kinds of events that the protocol has, but that no run within these bounds contains.
fn untried_kinds(bounds: &Bounds, profile: &Profile, config: &Config) -> Vec<&'static str> {
    let has_heartbeats = profile.has_heartbeats(config);
    // The limits on lost and late messages apply only if a request and its reply are one step. If each message is a step,
    // any of them may arrive late or never.
    let in_exchanges = bounds.granularity == Granularity::RequestAndReply;

    // Each row is the catalog key for a kind of event, and whether that kind is untried.
    let kinds = [
        ("search.without-requests", bounds.requests == Some(0)),
        ("search.without-timeouts", bounds.timeouts == Some(0)),
        ("search.without-heartbeats", bounds.heartbeats == Some(0) && has_heartbeats),
        ("search.without-crashes", bounds.crashes == Some(0)),
        ("search.without-drops", bounds.drops == Some(0) && in_exchanges),
        ("search.without-duplicates", bounds.duplicates == Some(0)),
        ("search.without-late", bounds.late_messages == Some(0) && in_exchanges),
        ("search.without-reads", bounds.read_mode.is_none() && !profile.read_modes.is_empty()),
        // No bound allows these.
        ("search.without-snapshots", has_node_fact(profile, "snapshot")),
        ("search.without-members", has_node_fact(profile, "members")),
    ];
    kinds.into_iter().filter(|(_, is_untried)| *is_untried).map(|(key, _)| key).collect()
}

fn has_node_fact(profile: &Profile, name: &str) -> bool {
    profile.fact_fields().any(|field| field.name == name)
}

/// Appends the list of what was not tried to the description of a search.
pub(super) fn append_to(
    text: String,
    bounds: &Bounds,
    profile: &Profile,
    config: &Config,
    catalog: &MessageCatalog,
) -> String {
    let kinds = untried_kinds(bounds, profile, config);
    if kinds.is_empty() {
        return text;
    }
    let names = join(kinds.iter().map(|key| catalog.get(key)), &catalog.comma());
    catalog.fill("search.untried", &[("said", text.into()), ("what", names.into())])
}
