// Your Raft server. synod simulates the network, timers, crashes and clients. This file needs Node.js 26 or later.
//
// Start with onRequestVote, and test it with: synod try "node raft.js"
// The handlers follow Figure 2 of the Raft paper. Each call receives the node's whole state, so keep nothing between calls.
//
// Every message has "type" and "from". The other fields depend on its type:
//   request_vote             term, last_log_index, last_log_term
//   request_vote_response    term, vote_granted
//   append_entries           term, prev_log_index, prev_log_term, entries, leader_commit
//   append_entries_response  term, success, match_index (prev_log_index + number of entries; 0 if rejected)
//
// Each handler updates the state and returns a list of messages, which have "to" instead of "from". For example:
//   { type: "request_vote_response", to: message.from, term: state.current_term, vote_granted: false }
//
// synod runs the timers and delivers any fields that you add to a message. It shows debug output when a test fails: console.error("here")

/** @typedef {{ term: number, index: number, command: string }} Entry  the first entry has index 1 */
/**
 * The state of a node. A new node is a follower with a commit index of 0.
 * @typedef {object} State
 * @property {number} current_term  initially 0
 * @property {string | null} voted_for  the vote in the current term
 * @property {Entry[]} log
 * @property {string} role  "follower", "candidate" or "leader"
 * @property {number} commit_index
 * @property {string[]} votes_granted  on a candidate: the nodes that voted for it, including itself
 * @property {Record<string, number>} next_index  on a leader: both maps have an item for every other node
 * @property {Record<string, number>} match_index
 */
/** @typedef {Record<string, any>} Message */

// Return the state that survives a crash. It is saved before any message is sent.
/** @type {(state: State) => Partial<State>} */
function persistent(state) {
  return { current_term: state.current_term, voted_for: state.voted_for, log: state.log };
}

// The node restarts after a crash. Its state is that of a new node, except for the fields that persistent returned.
/** @type {(me: string, nodes: string[], state: State) => Message[]} */
function onRestart(me, nodes, state) {
  return [];
}

// The handlers begin here.

// A candidate asks for this node's vote. Reply with request_vote_response.
/** @type {(me: string, nodes: string[], state: State, message: Message) => Message[]} */
function onRequestVote(me, nodes, state, message) {
  return [];
}

// A leader sends entries, or none as a heartbeat. Reply with append_entries_response.
/** @type {(me: string, nodes: string[], state: State, message: Message) => Message[]} */
function onAppendEntries(me, nodes, state, message) {
  return [];
}

// No leader was heard in time. Start an election.
/** @type {(me: string, nodes: string[], state: State) => Message[]} */
function onElectionTimeout(me, nodes, state) {
  return [];
}

// A node grants or refuses its vote. Become leader with a majority.
/** @type {(me: string, nodes: string[], state: State, message: Message) => Message[]} */
function onRequestVoteResponse(me, nodes, state, message) {
  return [];
}

// This node is the leader. Send append_entries to every other node.
/** @type {(me: string, nodes: string[], state: State) => Message[]} */
function onHeartbeatTimeout(me, nodes, state) {
  return [];
}

// A client sends a command. A leader appends it to its log and replicates it.
/** @type {(me: string, nodes: string[], state: State, command: string) => Message[]} */
function onClientRequest(me, nodes, state, command) {
  return [];
}

// A follower accepts or rejects entries. Update its indexes, and commit what you can.
/** @type {(me: string, nodes: string[], state: State, message: Message) => Message[]} */
function onAppendEntriesResponse(me, nodes, state, message) {
  return [];
}

// The rest of this file connects your handlers to synod. You do not need to change it.
/** @type {Record<string, (me: string, nodes: string[], state: State, message: any) => Message[]>} */
const functions = {
  request_vote: onRequestVote,
  request_vote_response: onRequestVoteResponse,
  append_entries: onAppendEntries,
  append_entries_response: onAppendEntriesResponse,
  election: onElectionTimeout,
  heartbeat: onHeartbeatTimeout,
  client_request: onClientRequest,
  restart: onRestart,
};
console.log = console.error; // keeps debug prints apart from responses
require("node:readline").createInterface({ input: process.stdin }).on("line", (line) => {
  const { me, nodes, state, kind, timer, message, command } = JSON.parse(line);
  const name = kind === "deliver" ? message.type : kind === "timeout" ? timer : kind;
  const sent = functions[name](me, nodes, state, message ?? command);
  const answer = { state, sent, disk: persistent(state), handles_restart: true };
  process.stdout.write(`${JSON.stringify(answer)}\n`);
});
