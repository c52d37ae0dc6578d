package libraries

import (
	"context"
	"time"

	"golang.org/x/sync/singleflight"
)

// LoadOnce lets one of the requests that have missed key load it for all of them.
// singleflight stores nothing, so load must also fill the cache.
// With DoChan, a panic in load ends the process, even under net/http.
//
// All waiters share the load's error. Under the first visitor's context they would
// all fail when that visitor leaves, so the load gets a context of its own.
func LoadOnce(
	ctx context.Context, loads *singleflight.Group, key string,
	load func(context.Context) (any, error),
) (any, error) {
	loaded := loads.DoChan(key, func() (any, error) {
		ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), 2*time.Second)
		defer cancel()
		return load(ctx)
	})
	select {
	case result := <-loaded:
		return result.Val, result.Err
	case <-ctx.Done():
		return nil, ctx.Err()
	}
}
