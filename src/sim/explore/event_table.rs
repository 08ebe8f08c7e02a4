//! The numbers of the events at nodes.
//!
//! A move refers to its event by an index into one list. The list begins with rows that have one event for each node,
//! so the number of such an event can be computed without locking the shared tables. With three nodes, two requests and
//! a read, it looks like this:
//!
//! ```text
//!             n1  n2  n3
//! crash        0   1   2
//! restart      3   4   5
//! request 0    6   7   8
//! request 1    9  10  11
//! read        12  13  14
//! ```
//!
//! Timeouts are appended to the list as the search finds them.

use super::SearchGoal;
use super::numbers::EventNumber;
use crate::model::{Command, Config, Event, SearchRead};

const CRASH_ROW: usize = 0;
const RESTART_ROW: usize = 1;
const FIRST_REQUEST_ROW: usize = 2;

/// A kind of event that has a row in the table.
#[derive(Clone, Copy)]
pub enum EventRow {
    Crash,
    Restart,
    /// The request for the command with this index.
    Request {
        index: usize,
    },
    Read,
}

/// The size of the table's rows and the number of its requests, which determine the number of each event.
#[derive(Clone, Copy, Debug)]
pub struct EventLayout {
    pub nodes: usize,
    pub requests: usize,
}

impl EventLayout {
    /// Returns the number of a node's event in a row.
    #[inline]
    pub fn number(self, row: EventRow, node_index: usize) -> EventNumber {
        let row_index = match row {
            EventRow::Crash => CRASH_ROW,
            EventRow::Restart => RESTART_ROW,
            EventRow::Request { index } => FIRST_REQUEST_ROW + index,
            EventRow::Read => FIRST_REQUEST_ROW + self.requests,
        };
        EventNumber::at(row_index * self.nodes + node_index)
    }

    /// Whether an event is in one of the rows of requests. The read is not.
    #[inline]
    pub fn is_request(self, event: EventNumber) -> bool {
        let request_rows = FIRST_REQUEST_ROW..FIRST_REQUEST_ROW + self.requests;
        request_rows.contains(&self.row_index(event))
    }

    /// Returns how many rows of requests precede the row of a request or of the read.
    pub fn request_rows_before(self, event: EventNumber) -> usize {
        self.row_index(event).saturating_sub(FIRST_REQUEST_ROW)
    }

    #[inline]
    fn row_index(self, event: EventNumber) -> usize {
        event.index() / self.nodes
    }
}

/// Returns the events of all rows, in the order of their numbers.
pub fn all_events(
    config: &Config,
    commands: &[Command],
    read: Option<&SearchRead>,
    goal: &dyn SearchGoal,
) -> Vec<Event> {
    let mut events = Vec::new();
    events.extend(config.node_ids().map(Event::Crash));
    events.extend(config.node_ids().map(Event::Restart));
    for command in commands {
        let command_for = |node| goal.fixed_command_for(node).unwrap_or_else(|| command.clone());
        events.extend(config.node_ids().map(|node| Event::Request(node, command_for(node))));
    }
    if let Some(read) = read {
        events.extend(config.node_ids().map(|node| Event::Read(node, read.key.clone(), read.mode)));
    }
    events
}
