package main

import (
	"context"
	"errors"
	"fmt"
	"net/http/httptest"
	"time"

	"demos/kit"
	"demos/kit/postgres"
	"demos/tcc/tcc"
)

// tour makes one transfer that goes well, and one in which a cancel overtakes its try.
func tour(ctx context.Context) error {
	var urls [2]string
	for i := range urls {
		db, drop, err := postgres.Scratch(ctx, bankTables)
		if err != nil {
			return err
		}
		defer drop()
		server := httptest.NewServer((&bank{db: db}).routes())
		defer server.Close()
		urls[i] = server.URL
	}
	db, drop, err := postgres.Scratch(ctx, tcc.Table)
	if err != nil {
		return err
	}
	defer drop()

	// The network reports each call of bank1, and can hold its try back.
	var holdsTry bool
	var held tcc.Branch
	call := callBanks(urls[0], urls[1])
	network := func(ctx context.Context, phase tcc.Phase, branch tcc.Branch) error {
		if branch.Participant != "bank1" {
			return call(ctx, phase, branch)
		}
		if holdsTry && phase == tcc.Try {
			held, holdsTry = branch, false
			return context.DeadlineExceeded
		}
		answer := "ok"
		err := call(ctx, phase, branch)
		if err != nil {
			answer = err.Error()
		}
		banks, readErr := statements(ctx, kit.Client{}, urls)
		fmt.Printf("  %s at bank1: %s; $%d free, $%d frozen\n",
			phase, answer, banks[0].Free, banks[0].Frozen)
		return errors.Join(err, readErr)
	}
	manager, err := tcc.NewManager(db, network, time.Minute)
	if err != nil {
		return err
	}
	send := func(id string, amount int) {
		err := manager.Do(ctx,
			branch("bank1", entry{id, -amount}), branch("bank2", entry{id, amount}))
		fmt.Println("  confirmed:", err == nil)
	}

	fmt.Println("A transfer of $10 from bank1 to bank2.")
	send("t1", 10)
	fmt.Println("A transfer of $30, whose try at bank1 is delayed until the manager gives up.")
	holdsTry = true
	send("t2", 30)
	fmt.Println("The delayed try arrives.")
	// The network has printed the answer, which nobody waits for any more.
	_ = network(ctx, tcc.Try, held)

	banks, err := statements(ctx, kit.Client{}, urls)
	if err != nil {
		return err
	}
	fmt.Printf("Now $%d is free at bank1, and $%d at bank2.\n", banks[0].Free, banks[1].Free)
	return nil
}
