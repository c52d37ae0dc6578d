// Package pool keeps a bounded number of connections open, and lends each to one caller at a time.
package pool

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"net"
	"slices"
	"sync"
	"time"
)

var (
	// ErrBusy means that no connection became free in time. Nothing was sent.
	ErrBusy = errors.New("all connections are in use")
	// ErrClosed means that the pool is closed.
	ErrClosed = errors.New("the pool is closed")
)

// Config has the limits of a Pool. All are required.
type Config struct {
	Dial        func(ctx context.Context) (net.Conn, error)
	Size        int           // the most connections that are open, in use or idle
	MaxWait     time.Duration // for a free connection; well below the callers' deadlines
	IdleTimeout time.Duration // shorter than that of the server, and of everything on the path
	Lifetime    time.Duration // a connection of this age is not lent again
}

// A Conn is a connection with its buffer. The buffer stays with it, since it may have read ahead.
type Conn struct {
	net.Conn
	Reader *bufio.Reader

	expires time.Time // the end of its lifetime
	stale   time.Time // while it is idle: when it must be closed
	closer  *time.Timer
}

// A Pool is safe for concurrent use.
type Pool struct {
	config Config
	// A caller puts a value here before it takes or opens a connection, and removes it after it
	// has returned or closed that. Callers that wait on a channel are served in their order.
	slots  chan struct{}
	closed chan struct{}

	mu   sync.Mutex
	idle []*Conn // the one that was returned last is at the end
}

// New returns a pool that opens its connections when they are first needed.
func New(config Config) (*Pool, error) {
	switch {
	case config.Dial == nil:
		return nil, errors.New("pool: Dial is missing")
	case config.Size < 1:
		return nil, errors.New("pool: Size must be at least 1")
	case min(config.MaxWait, config.IdleTimeout, config.Lifetime) <= 0:
		return nil, errors.New("pool: MaxWait, IdleTimeout and Lifetime must be above zero")
	}
	slots := make(chan struct{}, config.Size)
	return &Pool{config: config, slots: slots, closed: make(chan struct{})}, nil
}

// Do lends a connection to use, which must not keep it. When ctx ends, its reads and writes fail.
// The connection is kept only if use returns nil, which promises that it has read all answers.
func (p *Pool) Do(ctx context.Context, use func(*Conn) error) error {
	conn, err := p.Get(ctx)
	if err != nil {
		return err
	}
	isClean := false
	// This also runs after a panic, so no connection leaks.
	defer func() { p.Put(conn, isClean) }()
	// A deadline in the past wakes a read or a write that is blocked.
	stop := context.AfterFunc(ctx, func() { _ = conn.SetDeadline(time.Unix(1, 0)) })
	defer stop()
	if err := use(conn); err != nil {
		// The answer may still come, and the next caller would take it for its own.
		return errors.Join(err, ctx.Err())
	}
	// If it is too late to stop, that deadline could hit the next caller.
	isClean = stop()
	return nil
}

// Get borrows a connection, which must be given to Put exactly once. Prefer Do.
func (p *Pool) Get(ctx context.Context) (conn *Conn, err error) {
	select {
	case p.slots <- struct{}{}:
	case <-time.After(p.config.MaxWait):
		return nil, ErrBusy
	case <-ctx.Done():
		return nil, fmt.Errorf("wait for a connection: %w", ctx.Err())
	case <-p.closed:
		return nil, ErrClosed
	}
	defer func() {
		if conn == nil {
			<-p.slots
		}
	}()
	// A select chooses at random among the cases that are ready.
	if p.isClosed() {
		return nil, ErrClosed
	}
	if ctx.Err() != nil {
		return nil, fmt.Errorf("wait for a connection: %w", ctx.Err())
	}
	if conn := p.takeIdle(); conn != nil {
		return conn, nil
	}
	return p.dial(ctx)
}

func (p *Pool) dial(ctx context.Context) (*Conn, error) {
	raw, err := p.config.Dial(ctx)
	if err != nil {
		return nil, fmt.Errorf("open a connection: %w", err)
	}
	// Connections that were opened together should not all expire together.
	lifetime := p.config.Lifetime - rand.N(p.config.Lifetime/10+1)
	return &Conn{Conn: raw, Reader: bufio.NewReader(raw), expires: time.Now().Add(lifetime)}, nil
}

// takeIdle prefers the connection that was used last, so that spare ones reach their timeout.
func (p *Pool) takeIdle() *Conn {
	p.mu.Lock()
	defer p.mu.Unlock()
	for len(p.idle) > 0 {
		last := len(p.idle) - 1
		conn := p.idle[last]
		p.idle = slices.Delete(p.idle, last, last+1)
		conn.closer.Stop()
		// After a pause of the process, a caller may get here before the timer.
		if time.Now().Before(conn.stale) {
			return conn
		}
		_ = conn.Close()
	}
	return nil
}

// Put returns a connection. It is clean if every request on it was sent, and every answer read,
// in full. Any other is closed.
func (p *Pool) Put(conn *Conn, isClean bool) {
	defer func() { <-p.slots }()
	p.mu.Lock()
	defer p.mu.Unlock()
	// Bytes that the caller has left in the buffer would begin the next caller's answer.
	isClean = isClean && conn.Reader.Buffered() == 0
	keep := min(p.config.IdleTimeout, time.Until(conn.expires))
	if !isClean || keep <= 0 || p.isClosed() || conn.SetDeadline(time.Time{}) != nil {
		_ = conn.Close()
		return
	}
	conn.stale = time.Now().Add(keep)
	conn.closer = time.AfterFunc(keep, func() { p.closeIfIdle(conn) })
	p.idle = append(p.idle, conn)
}

func (p *Pool) closeIfIdle(conn *Conn) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if index := slices.Index(p.idle, conn); index >= 0 {
		p.idle = slices.Delete(p.idle, index, index+1)
		_ = conn.Close()
	}
}

// Stats counts the connections. If inUse does not fall when the traffic does, you have a leak.
func (p *Pool) Stats() (inUse, idle int) {
	p.mu.Lock()
	defer p.mu.Unlock()
	return len(p.slots), len(p.idle)
}

// Close closes the idle connections, and ends all waits. The others are closed on their return.
func (p *Pool) Close() {
	p.mu.Lock()
	defer p.mu.Unlock()
	if !p.isClosed() {
		close(p.closed)
	}
	for _, conn := range p.idle {
		conn.closer.Stop()
		_ = conn.Close()
	}
	p.idle = nil
}

func (p *Pool) isClosed() bool {
	select {
	case <-p.closed:
		return true
	default:
		return false
	}
}
