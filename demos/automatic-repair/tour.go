package main

import (
	"context"
	"errors"
	"fmt"
	"net/http/httptest"
	"os"
	"path/filepath"
	"slices"
	"sync/atomic"

	"demos/kit"
)

// tour shows the same symptom twice: from a leak in one instance, and from a slow database.
func tour(ctx context.Context) error {
	folder, err := os.MkdirTemp("", "repair")
	if err != nil {
		return err
	}
	defer os.RemoveAll(folder)
	var isSlow atomic.Bool
	var shops []string
	for range 4 {
		server := httptest.NewServer(newShop(func(context.Context) error {
			if isSlow.Load() {
				return errors.New("the database is slow")
			}
			return nil
		}))
		defer server.Close()
		shops = append(shops, server.URL)
	}
	// Each call starts the runbook anew, so only the file remembers the earlier restarts.
	watch := func() error {
		runbook, err := newRunbook(kit.Client{}, shops, filepath.Join(folder, "repairs.json"))
		if err != nil {
			return err
		}
		for range runbook.Failures {
			for _, outcome := range runbook.Round(ctx) {
				result := "restarted"
				if outcome.Err != nil {
					result = outcome.Err.Error()
				}
				fmt.Printf("  shop-%d: %s\n", slices.Index(shops, outcome.Target)+1, result)
			}
		}
		return nil
	}

	fmt.Println("shop-2 leaks memory.")
	if err := (kit.Client{}).Call(ctx, "POST", shops[1]+"/leak", nil, nil); err != nil {
		return err
	}
	if err := watch(); err != nil {
		return err
	}
	fmt.Println("The runbook's own program starts again, and the database becomes slow.")
	isSlow.Store(true)
	return watch()
}
