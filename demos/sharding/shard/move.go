package shard

import (
	"context"
	"fmt"
	"log/slog"
	"maps"
	"slices"
	"time"
)

// A Handover gives a slot to its next owner. It carries the plan, or else a server with an older
// plan would send the slot straight back.
type Handover struct {
	Slot     Slot
	Plan     Plan
	Founders []string
}

// Status says how far a server has got with its plan.
type Status struct {
	Version int
	Keys    int
	ToMove  int // slots that it must still hand over
}

// Adopt stores the plan if it is newer. Tell each old and new server, until none has slots to move.
func (s *Server) Adopt(_ context.Context, plan Plan) (Status, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if err := s.adopt(plan); err != nil {
		return Status{}, err
	}
	status := Status{Version: s.plan.Version}
	for _, slot := range s.slots {
		status.Keys += len(slot.Data)
		if s.mustMove(slot) {
			status.ToMove++
		}
	}
	return status, nil
}

func (s *Server) adopt(plan Plan) error {
	if plan.Version <= s.plan.Version {
		return nil
	}
	if err := plan.validate(); err != nil {
		return err
	}
	return s.save(change{Plan: &plan})
}

func (s *Server) mustMove(slot Slot) bool {
	return slot.IsMoving || slot.Owner == s.config.Name && s.targets[slot.Number] != slot.Owner
}

// Receive takes over a slot. A repeated handover must not undo the writes since the first.
func (s *Server) Receive(_ context.Context, handover Handover) error {
	if err := s.checkFounders(handover.Founders); err != nil {
		return err
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	slot := handover.Slot
	if slot.Number < 0 || slot.Number >= Slots || slot.Owner != s.config.Name {
		return fmt.Errorf("slot %d of %s is not for %s", slot.Number, slot.Owner, s.config.Name)
	}
	if err := s.adopt(handover.Plan); err != nil || slot.Epoch <= s.slots[slot.Number].Epoch {
		return err
	}
	slot.IsMoving = false
	return s.save(change{Slot: &slot})
}

// Run rebalances until ctx ends, and so also finishes the moves that a crash has interrupted.
func (s *Server) Run(ctx context.Context, interval, timeout time.Duration) {
	for ctx.Err() == nil {
		if err := s.Rebalance(ctx, timeout); err != nil && ctx.Err() == nil {
			slog.Warn("the move will be tried again", "err", err)
		}
		select {
		case <-ctx.Done():
		case <-time.After(interval):
		}
	}
}

// Rebalance moves one slot after the other, each within the timeout. It stops at the first error,
// so that a dead target makes only one of this server's slots unavailable.
func (s *Server) Rebalance(ctx context.Context, timeout time.Duration) error {
	for ctx.Err() == nil {
		handover, ok, err := s.giveUp()
		if err != nil || !ok {
			return err
		}
		if err := s.move(ctx, handover, timeout); err != nil {
			return fmt.Errorf("move slot %d: %w", handover.Slot.Number, err)
		}
	}
	return ctx.Err()
}

// giveUp returns an unfinished handover, or else begins the next. From then on there is no way
// back, even after a crash: the target may be serving the slot although no answer has come.
func (s *Server) giveUp() (handover Handover, ok bool, err error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	number := slices.IndexFunc(s.slots[:], func(slot Slot) bool { return slot.IsMoving })
	if number < 0 {
		if number = slices.IndexFunc(s.slots[:], s.mustMove); number < 0 {
			return Handover{}, false, nil
		}
		slot := s.slots[number]
		slot.Epoch++
		slot.Owner = s.targets[number]
		slot.IsMoving = true
		if err := s.save(change{Slot: &slot}); err != nil {
			return Handover{}, false, err
		}
	}
	handover = Handover{s.slots[number], s.plan, s.config.Founders}
	handover.Slot.Data = maps.Clone(handover.Slot.Data)
	return handover, true, nil
}

// move deletes this server's copy only when the target has stored its own.
func (s *Server) move(ctx context.Context, handover Handover, timeout time.Duration) error {
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	sent := handover.Slot
	if err := s.config.Send(ctx, sent.Owner, handover); err != nil {
		return err
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.slots[sent.Number].Epoch != sent.Epoch {
		return nil // the slot has come back meanwhile
	}
	return s.save(change{Slot: &Slot{Number: sent.Number, Epoch: sent.Epoch, Owner: sent.Owner}})
}
