package libraries

import (
	"net/netip"
	"os"
	"testing"

	"github.com/hashicorp/memberlist"
)

func TestOnlyHoldersOfTheKeyJoin(t *testing.T) {
	t.Parallel()
	plain := func(name string) *memberlist.Memberlist {
		config := memberlist.DefaultLANConfig()
		equal(t, "the default name", config.Name, must(os.Hostname()))
		config.Name = name
		config.BindAddr = "127.0.0.1"
		config.BindPort = 0
		members := must(memberlist.Create(config))
		t.Cleanup(func() { members.Shutdown() })
		return members
	}
	seed := func(members *memberlist.Memberlist) []string {
		return []string{members.LocalNode().Address()}
	}
	staging := plain("staging")
	must(staging.Join(seed(plain("production"))))
	equal(t, "members by default", staging.NumMembers(), 2)

	anyPort := netip.MustParseAddrPort("127.0.0.1:0")
	key := [32]byte{1}
	n1 := must(JoinCluster("n1", anyPort, key, nil))
	defer n1.Shutdown()
	equal(t, "refused without a key", errorOf(staging.Join(seed(n1))) != nil, true)
	_, err := JoinCluster("other", anyPort, [32]byte{2}, seed(n1))
	equal(t, "refused with another key", err != nil, true)
	n2 := must(JoinCluster("n2", anyPort, key, seed(n1)))
	defer n2.Shutdown()
	equal(t, "members with the key", n2.NumMembers(), 2)
}
