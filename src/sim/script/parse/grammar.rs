//! Parses the arguments of commands: nodes, links, messages, timers and the like.
//!
//! Each method consumes the words that it needs. Which of them are valid depends on the protocol and on the size of the
//! cluster, which a [`Grammar`] holds.

use super::hints::{intended_node, list_known_bugs};
use super::time::{MAX_MS, parse_time_range};
use super::words::{CommandWords, Word, bad_argument, error_at, expect_rest, list_items, ordinal};
use crate::model::id::MAX_ROUND;
use crate::model::{
    AdminCommand, Diagnostic, ErrorKind, Event, InjectedBug, Link, LinkSelection, MessageId, MessageKind,
    NodeId, NodeNames, NodeSet, PartitionGroups, Profile, ReadMode, TimeRange, UiText,
};
use crate::protocol::plant;
use crate::sim::script::{MessageAction, MessageSelector, Routes, ScriptCommand};
use crate::util::text::{distinct, parse_number};

/// The timers that sentences call by another name: that name, and the timer's own.
const TIMER_ALIASES: [(&str, &str); 3] =
    [("failover", "takeover"), ("vote", "patience"), ("inquiry", "inquire")];

/// The context that determines which words are valid.
#[derive(Clone, Debug)]
pub struct Grammar {
    /// The protocol, which defines message types, timers and injected bugs.
    pub profile: &'static Profile,
    /// The number of nodes.
    pub nodes: u8,
    /// What the nodes are called.
    pub names: NodeNames,
}

impl Grammar {
    /// The grammar of a cluster whose nodes have the standard names.
    pub fn new(profile: &'static Profile, nodes: u8) -> Grammar {
        Grammar { profile, nodes, names: NodeNames::default() }
    }

    /// Parses a word as a node of this cluster.
    pub fn parse_node(&self, word: Word<'_>) -> Result<NodeId, Diagnostic> {
        parse_node(word.text, self.nodes, &self.names).map_err(|error| error.at_column(word.column))
    }

    /// Parses the next word as a node of this cluster.
    pub fn expect_node(&self, words: &mut CommandWords<'_>) -> Result<NodeId, Diagnostic> {
        self.parse_node(words.expect_word("node")?)
    }

    /// Parses `n1,n2`.
    pub(in crate::sim::script) fn node_set(&self, list: Word<'_>) -> Result<NodeSet, Diagnostic> {
        list_items(list).map(|word| self.parse_node(word)).collect()
    }

    /// Parses `n1`, or `n1,n2` for the same event at each.
    pub(super) fn at_each_node(
        &self,
        words: &mut CommandWords<'_>,
        event: fn(NodeId) -> Event,
    ) -> Result<ScriptCommand, Diagnostic> {
        let nodes = self.node_set(expect_rest(words, "node")?.as_word())?;

        Ok(command_for(nodes.iter().map(event)))
    }

    /// Parses `n1>n2`, or `n1-n2` for both directions. Either end may be a list of nodes.
    fn links(&self, word: Word<'_>) -> Result<Vec<Link>, Diagnostic> {
        let is_two_way = !word.text.contains('>') && word.text.contains('-');
        let [senders, receivers] = ends(word, if is_two_way { '-' } else { '>' })?;
        let (senders, receivers) = (self.node_list(senders)?, self.node_list(receivers)?);

        let mut links = Vec::new();
        for &from in &senders {
            let others = receivers.iter().filter(|to| **to != from);
            links.extend(others.map(|&to| Link { from, to, is_two_way }));
        }
        if links.is_empty() {
            return Err(bad_argument("error.own-link", word));
        }
        Ok(links)
    }

    /// Parses `n1>n2`.
    fn node_pair(&self, word: Word<'_>) -> Result<(NodeId, NodeId), Diagnostic> {
        let [from, to] = ends(word, '>')?;
        Ok((self.parse_node(from)?, self.parse_node(to)?))
    }

    /// Finds the candidate that a word names. Otherwise it fails with `error_key`, and lists all names.
    fn one_of<T: Copy>(
        &self,
        candidates: &[T],
        name_of: fn(T) -> &'static str,
        word: Word<'_>,
        error_key: &'static str,
    ) -> Result<T, Diagnostic> {
        if let Some(found) = candidates.iter().find(|&&candidate| name_of(candidate) == word.text) {
            return Ok(*found);
        }

        let names = candidates.iter().copied().map(name_of);
        Err(Diagnostic::unknown_word(error_key, word.text, names)
            .with("protocol", self.profile.name)
            .at_column(word.column))
    }

    /// Parses the messages that a verb such as `deliver` acts on. Either end of the route may be a list of nodes.
    pub(super) fn message(
        &self,
        verb: MessageAction,
        words: &mut CommandWords<'_>,
    ) -> Result<ScriptCommand, Diagnostic> {
        let mut after_route = *words;
        let route = after_route.expect_word("message")?;
        if !route.text.contains(',') {
            return Ok(ScriptCommand::Message(verb, self.parse_selector(words)?));
        }
        *words = after_route;

        let [senders, receivers] = ends(route, '>')?;
        let (senders, receivers) = (self.node_list(senders)?, self.node_list(receivers)?);
        let (kind, nth) = self.kind_and_position(words)?;
        Ok(ScriptCommand::Messages(verb, Routes { senders, receivers, kind, nth }))
    }

    /// Parses `n2,n1`, and keeps the order.
    fn node_list(&self, list: Word<'_>) -> Result<Vec<NodeId>, Diagnostic> {
        let nodes: Vec<NodeId> =
            list_items(list).map(|word| self.parse_node(word)).collect::<Result<_, _>>()?;
        Ok(distinct(nodes))
    }

    /// Parses a message to hold back. With a time, as in `delay n1>n2 200ms`, the whole link becomes slow.
    pub(super) fn delay(&self, words: &mut CommandWords<'_>) -> Result<ScriptCommand, Diagnostic> {
        let mut lookahead = *words;
        let second_argument = lookahead.nth(1);
        let has_time =
            second_argument.is_some_and(|word| word.text.starts_with(|ch: char| ch.is_ascii_digit()));
        if has_time { self.slow(words) } else { self.message(MessageAction::Hold, words) }
    }

    /// Parses `n1>n2 vote #2`, `n1>n2` or `m7`.
    pub fn parse_selector(&self, words: &mut CommandWords<'_>) -> Result<MessageSelector, Diagnostic> {
        let word = words.expect_word("message")?;
        if let Some(id) = word.text.strip_prefix('m').and_then(parse_number) {
            return Ok(MessageSelector::Id(MessageId(id)));
        }
        let (from, to) = self.node_pair(word)?;

        let (kind, nth) = self.kind_and_position(words)?;
        Ok(MessageSelector::Route { from, to, kind, nth })
    }

    /// Parses `vote #2`. Both parts are optional.
    fn kind_and_position(
        &self,
        words: &mut CommandWords<'_>,
    ) -> Result<(Option<&'static MessageKind>, u64), Diagnostic> {
        let mut words = words.peekable();
        let kind = match words.next_if(|word| !word.text.starts_with('#')) {
            Some(word) => Some(self.message_kind(word)?),
            None => None,
        };
        let nth = match words.next() {
            Some(word) => ordinal(word)?,
            None => 1,
        };
        Ok((kind, nth))
    }

    /// Parses a message type, by its name in scripts or in the paper.
    fn message_kind(&self, word: Word<'_>) -> Result<&'static MessageKind, Diagnostic> {
        let message_kinds = self.profile.message_kinds;
        let mut error = match self.one_of(message_kinds, |kind| kind.script_name, word, "error.kind") {
            Ok(kind) => return Ok(kind),
            Err(error) => error,
        };

        // The screen calls a message what the paper calls it.
        if let Some(kind) = message_kinds.iter().find(|kind| kind.paper_name.eq_ignore_ascii_case(word.text))
        {
            return Ok(kind);
        }

        // Most textbooks call Paxos's Propose an accept request.
        if word.text == "accept"
            && let Some(kind) = message_kinds.iter().find(|kind| kind.trace_name == word.text)
        {
            return Ok(kind);
        }

        // Any other name in traces is not accepted, but it shows which type is meant.
        if let Some(kind) = message_kinds.iter().find(|kind| kind.trace_name == word.text) {
            error.suggestion = Some(kind.script_name.into());
        }
        Err(error)
    }

    /// Parses `n2 election`, followed by another node if the timer offers a choice. A node alone stands for the
    /// protocol's first timer.
    pub(super) fn fire(&self, words: &mut CommandWords<'_>) -> Result<ScriptCommand, Diagnostic> {
        let node = self.expect_node(words)?;
        let mut lookahead = *words;
        if let (None, Some(timer)) = (lookahead.next(), self.profile.timers.first()) {
            return Ok(Event::Timeout(node, timer, None).into());
        }

        let mut timer_name = words.expect_word("timer")?;
        for (alias, name) in TIMER_ALIASES {
            if alias == timer_name.text && self.profile.timers.iter().any(|timer| timer.name == name) {
                timer_name.text = name;
            }
        }

        let timer = self.one_of(self.profile.timers, |timer| timer.name, timer_name, "error.timer")?;
        let choice = words.next().map(|word| self.parse_node(word)).transpose()?;
        Ok(Event::Timeout(node, timer, choice).into())
    }

    /// Parses `n1>n2`: the leader, and the node that should take over.
    pub(super) fn transfer(&self, words: &mut CommandWords<'_>) -> Result<ScriptCommand, Diagnostic> {
        let (from, to) = self.node_pair(words.expect_word("link")?)?;
        Ok(Event::Admin(from, AdminCommand::TransferLeadership(to)).into())
    }

    /// Parses the next word as the name of an injected bug.
    pub(super) fn need_bug(&self, words: &mut CommandWords<'_>) -> Result<&'static InjectedBug, Diagnostic> {
        let word = words.expect_word("bug")?;
        injected_bug(self.profile, word.text).map_err(|error| error.at_column(word.column))
    }

    /// Parses a node, and takes the rest of the line as the client's command.
    pub(super) fn request(&self, words: &mut CommandWords<'_>) -> Result<ScriptCommand, Diagnostic> {
        let node = self.expect_node(words)?;
        let command = expect_rest(words, "command")?;
        Ok(Event::Request(node, command.text.into()).into())
    }

    /// Parses `n4 7`. The round may also be written as the whole ballot: `7.n4` or `7.4`.
    pub(super) fn ballot(&self, words: &mut CommandWords<'_>) -> Result<ScriptCommand, Diagnostic> {
        let node = self.expect_node(words)?;
        let word = words.expect_word("number")?;
        let own_ballot = plant::parse_ballot(word.text).filter(|ballot| ballot.proposer == node);
        match parse_number(word.text).or(own_ballot.map(|ballot| ballot.round)) {
            Some(round @ 1..=MAX_ROUND) => Ok(Event::Admin(node, AdminCommand::SetNextRound(round)).into()),
            _ => Err(error_at("error.round", word).with("most", MAX_ROUND).with("node", node)),
        }
    }

    /// Parses `n1 balance` and an optional read mode. `stale` is another name for `local`.
    pub(super) fn read(
        &self,
        verb: Word<'_>,
        words: &mut CommandWords<'_>,
    ) -> Result<ScriptCommand, Diagnostic> {
        let modes = self.profile.read_modes;
        let Some(&default_mode) = modes.first() else {
            let name = self.profile.name;
            let message = UiText::plain(format!("error.no-reads-{name}")).with("protocol", name);
            return Err(Diagnostic::new(message).at_column(verb.column));
        };

        let node = self.expect_node(words)?;
        let key = words.expect_word("key")?;
        let mode = match words.next() {
            Some(word) => {
                let text = if word.text == "stale" { "local" } else { word.text };
                self.one_of(modes, ReadMode::name, Word { text, ..word }, "error.read-mode")?
            }
            None => default_mode,
        };
        Ok(Event::Read(node, key.text.into(), mode).into())
    }

    /// Parses links or the groups of a partition.
    pub(super) fn cut(&self, words: &mut CommandWords<'_>) -> Result<ScriptCommand, Diagnostic> {
        let argument = expect_rest(words, "link")?;
        let word = argument.as_word();

        if !is_link(word) {
            return Ok(Event::Partition(self.groups(word)?).into());
        }
        Ok(command_for(self.links(word)?.into_iter().map(Event::Cut)))
    }

    /// Parses the links to heal. Without any, all links are healed.
    pub(super) fn heal(&self, words: &mut CommandWords<'_>) -> Result<ScriptCommand, Diagnostic> {
        let Some(word) = words.next() else { return Ok(Event::Heal(None).into()) };
        Ok(command_for(self.links(word)?.into_iter().map(|link| Event::Heal(Some(link)))))
    }

    /// Parses `n1,n2 | n3`. Every node must be in exactly one group.
    fn groups(&self, argument: Word<'_>) -> Result<PartitionGroups, Diagnostic> {
        let mut groups = Vec::new();
        let mut seen = NodeSet::default();
        let mut column = argument.column;

        for list in argument.text.split('|') {
            let mut group = NodeSet::default();
            for word in list_items(Word { text: list, column }) {
                let node = self.parse_node(word)?;
                if !seen.insert(node) {
                    return Err(bad_argument("error.two-groups", word));
                }
                group.insert(node);
            }
            groups.push(group);
            column += list.chars().count() + 1;
        }

        let missing = self.nodes_except(seen);
        if !missing.is_empty() {
            return Err(Diagnostic::from_key("error.no-group")
                .with("node", self.names.text(&missing))
                .with("groups", argument.text.to_string())
                .at_column(argument.column));
        }
        Ok(PartitionGroups(groups))
    }

    /// Returns the nodes of the cluster that are not in a set.
    fn nodes_except(&self, excluded: NodeSet) -> NodeSet {
        NodeId::all(self.nodes).filter(|&node| !excluded.contains(node)).collect()
    }

    /// Parses the nodes to cut off from all others.
    pub(super) fn isolate(&self, words: &mut CommandWords<'_>) -> Result<ScriptCommand, Diagnostic> {
        let isolated = self.node_set(expect_rest(words, "node")?.as_word())?;
        let others = self.nodes_except(isolated);

        let groups = [isolated, others].into_iter().filter(|group| !group.is_empty());
        Ok(Event::Partition(PartitionGroups(groups.collect())).into())
    }

    /// Parses `n1>n2 200ms`, `n2 80..120ms`, or `n2` for the default.
    pub(super) fn slow(&self, words: &mut CommandWords<'_>) -> Result<ScriptCommand, Diagnostic> {
        let word = words.expect_word("slow")?;
        let selections = if is_link(word) {
            self.links(word)?.into_iter().map(LinkSelection::Link).collect()
        } else {
            vec![LinkSelection::Node(self.parse_node(word)?)]
        };

        let latency = match words.next() {
            Some(word) => Some(parse_time_range(word.text).ok_or_else(|| error_at("error.slow", word))?),
            None => None,
        };
        Ok(command_for(selections.into_iter().map(|links| Event::SetLatency(links, latency))))
    }

    /// Parses `n3=600..900` in milliseconds, or `n3` for the default.
    pub(super) fn timeouts(&self, words: &mut CommandWords<'_>) -> Result<ScriptCommand, Diagnostic> {
        let word = words.expect_word("node")?;
        let Some((name, range)) = word.text.split_once('=') else {
            return Ok(Event::SetTimeouts(self.parse_node(word)?, None).into());
        };

        // The unit is optional here.
        let range = parse_time_range(range)
            .or_else(|| TimeRange::parse(range))
            .filter(|&TimeRange(low, high)| low > 0 && high <= MAX_MS)
            .ok_or_else(|| error_at("error.timeouts", word))?;
        let node = self.parse_node(Word { text: name, ..word })?;
        Ok(Event::SetTimeouts(node, Some(range)).into())
    }
}

/// The command for one event, or for the same event at several nodes or links.
fn command_for(events: impl Iterator<Item = Event>) -> ScriptCommand {
    let mut events: Vec<Event> = events.collect();
    if events.len() == 1 { events.remove(0).into() } else { ScriptCommand::AtEachNode(events) }
}

/// The parts of a word before and after a separator.
fn ends(word: Word<'_>, separator: char) -> Result<[Word<'_>; 2], Diagnostic> {
    let (first, second) = word.text.split_once(separator).ok_or_else(|| bad_argument("error.route", word))?;
    let second_column = word.column + first.chars().count() + 1;
    Ok([Word { text: first, ..word }, Word { text: second, column: second_column }])
}

/// Whether a word is meant as a link rather than as nodes.
fn is_link(word: Word<'_>) -> bool {
    word.text.contains(['>', '-'])
}

/// Parses a node name in a cluster of this size.
pub fn parse_node(name: &str, nodes: u8, names: &NodeNames) -> Result<NodeId, Diagnostic> {
    if let Some(node) = names.parse(name).or_else(|| NodeId::from_exam_name(name))
        && node.number() <= nodes
    {
        return Ok(node);
    }

    let last_node = NodeId::all(nodes).next_back();
    let error = if names.are_standard() {
        Diagnostic::about_word("error.node", name).with("last", last_node)
    } else {
        Diagnostic::about_word("error.named-node", name).with("nodes", NodeSet::full(nodes))
    };
    let error = error.of_kind(ErrorKind::UnknownNode);
    Err(Diagnostic { suggestion: intended_node(name, nodes).map(|node| names.of(node).into()), ..error })
}

/// Finds an injected bug by name.
pub fn injected_bug(profile: &Profile, name: &str) -> Result<&'static InjectedBug, Diagnostic> {
    profile.bug(name).ok_or_else(|| {
        let names = profile.bugs().map(|bug| bug.name);
        list_known_bugs(
            Diagnostic::unknown_word("error.bug", name, names).of_kind(ErrorKind::UnknownBug),
            profile,
        )
    })
}
