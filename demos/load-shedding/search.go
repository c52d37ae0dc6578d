package main

import (
	"context"
	"net/http"
	"sync/atomic"
	"time"

	"demos/kit"
	"demos/load-shedding/shed"
)

const queue = 4

type result struct {
	Hits  []string `json:"hits"`
	Ahead int64    `json:"ahead"` // how many requests began their work while this one waited
}

type search struct {
	index   string
	client  kit.Client
	shedder *shed.Shedder
	begun   atomic.Int64
}

func newSearch(index string, maxWait time.Duration) (*search, error) {
	config := shed.Config{Workers: 1, Queue: queue, MaxWait: maxWait, WorkTime: workTime}
	if *longQueue {
		// The mistake: nobody is turned away. A server whose goroutines wait for a lock or for a
		// connection of a pool has such a queue, although no code declares it.
		config.Queue = 1000
		config.MaxWait = time.Hour
	}
	shedder, err := shed.New(config)
	if err != nil {
		return nil, err
	}
	return &search{index: index, client: kit.Client{Timeout: time.Second}, shedder: shedder}, nil
}

func runSearch(ctx context.Context) error {
	s, err := newSearch(*indexURL, 300*time.Millisecond)
	if err != nil {
		return err
	}
	return kit.Serve(ctx, *listen, s.routes())
}

func (s *search) routes() http.Handler {
	mux := http.NewServeMux()
	mux.HandleFunc("GET /search", func(w http.ResponseWriter, r *http.Request) {
		// The count is read before the shedder, so that each answer can tell how long it queued.
		s.shedder.Handler(s.find(s.begun.Load())).ServeHTTP(w, r)
	})
	// This is outside the shedder, so it answers under any load.
	mux.Handle("GET /health", kit.Handler(func(*http.Request) (any, error) {
		return s.shedder.Stats(), nil
	}))
	return mux
}

func (s *search) find(begunAtArrival int64) kit.Handler {
	return func(r *http.Request) (any, error) {
		answer := result{Ahead: s.begun.Add(1) - 1 - begunAtArrival}
		err := s.client.Call(r.Context(), "GET", s.index+"/lookup", nil, &answer.Hits)
		if err != nil {
			return nil, kit.Status(http.StatusBadGateway, "the index has failed")
		}
		return answer, nil
	}
}
