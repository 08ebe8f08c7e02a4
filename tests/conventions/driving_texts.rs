//! The catalog keys that the lab builds for prepared situations and phases.

use synod::catalog::PROTOCOLS;
use synod::i18n::Language;

/// The texts of prepared situations, and the sentences of rules for several nodes at once or for a narrow diagram.
pub fn keys() -> Vec<String> {
    // The protocols of the situations that every lab offers.
    let mut keys: Vec<String> = ["paxos", "raft"].map(|name| format!("menu.switches-to-{name}")).into();
    for file in std::fs::read_dir(concat!(env!("CARGO_MANIFEST_DIR"), "/assets/situations")).unwrap() {
        let name = file.unwrap().path().file_stem().unwrap().to_string_lossy().into_owned();
        keys.extend(["", "-about", "-start", "-end"].map(|end| format!("situation.{name}{end}")));
        keys.extend(
            Some(format!("situation.{name}-end-short")).filter(|key| Language::En.catalog().has(key)),
        );
    }
    keys.extend(["phase.replaces-all", "phase.replaces-first-all"].map(String::from));
    for profile in PROTOCOLS.iter().map(|entry| entry.profile) {
        let plurals = profile.rules.iter().map(|rule| format!("rule.{}.{}-all", profile.name, rule.name));
        keys.extend(plurals.filter(|key| Language::En.catalog().has(key)));
    }
    let catalog = Language::En.catalog();
    let guarantees =
        PROTOCOLS.iter().flat_map(|entry| entry.profile.guarantees).map(|guarantee| guarantee.id);
    let harms = guarantees.chain(["linearizability"]).map(|id| format!("algorithm.harm-{id}"));
    keys.extend(harms.filter(|key| catalog.has(key)).chain(["algorithm.harm".into()]));
    let results =
        catalog.all().filter_map(|(key, _)| Some(format!("result.{}-short", key.strip_prefix("rule.")?)));
    keys.extend(results.filter(|key| catalog.has(key)));
    keys
}
