package libraries

import (
	"errors"
	"log/slog"
	"sync/atomic"

	"github.com/fsnotify/fsnotify"
	"github.com/spf13/viper"
)

type Settings struct{ MaxOrders int }

// WatchSettings keeps the last valid settings of the file in current.
//
// Viper reloads at every write, also while the file is still empty, and a missing
// number then reads as 0. So requests read a validated copy, and never Viper itself.
func WatchSettings(file string, current *atomic.Pointer[Settings]) error {
	v := viper.New()
	v.SetConfigFile(file)
	adopt := func() error {
		next := Settings{MaxOrders: v.GetInt("max_orders")}
		if next.MaxOrders < 1 {
			return errors.New("max_orders must be at least 1")
		}
		current.Store(&next)
		return nil
	}
	if err := errors.Join(v.ReadInConfig(), adopt()); err != nil {
		return err
	}
	v.OnConfigChange(func(fsnotify.Event) {
		if err := adopt(); err != nil {
			slog.Error("keeping the old settings", "error", err)
		}
	})
	v.WatchConfig()
	return nil
}
