//! Notices commands that are valid, but probably do not mean what their author meant.
//!
//! A request takes the rest of its line as the value, so `propose n1 plum ballot=7` and `write n1 x=1; settle` are
//! each one request, `given n1 2255` is one entry, and `given n1 1:add 4` is two. Stored scripts may rely on that. The
//! command therefore runs as it is, and the user gets a note.

use super::parse::{Grammar, canonical_verb, canonical_verb_of, parse};
use super::{InitialFields, ScriptCommand, abbreviate_to_terms, as_typed};
use crate::model::lookalike::fold_to_ascii;
use crate::model::{Event, NodeId, UiText};
use crate::util::text::join;
use std::collections::BTreeSet;

/// What separates commands in a shell.
const SEPARATORS: [&str; 2] = [";", "&&"];
const QUOTES: [char; 2] = ['\'', '"'];
/// The names that textbooks have for the number of a proposal.
const BALLOT_NAMES: [&str; 6] = ["ballot", "round", "number", "n", "id", "proposal"];

impl Grammar {
    /// A note for a request whose value seems to include another command, a ballot number or quotes around it, and for
    /// a given log that seems to lack its commas or quotes. `line` is the command as it was typed.
    pub(crate) fn note_on_syntax_in_value(&self, command: &ScriptCommand, line: &str) -> Option<UiText> {
        if let ScriptCommand::Given(nodes) = command {
            return nodes.iter().find_map(|(node, fields)| {
                terms_without_commas(*node, fields).or_else(|| value_without_quotes(*node, fields, line))
            });
        }

        let ScriptCommand::Event(Event::Request(node, value)) = command else { return None };
        let text = fold_to_ascii(value.as_str());
        let note =
            second_command(&text).or_else(|| self.ballot_argument(*node, &text)).or_else(|| quotes(&text))?;
        Some(note.with("text", value.to_string()))
    }

    /// Finds `ballot=7`, `--round 7` and the like beside a Paxos value.
    fn ballot_argument(&self, node: NodeId, value: &str) -> Option<UiText> {
        let words: Vec<&str> =
            value.split([' ', '\t', '=', ',', ':']).filter(|word| !word.is_empty()).collect();
        let is_single_decree = self.profile.liveness.is_single_decree;
        // A name and a number alone, as in `n=7`, are the value itself.
        if !is_single_decree || words.len() <= 2 {
            return None;
        }

        let is_name =
            |word: &str| BALLOT_NAMES.iter().any(|name| word.trim_matches('-').eq_ignore_ascii_case(name));
        let mut arguments = words.array_windows().filter(|[name, _]| is_name(name));
        let command =
            arguments.find_map(|[_, value]| parse(&format!("ballot {node} {value}"), self).ok()?)?;
        Some(UiText::plain("error.ballot-in-value").with("line", command.to_string()))
    }
}

/// Finds a log that is one number whose digits could each be a term, unless the node's own term confirms that number.
fn terms_without_commas(node: NodeId, fields: &InitialFields) -> Option<UiText> {
    let value_of = |name: &str| fields.iter().find(|(field, ..)| field == name).map(|(_, value, _)| value);
    let digits = abbreviate_to_terms(value_of("log")?);
    let could_be_terms = digits.len() > 1 && digits.chars().all(|digit| matches!(digit, '1'..='9'));
    if !could_be_terms || value_of("term").is_some() {
        return None;
    }

    let note = UiText::plain("given.no-commas").with("node", node).with("right", join(digits.chars(), ","));
    Some(note.with("word", digits))
}

/// Finds an entry without a value that only a space separates from the value of the entry before it.
fn value_without_quotes(node: NodeId, fields: &InitialFields, line: &str) -> Option<UiText> {
    let (_, log, _) = as_typed(fields).into_iter().find(|(field, ..)| field == "log")?;
    let entries: Vec<&str> = log.split(',').collect();
    let words: Vec<&str> = line.split_whitespace().collect();
    // The text on both sides of each space, up to the next separator.
    let neighbors: BTreeSet<[&str; 2]> = words
        .array_windows()
        .filter_map(|[left, right]| {
            Some([left.rsplit([',', '[']).next()?, right.split([',', ';', ']']).next()?])
        })
        .collect();

    let [entry, number] = entries.array_windows().find(|pair @ [entry, next]| {
        entry.contains(':') && !next.contains(':') && neighbors.contains(*pair)
    })?;
    let (term, value) = entry.split_once(':')?;
    let note = UiText::plain("given.no-quotes").with("node", node).with("word", format!("{entry} {number}"));
    Some(note.with("right", format!("{term}:\"{value} {number}\"")))
}

/// Finds a verb after a separator.
fn second_command(value: &str) -> Option<UiText> {
    let mut parts = SEPARATORS.iter().flat_map(|separator| value.split(separator).skip(1));
    let command = parts.find(|part| canonical_verb(&canonical_verb_of(part)).is_some())?;
    Some(UiText::plain("error.command-in-value").with("line", command.trim().to_string()))
}

/// Finds quotes around the whole value.
fn quotes(value: &str) -> Option<UiText> {
    value.strip_circumfix(QUOTES, QUOTES)?;
    Some(UiText::plain("error.quotes-in-value"))
}
