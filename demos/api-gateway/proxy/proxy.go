// Package proxy is a reverse proxy with routes, timeouts and hedged requests. With Authenticate
// it is an API gateway, and with Watch the sidecar of a service mesh.
package proxy

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"net/http"
	"net/http/httputil"
	"net/url"
	"reflect"
	"slices"
	"strconv"
	"strings"
	"sync/atomic"
	"time"
)

// UserHeader tells a backend whom the gateway has authenticated.
const UserHeader = "X-User"

// A Route sends the requests that match its pattern to the instances of one backend.
type Route struct {
	Pattern    string        // as in http.ServeMux: "/orders/" is a path, and "prices/" a host
	Instances  []string      // each as host:port
	Timeout    time.Duration // for all attempts together, and the whole answer
	HedgeAfter time.Duration // zero sends no copies
}

// A Proxy answers 503 until it has routes. Set its fields before its first use.
type Proxy struct {
	// Authenticate names the caller. If it is nil, all requests pass with their UserHeader.
	Authenticate func(*http.Request) (user string, ok bool)
	// MayRepeat says whether a request may run twice. If it is nil, only GET and HEAD may.
	// A request with a body is never repeated, because the proxy keeps no copy of that.
	MayRepeat func(*http.Request) bool
	Transport http.RoundTripper // nil means http.DefaultTransport

	table atomic.Pointer[table]
}

type table struct {
	routes []Route
	mux    *http.ServeMux
}

type userKey struct{}

func (p *Proxy) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	if p.Authenticate != nil {
		user, ok := p.Authenticate(r)
		if !ok {
			http.Error(w, "log in first", http.StatusUnauthorized)
			return
		}
		r = r.WithContext(context.WithValue(r.Context(), userKey{}, user))
	}
	// ServeMux does not resolve "%2e%2e", but a backend may, and then serves a path of no route.
	if strings.Contains(r.URL.Path+"/", "/../") {
		http.Error(w, `a path must not contain ".."`, http.StatusBadRequest)
		return
	}
	// ReverseProxy drops what Go cannot parse, and DELETE /orders?ids=1;2 would lose its filter.
	if _, err := url.ParseQuery(r.URL.RawQuery); err != nil {
		http.Error(w, "the query is not valid: "+err.Error(), http.StatusBadRequest)
		return
	}
	current := p.table.Load()
	if current == nil {
		http.Error(w, "the proxy has no routes yet", http.StatusServiceUnavailable)
		return
	}
	current.mux.ServeHTTP(w, r)
}

// SetRoutes replaces all routes at once, or none if one is not valid. Requests in flight finish
// on their old route.
func (p *Proxy) SetRoutes(routes []Route) (err error) {
	// New routes have new budgets, so a poll that brings no change must keep the old ones.
	if current := p.table.Load(); current != nil && reflect.DeepEqual(current.routes, routes) {
		return nil
	}
	// ServeMux reports a bad pattern by a panic, and a typo must not end every proxy.
	defer func() {
		if cause := recover(); cause != nil {
			err = fmt.Errorf("proxy: %v", cause)
		}
	}()
	next := &table{mux: http.NewServeMux()}
	for _, route := range routes {
		if err := route.validate(); err != nil {
			return fmt.Errorf("proxy: route %q: %w", route.Pattern, err)
		}
		route.Instances = slices.Clone(route.Instances)
		next.routes = append(next.routes, route)
		next.mux.Handle(route.Pattern, p.forward(route))
	}
	p.table.Store(next)
	return nil
}

func (r Route) validate() error {
	if len(r.Instances) == 0 || r.Timeout <= 0 || r.HedgeAfter < 0 {
		return errors.New("it needs an instance and a Timeout, and no time may be negative")
	}
	for _, instance := range r.Instances {
		// If it cannot split the instance, both parts are empty.
		host, port, _ := net.SplitHostPort(instance)
		if _, err := strconv.ParseUint(port, 10, 16); err != nil || host == "" {
			return fmt.Errorf("the instance %q is not like prices-1:80", instance)
		}
	}
	return nil
}

func (p *Proxy) forward(route Route) http.Handler {
	reverse := &httputil.ReverseProxy{
		Transport: &backend{proxy: p, route: route},
		Rewrite: func(r *httputil.ProxyRequest) {
			r.Out.URL.Scheme = "http"
			r.SetXForwarded()
			// This replaces what the client has claimed. If it were set before Rewrite, a client
			// could have it removed, by naming it in the header Connection.
			if user, ok := r.In.Context().Value(userKey{}).(string); ok {
				r.Out.Header.Set(UserHeader, user)
			}
		},
		ErrorHandler: func(w http.ResponseWriter, r *http.Request, err error) {
			slog.Warn("the backend has failed", "route", route.Pattern, "err", err)
			status := http.StatusBadGateway
			if errors.Is(err, context.DeadlineExceeded) {
				status = http.StatusGatewayTimeout
			}
			http.Error(w, http.StatusText(status), status)
		},
	}
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		ctx, cancel := context.WithTimeout(r.Context(), route.Timeout)
		defer cancel()
		reverse.ServeHTTP(w, r.WithContext(ctx))
	})
}

// Watch takes the routes from a control plane, once in each interval, until ctx ends.
// Requests never wait for it: they use the copy in memory.
func (p *Proxy) Watch(
	ctx context.Context, interval time.Duration, fetch func(context.Context) ([]Route, error),
) {
	for ctx.Err() == nil {
		round, cancel := context.WithTimeout(ctx, interval)
		routes, err := fetch(round)
		if err == nil {
			err = p.SetRoutes(routes)
		}
		// A control plane that is silent has not said that the instances are gone.
		if err != nil && ctx.Err() == nil {
			slog.Warn("the proxy keeps its last routes", "err", err)
		}
		<-round.Done()
		cancel()
	}
}
