//! The requests to one server, which is started on demand and again after a failure.
//!
//! Responses are matched to pipelined requests only by their order, so one that is missing or extra shifts all later
//! ones. That shows when the pipeline is emptied, and the batch is then repeated one request at a time to find the
//! cause.

use super::process::ServerProcess;
use super::{ProgramLanguage, ServerCommand, command_to_resend};
use crate::model::{ErrorKind, ProgramError, UiText};
use std::collections::VecDeque;
use std::sync::Arc;

/// The pipeline is emptied after this many requests.
const MAX_BATCH: usize = 2_000;

type Response = Result<Arc<str>, UiText>;

/// The connection to one server program. A request is identified by its hash, which is called its key.
#[derive(Debug)]
pub struct Connection {
    command: ServerCommand,
    process: Option<ServerProcess>,
    /// The requests that were prefetched since the pipeline was last empty, oldest first.
    batch: Vec<String>,
    /// The keys of the requests at the end of `batch` that have no response yet.
    waiting: VecDeque<u128>,
    /// The responses to prefetched requests, until they are taken. A request that was prefetched twice has two.
    ready: VecDeque<(u128, Response)>,
}

impl Connection {
    pub fn new(command: ServerCommand) -> Connection {
        Connection {
            command,
            process: None,
            batch: Vec::new(),
            waiting: VecDeque::new(),
            ready: VecDeque::new(),
        }
    }

    pub fn command(&self) -> &str {
        &self.command.text
    }

    /// Sends a request on its own and waits for the response.
    pub fn ask(&mut self, request: &str) -> Response {
        self.await_prefetched()?;
        self.ask_process(request).map_err(|error| self.fail(error, request))
    }

    fn ask_process(&mut self, request: &str) -> Response {
        self.running_process()?.ask(request)
    }

    /// Sends a request without waiting for the response.
    pub fn prefetch(&mut self, key: u128, request: &str) {
        if let Err(error) = self.send(key, request) {
            self.ready.push_back((key, Err(error)));
        }
    }

    /// Adds a request to the pipeline. It begins a new batch if the current one is answered or full.
    fn send(&mut self, key: u128, request: &str) -> Result<(), UiText> {
        if self.waiting.is_empty() || self.batch.len() >= MAX_BATCH {
            self.await_prefetched()?;
        }

        let sent = self.running_process().and_then(|process| process.send(request));
        sent.map_err(|error| self.fail(error, request))?;

        self.batch.push(request.into());
        self.waiting.push_back(key);
        Ok(())
    }

    /// Waits for the response to a prefetched request. Returns `None` if it was not prefetched.
    pub fn take_prefetched(&mut self, key: u128) -> Option<Response> {
        while self.waiting.contains(&key) {
            // The error is not lost: it becomes the response of every request that was waiting.
            if self.receive().is_err() {
                break;
            }
        }

        let index = self.ready.iter().position(|(ready_key, _)| *ready_key == key)?;
        self.ready.remove(index).map(|(_, response)| response)
    }

    /// Waits for the responses to all prefetched requests, and checks that there are no more.
    pub fn await_prefetched(&mut self) -> Result<(), UiText> {
        while !self.waiting.is_empty() {
            self.receive()?;
        }
        if !self.batch.is_empty()
            && let Some(process) = &self.process
            && let Err(error) = process.expect_no_extra_response()
        {
            return Err(self.fail_batch(error, self.batch.len() - 1));
        }
        self.batch.clear();
        Ok(())
    }

    /// The running process, which is started if there is none.
    fn running_process(&mut self) -> Result<&mut ServerProcess, UiText> {
        let process = match self.process.take() {
            Some(process) => process,
            None => ServerProcess::start(&self.command)?,
        };
        Ok(self.process.insert(process))
    }

    /// Waits for the response to the oldest waiting request, and adds it to `ready`.
    fn receive(&mut self) -> Result<(), UiText> {
        let index = self.batch.len() - self.waiting.len();
        let received = self.running_process().and_then(ServerProcess::receive);
        let response = received.map_err(|error| self.fail_batch(error, index))?;

        if let Some(key) = self.waiting.pop_front() {
            self.ready.push_back((key, Ok(response)));
        }
        Ok(())
    }

    /// Handles an error that was noticed at this index of the batch, and returns the error to report.
    ///
    /// An earlier request may be the cause. So a new process gets the earlier requests one at a time, and the first
    /// that fails on its own is blamed.
    fn fail_batch(&mut self, error: UiText, index: usize) -> UiText {
        let batch = std::mem::take(&mut self.batch);
        self.process = None;

        // A server that has exited did so at the first request without a response.
        let has_exited = matches!(error.error_kind, Some(ErrorKind::Program(ProgramError::Exited { .. })));
        if !has_exited {
            for request in &batch[..index] {
                if let Err(earlier_error) = self.ask_process(request) {
                    return self.fail(earlier_error, request);
                }
            }
        }
        self.fail(error, &batch[index])
    }

    /// Stops the server and fails all waiting requests. Returns the error, with advice on how to debug the request.
    fn fail(&mut self, error: UiText, request: &str) -> UiText {
        self.process = None;
        self.batch.clear();

        let print_example = ProgramLanguage::of(self.command()).debug_print_example;
        let error = error.with("how", print_example).with("case", command_to_resend(request, self.command()));
        for key in self.waiting.drain(..) {
            self.ready.push_back((key, Err(error.clone())));
        }
        error
    }
}
