package main

import (
	"context"
	"math"
	"slices"
	"time"

	"demos/federated-learning/fedavg"
	"demos/kit"
)

// check follows the models. Unlike the server, it may pool the rows of the hospitals that a round
// names, and so can compute what central training would have made of the model before.
func check(ctx context.Context) error {
	client := kit.Client{Timeout: 300 * time.Millisecond}
	last := firstModel()
	for kit.Sleep(ctx, 250*time.Millisecond) {
		var model fedavg.Model
		if client.Call(ctx, "GET", *serverURL+"/model", nil, &model) != nil {
			continue
		}
		isSame := model.Round == last.Round && slices.Equal(model.Weights, last.Weights)
		kit.Always("no-model-is-lost", isSame || model.Round > last.Round,
			"%v follows %v", model, last)
		if model.Round > last.Round {
			distinct := slices.Compact(slices.Sorted(slices.Values(model.Clients)))
			kit.Always("a-round-has-a-quorum", len(distinct) >= quorum, "%v", model)
		}
		if model.Round == last.Round+1 {
			want := centralStep(last.Weights, model.Clients)
			kit.Always("a-round-equals-central-training", distance(model.Weights, want) < 1e-6,
				"round %d has %.3f, and not %.3f", model.Round, model.Weights, want)
			kit.Sometimes("a-round-ends-without-a-hospital", len(model.Clients) < len(hospitals))
		}
		last = model
	}
	return nil
}

// audit demands that the rounds go on, and that they have brought the model near the truth.
func audit(ctx context.Context) error {
	client := kit.Client{Timeout: 300 * time.Millisecond}
	var before, after fedavg.Model
	if err := client.Call(ctx, "GET", *serverURL+"/model", nil, &before); err != nil {
		return err
	}
	kit.Sleep(ctx, time.Second)
	if err := client.Call(ctx, "GET", *serverURL+"/model", nil, &after); err != nil {
		return err
	}
	isNear := distance(after.Weights, trueWeights) < distance(firstModel().Weights, trueWeights)/2
	kit.Always("the-model-learns", after.Round > before.Round && isNear,
		"%v follows %v", after, before)
	return nil
}

// centralStep measures each slope of the loss, and so shares no formula with the training.
func centralStep(weights []float64, clients []string) []float64 {
	var pooled []fedavg.Row
	for _, client := range clients {
		pooled = append(pooled, rowsOf(client)...)
	}
	loss := func(index int, shift float64) (sum float64) {
		shifted := slices.Clone(weights)
		shifted[index] += shift
		for _, row := range pooled {
			sum += math.Pow(fedavg.Predict(shifted, row.Features)-row.Label, 2) / 2
		}
		return sum / float64(len(pooled))
	}
	next := slices.Clone(weights)
	for index := range next {
		next[index] -= rate * (loss(index, 0.5) - loss(index, -0.5))
	}
	return next
}

func distance(a, b []float64) (length float64) {
	if len(a) != len(b) {
		return math.Inf(1)
	}
	for index := range a {
		length = math.Hypot(length, a[index]-b[index])
	}
	return length
}
