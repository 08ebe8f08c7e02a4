package main

// This file writes a trace for `synod judge` from a program that uses github.com/hashicorp/raft. Copy it into your program,
// change the package name above, and pass the hooks to raft.NewRaft in place of your state machine and stores:
//
//	tracer := NewTracer(file, "a", "b", "c") // once for the whole cluster, with the ID of every server that is ever a member
//	hooks := tracer.Server("a", yourFSM, yourLogStore, yourStableStore, yourSnapshotStore)
//	raft.NewRaft(config, hooks, hooks, hooks, hooks, transport)
//
// If each member has its own process, give it its own file, and judge the files together. Open the file with os.O_APPEND if
// the member is restarting within a run, and with os.O_TRUNC otherwise.
//
// The hooks see what a server stores and applies. So synod checks its terms, votes, log, snapshots and commit index, but not
// its messages. They also log each change of the members.
//
// The library stores a vote as the candidate's address. The tracer finds the matching ID in the cluster configuration. If a
// transport advertises another address than the configured one, call tracer.Address(id, transport.LocalAddr()).

import (
	"encoding/json"
	"io"
	"sync"
	"time"

	"github.com/hashicorp/raft"
)

type fields map[string]interface{}

// Tracer writes the lines of all servers. It is safe for concurrent use.
type Tracer struct {
	mu  sync.Mutex
	out *json.Encoder
	ids map[raft.ServerAddress]string
}

func NewTracer(out io.Writer, servers ...string) *Tracer {
	tracer := &Tracer{out: json.NewEncoder(out), ids: map[raft.ServerAddress]string{}}
	for _, id := range servers {
		tracer.ids[raft.ServerAddress(id)] = id
	}
	tracer.out.Encode(fields{"schema": "consensus-trace/1", "protocol": "raft", "nodes": servers})
	return tracer
}

// Address tells the tracer which server has an address.
func (t *Tracer) Address(id string, address raft.ServerAddress) {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.ids[address] = id
}

func (t *Tracer) addAddresses(configuration raft.Configuration) {
	for _, server := range configuration.Servers {
		t.Address(string(server.ID), server.Address)
	}
}

// addMembers lists the voters of a configuration in a state, unless there are none.
func addMembers(state fields, configuration raft.Configuration) {
	voters := []raft.ServerID{}
	for _, server := range configuration.Servers {
		if server.Suffrage == raft.Voter {
			voters = append(voters, server.ID)
		}
	}
	if len(voters) > 0 {
		state["members"] = voters
	}
}

// Hooks wrap the state machine and the stores of one server.
type Hooks struct {
	raft.FSM
	raft.LogStore
	raft.StableStore
	raft.SnapshotStore
	tracer *Tracer
	name   string
	// The library stores entries, applies them and takes snapshots in three goroutines.
	mu       sync.Mutex
	snapshot raft.SnapshotMeta
	commit   uint64
}

// Server returns the hooks for a server that is about to start or restart.
func (t *Tracer) Server(name string, fsm raft.FSM, log raft.LogStore, disk raft.StableStore, snapshots raft.SnapshotStore) *Hooks {
	hooks := &Hooks{FSM: fsm, LogStore: log, StableStore: disk, SnapshotStore: snapshots, tracer: t, name: name}
	if newestFirst, _ := snapshots.List(); len(newestFirst) > 0 {
		hooks.snapshot, hooks.commit = *newestFirst[0], newestFirst[0].Index
		t.addAddresses(hooks.snapshot.Configuration)
	}
	state := hooks.stored()
	term, _ := disk.GetUint64([]byte("CurrentTerm"))
	state["current_term"], state["voted_for"] = term, hooks.vote(term)
	hooks.line("restart", state)
	return hooks
}

// stored returns the snapshot and the entries after it.
func (h *Hooks) stored() fields {
	entries := []*raft.Log{}
	for index := h.snapshot.Index + 1; ; index++ {
		entry := new(raft.Log)
		if h.LogStore.GetLog(index, entry) != nil {
			break
		}
		entries = append(entries, entry)
	}
	state := fields{"snapshot": fields{"index": h.snapshot.Index, "term": h.snapshot.Term}, "commit_index": h.commit}
	addMembers(state, h.snapshot.Configuration)
	return h.withLog(state, entries)
}

func (h *Hooks) line(kind string, state fields) {
	h.tracer.mu.Lock()
	defer h.tracer.mu.Unlock()
	h.tracer.out.Encode(fields{
		"time": float64(time.Now().UnixNano()) / 1e6, "kind": kind, "node": h.name,
		"states": map[string]fields{h.name: state},
	})
}

// vote returns the ID of the server's candidate in this term. It returns nil if there is none, or if its address is unknown.
func (h *Hooks) vote(term uint64) interface{} {
	candidate, _ := h.StableStore.Get([]byte("LastVoteCand"))
	if voted, _ := h.StableStore.GetUint64([]byte("LastVoteTerm")); voted != term || len(candidate) == 0 {
		return nil
	}
	h.tracer.mu.Lock()
	defer h.tracer.mu.Unlock()
	if id, ok := h.tracer.ids[raft.ServerAddress(candidate)]; ok {
		return id
	}
	return nil
}

// withLog adds entries to a state, and the members of the last configuration among them. It also learns their addresses.
func (h *Hooks) withLog(state fields, entries []*raft.Log) fields {
	all := []fields{}
	for _, entry := range entries {
		if entry.Type == raft.LogConfiguration {
			configuration := raft.DecodeConfiguration(entry.Data)
			h.tracer.addAddresses(configuration)
			addMembers(state, configuration)
		}
		all = append(all, fields{"index": entry.Index, "term": entry.Term, "command": string(entry.Data)})
	}
	state["log"] = all
	return state
}

func (h *Hooks) SetUint64(key []byte, value uint64) error {
	err := h.StableStore.SetUint64(key, value)
	if string(key) == "CurrentTerm" {
		h.line("", fields{"current_term": value, "voted_for": h.vote(value)})
	}
	return err
}

// Set records a vote. The library stores the vote's term first, and then its candidate.
func (h *Hooks) Set(key, value []byte) error {
	err := h.StableStore.Set(key, value)
	if string(key) == "LastVoteCand" {
		term, _ := h.StableStore.GetUint64([]byte("CurrentTerm"))
		h.line("", fields{"current_term": term, "voted_for": h.vote(term)})
	}
	return err
}

func (h *Hooks) StoreLog(entry *raft.Log) error {
	return h.StoreLogs([]*raft.Log{entry})
}

func (h *Hooks) StoreLogs(entries []*raft.Log) error {
	h.mu.Lock()
	defer h.mu.Unlock()
	err := h.LogStore.StoreLogs(entries)
	h.line("", h.withLog(fields{"log_from": entries[0].Index}, entries))
	return err
}

func (h *Hooks) DeleteRange(from, to uint64) error {
	h.mu.Lock()
	defer h.mu.Unlock()
	err := h.LogStore.DeleteRange(from, to)
	h.line("", h.stored())
	return err
}

func (h *Hooks) Apply(entry *raft.Log) interface{} {
	result := h.FSM.Apply(entry)
	h.mu.Lock()
	defer h.mu.Unlock()
	if entry.Index > h.commit {
		h.commit = entry.Index
		h.line("", fields{"commit_index": entry.Index, "last_applied": entry.Index})
	}
	return result
}

// tracedSink records a snapshot when it is complete, whether the server has taken or received it.
type tracedSink struct {
	raft.SnapshotSink
	hooks *Hooks
	meta  raft.SnapshotMeta
}

func (h *Hooks) Create(version raft.SnapshotVersion, index, term uint64, members raft.Configuration, since uint64, transport raft.Transport) (raft.SnapshotSink, error) {
	h.tracer.addAddresses(members)
	sink, err := h.SnapshotStore.Create(version, index, term, members, since, transport)
	return tracedSink{sink, h, raft.SnapshotMeta{Index: index, Term: term, Configuration: members}}, err
}

func (s tracedSink) Close() error {
	h := s.hooks
	h.mu.Lock()
	defer h.mu.Unlock()
	err := s.SnapshotSink.Close()
	if err == nil && s.meta.Index > h.snapshot.Index {
		if h.snapshot = s.meta; s.meta.Index > h.commit {
			h.commit = s.meta.Index
		}
		h.line("", h.stored())
	}
	return err
}
