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

// This test reads the process's log, so it runs alone.
func TestAnEmptyFileKeepsTheOldSettings(t *testing.T) {
	lines := make(logLines, 100)
	log.SetOutput(lines)
	defer log.SetOutput(os.Stderr)
	file := filepath.Join(t.TempDir(), "shop.toml")
	check(t, os.WriteFile(file, []byte("max_orders = 500"), 0o600))

	plain := viper.New()
	plain.SetConfigFile(file)
	check(t, plain.ReadInConfig())
	seen := make(chan int, 100)
	plain.OnConfigChange(func(fsnotify.Event) { seen <- plain.GetInt("max_orders") })
	plain.WatchConfig()
	var current atomic.Pointer[Settings]
	check(t, WatchSettings(file, &current))

	// Whoever rewrites a file in place begins like this.
	check(t, os.Truncate(file, 0))
	equal(t, "Viper's own value", receive(t, seen), 0)
	equal(t, "a refusal", strings.Contains(receive(t, lines), "keeping the old settings"), true)
	equal(t, "the copy", current.Load().MaxOrders, 500)

	check(t, os.WriteFile(file, []byte("max_orders = 600"), 0o600))
	eventually(t, "the change arrives", func() bool { return current.Load().MaxOrders == 600 })
}
