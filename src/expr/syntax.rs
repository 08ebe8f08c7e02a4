//! The syntax tree of an expression, and the operators that it can contain.
//!
//! For example, `n1.current_term + 1 > 3` is a comparison whose first operand is a sum. The first operand of that sum
//! is a call of `Function::Access` with two arguments: the fact `n1` and the constant `"current_term"`.

use super::value::Value;
use std::ops::Range;

/// The binary operators, from the lowest precedence to the highest.
pub(super) const PRECEDENCE: [&[&str]; 5] = [
    &["or"],
    &["and"],
    &["==", "!=", "<", "<=", ">", ">=", "in", "not in"],
    &["+", "-"],
    &["*", "/", "//", "%"],
];
// The indexes of the levels in `PRECEDENCE`. All higher levels are arithmetic.
const OR_LEVEL: usize = 0;
const AND_LEVEL: usize = 1;
pub(super) const COMPARISON_LEVEL: usize = 2;

/// An operator that computes a number from two numbers.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Arithmetic {
    Add,
    Subtract,
    Multiply,
    Divide,
    /// Divides, and keeps only the whole part of the quotient.
    WholeDivide,
    Remainder,
}

impl Arithmetic {
    /// The operator that is written like this.
    fn with_symbol(symbol: &str) -> Option<Arithmetic> {
        use Arithmetic::{Add, Divide, Multiply, Remainder, Subtract, WholeDivide};
        let operators = [Add, Subtract, Multiply, Divide, WholeDivide, Remainder];
        operators.into_iter().find(|operator| operator.symbol() == symbol)
    }

    /// How it is written.
    pub fn symbol(self) -> &'static str {
        match self {
            Arithmetic::Add => "+",
            Arithmetic::Subtract => "-",
            Arithmetic::Multiply => "*",
            Arithmetic::Divide => "/",
            Arithmetic::WholeDivide => "//",
            Arithmetic::Remainder => "%",
        }
    }
}

/// An operator whose result is true or false. It is a symbol, as in `a < b`, or a name, as in `a is lt b`.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Test {
    IsNone,
    IsDefined,
    In,
    NotIn,
    Equal,
    NotEqual,
    Less,
    LessOrEqual,
    Greater,
    GreaterOrEqual,
}

impl Test {
    /// The test with this symbol or name.
    pub fn named(name: &str) -> Option<Test> {
        match name {
            "none" => Some(Test::IsNone),
            "defined" => Some(Test::IsDefined),
            "in" => Some(Test::In),
            "not in" => Some(Test::NotIn),
            "==" | "eq" => Some(Test::Equal),
            "!=" | "ne" => Some(Test::NotEqual),
            "<" | "lt" => Some(Test::Less),
            "<=" | "le" => Some(Test::LessOrEqual),
            ">" | "gt" => Some(Test::Greater),
            ">=" | "ge" => Some(Test::GreaterOrEqual),
            _ => None,
        }
    }

    /// Whether the test has a right operand.
    pub fn has_operand(self) -> bool {
        !matches!(self, Test::IsNone | Test::IsDefined)
    }
}

/// A node of the syntax tree.
#[derive(Debug)]
pub(super) struct Expression {
    /// The byte range in the source. It is empty for an omitted value.
    pub span: Range<usize>,
    pub operation: Operation,
}

/// The state that a fact belongs to.
#[derive(Clone, Copy, Debug, PartialEq)]
pub(super) enum State {
    Present,
    /// That of the run that this one is compared with.
    Twin,
    /// The first of the [past](super::ExprMemory).
    Before,
}

/// How an expression computes its value.
#[derive(Debug)]
pub(super) enum Operation {
    Constant(Value<'static>),
    /// A fact, which may take arguments.
    Fact {
        state: State,
        name: &'static str,
        arguments: Vec<Expression>,
    },
    /// `ever(a)`, by the index of `a` among the watched conditions.
    Ever {
        index: usize,
    },
    If(Box<Conditional>),
    /// `a or b or c`
    Or(Vec<Expression>),
    /// `a and b and c`
    And(Vec<Expression>),
    /// `1 < a <= 3`, with one test between each two operands. In `a is none`, the second operand is omitted.
    Comparison {
        operands: Vec<Expression>,
        tests: Vec<Test>,
    },
    /// `a + b - c`, with one operator between each two operands. All operators have the same precedence.
    Arithmetic {
        operands: Vec<Expression>,
        operators: Vec<Arithmetic>,
    },
    /// An operation that evaluates all its arguments first.
    Call {
        function: Function,
        arguments: Vec<Expression>,
    },
}

impl Operation {
    /// Joins operands by the operators with these `symbols`, which all belong to this level of [`PRECEDENCE`].
    pub fn chain(level: usize, operands: Vec<Expression>, symbols: Vec<&str>) -> Operation {
        let symbols = symbols.into_iter();
        if level == OR_LEVEL {
            Operation::Or(operands)
        } else if level == AND_LEVEL {
            Operation::And(operands)
        } else if level == COMPARISON_LEVEL {
            Operation::Comparison { operands, tests: symbols.filter_map(Test::named).collect() }
        } else {
            Operation::Arithmetic {
                operands,
                operators: symbols.filter_map(Arithmetic::with_symbol).collect(),
            }
        }
    }
}

/// What an [`Operation::Call`] does with its arguments.
#[derive(Clone, Copy, Debug, PartialEq)]
pub(super) enum Function {
    /// `not a`
    Not,
    /// `a.b` or `a[b]`. The arguments are the container and the key.
    Access,
    /// `[a, b, …]`
    List,
    /// `{a: b, …}`. The arguments are names and values in turn.
    Record,
    /// `a|name(b, …)`. The input is the first argument.
    ///
    /// For `map`, `select` and their relatives, the second argument is always the path of a field, which is omitted if
    /// the source has none.
    Filter(&'static str),
}

/// The expression `if_true if condition else if_false`.
#[derive(Debug)]
pub(super) struct Conditional {
    pub if_true: Expression,
    pub condition: Expression,
    pub if_false: Expression,
}

impl Expression {
    /// The placeholder for a value that the source leaves out, such as a missing `else`.
    pub fn omitted() -> Expression {
        Expression { span: 0..0, operation: Operation::Constant(Value::Missing) }
    }

    pub fn is_omitted(&self) -> bool {
        self.span.is_empty()
    }

    /// Whether this is the literal `none`.
    pub fn is_none_literal(&self) -> bool {
        matches!(self.operation, Operation::Constant(Value::Nothing))
    }

    /// The content of a string literal.
    pub fn as_string(&self) -> Option<&str> {
        match &self.operation {
            Operation::Constant(value) => value.text(),
            _ => None,
        }
    }

    /// Whether this condition, or one that it is made of, is a string literal.
    #[cfg(feature = "screen")]
    pub fn has_quoted_condition(&self) -> bool {
        match &self.operation {
            Operation::Or(conditions)
            | Operation::And(conditions)
            | Operation::Call { function: Function::Not, arguments: conditions } => {
                conditions.iter().any(Expression::has_quoted_condition)
            }
            Operation::If(parts) => [&parts.if_true, &parts.condition, &parts.if_false]
                .into_iter()
                .any(Expression::has_quoted_condition),
            _ => self.as_string().is_some(),
        }
    }

    /// The operands of `or` and `and`, or the sides of a comparison, even under a `not`.
    pub fn operands(&self) -> &[Expression] {
        match &self.operation {
            Operation::Or(operands) | Operation::And(operands) | Operation::Comparison { operands, .. } => {
                operands
            }
            Operation::Call { function: Function::Not, arguments } => arguments[0].operands(),
            _ => &[],
        }
    }

    /// The operands of an `and`. Any other expression is a single condition.
    pub fn conditions(&self) -> &[Expression] {
        match &self.operation {
            Operation::And(operands) => operands,
            _ => std::slice::from_ref(self),
        }
    }
}
