// Package kv is a state machine for Raft: a map of strings, whose writes may be repeated.
package kv

import (
	"encoding/json"
	"errors"
	"sync"
	"unicode/utf8"
)

// The operations of a Command.
const (
	Open  = "open"  // begins a session
	Write = "write" // sets the key to Value
	CAS   = "cas"   // does so only if the key has the value From
)

// A Command is an entry of the log. With a session it takes effect once, however often it is sent.
type Command struct {
	Op      string `json:"op"`
	Key     string `json:"key,omitempty"`
	From    string `json:"from,omitempty"`
	Value   string `json:"value,omitempty"`
	Session uint64 `json:"session,omitempty"`
	Seq     uint64 `json:"seq,omitempty"` // 1 for a session's first command, then 2, and so on
}

// ErrNotUTF8 means that a Command was not encoded, and so had no effect.
var ErrNotUTF8 = errors.New("keys and values must be UTF-8")

// MarshalJSON refuses bytes that JSON would replace, or the write would go to another key.
func (c Command) MarshalJSON() ([]byte, error) {
	if !utf8.ValidString(c.Key) || !utf8.ValidString(c.From) || !utf8.ValidString(c.Value) {
		return nil, ErrNotUTF8
	}
	type plain Command // has no methods, so this one is not called again
	return json.Marshal(plain(c))
}

// A Result is what Apply returns, unless that is an error.
type Result struct {
	OK      bool   `json:"ok"`                // is false if a CAS has found another value
	Session uint64 `json:"session,omitempty"` // the answer to Open
}

// A Store is one server's copy of the data.
type Store struct {
	mu    sync.RWMutex
	state state
}

// The sessions belong into the snapshot. Without them a restored server would apply a repeated
// command that the others skip.
type state struct {
	Values   map[string]string `json:"values"`
	Sessions sessions          `json:"sessions"`
}

// New returns an empty Store.
func New() *Store { return &Store{state: state{map[string]string{}, sessions{}}} }

// Get reads this copy, which may be stale. Call the Node's ReadIndex first.
func (s *Store) Get(key string) (value string, exists bool) {
	s.mu.RLock()
	defer s.mu.RUnlock()
	value, exists = s.state.Values[key]
	return value, exists
}

// Apply carries out a committed Command, and returns a Result or an error.
func (s *Store) Apply(index uint64, encoded json.RawMessage) any {
	var command Command
	if err := json.Unmarshal(encoded, &command); err != nil {
		return err
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	change := func() Result {
		old, exists := s.state.Values[command.Key]
		ok := command.Op == Write || command.Op == CAS && exists && old == command.From
		if ok {
			s.state.Values[command.Key] = command.Value
		}
		return Result{OK: ok}
	}
	switch {
	case command.Op == Open:
		return s.state.Sessions.open(index)
	case command.Session == 0:
		return change()
	default:
		return s.state.Sessions.once(index, command, change)
	}
}

// Snapshot returns the values and the sessions.
func (s *Store) Snapshot() (json.RawMessage, error) {
	s.mu.RLock()
	defer s.mu.RUnlock()
	return json.Marshal(s.state)
}

// Restore replaces them with those of a snapshot.
func (s *Store) Restore(snapshot json.RawMessage) error {
	restored := New().state
	if err := json.Unmarshal(snapshot, &restored); err != nil {
		return err
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	s.state = restored
	return nil
}
