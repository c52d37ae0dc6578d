package libraries

import (
	"context"
	"strings"
	"sync/atomic"
	"testing"

	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"
)

func TestThrottlingBoundsTheRetriesOfAnOutage(t *testing.T) {
	withFakeClock(t, func(t *testing.T) {
		attemptsFor100Calls := func(dial dialFunc) int32 {
			var attempts atomic.Int32
			conn, _ := connect(t, dial, withPrices(grpc.NewServer(), func(context.Context) error {
				attempts.Add(1)
				return status.Error(codes.Unavailable, "down")
			}))
			for range 100 {
				equal(t, "the error", status.Code(askPrices(t.Context(), conn)), codes.Unavailable)
			}
			return attempts.Load()
		}
		unthrottled := func(target string, options ...grpc.DialOption) (*grpc.ClientConn, error) {
			config := strings.Replace(retryConfig, "retryThrottling", "ignored", 1)
			return grpc.NewClient(target, append(options, grpc.WithDefaultServiceConfig(config))...)
		}
		equal(t, "by default", attemptsFor100Calls(grpc.NewClient), 100)
		equal(t, "with a policy alone", attemptsFor100Calls(unthrottled), 300)
		equal(t, "with throttling", attemptsFor100Calls(DialRetrying), 103)
	})
}
