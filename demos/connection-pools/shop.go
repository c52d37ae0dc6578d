package main

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net"
	"net/http"
	"os"
	"strings"
	"time"

	"demos/connection-pools/pool"
	"demos/kit"
)

const requestTimeout = 300 * time.Millisecond

func runShop(ctx context.Context) error {
	if _, _, err := net.SplitHostPort(*dbAddress); err != nil {
		return fmt.Errorf("-db: %w", err)
	}
	db, err := newPool(*dbAddress, requestTimeout/2)
	if err != nil {
		return err
	}
	defer db.Close()
	mux := http.NewServeMux()
	mux.Handle("GET /carts/{customer}", kit.Handler(func(r *http.Request) (any, error) {
		customer := r.PathValue("customer")
		if strings.ContainsAny(customer, "\r\n") {
			// The database would see two queries, and the second answer would stay behind.
			return nil, kit.Status(http.StatusBadRequest, "a name has only one line")
		}
		ctx, cancel := context.WithTimeout(r.Context(), requestTimeout)
		defer cancel()
		return findCart(ctx, db, customer)
	}))
	return kit.Serve(ctx, *listen, mux)
}

func newPool(address string, maxWait time.Duration) (*pool.Pool, error) {
	return pool.New(pool.Config{
		Dial: func(ctx context.Context) (net.Conn, error) {
			return new(net.Dialer).DialContext(ctx, "tcp", address)
		},
		Size:        *size,
		MaxWait:     maxWait,
		IdleTimeout: time.Minute,
		Lifetime:    30 * time.Minute,
	})
}

func findCart(ctx context.Context, db *pool.Pool, customer string) (found cart, err error) {
	if *reuseAfterTimeout {
		return findCartAndReuse(ctx, db, customer)
	}
	err = db.Do(ctx, func(conn *pool.Conn) error {
		found, err = query(conn, customer)
		return err
	})
	return found, err
}

// findCartAndReuse is the mistake. A timeout leaves the connection intact, so it seems wasteful
// to close it. But the answer is still on its way, and the next customer will read it.
func findCartAndReuse(ctx context.Context, db *pool.Pool, customer string) (cart, error) {
	conn, err := db.Get(ctx)
	if err != nil {
		return cart{}, err
	}
	stop := context.AfterFunc(ctx, func() { _ = conn.SetDeadline(time.Now()) })
	found, err := query(conn, customer)
	stop()
	db.Put(conn, err == nil || errors.Is(err, os.ErrDeadlineExceeded))
	return found, err
}

func query(conn *pool.Conn, customer string) (found cart, err error) {
	if _, err := fmt.Fprintln(conn, customer); err != nil {
		return cart{}, fmt.Errorf("send the query: %w", err)
	}
	line, err := conn.Reader.ReadBytes('\n')
	if err != nil {
		return cart{}, fmt.Errorf("read the answer: %w", err)
	}
	err = json.Unmarshal(line, &found)
	return found, err
}
