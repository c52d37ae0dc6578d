package main

import (
	"context"
	"crypto/rand"
	"net/http"
	"sync"
	"time"

	"github.com/jackc/pgx/v5/pgxpool"

	"demos/kit"
	"demos/kit/postgres"
	"demos/service-registry/registry"
	"demos/shop/upstream"
	"demos/tracing/tracing"
)

// A platform is what each service gets from its surroundings.
type platform struct {
	version   string
	stateFile string
	timeout   time.Duration // for one call
	export    func(tracing.Span)
	// discover returns a function that gives the known instances of a service.
	discover func(service string) func() []registry.Instance
	// open returns the service's own database, with these tables.
	open func(service, tables string) (*pgxpool.Pool, error)
}

// A service is what run starts.
type service struct {
	name    string
	handler http.Handler
	work    func(ctx context.Context)       // runs in the background until ctx ends
	step    func(ctx context.Context) error // is one round of work, for the tour
}

// run returns the command for a service. It registers the service, exports its spans, and stops
// it in the right order.
func run(build func(platform) (service, error)) func(context.Context) error {
	return func(ctx context.Context) error {
		var databases []*pgxpool.Pool
		var background sync.WaitGroup
		// Watchers and the exporter outlive the server, whose last requests need them.
		running, stop := context.WithCancel(context.WithoutCancel(ctx))
		defer func() {
			stop()
			background.Wait()
			for _, db := range databases {
				postgres.Close(db)
			}
		}()
		client := registry.Client{URL: registryURL, Timeout: lease / 3}
		exporter := tracing.NewExporter(collectorURL, http.DefaultClient)
		background.Go(func() { exporter.Run(running, exportInterval, callTimeout) })

		s, err := build(platform{
			version: *version, stateFile: *stateFile, timeout: callTimeout, export: exporter.Export,
			discover: func(service string) func() []registry.Instance {
				watcher := registry.NewWatcher(client, service)
				background.Go(func() { watcher.Run(running) })
				return watcher.Instances
			},
			open: func(service, tables string) (*pgxpool.Pool, error) {
				db, err := postgres.Open(ctx, postgres.URL(), "shop_"+service, tables)
				if err == nil {
					databases = append(databases, db)
				}
				return db, err
			},
		})
		if err != nil {
			return err
		}
		listener, err := kit.Listen(*listen)
		if err != nil {
			return err
		}
		ctx, leave := context.WithCancel(ctx)
		defer leave()
		serving, stopServing := context.WithCancel(running)
		self := registry.Instance{
			Service: s.name, ID: rand.Text()[:8], Address: *listen, Version: *version,
		}
		background.Go(func() { s.work(ctx) })
		background.Go(func() {
			defer stopServing()
			client.Keep(ctx, self) // deregisters when ctx ends
			time.Sleep(drainTime)  // until the callers have heard of that
		})
		return kit.ServeOn(serving, listener, s.handler)
	}
}

func (p platform) tracer(service string) tracing.Tracer {
	return tracing.Tracer{Service: service, Share: 1, Export: p.export}
}

// A peer is another service, as one of its callers sees it.
type peer struct {
	pool   *upstream.Pool
	client kit.Client
}

func (p platform) peer(tracer tracing.Tracer, service string) (peer, error) {
	pool, err := upstream.New(upstream.Config{
		Instances: p.discover(service), Timeout: p.timeout, Cooldown: cooldown, IsFailure: isFailure,
	})
	return peer{pool, kit.Client{Transport: tracer.Transport(http.DefaultTransport)}}, err
}

// call may send the request twice. An empty version means any.
func (p peer) call(ctx context.Context, version, method, path string, in, out any) error {
	return p.pool.Do(ctx, version, func(ctx context.Context, address string) error {
		return p.client.Call(ctx, method, "http://"+address+path, in, out)
	})
}

// isFailure is true for a server's error, and also if no answer has come.
func isFailure(err error) bool {
	return err != nil && (kit.Code(err) == 0 || kit.Code(err) >= http.StatusInternalServerError)
}
