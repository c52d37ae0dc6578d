package main

import (
	"context"
	"fmt"
	"maps"
	"net"
	"net/http"
	"net/http/httptest"
	"slices"
	"sync"
	"syscall"
	"time"

	"demos/cells/cells"
	"demos/kit"
)

// tour lets the tenant a flood its servers, and then lets those servers die.
func tour(ctx context.Context) error {
	layout := cells.Layout{
		Cells: map[string][]string{
			"east": {"east-1", "east-2", "east-3", "east-4"},
			"west": {"west-1", "west-2", "west-3", "west-4"},
		},
		Tenants: map[string]string{
			"a": "east", "b": "east", "c": "east", "d": "east",
			"e": "west", "f": "west", "g": "west", "h": "west",
		},
		ShardSize: 2,
	}
	tenants := slices.Sorted(maps.Keys(layout.Tenants))
	importsEnd := make(chan struct{})
	endImports := sync.OnceFunc(func() { close(importsEnd) })
	begun := make(chan struct{}, layout.ShardSize)
	work := func(context.Context) {
		begun <- struct{}{}
		<-importsEnd
	}

	// The servers have names, since shards that depended on their ports would change in each run.
	var addresses sync.Map
	for _, server := range slices.Concat(layout.Cells["east"], layout.Cells["west"]) {
		listening := httptest.NewServer(serverRoutes(server, work))
		defer listening.Close()
		addresses.Store(server+":80", listening.Listener.Addr().String())
	}
	dial := func(ctx context.Context, network, server string) (net.Conn, error) {
		address, isAlive := addresses.Load(server)
		if !isAlive {
			return nil, syscall.ECONNREFUSED
		}
		return new(net.Dialer).DialContext(ctx, network, address.(string))
	}
	transport := &http.Transport{DialContext: dial, DisableKeepAlives: true}
	routes, err := routerRoutes(layout, transport, time.Minute)
	if err != nil {
		return err
	}
	router := httptest.NewServer(routes)
	defer router.Close()
	defer endImports()
	call := func(method, tenant, path string) (server string, err error) {
		url := router.URL + "/tenants/" + tenant + path
		err = kit.Client{}.Call(ctx, method, url, nil, &server)
		return server, err
	}
	shardOf := func(tenant string) []string {
		shard := cells.Shard(tenant, layout.Cells[layout.Tenants[tenant]], layout.ShardSize)
		return slices.Sorted(slices.Values(shard))
	}

	fmt.Println("The tenant a starts imports, until its servers are full.")
	var imports sync.WaitGroup
	for range layout.ShardSize {
		failed := make(chan error, 1)
		imports.Go(func() {
			_, err := call("PUT", "a", "/import")
			failed <- err
		})
		select {
		case <-begun:
		case err := <-failed:
			return fmt.Errorf("an import has ended too soon: %v", err)
		}
	}
	for _, tenant := range tenants {
		_, err := call("GET", tenant, "/shop")
		fmt.Printf("  %s on %v is served: %t\n", tenant, shardOf(tenant), err == nil)
	}
	endImports()
	imports.Wait()

	fmt.Println("The servers of a die.")
	for _, server := range shardOf("a") {
		addresses.Delete(server + ":80")
	}
	if server, err := call("GET", "a", "/shop"); err != nil {
		fmt.Println("  a is refused with", kit.Code(err))
	} else {
		fmt.Println("  a now reaches", server)
	}
	return nil
}
