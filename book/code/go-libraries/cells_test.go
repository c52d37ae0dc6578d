package libraries

import (
	"fmt"
	"slices"
	"testing"
)

func TestShardsAreSpreadButMoveWithTheNumberOfServers(t *testing.T) {
	t.Parallel()
	pair := func(tenant string, servers int) string {
		return fmt.Sprint(slices.Sorted(slices.Values(must(ShardOf(tenant, servers)))))
	}
	pairs := map[string]bool{}
	moved := 0
	for n := range 1000 {
		tenant := fmt.Sprint("tenant", n)
		pairs[pair(tenant, 8)] = true
		if pair(tenant, 8) != pair(tenant, 9) {
			moved++
		}
	}
	equal(t, "pairs of eight servers", len(pairs), 28)
	equal(t, "a ninth server moves most tenants", moved > 800, true)
	equal(t, "the pair in every process", pair("a", 8), "[2 3]")
}
