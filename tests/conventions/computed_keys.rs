//! The catalog keys that the lab computes, which a search of the source code cannot find.

use crate::folders::paths_in;
use synod::catalog::PROTOCOLS;
use synod::i18n::Language;
use synod::tui::lab::demo::featured;
use synod::tui::lab::keys::help_lines;

/// The keys for prepared situations, variants of texts, short help lines, and the harm that bugs do.
pub fn of_lab() -> Vec<String> {
    // The protocols of the situations that every lab offers.
    let mut keys: Vec<String> = ["paxos", "raft"].map(|name| format!("menu.switches-to-{name}")).into();
    for file in paths_in("assets/situations") {
        let name = file.file_stem().unwrap().to_string_lossy().into_owned();
        let base = name.trim_end_matches("-separate");
        // No menu lists the situation of a bug.
        if PROTOCOLS.iter().all(|entry| entry.profile.bug(base).is_none()) {
            keys.extend(["", "-about"].map(|end| format!("situation.{base}{end}")));
        }
        keys.extend(["-start", "-end"].map(|end| format!("situation.{name}{end}")));
        keys.extend(
            Some(format!("situation.{name}-end-short")).filter(|key| Language::En.catalog().has(key)),
        );
    }
    keys.extend(["", "-raft", "-paxos", "-multi-paxos"].map(|protocol| format!("given.empty{protocol}")));
    keys.extend(["", "-raft"].map(|protocol| format!("given.too-small{protocol}")));

    let catalog = Language::En.catalog();
    // A variant for a touch screen, a narrow column, a search or an early lesson is used wherever its text is.
    let has_text = |key: &String| {
        [
            "-touch",
            "-narrow",
            "-keywords",
            "-label",
            "-without-log",
            "-without-ballot",
            "-without-commit",
            "-without-next",
        ]
        .iter()
        .filter_map(|end| key.strip_suffix(end))
        .any(|text| catalog.has(text))
    };
    keys.extend(catalog.all().map(|(key, _)| key).filter(has_text));
    let short_help = help_lines().map(|line| format!("{}-short", line.description_key));
    keys.extend(short_help.filter(|key| catalog.has(key)));
    let absent = synod::teaching::lesson::library().iter().map(|card| format!("home.absent-{}", card.id));
    keys.extend(absent.filter(|key| catalog.has(key)));
    let featured_bugs = PROTOCOLS.iter().flat_map(|entry| featured::of(entry.profile));
    keys.extend(featured_bugs.map(|bug| bug.consequence().key.into_owned()));
    let guarantees =
        PROTOCOLS.iter().flat_map(|entry| entry.profile.guarantees).map(|guarantee| guarantee.id);
    let harms = guarantees.chain(["linearizability"]).map(|id| format!("algorithm.harm-{id}"));
    keys.extend(harms.filter(|key| catalog.has(key)).chain(["algorithm.harm".into()]));
    keys
}
