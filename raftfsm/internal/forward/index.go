package forward

import (
	"context"
	"encoding/binary"
	"fmt"
	"sync"
	"time"

	"github.com/usherhq/usher/raftfsm/internal/peer"
	"github.com/usherhq/usher/raftfsm/outcome"
	"github.com/usherhq/usher/raftfsm/wire"
)

// A read-index request is the group (2 bytes, little-endian) and the flag linearizable (1). The response is the index (8).

const indexTimeout = 5 * time.Second

// indexRequests lets many readers share one index request. Readers that arrive while a request is in flight share the
// next one, because the leader may have responded to the current one before they arrived.
type indexRequests struct {
	calls *peer.Calls
	mu    sync.Mutex
	next  map[indexKey]*indexRequest // not sent yet
	busy  map[indexKey]bool          // a goroutine sends requests for this key
}

type indexKey struct {
	node         string
	group        int
	linearizable bool
}

type indexRequest struct {
	done  chan struct{} // closed when index and err are set
	index uint64
	err   error
}

func newIndexRequests(calls *peer.Calls) *indexRequests {
	return &indexRequests{calls: calls, next: make(map[indexKey]*indexRequest), busy: make(map[indexKey]bool)}
}

// readIndex returns the response to an index request that is sent after this call.
func (s *indexRequests) readIndex(ctx context.Context, k indexKey) (uint64, error) {
	request, err := s.join(k)
	if err != nil {
		return 0, err
	}
	select {
	case <-request.done:
		return request.index, request.err
	case <-ctx.Done():
		return 0, ctx.Err()
	}
}

func (s *indexRequests) join(k indexKey) (*indexRequest, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if request := s.next[k]; request != nil {
		return request, nil
	}
	if !s.busy[k] {
		if !s.calls.Go(func() { s.run(k) }) {
			return nil, outcome.ErrClosed
		}
		s.busy[k] = true
	}
	request := &indexRequest{done: make(chan struct{})}
	s.next[k] = request
	return request, nil
}

func (s *indexRequests) run(k indexKey) {
	for {
		s.mu.Lock()
		request := s.next[k]
		delete(s.next, k)
		if request == nil {
			delete(s.busy, k)
			s.mu.Unlock()
			return
		}
		s.mu.Unlock()

		ctx, cancel := context.WithTimeout(s.calls.Context(), indexTimeout)
		request.index, request.err = s.send(ctx, k)
		cancel()
		close(request.done)
	}
}

func (s *indexRequests) send(ctx context.Context, k indexKey) (uint64, error) {
	reply, err := s.calls.Call(ctx, k.node, CallReadIndex, wire.PutBool(wire.PutU16(nil, uint16(k.group)), k.linearizable))
	if err != nil {
		return 0, lostBatch(k.node, err)
	}
	if len(reply) != 8 {
		return 0, fmt.Errorf("%w: node %q responded with an index of %d bytes", outcome.ErrNoQuorum, k.node, len(reply))
	}
	return binary.LittleEndian.Uint64(reply), nil
}

// ReadIndexRequest decodes the request that ReadIndex sends.
func ReadIndexRequest(body []byte) (group int, linearizable bool, err error) {
	if len(body) != 3 || body[2] > 1 {
		return 0, false, fmt.Errorf("usher: an index request has the invalid length %d", len(body))
	}
	return int(binary.LittleEndian.Uint16(body)), body[2] == 1, nil
}
