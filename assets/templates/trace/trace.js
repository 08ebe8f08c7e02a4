// Writes a trace for `synod judge`, with one line for each step of a node. It needs Node.js 26 or later.
//
//   const { Trace } = require("./trace.js");             // in an ES module, name this file trace.cjs and import it
//   const trace = new Trace("run.jsonl", [0, 1, 2]);     // once for the whole cluster
//
// If each node has its own process, give it its own file, and judge the files together. Say whether the node is
// restarting within a run, because the file is emptied otherwise:
//
//   const trace = new Trace(`node${id}.jsonl`, [0, 1, 2], { restarting: isRestart });
//
// Call it after each step, before the node sends its messages and before an `await` or callback can change its state:
//
//   trace.line("timeout", this.id, this.state());                    // it has started an election
//   trace.line("client_request", this.id, this.state());             // it has appended a command
//   trace.line("deliver", this.id, this.state(), message, [reply]);  // it has handled a message
//   trace.line("restart", this.id, this.state());                    // it has loaded its persistent state
//   trace.step(this.id, this.state());                               // any other change, such as a new commitIndex
//
// A state is an object with role, currentTerm, votedFor, log, commitIndex, lastApplied, nextIndex and matchIndex. A log
// entry has term, index and command. A message has type (request_vote, request_vote_response, append_entries or
// append_entries_response), from, to, term and the fields of Figure 2. `node trace.js` prints an example.

/// <reference lib="esnext.temporal" />
"use strict";

const fs = require("fs");

/** @typedef {string | number} NodeId */

// JSON.stringify writes a Map or Set as {}, fails on a BigInt, and omits a field that is undefined, which would mean
// that the field has not changed.
/** @param {string} _name @param {unknown} value */
function toJson(_name, value) {
  if (value instanceof Map) return Object.fromEntries(value);
  if (value instanceof Set) return [...value];
  if (typeof value === "bigint") return String(value);
  return value === undefined ? null : value;
}

class Trace {
  // `out` is the name of a file, or a writable stream.
  /** @param {string | NodeJS.WritableStream} out @param {NodeId[]} nodes @param {{ restarting?: boolean }} options */
  constructor(out, nodes, { restarting = false } = {}) {
    const target = typeof out === "string" ? fs.openSync(out, restarting ? "a" : "w") : out;
    // A file is written synchronously, so that a crash loses no lines.
    /** @type {(text: string) => unknown} */
    this.writeText = typeof target === "number" ? (text) => fs.appendFileSync(target, text) : (text) => target.write(text);
    this.write({ schema: "consensus-trace/1", protocol: "raft", nodes });
  }

  /**
   * @param {string} kind @param {NodeId} node @param {object} state
   * @param {object | null} message @param {object[]} sent
   */
  line(kind, node, state, message = null, sent = []) {
    // Whole milliseconds are too coarse to put the lines of several processes in order.
    const time = Number(Temporal.Now.instant().epochNanoseconds / 1000n) / 1000;
    this.write({ time, kind, node, message, sent, states: { [node]: state } });
  }

  // Records a step that no message, timer or client caused.
  /** @param {NodeId} node @param {object} state @param {object[]} sent */
  step(node, state, sent = []) {
    this.line("", node, state, null, sent);
  }

  /** @param {object} line */
  write(line) {
    this.writeText(JSON.stringify(line, toJson) + "\n");
  }
}

function example() {
  const trace = new Trace(process.stdout, [0, 1, 2]);
  /** @param {string} role @param {object[]} log */
  const state = (role, log = []) => ({ role, currentTerm: 1, votedFor: 0, log, commitIndex: 0 });
  const request = { type: "request_vote", from: 0, to: 1, term: 1, lastLogIndex: 0, lastLogTerm: 0 };
  const reply = { type: "request_vote_response", from: 1, to: 0, term: 1, voteGranted: true };
  const noOp = { term: 1, index: 1, command: null };
  trace.line("timeout", 0, state("candidate"), null, [request]);
  trace.line("deliver", 1, state("follower"), request, [reply]);
  trace.line("deliver", 0, state("leader"), reply);
  trace.step(0, state("leader", [noOp]));
  trace.line("client_request", 0, state("leader", [noOp, { term: 1, index: 2, command: "x=1" }]));
}

module.exports = { Trace };

if (require.main === module) example();
