package main

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"net/http/httptest"
	"sync"
	"sync/atomic"

	"github.com/jackc/pgx/v5"

	"demos/idempotency/idempotency"
	"demos/kit"
	"demos/kit/postgres"
)

// tour sends a payment twice at once, reuses its key, and lets the bank fail before a commit.
func tour(ctx context.Context) error {
	db, drop, err := postgres.Scratch(ctx, bankTables)
	if err != nil {
		return err
	}
	defer drop()

	var failsOnce atomic.Bool
	work := func(r *http.Request, body []byte, tx pgx.Tx) (idempotency.Response, error) {
		response, err := pay(db)(r, body, tx)
		if failsOnce.Swap(false) {
			err = errors.New("the tour breaks this attempt")
		}
		return response, err
	}
	bank := httptest.NewServer(routes(db, work))
	defer bank.Close()
	url := bank.URL + "/accounts/c1/charges"
	send := func(key string, p payment) {
		client := kit.Client{Header: http.Header{"Idempotency-Key": {key}}}
		var paid charge
		if err := client.Call(ctx, "POST", url, p, &paid); err != nil {
			fmt.Println("  the bank:", err)
			return
		}
		fmt.Println("  the bank: receipt", paid.Receipt)
	}

	fmt.Println("Two copies of a payment of $10 arrive at once, with the key k7.")
	var copies sync.WaitGroup
	for range 2 {
		copies.Go(func() { send("k7", payment{"lunch", 10}) })
	}
	copies.Wait()
	fmt.Println("The app uses k7 again, for $25.")
	send("k7", payment{"book", 25})
	fmt.Println("It takes the key k8. The bank fails right after the charge, and the app retries.")
	failsOnce.Store(true)
	send("k8", payment{"book", 25})
	send("k8", payment{"book", 25})

	var charges []charge
	if err := (kit.Client{}).Call(ctx, "GET", url, nil, &charges); err != nil {
		return err
	}
	fmt.Println("The statement:")
	for _, c := range charges {
		fmt.Printf("  receipt %d: $%d for %s\n", c.Receipt, c.Amount, c.Purpose)
	}
	return nil
}
