package shard

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"hash/crc32"
	"io"
	"os"
	"path/filepath"
	"syscall"
)

// A journal is a file of changes, one on each line, which survives a power failure.
type journal[T any] struct {
	file   *os.File
	broken error // after a failed write, nobody knows what the disk has
}

// Create makes the file of a server that has never run. Call it when you install the server, and
// not at each start: one that has lost its file must not return as if it had confirmed nothing.
func Create(path string) error {
	file, err := os.OpenFile(path, os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o600)
	if err != nil {
		return fmt.Errorf("create the journal: %w", err)
	}
	return file.Close()
}

// openJournal locks the file, and calls apply for each change that it has.
func openJournal[T any](path string, apply func(T)) (*journal[T], error) {
	file, err := os.OpenFile(path, os.O_RDWR|os.O_APPEND, 0o600)
	if errors.Is(err, os.ErrNotExist) {
		return nil, fmt.Errorf("%w: initialise it only if this server has never run", err)
	}
	if err != nil {
		return nil, fmt.Errorf("open the journal: %w", err)
	}
	if err := replay(file, apply); err != nil {
		return nil, errors.Join(fmt.Errorf("recover %s: %w", path, err), file.Close())
	}
	return &journal[T]{file: file}, nil
}

func replay[T any](file *os.File, apply func(T)) error {
	// A second process would cut off what the first is writing, and mix its own changes in.
	if err := syscall.Flock(int(file.Fd()), syscall.LOCK_EX|syscall.LOCK_NB); err != nil {
		return fmt.Errorf("another process may be using it: %w", err)
	}
	data, err := io.ReadAll(file)
	if err != nil {
		return err
	}
	valid := 0
	for line := range bytes.Lines(data) {
		var change T
		_, body, _ := bytes.Cut(bytes.TrimSuffix(line, []byte("\n")), []byte(" "))
		if !bytes.Equal(line, frame(body)) || json.Unmarshal(body, &change) != nil {
			// A crash can tear only the last line, which was never confirmed.
			if valid+len(line) < len(data) {
				return fmt.Errorf("the line at byte %d is damaged", valid)
			}
			break
		}
		apply(change)
		valid += len(line)
	}
	dir, err := os.Open(filepath.Dir(file.Name()))
	if err != nil {
		return err
	}
	// The last process may have been killed before its sync, and the file's name needs one too.
	return errors.Join(file.Truncate(int64(valid)), file.Sync(), dir.Sync(), dir.Close())
}

func frame(body []byte) []byte {
	return fmt.Appendf(nil, "%08x %s\n", crc32.ChecksumIEEE(body), body)
}

// add returns when the change is on the disk. After a failed write it refuses all changes.
func (j *journal[T]) add(change T) error {
	body, err := json.Marshal(change)
	if err != nil || j.broken != nil {
		return errors.Join(err, j.broken)
	}
	_, err = j.file.Write(frame(body))
	if err = errors.Join(err, j.file.Sync()); err != nil {
		j.broken = fmt.Errorf("write the journal: %w", err)
	}
	return j.broken
}
