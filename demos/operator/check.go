package main

import (
	"context"
	"fmt"
	"slices"
	"time"

	"demos/kit"
)

var user = kit.Client{Timeout: 500 * time.Millisecond}

// load asks for another size whenever the cluster has reached the last one.
func load(ctx context.Context) error {
	sizes := []uint8{3, 4, 2}
	for turn := 0; kit.Sleep(ctx, 150*time.Millisecond); {
		var state snapshot
		if user.Call(ctx, "GET", *apiURL+"/objects", nil, &state) != nil {
			continue
		}
		cluster := state.Objects["db"]
		isBehind := len(members(state)) != int(cluster.Spec.Size)
		kit.Sometimes("the-operator-falls-behind", isBehind)
		if !isBehind {
			cluster.Spec.Size = sizes[turn%len(sizes)]
			// Whether or not this write arrives, the next turn reads the cluster again.
			_ = user.Call(ctx, "PUT", *apiURL+"/objects/db", cluster, nil)
			turn++
		}
	}
	return nil
}

// audit demands that the cluster has exactly its members, and that the writes have stopped.
func audit(ctx context.Context) error {
	var state, later snapshot
	if err := user.Call(ctx, "GET", *apiURL+"/objects", nil, &state); err != nil {
		return err
	}
	size := int(state.Objects["db"].Spec.Size)
	found := members(state)
	isRight := size > 0 && len(found) == size
	for index := range size {
		isRight = isRight && slices.Contains(found, fmt.Sprint("db-", index))
	}
	kit.Always("the-cluster-converges", isRight, "db wants %d members, and has %v", size, found)

	kit.Sleep(ctx, 300*time.Millisecond)
	if err := user.Call(ctx, "GET", *apiURL+"/objects", nil, &later); err != nil {
		return err
	}
	writes := later.Version - state.Version
	kit.Always("the-writes-stop", writes == 0, "%d more writes", writes)
	return nil
}

func members(state snapshot) (names []string) {
	for name, member := range state.Objects {
		if member.Owner == "db" {
			names = append(names, name)
		}
	}
	slices.Sort(names)
	return names
}
