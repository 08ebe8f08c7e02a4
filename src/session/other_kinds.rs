//! Finds a hint for an unknown command by looking among the other kinds of names.
//!
//! `logs` is a view, `paxos` a protocol, and `nodes=5` a setting of the cluster. So the user probably meant
//! `show logs`, `cluster paxos` and `cluster nodes=5`.

use super::Session;
use super::show::view_named;
use crate::catalog;
use crate::expr::CompiledExpr;
use crate::model::{Diagnostic, ErrorKind, NodeId};
use crate::sim::parse::canonical_verb;
use crate::util::text::parse_number;

impl Session {
    /// Replaces the hint of an error with the command that takes the line's words, if there is one.
    pub(super) fn improve_hint(&self, line: &str, mut error: Diagnostic) -> Diagnostic {
        if error.is(ErrorKind::UnknownNode) && self.setup.config.has_separate_roles() {
            // In an exercise, P1 is the first proposer.
            let word = error.message.argument("word").to_string();
            if let Some(position) = word.strip_prefix(['p', 'P']).and_then(parse_number) {
                let mut proposers = (1..).zip(self.setup.config.proposers().iter());
                error.suggestion =
                    proposers.find(|(nth, _)| *nth == position).map(|(_, node)| node.to_string().into());
            }
        }
        if !error.is(ErrorKind::UnknownVerb) {
            return catalog::suggest_owning_protocol(error);
        }

        let typed = line.trim().trim_start_matches(':').trim();
        if let Some(guess) = self.guess_command(typed)
            && self.parse(&guess).is_ok()
        {
            error.suggestion = Some(guess.into());
            // With a definite hint, the list of all commands and their syntax would only distract.
            error.message.arguments.retain(|(name, _)| !["all", "syntax"].contains(name));
        }
        error
    }

    /// The command that the user probably meant by a line that does not begin with a verb.
    fn guess_command(&self, line: &str) -> Option<String> {
        let words: Vec<&str> = line.split_whitespace().collect();
        let first = *words.first()?;
        let is_one_word = words.len() == 1;
        let profile = self.setup.profile();

        // A question, a view or a node.
        let is_question = ["why", "why-not"].contains(&first);
        let is_view = view_named(&words.join("-")).is_some();
        let begins_with_node =
            self.names().parse(first).is_some_and(|node| self.facts().node(node).is_some());
        if is_question || is_view || (begins_with_node && is_one_word) {
            return Some(format!("show {line}"));
        }

        // A protocol, a setting, an option or a bug.
        let key = first.split_once('=').map(|(key, _)| key);
        let is_setting = key.is_some_and(|key| catalog::CLUSTER_KEYS.contains(&key));
        if catalog::protocol(first).is_ok() || is_setting {
            return Some(format!("cluster {line}"));
        }
        if profile.options.iter().any(|option| key == Some(option.name)) {
            return Some(format!("cluster option={line}"));
        }
        if profile.bug(line).is_some() {
            return Some(format!("inject {line}"));
        }

        // The node before the verb, as in `n1 crash`.
        if let [node, verb, rest @ ..] = &words[..]
            && begins_with_node
            && canonical_verb(verb).is_some()
        {
            let reordered = [&[*verb, *node], rest].concat();
            return Some(reordered.join(" "));
        }

        // An assignment such as `x=1`, or an expression.
        if key.is_some() && is_one_word && !line.contains("==") {
            return Some(format!("write {} {line}", self.names().of(NodeId::FIRST)));
        }
        if !is_one_word && CompiledExpr::new(line, profile, self.setup.config.nodes).is_ok() {
            return Some(format!("expect {line}"));
        }
        None
    }
}
