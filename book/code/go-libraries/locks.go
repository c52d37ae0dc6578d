package libraries

import (
	"context"
	"errors"

	clientv3 "go.etcd.io/etcd/client/v3"
	"go.etcd.io/etcd/client/v3/concurrency"
)

var ErrLockLost = errors.New("the lock has expired, and nothing was written")

// PutLocked takes the lock of key, and stores what compute returns under it.
//
// Nothing stops a holder whose lease has expired, so IsOwner must guard the write.
// Without WithTTL the lease lasts 60 s, for which a crash blocks all other workers.
func PutLocked(
	ctx context.Context, c *clientv3.Client, key string, compute func() string,
) error {
	session, err := concurrency.NewSession(c,
		concurrency.WithTTL(10), concurrency.WithContext(ctx))
	if err != nil {
		return err
	}
	defer session.Close() // Releases the lock. If that fails, the lease expires.
	mutex := concurrency.NewMutex(session, "/locks/"+key)
	// While etcd is down, a Lock that was waiting does not return even when ctx ends.
	locked := make(chan error, 1)
	go func() { locked <- mutex.Lock(ctx) }()
	select {
	case err = <-locked:
	case <-ctx.Done():
		err = ctx.Err()
	}
	if err != nil {
		return err
	}
	put := clientv3.OpPut(key, compute())
	reply, err := c.Txn(ctx).If(mutex.IsOwner()).Then(put).Commit()
	if err == nil && !reply.Succeeded {
		return ErrLockLost
	}
	return err
}
