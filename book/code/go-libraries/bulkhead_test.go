package libraries

import (
	"context"
	"net/http"
	"net/http/httptest"
	"testing"
	"testing/synctest"
	"time"

	"golang.org/x/sync/semaphore"
)

func TestAFullBulkheadRejectsAtOnce(t *testing.T) {
	withFakeClock(t, func(t *testing.T) {
		slots := semaphore.NewWeighted(1)
		check(t, slots.Acquire(t.Context(), 1))
		ctx, cancel := context.WithTimeout(t.Context(), time.Hour)
		defer cancel()
		failsWith(t, "Acquire waits", slots.Acquire(ctx, 1), context.DeadlineExceeded)

		reports := Bulkhead(2, slowPage(5*time.Second))
		ask := func() int {
			reply := httptest.NewRecorder()
			reports.ServeHTTP(reply, httptest.NewRequest("GET", "/", nil))
			return reply.Code
		}
		go ask()
		go ask()
		synctest.Wait()
		start := time.Now()
		equal(t, "a third report", ask(), http.StatusServiceUnavailable)
		equal(t, "its wait", time.Since(start), 0)
		time.Sleep(6 * time.Second)
		equal(t, "a later report", ask(), http.StatusOK)
	})
}
