package quorum

import (
	"context"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"sync"
	"syscall"
)

// A Store is a replica with one file for each key. A replica that forgot what it has confirmed
// would break the overlap of the quorums.
type Store struct {
	dir    *os.File // holds the lock
	mu     sync.Mutex
	cache  sync.Map // from each key to the last version that this process has saved
	broken error    // after a failed write, a file may show a version that is not on the disk
}

// marker is a file by which a folder in use differs from an empty volume.
const marker = "created"

// Create prepares the folder of a replica that has never run, and makes it if its parent exists.
// Call it when you install the server, and not at each start: one that has lost its folder must
// not return and count towards quorums without its writes.
func Create(dir string) error {
	if err := os.Mkdir(dir, 0o700); err != nil && !errors.Is(err, fs.ErrExist) {
		return err
	}
	return os.WriteFile(filepath.Join(dir, marker), nil, 0o600)
}

// Open locks a folder that Create has prepared.
func Open(dir string) (*Store, error) {
	if _, err := os.Stat(filepath.Join(dir, marker)); err != nil {
		return nil, fmt.Errorf("%w: initialise the folder only if this node has never run", err)
	}
	opened, err := os.Open(dir)
	if err != nil {
		return nil, fmt.Errorf("open the store: %w", err)
	}
	// Two replicas in one folder would be one copy, and could replace a version with an older one.
	if err := syscall.Flock(int(opened.Fd()), syscall.LOCK_EX|syscall.LOCK_NB); err != nil {
		_ = opened.Close()
		return nil, fmt.Errorf("another node may be using %s: %w", dir, err)
	}
	// The last process may have been killed between a rename and its sync.
	if err := errors.Join(opened.Sync(), syncDir(filepath.Join(dir, ".."))); err != nil {
		_ = opened.Close()
		return nil, fmt.Errorf("open the store: %w", err)
	}
	return &Store{dir: opened}, nil
}

// Close frees the folder. The store then takes no more writes.
func (s *Store) Close() error {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.broken = fs.ErrClosed
	return s.dir.Close()
}

// Offer implements Replica. After a failed write, it takes no more until it is opened again.
func (s *Store) Offer(_ context.Context, key string, version Version) (Version, error) {
	// A read need not wait for a write that is still on its way to the disk.
	if cached, ok := s.cache.Load(key); ok && compare(version, cached.(Version)) <= 0 {
		return cached.(Version), nil
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.broken != nil {
		return Version{}, s.broken
	}
	// The hash makes a safe name of any key.
	path := filepath.Join(s.dir.Name(), fmt.Sprintf("%x", sha256.Sum256([]byte(key))))
	var stored Version
	data, err := os.ReadFile(path)
	if err == nil {
		err = json.Unmarshal(data, &stored)
	}
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return Version{}, fmt.Errorf("load %q: %w", key, err)
	}
	if compare(version, stored) <= 0 {
		return stored, nil
	}
	if err := replace(path, version); err != nil {
		s.broken = fmt.Errorf("save %q: %w", key, err)
		return Version{}, s.broken
	}
	s.cache.Store(key, version)
	return version, nil
}

// replace leaves either the old file or the new one, whenever the power fails.
func replace(path string, version Version) error {
	draft, err := os.Create(path + ".new")
	if err != nil {
		return err
	}
	err = errors.Join(json.NewEncoder(draft).Encode(version), draft.Sync(), draft.Close())
	if err != nil {
		return err
	}
	if err := os.Rename(draft.Name(), path); err != nil {
		return err
	}
	return syncDir(filepath.Dir(path))
}

func syncDir(path string) error {
	dir, err := os.Open(path)
	if err != nil {
		return err
	}
	return errors.Join(dir.Sync(), dir.Close())
}
