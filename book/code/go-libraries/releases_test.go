package libraries

import (
	"context"
	"net/http"
	"syscall"
	"testing"
	"testing/synctest"
	"time"
)

func TestShutdownAloneLosesRequests(t *testing.T) {
	withFakeClock(t, func(t *testing.T) {
		server, listener := &http.Server{Handler: slowPage(10 * time.Second)}, newPipeListener()
		inFlight := make(chan error, 1)
		go func() { inFlight <- listener.get(&http.Client{}) }()
		time.AfterFunc(time.Second, func() { server.Shutdown(t.Context()) })

		failsWith(t, "Serve", server.Serve(listener), http.ErrServerClosed)
		equal(t, "answers when Serve returns", len(inFlight), 0)
		failsWith(t, "a late request", listener.get(&http.Client{}), syscall.ECONNREFUSED)
		check(t, <-inFlight)
	})
}

func TestALateRequestIsAnsweredBeforeTheEnd(t *testing.T) {
	withFakeClock(t, func(t *testing.T) {
		server, listener := &http.Server{Handler: slowPage(10 * time.Second)}, newPipeListener()
		late := make(chan error, 1)
		time.AfterFunc(4*time.Second, func() { late <- listener.get(&http.Client{}) })
		stop, sigterm := context.WithCancel(t.Context())
		sigterm()

		check(t, ServeUntil(stop, server, listener))
		synctest.Wait()
		equal(t, "answers when ServeUntil returns", len(late), 1)
		check(t, <-late)
	})
}
