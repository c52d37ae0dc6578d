package idempotency_test

import (
	"errors"
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"

	"demos/idempotency/idempotency"
	"demos/kit/postgres"
)

// A counter answers with the number of its effects. The body "fail" fails after the effect,
// "refuse" refuses after it, and "no status" forgets the status.
type counter struct {
	db *pgxpool.Pool
}

func open(t testing.TB) counter {
	const tables = idempotency.Table + "CREATE TABLE effects AS SELECT 0 AS count"
	db, drop, err := postgres.Scratch(t.Context(), tables)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(drop)
	return counter{db}
}

func count(r *http.Request, body []byte, tx pgx.Tx) (idempotency.Response, error) {
	var effects int
	const update = "UPDATE effects SET count = count + 1 RETURNING count"
	err := tx.QueryRow(r.Context(), update).Scan(&effects)
	switch string(body) {
	case "fail":
		err = errors.New("broken")
	case "refuse":
		return idempotency.Response{Status: http.StatusConflict, Body: fmt.Append(nil, effects)}, err
	case "no status":
		return idempotency.Response{}, err
	}
	return idempotency.Response{Status: http.StatusCreated, Body: fmt.Append(nil, effects)}, err
}

// expect sends a request. want is the beginning of the answer's status and body.
func (c counter) expect(t testing.TB, caller, key, path, body, want string) {
	t.Helper()
	request := httptest.NewRequest("POST", path, strings.NewReader(body))
	request.Header.Set("Idempotency-Key", key)
	answer := httptest.NewRecorder()
	who := func(*http.Request) string { return caller }
	idempotency.Handler(c.db, who, count).ServeHTTP(answer, request)
	if got := fmt.Sprint(answer.Code, " ", answer.Body); !strings.HasPrefix(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestConcurrentCopiesHaveOneEffectAndOneResponse(t *testing.T) {
	c := open(t)
	var copies sync.WaitGroup
	for range 8 {
		copies.Go(func() { c.expect(t, "c1", "k1", "/", "a", "201 1") })
	}
	copies.Wait()
	c.expect(t, "c1", "k2", "/", "a", "201 2")
	c.expect(t, "c1", "k1", "/", "a", "201 1")
}

func TestAKeyBelongsToOneRequestOfOneCaller(t *testing.T) {
	c := open(t)
	c.expect(t, "c1", "k1", "/", "a", "201 1")
	c.expect(t, "c1", "k1", "/", "b", "422")
	c.expect(t, "c1", "k1", "/other", "a", "422")
	c.expect(t, "c2", "k1", "/", "a", "201 2")
}

func TestAFailureLeavesNeitherKeyNorEffect(t *testing.T) {
	c := open(t)
	c.expect(t, "c1", "k1", "/", "fail", "503")
	c.expect(t, "c1", "k1", "/", "no status", "503")
	for _, key := range []string{"", "\xff", strings.Repeat("k", 256)} {
		c.expect(t, "c1", key, "/", "a", "400")
	}
	c.expect(t, "c1", "k1", "/", "a", "201 1")
}

func TestOnlyOldKeysExpire(t *testing.T) {
	c := open(t)
	c.expect(t, "c1", "k1", "/", "a", "201 1")
	if idempotency.Expire(t.Context(), c.db, 0) == nil {
		t.Error("a retention of 0 was accepted")
	}
	// The first round deletes the key, and the second keeps the new one.
	for _, retention := range []time.Duration{time.Microsecond, time.Hour} {
		if err := idempotency.Expire(t.Context(), c.db, retention); err != nil {
			t.Fatal(err)
		}
		c.expect(t, "c1", "k1", "/", "a", "201 2")
	}
}

func TestDoNeedsAKey(t *testing.T) {
	work := func(pgx.Tx) (idempotency.Response, error) { return idempotency.Response{}, nil }
	if _, err := idempotency.Do(t.Context(), open(t).db, idempotency.Request{}, work); err == nil {
		t.Error("a request without a key was carried out")
	}
}

// Work that reads and then writes may rely on that level, and would lose updates at a lower one.
func TestWorkKeepsTheDefaultIsolationLevel(t *testing.T) {
	ctx := t.Context()
	config := open(t).db.Config()
	config.ConnConfig.RuntimeParams["default_transaction_isolation"] = "serializable"
	db, err := pgxpool.NewWithConfig(ctx, config)
	if err != nil {
		t.Fatal(err)
	}
	defer db.Close()
	var level string
	work := func(tx pgx.Tx) (idempotency.Response, error) {
		return idempotency.Response{}, tx.QueryRow(ctx, "SHOW transaction_isolation").Scan(&level)
	}
	_, err = idempotency.Do(ctx, db, idempotency.Request{Key: "k1"}, work)
	if err != nil || level != "serializable" {
		t.Errorf("got the level %q and the error %v, want serializable", level, err)
	}
}

func TestARefusalIsStoredWithoutItsChanges(t *testing.T) {
	c := open(t)
	c.expect(t, "c1", "k1", "/", "refuse", "409 1")
	c.expect(t, "c1", "k2", "/", "a", "201 1")
	c.expect(t, "c1", "k1", "/", "refuse", "409 1")
}

func BenchmarkNewKey(b *testing.B) {
	c := open(b)
	for key := 0; b.Loop(); key++ {
		c.expect(b, "c1", fmt.Sprint(key), "/", "a", "201")
	}
}
