//! Parses script commands.
//!
//! A line that does not parse is [tidied](tidy), but the parser never guesses. An error gives the column and suggests the closest valid word.

mod hints;
mod names;
mod tidy;
mod time;

pub(crate) use self::hints::{verb_named, with_bugs};
pub(crate) use self::names::{forms_of, shown_verb, stored_verb, verb_aliases, verb_names};
pub(crate) use self::tidy::{leniently, verb as first_word};

use self::hints::{node_meant, unknown, with_syntax};
use self::time::{MAX_MS, at, parse_time_range, run};
use super::{Address, ClusterCommand, MemberChange, Placed, ScriptCommand, Verb};
use crate::model::lookalike::{fold_char, is_invisible};
use crate::model::text::{FENCE, number};
use crate::model::{
    AdminCommand, Diagnostic, Ends, Event, Facts, Groups, InjectedBug, Link, MessageId, MessageKind, NodeId,
    NodeSet, Profile, TimeRange, UiText,
};

/// The context that determines which words are valid.
#[derive(Clone, Copy, Debug)]
pub struct Grammar {
    /// The protocol, which defines message types, timers and injected bugs.
    pub profile: &'static Profile,
    /// The number of nodes.
    pub nodes: u8,
}

/// A word of a command.
#[derive(Clone, Copy, Debug)]
pub struct Word<'a> {
    /// The text.
    pub text: &'a str,
    /// The column in characters, from 1.
    pub column: usize,
}

/// An iterator over the remaining words of a command.
#[derive(Clone, Copy, Debug)]
pub struct CommandWords<'a> {
    line: &'a str,
    at: usize,
    start: usize,
}

impl<'a> Iterator for CommandWords<'a> {
    type Item = Word<'a>;

    fn next(&mut self) -> Option<Word<'a>> {
        let rest = self.rest();
        let length = rest.text.find(char::is_whitespace).unwrap_or(rest.text.len());
        self.at += length;
        (length > 0).then(|| Word { text: &rest.text[..length], column: rest.column })
    }
}

impl<'a> CommandWords<'a> {
    /// Creates an iterator over text that starts at column `start`, from 1.
    pub fn new(line: &'a str, start: usize) -> CommandWords<'a> {
        CommandWords { line, at: 0, start }
    }

    /// Returns the rest of the line, trimmed, without consuming it.
    pub fn rest(&mut self) -> Word<'a> {
        let left = &self.line[self.at..];
        self.at += left.len() - left.trim_start().len();
        Word { text: self.line[self.at..].trim_end(), column: self.column() }
    }

    fn column(&self) -> usize {
        self.line[..self.at].chars().count() + self.start
    }

    /// Returns the next word, or an error saying that `what` is missing.
    pub fn need(&mut self, what: &'static str) -> Result<Word<'a>, Diagnostic> {
        self.next().ok_or_else(|| Diagnostic::plain("error.missing").with("what", what).at(self.column()))
    }

    /// Fails if any word is left.
    pub fn end(&mut self) -> Result<(), Diagnostic> {
        self.next().map_or(Ok(()), |word| Err(wrong("error.too-much", word)))
    }
}

impl Word<'_> {
    /// Returns whether the word refers to a node with the keyword `leader`.
    pub fn names_leader(&self) -> bool {
        self.text.split(['>', '-', ',', '=']).any(|name| name == Facts::LEADER_KEYWORD)
    }
}

/// Creates an error about a word, at its column.
pub fn wrong(key: &'static str, word: Word<'_>) -> Diagnostic {
    Diagnostic::word(key, word.text).at(word.column)
}

/// Defines the verbs in help order. Each has its stored name and its other [names], its syntax, the words for which it
/// is suggested, and the code that parses its arguments.
macro_rules! verbs {
    (|$grammar:ident, $verb:ident, $words:ident| $(
        $name:literal $(or $alias:literal)*, $form:literal $(, suggested_for $meant:literal)? => $line:expr;
    )*) => {
        /// The verbs in the order of the help, each with its syntax.
        pub const FORMS: [(&str, &str); [$($name),*].len()] = [$(($name, $form)),*];
        /// The verbs in the order of the help.
        pub const VERBS: [&str; FORMS.len()] = [$($name),*];
        const NAMES: [&[&str]; FORMS.len()] = [$(&[$name $(, $alias)*]),*];
        const SYNONYMS: [&str; FORMS.len()] = [$(concat!("" $(, $meant)?)),*];

        fn line($grammar: &Grammar, $verb: Word<'_>, $words: &mut CommandWords<'_>) -> Result<ScriptCommand, Diagnostic> {
            Ok(match $verb.text {
                $($name $(| $alias)* => $line,)*
                _ => return Err($grammar.option_error($verb, $words).unwrap_or_else(|| unknown($verb))),
            })
        }
    };
}

verbs! { |grammar, verb, words|
    "cluster", "cluster raft nodes=5 seed=7 bug=forget-vote option=batch=1 latency=5..15"
        => ScriptCommand::Cluster(cluster(words)?);
    "plant", "plant n1 term=7 vote=n2 log=1:a,1:b" => grammar.plant(words)?;
    "given", "given n1 1,1,2 term=3 vote=n2; n2 1,1" => grammar.given(words)?;
    "deliver", "deliver n1>n2 vote #2", suggested_for "send receive" => grammar.message(Verb::Deliver, words)?;
    "drop", "drop n1>n2", suggested_for "lose discard" => grammar.message(Verb::Drop, words)?;
    "duplicate", "duplicate n1>n2 vote" => grammar.message(Verb::Duplicate, words)?;
    "hold" or "delay", "delay n1>n2" => grammar.delay(words)?;
    "release", "release n1>n2" => grammar.message(Verb::Release, words)?;
    "fire" or "timeout", "timeout n2 · fire n2 election", suggested_for "elect campaign election heartbeat" => grammar.fire(words)?;
    "request" or "write" or "propose", "write n1 x=1 · write leader x=1 · propose n1 tea",
        suggested_for "put set append submit client"
        => Event::Request(grammar.need_node(words)?, rest(words, "command")?.text.into()).into();
    "read", "read n1 x · read n1 x local", suggested_for "get query select" => grammar.read(verb, words)?;
    "again" or "retry", "retry 3 n2" => Event::Again(need_number(words)?, grammar.need_node(words)?).into();
    "compact" or "snapshot", "snapshot n1" => Event::Order(grammar.need_node(words)?, AdminCommand::Compact).into();
    "transfer", "transfer n1>n2 · transfer n2" => grammar.transfer(words)?;
    "members", "members n1,n2,n3 · members n1,n2,n3:learner" => grammar.members(words)?;
    "add", "add n4 · add n4 learner", suggested_for "join" => grammar.add(words)?;
    "promote", "promote n4" => ScriptCommand::Members(MemberChange::Promote(grammar.need_node(words)?));
    "remove", "remove n3", suggested_for "leave delete" => ScriptCommand::Members(MemberChange::Remove(grammar.need_node(words)?));
    "force", "force n1 members=n1" => grammar.force(words)?;
    "crash" or "kill", "kill n1 · kill n1,n2 · kill leader · kill all", suggested_for "stop shutdown down fail halt"
        => grammar.each(words, Event::Crash)?;
    "restart", "restart n1 · restart all", suggested_for "start boot up recover reboot revive" => grammar.each(words, Event::Restart)?;
    "wipe", "wipe n1" => grammar.each(words, Event::Wipe)?;
    "restore", "restore n1 12" => ScriptCommand::Restore(grammar.need_node(words)?, need_number(words)? as usize);
    "pause", "pause n1", suggested_for "freeze suspend sleep" => grammar.each(words, Event::Pause)?;
    "resume", "resume n1", suggested_for "continue unpause thaw" => grammar.each(words, Event::Resume)?;
    "cut" or "partition" or "isolate", "partition n1,n2 | n3 · isolate n1 · cut n1>n2 · cut n1-n2",
        suggested_for "disconnect split sever block"
        => if verb.text == "isolate" { grammar.isolate(words)? } else { grammar.cut(words)? };
    "heal", "heal · heal n1>n2 · heal n1-n2", suggested_for "connect reconnect unblock unpartition uncut"
        => Event::Heal(words.next().map(|word| grammar.link(word)).transpose()?).into();
    "slow", "slow n1>n2 200ms · slow n2 80..120ms · slow n2", suggested_for "lag latency" => grammar.slow(words)?;
    "timeouts", "timeouts n3=600..900 · timeouts n3" => grammar.timeouts(words)?;
    "step", "step · step 5", suggested_for "next tick" => ScriptCommand::Step(count(words)?);
    "run", "run 200ms · run 10s · run 0..200ms · run until EXPR within 500", suggested_for "wait play advance" => run(words)?;
    "at", "at 1200ms" => at(words)?;
    "settle", "settle" => ScriptCommand::Settle;
    "reset", "reset", suggested_for "clear anew" => ScriptCommand::Reset;
    "back", "back · back 3", suggested_for "undo rewind prev previous" => ScriptCommand::Back(count(words)?);
    "forward", "forward · forward 3", suggested_for "redo" => ScriptCommand::Forward(count(words)?);
    "goto", "goto 12" => ScriptCommand::Goto(need_number(words)?);
    "branch", "branch NAME" => ScriptCommand::Branch(words.need("name")?.text.into());
    "switch", "switch NAME" => ScriptCommand::Switch(words.need("name")?.text.into());
    "break" or "inject", "inject forget-vote", suggested_for "bug" => Event::Break(grammar.injected_bug(words)?).into();
    "mend" or "fix", "fix forget-vote" => Event::Mend(grammar.injected_bug(words)?).into();
    "expect", "expect leaders|length == 1", suggested_for "assert check" => ScriptCommand::Expect(rest(words, "expression")?);
    "show", "show · show why n2 · show why-not commit n1 3", suggested_for "print status state dump list view"
        => ScriptCommand::Show(rest(words, "pane").ok());
    "help", "help · help members", suggested_for "? h man commands" => help(words);
    "save" or "save!", "save FILE · save! FILE"
        => ScriptCommand::Save { file: rest(words, "file")?.text, replaces: verb.text.ends_with('!') };
}

/// A common synonym of `reset`.
const START_OVER: &str = "start over";

/// Parses what follows `help`: nothing, or the command to explain.
fn help(words: &mut CommandWords<'_>) -> ScriptCommand {
    const PREFIX: &str = "help ";
    rest(words, "command").map_or(ScriptCommand::Help, |Placed { text, column }| {
        let column = column.saturating_sub(PREFIX.len()).max(1);
        ScriptCommand::Show(Some(Placed { text: format!("{PREFIX}{text}"), column }))
    })
}

/// Parses a line. Returns `None` for an empty line or a comment.
pub fn parse(line: &str, grammar: &Grammar) -> Result<Option<ScriptCommand>, Diagnostic> {
    leniently(line, |line| parse_exactly(line, grammar))
}

/// Like [`parse`], for a line that is already tidy.
pub(crate) fn parse_exactly(line: &str, grammar: &Grammar) -> Result<Option<ScriptCommand>, Diagnostic> {
    grammar.parse(CommandWords::new(strip_comment(line), 1))
}

/// Removes a comment, which starts with `#` after whitespace and outside quotes. `vote #2` is not a comment.
fn strip_comment(line: &str) -> &str {
    let takes_ordinal = |verb: &str| verb == "show" || Verb::named(verb).is_some();
    let has_ordinals = line.contains('#') && takes_ordinal(&first_word(line));
    let (mut before, mut quote) = (' ', None);
    for (at, ch) in line.char_indices() {
        let rest = &line[at + ch.len_utf8()..];
        let is_ordinal = has_ordinals && rest.starts_with(|next: char| next.is_ascii_digit());
        if quote.is_some() {
            quote = quote.filter(|open| *open != ch);
        } else if matches!(ch, '\'' | '"') && !before.is_alphanumeric() && rest.contains(ch) {
            quote = Some(ch);
        } else if ch == '#' && before.is_whitespace() && !is_ordinal {
            return &line[..at];
        }
        before = ch;
    }
    line
}

/// Parses a `cluster` command, which needs no grammar. Returns `None` for other commands.
pub fn parse_cluster(line: &str) -> Result<Option<ClusterCommand>, Diagnostic> {
    let parse = |line: &str| {
        let mut words = CommandWords::new(line, 1);
        words.next();
        cluster(&mut words)
    };
    (first_word(line) == "cluster").then(|| leniently(line, parse)).transpose()
}

fn cluster(words: &mut CommandWords<'_>) -> Result<ClusterCommand, Diagnostic> {
    let mut cluster = ClusterCommand::default();
    for word in words {
        match word.text.split_once('=') {
            Some((key, value)) => cluster.pairs.push((key.into(), value.into(), word.column)),
            None if cluster.protocol.is_none() && cluster.pairs.is_empty() => {
                cluster.protocol = Some((word.text.into(), word.column));
            }
            None => return Err(wrong("error.pair", word)),
        }
    }
    Ok(cluster)
}

/// Returns whether a line is empty, only a comment, or the fence of a pasted code block.
pub fn is_blank(line: &str) -> bool {
    line.trim_start().starts_with(FENCE)
        || line
            .chars()
            .find(|ch| !ch.is_whitespace() && !is_invisible(*ch))
            .is_none_or(|first| fold_char(first) == '#')
}

impl Grammar {
    /// Parses a command. Returns `None` for an empty line or a comment.
    pub fn parse(&self, mut words: CommandWords<'_>) -> Result<Option<ScriptCommand>, Diagnostic> {
        if is_blank(words.line) {
            return Ok(None);
        } else if words.line.trim() == START_OVER {
            return Ok(Some(ScriptCommand::Reset));
        }
        let Some(verb) = words.next() else { return Ok(None) };
        let mut ahead = words;
        let arguments = ahead.rest().text;

        let line = line(self, verb, &mut words).map_err(|error| with_syntax(error, verb, arguments))?;
        words.end().map_err(|error| with_syntax(error, verb, arguments))?;
        Ok(Some(line))
    }

    /// Whether a node follows this verb.
    pub(crate) fn names_nodes(&self, verb: &str) -> bool {
        let mut forms = forms_of(stored_verb(verb).unwrap_or_default());
        forms.any(|form| form.split(' ').nth(1).is_some_and(|word| word.starts_with('n')))
    }

    /// Parses a word as a node of this cluster.
    pub fn node(&self, word: Word<'_>) -> Result<NodeId, Diagnostic> {
        node(word.text, self.nodes).map_err(|error| error.at(word.column))
    }

    /// Parses the next word as a node of this cluster.
    pub fn need_node(&self, words: &mut CommandWords<'_>) -> Result<NodeId, Diagnostic> {
        self.node(words.need("node")?)
    }

    /// Parses `n1,n2`.
    fn nodes<'a>(&self, list: Word<'a>) -> impl Iterator<Item = Result<(NodeId, Word<'a>), Diagnostic>> {
        let mut column = list.column;
        list.text.split(',').map(move |name| {
            let blanks = name.chars().take_while(|ch| ch.is_whitespace()).count();
            let word = Word { text: name.trim(), column: column + blanks };
            column += name.chars().count() + 1;
            Ok((self.node(word)?, word))
        })
    }

    pub(super) fn set(&self, list: Word<'_>) -> Result<NodeSet, Diagnostic> {
        self.nodes(list).map(|named| named.map(|(node, _)| node)).collect()
    }

    /// Parses `n1`, or `n1,n2` for the same event at each.
    fn each(
        &self,
        words: &mut CommandWords<'_>,
        event: fn(NodeId) -> Event,
    ) -> Result<ScriptCommand, Diagnostic> {
        let Placed { text, column } = rest(words, "node")?;
        let mut events: Vec<Event> = self.set(Word { text: &text, column })?.iter().map(event).collect();
        Ok(if events.len() == 1 { events.remove(0).into() } else { ScriptCommand::Each(events) })
    }

    /// Parses `n1>n2`, or `n1-n2` for both directions.
    fn link(&self, word: Word<'_>) -> Result<Link, Diagnostic> {
        let both = !word.text.contains('>') && word.text.contains('-');
        let (from, to) = self.ends(word, if both { '-' } else { '>' })?;
        if from == to { Err(wrong("error.own-link", word)) } else { Ok(Link { from, to, both }) }
    }

    /// Parses two nodes with this separator between them.
    fn ends(&self, word: Word<'_>, sign: char) -> Result<(NodeId, NodeId), Diagnostic> {
        let (from, to) = word.text.split_once(sign).ok_or_else(|| wrong("error.route", word))?;
        let column = word.column + from.chars().count() + 1;
        Ok((self.node(Word { text: from, ..word })?, self.node(Word { text: to, column })?))
    }

    fn one_of<T: Copy>(
        &self,
        known: &[T],
        name: fn(T) -> &'static str,
        word: Word<'_>,
        key: &'static str,
    ) -> Result<T, Diagnostic> {
        known.iter().copied().find(|one| name(*one) == word.text).ok_or_else(|| {
            let unknown = Diagnostic::unknown(key, word.text, known.iter().copied().map(name));
            unknown.with("protocol", self.profile.name).at(word.column)
        })
    }

    fn message(&self, verb: Verb, words: &mut CommandWords<'_>) -> Result<ScriptCommand, Diagnostic> {
        Ok(ScriptCommand::Message(verb, self.address(words)?))
    }

    /// Parses a message to hold back. With a time, as in `delay n1>n2 200ms`, the whole link becomes slow.
    fn delay(&self, words: &mut CommandWords<'_>) -> Result<ScriptCommand, Diagnostic> {
        let mut ahead = *words;
        let has_time = ahead.nth(1).is_some_and(|word| word.text.starts_with(|ch: char| ch.is_ascii_digit()));
        if has_time { self.slow(words) } else { self.message(Verb::Hold, words) }
    }

    /// Parses `n1>n2 vote #2`, `n1>n2` or `m7`.
    pub fn address(&self, words: &mut CommandWords<'_>) -> Result<Address, Diagnostic> {
        let word = words.need("message")?;
        if let Some(id) = word.text.strip_prefix('m').and_then(number) {
            return Ok(Address::Number(MessageId(id)));
        }
        let (from, to) = self.ends(word, '>')?;
        let mut words = words.peekable();
        let kind =
            words.next_if(|word| !word.text.starts_with('#')).map(|word| self.kind(word)).transpose()?;
        let ordinal = |word: Word<'_>| {
            let nth = word.text.strip_prefix('#').and_then(number).filter(|nth| *nth > 0);
            nth.ok_or_else(|| wrong("error.place", word))
        };
        Ok(Address::Route { from, to, kind, nth: words.next().map_or(Ok(1), ordinal)? })
    }

    fn kind(&self, word: Word<'_>) -> Result<&'static MessageKind, Diagnostic> {
        let kinds = self.profile.kinds;
        // The screen calls a message what the paper calls it.
        let is_script_name = kinds.iter().any(|kind| kind.line == word.text);
        if !is_script_name
            && let Some(kind) = kinds.iter().find(|kind| kind.paper.eq_ignore_ascii_case(word.text))
        {
            return Ok(kind);
        }

        self.one_of(kinds, |kind| kind.line, word, "error.kind").map_err(|unknown| {
            let traced = kinds.iter().find(|kind| kind.trace == word.text);
            Diagnostic { nearest: traced.map(|kind| kind.line.into()).or(unknown.nearest), ..unknown }
        })
    }

    fn fire(&self, words: &mut CommandWords<'_>) -> Result<ScriptCommand, Diagnostic> {
        let node = self.need_node(words)?;
        let timer =
            self.one_of(self.profile.timers, |timer| timer.name, words.need("timer")?, "error.timer")?;
        let choice = words.next().map(|word| self.node(word)).transpose()?;
        Ok(Event::Fire(node, timer, choice).into())
    }

    fn transfer(&self, words: &mut CommandWords<'_>) -> Result<ScriptCommand, Diagnostic> {
        let (from, to) = self.ends(words.need("link")?, '>')?;
        Ok(Event::Order(from, AdminCommand::Transfer(to)).into())
    }

    fn injected_bug(&self, words: &mut CommandWords<'_>) -> Result<&'static InjectedBug, Diagnostic> {
        let word = words.need("bug")?;
        injected_bug(self.profile, word.text).map_err(|error| error.at(word.column))
    }

    /// Parses `n1 balance` and an optional read mode. `stale` is another name for `local`.
    fn read(&self, verb: Word<'_>, words: &mut CommandWords<'_>) -> Result<ScriptCommand, Diagnostic> {
        let modes = self.profile.reads;
        let Some(default) = modes.first() else {
            let name = self.profile.name;
            let none = UiText::plain(format!("error.no-reads-{name}")).with("protocol", name);
            return Err(Diagnostic::new(none).at(verb.column));
        };
        let (node, key) = (self.need_node(words)?, words.need("key")?);
        let mode =
            words.next().map(|word| if word.text == "stale" { Word { text: "local", ..word } } else { word });
        let mode = mode.map(|word| self.one_of(modes, |mode| mode, word, "error.read-mode"));
        Ok(Event::Read(node, key.text.into(), mode.transpose()?.unwrap_or(default)).into())
    }

    /// Parses `n1>n2`, `n1-n2`, or groups that contain every node: `n1,n2 | n3`.
    fn cut(&self, words: &mut CommandWords<'_>) -> Result<ScriptCommand, Diagnostic> {
        let Placed { text, mut column } = rest(words, "link")?;
        if text.contains(['>', '-']) {
            return Ok(Event::Cut(self.link(Word { text: &text, column })?).into());
        }
        let (start, mut groups, mut seen) = (column, Vec::new(), NodeSet::default());
        for list in text.split('|') {
            let mut group = NodeSet::default();
            for named in self.nodes(Word { text: list, column }) {
                let (node, word) = named?;
                if !seen.insert(node) {
                    return Err(wrong("error.two-groups", word));
                }
                group.insert(node);
            }
            groups.push(group);
            column += list.chars().count() + 1;
        }

        let missing: NodeSet = NodeId::all(self.nodes).filter(|node| !seen.contains(*node)).collect();
        if !missing.is_empty() {
            let what = UiText::plain("error.no-group").with("node", missing.to_string()).with("groups", text);
            return Err(Diagnostic::new(what).at(start));
        }
        Ok(Event::Partition(Groups(groups)).into())
    }

    /// Parses the nodes to cut off from all others.
    fn isolate(&self, words: &mut CommandWords<'_>) -> Result<ScriptCommand, Diagnostic> {
        let Placed { text, column } = rest(words, "node")?;
        let isolated = self.set(Word { text: &text, column })?;
        let others: NodeSet = NodeId::all(self.nodes).filter(|node| !isolated.contains(*node)).collect();

        let groups = [isolated, others].into_iter().filter(|group| !group.is_empty());
        Ok(Event::Partition(Groups(groups.collect())).into())
    }

    /// Parses `n1>n2 200ms`, `n2 80..120ms`, or `n2` for the default.
    fn slow(&self, words: &mut CommandWords<'_>) -> Result<ScriptCommand, Diagnostic> {
        let word = words.need("slow")?;
        let is_link = word.text.contains(['>', '-']);
        let ends = if is_link { Ends::Link(self.link(word)?) } else { Ends::Node(self.node(word)?) };
        let time = |word: Word<'_>| parse_time_range(word.text).ok_or_else(|| wrong("error.slow", word));
        Ok(Event::Slow(ends, words.next().map(time).transpose()?).into())
    }

    /// Parses `n3=600..900` in milliseconds, or `n3` for the default.
    fn timeouts(&self, words: &mut CommandWords<'_>) -> Result<ScriptCommand, Diagnostic> {
        let word = words.need("node")?;
        let (name, range) =
            word.text.split_once('=').map_or((word.text, None), |(name, range)| (name, Some(range)));
        let parse = |range: &str| {
            let range = parse_time_range(range).or(TimeRange::read(range));
            let range = range.filter(|TimeRange(low, high)| 0 < *low && *high <= MAX_MS);
            range.ok_or_else(|| wrong("error.timeouts", word))
        };
        let range = range.map(parse).transpose()?;
        Ok(Event::Timeouts(self.node(Word { text: name, ..word })?, range).into())
    }
}

/// Parses a node name in a cluster of this size.
pub fn node(name: &str, nodes: u8) -> Result<NodeId, Diagnostic> {
    name.parse::<NodeId>().ok().filter(|node| node.number() <= nodes).ok_or_else(|| {
        let last = NodeId::all(nodes).next_back();
        let error = Diagnostic::word("error.node", name).with("last", last);
        Diagnostic { nearest: node_meant(name, nodes), ..error }
    })
}

/// Finds an injected bug by name.
pub fn injected_bug(profile: &Profile, name: &str) -> Result<&'static InjectedBug, Diagnostic> {
    let names = profile.bugs().map(|bug| bug.name);
    let unknown = || with_bugs(Diagnostic::unknown("error.bug", name, names), profile);
    profile.bug(name).ok_or_else(unknown)
}

fn need_number(words: &mut CommandWords<'_>) -> Result<u64, Diagnostic> {
    let word = words.need("number")?;
    number(word.text).ok_or_else(|| wrong("error.number", word))
}

/// Parses a positive count, which defaults to 1.
fn count(words: &mut CommandWords<'_>) -> Result<u64, Diagnostic> {
    let Some(word) = words.next() else { return Ok(1) };
    number(word.text).filter(|count| *count > 0).ok_or_else(|| wrong("error.count", word))
}

/// Consumes the rest of the line, which must not be empty.
pub fn rest(words: &mut CommandWords<'_>, what: &'static str) -> Result<Placed, Diagnostic> {
    let Word { text, column } = words.rest();
    words.at = words.line.len();
    if text.is_empty() {
        return Err(Diagnostic::plain("error.missing").with("what", what).at(column));
    }
    Ok(Placed { text: text.into(), column })
}

old_names!(sim::script::parse);
