package registry_test

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"demos/service-registry/registry"
)

const lease = 9 * time.Second

// A network leads to a registry without sockets, so that synctest controls the time.
type network struct {
	server atomic.Pointer[registry.Server]
	isCut  atomic.Bool
}

func (n *network) RoundTrip(r *http.Request) (*http.Response, error) {
	if n.isCut.Load() {
		return nil, errors.New("the network is cut")
	}
	recorder := httptest.NewRecorder()
	n.server.Load().ServeHTTP(recorder, r.Clone(r.Context()))
	return recorder.Result(), nil
}

func (n *network) client() registry.Client {
	return registry.Client{URL: "http://registry", Transport: n}
}

func (n *network) startRegistry(t testing.TB) {
	server, err := registry.NewServer(lease)
	if err != nil {
		t.Fatal(err)
	}
	n.server.Store(server)
	go server.Run(t.Context())
}

func instance(id string) registry.Instance {
	return registry.Instance{Service: "prices", ID: id, Address: id + ":80"}
}

// A world has a registry, a watcher, and the instances a and b. Only b uses the side network.
type world struct {
	main, side network
	watcher    *registry.Watcher
	stop       map[string]context.CancelFunc
}

func inWorld(t *testing.T, test func(*testing.T, *world)) {
	synctest.Test(t, func(t *testing.T) {
		w := &world{stop: map[string]context.CancelFunc{}}
		w.restart(t)
		for id, network := range map[string]*network{"a": &w.main, "b": &w.side} {
			ctx, stop := context.WithCancel(t.Context())
			w.stop[id] = stop
			go network.client().Keep(ctx, instance(id))
		}
		w.watcher = registry.NewWatcher(w.main.client(), "prices")
		go w.watcher.Run(t.Context())
		<-w.watcher.Ready()
		w.expect(t, 2*lease+time.Millisecond, "a b")
		test(t, w)
	})
}

func (w *world) restart(t *testing.T) {
	w.main.startRegistry(t)
	w.side.server.Store(w.main.server.Load())
}

func (w *world) expect(t *testing.T, after time.Duration, want string) {
	t.Helper()
	time.Sleep(after)
	synctest.Wait()
	var ids []string
	for _, instance := range w.watcher.Instances() {
		ids = append(ids, instance.ID)
	}
	if got := strings.Join(ids, " "); got != want {
		t.Fatalf("the copy has %q, want %q", got, want)
	}
}

func TestASilentInstanceExpiresAndRegistersAgain(t *testing.T) {
	inWorld(t, func(t *testing.T, w *world) {
		w.side.isCut.Store(true)
		w.expect(t, lease*2/3, "a b")
		w.expect(t, lease*2/3, "a")
		w.side.isCut.Store(false)
		w.expect(t, lease/3, "a b")
	})
}

func TestAGoodbyeArrivesAtOnceButNeverEmptiesTheCopy(t *testing.T) {
	inWorld(t, func(t *testing.T, w *world) {
		w.stop["a"]()
		w.expect(t, 0, "b")
		w.stop["b"]()
		w.expect(t, lease, "b")
	})
}

func TestANewRegistryRemovesNobodyDuringItsFirstLease(t *testing.T) {
	inWorld(t, func(t *testing.T, w *world) {
		w.side.isCut.Store(true)
		w.restart(t)
		w.expect(t, lease*2/3, "a b")
		w.expect(t, lease, "a")
	})
}

func TestADeafRegistryExpiresNobody(t *testing.T) {
	inWorld(t, func(t *testing.T, w *world) {
		w.main.isCut.Store(true)
		w.side.isCut.Store(true)
		w.expect(t, 5*lease, "a b")
		w.main.isCut.Store(false)
		w.expect(t, lease/2, "a b")
		w.expect(t, lease, "a")
	})
}

func TestBadInputIsRefused(t *testing.T) {
	if _, err := registry.NewServer(0); err == nil {
		t.Error("a lease of zero was accepted")
	}
	var n network
	n.startRegistry(t)
	nowhere := registry.Instance{Service: "prices", ID: "a"}
	if _, err := n.client().Register(t.Context(), nowhere); err == nil {
		t.Error("an instance without an address was accepted")
	}
}

func TestAnInstanceThatReusesAnIDGetsItsNewAddressListed(t *testing.T) {
	var n network
	n.startRegistry(t)
	self := instance("a")
	for _, self.Address = range []string{"old:80", "new:80"} {
		if _, err := n.client().Heartbeat(t.Context(), self); err != nil {
			t.Fatal(err)
		}
	}
	list, err := n.client().List(t.Context(), "prices", "")
	if err != nil || len(list.Instances) != 1 || list.Instances[0] != self {
		t.Fatalf("got %v with error %v, want only %v", list.Instances, err, self)
	}
}

func BenchmarkHeartbeat(b *testing.B) {
	var n network
	n.startRegistry(b)
	for i := 0; b.Loop(); i++ {
		if _, err := n.client().Heartbeat(b.Context(), instance(fmt.Sprint(i%100))); err != nil {
			b.Fatal(err)
		}
	}
}
