package main

import (
	"context"
	"errors"
	"net/http"
	"net/url"
	"strconv"
	"time"

	"demos/kit"
	"demos/timeouts/deadline"
)

func runSearch(ctx context.Context) error {
	return kit.Serve(ctx, *listen, searchRoutes(*indexURL, *limit))
}

func searchRoutes(index string, limit time.Duration) http.Handler {
	client := kit.Client{Transport: deadline.Transport{Limit: limit}}
	switch {
	case *noPropagation:
		// The first mistake. The context still ends the call, which closes the connection and so
		// stops the index. But that news does not arrive if the search is frozen or cut off.
		client.Transport = http.DefaultTransport
	case *headersOnly:
		client.Transport = untilHeaders{}
	}
	return routes("GET /search", limit, kit.Handler(func(r *http.Request) (any, error) {
		var results []string
		lookup := index + "/lookup?q=" + url.QueryEscape(r.FormValue("q"))
		err := client.Call(r.Context(), "GET", lookup, nil, &results)
		if errors.Is(err, context.DeadlineExceeded) {
			return nil, kit.Status(http.StatusGatewayTimeout, "the time is up")
		}
		if err != nil {
			return nil, kit.Status(http.StatusBadGateway, "the index has failed")
		}
		return results, nil
	}))
}

// untilHeaders is the second mistake. It passes the deadline on, but its own timer stops when the
// headers arrive, like that of ResponseHeaderTimeout. The rest is up to the index.
type untilHeaders struct{}

func (untilHeaders) RoundTrip(request *http.Request) (*http.Response, error) {
	end, _ := request.Context().Deadline()
	ctx, cancel := context.WithCancel(context.Background())
	timer := time.AfterFunc(time.Until(end), cancel)
	defer timer.Stop()
	request = request.Clone(ctx)
	request.Header.Set(deadline.Header, strconv.FormatInt(time.Until(end).Milliseconds(), 10))
	return http.DefaultTransport.RoundTrip(request)
}
