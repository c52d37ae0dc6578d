package main

import (
	"context"
	"net/http"
	"time"

	"demos/kit"
)

const queryTime = 50 * time.Millisecond

// A page says which query it came from, so a visitor can tell how old it is.
type page struct {
	Name    string    `json:"name"`
	Queried time.Time `json:"queried"`
	Process string    `json:"process"` // of the pages service; a restart begins with a cold cache
}

func runDB(ctx context.Context) error {
	return kit.Serve(ctx, *listen, dbRoutes(func() { time.Sleep(queryTime) }))
}

func dbRoutes(work func()) http.Handler {
	mux := http.NewServeMux()
	mux.Handle("GET /rows/{name}", kit.Handler(func(r *http.Request) (any, error) {
		found := page{Name: r.PathValue("name"), Queried: time.Now()}
		work()
		return found, nil
	}))
	return mux
}
