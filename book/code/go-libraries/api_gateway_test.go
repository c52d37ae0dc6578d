package libraries

import (
	"context"
	"testing"
	"time"

	"golang.org/x/sync/errgroup"
)

func TestAnOptionalCallCannotSpoilThePage(t *testing.T) {
	withFakeClock(t, func(t *testing.T) {
		prices := func(ctx context.Context) (string, error) {
			return "$10", work(ctx, 10*time.Millisecond)
		}
		failing := func(context.Context) (string, error) { return "", errDown }
		hanging := func(ctx context.Context) (string, error) { return "", work(ctx, time.Hour) }

		group, ctx := errgroup.WithContext(t.Context())
		group.Go(func() error { return errorOf(failing(ctx)) })
		failsWith(t, "prices in a plain group", errorOf(prices(ctx)), context.Canceled)

		equal(t, "failing reviews", must(LoadPage(t.Context(), prices, failing)).Prices, "$10")
		start := time.Now()
		equal(t, "hanging reviews", must(LoadPage(t.Context(), prices, hanging)).Prices, "$10")
		equal(t, "the wait", time.Since(start), 100*time.Millisecond)
		failsWith(t, "failing prices", errorOf(LoadPage(t.Context(), failing, prices)), errDown)
	})
}
