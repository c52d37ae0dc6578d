package main

import (
	"cmp"
	"context"
	"crypto/ed25519"
	"crypto/sha256"
	"fmt"
	"net"
	"net/http"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"time"

	"demos/byzantine-agreement/bft"
	"demos/kit"
)

// A persona is a validator as some of its peers see it. An honest server has one.
type persona struct {
	payee string
	peers []string
}

type ledger struct {
	Blocks    []string `json:"blocks"`
	Convicted []string `json:"convicted"`
}

func runValidator(ctx context.Context) error { return run(ctx, honest) }

func runLiar(ctx context.Context) error { return run(ctx, twins) }

func honest(peers []string) []persona { return []persona{{"the baker", peers}} }

// twins needs no code for lying: two correct validators with one key contradict each other.
func twins(peers []string) []persona {
	half := (len(peers) + 1) / 2
	return []persona{{"the dealer", peers[:half]}, {"the jeweller", peers[half:]}}
}

func run(ctx context.Context, role func([]string) []persona) error {
	listener, err := kit.Listen(*listen)
	if err != nil {
		return err
	}
	self := cmp.Or(*self, *listen)
	all := strings.Split(*members, ",")
	isSelf := func(member string) bool { return member == self }
	peers := slices.DeleteFunc(slices.Clone(all), isSelf)
	return serve(ctx, listener, *folder, self, all, role(peers))
}

// keyOf spares the demo its key files. Anyone can compute these keys, so they protect nothing.
func keyOf(member string) ed25519.PrivateKey {
	seed := sha256.Sum256([]byte(member))
	return ed25519.NewKeyFromSeed(seed[:])
}

func newValidator(self string, all []string, payee, marker string) (*bft.Validator, error) {
	var keys []ed25519.PublicKey
	for _, member := range all {
		keys = append(keys, keyOf(member).Public().(ed25519.PublicKey))
	}
	coin := func(height int) string { return fmt.Sprintf("coin %d goes to ", height) }
	return bft.New(bft.Config{
		Ledger: "coins", Marker: marker,
		Key: keyOf(self), Validators: keys, Timeout: *timeout, Pause: *pause,
		Propose: func(height int) string { return coin(height) + payee },
		IsValid: func(height int, block string) bool {
			return strings.HasPrefix(block, coin(height))
		},
		UnsafeRoundDown: *roundDown,
	})
}

func serve(
	ctx context.Context, l net.Listener, folder, self string, all []string, as []persona,
) error {
	var tasks sync.WaitGroup
	defer tasks.Wait()
	ctx, stop := context.WithCancel(ctx)
	defer stop()

	var validators []*bft.Validator
	for i, persona := range as {
		marker := filepath.Join(folder, fmt.Sprintf("started-%s-%d", self, i))
		validator, err := newValidator(self, all, persona.payee, marker)
		if err != nil {
			return err
		}
		validators = append(validators, validator)
		tasks.Go(func() { validator.Run(ctx) })
		for _, peer := range persona.peers {
			send := func(ctx context.Context, messages []bft.Message) error {
				client := kit.Client{Timeout: 300 * time.Millisecond}
				return client.Call(ctx, "POST", "http://"+peer+"/messages", messages, nil)
			}
			tasks.Go(func() { validator.Gossip(ctx, send) })
		}
	}

	mux := http.NewServeMux()
	mux.Handle("POST /messages", kit.Handler(func(r *http.Request) (any, error) {
		messages, err := kit.Body[[]bft.Message](r)
		for _, validator := range validators {
			validator.Receive(messages)
		}
		return nil, err
	}))
	mux.Handle("GET /ledger", kit.Handler(func(*http.Request) (any, error) {
		blocks, convicted := validators[0].Ledger()
		answer := ledger{Blocks: blocks}
		for _, i := range convicted {
			answer.Convicted = append(answer.Convicted, all[i])
		}
		return answer, nil
	}))
	return kit.ServeOn(ctx, l, mux)
}

func ledgerOf(ctx context.Context, member string) (answer ledger, err error) {
	client := kit.Client{Timeout: 300 * time.Millisecond}
	err = client.Call(ctx, "GET", "http://"+member+"/ledger", nil, &answer)
	return answer, err
}
