//! Filters the items of a menu by what was typed. The [search](crate::teaching::lesson::index) ranks them, and [`Tier`]
//! adds what matters only in a menu.

use super::{MenuItem, options, palette};
use crate::i18n::{Language, MessageCatalog};
use crate::sim::parse;
use crate::teaching::lesson::index::{self, Document, ItemIndex, MatchTarget, Role};
use crate::tui::action::{LabCommand, UiCommand};

/// The largest number of lessons among the results.
const MAX_LESSONS: usize = 3;
/// How many commands with the same verb may precede the other results.
const MAX_SIMILAR: usize = 2;
/// A longer query is a question, and not the name of an action.
const MAX_PHRASE_WORDS: usize = 4;
/// What a word is worth that names three actions.
const MIN_PHRASE_SCORE: f32 = 0.33;

/// The groups in which results are listed. Each keeps the order of the search.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
enum Tier {
    /// An item whose key, or whose whole name, was typed.
    Exact,
    /// A main item, such as an action, with every typed word in one of its names.
    NamedMain,
    /// Another item with every typed word in its label. It precedes lessons, which leave the lab.
    Named,
    RelatedMain,
    Related,
    /// One more command with the same verb, which is usually the same command for another node.
    Similar,
    /// A command that injects a bug, whose name was not typed in full. Choosing it by accident would change the run.
    Bug,
    Disabled,
}

/// The items that match a query, the best match first. With a language, lessons are found too. An empty query
/// matches the first `main_items`.
pub fn matching(
    items: &[MenuItem],
    main_items: usize,
    index: &mut ItemIndex,
    lesson_language: Option<Language>,
    query: &str,
) -> Vec<MenuItem> {
    let typed = query.trim();
    let items = if typed.is_empty() { &items[..main_items] } else { items };
    let hyphenated = typed.to_lowercase().replace(' ', "-");
    let is_exact = |item: &MenuItem| {
        typed.is_empty() || item.key == typed || line(item) == Some(typed) || bug(item) == Some(&hyphenated)
    };

    let exact_items = items.iter().filter(|item| is_exact(item));
    let mut listed: Vec<(Tier, MenuItem)> = exact_items.map(|item| (Tier::Exact, item.clone())).collect();

    let results = if typed.is_empty() { Vec::new() } else { index.search(query, items, describe) };
    let is_name = !listed.is_empty()
        || results
            .iter()
            .any(|result| result.name_matches_all_terms && matches!(result.target, MatchTarget::Item { .. }));
    let is_title = results.first().is_some_and(|result| result.name_matches_all_terms);
    let guess = if is_name || is_title { None } else { best_by_words(items, main_items, index, typed) };
    listed.extend(guess.map(|position| (Tier::RelatedMain, items[position].clone())));

    let mut lessons = 0;
    let mut verbs: Vec<&str> = Vec::new();
    for result in results {
        match (result.target, lesson_language) {
            (MatchTarget::Item { position }, _) if !is_exact(&items[position]) && guess != Some(position) => {
                let verb = line(&items[position]).and_then(|line| line.split_whitespace().next());
                let similar = verbs.iter().filter(|earlier| Some(**earlier) == verb).count();
                verbs.extend(verb);

                let tier = if similar >= MAX_SIMILAR {
                    Tier::Similar
                } else {
                    match (result.name_matches_all_terms, position < main_items) {
                        (true, true) => Tier::NamedMain,
                        (true, false) => Tier::Named,
                        (false, true) => Tier::RelatedMain,
                        (false, false) => Tier::Related,
                    }
                };
                listed.push((tier, items[position].clone()));
            }
            (MatchTarget::Lesson(card), Some(language)) if lessons < MAX_LESSONS => {
                lessons += 1;
                listed.push((Tier::Related, palette::lesson_item(card, language)));
            }
            (MatchTarget::Item { .. } | MatchTarget::Lesson(_), _) => {}
        }
    }

    for (tier, item) in &mut listed {
        if item.disabled {
            *tier = Tier::Disabled;
        } else if injected_bug(item).is_some_and(|name| !hyphenated.contains(name)) {
            *tier = Tier::Bug;
        }
    }
    listed.sort_by_key(|(tier, _)| *tier);
    listed.into_iter().map(|(_, item)| item).collect()
}

/// The action or option that the single words of a short phrase point to. A word counts for less the more of them it
/// names.
fn best_by_words(
    items: &[MenuItem],
    main_items: usize,
    index: &mut ItemIndex,
    phrase: &str,
) -> Option<usize> {
    let words: Vec<&str> = phrase.split_whitespace().collect();
    if !(2..=MAX_PHRASE_WORDS).contains(&words.len()) {
        return None;
    }
    let is_action = |position: usize| {
        position < main_items
            || line(&items[position]).is_some_and(|line| line.starts_with(options::SET_OPTION_PREFIX))
    };

    let mut scores = vec![0.0_f32; items.len()];
    for word in words {
        let mut named = Vec::new();
        // The space keeps the word from being completed.
        for result in index.search(&format!("{word} "), items, describe) {
            if let MatchTarget::Item { position } = result.target
                && result.name_matches_all_terms
                && is_action(position)
            {
                named.push(position);
            }
        }
        for &position in &named {
            scores[position] += 1.0 / named.len() as f32;
        }
    }

    // Among equals, the first item wins.
    let best = (0..items.len()).rev().max_by(|first, second| scores[*first].total_cmp(&scores[*second]))?;
    if scores[best] >= MIN_PHRASE_SCORE { Some(best) } else { None }
}

fn describe(item: &MenuItem, catalog: &MessageCatalog) -> Document {
    // A command that injects a bug must not be found through its description.
    let description: &[_] = if injected_bug(item).is_some() { &[] } else { &item.description };
    let mut document = index::item_document(&item.label, description, catalog);

    if let Some(name) = bug(item) {
        document.extend(index::keywords(&format!("bug.{name}.title"), catalog));
    }

    // A command is also found by the other names of its verb.
    if let Some(line) = line(item) {
        let (verb, arguments) = line.split_once(' ').unwrap_or((line, ""));
        let names = parse::canonical_verb(verb).map_or_default(parse::verb_names);
        let aliases = names.iter().filter(|name| **name != verb);
        document.extend(aliases.map(|alias| (Role::Name, format!("{alias} {arguments}"))));
    }
    document
}

/// The script command that an item runs or begins.
fn line(item: &MenuItem) -> Option<&str> {
    match &item.command {
        UiCommand::LabCommand(LabCommand::RunText(line)) => Some(line),
        UiCommand::LabCommand(LabCommand::OpenPrompt { prefix, text: line }) if prefix == ":" => Some(line),
        UiCommand::LabCommand(LabCommand::OpenPrompt { prefix, .. })
            if prefix.starts_with(options::SET_OPTION_PREFIX) =>
        {
            Some(prefix)
        }
        _ => None,
    }
}

/// The name of the bug that an item stands for.
fn bug(item: &MenuItem) -> Option<&str> {
    if let UiCommand::LabCommand(LabCommand::ToggleBug(bug)) = &item.command {
        Some(bug.name)
    } else {
        injected_bug(item)
    }
}

/// The name of the bug that a command injects.
fn injected_bug(item: &MenuItem) -> Option<&str> {
    let UiCommand::LabCommand(LabCommand::RunText(line)) = &item.command else { return None };
    let (verb, name) = line.split_once(' ')?;
    if parse::canonical_verb(verb) == Some("break") { Some(name) } else { None }
}
