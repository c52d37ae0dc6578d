package libraries

import (
	"context"
	"fmt"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"
)

func TestExcessCallsAreRejectedAtOnce(t *testing.T) {
	withFakeClock(t, func(t *testing.T) {
		// burst sends 50 calls of one second each, and tells where they are a moment later.
		burst := func(options ...grpc.ServerOption) string {
			var running, rejected atomic.Int32
			server := withPrices(grpc.NewServer(options...), func(ctx context.Context) error {
				running.Add(1)
				return work(ctx, time.Second)
			})
			conn, _ := connect(t, grpc.NewClient, server)
			var calls sync.WaitGroup
			for range 50 {
				calls.Go(func() {
					if status.Code(askPrices(t.Context(), conn)) == codes.ResourceExhausted {
						rejected.Add(1)
					}
				})
			}
			synctest.Wait()
			result := fmt.Sprintf("%d run, %d rejected", running.Load(), rejected.Load())
			calls.Wait()
			check(t, askPrices(t.Context(), conn))
			return result
		}
		equal(t, "by default", burst(), "50 run, 0 rejected")
		equal(t, "limited streams", burst(grpc.MaxConcurrentStreams(10)), "10 run, 0 rejected")
		equal(t, "with Shed", burst(Shed(10)), "10 run, 40 rejected")
	})
}

func TestHealthChecksAreNotShed(t *testing.T) {
	withFakeClock(t, func(t *testing.T) {
		server := withPrices(grpc.NewServer(Shed(1)), func(ctx context.Context) error {
			return work(ctx, time.Second)
		})
		setReady := RegisterHealth(server)
		setReady(true)
		conn, _ := connect(t, grpc.NewClient, server)
		var calls sync.WaitGroup
		defer calls.Wait()
		calls.Go(func() { askPrices(t.Context(), conn) })
		synctest.Wait()

		excess := askPrices(t.Context(), conn)
		equal(t, "a second call", status.Code(excess), codes.ResourceExhausted)
		equal(t, "serving", must(IsServing(t.Context(), conn, time.Second)), true)
	})
}
