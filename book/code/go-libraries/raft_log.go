package libraries

import (
	"context"
	"time"

	"go.etcd.io/raft/v3"
	"go.etcd.io/raft/v3/raftpb"
)

// RaftHost is the disk, the network and the state machine, which the library lacks.
type RaftHost interface {
	Save(raft.Ready) error // Syncs Snapshot, Entries and HardState.
	Send([]*raftpb.Message)
	Apply(raft.Ready) // Applies Snapshot and CommittedEntries, with ApplyConfChange.
}

// RunRaft drives a node. The library does not check the order of these steps: if
// followers send before they save, the leader commits an entry that they may lose.
func RunRaft(ctx context.Context, node raft.Node, host RaftHost) error {
	defer node.Stop()
	ticks := time.Tick(100 * time.Millisecond)
	for {
		select {
		case <-ticks:
			node.Tick()
		case ready := <-node.Ready():
			if err := host.Save(ready); err != nil {
				return err
			}
			host.Send(ready.Messages)
			host.Apply(ready)
			node.Advance()
		case <-ctx.Done():
			return nil
		}
	}
}
