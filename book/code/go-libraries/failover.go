package libraries

import (
	"context"
	"errors"
	"time"

	"github.com/redis/go-redis/v9"
)

var ErrUnconfirmed = errors.New("too few replicas have the order: it may be lost")

// StoreOrder confirms an order only when enough replicas have it.
//
// WAIT covers only the writes of its own connection. Two calls on the client may use
// two connections of its pool, whereas a pipeline uses one.
func StoreOrder(
	ctx context.Context, primary *redis.Client, key, order string, replicas int,
) error {
	pipeline := primary.Pipeline()
	pipeline.Set(ctx, key, order, 0)
	wait := redis.NewIntCmd(ctx, "WAIT", replicas, time.Second.Milliseconds())
	if err := pipeline.Process(ctx, wait); err != nil {
		return err
	}
	if _, err := pipeline.Exec(ctx); err != nil {
		return err
	}
	// A WAIT that times out is no error, and does not undo the write.
	if wait.Val() < int64(replicas) {
		return ErrUnconfirmed
	}
	return nil
}
