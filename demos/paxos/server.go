package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/http"
	"os"
	"slices"
	"strings"
	"time"

	"demos/kit"
	"demos/paxos/paxos"
)

const decisionTimeout = 30 * time.Second

func runInit(context.Context) error { return paxos.Create(*folder) }

func runServer(ctx context.Context) error {
	all := strings.Split(*members, ",")
	acceptor, err := openAcceptor(*folder)
	if err != nil {
		return err
	}
	defer acceptor.Close()
	routes, err := newServer(cmp.Or(*self, *listen), all, acceptor, *timeout)
	if err != nil {
		return err
	}
	return kit.Serve(ctx, *listen, routes)
}

func newServer(
	self string, all []string, acceptor *paxos.Acceptor, wait time.Duration,
) (http.Handler, error) {
	// An acceptor that is named twice would have two votes.
	distinct := slices.Compact(slices.Sorted(slices.Values(all)))
	if !slices.Contains(all, self) || len(distinct) != len(all) {
		return nil, fmt.Errorf("the members %q must differ, and include %q", all, self)
	}
	var others []paxos.Peer
	for _, member := range all {
		if member != self {
			others = append(others, peerAt(member))
		}
	}
	proposer, err := paxos.NewProposer(self, acceptor, others, wait)
	if err != nil {
		return nil, err
	}

	mux := http.NewServeMux()
	mux.Handle("POST /acceptor", kit.Handle(acceptor.Handle))
	mux.Handle("PUT /decisions/{name}", kit.Handler(func(r *http.Request) (any, error) {
		value, err := kit.Body[string](r)
		if err != nil {
			return nil, err
		}
		ctx, cancel := context.WithTimeout(r.Context(), decisionTimeout)
		defer cancel()
		chosen, err := proposer.Propose(ctx, r.PathValue("name"), value)
		if errors.Is(err, paxos.ErrInvalid) {
			return nil, kit.Status(http.StatusBadRequest, "%v", err)
		}
		return chosen, err
	}))
	return mux, nil
}

func openAcceptor(folder string) (*paxos.Acceptor, error) {
	acceptor, err := paxos.OpenAcceptor(folder)
	if err != nil || !*forgetful {
		return acceptor, err
	}
	defer acceptor.Close()
	// The mistake: a container without a volume, which calls Create at each start.
	empty, err := os.MkdirTemp(folder, "start")
	if err == nil {
		err = paxos.Create(empty)
	}
	if err != nil {
		return nil, err
	}
	return paxos.OpenAcceptor(empty)
}

func peerAt(member string) paxos.Peer {
	return func(ctx context.Context, request paxos.Request) (state paxos.State, err error) {
		err = kit.Client{}.Call(ctx, "POST", "http://"+member+"/acceptor", request, &state)
		return state, err
	}
}

// propose asks one server to get the value chosen.
func propose(ctx context.Context, member, name, value string) (chosen string, err error) {
	err = kit.Client{}.Call(ctx, "PUT", "http://"+member+"/decisions/"+name, value, &chosen)
	return chosen, err
}
