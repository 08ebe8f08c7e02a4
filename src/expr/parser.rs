//! A recursive-descent parser for expressions. It checks every name against the facts of a protocol.
//!
//! Functions further down parse operators with higher precedence. The token limit bounds the depth of the
//! tree.

use super::{MAX_TOKENS, Token, tokens};
use crate::expr::Value;
use crate::expr::fact_table;
use crate::model::text;
use crate::model::{Diagnostic, FactName, NodeId, Profile};
use std::collections::BTreeSet;
use std::ops::Range;

#[derive(Debug)]
pub(super) struct Expression {
    /// The byte range in the source. Empty for an omitted value.
    pub at: Range<usize>,
    pub operation: Operation,
}

#[derive(Debug)]
pub(super) enum Operation {
    Constant(Value<'static>),
    /// A fact of this run or its twin, which may take arguments.
    Fact {
        of_twin: bool,
        name: &'static str,
        values: Vec<Expression>,
    },
    /// The value if a condition holds, the condition, and the value otherwise.
    If(Box<[Expression; 3]>),
    /// Operands joined by operators or tests of equal precedence: `a and b and c`, `1 < a <= 3`.
    Chain(Vec<Expression>, Vec<&'static str>),
    /// Everything else, by operator or name: `.`, `not`, `length`.
    Call(&'static str, Vec<Expression>),
}

impl Expression {
    /// Its text, if it is a literal.
    pub fn text(&self) -> Option<&str> {
        if let Operation::Constant(value) = &self.operation { value.text() } else { None }
    }

    /// The operands of `or` and `and`, or the sides of a comparison.
    pub fn operands(&self) -> &[Expression] {
        match &self.operation {
            Operation::Chain(parts, operators) if !LEVELS[SUMS..].concat().contains(&operators[0]) => parts,
            Operation::Call("not", inside) => inside[0].operands(),
            _ => &[],
        }
    }

    pub fn conditions(&self) -> &[Expression] {
        match &self.operation {
            Operation::Chain(parts, operators) if operators[0] == "and" => parts,
            _ => std::slice::from_ref(self),
        }
    }
}

/// The maximum nesting depth, well within a thread's stack size.
const MAX_DEPTH: usize = 32;
/// The binary operators, from the lowest precedence to the highest.
const LEVELS: [&[&str]; 5] = [
    &["or"],
    &["and"],
    &["==", "!=", "<", "<=", ">", ">=", "in", "not in"],
    &["+", "-"],
    &["*", "/", "//", "%"],
];
const COMPARISONS: usize = 2;
const SUMS: usize = 3;
/// Tests by name. The first two take no argument.
const TESTS: [&str; 9] = ["none", "defined", "eq", "ne", "lt", "le", "gt", "ge", "in"];
const FILTERS: [&str; 14] = [
    "length", "list", "join", "first", "last", "min", "max", "sum", "sort", "unique", "reverse", "items",
    "int", "round",
];
/// Filters that are applied to each item.
const FOR_EACH: [&str; 5] = ["map", "select", "reject", "selectattr", "rejectattr"];

/// Parses an expression and collects the top-level names of its facts. Error positions are byte offsets, from
/// 0.
pub fn parse(text: &str, profile: &'static Profile, nodes: u8, facts: &mut BTreeSet<String>) -> Parsed {
    let tokens = tokens(text);
    if tokens.len() > MAX_TOKENS {
        return Err(Diagnostic::plain("error.expression-tokens").with("most", MAX_TOKENS));
    }
    let mut parser = Parser { tokens, position: 0, profile, nodes, depth: 0, facts };
    let whole = parser.expression()?;
    if parser.position < parser.tokens.len() { Err(parser.unexpected_token()) } else { Ok(whole) }
}

type Parsed = Result<Expression, Diagnostic>;

struct Parser<'t> {
    tokens: Vec<Token<'t>>,
    position: usize,
    profile: &'static Profile,
    nodes: u8,
    depth: usize,
    facts: &'t mut BTreeSet<String>,
}

impl<'t> Parser<'t> {
    /// The next token; empty at the end.
    fn word(&self) -> &'t str {
        self.tokens.get(self.position).map_or("", |token| token.text)
    }

    /// Consumes the next one or two tokens if they match.
    fn take(&mut self, words: &str) -> bool {
        let mut next = self.tokens[self.position..].iter().map(|token| token.text);
        let is_match = words.split(' ').all(|word| next.next() == Some(word));
        self.position += if is_match { words.split(' ').count() } else { 0 };
        is_match
    }

    /// Takes the next token; an error at the end.
    fn next(&mut self) -> Result<Token<'t>, Diagnostic> {
        let token = self.tokens.get(self.position).copied().ok_or_else(|| self.unexpected_token())?;
        self.position += 1;
        Ok(token)
    }

    fn unexpected_token(&self) -> Diagnostic {
        let end = || self.tokens.last().map_or(0, |last| last.at + last.text.len());
        let Some(token) = self.tokens.get(self.position) else {
            return Diagnostic::plain("error.value").at(end());
        };
        let key = match token.text {
            "=" => "error.equals",
            ")" | "]" | "}" => "error.bracket",
            _ => "error.expression",
        };
        error_at(*token, key)
    }

    /// Creates the expression that spans all tokens consumed since `start`.
    fn spanning(&self, start: usize, operation: Operation) -> Expression {
        let end = self.tokens[self.position - 1];
        Expression { at: self.tokens[start].at..end.at + end.text.len(), operation }
    }

    fn expression(&mut self) -> Parsed {
        let start = self.position;
        self.depth += 1;
        if self.depth > MAX_DEPTH {
            return Err(Diagnostic::plain("error.expression-deep").with("most", MAX_DEPTH));
        }
        let mut value = self.chain(0)?;
        while self.take("if") {
            let condition = self.chain(0)?;
            let other = if self.take("else") { self.expression()? } else { omitted() };
            value = self.spanning(start, Operation::If(Box::new([value, condition, other])));
        }
        self.depth -= 1;
        Ok(value)
    }

    /// Parses operators of this precedence level or higher.
    fn chain(&mut self, level: usize) -> Parsed {
        let start = self.position;
        let mut value = if level <= COMPARISONS && self.take("not") {
            let inside = self.chain(COMPARISONS)?;
            self.spanning(start, Operation::Call("not", vec![inside]))
        } else {
            self.filtered()?
        };
        for (level, known) in LEVELS.iter().enumerate().skip(level).rev() {
            let (mut terms, mut operators) = (Vec::new(), Vec::new());
            while let Some(operator) = known.iter().find(|operator| self.take(operator)) {
                operators.push(*operator);
                terms.push(std::mem::replace(&mut value, self.chain(level + 1)?));
            }
            if operators.is_empty() {
                continue;
            }
            terms.push(value);
            let is_none = |side: &&Expression| matches!(side.operation, Operation::Constant(Value::Nothing));
            let compares = level == COMPARISONS && !operators[0].ends_with("in");
            if let Some(none) = terms.iter().find(is_none).filter(|_| compares) {
                return Err(Diagnostic::plain("error.compare-none").at(none.at.start));
            }
            value = self.spanning(start, Operation::Chain(terms, operators));
        }
        Ok(value)
    }

    /// Parses a value with its filters and `is` tests.
    fn filtered(&mut self) -> Parsed {
        let start = self.position;
        let mut value = self.signed()?;
        loop {
            if self.take("|") {
                let operation = self.filter(value)?;
                value = self.spanning(start, operation);
            } else if self.take("is") {
                let is_not = self.take("not");
                let name = self.next()?;
                let test = one_of(&TESTS, name, "error.test")?;
                let other = if TESTS[..2].contains(&test) { omitted() } else { self.parts()? };
                value = self.spanning(start, Operation::Chain(vec![value, other], vec![test]));
                if is_not {
                    value = self.spanning(start, Operation::Call("not", vec![value]));
                }
            } else {
                return Ok(value);
            }
        }
    }

    /// Parses a filter, and checks string arguments that name fields, tests or other filters.
    fn filter(&mut self, value: Expression) -> Result<Operation, Diagnostic> {
        let token = self.next()?;
        let name = one_of(&[&FILTERS[..], &FOR_EACH].concat(), token, "error.filter")?;
        let mut values = vec![value];
        let mut by_field = name.ends_with("attr");
        if self.take("(") {
            by_field |= name == "map" && self.take("attribute =");
            values.extend(self.list_of(")", Parser::expression)?);
        }
        let wrong = || error_at(token, "error.filter-values");
        let text = |position: usize| {
            let given = values.get(position).and_then(|value| Some((value.text()?, value.at.start + 1)));
            given.map(|(text, at)| Token { text, at }).ok_or_else(wrong)
        };
        if by_field {
            let (field, known) = (text(1)?, self.all_fields());
            field
                .text
                .split('.')
                .try_for_each(|part| check(Token { text: part, ..field }, &known).map(drop))?;
        }
        let position = 1 + usize::from(by_field);
        let expected_count = match name {
            "map" if by_field => position,
            "map" => one_of(&FILTERS, text(1)?, "error.filter").map(|_| values.len().min(3))?,
            _ if FOR_EACH.contains(&name) && values.len() > position => {
                let test = one_of(&TESTS, text(position)?, "error.test")?;
                position + if TESTS[..2].contains(&test) { 1 } else { 2 }
            }
            "join" | "round" => values.len().min(2),
            _ => position,
        };
        if values.len() != expected_count {
            return Err(wrong());
        }
        if FOR_EACH.contains(&name) && !by_field {
            values.insert(1, omitted());
        }
        Ok(Operation::Call(name, values))
    }

    fn signed(&mut self) -> Parsed {
        let start = self.position;
        if !self.take("-") {
            return self.parts();
        }
        let zero = Expression { operation: Operation::Constant(Value::Whole(0)), ..omitted() };
        let terms = vec![zero, self.signed()?];
        Ok(self.spanning(start, Operation::Chain(terms, vec!["-"])))
    }

    /// Parses a value and its fields: `n1.promised.round`, `n1.log[0].term`.
    fn parts(&mut self) -> Parsed {
        let start = self.position;
        let mut value = self.value()?;
        let mut known = if let Operation::Fact { name, .. } = value.operation {
            self.fields_after(name)
        } else {
            Vec::new()
        };
        loop {
            if matches!(self.tokens[self.position - 1].text, "]" | ")") {
                known = self.all_fields();
            }
            let part = if self.take(".") {
                let name = self.next()?;
                let field = check(name, &known)?;
                known = self.fields_after(field);
                self.spanning(self.position - 1, Operation::Constant(field.into()))
            } else if self.word() == "[" {
                let open = self.next()?;
                let position = self.expression()?;
                self.close("]", open)?;
                position
            } else {
                return Ok(value);
            };
            value = self.spanning(start, Operation::Call(".", vec![value, part]));
        }
    }

    fn value(&mut self) -> Parsed {
        let start = self.position;
        let token = self.next()?;
        let first = token.text.chars().next().unwrap_or_default();
        let operation = match token.text {
            "true" | "True" => Operation::Constant(Value::Flag(true)),
            "false" | "False" => Operation::Constant(Value::Flag(false)),
            "none" | "None" => Operation::Constant(Value::Nothing),
            "(" => {
                let inside = self.expression()?;
                self.close(")", token)?;
                inside.operation
            }
            "[" => Operation::Call("[", self.list_of("]", Parser::expression)?),
            "{" => {
                let pair = |parser: &mut Self| {
                    let name = parser.expression()?;
                    if parser.take(":") {
                        Ok([name, parser.expression()?])
                    } else {
                        Err(parser.unexpected_token())
                    }
                };
                Operation::Call("{", self.list_of("}", pair)?.into_iter().flatten().collect())
            }
            text if matches!(first, '\'' | '"') => match text[1..].strip_suffix(first) {
                Some(inside) => Operation::Constant(inside.into()),
                None => return Err(error_at(Token { text: &text[..1], ..token }, "error.bracket")),
            },
            number if first.is_ascii_digit() => {
                let whole = number.parse().map(Value::Whole).ok();
                let number = whole.or_else(|| number.parse().map(Value::Fraction).ok());
                Operation::Constant(number.ok_or_else(|| error_at(token, "error.expression"))?)
            }
            ")" | "]" | "}" | "or" | "and" | "not" | "in" | "is" | "if" | "else" => {
                return Err(Diagnostic::plain("error.value").at(token.at));
            }
            _ if first.is_alphabetic() || first == '_' => self.fact(token)?,
            _ => return Err(error_at(token, "error.expression")),
        };
        Ok(self.spanning(start, operation))
    }

    /// Parses a fact of the cluster or of its twin.
    fn fact(&mut self, mut token: Token<'t>) -> Result<Operation, Diagnostic> {
        self.facts.insert(token.text.into());
        let of_twin = token.text == "twin";
        if of_twin {
            token = if self.take(".") { self.next()? } else { return Err(self.unexpected_token()) };
        }
        let name = token.text;
        let cluster =
            || fact_table::cluster(self.profile).filter(|field| !matches!(field.name, "n1" | "twin"));
        if let Some(field) = cluster().find(|field| field.name == name) {
            let takes_arguments = field.kind.starts_with('(');
            if takes_arguments && !self.take("(") {
                return Err(error_at(token, "error.call"));
            }
            let values = if takes_arguments { self.list_of(")", Parser::expression)? } else { Vec::new() };
            return Ok(Operation::Fact { of_twin, name: field.name, values });
        }
        if let Some(name) = NodeId::all(self.nodes).map(NodeId::name).find(|node| *node == name) {
            return Ok(Operation::Fact { of_twin, name, values: Vec::new() });
        }
        if name.strip_prefix('n').and_then(text::number).is_none() {
            return Err(self.unknown_fact(name, names(cluster())).at(token.at));
        }
        Err(error_at(token, "error.node").with("last", NodeId::all(self.nodes).next_back()))
    }

    /// The error for a name that is no fact of the cluster. It may be a string, a function or a node's field.
    fn unknown_fact(&self, name: &str, facts: Vec<&str>) -> Diagnostic {
        let before = self.position.checked_sub(2).map_or("", |index| self.tokens[index].text);
        let is_role = fact_table::node(self.profile).any(|field| field.kind.contains(&format!("'{name}'")));
        let is_guarantee = self.profile.guarantees.iter().any(|guarantee| guarantee.id == name);
        if is_guarantee || is_role && ["==", "!="].contains(&before) {
            return Diagnostic::word("error.fact-or-text", name);
        }
        let functions = fact_table::cluster(self.profile).filter(|fact| fact.kind.starts_with('('));
        if self.word() == "(" && text::nearest(name, names(functions)).is_none() {
            return Diagnostic::word("error.function", name);
        }

        let error = unknown(name, facts);
        match fact_table::field_named(name, &names(fact_table::node(self.profile))) {
            Some(_) if error.nearest.is_none() => {
                Diagnostic { nearest: Some(format!("n1.{name}")), ..Diagnostic::word("error.fact", name) }
            }
            _ => error,
        }
    }

    /// Parses a comma-separated list up to the closing bracket.
    fn list_of<T>(
        &mut self,
        close: &str,
        each: impl Fn(&mut Self) -> Result<T, Diagnostic>,
    ) -> Result<Vec<T>, Diagnostic> {
        let (open, mut items) = (self.tokens[self.position - 1], Vec::new());
        while self.word() != close {
            items.push(each(self)?);
            if !self.take(",") {
                break;
            }
        }
        self.close(close, open).map(|()| items)
    }

    /// Skips the closing bracket.
    fn close(&mut self, close: &str, open: Token<'_>) -> Result<(), Diagnostic> {
        match self.position == self.tokens.len() {
            true => Err(error_at(open, "error.bracket")),
            false if self.take(close) => Ok(()),
            false => Err(self.unexpected_token()),
        }
    }

    /// The fields that may follow this name; empty if unknown.
    fn fields_after(&self, name: &str) -> Vec<&'static str> {
        let is_node = name.parse::<NodeId>().is_ok();
        if is_node { names(fact_table::node(self.profile)) } else { fact_table::parts(name).to_vec() }
    }

    /// The fields that may follow a value of unknown type.
    fn all_fields(&self) -> Vec<&'static str> {
        names(
            fact_table::node(self.profile)
                .chain(fact_table::message(self.profile))
                .chain(fact_table::PARTS.to_vec()),
        )
    }
}

/// Returns the placeholder for an omitted value.
fn omitted() -> Expression {
    Expression { at: 0..0, operation: Operation::Constant(Value::Missing) }
}

pub(super) fn names(fields: impl Iterator<Item = FactName>) -> Vec<&'static str> {
    fields.map(|field| field.name).collect()
}

/// An error about a token. For a logical operator of other languages, it suggests the word.
fn error_at(token: Token<'_>, key: &'static str) -> Diagnostic {
    let operator = match token.text {
        "&" => Some("and"),
        "|" if key == "error.filter" => Some("or"),
        "!" => Some("not"),
        _ => None,
    };
    Diagnostic { nearest: operator.map(String::from), ..Diagnostic::word(key, token.text).at(token.at) }
}

/// The token, if it is one of the known words.
fn one_of(known: &[&'static str], token: Token<'_>, key: &'static str) -> Result<&'static str, Diagnostic> {
    let found = known.iter().find(|known| **known == token.text).copied();
    found.ok_or_else(|| {
        let error = error_at(token, key);
        if error.nearest.is_some() { error } else { error.nearest_or_all(token.text, known) }
    })
}

/// Checks a field, if the possible ones are known, and returns the name under which it is stored.
fn check<'t>(name: Token<'t>, known: &[&'static str]) -> Result<&'t str, Diagnostic> {
    if !name.text.starts_with(char::is_alphabetic) {
        return Err(error_at(name, "error.expression"));
    }
    if known.is_empty() {
        return Ok(name.text);
    }
    fact_table::field_named(name.text, known).ok_or_else(|| unknown_field(name.text, known).at(name.at))
}

/// The error for an unknown field. It names a node's fields as the screen does.
pub(super) fn unknown_field(name: &str, known: &[&'static str]) -> Diagnostic {
    let is_node = known.contains(&"timers");
    let mut shown = Vec::new();
    for field in known {
        let field = if is_node { fact_table::shown_field(field) } else { field };
        if !shown.contains(&field) {
            shown.push(field);
        }
    }

    // The slip may be in the name that traces use.
    let error = unknown(name, shown);
    let by_stored_name = unknown(name, known.to_vec());
    if error.nearest.is_none() && by_stored_name.nearest.is_some() { by_stored_name } else { error }
}

fn unknown(name: &str, known: Vec<&str>) -> Diagnostic {
    // No fact begins with a capital letter, but many commands do.
    if name.starts_with(|ch: char| ch.is_ascii_uppercase()) {
        return Diagnostic::word("error.fact-or-text", name).nearest(name, known);
    }
    Diagnostic::word("error.fact", name).nearest_or_all(name, &known)
}
