package libraries

import (
	"context"
	"fmt"
	"slices"
	"testing"
	"time"

	"google.golang.org/grpc"
)

func TestCallsReachAllInstances(t *testing.T) {
	withFakeClock(t, func(t *testing.T) {
		spread := func(dial dialFunc) string {
			calls := make([]int, 4)
			var servers []*grpc.Server
			for n := range calls {
				servers = append(servers, withPrices(grpc.NewServer(), func(context.Context) error {
					calls[n]++
					return nil
				}))
			}
			conn, _ := connect(t, dial, servers...)
			for range 40 {
				check(t, askPrices(t.Context(), conn))
			}
			slices.Sort(calls)
			return fmt.Sprint(calls)
		}
		equal(t, "by default", spread(grpc.NewClient), "[0 0 0 40]")
		equal(t, "with round robin", spread(DialBalanced), "[10 10 10 10]")
	})
}

func TestAnAgeLimitMakesClientsLookAgain(t *testing.T) {
	withFakeClock(t, func(t *testing.T) {
		_, byDefault := connect(t, DialBalanced, grpc.NewServer())
		_, withLimit := connect(t, DialBalanced, NewPricesServer())
		time.Sleep(10 * time.Minute)
		equal(t, "lookups by default", byDefault.Load(), 0)
		equal(t, "about one lookup a minute", withLimit.Load() >= 8, true)
	})
}
