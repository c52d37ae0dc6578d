package libraries

import (
	"net/http"
	"time"
)

// NewReviewsClient gives up after 200 ms, which include reading the body.
// The default is no timeout, so a frozen service holds each caller for ever.
func NewReviewsClient() *http.Client {
	return &http.Client{Timeout: 200 * time.Millisecond}
}

// NewShopServer drops clients that fall silent. By default it waits for ever too.
func NewShopServer(shop http.Handler) *http.Server {
	return &http.Server{
		// WriteTimeout would not stop the handler. This ends its context as well.
		Handler:           http.TimeoutHandler(shop, time.Second, "the shop is too slow"),
		ReadHeaderTimeout: 5 * time.Second,
		ReadTimeout:       10 * time.Second,
		WriteTimeout:      15 * time.Second,
		IdleTimeout:       2 * time.Minute,
	}
}
