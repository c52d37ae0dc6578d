// Package shadow keeps a device and its twin in the cloud in step, over a link that is often down.
// The Twin stores what the app desires and what the Device has reported. Both carry versions, so
// a message that comes late or twice does no harm. Values are not copied, so never change a map
// or a slice in one: make a new value.
package shadow

import (
	"crypto/rand"
	"errors"
	"fmt"
	"sync"
)

// ErrConflict means that another command has come first. Read the shadow, and decide again.
var ErrConflict = errors.New("the version is not the next one")

// ErrOtherDevice means that the device was replaced, or has lost its state. It needs a new twin.
var ErrOtherDevice = errors.New("the twin belongs to another device")

// Desired is a command of the app. It names a state, such as 25 degrees, and not a change.
type Desired[T any] struct {
	Value   T      `json:"value"`
	Version int64  `json:"version"`
	ByHand  int64  `json:"by_hand"` // Reported.ByHand, as the app saw it
	ID      string `json:"id"`      // is set by the twin, since a restored one uses versions again
}

// Reported is the state of the device.
type Reported[T any] struct {
	Device    string `json:"device"` // is random, and is lost together with the versions
	Value     T      `json:"value"`
	Version   int64  `json:"version"`
	ByHand    int64  `json:"by_hand"`   // counts the changes that were made on the device itself
	Handled   int64  `json:"handled"`   // the version of the last command that the device has seen
	Command   string `json:"command"`   // the ID of that command
	Cancelled bool   `json:"cancelled"` // whether the last command was overtaken, and not obeyed
}

// A Shadow is the document in the cloud. A command is pending while its version is above Handled.
type Shadow[T any] struct {
	Desired  Desired[T]  `json:"desired"`
	Reported Reported[T] `json:"reported"`
}

// A Twin is the cloud's side.
type Twin[T any] struct{ stored[Shadow[T]] }

// NewTwin continues from the shadow that was saved last. Save must store it durably.
func NewTwin[T any](saved Shadow[T], save func(Shadow[T]) error) *Twin[T] {
	return &Twin[T]{stored[Shadow[T]]{state: saved, save: save}}
}

// Desire stores a command, whose version must follow that of the last one.
func (t *Twin[T]) Desire(command Desired[T]) error {
	t.mu.Lock()
	defer t.mu.Unlock()
	if command.Version != t.state.Desired.Version+1 {
		return ErrConflict
	}
	command.ID = rand.Text()
	return t.commit(Shadow[T]{command, t.state.Reported})
}

// Report stores the device's state unless a newer one is known, and returns the last command.
func (t *Twin[T]) Report(report Reported[T]) (command Desired[T], err error) {
	t.mu.Lock()
	defer t.mu.Unlock()
	// A device that counts from the start again would have all its reports taken for late ones.
	if known := t.state.Reported.Device; known != "" && known != report.Device {
		return Desired[T]{}, ErrOtherDevice
	}
	if report.Version > t.state.Reported.Version {
		next := Shadow[T]{t.state.Desired, report}
		// A twin that was restored from a backup must number its next command above those that
		// the device has seen. The device ignores one that was given before, so tell the app.
		if report.Handled >= next.Desired.Version && report.Command != next.Desired.ID {
			next.Reported.Cancelled = true
		}
		next.Desired.Version = max(next.Desired.Version, report.Handled)
		err = t.commit(next)
	}
	return t.state.Desired, err
}

// stored is a state that nobody sees before it is saved. A version that was seen and then lost
// would be used again, and the other side would ignore it as old.
type stored[S any] struct {
	mu    sync.Mutex
	state S
	save  func(S) error
}

// State returns the present state.
func (s *stored[S]) State() S {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.state
}

func (s *stored[S]) commit(next S) error {
	if err := s.save(next); err != nil {
		return fmt.Errorf("save the state: %w", err)
	}
	s.state = next
	return nil
}
