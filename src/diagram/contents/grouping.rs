//! Finds the messages in flight that share a row of the lanes, for drawing them and for selecting them.
//!
//! Messages are *alike* if they have the same kind, contents and hub, which is a request's sender or a reply's receiver.
//! A row has each link only once, so the oldest like messages on their links share a row, then the next ones, and so on.
//! There may be thousands of messages, so each is looked up in an index, and not compared with every row.

use super::ShownMessage;
use crate::model::NodeId;
use crate::protocol::classify::is_incidental_field;
use crate::sim::explore::Memo;
use std::hash::{Hash, Hasher};

/// Where a message belongs. Both numbers are below the number of messages, and mean nothing but equality.
#[derive(Clone, Copy, Debug, Default)]
pub(crate) struct GroupingKey {
    /// It is the same for like messages.
    pub content_class: usize,
    /// It is the same for those that can share a row.
    pub row_class: usize,
}

/// What like messages have in common.
struct Contents<'a> {
    hub: NodeId,
    message: &'a ShownMessage,
}

impl Contents<'_> {
    fn fields(&self) -> impl Iterator<Item = &str> {
        self.message.fields().filter(|(name, _)| !is_incidental_field(name)).map(|(_, text)| text)
    }
}

impl PartialEq for Contents<'_> {
    fn eq(&self, other: &Self) -> bool {
        self.hub == other.hub
            && self.message.has_same_wording(other.message)
            && self.fields().eq(other.fields())
    }
}

impl Eq for Contents<'_> {}

impl Hash for Contents<'_> {
    fn hash<H: Hasher>(&self, state: &mut H) {
        self.hub.hash(state);
        self.fields().for_each(|text| text.hash(state));
    }
}

/// The grouping key of each message. Replies share one arrowhead, so those of a row also have the same `fate`.
pub(crate) fn of_messages<Fate: Copy + Eq + Hash>(messages: &[(&ShownMessage, Fate)]) -> Vec<GroupingKey> {
    let mut oldest_first: Vec<usize> = (0..messages.len()).collect();
    oldest_first.sort_by_key(|index| messages[*index].0.id);

    let mut numbers = Memo::with_capacity(messages.len());
    let mut copies = Memo::with_capacity(messages.len());
    let mut rows = Memo::with_capacity(messages.len());
    let mut found = vec![GroupingKey::default(); messages.len()];
    for index in oldest_first {
        let (message, fate) = messages[index];
        let is_reply = message.class.is_reply;
        let (hub, peer) = if is_reply { (message.to, message.from) } else { (message.from, message.to) };
        let content_class = *numbers.get_or_insert(Contents { hub, message }, index);

        let series = (content_class, is_reply.then_some(fate));
        let copy: &mut usize = copies.get_or_insert((series, peer), 0);
        let row_class = *rows.get_or_insert((series, *copy), index);
        *copy += 1;

        found[index] = GroupingKey { content_class, row_class };
    }
    found
}
