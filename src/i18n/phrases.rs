//! Values as parts of sentences. The signs of tables and scripts, such as `–` or `2:x=1`, stay out of prose.
//!
//! The right phrase depends on the value, on the name of its argument and on the section of the sentence. For example,
//! a missing value is "a no-op" in a slot of the log, but "none" as the vote of a node.
//!
//! The *section* is the first part of a sentence's catalog key. Three cases recur:
//!
//! - *Evidence* is a part of a node's state that a sentence quotes to justify a rule, a bug or a violated guarantee.
//! - *Queried state* is the argument `value` in the answer to a `why` question: the part of the state that was asked
//!   about.
//! - A *slot* is one position in the log of Multi-Paxos.
//!
//! A method that returns `None` has no special phrase, and the value is then printed in its usual form.

use super::MessageCatalog;
use crate::model::{ABSENT_TEXT, Ballot, Datum, Log, labels};
use crate::util::text::{join, parse_number};

/// The arguments that hold the value of a slot.
const SLOT_VALUES: [&str; 7] = ["value", "decided", "command", "wish", "one", "two", "other"];
/// The roles that take the definite article.
const SOLE_ROLES: [&str; 3] = ["leader", "primary", "coordinator"];
/// The sections whose sentences quote a node's state as evidence.
const EVIDENCE_SECTIONS: [&str; 5] = ["rule.", "bug.", "guarantee.", "outlook.", "why-not."];

/// How many items of a long collection are named.
const NAMED_ITEMS: usize = 3;

/// The place in a sentence where a value appears.
struct Placeholder<'a> {
    /// The catalog key of the sentence.
    key: &'a str,
    /// The name of the argument.
    name: &'a str,
    /// Whether the value is the part of a node's state that a `why` question asks about.
    is_queried_state: bool,
    /// Whether the sentence quotes a node's state as evidence.
    is_evidence: bool,
}

impl<'a> Placeholder<'a> {
    fn new(key: &'a str, name: &'a str) -> Placeholder<'a> {
        Placeholder {
            key,
            name,
            is_queried_state: key.starts_with("why.") && name == "value",
            is_evidence: EVIDENCE_SECTIONS.iter().any(|section| key.starts_with(section)),
        }
    }

    /// Whether the value is part of a node's state, as an answer or as evidence.
    fn shows_state(&self) -> bool {
        self.is_queried_state || self.is_evidence
    }

    /// Whether the sentence says which values Paxos has chosen.
    fn lists_chosen_values(&self) -> bool {
        self.key == "why.chosen"
    }

    /// Whether an answer's value has no term or ballot before it. The general answer for any field assumes so.
    fn is_bare_value(&self) -> bool {
        let starts = ["why.decided-is", "why.chosen", "why.executed", "why.field"];
        self.key == "why.decided" || starts.iter().any(|start| self.key.starts_with(start))
    }

    /// Whether the value is a log entry with its term, or a proposal with its ballot.
    fn is_entry(&self) -> bool {
        match self.name {
            "entry" | "accepted" | "reported" => true,
            "own" | "first" | "write" => self.key.starts_with("guarantee."),
            _ => false,
        }
    }
}

/// Whether a sentence has an argument with this name that is not empty.
fn has_argument(arguments: &[(&str, Datum)], name: &str) -> bool {
    arguments.iter().any(|(argument, value)| *argument == name && *value != Datum::Nothing)
}

impl MessageCatalog {
    /// The phrase for one argument of a sentence about a run. Returns `None` if its usual form will do.
    pub(super) fn phrase(
        &self,
        key: &str,
        name: &str,
        value: &Datum,
        arguments: &[(&str, Datum)],
    ) -> Option<String> {
        let placeholder = Placeholder::new(key, name);
        let asks_for_role = placeholder.is_queried_state && ["why.role-is", "why.role-start"].contains(&key);
        if asks_for_role {
            return Some(self.role_phrase(value));
        }

        match value {
            Datum::Nothing => self.missing_value_phrase(&placeholder, arguments),
            Datum::Text(text) => self.text_phrase(&placeholder, text),
            Datum::List(items) => self.list_phrase(&placeholder, items),
            Datum::Record(parts) if placeholder.is_queried_state => Some(self.record_phrase(parts)),
            _ => self.collection_phrase(&placeholder, value),
        }
    }

    /// Names a few items of a long collection that a message carries or that serves as evidence, and counts the rest.
    /// Of slots, these are the last ones, because they are the most likely to be undecided.
    pub(super) fn abridged(&self, key: &str, name: &str, value: &Datum) -> Option<String> {
        if !labels::is_long(value) {
            return None;
        }
        let is_evidence = Placeholder::new(key, name).is_evidence;
        if !is_evidence && !key.starts_with("message.") {
            return None;
        }

        let (key, named) = match value {
            Datum::Store(store) => {
                let pairs = store.iter().take(NAMED_ITEMS).map(|(key, value)| format!("{key}={value}"));
                ("phrase.more-keys", join(pairs, &self.comma()))
            }
            Datum::Slots(slots) if is_evidence => {
                let last = slots.tail(NAMED_ITEMS);
                let phrases = last.iter().map(|(slot, value)| self.slot_phrase(*slot, value));
                ("phrase.earlier-slots", join(phrases, &self.comma()))
            }
            Datum::Slots(slots) => {
                let last = Datum::Slots(slots.tail(NAMED_ITEMS).into_iter().collect());
                ("phrase.earlier-slots", last.to_string().replace(", ", &self.comma()))
            }
            _ => return None,
        };
        let others = value.pair_count()? - NAMED_ITEMS;
        Some(self.fill(key, &[("text", named.into()), ("count", others.into())]))
    }

    /// A record in a node's state, which holds either a ballot or a position such as "index 3 from term 2".
    fn record_phrase(&self, parts: &[(&'static str, Datum)]) -> String {
        let has_ballot = parts.iter().any(|(name, _)| *name == "ballot");
        let key = if has_ballot { "table.ballot" } else { "phrase.position" };
        self.fill(key, parts)
    }

    /// A role with its article, such as "the leader" or "a follower".
    fn role_phrase(&self, role: &Datum) -> String {
        let is_sole = SOLE_ROLES.contains(&role.to_string().as_str());
        let key = if is_sole { "phrase.sole-role" } else { "phrase.shared-role" };
        self.fill(key, &[("role", role.clone())])
    }

    /// What a missing value means: "a no-op" in a slot, "no value" for a client's key, or "none" in a node's state.
    fn missing_value_phrase(
        &self,
        placeholder: &Placeholder<'_>,
        arguments: &[(&str, Datum)],
    ) -> Option<String> {
        let name = placeholder.name;
        let is_slot_value =
            SLOT_VALUES.contains(&name) && has_argument(arguments, "slot") && !has_argument(arguments, "key");
        let is_value_of_key = placeholder.key.starts_with("clients.") && ["value", "newer"].contains(&name);
        let is_empty_field = placeholder.is_queried_state || (placeholder.is_evidence && name != "value");

        let key = if is_slot_value {
            "phrase.no-op"
        } else if is_value_of_key {
            "phrase.no-value"
        } else if is_empty_field {
            "phrase.none"
        } else {
            return None;
        };
        Some(self.get(key).into())
    }

    /// The phrase for a text that is a log entry, a change of members or a read.
    fn text_phrase(&self, placeholder: &Placeholder<'_>, text: &str) -> Option<String> {
        // A quoted entry or change of members.
        if placeholder.is_evidence && placeholder.is_entry() {
            return self.entry_phrase(text);
        }
        if placeholder.is_evidence && placeholder.name == "change" {
            return Some(self.format_command(text));
        }

        // A read that occupies a slot becomes words, in place of `x?`.
        let is_read_in_slot =
            SLOT_VALUES.contains(&placeholder.name) && text.starts_with(labels::READ_PREFIX);
        if is_read_in_slot && (placeholder.is_evidence || placeholder.lists_chosen_values()) {
            return Some(self.command_phrase(text));
        }

        // A queried text may be an entry too. A bare value such as `12:30` only looks like one.
        if placeholder.is_queried_state && !placeholder.is_bare_value() {
            return self.entry_phrase(text);
        }
        None
    }

    /// The phrase for a list of chosen values, reported proposals or transactions.
    fn list_phrase(&self, placeholder: &Placeholder<'_>, items: &[Datum]) -> Option<String> {
        if placeholder.lists_chosen_values() {
            let values = items.iter().map(|item| match item {
                Datum::Nothing => self.get("phrase.no-op").to_string(),
                _ => item.to_string(),
            });
            return Some(self.with_conjunction(&join(values, ", ")));
        }

        let texts = items.iter().map(Datum::to_string);
        if placeholder.name == "reports" {
            return Some(self.join_phrases(texts.filter_map(|report| self.entry_phrase(&report))));
        }

        let asks_for_transactions =
            placeholder.is_queried_state && placeholder.key.starts_with("why.transactions");
        if placeholder.name == "transactions" || asks_for_transactions {
            return Some(self.join_phrases(texts.filter_map(|state| self.transaction_phrase(&state))));
        }
        None
    }

    /// The phrase for the collections in a node's state, such as its log or its number for each other node.
    fn collection_phrase(&self, placeholder: &Placeholder<'_>, value: &Datum) -> Option<String> {
        let phrase = match value {
            Datum::Nodes(nodes) if nodes.is_empty() && placeholder.shows_state() => {
                self.get("phrase.none").into()
            }
            Datum::Store(store) if store.iter().next().is_none() => self.get("phrase.none").into(),
            Datum::Commands(log) if placeholder.is_queried_state => self.commands_phrase(log),
            Datum::Slots(slots) if placeholder.shows_state() => {
                self.join_phrases(slots.iter().map(|(slot, value)| self.slot_phrase(*slot, value)))
            }
            Datum::Entries(entries) if placeholder.is_evidence => {
                let texts = entries.to_vec().into_iter().map(|(_, entry)| entry.to_string());
                self.join_phrases(texts.filter_map(|entry| self.entry_phrase(&entry)))
            }
            Datum::PerNode(numbers) if placeholder.shows_state() => {
                let phrases = numbers.iter().map(|(node, number)| {
                    self.fill("phrase.for-node", &[("number", number.into()), ("node", node.into())])
                });
                self.join_phrases(phrases)
            }
            _ => return None,
        };
        Some(phrase)
    }

    /// The commands of a log, without its holes.
    fn commands_phrase(&self, log: &Log) -> String {
        let mut commands = Vec::new();
        for (_, entry) in log.entries() {
            if !entry.is_hole() {
                commands.push(self.command_phrase(entry.command.as_deref().unwrap_or(ABSENT_TEXT)));
            }
        }
        self.join_phrases(commands.into_iter())
    }

    /// Joins phrases with a conjunction before the last. Without any, the result is "none".
    fn join_phrases(&self, phrases: impl Iterator<Item = String>) -> String {
        let mut phrases: Vec<String> = phrases.collect();
        let Some(last) = phrases.pop() else { return self.get("phrase.none").into() };
        if phrases.is_empty() {
            return last;
        }

        let others = join(phrases, &self.comma());
        self.fill("list.and", &[("one", others.into()), ("other", last.into())])
    }

    /// The value of a slot, as in "x=1 in slot 2". It may come with its ballot.
    fn slot_phrase(&self, slot: u64, value: &Datum) -> String {
        let proposal = match value {
            Datum::Record(parts) => self.entry_phrase(&join(parts.iter().map(|(_, part)| part), ":")),
            _ => None,
        };
        let text = proposal.unwrap_or_else(|| self.command_phrase(&value.to_string()));
        self.fill("phrase.in-slot", &[("text", text.into()), ("index", slot.into())])
    }

    /// Turns `1:abort` into "transaction 1 (aborted)".
    fn transaction_phrase(&self, text: &str) -> Option<String> {
        let (transaction, state) = text.split_once(':')?;
        let state = String::from(self.get(&format!("phrase.state-{state}")));
        let arguments = [("number", parse_number(transaction).into()), ("state", state.into())];
        Some(self.fill("phrase.transaction", &arguments))
    }

    /// Turns the entry `2:x=1` into "x=1 from term 2", and the proposal `2.n1:X` into "X from ballot 2.n1".
    fn entry_phrase(&self, entry: &str) -> Option<String> {
        let (term_or_ballot, command) = entry.split_once(':')?;
        let key = if term_or_ballot.parse::<Ballot>().is_ok() {
            "phrase.proposal"
        } else if parse_number(term_or_ballot).is_some() {
            "phrase.entry"
        } else {
            return None;
        };

        let arguments =
            [("text", self.command_phrase(command).into()), ("head", String::from(term_or_ballot).into())];
        Some(self.fill(key, &arguments))
    }

    /// A client command, with no-ops and reads in words.
    fn command_phrase(&self, command: &str) -> String {
        if [ABSENT_TEXT, labels::NO_OP].contains(&command) {
            self.get("phrase.no-op").into()
        } else if let Some(key) = command.strip_prefix(labels::READ_PREFIX) {
            let key = if key == labels::BALANCE_KEY { self.get("word.the-balance") } else { key };
            self.fill("phrase.read", &[("text", String::from(key).into())])
        } else {
            self.format_command(command)
        }
    }
}
