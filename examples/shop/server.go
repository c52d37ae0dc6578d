package main

import (
	"context"
	"errors"
	"fmt"
	"log"
	"net/http"
	"time"

	"github.com/jackc/pgx/v5"
)

const (
	storeTimeout = 2 * time.Second
	lockTTL      = 300 * time.Millisecond
	cacheTTL     = 500 * time.Millisecond
)

// server is correct unless bug names a mistake.
type server struct {
	stores
	bug string
}

func serve(stores stores, bug string) {
	s := server{stores, bug}
	handle("POST /orders/{id}", s.place)
	handle("GET /orders/{id}", s.status)
	handle("POST /orders/{id}/cancel", s.cancel)
	go s.relay()
	log.Fatal(http.ListenAndServe(":8080", nil))
}

func handle(route string, work func(ctx context.Context, id string) (string, error)) {
	http.HandleFunc(route, func(w http.ResponseWriter, r *http.Request) {
		ctx, cancel := context.WithTimeout(context.Background(), storeTimeout)
		defer cancel()
		answer, err := work(ctx, r.PathValue("id"))
		if err != nil {
			log.Printf("%s %s: %v", r.Method, r.URL.Path, err)
			http.Error(w, "try again", http.StatusServiceUnavailable)
			return
		}
		fmt.Fprint(w, answer)
	})
}

// place takes an item from the stock, charges the customer, and has the order shipped.
func (s server) place(ctx context.Context, id string) (string, error) {
	unlock, err := s.lockStock(ctx, id)
	if err != nil {
		return "", err
	}
	defer unlock()
	var remaining int
	if err := s.db.QueryRow(ctx, "SELECT remaining FROM stock").Scan(&remaining); err != nil {
		return "", err
	}
	isNew := false
	err = pgx.BeginFunc(ctx, s.db, func(tx pgx.Tx) error {
		// The id of the order is its idempotency key: a retry finds the row, and does nothing more.
		inserted, err := tx.Exec(ctx, "INSERT INTO orders VALUES ($1, 'paid') ON CONFLICT DO NOTHING", id)
		if err != nil {
			return err
		}
		isNew = inserted.RowsAffected() == 1
		return s.write(ctx, tx, id, isNew, remaining)
	})
	if err == nil && isNew && s.bug == "dual-write" {
		err = s.cache.SAdd(ctx, "shipments", id).Err()
	}
	return "paid", err
}

// write makes the other changes of an order, in its transaction.
func (s server) write(ctx context.Context, tx pgx.Tx, id string, isNew bool, remaining int) error {
	batch := &pgx.Batch{}
	if isNew || s.bug == "no-idempotency-key" {
		batch.Queue("INSERT INTO charges VALUES ($1)", id)
	}
	if isNew && s.bug != "dual-write" {
		batch.Queue("INSERT INTO outbox VALUES ($1)", id)
	}
	if isNew && s.bug == "expiring-lock" {
		batch.Queue("UPDATE stock SET remaining = $1", remaining-1)
	} else if isNew {
		// The lock may have expired since the stock was read, so the database must do the subtraction.
		batch.Queue("UPDATE stock SET remaining = remaining - 1")
	}
	return tx.SendBatch(ctx, batch).Close()
}

// lockStock takes a lock in Redis. It expires, so that a server that dies does not keep it.
func (s server) lockStock(ctx context.Context, owner string) (unlock func(), err error) {
	const release = "if redis.call('get', KEYS[1]) == ARGV[1] then redis.call('del', KEYS[1]) end"
	for {
		isTaken, err := s.cache.SetNX(ctx, "lock", owner, lockTTL).Result()
		if isTaken || err != nil {
			return func() { s.cache.Eval(ctx, release, []string{"lock"}, owner) }, err
		}
		time.Sleep(30 * time.Millisecond)
	}
}

// relay moves orders from the outbox to the shipments. It may move one twice, which a set does not mind.
func (s server) relay() {
	for range time.Tick(500 * time.Millisecond) {
		ctx, cancel := context.WithTimeout(context.Background(), time.Second)
		ids, err := column(ctx, s.stores, "SELECT order_id FROM outbox")
		if err == nil && len(ids) > 0 && s.cache.SAdd(ctx, "shipments", ids).Err() == nil {
			_, _ = s.db.Exec(ctx, "DELETE FROM outbox WHERE order_id = ANY($1)", ids)
		}
		cancel()
	}
}

func (s server) status(ctx context.Context, id string) (string, error) {
	if status, err := s.cache.Get(ctx, id).Result(); err == nil {
		return status, nil
	}
	var status string
	err := s.db.QueryRow(ctx, "SELECT status FROM orders WHERE id = $1", id).Scan(&status)
	if errors.Is(err, pgx.ErrNoRows) {
		return "unknown", nil
	} else if err != nil {
		return "", err
	}
	// An invalidation can get lost, so an entry must also expire.
	ttl := cacheTTL
	if s.bug == "stale-cache" {
		ttl = 0
	}
	s.cache.Set(ctx, id, status, ttl)
	return status, nil
}

func (s server) cancel(ctx context.Context, id string) (string, error) {
	updated, err := s.db.Exec(ctx, "UPDATE orders SET status = 'cancelled' WHERE id = $1 AND status = 'paid'", id)
	if err == nil && updated.RowsAffected() == 1 {
		s.cache.Del(ctx, id)
	}
	return "cancelled", err
}

func column(ctx context.Context, s stores, query string) ([]string, error) {
	rows, err := s.db.Query(ctx, query)
	if err != nil {
		return nil, err
	}
	return pgx.CollectRows(rows, pgx.RowTo[string])
}
