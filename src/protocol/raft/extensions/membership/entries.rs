//! Finds the configuration entries of a log without reading all of it in each step.

use crate::model::{Command, Log};
use rpds::ListSync;

/// The entries of a log that look like changes of the members.
#[derive(Clone, Debug, Default)]
pub(super) struct ChangeEntries {
    log: Log,
    /// Their indexes, from the highest.
    indexes: ListSync<u64>,
}

impl ChangeEntries {
    /// Those of another log. Only the entries that the two logs do not share are read.
    pub fn of_log(&self, log: &Log) -> ChangeEntries {
        let last_shared = self.log.common_prefix_len(log);
        let mut indexes = self.indexes.clone();
        while indexes.first().is_some_and(|index| *index > last_shared) {
            indexes.drop_first_mut();
        }

        for (index, entry) in log.slice(last_shared, log.last_index()).to_vec() {
            if entry.command.as_ref().is_some_and(Command::is_change_of_members) {
                indexes.push_front_mut(index);
            }
        }
        ChangeEntries { log: log.clone(), indexes }
    }

    /// The indexes up to this one, from the highest.
    pub fn up_to(&self, last: u64) -> impl Iterator<Item = u64> {
        self.indexes.iter().copied().filter(move |index| *index <= last)
    }
}
