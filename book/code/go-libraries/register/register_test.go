package register

import (
	"context"
	"net"
	"os/exec"
	"testing"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"
)

const key = "/services/user/1"

func freeURL(t *testing.T) string {
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer listener.Close()
	return "http://" + listener.Addr().String()
}

// start runs an etcd of the test's own.
func start(t *testing.T) *clientv3.Client {
	clients, peers := freeURL(t), freeURL(t)
	server := exec.Command("etcd", "--data-dir", t.TempDir(),
		"--listen-client-urls", clients, "--advertise-client-urls", clients,
		"--listen-peer-urls", peers, "--initial-advertise-peer-urls", peers,
		"--initial-cluster", "default="+peers)
	if err := server.Start(); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		server.Process.Kill()
		server.Wait()
	})
	client, err := clientv3.New(clientv3.Config{Endpoints: []string{clients}})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { client.Close() })
	return client
}

func TestTheKeyLivesAsLongAsItsLease(t *testing.T) {
	client := start(t)
	// The watch begins at the first revision, so it misses nothing.
	changes := client.Watch(context.Background(), key, clientv3.WithRev(1))
	next := func() *clientv3.Event {
		select {
		case change := <-changes:
			return change.Events[0]
		case <-time.After(30 * time.Second):
			t.Fatal("the key did not change")
			return nil
		}
	}
	ctx, stop := context.WithCancel(context.Background())
	defer stop()
	ended := make(chan error)
	register := func() { ended <- Register(ctx, client, key, "user-1:8081", 10) }

	go register()
	client.Revoke(ctx, clientv3.LeaseID(next().Kv.Lease))
	if next().Type != clientv3.EventTypeDelete || <-ended == nil {
		t.Fatal("a lost lease must remove the key and be reported")
	}

	go register()
	if value := string(next().Kv.Value); value != "user-1:8081" {
		t.Fatalf("registered %q", value)
	}
	stop()
	<-ended
	if found, err := client.Get(context.Background(), key); err != nil || found.Count != 0 {
		t.Fatalf("an instance that stops must be gone at once: %v, %v", found, err)
	}
}
