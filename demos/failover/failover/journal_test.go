package failover

import (
	"os"
	"path/filepath"
	"slices"
	"testing"
)

func must(t testing.TB, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// create returns the path of a new journal.
func create(t testing.TB) string {
	path := filepath.Join(t.TempDir(), "journal")
	must(t, Create(path))
	return path
}

func TestALostJournalIsNotBegunAgain(t *testing.T) {
	path := create(t)
	if Create(path) == nil {
		t.Error("a journal was created twice")
	}
	must(t, os.Remove(path))
	if _, err := openJournal(path, func(int) {}); err == nil {
		t.Error("a missing journal was opened")
	}
}

func TestAJournalDropsATornEndButRefusesOtherDamage(t *testing.T) {
	path := create(t)
	one, two := frame([]byte("1")), frame([]byte("2"))
	must(t, os.WriteFile(path, slices.Concat(one, two[:len(two)-1]), 0o600))
	var got []int
	for range 2 {
		j, err := openJournal(path, func(n int) { got = append(got, n) })
		must(t, err)
		must(t, j.add(3))
		must(t, j.file.Close())
	}
	if !slices.Equal(got, []int{1, 1, 3}) {
		t.Fatalf("two replays gave %v", got)
	}
	must(t, os.WriteFile(path, slices.Concat(one[1:], two), 0o600))
	if _, err := openJournal(path, func(int) {}); err == nil {
		t.Fatal("a damaged first line was accepted")
	}
}

func TestAJournalHasOneUser(t *testing.T) {
	path := create(t)
	first, err := openJournal(path, func(int) {})
	must(t, err)
	defer first.file.Close()
	if _, err := openJournal(path, func(int) {}); err == nil {
		t.Fatal("the file was opened twice")
	}
}

func TestAServerThatIsClosedDuringAWriteOpensAgainAtOnce(t *testing.T) {
	path := create(t)
	for range 20 {
		server, err := Open(path, nil)
		must(t, err)
		writing := make(chan struct{}, 1)
		go func() {
			for status, err := server.Status(t.Context()); err == nil; {
				select {
				case writing <- struct{}{}:
				default:
				}
				status, err = server.Fence(t.Context(), status.Promised+1)
			}
		}()
		<-writing
		must(t, server.Close())
	}
}
