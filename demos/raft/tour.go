package main

import (
	"context"
	"errors"
	"fmt"
	"net"
	"net/http"
	"os"
	"path/filepath"
	"sync"
	"sync/atomic"
	"time"

	"demos/kit"
	"demos/raft/raft"
)

// A link carries the requests of one server to its peers, unless either end is cut off.
type link struct {
	from   string
	cutOff *atomic.Value
}

func (l link) RoundTrip(r *http.Request) (*http.Response, error) {
	if cutOff := l.cutOff.Load(); cutOff == l.from || cutOff == "http://"+r.URL.Host {
		return nil, errors.New("the link is cut")
	}
	return http.DefaultTransport.RoundTrip(r)
}

// withCluster runs three servers on the logs in root, for as long as use runs.
func withCluster(ctx context.Context, root string, use func(*client, *atomic.Value) error) error {
	var listeners []net.Listener
	var urls []string
	for range 3 {
		listener, err := kit.Listen("127.0.0.1:0")
		if err != nil {
			return err
		}
		listeners = append(listeners, listener)
		urls = append(urls, "http://"+listener.Addr().String())
	}
	ctx, stop := context.WithCancel(ctx)
	var cutOff atomic.Value
	var servers sync.WaitGroup
	failures := make([]error, len(urls))
	for i, url := range urls {
		config := raft.Config{
			Self: url, Members: urls, SnapshotEvery: 4,
			Heartbeat: 30 * time.Millisecond, ElectionTimeout: 150 * time.Millisecond,
			Client: &http.Client{Transport: link{url, &cutOff}},
		}
		folder := filepath.Join(root, fmt.Sprint(i))
		servers.Go(func() { failures[i] = serve(ctx, listeners[i], folder, true, config) })
	}
	err := use(&client{servers: urls}, &cutOff)
	stop()
	http.DefaultClient.CloseIdleConnections()
	servers.Wait()
	return errors.Join(err, errors.Join(failures...))
}

// tour repeats a request, cuts the leader off, and restarts all servers.
func tour(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, time.Minute)
	defer cancel()
	root, err := os.MkdirTemp("", "raft")
	if err != nil {
		return err
	}
	defer os.RemoveAll(root)

	err = withCluster(ctx, root, func(c *client, cutOff *atomic.Value) error {
		fmt.Println("Three servers elect a leader, and a client sets the limit to 1.")
		if err := c.write(ctx, "limit", "1"); err != nil {
			return err
		}
		fmt.Println("The client swaps 1 for 2, and the leader is cut off.")
		swapped, err := c.cas(ctx, "limit", "1", "2")
		if err != nil {
			return err
		}
		fmt.Println("  swapped:", swapped)
		old := c.servers[c.current]
		cutOff.Store(old)

		fmt.Println("The client repeats that request, as if the answer had been lost.")
		c.seq--
		if swapped, err = c.cas(ctx, "limit", "1", "2"); err != nil {
			return err
		}
		fmt.Println("  swapped:", swapped)
		fmt.Println("  the answer is from a new leader:", c.servers[c.current] != old)
		fmt.Println("The client sets the limit to 3, and someone asks the old leader for it.")
		if err := c.write(ctx, "limit", "3"); err != nil {
			return err
		}
		fmt.Println("  the old leader:", kit.Client{}.Call(ctx, "GET", old+"/keys/limit", nil, nil))
		return nil
	})
	if err != nil {
		return err
	}
	fmt.Println("All servers stop, and start again from their disks.")
	return withCluster(ctx, root, func(c *client, _ *atomic.Value) error {
		limit, _, err := c.read(ctx, "limit")
		if err == nil {
			fmt.Println("  the limit:", limit)
		}
		return err
	})
}
