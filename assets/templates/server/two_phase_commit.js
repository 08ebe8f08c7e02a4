// Your two-phase commit server. synod simulates the network, timers, crashes and clients. This file needs Node.js 26 or later.
//
// Start with onPrepare, and test it with: synod try "node two_phase_commit.js"
// Each handler receives the node's whole state, updates it, and returns a list of messages to send. For example:
//   { type: "no", to: message.from, transaction: message.transaction }
//
// Every message has "type", "from" and "transaction" (a number). The other fields depend on its type:
//   prepare  text: the change to vote on, such as "balance-=30"
//   yes, no  a participant's vote; a repeated prepare gets the same vote
//   commit   all participants voted yes, so apply the change
//   abort    discard the change
//   done     acknowledges a commit (optional)
//   inquire  a participant that voted yes asks for the outcome
//
// synod shows your debug output when a test fails: console.error("here")

/** @typedef {{ transaction: number, change: number }} Prepared */
/** @typedef {{ participants: string[], yes: string[] }} Open */
/**
 * The state of a node. A participant has the first three fields, and the coordinator the last two.
 * @typedef {object} State
 * @property {number} balance  must never be negative
 * @property {Prepared | null} prepared  the transaction in doubt, which locks the account
 * @property {Record<string, string>} transactions  the status of each transaction: "yes", "no", "commit" or "abort"; for the coordinator
 *   "open", "commit" or "abort"
 * @property {Record<string, Open>} open  the undecided transactions
 */
/** @typedef {Record<string, any>} Message */

/**
 * Parses a change: "balance-=30" is -30.
 * @type {(text: string) => number}
 */
function change(text) {
  return Number(text.split("=")[1]) * (text.includes("-=") ? -1 : 1);
}

// Return the state that survives a crash. It is saved before any message is sent.
/** @type {(me: string, state: State) => Partial<State>} */
function persistent(me, state) {
  if (me === "n1") {
    // With presumed abort, the coordinator needs to remember only its commits.
    return { transactions: Object.fromEntries(Object.entries(state.transactions).filter(([, status]) => status === "commit")) };
  }
  return { balance: state.balance, prepared: state.prepared, transactions: state.transactions };
}

// The node restarts after a crash. Its state is that of a new node, except for the fields that persistent returned.
/** @type {(me: string, nodes: string[], state: State) => Message[]} */
function onRestart(me, nodes, state) {
  return [];
}

// The handlers begin here.

// The coordinator asks for a vote on a change. Reply with yes or no.
/** @type {(me: string, nodes: string[], state: State, message: Message) => Message[]} */
function onPrepare(me, nodes, state, message) {
  return [];
}

// The transaction has committed. Apply the change.
/** @type {(me: string, nodes: string[], state: State, message: Message) => Message[]} */
function onCommit(me, nodes, state, message) {
  return [];
}

// The transaction was aborted. Discard the change.
/** @type {(me: string, nodes: string[], state: State, message: Message) => Message[]} */
function onAbort(me, nodes, state, message) {
  return [];
}

// This participant voted yes but has not learned the outcome. The coordinator is n1.
/** @type {(me: string, nodes: string[], state: State) => Message[]} */
function onInquireTimeout(me, nodes, state) {
  return [];
}

// Next, write the coordinator. Until then, return null to let synod handle a step.
// The coordinator is n1. Participants ignore client requests.

// A client requests a transaction, such as "n2-=30 n3+=30". Use the given number as its id.
/** @type {(me: string, nodes: string[], state: State, command: string, number: number) => Message[] | null} */
function onClientRequest(me, nodes, state, command, number) {
  return null;
}

// A participant votes yes. Commit once all have.
/** @type {(me: string, nodes: string[], state: State, message: Message) => Message[] | null} */
function onYes(me, nodes, state, message) {
  return null;
}

// A participant votes no, which aborts the transaction.
/** @type {(me: string, nodes: string[], state: State, message: Message) => Message[] | null} */
function onNo(me, nodes, state, message) {
  return null;
}

// A participant in doubt asks for the outcome.
/** @type {(me: string, nodes: string[], state: State, message: Message) => Message[] | null} */
function onInquire(me, nodes, state, message) {
  return null;
}

// Some votes did not arrive in time.
/** @type {(me: string, nodes: string[], state: State) => Message[] | null} */
function onPatienceTimeout(me, nodes, state) {
  return null;
}

// A participant acknowledges a commit.
/** @type {(me: string, nodes: string[], state: State, message: Message) => Message[] | null} */
function onDone(me, nodes, state, message) {
  return null;
}

// The rest of this file connects your handlers to synod. You do not need to change it.
/** @type {Record<string, (me: string, nodes: string[], state: State, ...more: any[]) => Message[] | null>} */
const functions = {
  prepare: onPrepare,
  commit: onCommit,
  abort: onAbort,
  inquire_timeout: onInquireTimeout,
  client_request: onClientRequest,
  restart: onRestart,
  yes: onYes,
  no: onNo,
  inquire: onInquire,
  patience_timeout: onPatienceTimeout,
  done: onDone,
};
console.log = console.error; // keeps debug prints apart from responses
require("node:readline").createInterface({ input: process.stdin }).on("line", (line) => {
  const { me, nodes, state, kind, timer, message, command, number } = JSON.parse(line);
  const name = kind === "deliver" ? message.type : kind === "timeout" ? `${timer}_timeout` : kind;
  const sent = functions[name](me, nodes, state, message ?? command, number);
  const answer = { state, sent, disk: persistent(me, state), handles_restart: true };
  process.stdout.write(`${JSON.stringify(sent === null ? null : answer)}\n`);
});
