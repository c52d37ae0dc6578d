// Package cells routes each tenant to its cell, and there to its own combination of servers.
//
// Whatever fails, a tenant's requests reach no other server. So a tenant that floods or crashes
// its servers takes down only the tenants that have exactly the same ones.
package cells

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"time"
)

var (
	// ErrUnknownTenant means that the layout gives the tenant no cell.
	ErrUnknownTenant = errors.New("the tenant has no cell")
	// ErrBusy means that the tenant has too many requests in flight.
	ErrBusy = errors.New("the tenant has too many requests in flight")
)

// A Layout says who goes where. It is a table and not a hash, since a cell has its tenants' data,
// and a new cell must not take over tenants whose data lies elsewhere.
type Layout struct {
	Cells     map[string][]string `json:"cells"`   // the servers of each cell
	Tenants   map[string]string   `json:"tenants"` // the cell of each tenant
	ShardSize int                 `json:"shard_size"`
}

type route struct {
	shard []string
	// All tenants share the router, so one whose servers hang must not use up its connections.
	slots chan struct{}
}

// A Router is safe for concurrent use.
type Router struct {
	routes  map[string]route
	timeout time.Duration
}

// New returns a router that gives each attempt the timeout, and lets each tenant have so many
// requests in flight.
func New(layout Layout, timeout time.Duration, maxInFlight int) (*Router, error) {
	if layout.ShardSize < 1 || timeout <= 0 || maxInFlight < 1 {
		return nil, errors.New("the shard size, the timeout and the limit must be above zero")
	}
	isListed := map[string]bool{}
	for cell, servers := range layout.Cells {
		if len(servers) < layout.ShardSize {
			return nil, fmt.Errorf("the cell %q has fewer servers than a shard", cell)
		}
		for _, server := range servers {
			if server == "" {
				return nil, fmt.Errorf("a server of the cell %q has no name", cell)
			}
			if isListed[server] {
				return nil, fmt.Errorf("the server %q is listed twice", server)
			}
			isListed[server] = true
		}
	}
	routes := make(map[string]route, len(layout.Tenants))
	for tenant, cell := range layout.Tenants {
		servers, exists := layout.Cells[cell]
		if !exists {
			return nil, fmt.Errorf("the cell %q of the tenant %q does not exist", cell, tenant)
		}
		shard := Shard(tenant, servers, layout.ShardSize)
		routes[tenant] = route{shard, make(chan struct{}, maxInFlight)}
	}
	return &Router{routes, timeout}, nil
}

// A Call sends a request to a server. An error means that another server should get it too, so
// the request must be safe to repeat, and an answer such as "not found" is no error.
type Call func(ctx context.Context, server string) error

// Do tries the servers of the tenant's shard, each once, until one answers.
func (r *Router) Do(ctx context.Context, tenant string, call Call) error {
	route, exists := r.routes[tenant]
	if !exists {
		return ErrUnknownTenant
	}
	select {
	case route.slots <- struct{}{}:
		defer func() { <-route.slots }()
	default:
		return ErrBusy
	}
	var failures []error
	for _, index := range rand.Perm(len(route.shard)) {
		if ctx.Err() != nil {
			return ctx.Err()
		}
		attempt, cancel := context.WithTimeout(ctx, r.timeout)
		err := call(attempt, route.shard[index])
		cancel()
		if err == nil {
			return nil
		}
		failures = append(failures, err)
	}
	// Other servers may be healthy, but whatever took this shard down would follow its requests.
	return fmt.Errorf("no server of %s has answered: %w", tenant, errors.Join(failures...))
}
