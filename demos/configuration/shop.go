package main

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net/http"
	"os"
	"path/filepath"
	"sync/atomic"
	"time"

	"demos/configuration/settings"
	"demos/kit"
)

type limits struct {
	MaxOrders int `json:"max_orders"`
	PageSize  int `json:"page_size"`
}

// Validate lets a MaxOrders of 0 pass. Only running it shows that it is harmful.
func (l limits) Validate() error {
	if l.MaxOrders < 0 || l.PageSize < 1 {
		return errors.New("max_orders must be at least 0, and page_size at least 1")
	}
	return nil
}

type revision = settings.Revision[limits]

type shop struct {
	settings settings.Client[limits]
	worked   atomic.Int64 // the revision under which the last order was accepted
}

func runShop(ctx context.Context) error {
	// A damaged file must not stop the shop, but a mistyped folder should.
	if _, err := os.ReadDir(*folder); err != nil {
		return err
	}
	s := newShop(kit.Client{Timeout: 700 * time.Millisecond}, *centreURL, *folder)
	if s.settings.Current() == nil {
		if err := s.settings.Poll(ctx); err != nil {
			slog.Error("starting without settings", "err", err)
		}
	}
	ctx, stop := context.WithCancel(ctx)
	followed := make(chan error)
	go func() { followed <- s.settings.Run(ctx, 100*time.Millisecond) }()
	mux := http.NewServeMux()
	mux.Handle("POST /orders", kit.Handler(func(*http.Request) (any, error) { return s.order() }))
	err := kit.Serve(ctx, *listen, mux)
	stop()
	return errors.Join(err, <-followed)
}

func newShop(client kit.Client, centre, folder string) *shop {
	s := &shop{}
	s.settings.Fetch = func(ctx context.Context, after int64) (next settings.Document, err error) {
		url := fmt.Sprintf("%s/settings?after=%d", centre, after)
		err = client.Call(ctx, "GET", url, nil, &next)
		return next, err
	}
	s.settings.Works = func(number int64) bool { return s.worked.Load() == number }
	// Without the file, all is well until an instance restarts while the centre is out of reach.
	if !*noFile {
		s.settings.File = filepath.Join(folder, "shop.json")
	}
	if err := s.settings.Load(); err != nil {
		slog.Error("the last good settings are unusable", "err", err)
	}
	return s
}

// order accepts an order, and answers with the settings that it has used.
func (s *shop) order() (*revision, error) {
	current := s.settings.Current()
	if current == nil {
		return nil, kit.Status(http.StatusServiceUnavailable, "the shop has no settings")
	}
	if current.Values.MaxOrders == 0 {
		return nil, kit.Status(http.StatusTooManyRequests, "too many orders")
	}
	s.worked.Store(current.Number)
	return current, nil
}
