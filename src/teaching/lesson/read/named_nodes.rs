//! The errors of a lesson's commands, which must name their nodes.
//!
//! A session resolves `kill all`, `kill leader` and `transfer n2` by the state of its run. A lesson is parsed before it
//! is played, so it cannot use these forms, and its errors must not recommend them.

use crate::model::{Datum, Diagnostic, Facts, NodeSet};
use crate::sim::parse::{CommandWords, Grammar, canonical_verb, parse};

/// The verbs that take `all` in a session.
const VERBS_WITH_ALL: [&str; 5] = ["crash", "restart", "pause", "resume", "wipe"];

/// Adapts the parser's error about a line to a lesson.
pub(super) fn adapt_error(mut error: Diagnostic, line: &str, grammar: &Grammar) -> Diagnostic {
    if leaves_out_nodes(&line.to_lowercase(), grammar) {
        error.message = error.message.reworded("lesson.name-nodes");
        error.message.arguments.retain(|(name, _)| *name == "syntax");
        error = Diagnostic { suggestion: None, ..error }.with("word", line.trim().to_string());
    }

    for (_, examples) in error.message.arguments.iter_mut().filter(|(name, _)| *name == "syntax") {
        if let Datum::List(examples) = examples {
            examples.retain(|example| !leaves_out_nodes(example.to_string().trim_matches('`'), grammar));
        }
    }
    error
}

/// Whether a command has a form that only a session can resolve, and no other mistake.
fn leaves_out_nodes(command: &str, grammar: &Grammar) -> bool {
    let mut nodes = NodeSet::full(grammar.nodes).iter();
    nodes.any(|node| {
        let named = with_node(command, node.name(), grammar);
        named.is_some_and(|named| parse(&named, grammar).is_ok())
    })
}

/// The command with this node in the place that a session would fill. `None` if it has no such place.
fn with_node(command: &str, node: &str, grammar: &Grammar) -> Option<String> {
    let mut words = CommandWords::new(command, 1);
    let (verb, argument) = (words.next()?, words.next()?);

    let named = match canonical_verb(verb.text).unwrap_or_default() {
        "transfer" if grammar.parse_node(argument).is_ok() => format!("{node}>{}", argument.text),
        stored if argument.text == "all" && VERBS_WITH_ALL.contains(&stored) => node.into(),
        _ if grammar.verb_takes_node(verb.text) && argument.names_leader() => {
            argument.text.replace(Facts::LEADER_KEYWORD, node)
        }
        _ => return None,
    };
    Some(format!("{} {named} {}", verb.text, words.peek_rest().text))
}
