// Package bft lets validators agree on a list of blocks while fewer than a third of them lie.
// The algorithm is Tendermint. A Validator keeps everything in memory, so it refuses to restart.
package bft

import (
	"context"
	"crypto/ed25519"
	"errors"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"sync"
	"time"
)

// Config has the settings of one validator. Its functions must not call the Validator.
type Config struct {
	Ledger     string // a name that no other ledger has
	Marker     string // the path of a file which says that this validator has run
	Key        ed25519.PrivateKey
	Validators []ed25519.PublicKey // in the same order everywhere
	Timeout    time.Duration       // for each step of round 1; round 2 has twice as much
	Pause      time.Duration       // before each height

	Propose func(height int) (block string)     // of 1 to MaxBlock bytes, or its round is wasted
	IsValid func(height int, block string) bool // must give the same answer everywhere

	// UnsafeRoundDown is a mistake: the quorum is 2n/3, rounded down, and not more than 2n/3.
	UnsafeRoundDown bool
}

// A Validator votes on one height after the other. Heights count from 0, and rounds from 1.
type Validator struct {
	config Config
	self   int
	quorum int

	mu        sync.Mutex
	changed   chan struct{} // is closed and replaced with each new message
	all       []Message     // in the order of arrival, for Gossip
	byHeight  map[int][]Message
	convicted map[int]bool
	ledger    []string

	round     int
	step      Step
	deadlines map[Step]time.Time // the timeouts that have begun in this round
	locked    polka              // the last block that it has precommitted
	valid     polka              // the last block for which it has seen a polka
}

// A polka is a quorum of prevotes for one block in one round. With round 0 there is none.
type polka struct {
	round int
	block string
}

// New returns a Validator with an empty ledger.
func New(config Config) (*Validator, error) {
	keys := map[string]int{}
	for i, key := range config.Validators {
		if _, isRepeated := keys[string(key)]; isRepeated || len(key) != ed25519.PublicKeySize {
			return nil, errors.New("each validator needs a public key of its own")
		}
		keys[string(key)] = i
	}
	if len(config.Key) != ed25519.PrivateKeySize || config.Timeout <= 0 || config.Pause <= 0 ||
		config.Propose == nil || config.IsValid == nil {
		return nil, errors.New("a validator needs a key, a timeout, a pause and both functions")
	}
	self, isMember := keys[string(config.Key.Public().(ed25519.PublicKey))]
	if !isMember {
		return nil, errors.New("the key belongs to none of the validators")
	}
	if config.Ledger == "" || config.Marker == "" {
		return nil, errors.New("a validator needs the name of its ledger, and a path for its marker")
	}
	if err := markFirstStart(config.Marker); err != nil {
		return nil, fmt.Errorf("a validator can start only once: %w", err)
	}
	// Two such quorums share more than a third of the validators, and so an honest one.
	quorum := 2*len(keys)/3 + 1
	if config.UnsafeRoundDown {
		quorum--
	}
	return &Validator{
		config: config, self: self, quorum: quorum, changed: make(chan struct{}),
		byHeight: map[int][]Message{}, convicted: map[int]bool{}, deadlines: map[Step]time.Time{},
	}, nil
}

// markFirstStart fails if the file exists. A validator that restarted would have forgotten its
// votes, and could contradict them like one more liar.
func markFirstStart(path string) error {
	file, err := os.OpenFile(path, os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o600)
	if err != nil {
		return err
	}
	defer file.Close()
	folder, err := os.Open(filepath.Dir(path))
	if err != nil {
		return err
	}
	return errors.Join(file.Sync(), folder.Sync(), folder.Close())
}

// Ledger returns the committed blocks, and the validators that have signed contradictions.
func (v *Validator) Ledger() (blocks []string, convicted []int) {
	v.mu.Lock()
	defer v.mu.Unlock()
	return slices.Clone(v.ledger), slices.Sorted(maps.Keys(v.convicted))
}

// Receive takes messages from anyone, and ignores those that are forged, too large or known.
func (v *Validator) Receive(messages []Message) {
	v.mu.Lock()
	defer v.mu.Unlock()
	for _, m := range messages {
		isSame := func(known Message) bool {
			return known.From == m.From && known.Round == m.Round && known.Step == m.Step &&
				known.Block == m.Block && known.PolkaRound == m.PolkaRound
		}
		isNew := !slices.ContainsFunc(v.byHeight[m.Height], isSame)
		fits := m.Round > 0 && len(m.Block) <= MaxBlock
		if isNew && fits && m.isSignedFor(v.config.Ledger, v.config.Validators) {
			v.add(m)
		}
	}
}

// add keeps both of two contradictory votes. Another validator may have counted either one, and
// this one must be able to follow it.
func (v *Validator) add(m Message) {
	for _, known := range v.byHeight[m.Height] {
		if known.From == m.From && known.Round == m.Round && known.Step == m.Step &&
			known.Block != m.Block {
			v.convicted[m.From] = true
		}
	}
	v.byHeight[m.Height] = append(v.byHeight[m.Height], m)
	v.all = append(v.all, m)
	close(v.changed)
	v.changed = make(chan struct{})
}

// Run votes until ctx ends.
func (v *Validator) Run(ctx context.Context) {
	for {
		changed, timeout := v.settle()
		select {
		case <-ctx.Done():
			return
		case <-changed:
		case <-timeout:
		}
	}
}

// settle applies the rules until none fits, and returns what can make one fit again.
func (v *Validator) settle() (changed <-chan struct{}, timeout <-chan time.Time) {
	v.mu.Lock()
	defer v.mu.Unlock()
	now := time.Now()
	for v.commit() || v.nextRound(now) || v.prevote(now) || v.precommit(now) {
	}
	for _, deadline := range slices.SortedFunc(maps.Values(v.deadlines), time.Time.Compare) {
		if deadline.After(now) {
			return v.changed, time.After(time.Until(deadline))
		}
	}
	return v.changed, nil
}

// Gossip sends each message to one peer until ctx ends, and repeats what fails. That includes the
// messages of others, so whatever a liar shows to one honest validator reaches them all.
func (v *Validator) Gossip(ctx context.Context, send func(context.Context, []Message) error) {
	const maxBatch = 256
	for sent := 0; ; {
		v.mu.Lock()
		batch := slices.Clone(v.all[sent:min(sent+maxBatch, len(v.all))])
		changed := v.changed
		v.mu.Unlock()

		var again <-chan time.Time
		if len(batch) > 0 {
			if send(ctx, batch) == nil {
				sent += len(batch)
				continue
			}
			changed = nil
			again = time.After(v.config.Timeout / 2)
		}
		select {
		case <-ctx.Done():
			return
		case <-changed:
		case <-again:
		}
	}
}
