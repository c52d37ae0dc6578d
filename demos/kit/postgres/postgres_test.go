package postgres

import (
	"context"
	"errors"
	"strings"
	"testing"
	"testing/synctest"
	"time"
)

func TestAServiceWaitsUntilItIsStopped(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
		defer cancel()
		_, err := Open(ctx, "postgres://postgres@/postgres?host="+t.TempDir(), "test", "")
		if !errors.Is(err, context.DeadlineExceeded) {
			t.Fatalf("got %v", err)
		}
	})
}

func TestATourGivesUpAndNamesTheCure(t *testing.T) {
	t.Setenv("DATABASE_URL", "postgres://postgres@/postgres?host="+t.TempDir())
	synctest.Test(t, func(t *testing.T) {
		_, _, err := Scratch(t.Context(), "")
		if err == nil || !strings.Contains(err.Error(), "set DATABASE_URL") {
			t.Fatalf("got %v", err)
		}
	})
}
