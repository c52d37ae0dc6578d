package main

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"sync/atomic"
	"time"

	"demos/kit"
	"demos/quorums/quorum"
)

// tour cuts off one node after the other, and reads on both sides of the cut.
func tour(ctx context.Context) error {
	dir, err := os.MkdirTemp("", "quorums")
	if err != nil {
		return err
	}
	defer os.RemoveAll(dir)

	var cutOff atomic.Int32 // the number of the node that reaches no other
	var stores [3]*quorum.Store
	for i := range stores {
		folder := filepath.Join(dir, fmt.Sprint(i))
		if err := quorum.Create(folder); err != nil {
			return err
		}
		if stores[i], err = quorum.Open(folder); err != nil {
			return err
		}
		defer stores[i].Close()
	}
	urls := map[int32]string{}
	var coordinators []*quorum.Coordinator
	for from := int32(1); from <= 3; from++ {
		var replicas []quorum.Replica
		for i, store := range stores {
			replicas = append(replicas, link{store, from, int32(i + 1), &cutOff})
		}
		coordinator, err := quorum.New(replicas, *readQuorum, *writeQuorum, time.Minute)
		if err != nil {
			return err
		}
		coordinators = append(coordinators, coordinator)
		server := httptest.NewServer(node{store: stores[from-1], coordinator: coordinator}.routes())
		defer server.Close()
		urls[from] = server.URL + "/values/price"
	}
	call := func(number int32, method string, body any) {
		var answer string
		if err := (kit.Client{}).Call(ctx, method, urls[number], body, &answer); err != nil {
			answer = err.Error()
		}
		coordinators[number-1].Wait()
		fmt.Printf("  %s at n%d: %s\n", method, number, answer)
	}

	fmt.Println("The price is set to 1.")
	call(1, http.MethodPut, "1")
	fmt.Println("n1 is cut off, and the price is set to 2.")
	cutOff.Store(1)
	call(2, http.MethodPut, "2")
	call(3, http.MethodGet, nil)
	call(1, http.MethodGet, nil)
	fmt.Println("A write of 7 reaches only n1 and fails. Then n3 is cut off in place of n1.")
	if _, err := stores[0].Offer(ctx, "price", quorum.Version{Counter: 3, Value: "7"}); err != nil {
		return err
	}
	cutOff.Store(3)
	call(2, http.MethodGet, nil)
	fmt.Println("n1 is cut off again.")
	cutOff.Store(1)
	call(2, http.MethodGet, nil)
	return nil
}

// A link leads from one node to the replica of another, unless either is cut off.
type link struct {
	store    *quorum.Store
	from, to int32
	cutOff   *atomic.Int32
}

func (l link) Offer(ctx context.Context, key string, v quorum.Version) (quorum.Version, error) {
	if cut := l.cutOff.Load(); l.from != l.to && (cut == l.from || cut == l.to) {
		return quorum.Version{}, errors.New("the link is cut")
	}
	return l.store.Offer(ctx, key, v)
}
