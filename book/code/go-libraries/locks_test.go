package libraries

import (
	"context"
	"testing"

	clientv3 "go.etcd.io/etcd/client/v3"
	"go.etcd.io/etcd/client/v3/concurrency"
)

func TestAnExpiredHolderCannotWrite(t *testing.T) {
	t.Parallel()
	client, _ := startEtcd(t, 1)
	ctx := t.Context()
	points := func() string { return string(must(client.Get(ctx, "points")).Kvs[0].Value) }
	// overtake ends the holder's lease as a long pause would, and lets c2 write.
	overtake := func() (ttl int64) {
		lock := must(client.Get(ctx, "/locks/points/", clientv3.WithPrefix())).Kvs[0]
		ttl = must(client.TimeToLive(ctx, clientv3.LeaseID(lock.Lease))).GrantedTTL
		must(client.Revoke(ctx, clientv3.LeaseID(lock.Lease)))
		check(t, PutLocked(ctx, client, "points", func() string { return "c2" }))
		return ttl
	}

	session := must(concurrency.NewSession(client))
	defer session.Orphan()
	check(t, concurrency.NewMutex(session, "/locks/points").Lock(ctx))
	equal(t, "the default TTL", overtake(), 60)
	must(client.Put(ctx, "points", "c1"))
	equal(t, "after a plain Put", points(), "c1")

	failsWith(t, "a guarded write", PutLocked(ctx, client, "points", func() string {
		equal(t, "our TTL", overtake(), 10)
		return "c1"
	}), ErrLockLost)
	equal(t, "after it", points(), "c2")
}

// announcedWatches tells when a Lock has begun to wait for the holder.
type announcedWatches struct {
	clientv3.Watcher
	begun chan bool
}

func (w announcedWatches) Watch(
	ctx context.Context, key string, options ...clientv3.OpOption,
) clientv3.WatchChan {
	w.begun <- true
	return w.Watcher.Watch(ctx, key, options...)
}

func TestAWaiterCanLeaveWhileEtcdIsDown(t *testing.T) {
	t.Parallel()
	client, servers := startEtcd(t, 1)
	waiting := make(chan bool, 1)
	client.Watcher = announcedWatches{client.Watcher, waiting}
	must(client.Put(t.Context(), "/locks/points/holder", ""))
	ctx, cancel := context.WithCancel(t.Context())
	result := make(chan error, 1)
	go func() { result <- PutLocked(ctx, client, "points", func() string { return "c2" }) }()
	receive(t, waiting)

	check(t, servers[0].Kill())
	must(servers[0].Wait())
	cancel()
	failsWith(t, "the waiter", receive(t, result), context.Canceled)
}
