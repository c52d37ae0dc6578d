package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net"
	"net/http"
	"strings"
	"sync"
	"time"

	"demos/kit"
	"demos/proof-of-work/chain"
)

const merchant = "merchant"

type miner struct {
	node   *chain.Node
	wallet *chain.Wallet
}

// A view is what one miner believes.
type view struct {
	Payments []chain.Payment `json:"payments"` // those in its best branch
	Wallet   []string        `json:"wallet"`   // the merchant's coins with one confirmation
}

func newMiner(name string) (miner, error) {
	node, err := chain.NewNode(name, *zeros)
	return miner{node, &chain.Wallet{Owner: merchant, UnsafeByHeight: *byHeight}}, err
}

func runMiner(ctx context.Context) error {
	// A miner notices other blocks, and the order to stop, only between two ticks.
	if *tries < 1 || *tries > 100_000 {
		return errors.New("-tries must be from 1 to 100000")
	}
	for other := range strings.SplitSeq(*miners, ",") {
		if _, _, err := net.SplitHostPort(other); err != nil {
			return fmt.Errorf("-miners needs addresses such as localhost:8081: %w", err)
		}
	}
	name := cmp.Or(*self, *listen)
	m, err := newMiner(name)
	if err != nil {
		return err
	}
	var tasks sync.WaitGroup
	defer tasks.Wait()
	ctx, stop := context.WithCancel(ctx)
	defer stop()
	for other := range strings.SplitSeq(*miners, ",") {
		if other != name {
			tasks.Go(func() { m.node.Gossip(ctx, peerAt("http://"+other), 200*time.Millisecond) })
		}
	}
	tasks.Go(func() { m.work(ctx) })
	return kit.Serve(ctx, *listen, m.routes())
}

// work mines at the pace of a ticker, where a real miner hashes as fast as it can. That spares your
// CPU, and under Faultlab, where computing takes no time, it is what makes a block take time.
func (m miner) work(ctx context.Context) {
	ticker := time.NewTicker(*tick)
	defer ticker.Stop()
	for {
		best, changed := m.node.Best()
		m.wallet.Scan(best)
		select {
		case <-ctx.Done():
			return
		case <-changed:
		case <-ticker.C:
			m.node.Mine(*tries)
		}
	}
}

func (m miner) routes() http.Handler {
	mux := http.NewServeMux()
	mux.Handle("POST /payments", kit.Handle(m.submit))
	mux.Handle("POST /blocks", kit.Handle(m.add))
	mux.Handle("GET /view", kit.Handler(func(*http.Request) (any, error) {
		best, _ := m.node.Best()
		return view{chain.Payments(best), m.wallet.Coins(1)}, nil
	}))
	return mux
}

func (m miner) submit(_ context.Context, payment chain.Payment) (string, error) {
	if err := m.node.Submit(payment); err != nil {
		return "", kit.Status(http.StatusBadRequest, "%v", err)
	}
	return "waiting for a block", nil
}

func (m miner) add(_ context.Context, blocks []chain.Block) (string, error) {
	for _, block := range blocks {
		if err := m.node.Add(block); errors.Is(err, chain.ErrUnknownParent) {
			return "", kit.Status(http.StatusConflict, "%v", err)
		} else if err != nil {
			return "", kit.Status(http.StatusBadRequest, "%v", err)
		}
	}
	return "added", nil
}

func peerAt(url string) chain.Peer {
	return func(ctx context.Context, blocks []chain.Block) error {
		err := kit.Client{Timeout: *timeout}.Call(ctx, "POST", url+"/blocks", blocks, nil)
		if kit.Code(err) == http.StatusConflict {
			return chain.ErrUnknownParent
		}
		return err
	}
}
