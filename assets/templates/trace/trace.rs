//! Writes a trace for `synod judge`, with one line for each step of a node. It needs the `serde_json` crate.
//!
//! ```text
//! let trace = Trace::new(File::create("run.jsonl")?, &["0", "1", "2"]);   // once for the whole cluster
//! ```
//!
//! If each node has its own process, give it its own file, and judge the files together. Say whether the node is restarting within a
//! run, because the file is emptied otherwise:
//!
//! ```text
//! let trace = Trace::open(format!("node{name}.jsonl"), &["0", "1", "2"], is_restart)?;
//! ```
//!
//! Call it after each step, before the node sends its messages and before anything else can change its state:
//!
//! ```text
//! trace.line("timeout", &self.name, self.state(), None, &[]);                  // it has started an election
//! trace.line("client_request", &self.name, self.state(), None, &[]);           // it has appended a command
//! trace.line("deliver", &self.name, self.state(), Some(message), &[reply]);    // it has handled a message
//! trace.line("restart", &self.name, self.state(), None, &[]);                  // it has loaded its persistent state
//! trace.step(&self.name, self.state(), &[]);                                   // any other change, such as a new commit_index
//! ```
//!
//! A state is a `json!` object with role, current_term, voted_for, log, commit_index, last_applied, next_index and match_index. A log
//! entry has term, index and command. A message has type (request_vote, request_vote_response, append_entries or
//! append_entries_response), from, to, term and the fields of Figure 2.

use serde_json::{Value, json};
use std::fs::File;
use std::io::{self, Write};
use std::path::Path;
use std::sync::Mutex;
use std::time::{SystemTime, UNIX_EPOCH};

pub struct Trace<W: Write> {
    out: Mutex<W>,
}

impl Trace<File> {
    pub fn open(path: impl AsRef<Path>, nodes: &[&str], is_restarting: bool) -> io::Result<Trace<File>> {
        let file = if is_restarting {
            File::options().append(true).create(true).open(path)?
        } else {
            File::create(path)?
        };
        Ok(Trace::new(file, nodes))
    }
}

impl<W: Write> Trace<W> {
    pub fn new(out: W, nodes: &[&str]) -> Trace<W> {
        let trace = Trace { out: Mutex::new(out) };
        trace.write(&json!({"schema": "consensus-trace/1", "protocol": "raft", "nodes": nodes}));
        trace
    }

    pub fn line(&self, kind: &str, node: &str, state: Value, message: Option<Value>, sent: &[Value]) {
        let since_1970 = SystemTime::now().duration_since(UNIX_EPOCH).unwrap_or_default();
        self.write(&json!({
            "time": since_1970.as_secs_f64() * 1000.0, "kind": kind, "node": node, "message": message,
            "sent": sent, "states": {node: state},
        }));
    }

    /// Records a step that no message, timer or client caused.
    pub fn step(&self, node: &str, state: Value, sent: &[Value]) {
        self.line("", node, state, None, sent);
    }

    fn write(&self, line: &Value) {
        let mut out = self.out.lock().expect("no thread panics while it writes a line");
        // A single write leaves no half line if the process is killed.
        out.write_all(format!("{line}\n").as_bytes()).expect("the trace can be written");
    }
}
