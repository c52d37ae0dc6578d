package lock

import (
	"context"
	"crypto/rand"
	"errors"
	"path/filepath"
	"testing"
	"testing/synctest"
	"time"

	"github.com/redis/go-redis/v9"

	server "demos/kit/redis"
)

func must(t testing.TB, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func open(t testing.TB) (*Lock, *redis.Client) {
	client, err := server.Open(t.Context(), server.URL())
	must(t, err)
	l, err := New(client, rand.Text(), time.Minute)
	must(t, err)
	t.Cleanup(func() {
		client.Del(context.Background(), l.keys...)
		client.Close()
	})
	return l, client
}

func TestAFormerHolderNeitherRenewsNorReleases(t *testing.T) {
	l, client := open(t)
	ctx := t.Context()
	first, err := l.acquire(ctx)
	must(t, err)
	if token, err := l.run(ctx, acquireScript, "rival"); token != 0 || err != nil {
		t.Fatalf("a rival got %d, %v", token, err)
	}
	must(t, client.PExpire(ctx, l.keys[0], 0).Err())
	second, err := l.acquire(ctx)
	must(t, err)

	renewed, err := l.run(ctx, renewScript, first.token.Owner)
	must(t, err)
	l.release(ctx, first.token.Owner)
	owner := client.Get(ctx, l.keys[0]).Val()
	if renewed != 0 || owner != second.token.Owner || second.token.Number <= first.token.Number {
		t.Fatalf("renewed: %d, owner: %q, grants: %v and %v", renewed, owner, first, second)
	}
}

func TestAPanicReleasesTheLock(t *testing.T) {
	l, client := open(t)
	defer func() {
		if recover() == nil || client.Exists(t.Context(), l.keys[0]).Val() != 0 {
			t.Fatal("the panic is gone, or the lock is not")
		}
	}()
	l.Do(t.Context(), func(context.Context, Token) error { panic("broken") })
}

// A fakeRedis answers after 100 ms. From `failsAt` on, renewals get `answer` and `err`.
type fakeRedis struct {
	redis.Scripter
	failsAt time.Time
	answer  int64
	err     error
}

func (f fakeRedis) EvalSha(_ context.Context, hash string, _ []string, _ ...any) *redis.Cmd {
	fails := hash == renewScript.Hash() && time.Now().After(f.failsAt)
	time.Sleep(100 * time.Millisecond)
	if fails {
		return redis.NewCmdResult(f.answer, f.err)
	}
	return redis.NewCmdResult(int64(1), nil)
}

func TestTheJobEndsWhenTheLeaseMayBeLost(t *testing.T) {
	// The last renewal that succeeds is sent at 10 s.
	for want, err := range map[time.Duration]error{
		11100 * time.Millisecond: nil, // The next one finds the key gone.
		12970 * time.Millisecond: errors.New("unreachable"),
	} {
		synctest.Test(t, func(t *testing.T) {
			begun := time.Now()
			fake := fakeRedis{failsAt: begun.Add(10500 * time.Millisecond), err: err}
			l, _ := New(fake, "job", 3*time.Second)
			var got time.Duration
			err := l.Do(t.Context(), func(ctx context.Context, _ Token) error {
				<-ctx.Done()
				got = time.Since(begun)
				return ctx.Err()
			})
			if got != want || !errors.Is(err, ErrLost) {
				t.Fatalf("ended after %v with %v, want %v", got, err, want)
			}
		})
	}
}

func TestAReadShutsOutEarlierHoldersAlsoAfterARestart(t *testing.T) {
	path := filepath.Join(t.TempDir(), "points")
	store, err := OpenStore[int](path)
	must(t, err)
	must(t, store.Write(Token{1, "a"}, 7))
	_, err = store.Read(Token{2, "b"})
	must(t, err)

	store, err = OpenStore[int](path)
	must(t, err)
	if err := store.Write(Token{1, "a"}, 8); !errors.Is(err, ErrFenced) || store.Peek() != 7 {
		t.Fatalf("got %v, and the value is %d", err, store.Peek())
	}
	must(t, store.Write(Token{2, "b"}, 8))
}

func TestOnlyAWriteThatSucceedsChangesTheValue(t *testing.T) {
	store, err := OpenStore[[]string](filepath.Join(t.TempDir(), "names"))
	must(t, err)
	written := []string{"Ann"}
	must(t, store.Write(Token{1, "a"}, written))
	read, err := store.Read(Token{1, "a"})
	must(t, err)
	written[0] = "written"
	read[0] = "read"
	store.Peek()[0] = "peeked"
	if store.Write(Token{1, "a"}, []string{"\xff"}) == nil {
		t.Error("text that JSON cannot keep was accepted")
	}
	if got := store.Peek()[0]; got != "Ann" {
		t.Errorf("the value is %q", got)
	}
}

func TestARedisThatForgetsItsCounterLetsNoSecondHolderIn(t *testing.T) {
	l, client := open(t)
	store, err := OpenStore[int](filepath.Join(t.TempDir(), "points"))
	must(t, err)
	first, err := l.acquire(t.Context())
	must(t, err)
	_, err = store.Read(first.token)
	must(t, err)

	must(t, client.Del(t.Context(), l.keys...).Err())
	second, err := l.acquire(t.Context())
	must(t, err)
	if _, err := store.Read(second.token); !errors.Is(err, ErrFenced) {
		t.Fatalf("%v was admitted beside %v: %v", second.token, first.token, err)
	}
	must(t, store.Write(first.token, 1))
}

func BenchmarkTurn(b *testing.B) {
	l, _ := open(b)
	for b.Loop() {
		must(b, l.Do(b.Context(), func(context.Context, Token) error { return nil }))
	}
}
