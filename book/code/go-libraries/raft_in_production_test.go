package libraries

import (
	"context"
	"testing"
	"testing/synctest"

	"go.etcd.io/raft/v3"
)

func TestALeaderThatIsCutOffServesNoRead(t *testing.T) {
	withFakeClock(t, func(t *testing.T) {
		read := func(server *raftServer) (uint64, error) {
			return ReadIndex(t.Context(), server.node, server.states)
		}

		leased := startRaft(t, func(c *raft.Config) { c.ReadOnlyOption = raft.ReadOnlyLeaseBased })
		leased[0].cutOff.Store(true)
		check(t, errorOf(read(leased[0])))

		servers := startRaft(t, nil)
		leader, follower := servers[0], servers[1]
		check(t, follower.node.ReadIndex(t.Context(), []byte("an earlier request")))
		synctest.Wait()
		check(t, leader.node.Propose(t.Context(), []byte("x=1")))
		synctest.Wait()
		equal(t, "a follower's index", must(read(follower)), leader.applied.Load())
		leader.cutOff.Store(true)
		failsWith(t, "a safe read", errorOf(read(leader)), context.DeadlineExceeded)
	})
}
