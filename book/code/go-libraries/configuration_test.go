package libraries

import (
	"log"
	"os"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/fsnotify/fsnotify"
	"github.com/spf13/viper"
)

// logLines passes on each line of a log.
type logLines chan string

func (lines logLines) Write(line []byte) (int, error) {
	lines <- string(line)
	return len(line), nil
}

// captureLog takes over the process's log, so its test must run alone.
func captureLog(t *testing.T) logLines {
	lines := make(logLines, 100)
	log.SetOutput(lines)
	t.Cleanup(func() { log.SetOutput(os.Stderr) })
	return lines
}

// await skips lines until one has the text.
func (lines logLines) await(t *testing.T, text string) {
	t.Helper()
	eventually(t, "the log says "+text, func() bool {
		return strings.Contains(receive(t, lines), text)
	})
}

func TestAnEmptyOrDeletedFileKeepsTheOldSettings(t *testing.T) {
	lines := captureLog(t)
	file := filepath.Join(t.TempDir(), "shop.toml")
	check(t, os.WriteFile(file, []byte("max_orders = 500"), 0o600))

	plain := viper.New()
	plain.SetConfigFile(file)
	check(t, plain.ReadInConfig())
	seen := make(chan int, 100)
	plain.OnConfigChange(func(fsnotify.Event) { seen <- plain.GetInt("max_orders") })
	plain.WatchConfig()
	var current atomic.Pointer[Settings]
	check(t, WatchSettings(t.Context(), file, &current))

	// Whoever rewrites a file in place begins like this.
	check(t, os.Truncate(file, 0))
	equal(t, "Viper's own value", receive(t, seen), 0)
	lines.await(t, "max_orders must be at least 1")
	equal(t, "the copy", current.Load().MaxOrders, 500)

	check(t, os.Remove(file))
	lines.await(t, "no such file")
	equal(t, "the copy of a deleted file", current.Load().MaxOrders, 500)

	check(t, os.WriteFile(file, []byte("max_orders = 600"), 0o600))
	eventually(t, "the change arrives", func() bool { return current.Load().MaxOrders == 600 })
}
