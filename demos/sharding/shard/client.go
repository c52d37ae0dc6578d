package shard

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"sync"
	"time"
)

const (
	retryPause = 20 * time.Millisecond
	// maxRedirects ends a circle of redirects between servers that disagree.
	maxRedirects = 100
)

// A Client remembers the owner of each slot, and learns of moves from redirects.
type Client struct {
	Founders []string // as in the servers' Config
	Seeds    []string // whom to ask about a slot whose owner is not known
	// Call calls Do on a server.
	Call func(ctx context.Context, server string, request Request) (Reply, error)

	owners sync.Map // from slot to server
}

// Do follows redirects and waits for a moving slot, until ctx ends. After an error, a write may
// have been stored or not.
func (c *Client) Do(ctx context.Context, request Request) (string, error) {
	if len(c.Seeds) == 0 {
		return "", errors.New("a client needs a seed")
	}
	if err := request.validate(); err != nil {
		return "", err
	}
	request.Founders = c.Founders
	slot := SlotOf(request.Key)
	redirects := 0
	for ctx.Err() == nil {
		server, _ := c.owners.LoadOrStore(slot, c.Seeds[rand.N(len(c.Seeds))])
		reply, err := c.Call(ctx, server.(string), request)
		switch {
		case err != nil:
			// A server that is gone sends no redirect, so the next request must ask another.
			c.owners.Delete(slot)
			return "", fmt.Errorf("ask %s for %q: %w", server, request.Key, err)
		case reply.MovedTo != "":
			if redirects++; redirects > maxRedirects {
				return "", fmt.Errorf("the servers disagree on the owner of slot %d", slot)
			}
			c.owners.Store(slot, reply.MovedTo)
		case reply.TryAgain:
			select {
			case <-ctx.Done():
			case <-time.After(retryPause):
			}
		default:
			return reply.Value, nil
		}
	}
	return "", fmt.Errorf("slot %d is moving: %w", slot, ctx.Err())
}
