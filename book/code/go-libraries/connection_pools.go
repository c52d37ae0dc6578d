package libraries

import (
	"cmp"
	"database/sql"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/stdlib"
)

// OpenPool opens the shop's pool. Call it once, and give each query a deadline,
// because nothing else ends the wait for a connection.
//
// By default a sql.DB opens any number of connections and keeps only two idle ones,
// so a burst of ten queries closes eight connections that the next must open again.
func OpenPool(url string) (*sql.DB, error) {
	config, err := pgx.ParseConfig(url)
	if err != nil {
		return nil, err
	}
	// The pool also connects in the background, one at a time and with no deadline.
	// A single attempt that gets no answer could block all queries for ever.
	config.ConnectTimeout = cmp.Or(config.ConnectTimeout, 5*time.Second)
	db := stdlib.OpenDB(*config)
	db.SetMaxOpenConns(10)
	db.SetMaxIdleConns(10)
	// Shorter than the idle timeout of every proxy and firewall on the path.
	db.SetConnMaxIdleTime(4 * time.Minute)
	db.SetConnMaxLifetime(30 * time.Minute)
	return db, nil
}
