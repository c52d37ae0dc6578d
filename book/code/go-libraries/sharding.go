package libraries

import (
	"time"

	"github.com/redis/go-redis/v9"
)

// CartsOptions are for redis.NewClusterClient. go-redis sends a command again after a
// timeout, so one HIncrBy can count several times. Write the quantity with HSet.
//
// A redirect refreshes the map of slots, but a frozen server sends none, and a read
// that times out does not refresh it. By default the client then keeps calling that
// server for up to 60 s after its slots have moved.
func CartsOptions(seeds []string) *redis.ClusterOptions {
	return &redis.ClusterOptions{
		Addrs:                      seeds,
		ReadTimeout:                500 * time.Millisecond,
		ClusterStateReloadInterval: 3 * time.Second,
	}
}
