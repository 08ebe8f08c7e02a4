//! Evaluates an expression in a state by walking its syntax tree. Comparisons and filters are in child modules.
//!
//! Every value that is read counts against a budget, including in filters and comparisons, so no expression
//! runs for long.
//!
//! A *fact* is a named part of the cluster's state, such as `leaders` or `n1`. The *twin* is a second run that this one
//! is compared with, as in `twin.leaders`.

use super::suggestions::{names_of, unknown_field};
use super::syntax::{Arithmetic, Expression, Function, Operation, State, Test};
use super::value::Value;
use super::{ExprMemory, fact_table, tokens};
use crate::model::{Diagnostic, Facts};
use crate::util::text::clip;
use std::borrow::Cow;
use std::cell::{Cell, RefCell};
use std::collections::BTreeSet;

mod comparisons;
mod filters;

/// The budget of one evaluation. Reading a value is one unit of work.
const MAX_WORK: usize = 1_000_000;
/// Comparing this many bytes, or moving this many items, is one unit of work.
const BULK_PER_UNIT: usize = 64;
/// The maximum number of characters of a value in an error message.
const MAX_SHOWN: usize = 60;

/// One evaluation of an expression.
pub(super) struct Evaluation<'a> {
    facts: &'a Facts,
    past: Option<&'a ExprMemory>,
    /// The units of work spent so far.
    work: Cell<usize>,
    /// The strings that differed from a number only in their spelling, as `1.10` does from 1.1.
    near_misses: RefCell<BTreeSet<String>>,
    /// Whether anyone would see an error. If not, a field of a node's name is only missing.
    reports_errors: bool,
}

type Evaluated<'a> = Result<Value<'a>, Diagnostic>;

impl<'a> Evaluation<'a> {
    pub fn new(facts: &'a Facts) -> Evaluation<'a> {
        Evaluation {
            facts,
            past: None,
            work: Cell::new(0),
            near_misses: RefCell::default(),
            reports_errors: true,
        }
    }

    pub fn with_past(facts: &'a Facts, past: &'a ExprMemory) -> Evaluation<'a> {
        Evaluation { past: Some(past), ..Evaluation::new(facts) }
    }

    /// The same evaluation for a caller that cannot show an error.
    pub fn unreported(self) -> Evaluation<'a> {
        Evaluation { reports_errors: false, ..self }
    }

    /// Whether a condition holds. False if it cannot be evaluated.
    pub fn holds(self, condition: &Expression) -> bool {
        self.unreported().evaluate(condition).is_ok_and(|value| value.is_true())
    }

    /// Evaluates an expression with this source. Fails if a number has missed a string that looks just like it there.
    pub fn evaluate_as_written(&self, expression: &Expression, source: &str) -> Evaluated<'a> {
        let value = self.evaluate(expression);

        match self.near_misses.take().into_iter().find(|text| has_number(source, text)) {
            Some(text) => Err(Diagnostic::about_word("error.needs-quotes", &text)),
            None => value,
        }
    }

    fn past(&self) -> Result<&'a ExprMemory, Diagnostic> {
        self.past.ok_or_else(|| Diagnostic::from_key("mission.unchained"))
    }

    pub fn evaluate(&self, expression: &Expression) -> Evaluated<'a> {
        self.spend(1)?;

        match &expression.operation {
            Operation::Constant(value) => Ok(value.clone()),
            Operation::Fact { state, name, arguments } => {
                let arguments = self.evaluate_all(arguments)?;
                let facts = match state {
                    State::Present => Some(self.facts),
                    State::Twin => self.facts.twin.as_deref(),
                    State::Before => Some(&*self.past()?.before),
                };
                let Some(facts) = facts else { return Ok(Value::Missing) };

                let value = fact_table::lookup(facts, name, &arguments);
                value.ok_or_else(|| Diagnostic::from_key("error.call").with("word", *name))
            }
            Operation::Ever { index } => Ok(Value::Flag(self.past()?.has_held(*index, self.facts.step))),
            Operation::If(conditional) => {
                if self.evaluate(&conditional.condition)?.is_true() {
                    self.evaluate(&conditional.if_true)
                } else {
                    self.evaluate(&conditional.if_false)
                }
            }
            Operation::Or(operands) => self.evaluate_until(operands, Value::is_true),
            Operation::And(operands) => self.evaluate_until(operands, |value| !value.is_true()),
            Operation::Comparison { operands, tests } => self.evaluate_comparisons(operands, tests),
            Operation::Arithmetic { operands, operators } => self.evaluate_arithmetic(operands, operators),
            Operation::Call { function, arguments } => self.call(*function, self.evaluate_all(arguments)?),
        }
    }

    fn evaluate_all(&self, expressions: &[Expression]) -> Result<Vec<Value<'a>>, Diagnostic> {
        expressions.iter().map(|expression| self.evaluate(expression)).collect()
    }

    /// Returns the first operand that decides the result, or else the last. The operands after it are not evaluated.
    fn evaluate_until(&self, operands: &[Expression], decides: impl Fn(&Value<'a>) -> bool) -> Evaluated<'a> {
        let mut value = self.evaluate(&operands[0])?;
        for operand in &operands[1..] {
            if decides(&value) {
                break;
            }
            value = self.evaluate(operand)?;
        }
        Ok(value)
    }

    /// Evaluates a chain such as `a + b - c` from left to right.
    fn evaluate_arithmetic(&self, operands: &[Expression], operators: &[Arithmetic]) -> Evaluated<'a> {
        let mut result = self.evaluate(&operands[0])?;
        for (operator, operand) in operators.iter().zip(&operands[1..]) {
            let right = self.evaluate(operand)?;
            result = self.calculate(&result, *operator, &right)?;
        }
        Ok(result)
    }

    /// Evaluates `a < b < c` as `a < b and b < c`.
    fn evaluate_comparisons(&self, operands: &[Expression], tests: &[Test]) -> Evaluated<'a> {
        let mut left = self.evaluate(&operands[0])?;
        for (test, operand) in tests.iter().zip(&operands[1..]) {
            let right = self.evaluate(operand)?;
            if !self.passes(&left, *test, &right)? {
                return Ok(Value::Flag(false));
            }
            left = right;
        }
        Ok(Value::Flag(true))
    }

    /// Applies an arithmetic operator. `+` also concatenates lists.
    fn calculate(&self, left: &Value<'a>, operator: Arithmetic, right: &Value<'a>) -> Evaluated<'a> {
        if operator == Arithmetic::Add && left.is_list() && right.is_list() {
            return Ok(Value::List([self.items(left)?, self.items(right)?].concat()));
        }

        arithmetic(left, operator, right).ok_or_else(|| {
            Diagnostic::about_word("error.reckon", operator.symbol())
                .with("one", brief(left))
                .with("other", brief(right))
        })
    }

    /// Applies a function. The parser has given it the right number of arguments.
    fn call(&self, function: Function, mut arguments: Vec<Value<'a>>) -> Evaluated<'a> {
        match function {
            Function::Not => Ok(Value::Flag(!arguments[0].is_true())),
            Function::Access => self.access(&arguments[0], &arguments[1]),
            Function::List => Ok(Value::List(arguments)),
            Function::Record => {
                let (pairs, _) = arguments.as_chunks::<2>();
                let fields = pairs.iter().map(|[name, value]| (name.to_string().into(), value.clone()));
                Ok(Value::Record(fields.collect()))
            }
            Function::Filter(name) => {
                let input = arguments.remove(0);
                self.apply_filter(name, input, &arguments)
            }
        }
    }

    /// Returns the field that a string names, or the item that an integer counts to.
    fn access(&self, container: &Value<'a>, key: &Value<'a>) -> Evaluated<'a> {
        if let Some(name) = key.text() {
            return self.field(container, name);
        }
        Ok(key.as_integer().map_or(Value::Missing, |position| container.item(position)))
    }

    /// Returns a field of a value. For a node or a message, a name that none of them can have is an error, as
    /// is any field of a node's name.
    fn field(&self, value: &Value<'a>, name: &str) -> Evaluated<'a> {
        self.spend(1)?;

        let datum = match value {
            Value::Node(node) => node.field(name),
            Value::Message(message) => message.field(name),
            Value::List(_) | Value::Entries(_) if name == "length" => {
                return Err(Diagnostic::from_key("error.length"));
            }
            Value::Keyword(node) if self.reports_errors && value.node().is_some() => {
                return Err(
                    Diagnostic::about_word("error.field-of-name", name).with("name", String::from(*node))
                );
            }
            _ => return Ok(value.field(name)),
        };
        match datum {
            Some(datum) => Ok(datum.into()),
            None => self.absent_field(value, name),
        }
    }

    /// Handles a name under which a node or a message stores nothing.
    fn absent_field(&self, value: &Value<'a>, name: &str) -> Evaluated<'a> {
        let known = match value {
            Value::Node(_) => names_of(fact_table::node(self.facts.profile)),
            _ => names_of(fact_table::message(self.facts.profile)),
        };
        match fact_table::field_named(name, &known) {
            // Each kind of message has only some of the fields.
            Some(stored_name) if stored_name == name => Ok(Value::Missing),
            // The name is an alias. The parser left it, because it cannot tell that `leaders[0]` is a node.
            Some(stored_name) => self.field(value, stored_name),
            None => Err(unknown_field(name, &known)),
        }
    }

    /// Returns the items of a value. Those of a list are borrowed, so they do not count against the budget.
    fn items<'v>(&self, value: &'v Value<'a>) -> Result<Cow<'v, [Value<'a>]>, Diagnostic> {
        let created_items = match value {
            Value::List(_) => 0,
            _ => value.count().unwrap_or(0),
        };
        self.spend(created_items)?;
        Ok(value.items())
    }

    /// Counts units of work against the budget.
    fn spend(&self, work: usize) -> Result<(), Diagnostic> {
        self.work.set(self.work.get() + work);
        self.check_budget()
    }

    fn check_budget(&self) -> Result<(), Diagnostic> {
        if self.work.get() > MAX_WORK {
            return Err(Diagnostic::from_key("error.expression-work"));
        }
        Ok(())
    }
}

/// Whether an expression has a number with exactly this spelling. A minus sign is a token of its own.
fn has_number(source: &str, spelling: &str) -> bool {
    tokens(source).iter().any(|token| {
        let start = token.at - usize::from(source[..token.at].ends_with('-'));
        source[start..token.end()] == *spelling
    })
}

/// Formats a value for an error message.
fn brief(value: &Value<'_>) -> String {
    clip(&value.to_string(), MAX_SHOWN).into_owned()
}

/// Applies an arithmetic operator to numbers. Returns `None` if an operand is not a number or an integer result is
/// undefined.
fn arithmetic<'a>(left: &Value<'_>, operator: Arithmetic, right: &Value<'_>) -> Option<Value<'a>> {
    match left.as_integer().zip(right.as_integer()) {
        Some((left, right)) => integer_arithmetic(left, operator, right),
        None => Some(Value::Float(float_arithmetic(left.number()?, operator, right.number()?))),
    }
}

/// Returns `None` after an overflow, or for `//` and `%` by zero.
fn integer_arithmetic<'a>(left: i128, operator: Arithmetic, right: i128) -> Option<Value<'a>> {
    match operator {
        Arithmetic::Add => left.checked_add(right).map(Value::Integer),
        Arithmetic::Subtract => left.checked_sub(right).map(Value::Integer),
        Arithmetic::Multiply => left.checked_mul(right).map(Value::Integer),
        // As in Jinja, `/` gives a float even for integers.
        Arithmetic::Divide => Some(Value::Float(left as f64 / right as f64)),
        Arithmetic::WholeDivide => left.checked_div_euclid(right).map(Value::Integer),
        Arithmetic::Remainder => left.checked_rem_euclid(right).map(Value::Integer),
    }
}

fn float_arithmetic(left: f64, operator: Arithmetic, right: f64) -> f64 {
    match operator {
        Arithmetic::Add => left + right,
        Arithmetic::Subtract => left - right,
        Arithmetic::Multiply => left * right,
        Arithmetic::Divide => left / right,
        Arithmetic::WholeDivide => left.div_euclid(right),
        // As for integers, it is never negative. `rem_euclid` alone can return -0.0.
        Arithmetic::Remainder => left.rem_euclid(right).abs(),
    }
}
