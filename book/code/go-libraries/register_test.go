package libraries

import (
	"context"
	"testing"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"
)

func TestTheKeyLivesAsLongAsItsLease(t *testing.T) {
	t.Parallel()
	const key = "/services/user/1"
	client, _ := startEtcd(t, 1)
	// The watch begins at the first revision, so it misses nothing.
	changes := client.Watch(t.Context(), key, clientv3.WithRev(1))
	next := func() *clientv3.Event { return receive(t, changes).Events[0] }
	ctx, stop := context.WithCancel(t.Context())
	defer stop()
	ended := make(chan error)
	register := func() { ended <- Register(ctx, client, key, "user-1:8081", 10) }

	go register()
	must(client.Revoke(ctx, clientv3.LeaseID(next().Kv.Lease)))
	equal(t, "after a lost lease", next().Type, clientv3.EventTypeDelete)
	equal(t, "the loss is reported", receive(t, ended) != nil, true)

	go register()
	equal(t, "the address", string(next().Kv.Value), "user-1:8081")
	stop()
	receive(t, ended)
	// Revoking may take longer than Register waits, but not as long as the TTL.
	stopped := time.Now()
	equal(t, "after a stop", next().Type, clientv3.EventTypeDelete)
	equal(t, "before the lease expires", time.Since(stopped) < 8*time.Second, true)
}
