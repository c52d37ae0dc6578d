package main

import (
	"context"
	"fmt"
	"maps"
	"net/http"
	"net/http/httptest"
	"slices"
	"sync/atomic"

	"demos/kit"
)

// tour makes the passes itself, by the queue's rule: one more after a change or a failure.
func tour(ctx context.Context) error {
	api := newAPI(snapshot{}, func(snapshot) error { return nil })
	var hasLost atomic.Bool
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.URL.Path == "/objects/db-3" && !hasLost.Swap(true) {
			http.Error(w, "the request is lost", http.StatusGatewayTimeout)
			return
		}
		api.ServeHTTP(w, r)
	}))
	defer server.Close()
	o := operator{server.URL, kit.Client{}}

	var state snapshot
	for _, size := range []uint8{3, 4} {
		fmt.Printf("The user asks for %d members.\n", size)
		cluster := object{Version: state.Objects["db"].Version, Spec: spec{size}}
		if err := o.write(ctx, "PUT", "db", cluster); err != nil {
			return err
		}
		for failure := error(nil); ; {
			next, err := o.fetch(ctx, -1)
			if err != nil {
				return err
			}
			if next.Version == state.Version && failure == nil {
				break
			}
			state = next
			failure = o.pass(ctx, "db", state)
			fmt.Println("  a pass sees", slices.Sorted(maps.Keys(state.Objects)), "error:", failure)
		}
	}
	fmt.Println("Members:", len(state.Objects)-1)
	return nil
}
