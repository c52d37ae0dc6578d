package main

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"log/slog"
	"net/http"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"

	"demos/kit"
	"demos/kit/postgres"
	"demos/saga/saga"
)

type order struct {
	ID     string      `json:"id"`
	Day    string      `json:"day"` // of the delivery; the courier has room only on "monday"
	Status saga.Status `json:"status,omitempty"`
}

type shop struct {
	db    *pgxpool.Pool
	sagas *saga.Orchestrator
}

func runShop(ctx context.Context) error {
	db, err := postgres.Open(ctx, postgres.URL(), "saga_shop", saga.Table)
	if err != nil {
		return err
	}
	defer postgres.Close(db)
	sagas, err := saga.New(db, saga.Config{
		Steps:    steps(*servicesURL),
		Timeout:  400 * time.Millisecond,
		Retry:    500 * time.Millisecond,
		Patience: *patience,
	})
	if err != nil {
		return err
	}
	// The worker may stop at any moment: the next one goes on from the saved positions.
	go sagas.Run(ctx)
	return kit.Serve(ctx, *listen, shop{db, sagas}.routes())
}

func steps(services string) []saga.Step {
	step := func(name string) saga.Step {
		url := services + "/" + name
		return saga.Step{Name: name, Do: post(url + "/do"), Undo: post(url + "/undo")}
	}
	pivot := saga.Step{Name: "handover", Do: post(services + "/handover/do")}
	return []saga.Step{step("charge"), step("stock"), step("delivery"), pivot}
}

func post(url string) saga.Action {
	return func(ctx context.Context, _ string, input json.RawMessage) error {
		err := kit.Client{}.Call(ctx, "POST", url, input, nil)
		if kit.Code(err) == http.StatusConflict {
			return saga.ErrRefused
		}
		if err != nil && *unknownIsRefused {
			// The mistake: the step may have happened, and the saga will not undo it.
			return fmt.Errorf("%w: %w", saga.ErrRefused, err)
		}
		return err
	}
}

func (s shop) routes() http.Handler {
	mux := http.NewServeMux()
	mux.Handle("PUT /orders/{id}", kit.Handler(s.place))
	mux.Handle("GET /orders", kit.Handler(func(r *http.Request) (any, error) {
		const query = "SELECT id, input->>'day', status FROM sagas ORDER BY started"
		rows, _ := s.db.Query(r.Context(), query)
		return pgx.CollectRows(rows, pgx.RowToStructByPos[order])
	}))
	return mux
}

// place answers with the status of the order. One that has not ended is left to the worker.
func (s shop) place(r *http.Request) (any, error) {
	placed := order{ID: r.PathValue("id"), Day: r.FormValue("day")}
	err := s.sagas.Start(r.Context(), placed.ID, placed)
	if errors.Is(err, saga.ErrIDReused) {
		return nil, kit.Status(http.StatusConflict, "%s is an order for another day", placed.ID)
	}
	if err != nil {
		return nil, err
	}
	status, err := s.sagas.Resume(r.Context(), placed.ID)
	if err != nil {
		slog.Warn("left to the worker", "err", err)
		return saga.Running, nil
	}
	return status, nil
}
