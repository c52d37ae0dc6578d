package main

import (
	"context"
	"crypto/rand"
	"errors"
	"net/http"
	"time"

	"demos/kit"
	"demos/kit/redis"
	"demos/locks/lock"
)

const (
	lockName   = "points"
	workTime   = 100 * time.Millisecond
	jobTimeout = 1200 * time.Millisecond
)

func runWorker(ctx context.Context) error {
	client, err := redis.New(redis.URL())
	if err != nil {
		return err
	}
	defer client.Close()
	pointsLock, err := lock.New(client, lockName, *ttl)
	if err != nil {
		return err
	}
	withLock := pointsLock.Do
	if *twoSteps {
		withLock = twoStepLock{client}.Do
	}

	mux := http.NewServeMux()
	mux.Handle("POST /additions", kit.Handler(func(r *http.Request) (any, error) {
		ctx, cancel := context.WithTimeout(r.Context(), jobTimeout)
		defer cancel()
		var points int
		err := withLock(ctx, func(ctx context.Context, token lock.Token) (err error) {
			points, err = addPoint(ctx, *storageURL, token, func() { kit.Sleep(ctx, workTime) })
			return err
		})
		return points, err
	}))
	return kit.Serve(ctx, *listen, mux)
}

// addPoint reads the points, works for a while, and writes one more. It sends nothing once ctx has
// ended, but it cannot call back a write that is on its way.
func addPoint(ctx context.Context, storage string, token lock.Token, work func()) (int, error) {
	var client kit.Client
	var points int
	if err := client.Call(ctx, "POST", storage+"/read", access{Token: token}, &points); err != nil {
		return 0, err
	}
	work()
	return points + 1, client.Call(ctx, "POST", storage+"/write", access{token, points + 1}, nil)
}

// A twoStepLock is the mistake. If the worker dies between SETNX and PEXPIRE, or only misses the
// answer to SETNX, the key never expires.
type twoStepLock struct {
	redis *redis.Client
}

func (l twoStepLock) Do(ctx context.Context, job lock.Job) error {
	keys := lock.Keys(lockName)
	owner := rand.Text()
	for {
		isMine, err := l.redis.Do(ctx, "SETNX", keys[0], owner).Bool()
		if err != nil {
			return err
		}
		if isMine {
			break
		}
		if !kit.Sleep(ctx, *ttl/5) {
			return errors.New("the lock is taken")
		}
	}
	if err := l.redis.PExpire(ctx, keys[0], *ttl).Err(); err != nil {
		return err
	}
	const release = `if redis.call('GET', KEYS[1]) == ARGV[1] then redis.call('DEL', KEYS[1]) end`
	defer l.redis.Eval(ctx, release, keys, owner)
	number, err := l.redis.Incr(ctx, keys[1]).Result()
	if err != nil {
		return err
	}
	return job(ctx, lock.Token{Number: number, Owner: owner})
}
