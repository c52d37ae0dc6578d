package libraries

import (
	"context"
	"crypto/rand"
	"database/sql"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/redis/go-redis/v9"
	"github.com/redis/go-redis/v9/maintnotifications"
	clientv3 "go.etcd.io/etcd/client/v3"
)

// serverURL has no default, so that no test reaches a server that is not its own.
func serverURL(t *testing.T, variable string) string {
	address := os.Getenv(variable)
	if address == "" {
		t.Fatalf("%s is not set: run the tests under demos/with postgres,redis", variable)
	}
	return address
}

func uniqueName() string { return "test_" + strings.ToLower(rand.Text()) }

// newSchema returns the URL of an empty schema in PostgreSQL, and a pool for it.
func newSchema(t *testing.T) (string, *sql.DB) {
	name := uniqueName()
	address := serverURL(t, "DATABASE_URL") + "&search_path=" + name
	db := must(sql.Open("pgx", address))
	t.Cleanup(func() { db.Close() })
	must(db.Exec("CREATE SCHEMA " + name))
	return address, db
}

func count(db *sql.DB, rows string) (n int) {
	if err := db.QueryRow("SELECT count(*) FROM " + rows).Scan(&n); err != nil {
		panic(err)
	}
	return n
}

func newRedisClient(t *testing.T, address string) *redis.Client {
	options := must(redis.ParseURL(address))
	// For these notifications, go-redis would look up the socket's path as a host name.
	options.MaintNotificationsConfig = &maintnotifications.Config{
		Mode: maintnotifications.ModeDisabled,
	}
	client := redis.NewClient(options)
	t.Cleanup(func() { client.Close() })
	return client
}

// socketFolder is not under TMPDIR, because a socket's path has at most about 100 bytes.
func socketFolder(t *testing.T) string {
	folder := must(os.MkdirTemp("/tmp", "libraries"))
	t.Cleanup(func() { os.RemoveAll(folder) })
	return folder
}

func startServer(t *testing.T, folder, program string, arguments ...string) *os.Process {
	server := exec.Command(program, arguments...)
	server.Dir = folder
	check(t, server.Start())
	t.Cleanup(func() {
		server.Process.Kill()
		server.Wait()
	})
	return server.Process
}

// startEtcd runs a cluster on Unix sockets, and returns a client of its first server.
func startEtcd(t *testing.T, size int) (*clientv3.Client, []*os.Process) {
	folder := socketFolder(t)
	// etcd wants a host and a port, and takes both together as the socket's name.
	socket := func(role string, n int) string { return fmt.Sprintf("unix://%s:%d", role, n) }
	var members []string
	for n := 1; n <= size; n++ {
		members = append(members, fmt.Sprintf("n%d=%s", n, socket("peers", n)))
	}
	var servers []*os.Process
	for n := 1; n <= size; n++ {
		clients, peers := socket("clients", n), socket("peers", n)
		servers = append(servers, startServer(t, folder, "etcd", "--name", fmt.Sprint("n", n),
			"--listen-client-urls", clients, "--advertise-client-urls", clients,
			"--listen-peer-urls", peers, "--initial-advertise-peer-urls", peers,
			"--initial-cluster", strings.Join(members, ","), "--enable-grpc-gateway=false"))
	}
	first := filepath.Join(folder, "clients:1")
	eventually(t, "etcd listens", func() bool { return errorOf(os.Stat(first)) == nil })
	client := must(clientv3.New(clientv3.Config{Endpoints: []string{"unix://" + first}}))
	t.Cleanup(func() { client.Close() })
	ctx, cancel := context.WithTimeout(t.Context(), patience)
	defer cancel()
	check(t, errorOf(client.Get(ctx, "ready")))
	return client, servers
}
