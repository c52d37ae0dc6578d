package libraries

import (
	"context"
	"io"
	"log"
	"sync/atomic"
	"testing"
	"testing/synctest"

	"go.etcd.io/raft/v3"
	"go.etcd.io/raft/v3/raftpb"
)

// raftServer is a RaftHost in memory.
type raftServer struct {
	node    raft.Node
	storage *raft.MemoryStorage
	peers   []*raftServer
	states  chan raft.ReadState
	applied atomic.Uint64

	cutOff, diskFails, sendsFirst atomic.Bool
}

func (s *raftServer) Save(ready raft.Ready) error {
	if s.sendsFirst.Load() {
		s.Send(ready.Messages)
	}
	if s.diskFails.Load() && len(ready.Entries) > 0 {
		return errDown
	}
	if !raft.IsEmptyHardState(ready.HardState) {
		s.storage.SetHardState(ready.HardState)
	}
	return s.storage.Append(ready.Entries)
}

func (s *raftServer) Send(messages []*raftpb.Message) {
	for _, message := range messages {
		peer := s.peers[message.GetTo()-1]
		if !s.cutOff.Load() && !peer.cutOff.Load() {
			peer.node.Step(context.Background(), message)
		}
	}
}

func (s *raftServer) Apply(ready raft.Ready) {
	for _, entry := range ready.CommittedEntries {
		s.applied.Store(entry.GetIndex())
	}
	for _, state := range ready.ReadStates {
		s.states <- state
	}
}

// startRaft runs three servers, of which the first leads. change may edit their configuration.
func startRaft(t *testing.T, change func(*raft.Config)) []*raftServer {
	servers := make([]*raftServer, 3)
	for n := range servers {
		storage := raft.NewMemoryStorage()
		check(t, storage.ApplySnapshot(&raftpb.Snapshot{Metadata: &raftpb.SnapshotMetadata{
			Index:     new(uint64(1)),
			Term:      new(uint64(1)),
			ConfState: &raftpb.ConfState{Voters: []uint64{1, 2, 3}},
		}}))
		config := ElectionConfig(uint64(n+1), storage)
		config.Logger = &raft.DefaultLogger{Logger: log.New(io.Discard, "", 0)}
		if change != nil {
			change(config)
		}
		servers[n] = &raftServer{
			node:    raft.RestartNode(config),
			storage: storage,
			peers:   servers,
			states:  make(chan raft.ReadState, 10),
		}
	}
	for _, server := range servers {
		go RunRaft(t.Context(), server.node, server)
	}
	check(t, servers[0].node.Campaign(t.Context()))
	synctest.Wait()
	equal(t, "the first leader", servers[0].node.Status().Lead, 1)
	return servers
}
