package libraries

import (
	"errors"
	"net/netip"

	"github.com/hashicorp/memberlist"
)

// JoinCluster starts a member, and introduces it to the seeds. The first has none.
//
// By default memberlist admits any node that reaches its port, so one reused address can
// merge two clusters. With a SecretKey of 32 bytes, only its holders can join.
func JoinCluster(
	name string, addr netip.AddrPort, key [32]byte, seeds []string,
) (*memberlist.Memberlist, error) {
	config := memberlist.DefaultLANConfig()
	config.Name = name // Must be unique. The default is the host's name.
	config.BindAddr = addr.Addr().String()
	config.BindPort = int(addr.Port())
	config.SecretKey = key[:]
	members, err := memberlist.Create(config)
	if err != nil {
		return nil, err
	}
	if _, err := members.Join(seeds); err != nil {
		return nil, errors.Join(err, members.Shutdown())
	}
	return members, nil
}
