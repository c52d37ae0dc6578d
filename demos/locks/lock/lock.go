// Package lock has both halves of a safe distributed lock: a lease in Redis, by which workers take
// turns, and a Store that rejects a worker whose turn is over.
package lock

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"log/slog"
	mathrand "math/rand/v2"
	"sync"
	"time"

	"github.com/redis/go-redis/v9"
)

// ErrLost is the cause with which a job's context ends when another worker may have the lock.
var ErrLost = errors.New("the lease may be lost")

// KEYS are those of Keys, ARGV[1] is the owner, and ARGV[2] the TTL. Redis runs a script without
// interruption, so the key never exists without its TTL, and tokens are in the order of grants.
var (
	acquireScript = redis.NewScript(`
		if redis.call('SET', KEYS[1], ARGV[1], 'NX', 'PX', ARGV[2]) then
			return redis.call('INCR', KEYS[2])
		end
		return 0`)
	renewScript = redis.NewScript(`
		if redis.call('GET', KEYS[1]) ~= ARGV[1] then return 0 end
		return redis.call('PEXPIRE', KEYS[1], ARGV[2])`)
	releaseScript = redis.NewScript(`
		if redis.call('GET', KEYS[1]) ~= ARGV[1] then return 0 end
		return redis.call('DEL', KEYS[1])`)
)

// Keys returns the key of a lock and that of its tokens. The braces keep both on one shard.
func Keys(name string) []string {
	return []string{"lock:{" + name + "}", "lock:{" + name + "}:token"}
}

// A Token names one turn. Redis can give a number out again, after a crash, a failover or an
// eviction. The owner is random, so it tells two such turns apart.
type Token struct {
	Number int64  `json:"number"`
	Owner  string `json:"owner"`
}

// A Job runs under the lock. It must stop when ctx ends, and send the token with each request.
type Job func(ctx context.Context, token Token) error

// A Lock may be used by many goroutines, which then take turns too. It is not reentrant.
type Lock struct {
	redis redis.Scripter
	keys  []string
	ttl   time.Duration
}

// New returns the lock with this name. After a holder's crash, the others wait for up to one TTL.
// The client needs the option ContextTimeoutEnabled, or a call may outlast the lease.
func New(client redis.Scripter, name string, ttl time.Duration) (*Lock, error) {
	if ttl < 10*time.Millisecond {
		return nil, fmt.Errorf("a TTL of %v is too short: give it at least 10ms", ttl)
	}
	return &Lock{client, Keys(name), ttl.Truncate(time.Millisecond)}, nil
}

// Do waits for the lock, runs the job while it renews the lease, and releases the lock. Give ctx
// a deadline, or a job that hangs keeps the lock for ever.
func (l *Lock) Do(ctx context.Context, job Job) error {
	grant, err := l.acquire(ctx)
	if err != nil {
		return err
	}
	defer l.release(ctx, grant.token.Owner)

	held, end := context.WithCancelCause(ctx)
	var watchdog sync.WaitGroup
	defer watchdog.Wait()
	defer end(nil)
	watchdog.Go(func() { l.renew(held, grant, end) })

	err = job(held, grant.token)
	if err != nil && errors.Is(context.Cause(held), ErrLost) && !errors.Is(err, ErrLost) {
		return fmt.Errorf("%w: %w", ErrLost, err)
	}
	return err
}

type grant struct {
	token Token
	asked time.Time
}

// left counts from the request, since the key began to expire while the answer was on its way.
// It leaves out 1 %, in case the clock of Redis runs faster.
func (l *Lock) left(asked time.Time) time.Duration {
	return l.ttl - l.ttl/100 - time.Since(asked)
}

func (l *Lock) acquire(ctx context.Context) (grant, error) {
	for {
		owner := rand.Text()
		asked := time.Now()
		number, err := l.run(ctx, acquireScript, owner)
		if err == nil && number > 0 && l.left(asked) > 0 {
			return grant{Token{number, owner}, asked}, nil
		}
		if err != nil || number > 0 {
			// The key may be set although the answer is lost or too late.
			l.release(ctx, owner)
		}
		select {
		case <-ctx.Done():
			return grant{}, fmt.Errorf("wait for %s: %w", l.keys[0], errors.Join(ctx.Err(), err))
		case <-time.After(l.ttl/10 + mathrand.N(l.ttl/5)):
		}
	}
}

// renew is the watchdog. It extends the lease after each third of the TTL, until ctx ends.
func (l *Lock) renew(ctx context.Context, grant grant, end context.CancelCauseFunc) {
	// A timer of its own ends the job in time, also while a renewal hangs.
	expiry := time.AfterFunc(l.left(grant.asked), func() { end(ErrLost) })
	defer expiry.Stop()
	for asked := grant.asked; ; {
		select {
		case <-ctx.Done():
			return
		case <-time.After(l.ttl/3 - time.Since(asked)):
		}
		asked = time.Now()
		renewed, err := l.run(ctx, renewScript, grant.token.Owner)
		if err == nil && renewed == 0 {
			end(ErrLost)
		} else if err == nil {
			expiry.Reset(l.left(asked))
		}
	}
}

// release deletes the key only if it is still the owner's, and also if ctx has ended.
func (l *Lock) release(ctx context.Context, owner string) {
	if _, err := l.run(context.WithoutCancel(ctx), releaseScript, owner); err != nil {
		slog.Warn("the lock is left to expire", "key", l.keys[0], "err", err)
	}
}

// run gives up after a third of the TTL, so that a renewal which hangs leaves time for another.
func (l *Lock) run(ctx context.Context, script *redis.Script, owner string) (int64, error) {
	ctx, cancel := context.WithTimeout(ctx, l.ttl/3)
	defer cancel()
	return script.Run(ctx, l.redis, l.keys, owner, l.ttl.Milliseconds()).Int64()
}
