//! The options of a protocol, for tests that should cover a new one without being edited.

use synod::catalog::protocol;
use synod::model::{Facts, NodeSet};

/// The names of the options that are either on or off, apart from `excluded`.
pub fn switches(name: &str, excluded: &[&str]) -> Vec<&'static str> {
    let options = protocol(name).unwrap().profile.options.iter();
    let switches =
        options.filter(|option| option.keywords.contains(&"on") && option.keywords.contains(&"off"));
    switches.map(|option| option.name).filter(|name| !excluded.contains(name)).collect()
}

/// Each of these options turned on, such as `prevote=on`, after the given settings.
pub fn each_turned_on(first: &[&str], name: &str, excluded: &[&str]) -> Vec<String> {
    let turned_on = switches(name, excluded).into_iter().map(|option| format!("{option}=on"));
    first.iter().map(|setting| setting.to_string()).chain(turned_on).collect()
}

/// The nodes that count toward a Paxos majority, according to the option `acceptors`.
pub fn acceptors(facts: &Facts) -> NodeSet {
    let option = facts.profile.options.iter().find(|option| option.name == "acceptors");
    let count = option.and_then(|option| facts.config.option_number(option));
    NodeSet::full(count.map_or(facts.config.nodes, |count| count as u8))
}
