package libraries

import (
	"database/sql"
	"time"

	_ "github.com/jackc/pgx/v5/stdlib"
)

// OpenPool opens the shop's pool. Call it once, and give each query a deadline,
// because nothing else ends the wait for a connection.
//
// By default a sql.DB opens any number of connections and keeps only two idle ones,
// so a burst of ten queries closes eight connections that the next must open again.
func OpenPool(url string) (*sql.DB, error) {
	db, err := sql.Open("pgx", url)
	if err != nil {
		return nil, err
	}
	db.SetMaxOpenConns(10)
	db.SetMaxIdleConns(10)
	// Shorter than the idle timeout of every proxy and firewall on the path.
	db.SetConnMaxIdleTime(4 * time.Minute)
	db.SetConnMaxLifetime(30 * time.Minute)
	return db, nil
}
