//! Command completion. Only commands that are possible in the current state are suggested.
//!
//! The first word is the verb, which is suggested if it can have an effect. The rest is completed as one
//! phrase, such as `n1>n2 vote #2` or `n1 election`. In an expression, one path (`n1.role`, `leaders|length`)
//! is completed at a time. Free-form client commands, new branch names and file names are not completed.

use super::Session;
use crate::expr::fact_table;
use crate::expr::tokens;
use crate::model::{FactName, Facts, NodeId, UiText};
use crate::search::parse;
use crate::sim::parse::{forms_of, shown_verb, stored_verb, verb_names};
use crate::sim::script::VERBS;

mod phrases;

/// The expression of the first suggested search.
pub(crate) const ANY_VIOLATION: &str = "violated|length > 0";

/// Words and operators that are followed by a value.
const BEFORE_A_VALUE: [&str; 20] = [
    "==", "!=", "<", "<=", ">", ">=", "and", "or", "not", "in", "if", "else", "(", ",", "+", "-", "*", "/",
    "//", "%",
];

/// The suggestions at a cursor position, and the text that they replace.
#[derive(Clone, Debug, Default)]
pub struct Completion {
    /// The first byte of the text to replace.
    pub start: usize,
    /// The end of the text to replace. If the cursor is inside a word, that is the end of the word.
    pub end: usize,
    /// The suggestions, most likely first.
    pub choices: Vec<Suggestion>,
}

/// One way to complete the input.
#[derive(Clone, Debug)]
pub struct Suggestion {
    /// The text to insert.
    pub text: String,
    /// A description of the suggestion.
    pub about: UiText,
    /// Whether the command needs more words.
    pub more: bool,
    /// Whether this is a complete search query, best displayed by its description rather than its text.
    pub ready: bool,
}

impl Suggestion {
    fn new(text: impl Into<String>, about: UiText) -> Suggestion {
        Suggestion { text: text.into(), about, more: false, ready: false }
    }

    fn more(self) -> Suggestion {
        Suggestion { more: true, ..self }
    }
}

struct Completer<'a> {
    session: &'a Session,
    facts: Facts,
}

/// Suggestions at the cursor, which is a position in bytes.
pub fn complete(session: &Session, text: &str, cursor: usize) -> Completion {
    let completer = Completer { session, facts: session.facts() };
    let cursor = boundary(text, cursor);
    let verb_start = skip_whitespace(text, 0);
    let verb_end = word_end(text, verb_start);
    if cursor <= verb_end {
        let start = verb_start.min(cursor);
        let end = if cursor < verb_start { cursor } else { verb_end };
        return Completion { start, end, choices: completer.verbs(&text[start..cursor]).collect() };
    }
    let verb = &text[verb_start..verb_end];
    let start = skip_whitespace(text, verb_end).min(cursor);
    if let Some(from) = expression_start(verb, text, start).filter(|from| *from <= cursor) {
        return completer.complete_path(text, from, cursor);
    }
    // A client command or a disk is a single word after the node; other phrases take the rest of the line.
    let end = if matches!(stored_verb(verb), Some("request" | "plant")) {
        word_end(text, start)
    } else {
        text.trim_end().len()
    };
    let typed = text[start..cursor].split_whitespace().collect::<Vec<_>>().join(" ");
    let ends_with_space = text[start..cursor].ends_with(char::is_whitespace) && !typed.is_empty();
    let typed = if ends_with_space { typed + " " } else { typed };
    Completion { start, end: end.max(cursor), choices: with_prefix(completer.phrases(verb, &typed), &typed) }
}

/// All commands that are possible now. If a free-form name or an expression must follow, only the prefix is
/// listed.
pub fn lines(session: &Session) -> Vec<Suggestion> {
    let completer = Completer { session, facts: session.facts() };
    completer.verbs("").flat_map(|verb| completer.lines_of(verb)).collect()
}

fn with_prefix(choices: impl Iterator<Item = Suggestion>, typed: &str) -> Vec<Suggestion> {
    choices.filter(|choice| choice.text.starts_with(typed)).collect()
}

/// The offset of the first non-whitespace character at or after `from`.
fn skip_whitespace(text: &str, from: usize) -> usize {
    text.len() - text[from..].trim_start().len()
}

/// The last character boundary up to the cursor.
fn boundary(text: &str, cursor: usize) -> usize {
    (0..=cursor.min(text.len())).rev().find(|at| text.is_char_boundary(*at)).unwrap_or(0)
}

fn word_end(text: &str, start: usize) -> usize {
    text[start..].find(char::is_whitespace).map_or(text.len(), |length| start + length)
}

/// The start of the expression in `expect` and `run until` commands.
fn expression_start(verb: &str, text: &str, start: usize) -> Option<usize> {
    match verb {
        "expect" => Some(start),
        "run" => {
            let rest = text[start..].strip_prefix("until")?;
            rest.starts_with(char::is_whitespace).then(|| skip_whitespace(text, text.len() - rest.len()))
        }
        _ => None,
    }
}

/// Suggestions at the cursor in a search query.
pub fn complete_search(session: &Session, text: &str, cursor: usize) -> Completion {
    let completer = Completer { session, facts: session.facts() };
    let cursor = boundary(text, cursor);
    if text.trim().is_empty() {
        let choices =
            completer.questions().into_iter().map(|choice| Suggestion { ready: true, ..choice }).collect();
        return Completion { start: 0, end: text.len(), choices };
    }
    let start = text[..cursor].trim_end_matches(|ch: char| !ch.is_whitespace()).len();
    let bounds_begin = parse::expression_end(text);
    if start < bounds_begin && !text[start..cursor].starts_with('-') {
        return completer.complete_path(&text[..bounds_begin], 0, cursor.min(bounds_begin));
    }
    let end = word_end(text, cursor);
    let before =
        text[..start].split_whitespace().next_back().and_then(|word| word.strip_prefix(parse::DASHES));
    let known = before.and_then(|word| parse::names(completer.facts.profile).find(|name| *name == word));
    let choices = known.map_or_else(|| completer.bounds(), |name| completer.values(name));
    Completion { start, end, choices: with_prefix(choices.into_iter(), &text[start..cursor]) }
}

impl Completer<'_> {
    /// The verbs that can have an effect now, in the order of the help. Each appears under the screen's word, unless
    /// only another of its names begins with the typed text.
    fn verbs(&self, typed: &str) -> impl Iterator<Item = Suggestion> {
        VERBS.into_iter().filter_map(move |verb| {
            let mut names = std::iter::once(shown_verb(verb)).chain(verb_names(verb).iter().copied());
            let name = names.find(|name| name.starts_with(typed))?;
            if !self.can(verb) {
                return None;
            }

            let more = forms_of(verb).all(|form| form.contains(' '));
            Some(Suggestion { more, ..Suggestion::new(name, UiText::plain(format!("line.{verb}"))) })
        })
    }

    /// The commands that begin with a verb: with each phrase, and alone if that is complete or no phrase is
    /// known.
    fn lines_of(&self, verb: Suggestion) -> Vec<Suggestion> {
        let prefixes: &[&str] = if verb.text == "show" { &["", "why ", "why-not "] } else { &[""] };
        let phrases = prefixes.iter().flat_map(|typed| self.phrases(&verb.text, typed));
        let line =
            |phrase: Suggestion| Suggestion { text: format!("{} {}", verb.text, phrase.text), ..phrase };
        let mut lines: Vec<Suggestion> = phrases.map(line).collect();
        if !verb.more || lines.is_empty() {
            lines.insert(0, verb);
        }
        lines
    }

    fn can(&self, verb: &str) -> bool {
        let (history, present) = (self.session.history(), self.session.present());
        match verb {
            "branch" | "expect" | "show" | "help" | "save" => true,
            "reset" => !history.is_empty(),
            "members" | "add" | "promote" | "remove" if self.session.has_members().is_err() => false,
            "members" | "promote" | "remove" if self.facts.newest_leader().is_none() => false,
            "step" | "run" => present.next().is_some(),
            "settle" => present.oldest().is_some(),
            "back" => history.cursor() > 0,
            "forward" => history.has_future(),
            _ => self.phrases(verb, "").next().is_some(),
        }
    }

    /// Complete queries, which can be used without knowing the syntax.
    pub(super) fn questions(&self) -> Vec<Suggestion> {
        let (facts, profile) = (&self.facts, self.facts.profile);
        let ask = |text: &str, about: &'static str| Suggestion::new(text, UiText::plain(about));
        let own = (profile.purpose.queries)(facts).into_iter();
        let mut choices = vec![ask(ANY_VIOLATION, "complete.ask-broken")];
        choices.extend(own.map(|query| Suggestion::new(query.text, query.about)));
        choices.push(ask(parse::DEAD_END, "complete.ask-dead-end"));
        choices.extend(profile.guarantees.iter().map(|guarantee| {
            let about = UiText::plain(format!("guarantee.{}.asked", guarantee.id));
            Suggestion::new(format!("'{}' in violated", guarantee.id), about)
        }));
        choices
    }

    fn bounds(&self) -> Vec<Suggestion> {
        let choice = |name: &str| {
            let about = UiText::plain(format!("complete.bound-{name}"));
            Suggestion::new(format!("{}{name}", parse::DASHES), about).more()
        };
        parse::names(self.facts.profile).map(choice).collect()
    }

    fn values(&self, name: &str) -> Vec<Suggestion> {
        let about = || UiText::plain(format!("complete.bound-{name}"));
        let values: Vec<String> = match name {
            "grain" => parse::GRAINS.map(String::from).into(),
            "ask" => self.facts.nodes.iter().map(|node| node.id.to_string()).collect(),
            "read" => self.facts.profile.reads.iter().copied().map(String::from).collect(),
            name if parse::valid_values(name).contains("any") => {
                ["0", "1", "2", "any"].map(String::from).into()
            }
            _ => ["0", "1", "2"].map(String::from).into(),
        };
        values.into_iter().map(|value| Suggestion::new(value, about())).collect()
    }

    /// Completes the path at the cursor of an expression that begins at byte `from`.
    pub(super) fn complete_path(&self, text: &str, from: usize, cursor: usize) -> Completion {
        let of_path = |ch: char| ch.is_alphanumeric() || "_.|".contains(ch);
        let start = from + text[from..cursor].trim_end_matches(of_path).len();
        let end = text[cursor..].find(|ch| !of_path(ch)).map_or(text.len(), |more| cursor + more);
        let choices =
            if expects_value(&text[from..start]) { self.paths(&text[start..cursor]) } else { Vec::new() };
        Completion { start, end, choices }
    }

    /// A node has many fields, so they are suggested only after its name.
    fn paths(&self, typed: &str) -> Vec<Suggestion> {
        let profile = self.facts.profile;
        let mut choices = Vec::new();
        // Only lessons provide the facts of a twin, and `twin` alone has no value.
        for field in fact_table::cluster(profile).filter(|field| !matches!(field.name, "n1" | "twin")) {
            let about = UiText::plain(format!("fact.cluster.{}", field.name));
            push(&mut choices, self.written(field), about, field);
        }
        let node = |name: &str| name.parse().ok().filter(|node: &NodeId| self.facts.node(*node).is_some());
        for id in self.facts.nodes.iter().map(|node| node.id) {
            choices.push(Suggestion::new(id.to_string(), UiText::plain("fact.cluster.n1")));
        }
        if let Some(id) = typed.split('.').next().and_then(node) {
            for field in fact_table::node(profile) {
                let about = UiText::plain(format!("fact.node.{}", field.name));
                let shown = format!("{id}.{}", fact_table::shown_field(field.name));
                let is_shown = shown.starts_with(typed) || typed.starts_with(&format!("{shown}|"));
                let path = if is_shown { shown } else { format!("{id}.{}", field.name) };
                let parts =
                    if typed.starts_with(&format!("{path}.")) { fact_table::parts(field.name) } else { &[] };
                choices.extend(
                    parts.iter().map(|part| Suggestion::new(format!("{path}.{part}"), about.clone())),
                );
                push(&mut choices, path, about, field);
            }
        }
        choices.retain(|choice| choice.text.starts_with(typed));
        choices
    }

    /// The syntax of a fact. If it takes an argument, an example is filled in.
    fn written(&self, field: FactName) -> String {
        match field.name {
            "availability" => return format!("availability({}, 0.01)", self.facts.nodes.len()),
            "moved" => return String::from("moved(3, 4, 'ring')"),
            _ => {}
        }
        let own = self.facts.profile.facts.iter().find(|fact| fact.name == field);
        own.map_or(field.name, |fact| fact.written).into()
    }
}

/// Adds a path, and its length if it is a list.
fn push(choices: &mut Vec<Suggestion>, path: String, about: UiText, field: FactName) {
    let length = field.kind.starts_with("list").then(|| format!("{path}|length"));
    choices.push(Suggestion::new(path, about));
    choices.extend(length.map(|path| Suggestion::new(path, UiText::plain("complete.length"))));
}

/// Whether a value may follow this part of an expression.
fn expects_value(before: &str) -> bool {
    let tokens = tokens(before);
    // `within` is followed by a limit.
    if tokens.iter().any(|token| token.text == "within") {
        return false;
    }
    tokens.last().is_none_or(|token| BEFORE_A_VALUE.contains(&token.text))
}

old_names!(session::complete);
