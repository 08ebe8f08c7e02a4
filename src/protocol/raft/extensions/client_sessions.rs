//! Exactly-once execution of client requests (§8).
//!
//! A client that retries can get its command into the log twice. With `serials=on`, each entry carries the serial
//! number of its request, and the state machine answers a duplicate with the result of the first execution.

use crate::model::{Command, Entry, RandomSource, StoreValue};
use crate::protocol::World;
use crate::protocol::raft::{Out, Raft, SERIALS, rules};

/// The serial number of an entry that is not checked for duplicates. Requests are numbered from 1.
pub(crate) const NO_SERIAL: u64 = 0;

/// The serial number to store in the entry of a request.
pub(crate) fn serial(request: u64, world: &World) -> u64 {
    if world.config.option_is(&SERIALS, "on") { request } else { NO_SERIAL }
}

impl Raft {
    /// Executes a command, unless its request has been executed before. Returns the result.
    pub(crate) fn execute_once(
        &mut self,
        index: u64,
        entry: &Entry,
        command: &Command,
        out: &mut Out,
    ) -> Option<StoreValue> {
        if let Some((first_index, first_result)) = self.extensions.executed_requests.get(entry.request_number)
        {
            let reason = out.because(&rules::SERIAL_KNOWN).with("command", command);
            reason.with("number", entry.request_number).with("index", index).with("first", *first_index);
            return first_result.clone();
        }

        let rng = RandomSource { seed: out.world.config.seed, node: self.id, command_index: index };
        let value = self.store.write(command, rng);

        // Without the option, no entry has a serial number, and no request is remembered.
        if entry.request_number != NO_SERIAL {
            self.extensions.executed_requests.insert(entry.request_number, (index, value.clone()));
        }
        value
    }
}
