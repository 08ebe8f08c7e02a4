// Your two-phase commit server. synod simulates the network, timers, crashes and clients. This file needs Go 1.18 or later.
//
// Start with onPrepare, and test it with: synod try "go run two_phase_commit.go"
// Each handler receives the node's whole state, updates it, and returns a list of messages to send. For example:
//
//	{Type: "no", To: message.From, Transaction: message.Transaction}
//
// Every message has "type", "from" and "transaction" (a number). The other fields depend on its type:
//
//	prepare  text: the change to vote on, such as "balance-=30"
//	yes, no  a participant's vote; a repeated prepare gets the same vote
//	commit   all participants voted yes, so apply the change
//	abort    discard the change
//	done     acknowledges a commit (optional)
//	inquire  a participant that voted yes asks for the outcome
//
// synod shows your debug output when a test fails: fmt.Fprintln(os.Stderr, "here")
package main

import (
	"bufio"
	"encoding/json"
	"fmt"
	"os"
	"strconv"
	"strings"
)

type Prepared struct {
	Transaction int `json:"transaction"`
	Change      int `json:"change"`
}

type Open struct {
	Participants []string `json:"participants"`
	Yes          []string `json:"yes"`
}

// State is the state of a node.
type State struct {
	// The balance must never be negative.
	Balance int `json:"balance"`
	// The transaction in doubt, if any. It locks the account.
	Prepared *Prepared `json:"prepared"`
	// The status of each transaction: "yes", "no", "commit" or "abort". For the coordinator: "open", "commit" or "abort".
	Transactions map[int]string `json:"transactions"`
	// On the coordinator: the undecided transactions.
	Open map[int]*Open `json:"open"`
}

// Message has the fields of all types. Each type uses only some of them.
type Message struct {
	Type        string `json:"type"`
	From        string `json:"from,omitempty"`
	To          string `json:"to,omitempty"`
	Transaction int    `json:"transaction"`
	Text        string `json:"text,omitempty"`
}

// change parses a change: "balance-=30" is -30.
func change(text string) int {
	by, _ := strconv.Atoi(strings.Split(text, "=")[1])
	if strings.Contains(text, "-=") {
		return -by
	}
	return by
}

// Return the state that survives a crash. It is saved before any message is sent.
func persistent(me string, state *State) map[string]any {
	if me == "n1" {
		// With presumed abort, the coordinator needs to remember only its commits.
		commits := map[int]string{}
		for number, status := range state.Transactions {
			if status == "commit" {
				commits[number] = status
			}
		}
		return map[string]any{"transactions": commits}
	}
	return map[string]any{
		"balance":      state.Balance,
		"prepared":     state.Prepared,
		"transactions": state.Transactions,
	}
}

// The node restarts after a crash. Its state is that of a new node, except for the fields that persistent returned.
func onRestart(me string, nodes []string, state *State) []Message {
	return nil
}

// The handlers begin here.

// The coordinator asks for a vote on a change. Reply with yes or no.
func onPrepare(me string, nodes []string, state *State, message Message) []Message {
	return nil
}

// The transaction has committed. Apply the change.
func onCommit(me string, nodes []string, state *State, message Message) []Message {
	return nil
}

// The transaction was aborted. Discard the change.
func onAbort(me string, nodes []string, state *State, message Message) []Message {
	return nil
}

// This participant voted yes but has not learned the outcome. The coordinator is n1.
func onInquireTimeout(me string, nodes []string, state *State) []Message {
	return nil
}

// Next, write the coordinator. Until then, return leftToSynod to let synod handle a step.
// The coordinator is n1. Participants ignore client requests.

// A client requests a transaction, such as "n2-=30 n3+=30". Use the given number as its id.
func onClientRequest(me string, nodes []string, state *State, command string, number int) []Message {
	return leftToSynod
}

// A participant votes yes. Commit once all have.
func onYes(me string, nodes []string, state *State, message Message) []Message {
	return leftToSynod
}

// A participant votes no, which aborts the transaction.
func onNo(me string, nodes []string, state *State, message Message) []Message {
	return leftToSynod
}

// A participant in doubt asks for the outcome.
func onInquire(me string, nodes []string, state *State, message Message) []Message {
	return leftToSynod
}

// Some votes did not arrive in time.
func onPatienceTimeout(me string, nodes []string, state *State) []Message {
	return leftToSynod
}

// A participant acknowledges a commit.
func onDone(me string, nodes []string, state *State, message Message) []Message {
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
			Number                   int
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
		case "delivercommit":
			sent = onCommit(asked.Me, asked.Nodes, &asked.State, asked.Message)
		case "deliverabort":
			sent = onAbort(asked.Me, asked.Nodes, &asked.State, asked.Message)
		case "timeoutinquire":
			sent = onInquireTimeout(asked.Me, asked.Nodes, &asked.State)
		case "restart":
			sent = onRestart(asked.Me, asked.Nodes, &asked.State)
		case "client_request":
			sent = onClientRequest(asked.Me, asked.Nodes, &asked.State, asked.Command, asked.Number)
		case "deliveryes":
			sent = onYes(asked.Me, asked.Nodes, &asked.State, asked.Message)
		case "deliverno":
			sent = onNo(asked.Me, asked.Nodes, &asked.State, asked.Message)
		case "deliverinquire":
			sent = onInquire(asked.Me, asked.Nodes, &asked.State, asked.Message)
		case "timeoutpatience":
			sent = onPatienceTimeout(asked.Me, asked.Nodes, &asked.State)
		case "deliverdone":
			sent = onDone(asked.Me, asked.Nodes, &asked.State, asked.Message)
		}
		disk := persistent(asked.Me, &asked.State)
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
