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
)

// A File is a Store at this path. Its folder must exist, and must outlive the process.
type File string

// Load refuses a damaged file, since starting from 0 could repeat IDs.
func (f File) Load(context.Context) (int64, error) {
	text, err := os.ReadFile(string(f))
	if errors.Is(err, fs.ErrNotExist) {
		return 0, nil
	}
	if err != nil {
		return 0, err
	}
	mark, err := strconv.ParseInt(strings.TrimSpace(string(text)), 10, 64)
	if err != nil || mark < 0 {
		return 0, fmt.Errorf("%s is damaged: it holds %.40q", f, text)
	}
	return mark, nil
}

// Save replaces the file, so that a power failure leaves either the old mark or the new one.
func (f File) Save(_ context.Context, mark int64) error {
	draft, err := os.Create(string(f) + ".new")
	if err != nil {
		return err
	}
	_, err = fmt.Fprintln(draft, mark)
	if err := errors.Join(err, draft.Sync(), draft.Close()); err != nil {
		return err
	}
	if err := os.Rename(draft.Name(), string(f)); err != nil {
		return err
	}
	// The new name is durable only after a sync of its folder.
	folder, err := os.Open(filepath.Dir(string(f)))
	if err != nil {
		return err
	}
	return errors.Join(folder.Sync(), folder.Close())
}
