package main

import (
	"context"
	"errors"
	"fmt"
	"net/http/httptest"
	"time"

	"github.com/jackc/pgx/v5/pgxpool"

	"demos/kit"
	"demos/kit/postgres"
	"demos/read-replicas/replicas"
)

// tour makes the replica lag by pausing its replay, and changes an address meanwhile.
func tour(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, time.Minute)
	defer cancel()
	primary, drop, err := postgres.Scratch(ctx, tables)
	if err != nil {
		return err
	}
	defer drop()
	replica, err := openReplica(ctx, primary)
	if err != nil {
		return err
	}
	defer postgres.Close(replica)
	if err := replica.Ping(ctx); err != nil {
		return fmt.Errorf("cannot reach the replica: %w", err)
	}
	router, err := replicas.New(primary, []*pgxpool.Pool{replica}, time.Minute)
	if err != nil {
		return err
	}
	server := httptest.NewServer(shop{router}.routes())
	defer server.Close()
	ann := &browser{shop: server.URL}

	look := func(name string, user *browser) error {
		got, err := user.show(ctx)
		if err == nil {
			fmt.Printf("  %s sees %s, from the %s\n", name, got.City, got.Server)
		}
		return err
	}
	// catchUp waits until the replica has replayed all that the primary has now.
	catchUp := func() error {
		var end string
		err := primary.QueryRow(ctx, "SELECT pg_current_wal_lsn()::text").Scan(&end)
		for done := false; err == nil && !done && kit.Sleep(ctx, 5*time.Millisecond); {
			const query = "SELECT pg_last_wal_replay_lsn() >= $1::text::pg_lsn"
			err = replica.QueryRow(ctx, query, end).Scan(&done)
		}
		return err
	}
	resume := func() error {
		_, err := replica.Exec(context.WithoutCancel(ctx), "SELECT pg_wal_replay_resume()")
		return err
	}

	fmt.Println("Ann saves the address Leeds, and the replica keeps up.")
	if _, err := ann.save(ctx, "Leeds"); err != nil {
		return err
	}
	if err := errors.Join(catchUp(), look("Ann", ann)); err != nil {
		return err
	}

	fmt.Println("The replica falls behind, and Ann saves York.")
	defer resume()
	if _, err := replica.Exec(ctx, "SELECT pg_wal_replay_pause()"); err != nil {
		return err
	}
	if _, err := ann.save(ctx, "York"); err != nil {
		return err
	}
	courier := &browser{shop: server.URL}
	if err := errors.Join(look("Ann", ann), look("the courier", courier)); err != nil {
		return err
	}

	fmt.Println("The replica catches up.")
	return errors.Join(resume(), catchUp(), look("Ann", ann), look("the courier", courier))
}
