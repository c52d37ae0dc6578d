package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net"
	"net/http"
	"os"
	"strings"

	"demos/kit"
	"demos/raft/kv"
	"demos/raft/raft"
)

type server struct {
	node  *raft.Node
	store *kv.Store
}

func memberURLs() (urls []string, err error) {
	for member := range strings.SplitSeq(*members, ",") {
		if _, _, err := net.SplitHostPort(member); err != nil {
			return nil, fmt.Errorf("each member must be HOST:PORT: %w", err)
		}
		urls = append(urls, "http://"+member)
	}
	return urls, nil
}

func runServer(ctx context.Context) error {
	urls, err := memberURLs()
	if err != nil {
		return err
	}
	listener, err := kit.Listen(*listen)
	if err != nil {
		return err
	}
	config := raft.Config{
		Self:            "http://" + cmp.Or(*self, *listen),
		Members:         urls,
		Heartbeat:       *heartbeat,
		ElectionTimeout: *election,
		SnapshotEvery:   *snapshotEvery,
	}
	if *trace {
		config.Trace = os.Stderr
	}
	return serve(ctx, listener, *folder, *isNew, config)
}

// serve runs one server until ctx ends or its disk fails.
func serve(
	ctx context.Context, listener net.Listener, folder string, isNew bool, config raft.Config,
) error {
	defer listener.Close()
	disk, saved, err := raft.OpenDisk(folder, isNew)
	if err != nil {
		return err
	}
	defer disk.Close()
	disk.UnsafeNoSync = *noSync
	if *forgetVote {
		// The mistake: as if the vote had been only in memory. The server can vote again.
		saved.Vote = ""
	}
	store := kv.New()
	node, err := raft.New(config, disk, saved, store)
	if err != nil {
		return err
	}

	// The node stops as soon as the port closes. A leader that went on sending heartbeats would
	// prevent an election, although no client could reach it. Clients repeat what was in flight.
	ctx, stop := context.WithCancel(ctx)
	ended := make(chan error)
	go func() {
		err := node.Run(ctx)
		stop()
		ended <- err
	}()
	err = kit.ServeOn(ctx, listener, server{node, store}.routes())
	stop()
	return errors.Join(err, <-ended)
}

func (s server) routes() http.Handler {
	mux := http.NewServeMux()
	mux.Handle("/raft/", s.node.Handler())
	mux.Handle("GET /status", kit.Handler(func(*http.Request) (any, error) {
		return s.node.Status(), nil
	}))
	mux.Handle("POST /sessions", kit.Handler(func(r *http.Request) (any, error) {
		return s.propose(r.Context(), kv.Command{Op: kv.Open})
	}))
	mux.Handle("GET /keys/{key}", kit.Handler(s.read))
	mux.Handle("PUT /keys/{key}", s.change(kv.Write))
	mux.Handle("POST /keys/{key}/cas", s.change(kv.CAS))
	return mux
}

func (s server) read(r *http.Request) (any, error) {
	if *localReads {
		// The mistake: a leader may have been replaced without knowing it, and a new one may not
		// yet have applied all that is committed.
		if s.node.Status().Role != raft.Leader {
			return nil, withStatus(raft.ErrNotLeader)
		}
	} else if err := s.node.ReadIndex(r.Context()); err != nil {
		return nil, withStatus(err)
	}
	if value, exists := s.store.Get(r.PathValue("key")); exists {
		return value, nil
	}
	return nil, kit.Status(http.StatusNotFound, "the key has no value")
}

func (s server) change(op string) kit.Handler {
	return func(r *http.Request) (any, error) {
		command, err := kit.Body[kv.Command](r)
		if err != nil {
			return nil, err
		}
		if (command.Session == 0) != (command.Seq == 0) {
			return nil, kit.Status(http.StatusBadRequest, "send both session and seq, or neither")
		}
		command.Op = op
		command.Key = r.PathValue("key")
		return s.propose(r.Context(), command)
	}
}

func (s server) propose(ctx context.Context, command kv.Command) (any, error) {
	result, err := s.node.Propose(ctx, command)
	if refusal, ok := result.(error); ok {
		err = refusal
	}
	return result, withStatus(err)
}

func withStatus(err error) error {
	switch {
	case errors.Is(err, raft.ErrNotLeader):
		return kit.Status(http.StatusMisdirectedRequest, "%v", err)
	case errors.Is(err, raft.ErrTooLarge), errors.Is(err, kv.ErrNotUTF8):
		return kit.Status(http.StatusBadRequest, "%v", err)
	case errors.Is(err, kv.ErrForgotten):
		return kit.Status(http.StatusGone, "%v", err)
	}
	return err
}
