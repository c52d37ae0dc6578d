package ratelimit

import (
	"context"
	"sync"
	"time"
)

// Local keeps the buckets in this process. It is safe for concurrent use.
type Local struct {
	limit Limit

	mu sync.Mutex
	// A bucket moves to current when it is used. One that stays unused is dropped with previous.
	current, previous map[string]bucket
	rotated           time.Time
}

type bucket struct {
	tokens float64
	at     time.Time // when it had them
}

// NewLocal returns a limiter whose buckets are all full.
func NewLocal(limit Limit) (*Local, error) {
	if err := limit.validate(); err != nil {
		return nil, err
	}
	return &Local{limit: limit, current: map[string]bucket{}, rotated: time.Now()}, nil
}

// Take implements Limiter. It never fails.
func (l *Local) Take(_ context.Context, caller string) (time.Duration, error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	// This clock is monotonic, and under the lock no request can bring an older time.
	now := time.Now()
	l.evict(now)
	tokens := float64(l.limit.Burst)
	if saved, ok := l.find(caller); ok {
		tokens = min(tokens, saved.tokens+l.limit.Rate*now.Sub(saved.at).Seconds())
	}
	if tokens < 1 {
		return l.limit.timeToEarn(1 - tokens), nil
	}
	l.current[caller] = bucket{tokens - 1, now}
	delete(l.previous, caller)
	return 0, nil
}

func (l *Local) find(caller string) (bucket, bool) {
	if saved, ok := l.current[caller]; ok {
		return saved, true
	}
	saved, ok := l.previous[caller]
	return saved, ok
}

// evict drops the buckets that have had time to fill, without looking at any of them. A caller
// without a bucket gets a full one, so this changes no decision.
func (l *Local) evict(now time.Time) {
	if now.Sub(l.rotated) >= l.limit.timeToEarn(float64(l.limit.Burst)) {
		l.previous = l.current
		l.current = map[string]bucket{}
		l.rotated = now
	}
}

// Len returns the number of buckets in memory.
func (l *Local) Len() int {
	l.mu.Lock()
	defer l.mu.Unlock()
	return len(l.current) + len(l.previous)
}
