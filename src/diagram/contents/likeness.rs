//! Finds the messages in flight that share a row of the lanes, for drawing them and for selecting them.
//!
//! Messages are *alike* if they have the same kind, contents and hub, which is a request's sender or a reply's receiver.
//! A row has each link only once, so the oldest like messages on their links share a row, then the next ones, and so on.
//! There may be thousands of messages, so each is looked up in an index, and not compared with every row.

use super::ShownMessage;
use crate::model::NodeId;
use crate::protocol::news::only_travels_along;
use std::collections::BTreeMap;

/// Where a message belongs. Both numbers are below the number of messages, and mean nothing but equality.
#[derive(Clone, Copy, Debug, Default)]
pub(crate) struct Likeness {
    /// It is the same for like messages.
    pub contents: usize,
    /// It is the same for those that can share a row.
    pub row: usize,
}

/// What like messages have in common.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
struct Contents<'a> {
    hub: NodeId,
    fields: Vec<&'a str>,
    kind: &'a str,
}

impl Contents<'_> {
    fn of(message: &ShownMessage, hub: NodeId) -> Contents<'_> {
        let fields = message.fields().filter(|(name, _)| !only_travels_along(name)).map(|(_, text)| text);
        Contents { hub, fields: fields.collect(), kind: &message.label().key }
    }
}

/// The likeness of each message. Replies share one arrowhead, so those of a row also have the same `fate`.
pub(crate) fn of_messages<Fate: Copy + Ord>(messages: &[(&ShownMessage, Fate)]) -> Vec<Likeness> {
    let mut oldest_first: Vec<usize> = (0..messages.len()).collect();
    oldest_first.sort_by_key(|index| messages[*index].0.id);

    let mut numbers = BTreeMap::new();
    let mut copies = BTreeMap::new();
    let mut rows = BTreeMap::new();
    let mut found = vec![Likeness::default(); messages.len()];
    for index in oldest_first {
        let (message, fate) = messages[index];
        let is_reply = message.class().is_reply;
        let (hub, peer) = if is_reply { (message.to, message.from) } else { (message.from, message.to) };
        let contents = *numbers.entry(Contents::of(message, hub)).or_insert(index);

        let series = (contents, is_reply.then_some(fate));
        let copy: &mut usize = copies.entry((series, peer)).or_default();
        let row = *rows.entry((series, *copy)).or_insert(index);
        *copy += 1;

        found[index] = Likeness { contents, row };
    }
    found
}
