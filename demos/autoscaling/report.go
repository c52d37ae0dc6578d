package main

import (
	"context"
	"io/fs"
	"net/http"
	"os"
	"time"

	"demos/kit"
)

const (
	startTime  = 200 * time.Millisecond
	reportTime = 200 * time.Millisecond
)

type reportService struct{ store string }

// run is one instance. It fakes a container: when ctx ends, so does all that it was doing.
func (s reportService) run(ctx context.Context, ready func(address string)) error {
	if !kit.Sleep(ctx, startTime) {
		return nil
	}
	listener, err := kit.Listen("127.0.0.1:0")
	if err != nil {
		return err
	}
	server := http.Server{Handler: kit.Handler(func(r *http.Request) (any, error) {
		path := r.URL.EscapedPath()
		kit.Sleep(r.Context(), reportTime)
		if !*background {
			return "stored", s.save(r.Context(), path)
		}
		// The mistake: the platform counts only requests, so it takes this instance for idle.
		go func() {
			for s.save(ctx, path) != nil && kit.Sleep(ctx, 100*time.Millisecond) {
			}
		}()
		return "will be stored", nil
	})}
	context.AfterFunc(ctx, func() { _ = server.Close() })
	ready(listener.Addr().String())
	return server.Serve(listener)
}

func (s reportService) save(ctx context.Context, path string) error {
	// With this header, net/http sends the request again if an idle connection turns out dead.
	client := kit.Client{Header: http.Header{"Idempotency-Key": {path}}}
	return client.Call(ctx, "PUT", s.store+"/reports"+path, nil, nil)
}

// runStore keeps an empty file for each report.
func runStore(ctx context.Context) error {
	if err := os.MkdirAll(*folder, 0o700); err != nil {
		return err
	}
	root, err := os.OpenRoot(*folder)
	if err != nil {
		return err
	}
	defer root.Close()
	mux := http.NewServeMux()
	mux.Handle("PUT /reports/{id}", kit.Handler(func(r *http.Request) (any, error) {
		return "stored", root.WriteFile(r.PathValue("id"), nil, 0o600)
	}))
	mux.Handle("GET /reports", kit.Handler(func(*http.Request) (any, error) {
		return fs.Glob(root.FS(), "*")
	}))
	return kit.Serve(ctx, *listen, mux)
}
