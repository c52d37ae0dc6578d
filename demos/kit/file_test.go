package kit

import (
	"math"
	"os"
	"path/filepath"
	"testing"
)

func TestAFileKeepsTheLastValueThatWasWrittenWhole(t *testing.T) {
	path := filepath.Join(t.TempDir(), "value.json")
	value := 1.0
	if err := ReadFile(path, &value); err != nil || value != 1 {
		t.Fatalf("without a file: got %v and %v", value, err)
	}
	if err := WriteFile(path, 2); err != nil {
		t.Fatal(err)
	}
	if WriteFile(path, math.NaN()) == nil {
		t.Error("NaN was written")
	}
	if err := ReadFile(path, &value); err != nil || value != 2 {
		t.Fatalf("got %v and %v", value, err)
	}
}

func TestADamagedFileOrAMissingFolderIsNoFreshStart(t *testing.T) {
	folder := t.TempDir()
	empty := filepath.Join(folder, "empty.json")
	if err := os.WriteFile(empty, nil, 0o600); err != nil {
		t.Fatal(err)
	}
	for _, path := range []string{empty, filepath.Join(folder, "missing", "value.json"), ""} {
		if ReadFile(path, new(int)) == nil {
			t.Errorf("%q was read", path)
		}
	}
}
