package main

import (
	"context"
	"fmt"
	"log/slog"
	"math/rand/v2"
	"slices"
	"time"

	"demos/federated-learning/fedavg"
	"demos/kit"
)

const (
	rate = 0.5
	// With one local step, a round equals a step of central training, which the check relies on.
	steps = 1
	// trainingTime stands for the work on a larger model.
	trainingTime = 250 * time.Millisecond
)

var (
	hospitals   = []string{"hospital-1", "hospital-2", "hospital-3"}
	trueWeights = []float64{1, 2, -3}
)

// rowsOf makes up a hospital's patients. Hospitals differ in their size and in their patients.
func rowsOf(hospital string) (rows []fedavg.Row) {
	index := slices.Index(hospitals, hospital)
	random := rand.New(rand.NewPCG(uint64(index), 0))
	for range 20 * (index + 1) {
		features := []float64{1, random.NormFloat64() + float64(index-1), random.NormFloat64()}
		label := fedavg.Predict(trueWeights, features) + 0.1*random.NormFloat64()
		rows = append(rows, fedavg.Row{Features: features, Label: label})
	}
	return rows
}

func runHospital(ctx context.Context) error {
	rows := rowsOf(*name)
	if len(rows) == 0 {
		return fmt.Errorf("the name must be one of %v", hospitals)
	}
	client := kit.Client{Timeout: 300 * time.Millisecond}
	update := fedavg.Update{Round: -1}
	contribute := func() error {
		var model fedavg.Model
		if err := client.Call(ctx, "GET", *serverURL+"/model", nil, &model); err != nil {
			return err
		}
		if model.Round != update.Round {
			kit.Sleep(ctx, trainingTime)
			trained, err := fedavg.Train(*name, model, rows, steps, rate)
			if err != nil {
				return err
			}
			update = trained
		}
		// The update is sent until its round ends, in case the server has restarted.
		return client.Call(ctx, "POST", *serverURL+"/updates", update, nil)
	}
	for kit.Sleep(ctx, 250*time.Millisecond) {
		if err := contribute(); err != nil && ctx.Err() == nil {
			slog.Warn("the hospital will try again", "err", err)
		}
	}
	return nil
}
