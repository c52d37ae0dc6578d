package libraries

import (
	"context"
	"errors"
	"log/slog"
	"sync/atomic"
	"time"

	"github.com/spf13/viper"
)

type Settings struct{ MaxOrders int }

// WatchSettings keeps the last valid settings of the file in current, until ctx ends.
//
// It polls, because Viper's WatchConfig silently stops once the file is deleted.
// A file that is being rewritten may be empty, and a missing number reads as 0.
// So requests read a validated copy, and never Viper itself.
func WatchSettings(
	ctx context.Context, file string, current *atomic.Pointer[Settings],
) error {
	v := viper.New()
	v.SetConfigFile(file)
	load := func() error {
		if err := v.ReadInConfig(); err != nil {
			return err
		}
		next := Settings{MaxOrders: v.GetInt("max_orders")}
		if next.MaxOrders < 1 {
			return errors.New("max_orders must be at least 1")
		}
		current.Store(&next)
		return nil
	}
	if err := load(); err != nil {
		return err
	}
	go func() {
		for ; ctx.Err() == nil; time.Sleep(time.Second) {
			if err := load(); err != nil {
				slog.Error("keeping the old settings", "error", err)
			}
		}
	}()
	return nil
}
