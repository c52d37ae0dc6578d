package queue

import (
	"context"
	"errors"
	"fmt"
	"strings"
)

// ErrNotDurable means that Redis could lose a message after it has confirmed it. With its default
// settings, a crash takes everything since the last snapshot.
var ErrNotDurable = errors.New("this Redis can lose messages")

// checkDurable asks before each message, since Redis may have restarted with other settings.
func (q *Queue) checkDurable(ctx context.Context) error {
	if q.config.AllowLoss {
		return nil
	}
	batch := q.redis.Pipeline()
	logging := batch.ConfigGet(ctx, "*append*")
	memory := batch.ConfigGet(ctx, "maxmemory-policy")
	replication := batch.Info(ctx, "replication")
	if _, err := batch.Exec(ctx); err != nil {
		return fmt.Errorf("ask Redis whether it is durable: %w", err)
	}
	var cure string
	switch log := logging.Val(); {
	case log["appendonly"] != "yes" || log["appendfsync"] != "always":
		cure = "set appendonly yes and appendfsync always"
	case log["no-appendfsync-on-rewrite"] != "no":
		cure = "set no-appendfsync-on-rewrite no"
	// The volatile policies evict only keys with a TTL, which the queue's keys never have.
	case strings.HasPrefix(memory.Val()["maxmemory-policy"], "allkeys"):
		cure = "set maxmemory-policy noeviction"
	// Replication is asynchronous, so a replica that is promoted lacks the last messages.
	case !strings.Contains(replication.Val(), "connected_slaves:0"):
		cure = "use a server without replicas"
	default:
		return nil
	}
	return fmt.Errorf("%w: %s, or accept that with AllowLoss", ErrNotDurable, cure)
}
