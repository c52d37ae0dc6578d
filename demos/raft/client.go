package main

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"time"

	"demos/kit"
	"demos/raft/kv"
)

const (
	attemptTimeout = 300 * time.Millisecond
	retryPause     = 40 * time.Millisecond
)

// A client has one request in flight, and repeats it until a leader answers.
type client struct {
	servers []string
	current int // the server that answered last
	session uint64
	seq     uint64
}

func (c *client) read(ctx context.Context, key string) (value string, exists bool, err error) {
	err = c.call(ctx, "GET", "/keys/"+url.PathEscape(key), nil, &value)
	if kit.Code(err) == http.StatusNotFound {
		return "", false, nil
	}
	return value, err == nil, err
}

func (c *client) write(ctx context.Context, key, value string) error {
	_, err := c.change(ctx, "PUT", "/keys/"+url.PathEscape(key), kv.Command{Value: value})
	return err
}

func (c *client) cas(ctx context.Context, key, from, to string) (swapped bool, err error) {
	path := "/keys/" + url.PathEscape(key) + "/cas"
	return c.change(ctx, "POST", path, kv.Command{From: from, Value: to})
}

// change numbers the command once, so that all attempts are the same command to the servers.
func (c *client) change(
	ctx context.Context, method, path string, command kv.Command,
) (ok bool, err error) {
	var result kv.Result
	if c.session == 0 {
		if err := c.call(ctx, "POST", "/sessions", nil, &result); err != nil {
			return false, err
		}
		c.session = result.Session
	}
	c.seq++
	command.Session = c.session
	command.Seq = c.seq
	err = c.call(ctx, method, path, command, &result)
	if kit.Code(err) == http.StatusGone {
		// This command's outcome stays unknown. Only the next one may use a new session.
		c.session = 0
	}
	return err == nil && result.OK, err
}

func (c *client) call(ctx context.Context, method, path string, in, out any) error {
	for {
		attempt := kit.Client{Timeout: attemptTimeout}
		err := attempt.Call(ctx, method, c.servers[c.current]+path, in, out)
		code := kit.Code(err)
		isRefused := code/100 == 4 && code != http.StatusMisdirectedRequest
		if err == nil || isRefused || errors.Is(err, kv.ErrNotUTF8) {
			return err
		}
		c.current = (c.current + 1) % len(c.servers)
		if !kit.Sleep(ctx, retryPause) {
			return fmt.Errorf("no leader has answered: %w", ctx.Err())
		}
	}
}
