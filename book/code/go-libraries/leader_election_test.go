package libraries

import (
	"testing"
	"time"

	"go.etcd.io/raft/v3"
)

func withoutExtensions(config *raft.Config) {
	var defaults raft.Config
	config.PreVote = defaults.PreVote
	config.CheckQuorum = defaults.CheckQuorum
}

func TestAReturningFollowerLeavesTheLeaderAlone(t *testing.T) {
	withFakeClock(t, func(t *testing.T) {
		deposes := func(servers []*raftServer) bool {
			term := servers[0].node.Status().GetTerm()
			servers[2].cutOff.Store(true)
			time.Sleep(10 * time.Second)
			servers[2].cutOff.Store(false)
			time.Sleep(10 * time.Second)
			return servers[0].node.Status().GetTerm() > term
		}
		equal(t, "deposed by default", deposes(startRaft(t, withoutExtensions)), true)
		equal(t, "deposed with PreVote", deposes(startRaft(t, nil)), false)
	})
}

func TestALeaderThatIsCutOffStepsDown(t *testing.T) {
	withFakeClock(t, func(t *testing.T) {
		stillLeads := func(servers []*raftServer) bool {
			servers[0].cutOff.Store(true)
			time.Sleep(10 * time.Second)
			return servers[0].node.Status().RaftState == raft.StateLeader
		}
		equal(t, "leads by default", stillLeads(startRaft(t, withoutExtensions)), true)
		equal(t, "leads with CheckQuorum", stillLeads(startRaft(t, nil)), false)
	})
}
