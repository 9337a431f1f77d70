package peer

import (
	"context"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"net"
	"sync"
	"sync/atomic"
	"time"

	"github.com/usherhq/usher/raftfsm/telemetry"
)

const (
	handshakeTimeout = 5 * time.Second // for the header to arrive and its group to accept the connection
	maxPending       = 256             // connections in their handshake; more are closed at once
)

var (
	ErrNoPort       = errors.New("this node is standalone and does not connect to other nodes")
	ErrUnknownGroup = errors.New("the called node does not have this group")

	// errNoCluster is transient: callers try again.
	errNoCluster = fmt.Errorf("%w: the called node is in no cluster yet", ErrStranger)

	errPortClosed     = fmt.Errorf("the peer listener is closed: %w", net.ErrClosed)
	errManyHandshakes = errors.New("too many connections are in their handshake")
)

// Mux carries all traffic between nodes over one port.
type Mux struct {
	ln        net.Listener // nil: a single node without a port
	dial      DialFunc
	security  Security // nil: plaintext
	self      atomic.Pointer[Identity]
	allow     atomic.Pointer[AllowFunc]
	logger    *slog.Logger
	handshake time.Duration
	slots     chan struct{}

	ctx    context.Context
	cancel context.CancelFunc
	wg     sync.WaitGroup

	mu     sync.Mutex
	layers map[route]*Layer
	conns  map[net.Conn]struct{} // connections in their handshake
	closed bool
}

type Option func(*Mux)

// WithDial replaces DialTCP as the function that dials a node, whose address is its id. The function may be
// called from any goroutine and must obey its context.
func WithDial(d DialFunc) Option { return func(m *Mux) { m.dial = d } }

func WithIdentity(id Identity) Option { return func(m *Mux) { m.SetIdentity(id) } }

func WithSecurity(s Security) Option { return func(m *Mux) { m.security = s } }

func WithLogger(l *slog.Logger) Option { return func(m *Mux) { m.logger = telemetry.Throttle(l) } }

// NewMux serves ln, which Close closes. With a nil ln the node has no peers: nothing is accepted or dialed.
func NewMux(ln net.Listener, opts ...Option) *Mux {
	m := &Mux{
		ln: ln, dial: DialTCP, logger: slog.New(slog.DiscardHandler), handshake: handshakeTimeout,
		slots:  make(chan struct{}, maxPending),
		layers: map[route]*Layer{}, conns: map[net.Conn]struct{}{},
	}
	m.ctx, m.cancel = context.WithCancel(context.Background())
	m.SetIdentity(Identity{})
	for _, o := range opts {
		o(m)
	}
	if ln != nil {
		m.wg.Go(m.accept)
	}
	return m
}

func (m *Mux) addr() net.Addr {
	if m.ln == nil {
		return localAddr{}
	}
	return m.ln.Addr()
}

// Close closes the port, all layers and the connections still in their handshake, and waits for its goroutines.
func (m *Mux) Close() error {
	m.mu.Lock()
	first := !m.closed
	m.closed = true
	m.cancel()
	for c := range m.conns {
		c.Close()
	}
	m.mu.Unlock()
	var err error
	if first && m.ln != nil {
		err = m.ln.Close()
	}
	m.wg.Wait()
	return err
}

func (m *Mux) accept() {
	var delay time.Duration
	for {
		c, err := m.ln.Accept()
		if err == nil {
			delay = 0
			m.admit(c)
			continue
		}
		if m.ctx.Err() != nil || errors.Is(err, net.ErrClosed) {
			return
		}
		// Out of file descriptors, or a handshake in ln failed. Both are transient.
		delay = min(max(5*time.Millisecond, 2*delay), time.Second)
		m.logger.Error("usher: connections from other nodes cannot be accepted", "err", err, "retry_in", delay)
		select {
		case <-m.ctx.Done():
			return
		case <-time.After(delay):
		}
	}
}

func (m *Mux) admit(c net.Conn) {
	select {
	case m.slots <- struct{}{}:
	default:
		m.refuse(c, "", errManyHandshakes)
		return
	}
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.closed {
		c.Close()
		<-m.slots
		return
	}
	m.conns[c] = struct{}{}
	m.wg.Go(func() {
		defer func() { <-m.slots }()
		if node, err := m.handleConn(c); err != nil {
			m.refuse(c, node, err)
		}
	})
}

func (m *Mux) refuse(c net.Conn, node string, err error) {
	c.Close()
	if m.ctx.Err() != nil {
		return
	}
	from, _, splitErr := net.SplitHostPort(c.RemoteAddr().String())
	if splitErr != nil {
		from = c.RemoteAddr().String()
	}
	level := slog.LevelWarn
	if isRoutine(err) {
		level = slog.LevelDebug
	}
	m.logger.Log(m.ctx, level, "usher: a connection from another node was refused", "peer", node, "from", from, "err", err)
}

// isRoutine reports whether this node is still starting, or the caller only probed the port.
func isRoutine(err error) bool {
	return errors.Is(err, errNoCluster) || errors.Is(err, ErrUnknownGroup) || errors.Is(err, io.EOF)
}
