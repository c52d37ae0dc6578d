package libraries

import (
	"context"
	"net"
	"net/http"
	"time"
)

// ServeUntil serves until stop ends, which signal.NotifyContext does at SIGTERM.
//
// Shutdown closes the listener at once, and Serve returns at that moment. So wait
// for the load balancer first, and let main wait for Shutdown and not for Serve.
func ServeUntil(stop context.Context, server *http.Server, listener net.Listener) error {
	failed := make(chan error, 1)
	go func() { failed <- server.Serve(listener) }()
	select {
	case err := <-failed:
		return err
	case <-stop.Done():
	}
	time.Sleep(5 * time.Second) // Requests arrive until the balancer has dropped us.
	ctx, cancel := context.WithTimeout(context.Background(), 20*time.Second)
	defer cancel()
	return server.Shutdown(ctx)
}
