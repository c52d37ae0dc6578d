package main

import (
	"context"
	"errors"
	"net/http"
	"regexp"
	"time"

	"demos/autoscaling/scale"
	"demos/kit"
)

const maxInstances = 3

// An ID becomes part of a URL, and the name of a file.
var reportID = regexp.MustCompile(`^[\w-]{1,100}$`)

func runPlatform(ctx context.Context) error {
	routes, stop, err := startPlatform(*storeURL, 2*time.Second)
	if err != nil {
		return err
	}
	// The instances must outlive ctx, since Serve lets the last requests finish.
	defer stop()
	return kit.Serve(ctx, *listen, routes)
}

func startPlatform(store string, timeout time.Duration) (_ http.Handler, stop func(), _ error) {
	pool, err := scale.NewPool(scale.Config{
		Scaler:        scale.Scaler{Target: 2, Max: maxInstances, Window: 300 * time.Millisecond},
		Limit:         3,
		MaxInFlight:   100,
		Interval:      100 * time.Millisecond,
		Instance:      reportService{store}.run,
		UnsafeNoDrain: *noDrain,
	})
	if err != nil {
		return nil, nil, err
	}
	mux := http.NewServeMux()
	mux.Handle("GET /instances", kit.Handler(func(*http.Request) (any, error) {
		return pool.Size(), nil
	}))
	mux.Handle("PUT /reports/{id}", kit.Handler(func(r *http.Request) (any, error) {
		if !reportID.MatchString(r.PathValue("id")) {
			return nil, kit.Status(http.StatusBadRequest, "an ID must match %v", reportID)
		}
		ctx, cancel := context.WithTimeout(r.Context(), timeout)
		defer cancel()
		return "done", forward(ctx, pool, r.PathValue("id"))
	}))
	ctx, cancel := context.WithCancel(context.Background())
	stopped := make(chan struct{})
	go func() {
		pool.Run(ctx)
		close(stopped)
	}()
	return mux, func() { cancel(); <-stopped }, nil
}

func forward(ctx context.Context, pool *scale.Pool, id string) error {
	err := pool.Do(ctx, func(address string) error {
		return kit.Client{}.Call(ctx, "PUT", "http://"+address+"/"+id, nil, nil)
	})
	switch {
	case err == nil || kit.Code(err) != 0:
		return err
	case errors.Is(err, scale.ErrFull):
		return kit.Status(http.StatusTooManyRequests, "%v", err)
	case ctx.Err() != nil:
		return kit.Status(http.StatusGatewayTimeout, "no answer in time")
	default:
		return kit.Status(http.StatusBadGateway, "the instance has gone")
	}
}
