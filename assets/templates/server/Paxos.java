// Your Paxos server. synod simulates the network, timers, crashes and clients. This file needs Java 17 or later.
//
// Start with onPrepare, and test it with: synod try "java Paxos.java"
// Each handler receives the node's whole state, updates it, and returns a list of messages to send. For example:
//   answer("promise", message.from, message.ballot) (then set its other fields)
//
// Every message has "type", "from" and "ballot". The other fields depend on its type:
//   prepare   no other fields; asks for a promise to reject lower ballots
//   promise   accepted_ballot, accepted_value: the last accepted proposal, or null
//   accept    value: the proposed value (synod calls this message Propose)
//   accepted  value
//   nack      promised: an optional reply to a ballot that is too low
//
// synod shows your debug output when a test fails: System.err.println("here")

import java.util.*;

class Paxos {
    record Ballot(long round, String proposer) {}

    static class Proposer {
        String phase; // "prepare", "propose" or "done"
        Ballot ballot;
        String value; // the value to propose, initially the client's
        String wish; // the value that the client requested
    }

    /** The state of a node. A field without a value is null. */
    static class State {
        // The acceptor
        Ballot promised; // the highest ballot promised or accepted
        Ballot accepted_ballot;
        String accepted_value;
        // The proposer and learner
        long highest_round; // a new ballot needs a higher round; synod raises this to any round received or promised
        Proposer proposer;
        List<String> promises; // the acceptors that promised the current ballot
        Ballot reported_ballot; // the highest-numbered proposal in their promises
        String reported_value;
        List<String> acceptances; // the acceptors that accepted the current ballot
        String decided; // the chosen value, once it is known
    }

    /** The fields of all types of messages. Each type uses only some of them. */
    static class Message {
        String type, from, to;
        Ballot ballot, accepted_ballot, promised;
        String value, accepted_value;
    }

    static Message answer(String type, String to, Ballot ballot) {
        var message = new Message();
        message.type = type;
        message.to = to;
        message.ballot = ballot;
        return message;
    }

    /** Whether the first ballot is lower. null is lower than every ballot. */
    static boolean isBelow(Ballot one, Ballot other) {
        var order = Comparator.comparing(Ballot::round).thenComparing(Ballot::proposer);
        return Comparator.nullsFirst(order).compare(one, other) < 0;
    }

    /** Return the state that survives a crash. It is saved before any message is sent. */
    static Map<String, Object> persistent(State state) {
        var disk = new TreeMap<String, Object>();
        disk.put("promised", state.promised);
        disk.put("accepted_ballot", state.accepted_ballot);
        disk.put("accepted_value", state.accepted_value);
        disk.put("highest_round", state.highest_round);
        return disk;
    }

    /** The node restarts after a crash. Its state is that of a new node, except for the fields that persistent returned. */
    static List<Message> onRestart(String me, List<String> nodes, State state) {
        return List.of();
    }

    // The handlers begin here.

    /** A proposer asks for a promise. Reply with promise, unless a higher ballot was promised. */
    static List<Message> onPrepare(String me, List<String> nodes, State state, Message message) {
        return List.of();
    }

    /** A proposer proposes a value. Reply with accepted, unless a higher ballot was promised. */
    static List<Message> onAccept(String me, List<String> nodes, State state, Message message) {
        return List.of();
    }

    // Next, write the proposer. Until then, return null to let synod handle a step.
    // Every node is also an acceptor, so send prepare and accept to yourself too.

    /** A client asks this node to propose a value. */
    static List<Message> onClientRequest(String me, List<String> nodes, State state, String value) {
        return null;
    }

    /** No value was chosen in time. Retry with a higher ballot. */
    static List<Message> onRetryTimeout(String me, List<String> nodes, State state) {
        return null;
    }

    /** An acceptor has promised a ballot. With a majority, propose a value. */
    static List<Message> onPromise(String me, List<String> nodes, State state, Message message) {
        return null;
    }

    /** An acceptor has accepted a proposal. With a majority, its value is chosen. */
    static List<Message> onAccepted(String me, List<String> nodes, State state, Message message) {
        return null;
    }

    /** The message holds the chosen value. A proposer sends it to the other nodes. */
    static List<Message> onDecide(String me, List<String> nodes, State state, Message message) {
        return null;
    }

    /** An acceptor has promised a higher ballot. */
    static List<Message> onNack(String me, List<String> nodes, State state, Message message) {
        return null;
    }

    // The rest of this file connects your handlers to synod. You do not need to change it.
    static class Question {
        String me, kind, timer, command;
        List<String> nodes;
        State state;
        Message message;
    }

    public static void main(String[] arguments) throws Exception {
        var lines = new java.io.BufferedReader(new java.io.InputStreamReader(System.in, "UTF-8"));
        var out = new java.io.PrintStream(System.out, true, "UTF-8");
        System.setOut(System.err); // keeps debug prints apart from responses
        for (String line; (line = lines.readLine()) != null; ) {
            var asked = (Question) Json.read(new Json(line).next(), Question.class);
            var name = asked.message != null ? asked.message.type : asked.timer != null ? asked.timer + "_timeout" : asked.kind;
            var sent = switch (name) {
                case "restart" -> onRestart(asked.me, asked.nodes, asked.state);
                case "prepare" -> onPrepare(asked.me, asked.nodes, asked.state, asked.message);
                case "accept" -> onAccept(asked.me, asked.nodes, asked.state, asked.message);
                case "client_request" -> onClientRequest(asked.me, asked.nodes, asked.state, asked.command);
                case "retry_timeout" -> onRetryTimeout(asked.me, asked.nodes, asked.state);
                case "promise" -> onPromise(asked.me, asked.nodes, asked.state, asked.message);
                case "accepted" -> onAccepted(asked.me, asked.nodes, asked.state, asked.message);
                case "decide" -> onDecide(asked.me, asked.nodes, asked.state, asked.message);
                case "nack" -> onNack(asked.me, asked.nodes, asked.state, asked.message);
                default -> null;
            };
            out.println(sent == null ? "null" : Json.response(asked.state, sent, persistent(asked.state)));
        }
    }
}
