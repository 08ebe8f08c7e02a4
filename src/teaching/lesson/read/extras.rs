//! Parses what a task can add to its pages: groups of nodes, a picture of shards, a proof, and a state to start in.

use super::LessonReader;
use super::fields::{SpannedText, TomlFields};
use crate::diagram::board::notes::NamedNodeGroup;
use crate::diagram::board::shards::{MAX_SHARDS, Resharding};
use crate::model::{NodeId, NodeSet, UiText};
use crate::teaching::lesson::format::Task;

/// The groups that a task can compare.
const MAX_GROUPS: usize = 2;
/// The ways to assign keys to shards.
const SCHEMES: [(&str, &str); 2] = [("modulo", "modulo"), ("ring", "ring")];

impl LessonReader {
    /// Parses what a task adds to its pages, and the limits of an exercise.
    pub(super) fn read_extras(&mut self, task: &mut Task, fields: &mut TomlFields<'_>) {
        task.node_groups = self.read_tables(fields.tables("group"), LessonReader::read_group);
        if task.node_groups.len() > MAX_GROUPS {
            self.report(&task.id, UiText::plain("board.too-many-groups").with("most", MAX_GROUPS));
        }

        let avoid: Option<SpannedText> = fields.optional("avoid");
        let allowed_verbs: Vec<SpannedText> = fields.optional("allow");
        task.picture = self.read_picture(fields);
        task.shards =
            fields.table("shards").and_then(|table| self.read_table(table, LessonReader::read_shards));
        task.full_argument = self.read_text(fields.optional("proof"));
        task.setup_commands = self.read_commands(fields.optional("start"));
        task.is_unscored_guess = fields.optional("guess");
        task.losing_condition = avoid.and_then(|source| self.read_expression(source));
        task.allowed_verbs = self.read_verbs(&allowed_verbs);
    }

    pub(super) fn read_nodes(&mut self, listed: Vec<SpannedText>) -> NodeSet {
        let all_nodes: Vec<(String, NodeId)> =
            NodeId::all(self.grammar.nodes).map(|node| (node.to_string(), node)).collect();
        let known: Vec<(&str, NodeId)> =
            all_nodes.iter().map(|(name, node)| (name.as_str(), *node)).collect();
        listed.iter().filter_map(|name| self.look_up(name, &known)).collect()
    }

    fn read_group(&mut self, fields: &mut TomlFields<'_>) -> NamedNodeGroup {
        let nodes = self.read_nodes(fields.required("nodes"));
        NamedNodeGroup {
            nodes,
            name: self.read_phrase(fields.required("name"), &fields.empty_string_at_start()),
        }
    }

    fn read_shards(&mut self, fields: &mut TomlFields<'_>) -> Option<Resharding> {
        let from: u64 = fields.required("from");
        let to: Option<u64> = fields.optional("to");
        let to = to.unwrap_or(from);
        let scheme = self.look_up(&fields.required_string("by"), &SCHEMES)?;

        if from.min(to) == 0 || from.max(to) > MAX_SHARDS {
            self.report(
                &fields.empty_string_at_start(),
                UiText::plain("board.shard-count").with("most", MAX_SHARDS),
            );
            return None;
        }
        Resharding::new(from, to, scheme)
    }
}
