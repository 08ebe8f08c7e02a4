//! Values as parts of sentences. The signs of tables and scripts, such as `–` or `2:x=1`, stay out of prose.

use super::MessageCatalog;
use crate::model::text::{join, number};
use crate::model::{Ballot, Datum, Entry, NOTHING, labels};

/// The arguments that hold the value of a slot.
const SLOT_VALUES: [&str; 7] = ["value", "decided", "command", "wish", "one", "two", "other"];
/// The roles that take the definite article.
const SOLE_ROLES: [&str; 3] = ["leader", "primary", "coordinator"];
/// The sections whose sentences quote a node's state as evidence.
const EVIDENCE: [&str; 5] = ["rule.", "bug.", "guarantee.", "outlook.", "why-not."];

/// Whether an argument is a log entry with its term, or a proposal with its ballot.
fn is_entry(key: &str, name: &str) -> bool {
    ["entry", "accepted", "reported"].contains(&name)
        || key.starts_with("guarantee.") && ["own", "first", "write"].contains(&name)
}

impl MessageCatalog {
    /// The phrase for an argument of a sentence about a run, unless its usual form will do.
    pub(super) fn phrase(
        &self,
        key: &str,
        (name, value): (&str, &Datum),
        all: &[(&str, Datum)],
    ) -> Option<String> {
        let has =
            |wanted: &str| all.iter().any(|(known, value)| *known == wanted && *value != Datum::Nothing);
        let is_state = key.starts_with("why.") && name == "value";
        let is_evidence = EVIDENCE.iter().any(|section| key.starts_with(section));
        let no_op = || self.get("phrase.no-op").to_string();
        match value {
            _ if is_state && ["why.role-is", "why.role-start"].contains(&key) => {
                let is_sole = SOLE_ROLES.contains(&value.to_string().as_str());
                let key = if is_sole { "phrase.sole-role" } else { "phrase.shared-role" };
                Some(self.fill(key, &[("role", value.clone())]))
            }
            Datum::Nothing if SLOT_VALUES.contains(&name) && has("slot") && !has("key") => Some(no_op()),
            Datum::Nothing if key.starts_with("clients.") && ["value", "newer"].contains(&name) => {
                Some(self.get("phrase.no-value").into())
            }
            Datum::Nothing if is_state || is_evidence && name != "value" => {
                Some(self.get("phrase.none").into())
            }
            Datum::Nodes(nodes) if nodes.is_empty() && (is_state || is_evidence) => {
                Some(self.get("phrase.none").into())
            }
            Datum::Text(text) if is_evidence && is_entry(key, name) => self.entry_phrase(text),
            Datum::Text(text) if is_evidence && name == "change" => Some(self.command(text)),
            Datum::Text(text)
                if (is_evidence || key == "why.chosen")
                    && SLOT_VALUES.contains(&name)
                    && text.starts_with(labels::READ) =>
            {
                Some(self.command_phrase(text))
            }
            Datum::Store(store) if store.iter().next().is_none() => Some(self.get("phrase.none").into()),
            Datum::Text(text) if is_state && !key.starts_with("why.field") => self.entry_phrase(text),
            Datum::Commands(log) if is_state => {
                let entries = log.entries().into_iter().filter(|(_, entry)| !entry.is_hole());
                let commands = entries
                    .map(|(_, entry)| self.command_phrase(entry.command.as_deref().unwrap_or(NOTHING)));
                Some(self.list(commands))
            }
            Datum::Slots(slots) if is_state || is_evidence => {
                Some(self.list(slots.iter().map(|(slot, value)| self.slot_phrase(*slot, value))))
            }
            Datum::Record(parts) if is_state => {
                let has_ballot = parts.iter().any(|(name, _)| *name == "ballot");
                Some(self.fill(if has_ballot { "table.ballot" } else { "phrase.position" }, parts))
            }
            Datum::List(items) if key == "why.chosen" => {
                let item = |item: &Datum| if *item == Datum::Nothing { no_op() } else { item.to_string() };
                Some(self.with_conjunction(&join(items.iter().map(item), ", ")))
            }
            _ => self.list_phrase(key, (name, value), is_state, is_evidence),
        }
    }

    /// The phrase for entries, reported proposals, transactions, or a number for each node.
    fn list_phrase(
        &self,
        key: &str,
        (name, value): (&str, &Datum),
        is_state: bool,
        is_evidence: bool,
    ) -> Option<String> {
        match value {
            Datum::Entries(entries) if is_evidence => {
                let entry = |(_, entry): (u64, Entry)| self.entry_phrase(&entry.to_string());
                Some(self.list(entries.to_vec().into_iter().filter_map(entry)))
            }
            Datum::List(reports) if name == "reports" => {
                Some(self.list(reports.iter().filter_map(|report| self.entry_phrase(&report.to_string()))))
            }
            Datum::List(states)
                if name == "transactions" || key.starts_with("why.transactions") && is_state =>
            {
                Some(self.list(states.iter().filter_map(|state| self.transaction_phrase(&state.to_string()))))
            }
            Datum::PerNode(numbers) if is_state || is_evidence => {
                Some(self.list(numbers.iter().map(|(node, number)| {
                    self.fill("phrase.for-node", &[("number", number.into()), ("node", node.into())])
                })))
            }
            _ => None,
        }
    }

    /// Phrases with a conjunction before the last, or "none".
    fn list(&self, phrases: impl Iterator<Item = String>) -> String {
        let mut all: Vec<String> = phrases.collect();
        match all.pop() {
            None => self.get("phrase.none").into(),
            Some(only) if all.is_empty() => only,
            Some(last) => {
                self.fill("list.and", &[("one", join(all, &self.comma()).into()), ("other", last.into())])
            }
        }
    }

    /// The value of a slot, which may come with its ballot.
    fn slot_phrase(&self, slot: u64, value: &Datum) -> String {
        let proposal = match value {
            Datum::Record(parts) => self.entry_phrase(&join(parts.iter().map(|(_, part)| part), ":")),
            _ => None,
        };
        let text = proposal.unwrap_or_else(|| self.command_phrase(&value.to_string()));
        self.fill("phrase.in-slot", &[("text", text.into()), ("index", slot.into())])
    }

    /// A transaction with its state, such as `1:abort`.
    fn transaction_phrase(&self, text: &str) -> Option<String> {
        let (transaction, state) = text.split_once(':')?;
        let state = String::from(self.get(&format!("phrase.state-{state}")));
        Some(
            self.fill(
                "phrase.transaction",
                &[("number", number(transaction).into()), ("state", state.into())],
            ),
        )
    }

    /// An entry with its term, such as `2:x=1`, or a proposal with its ballot.
    fn entry_phrase(&self, entry: &str) -> Option<String> {
        let (head, command) = entry.split_once(':')?;
        let key = match head.parse::<Ballot>() {
            Ok(_) => "phrase.proposal",
            Err(()) => number(head).map(|_| "phrase.entry")?,
        };
        Some(
            self.fill(
                key,
                &[("text", self.command_phrase(command).into()), ("head", String::from(head).into())],
            ),
        )
    }

    fn command_phrase(&self, command: &str) -> String {
        if [NOTHING, labels::NO_OP].contains(&command) {
            self.get("phrase.no-op").into()
        } else if let Some(key) = command.strip_prefix(labels::READ) {
            let key = if key == labels::ACCOUNT { self.get("word.the-balance") } else { key };
            self.fill("phrase.read", &[("text", String::from(key).into())])
        } else {
            self.command(command)
        }
    }
}
