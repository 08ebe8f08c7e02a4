//! Expressions over facts.

pub mod expression_limits;
pub mod expressions;
