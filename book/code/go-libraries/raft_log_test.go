package libraries

import (
	"testing"
	"time"
)

func TestAnEntryCommitsOnlyWhenFollowersHaveSavedIt(t *testing.T) {
	withFakeClock(t, func(t *testing.T) {
		commits := func(prepare func(follower *raftServer)) bool {
			servers := startRaft(t, nil)
			prepare(servers[1])
			prepare(servers[2])
			before := servers[0].applied.Load()
			check(t, servers[0].node.Propose(t.Context(), []byte("x=1")))
			time.Sleep(5 * time.Second)
			return servers[0].applied.Load() > before
		}
		equal(t, "with good disks", commits(func(*raftServer) {}), true)
		breakDisk := func(s *raftServer) { s.diskFails.Store(true) }
		equal(t, "with failing disks", commits(breakDisk), false)
		equal(t, "if they send first", commits(func(s *raftServer) {
			breakDisk(s)
			s.sendsFirst.Store(true)
		}), true)
	})
}
