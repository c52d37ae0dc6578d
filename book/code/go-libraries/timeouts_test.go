package libraries

import (
	"context"
	"io"
	"net/http"
	"testing"
	"time"
)

func TestTheClientGivesUpOnAFrozenBody(t *testing.T) {
	withFakeClock(t, func(t *testing.T) {
		reviews := serveInMemory(t, &http.Server{Handler: slowPage(24 * time.Hour)})
		start := time.Now()
		check(t, reviews.get(&http.Client{}))
		equal(t, "the wait by default", time.Since(start), 24*time.Hour)

		start = time.Now()
		failsWith(t, "our client", reviews.get(NewReviewsClient()), context.DeadlineExceeded)
		equal(t, "its wait", time.Since(start), 200*time.Millisecond)
	})
}

func TestTheServerDropsASilentClient(t *testing.T) {
	withFakeClock(t, func(t *testing.T) {
		keptFor := func(server *http.Server) time.Duration {
			start := time.Now()
			conn := must(serveInMemory(t, server).dial(t.Context(), "", ""))
			check(t, conn.SetDeadline(start.Add(24*time.Hour)))
			io.ReadAll(conn)
			return time.Since(start)
		}
		equal(t, "by default", keptFor(&http.Server{}), 24*time.Hour)
		equal(t, "our server", keptFor(NewShopServer(slowPage(0))), 5*time.Second)
	})
}

func TestTheServerEndsASlowHandler(t *testing.T) {
	withFakeClock(t, func(t *testing.T) {
		worked := make(chan time.Duration, 1)
		shop := http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
			start := time.Now()
			work(r.Context(), time.Hour)
			worked <- time.Since(start)
		})
		serveInMemory(t, &http.Server{Handler: shop, WriteTimeout: time.Second}).get(&http.Client{})
		equal(t, "with WriteTimeout", <-worked, time.Hour)
		check(t, serveInMemory(t, NewShopServer(shop)).get(&http.Client{}))
		equal(t, "our server", <-worked, time.Second)
	})
}
