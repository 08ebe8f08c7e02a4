//! Finds where two JSON states differ, so that a message need not quote whole objects.

use serde_json::Value;

/// A field with different values in two states.
pub(crate) struct Difference<'a> {
    /// Such as `proposer.phase`.
    pub path: String,
    pub actual: &'a Value,
    pub expected: &'a Value,
}

impl<'a> Difference<'a> {
    /// The first difference between two objects.
    pub fn first(actual: &'a Value, expected: &'a Value) -> Option<Difference<'a>> {
        let fields = expected.as_object().filter(|_| actual.is_object())?;
        let (name, _) = fields.iter().find(|(name, value)| actual[name] != **value)?;
        Some(Difference::in_field(name, actual, expected))
    }

    /// The difference in one field of two objects, as deep inside it as possible.
    pub fn in_field(name: &str, actual: &'a Value, expected: &'a Value) -> Difference<'a> {
        let (actual, expected) = (&actual[name], &expected[name]);
        match Difference::first(actual, expected) {
            Some(inner) => Difference { path: format!("{name}.{}", inner.path), ..inner },
            None => Difference { path: name.into(), actual, expected },
        }
    }
}
