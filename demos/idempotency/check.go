package main

import (
	"context"
	"fmt"
	"net/http"
	"slices"
	"sync"
	"time"

	"demos/kit"
)

const (
	loadTime = 3 * time.Second
	// giveUp leaves the bank several seconds to recover after the load and its faults.
	giveUp = 10 * time.Second
	path   = "/accounts/c1/charges"
)

// A reply is a final answer: a receipt, or the status of a refusal.
type reply struct {
	Receipt int
	Refusal int
}

// check sends each payment twice at once, and repeats each copy until it has an answer. In the
// end it compares the answers with the account's statement. It needs an account without charges.
func check(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, giveUp)
	defer cancel()
	banks := *bankURLs
	var replies []reply
	for end := time.Now().Add(loadTime); time.Now().Before(end); {
		key := keyOf(len(replies))
		// Each fourth payment is more than the account has.
		p := payment{key, []int{10, 10, 10, 5000}[len(replies)%4]}
		var answers [2]reply
		var copies sync.WaitGroup
		for i := range answers {
			copies.Go(func() { answers[i] = insist(ctx, banks[i%len(banks)], key, p) })
		}
		copies.Wait()
		if ctx.Err() != nil {
			return fmt.Errorf("%s got no answer: %w", key, ctx.Err())
		}
		kit.Always("copies-get-one-reply", answers[0] == answers[1], "%s got %+v", key, answers)
		isRight := (answers[0].Receipt != 0) == (p.Amount == 10)
		kit.Always("paid-if-covered", isRight, "%s of $%d got %+v", key, p.Amount, answers[0])
		replies = append(replies, answers[0])
		kit.Sleep(ctx, 50*time.Millisecond)
	}

	reused := insist(ctx, banks[0], keyOf(0), payment{keyOf(0), 25})
	var charges []charge
	for (kit.Client{Timeout: time.Second}).Call(ctx, "GET", banks[0]+path, nil, &charges) != nil {
		if !kit.Sleep(ctx, 200*time.Millisecond) {
			return fmt.Errorf("read the statement: %w", ctx.Err())
		}
	}
	isRejected := reused.Refusal == http.StatusUnprocessableEntity
	kit.Always("reused-key-is-rejected", isRejected, "%s got %+v", keyOf(0), reused)
	charged := map[string][]int{}
	for _, c := range charges {
		charged[c.Purpose] = append(charged[c.Purpose], c.Receipt)
	}
	for number, answer := range replies {
		var want []int
		if answer.Receipt != 0 {
			want = []int{answer.Receipt}
		}
		key := keyOf(number)
		kit.Always("charged-exactly-once", slices.Equal(charged[key], want),
			"%s has the receipts %v, and the app knows %v", key, charged[key], want)
	}
	return nil
}

func keyOf(number int) string { return fmt.Sprint("payment-", number+1) }

// insist repeats a payment until it has a final answer, or ctx ends.
func insist(ctx context.Context, bank, key string, p payment) reply {
	header := http.Header{"Idempotency-Key": {key}}
	client := kit.Client{Timeout: 500 * time.Millisecond, Header: header}
	for {
		var paid charge
		err := client.Call(ctx, "POST", bank+path, p, &paid)
		isFinal := err == nil || kit.Code(err)/100 == 4
		kit.Sometimes("a-payment-is-retried", !isFinal)
		if isFinal || !kit.Sleep(ctx, 200*time.Millisecond) {
			return reply{paid.Receipt, kit.Code(err)}
		}
	}
}
