package libraries

import (
	"context"
	"log/slog"
	"time"

	"golang.org/x/sync/errgroup"
)

type Fetch func(context.Context) (string, error)

type Page struct{ Prices, Reviews string }

// LoadPage needs the prices, and can do without the reviews.
//
// The first error cancels the whole group, so the optional call returns nil.
// It also has a timeout of its own, because Wait waits for every call.
func LoadPage(ctx context.Context, prices, reviews Fetch) (Page, error) {
	var page Page
	group, ctx := errgroup.WithContext(ctx)
	group.Go(func() (err error) {
		page.Prices, err = prices(ctx)
		return err
	})
	group.Go(func() (err error) {
		ctx, cancel := context.WithTimeout(ctx, 100*time.Millisecond)
		defer cancel()
		if page.Reviews, err = reviews(ctx); err != nil {
			slog.Warn("the page has no reviews", "error", err)
		}
		return nil
	})
	err := group.Wait()
	return page, err
}
