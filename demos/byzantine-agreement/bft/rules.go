package bft

import (
	"crypto/ed25519"
	"log/slog"
	"time"
)

// Each rule reports whether it has changed something. All run under the mutex.

// commit accepts a quorum of precommits from any round, so a late validator catches up.
func (v *Validator) commit() bool {
	for _, m := range v.messages() {
		if m.Step == Precommit && m.Block != "" && v.hasQuorum(Precommit, m.Round, m.Block) {
			v.ledger = append(v.ledger, m.Block)
			v.locked = polka{}
			v.valid = polka{}
			v.round = 0
			v.step = pause
			clear(v.deadlines)
			return true
		}
	}
	return false
}

func (v *Validator) nextRound(now time.Time) bool {
	// If more validators than can lie are in a later round, an honest one is, so join it.
	liars := (len(v.config.Validators) - 1) / 3
	for _, m := range v.messages() {
		isInRound := func(other Message) bool { return other.Round == m.Round }
		if m.Round > v.round && signers(v.messages(), isInRound) > liars {
			v.startRound(m.Round)
			return true
		}
	}
	if v.step == pause && v.timedOut(pause, now) || v.votedInVain(Precommit, now) {
		v.startRound(v.round + 1)
		return true
	}
	return false
}

func (v *Validator) startRound(round int) {
	v.round = round
	v.step = Propose
	clear(v.deadlines)
	switch {
	case v.proposer() != v.self:
	case v.valid.round > 0:
		// Others may be locked on this block, and would vote for no new one.
		v.sign(Message{Step: Propose, Block: v.valid.block, PolkaRound: v.valid.round})
	default:
		block := v.config.Propose(len(v.ledger))
		if len(block) > MaxBlock {
			slog.Error("the block is too large to propose", "bytes", len(block))
			return
		}
		v.sign(Message{Step: Propose, Block: block})
	}
}

func (v *Validator) prevote(now time.Time) bool {
	if v.step != Propose {
		return false
	}
	for _, m := range v.messages() {
		isProposal := m.Step == Propose && m.Round == v.round && m.From == v.proposer()
		// The proposer's word for an earlier polka is not enough.
		isProven := m.PolkaRound == 0 ||
			m.PolkaRound < v.round && v.hasQuorum(Prevote, m.PolkaRound, m.Block)
		if !isProposal || !isProven {
			continue
		}
		allows := m.Block == v.locked.block || m.PolkaRound >= v.locked.round
		if allows && v.config.IsValid(m.Height, m.Block) {
			return v.vote(Prevote, m.Block)
		}
		return v.vote(Prevote, "")
	}
	return v.timedOut(Propose, now) && v.vote(Prevote, "")
}

func (v *Validator) precommit(now time.Time) bool {
	if v.step < Prevote {
		return false
	}
	for _, m := range v.messages() {
		if m.Step != Prevote || m.Round != v.round || !v.hasQuorum(Prevote, m.Round, m.Block) {
			continue
		}
		if m.Block != "" {
			v.valid = polka{m.Round, m.Block}
		}
		if v.step == Prevote {
			if m.Block != "" {
				v.locked = v.valid
			}
			return v.vote(Precommit, m.Block)
		}
	}
	return v.step == Prevote && v.votedInVain(Prevote, now) && v.vote(Precommit, "")
}

// vote moves on to the step, so that the validator signs only once in it.
func (v *Validator) vote(step Step, block string) bool {
	v.step = step
	v.sign(Message{Step: step, Block: block})
	return true
}

func (v *Validator) sign(m Message) {
	m.From = v.self
	m.Height = len(v.ledger)
	m.Round = v.round
	m.Signature = ed25519.Sign(v.config.Key, m.signed(v.config.Ledger))
	v.add(m)
}

func (v *Validator) messages() []Message { return v.byHeight[len(v.ledger)] }

func (v *Validator) proposer() int { return (len(v.ledger) + v.round) % len(v.config.Validators) }

func (v *Validator) hasQuorum(step Step, round int, block string) bool {
	return v.quorum <= signers(v.messages(), func(m Message) bool {
		return m.Step == step && m.Round == round && m.Block == block
	})
}

// votedInVain reports whether a quorum has voted, for whatever, and a timeout has passed since.
func (v *Validator) votedInVain(step Step, now time.Time) bool {
	isVote := func(m Message) bool { return m.Step == step && m.Round == v.round }
	return signers(v.messages(), isVote) >= v.quorum && v.timedOut(step, now)
}

// timedOut starts the step's timeout when it is first asked. Timeouts grow with the round, so in
// the end they exceed any steady delay.
func (v *Validator) timedOut(step Step, now time.Time) bool {
	if _, hasBegun := v.deadlines[step]; !hasBegun {
		wait := time.Duration(v.round) * v.config.Timeout
		if step == pause {
			wait = v.config.Pause
		}
		v.deadlines[step] = now.Add(wait)
	}
	return !now.Before(v.deadlines[step])
}
