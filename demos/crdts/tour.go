package main

import (
	"context"
	"errors"
	"fmt"
	"net/http/httptest"
	"os"
	"path/filepath"

	"demos/crdts/crdt"
	"demos/kit"
)

// tour changes the cart on both sides of a broken link, and then restarts a replica.
func tour(ctx context.Context) error {
	dir, err := os.MkdirTemp("", "crdts")
	if err != nil {
		return err
	}
	defer os.RemoveAll(dir)

	stores := map[string]store{}
	servers := map[string]*httptest.Server{}
	stop := func(name string) {
		servers[name].Close()
		stores[name].Close()
		delete(servers, name)
	}
	defer func() {
		for name := range servers {
			stop(name)
		}
	}()
	start := func(name string) (err error) {
		if stores[name], err = openStore(filepath.Join(dir, name), name); err == nil {
			servers[name] = httptest.NewServer(routes(stores[name]))
		}
		return err
	}
	if err := errors.Join(start("n1"), start("n2")); err != nil {
		return err
	}
	var failures []error
	call := func(name, method, path string, in, out any) {
		failures = append(failures, kit.Client{}.Call(ctx, method, servers[name].URL+path, in, out))
	}
	merge := func() {
		failures = append(failures,
			crdt.Pull(ctx, stores["n1"], peer(servers["n2"].URL)),
			crdt.Pull(ctx, stores["n2"], peer(servers["n1"].URL)))
	}
	show := func() {
		var n1, n2 view
		call("n1", "GET", "/view", nil, &n1)
		call("n2", "GET", "/view", nil, &n2)
		fmt.Printf("  n1: %v  n2: %v\n", n1, n2)
	}

	call("n1", "PUT", "/cart/kettle", nil, nil)
	merge()
	fmt.Println("The link fails. n1 removes the kettle and sells 5, and n2 adds a mug.")
	call("n1", "DELETE", "/cart/kettle", nil, nil)
	call("n1", "POST", "/sales", 5, nil)
	call("n2", "PUT", "/cart/mug", nil, nil)
	show()
	fmt.Println("The link is back, and they merge.")
	merge()
	show()
	fmt.Println("n1 restarts, and sells 3 more before they merge again.")
	stop("n1")
	if err := start("n1"); err != nil {
		return err
	}
	call("n1", "POST", "/sales", 3, nil)
	merge()
	show()
	return errors.Join(failures...)
}
