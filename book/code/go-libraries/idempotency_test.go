package libraries

import (
	"io"
	"net/http"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
)

func TestTheTransportRepeatsAPaymentThatHasAKey(t *testing.T) {
	withFakeClock(t, func(t *testing.T) {
		var loseReply atomic.Bool
		keys := make(chan string, 10)
		payments := http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
			if string(must(io.ReadAll(r.Body))) == "$10" {
				keys <- r.Header.Get("Idempotency-Key")
			}
			if loseReply.Swap(false) {
				panic(http.ErrAbortHandler)
			}
		})
		listener := serveInMemory(t, &http.Server{Handler: payments})
		client := &http.Client{Transport: &http.Transport{DialContext: listener.dial}}
		const address = "http://pipe/payments"
		breakReusedConnection := func() {
			must(client.Get(address)).Body.Close()
			synctest.Wait()
			loseReply.Store(true)
		}

		breakReusedConnection()
		_, err := client.Post(address, "text/plain", strings.NewReader("$10"))
		equal(t, "a plain POST fails", err != nil, true)
		equal(t, "its arrivals", len(keys), 1)
		<-keys

		breakReusedConnection()
		check(t, Pay(t.Context(), client, address, "k1", "$10"))
		equal(t, "arrivals with a key", len(keys), 2)
		equal(t, "their keys", <-keys+" "+<-keys, "k1 k1")
	})
}

func TestARedirectIsNoPayment(t *testing.T) {
	withFakeClock(t, func(t *testing.T) {
		pages := http.NewServeMux()
		pages.Handle("POST /payments", http.RedirectHandler("/login", http.StatusFound))
		pages.HandleFunc("GET /login", func(http.ResponseWriter, *http.Request) {})
		listener := serveInMemory(t, &http.Server{Handler: pages})
		client := &http.Client{Transport: &http.Transport{DialContext: listener.dial}}
		const address = "http://pipe/payments"

		err := Pay(t.Context(), client, address, "k1", "$10")
		equal(t, "the payment fails", err != nil, true)

		reply := must(client.Post(address, "text/plain", strings.NewReader("$10")))
		defer reply.Body.Close()
		equal(t, "the status of a plain POST", reply.StatusCode, http.StatusOK)
	})
}
