package libraries

import (
	"context"
	"errors"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"
)

// Register keeps key in etcd until ctx ends. If the process dies, etcd deletes
// the key after ttl seconds. After an error, wait a moment and call it again,
// unless ctx has ended: then every call fails.
func Register(
	ctx context.Context, c *clientv3.Client, key, addr string, ttl int64,
) error {
	lease, err := c.Grant(ctx, ttl)
	if err != nil {
		return err
	}
	defer func() {
		// Revoking removes the key at once. ctx may have ended, so it cannot serve.
		goodbye, cancel := context.WithTimeout(context.Background(), time.Second)
		defer cancel()
		c.Revoke(goodbye, lease.ID)
	}()
	if _, err := c.Put(ctx, key, addr, clientv3.WithLease(lease.ID)); err != nil {
		return err
	}
	renewals, err := c.KeepAlive(ctx, lease.ID)
	if err != nil {
		return err
	}
	for range renewals {
		// The channel closes when ctx ends or the lease is lost.
	}
	if ctx.Err() != nil {
		return nil
	}
	return errors.New("the lease was lost: callers no longer find this instance")
}
