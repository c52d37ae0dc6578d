package libraries

import (
	"net/http"

	"golang.org/x/sync/semaphore"
)

// Bulkhead lets at most limit reports run at once, and rejects the others.
//
// Use TryAcquire. Acquire waits for a slot, so the requests would still pile up,
// each with whatever it holds already.
func Bulkhead(limit int64, reports http.Handler) http.Handler {
	slots := semaphore.NewWeighted(limit)
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if !slots.TryAcquire(1) {
			http.Error(w, "too many reports at once", http.StatusServiceUnavailable)
			return
		}
		defer slots.Release(1)
		reports.ServeHTTP(w, r)
	})
}
