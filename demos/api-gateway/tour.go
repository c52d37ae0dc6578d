package main

import (
	"context"
	"fmt"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"time"

	"demos/api-gateway/proxy"
	"demos/kit"
)

// tour calls two backends, first through a gateway and then through a sidecar.
func tour(ctx context.Context) error {
	slog.SetLogLoggerLevel(slog.LevelError)
	hung := &backend{name: "backend-1"}
	hung.delay.Store(int64(time.Hour))
	well := &backend{name: "backend-2"}
	var instances []string
	for _, b := range []*backend{hung, well} {
		server := httptest.NewServer(b.routes())
		defer server.Close()
		instances = append(instances, server.Listener.Addr().String())
	}
	routes, err := newGateway(instances, time.Minute)
	if err != nil {
		return err
	}
	gateway := httptest.NewServer(routes)
	defer gateway.Close()
	show := func(client kit.Client, method, url string) {
		var got receipt
		if err := client.Call(ctx, method, url, nil, &got); err != nil {
			fmt.Println(" ", err)
			return
		}
		fmt.Printf("  answered by %s, for user %q\n", got.Instance, got.User)
	}

	fmt.Println("A stranger asks the gateway for a price.")
	show(kit.Client{}, "GET", gateway.URL+"/prices/tea")
	fmt.Println("Alice asks twice, so each backend has a turn. But backend-1 hangs.")
	alice := kit.Client{Header: http.Header{"Authorization": {aliceToken}}}
	show(alice, "GET", gateway.URL+"/prices/tea")
	show(alice, "GET", gateway.URL+"/prices/tea")
	fmt.Println("She orders tea, and the answer is late.")
	well.delay.Store(int64(4 * hedgeAfter))
	show(alice, "POST", gateway.URL+"/orders?item=tea")
	fmt.Println("  orders:", append(hung.list(), well.list()...))

	control := httptest.NewServer(controlRoutes(instances, time.Minute))
	defer control.Close()
	mesh := &proxy.Proxy{}
	sidecar := httptest.NewServer(mesh)
	defer sidecar.Close()
	shop := through(sidecar.URL, time.Minute)
	fmt.Println("The shop calls http://prices through its sidecar.")
	pollOnce(ctx, mesh, control.URL)
	show(shop, "GET", "http://prices/prices/tea")
	fmt.Println("The control plane is down, and the sidecar has polled it in vain.")
	control.Close()
	pollOnce(ctx, mesh, control.URL)
	show(shop, "GET", "http://prices/prices/tea")
	return nil
}

func pollOnce(ctx context.Context, sidecar *proxy.Proxy, control string) {
	ctx, stop := context.WithCancel(ctx)
	defer stop()
	sidecar.Watch(ctx, time.Minute, func(ctx context.Context) ([]proxy.Route, error) {
		defer stop()
		return fetchFrom(control)(ctx)
	})
}
