//! Turns the built-in lessons into an index. Only the build script has this module.
//!
//! It picks the strings out of the TOML files without parsing them, because a parser would have to be compiled once more
//! for the build script. A test finds every lesson by its parsed title and questions.

use super::postings::{Document, Index, Role};
use std::collections::BTreeMap;

/// A string of a TOML file, with its escapes as they are written.
struct Value<'a> {
    table: &'a str,
    key: &'a str,
    text: &'a str,
}

/// The index of these lesson files and subject indexes, after a line with the address of each document.
pub fn index(lesson_files: &[String], subject_files: &[String]) -> String {
    let mut documents: BTreeMap<&str, Document> =
        lesson_files.iter().filter_map(|file| lesson(file)).collect();

    for Value { table, key, text } in subject_files.iter().flat_map(|file| strings(file)) {
        let role = match key {
            "called" => Role::Name,
            "absent" => Role::Summary,
            _language => Role::Question,
        };
        documents.entry(table).or_default().push((role, text.into()));
    }

    let addresses: Vec<&str> = documents.keys().copied().collect();
    format!("{}\n{}", addresses.join(" "), Index::new(documents.into_values()).write())
}

/// The id and the passages of a lesson.
fn lesson(file: &str) -> Option<(&str, Document)> {
    let values = strings(file);
    let in_head = |key: &'static str| {
        values.iter().filter(move |value| value.table.is_empty() && value.key == key).map(|value| value.text)
    };
    let id = in_head("id").next()?;
    let languages: Vec<&str> = in_head("languages").collect();

    let mut document = vec![(Role::Summary, id.into())];
    let mut body = String::new();
    for value in &values {
        let is_prose = value.key.rsplit('.').next().is_some_and(|last| languages.contains(&last));
        if !is_prose {
            continue;
        }

        let text = without_markup(value.text);
        let table: Vec<&str> = value.table.split('.').collect();
        match table[..] {
            ["title"] => document.push((Role::Name, text)),
            ["topic" | "objective"] | ["exam", "question"] => document.push((Role::Question, text)),
            ["rule"] | ["exam", "answer"] => document.push((Role::Summary, text)),
            _ => body += &format!("{text}\n"),
        }
    }
    document.push((Role::Body, body));
    Some((id, document))
}

/// Removes expressions, and the ids of claims and sources.
fn without_markup(text: &str) -> String {
    let without_expressions = remove_spans(text, "{{", &['}']);
    remove_spans(&without_expressions, "[[", &['|', ']'])
}

fn remove_spans(text: &str, start: &str, ends: &[char]) -> String {
    let mut pieces = text.split(start);
    let mut kept = Vec::from_iter(pieces.next());
    kept.extend(pieces.map(|piece| piece.split_once(ends).map_or(piece, |(_, after)| after)));
    kept.join(" ")
}

/// Every string of a TOML file in which headers and keys begin their lines.
fn strings(file: &str) -> Vec<Value<'_>> {
    let mut values = Vec::new();
    let mut table = "";
    let mut key = "";

    let mut rest = file;
    while let Some(line) = rest.lines().next() {
        if let Some((header, _)) = line.strip_prefix('[').and_then(|line| line.split_once(']')) {
            table = header.trim_matches(['[', '"']);
        } else {
            if line.starts_with(char::is_alphabetic) {
                key = line.split(['=', ' ']).next().unwrap_or_default();
            }
            while let Some((text, after)) = next_string(rest) {
                values.push(Value { table, key, text });
                rest = after;
            }
        }
        rest = rest.split_once('\n').map_or("", |(_, next_lines)| next_lines);
    }
    values
}

/// The next string that begins on the first line of a text, and what follows it.
fn next_string(text: &str) -> Option<(&str, &str)> {
    let start = &text[text.find(['"', '\'', '#', '\n'])?..];
    let quote = ["'''", "\"\"\"", "'", "\""].into_iter().find(|quote| start.starts_with(quote))?;
    let inside = &start[quote.len()..];

    let is_escaped = |offset: usize| quote.starts_with('"') && inside[..offset].ends_with('\\');
    let (end, _) = inside.match_indices(quote).find(|(offset, _)| !is_escaped(*offset))?;
    Some((&inside[..end], &inside[end + quote.len()..]))
}
