package main

import (
	"context"
	"fmt"
	"time"

	"demos/kit"
)

const (
	loadTime = 3 * time.Second
	// quietTime lets the manager finish, and delayed calls arrive, after the faults.
	quietTime = 3 * time.Second
	giveUp    = 10 * time.Second
)

// check makes transfers, and then compares what it was told with the statements of both banks.
// It needs banks without entries.
func check(ctx context.Context) error {
	end := time.Now().Add(giveUp)
	client := kit.Client{Timeout: time.Second}
	var told []string
	send := func(amount int) string {
		outcome := unknown
		t := transfer{idOf(len(told)), amount}
		// After an error the outcome stays unknown.
		_ = client.Call(ctx, "POST", *paymentsURL+"/transfers", t, &outcome)
		told = append(told, outcome)
		return outcome
	}
	goesOn := func() bool { return time.Now().Before(end) && kit.Sleep(ctx, 300*time.Millisecond) }
	for stop := time.Now().Add(loadTime); time.Now().Before(stop) && ctx.Err() == nil; {
		// bank1 refuses each fourth transfer, while bank2 reserves it.
		send([]int{3, -2, 1, 500}[len(told)%4])
		kit.Sleep(ctx, 150*time.Millisecond)
	}
	kit.Sleep(ctx, quietTime)
	for send(1) != confirmed && goesOn() {
	}
	if ctx.Err() != nil {
		return ctx.Err()
	}
	last := len(told) - 1
	kit.Always("transfers-work-again", told[last] == confirmed, "%s is %s", idOf(last), told[last])

	urls := [2]string{*bank1URL, *bank2URL}
	banks, err := statements(ctx, client, urls)
	for (err != nil || len(banks[0].Reserved)+len(banks[1].Reserved) > 0) && goesOn() {
		banks, err = statements(ctx, client, urls)
	}
	if err != nil {
		return err
	}
	judge(told, banks)
	return nil
}

func judge(told []string, banks [2]statement) {
	booked := [2]map[string]int{{}, {}}
	for i, s := range banks {
		kit.Always("nothing-stays-reserved", len(s.Reserved) == 0 && s.Frozen == 0,
			"bank%d still reserves %v, and has $%d frozen", i+1, s.Reserved, s.Frozen)
		kit.Sometimes("a-try-comes-after-its-cancel", s.LateTries > 0)
		for _, e := range s.Booked {
			booked[i][e.Transfer] += e.Change
		}
	}
	total := banks[0].Free + banks[0].Frozen + banks[1].Free + banks[1].Frozen
	kit.Always("money-is-conserved", total == 200, "the banks have $%d", total)
	for number, outcome := range told {
		id := idOf(number)
		first, second := booked[0][id], booked[1][id]
		kit.Always("both-or-neither", first+second == 0,
			"%s changed bank1 by %d, and bank2 by %d", id, first, second)
		isTrue := outcome == unknown || (first != 0) == (outcome == confirmed)
		kit.Always("the-answer-is-true", isTrue, "%s was %s, and booked %d", id, outcome, first)
	}
}

func idOf(number int) string { return fmt.Sprint("transfer-", number+1) }

func statements(ctx context.Context, client kit.Client, urls [2]string) ([2]statement, error) {
	var banks [2]statement
	for i, url := range urls {
		if err := client.Call(ctx, "GET", url+"/account", nil, &banks[i]); err != nil {
			return banks, fmt.Errorf("read the statement of bank%d: %w", i+1, err)
		}
	}
	return banks, nil
}
