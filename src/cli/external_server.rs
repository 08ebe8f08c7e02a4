//! External server programs that run in place of simulated nodes. Only the CLI starts them, and it stops them on exit.
//!
//! A server receives one request per line and has two seconds to respond. Responses are cached, so rewinding needs no
//! new ones and a search sends each request only once. Requests that are announced ahead are pipelined instead; their
//! caller keeps the responses.

use super::report::Failure;
use crate::catalog::Setup;
use crate::i18n::MessageCatalog;
use crate::model::{Diagnostic, NodeId, Program, UiText};
use connection::Connection;
use siphasher::sip128::{Hasher128, SipHasher13};
use std::collections::BTreeMap;
use std::hash::Hasher;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};

mod connection;
mod language;
mod process;

pub use language::{LANGUAGES, ProgramLanguage};
pub use process::{debug_output, is_cancelled, kill_all, kill_on_signal, set_cancelled, show_errors};

/// After this many failed requests, the server is no longer used, because each failure restarts it.
const MAX_FAILURES: usize = 10;

/// The programs of a cluster.
#[derive(Debug)]
pub struct ServerPrograms {
    /// For all servers without a program of their own.
    all: Option<CachedServer>,
    own: BTreeMap<NodeId, CachedServer>,
    /// The first unanswered request, and their number.
    failed: Mutex<Option<(UiText, usize)>>,
    /// The limit of unanswered requests.
    max_failures: usize,
}

#[derive(Debug)]
struct CachedServer {
    connection: Mutex<Connection>,
    /// Responses by the hash of their request.
    cache: Mutex<BTreeMap<u128, Result<Arc<str>, UiText>>>,
}

impl ServerPrograms {
    /// Reads commands: `python3 raft.py` for all servers, `n2=python3 raft.py` for one. Programs are started on their
    /// first request.
    pub fn new(commands: &[String]) -> Result<ServerPrograms, Diagnostic> {
        let mut programs = ServerPrograms {
            all: None,
            own: BTreeMap::new(),
            failed: Mutex::default(),
            max_failures: MAX_FAILURES,
        };
        for text in commands {
            let own =
                text.split_once('=').and_then(|(name, command)| Some((name.trim().parse().ok()?, command)));
            let command = own.map_or(text.as_str(), |(_, command)| command).trim();
            if command.is_empty() {
                return Err(Diagnostic::word("written.no-command", text));
            }

            let program = CachedServer::new(command);
            match own {
                Some((node, _)) => drop(programs.own.insert(node, program)),
                None => programs.all = Some(program),
            }
        }
        Ok(programs)
    }

    /// Like [`Self::new`], but also checks that the protocol supports external servers and that the named nodes exist.
    pub fn for_setup(setup: &Setup, commands: &[String]) -> Result<Arc<ServerPrograms>, Diagnostic> {
        setup.check_supports_external()?;
        let programs = ServerPrograms::new(commands)?;
        let nodes = setup.config.nodes;
        match programs.own.keys().find(|node| node.number() > nodes) {
            Some(node) => Err(Diagnostic::plain("refusal.no-node").with("node", *node)),
            None => Ok(Arc::new(programs)),
        }
    }

    /// One program for all nodes, which gets no more requests after its first failure.
    pub fn fail_fast(command: &str) -> ServerPrograms {
        let all = Some(CachedServer::new(command));
        ServerPrograms { all, own: BTreeMap::new(), failed: Mutex::default(), max_failures: 1 }
    }

    fn of(&self, node: NodeId) -> Option<&CachedServer> {
        self.own.get(&node).or(self.all.as_ref())
    }
}

impl Program for ServerPrograms {
    fn runs(&self, node: NodeId) -> bool {
        self.of(node).is_some()
    }

    fn answer(&self, node: NodeId, request: &str) -> Result<Arc<str>, UiText> {
        let Some(program) = self.of(node) else { return Ok("null".into()) };
        let key = hash(request);
        let cache = || locked(&program.cache).get(&key).cloned();
        if let Some(answer) = cache() {
            return answer;
        }

        let mut connection = locked(&program.connection);
        // Another thread may have asked in the meantime.
        if let Some(answer) = cache() {
            return answer;
        }
        if let Some((why, _)) = locked(&self.failed).as_ref().filter(|(_, count)| *count >= self.max_failures)
        {
            return Err(why.clone());
        }

        let announced = connection.take(key);
        let is_cached = announced.is_none();
        let answer = announced.unwrap_or_else(|| connection.ask(request));
        if let Err(why) = &answer {
            locked(&self.failed).get_or_insert_with(|| (why.clone(), 0)).1 += 1;
        }
        if is_cached {
            locked(&program.cache).insert(key, answer.clone());
        }
        answer
    }

    fn prefetch(&self, node: NodeId, request: &str) {
        let key = hash(request);
        if let Some(program) = self.of(node)
            && !locked(&program.cache).contains_key(&key)
            && locked(&self.failed).is_none()
        {
            locked(&program.connection).announce(key, request);
        }
    }

    fn is_everybody(&self) -> bool {
        self.own.is_empty()
    }

    fn failure(&self) -> Option<UiText> {
        // A response that is missing in a pipeline shows only at its end. A server that is in use is left alone.
        let mut servers = self.all.iter().chain(self.own.values());
        if let Some(why) = servers.find_map(|server| server.connection.try_lock().ok()?.finish_batch().err())
        {
            locked(&self.failed).get_or_insert((why, 0)).1 += 1;
        }
        locked(&self.failed).as_ref().map(|(why, _)| why.clone())
    }
}

/// Locks even after a panic of another thread: the data is always consistent.
fn locked<T>(mutex: &Mutex<T>) -> MutexGuard<'_, T> {
    mutex.lock().unwrap_or_else(PoisonError::into_inner)
}

impl CachedServer {
    fn new(command: &str) -> CachedServer {
        CachedServer { connection: Mutex::new(Connection::new(command)), cache: Mutex::default() }
    }
}

fn hash(request: &str) -> u128 {
    let mut hasher = SipHasher13::new();
    hasher.write(request.as_bytes());
    hasher.finish128().as_u128()
}

/// The error for a program without a response.
fn failed(why: UiText, catalog: &MessageCatalog) -> Failure {
    if why.key == "written.no-start" {
        return Diagnostic::new(why).into();
    }
    let case = catalog.fill("written.case", &why.values);
    Failure { health: case, ..Diagnostic::new(why).into() }
}

/// The error for a response that is not valid. Its values name the node and the request.
pub fn invalid_response(why: UiText, commands: &[String], catalog: &MessageCatalog) -> Failure {
    let value =
        |name: &str| why.values.iter().find(|(known, _)| *known == name).map(|(_, value)| value.to_string());
    let case = || {
        let programs = ServerPrograms::new(commands).ok()?;
        let connection = locked(&programs.of(value("node")?.parse().ok()?)?.connection);
        Some(replay_command(&value("request")?, connection.command()))
    };
    match case() {
        Some(case) => failed(why.with("case", case), catalog),
        None => Diagnostic::new(why).into(),
    }
}

/// An error if the program gives no responses.
pub fn check(program: Option<&Arc<dyn Program>>, catalog: &MessageCatalog) -> Result<(), Failure> {
    program.and_then(|program| program.failure()).map_or(Ok(()), |why| Err(failed(why, catalog)))
}

/// A shell command that sends a program the same request again.
pub fn replay_command(request: &str, command: &str) -> String {
    // `echo` in Windows's cmd prints quotes, and the request's own quotes protect its special characters.
    let quoted = if cfg!(windows) { request.into() } else { format!("'{}'", request.replace('\'', r"'\''")) };
    if command.contains(['&', ';', '|']) {
        return format!("echo {quoted} | ({command})");
    }
    format!("echo {quoted} | {command}")
}
