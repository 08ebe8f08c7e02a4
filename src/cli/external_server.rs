//! External server programs that run in place of simulated nodes. Only the CLI starts them, and it stops them on exit.
//!
//! A server receives one request per line and must respond within its [`TimeLimits`]. Responses are cached, so rewinding needs no
//! new ones and a search sends each request only once. A caller that knows its next requests can prefetch them: they
//! are then pipelined and not cached, because that caller keeps the responses itself.
//!
//! The layers, from the top: [`ServerPrograms`] picks the program of a node and caches its responses, [`connection`]
//! pipelines requests and restarts a program that has failed, and [`process`] talks to one running program.

use super::report::Failure;
use crate::catalog::Setup;
use crate::i18n::{MessageCatalog, argument_text};
use crate::model::program::DELEGATE;
use crate::model::{Diagnostic, ErrorKind, ExternalProgram, NodeId, ProgramError, UiText};
use connection::Connection;
use siphasher::sip128::{Hasher128, SipHasher13};
use std::collections::BTreeMap;
use std::hash::Hasher;
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};

mod connection;
mod language;
mod lifetime;
mod output;
mod process;
mod time_limits;

pub use language::{LANGUAGES, ProgramLanguage};
pub use lifetime::{HandledSignals, allow_starts, cancel_all, is_cancelled, kill_all, kill_on_signal};
pub use output::enable_stderr_forwarding;
pub use process::debug_output;
pub use time_limits::TimeLimits;

/// After this many failed requests, the server is no longer used, because each failure restarts it.
const MAX_FAILURES: usize = 10;

/// How to start a server, and how long to wait for it.
#[derive(Clone, Debug)]
pub struct ServerCommand {
    /// The command for the shell.
    pub text: String,
    pub limits: TimeLimits,
    /// If it is set, a slow start is announced on standard error in this language.
    pub slow_start_notice_catalog: Option<&'static MessageCatalog>,
}

impl ServerCommand {
    pub fn new(text: &str, limits: TimeLimits) -> ServerCommand {
        ServerCommand { text: text.trim().into(), limits, slow_start_notice_catalog: None }
    }
}

/// The programs of a cluster.
#[derive(Debug)]
pub struct ServerPrograms {
    /// For all servers without a program of their own.
    shared: Option<CachedServer>,
    by_node: BTreeMap<NodeId, CachedServer>,
    failures: Mutex<Option<Failures>>,
    /// The number of failed requests after which no more are sent.
    max_failures: usize,
    /// Whether any response was not `null`.
    has_handled_a_step: AtomicBool,
}

/// The requests that got no response.
#[derive(Debug)]
struct Failures {
    /// The error of the first one.
    first: UiText,
    count: usize,
}

/// One server program, with the responses that it has given.
#[derive(Debug)]
struct CachedServer {
    connection: Mutex<Connection>,
    /// Responses by the hash of their request.
    cache: Mutex<BTreeMap<u128, Result<Arc<str>, UiText>>>,
}

impl ServerPrograms {
    /// Reads commands: `python3 raft.py` for all servers, `n2=python3 raft.py` for one. Programs are started on their
    /// first request.
    pub fn new(commands: &[String], limits: TimeLimits) -> Result<ServerPrograms, Diagnostic> {
        let mut programs = ServerPrograms::without_servers(MAX_FAILURES);
        for text in commands {
            let (node, command) = split_command(text);
            if command.is_empty() {
                return Err(Diagnostic::about_word("written.no-command", text));
            }

            let program = CachedServer::new(ServerCommand::new(command, limits));
            if let Some(node) = node {
                programs.by_node.insert(node, program);
            } else {
                programs.shared = Some(program);
            }
        }
        Ok(programs)
    }

    /// Like [`Self::new`], but also checks that the protocol supports external servers and that the named nodes exist.
    pub fn for_setup(
        setup: &Setup,
        commands: &[String],
        limits: TimeLimits,
    ) -> Result<Arc<ServerPrograms>, Diagnostic> {
        setup.check_supports_external()?;
        let programs = ServerPrograms::new(commands, limits)?;
        let nodes = setup.config.nodes;
        match programs.by_node.keys().find(|node| node.number() > nodes) {
            Some(node) => Err(Diagnostic::from_key("refusal.no-node").with("node", *node)),
            None => Ok(Arc::new(programs)),
        }
    }

    /// One program for all nodes, which gets no more requests after its first failure.
    pub fn fail_fast(command: ServerCommand) -> ServerPrograms {
        ServerPrograms { shared: Some(CachedServer::new(command)), ..ServerPrograms::without_servers(1) }
    }

    fn without_servers(max_failures: usize) -> ServerPrograms {
        ServerPrograms {
            shared: None,
            by_node: BTreeMap::new(),
            failures: Mutex::default(),
            max_failures,
            has_handled_a_step: AtomicBool::new(false),
        }
    }

    fn record_failure(&self, error: &UiText) {
        let mut failures = locked(&self.failures);
        let failures = failures.get_or_insert_with(|| Failures { first: error.clone(), count: 0 });
        failures.count += 1;
    }

    /// Waits for all prefetched responses, because a missing one is noticed only at the end of its pipeline.
    fn finish_pipelines(&self) -> Result<(), UiText> {
        for server in self.shared.iter().chain(self.by_node.values()) {
            // A server that another thread is using is left alone.
            if let Ok(mut connection) = server.connection.try_lock() {
                connection.await_prefetched()?;
            }
        }
        Ok(())
    }

    /// The program that runs a node.
    fn program_of(&self, node: NodeId) -> Option<&CachedServer> {
        self.by_node.get(&node).or(self.shared.as_ref())
    }
}

/// Splits `n2=python3 raft.py` into its node and its command. The node is optional.
fn split_command(text: &str) -> (Option<NodeId>, &str) {
    if let Some((name, command)) = text.split_once('=')
        && let Ok(node) = name.trim().parse()
    {
        return (Some(node), command.trim());
    }
    (None, text.trim())
}

impl ExternalProgram for ServerPrograms {
    fn runs_node(&self, node: NodeId) -> bool {
        self.program_of(node).is_some()
    }

    fn run_step(&self, node: NodeId, request: &str) -> Result<Arc<str>, UiText> {
        let Some(program) = self.program_of(node) else { return Ok(DELEGATE.into()) };
        let key = hash(request);
        if let Some(answer) = program.cached(key) {
            return answer;
        }

        let mut connection = locked(&program.connection);
        // Another thread may have asked in the meantime.
        if let Some(answer) = program.cached(key) {
            return answer;
        }
        if let Some(failures) = &*locked(&self.failures)
            && (failures.count >= self.max_failures || has_never_started(&failures.first))
        {
            return Err(failures.first.clone());
        }

        let prefetched = connection.take_prefetched(key);
        let should_cache = prefetched.is_none();
        let answer = prefetched.unwrap_or_else(|| connection.ask(request));
        match &answer {
            Ok(response) if response.trim() == DELEGATE => {}
            Ok(_) => self.has_handled_a_step.store(true, Ordering::Relaxed),
            Err(error) => self.record_failure(error),
        }
        if should_cache {
            locked(&program.cache).insert(key, answer.clone());
        }
        answer
    }

    fn prefetch(&self, node: NodeId, request: &str) {
        let key = hash(request);
        if let Some(program) = self.program_of(node)
            && !locked(&program.cache).contains_key(&key)
            && locked(&self.failures).is_none()
        {
            locked(&program.connection).prefetch(key, request);
        }
    }

    fn runs_all_nodes(&self) -> bool {
        self.by_node.is_empty()
    }

    fn has_handled_a_step(&self) -> bool {
        self.has_handled_a_step.load(Ordering::Relaxed)
    }

    fn first_error(&self) -> Option<UiText> {
        if let Err(error) = self.finish_pipelines() {
            self.record_failure(&error);
        }
        locked(&self.failures).as_ref().map(|failures| failures.first.clone())
    }
}

/// Whether a server has used up the long limit of its start, so that starting it again would only repeat the wait.
fn has_never_started(error: &UiText) -> bool {
    error.error_kind == Some(ErrorKind::Program(ProgramError::TimedOut { is_at_start: true }))
}

/// Locks even after a panic of another thread: the data is always consistent.
fn locked<T>(mutex: &Mutex<T>) -> MutexGuard<'_, T> {
    mutex.lock().unwrap_or_else(PoisonError::into_inner)
}

impl CachedServer {
    fn cached(&self, key: u128) -> Option<Result<Arc<str>, UiText>> {
        locked(&self.cache).get(&key).cloned()
    }

    fn new(command: ServerCommand) -> CachedServer {
        CachedServer { connection: Mutex::new(Connection::new(command)), cache: Mutex::default() }
    }
}

/// The key of a request in the cache and in the pipeline.
fn hash(request: &str) -> u128 {
    let mut hasher = SipHasher13::new();
    hasher.write(request.as_bytes());
    hasher.finish128().as_u128()
}

/// The failure for a request that went wrong. Its second line says how to repeat the request, if the program started.
fn request_failure(error: UiText, catalog: &MessageCatalog) -> Failure {
    if error.error_kind == Some(ErrorKind::Program(ProgramError::NotStarted)) {
        return Diagnostic::new(error).into();
    }
    let advice = catalog.fill("written.case", &error.arguments);
    Failure { advice, ..Diagnostic::new(error).into() }
}

/// The error for a response that is not valid. Its values name the node and the request.
pub fn invalid_response(error: UiText, commands: &[String], catalog: &MessageCatalog) -> Failure {
    match replay_command_for(&error, commands) {
        Some(command) => request_failure(error.with("case", command), catalog),
        None => Diagnostic::new(error).into(),
    }
}

/// A shell command that repeats the request which an error names.
fn replay_command_for(error: &UiText, commands: &[String]) -> Option<String> {
    let node = argument_text(error, "node")?.parse().ok()?;
    let request = argument_text(error, "request")?;
    let programs = ServerPrograms::new(commands, TimeLimits::new(None)).ok()?;
    let connection = locked(&programs.program_of(node)?.connection);
    Some(command_to_resend(&request, connection.command()))
}

/// An error if the program gives no responses.
pub fn check_responds(
    program: Option<&Arc<dyn ExternalProgram>>,
    catalog: &MessageCatalog,
) -> Result<(), Failure> {
    match program.and_then(|program| program.first_error()) {
        Some(error) => Err(request_failure(error, catalog)),
        None => Ok(()),
    }
}

/// A shell command that sends a program the same request again.
pub fn command_to_resend(request: &str, command: &str) -> String {
    // `echo` in Windows's cmd prints quotes, and the request's own quotes protect its special characters.
    let quoted = if cfg!(windows) { request.into() } else { format!("'{}'", request.replace('\'', r"'\''")) };

    // A compound command needs parentheses, or only its first part would get the request.
    if command.contains(['&', ';', '|']) {
        return format!("echo {quoted} | ({command})");
    }
    format!("echo {quoted} | {command}")
}
