// Three servers of hashicorp/raft. The leader is stopped twice, and comes back after the others have made snapshots.
package main

import (
	"fmt"
	"io"
	"os"
	"time"

	"github.com/hashicorp/raft"
)

type machine struct{}

func (machine) Apply(*raft.Log) interface{}          { return nil }
func (machine) Snapshot() (raft.FSMSnapshot, error)  { return machine{}, nil }
func (machine) Restore(io.ReadCloser) error          { return nil }
func (machine) Persist(sink raft.SnapshotSink) error { return sink.Close() }
func (machine) Release()                             {}

type server struct {
	name      string
	node      *raft.Raft
	disk      *raft.InmemStore
	snapshots *raft.InmemSnapshotStore
	transport *raft.InmemTransport
}

var (
	tracer = NewTracer(os.Stdout, "a", "b", "c")
	all    = []*server{{name: "a"}, {name: "b"}, {name: "c"}}
)

func must(err error) {
	if err != nil {
		panic(err)
	}
}

func (s *server) config() *raft.Config {
	config := raft.DefaultConfig()
	config.LocalID, config.LogOutput, config.TrailingLogs = raft.ServerID(s.name), io.Discard, 2
	config.HeartbeatTimeout, config.ElectionTimeout, config.LeaderLeaseTimeout = 100*time.Millisecond, 100*time.Millisecond, 100*time.Millisecond
	return config
}

func (s *server) start() {
	_, s.transport = raft.NewInmemTransport(raft.ServerAddress(s.name))
	for _, other := range all {
		if other.transport != nil {
			s.transport.Connect(other.transport.LocalAddr(), other.transport)
			other.transport.Connect(s.transport.LocalAddr(), s.transport)
		}
	}
	hooks := tracer.Server(s.name, machine{}, s.disk, s.disk, s.snapshots)
	node, err := raft.NewRaft(s.config(), hooks, hooks, hooks, hooks, s.transport)
	must(err)
	s.node = node
}

// Tries again until it works, for at most a minute.
func until(works func() bool) {
	for begun := time.Now(); !works(); time.Sleep(10 * time.Millisecond) {
		if time.Since(begun) > time.Minute {
			panic("nothing happens")
		}
	}
}

// Commits five commands, and returns the leader.
func write() (leader *server) {
	for count := 0; count < 5; count++ {
		until(func() bool {
			for _, leader = range all {
				if leader.node.State() == raft.Leader {
					return leader.node.Apply([]byte(fmt.Sprint("x=", time.Now().UnixNano())), time.Second).Error() == nil
				}
			}
			return false
		})
	}
	return leader
}

func main() {
	members := raft.Configuration{}
	for _, s := range all {
		members.Servers = append(members.Servers, raft.Server{ID: raft.ServerID(s.name), Address: raft.ServerAddress(s.name)})
	}
	for _, s := range all {
		s.disk, s.snapshots = raft.NewInmemStore(), raft.NewInmemSnapshotStore()
		_, transport := raft.NewInmemTransport(raft.ServerAddress(s.name))
		must(raft.BootstrapCluster(s.config(), s.disk, s.disk, s.snapshots, transport, members))
		s.start()
	}
	for round := 0; round < 2; round++ {
		stopped := write()
		must(stopped.node.Shutdown().Error())
		write()
		for _, s := range all {
			if s != stopped {
				until(func() bool { return s.node.Snapshot().Error() == nil })
			}
		}
		stopped.start()
		last := write().node.LastIndex()
		until(func() bool { return stopped.node.AppliedIndex() >= last })
	}
	for _, s := range all {
		must(s.node.Shutdown().Error())
	}
}
