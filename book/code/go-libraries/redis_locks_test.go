package libraries

import (
	"context"
	"sync"
	"testing"
	"time"

	"github.com/go-redsync/redsync/v4"
	lockstore "github.com/go-redsync/redsync/v4/redis"
)

// oneKey is a Redis with a single key, which expires by the fake clock.
type oneKey struct {
	lockstore.Conn
	mutex   sync.Mutex
	value   string
	expires time.Time
	delay   time.Duration // Of each script.
}

type oneKeyPool struct{ *oneKey }

// Get refuses a context that has ended, as go-redis does.
func (p oneKeyPool) Get(ctx context.Context) (lockstore.Conn, error) {
	return p.oneKey, ctx.Err()
}

func (k *oneKey) Close() error { return nil }

func (k *oneKey) SetNX(_, value string, ttl time.Duration) (bool, error) {
	k.mutex.Lock()
	defer k.mutex.Unlock()
	if time.Now().Before(k.expires) {
		return false, nil
	}
	k.value = value
	k.expires = time.Now().Add(ttl)
	return true, nil
}

// Eval gets the key and the value to release a lock, and also the TTL to extend it.
func (k *oneKey) Eval(_ *lockstore.Script, arguments ...any) (any, error) {
	time.Sleep(k.delay)
	k.mutex.Lock()
	defer k.mutex.Unlock()
	if arguments[1] != k.value || !time.Now().Before(k.expires) {
		return int64(0), nil
	}
	k.expires = time.Now()
	if len(arguments) == 3 {
		k.expires = k.expires.Add(time.Duration(arguments[2].(int)) * time.Millisecond)
	}
	return int64(1), nil
}

func TestTheLockLastsAsLongAsThePayout(t *testing.T) {
	withFakeClock(t, func(t *testing.T) {
		locks := redsync.New(oneKeyPool{&oneKey{}})
		isFree := func() bool { return locks.NewMutex("payout").TryLock() == nil }
		check(t, locks.NewMutex("payout").Lock())
		time.Sleep(7 * time.Second)
		equal(t, "free after 7 s by default", isFree(), false)
		time.Sleep(time.Second)
		equal(t, "free after 8 s by default", isFree(), true)

		time.Sleep(time.Minute)
		check(t, RunPayout(t.Context(), locks, func(ctx context.Context) error {
			err := work(ctx, 21*time.Second)
			if isFree() {
				t.Error("a second worker has got the lock")
			}
			return err
		}))
		equal(t, "free after the payout", isFree(), true)
	})
}

func TestThePayoutStopsBeforeItsLockExpires(t *testing.T) {
	withFakeClock(t, func(t *testing.T) {
		frozen := redsync.New(oneKeyPool{&oneKey{delay: time.Minute}})
		start := time.Now()
		var ran time.Duration
		err := RunPayout(t.Context(), frozen, func(ctx context.Context) error {
			defer func() { ran = time.Since(start) }()
			return work(ctx, 20*time.Second)
		})
		failsWith(t, "the payout", err, redsync.ErrExtendFailed)
		equal(t, "its time: 8 s less 1 % for drift", ran, 7920*time.Millisecond)
	})
}

func TestACancelledPayoutKeepsItsLockUntilItReturns(t *testing.T) {
	withFakeClock(t, func(t *testing.T) {
		locks := redsync.New(oneKeyPool{&oneKey{}})
		isFree := func() bool { return locks.NewMutex("payout").TryLock() == nil }
		ctx, cancel := context.WithCancel(t.Context())
		defer cancel()
		var freeMeanwhile bool
		err := RunPayout(ctx, locks, func(held context.Context) error {
			cancel()
			<-held.Done()
			time.Sleep(11 * time.Second) // It finishes the transfer that it has begun.
			freeMeanwhile = isFree()
			return nil
		})
		equal(t, "free during the payout", freeMeanwhile, false)
		check(t, err)
		equal(t, "free after the payout", isFree(), true)
	})
}
