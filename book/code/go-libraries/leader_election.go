package libraries

import "go.etcd.io/raft/v3"

// ElectionConfig is for a server that calls Tick every 100 ms.
//
// PreVote and CheckQuorum are off by default in go.etcd.io/raft. A follower that
// returns from a partition then deposes a healthy leader, and a leader that is cut
// off never steps down.
func ElectionConfig(id uint64, storage raft.Storage) *raft.Config {
	return &raft.Config{
		ID:              id,
		Storage:         storage,
		HeartbeatTick:   1,
		ElectionTick:    10, // The timeout is drawn between 1 s and 2 s.
		PreVote:         true,
		CheckQuorum:     true,
		MaxSizePerMsg:   1 << 20,
		MaxInflightMsgs: 256,
	}
}
