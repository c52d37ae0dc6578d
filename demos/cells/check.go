package main

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"sync"
	"time"

	"demos/kit"
)

const shardSize = 2

// This is what the operator has promised the tenants. A server's name begins with its cell.
var (
	tenants = []string{"a", "b", "c", "d", "e"}
	cellOf  = map[string]string{"a": "east", "b": "east", "c": "east", "d": "west", "e": "west"}
)

// reach has the servers that have answered each tenant.
type reach map[string][]string

// visit opens each tenant's shop at once, and returns the server that has answered each.
func (r reach) visit(ctx context.Context) map[string]string {
	servers := make([]string, len(tenants))
	var visitors sync.WaitGroup
	for index, tenant := range tenants {
		visitors.Go(func() { servers[index] = ask(ctx, "GET", tenant, "shop") })
	}
	visitors.Wait()
	served := map[string]string{}
	for index, tenant := range tenants {
		if servers[index] != "" {
			served[tenant] = servers[index]
			r.note(tenant, servers[index])
		}
	}
	return served
}

func (r reach) note(tenant, server string) {
	if slices.Contains(r[tenant], server) {
		return
	}
	r[tenant] = append(r[tenant], server)
	isContained := strings.HasPrefix(server, cellOf[tenant]) && len(r[tenant]) <= shardSize
	kit.Always("tenants-stay-on-their-servers", isContained,
		"the tenant %s of the cell %s has reached %v", tenant, cellOf[tenant], r[tenant])
}

// check demands that, whatever fails, each tenant reaches only two servers, both in its cell.
func check(ctx context.Context) error {
	reached := reach{}
	for kit.Sleep(ctx, 200*time.Millisecond) {
		served := len(reached.visit(ctx))
		if ctx.Err() == nil {
			kit.Sometimes("only-some-tenants-are-down", served > 0 && served < len(tenants))
		}
	}
	return nil
}

// flood lets the tenant a fill all servers that it can reach. Each tenant that is known to have
// another server must still be served.
func flood(ctx context.Context) error {
	reached := reach{}
	var served map[string]string
	for range 3 {
		served = reached.visit(ctx)
	}
	kit.Always("all-tenants-recover", len(served) == len(tenants), "served: %v", served)

	flooded := make([]string, 2*shardSize)
	var imports sync.WaitGroup
	for index := range flooded {
		imports.Go(func() { flooded[index] = ask(ctx, "PUT", "a", "import") })
	}
	kit.Sleep(ctx, 100*time.Millisecond)
	served = reached.visit(ctx)
	imports.Wait()
	for _, server := range flooded {
		if server != "" {
			reached.note("a", server)
		}
	}
	kit.Sometimes("a-flood-takes-its-tenant-down", served["a"] == "")
	// Cells alone would pass the rest of this check, with one shard for all tenants of a cell.
	kit.Sometimes("a-flood-spares-a-tenant-of-its-cell",
		served["a"] == "" && (served["b"] != "" || served["c"] != ""))
	isSpared := func(server string) bool { return !slices.Contains(flooded, server) }
	for _, tenant := range tenants {
		if slices.ContainsFunc(reached[tenant], isSpared) {
			kit.Always("a-flood-spares-the-others", served[tenant] != "",
				"the tenant %s has %v, and the flood took %q", tenant, reached[tenant], flooded)
		}
	}
	return nil
}

// ask returns the name of the server that has answered, or "" after an error.
func ask(ctx context.Context, method, tenant, path string) (server string) {
	url := fmt.Sprintf("%s/tenants/%s/%s", *routerURL, tenant, path)
	if err := (kit.Client{Timeout: time.Second}).Call(ctx, method, url, nil, &server); err != nil {
		return ""
	}
	return server
}
