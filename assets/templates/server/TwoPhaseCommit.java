// Your two-phase commit server. synod simulates the network, timers, crashes and clients. This file needs Java 17 or later.
//
// Start with onPrepare, and test it with: synod try "java TwoPhaseCommit.java"
// Each handler receives the node's whole state, updates it, and returns a list of messages to send. For example:
//   answer("no", message.from, message.transaction)
//
// Every message has "type", "from" and "transaction" (a number). The other fields depend on its type:
//   prepare  text: the change to vote on, such as "balance-=30"
//   yes, no  a participant's vote; a repeated prepare gets the same vote
//   commit   all participants voted yes, so apply the change
//   abort    discard the change
//   done     acknowledges a commit (optional)
//   inquire  a participant that voted yes asks for the outcome
//
// synod shows your debug output when a test fails: System.err.println("here")

import java.util.*;

class TwoPhaseCommit {
    record Prepared(long transaction, long change) {}

    record Open(List<String> participants, List<String> yes) {}

    /** The state of a node. */
    static class State {
        // The balance must never be negative.
        long balance;
        // The transaction in doubt, or null. It locks the account.
        Prepared prepared;
        // The status of each transaction: "yes", "no", "commit" or "abort". For the coordinator: "open", "commit" or "abort".
        Map<Long, String> transactions;
        // On the coordinator: the undecided transactions.
        Map<Long, Open> open;
    }

    /** The fields of all types of messages. Each type uses only some of them. */
    static class Message {
        String type, from, to;
        long transaction;
        String text;
    }

    static Message answer(String type, String to, long transaction) {
        var message = new Message();
        message.type = type;
        message.to = to;
        message.transaction = transaction;
        return message;
    }

    /** Parses a change: "balance-=30" is -30. */
    static long change(String text) {
        return Long.parseLong(text.split("=")[1]) * (text.contains("-=") ? -1 : 1);
    }

    /** Return the state that survives a crash. It is saved before any message is sent. */
    static Map<String, Object> persistent(String me, State state) {
        if (me.equals("n1")) {
            // With presumed abort, the coordinator needs to remember only its commits.
            var commits = new TreeMap<>(state.transactions);
            commits.values().removeIf(status -> !status.equals("commit"));
            return Map.of("transactions", commits);
        }
        var disk = new TreeMap<String, Object>();
        disk.put("balance", state.balance);
        disk.put("prepared", state.prepared);
        disk.put("transactions", state.transactions);
        return disk;
    }

    /** The node restarts after a crash. Its state is that of a new node, except for the fields that persistent returned. */
    static List<Message> onRestart(String me, List<String> nodes, State state) {
        return List.of();
    }

    // The handlers begin here.

    /** The coordinator asks for a vote on a change. Reply with yes or no. */
    static List<Message> onPrepare(String me, List<String> nodes, State state, Message message) {
        return List.of();
    }

    /** The transaction has committed. Apply the change. */
    static List<Message> onCommit(String me, List<String> nodes, State state, Message message) {
        return List.of();
    }

    /** The transaction was aborted. Discard the change. */
    static List<Message> onAbort(String me, List<String> nodes, State state, Message message) {
        return List.of();
    }

    /** This participant voted yes but has not learned the outcome. The coordinator is n1. */
    static List<Message> onInquireTimeout(String me, List<String> nodes, State state) {
        return List.of();
    }

    // Next, write the coordinator. Until then, return null to let synod handle a step.
    // The coordinator is n1. Participants ignore client requests.

    /** A client requests a transaction, such as "n2-=30 n3+=30". Use the given number as its id. */
    static List<Message> onClientRequest(String me, List<String> nodes, State state, String command, long number) {
        return null;
    }

    /** A participant votes yes. Commit once all have. */
    static List<Message> onYes(String me, List<String> nodes, State state, Message message) {
        return null;
    }

    /** A participant votes no, which aborts the transaction. */
    static List<Message> onNo(String me, List<String> nodes, State state, Message message) {
        return null;
    }

    /** A participant in doubt asks for the outcome. */
    static List<Message> onInquire(String me, List<String> nodes, State state, Message message) {
        return null;
    }

    /** Some votes did not arrive in time. */
    static List<Message> onPatienceTimeout(String me, List<String> nodes, State state) {
        return null;
    }

    /** A participant acknowledges a commit. */
    static List<Message> onDone(String me, List<String> nodes, State state, Message message) {
        return null;
    }

    // The rest of this file connects your handlers to synod. You do not need to change it.
    static class Question {
        String me, kind, timer, command;
        long number;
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
                case "commit" -> onCommit(asked.me, asked.nodes, asked.state, asked.message);
                case "abort" -> onAbort(asked.me, asked.nodes, asked.state, asked.message);
                case "inquire_timeout" -> onInquireTimeout(asked.me, asked.nodes, asked.state);
                case "client_request" -> onClientRequest(asked.me, asked.nodes, asked.state, asked.command, asked.number);
                case "yes" -> onYes(asked.me, asked.nodes, asked.state, asked.message);
                case "no" -> onNo(asked.me, asked.nodes, asked.state, asked.message);
                case "inquire" -> onInquire(asked.me, asked.nodes, asked.state, asked.message);
                case "patience_timeout" -> onPatienceTimeout(asked.me, asked.nodes, asked.state);
                case "done" -> onDone(asked.me, asked.nodes, asked.state, asked.message);
                default -> null;
            };
            out.println(sent == null ? "null" : Json.response(asked.state, sent, persistent(asked.me, asked.state)));
        }
    }
}
