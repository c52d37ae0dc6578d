package main

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"time"

	"demos/kit"
)

// load sends more customers at once than the pool has connections.
func load(ctx context.Context) error {
	hasFailed := false
	for round := 1; kit.Sleep(ctx, 250*time.Millisecond); round++ {
		_, err := askTogether(ctx, fmt.Sprint("customer-", round), *size+1)
		kit.Sometimes("answers-follow-a-failed-query", hasFailed && err == nil)
		hasFailed = kit.Code(err) != 0
	}
	return nil
}

// audit runs after the faults. A crowd must be served over exactly the pool's connections: more
// would break the limit, and fewer would mean that some have leaked.
func audit(ctx context.Context) error {
	carts, err := askTogether(ctx, "first", 3**size)
	// An idle connection that a fault has broken fails one query.
	if err != nil {
		carts, err = askTogether(ctx, "second", 3**size)
	}
	if err != nil {
		return err
	}
	connections := map[int]bool{}
	for _, found := range carts {
		connections[found.Connection] = true
	}
	kit.Always("the-pool-keeps-its-size", len(connections) == *size,
		"%d queries used %d connections", len(carts), len(connections))
	return nil
}

func askTogether(ctx context.Context, group string, count int) ([]cart, error) {
	if count < 1 {
		return nil, errors.New("-size must be at least 1")
	}
	client := kit.Client{Timeout: 500 * time.Millisecond}
	carts := make([]cart, count)
	errs := make([]error, count)
	var customers sync.WaitGroup
	for i := range count {
		customers.Go(func() {
			customer := fmt.Sprintf("%s-%d", group, i)
			errs[i] = client.Call(ctx, "GET", *shopURL+"/carts/"+customer, nil, &carts[i])
			if errs[i] == nil {
				kit.Always("each-gets-their-own-answer", carts[i].Owner == customer,
					"%s got the cart of %s", customer, carts[i].Owner)
			}
		})
	}
	customers.Wait()
	return carts, errors.Join(errs...)
}
