//! Parses what a task can add to its pages: groups of nodes, a picture of shards, a proof, and a state to start in.

use super::LessonReader;
use super::fields::{Fields, SpannedText};
use crate::diagram::board::notes::Group;
use crate::diagram::board::shards::{MAX_SHARDS, Resharding};
use crate::lesson::file::TaskExtras;
use crate::model::{NodeId, NodeSet, UiText};
use std::sync::Arc;

/// The groups that a task can compare.
const MAX_GROUPS: usize = 2;
/// The ways to assign keys to shards.
const SCHEMES: [(&str, &str); 2] = [("modulo", "modulo"), ("ring", "ring")];

impl LessonReader {
    /// Parses the extras of the task with this id.
    pub(super) fn read_extras(&mut self, id: &SpannedText, fields: &mut Fields<'_>) -> TaskExtras {
        let groups = self.read_tables(fields.tables("group"), LessonReader::read_group);
        if groups.len() > MAX_GROUPS {
            self.report(id, UiText::plain("board.too-many-groups").with("most", MAX_GROUPS));
        }

        let avoid: Option<SpannedText> = fields.optional("avoid");
        let allowed_verbs: Vec<SpannedText> = fields.optional("allow");
        TaskExtras {
            picture: self.read_picture(fields),
            groups,
            shards: fields
                .table("shards")
                .and_then(|table| self.read_table(table, LessonReader::read_shards)),
            proof: self.read_text(fields.optional("proof")),
            start: self.read_commands(fields.optional("start")),
            is_guess: fields.optional("guess"),
            mission: None,
            avoid: avoid.and_then(|source| self.read_expression(source)).map(Arc::new),
            allow: self.read_verbs(&allowed_verbs),
        }
    }

    pub(super) fn read_nodes(&mut self, listed: Vec<SpannedText>) -> NodeSet {
        let all_nodes: Vec<(String, NodeId)> =
            NodeId::all(self.grammar.nodes).map(|node| (node.to_string(), node)).collect();
        let known: Vec<(&str, NodeId)> =
            all_nodes.iter().map(|(name, node)| (name.as_str(), *node)).collect();
        listed.iter().filter_map(|name| self.look_up(name, &known)).collect()
    }

    fn read_group(&mut self, fields: &mut Fields<'_>) -> Group {
        let nodes = self.read_nodes(fields.required("nodes"));
        Group { nodes, name: self.read_phrase(fields.required("name"), &fields.empty_string()) }
    }

    fn read_shards(&mut self, fields: &mut Fields<'_>) -> Option<Resharding> {
        let from: u64 = fields.required("from");
        let to: Option<u64> = fields.optional("to");
        let to = to.unwrap_or(from);
        let scheme = self.look_up(&fields.required_string("by"), &SCHEMES)?;

        if from.min(to) == 0 || from.max(to) > MAX_SHARDS {
            self.report(&fields.empty_string(), UiText::plain("board.shard-count").with("most", MAX_SHARDS));
            return None;
        }
        Resharding::new(from, to, scheme)
    }
}
