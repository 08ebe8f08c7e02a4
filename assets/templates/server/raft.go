// Your Raft server. synod simulates the network, timers, crashes and clients. This file needs Go 1.18 or later.
//
// Start with onRequestVote, and test it with: synod try "go run raft.go"
// The handlers follow Figure 2 of the Raft paper. Each call receives the node's whole state, so keep nothing between calls.
//
// Every message has "type" and "from". The other fields depend on its type:
//
//	request_vote             term, last_log_index, last_log_term
//	request_vote_response    term, vote_granted
//	append_entries           term, prev_log_index, prev_log_term, entries, leader_commit
//	append_entries_response  term, success, match_index (prev_log_index + number of entries; 0 if rejected)
//
// Each handler updates the state and returns a list of messages, which have "to" instead of "from". For example:
//
//	{Type: "request_vote_response", To: message.From, Term: state.CurrentTerm, VoteGranted: false}
//
// synod runs the timers and delivers any fields that you add to a message. It shows debug output when a test fails: fmt.Fprintln(os.Stderr, "here")
package main

import (
	"bufio"
	"encoding/json"
	"fmt"
	"os"
)

type Entry struct {
	Term    int    `json:"term"`
	Index   int    `json:"index"` // the first entry has index 1
	Command string `json:"command"`
}

// State is the state of a node.
type State struct {
	// Persistent state
	CurrentTerm int     `json:"current_term"` // initially 0
	VotedFor    *string `json:"voted_for"`    // the vote in the current term
	Log         []Entry `json:"log"`
	// Volatile state: a new node is a follower with a commit index of 0.
	Role         string         `json:"role"` // "follower", "candidate" or "leader"
	CommitIndex  int            `json:"commit_index"`
	VotesGranted []string       `json:"votes_granted"` // on a candidate: the nodes that voted for it, including itself
	NextIndex    map[string]int `json:"next_index"`    // on a leader: both maps have an item for every other node
	MatchIndex   map[string]int `json:"match_index"`
}

// Message has the fields of all types. Each type uses only some of them.
type Message struct {
	Type         string  `json:"type"`
	From         string  `json:"from,omitempty"`
	To           string  `json:"to,omitempty"`
	Term         int     `json:"term"`
	LastLogIndex int     `json:"last_log_index"`
	LastLogTerm  int     `json:"last_log_term"`
	VoteGranted  bool    `json:"vote_granted"`
	PrevLogIndex int     `json:"prev_log_index"`
	PrevLogTerm  int     `json:"prev_log_term"`
	Entries      []Entry `json:"entries"`
	LeaderCommit int     `json:"leader_commit"`
	Success      bool    `json:"success"`
	MatchIndex   int     `json:"match_index"`
}

// Return the state that survives a crash. It is saved before any message is sent.
func persistent(state *State) map[string]any {
	return map[string]any{
		"current_term": state.CurrentTerm,
		"voted_for":    state.VotedFor,
		"log":          state.Log,
	}
}

// The node restarts after a crash. Its state is that of a new node, except for the fields that persistent returned.
func onRestart(me string, nodes []string, state *State) []Message {
	return nil
}

// The handlers begin here.

// A candidate asks for this node's vote. Reply with request_vote_response.
func onRequestVote(me string, nodes []string, state *State, message Message) []Message {
	return nil
}

// A leader sends entries, or none as a heartbeat. Reply with append_entries_response.
func onAppendEntries(me string, nodes []string, state *State, message Message) []Message {
	return nil
}

// No leader was heard in time. Start an election.
func onElectionTimeout(me string, nodes []string, state *State) []Message {
	return nil
}

// A node grants or refuses its vote. Become leader with a majority.
func onRequestVoteResponse(me string, nodes []string, state *State, message Message) []Message {
	return nil
}

// This node is the leader. Send append_entries to every other node.
func onHeartbeatTimeout(me string, nodes []string, state *State) []Message {
	return nil
}

// A client sends a command. A leader appends it to its log and replicates it.
func onClientRequest(me string, nodes []string, state *State, command string) []Message {
	return nil
}

// A follower accepts or rejects entries. Update its indexes, and commit what you can.
func onAppendEntriesResponse(me string, nodes []string, state *State, message Message) []Message {
	return nil
}

// The rest of this file connects your handlers to synod. You do not need to change it.
func main() {
	responses := os.Stdout
	os.Stdout = os.Stderr // keeps debug prints apart from responses
	lines := bufio.NewScanner(os.Stdin)
	lines.Buffer(nil, 1<<24)
	for lines.Scan() {
		var asked struct {
			Me      string   `json:"me"`
			Nodes   []string `json:"nodes"`
			State   State    `json:"state"`
			Kind    string   `json:"kind"`
			Timer   string   `json:"timer"`
			Message Message  `json:"message"`
			Command string   `json:"command"`
		}
		if err := json.Unmarshal(lines.Bytes(), &asked); err != nil {
			panic(err)
		}
		var sent []Message
		switch asked.Kind + asked.Timer + asked.Message.Type {
		case "deliverrequest_vote":
			sent = onRequestVote(asked.Me, asked.Nodes, &asked.State, asked.Message)
		case "deliverrequest_vote_response":
			sent = onRequestVoteResponse(asked.Me, asked.Nodes, &asked.State, asked.Message)
		case "deliverappend_entries":
			sent = onAppendEntries(asked.Me, asked.Nodes, &asked.State, asked.Message)
		case "deliverappend_entries_response":
			sent = onAppendEntriesResponse(asked.Me, asked.Nodes, &asked.State, asked.Message)
		case "timeoutelection":
			sent = onElectionTimeout(asked.Me, asked.Nodes, &asked.State)
		case "timeoutheartbeat":
			sent = onHeartbeatTimeout(asked.Me, asked.Nodes, &asked.State)
		case "restart":
			sent = onRestart(asked.Me, asked.Nodes, &asked.State)
		case "client_request":
			sent = onClientRequest(asked.Me, asked.Nodes, &asked.State, asked.Command)
		}
		disk := persistent(&asked.State)
		answer, err := json.Marshal(map[string]any{"state": asked.State, "sent": sent, "disk": disk, "handles_restart": true})
		if err != nil {
			panic(err)
		}
		fmt.Fprintln(responses, string(answer))
	}
}
