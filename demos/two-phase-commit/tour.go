package main

import (
	"context"
	"crypto/rand"
	"fmt"
	"net/http/httptest"
	"strings"
	"sync/atomic"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"

	"demos/kit"
	"demos/kit/postgres"
	"demos/two-phase-commit/twophase"
)

// tour makes a transfer that commits, one that a bank refuses, and one whose commit bank2 misses.
func tour(ctx context.Context) error {
	bank1, drop1, err := postgres.Scratch(ctx, twophase.Table+bankTables)
	if err != nil {
		return err
	}
	defer drop1()
	scratch, drop2, err := postgres.Scratch(ctx, bankTables)
	if err != nil {
		return err
	}
	defer drop2()
	var link faultyLink
	config := scratch.Config()
	config.ConnConfig.Tracer = &link
	bank2, err := pgxpool.NewWithConfig(ctx, config)
	if err != nil {
		return err
	}
	defer bank2.Close()
	p, err := newPayments("tour-"+rand.Text(), bank1, bank2, time.Minute)
	if err != nil {
		return err
	}
	// A tour that is interrupted must leave nothing prepared.
	defer p.coordinator.Recover(context.WithoutCancel(ctx))
	server := httptest.NewServer(p.routes())
	defer server.Close()

	send := func(t transfer) error {
		var outcome string
		err := kit.Client{}.Call(ctx, "POST", server.URL+"/transfers", t, &outcome)
		if kit.Code(err) != 0 {
			outcome, err = err.Error(), nil
		}
		fmt.Println("  the service:", outcome)
		return err
	}
	for _, scene := range []struct {
		story string
		play  func() error
	}{
		{"A transfer of $30.", func() error { return send(transfer{"t1", 30}) }},
		{"A transfer of $500 back, which bank2 does not have.", func() error {
			return send(transfer{"t2", -500})
		}},
		{"A transfer of $30, whose commit does not reach bank2.", func() error {
			link.losesCommit.Store(true)
			return send(transfer{"t3", 30})
		}},
		{"The recovery runs.", func() error { return p.coordinator.Recover(ctx) }},
	} {
		fmt.Println(scene.story)
		if err := scene.play(); err != nil {
			return err
		}
		banks, err := statements(ctx, kit.Client{}, server.URL)
		if err != nil {
			return err
		}
		fmt.Printf("  bank1 has $%d, bank2 has $%d\n", banks[0].Balance, banks[1].Balance)
	}
	return nil
}

// A faultyLink makes one commit fail before it is sent, by cancelling its context.
type faultyLink struct {
	losesCommit atomic.Bool
}

func (l *faultyLink) TraceQueryStart(
	ctx context.Context, _ *pgx.Conn, query pgx.TraceQueryStartData,
) context.Context {
	if !strings.HasPrefix(strings.ToUpper(query.SQL), "COMMIT") || !l.losesCommit.Swap(false) {
		return ctx
	}
	ctx, cancel := context.WithCancel(ctx)
	cancel()
	return ctx
}

func (*faultyLink) TraceQueryEnd(context.Context, *pgx.Conn, pgx.TraceQueryEndData) {}
