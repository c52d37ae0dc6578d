// Package fedavg trains a linear model on rows that stay with their owners. In each round the
// clients call Train, and a Server averages their updates.
package fedavg

import (
	"errors"
	"slices"
)

// A Model is the state after a number of rounds.
type Model struct {
	Round   int       `json:"round"`
	Weights []float64 `json:"weights"`
	Clients []string  `json:"clients"` // those whose updates the last round has used
}

// A Row is one example. For a constant term, give each row a feature that is always 1.
type Row struct {
	Features []float64
	Label    float64
}

// An Update is the change that a client proposes for the model of one round.
type Update struct {
	Client string    `json:"client"`
	Round  int       `json:"round"`
	Rows   int       `json:"rows"`
	Delta  []float64 `json:"delta"`
}

// Predict needs one feature for each weight.
func Predict(weights, features []float64) (sum float64) {
	for i, weight := range weights {
		sum += weight * features[i]
	}
	return sum
}

// Train takes steps of gradient descent on half the mean squared error of a client's rows.
func Train(client string, model Model, rows []Row, steps int, rate float64) (Update, error) {
	misfits := func(row Row) bool { return len(row.Features) != len(model.Weights) }
	if len(rows) == 0 || slices.ContainsFunc(rows, misfits) {
		return Update{}, errors.New("training needs rows with one feature for each weight")
	}
	if steps < 1 || rate <= 0 {
		return Update{}, errors.New("training needs at least one step, and a rate above zero")
	}
	weights := slices.Clone(model.Weights)
	for range steps {
		before := slices.Clone(weights)
		for _, row := range rows {
			miss := Predict(before, row.Features) - row.Label
			for i, feature := range row.Features {
				weights[i] -= rate * miss * feature / float64(len(rows))
			}
		}
	}
	for i := range weights {
		weights[i] -= model.Weights[i]
	}
	if !finite(weights) {
		return Update{}, errors.New("the training has diverged, or a row is not finite")
	}
	return Update{Client: client, Round: model.Round, Rows: len(rows), Delta: weights}, nil
}
