//! The options of a protocol, for tests that should cover a new one without being edited.

use synod::catalog::protocol;

/// The names of the options that are either on or off, apart from `excluded`.
pub fn switches(name: &str, excluded: &[&str]) -> Vec<&'static str> {
    let options = protocol(name).unwrap().profile.choices.iter();
    let switches = options.filter(|option| option.words.contains(&"on") && option.words.contains(&"off"));
    switches.map(|option| option.name).filter(|name| !excluded.contains(name)).collect()
}

/// Each of these options turned on, such as `prevote=on`, after the given settings.
pub fn each_turned_on(first: &[&str], name: &str, excluded: &[&str]) -> Vec<String> {
    let turned_on = switches(name, excluded).into_iter().map(|option| format!("{option}=on"));
    first.iter().map(|setting| setting.to_string()).chain(turned_on).collect()
}
