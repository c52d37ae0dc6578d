package postgres

import (
	"strings"
	"testing"
)

func TestAnUnreachableServerIsNamedWithTheCure(t *testing.T) {
	_, err := Open(t.Context(), "postgres://postgres@/postgres?host="+t.TempDir(), "test", "")
	if err == nil || !strings.Contains(err.Error(), "set DATABASE_URL") {
		t.Fatalf("got %v", err)
	}
}
