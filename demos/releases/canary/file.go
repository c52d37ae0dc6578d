package canary

import (
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
)

// Open returns a controller that keeps its state in a file, which no other process may use. If
// there is no file yet, all users get the stable version.
func Open(path string, policy Policy, stable string) (*Controller, error) {
	state := State{Stable: stable}
	data, err := os.ReadFile(path)
	if err == nil {
		err = json.Unmarshal(data, &state)
	}
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return nil, fmt.Errorf("read the release in %s: %w", path, err)
	}
	controller, err := New(policy, state, func(state State) error { return save(path, state) })
	if err != nil {
		return nil, err
	}
	// The last process may have been killed before its sync, so save what it left before acting.
	if err := save(path, state); err != nil {
		return nil, fmt.Errorf("save the release: %w", err)
	}
	return controller, nil
}

// save replaces the file in one step, so a power failure leaves the old state or the new one.
func save(path string, state State) error {
	data, err := json.Marshal(state)
	if err != nil {
		return err
	}
	draft, err := os.Create(path + ".new")
	if err != nil {
		return err
	}
	_, err = draft.Write(data)
	if err := errors.Join(err, draft.Sync(), draft.Close()); err != nil {
		return err
	}
	if err := os.Rename(draft.Name(), path); err != nil {
		return err
	}
	// The new name is durable only when its folder is synced.
	folder, err := os.Open(filepath.Dir(path))
	if err != nil {
		return err
	}
	return errors.Join(folder.Sync(), folder.Close())
}
