package registry

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"log/slog"
	"net/http"
	"net/url"
	"time"
)

// ErrNoLease says that the lease has run out, or that the registry has restarted.
var ErrNoLease = errors.New("the registry does not know this instance")

// A Client speaks to a registry.
type Client struct {
	URL       string
	Timeout   time.Duration     // for a request; at most a third of the lease. Zero means 1 s
	Transport http.RoundTripper // nil means http.DefaultTransport
}

// Register adds the instance, and returns the length of its lease.
func (c Client) Register(ctx context.Context, self Instance) (lease time.Duration, err error) {
	err = c.call(ctx, "PUT", self.path(), 0, self, &lease)
	return lease, err
}

// Renew starts the lease anew, or fails with ErrNoLease.
func (c Client) Renew(ctx context.Context, self Instance) (lease time.Duration, err error) {
	err = c.call(ctx, "POST", self.path()+"/renew", 0, self, &lease)
	return lease, err
}

// Deregister removes the instance.
func (c Client) Deregister(ctx context.Context, self Instance) error {
	return c.call(ctx, "DELETE", self.path(), 0, nil, nil)
}

// Heartbeat renews the lease, and registers the instance if it has none.
func (c Client) Heartbeat(ctx context.Context, self Instance) (time.Duration, error) {
	lease, err := c.Renew(ctx, self)
	if errors.Is(err, ErrNoLease) {
		return c.Register(ctx, self)
	}
	return lease, err
}

// Keep keeps the instance listed until ctx ends, and then deregisters it. Call it when the
// instance is ready, and go on serving for a while after it has returned.
func (c Client) Keep(ctx context.Context, self Instance) {
	interval := c.timeout()
	for ctx.Err() == nil {
		begun := time.Now()
		if lease, err := c.Heartbeat(ctx, self); err == nil {
			interval = lease / 3 // so one lost heartbeat does no harm
		} else if ctx.Err() == nil {
			slog.Warn("a heartbeat has failed", "err", err)
		}
		sleep(ctx, interval-time.Since(begun))
	}
	if err := c.Deregister(context.WithoutCancel(ctx), self); err != nil {
		slog.Warn("the entry stays until its lease runs out", "err", err)
	}
}

// List returns the instances of a service. If their revision is the given one, the registry
// first waits for a change, for up to twice the timeout.
func (c Client) List(ctx context.Context, service, revision string) (list List, err error) {
	wait := 2 * c.timeout()
	query := url.Values{"revision": {revision}, "wait": {wait.String()}}
	path := "/services/" + url.PathEscape(service) + "?" + query.Encode()
	err = c.call(ctx, "GET", path, wait, nil, &list)
	return list, err
}

func (i Instance) path() string {
	return "/services/" + url.PathEscape(i.Service) + "/" + url.PathEscape(i.ID)
}

func (c Client) timeout() time.Duration { return cmp.Or(max(c.Timeout, 0), time.Second) }

// call always has a deadline: a connection to a machine that has vanished reports no error.
func (c Client) call(
	ctx context.Context, method, path string, wait time.Duration, in, out any,
) error {
	var body bytes.Buffer
	if in != nil {
		if err := json.NewEncoder(&body).Encode(in); err != nil {
			return err
		}
	}
	request, err := http.NewRequestWithContext(ctx, method, c.URL+path, &body)
	if err != nil {
		return err
	}
	client := http.Client{Transport: c.Transport, Timeout: wait + c.timeout()}
	response, err := client.Do(request)
	if err != nil {
		return err
	}
	defer response.Body.Close()
	switch {
	case response.StatusCode == http.StatusGone:
		return ErrNoLease
	case response.StatusCode != http.StatusOK:
		return fmt.Errorf("%s %s: the registry answers %s", method, path, response.Status)
	case out == nil:
		return nil
	}
	return json.NewDecoder(response.Body).Decode(out)
}

func sleep(ctx context.Context, d time.Duration) {
	select {
	case <-ctx.Done():
	case <-time.After(d):
	}
}
