//! A joint configuration (Raft §6): two sets of voters, each of which must agree by a majority.

use super::{Datum, NodeFacts, NodeNames, NodeSet, labels};

/// C_old,new: the configuration of a cluster that is moving from one set of voters to another.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub(crate) struct JointConfiguration {
    /// The voters of C_old.
    pub(crate) old: NodeSet,
    /// The voters of C_new.
    pub(crate) new: NodeSet,
    /// The learners of C_new. Those in `old` vote until C_new takes effect.
    pub(crate) learners: NodeSet,
}

impl JointConfiguration {
    /// The nodes that vote in either configuration.
    pub(crate) fn voters(self) -> NodeSet {
        self.old.iter().chain(self.new.iter()).collect()
    }

    /// The size of the smallest quorum that includes the voters that have agreed.
    ///
    /// For example, n1–n3 and n3–n5 need two votes each. Three nodes suffice, because n3 counts in both. Once n1
    /// and n2 have agreed, it takes four.
    pub(crate) fn smallest_quorum_with(self, agreed: NodeSet) -> usize {
        let missing_in_old = self.old.majority_size().saturating_sub(agreed.intersection(self.old).len());
        let missing_in_new = self.new.majority_size().saturating_sub(agreed.intersection(self.new).len());

        // One more vote from a node in both configurations counts toward both majorities.
        let undecided_in_both =
            self.old.intersection(self.new).iter().filter(|&node| !agreed.contains(node)).count();
        let counted_twice = undecided_in_both.min(missing_in_old).min(missing_in_new);

        agreed.intersection(self.voters()).len() + missing_in_old + missing_in_new - counted_twice
    }

    /// The arguments of a text that names both configurations.
    pub(crate) fn name_arguments(self) -> [(&'static str, Datum); 2] {
        [("old", self.old.into()), ("new", self.new.into())]
    }

    /// The arguments of a text that says how many nodes of each configuration have agreed, and how many must.
    pub(crate) fn count_arguments(self, agreed: NodeSet) -> [(&'static str, Datum); 4] {
        [
            ("old_count", agreed.intersection(self.old).len().into()),
            ("old_quorum", self.old.majority_size().into()),
            ("new_count", agreed.intersection(self.new).len().into()),
            ("new_quorum", self.new.majority_size().into()),
        ]
    }

    /// A short form, such as `n1–n3 + n3–n5`.
    pub(crate) fn label(self, names: &NodeNames) -> String {
        format!(
            "{} + {}",
            labels::short_value(&self.old.into(), names),
            labels::short_value(&self.new.into(), names)
        )
    }
}

impl From<JointConfiguration> for Datum {
    fn from(joint: JointConfiguration) -> Datum {
        let mut fields = Vec::from(joint.name_arguments());
        fields.push(("learners", joint.learners.into()));
        Datum::Record(fields)
    }
}

impl NodeFacts {
    /// The node's configuration, if it is a joint one.
    pub(crate) fn joint_configuration(&self) -> Option<JointConfiguration> {
        // This reverses the conversion to a `Datum` above.
        let Datum::Record(parts) = self.field("joint")? else { return None };
        let [(_, Datum::Nodes(old)), (_, Datum::Nodes(new)), (_, Datum::Nodes(learners))] = parts[..] else {
            return None;
        };
        Some(JointConfiguration { old, new, learners })
    }
}
