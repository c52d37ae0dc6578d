package main

import (
	"context"
	"crypto/rand"
	"encoding/json"
	"errors"
	"net/http"
	"regexp"
	"strconv"

	"demos/kit"
	"demos/releases/canary"
	"demos/tracing/tracing"
)

// policy is hasty, to keep the runs short. A real one begins at a few percent, and each check
// needs hundreds of requests.
var policy = canary.Policy{
	Steps: []int{50, 75}, MinRequests: 2, MaxErrorRate: 0.01, FailedChecks: 2,
}

// validName keeps out what the database would refuse. That would look like a failure of orders,
// and so one customer could open its breakers.
var validName = regexp.MustCompile(`^[\w-]{1,64}$`)

// A receipt says that an order is stored. Whether there is a book for it is decided later.
type receipt struct {
	Order string `json:"order"`
	Trace string `json:"trace"`
}

type gateway struct {
	orders, stock peer
	releases      *canary.Controller // of orders
}

func newGateway(p platform) (service, error) {
	tracer := p.tracer("gateway")
	var g gateway
	var err error
	if g.orders, err = p.peer(tracer, "orders"); err != nil {
		return service{}, err
	}
	if g.stock, err = p.peer(tracer, "stock"); err != nil {
		return service{}, err
	}
	if g.releases, err = canary.Open(p.stateFile, policy, "v1"); err != nil {
		return service{}, err
	}
	mux := http.NewServeMux()
	mux.Handle("PUT /customers/{customer}/orders/{id}", kit.Handler(g.place))
	mux.Handle("GET /orders", kit.Handler(func(r *http.Request) (any, error) {
		return read(r, g.orders, g.releases.State().Stable)
	}))
	mux.Handle("GET /stock", kit.Handler(func(r *http.Request) (any, error) {
		return read(r, g.stock, "")
	}))
	mux.Handle("PUT /releases/{number}/{version}", kit.Handler(g.release))
	mux.Handle("GET /release", kit.Handler(func(*http.Request) (any, error) {
		return g.releases.State(), nil
	}))
	return service{
		name:    "gateway",
		handler: tracer.Edge(mux),
		work:    func(ctx context.Context) { g.releases.Run(ctx, checkInterval) },
		step:    func(context.Context) error { return g.releases.Check() },
	}, nil
}

// place sends an order to the customer's version. The customer chooses the order's ID, so it is
// safe for her and for the gateway to repeat the request.
func (g gateway) place(r *http.Request) (any, error) {
	ctx := r.Context()
	customer := r.PathValue("customer")
	id := r.PathValue("id")
	if !validName.MatchString(customer) || !validName.MatchString(id) {
		return nil, kit.Status(http.StatusBadRequest, "a name has up to 64 letters, digits, - and _")
	}
	if *gatewayIDs {
		// The mistake: this ID covers the gateway's own retries, but not the customer's. If she
		// gets no answer and asks again, she has ordered twice.
		id = rand.Text()[:8]
	}
	path := "/orders/" + id
	state := g.releases.State()
	version := state.Route(customer)
	err := g.orders.call(ctx, version, "PUT", path, customer, nil)
	if ctx.Err() == nil {
		g.releases.Record(state, version, isFailure(err))
	}
	// The failure counts against the canary, but the customer need not suffer it.
	if isFailure(err) && version != state.Stable {
		err = g.orders.call(ctx, state.Stable, "PUT", path, customer, nil)
	}
	return receipt{Order: id, Trace: tracing.FromContext(ctx).TraceID}, err
}

func read(r *http.Request, from peer, version string) (answer json.RawMessage, err error) {
	err = from.call(r.Context(), version, "GET", r.URL.Path, nil, &answer)
	return answer, err
}

func (g gateway) release(r *http.Request) (any, error) {
	number, err := strconv.Atoi(r.PathValue("number"))
	if err != nil {
		return nil, kit.Status(http.StatusBadRequest, "a release needs a number")
	}
	err = g.releases.Start(number, r.PathValue("version"))
	if errors.Is(err, canary.ErrConflict) {
		return nil, kit.Status(http.StatusConflict, "%v", err)
	}
	return g.releases.State(), err
}
