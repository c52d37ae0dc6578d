package main

import (
	"context"
	"errors"
	"log/slog"
	"net/http"
	"sync/atomic"

	"demos/kit"
	"demos/locks/lock"
)

// An access is a holder's request to the storage.
type access struct {
	Token  lock.Token `json:"token"`
	Points int        `json:"points,omitempty"`
}

type summary struct {
	Points   int   `json:"points"`
	Rejected int64 `json:"rejected"` // since the storage has started
}

func runStorage(ctx context.Context) error {
	store, err := lock.OpenStore[int](*file)
	if err != nil {
		return err
	}
	return kit.Serve(ctx, *listen, storageRoutes(store))
}

func storageRoutes(store *lock.Store[int]) http.Handler {
	var rejected atomic.Int64
	handle := func(do func(access) (int, error)) kit.Handler {
		return func(r *http.Request) (any, error) {
			request, err := kit.Body[access](r)
			if err != nil {
				return nil, err
			}
			if *noFencing {
				// The mistake: the storage trusts that whoever calls it still holds the lock.
				request.Token = lock.Token{}
			}
			points, err := do(request)
			if errors.Is(err, lock.ErrFenced) {
				slog.Info("rejected a late request", "err", err)
				rejected.Add(1)
				return nil, kit.Status(http.StatusConflict, "%v", err)
			}
			return points, err
		}
	}
	mux := http.NewServeMux()
	mux.Handle("POST /read", handle(func(a access) (int, error) { return store.Read(a.Token) }))
	mux.Handle("POST /write", handle(func(a access) (int, error) {
		return a.Points, store.Write(a.Token, a.Points)
	}))
	mux.Handle("GET /points", kit.Handler(func(*http.Request) (any, error) {
		return summary{store.Peek(), rejected.Load()}, nil
	}))
	return mux
}
