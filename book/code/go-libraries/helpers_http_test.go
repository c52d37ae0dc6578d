package libraries

import (
	"context"
	"io"
	"net"
	"net/http"
	"sync"
	"syscall"
	"testing"
	"time"
)

// pipeListener is a port in memory, because a real socket would stop the fake clock.
type pipeListener struct {
	conns  chan net.Conn
	closed chan struct{}
	once   sync.Once
}

func newPipeListener() *pipeListener {
	return &pipeListener{conns: make(chan net.Conn), closed: make(chan struct{})}
}

func (l *pipeListener) Addr() net.Addr { return &net.UnixAddr{Name: "pipe"} }

func (l *pipeListener) Accept() (net.Conn, error) {
	select {
	case conn := <-l.conns:
		return conn, nil
	case <-l.closed:
		return nil, net.ErrClosed
	}
}

func (l *pipeListener) Close() error {
	l.once.Do(func() { close(l.closed) })
	return nil
}

func (l *pipeListener) dial(context.Context, string, string) (net.Conn, error) {
	client, server := net.Pipe()
	select {
	case l.conns <- server:
		return client, nil
	case <-l.closed:
		return nil, syscall.ECONNREFUSED
	}
}

// get fetches a whole page over a new connection.
func (l *pipeListener) get(client *http.Client) error {
	client.Transport = &http.Transport{DialContext: l.dial, DisableKeepAlives: true}
	reply, err := client.Get("http://pipe/")
	if err != nil {
		return err
	}
	defer reply.Body.Close()
	return errorOf(io.ReadAll(reply.Body))
}

func serveInMemory(t *testing.T, server *http.Server) *pipeListener {
	listener := newPipeListener()
	go server.Serve(listener)
	t.Cleanup(func() { server.Close() })
	return listener
}

// slowPage sends its header at once, and its end after the given time.
func slowPage(duration time.Duration) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		http.NewResponseController(w).Flush()
		work(r.Context(), duration)
	}
}
