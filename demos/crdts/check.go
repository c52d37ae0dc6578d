package main

import (
	"context"
	"fmt"
	"math/rand/v2"
	"reflect"
	"slices"
	"strings"
	"time"

	"demos/kit"
)

// check makes changes at random replicas. When the faults are over, all replicas must agree, and
// must show each confirmed change. A request that has failed may count or not.
func check(ctx context.Context) error {
	all := strings.Split(*replicas, ",")
	client := kit.Client{Timeout: 200 * time.Millisecond}
	var least, most int64
	var kept, removed []string
	change := func(url string, number int) bool {
		if number%2 == 0 {
			amount := []int64{5, 3, -1}[rand.N(3)]
			err := client.Call(ctx, "POST", url+"/sales", amount, nil)
			if err == nil || amount < 0 {
				least += amount
			}
			if err == nil || amount > 0 {
				most += amount
			}
			return err == nil
		}
		item := fmt.Sprint("item-", number)
		if client.Call(ctx, "PUT", url+"/cart/"+item, nil, nil) != nil {
			return false
		}
		if rand.N(2) == 0 {
			kept = append(kept, item)
			return true
		}
		// The pause lets some additions reach other replicas, from where they must not come back.
		kit.Sleep(ctx, 100*time.Millisecond)
		if client.Call(ctx, "DELETE", url+"/cart/"+item, nil, nil) == nil {
			removed = append(removed, item)
		}
		return true
	}
	number := 1
	for end := time.Now().Add(*loadTime); time.Now().Before(end); number++ {
		if !kit.Sleep(ctx, 50*time.Millisecond) {
			return ctx.Err()
		}
		change("http://"+all[rand.N(len(all))], number)
	}

	patience, cancel := context.WithTimeout(ctx, 3500*time.Millisecond)
	defer cancel()
	// A change that fails is followed by one of the same kind, so both kinds must work again.
	for _, address := range all {
		for number++; !change("http://"+address, number); number += 2 {
			if !kit.Sleep(patience, 100*time.Millisecond) {
				return fmt.Errorf("%s takes no changes", address)
			}
		}
	}
	views, agree := look(ctx, all)
	kit.Sometimes("the-replicas-differ", !agree)
	// Views can be equal by chance, while updates that cancel each other are still on their way.
	isComplete := func(v view) bool {
		return v.Sold != nil && least <= v.Sold.Int64() && v.Sold.Int64() <= most
	}
	for !(agree && isComplete(views[0])) && kit.Sleep(patience, 300*time.Millisecond) {
		views, agree = look(ctx, all)
	}
	kit.Always("the-replicas-agree", agree, "%v", views)
	got := views[0]
	kit.Always("each-sale-counts", isComplete(got), "%d, not %d to %d", got.Sold, least, most)
	for _, item := range kept {
		kit.Always("an-added-item-stays", slices.Contains(got.Cart, item), "%s is missing", item)
	}
	for _, item := range removed {
		kit.Always("a-removed-item-stays-out", !slices.Contains(got.Cart, item), "%s is back", item)
	}
	return nil
}

func look(ctx context.Context, all []string) (views []view, agree bool) {
	agree = true
	for _, address := range all {
		var v view
		err := kit.Client{Timeout: time.Second}.Call(ctx, "GET", "http://"+address+"/view", nil, &v)
		views = append(views, v)
		agree = agree && err == nil && reflect.DeepEqual(v, views[0])
	}
	return views, agree
}
