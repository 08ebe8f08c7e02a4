package main

// This file writes a trace for `synod judge` from a program that uses etcd's Raft through raft.RawNode. Copy it into your
// program, and change the package name above. It supports versions 3.4 to 3.7. Before 3.6, change the imports to
// go.etcd.io/etcd/raft (3.4) or go.etcd.io/etcd/raft/v3 (3.5).
//
//	tracer := NewTracerWithConfig(file, config, 1, 2, 3) // once for the whole cluster, with every node that is ever a member
//
// If each member has its own process, give it its own file, and judge the files together. Open the file with os.O_APPEND if
// the member is restarting within a run, and with os.O_TRUNC otherwise.
//
// After each call to the node, handle everything that is Ready and collect the messages to send. Then write a line:
//
//	tracer.Line("restart", nil, sent, node.Status(), storage)        // after raft.NewRawNode
//	tracer.Line("deliver", m, sent, node.Status(), storage)          // after node.Step(m)
//	tracer.Line("timeout", nil, sent, node.Status(), storage)        // after node.Tick(), if anything was Ready
//	tracer.Line("client_request", nil, sent, node.Status(), storage) // after node.Propose(data)
//	tracer.Line("transfer", nil, sent, node.Status(), storage)       // after node.TransferLeader(id)
//	tracer.Line("compact", nil, sent, node.Status(), storage)        // after storage.Compact(index)
//	tracer.Step(sent, node.Status(), storage)                        // after any other call, such as node.Campaign()
//
// etcd's heartbeat is a separate message type. It is written as an empty AppendEntries that starts at its commit index.

import (
	"encoding/json"
	"io"
	"strings"
	"sync"
	"time"

	"go.etcd.io/raft/v3"
	pb "go.etcd.io/raft/v3/raftpb"
)

type fields map[string]interface{}

// The fields of the library's types are values until version 3.6, and pointers since 3.7. Their JSON is the same, so
// convert uses it to copy them into these types.
type plainEntry struct {
	Index, Term uint64
	Data        []byte
}

type plainMessage struct {
	Type                                   pb.MessageType
	From, To, Term, LogTerm, Index, Commit uint64
	Reject                                 bool
	Context                                []byte
	Entries                                []plainEntry
	Snapshot                               struct{ Metadata plainEntry }
}

func convert(from, to interface{}) {
	text, err := json.Marshal(from)
	if err == nil {
		err = json.Unmarshal(text, to)
	}
	if err != nil {
		panic(err)
	}
}

// Tracer writes the lines of all nodes. It is safe for concurrent use.
type Tracer struct {
	mu  sync.Mutex
	out *json.Encoder
}

// NewTracer starts a trace of nodes that use neither PreVote nor CheckQuorum.
func NewTracer(out io.Writer, nodes ...uint64) *Tracer {
	return NewTracerWithConfig(out, &raft.Config{}, nodes...)
}

// NewTracerWithConfig starts a trace, and records the options that the nodes use.
func NewTracerWithConfig(out io.Writer, config *raft.Config, nodes ...uint64) *Tracer {
	tracer := &Tracer{out: json.NewEncoder(out)}
	options := fields{"prevote": config.PreVote, "check_quorum": config.CheckQuorum}
	tracer.write(fields{"schema": "consensus-trace/1", "protocol": "raft", "nodes": nodes, "options": options})
	return tracer
}

// Step records a step that no message, timer or client caused.
func (t *Tracer) Step(sent interface{}, now raft.Status, log raft.Storage) {
	t.Line("", nil, sent, now, log)
}

// Line records the message that a node received, the messages that it sent, and its new state.
func (t *Tracer) Line(kind string, received, sent interface{}, now raft.Status, log raft.Storage) {
	line := fields{"time": float64(time.Now().UnixNano()) / 1e6, "kind": kind, "node": now.ID}
	if received != nil {
		var m plainMessage
		convert(received, &m)
		// Followers forward these two requests to the leader.
		switch m.Type {
		case pb.MsgProp:
			line["kind"] = "client_request"
		case pb.MsgTransferLeader:
			line["kind"] = "transfer"
		default:
			line["message"] = message(m, log)
		}
	}
	var messages []plainMessage
	convert(sent, &messages)
	all := []fields{}
	for _, m := range messages {
		if out := message(m, log); out != nil {
			all = append(all, out)
		}
	}
	line["sent"] = all
	line["states"] = map[uint64]fields{now.ID: state(now, log)}
	t.write(line)
}

func (t *Tracer) write(line fields) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if err := t.out.Encode(line); err != nil {
		panic(err)
	}
}

func state(now raft.Status, log raft.Storage) fields {
	role := strings.ToLower(strings.TrimPrefix(now.RaftState.String(), "State"))
	first, _ := log.FirstIndex()
	last, _ := log.LastIndex()
	term, _ := log.Term(first - 1)
	var entries []plainEntry
	if last >= first {
		stored, _ := log.Entries(first, last+1, ^uint64(0))
		convert(stored, &entries)
	}
	var hard struct{ Term, Vote, Commit uint64 }
	convert(now.HardState, &hard)
	all := fields{
		"role": role, "current_term": hard.Term, "voted_for": hard.Vote, "commit_index": hard.Commit,
		"snapshot": fields{"index": first - 1, "term": term}, "log": entryList(entries),
	}
	if hard.Vote == 0 {
		all["voted_for"] = nil
	}
	// A node that has just joined knows no members yet.
	if voters := now.Config.Voters[0]; len(voters) > 0 {
		all["members"] = voters.Slice()
	}
	if now.RaftState == raft.StateLeader {
		next, match := map[uint64]uint64{}, map[uint64]uint64{}
		for id, progress := range now.Progress {
			next[id], match[id] = progress.Next, progress.Match
		}
		all["next_index"], all["match_index"] = next, match
	}
	return all
}

func entryList(entries []plainEntry) []fields {
	all := []fields{}
	for _, entry := range entries {
		all = append(all, fields{"index": entry.Index, "term": entry.Term, "command": string(entry.Data)})
	}
	return all
}

// message converts a message to the paper's names. It returns nil for a type that the trace does not record.
func message(m plainMessage, log raft.Storage) fields {
	out := fields{"from": m.From, "to": m.To, "term": m.Term}
	switch m.Type {
	case pb.MsgVote:
		out["type"], out["last_log_index"], out["last_log_term"] = "request_vote", m.Index, m.LogTerm
		if string(m.Context) == "CampaignTransfer" {
			out["leadership_transfer"] = true
		}
	case pb.MsgPreVote:
		out["type"], out["last_log_index"], out["last_log_term"] = "pre_vote", m.Index, m.LogTerm
	case pb.MsgPreVoteResp:
		out["type"], out["vote_granted"] = "pre_vote_response", !m.Reject
	case pb.MsgTimeoutNow:
		out["type"] = "timeout_now"
	case pb.MsgVoteResp:
		out["type"], out["vote_granted"] = "request_vote_response", !m.Reject
	case pb.MsgApp:
		out["type"], out["prev_log_index"], out["prev_log_term"] = "append_entries", m.Index, m.LogTerm
		out["entries"], out["leader_commit"] = entryList(m.Entries), m.Commit
	case pb.MsgHeartbeat:
		out["type"], out["prev_log_index"], out["prev_log_term"] = "append_entries", 0, 0
		// The term is unknown if a snapshot has replaced the entry.
		if term, err := log.Term(m.Commit); err == nil && term > 0 {
			out["prev_log_index"], out["prev_log_term"] = m.Commit, term
		}
		out["entries"], out["leader_commit"] = []fields{}, m.Commit
	case pb.MsgAppResp:
		out["type"], out["success"], out["match_index"] = "append_entries_response", !m.Reject, m.Index
	case pb.MsgHeartbeatResp:
		out["type"], out["success"], out["match_index"] = "append_entries_response", true, 0
	case pb.MsgSnap:
		last := m.Snapshot.Metadata
		out["type"], out["last_included_index"], out["last_included_term"] = "install_snapshot", last.Index, last.Term
	default:
		return nil
	}
	return out
}
