package main

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"time"

	"demos/kit"
	"demos/quorums/quorum"
)

type node struct {
	store       *quorum.Store
	coordinator *quorum.Coordinator
	layout      string // all nodes, and the sizes of the quorums
}

func runInit(context.Context) error { return quorum.Create(*data) }

func runNode(ctx context.Context) error {
	n, err := newNode(*data, *listen, strings.Split(*nodes, ","), *timeout)
	if err != nil {
		return err
	}
	defer n.store.Close()
	defer n.coordinator.Wait()
	return kit.Serve(ctx, *listen, n.routes())
}

func newNode(dir, self string, all []string, timeout time.Duration) (node, error) {
	// A node that is named twice would count twice towards a quorum.
	distinct := slices.Compact(slices.Sorted(slices.Values(all)))
	if !slices.Contains(all, self) || len(distinct) != len(all) {
		return node{}, fmt.Errorf("-nodes must name %s, and no node twice", self)
	}
	store, err := quorum.Open(dir)
	if err != nil {
		return node{}, err
	}
	layout := fmt.Sprintf("%v r=%d w=%d", distinct, *readQuorum, *writeQuorum)
	replicas := []quorum.Replica{store}
	for _, address := range all {
		if address != self {
			replicas = append(replicas, remote{address, layout})
		}
	}
	coordinator, err := quorum.New(replicas, *readQuorum, *writeQuorum, timeout)
	return node{store, coordinator, layout}, err
}

func (n node) routes() http.Handler {
	mux := http.NewServeMux()
	mux.Handle("GET /values/{key}", kit.Handler(func(r *http.Request) (any, error) {
		version, err := n.read(r.Context(), r.PathValue("key"))
		return version.Value, err
	}))
	mux.Handle("PUT /values/{key}", kit.Handler(func(r *http.Request) (any, error) {
		value, err := kit.Body[string](r)
		if err != nil {
			return nil, err
		}
		err = n.coordinator.Write(r.Context(), r.PathValue("key"), value)
		if errors.Is(err, quorum.ErrInvalid) {
			return nil, kit.Status(http.StatusBadRequest, "%v", err)
		}
		return "stored", err
	}))
	mux.Handle("POST /replica", kit.Handler(func(r *http.Request) (any, error) {
		// The reads of one layout need not meet the writes of another.
		if theirs := r.URL.Query().Get("layout"); theirs != n.layout {
			return nil, kit.Status(http.StatusConflict, "this node has %s, not %s", n.layout, theirs)
		}
		version, err := kit.Body[quorum.Version](r)
		if err != nil {
			return nil, err
		}
		return n.store.Offer(r.Context(), r.URL.Query().Get("key"), version)
	}))
	return mux
}

func (n node) read(ctx context.Context, key string) (quorum.Version, error) {
	if *noWriteBack {
		// The mistake: the newest answer may be on one replica only, so the next read can miss it.
		version, _, err := n.coordinator.Peek(ctx, key)
		return version, err
	}
	version, err := n.coordinator.Read(ctx, key)
	if *answerAlone && errors.Is(err, quorum.ErrNoQuorum) {
		// The mistake: this hides the error, but the majority may have confirmed newer writes.
		return n.store.Offer(ctx, key, quorum.Version{})
	}
	return version, err
}

// remote is the replica of another node.
type remote struct{ address, layout string }

func (r remote) Offer(ctx context.Context, key string, v quorum.Version) (quorum.Version, error) {
	var stored quorum.Version
	// A path could not carry keys such as "" or "..".
	query := url.Values{"key": {key}, "layout": {r.layout}}
	address := "http://" + r.address + "/replica?" + query.Encode()
	err := kit.Client{}.Call(ctx, "POST", address, v, &stored)
	return stored, err
}
