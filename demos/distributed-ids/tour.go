package main

import (
	"context"
	"fmt"
	"net/http/httptest"
	"os"
	"sync/atomic"
	"time"

	"demos/distributed-ids/snowflake"
	"demos/kit"
)

// tour sets the generator's clock back, once while it runs and once during a restart.
func tour(ctx context.Context) error {
	folder, err := os.MkdirTemp("", "distributed-ids")
	if err != nil {
		return err
	}
	defer os.RemoveAll(folder)
	if err := snowflake.CreateFile(markIn(folder)); err != nil {
		return err
	}
	file, err := snowflake.OpenFile(markIn(folder))
	if err != nil {
		return err
	}
	defer file.Close()
	var clock atomic.Int64
	now := func() time.Time { return time.UnixMilli(snowflake.Epoch + clock.Load()) }
	seen := map[snowflake.ID]bool{}

	// run starts a generator, asks it for an ID at each of the times, and stops it.
	run := func(times ...int64) error {
		handler, err := start(ctx, file, now)
		if err != nil {
			return err
		}
		server := httptest.NewServer(handler)
		defer server.Close()
		for _, millisecond := range times {
			clock.Store(millisecond)
			var got answer
			if err := (kit.Client{}).Call(ctx, "POST", server.URL+"/ids", nil, &got); err != nil {
				return err
			}
			fmt.Printf("  clock %d: ID %v, duplicate: %t\n", got.Clock, got.ID, seen[got.ID])
			seen[got.ID] = true
		}
		return nil
	}

	fmt.Println("A generator starts, and after two IDs its clock steps back.")
	if err := run(1500, 1700, 1500, 1800); err != nil {
		return err
	}
	fmt.Println("It restarts, with its clock behind again.")
	return run(1500, 1700, 2100)
}
