package libraries

import (
	"net/http"
	"net/http/httptest"
	"testing"
	"time"

	"golang.org/x/time/rate"
)

func TestACrawlerEmptiesOnlyItsOwnBucket(t *testing.T) {
	withFakeClock(t, func(t *testing.T) {
		narrow := rate.NewLimiter(20, 1)
		equal(t, "a burst of 1 admits one", narrow.Allow() && !narrow.Allow(), true)
		start := time.Now()
		check(t, narrow.Wait(t.Context()))
		equal(t, "Wait queues", time.Since(start), 50*time.Millisecond)

		search := LimitCallers([]string{"crawler", "user"}, slowPage(0))
		answers := func(key string, status int) (n int) {
			for range 100 {
				request, reply := httptest.NewRequest("GET", "/", nil), httptest.NewRecorder()
				request.Header.Set("X-Api-Key", key)
				search.ServeHTTP(reply, request)
				if reply.Code == status {
					n++
				}
			}
			return n
		}
		equal(t, "the crawler's rejections", answers("crawler", http.StatusTooManyRequests), 80)
		equal(t, "the user's burst", answers("user", http.StatusOK), 20)
		equal(t, "a stranger's rejections", answers("stranger", http.StatusForbidden), 100)
		time.Sleep(500 * time.Millisecond)
		equal(t, "half a second later", answers("crawler", http.StatusOK), 10)
	})
}
