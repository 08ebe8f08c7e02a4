//! Short labels for messages and commands, used in diagrams and explanations.
//!
//! A label has to fit on an arrow or into a cell of a log, so it leaves out what the context supplies:
//!
//! | Command | Label | Why |
//! |---|---|---|
//! | `balance+=20` | `+20` | The bank lessons have only this key. |
//! | `socks*=2` | `socks ×2` | Any other key is named. |
//! | `read x` | `x?` | A read changes nothing. |
//! | `members=n1,n2,n3` | `n1–n3` | Consecutive nodes become a range. |
//! | `price=3` | `price=3` | It is short already. |
//!
//! [`short_command`] makes these labels, [`short_value`] extends them to any value, and [`message_label`] labels a whole message.

use super::members::{self, ListedMembers, MemberList};
use super::store::{normalize_command, split_command};
use super::{AnyEnvelope, Command, Datum, Entries, NodeId, NodeNames, NodeSet, Profile, Store, UiText};
use crate::util::text::{escape_controls, join, parse_number};

pub use super::command::READ_PREFIX;

/// The key that holds the account balance in the bank lessons.
pub const BALANCE_KEY: &str = "balance";

/// The label of an entry or a slot without a command.
pub(crate) const NO_OP: &str = "no-op";

/// The maximum number of entries that a label lists in full.
const MAX_LISTED_ENTRIES: u64 = 3;
/// The maximum number of keys or slots that a label or a sentence lists in full.
const MAX_LISTED_PAIRS: usize = 8;

/// Returns the short label of a message. `brief` formats each of its fields.
///
/// The catalog key is `message.<protocol>.<type>`. A reply with an outcome adds `-yes` or `-no`, and a rejection that a
/// higher term caused also adds `-later`. The caller sets `is_later` if it knows of such a term.
pub fn message_label(
    message: &dyn AnyEnvelope,
    profile: &Profile,
    is_later: bool,
    brief: &dyn Fn(&Datum) -> String,
) -> UiText {
    let kind = message.kind();
    let mut key = format!("message.{}.{}", profile.name, kind.script_name);
    let mut values = Vec::new();

    for (name, value) in message.fields() {
        let is_outcome = name == kind.outcome_field;
        if is_outcome {
            key.push_str(if is_positive(&value) { "-yes" } else { "-no" });
            let is_rejection = value == Datum::Flag(false);
            if is_rejection && (is_later || message.rejects_stale_term()) {
                key.push_str("-later");
            }
        }

        // The catalog abridges a long collection, because that takes words.
        let label = if is_long(&value) { value } else { field_label(name, &value, brief).into() };
        values.push((name, label));
    }
    UiText::new(key, values)
}

/// Whether a store or a list of slots has so many items that labels and sentences name a few, and count the rest.
pub(crate) fn is_long(value: &Datum) -> bool {
    value.pair_count().is_some_and(|count| count > MAX_LISTED_PAIRS)
}

/// Formats one field of a message.
fn field_label(name: &str, value: &Datum, brief: &dyn Fn(&Datum) -> String) -> String {
    match value {
        Datum::Nothing if name == "value" => String::from(NO_OP),
        Datum::Store(store) if store.iter().next().is_none() => String::from("empty"),
        // Without its key, the value would read as a version number.
        Datum::Store(store) if store.iter().all(|(key, _)| &**key != BALANCE_KEY) => value.to_string(),
        Datum::Entries(entries) => list_entries(entries, brief),
        _ => brief(value),
    }
}

/// Lists entries. Of a long list, only the first and the last are named: the first is where a log repair begins.
pub(crate) fn list_entries(entries: &Entries, brief: &dyn Fn(&Datum) -> String) -> String {
    let first = entries.prev_index() + 1;
    let last = entries.last_index();
    let label = |index: u64| brief(&entries.log().slice(index - 1, index).into());
    if entries.len() > MAX_LISTED_ENTRIES {
        format!("{},…,{}", label(first), label(last))
    } else {
        join((first..=last).map(label), ",")
    }
}

/// Formats a value as briefly as possible. For log entries, only the last command is shown.
pub fn short_value(value: &Datum, names: &NodeNames) -> String {
    match value {
        Datum::Text(text) => short_command(text, names),
        Datum::Command(command) => short_command(command.as_str(), names),
        Datum::Entry(_) | Datum::Proposal(_) => short_command(&value.to_string(), names),
        Datum::Entries(entries) => match entries.last() {
            Some(last) => entry_label(last.command.as_ref(), names),
            None => String::new(),
        },
        Datum::Nodes(nodes) => format_nodes(*nodes, names),
        Datum::Store(store) => single_value_label(store).unwrap_or_else(|| value.to_string()),
        _ => names.text(value),
    }
}

/// Formats a store that has exactly one key.
fn single_value_label(store: &Store) -> Option<String> {
    let mut pairs = store.iter();
    let (key, value) = pairs.next()?;
    if pairs.next().is_some() {
        return None;
    }
    Some(format_with_key(key, &value.to_string()))
}

/// Formats the command of a log entry. A membership change keeps its nodes: `members=n1+n2` is `members n1 → n2`.
fn entry_label(command: Option<&Command>, names: &NodeNames) -> String {
    let Some(command) = command else { return String::from(NO_OP) };
    if describe_configuration(command.as_str()).is_some() {
        return escape_controls(&names.text(command)).replacen('=', " ", 1).replace('+', " → ");
    }
    short_command(command.as_str(), names)
}

/// Like [`short_value`], but a read is spelled out.
pub(crate) fn value_in_sentence(value: &Datum, names: &NodeNames) -> String {
    let command = match value {
        Datum::Entries(entries) => {
            entries.last().and_then(|entry| Some(entry.command.as_ref()?.text().clone()))
        }
        _ => value.text().cloned(),
    };

    match command {
        Some(text) if text.starts_with(READ_PREFIX) => escape_controls(&text).into_owned(),
        _ => short_value(value, names),
    }
}

/// Describes a command. A transfer between nodes gets its own text.
pub fn describe_command(text: &str, names: &NodeNames) -> UiText {
    describe_transfer(text)
        .unwrap_or_else(|| UiText::plain("picture.command").with("text", short_command(text, names)))
}

/// The senders or the receivers of a transfer, with their total amount.
#[derive(Default)]
struct TransferSide {
    nodes: NodeSet,
    amount: u64,
}

/// Describes `n2-=30 n3+=30` as a transfer; `None` for other commands.
pub(crate) fn describe_transfer(text: &str) -> Option<UiText> {
    let mut senders = TransferSide::default();
    let mut receivers = TransferSide::default();

    for update in normalize_command(text).split_whitespace() {
        let (node, operator, amount) = split_command(update)?;
        let side = match operator {
            '-' => &mut senders,
            '+' => &mut receivers,
            _ => return None,
        };
        side.nodes.insert(node.parse().ok()?);
        side.amount = side.amount.checked_add(parse_number(amount)?)?;
    }

    if senders.amount != receivers.amount || senders.nodes.is_empty() || receivers.nodes.is_empty() {
        return None;
    }
    let description = UiText::plain("picture.transfer").with("count", senders.amount);
    Some(description.with("names", senders.nodes).with("list", receivers.nodes))
}

/// Formats a command for a link or a log cell: `balance+=20` is `+20`, `socks+=1` is `socks +1`, and
/// `read balance` is `read`.
pub fn short_command(text: &str, names: &NodeNames) -> String {
    // Long logs consist mostly of such commands, which need not be parsed.
    if names.are_standard() && is_plain_assignment(text) {
        return text.into();
    }

    let text = escape_controls(text);
    if let Some(key) = text.strip_prefix(READ_PREFIX) {
        return if key == BALANCE_KEY { String::from("read") } else { format!("{key}?") };
    }

    node_list_label(&text, names)
        .or_else(|| joint_configuration_label(&text, names))
        .or_else(|| update_label(&text))
        .unwrap_or_else(|| whole_command(&text, names))
}

/// A command that has no shorter label. A renamed list of members loses its `=`, because a [`Datum::Text`] in the form of
/// a configuration would be renamed again.
fn whole_command(command: &str, names: &NodeNames) -> String {
    let renamed = members::renamed(command, NodeNames::STANDARD, names);
    if renamed == command { command.into() } else { renamed.replacen('=', " ", 1) }
}

/// Whether a command is like `x=1`, and so is its own label.
fn is_plain_assignment(command: &str) -> bool {
    let Some((key, value)) = command.split_once('=') else { return false };
    key != BALANCE_KEY && key.bytes().chain(value.bytes()).all(|byte| byte.is_ascii_alphanumeric())
}

/// Formats a command that assigns a list of nodes: `members=n1,n2,n3` is `n1–n3`.
fn node_list_label(command: &str, names: &NodeNames) -> Option<String> {
    let (key, operator, value) = split_command(command)?;
    if operator != '=' || !value.contains(',') || value.contains(char::is_whitespace) {
        return None;
    }

    let MemberList { voters, learners } = MemberList::parse(value)?;

    // In the value of any other key, the nodes are only what a client has typed.
    let names = if members::PREFIX.strip_suffix('=') == Some(key) { names } else { NodeNames::STANDARD };
    let voters = format_nodes(voters, names);
    Some(if learners.is_empty() {
        voters
    } else {
        format!("{voters}, learner {}", format_nodes(learners, names))
    })
}

/// Formats the update of a named key: `socks*=2` is `socks ×2`. Returns `None` for a command that is best shown as it
/// is, such as `price=3`.
fn update_label(command: &str) -> Option<String> {
    let (key, operator, value) = split_command(command)?;
    let is_simple = key.chars().all(char::is_alphanumeric) && !value.contains([' ', ',', '=']);
    if is_placeholder(key) || !is_simple {
        return None;
    }

    let change = match operator {
        '=' => return (key == BALANCE_KEY).then(|| value.into()),
        '-' => format!("−{value}"),
        '*' => format!("×{value}"),
        _ => format!("{operator}{value}"),
    };
    Some(if key == BALANCE_KEY { change } else { format!("{key} {change}") })
}

/// Describes a command that changes the members of a Raft cluster; `None` for other commands.
pub(crate) fn describe_configuration(command: &str) -> Option<UiText> {
    let ListedMembers { old, new: MemberList { voters, learners } } = ListedMembers::parse(command)?;
    if let Some(old) = old {
        return Some(UiText::plain("phrase.joint").with("old", old.voters).with("new", voters));
    }

    let key = if learners.is_empty() { "phrase.members" } else { "phrase.members-and-learners" };
    Some(UiText::plain(key).with("voters", voters).with("learners", learners))
}

/// Formats the voters in Raft's entry for a joint configuration: `members=n1,n2,n3+n3,n4,n5` is `n1–n3+n3–n5`.
fn joint_configuration_label(command: &str, names: &NodeNames) -> Option<String> {
    let ListedMembers { old, new } = ListedMembers::parse(command)?;
    Some(format!("{}+{}", format_nodes(old?.voters, names), format_nodes(new.voters, names)))
}

/// Formats a node set. Three or more consecutive nodes become a range such as `n1–n5`.
fn format_nodes(nodes: NodeSet, names: &NodeNames) -> String {
    let nodes: Vec<NodeId> = nodes.iter().collect();
    // The pattern matches three or more nodes.
    let [first, _, .., last] = nodes[..] else { return names.join(nodes, " ") };

    let are_consecutive = last.index() - first.index() + 1 == nodes.len();
    if are_consecutive { names.join([first, last], "–") } else { names.join(nodes, " ") }
}

/// Whether the outcome of a reply is positive: it is neither false, 0, missing nor an empty list.
fn is_positive(outcome: &Datum) -> bool {
    // The length comes first, because listing the entries of a long message is slow.
    outcome.is_truthy() && (outcome.length() > 0 || outcome.items().is_none())
}

/// Formats a value with its key. The account key and placeholders are omitted.
fn format_with_key(key: &str, value: &str) -> String {
    if key == BALANCE_KEY || is_placeholder(key) { value.into() } else { format!("{key}: {value}") }
}

/// Whether a key is only a placeholder, such as `x` or `k1`.
fn is_placeholder(key: &str) -> bool {
    const MAX_PLACEHOLDER_BYTES: usize = 2;

    key.len() <= MAX_PLACEHOLDER_BYTES
}
