//! Lets authors name a key in `key("…")` by the word that they see for it.

/// The keys of the lab's footer that show something, and leave the run as it is.
pub(super) const VIEW_KEYS: [(&str, &str); 3] = [("diagram", "s"), ("algorithm", "a"), ("help", "?")];

/// Other names for actions: the words of the footer and of scripts, each with the action that it stands for.
const KEY_ALIASES: [(&str, &str); 16] = [
    ("kill", "crash"),
    ("write", "request"),
    ("propose", "request"),
    ("send", "request"),
    ("network", "links"),
    ("partition", "links"),
    ("isolate", "links"),
    ("cut", "links"),
    ("heal", "links"),
    ("timeout", "time-out"),
    ("fire", "time-out"),
    ("deliver", "enter"),
    ("select", "node"),
    ("pause", "play"),
    ("next", "phase"),
    ("views", "view"),
];

/// The action that an author means by a name.
pub(super) fn action_name(written: &str) -> String {
    let name = written.to_lowercase().replace([' ', '_'], "-");
    KEY_ALIASES.iter().find(|(alias, _)| *alias == name).map_or(name, |(_, action)| String::from(*action))
}
