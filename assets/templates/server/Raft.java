// Your Raft server. synod simulates the network, timers, crashes and clients. This file needs Java 17 or later.
//
// Start with onRequestVote, and test it with: synod try "java Raft.java"
// The handlers follow Figure 2 of the Raft paper. Each call receives the node's whole state, so keep nothing between calls.
//
// Every message has "type" and "from". The other fields depend on its type:
//   request_vote             term, last_log_index, last_log_term
//   request_vote_response    term, vote_granted
//   append_entries           term, prev_log_index, prev_log_term, entries, leader_commit
//   append_entries_response  term, success, match_index (prev_log_index + number of entries; 0 if rejected)
//
// Each handler updates the state and returns a list of messages, which have "to" instead of "from". Create one with
//   answer("request_vote_response", message.from, state.current_term), then set its other fields.
//
// synod runs the timers and delivers any fields that you add to a message. It shows debug output when a test fails: System.err.println("here")

import java.util.*;

class Raft {
    static class Entry {
        long term;
        long index; // the first entry has index 1
        String command;
    }

    /** The state of a node. */
    static class State {
        // Persistent state
        long current_term; // initially 0
        String voted_for; // the vote in the current term, or null
        List<Entry> log;
        // Volatile state: a new node is a follower with a commit index of 0.
        String role; // "follower", "candidate" or "leader"
        long commit_index;
        List<String> votes_granted; // on a candidate: the nodes that voted for it, including itself
        Map<String, Long> next_index; // on a leader: both maps have an item for every other node
        Map<String, Long> match_index;
    }

    /** The fields of all types of messages. Each type uses only some of them. */
    static class Message {
        String type, from, to;
        long term;
        long last_log_index, last_log_term;
        boolean vote_granted;
        long prev_log_index, prev_log_term, leader_commit;
        List<Entry> entries = new ArrayList<>();
        boolean success;
        long match_index;
    }

    static Message answer(String type, String to, long term) {
        var message = new Message();
        message.type = type;
        message.to = to;
        message.term = term;
        return message;
    }

    /** Return the state that survives a crash. It is saved before any message is sent. */
    static Map<String, Object> persistent(State state) {
        var disk = new TreeMap<String, Object>();
        disk.put("current_term", state.current_term);
        disk.put("voted_for", state.voted_for);
        disk.put("log", state.log);
        return disk;
    }

    /** The node restarts after a crash. Its state is that of a new node, except for the fields that persistent returned. */
    static List<Message> onRestart(String me, List<String> nodes, State state) {
        return List.of();
    }

    // The handlers begin here.

    /** A candidate asks for this node's vote. Reply with request_vote_response. */
    static List<Message> onRequestVote(String me, List<String> nodes, State state, Message message) {
        return List.of();
    }

    /** A leader sends entries, or none as a heartbeat. Reply with append_entries_response. */
    static List<Message> onAppendEntries(String me, List<String> nodes, State state, Message message) {
        return List.of();
    }

    /** No leader was heard in time. Start an election. */
    static List<Message> onElectionTimeout(String me, List<String> nodes, State state) {
        return List.of();
    }

    /** A node grants or refuses its vote. Become leader with a majority. */
    static List<Message> onRequestVoteResponse(String me, List<String> nodes, State state, Message message) {
        return List.of();
    }

    /** This node is the leader. Send append_entries to every other node. */
    static List<Message> onHeartbeatTimeout(String me, List<String> nodes, State state) {
        return List.of();
    }

    /** A client sends a command. A leader appends it to its log and replicates it. */
    static List<Message> onClientRequest(String me, List<String> nodes, State state, String command) {
        return List.of();
    }

    /** A follower accepts or rejects entries. Update its indexes, and commit what you can. */
    static List<Message> onAppendEntriesResponse(String me, List<String> nodes, State state, Message message) {
        return List.of();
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
            var name = asked.message != null ? asked.message.type : asked.timer != null ? asked.timer : asked.kind;
            var sent = switch (name) {
                case "restart" -> onRestart(asked.me, asked.nodes, asked.state);
                case "request_vote" -> onRequestVote(asked.me, asked.nodes, asked.state, asked.message);
                case "request_vote_response" -> onRequestVoteResponse(asked.me, asked.nodes, asked.state, asked.message);
                case "append_entries" -> onAppendEntries(asked.me, asked.nodes, asked.state, asked.message);
                case "append_entries_response" -> onAppendEntriesResponse(asked.me, asked.nodes, asked.state, asked.message);
                case "election" -> onElectionTimeout(asked.me, asked.nodes, asked.state);
                case "heartbeat" -> onHeartbeatTimeout(asked.me, asked.nodes, asked.state);
                default -> onClientRequest(asked.me, asked.nodes, asked.state, asked.command);
            };
            out.println(Json.response(asked.state, sent, persistent(asked.state)));
        }
    }
}
