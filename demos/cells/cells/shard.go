package cells

import (
	"bytes"
	"crypto/sha256"
	"maps"
	"slices"
)

// Shard returns a tenant's shuffle shard: the `size` servers whose hashes with the tenant's name
// are highest, or all if there are fewer. Every router computes the same shard, whatever the
// order of its list, and a new server changes at most one member of it.
func Shard(tenant string, servers []string, size int) []string {
	hashes := make(map[string][]byte, len(servers))
	for _, server := range servers {
		hash := sha256.Sum256([]byte(tenant + "\x00" + server))
		hashes[server] = hash[:]
	}
	ranked := slices.SortedFunc(maps.Keys(hashes), func(a, b string) int {
		return bytes.Compare(hashes[b], hashes[a])
	})
	return ranked[:min(max(size, 0), len(ranked))]
}
