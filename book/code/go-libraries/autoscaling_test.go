package libraries

import (
	"database/sql"
	"errors"
	"testing"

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
