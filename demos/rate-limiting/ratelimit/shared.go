package ratelimit

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/redis/go-redis/v9"
)

// Redis runs no other command during a script, so no two requests can spend the same token.
// The script reads the clock of Redis, because those of the instances differ.
var take = redis.NewScript(`
	local rate, burst = tonumber(ARGV[1]), tonumber(ARGV[2])
	local clock = redis.call('TIME')
	local now = clock[1] + clock[2] / 1e6
	local saved = redis.call('HMGET', KEYS[1], 'tokens', 'at')
	local elapsed = math.max(0, now - (saved[2] or now))
	local tokens = math.min(burst, (saved[1] or burst) + rate * elapsed)
	if tokens < 1 then
		if now < tonumber(saved[2]) then
			-- The clock has jumped back, and the bucket must not wait for it to catch up.
			redis.call('HSET', KEYS[1], 'at', now)
		end
		return math.ceil(1e6 * (1 - tokens) / rate) -- the wait, in microseconds
	end
	redis.call('HSET', KEYS[1], 'tokens', tokens - 1, 'at', now)
	-- By then the bucket is full, and a missing key counts as full.
	redis.call('PEXPIRE', KEYS[1], math.ceil(1000 * burst / rate))
	return 0
`)

// Shared keeps the buckets in Redis, so that all instances of a service enforce one limit.
type Shared struct {
	client  redis.Scripter
	prefix  string
	limit   Limit
	timeout time.Duration
}

// NewShared returns a limiter whose keys begin with prefix. Each limit needs a prefix of its own.
// The timeout works only if the client has ContextTimeoutEnabled.
func NewShared(
	client redis.Scripter, prefix string, limit Limit, timeout time.Duration,
) (*Shared, error) {
	if client == nil || timeout <= 0 {
		return nil, errors.New("ratelimit: Shared needs a client, and a timeout above zero")
	}
	if err := limit.validate(); err != nil {
		return nil, err
	}
	return &Shared{client, prefix, limit, timeout}, nil
}

// Take implements Limiter. After an error, the token may or may not have been taken.
func (s *Shared) Take(ctx context.Context, caller string) (time.Duration, error) {
	ctx, cancel := context.WithTimeout(ctx, s.timeout)
	defer cancel()
	keys := []string{s.prefix + caller}
	// Run sends the script's hash, and the script itself if a restart has made Redis forget it.
	wait, err := take.Run(ctx, s.client, keys, s.limit.Rate, s.limit.Burst).Int64()
	if err != nil {
		return 0, fmt.Errorf("take a token in Redis: %w", err)
	}
	return time.Duration(wait) * time.Microsecond, nil
}
