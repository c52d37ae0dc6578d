package main

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"demos/kit"
	"demos/proof-of-work/chain"
)

// patience is how long the miners may take to agree, when the faults are over. Blocks come by
// chance, so it is many times the usual wait for one.
const patience = 3 * time.Second

var client = kit.Client{Timeout: 150 * time.Millisecond}

// check pays each coin to the merchant at one miner, and to the customer at another. Any payment
// may be reversed, but in the end all miners must agree, and each wallet with them.
func check(ctx context.Context) error {
	all := strings.Split(*miners, ",")
	pay := func(miner int, coin, to string) {
		// A payment that is lost or refused breaks no promise.
		url := "http://" + all[miner%len(all)] + "/payments"
		_ = client.Call(ctx, "POST", url, chain.Payment{Coin: coin, To: to}, nil)
	}
	var received []string
	faultsEnd := time.Now().Add(*checkFor)
	for i := 0; time.Now().Before(faultsEnd) && kit.Sleep(ctx, 200*time.Millisecond); i++ {
		coin := fmt.Sprint("coin-", i)
		pay(0, coin, merchant)
		pay(1, coin, "customer")
		received = append(received, look(ctx, all[0]).Wallet...)
	}

	last := chain.Payment{Coin: "last-coin", To: merchant}
	var views []view
	var isAgreed, isRight bool
	var detail string
	for time.Since(faultsEnd) < patience && !(isAgreed && isRight) {
		views = nil
		for i := range all {
			pay(i, last.Coin, last.To)
		}
		if !kit.Sleep(ctx, 300*time.Millisecond) {
			return ctx.Err()
		}
		for _, miner := range all {
			views = append(views, look(ctx, miner))
		}
		isAgreed = slices.Contains(views[0].Payments, last)
		isRight = true
		for i, view := range views {
			isAgreed = isAgreed && slices.Equal(view.Payments, views[0].Payments)
			if paid := paidToMerchant(view); !slices.Equal(view.Wallet, paid) {
				isRight = false
				detail = fmt.Sprintf("%s has %v, but its chain pays %v", all[i], view.Wallet, paid)
			}
		}
	}
	kit.Always("miners-agree-on-a-new-payment", isAgreed, "the miners have %v", views)
	kit.Always("wallet-matches-chain", isRight, "the wallet at %s", detail)
	kit.Sometimes("a-payment-is-reversed", isAgreed && slices.ContainsFunc(received,
		func(coin string) bool { return !slices.Contains(paidToMerchant(views[0]), coin) }))
	return nil
}

// look returns an empty view if the miner does not answer.
func look(ctx context.Context, miner string) (got view) {
	_ = client.Call(ctx, "GET", "http://"+miner+"/view", nil, &got)
	isSpent := map[string]bool{}
	for _, payment := range got.Payments {
		kit.Always("a-coin-is-spent-once", !isSpent[payment.Coin], "%s: %v", miner, payment)
		isSpent[payment.Coin] = true
	}
	return got
}

func paidToMerchant(v view) (coins []string) {
	for _, payment := range v.Payments {
		if payment.To == merchant {
			coins = append(coins, payment.Coin)
		}
	}
	return coins
}
