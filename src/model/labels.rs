//! Short labels for messages and commands, used in diagrams and explanations.

use super::store::{normalize_command, split};
use super::text::{join, number, plain};
use super::{AnyEnvelope, Command, Datum, Entries, NodeId, NodeSet, Profile, UiText};

/// The prefix of an entry that only reads a key.
pub const READ: &str = "read ";
/// The key that holds the account balance in the bank lessons.
pub const ACCOUNT: &str = "balance";

/// The label of an entry or a slot without a command.
pub(crate) const NO_OP: &str = "no-op";

/// The maximum number of entries that a label lists in full.
const MAX_LISTED_ENTRIES: u64 = 3;

/// Returns the short label of a message. `is_later` selects the variant for a rejection caused by a higher
/// term.
pub fn message(
    message: &dyn AnyEnvelope,
    profile: &Profile,
    is_later: bool,
    brief: &dyn Fn(&Datum) -> String,
) -> UiText {
    let kind = message.kind();
    let mut key = format!("message.{}.{}", profile.name, kind.line);
    let mut values = Vec::new();
    for (name, value) in message.fields() {
        if name == kind.tells {
            key.push_str(if is_something(&value) { "-yes" } else { "-no" });
            if (is_later || message.refuses_old_term()) && value == Datum::from(false) {
                key.push_str("-later");
            }
        }
        let label = match &value {
            Datum::Nothing if name == "value" => String::from(NO_OP),
            Datum::Store(store) if store.iter().next().is_none() => String::from("empty"),
            Datum::Entries(entries) => list_entries(entries, brief),
            value => brief(value),
        };
        values.push((name, label.into()));
    }
    UiText { key: key.into(), values }
}

/// Whether a label from [`message`] is that of a rejection.
pub(crate) fn is_rejection(label: &UiText) -> bool {
    [".no", "reply-no", "reply-no-later", "refuse"].iter().any(|end| label.key.ends_with(end))
}

/// Lists entries. Of a long list, only the first and the last are named: the first is where a log repair begins.
pub(crate) fn list_entries(entries: &Entries, brief: &dyn Fn(&Datum) -> String) -> String {
    let (first, last) = (entries.after() + 1, entries.last_index());
    let label = |index: u64| brief(&entries.log().slice(index - 1, index).into());
    if entries.len() > MAX_LISTED_ENTRIES {
        format!("{},…,{}", label(first), label(last))
    } else {
        join((first..=last).map(label), ",")
    }
}

/// Formats a value as briefly as possible. For log entries, only the last command is shown.
pub fn brief(value: &Datum) -> String {
    match value {
        Datum::Text(text) => command(text),
        Datum::Entries(entries) => {
            let label = |text: Option<Command>| match text {
                None => String::from(NO_OP),
                Some(text) if configuration(&text).is_some() => {
                    plain(&text).replacen('=', " ", 1).replace('+', " → ")
                }
                Some(text) => command(&text),
            };
            entries.to_vec().pop().map_or_else(String::new, |(_, entry)| label(entry.command))
        }
        Datum::Nodes(nodes) => names(*nodes),
        Datum::Store(store) => {
            let mut stored = store.iter();
            match (stored.next(), stored.next()) {
                (Some((name, stored)), None) => named(name, &stored.to_string()),
                _ => value.to_string(),
            }
        }
        other => other.to_string(),
    }
}

/// Like [`brief`], but a read is spelled out.
pub(crate) fn in_sentence(value: &Datum) -> String {
    let command = match value {
        Datum::Text(text) => Some(text.clone()),
        Datum::Entries(entries) => entries.to_vec().pop().and_then(|(_, entry)| entry.command),
        _ => None,
    };
    command
        .filter(|text| text.starts_with(READ))
        .map_or_else(|| brief(value), |text| plain(&text).into_owned())
}

/// Describes a command. A transfer between nodes gets its own text.
pub fn change(text: &str) -> UiText {
    transfer(text).unwrap_or_else(|| UiText::plain("picture.command").with("text", command(text)))
}

/// Describes `n2-=30 n3+=30` as a transfer; `None` for other commands.
pub(crate) fn transfer(text: &str) -> Option<UiText> {
    let (mut senders, mut receivers) = ((NodeSet::default(), 0_u64), (NodeSet::default(), 0_u64));
    for word in normalize_command(text).split_whitespace() {
        let (name, sign, count) = split(word)?;
        let side = match sign {
            '-' => &mut senders,
            '+' => &mut receivers,
            _ => return None,
        };
        side.0.insert(name.parse().ok()?);
        side.1 = side.1.checked_add(number(count)?)?;
    }
    let is_balanced = senders.1 == receivers.1 && !senders.0.is_empty() && !receivers.0.is_empty();
    let saying = || UiText::plain("picture.transfer").with("count", senders.1);
    is_balanced.then(|| saying().with("names", senders.0).with("list", receivers.0))
}

/// Formats a command for a link or a log cell: `balance+=20` is `+20`, `socks+=1` is `socks +1`, and a read
/// is `?`.
pub fn command(text: &str) -> String {
    let text = plain(text);
    if let Some(name) = text.strip_prefix(READ) {
        return if name == ACCOUNT { String::from("?") } else { format!("{name}?") };
    }
    let servers = |value: &str| value.split(',').map(str::parse::<NodeId>).collect::<Result<NodeSet, ()>>();
    if let Some((_, '=', value)) = split(&text).filter(|(.., value)| value.contains(','))
        && let Ok(servers) = servers(value)
    {
        return names(servers);
    }
    if let Some(label) = joint_configuration(&text) {
        return label;
    }
    let is_long = |(name, _, value): &(&str, char, &str)| {
        !is_short(name) && name.chars().all(char::is_alphanumeric) && !value.contains([' ', ',', '='])
    };
    let Some((name, sign, value)) = split(&text).filter(is_long) else { return text.into_owned() };
    let change = match sign {
        '=' => return named(name, value),
        '-' => format!("−{value}"),
        '*' => format!("×{value}"),
        _ => format!("{sign}{value}"),
    };
    if name == ACCOUNT { change } else { format!("{name} {change}") }
}

/// Describes a command that changes the members of a Raft cluster; `None` for other commands.
pub(crate) fn configuration(command: &str) -> Option<UiText> {
    let list = |list: &str| {
        let (mut voters, mut learners) = (NodeSet::default(), NodeSet::default());
        for word in list.split(',').map(str::trim) {
            let learner = word.strip_suffix(":learner");
            if learner.is_some() { &mut learners } else { &mut voters }
                .insert(learner.unwrap_or(word).parse().ok()?);
        }
        (!voters.is_empty()).then_some((voters, learners))
    };
    let lists = command.strip_prefix("members=")?;
    if let Some((old, new)) = lists.split_once('+') {
        return Some(UiText::plain("phrase.joint").with("old", list(old)?.0).with("new", list(new)?.0));
    }
    let (voters, learners) = list(lists)?;
    let key = if learners.is_empty() { "phrase.members" } else { "phrase.members-and-learners" };
    Some(UiText::plain(key).with("voters", voters).with("learners", learners))
}

/// Formats the voters in Raft's entry for a joint configuration: `members=n1,n2,n3+n3,n4,n5` is `n1–n3+n3–n5`.
fn joint_configuration(command: &str) -> Option<String> {
    let (old, new) = command.strip_prefix("members=")?.split_once('+')?;
    let voters = |list: &str| {
        let voters = list.split(',').map(str::trim).filter(|name| !name.ends_with(":learner"));
        voters.map(|name| name.parse::<NodeId>().ok()).collect::<Option<NodeSet>>().map(names)
    };
    Some(format!("{}+{}", voters(old)?, voters(new)?))
}

/// Formats a node set. Consecutive nodes become a range such as `n1–n5`.
fn names(nodes: NodeSet) -> String {
    let all: Vec<NodeId> = nodes.iter().collect();
    match all.as_slice() {
        [first, _, .., last] if last.index() - first.index() + 1 == all.len() => format!("{first}–{last}"),
        _ => join(all, " "),
    }
}

fn is_something(value: &Datum) -> bool {
    value.is_truthy() && value.items().is_none_or(|items| !items.is_empty())
}

/// Formats a value with its key. The account key and keys of up to two bytes are omitted.
fn named(name: &str, value: &str) -> String {
    if name == ACCOUNT || is_short(name) { value.into() } else { format!("{name}: {value}") }
}

fn is_short(name: &str) -> bool {
    name.len() <= 2
}
