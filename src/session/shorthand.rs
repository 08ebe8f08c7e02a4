//! Short forms of commands whose meaning depends on the current state: `kill all`, `timeout n2` and `transfer n2`.
//!
//! They are expanded before parsing, so that a saved run contains only the full forms.

use super::Session;
use crate::model::{Diagnostic, Event, Facts, NodeId, NodeSet};
use crate::sim::parse::{CommandWords, stored_verb};
use std::borrow::Cow;

impl Session {
    /// Returns the command with its short form expanded, or unchanged if it has none.
    pub(super) fn expand_shorthand<'a>(&self, line: &'a str) -> Result<Cow<'a, str>, Diagnostic> {
        let mut words = CommandWords::new(line, 1);
        let (Some(verb), Some(word)) = (words.next(), words.next()) else { return Ok(line.into()) };
        let is_node = self.grammar().node(word).is_ok();
        let expanded = match (stored_verb(verb.text).unwrap_or_default(), word.text) {
            ("fire", node) if words.rest().text.is_empty() || words.rest().text.starts_with('#') => {
                let Some(timer) = self.first_timer(node) else { return Ok(line.into()) };
                format!("{node} {timer}")
            }
            ("transfer", target) if is_node => {
                let leader = self.facts().newest_leader().map(|leader| leader.id);
                let leader =
                    leader.ok_or_else(|| Diagnostic::plain("refusal.nobody-leads").at(word.column))?;
                format!("{leader}>{target}")
            }
            ("crash", "all") if !is_node => self.all_that_can(Event::Crash),
            ("restart", "all") if !is_node => self.all_that_can(Event::Restart),
            ("pause", "all") if !is_node => self.all_that_can(Event::Pause),
            ("resume", "all") if !is_node => self.all_that_can(Event::Resume),
            ("wipe", "all") if !is_node => self.all_that_can(Event::Wipe),
            _ => return Ok(line.into()),
        };
        Ok(format!("{} {expanded} {}", verb.text, words.rest().text).into())
    }

    /// The timer that the lab's key fires at a node. If none is running, the protocol's first, so that it says why not.
    fn first_timer(&self, name: &str) -> Option<&'static str> {
        let facts = self.facts();
        let node = match name {
            Facts::LEADER_KEYWORD => facts.newest_leader(),
            _ => name.parse().ok().and_then(|node| facts.node(node)),
        };

        let running = node.and_then(|node| node.timers.first()).map(|(timer, _)| timer);
        running.or(facts.profile.timers.first()).map(|timer| timer.name)
    }

    /// The nodes at which an event is possible. If there is none, all nodes, so that the first says why not.
    fn all_that_can(&self, event: fn(NodeId) -> Event) -> String {
        let all = self.setup.config.all();
        let possible: NodeSet = all.filter(|node| self.present().check(&event(*node)).is_ok()).collect();
        if possible.is_empty() { NodeSet::full(self.setup.config.nodes) } else { possible }.to_string()
    }
}
