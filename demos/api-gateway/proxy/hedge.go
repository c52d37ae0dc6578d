package proxy

import (
	"cmp"
	"context"
	"net/http"
	"sync"
	"sync/atomic"
	"time"
)

// A backend sends the requests of one route to its instances in turn.
type backend struct {
	proxy  *Proxy
	route  Route
	turn   atomic.Uint64
	budget budget
}

type answer struct {
	response *http.Response
	err      error
}

// RoundTrip sends a copy to the next instance if the first attempt is late or fails, and returns
// the first good answer.
func (b *backend) RoundTrip(r *http.Request) (*http.Response, error) {
	race, endRace := context.WithCancel(r.Context())
	defer endRace()
	answers := make(chan answer)
	turn := b.turn.Add(1)
	b.budget.earn()
	go b.attempt(race, r, turn, answers)
	open := 1

	mayCopy := b.mayRepeat(r)
	sendCopy := func() {
		if mayCopy && b.budget.spend() {
			go b.attempt(race, r, turn+1, answers)
			open++
		}
		mayCopy = false
	}
	late := time.After(b.route.HedgeAfter)
	for {
		select {
		case <-race.Done():
			return nil, race.Err()
		case <-late:
			sendCopy()
		case got := <-answers:
			open--
			// Errors are fast, so one must not win against an attempt that may still succeed.
			if got.err == nil && got.response.StatusCode < http.StatusInternalServerError {
				return got.response, nil
			}
			sendCopy()
			if open == 0 {
				return got.response, got.err
			}
			got.discard()
		}
	}
}

func (b *backend) mayRepeat(r *http.Request) bool {
	if b.route.HedgeAfter == 0 || len(b.route.Instances) < 2 || r.Body != nil {
		return false
	}
	if b.proxy.MayRepeat != nil {
		return b.proxy.MayRepeat(r)
	}
	// The cancelled attempt may run to its end too, so a write could happen twice.
	return r.Method == http.MethodGet || r.Method == http.MethodHead
}

func (b *backend) attempt(race context.Context, r *http.Request, turn uint64, to chan<- answer) {
	// The end of the race cancels only an attempt that still waits for its answer. The winner's
	// context must live while its body is read, and ends with that of the request.
	ctx, cancel := context.WithCancel(r.Context())
	stop := context.AfterFunc(race, cancel)
	out := r.Clone(ctx)
	out.URL.Host = b.route.Instances[turn%uint64(len(b.route.Instances))]
	response, err := cmp.Or(b.proxy.Transport, http.DefaultTransport).RoundTrip(out)
	stop()
	got := answer{response, err}
	select {
	case to <- got:
	case <-race.Done():
		got.discard()
	}
}

func (a answer) discard() {
	if a.err == nil {
		_ = a.response.Body.Close()
	}
}

// A budget allows one copy for five requests, and a reserve of ten copies. Without it, overload
// would make every request late, and so double the load.
type budget struct {
	mu   sync.Mutex
	debt int // in requests
}

const (
	requestsForACopy = 5
	maxDebt          = 10 * requestsForACopy
)

func (b *budget) earn() {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.debt = max(0, b.debt-1)
}

func (b *budget) spend() bool {
	b.mu.Lock()
	defer b.mu.Unlock()
	if b.debt+requestsForACopy > maxDebt {
		return false
	}
	b.debt += requestsForACopy
	return true
}
