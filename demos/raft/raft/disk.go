package raft

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"hash/crc32"
	"io/fs"
	"os"
	"path/filepath"
	"syscall"
)

// State is what a server must not forget.
type State struct {
	Term     uint64   `json:"term"`
	Vote     string   `json:"vote,omitempty"`
	Snapshot Snapshot `json:"snapshot,omitzero"`
	Entries  []Entry  `json:"entries,omitempty"` // those after the snapshot
}

// A Disk keeps the State in one file. Each line is a checksum and a record in JSON. The first
// record is a whole State, and each other one has the term, the vote and new entries.
type Disk struct {
	// UnsafeNoSync is a mistake: the server acknowledges entries that a power failure can take.
	UnsafeNoSync bool

	folder *os.File
	path   string
	file   *os.File
}

// OpenDisk locks the folder, which it makes if only its parent exists, and reads the State.
// Set isNew only for a server's first start. Later, a missing log means that it has lost its disk,
// and with an empty one it would break its promises.
func OpenDisk(folder string, isNew bool) (*Disk, State, error) {
	if err := os.Mkdir(folder, 0o700); err != nil && !errors.Is(err, fs.ErrExist) {
		return nil, State{}, fmt.Errorf("make the folder of the log: %w", err)
	}
	opened, err := os.Open(folder)
	if err != nil {
		return nil, State{}, fmt.Errorf("open the folder of the log: %w", err)
	}
	disk := &Disk{folder: opened, path: filepath.Join(folder, "log")}
	state, err := disk.load(isNew)
	if err != nil {
		_ = disk.Close()
		return nil, State{}, fmt.Errorf("open %s: %w", disk.path, err)
	}
	return disk, state, nil
}

func (d *Disk) load(isNew bool) (State, error) {
	if err := syscall.Flock(int(d.folder.Fd()), syscall.LOCK_EX|syscall.LOCK_NB); err != nil {
		return State{}, fmt.Errorf("another server may be using it: %w", err)
	}
	// The name of a new folder is durable only after a sync of its parent.
	parent, err := os.Open(filepath.Join(d.folder.Name(), ".."))
	if err != nil {
		return State{}, err
	}
	if err := errors.Join(parent.Sync(), parent.Close()); err != nil {
		return State{}, err
	}
	var state State
	content, err := os.ReadFile(d.path)
	if err == nil {
		state, err = replay(content)
	}
	if errors.Is(err, fs.ErrNotExist) && !isNew {
		return State{}, errors.New("there is no log: start as new only if this server has never run")
	}
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return State{}, err
	}
	// Writing it anew removes a torn last record. It also makes a record durable that a killed
	// process wrote and never synced, and which this process is about to rely on.
	return state, d.replace(state)
}

// Close frees the folder. Call it after Run has returned.
func (d *Disk) Close() error { return errors.Join(d.file.Close(), d.folder.Close()) }

// append returns when the record is durable.
func (d *Disk) append(record State) error {
	if err := write(d.file, record); err != nil {
		return err
	}
	if d.UnsafeNoSync && len(record.Entries) > 0 {
		return nil
	}
	return d.file.Sync()
}

// replace swaps the file for one with this State. A power failure leaves one of the two, whole.
func (d *Disk) replace(state State) error {
	file, err := os.Create(d.path + ".new")
	if err != nil {
		return err
	}
	_ = d.file.Close() // At the start there is none.
	d.file = file
	if err := write(file, state); err != nil {
		return err
	}
	// The bytes must be durable before the name is, and the name before the next record.
	if err := file.Sync(); err != nil {
		return err
	}
	if err := os.Rename(file.Name(), d.path); err != nil {
		return err
	}
	return d.folder.Sync()
}

func write(file *os.File, record State) error {
	encoded, err := json.Marshal(record)
	if err != nil {
		return err
	}
	_, err = fmt.Fprintf(file, "%s %s\n", checksum(encoded), encoded)
	return err
}

// decode reports whether the line is a whole record.
func decode(line []byte) (record State, isWhole bool) {
	sum, encoded, _ := bytes.Cut(line, []byte(" "))
	encoded, hasEnd := bytes.CutSuffix(encoded, []byte("\n"))
	isWhole = hasEnd && string(sum) == checksum(encoded) && json.Unmarshal(encoded, &record) == nil
	return record, isWhole
}

func checksum(data []byte) string {
	return fmt.Sprintf("%08x", crc32.Checksum(data, crc32.MakeTable(crc32.Castagnoli)))
}
