package libraries

import (
	"cmp"
	"database/sql"
	"fmt"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"
	"github.com/jackc/pgx/v5/pgconn/ctxwatch"
	"github.com/jackc/pgx/v5/stdlib"
)

// OpenShare gives this instance its share of the connections that the database allows.
// maxInstances is the autoscaler's maximum, plus those that a release adds.
//
// A sql.DB has no limit by default, so more instances exhaust the database.
func OpenShare(url string, allowed, maxInstances int) (*sql.DB, error) {
	// A share that rounds down to 0 would mean "no limit" to SetMaxOpenConns.
	if maxInstances < 1 || maxInstances > allowed {
		return nil, fmt.Errorf("%d instances for %d connections", maxInstances, allowed)
	}
	config, err := pgx.ParseConfig(url)
	if err != nil {
		return nil, err
	}
	// The pool also connects in the background, one at a time and with no deadline.
	// A single attempt that gets no answer could block all queries for ever.
	config.ConnectTimeout = cmp.Or(config.ConnectTimeout, 5*time.Second)
	// By default a cancelled query loses its connection, and the pool opens the next
	// while the server still counts the old one. This keeps it if the server answers.
	// A transaction still loses its connection if the context of BeginTx ends.
	config.BuildContextWatcherHandler = func(conn *pgconn.PgConn) ctxwatch.Handler {
		return &pgconn.CancelRequestContextWatcherHandler{
			Conn: conn, DeadlineDelay: time.Second,
		}
	}
	db := stdlib.OpenDB(*config)
	share := allowed / maxInstances
	db.SetMaxOpenConns(share)
	db.SetMaxIdleConns(share)
	return db, nil
}
