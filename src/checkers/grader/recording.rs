//! A wrapper around a learner's server that lets the grader see and control what the simulator asks it.

use crate::model::program::DELEGATE;
use crate::model::{ExternalProgram, NodeId, UiText};
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, Mutex, PoisonError};

/// The response by which a server does nothing.
const DO_NOTHING: &str = "{}";

/// Wraps a server and records the last request to it. Without a server, the node does nothing.
#[derive(Debug, Default)]
pub(super) struct RecordingProgram {
    program: Option<Arc<dyn ExternalProgram>>,
    last_request: Mutex<String>,
    /// Whether the last response delegated the step to synod.
    delegated: AtomicBool,
    /// If set, only this request reaches the server, and synod handles the others.
    only_request: Option<String>,
    added: Option<AddedFields>,
}

/// The fields to add to the message of one request.
#[derive(Debug)]
struct AddedFields {
    request: String,
    fields: Arc<str>,
}

impl RecordingProgram {
    pub fn new(program: Option<Arc<dyn ExternalProgram>>) -> RecordingProgram {
        RecordingProgram { program, ..RecordingProgram::default() }
    }

    /// Wraps a server for one case, with these fields added to the message in its request.
    pub fn for_case(
        program: Arc<dyn ExternalProgram>,
        request: &str,
        added: Option<Arc<str>>,
    ) -> RecordingProgram {
        let added = added.map(|fields| AddedFields { request: request.into(), fields });
        RecordingProgram { added, ..RecordingProgram::new(Some(program)) }
    }

    /// Lets only this request reach the server.
    pub fn restricted_to(self, request: String) -> RecordingProgram {
        RecordingProgram { only_request: Some(request), ..self }
    }

    /// The last request, or an empty string if there was none.
    pub fn last_request(&self) -> String {
        self.last_request.lock().unwrap_or_else(PoisonError::into_inner).clone()
    }

    pub fn has_left_step_to_synod(&self) -> bool {
        self.delegated.load(Ordering::Relaxed)
    }
}

impl ExternalProgram for RecordingProgram {
    fn runs_node(&self, _: NodeId) -> bool {
        true
    }

    fn run_step(&self, node: NodeId, request: &str) -> Result<Arc<str>, UiText> {
        *self.last_request.lock().unwrap_or_else(PoisonError::into_inner) = request.into();

        if self.only_request.as_ref().is_some_and(|only| only != request) {
            return Ok(DELEGATE.into());
        }
        let Some(program) = &self.program else { return Ok(DO_NOTHING.into()) };

        let answer = program.run_step(node, request)?;
        self.delegated.store(&*answer == DELEGATE, Ordering::Relaxed);
        Ok(answer)
    }

    fn added_fields(&self, request: &str) -> Option<Arc<str>> {
        let added = self.added.as_ref()?;
        if added.request == request { Some(added.fields.clone()) } else { None }
    }
}
