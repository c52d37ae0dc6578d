package main

import (
	"context"
	"errors"
	"fmt"
	"net"
	"os"
	"slices"
	"sync"
	"time"

	"demos/kit"
)

// tour lets the liar v2 propose the first block, and tell v1 and v3 another one than v4.
func tour(ctx context.Context) error {
	folder, err := os.MkdirTemp("", "bft")
	if err != nil {
		return err
	}
	defer os.RemoveAll(folder)
	var listeners []net.Listener
	var all []string
	for range 4 {
		listener, err := kit.Listen("127.0.0.1:0")
		if err != nil {
			return err
		}
		listeners = append(listeners, listener)
		all = append(all, listener.Addr().String())
	}
	ctx, stop := context.WithTimeout(ctx, time.Minute)
	var servers sync.WaitGroup
	defer servers.Wait()
	defer stop()
	const liar = 1
	for i, self := range all {
		peers := slices.Delete(slices.Clone(all), i, i+1)
		personas := honest(peers)
		if i == liar {
			personas = twins(peers)
		}
		// A server that fails shows below, as a ledger that does not come.
		servers.Go(func() { _ = serve(ctx, listeners[i], folder, self, all, personas) })
	}

	fmt.Println("v2 proposes a block to v1 and v3 in which coin 0 goes to the dealer.")
	fmt.Println("To v4 it proposes one in which the same coin goes to the jeweller.")
	var first []string
	for i, member := range slices.Delete(slices.Clone(all), liar, liar+1) {
		var got ledger
		for len(got.Blocks) == 0 || len(got.Convicted) == 0 {
			if !kit.Sleep(ctx, 10*time.Millisecond) {
				return errors.New("the validators have committed nothing")
			}
			got, _ = ledgerOf(ctx, member)
		}
		first = append(first, got.Blocks[0])
		fmt.Printf("  %s has committed a block, and can prove that v%d lies.\n",
			[]string{"v1", "v3", "v4"}[i], slices.Index(all, got.Convicted[0])+1)
	}
	fmt.Println("All have the same block:", len(slices.Compact(first)) == 1)
	return nil
}
