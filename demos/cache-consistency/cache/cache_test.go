package cache

import (
	"context"
	"crypto/rand"
	"errors"
	"os"
	"os/exec"
	"strings"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"

	"demos/kit/postgres"
	"demos/kit/redis"
)

// open returns a cache, and a key that nobody else uses.
func open(t testing.TB) (*Cache, string) {
	db, drop, err := postgres.Scratch(t.Context(), Table)
	must(t, err)
	t.Cleanup(drop)
	client, err := redis.Open(t.Context(), redis.URL())
	must(t, err)
	key := rand.Text()
	t.Cleanup(func() {
		client.Del(context.Background(), key)
		client.Close()
	})
	c, err := New(db, client, time.Hour, time.Minute)
	must(t, err)
	return c, key
}

func must(t testing.TB, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func noChange(pgx.Tx) error { return nil }

// expect reads the key while the database has the value inDatabase.
func expect(t testing.TB, c *Cache, key, inDatabase, want string) {
	t.Helper()
	load := func(context.Context) (string, error) { return inDatabase, nil }
	if got, err := c.Get(t.Context(), key, load); err != nil || got != want {
		t.Fatalf("got %q, %v, want %q", got, err, want)
	}
}

func TestACopyStaysUntilAWriteOrItsTTL(t *testing.T) {
	c, key := open(t)
	expect(t, c, key, "$10", "$10")
	expect(t, c, key, "$12", "$10")
	if ttl := c.redis.TTL(t.Context(), key).Val(); ttl < 50*time.Minute || ttl > 66*time.Minute {
		t.Fatalf("the TTL is %v", ttl)
	}
	must(t, c.Write(t.Context(), key, noChange))
	expect(t, c, key, "$12", "$12")
}

func TestTheValueOfASlowReaderIsRejected(t *testing.T) {
	c, key := open(t)
	_, err := c.Get(t.Context(), key, func(ctx context.Context) (string, error) {
		return "$10", c.Write(ctx, key, noChange)
	})
	must(t, err)
	expect(t, c, key, "$12", "$12")
}

func TestALateCopyOfACommandBringsNoLeaseBack(t *testing.T) {
	c, key := open(t)
	_, err := c.Get(t.Context(), key, func(ctx context.Context) (string, error) {
		// The reader has sent the prefix and its random text, and Redis has added the rest.
		entry := c.redis.Get(ctx, key).Val()
		sent := entry[strings.Index(entry, leasePrefix):][:len(leasePrefix+rand.Text())]
		must(t, c.Write(ctx, key, noChange))
		return "$10", getOrLease.Run(ctx, c.redis, []string{key}, sent, 60_000).Err()
	})
	must(t, err)
	expect(t, c, key, "$12", "$12")
}

func TestADeadReadersLeaseBlocksOnlyTheStoring(t *testing.T) {
	c, key := open(t)
	must(t, getOrLease.Run(t.Context(), c.redis, []string{key}, leasePrefix+"dead", 60_000).Err())
	expect(t, c, key, "$10", "$10")
	expect(t, c, key, "$12", "$12")
}

func TestFlushMakesALostDeleteOnce(t *testing.T) {
	c, key := open(t)
	expect(t, c, key, "$10", "$10")
	closed, err := redis.Open(t.Context(), redis.URL())
	must(t, errors.Join(err, closed.Close()))
	cutOff := *c
	cutOff.redis = closed
	if cutOff.Write(t.Context(), key, noChange) == nil || cutOff.Flush(t.Context()) == nil {
		t.Fatal("a delete has succeeded without Redis")
	}
	expect(t, c, key, "$12", "$10")
	must(t, c.Flush(t.Context()))
	expect(t, c, key, "$12", "$12")
	must(t, c.Flush(t.Context()))
	expect(t, c, key, "$15", "$12")
}

func TestATTLIsRequired(t *testing.T) {
	if _, err := New(nil, nil, 0, time.Second); err == nil {
		t.Fatal("a TTL of 0 was accepted")
	}
}

func TestASnapshotBringsNoDeletedCopyBack(t *testing.T) {
	// The path of a socket has at most about 100 bytes, so t.TempDir may be too long.
	folder, err := os.MkdirTemp("/tmp", "cache")
	must(t, err)
	defer os.RemoveAll(folder)
	socket := folder + "/redis.sock"
	t.Setenv("REDIS_URL", "unix://"+socket)
	start := func() (kill func()) {
		server := exec.Command("redis-server",
			"--port", "0", "--unixsocket", socket, "--dir", folder)
		if err := server.Start(); err != nil {
			t.Skip("it needs redis-server:", err)
		}
		return func() { server.Process.Kill(); server.Wait() }
	}
	kill := start()
	defer func() { kill() }()
	c, key := open(t)
	expect(t, c, key, "$10", "$10")
	must(t, c.redis.Save(t.Context()).Err())
	must(t, c.Write(t.Context(), key, noChange))

	kill()
	kill = start()
	c, _ = open(t)
	expect(t, c, key, "$12", "$12")
	expect(t, c, key, "$15", "$12")
}

func TestCommitsWaitForTheDiskWhateverTheSetting(t *testing.T) {
	c, _ := open(t)
	db := c.db
	for _, change := range []string{
		"INSERT INTO stale_keys (key) VALUES ('a')",
	} {
		var setting string
		err := pgx.BeginFunc(t.Context(), db, func(tx pgx.Tx) error {
			_, err := tx.Exec(t.Context(), "SET LOCAL synchronous_commit = off; "+change)
			row := tx.QueryRow(t.Context(), "SHOW synchronous_commit")
			return errors.Join(err, row.Scan(&setting))
		})
		if err != nil || setting != "on" {
			t.Errorf("%s: synchronous_commit is %q, %v", change, setting, err)
		}
	}
}

func BenchmarkHit(b *testing.B) {
	c, key := open(b)
	for b.Loop() {
		expect(b, c, key, "$10", "$10")
	}
}
