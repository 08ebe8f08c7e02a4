//! Rejects a comparison with a string that can never match, which would otherwise be silently false.
//!
//! The type of a fact determines its possible strings, such as guarantees, rules or roles. Client commands
//! can be any string, and so can values whose type is not inferred here.

use super::parser::{Expression, Operation, names};
use super::value::Value;
use crate::expr::fact_table;
use crate::model::{Ballot, Diagnostic, FactName, MAX_NODES, NodeId, Profile};

/// String literals with their byte offsets.
type Literals = Vec<(usize, String)>;
type TypeResult = Result<(), Diagnostic>;

/// Checks all string literals that an expression compares, and collects those compared with free text.
pub(super) fn check(expression: &Expression, profile: &'static Profile, open: &mut Literals) -> TypeResult {
    let parts: &[Expression] = match &expression.operation {
        Operation::Constant(_) => &[],
        Operation::If(parts) => &**parts,
        Operation::Fact { values, .. } => values,
        Operation::Chain(sides, signs) => {
            for (pair, sign) in sides.windows(2).zip(signs) {
                let Some(nesting) = depth(sign) else { continue };
                ValueType::of(&pair[0], profile).check(&pair[1], -nesting, profile, open)?;
                ValueType::of(&pair[1], profile).check(&pair[0], nesting, profile, open)?;
            }
            sides
        }
        Operation::Call(name, values) => {
            if let [list, path, test, other] = &**values
                && *name != "map"
                && let Some(nesting) = test.text().and_then(depth)
            {
                let item = ValueType::of(list, profile).item().path(path.text().unwrap_or_default(), profile);
                item.check(other, -nesting, profile, open)?;
            }
            values
        }
    };
    parts.iter().try_for_each(|part| check(part, profile, open))
}

/// Returns how many list levels deeper the right operand is than the left, or `None` for other operators.
fn depth(sign: &str) -> Option<i32> {
    match sign {
        "==" | "!=" | "eq" | "ne" => Some(0),
        "in" | "not in" => Some(1),
        _ => None,
    }
}

/// The type of a value as [`fact_table`] writes it, and how many lists it is nested in. Empty if unknown.
#[derive(Clone, Copy, Debug, Default)]
struct ValueType {
    kind: &'static str,
    lists: i32,
}

impl ValueType {
    fn new(kind: &'static str) -> ValueType {
        // Removes the arguments of a fact.
        let kind = kind.rsplit_once(") ").map_or(kind, |(_, result)| result);
        let kind = kind.strip_suffix(" or none").unwrap_or(kind);
        kind.strip_prefix("list of ")
            .map_or(ValueType { kind, lists: 0 }, |kind| ValueType { kind, lists: 1 })
    }

    fn of(expression: &Expression, profile: &'static Profile) -> ValueType {
        let (name, values) = match &expression.operation {
            Operation::Fact { name, .. } if name.parse::<NodeId>().is_ok() => {
                return ValueType::new("node facts");
            }
            Operation::Fact { name, .. } => {
                let known = fact_table::cluster(profile).find(|fact| fact.name == *name);
                return known.map_or(ValueType::default(), |fact| ValueType::new(fact.kind));
            }
            Operation::Call(name, values) if !values.is_empty() => (*name, values),
            _ => return ValueType::default(),
        };
        let base = ValueType::of(&values[0], profile);
        match (name, values.get(1).and_then(Expression::text)) {
            (".", Some(name)) => base.field(name, profile),
            ("." | "first" | "last" | "min" | "max", _) => base.item(),
            ("map", Some(path)) => {
                let result = base.item().path(path, profile);
                ValueType { lists: result.lists + 1, ..result }
            }
            ("length" | "int" | "round" | "sum", _) => ValueType::new("number"),
            ("list" | "sort" | "unique" | "reverse", _) => base,
            (name, _) if name.starts_with("select") || name.starts_with("reject") => base,
            _ => ValueType::default(),
        }
    }

    /// The type of a list's items.
    fn item(self) -> ValueType {
        if self.lists > 0 { ValueType { lists: self.lists - 1, ..self } } else { ValueType::default() }
    }

    /// The type of a nested field: `promised.proposer`.
    fn path(self, path: &str, profile: &'static Profile) -> ValueType {
        path.split('.').filter(|name| !name.is_empty()).fold(self, |base, name| base.field(name, profile))
    }

    fn field(self, name: &str, profile: &'static Profile) -> ValueType {
        let fields: Vec<FactName> = match (self.kind, name) {
            _ if self.lists > 0 => Vec::new(),
            ("messages", "kind" | "type") => {
                return ValueType::new(if name == "kind" { "kinds" } else { "types" });
            }
            ("requests", "kind") => return ValueType::new("'read' or 'write'"),
            ("requests", "mode") => return ValueType::new("ways to read"),
            ("messages", _) => fact_table::message(profile).collect(),
            ("node facts", _) => fact_table::node(profile).collect(),
            ("requests" | "ballot", _) => fact_table::PARTS.to_vec(),
            // A type with a colon is a map with arbitrary keys.
            (kind, _) if kind.starts_with('{') && !kind.contains(':') => fact_table::PARTS.to_vec(),
            _ => Vec::new(),
        };

        let stored = fact_table::field_named(name, &names(fields.iter().copied()));
        let field = fields.iter().find(|field| Some(field.name) == stored);
        field.map_or(ValueType::default(), |field| ValueType::new(field.kind))
    }

    /// Checks the string literals in `other`, which are nested in `nesting` list levels of this type.
    fn check(
        self,
        other: &Expression,
        nesting: i32,
        profile: &'static Profile,
        open: &mut Literals,
    ) -> TypeResult {
        match &other.operation {
            Operation::Call("[", items) => {
                items.iter().try_for_each(|item| self.check(item, nesting + 1, profile, open))
            }
            Operation::Constant(Value::Text(text)) if nesting >= 0 => {
                let at = other.at.start + 1;
                let is_open = self.compare(text, nesting, profile).map_err(|error| error.at(at))?;
                open.extend(is_open.then(|| (at, text.to_string())));
                Ok(())
            }
            _ => Ok(()),
        }
    }

    /// Returns whether a value at this depth can be any string. Fails if it can never equal `text`.
    fn compare(self, text: &str, nesting: i32, profile: &'static Profile) -> Result<bool, Diagnostic> {
        if self.lists > nesting {
            return Err(Diagnostic::word("error.text-and-list", text));
        }
        // `'lead' in n1.role` is a substring test.
        let is_part = nesting == self.lists + 1;
        let valid = self.texts(profile);
        let is_present = match self.kind {
            "number" | "numbers" | "milliseconds" | "true or false" => {
                return Err(Diagnostic::word("error.no-text", text));
            }
            _ if valid.is_empty() || nesting > self.lists + 1 => return Ok(true),
            "ballot" | "ballots" => text.parse::<Ballot>().is_ok(),
            _ => valid.iter().any(|word| *word == text || is_part && word.contains(text)),
        };
        if is_present {
            return Ok(false);
        }
        // The list can be long, so the closest match is suggested as well.
        Err(Diagnostic::word("error.never", text).all(&valid).nearest(text, valid))
    }

    /// Returns the possible values or examples of them. Empty if any string is possible.
    fn texts(self, profile: &'static Profile) -> Vec<&'static str> {
        match self.kind {
            "ballot" | "ballots" => vec!["1.n1", "2.n1 …"],
            "node" | "nodes" | "node facts" => NodeId::all(MAX_NODES).map(NodeId::name).collect(),
            "guarantees" => profile.guarantees.iter().map(|guarantee| guarantee.id).collect(),
            "rules" => profile.rules.iter().map(|rule| rule.name).collect(),
            "breakages" => profile.bugs().map(|bug| bug.name).collect(),
            "timers" => profile.timers.iter().map(|timer| timer.name).collect(),
            "kinds" => profile.kinds.iter().map(|kind| kind.line).collect(),
            "types" => profile.kinds.iter().map(|kind| kind.trace).collect(),
            "ways to read" => profile.reads.to_vec(),
            kind => kind.split('\'').skip(1).step_by(2).collect(),
        }
    }
}
