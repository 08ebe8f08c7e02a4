// Your Paxos server. synod simulates the network, timers, crashes and clients. This file needs Go 1.18 or later.
//
// Start with onPrepare, and test it with: synod try "go run paxos.go"
// Each handler receives the node's whole state, updates it, and returns a list of messages to send. For example:
//
//	{Type: "promise", To: message.From, Ballot: message.Ballot}
//
// Every message has "type", "from" and "ballot". The other fields depend on its type:
//
//	prepare   no other fields; asks for a promise to reject lower ballots
//	promise   accepted_ballot, accepted_value: the last accepted proposal, if any
//	accept    value: the proposed value (synod calls this message Propose)
//	accepted  value
//	nack      promised: an optional reply to a ballot that is too low
//
// synod shows your debug output when a test fails: fmt.Fprintln(os.Stderr, "here")
package main

import (
	"bufio"
	"encoding/json"
	"fmt"
	"os"
)

// Ballot values are compared with == and below. Ballot{} means no ballot and is lower than all others.
type Ballot struct {
	Round    int    `json:"round"`
	Proposer string `json:"proposer"`
}

func (one Ballot) below(other Ballot) bool {
	return one.Round < other.Round || one.Round == other.Round && one.Proposer < other.Proposer
}

type Proposer struct {
	Phase  string `json:"phase"` // "prepare", "propose" or "done"
	Ballot Ballot `json:"ballot"`
	Value  string `json:"value"` // the value to propose, initially the client's
	Wish   string `json:"wish"`  // the value that the client requested
}

// State is the state of a node.
type State struct {
	// The acceptor
	Promised       Ballot  `json:"promised"` // the highest ballot promised or accepted
	AcceptedBallot Ballot  `json:"accepted_ballot"`
	AcceptedValue  *string `json:"accepted_value"`
	// The proposer and learner
	HighestRound   int       `json:"highest_round"` // a new ballot needs a higher round; synod raises this to any round received or promised
	Proposer       *Proposer `json:"proposer"`
	Promises       []string  `json:"promises"`        // the acceptors that promised the current ballot
	ReportedBallot Ballot    `json:"reported_ballot"` // the highest-numbered proposal in their promises
	ReportedValue  *string   `json:"reported_value"`
	Acceptances    []string  `json:"acceptances"` // the acceptors that accepted the current ballot
	Decided        *string   `json:"decided"`     // the chosen value, once it is known
}

// Message has the fields of all types. Each type uses only some of them.
type Message struct {
	Type           string  `json:"type"`
	From           string  `json:"from,omitempty"`
	To             string  `json:"to,omitempty"`
	Ballot         Ballot  `json:"ballot"`
	AcceptedBallot Ballot  `json:"accepted_ballot"`
	AcceptedValue  *string `json:"accepted_value"`
	Value          string  `json:"value,omitempty"`
	Promised       Ballot  `json:"promised"`
}

// Return the state that survives a crash. It is saved before any message is sent.
func persistent(state *State) map[string]any {
	return map[string]any{
		"promised":        state.Promised,
		"accepted_ballot": state.AcceptedBallot,
		"accepted_value":  state.AcceptedValue,
		"highest_round":   state.HighestRound,
	}
}

// The node restarts after a crash. Its state is that of a new node, except for the fields that persistent returned.
func onRestart(me string, nodes []string, state *State) []Message {
	return nil
}

// The handlers begin here.

// A proposer asks for a promise. Reply with promise, unless a higher ballot was promised.
func onPrepare(me string, nodes []string, state *State, message Message) []Message {
	return nil
}

// A proposer proposes a value. Reply with accepted, unless a higher ballot was promised.
func onAccept(me string, nodes []string, state *State, message Message) []Message {
	return nil
}

// Next, write the proposer. Until then, return leftToSynod to let synod handle a step.
// Every node is also an acceptor, so send prepare and accept to yourself too.

// A client asks this node to propose a value.
func onClientRequest(me string, nodes []string, state *State, value string) []Message {
	return leftToSynod
}

// No value was chosen in time. Retry with a higher ballot.
func onRetryTimeout(me string, nodes []string, state *State) []Message {
	return leftToSynod
}

// An acceptor has promised a ballot. With a majority, propose a value.
func onPromise(me string, nodes []string, state *State, message Message) []Message {
	return leftToSynod
}

// An acceptor has accepted a proposal. With a majority, its value is chosen.
func onAccepted(me string, nodes []string, state *State, message Message) []Message {
	return leftToSynod
}

// The message holds the chosen value. A proposer sends it to the other nodes.
func onDecide(me string, nodes []string, state *State, message Message) []Message {
	return leftToSynod
}

// An acceptor has promised a higher ballot.
func onNack(me string, nodes []string, state *State, message Message) []Message {
	return leftToSynod
}

// The rest of this file connects your handlers to synod. You do not need to change it.
func main() {
	responses := os.Stdout
	os.Stdout = os.Stderr // keeps debug prints apart from responses
	lines := bufio.NewScanner(os.Stdin)
	lines.Buffer(nil, 1<<24)
	for lines.Scan() {
		var asked struct {
			Me, Kind, Timer, Command string
			Nodes                    []string
			State                    State
			Message                  Message
		}
		if err := json.Unmarshal(lines.Bytes(), &asked); err != nil {
			panic(err)
		}
		var sent []Message
		switch asked.Kind + asked.Timer + asked.Message.Type {
		case "deliverprepare":
			sent = onPrepare(asked.Me, asked.Nodes, &asked.State, asked.Message)
		case "deliveraccept":
			sent = onAccept(asked.Me, asked.Nodes, &asked.State, asked.Message)
		case "restart":
			sent = onRestart(asked.Me, asked.Nodes, &asked.State)
		case "client_request":
			sent = onClientRequest(asked.Me, asked.Nodes, &asked.State, asked.Command)
		case "timeoutretry":
			sent = onRetryTimeout(asked.Me, asked.Nodes, &asked.State)
		case "deliverpromise":
			sent = onPromise(asked.Me, asked.Nodes, &asked.State, asked.Message)
		case "deliveraccepted":
			sent = onAccepted(asked.Me, asked.Nodes, &asked.State, asked.Message)
		case "deliverdecide":
			sent = onDecide(asked.Me, asked.Nodes, &asked.State, asked.Message)
		case "delivernack":
			sent = onNack(asked.Me, asked.Nodes, &asked.State, asked.Message)
		}
		disk := persistent(&asked.State)
		answer, err := json.Marshal(map[string]any{"state": asked.State, "sent": sent, "disk": disk, "handles_restart": true})
		if err != nil {
			panic(err)
		}
		if len(sent) == 1 && sent[0] == leftToSynod[0] {
			answer = []byte("null")
		}
		fmt.Fprintln(responses, string(answer))
	}
}

// leftToSynod leaves a step to synod. It cannot be nil, which means that there are no messages.
var leftToSynod = []Message{{Type: "left to synod"}}

// MarshalJSON writes the empty ballot as null.
func (one Ballot) MarshalJSON() ([]byte, error) {
	if one == (Ballot{}) {
		return []byte("null"), nil
	}
	return json.Marshal(map[string]any{"round": one.Round, "proposer": one.Proposer})
}
