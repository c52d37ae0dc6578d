package replicas

import (
	"context"
	"errors"
	"os"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"

	"demos/kit/postgres"
)

// open returns a router whose replica has caught up.
func open(t testing.TB) *Router {
	url := os.Getenv("REPLICA_URL")
	if url == "" {
		t.Fatal("run the tests under `../with postgres,replica`")
	}
	primary, drop, err := postgres.Scratch(t.Context(), "CREATE TABLE notes (n int);")
	must(t, err)
	t.Cleanup(drop)
	config, err := pgxpool.ParseConfig(url)
	must(t, err)
	config.ConnConfig.RuntimeParams = primary.Config().ConnConfig.RuntimeParams
	replica, err := pgxpool.NewWithConfig(t.Context(), config)
	must(t, err)
	t.Cleanup(replica.Close)
	r, err := New(primary, []*pgxpool.Pool{replica}, time.Minute)
	must(t, err)
	for session := write(t, r); !read(t, r, session).onReplica; {
		time.Sleep(time.Millisecond)
	}
	return r
}

func must(t testing.TB, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func write(t testing.TB, r *Router) Position {
	session, err := r.Write(t.Context(), func(tx pgx.Tx) error {
		_, err := tx.Exec(t.Context(), "INSERT INTO notes VALUES (1)")
		return err
	})
	must(t, err)
	return session
}

type result struct {
	notes     int
	onReplica bool
	session   Position
}

func read(t testing.TB, r *Router, session Position) (got result) {
	session, err := r.Read(t.Context(), session, func(ctx context.Context, conn *pgx.Conn) error {
		const query = "SELECT count(*), pg_is_in_recovery() FROM notes"
		return conn.QueryRow(ctx, query).Scan(&got.notes, &got.onReplica)
	})
	must(t, err)
	got.session = session
	return got
}

func TestOnlySessionsThatAreAheadOfTheReplicaUseThePrimary(t *testing.T) {
	r := open(t)
	_, err := r.replicas[0].Exec(t.Context(), "SELECT pg_wal_replay_pause()")
	must(t, err)
	defer r.replicas[0].Exec(t.Context(), "SELECT pg_wal_replay_resume()")
	own := read(t, r, write(t, r))
	again := read(t, r, own.session)
	if own.notes != 2 || again.notes != 2 || again.onReplica {
		t.Errorf("the writer got %+v, and then %+v", own, again)
	}
	if other := read(t, r, 0); other.notes != 1 || !other.onReplica || other.session == 0 {
		t.Errorf("another user got %+v", other)
	}
}

func TestAReadFallsBackToThePrimaryIfTheReplicaFails(t *testing.T) {
	r := open(t)
	r.replicas[0].Close()
	if got := read(t, r, 0); got.notes != 1 || got.onReplica {
		t.Fatalf("got %+v", got)
	}
}

func TestAFailedReadKeepsThePosition(t *testing.T) {
	broken := errors.New("broken")
	query := func(context.Context, *pgx.Conn) error { return broken }
	if got, err := open(t).Read(t.Context(), 43, query); got != 43 || !errors.Is(err, broken) {
		t.Fatalf("got %v, %v", got, err)
	}
}

func TestPositionsAsText(t *testing.T) {
	got, err := ParsePosition("16/B374D848")
	if err != nil || got != 0x16_B374D848 || got.String() != "16/B374D848" {
		t.Errorf("got %v, %v", got, err)
	}
	for _, text := range []string{"", "16", "16/", "1/2/3", "-1/0", "0/100000000"} {
		if _, err := ParsePosition(text); err == nil {
			t.Errorf("%q was accepted", text)
		}
	}
}

func TestAPositionIncludesItsWriteAlsoWithoutSynchronousCommit(t *testing.T) {
	r := open(t)
	for range 5 {
		var inserted string
		session, err := r.Write(t.Context(), func(tx pgx.Tx) error {
			_, err := tx.Exec(t.Context(),
				"SET LOCAL synchronous_commit = off; INSERT INTO notes VALUES (1)")
			const query = "SELECT pg_current_wal_insert_lsn()::text"
			return errors.Join(err, tx.QueryRow(t.Context(), query).Scan(&inserted))
		})
		must(t, err)
		if beforeCommit, err := ParsePosition(inserted); err != nil || session <= beforeCommit {
			t.Fatalf("the position is %v, and the commit lies after %s: %v", session, inserted, err)
		}
	}
}

func BenchmarkRead(b *testing.B) {
	r := open(b)
	session := write(b, r)
	for b.Loop() {
		read(b, r, session)
	}
}
