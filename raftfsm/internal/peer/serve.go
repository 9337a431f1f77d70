package peer

import (
	"bufio"
	"context"
	"errors"
	"io"
	"sync"
	"time"
)

const (
	maxQueuedReplies  = 1 << 14
	sendHeaderTimeout = 5 * time.Second
	// nonMemberTimeout is how long a node outside the cluster may keep its connection.
	nonMemberTimeout = time.Minute
)

var errManyConns = errors.New("too many connections from other nodes")

// Serve starts to accept calls from peers. Call it once.
func (cs *Calls) Serve() {
	cs.Go(func() {
		for {
			c, err := cs.layer.accept()
			if err != nil {
				return
			}
			s := &servedConn{owner: cs, conn: c, out: newFrameWriter(c, maxQueuedReplies, MaxReply), slots: make(chan struct{}, maxHandlersPerConn)}
			if !cs.Go(s.run) {
				c.Close()
			}
		}
	})
}

// servedConn is the called node's end of a connection.
type servedConn struct {
	owner    *Calls
	conn     *inbound
	out      *frameWriter
	slots    chan struct{}
	handlers sync.WaitGroup
}

func (s *servedConn) run() {
	defer s.conn.Close()
	if err := s.register(); err != nil {
		s.report(err)
		return
	}
	defer s.unregister()
	if s.conn.notMemberErr == nil {
		if l, err := s.owner.link(s.conn.hello.from.Node); err == nil {
			l.resetBackoff()
		}
	}
	ctx, cancel := context.WithCancel(s.owner.ctx)
	defer cancel()

	if err := s.sendHeader(); err != nil {
		s.report(err)
		return
	}
	writerDone := make(chan struct{})
	go func() {
		defer close(writerDone)
		s.report(s.out.run())
		s.conn.Close() // no more responses can be sent
	}()

	s.report(s.read(ctx))
	cancel()
	s.handlers.Wait()
	s.out.finish()
	<-writerDone
}

func (s *servedConn) sendHeader() error {
	if err := s.conn.SetWriteDeadline(time.Now().Add(sendHeaderTimeout)); err != nil {
		return err
	}
	if s.conn.notMemberErr != nil {
		if err := s.conn.SetReadDeadline(time.Now().Add(nonMemberTimeout)); err != nil {
			return err
		}
	}
	_, err := s.conn.Write(headerOf(&hello{route: s.conn.hello.route, from: s.owner.mux.identity(), to: s.conn.hello.from.Node}))
	return err
}

func (s *servedConn) register() error {
	cs := s.owner
	cs.mu.Lock()
	defer cs.mu.Unlock()
	switch {
	case cs.closed:
		return ErrClosed
	case len(cs.conns) >= maxServedConns:
		return errManyConns
	}
	cs.conns[s] = struct{}{}
	return nil
}

func (s *servedConn) unregister() {
	s.owner.mu.Lock()
	defer s.owner.mu.Unlock()
	delete(s.owner.conns, s)
}

// drain accepts no more calls. Those that are being handled still complete.
func (s *servedConn) drain() {
	if err := s.conn.SetReadDeadline(time.Unix(1, 0)); err != nil { // a deadline in the past ends the blocked read
		s.conn.Close()
	}
}

// report logs why the connection has ended, unless that is routine.
func (s *servedConn) report(err error) {
	if err == nil || s.owner.ctx.Err() != nil {
		return
	}
	if errors.Is(err, io.EOF) || errors.Is(err, errConnEnded) {
		return
	}
	s.owner.logger.Debug("usher: the connection with a peer's calls has ended", "peer", s.conn.hello.from.Node, "remote", s.conn.RemoteAddr().String(), "err", err)
}

func (s *servedConn) read(ctx context.Context) error {
	in := bufio.NewReaderSize(s.conn, 64<<10)
	for {
		f, err := readFrame(in)
		if err != nil {
			return err
		}
		if err := s.handle(ctx, &f); err != nil {
			return err
		}
	}
}
