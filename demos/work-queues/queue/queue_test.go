package queue

import (
	"context"
	"crypto/rand"
	"errors"
	"net"
	"os"
	"os/exec"
	"strings"
	"testing"
	"time"

	"demos/kit/redis"
)

func open(t testing.TB) *Queue {
	client, err := redis.Open(t.Context(), redis.URL())
	must(t, err)
	q, err := New(client, Config{rand.Text(), time.Hour, time.Minute, 3, true})
	must(t, err)
	t.Cleanup(func() {
		client.Del(context.Background(), q.keys...)
		client.Close()
	})
	must(t, q.Send(t.Context(), "m1", "Leeds"))
	return q
}

func must(t testing.TB, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// expire does to m1 what the passing of its timeout or its delay would do.
func expire(t *testing.T, q *Queue) {
	must(t, q.redis.ZIncrBy(t.Context(), q.keys[0], -float64(time.Hour.Milliseconds()), "m1").Err())
}

func expectDelivery(t *testing.T, q *Queue, delivery int) Message {
	t.Helper()
	m, err := q.Receive(t.Context())
	if want := (Message{"m1", "Leeds", delivery, m.tag}); err != nil || m != want {
		t.Fatalf("got %v, %v, want %v", m, err, want)
	}
	return m
}

func expectEmpty(t *testing.T, q *Queue) {
	t.Helper()
	if m, err := q.Receive(t.Context()); !errors.Is(err, ErrEmpty) {
		t.Fatalf("got %v, %v, want no message", m, err)
	}
}

func TestAMessageIsHiddenUntilItsTimeoutAlsoIfItIsSentAgain(t *testing.T) {
	q := open(t)
	expectDelivery(t, q, 1)
	must(t, q.Send(t.Context(), "m1", "Leeds"))
	expectEmpty(t, q)
	expire(t, q)
	expectDelivery(t, q, 2)
}

func TestALateNackDoesNothing(t *testing.T) {
	q := open(t)
	first := expectDelivery(t, q, 1)
	expire(t, q)
	second := expectDelivery(t, q, 2)
	must(t, q.Nack(t.Context(), first, 0))
	expectEmpty(t, q)
	must(t, q.Nack(t.Context(), second, 0))
	expectDelivery(t, q, 3)
}

func TestLateReportsSpareTheNextJobWithTheSameID(t *testing.T) {
	q := open(t)
	first := expectDelivery(t, q, 1)
	must(t, q.Ack(t.Context(), first))
	must(t, q.Send(t.Context(), "m1", "Leeds"))
	must(t, q.Ack(t.Context(), first))
	expectDelivery(t, q, 1)
	must(t, q.Nack(t.Context(), first, 0))
	expectEmpty(t, q)
}

func TestAJobNeedsAnIDOfItsOwn(t *testing.T) {
	q := open(t)
	if err := q.Send(t.Context(), "m1", "York"); !errors.Is(err, ErrIDInUse) {
		t.Errorf("got %v for a second job with the same ID", err)
	}
	if q.Send(t.Context(), "", "York") == nil {
		t.Error("a job without an ID was accepted")
	}
	expectDelivery(t, q, 1)
}

func TestAnEvictedBodyIsAnError(t *testing.T) {
	q := open(t)
	must(t, q.redis.Del(t.Context(), q.keys[1]).Err())
	if m, err := q.Receive(t.Context()); err == nil || errors.Is(err, ErrEmpty) {
		t.Fatalf("got %v, %v", m, err)
	}
}

// startRedis gives the test a server of its own, whose settings it may change.
func startRedis(t *testing.T, options ...string) {
	// The path of a socket has at most about 100 bytes, so t.TempDir may be too long.
	folder, err := os.MkdirTemp("/tmp", "queue")
	must(t, err)
	t.Cleanup(func() { os.RemoveAll(folder) })
	socket := folder + "/redis.sock"
	options = append(options, "--port", "0", "--unixsocket", socket, "--dir", folder)
	server := exec.CommandContext(t.Context(), "redis-server", options...)
	if err := server.Start(); err != nil {
		t.Skip("it needs redis-server:", err)
	}
	t.Cleanup(func() { server.Wait() })
	t.Setenv("REDIS_URL", "unix://"+socket)
}

func TestOnlyARedisThatKeepsMessagesGetsThem(t *testing.T) {
	const durable = "--appendonly yes --appendfsync always "
	for options, want := range map[string]error{
		"":                 ErrNotDurable,
		"--appendonly yes": ErrNotDurable,
		durable + "--no-appendfsync-on-rewrite yes": ErrNotDurable,
		durable + "--maxmemory-policy allkeys-lru":  ErrNotDurable,
		durable + "--maxmemory-policy volatile-lru": nil,
		durable: nil,
	} {
		startRedis(t, strings.Fields(options)...)
		q := open(t)
		q.config.AllowLoss = false
		if err := q.Send(t.Context(), "m2", "York"); !errors.Is(err, want) {
			t.Errorf("with %q: got %v, want %v", options, err, want)
		}
	}
}

func TestARedisWithAReplicaGetsNoMessages(t *testing.T) {
	startRedis(t, "--appendonly", "yes", "--appendfsync", "always")
	q := open(t)
	q.config.AllowLoss = false
	// This connection becomes a replica.
	replica, err := net.Dial("unix", strings.TrimPrefix(redis.URL(), "unix://"))
	must(t, err)
	defer replica.Close()
	_, err = replica.Write([]byte("SYNC\r\n"))
	must(t, err)
	_, err = replica.Read(make([]byte, 1))
	must(t, err)
	if err := q.Send(t.Context(), "m2", "York"); !errors.Is(err, ErrNotDurable) {
		t.Fatalf("got %v", err)
	}
}

func TestWorkersEmptyAQueueThatHasFilledRedis(t *testing.T) {
	startRedis(t)
	q := open(t)
	must(t, q.redis.ConfigSet(t.Context(), "maxmemory", "1").Err())
	err := q.Send(t.Context(), "m2", "York")
	if err == nil || !strings.Contains(err.Error(), "OOM") {
		t.Fatalf("got %v, want a refusal for lack of memory", err)
	}
	must(t, q.Nack(t.Context(), expectDelivery(t, q, 1), 0))
	must(t, q.Ack(t.Context(), expectDelivery(t, q, 2)))
	if left, err := q.Len(t.Context()); err != nil || left != 0 {
		t.Fatalf("%d messages are left, %v", left, err)
	}
}

func TestAMessageThatCrashesItsWorkersBecomesADeadLetter(t *testing.T) {
	q := open(t)
	for delivery := 1; delivery <= 3; delivery++ {
		expectDelivery(t, q, delivery)
		expire(t, q)
	}
	expectEmpty(t, q)
	if dead, err := q.DeadLetters(t.Context()); dead["m1"] != "Leeds" {
		t.Fatalf("dead letters: %v, %v", dead, err)
	}
	must(t, q.Redrive(t.Context(), "m1"))
	expectDelivery(t, q, 1)
}

func TestAFailureIsRetriedAfterADelay(t *testing.T) {
	q := open(t)
	broken := errors.New("broken")
	err := q.Process(t.Context(), func(context.Context, Message) error { return broken })
	if !errors.Is(err, broken) {
		t.Fatalf("got %v, want the handler's error", err)
	}
	expectEmpty(t, q)
	expire(t, q)
	expectDelivery(t, q, 2)
	if delay := q.retryDelay(2); delay < 2*time.Minute || delay >= 3*time.Minute {
		t.Fatalf("the second delay is %v", delay)
	}
}

func TestAWorkerThatIsStoppedFinishesItsMessageAndLeavesNothing(t *testing.T) {
	q := open(t)
	ctx, stop := context.WithCancel(t.Context())
	defer stop()
	q.Work(ctx, time.Millisecond, func(ctx context.Context, _ Message) error {
		stop()
		return ctx.Err()
	})
	if left, err := q.redis.Exists(t.Context(), q.keys...).Result(); err != nil || left != 0 {
		t.Fatalf("%d keys are left, %v", left, err)
	}
}

func TestBadSettingsAreRefused(t *testing.T) {
	for _, config := range []Config{{}, {Name: "q", MaxDeliveries: 1}} {
		if _, err := New(nil, config); err == nil {
			t.Errorf("%v was accepted", config)
		}
	}
}

func BenchmarkSendAndProcess(b *testing.B) {
	q := open(b)
	for b.Loop() {
		must(b, q.Send(b.Context(), "m1", "Leeds"))
		must(b, q.Process(b.Context(), func(context.Context, Message) error { return nil }))
	}
}
