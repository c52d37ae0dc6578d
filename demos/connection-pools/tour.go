package main

import (
	"context"
	"fmt"
	"sync"
	"time"

	"demos/kit"
)

// tour reuses a connection, lets a query take too long, and then fills the pool.
func tour(ctx context.Context) error {
	listener, err := kit.Listen("127.0.0.1:0")
	if err != nil {
		return err
	}
	var server sync.WaitGroup
	defer server.Wait()
	ctx, stop := context.WithCancel(ctx)
	defer stop()
	carol, carolGivesUp := context.WithCancel(ctx)
	defer carolGivesUp()
	slowQuery, endSlowQuery := context.WithCancel(ctx)
	defer endSlowQuery()
	server.Go(func() {
		_ = serveDB(ctx, listener, func(query string) {
			if query == "carol" {
				carolGivesUp()
				<-slowQuery.Done()
			}
		})
	})
	db, err := newPool(listener.Addr().String(), 200*time.Millisecond)
	if err != nil {
		return err
	}
	defer db.Close()
	ask := func(ctx context.Context, customer string) {
		found, err := findCart(ctx, db, customer)
		inUse, idle := db.Stats()
		outcome := fmt.Sprintf("the cart of %s, over connection %d", found.Owner, found.Connection)
		if err != nil {
			outcome = "an error"
		}
		fmt.Printf("  %s gets %s (in use: %d, idle: %d)\n", customer, outcome, inUse, idle)
	}

	fmt.Println("Two customers ask, one after the other.")
	ask(ctx, "alice")
	ask(ctx, "bob")
	fmt.Println("A query is slow. Its caller gives up, and then the database answers.")
	ask(carol, "carol")
	endSlowQuery()
	ask(ctx, "dave")

	fmt.Printf("%d long transactions hold a connection each.\n", *size)
	for range *size {
		conn, err := db.Get(ctx)
		if err != nil {
			return err
		}
		defer db.Put(conn, true)
	}
	_, err = findCart(ctx, db, "erin")
	fmt.Println("  erin waits, and is told:", err)
	return nil
}
