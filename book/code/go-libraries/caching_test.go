package libraries

import (
	"context"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"golang.org/x/sync/singleflight"
)

func TestTheFirstVisitorMayLeave(t *testing.T) {
	withFakeClock(t, func(t *testing.T) {
		var loads singleflight.Group
		var queries atomic.Int32
		query := func(ctx context.Context) (any, error) {
			queries.Add(1)
			return "home page", work(ctx, 500*time.Millisecond)
		}
		secondVisitor := func(visit func(context.Context) error) error {
			first, leave := context.WithTimeout(t.Context(), 100*time.Millisecond)
			defer leave()
			go visit(first)
			synctest.Wait()
			return visit(t.Context())
		}

		plain := func(ctx context.Context) error {
			_, err, _ := loads.Do("home", func() (any, error) { return query(ctx) })
			return err
		}
		failsWith(t, "under the first's context", secondVisitor(plain), context.DeadlineExceeded)

		queries.Store(0)
		visit := func(ctx context.Context) error {
			return errorOf(LoadOnce(ctx, &loads, "home", query))
		}
		check(t, secondVisitor(visit))
		equal(t, "queries for two visitors", queries.Load(), 1)
		check(t, visit(t.Context()))
		equal(t, "queries after a later one", queries.Load(), 2)
	})
}
