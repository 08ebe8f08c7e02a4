// Your Paxos server. synod simulates the network, timers, crashes and clients. This file needs Node.js 26 or later.
//
// Start with onPrepare, and test it with: synod try "node paxos.js"
// Each handler receives the node's whole state, updates it, and returns a list of messages to send. For example:
//   { type: "promise", to: message.from, ballot: message.ballot, accepted_ballot: null, accepted_value: null }
//
// Every message has "type", "from" and "ballot". The other fields depend on its type:
//   prepare   no other fields; asks for a promise to reject lower ballots
//   promise   accepted_ballot, accepted_value: the last accepted proposal, or null
//   accept    value: the proposed value (synod calls this message Propose)
//   accepted  value
//   nack      promised: an optional reply to a ballot that is too low
//
// synod shows your debug output when a test fails: console.error("here")

/** @typedef {{ round: number, proposer: string }} Ballot */
/**
 * @typedef {object} Proposer
 * @property {string} phase  "prepare", "propose" or "done"
 * @property {Ballot} ballot
 * @property {string} value  the value to propose, initially the client's
 * @property {string} wish  the value that the client requested
 */
/**
 * The state of a node. An acceptor needs only the first three fields.
 * @typedef {object} State
 * @property {Ballot | null} promised  the highest ballot promised or accepted
 * @property {Ballot | null} accepted_ballot
 * @property {string | null} accepted_value
 * @property {number} highest_round  a new ballot needs a higher round; synod raises this to any round received or promised
 * @property {Proposer | null} proposer
 * @property {string[]} promises  the acceptors that promised the current ballot
 * @property {Ballot | null} reported_ballot  the highest-numbered proposal in their promises
 * @property {string | null} reported_value
 * @property {string[]} acceptances  the acceptors that accepted the current ballot
 * @property {string | null} decided  the chosen value, once it is known
 */
/** @typedef {Record<string, any>} Message */

/**
 * Returns a negative number if the first ballot is lower, and 0 if they are equal. null is lower than every ballot.
 * @type {(one: Ballot | null, other: Ballot | null) => number}
 */
function compare(one, other) {
  return (one?.round ?? 0) - (other?.round ?? 0) || (one?.proposer ?? "").localeCompare(other?.proposer ?? "");
}

// Return the state that survives a crash. It is saved before any message is sent.
/** @type {(state: State) => Partial<State>} */
function persistent(state) {
  return {
    promised: state.promised,
    accepted_ballot: state.accepted_ballot,
    accepted_value: state.accepted_value,
    highest_round: state.highest_round,
  };
}

// The node restarts after a crash. Its state is that of a new node, except for the fields that persistent returned.
/** @type {(me: string, nodes: string[], state: State) => Message[]} */
function onRestart(me, nodes, state) {
  return [];
}

// The handlers begin here.

// A proposer asks for a promise. Reply with promise, unless a higher ballot was promised.
/** @type {(me: string, nodes: string[], state: State, message: Message) => Message[]} */
function onPrepare(me, nodes, state, message) {
  return [];
}

// A proposer proposes a value. Reply with accepted, unless a higher ballot was promised.
/** @type {(me: string, nodes: string[], state: State, message: Message) => Message[]} */
function onAccept(me, nodes, state, message) {
  return [];
}

// Next, write the proposer. Until then, return null to let synod handle a step.
// Every node is also an acceptor, so send prepare and accept to yourself too.

// A client asks this node to propose a value.
/** @type {(me: string, nodes: string[], state: State, value: string) => Message[] | null} */
function onClientRequest(me, nodes, state, value) {
  return null;
}

// No value was chosen in time. Retry with a higher ballot.
/** @type {(me: string, nodes: string[], state: State) => Message[] | null} */
function onRetryTimeout(me, nodes, state) {
  return null;
}

// An acceptor has promised a ballot. With a majority, propose a value.
/** @type {(me: string, nodes: string[], state: State, message: Message) => Message[] | null} */
function onPromise(me, nodes, state, message) {
  return null;
}

// An acceptor has accepted a proposal. With a majority, its value is chosen.
/** @type {(me: string, nodes: string[], state: State, message: Message) => Message[] | null} */
function onAccepted(me, nodes, state, message) {
  return null;
}

// The message holds the chosen value. A proposer sends it to the other nodes.
/** @type {(me: string, nodes: string[], state: State, message: Message) => Message[] | null} */
function onDecide(me, nodes, state, message) {
  return null;
}

// An acceptor has promised a higher ballot.
/** @type {(me: string, nodes: string[], state: State, message: Message) => Message[] | null} */
function onNack(me, nodes, state, message) {
  return null;
}

// The rest of this file connects your handlers to synod. You do not need to change it.
/** @type {Record<string, (me: string, nodes: string[], state: State, ...more: any[]) => Message[] | null>} */
const functions = {
  prepare: onPrepare,
  accept: onAccept,
  client_request: onClientRequest,
  restart: onRestart,
  retry_timeout: onRetryTimeout,
  promise: onPromise,
  accepted: onAccepted,
  decide: onDecide,
  nack: onNack,
};
console.log = console.error; // keeps debug prints apart from responses
require("node:readline").createInterface({ input: process.stdin }).on("line", (line) => {
  const { me, nodes, state, kind, timer, message, command } = JSON.parse(line);
  const name = kind === "deliver" ? message.type : kind === "timeout" ? `${timer}_timeout` : kind;
  const sent = functions[name](me, nodes, state, message ?? command);
  const answer = { state, sent, disk: persistent(state), handles_restart: true };
  process.stdout.write(`${JSON.stringify(sent === null ? null : answer)}\n`);
});
