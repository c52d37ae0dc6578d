package kv

import (
	"cmp"
	"errors"
	"maps"
	"slices"
)

// MaxSessions is how many sessions the Store remembers.
const MaxSessions = 1000

// ErrForgotten means that the Store cannot tell whether it has applied this command before.
var ErrForgotten = errors.New("the session has expired, or has gone on to a later command")

// A session remembers only its last command, so its client must send one at a time.
type session struct {
	Seq    uint64 `json:"seq"`
	Result Result `json:"result"`
	Used   uint64 `json:"used"` // the index of its last entry, since clocks differ among servers
}

// sessions has each session under the index of the entry that opened it.
type sessions map[uint64]session

// open makes room by dropping the session that was idle longest. Sessions are opened through the
// log so that one which was dropped cannot be mistaken for a new one.
func (s sessions) open(index uint64) Result {
	if len(s) >= MaxSessions {
		byUse := func(a, b uint64) int { return cmp.Compare(s[a].Used, s[b].Used) }
		delete(s, slices.MinFunc(slices.Collect(maps.Keys(s)), byUse))
	}
	s[index] = session{Used: index}
	return Result{OK: true, Session: index}
}

// once makes the change if the command is new. A repeated one gets the result of the first.
func (s sessions) once(index uint64, command Command, change func() Result) any {
	last, exists := s[command.Session]
	if !exists || command.Seq < last.Seq {
		return ErrForgotten
	}
	if command.Seq > last.Seq {
		last = session{Seq: command.Seq, Result: change()}
	}
	last.Used = index
	s[command.Session] = last
	return last.Result
}
