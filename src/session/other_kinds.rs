//! Looks for an unknown command among the other kinds of names: `logs` is a view, `paxos` a protocol, and `nodes=5` a
//! setting of the cluster.

use super::Session;
use super::show::view_named;
use crate::catalog;
use crate::expr::CompiledExpr;
use crate::model::Diagnostic;
use crate::sim::parse::stored_verb;

impl Session {
    /// Replaces the hint of an error with the command that takes the line's words, if there is one.
    pub(super) fn look_elsewhere(&self, line: &str, error: Diagnostic) -> Diagnostic {
        if error.what.key != "error.verb" {
            return catalog::name_owner(error);
        }
        let Some(meant) = self.command_for(line.trim().trim_start_matches(':').trim()) else { return error };
        if self.parse(&meant).is_err() {
            return error;
        }

        let mut error = Diagnostic { nearest: Some(meant), ..error };
        error.what.values.retain(|(name, _)| !["all", "syntax"].contains(name));
        error
    }

    fn command_for(&self, line: &str) -> Option<String> {
        let words: Vec<&str> = line.split_whitespace().collect();
        let first = *words.first()?;
        let profile = self.setup.profile();

        let key = first.split_once('=').map(|(key, _)| key);
        let is_question = ["why", "why-not"].contains(&first);
        let is_node = first.parse().is_ok_and(|node| self.facts().node(node).is_some());

        if is_question || view_named(&words.join("-")).is_some() || is_node && words.len() == 1 {
            Some(format!("show {line}"))
        } else if catalog::protocol(first).is_ok() || key.is_some_and(|key| catalog::KEYS.contains(&key)) {
            Some(format!("cluster {line}"))
        } else if profile.choices.iter().any(|option| key == Some(option.name)) {
            Some(format!("cluster option={line}"))
        } else if profile.bug(line).is_some() {
            Some(format!("inject {line}"))
        } else if let [node, verb, rest @ ..] = &words[..]
            && is_node
            && stored_verb(verb).is_some()
        {
            Some([&[*verb, *node], rest].concat().join(" "))
        } else if key.is_some() && words.len() == 1 && !line.contains("==") {
            Some(format!("write n1 {line}"))
        } else if words.len() > 1 && CompiledExpr::new(line, profile, self.setup.config.nodes).is_ok() {
            Some(format!("expect {line}"))
        } else {
            None
        }
    }
}
