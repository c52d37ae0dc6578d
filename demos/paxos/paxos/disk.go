package paxos

import (
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"syscall"
)

// OpenAcceptor locks this folder, and makes it if only its parent exists.
func OpenAcceptor(folder string) (*Acceptor, error) {
	if err := os.Mkdir(folder, 0o700); err != nil && !errors.Is(err, fs.ErrExist) {
		return nil, fmt.Errorf("make the acceptor's folder: %w", err)
	}
	// The name of a new folder is durable only after a sync of its parent.
	if err := syncFolder(folder + "/.."); err != nil {
		return nil, fmt.Errorf("sync the acceptor's folder: %w", err)
	}
	opened, err := os.Open(folder)
	if err != nil {
		return nil, err
	}
	// Two acceptors in one folder would overwrite each other's promises.
	if err := syscall.Flock(int(opened.Fd()), syscall.LOCK_EX|syscall.LOCK_NB); err != nil {
		_ = opened.Close()
		return nil, fmt.Errorf("another server may be using %s: %w", folder, err)
	}
	return &Acceptor{folder: opened}, nil
}

// Close frees the folder. Requests that come later fail.
func (a *Acceptor) Close() error {
	a.mu.Lock()
	defer a.mu.Unlock()
	err := a.folder.Close()
	a.folder = nil
	return err
}

// path hashes the name, which may be long or have slashes.
func (a *Acceptor) path(name string) string {
	return filepath.Join(a.folder.Name(), fmt.Sprintf("%x", sha256.Sum256([]byte(name))))
}

// load fails for a file that it cannot read. To begin afresh would be to break its promises.
func (a *Acceptor) load(name string) (State, error) {
	if a.folder == nil {
		return State{}, fs.ErrClosed
	}
	var state State
	content, err := os.ReadFile(a.path(name))
	if err == nil {
		err = json.Unmarshal(content, &state)
	}
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return State{}, fmt.Errorf("load the votes on %q: %w", name, err)
	}
	return state, nil
}

// save replaces the file, so that a power failure leaves either the old or the new state.
func (a *Acceptor) save(name string, state State) error {
	file, err := os.Create(filepath.Join(a.folder.Name(), "new"))
	if err != nil {
		return err
	}
	err = errors.Join(json.NewEncoder(file).Encode(state), file.Sync(), file.Close())
	if err != nil {
		return err
	}
	if err := os.Rename(file.Name(), a.path(name)); err != nil {
		return err
	}
	return a.folder.Sync()
}

func syncFolder(path string) error {
	folder, err := os.Open(path)
	if err != nil {
		return err
	}
	return errors.Join(folder.Sync(), folder.Close())
}
