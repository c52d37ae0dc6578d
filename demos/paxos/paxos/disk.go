package paxos

import (
	"bytes"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"hash/crc32"
	"io/fs"
	"os"
	"path/filepath"
	"syscall"
)

// marker is a file by which a folder in use differs from an empty volume.
const marker = "created"

// Create prepares the folder of an acceptor that has never run, and makes it if its parent exists.
// Call it when you install the server, and not at each start: one that has lost its folder must
// not return and vote as if it had never voted.
func Create(folder string) error {
	if err := os.Mkdir(folder, 0o700); err != nil && !errors.Is(err, fs.ErrExist) {
		return err
	}
	return os.WriteFile(filepath.Join(folder, marker), nil, 0o600)
}

// OpenAcceptor locks a folder that Create has prepared.
func OpenAcceptor(folder string) (*Acceptor, error) {
	if _, err := os.Stat(filepath.Join(folder, marker)); err != nil {
		return nil, fmt.Errorf("%w: initialise the folder only if this server has never run", err)
	}
	// A new name is durable only after a sync of the folder that has it.
	if err := errors.Join(syncFolder(folder), syncFolder(folder+"/..")); err != nil {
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
		state, err = decode(content)
	}
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return State{}, fmt.Errorf("load the votes on %q: %w", name, err)
	}
	return state, nil
}

// save replaces the file, so that a power failure leaves either the old or the new state.
func (a *Acceptor) save(name string, state State) error {
	body, err := json.Marshal(state)
	if err != nil {
		return err
	}
	file, err := os.Create(filepath.Join(a.folder.Name(), "new"))
	if err != nil {
		return err
	}
	_, err = file.Write(withChecksum(body))
	if err := errors.Join(err, file.Sync(), file.Close()); err != nil {
		return err
	}
	if err := os.Rename(file.Name(), a.path(name)); err != nil {
		return err
	}
	return a.folder.Sync()
}

// withChecksum lets decode notice a changed digit, with which the file would still be JSON.
func withChecksum(body []byte) []byte {
	return fmt.Appendf(nil, "%08x %s", crc32.ChecksumIEEE(body), body)
}

func decode(content []byte) (state State, err error) {
	_, body, _ := bytes.Cut(content, []byte(" "))
	if !bytes.Equal(content, withChecksum(body)) {
		return State{}, errors.New("the file is damaged")
	}
	err = json.Unmarshal(body, &state)
	return state, err
}

func syncFolder(path string) error {
	folder, err := os.Open(path)
	if err != nil {
		return err
	}
	return errors.Join(folder.Sync(), folder.Close())
}
