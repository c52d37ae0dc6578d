package raft

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"net/http"
	"slices"
)

// ErrDamaged means that the log has lost something which the server may have acknowledged.
var ErrDamaged = errors.New("the log is damaged")

// replay adds up the records of a file. Each record is synced before the next is written, so a
// power failure can tear only the last one, and nobody has been told of that. Damage before a
// whole record has another cause, and to skip it would be to break a promise.
func replay(content []byte) (State, error) {
	first, rest, _ := bytes.Cut(content, []byte("\n"))
	state, isWhole := decode(slices.Concat(first, []byte("\n")))
	if !isWhole {
		return State{}, fmt.Errorf("%w in its first record", ErrDamaged)
	}
	log := logOf(state)
	isTorn := false
	for line := range bytes.Lines(rest) {
		record, isWhole := decode(line)
		if !isWhole {
			isTorn = true
			continue
		}
		hasGap := len(record.Entries) > 0 && record.Entries[0].Index > log.last().Index+1
		if isTorn || hasGap {
			return State{}, fmt.Errorf("%w after entry %d", ErrDamaged, log.last().Index)
		}
		state.Term = record.Term
		state.Vote = record.Vote
		log.put(record.Entries)
	}
	state.Entries = log[1:]
	return state, nil
}

func logOf(state State) entryLog {
	base := Entry{Index: state.Snapshot.Index, Term: state.Snapshot.Term}
	return append(entryLog{base}, state.Entries...)
}

// New makes a Node of what OpenDisk has returned, and of an empty state machine. It applies only
// the snapshot: which of the later entries are committed, the next leader will say.
func New(config Config, disk *Disk, saved State, machine StateMachine) (*Node, error) {
	if err := config.validate(); err != nil {
		return nil, err
	}
	if saved.Snapshot.Index > 0 {
		if err := machine.Restore(saved.Snapshot.Data); err != nil {
			return nil, fmt.Errorf("restore the snapshot: %w", err)
		}
	}
	config.Client = cmp.Or(config.Client, http.DefaultClient)
	isSelf := func(member string) bool { return member == config.Self }
	n := &Node{
		config:    config,
		peers:     slices.DeleteFunc(slices.Clone(config.Members), isSelf),
		disk:      disk,
		machine:   machine,
		halted:    make(chan struct{}),
		changed:   make(chan struct{}),
		term:      saved.Term,
		vote:      saved.Vote,
		log:       logOf(saved),
		snapshot:  saved.Snapshot,
		commit:    saved.Snapshot.Index,
		proposals: map[uint64]chan any{},
	}
	n.become(Follower, n.term)
	n.resetTimeout()
	return n, nil
}
