package main

import (
	"context"
	"encoding/json"
	"net/http"
	"strings"
	"time"

	"demos/kit"
)

func runIndex(ctx context.Context) error {
	return kit.Serve(ctx, *listen, routes("GET /lookup", *limit, http.HandlerFunc(lookup)))
}

// lookup sends its headers first, as a server that streams its results does.
func lookup(w http.ResponseWriter, r *http.Request) {
	// An error here or below means that the caller has gone.
	_ = http.NewResponseController(w).Flush()
	query := r.FormValue("q")
	work := 20 * time.Millisecond
	if strings.HasPrefix(query, "slow") {
		work = 5 * time.Second
	}
	// A context interrupts nothing by itself: the work has to watch it.
	if !kit.Sleep(r.Context(), work) {
		// The status is sent already. Only a broken connection can say that the body is not whole.
		panic(http.ErrAbortHandler)
	}
	_ = json.NewEncoder(w).Encode([]string{"all about " + query})
}
