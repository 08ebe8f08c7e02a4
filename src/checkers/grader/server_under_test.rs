//! The server under test, and what is known about it.

use crate::model::{ErrorKind, ExternalProgram, ProgramError};
use std::collections::BTreeSet;
use std::sync::Arc;

/// The server under test.
pub(crate) struct ServerUnderTest<'a> {
    start: &'a dyn Fn() -> Arc<dyn ExternalProgram>,
    pub(crate) program: Arc<dyn ExternalProgram>,
    /// The types of messages to which it is known to add fields.
    pub(super) extended_types: BTreeSet<String>,
}

impl<'a> ServerUnderTest<'a> {
    /// `start` starts the server. It is called again if the server may have crashed for lack of its extra fields.
    pub(crate) fn new(start: &'a dyn Fn() -> Arc<dyn ExternalProgram>) -> ServerUnderTest<'a> {
        ServerUnderTest { start, program: start(), extended_types: BTreeSet::new() }
    }

    pub(super) fn adds_fields_to(&self, message_type: &str) -> bool {
        self.extended_types.contains(message_type)
    }

    /// Restarts the server after any error, so that the error counts only for the level in which it occurred.
    pub(crate) fn restart_after_error(&mut self) {
        if self.program.first_error().is_some() {
            self.program = (self.start)();
        }
    }

    /// Restarts the server if it has crashed. Returns false if it has failed in a way that a restart does not fix.
    pub(super) fn recover(&mut self) -> bool {
        let Some(failure) = self.program.first_error() else { return true };
        let has_crashed = matches!(failure.error_kind, Some(ErrorKind::Program(ProgramError::Exited { .. })));
        if has_crashed {
            self.program = (self.start)();
        }
        has_crashed
    }
}
