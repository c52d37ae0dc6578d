// Package idempotency carries out a request once, however often it arrives.
//
// The request's key, its effect and its response commit in one transaction of PostgreSQL.
package idempotency

import (
	"bytes"
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"net/http"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"
)

// Table must be in the same database as the effects.
const Table = `CREATE TABLE requests (
	caller  text,
	key     text        CHECK (key <> ''),
	hash    bytea       NOT NULL,
	status  int,
	body    bytea,
	created timestamptz NOT NULL DEFAULT now(),
	PRIMARY KEY (caller, key)
);
CREATE INDEX ON requests (created);`

// ErrKeyReused says that the caller has used the key for another request.
var ErrKeyReused = errors.New("the key belongs to another request")

// A Request is one attempt.
type Request struct {
	Caller  string // keeps one customer from receiving the response of another
	Key     string // must not be empty, or all requests without a key would count as one
	Content []byte // all that makes the request what it is, such as its path and its body
}

// A Response is a final result. A refusal, such as "insufficient funds", is one too. As in
// HTTP, it has a Status of 400 or more.
type Response struct {
	Status int
	Body   []byte
}

// Do calls work unless the key has a response already, and returns the key's response. work must
// make all its changes in tx. If it fails, nothing is stored, and a retry starts afresh. If it
// refuses, the refusal is stored and its changes are not.
func Do(
	ctx context.Context, db *pgxpool.Pool, r Request, work func(tx pgx.Tx) (Response, error),
) (Response, error) {
	hash := sha256.Sum256(r.Content)
	var response Response
	err := pgx.BeginFunc(ctx, db, func(tx pgx.Tx) error {
		// Insert, and do not look first: a concurrent duplicate waits here until we have ended.
		tag, err := tx.Exec(ctx, `INSERT INTO requests (caller, key, hash) VALUES ($1, $2, $3)
			ON CONFLICT DO NOTHING`, r.Caller, r.Key, hash[:])
		if err != nil {
			return err
		}
		if tag.RowsAffected() == 0 {
			response, err = stored(ctx, tx, r, hash[:])
			return err
		}
		if response, err = undoIfRefused(ctx, tx, work); err != nil {
			return err
		}
		const store = "UPDATE requests SET status = $3, body = $4 WHERE caller = $1 AND key = $2"
		_, err = tx.Exec(ctx, store, r.Caller, r.Key, response.Status, response.Body)
		return err
	})
	if err != nil {
		return Response{}, fmt.Errorf("request %s: %w", r.Key, err)
	}
	return response, nil
}

// undoIfRefused keeps a request that is refused halfway from leaving its first half behind.
func undoIfRefused(
	ctx context.Context, tx pgx.Tx, work func(pgx.Tx) (Response, error),
) (Response, error) {
	if _, err := tx.Exec(ctx, "SAVEPOINT before_work"); err != nil {
		return Response{}, err
	}
	response, err := work(tx)
	if err == nil && response.Status >= http.StatusBadRequest {
		_, err = tx.Exec(ctx, "ROLLBACK TO before_work")
	}
	return response, err
}

// stored returns the first attempt's response, if that attempt was the same request.
func stored(ctx context.Context, tx pgx.Tx, r Request, hash []byte) (Response, error) {
	var response Response
	var firstHash []byte
	const query = "SELECT hash, status, body FROM requests WHERE caller = $1 AND key = $2"
	err := tx.QueryRow(ctx, query, r.Caller, r.Key).
		Scan(&firstHash, &response.Status, &response.Body)
	if err == nil && !bytes.Equal(hash, firstHash) {
		return Response{}, ErrKeyReused
	}
	return response, err
}

// Expire deletes the keys that are older than the retention. A copy that comes later counts as a
// new request, so the retention must be longer than any client goes on retrying.
func Expire(ctx context.Context, db *pgxpool.Pool, retention time.Duration) error {
	if retention <= 0 {
		return fmt.Errorf("a retention of %v would delete all keys", retention)
	}
	_, err := db.Exec(ctx, "DELETE FROM requests WHERE created < now() - $1::interval", retention)
	if err != nil {
		return fmt.Errorf("expire keys: %w", err)
	}
	return nil
}
