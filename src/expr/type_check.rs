//! Rejects a comparison with a string that can never match, which would otherwise be silently false.
//!
//! The type of a fact determines its possible strings, such as guarantees, rules or roles. So the checker infers the
//! type of one side of a comparison, and looks up the string literals on the other side. Client commands can be any
//! string, and so can values whose type is not inferred here.
//!
//! Either side may be a list, so the checker tracks a *depth*: how many lists of the typed side must be opened to get to
//! the values that a literal is compared with.
//!
//! | Expression | Depth of the literal |
//! |---|---|
//! | `n1.role == 'leader'` | 0 |
//! | `'agreement' in violated` | 1, because it is compared with the items of `violated` |
//! | `n1.role in ['leader']` | -1 for the list, and so 0 for the string in it |
//!
//! The types are the English descriptions that `synod facts` prints, such as `list of nodes` or `'read' or 'write'`.
//! They come from the tables in `fact_table`, and this file matches on their text.

use super::fact_table;
use super::suggestions::names_of;
use super::syntax::{Expression, Function, Operation, Test};
use super::value::Value;
use crate::model::{Ballot, Diagnostic, FactSignature, MAX_NODES, NodeId, Profile};

/// A string literal that cannot be checked, because it is compared with free text.
pub(super) struct UncheckedLiteral {
    /// The byte offset of its content in the expression.
    pub offset: usize,
    pub text: String,
}

/// Checks all string literals that an expression compares. Returns those that cannot be checked.
pub(super) fn check(
    expression: &Expression,
    profile: &'static Profile,
) -> Result<Vec<UncheckedLiteral>, Diagnostic> {
    let mut checker = Checker { profile, unchecked: Vec::new() };
    checker.visit(expression)?;
    Ok(checker.unchecked)
}

struct Checker {
    profile: &'static Profile,
    unchecked: Vec<UncheckedLiteral>,
}

impl Checker {
    /// Checks an expression and all its subexpressions.
    fn visit(&mut self, expression: &Expression) -> Result<(), Diagnostic> {
        match &expression.operation {
            Operation::Constant(_) | Operation::Ever { .. } => Ok(()),
            Operation::If(conditional) => {
                self.visit(&conditional.if_true)?;
                self.visit(&conditional.condition)?;
                self.visit(&conditional.if_false)
            }
            Operation::Fact { arguments, .. } => self.visit_all(arguments),
            Operation::Or(operands) | Operation::And(operands) | Operation::Arithmetic { operands, .. } => {
                self.visit_all(operands)
            }
            Operation::Comparison { operands, tests } => {
                for (index, test) in tests.iter().enumerate() {
                    self.check_comparison(&operands[index], *test, &operands[index + 1])?;
                }
                self.visit_all(operands)
            }
            Operation::Call { function, arguments } => {
                // The arguments of `map` look like those of a selection, but name a filter and not a test.
                if matches!(function, Function::Filter(name) if *name != "map") {
                    self.check_selection(arguments)?;
                }
                self.visit_all(arguments)
            }
        }
    }

    fn visit_all(&mut self, expressions: &[Expression]) -> Result<(), Diagnostic> {
        expressions.iter().try_for_each(|expression| self.visit(expression))
    }

    /// Checks the literals on each side of a test against the type of the other side.
    fn check_comparison(
        &mut self,
        left: &Expression,
        test: Test,
        right: &Expression,
    ) -> Result<(), Diagnostic> {
        let Some(extra_depth) = extra_list_depth(test) else { return Ok(()) };
        self.check_literals(ValueType::of(left, self.profile), right, -extra_depth)?;
        self.check_literals(ValueType::of(right, self.profile), left, extra_depth)
    }

    /// Checks the comparison in a filter such as `nodes|selectattr('role', 'eq', 'leader')`.
    fn check_selection(&mut self, arguments: &[Expression]) -> Result<(), Diagnostic> {
        let [list, path, test, operand] = arguments else { return Ok(()) };
        let Some(test) = test.as_string().and_then(Test::named) else { return Ok(()) };
        let Some(extra_depth) = extra_list_depth(test) else { return Ok(()) };

        let item_type = ValueType::of(list, self.profile).item();
        let field_type = item_type.nested_field(path.as_string().unwrap_or_default(), self.profile);
        self.check_literals(field_type, operand, -extra_depth)
    }

    /// Checks the string literals in an expression that is compared, at this depth, with a value of the `expected` type.
    fn check_literals(
        &mut self,
        expected: ValueType,
        expression: &Expression,
        depth: i32,
    ) -> Result<(), Diagnostic> {
        match &expression.operation {
            Operation::Call { function: Function::List, arguments: items } => {
                for item in items {
                    self.check_literals(expected, item, depth + 1)?;
                }
            }
            Operation::Constant(Value::Text(text)) if depth >= 0 => {
                // The content begins after the opening quote.
                let offset = expression.span.start + 1;
                let outcome = expected
                    .check_string(text, depth, self.profile)
                    .map_err(|error| error.at_column(offset))?;
                if outcome == Admitted::AsFreeText {
                    self.unchecked.push(UncheckedLiteral { offset, text: text.to_string() });
                }
            }
            _ => {}
        }
        Ok(())
    }
}

/// How many lists deeper the right operand is nested than the left. `None` if the test is not about equality.
fn extra_list_depth(test: Test) -> Option<i32> {
    match test {
        Test::Equal | Test::NotEqual => Some(0),
        Test::In | Test::NotIn => Some(1),
        Test::IsNone | Test::IsDefined => None,
        Test::Less | Test::LessOrEqual | Test::Greater | Test::GreaterOrEqual => None,
    }
}

/// Why a string may be compared with a value.
#[derive(PartialEq)]
enum Admitted {
    AsKnownValue,
    AsFreeText,
}

/// The inferred type of a value.
#[derive(Clone, Copy, Debug)]
struct ValueType {
    /// The type of the innermost values, as [`fact_table`] writes it.
    kind: &'static str,
    /// How many lists those values are nested in.
    list_depth: i32,
}

impl ValueType {
    const UNKNOWN: ValueType = ValueType { kind: "", list_depth: 0 };

    /// Parses a type from [`fact_table`], such as `list of nodes` or `(nodes, probability) probability`.
    fn parse(written: &'static str) -> ValueType {
        let result = written.rsplit_once(") ").map_or(written, |(_arguments, result)| result);
        let kind = result.trim_suffix(" or none");
        match kind.strip_prefix("list of ") {
            Some(item_kind) => ValueType { kind: item_kind, list_depth: 1 },
            None => ValueType { kind, list_depth: 0 },
        }
    }

    /// Infers the type of an expression.
    fn of(expression: &Expression, profile: &'static Profile) -> ValueType {
        match &expression.operation {
            Operation::Fact { name, .. } => ValueType::of_fact(name, profile),
            Operation::Call { function, arguments } => ValueType::of_call(*function, arguments, profile),
            _ => ValueType::UNKNOWN,
        }
    }

    fn of_fact(name: &str, profile: &'static Profile) -> ValueType {
        if name.parse::<NodeId>().is_ok() {
            return ValueType::parse("node facts");
        }
        let fact = fact_table::cluster(profile).find(|fact| fact.name == name);
        fact.map_or(ValueType::UNKNOWN, |fact| ValueType::parse(fact.fact_type))
    }

    fn of_call(function: Function, arguments: &[Expression], profile: &'static Profile) -> ValueType {
        let Some(input) = arguments.first() else { return ValueType::UNKNOWN };
        let input_type = ValueType::of(input, profile);
        let field = arguments.get(1).and_then(Expression::as_string);

        match (function, field) {
            (Function::Access, Some(field)) => input_type.field(field, profile),
            (Function::Access, None) => input_type.item(),
            (Function::Filter("map"), Some(path)) => input_type.item().nested_field(path, profile).in_list(),
            (Function::Filter(name), _) => input_type.after_filter(name),
            (Function::Not | Function::List | Function::Record, _) => ValueType::UNKNOWN,
        }
    }

    /// The type that a filter makes of this one.
    fn after_filter(self, name: &str) -> ValueType {
        match name {
            "first" | "last" | "min" | "max" => self.item(),
            "length" | "int" | "round" | "sum" => ValueType::parse("number"),
            "list" | "sort" | "unique" | "reverse" => self,
            "select" | "selectattr" | "reject" | "rejectattr" => self,
            _ => ValueType::UNKNOWN,
        }
    }

    /// The type of a list's items.
    fn item(self) -> ValueType {
        if self.list_depth == 0 {
            return ValueType::UNKNOWN;
        }
        ValueType { list_depth: self.list_depth - 1, ..self }
    }

    /// The type of a list of such values.
    fn in_list(self) -> ValueType {
        ValueType { list_depth: self.list_depth + 1, ..self }
    }

    /// The type at the end of a path of fields, such as `promised.proposer`.
    fn nested_field(self, path: &str, profile: &'static Profile) -> ValueType {
        let names = path.split('.').filter(|name| !name.is_empty());
        names.fold(self, |parent, name| parent.field(name, profile))
    }

    fn field(self, name: &str, profile: &'static Profile) -> ValueType {
        if self.list_depth > 0 {
            return ValueType::UNKNOWN;
        }

        // The tables say only that these fields are text, but their values are known.
        match (self.kind, name) {
            ("messages", "kind") => return ValueType::parse("kinds"),
            ("messages", "type") => return ValueType::parse("types"),
            ("requests", "kind") => return ValueType::parse("'read' or 'write'"),
            ("requests", "mode") => return ValueType::parse("ways to read"),
            _ => {}
        }

        let fields = self.fields(profile);
        let stored_name = fact_table::field_named(name, &names_of(fields.iter().copied()));
        let field = fields.iter().find(|field| Some(field.name) == stored_name);
        field.map_or(ValueType::UNKNOWN, |field| ValueType::parse(field.fact_type))
    }

    /// The fields that a value of this type can have.
    fn fields(self, profile: &'static Profile) -> Vec<FactSignature> {
        match self.kind {
            "messages" => fact_table::message(profile).collect(),
            "node facts" => fact_table::node(profile).collect(),
            "requests" | "ballot" => fact_table::PARTS.to_vec(),
            // A type in braces is a record, unless it has a colon. Then it is a map with arbitrary keys.
            kind if kind.starts_with('{') && !kind.contains(':') => fact_table::PARTS.to_vec(),
            _ => Vec::new(),
        }
    }

    /// Checks a string that is compared with the values `depth` lists deep in this type. Fails if it never matches.
    fn check_string(self, text: &str, depth: i32, profile: &'static Profile) -> Result<Admitted, Diagnostic> {
        if self.list_depth > depth {
            return Err(Diagnostic::about_word("error.text-and-list", text));
        }
        if matches!(self.kind, "number" | "numbers" | "milliseconds" | "true or false") {
            return Err(Diagnostic::about_word("error.no-text", text));
        }

        // One level below the strings are their substrings, as in `'lead' in n1.role`.
        let substring_depth = self.list_depth + 1;
        let possible = self.possible_strings(profile);
        if possible.is_empty() || depth > substring_depth {
            return Ok(Admitted::AsFreeText);
        }

        let can_match = if matches!(self.kind, "ballot" | "ballots") {
            text.parse::<Ballot>().is_ok()
        } else if depth == substring_depth {
            possible.iter().any(|value| value.contains(text))
        } else {
            possible.contains(&text)
        };
        if !can_match {
            // The list can be long, so the closest match is suggested as well.
            return Err(Diagnostic::about_word("error.never", text)
                .list_valid(&possible)
                .suggest_nearest(text, possible));
        }
        Ok(Admitted::AsKnownValue)
    }

    /// The possible values, or for ballots examples of them. The list is empty if any string is possible.
    fn possible_strings(self, profile: &'static Profile) -> Vec<&'static str> {
        match self.kind {
            "ballot" | "ballots" => vec!["1.n1", "2.n1 …"],
            "node" | "nodes" | "node facts" => NodeId::all(MAX_NODES).map(NodeId::name).collect(),
            "guarantees" => profile.guarantees.iter().map(|guarantee| guarantee.id).collect(),
            "rules" => profile.rules.iter().map(|rule| rule.name).collect(),
            "breakages" => profile.bugs().map(|bug| bug.name).collect(),
            "timers" => profile.timers.iter().map(|timer| timer.name).collect(),
            "kinds" => profile.message_kinds.iter().map(|kind| kind.script_name).collect(),
            "types" => profile.message_kinds.iter().map(|kind| kind.trace_name).collect(),
            "ways to read" => profile.read_mode_names(),
            // Other types list their values in quotes, as in `'read' or 'write'`.
            kind => quoted_parts(kind),
        }
    }
}

/// The parts of a text that are in single quotes. After a split at the quotes, those are every second part.
fn quoted_parts(text: &str) -> Vec<&str> {
    text.split('\'').skip(1).step_by(2).collect()
}
