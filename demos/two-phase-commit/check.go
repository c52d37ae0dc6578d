package main

import (
	"context"
	"fmt"
	"time"

	"demos/kit"
)

const (
	loadTime = 3 * time.Second
	// quietTime lets the recovery work, and delayed statements arrive, after the faults.
	quietTime = 2 * time.Second
	giveUp    = 11 * time.Second
)

// check makes transfers, and then compares what it was told with the statements of both banks.
// It needs banks without entries.
func check(running context.Context) error {
	ctx, cancel := context.WithTimeout(running, giveUp)
	defer cancel()
	client := kit.Client{Timeout: 1200 * time.Millisecond}
	var told []string
	send := func(amount int) string {
		outcome := unknown
		t := transfer{idOf(len(told)), amount}
		// After an error the outcome stays unknown.
		_ = client.Call(ctx, "POST", *paymentsURL+"/transfers", t, &outcome)
		told = append(told, outcome)
		return outcome
	}
	for end := time.Now().Add(loadTime); time.Now().Before(end) && ctx.Err() == nil; {
		// bank2 refuses each fourth transfer, after bank1 has prepared it.
		if send([]int{3, -2, 1, -500}[len(told)%4]) != committed {
			kit.Sleep(ctx, 150*time.Millisecond)
		}
	}

	// All transfers lock the same two rows, so this one commits only when none is left in doubt.
	kit.Sleep(ctx, quietTime)
	for send(1) != committed && kit.Sleep(ctx, 300*time.Millisecond) {
	}
	if running.Err() != nil {
		return running.Err()
	}
	kit.Always("nothing-stays-locked", ctx.Err() == nil, "the last try is %s", idOf(len(told)-1))
	// If a bank has missed that last commit, the recovery needs another round.
	kit.Sleep(ctx, time.Second)
	banks, err := statements(ctx, client, *paymentsURL)
	for err != nil && kit.Sleep(ctx, 300*time.Millisecond) {
		banks, err = statements(ctx, client, *paymentsURL)
	}
	if err != nil {
		return err
	}

	for number, outcome := range told {
		id := idOf(number)
		first, second := banks[0].Entries[id], banks[1].Entries[id]
		kit.Always("both-or-neither", first+second == 0,
			"%s changed bank1 by %d, and bank2 by %d", id, first, second)
		isBooked := first != 0
		kit.Always("the-answer-is-true", outcome == unknown || isBooked == (outcome == committed),
			"%s was %s, and changed bank1 by %d", id, outcome, first)
		kit.Sometimes("a-commit-outlives-its-answer", outcome == unknown && isBooked)
	}
	return nil
}

func idOf(number int) string { return fmt.Sprint("transfer-", number+1) }

func statements(ctx context.Context, client kit.Client, url string) ([2]statement, error) {
	var banks [2]statement
	for i, name := range []string{"bank1", "bank2"} {
		if err := client.Call(ctx, "GET", url+"/"+name, nil, &banks[i]); err != nil {
			return banks, fmt.Errorf("read the statement of %s: %w", name, err)
		}
	}
	return banks, nil
}
