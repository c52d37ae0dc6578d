package raft

import (
	"encoding/json"
	"slices"
)

// An Entry is a command with its place in the log. A leader's first entry has no command.
type Entry struct {
	Index   uint64          `json:"index"`
	Term    uint64          `json:"term"`
	Command json.RawMessage `json:"command,omitempty"`
}

// An entryLog is the part of the log that is in memory. Its first element stands for all entries
// that were dropped, and only its index and term count. In a new log both are 0.
type entryLog []Entry

func (l entryLog) base() uint64 { return l[0].Index }

func (l entryLog) last() Entry { return l[len(l)-1] }

func (l entryLog) at(index uint64) Entry { return l[index-l.base()] }

func (l entryLog) has(index, term uint64) bool {
	return l.base() <= index && index <= l.last().Index && l.at(index).Term == term
}

// after returns a copy, which stays intact while the mutex is free and the log changes.
func (l entryLog) after(index uint64, limit int) []Entry {
	rest := l[index-l.base()+1:]
	return slices.Clone(rest[:min(limit, len(rest))])
}

// put deletes the log from the index of the first entry on, and appends the entries.
func (l *entryLog) put(entries []Entry) {
	if len(entries) > 0 {
		*l = append((*l)[:entries[0].Index-l.base()], entries...)
	}
}

// dropThrough makes the entry at this index the base.
func (l *entryLog) dropThrough(index uint64) {
	*l = slices.Clone((*l)[index-l.base():])
}

// save puts the entries into the log, and makes them durable together with the term and the vote.
// If that fails, the Node halts, so that a handler which returns n.err promises nothing.
func (n *Node) save(entries ...Entry) {
	n.log.put(entries)
	if n.err == nil {
		n.halt(n.disk.append(State{Term: n.term, Vote: n.vote, Entries: entries}))
	}
	n.trace()
}
