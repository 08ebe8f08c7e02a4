// Five servers of etcd's Raft, version 3.4, with crashes, cuts, lost messages and snapshots: `go run . SEED`.
package main

import (
	"io"
	"log"
	"math/rand"
	"os"
	"strconv"

	"go.etcd.io/raft/v3"
	pb "go.etcd.io/raft/v3/raftpb"
)

const servers, steps = 5, 4000

type server struct {
	node *raft.RawNode
	disk *raft.MemoryStorage
}

var (
	tracer  = NewTracer(os.Stdout, 1, 2, 3, 4, 5)
	members = pb.ConfState{Voters: []uint64{1, 2, 3, 4, 5}}
	flying  []pb.Message
)

func must(err error) {
	if err != nil {
		panic(err)
	}
}

// A disk that knows the members without an entry for them.
type fixed struct{ *raft.MemoryStorage }

func (disk fixed) InitialState() (pb.HardState, pb.ConfState, error) {
	hard, _, err := disk.MemoryStorage.InitialState()
	return hard, members, err
}

func (s *server) start(id uint64) {
	quiet := &raft.DefaultLogger{Logger: log.New(io.Discard, "", 0)}
	config := raft.Config{
		ID: id, ElectionTick: 10, HeartbeatTick: 3, Storage: fixed{s.disk}, MaxSizePerMsg: 1 << 20, MaxInflightMsgs: 8, Logger: quiet,
	}
	node, err := raft.NewRawNode(&config)
	must(err)
	s.node = node
	s.settle("restart", nil)
}

func (s *server) settle(kind string, got interface{}) {
	sent := []pb.Message{}
	for s.node.HasReady() {
		ready := s.node.Ready()
		if !raft.IsEmptySnap(ready.Snapshot) {
			must(s.disk.ApplySnapshot(ready.Snapshot))
		}
		must(s.disk.Append(ready.Entries))
		if !raft.IsEmptyHardState(ready.HardState) {
			must(s.disk.SetHardState(ready.HardState))
		}
		sent = append(sent, ready.Messages...)
		s.node.Advance(ready)
	}
	flying = append(flying, sent...)
	tracer.Line(kind, got, sent, s.node.Status(), s.disk)
}

func (s *server) compact() {
	index := s.node.Status().Applied
	if _, err := s.disk.CreateSnapshot(index, &members, nil); err == nil {
		must(s.disk.Compact(index))
		s.settle("compact", nil)
	}
}

func main() {
	seed, err := strconv.ParseInt(os.Args[1], 10, 64)
	must(err)
	dice, alone := rand.New(rand.NewSource(seed)), uint64(0)
	all := [servers + 1]server{}
	for id := uint64(1); id <= servers; id++ {
		all[id].disk = raft.NewMemoryStorage()
		all[id].start(id)
	}
	for step := 0; step < steps; step++ {
		id := uint64(1 + dice.Intn(servers))
		s := &all[id]
		switch drawn := dice.Intn(400); {
		case drawn < 2:
			s.start(id)
		case drawn < 4:
			alone = id
		case drawn < 5:
			alone = 0
		case drawn < 15:
			s.compact()
		case drawn < 50:
			if s.node.Status().RaftState == raft.StateLeader {
				must(s.node.Propose([]byte("x=" + strconv.Itoa(step))))
				s.settle("client_request", nil)
			}
		case drawn < 150:
			if s.node.Tick(); s.node.HasReady() {
				s.settle("timeout", nil)
			}
		case len(flying) > 0:
			m := flying[0]
			flying = flying[1:]
			if m.From != alone && m.To != alone && dice.Intn(20) > 0 {
				must(all[m.To].node.Step(m))
				all[m.To].settle("deliver", m)
			} else if m.Type == pb.MsgSnap {
				all[m.From].node.ReportSnapshot(m.To, raft.SnapshotFailure)
			}
		}
	}
}
