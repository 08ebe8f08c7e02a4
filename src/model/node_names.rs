//! The names by which the user knows the nodes of a run.
//!
//! A [`NodeId`] always prints and parses as `n1` to `n9`. These are the *standard names*, and all that a node stores or
//! sends has them. A trace may have its *own names*, such as `alpha`. They exist only where text meets the user: the
//! parser turns them into nodes, and whatever writes for the user turns nodes back into them.

use super::{MAX_NODES, NodeId};
use crate::util::text::join;
use std::fmt;
use std::sync::Arc;

/// The names of the nodes of one run. Nodes without a name of their own have the standard one.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct NodeNames(Option<Arc<[String]>>);

impl NodeNames {
    /// `n1` to `n9`.
    pub const STANDARD: &NodeNames = &NodeNames(None);

    /// Gives the first nodes these names.
    pub fn own(names: &[String]) -> NodeNames {
        NodeNames(Some(names.into()))
    }

    /// Whether no node has a name of its own.
    pub fn are_standard(&self) -> bool {
        self.0.is_none()
    }

    /// The name of a node.
    pub fn of(&self, node: NodeId) -> &str {
        self.own_names().get(node.index()).map_or(node.name(), String::as_str)
    }

    /// The node with this name. The standard names still work, but an own name takes precedence.
    pub fn parse(&self, name: &str) -> Option<NodeId> {
        let own = NodeId::all(MAX_NODES).zip(self.own_names()).find(|(_, own)| *own == name);
        own.map(|(node, _)| node).or_else(|| name.parse().ok())
    }

    /// The names of several nodes, with a separator between them.
    pub fn join(&self, nodes: impl IntoIterator<Item = NodeId>, separator: &str) -> String {
        join(nodes.into_iter().map(|node| self.of(node)), separator)
    }

    /// Displays a value with these names.
    pub fn show(&self, value: &impl Named) -> impl fmt::Display {
        fmt::from_fn(move |f| value.write_named(self, f))
    }

    /// The text of a value with these names.
    pub fn text(&self, value: &impl Named) -> String {
        self.show(value).to_string()
    }

    fn own_names(&self) -> &[String] {
        self.0.as_deref().unwrap_or_default()
    }
}

/// A value whose text names nodes. Its `Display` uses the standard names, and [`NodeNames::show`] any others.
pub trait Named {
    /// Writes the value with these names.
    fn write_named(&self, names: &NodeNames, f: &mut fmt::Formatter<'_>) -> fmt::Result;
}

/// Implements `Display` for [`Named`] types.
macro_rules! display_with_standard_names {
    ($($named:ty),*) => {
        $(impl std::fmt::Display for $named {
            fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
                $crate::model::Named::write_named(self, $crate::model::NodeNames::STANDARD, f)
            }
        })*
    };
}
pub(crate) use display_with_standard_names;

#[cfg(test)]
mod tests {
    use super::*;
    use crate::model::{Datum, Event};

    #[test]
    fn an_own_name_takes_precedence_over_a_standard_one() {
        let names = NodeNames::own(&["n0".into(), "n1".into()]);
        let numbers = ["n0", "n1", "n3", "x"].map(|name| names.parse(name).map(NodeId::number));
        assert_eq!(numbers, [Some(1), Some(2), Some(3), None]);
        assert_eq!(names.join(NodeId::all(3), " "), "n0 n1 n3");
    }

    #[test]
    fn only_a_list_of_members_is_renamed_in_a_command() {
        let names = NodeNames::own(&["ash".into(), "elm".into()]);
        let request = |command: &str| names.text(&Event::Request(NodeId::FIRST, command.into()));
        assert_eq!(request("members=n2,n1:learner"), "request ash members=elm,ash:learner");
        assert_eq!(request("x=n1"), "request ash x=n1");
        assert_eq!(names.text(&Datum::from(String::from("2:members=n1+n2"))), "2:members=ash+elm");
    }
}
