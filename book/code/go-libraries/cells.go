package libraries

import (
	"crypto/sha256"
	"encoding/binary"

	"k8s.io/apiserver/pkg/util/shufflesharding"
)

// ShardOf returns the numbers of a tenant's two servers.
//
// The Dealer remembers nothing. With one server more, most tenants get another pair,
// so store a tenant's shard if its servers hold data.
func ShardOf(tenant string, servers int) ([]int, error) {
	dealer, err := shufflesharding.NewDealer(servers, 2)
	if err != nil {
		return nil, err
	}
	// All routers must agree, so do not use hash/maphash, whose seed is random.
	hash := sha256.Sum256([]byte(tenant))
	return dealer.DealIntoHand(binary.BigEndian.Uint64(hash[:]), nil), nil
}
