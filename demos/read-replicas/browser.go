package main

import (
	"context"
	"net/http"
	"time"

	"demos/kit"
)

// A browser is one user's session with the shop. It makes one request at a time.
type browser struct {
	shop    string
	timeout time.Duration
	cookies []*http.Cookie
}

// RoundTrip sends the cookies of the last answer that had any.
func (b *browser) RoundTrip(request *http.Request) (*http.Response, error) {
	request = request.Clone(request.Context())
	for _, cookie := range b.cookies {
		request.AddCookie(cookie)
	}
	response, err := http.DefaultTransport.RoundTrip(request)
	if err == nil && len(response.Cookies()) > 0 {
		b.cookies = response.Cookies()
	}
	return response, err
}

func (b *browser) save(ctx context.Context, city string) (a address, err error) {
	err = b.client().Call(ctx, "PUT", b.shop+"/addresses/ann?city="+city, nil, &a)
	return a, err
}

func (b *browser) show(ctx context.Context) (a address, err error) {
	err = b.client().Call(ctx, "GET", b.shop+"/addresses/ann", nil, &a)
	return a, err
}

func (b *browser) client() kit.Client {
	return kit.Client{Timeout: b.timeout, Transport: b}
}
