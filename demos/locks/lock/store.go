package lock

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"sync"
)

// ErrFenced means that a later holder has used the Store. Take the lock again, and start over.
var ErrFenced = errors.New("a later holder has been here")

// A Store keeps one value in a file, and shuts out all holders before the latest that it has seen.
// It needs no clock, and never asks Redis. Only one process may use the file.
//
// It keeps the value as JSON and hands out copies, so a holder can change it only with Write.
type Store[T any] struct {
	mu    sync.Mutex
	path  string
	state fenced
}

type fenced struct {
	Fence Token           `json:"fence"` // the latest token so far
	Value json.RawMessage `json:"value"`
}

// OpenStore reads the file, or makes it with the zero value.
func OpenStore[T any](path string) (*Store[T], error) {
	s := &Store[T]{path: path, state: fenced{Token{}, []byte("null")}}
	content, err := os.ReadFile(path)
	if err == nil {
		err = json.Unmarshal(content, &s.state)
	} else if errors.Is(err, fs.ErrNotExist) {
		// Only a new file is written here: a server that is started twice must not undo a write.
		err = save(path, s.state)
	}
	if err == nil {
		_, err = decode[T](s.state.Value)
	}
	if err != nil {
		return nil, fmt.Errorf("open %s: %w", path, err)
	}
	return s, nil
}

// Read records its token too. Otherwise an earlier holder could still write between this holder's
// read and its write, and would be overwritten.
func (s *Store[T]) Read(token Token) (T, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if err := s.admit(fenced{token, s.state.Value}); err != nil {
		var none T
		return none, err
	}
	return decode[T](s.state.Value)
}

// Write checks the token and sets the value in one step.
func (s *Store[T]) Write(token Token, value T) error {
	encoded, err := encode(value)
	if err != nil {
		return err
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.admit(fenced{token, encoded})
}

// admit accepts the same token again, because a holder sends several requests in its turn. It
// rejects another holder with the same number, which a Redis that has lost its counter gives out.
func (s *Store[T]) admit(next fenced) error {
	if token, fence := next.Fence, s.state.Fence; token != fence && token.Number <= fence.Number {
		return fmt.Errorf("%w: token %d is not above %d", ErrFenced, token.Number, fence.Number)
	}
	// A Store that forgot its fence in a restart would let an old holder in again.
	if err := save(s.path, next); err != nil {
		return fmt.Errorf("save %s: %w", s.path, err)
	}
	s.state = next
	return nil
}

// Peek returns the value to someone who only looks, and will not write what it computes from it.
func (s *Store[T]) Peek() T {
	s.mu.Lock()
	defer s.mu.Unlock()
	// OpenStore and Write have decoded these bytes before.
	value, _ := decode[T](s.state.Value)
	return value
}

// encode refuses a value that would come back changed, such as text that is not UTF-8.
func encode[T any](value T) ([]byte, error) {
	encoded, err := json.Marshal(value)
	if err != nil {
		return nil, err
	}
	decoded, err := decode[T](encoded)
	if err != nil {
		return nil, err
	}
	if again, err := json.Marshal(decoded); err != nil || !bytes.Equal(again, encoded) {
		return nil, errors.New("the value would come back changed from JSON")
	}
	return encoded, nil
}

func decode[T any](encoded []byte) (value T, err error) {
	err = json.Unmarshal(encoded, &value)
	return value, err
}

// save replaces the file, so that a power failure leaves either the old or the new one.
func save(path string, state any) error {
	file, err := os.Create(path + ".new")
	if err != nil {
		return err
	}
	err = errors.Join(json.NewEncoder(file).Encode(state), file.Sync(), file.Close())
	if err != nil {
		return err
	}
	if err := os.Rename(file.Name(), path); err != nil {
		return err
	}
	folder, err := os.Open(filepath.Dir(path))
	if err != nil {
		return err
	}
	return errors.Join(folder.Sync(), folder.Close())
}
