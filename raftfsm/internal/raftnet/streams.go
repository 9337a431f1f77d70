package raftnet

import (
	"net"
	"sync"
	"time"

	"github.com/hashicorp/raft"
)

// streams is a stream layer that can cut its connections: close them all, and allow no more. Raft's transport closes only those
// in its pool, so an accepted connection would occupy a goroutine until the peer hangs up.
type streams struct {
	raft.StreamLayer

	mu     sync.Mutex
	conns  map[*streamConn]struct{}
	cutErr error
	closed bool
}

func newStreams(layer raft.StreamLayer) *streams {
	return &streams{StreamLayer: layer, conns: map[*streamConn]struct{}{}}
}

// Accept waits for a connection. After cut it closes each new one and keeps waiting, until Close.
func (s *streams) Accept() (net.Conn, error) {
	for {
		c, err := s.StreamLayer.Accept()
		if err != nil {
			return nil, err
		}
		tracked, err := s.add(c)
		if err == nil {
			return tracked, nil
		}
		if s.isClosed() {
			return nil, err
		}
	}
}

func (s *streams) Dial(address raft.ServerAddress, timeout time.Duration) (net.Conn, error) {
	if err := s.cutError(); err != nil {
		return nil, err
	}
	c, err := s.StreamLayer.Dial(address, timeout)
	if err != nil {
		return nil, err
	}
	return s.add(c)
}

func (s *streams) Close() error {
	s.mu.Lock()
	s.closed = true
	s.mu.Unlock()
	s.cut(net.ErrClosed)
	return s.StreamLayer.Close()
}

func (s *streams) cut(err error) {
	s.mu.Lock()
	if s.cutErr == nil {
		s.cutErr = err
	}
	conns := s.conns
	s.conns = map[*streamConn]struct{}{}
	s.mu.Unlock()
	for c := range conns {
		c.Conn.Close()
	}
}

func (s *streams) add(c net.Conn) (net.Conn, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.cutErr != nil {
		c.Close()
		return nil, s.cutErr
	}
	tracked := &streamConn{Conn: c, owner: s}
	s.conns[tracked] = struct{}{}
	return tracked, nil
}

func (s *streams) cutError() error {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.cutErr
}

func (s *streams) isClosed() bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.closed
}

type streamConn struct {
	net.Conn
	owner *streams
}

func (c *streamConn) Close() error {
	c.owner.mu.Lock()
	delete(c.owner.conns, c)
	c.owner.mu.Unlock()
	return c.Conn.Close()
}
