package main

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"sync"
	"time"

	"demos/kit"
	"demos/sharding/shard"
)

var caller = kit.Client{Timeout: 300 * time.Millisecond}

// check stores carts while a server joins, leaves and joins again. No confirmed cart may ever be
// missing, and when the faults are over, all moves must finish.
func check(ctx context.Context) error {
	old := strings.Split(*founders, ",")
	all := append(slices.Clone(old), *newcomer)
	client := &shard.Client{Founders: old, Seeds: all, Call: callServer}
	load, stop := context.WithTimeout(ctx, *loadTime)
	defer stop()
	var operator sync.WaitGroup
	operator.Go(func() {
		for i, servers := range [][]string{all, old, all} {
			kit.Sleep(load, *loadTime/4)
			announce(load, all, shard.Plan{Version: i + 1, Servers: servers})
		}
	})
	var confirmed []string
	for number := 1; kit.Sleep(load, 30*time.Millisecond); number++ {
		cart := fmt.Sprint("cart-", number)
		if _, err := do(load, client, shard.Request{Key: cart, Value: &cart}); err == nil {
			confirmed = append(confirmed, cart)
		}
		if number%4 == 0 && len(confirmed) > 0 {
			find(load, client, confirmed[rand.N(len(confirmed))])
		}
	}
	operator.Wait()

	ctx, cancel := context.WithTimeout(ctx, 5*time.Second)
	defer cancel()
	last := shard.Plan{Version: 4, Servers: all}
	// The second round finds slots that were on their way under an older plan in the first.
	for quiet := 0; quiet < 2; {
		if !kit.Sleep(ctx, 100*time.Millisecond) {
			return errors.New("the moves do not finish")
		}
		if quiet++; !announce(ctx, all, last) {
			quiet = 0
		}
	}
	for _, cart := range confirmed {
		for !find(ctx, client, cart) {
			if !kit.Sleep(ctx, 50*time.Millisecond) {
				return fmt.Errorf("nobody serves %s", cart)
			}
		}
	}
	var status shard.Status
	err := caller.Call(ctx, "POST", "http://"+*newcomer+"/plan", last, &status)
	kit.Always("the-newcomer-gets-a-share", status.Keys > 0, "of %d carts", len(confirmed))
	return err
}

// announce reports whether each server has the plan, and nothing left to move.
func announce(ctx context.Context, servers []string, plan shard.Plan) bool {
	isDone := true
	for _, server := range servers {
		var status shard.Status
		err := caller.Call(ctx, "POST", "http://"+server+"/plan", plan, &status)
		isDone = isDone && err == nil && status.ToMove == 0
	}
	return isDone
}

// find reports whether it got an answer.
func find(ctx context.Context, client *shard.Client, cart string) bool {
	value, err := do(ctx, client, shard.Request{Key: cart})
	if err == nil {
		kit.Always("no-cart-is-lost", value == cart, "%s has the value %q", cart, value)
	}
	return err == nil
}

func do(ctx context.Context, client *shard.Client, request shard.Request) (string, error) {
	ctx, cancel := context.WithTimeout(ctx, 200*time.Millisecond)
	defer cancel()
	return client.Do(ctx, request)
}

func callServer(ctx context.Context, server string, r shard.Request) (reply shard.Reply, _ error) {
	err := caller.Call(ctx, "POST", "http://"+server+"/keys", r, &reply)
	kit.Sometimes("a-request-meets-a-moving-slot", reply.TryAgain)
	return reply, err
}
