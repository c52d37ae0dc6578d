package main

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"net/http/httptest"
	"sync/atomic"
	"time"

	"demos/kit"
	"demos/timeouts/deadline"
)

// tour searches with plenty of time, with none, and with an index that freezes.
func tour(ctx context.Context) error {
	const limit = time.Hour
	var lookups, given atomic.Int64
	thaw := make(chan struct{})
	observed := func(w http.ResponseWriter, r *http.Request) {
		lookups.Add(1)
		end, _ := r.Context().Deadline()
		given.Store(int64(time.Until(end)))
		if r.FormValue("q") == "freeze" {
			_ = http.NewResponseController(w).Flush()
			<-thaw
		}
		lookup(w, r)
	}
	index := httptest.NewServer(routes("GET /lookup", limit, http.HandlerFunc(observed)))
	defer index.Close()
	search := httptest.NewServer(searchRoutes(index.URL, limit))
	defer search.Close()
	defer close(thaw)

	// This user never hangs up, so only the deadline can end the work.
	var user kit.Client
	if *headersOnly {
		user.Timeout = time.Second // or the tour would never end
	}
	ask := func(query, milliseconds string) {
		user.Header = http.Header{deadline.Header: {milliseconds}}
		var results []string
		err := user.Call(ctx, "GET", search.URL+"/search?q="+query, nil, &results)
		switch {
		case errors.Is(err, context.DeadlineExceeded):
			fmt.Println("  the search hangs too")
		case err != nil:
			fmt.Println("  the search:", err)
		default:
			fmt.Println("  the search:", results)
		}
	}

	fmt.Println("The servers allow an hour, but the user waits only a minute.")
	ask("kettles", "60000")
	fmt.Println("  the index knew of that minute:", time.Duration(given.Load()) <= time.Minute)
	fmt.Println("A request arrives with no time left.")
	lookups.Store(0)
	ask("kettles", "0")
	fmt.Println("  lookups in the index:", lookups.Load())
	fmt.Println("The index sends its headers, and freezes before the body.")
	ask("freeze", "200")
	return nil
}
