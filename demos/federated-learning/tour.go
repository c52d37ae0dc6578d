package main

import (
	"context"
	"errors"
	"fmt"
	"net/http/httptest"

	"demos/federated-learning/fedavg"
	"demos/kit"
)

// tour trains for six rounds. The first update of hospital-3 comes one round too late.
func tour(ctx context.Context) error {
	save := func(fedavg.Model) error { return nil }
	server, err := fedavg.NewServer(firstModel(), hospitals, quorum, save)
	if err != nil {
		return err
	}
	web := httptest.NewServer(routes(server))
	defer web.Close()
	send := func(hospital string, model fedavg.Model) error {
		update, err := fedavg.Train(hospital, model, rowsOf(hospital), steps, rate)
		if err != nil {
			return err
		}
		return kit.Client{}.Call(ctx, "POST", web.URL+"/updates", update, nil)
	}

	fmt.Printf("The rows follow the weights %.1f.\n", trueWeights)
	for round := range 6 {
		model := server.Model()
		err := errors.Join(send("hospital-1", model), send("hospital-2", model))
		if round == 1 {
			fmt.Println("  hospital-3 is late, error:", send("hospital-3", firstModel()))
		} else if round > 1 {
			err = errors.Join(err, send("hospital-3", model))
		}
		if err := errors.Join(err, server.EndRound()); err != nil {
			return err
		}
		model = server.Model()
		fmt.Printf("Round %d, %d hospitals: %.1f\n", model.Round, len(model.Clients), model.Weights)
	}
	return nil
}
