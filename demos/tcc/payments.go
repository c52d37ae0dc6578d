package main

import (
	"context"
	"encoding/json"
	"errors"
	"log/slog"
	"net/http"
	"time"

	"demos/kit"
	"demos/kit/postgres"
	"demos/tcc/tcc"
)

// The outcomes of a transfer.
const (
	confirmed = "confirmed"
	cancelled = "cancelled"
	unknown   = "unknown"
)

// A transfer moves money from bank1 to bank2, or back if its amount is negative.
type transfer struct {
	ID     string `json:"id"`
	Amount int    `json:"amount"`
}

func runPayments(ctx context.Context) error {
	db, err := postgres.Open(ctx, postgres.URL(), "tcc_payments", tcc.Table)
	if err != nil {
		return err
	}
	defer postgres.Close(db)
	manager, err := tcc.NewManager(db, callBanks(*bank1URL, *bank2URL), *timeout)
	if err != nil {
		return err
	}
	go manager.Run(ctx, 500*time.Millisecond)
	return kit.Serve(ctx, *listen, paymentRoutes(manager))
}

func callBanks(bank1, bank2 string) tcc.Caller {
	urls := map[string]string{"bank1": bank1, "bank2": bank2}
	return func(ctx context.Context, phase tcc.Phase, branch tcc.Branch) error {
		url := urls[branch.Participant] + "/" + string(phase) + "/" + branch.ID
		return kit.Client{}.Call(ctx, "POST", url, branch.Payload, nil)
	}
}

func paymentRoutes(manager *tcc.Manager) http.Handler {
	mux := http.NewServeMux()
	mux.Handle("POST /transfers", kit.Handler(func(r *http.Request) (any, error) {
		t, err := kit.Body[transfer](r)
		if err != nil {
			return nil, err
		}
		err = manager.Do(r.Context(),
			branch("bank1", entry{t.ID, -t.Amount}), branch("bank2", entry{t.ID, t.Amount}))
		if err == nil {
			return confirmed, nil
		}
		slog.Warn("not known to be confirmed", "transfer", t.ID, "err", err)
		if errors.Is(err, tcc.ErrUnknown) {
			return unknown, nil
		}
		return cancelled, nil
	}))
	return mux
}

func branch(bank string, e entry) tcc.Branch {
	// A string and a number always have an encoding.
	payload, _ := json.Marshal(e)
	return tcc.Branch{Participant: bank, Payload: payload}
}
