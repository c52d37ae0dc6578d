package fedavg_test

import (
	"errors"
	"math"
	"testing"
	"testing/synctest"
	"time"

	"demos/federated-learning/fedavg"
)

func newServer(t *testing.T) *fedavg.Server {
	model := fedavg.Model{Weights: []float64{1}}
	save := func(fedavg.Model) error { return nil }
	server, err := fedavg.NewServer(model, []string{"a", "b", "c"}, 2, save)
	if err != nil {
		t.Fatal(err)
	}
	return server
}

func update(client string, round, rows int, delta ...float64) fedavg.Update {
	return fedavg.Update{Client: client, Round: round, Rows: rows, Delta: delta}
}

func TestEachClientCountsOnceAndByItsRows(t *testing.T) {
	s := newServer(t)
	err := errors.Join(s.Submit(update("a", 0, 1, 4)), s.Submit(update("a", 0, 1, 4)))
	if early := s.EndRound(); !errors.Is(early, fedavg.ErrTooFew) {
		t.Fatalf("with one client: %v", early)
	}
	err = errors.Join(err, s.Submit(update("b", 0, 3, 8)), s.EndRound())
	if err != nil || s.Model().Weights[0] != 8 {
		t.Fatalf("got %v, error %v", s.Model(), err)
	}
}

func TestBadUpdatesAreRefused(t *testing.T) {
	for _, bad := range []fedavg.Update{
		update("stranger", 0, 1, 1), update("a", 1, 1, 1), update("a", 0, 0, 1),
		update("a", 0, 1, 1, 1), update("a", 0, 1, math.NaN()),
	} {
		if newServer(t).Submit(bad) == nil {
			t.Errorf("accepted %v", bad)
		}
	}
}

func TestARoundWaitsForAllOrForItsDeadline(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newServer(t)
		go s.Run(t.Context(), time.Second)
		for round, clients := range []string{"abc", "ab"} {
			for _, client := range clients {
				if err := s.Submit(update(string(client), round, 1, 1)); err != nil {
					t.Fatal(err)
				}
			}
			if synctest.Wait(); s.Model().Round != 1 {
				t.Fatalf("after %s: %v", clients, s.Model())
			}
		}
		if time.Sleep(1500 * time.Millisecond); s.Model().Round != 2 {
			t.Fatalf("after the deadline: %v", s.Model())
		}
	})
}

func TestTrainingReturnsTheChange(t *testing.T) {
	rows := []fedavg.Row{{Features: []float64{1}, Label: 5}}
	got, err := fedavg.Train("a", fedavg.Model{Weights: []float64{1}}, rows, 2, 0.5)
	if err != nil || got.Delta[0] != 3 {
		t.Fatalf("got %v, error %v", got, err)
	}
}

func TestACallerMayReuseItsSlice(t *testing.T) {
	s := newServer(t)
	delta := []float64{2}
	err := s.Submit(update("a", 0, 1, delta...))
	delta[0] = 4
	err = errors.Join(err, s.Submit(update("b", 0, 1, delta...)), s.EndRound())
	if err != nil || s.Model().Weights[0] != 4 {
		t.Fatalf("got %v, error %v", s.Model(), err)
	}
}

func TestSettingsUnderWhichNothingIsLearntAreRefused(t *testing.T) {
	model := fedavg.Model{Weights: []float64{1}}
	save := func(fedavg.Model) error { return nil }
	if _, err := fedavg.NewServer(model, []string{"a", "a"}, 2, save); err == nil {
		t.Error("accepted a quorum that needs one client twice")
	}
	if _, err := fedavg.NewServer(fedavg.Model{}, []string{"a"}, 1, save); err == nil {
		t.Error("accepted a model without weights")
	}
	rows := []fedavg.Row{{Features: []float64{1}, Label: 5}}
	for steps, rate := range []float64{0.5, 0, math.NaN(), math.MaxFloat64} {
		if _, err := fedavg.Train("a", model, rows, steps, rate); err == nil {
			t.Errorf("accepted %d steps at the rate %v", steps, rate)
		}
	}
}

func BenchmarkTrain(b *testing.B) {
	model := fedavg.Model{Weights: make([]float64, 35)}
	rows := make([]fedavg.Row, 1000)
	for i := range rows {
		rows[i].Features = make([]float64, 35)
	}
	for b.Loop() {
		_, _ = fedavg.Train("a", model, rows, 5, 0.1)
	}
}
