package main

import (
	"context"
	"fmt"
	"net/http"
	"path/filepath"
	"sync/atomic"
	"time"

	"demos/distributed-ids/snowflake"
	"demos/kit"
)

// An answer also tells a monitor the generator's clock, and whether it has restarted.
type answer struct {
	ID    snowflake.ID `json:"id,string"`
	Clock int64        `json:"clock"` // as a timestamp
	First bool         `json:"first"` // is true for the first ID of a process
}

func runInit(context.Context) error { return snowflake.CreateFile(markIn(*folder)) }

func runGenerator(ctx context.Context) error {
	file, err := snowflake.OpenFile(markIn(*folder))
	if err != nil {
		return err
	}
	defer file.Close()
	handler, err := start(ctx, file, time.Now)
	if err != nil {
		return err
	}
	return kit.Serve(ctx, *listen, handler)
}

func markIn(folder string) string {
	return filepath.Join(folder, fmt.Sprintf("worker-%d.mark", *worker))
}

// start does what a new process does.
func start(ctx context.Context, store snowflake.Store, now func() time.Time) (http.Handler, error) {
	if *noMark {
		store = noStore{}
	}
	generator, err := snowflake.New(ctx, *worker, store, now)
	if err != nil {
		return nil, err
	}
	next := generator.Next
	if *trustClock {
		next = (&trustingGenerator{worker: *worker, now: now}).Next
	}

	var hasIssued atomic.Bool
	mux := http.NewServeMux()
	mux.Handle("POST /ids", kit.Handler(func(r *http.Request) (any, error) {
		id, err := next(r.Context())
		if err != nil {
			return nil, err
		}
		return answer{id, now().UnixMilli() - snowflake.Epoch, !hasIssued.Swap(true)}, nil
	}))
	return mux, nil
}
