package redis

import (
	"strings"
	"testing"
)

func TestAnUnreachableServerIsNamedWithTheCure(t *testing.T) {
	_, err := Open(t.Context(), "unix://"+t.TempDir()+"/none.sock")
	if err == nil || !strings.Contains(err.Error(), "set REDIS_URL") {
		t.Fatalf("got %v", err)
	}
}
