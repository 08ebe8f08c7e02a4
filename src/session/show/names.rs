//! The names under which `show` finds a view.
//!
//! Each view has one name in [`VIEWS`], and may have aliases. In both tables below, a row is `(alias, name)`: because
//! of `("messages", "in-flight")`, `show messages` prints the view `in-flight`. An alias of several words can be typed
//! with spaces or with hyphens.

use super::{PrintedView, VIEWS};
use crate::sim::parse::CommandWords;

/// The aliases that help and hints use instead of a view's name.
const PREFERRED_ALIASES: [(&str, &str); 2] = [("outcomes", "outlook"), ("sequence", "space-time")];

/// The titles of the lab's panes, each with the view that prints the same contents.
const PANE_TITLES: [(&str, &str); 12] = [
    ("nodes", "cluster"),
    ("map", "cluster"),
    ("messages", "in-flight"),
    ("explanation", "why"),
    ("why-this-happened", "why"),
    ("history", "space-time"),
    ("sequence-diagram", "space-time"),
    ("possible-outcomes", "outlook"),
    ("past-leaders", "leaders"),
    ("terms-and-votes", "votes"),
    ("compare-runs", "compare"),
    ("algorithm", "rules"),
];

/// The most words in a title.
const MAX_WORDS: usize = 3;

/// The word that help and hints use for a view.
pub(crate) fn displayed_view_name(name: &'static str) -> &'static str {
    PREFERRED_ALIASES.into_iter().find(|(_, view)| *view == name).map_or(name, |(shown, _)| shown)
}

/// The view with this name or title.
pub(crate) fn view_named(word: &str) -> Option<&'static PrintedView> {
    let alias = PREFERRED_ALIASES.into_iter().chain(PANE_TITLES).find(|(alias, _)| *alias == word);
    let name = alias.map_or(word, |(_, name)| name);
    VIEWS.iter().find(|view| view.name == name)
}

/// Finds the view whose name is the longest prefix of the words. Returns it with the remaining words.
pub(super) fn split_view(mut words: CommandWords<'_>) -> Option<(&'static PrintedView, CommandWords<'_>)> {
    let mut prefix = Vec::new();
    let mut longest = None;
    while prefix.len() < MAX_WORDS
        && let Some(word) = words.next()
    {
        prefix.push(word.text.to_lowercase());
        if let Some(view) = view_named(&prefix.join("-")) {
            longest = Some((view, words));
        }
    }
    longest
}
