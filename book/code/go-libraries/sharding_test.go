package libraries

import (
	"bytes"
	"context"
	"io"
	"net"
	"os"
	"sync/atomic"
	"testing"
	"time"

	"github.com/redis/go-redis/v9"
)

// afterAMove returns a client whose first map names a frozen server for all slots.
// Every later map names the real Redis.
func afterAMove(t *testing.T, options *redis.ClusterOptions) *redis.ClusterClient {
	live := must(redis.ParseURL(serverURL(t, "REDIS_URL")))
	var moved atomic.Bool
	options.ClusterSlots = func(context.Context) ([]redis.ClusterSlot, error) {
		owner := redis.ClusterNode{Addr: ":1"}
		if moved.Swap(true) {
			owner.Addr = ":2"
		}
		return []redis.ClusterSlot{{End: 16383, Nodes: []redis.ClusterNode{owner}}}, nil
	}
	// Those addresses are only names: nothing connects to them.
	options.Dialer = func(_ context.Context, _, addr string) (net.Conn, error) {
		if addr == ":2" {
			return net.Dial(live.Network, live.Addr)
		}
		client, frozen := net.Pipe()
		go io.Copy(io.Discard, frozen)
		return client, nil
	}
	options.ReadTimeout = 50 * time.Millisecond
	client := redis.NewClusterClient(options)
	t.Cleanup(func() { client.Close() })
	return client
}

func TestTheClientLeavesAFrozenServer(t *testing.T) {
	t.Parallel()
	plain := afterAMove(t, &redis.ClusterOptions{})
	ours := afterAMove(t, CartsOptions(nil))
	stores := func(client *redis.ClusterClient) bool {
		return client.Set(t.Context(), "cart:1", "mug", 0).Err() == nil
	}
	equal(t, "stored under the old map", stores(ours), false)
	eventually(t, "our client finds the new owner", func() bool {
		equal(t, "stored by default", stores(plain), false)
		return stores(ours)
	})
	equal(t, "stored by default", stores(plain), false)
	equal(t, "the default", plain.Options().ClusterStateReloadInterval, time.Minute)
}

// lateReply times out on the next command about mugs, after Redis has run it.
type lateReply struct {
	net.Conn
	armed *atomic.Bool
	late  bool
}

func (c *lateReply) Write(command []byte) (int, error) {
	c.late = bytes.Contains(command, []byte("mugs")) && c.armed.Swap(false)
	n, err := c.Conn.Write(command)
	if c.late && err == nil {
		_, err = c.Conn.Read(make([]byte, 1)) // Waits until Redis has run it.
	}
	return n, err
}

func (c *lateReply) Read(reply []byte) (int, error) {
	if c.late {
		return 0, os.ErrDeadlineExceeded
	}
	return c.Conn.Read(reply)
}

func TestATimeoutRepeatsAWrite(t *testing.T) {
	t.Parallel()
	ctx, cart := t.Context(), uniqueName()
	live := must(redis.ParseURL(serverURL(t, "REDIS_URL")))
	var armed atomic.Bool
	options := CartsOptions(nil)
	options.ReadTimeout = patience // Only lateReply may cause a timeout.
	options.ClusterSlots = func(context.Context) ([]redis.ClusterSlot, error) {
		owner := redis.ClusterNode{Addr: ":1"}
		return []redis.ClusterSlot{{End: 16383, Nodes: []redis.ClusterNode{owner}}}, nil
	}
	options.Dialer = func(context.Context, string, string) (net.Conn, error) {
		conn, err := net.Dial(live.Network, live.Addr)
		return &lateReply{Conn: conn, armed: &armed}, err
	}
	client := redis.NewClusterClient(options)
	defer client.Close()

	armed.Store(true)
	check(t, client.HIncrBy(ctx, cart, "mugs", 1).Err())
	equal(t, "after one HIncrBy", client.HGet(ctx, cart, "mugs").Val(), "2")
	armed.Store(true)
	check(t, client.HSet(ctx, cart, "mugs", 1).Err())
	equal(t, "after one HSet", client.HGet(ctx, cart, "mugs").Val(), "1")
}
