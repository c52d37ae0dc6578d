package libraries

import (
	"context"
	"database/sql"
	"errors"
	"testing"
	"time"

	"github.com/jackc/pgx/v5/pgconn"
)

func TestAllInstancesFitIntoTheDatabase(t *testing.T) {
	t.Parallel()
	address, admin := newSchema(t)
	allowingFour := func() string {
		role := uniqueName()
		must(admin.Exec("CREATE ROLE " + role + " LOGIN CONNECTION LIMIT 4"))
		return address + "&user=" + role
	}

	limited := allowingFour()
	first, second := must(sql.Open("pgx", limited)), must(sql.Open("pgx", limited))
	defer first.Close()
	defer second.Close()
	first.SetMaxOpenConns(0) // The default.
	borrow(t, first, 4)
	refusal, ok := errors.AsType[*pgconn.PgError](second.Ping())
	equal(t, "too many connections", ok && refusal.Code == "53300", true)

	limited = allowingFour()
	for range 2 {
		instance := must(OpenShare(limited, 4, 2))
		defer instance.Close()
		borrow(t, instance, 2)
		expectExhausted(t, instance)
	}
	equal(t, "a share of 0 is refused", errorOf(OpenShare(limited, 4, 5)) != nil, true)
}

func TestAShareGivesUpOnASilentDatabase(t *testing.T) {
	t.Parallel()
	expectConnectTimeout(t, must(OpenShare(silentDatabase(t), 4, 2)))
}

func TestACancelledQueryKeepsItsConnection(t *testing.T) {
	t.Parallel()
	address, _ := newSchema(t)
	db := must(OpenShare(address, 1, 1))
	defer db.Close()
	backend := func() (pid int) {
		check(t, db.QueryRow("SELECT pg_backend_pid()").Scan(&pid))
		return pid
	}
	// On a busy machine, an attempt may end before the server has answered.
	eventually(t, "a connection outlives its cancelled query", func() bool {
		before := backend()
		ctx, cancel := context.WithTimeout(t.Context(), 200*time.Millisecond)
		defer cancel()
		_, err := db.ExecContext(ctx, "SELECT pg_sleep(60)")
		answer, ok := errors.AsType[*pgconn.PgError](err)
		return ok && answer.Code == "57014" && backend() == before
	})

	before := backend()
	ctx, cancel := context.WithCancel(t.Context())
	tx := must(db.BeginTx(ctx, nil))
	cancel()
	tx.Rollback()
	equal(t, "a cancelled transaction keeps its connection", backend() == before, false)
}
