//! Writes a trace for `synod judge`, with one line for each step of a node. It needs the `serde_json` crate.
//!
//! ```text
//! let trace = Trace::new(File::create("run.jsonl")?, &["0", "1", "2"]);   // once for the whole cluster
//! ```
//!
//! Call it after each step, before anything else can change the node's state:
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
use std::io::Write;
use std::sync::Mutex;
use std::time::{SystemTime, UNIX_EPOCH};

pub struct Trace<W: Write> {
    out: Mutex<W>,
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
        writeln!(out, "{line}").expect("the trace can be written");
    }
}
