//! Values in words: the phrases that the [filters](super::filter) ask for.
//!
//! A method that returns `None` has no phrase for the type of its value.

use super::MessageCatalog;
use crate::model::labels::{self, BALANCE_KEY, READ_PREFIX};
use crate::model::{ABSENT_TEXT, Ballot, Datum, Entry, Log, UiText};
use crate::util::text::join;

/// The roles that take the definite article.
const SOLE_ROLES: [&str; 3] = ["leader", "primary", "coordinator"];

/// How many items of a long collection are named.
const NAMED_ITEMS: usize = 3;

impl MessageCatalog {
    /// Turns `n1`, `n2` and `n4` into "n1, n2 and n4". Without any items, the result is "none".
    pub(super) fn with_conjunction(&self, items: impl IntoIterator<Item = String>) -> String {
        let mut items = Vec::from_iter(items);
        let Some(last) = items.pop() else { return self.get("phrase.none").into() };
        if items.is_empty() {
            return last;
        }

        let others = items.join(&self.comma());
        self.fill("list.and", &[("one", others.into()), ("other", last.into())])
    }

    /// A list of nodes that ends with "itself" if it includes the subject.
    pub(super) fn object_phrase(&self, mut nodes: Vec<String>, subject: &Datum) -> String {
        let subject = self.names().text(subject);
        if let Some(position) = nodes.iter().position(|node| *node == subject) {
            nodes.remove(position);
            nodes.push(self.get("account.itself").into());
        }
        self.with_conjunction(nodes)
    }

    /// The values that are chosen, as they were typed.
    pub(super) fn choices_phrase(&self, values: &[Datum]) -> String {
        self.with_conjunction(values.iter().map(|value| match value {
            Datum::Nothing => self.get("phrase.no-op").into(),
            _ => self.names().text(value),
        }))
    }

    /// The transactions of a node, each with its state.
    pub(super) fn transactions_phrase(&self, transactions: &[Datum]) -> String {
        self.with_conjunction(transactions.iter().filter_map(|transaction| {
            let &Datum::Transaction { number, state } = transaction else { return None };
            let state = UiText::plain(format!("phrase.state-{state}"));
            Some(self.fill("phrase.transaction", &[("number", number.into()), ("state", state.into())]))
        }))
    }

    /// A command in its short form, such as `x?` for a read.
    pub(super) fn command_label(&self, command: &str) -> String {
        match command.strip_prefix(READ_PREFIX) {
            Some(BALANCE_KEY) => format!("{}?", self.get("word.balance")),
            Some(key) => format!("{key}?"),
            None => {
                let label = labels::describe_configuration(command)
                    .unwrap_or_else(|| labels::describe_command(command, self.names()));
                self.format(&label)
            }
        }
    }

    /// A command in its short form, but a read in words.
    pub(super) fn command_phrase(&self, command: &str) -> String {
        let Some(key) = command.strip_prefix(READ_PREFIX) else { return self.command_label(command) };
        let key = if key == BALANCE_KEY { self.get("word.the-balance") } else { key };
        self.fill("phrase.read", &[("text", String::from(key).into())])
    }

    /// What a place in a log holds: a command, or a no-op.
    fn contents_phrase(&self, command: Option<&str>) -> String {
        match command {
            None | Some(ABSENT_TEXT | labels::NO_OP) => self.get("phrase.no-op").into(),
            Some(command) => self.command_phrase(command),
        }
    }

    /// The last entry of a log, as in "index 3, term 2".
    pub(super) fn log_end_phrase(&self, index: &Datum, term: &Datum) -> String {
        if let (Datum::Number(0), Datum::Number(0)) = (index, term) {
            return self.get("word.empty-log").into();
        }
        self.fill("phrase.log-end", &[("index", index.clone()), ("term", term.clone())])
    }

    /// A role with its article.
    pub(super) fn role_phrase(&self, role: &Datum) -> String {
        let is_sole = SOLE_ROLES.contains(&role.to_string().as_str());
        let key = if is_sole { "phrase.sole-role" } else { "phrase.shared-role" };
        self.fill(key, &[("role", role.clone())])
    }

    /// A part of a node's state that a question asks about.
    pub(super) fn state_phrase(&self, value: &Datum) -> Option<String> {
        match value {
            Datum::Command(command) => Some(self.command_label(command.as_str())),
            Datum::Commands(log) => Some(self.commands_phrase(log)),
            Datum::Record(parts) => {
                let has_ballot = parts.iter().any(|(name, _)| *name == "ballot");
                Some(self.fill(if has_ballot { "table.ballot" } else { "phrase.position" }, parts))
            }
            _ => self.stored_phrase(value),
        }
    }

    /// A part of a node's state that justifies a rule, a bug or a violated guarantee.
    pub(super) fn evidence_phrase(&self, value: &Datum) -> Option<String> {
        match value {
            Datum::Entries(entries) => {
                let entries = entries.to_vec();
                Some(self.with_conjunction(entries.iter().map(|(_, entry)| self.entry_phrase(entry))))
            }
            Datum::List(items) => {
                let phrases: Option<Vec<String>> =
                    items.iter().map(|item| self.stored_phrase(item)).collect();
                Some(self.with_conjunction(phrases?))
            }
            _ => self
                .abridged(value, |slot, contents| self.slot_phrase(slot, contents))
                .or_else(|| self.stored_phrase(value)),
        }
    }

    /// What a node stores, as far as it reads the same in an answer and as evidence.
    fn stored_phrase(&self, value: &Datum) -> Option<String> {
        let phrase = match value {
            Datum::Entry(entry) => self.entry_phrase(entry),
            Datum::Proposal(proposal) => self.proposal_phrase(proposal.0, &proposal.1),
            Datum::Nodes(nodes) if nodes.is_empty() => self.get("phrase.none").into(),
            Datum::Store(store) if store.iter().next().is_none() => self.get("phrase.none").into(),
            Datum::Slots(slots) => {
                self.with_conjunction(slots.iter().map(|(slot, contents)| self.slot_phrase(*slot, contents)))
            }
            Datum::PerNode(numbers) => self.with_conjunction(numbers.iter().map(|(node, number)| {
                self.fill("phrase.for-node", &[("number", number.into()), ("node", node.into())])
            })),
            _ => return None,
        };
        Some(phrase)
    }

    /// Names a few items of a long collection, and counts the rest. Of slots, these are the last ones, because they are
    /// the most likely to be undecided.
    pub(super) fn abridged(
        &self,
        value: &Datum,
        name_slot: impl Fn(u64, &Datum) -> String,
    ) -> Option<String> {
        if !labels::is_long(value) {
            return None;
        }

        let (key, named) = match value {
            Datum::Store(store) => {
                let pairs = store.iter().take(NAMED_ITEMS).map(|(key, value)| format!("{key}={value}"));
                ("phrase.more-keys", join(pairs, &self.comma()))
            }
            Datum::Slots(slots) => {
                let last = slots.tail(NAMED_ITEMS);
                let phrases = last.iter().map(|(slot, contents)| name_slot(*slot, contents));
                ("phrase.earlier-slots", join(phrases, &self.comma()))
            }
            _ => return None,
        };
        let others = value.pair_count()? - NAMED_ITEMS;
        Some(self.fill(key, &[("text", named.into()), ("count", others.into())]))
    }

    /// The commands of a log, without its holes.
    fn commands_phrase(&self, log: &Log) -> String {
        let entries = log.entries();
        let filled = entries.iter().filter(|(_, entry)| !entry.is_hole());
        self.with_conjunction(filled.map(|(_, entry)| self.contents_phrase(entry.command_text())))
    }

    /// The value of a slot, as in "x=1 in slot 2". It may come with its ballot.
    fn slot_phrase(&self, slot: u64, contents: &Datum) -> String {
        let text = match contents {
            Datum::Record(parts) if let [(_, Datum::Ballot(ballot)), (_, value)] = &parts[..] => {
                self.proposal_phrase(*ballot, value)
            }
            _ => self.contents_phrase(Some(&contents.to_string())),
        };
        self.fill("phrase.in-slot", &[("text", text.into()), ("index", slot.into())])
    }

    /// An entry, as in "x=1 from term 2". In a protocol without terms, it is only a command.
    fn entry_phrase(&self, entry: &Entry) -> String {
        if entry.term == 0
            && let Some(command) = &entry.command
        {
            return self.command_label(command.as_str());
        }

        let text = self.contents_phrase(entry.command_text());
        self.fill("phrase.entry", &[("text", text.into()), ("head", entry.term.into())])
    }

    /// A proposal, as in "X from ballot 2.n1".
    fn proposal_phrase(&self, ballot: Ballot, value: &Datum) -> String {
        let text = self.contents_phrase(value.text().map(|command| &**command));
        self.fill("phrase.proposal", &[("text", text.into()), ("head", ballot.into())])
    }
}
