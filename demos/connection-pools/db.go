package main

import (
	"bufio"
	"context"
	"encoding/json"
	"net"
	"sync"
	"time"

	"demos/kit"
)

const queryTime = 20 * time.Millisecond

// A cart is the answer to a query.
type cart struct {
	Owner      string `json:"owner"`
	Connection int    `json:"connection"` // the database numbers them as it accepts them
}

func runDB(ctx context.Context) error {
	listener, err := kit.Listen(*listen)
	if err != nil {
		return err
	}
	return serveDB(ctx, listener, func(string) { time.Sleep(queryTime) })
}

// serveDB reads a customer's name from each line, and answers with a line of JSON. As with Redis
// and PostgreSQL, only their order says which answer belongs to which query.
func serveDB(ctx context.Context, listener net.Listener, work func(query string)) error {
	var sessions sync.WaitGroup
	defer sessions.Wait()
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	context.AfterFunc(ctx, func() { _ = listener.Close() })
	for number := 1; ; number++ {
		conn, err := listener.Accept()
		if err != nil {
			if ctx.Err() != nil {
				return nil
			}
			return err
		}
		sessions.Go(func() {
			defer conn.Close()
			// At shutdown, a query that is running gets a moment to send its answer.
			stop := context.AfterFunc(ctx, func() {
				_ = conn.SetReadDeadline(time.Now())
				_ = conn.SetWriteDeadline(time.Now().Add(time.Second))
			})
			defer stop()
			for queries := bufio.NewScanner(conn); queries.Scan(); {
				work(queries.Text())
				if json.NewEncoder(conn).Encode(cart{queries.Text(), number}) != nil {
					return
				}
			}
		})
	}
}
