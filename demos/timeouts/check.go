package main

import (
	"context"
	"fmt"
	"slices"
	"sync"
	"time"

	"demos/kit"
	"demos/timeouts/deadline"
)

const (
	patience  = 200 * time.Millisecond
	lookEvery = 100 * time.Millisecond
	// A request is overdue at the third look. It gets a margin, since a server that wakes from
	// a pause may answer a look before it ends the request.
	maxLooks = 4
)

var user = kit.Client{Transport: deadline.Transport{Limit: patience}}

// watch searches, often for something that takes too long, and watches both servers meanwhile.
func watch(ctx context.Context) error {
	var watchers sync.WaitGroup
	defer watchers.Wait()
	watchers.Go(func() { watchServer(ctx, "search-stops-in-time", *searchURL) })
	watchers.Go(func() { watchServer(ctx, "index-stops-in-time", *indexURL) })
	for n := 1; kit.Sleep(ctx, 50*time.Millisecond); n++ {
		kit.Sometimes("a-search-succeeds", find(ctx, fmt.Sprintf("quick-%d", n)))
		find(ctx, fmt.Sprintf("slow-%d", n))
	}
	return nil
}

// watchServer demands that no request stays in a server's list for long. It counts the server's
// answers and not seconds, because a frozen server is late through no fault of its code.
func watchServer(ctx context.Context, property, url string) {
	looks := map[string]int{}
	for kit.Sleep(ctx, lookEvery) {
		var requests []string
		err := kit.Client{}.Call(ctx, "GET", url+"/working", nil, &requests)
		if err != nil {
			continue
		}
		for _, request := range requests {
			looks[request]++
			kit.Sometimes("work-nears-its-deadline", looks[request] > 1)
			kit.Always(property, looks[request] <= maxLooks,
				"%s had %v, but was in flight at %d looks that were %v apart",
				request, patience, looks[request], lookEvery)
		}
	}
}

// audit demands that the search works again.
func audit(ctx context.Context) error {
	works := false
	for tries := 0; !works && tries < 5 && kit.Sleep(ctx, 100*time.Millisecond); tries++ {
		works = find(ctx, "kettles")
	}
	kit.Always("search-works-again", works, "the last search succeeded: %t", works)
	return nil
}

func find(ctx context.Context, query string) (isFound bool) {
	var results []string
	err := user.Call(ctx, "GET", *searchURL+"/search?q="+query, nil, &results)
	return err == nil && slices.Equal(results, []string{"all about " + query})
}
