package libraries

import (
	"net/http"

	"golang.org/x/time/rate"
)

// LimitCallers gives each API key a bucket of 20 tokens, and 20 new ones a second.
//
// The second number is the burst. With 1, a page that sends 20 requests at once
// would lose 19. Allow rejects the excess, whereas Wait would queue it in the server.
func LimitCallers(keys []string, search http.Handler) http.Handler {
	buckets := make(map[string]*rate.Limiter)
	for _, key := range keys {
		buckets[key] = rate.NewLimiter(20, 20)
	}
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		bucket, known := buckets[r.Header.Get("X-Api-Key")]
		switch {
		case !known:
			http.Error(w, "unknown API key", http.StatusForbidden)
		case !bucket.Allow():
			w.Header().Set("Retry-After", "1")
			http.Error(w, "at most 20 requests a second", http.StatusTooManyRequests)
		default:
			search.ServeHTTP(w, r)
		}
	})
}
