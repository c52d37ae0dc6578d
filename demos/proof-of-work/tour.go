package main

import (
	"context"
	"fmt"
	"net/http/httptest"

	"demos/proof-of-work/chain"
)

// tour is the double spend: the customer pays in public, and mines a longer branch in secret.
func tour(ctx context.Context) error {
	honest, err := newMiner("m1")
	if err != nil {
		return err
	}
	attacker, err := newMiner("attacker")
	if err != nil {
		return err
	}
	server := httptest.NewServer(honest.routes())
	defer server.Close()
	mine := func(m miner) {
		for ctx.Err() == nil && !m.node.Mine(1) {
		}
		if best, _ := m.node.Best(); len(best) > 0 {
			last := best[len(best)-1]
			fmt.Printf("  block %d: nonce %d, hash %.8s, payments %v\n",
				len(best), last.Nonce, last.Hash(), last.Payments)
		}
	}
	look := func() {
		best, _ := honest.node.Best()
		honest.wallet.Scan(best)
		fmt.Printf("  m1's chain has %v, and the merchant's wallet %v\n",
			chain.Payments(best), honest.wallet.Coins(1))
	}

	fmt.Println("A customer pays the merchant, and m1 mines that payment.")
	if err := honest.node.Submit(chain.Payment{Coin: "coin-1", To: merchant}); err != nil {
		return err
	}
	mine(honest)
	look()
	fmt.Println("In secret, the customer pays the same coin to himself, and mines two blocks.")
	if err := attacker.node.Submit(chain.Payment{Coin: "coin-1", To: "customer"}); err != nil {
		return err
	}
	mine(attacker)
	mine(attacker)
	fmt.Println("He publishes his branch, which has more work.")
	secret, _ := attacker.node.Best()
	if err := chain.Announce(ctx, secret, peerAt(server.URL)); err != nil {
		return err
	}
	look()
	return nil
}
