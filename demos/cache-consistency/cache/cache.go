// Package cache keeps copies of rows from PostgreSQL in Redis, and promises two things:
//
//   - A Get that begins after a Write has returned nil returns nothing older than that write.
//   - A Write that fails or dies may have committed. Then Get can return the old value, but only
//     until the next successful Flush, and not for a whole TTL.
//
// Both hold also when Redis restarts from a snapshot or fails over to a replica.
package cache

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"log/slog"
	mathrand "math/rand/v2"
	"strings"
	"time"

	"github.com/jackc/pgx/v5/pgxpool"
	"github.com/redis/go-redis/v9"
)

const (
	// A key in Redis holds either a value or a lease, and its prefix tells which.
	valuePrefix = "value:"
	leasePrefix = "lease:"

	// A reader that meets another's lease asks again a few times, and then loads for itself.
	maxAttempts = 4
	leaseWait   = 20 * time.Millisecond
)

// A Cache is safe for concurrent use, and any number of processes may share its keys.
type Cache struct {
	db       *pgxpool.Pool
	redis    redis.Cmdable
	ttl      time.Duration
	leaseTTL time.Duration
}

// New returns a cache whose values stay for ttl and up to a tenth more. A load that takes longer
// than leaseTTL is not stored.
func New(db *pgxpool.Pool, client redis.Cmdable, ttl, leaseTTL time.Duration) (*Cache, error) {
	if ttl < time.Millisecond || leaseTTL < time.Millisecond {
		return nil, errors.New("the TTLs of values and of leases must be at least 1ms")
	}
	return &Cache{db, client, ttl, leaseTTL}, nil
}

// A Loader reads a value from the primary database, outside any open transaction: a replica or
// an older snapshot could return an old value to the holder of a new lease.
type Loader func(ctx context.Context) (string, error)

// A snapshot or a replica can bring back a key that was deleted. Redis takes a new replication ID
// at each start and each promotion, so each entry begins with that ID, and others count as missing.
const entries = `
	local history = redis.call('INFO', 'replication'):match('master_replid:(%x+)')
	local function get()
		local entry = redis.call('GET', KEYS[1])
		return entry and entry:sub(1, #history) == history and entry:sub(#history + 1)
	end
	local function set(entry, ttl)
		redis.call('SET', KEYS[1], history .. entry, 'PX', ttl)
	end`

// getOrLease returns the entry, and makes that a lease if there is none. A client may send a
// command twice, and the late copy must not bring back a lease that a write has erased. So the
// lease ends with the time at which Redis has granted it.
var getOrLease = redis.NewScript(entries + `
	local entry = get()
	if entry then return entry end
	local lease = ARGV[1] .. table.concat(redis.call('TIME'), '.')
	set(lease, ARGV[2])
	return lease`)

// Get returns the copy under the key, or else loads it. If Redis fails, so does Get, which
// spares the database.
func (c *Cache) Get(ctx context.Context, key string, load Loader) (string, error) {
	mine := leasePrefix + rand.Text()
	for range maxAttempts {
		// One script returns the entry, or takes the lease if there is none.
		reply := getOrLease.Run(ctx, c.redis, []string{key}, mine, c.leaseTTL.Milliseconds())
		entry, err := reply.Text()
		if err != nil {
			return "", fmt.Errorf("get %s: %w", key, err)
		}
		if strings.HasPrefix(entry, mine) {
			return c.fill(ctx, key, entry, load)
		}
		if value, isValue := strings.CutPrefix(entry, valuePrefix); isValue {
			return value, nil
		}
		select {
		case <-ctx.Done():
			return "", ctx.Err()
		case <-time.After(leaseWait):
		}
	}
	// The holder of the lease is slow or dead. Without a lease, the value must not be stored.
	return load(ctx)
}

var storeIfLeased = redis.NewScript(entries + `
	if get() ~= ARGV[1] then return 0 end
	set(ARGV[2], ARGV[3])
	return 1`)

// fill stores the value only if the key still holds the lease. A writer's delete erases the
// lease, so a value that was loaded before that write cannot arrive after it.
func (c *Cache) fill(ctx context.Context, key, lease string, load Loader) (string, error) {
	value, err := load(ctx)
	if err != nil {
		return "", fmt.Errorf("load %s: %w", key, err)
	}
	// Jitter keeps keys that were loaded together from expiring together.
	ttl := (c.ttl + mathrand.N(c.ttl/10)).Milliseconds()
	err = storeIfLeased.Run(ctx, c.redis, []string{key}, lease, valuePrefix+value, ttl).Err()
	if err != nil {
		slog.Warn("cannot store a copy", "key", key, "err", err)
	}
	return value, nil
}
