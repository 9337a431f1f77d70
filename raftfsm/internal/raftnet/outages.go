package raftnet

import (
	"io"
	"slices"
	"sync"
	"time"

	"github.com/hashicorp/raft"
)

const (
	// promptFailures is how many calls in a row fail without waiting, so that a reset connection is replaced at once. It must be
	// at least two, for the reason given at RetryNow.
	promptFailures  = 2
	replicationPoll = 100 * time.Millisecond
)

// outages lets replication resume as soon as a peer is back. After each failed call with entries or a snapshot, Raft doubles its
// backoff, up to 10.24 s, and a successful heartbeat does not end it. So the transport holds a failed call back until the peer
// responds to a heartbeat again, which keeps the backoff short.
//
// The zero value is ready, and safe for concurrent use.
type outages struct {
	mu    sync.Mutex
	peers map[raft.ServerID]*outage
}

type outage struct {
	failures int
	ended    chan struct{}
}

// noteFailure returns a channel that is closed at the end of the outage, or nil if the call should not wait.
func (o *outages) noteFailure(id raft.ServerID) <-chan struct{} {
	o.mu.Lock()
	defer o.mu.Unlock()
	if o.peers == nil {
		o.peers = map[raft.ServerID]*outage{}
	}
	current := o.peers[id]
	if current == nil {
		current = &outage{ended: make(chan struct{})}
		o.peers[id] = current
	}
	current.failures++
	if current.failures <= promptFailures {
		return nil
	}
	return current.ended
}

func (o *outages) end(id raft.ServerID) {
	o.mu.Lock()
	defer o.mu.Unlock()
	if current := o.peers[id]; current != nil {
		close(current.ended)
		delete(o.peers, id)
	}
}

// RetryNow ends the wait for a peer. It must be called after a leadership transfer to that peer has failed. The transfer leaves a
// request in the queue of Raft's goroutine for that peer, and Raft refuses all writes until the goroutine has taken it. The
// goroutine does so after at most two more failed calls, which do not wait once the outage has been ended.
func (t *Transport) RetryNow(id raft.ServerID) { t.outages.end(id) }

// awaitReturn holds a failed call back until the peer responds again, or Raft no longer replicates to it in this term.
func (t *Transport) awaitReturn(id raft.ServerID, term uint64) {
	ended := t.outages.noteFailure(id)
	if ended == nil {
		return
	}
	poll := time.NewTicker(replicationPoll)
	defer poll.Stop()
	for replicatesTo(t.cfg.Raft(), id, term) {
		select {
		case <-poll.C:
		case <-ended:
			return
		case <-t.cutCh:
			return
		case <-t.stop:
			return
		}
	}
}

func replicatesTo(r *raft.Raft, id raft.ServerID, term uint64) bool {
	if r == nil || r.State() != raft.Leader || r.CurrentTerm() != term {
		return false
	}
	return slices.ContainsFunc(r.GetConfiguration().Configuration().Servers, func(s raft.Server) bool { return s.ID == id })
}

// releaseSnapshot closes a snapshot that could not be sent. An outage can last for days, and an open file would keep the snapshot
// on the disk after its deletion, with any personal data that was erased since.
func releaseSnapshot(data io.Reader) {
	if file, ok := data.(io.Closer); ok {
		_ = file.Close() // Raft closes it again, and ignores that error
	}
}
