package main

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"strconv"
	"strings"
	"time"

	"demos/kit"
	"demos/releases/canary"
)

// policy is hasty, to keep the runs short. A real check needs hundreds of requests.
var policy = canary.Policy{
	Steps: []int{25, 50}, MinRequests: 5, MaxErrorRate: 0.05, FailedChecks: 2,
}

type router struct {
	releases  *canary.Controller
	addresses map[string]string // of each version
	timeout   time.Duration
}

func runRouter(ctx context.Context) error {
	addresses := map[string]string{}
	for pair := range strings.SplitSeq(*versions, ",") {
		name, address, _ := strings.Cut(pair, "=")
		if address == "" {
			return fmt.Errorf("-versions has %q, and needs such as v1=localhost:8081", pair)
		}
		addresses[name] = address
	}
	releases, err := openReleases(*stateFile)
	if err != nil {
		return err
	}
	if stable := releases.State().Stable; addresses[stable] == "" {
		return fmt.Errorf("-versions lacks the stable version %s", stable)
	}
	go releases.Run(ctx, 100*time.Millisecond)
	return kit.Serve(ctx, *listen, router{releases, addresses, 100 * time.Millisecond}.routes())
}

func openReleases(path string) (*canary.Controller, error) {
	if *inMemory {
		// The mistake: after a restart all users get v1 again, whatever has been released since.
		forget := func(canary.State) error { return nil }
		return canary.New(policy, canary.State{Stable: "v1"}, forget)
	}
	return canary.Open(path, policy, "v1")
}

func (rt router) routes() http.Handler {
	mux := http.NewServeMux()
	mux.Handle("GET /shop", kit.Handler(rt.forward))
	mux.Handle("PUT /releases/{number}/{version}", kit.Handler(rt.start))
	mux.Handle("GET /release", kit.Handler(func(*http.Request) (any, error) {
		return rt.releases.State(), nil
	}))
	return mux
}

func (rt router) forward(r *http.Request) (any, error) {
	state := rt.releases.State()
	version := state.Route(r.FormValue("user"))
	var answer string
	client := kit.Client{Timeout: rt.timeout}
	err := client.Call(r.Context(), "GET", "http://"+rt.addresses[version]+"/", nil, &answer)

	status := kit.Code(err)
	failed := status >= 500 || (err != nil && status == 0)
	if *only5xx {
		// The mistake: a timeout or a refused connection has no status, so a version that is down
		// looks perfect.
		failed = status >= 500
	}
	if r.Context().Err() == nil {
		rt.releases.Record(state, version, failed)
	}
	return answer, err
}

func (rt router) start(r *http.Request) (any, error) {
	number, err := strconv.Atoi(r.PathValue("number"))
	if err != nil || rt.addresses[r.PathValue("version")] == "" {
		return nil, kit.Status(http.StatusBadRequest, "give a number and a known version")
	}
	err = rt.releases.Start(number, r.PathValue("version"))
	if errors.Is(err, canary.ErrConflict) {
		return nil, kit.Status(http.StatusConflict, "%v", err)
	}
	return rt.releases.State(), err
}
