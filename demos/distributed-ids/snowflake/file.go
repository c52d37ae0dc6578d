package snowflake

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"syscall"
)

// A File is a Store on the local disk.
type File struct {
	path string
	lock *os.File
}

// CreateFile makes the mark of a worker number that has never been used. Call it when you assign
// the number, and not at each start.
func CreateFile(path string) error {
	file, err := os.OpenFile(path, os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o600)
	if err != nil {
		return err
	}
	_, err = fmt.Fprintln(file, 0)
	return errors.Join(err, file.Sync(), file.Close())
}

// OpenFile locks the path, so that no second generator starts from the same mark. Its folder must
// exist, and must outlive the process.
func OpenFile(path string) (*File, error) {
	// Each Save replaces the mark's file, so the lock needs another.
	lock, err := os.Create(path + ".lock")
	if err != nil {
		return nil, err
	}
	if err := syscall.Flock(int(lock.Fd()), syscall.LOCK_EX|syscall.LOCK_NB); err != nil {
		_ = lock.Close()
		return nil, fmt.Errorf("another generator may be using %s: %w", path, err)
	}
	return &File{path, lock}, nil
}

// Close frees the path. Do not use its generator afterwards.
func (f *File) Close() error { return f.lock.Close() }

// Load refuses a missing or damaged file, since starting from 0 could repeat IDs.
func (f *File) Load(context.Context) (int64, error) {
	text, err := os.ReadFile(f.path)
	if errors.Is(err, fs.ErrNotExist) {
		return 0, fmt.Errorf("%w: initialise it only if its worker number is new", err)
	}
	if err != nil {
		return 0, err
	}
	mark, err := strconv.ParseInt(strings.TrimSpace(string(text)), 10, 64)
	if err != nil || mark < 0 {
		return 0, fmt.Errorf("%s is damaged: it holds %.40q", f.path, text)
	}
	return mark, nil
}

// Save replaces the file, so that a power failure leaves either the old mark or the new one.
func (f *File) Save(_ context.Context, mark int64) error {
	draft, err := os.Create(f.path + ".new")
	if err != nil {
		return err
	}
	_, err = fmt.Fprintln(draft, mark)
	if err := errors.Join(err, draft.Sync(), draft.Close()); err != nil {
		return err
	}
	if err := os.Rename(draft.Name(), f.path); err != nil {
		return err
	}
	// The new name is durable only after a sync of its folder.
	folder, err := os.Open(filepath.Dir(f.path))
	if err != nil {
		return err
	}
	return errors.Join(folder.Sync(), folder.Close())
}
