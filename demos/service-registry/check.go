package main

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"demos/kit"
	"demos/service-registry/registry"
)

// load asks the shop for prices, and looks at its copy of the list.
func load(ctx context.Context) error {
	client := kit.Client{Timeout: time.Second}
	instances := len(strings.Split(*running, ","))
	wasWhole := false
	for kit.Sleep(ctx, 300*time.Millisecond) {
		var answer price
		if client.Call(ctx, "GET", *shopURL+"/price", nil, &answer) == nil {
			kit.Always("an-answer-has-a-price", answer.Cents > 0, "the shop answers %+v", answer)
		}
		var listed []registry.Instance
		if client.Call(ctx, "GET", *shopURL+"/instances", nil, &listed) != nil {
			continue
		}
		kit.Always("the-copy-is-never-empty", len(listed) > 0, "the shop knows %v", ids(listed))
		kit.Sometimes("an-instance-leaves-the-list", wasWhole && len(listed) < instances)
		kit.Sometimes("a-dead-instance-is-listed", len(listed) > instances)
		wasWhole = len(listed) >= instances
	}
	return nil
}

// audit demands that, after the faults, the shop knows the running instances and no others.
func audit(ctx context.Context) error {
	client := kit.Client{Timeout: time.Second}
	var listed []registry.Instance
	if err := client.Call(ctx, "GET", *shopURL+"/instances", nil, &listed); err != nil {
		return fmt.Errorf("ask the shop for its list: %w", err)
	}
	var alive []string
	for address := range strings.SplitSeq(*running, ",") {
		var answer price
		if err := client.Call(ctx, "GET", "http://"+address+"/price", nil, &answer); err != nil {
			return fmt.Errorf("ask %s who it is: %w", address, err)
		}
		alive = append(alive, answer.Instance)
		kit.Always("live-instances-are-listed", slices.Contains(ids(listed), answer.Instance),
			"%s runs at %s, and the shop knows %v", answer.Instance, address, ids(listed))
	}
	for _, id := range ids(listed) {
		kit.Always("dead-instances-are-removed", slices.Contains(alive, id),
			"the shop knows %s, and %v are running", id, alive)
	}
	return client.Call(ctx, "GET", *shopURL+"/price", nil, nil)
}
