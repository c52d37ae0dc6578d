package main

import (
	"context"
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"time"

	"demos/kit"
	"demos/releases/canary"
)

// tour releases a bad version, a good one, and one that is down. It makes the checks itself, each
// after 40 users have sent a request.
func tour(ctx context.Context) error {
	folder, err := os.MkdirTemp("", "releases")
	if err != nil {
		return err
	}
	defer os.RemoveAll(folder)
	path := filepath.Join(folder, "release.json")
	releases, err := openReleases(path)
	if err != nil {
		return err
	}
	addresses := map[string]string{}
	for _, version := range []string{"v1", "v2", "v3", "v4"} {
		handler := shop(version)
		if version == "v4" {
			handler = hangUp
		}
		server := httptest.NewServer(handler)
		defer server.Close()
		addresses[version] = server.Listener.Addr().String()
	}
	front := httptest.NewServer(router{releases, addresses, 10 * time.Second}.routes())
	defer front.Close()

	for i, about := range []string{"fails one request in five", "is good", "never answers"} {
		candidate := fmt.Sprint("v", i+2)
		fmt.Printf("Release %s, which %s.\n", candidate, about)
		if err := releases.Start(i+1, candidate); err != nil {
			return err
		}
		for before := releases.State(); before.Phase == canary.Running; before = releases.State() {
			if err := ctx.Err(); err != nil {
				return err
			}
			failed := visit(ctx, front.URL)
			if err := releases.Check(); err != nil {
				return err
			}
			fmt.Printf("  at %d %%, %d of 40 requests fail: %s\n",
				before.Share, failed, releases.State().Phase)
		}
	}
	if releases, err = openReleases(path); err != nil {
		return err
	}
	fmt.Println("The router restarts, and all users get", releases.State().Stable)
	return nil
}

func visit(ctx context.Context, router string) (failed int) {
	for user := range 40 {
		url := fmt.Sprintf("%s/shop?user=user-%d", router, user)
		if err := (kit.Client{}).Call(ctx, "GET", url, nil, nil); err != nil {
			failed++
		}
	}
	return failed
}

var hangUp = http.HandlerFunc(func(http.ResponseWriter, *http.Request) {
	panic(http.ErrAbortHandler) // net/http closes the connection without an answer
})
