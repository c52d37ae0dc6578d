package main

import (
	"context"
	"errors"
	"net/http"
	"time"

	"demos/federated-learning/fedavg"
	"demos/kit"
)

const quorum = 2

func firstModel() fedavg.Model {
	return fedavg.Model{Weights: make([]float64, len(trueWeights))}
}

func runServer(ctx context.Context) error {
	model := firstModel()
	if err := kit.ReadFile(*file, &model); err != nil {
		return err
	}
	save := func(next fedavg.Model) error { return kit.WriteFile(*file, next) }
	server, err := fedavg.NewServer(model, hospitals, quorum, save)
	if err != nil {
		return err
	}
	go server.Run(ctx, 700*time.Millisecond)
	return kit.Serve(ctx, *listen, routes(server))
}

func routes(server *fedavg.Server) http.Handler {
	mux := http.NewServeMux()
	mux.Handle("GET /model", kit.Handler(func(*http.Request) (any, error) {
		return server.Model(), nil
	}))
	mux.Handle("POST /updates", kit.Handler(func(r *http.Request) (any, error) {
		update, err := kit.Body[fedavg.Update](r)
		if err != nil {
			return nil, err
		}
		if *anyRound {
			// The mistake: an update for an older model is added to the present one.
			update.Round = server.Model().Round
		}
		if err := server.Submit(update); errors.Is(err, fedavg.ErrStale) {
			return nil, kit.Status(http.StatusConflict, "%v", err)
		} else if err != nil {
			return nil, kit.Status(http.StatusBadRequest, "%v", err)
		}
		return "counted", nil
	}))
	return mux
}
