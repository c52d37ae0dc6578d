// Package redis connects a demo to the Redis that REDIS_URL names.
package redis

import (
	"cmp"
	"context"
	"fmt"
	"os"
	"time"

	"github.com/redis/go-redis/v9"
)

const startTimeout = 3 * time.Second

// Client is the client of go-redis.
type Client = redis.Client

// URL is REDIS_URL, or else the usual address on this machine.
func URL() string {
	return cmp.Or(os.Getenv("REDIS_URL"), "redis://localhost:6379")
}

// New returns a client that obeys the deadlines of contexts, and sends each command only once.
// By default go-redis does neither, so a command such as INCR may run twice. It connects when it
// is used, so a service can start while Redis is away.
func New(url string) (*Client, error) {
	options, err := redis.ParseURL(url)
	if err != nil {
		return nil, fmt.Errorf("the address of Redis is not valid: %w", err)
	}
	options.ContextTimeoutEnabled = true
	options.MaxRetries = -1
	options.DialerRetries = 1
	options.DialTimeout = time.Second
	return redis.NewClient(options), nil
}

// Open is New for a tour or a test: it fails unless the server answers.
func Open(ctx context.Context, url string) (*Client, error) {
	client, err := New(url)
	if err != nil {
		return nil, err
	}
	// A server that is still starting gets a moment.
	for giveUp := time.Now().Add(startTimeout); ; time.Sleep(200 * time.Millisecond) {
		attempt, cancel := context.WithTimeout(ctx, 2*time.Second)
		err := client.Ping(attempt).Err()
		cancel()
		if err == nil {
			return client, nil
		}
		if ctx.Err() != nil || time.Now().After(giveUp) {
			_ = client.Close()
			const cure = "Start it as demos/README.md says, or set REDIS_URL"
			return nil, fmt.Errorf("cannot reach Redis: %w\n%s", cmp.Or(ctx.Err(), err), cure)
		}
	}
}
