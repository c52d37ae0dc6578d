package libraries

import (
	"context"
	"database/sql"
	"net"
	"path/filepath"
	"testing"
)

// borrow holds n connections, until release is called or the test ends.
func borrow(t *testing.T, db *sql.DB, n int) (release func()) {
	var conns []*sql.Conn
	for range n {
		conns = append(conns, must(db.Conn(t.Context())))
	}
	release = func() {
		for _, conn := range conns {
			conn.Close()
		}
	}
	t.Cleanup(release)
	return release
}

// expectExhausted checks that one more request waits for the pool until its context ends.
func expectExhausted(t *testing.T, db *sql.DB) {
	t.Helper()
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	ended := make(chan error, 1)
	go func() { ended <- db.PingContext(ctx) }()
	eventually(t, "the request waits", func() bool { return db.Stats().WaitCount == 1 })
	cancel()
	failsWith(t, "the wait", receive(t, ended), context.Canceled)
}

func TestThePoolIsBoundedAndKeepsItsConnections(t *testing.T) {
	t.Parallel()
	address, plain := newSchema(t)
	borrow(t, plain, 10)()
	equal(t, "closed by default", plain.Stats().MaxIdleClosed, 8)
	equal(t, "the default limit", plain.Stats().MaxOpenConnections, 0)

	db := must(OpenPool(address))
	defer db.Close()
	release := borrow(t, db, 10)
	expectExhausted(t, db)
	release()
	equal(t, "kept", db.Stats().Idle, 10)
}

// silentDatabase returns the URL of a server that takes connections and never answers.
func silentDatabase(t *testing.T) string {
	folder := socketFolder(t)
	listener := must(net.Listen("unix", filepath.Join(folder, ".s.PGSQL.5432")))
	t.Cleanup(func() { listener.Close() })
	return "postgres://postgres@/postgres?port=5432&host=" + folder
}

// expectConnectTimeout connects with no deadline, as a pool does in the background.
func expectConnectTimeout(t *testing.T, db *sql.DB) {
	t.Helper()
	defer db.Close()
	ended := make(chan error, 1)
	go func() { ended <- db.Ping() }()
	failsWith(t, "the attempt", receive(t, ended), context.DeadlineExceeded)
}

func TestThePoolGivesUpOnASilentDatabase(t *testing.T) {
	t.Parallel()
	expectConnectTimeout(t, must(OpenPool(silentDatabase(t))))
}
