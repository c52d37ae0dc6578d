package main

import (
	"context"
	"sync"
	"time"

	"demos/kit"
)

// load sends visitors in pairs. No two of their pages may come from queries that one process
// sent within a TTL, of which jitter may take a tenth.
func load(ctx context.Context) error {
	var mu sync.Mutex
	seen := map[string]time.Time{} // the latest query of each process
	for kit.Sleep(ctx, 100*time.Millisecond) {
		var visitors sync.WaitGroup
		for range 2 {
			visitors.Go(func() {
				home, err := visit(ctx)
				kit.Sometimes("a-load-fails", kit.Code(err) != 0)
				if err != nil {
					return
				}
				mu.Lock()
				defer mu.Unlock()
				gap := home.Queried.Sub(seen[home.Process]).Abs()
				kit.Always("one-query-for-each-ttl", gap == 0 || gap >= *ttl*9/10,
					"two queries for %s came %v apart", home.Name, gap)
				if home.Queried.After(seen[home.Process]) {
					seen[home.Process] = home.Queried
				}
			})
		}
		visitors.Wait()
	}
	return nil
}

// audit runs after the faults. No failed load may have stayed in the cache.
func audit(ctx context.Context) error {
	_, err := visit(ctx)
	return err
}

// visit compares its clock with the database's, so the two must agree.
func visit(ctx context.Context) (home page, err error) {
	asked := time.Now()
	client := kit.Client{Timeout: 400 * time.Millisecond}
	if err := client.Call(ctx, "GET", *pagesURL+"/pages/home", nil, &home); err != nil {
		return page{}, err
	}
	age := asked.Sub(home.Queried)
	kit.Always("never-too-old", home.Name == "home" && age <= loadTimeout+*ttl+*ttl/2,
		"the page %q is %v old", home.Name, age)
	kit.Sometimes("a-stale-page-is-served", age > *ttl+queryTime)
	return home, nil
}
