package main

import (
	"context"
	"fmt"
	"log/slog"
	"maps"
	"net/url"
	"slices"
	"sync"
	"time"

	"demos/kit"
	"demos/operator/controller"
)

type operator struct {
	api    string
	client kit.Client
}

func runOperator(ctx context.Context) error {
	o := operator{*apiURL, kit.Client{Timeout: 600 * time.Millisecond}}
	cache := controller.Cache[spec]{Fetch: o.fetch}
	var queue controller.Queue
	var parts sync.WaitGroup
	parts.Go(func() { cache.Watch(ctx, queue.Add) })
	queue.Work(ctx, func(ctx context.Context, cluster string) error {
		return o.pass(ctx, cluster, cache.Snapshot())
	})
	parts.Wait()
	return nil
}

func (o operator) fetch(ctx context.Context, after int64) (state snapshot, err error) {
	err = o.client.Call(ctx, "GET", fmt.Sprintf("%s/objects?after=%d", o.api, after), nil, &state)
	return state, err
}

func (o operator) write(ctx context.Context, method, name string, body object) error {
	return o.client.Call(ctx, method, o.api+"/objects/"+url.PathEscape(name), body, nil)
}

func (o operator) pass(ctx context.Context, cluster string, state snapshot) error {
	err := o.reconcile(ctx, cluster, state)
	if err != nil && *noRequeue {
		// The mistake: the queue never hears of the failure, and waits for the next event.
		slog.Error("the pass has failed", "cluster", cluster, "err", err)
		return nil
	}
	return err
}

// reconcile corrects one difference. Its write causes an event, and so the next pass.
func (o operator) reconcile(ctx context.Context, cluster string, state snapshot) error {
	desired := map[string]bool{}
	// A cluster that has been deleted has the size 0.
	for index := range state.Objects[cluster].Spec.Size {
		// If the cache does not show a new member yet, the server refuses a second of this name.
		name := fmt.Sprintf("%s-%d", cluster, index)
		desired[name] = true
		member, exists := state.Objects[name]
		if !exists {
			return o.write(ctx, "PUT", name, object{Owner: cluster})
		}
		if member.Owner != cluster {
			return fmt.Errorf("%s is taken by an object that is no member of %s", name, cluster)
		}
	}
	for _, name := range slices.Sorted(maps.Keys(state.Objects)) {
		if member := state.Objects[name]; member.Owner == cluster && !desired[name] {
			// The member's version goes along, so a late deletion cannot hit its successor.
			return o.write(ctx, "DELETE", name, member)
		}
	}
	return nil
}
