//! A broken requirement, with the values that explain it and the harm that it can do.
//!
//! A rule builds one step by step, as in `Breach::new(&COMMIT, "commit").comparing(5, 3)`. It then becomes a `Reason`,
//! the form in which synod explains any step to the user.

use super::requirements::Requirement;
use crate::conformance::Fields;
use crate::model::rule::RECORDED_VIOLATION;
use crate::model::{Datum, NodeId, Reason, Risk, Rule};

/// A requirement that a step has broken. The details are boxed, because almost all steps break none.
pub(crate) struct Breach(Box<Details>);

struct Details {
    requirement: &'static Requirement,
    /// The sentence that says what the node did: a name in the catalog's table `bug.recorded`, or a whole catalog key.
    key: &'static str,
    values: Vec<(&'static str, Datum)>,
    /// The field of the state that the sentence is about, if any.
    subject: Fields,
    /// The first field of the state that is wrong, if one is.
    field: Fields,
    risk: Risk,
}

impl Breach {
    pub(crate) fn new(requirement: &'static Requirement, key: &'static str) -> Breach {
        Breach(Box::new(Details {
            requirement,
            key,
            values: Vec::new(),
            subject: Fields::empty(),
            field: Fields::empty(),
            risk: requirement.risk,
        }))
    }

    /// Adds a value for the explanation.
    pub(crate) fn with(mut self, name: &'static str, value: impl Into<Datum>) -> Breach {
        self.0.values.push((name, value.into()));
        self
    }

    /// Adds the actual and the expected value.
    pub(crate) fn comparing(self, actual: impl Into<Datum>, expected: impl Into<Datum>) -> Breach {
        self.with("is", actual).with("right", expected)
    }

    /// Names the field of the state that is wrong.
    pub(super) fn about(mut self, field: Fields) -> Breach {
        self.0.subject = field;
        self.0.field = field;
        self
    }

    /// Notes that an earlier check of the step has found the first wrong field.
    pub(super) fn following(mut self, first: &Breach) -> Breach {
        self.0.field = first.field();
        self
    }

    /// Gives the actual value as `null` if the trace has that for the field.
    pub(crate) fn showing_null_fields(mut self, nulls: Fields) -> Breach {
        if nulls.intersects(self.0.subject)
            && let Some((_, actual)) = self.0.values.iter_mut().find(|(name, _)| *name == "is")
        {
            *actual = String::from("null").into();
        }
        self
    }

    /// Marks a breach that errs on the safe side of its requirement.
    pub(super) fn harmless(self) -> Breach {
        self.harmless_if(true)
    }

    pub(super) fn harmless_if(mut self, is_harmless: bool) -> Breach {
        if is_harmless {
            self.0.risk = Risk::Nothing;
        }
        self
    }

    /// Marks work that is left undone.
    pub(crate) fn marked_as_undone_work(mut self) -> Breach {
        self.0.risk = Risk::NoProgress;
        self
    }

    pub(super) fn is_unsafe(&self) -> bool {
        self.0.risk.is_unsafe()
    }

    pub(crate) fn field(&self) -> Fields {
        self.0.field
    }

    /// Turns the breach into a reason that blames a node.
    ///
    /// A requirement may consist of several rules. The reason names the one that synod's Raft has `followed` in the
    /// same step, or else the main one.
    pub(crate) fn into_reason(
        self,
        node: NodeId,
        followed: impl IntoIterator<Item = &'static Rule>,
    ) -> Reason {
        let Details { requirement, key, values, risk, .. } = *self.0;
        let relevant_rule = followed.into_iter().find(|rule| requirement.includes(rule));
        let rule = relevant_rule.unwrap_or(requirement.rules[0]);

        let mut reason = Reason::new(rule, node, None);
        reason.arguments.extend(values);
        reason.with("requirement", String::from(requirement.sentence_key));
        reason.risk = risk;
        reason.violated_by_with_text(&RECORDED_VIOLATION, key);
        reason
    }
}
