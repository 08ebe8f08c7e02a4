//! A recursive-descent parser for expressions. It checks every name against the facts of a protocol.
//!
//! Each `parse_` method reads one rule of this grammar. Rules further down bind more tightly.
//!
//! ```text
//! expression = chain ("if" chain ("else" expression)?)*
//! chain      = ("not" chain | filtered) (operator chain)*
//! filtered   = signed ("|" filter | "is" "not"? test)*
//! signed     = "-" signed | path
//! path       = primary ("." name | "[" expression "]")*
//! primary    = literal | fact | "(" expression ")" | list | record
//! ```
//!
//! The limit on tokens also bounds the depth of the tree.
//!
//! A *fact* is a named part of the cluster's state, such as `leaders` or `n1`, and a protocol's `Profile` lists its
//! facts. The *twin* is a second run that this one is compared with, as in `twin.leaders`. An error is a `Diagnostic`,
//! which names its message by a catalog key such as `error.bracket`.

use super::lexer::{Token, tokens};
use super::suggestions::{names_of, unknown_field, unknown_name};
use super::syntax::{
    Arithmetic, COMPARISON_LEVEL, Conditional, Expression, Function, Operation, PRECEDENCE, State, Test,
};
use super::value::Value;
use super::{MAX_TOKENS, fact_table};
use crate::model::{Diagnostic, ErrorKind, FactSignature, NodeId, Profile};
use crate::util::text;
use std::collections::BTreeSet;

/// The maximum nesting depth, well within a thread's stack size.
const MAX_DEPTH: usize = 32;
/// The level of [`PRECEDENCE`] that admits all operators.
const LOWEST_LEVEL: usize = 0;

/// The tests that can follow `is`, or be passed to a filter such as `select`.
const TESTS: [&str; 9] = ["none", "defined", "eq", "ne", "lt", "le", "gt", "ge", "in"];
/// The filters that are applied to a value as a whole.
const FILTERS: [&str; 14] = [
    "length", "list", "join", "first", "last", "min", "max", "sum", "sort", "unique", "reverse", "items",
    "int", "round",
];
/// The filters that are applied to each item of a list.
const ITEM_FILTERS: [&str; 5] = ["map", "select", "reject", "selectattr", "rejectattr"];

type Parsed<T = Expression> = Result<T, Diagnostic>;

/// What an expression may speak of.
#[derive(Clone, Copy, PartialEq)]
pub(super) enum Scope {
    State,
    /// Also the [past](super::ExprMemory), with `before` and `ever`.
    Stretch,
}

pub(super) struct Tree {
    pub root: Expression,
    /// The conditions of its `ever`s, inner ones first.
    pub watched: Vec<Expression>,
}

/// Parses an expression, and adds the top-level names of its facts to `fact_names`. The position of an error is a
/// byte offset.
pub fn parse(
    text: &str,
    profile: &'static Profile,
    nodes: u8,
    scope: Scope,
    fact_names: &mut BTreeSet<String>,
) -> Parsed<Tree> {
    let tokens = tokens(text);
    if tokens.len() > MAX_TOKENS {
        return Err(Diagnostic::from_key("error.expression-tokens").with("most", MAX_TOKENS));
    }

    let mut parser =
        Parser { tokens, position: 0, profile, nodes, scope, depth: 0, fact_names, watched: Vec::new() };
    let root = parser.parse_expression()?;
    if !parser.is_at_end() {
        return Err(parser.unexpected_token());
    }
    Ok(Tree { root, watched: parser.watched })
}

struct Parser<'t> {
    tokens: Vec<Token<'t>>,
    /// The index of the next token.
    position: usize,
    profile: &'static Profile,
    /// The size of the cluster.
    nodes: u8,
    /// How many expressions enclose the current position.
    depth: usize,
    /// The top-level names of the facts that have been read so far.
    fact_names: &'t mut BTreeSet<String>,
    scope: Scope,
    watched: Vec<Expression>,
}

impl<'t> Parser<'t> {
    fn parse_expression(&mut self) -> Parsed {
        let start = self.position;
        self.depth += 1;
        if self.depth > MAX_DEPTH {
            return Err(Diagnostic::from_key("error.expression-deep").with("most", MAX_DEPTH));
        }

        let mut expression = self.parse_chain(LOWEST_LEVEL)?;
        while self.accept("if") {
            let condition = self.parse_chain(LOWEST_LEVEL)?;
            let if_false = if self.accept("else") { self.parse_expression()? } else { Expression::omitted() };
            let conditional = Conditional { if_true: expression, condition, if_false };
            expression = self.spanned(start, Operation::If(Box::new(conditional)));
        }

        self.depth -= 1;
        Ok(expression)
    }

    /// Parses operands that are joined by operators of this level of [`PRECEDENCE`] or a higher one.
    fn parse_chain(&mut self, min_level: usize) -> Parsed {
        let start = self.position;
        let mut expression = if min_level <= COMPARISON_LEVEL && self.accept("not") {
            let operand = self.parse_chain(COMPARISON_LEVEL)?;
            self.negate(start, operand)
        } else {
            self.parse_filtered()?
        };

        // In `a * b + c == d`, the product becomes the first operand of the sum, and the sum that of the comparison.
        for level in (min_level..PRECEDENCE.len()).rev() {
            expression = self.continue_chain(start, expression, level)?;
        }
        Ok(expression)
    }

    /// Parses the operators of exactly this level that follow the `first` operand, which began at the token `start`.
    /// Returns that operand if there are none.
    fn continue_chain(&mut self, start: usize, first: Expression, level: usize) -> Parsed {
        let Some(first_operator) = self.accept_operator(level) else { return Ok(first) };
        let mut operators = vec![first_operator];
        let mut operands = vec![first, self.parse_chain(level + 1)?];
        while let Some(operator) = self.accept_operator(level) {
            operators.push(operator);
            operands.push(self.parse_chain(level + 1)?);
        }

        // A comparison with `none` is always false, so the user must have meant `is none`.
        let is_comparison = level == COMPARISON_LEVEL && !matches!(first_operator, "in" | "not in");
        if is_comparison && let Some(none) = operands.iter().find(|operand| operand.is_none_literal()) {
            return Err(Diagnostic::from_key("error.compare-none").at_column(none.span.start));
        }
        Ok(self.spanned(start, Operation::chain(level, operands, operators)))
    }

    /// Parses a value with its filters and `is` tests.
    fn parse_filtered(&mut self) -> Parsed {
        let start = self.position;
        let mut expression = self.parse_signed()?;
        loop {
            if self.accept("|") {
                expression = self.parse_filter(start, expression)?;
            } else if self.accept("is") {
                expression = self.parse_test(start, expression)?;
            } else {
                return Ok(expression);
            }
        }
    }

    /// Parses what follows an `is`. The `subject` of the test began at the token `start`.
    fn parse_test(&mut self, start: usize, subject: Expression) -> Parsed {
        let is_negated = self.accept("not");
        let test = lookup_test(self.next_token()?)?;
        let operand = if test.has_operand() { self.parse_path()? } else { Expression::omitted() };

        let comparison = Operation::Comparison { operands: vec![subject, operand], tests: vec![test] };
        let expression = self.spanned(start, comparison);
        Ok(if is_negated { self.negate(start, expression) } else { expression })
    }

    /// Parses what follows a `|`. The `input` of the filter began at the token `start`.
    fn parse_filter(&mut self, start: usize, input: Expression) -> Parsed {
        let token = self.next_token()?;
        // The second bar of `||` stands where the name of a filter should be.
        if token.text == "|" {
            return Err(Diagnostic { suggestion: Some("or".into()), ..error_at(token, "error.filter") });
        }
        let name = lookup_name(&[&FILTERS[..], &ITEM_FILTERS].concat(), token, "error.filter")?;

        // The first argument is a field in `selectattr('up')`, `rejectattr('up')` and `map(attribute='id')`.
        let mut takes_field = matches!(name, "selectattr" | "rejectattr");
        let mut arguments = Vec::new();
        if self.accept("(") {
            if name == "map" && self.accept("attribute =") {
                takes_field = true;
            }
            arguments = self.parse_list(")", Parser::parse_expression)?;
        }

        if takes_field {
            self.check_field_path(string_argument(token, arguments.first())?)?;
            check_arguments_after_field(token, &arguments[1..])?;
        } else {
            check_arguments(token, &arguments)?;
            // An omitted field takes the first place, so that all filters on items have the same layout of arguments.
            if ITEM_FILTERS.contains(&name) {
                arguments.insert(0, Expression::omitted());
            }
        }

        arguments.insert(0, input);
        Ok(self.spanned(start, Operation::Call { function: Function::Filter(name), arguments }))
    }

    /// Checks each field in the argument of a filter, such as `promised.round`.
    fn check_field_path(&self, path: Token<'_>) -> Parsed<()> {
        let known = self.all_fields();
        for field in path.text.split('.') {
            resolve_field(Token { text: field, at: path.at }, &known)?;
        }
        Ok(())
    }

    /// Parses `-a` as `0 - a`.
    fn parse_signed(&mut self) -> Parsed {
        let start = self.position;
        if !self.accept("-") {
            return self.parse_path();
        }

        let zero = Expression { operation: Operation::Constant(Value::Integer(0)), ..Expression::omitted() };
        let operands = vec![zero, self.parse_signed()?];
        Ok(self.spanned(start, Operation::Arithmetic { operands, operators: vec![Arithmetic::Subtract] }))
    }

    /// Parses a value and its fields or items, such as `n1.promised.round` or `n1.log[0].term`.
    fn parse_path(&mut self) -> Parsed {
        let start = self.position;
        let mut expression = self.parse_primary()?;

        // The fields that may come next. While the list is empty, any name is accepted.
        let mut known_fields = match expression.operation {
            Operation::Fact { name, .. } => self.fields_of(name),
            _ => Vec::new(),
        };

        loop {
            // The type of a value that ends with a bracket is not known here.
            if matches!(self.previous_token().text, "]" | ")") {
                known_fields = self.all_fields();
            }

            let key = if self.accept(".") {
                let field = resolve_field(self.next_token()?, &known_fields)?;
                known_fields = self.fields_of(field);
                let field_token = self.position - 1;
                self.spanned(field_token, Operation::Constant(field.into()))
            } else if self.peek() == "[" {
                let opening = self.next_token()?;
                let index = self.parse_expression()?;
                self.close_bracket(opening, "]")?;
                index
            } else {
                return Ok(expression);
            };
            let arguments = vec![expression, key];
            expression = self.spanned(start, Operation::Call { function: Function::Access, arguments });
        }
    }

    /// Parses a literal, a fact, or anything in brackets.
    fn parse_primary(&mut self) -> Parsed {
        let start = self.position;
        let token = self.next_token()?;

        let operation = match token.text {
            "true" | "True" => Operation::Constant(Value::Flag(true)),
            "false" | "False" => Operation::Constant(Value::Flag(false)),
            "none" | "None" => Operation::Constant(Value::Nothing),
            "(" => {
                let inner = self.parse_expression()?;
                self.close_bracket(token, ")")?;
                inner.operation
            }
            "[" => {
                let items = self.parse_list("]", Parser::parse_expression)?;
                Operation::Call { function: Function::List, arguments: items }
            }
            "{" => {
                let fields = self.parse_list("}", Parser::parse_record_field)?;
                let names_and_values = fields.into_iter().flatten().collect();
                Operation::Call { function: Function::Record, arguments: names_and_values }
            }
            "ever" if self.scope == Scope::Stretch => {
                self.require("(")?;
                let opening = self.previous_token();
                let condition = self.parse_expression()?;
                self.close_bracket(opening, ")")?;
                self.watched.push(condition);
                Operation::Ever { index: self.watched.len() - 1 }
            }
            ")" | "]" | "}" | "or" | "and" | "not" | "in" | "is" | "if" | "else" => {
                return Err(Diagnostic::from_key("error.value").at_column(token.at));
            }
            text => match text.chars().next().unwrap_or_default() {
                quote @ ('\'' | '"') => Operation::Constant(string_literal(token, quote)?),
                '0'..='9' => Operation::Constant(number_literal(token)?),
                first if first.is_alphabetic() || first == '_' => self.parse_fact(token)?,
                _ => return Err(error_at(token, "error.expression")),
            },
        };
        Ok(self.spanned(start, operation))
    }

    /// Parses `name: value`.
    fn parse_record_field(&mut self) -> Parsed<[Expression; 2]> {
        let name = self.parse_expression()?;
        self.require(":")?;
        let value = self.parse_expression()?;
        Ok([name, value])
    }

    /// Parses a fact of the cluster, its twin or its past. The `token` has already been consumed.
    fn parse_fact(&mut self, mut token: Token<'t>) -> Parsed<Operation> {
        self.fact_names.insert(token.text.into());
        let state = match token.text {
            "twin" => State::Twin,
            "before" if self.scope == Scope::Stretch => State::Before,
            _ => State::Present,
        };
        if state != State::Present {
            self.require(".")?;
            token = self.next_token()?;
        }

        if let Some(fact) = cluster_facts(self.profile).find(|fact| fact.name == token.text) {
            let arguments = if is_function(&fact) { self.parse_arguments(token)? } else { Vec::new() };
            return Ok(Operation::Fact { state, name: fact.name, arguments });
        }

        let name = NodeId::from_exam_name(token.text).map_or(token.text, |node| node.name());
        if let Some(node) = NodeId::all(self.nodes).find(|node| node.name() == name) {
            return Ok(Operation::Fact { state, name: node.name(), arguments: Vec::new() });
        }

        let looks_like_node = token.text.strip_prefix('n').and_then(text::parse_number).is_some();
        if looks_like_node {
            Err(error_at(token, "error.node")
                .of_kind(ErrorKind::UnknownNode)
                .with("last", NodeId::all(self.nodes).next_back()))
        } else {
            Err(self.unknown_fact(token.text).at_column(token.at))
        }
    }

    /// Parses the arguments of a fact that is a function, with their parentheses.
    fn parse_arguments(&mut self, function: Token<'_>) -> Parsed<Vec<Expression>> {
        if !self.accept("(") {
            return Err(error_at(function, "error.call"));
        }
        self.parse_list(")", Parser::parse_expression)
    }

    /// The error for the name that was just consumed, which is not a fact of the cluster.
    fn unknown_fact(&self, name: &str) -> Diagnostic {
        // It may be a string without its quotes, as in `n1.role == leader`.
        let token_before = self.position.checked_sub(2).map_or("", |index| self.tokens[index].text);
        let is_compared = matches!(token_before, "==" | "!=");
        let quoted = format!("'{name}'");
        let is_field_value = fact_table::node(self.profile).any(|field| field.fact_type.contains(&quoted));
        let is_guarantee = self.profile.guarantees.iter().any(|guarantee| guarantee.id == name);
        if is_guarantee || (is_field_value && is_compared) {
            return Diagnostic::about_word("error.fact-or-text", name);
        }

        // It may be a function of another language, as in `len(leaders)`.
        let functions = fact_table::cluster(self.profile).filter(is_function);
        if self.peek() == "(" && text::nearest(name, names_of(functions)).is_none() {
            return Diagnostic::about_word("error.function", name);
        }

        // It may be a field without its node.
        let error = unknown_name(name, names_of(cluster_facts(self.profile)));
        let node_fields = names_of(fact_table::node(self.profile));
        if error.suggestion.is_none() && fact_table::field_named(name, &node_fields).is_some() {
            return Diagnostic {
                suggestion: Some(format!("n1.{name}").into()),
                ..Diagnostic::about_word("error.fact", name)
            };
        }
        error
    }

    /// Parses a comma-separated list and its `closing` bracket. The opening bracket has just been consumed.
    fn parse_list<T>(
        &mut self,
        closing: &str,
        parse_item: impl Fn(&mut Self) -> Parsed<T>,
    ) -> Parsed<Vec<T>> {
        let opening = self.previous_token();
        let mut items = Vec::new();
        while self.peek() != closing {
            items.push(parse_item(self)?);
            if !self.accept(",") {
                break;
            }
        }

        self.close_bracket(opening, closing)?;
        Ok(items)
    }

    /// The fields that may follow this name. The list is empty if they are not known.
    fn fields_of(&self, name: &str) -> Vec<&'static str> {
        let is_node = name.parse::<NodeId>().is_ok() || NodeId::from_exam_name(name).is_some();
        if is_node { names_of(fact_table::node(self.profile)) } else { fact_table::parts(name).to_vec() }
    }

    /// The fields that may follow a value of unknown type.
    fn all_fields(&self) -> Vec<&'static str> {
        let node_fields = fact_table::node(self.profile);
        let message_fields = fact_table::message(self.profile);
        names_of(node_fields.chain(message_fields).chain(fact_table::PARTS.iter().copied()))
    }

    /// Creates the expression that spans all tokens consumed since `start`.
    fn spanned(&self, start: usize, operation: Operation) -> Expression {
        Expression { span: self.tokens[start].at..self.previous_token().end(), operation }
    }

    fn negate(&self, start: usize, operand: Expression) -> Expression {
        self.spanned(start, Operation::Call { function: Function::Not, arguments: vec![operand] })
    }

    fn is_at_end(&self) -> bool {
        self.position == self.tokens.len()
    }

    /// The text of the next token, or an empty string at the end.
    fn peek(&self) -> &'t str {
        self.tokens.get(self.position).map_or("", |token| token.text)
    }

    fn previous_token(&self) -> Token<'t> {
        self.tokens[self.position - 1]
    }

    /// Consumes the next token. Fails at the end.
    fn next_token(&mut self) -> Parsed<Token<'t>> {
        let token = self.tokens.get(self.position).copied().ok_or_else(|| self.unexpected_token())?;
        self.position += 1;
        Ok(token)
    }

    /// Consumes the next tokens if they are the `expected` ones, which are separated by spaces.
    fn accept(&mut self, expected: &str) -> bool {
        let mut position = self.position;
        for text in expected.split(' ') {
            if self.tokens.get(position).is_none_or(|token| token.text != text) {
                return false;
            }
            position += 1;
        }

        self.position = position;
        true
    }

    /// Consumes an operator of this level of [`PRECEDENCE`], if one is next.
    fn accept_operator(&mut self, level: usize) -> Option<&'static str> {
        PRECEDENCE[level].iter().copied().find(|operator| self.accept(operator))
    }

    /// Like [`Parser::accept`], but fails if something else is next.
    fn require(&mut self, expected: &str) -> Parsed<()> {
        if self.accept(expected) { Ok(()) } else { Err(self.unexpected_token()) }
    }

    /// Consumes a closing bracket. If the expression ends first, the error points to the opening one.
    fn close_bracket(&mut self, opening: Token<'_>, closing: &str) -> Parsed<()> {
        if self.is_at_end() {
            return Err(error_at(opening, "error.bracket"));
        }
        self.require(closing)
    }

    /// The error for the next token, or for the end of the expression.
    fn unexpected_token(&self) -> Diagnostic {
        let Some(token) = self.tokens.get(self.position) else {
            let end = self.tokens.last().map_or(0, Token::end);
            return Diagnostic::from_key("error.value").at_column(end);
        };

        let key = match token.text {
            "=" => "error.equals",
            ")" | "]" | "}" => "error.bracket",
            _ => "error.expression",
        };
        error_at(*token, key)
    }
}

/// The facts of the cluster, except for the nodes and the twin, which have their own syntax.
fn cluster_facts(profile: &'static Profile) -> impl Iterator<Item = FactSignature> {
    fact_table::cluster(profile).filter(|fact| !matches!(fact.name, "n1" | "twin"))
}

/// Whether a fact takes arguments. Its type then begins with their list.
fn is_function(fact: &FactSignature) -> bool {
    fact.fact_type.starts_with('(')
}

/// The test that a token names, or an error that suggests one of the [`TESTS`].
fn lookup_test(token: Token<'_>) -> Parsed<Test> {
    let name = lookup_name(&TESTS, token, "error.test")?;
    Ok(Test::named(name).expect("each name in the list stands for a test"))
}

fn string_literal(token: Token<'_>, quote: char) -> Parsed<Value<'static>> {
    let (opening_quote, rest) = token.text.split_at(1);
    match rest.strip_suffix(quote) {
        Some(content) => Ok(content.into()),
        None => Err(error_at(Token { text: opening_quote, at: token.at }, "error.bracket")),
    }
}

fn number_literal(token: Token<'_>) -> Parsed<Value<'static>> {
    if let Ok(integer) = token.text.parse() {
        return Ok(Value::Integer(integer));
    }
    token.text.parse().map(Value::Float).map_err(|_| error_at(token, "error.expression"))
}

/// Checks the arguments of a filter that is not given a field.
fn check_arguments(filter: Token<'_>, arguments: &[Expression]) -> Parsed<()> {
    let max_arguments = match filter.text {
        "select" | "reject" => return check_test_arguments(filter, arguments),
        // The name of another filter, and at most one argument for it.
        "map" => {
            lookup_name(&FILTERS, string_argument(filter, arguments.first())?, "error.filter")?;
            2
        }
        "join" | "round" => 1,
        _ => 0,
    };
    if arguments.len() <= max_arguments { Ok(()) } else { Err(wrong_arguments(filter)) }
}

/// Checks the arguments that follow the field of `map`, `selectattr` or `rejectattr`.
fn check_arguments_after_field(filter: Token<'_>, arguments: &[Expression]) -> Parsed<()> {
    if filter.text == "map" && !arguments.is_empty() {
        return Err(wrong_arguments(filter));
    }
    check_test_arguments(filter, arguments)
}

/// Checks that the arguments are either empty, or the name of a test with the operand that it needs.
fn check_test_arguments(filter: Token<'_>, arguments: &[Expression]) -> Parsed<()> {
    let Some((name, operands)) = arguments.split_first() else { return Ok(()) };
    let test = lookup_test(string_argument(filter, Some(name))?)?;

    let expected_operands = usize::from(test.has_operand());
    if operands.len() == expected_operands { Ok(()) } else { Err(wrong_arguments(filter)) }
}

/// The content of an argument that must be a string literal, as a token without the quotes.
fn string_argument<'a>(filter: Token<'_>, argument: Option<&'a Expression>) -> Parsed<Token<'a>> {
    if let Some(argument) = argument
        && let Some(text) = argument.as_string()
    {
        return Ok(Token { text, at: argument.span.start + 1 });
    }
    Err(wrong_arguments(filter))
}

fn wrong_arguments(filter: Token<'_>) -> Diagnostic {
    error_at(filter, "error.filter-values")
}

/// Returns the name under which a field is stored. If no fields are `known`, any name is accepted.
fn resolve_field<'t>(name: Token<'t>, known: &[&'static str]) -> Parsed<&'t str> {
    if !name.text.starts_with(char::is_alphabetic) {
        return Err(error_at(name, "error.expression"));
    }
    if known.is_empty() {
        return Ok(name.text);
    }
    fact_table::field_named(name.text, known)
        .ok_or_else(|| unknown_field(name.text, known).at_column(name.at))
}

/// Looks a token up among the `known` names. Otherwise returns the error with this catalog key.
fn lookup_name(known: &[&'static str], token: Token<'_>, key: &'static str) -> Parsed<&'static str> {
    if let Some(name) = known.iter().find(|name| **name == token.text) {
        return Ok(name);
    }

    let error = error_at(token, key);
    if error.suggestion.is_some() { Err(error) } else { Err(error.suggest_or_list(token.text, known)) }
}

/// An error about a token. For `&&` and `!` from other languages, it suggests `and` and `not`.
fn error_at(token: Token<'_>, key: &'static str) -> Diagnostic {
    let keyword = match token.text {
        "&" => Some("and"),
        "!" => Some("not"),
        _ => None,
    };
    Diagnostic {
        suggestion: keyword.map(Box::from),
        ..Diagnostic::about_word(key, token.text).at_column(token.at)
    }
}
