package main

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"time"

	"demos/sharding/shard"
)

// tour lets D join three servers, and changes a cart while its slot is on the way.
func tour(ctx context.Context) error {
	dir, err := os.MkdirTemp("", "sharding")
	if err != nil {
		return err
	}
	defer os.RemoveAll(dir)

	names := []string{"A", "B", "C", "D"}
	servers := map[string]*shard.Server{}
	var changed, source string
	config := shard.Config{Founders: names[:3], UnsafeServeWhileMoving: *serveWhileMoving}
	config.Send = func(ctx context.Context, to string, handover shard.Handover) error {
		if changed == "" && len(handover.Slot.Data) > 0 {
			changed = slices.Min(slices.Collect(maps.Keys(handover.Slot.Data)))
			write := shard.Request{Key: changed, Value: new("mug"), Founders: config.Founders}
			reply, err := servers[source].Do(ctx, write)
			if err != nil {
				return err
			}
			fmt.Printf("  %s is on its way, and its kettle is changed to a mug.\n", changed)
			fmt.Printf("  %s confirms that: %t\n", source, !reply.TryAgain)
		}
		return servers[to].Receive(ctx, handover)
	}
	for _, name := range names {
		config.Name = name
		path := filepath.Join(dir, name)
		if err := shard.Create(path); err != nil {
			return err
		}
		if servers[name], err = shard.Open(path, config); err != nil {
			return err
		}
		defer servers[name].Close()
	}
	var asked []string
	client := shard.Client{Founders: config.Founders, Seeds: names[:1]}
	client.Call = func(ctx context.Context, name string, r shard.Request) (shard.Reply, error) {
		asked = append(asked, name)
		return servers[name].Do(ctx, r)
	}
	// carryOut returns when all slots have moved, and prints how many carts each server has.
	carryOut := func(plan shard.Plan) error {
		for _, source = range names {
			_, err := servers[source].Adopt(ctx, plan)
			if err := errors.Join(err, servers[source].Rebalance(ctx, time.Minute)); err != nil {
				return err
			}
		}
		counts := map[string]int{}
		for name, server := range servers {
			status, err := server.Adopt(ctx, plan)
			if err != nil {
				return err
			}
			counts[name] = status.Keys
		}
		fmt.Println("  carts on each server:", counts)
		return nil
	}

	fmt.Println("Three servers store 40 carts.")
	for number := range 40 {
		request := shard.Request{Key: fmt.Sprint("cart:", number), Value: new("kettle")}
		if _, err := client.Do(ctx, request); err != nil {
			return err
		}
	}
	if err := carryOut(shard.Plan{Servers: names[:3]}); err != nil {
		return err
	}
	fmt.Println("D joins.")
	if err := carryOut(shard.Plan{Version: 1, Servers: names}); err != nil {
		return err
	}
	asked = nil
	value, err := client.Do(ctx, shard.Request{Key: changed})
	fmt.Printf("A client with the old map asks %v, and finds a %s in %s.\n", asked, value, changed)
	return err
}
