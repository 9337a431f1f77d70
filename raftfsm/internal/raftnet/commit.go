package raftnet

import (
	"time"

	"github.com/hashicorp/raft"
)

// This file decides when a follower is told the commit index. Every request with new entries carries that index. When there are
// no new entries, Raft sends an empty request after every CommitTimeout. That is too late for a follower on which a read is
// waiting, so AnnounceCommit sends the request early. It is also wasted while the index stays the same, so lastSent recognizes
// such repetitions. Both work on the follower's pipeline, the connection over which the leader sends requests without waiting for
// responses.

// AnnounceCommit sends a follower the request that Raft would send after its CommitTimeout. It does nothing if the follower has been
// told the commit index, is being sent something else, or is still catching up.
func (t *Transport) AnnounceCommit(id raft.ServerID) {
	r := t.cfg.Raft()
	found, ok := t.pipelines.Load(id)
	if r == nil || !ok {
		return
	}
	pipeline := found.(*safePipeline)

	// Take the pipeline's lock, unless a send is in progress.
	select {
	case pipeline.sending <- struct{}{}:
		defer func() { <-pipeline.sending }()
	default:
		return
	}

	// Repeat the last request without its entries, with the new commit index.
	req := pipeline.last.empty
	committed := min(r.CommitIndex(), req.PrevLogEntry) // only entries that the follower was sent
	// The term is read after the index. If it is still that of the pipeline, no other leader has replaced the entries that were sent.
	if committed <= req.LeaderCommitIndex || r.CurrentTerm() != req.Term {
		return
	}
	req.LeaderCommitIndex = committed
	_, _ = pipeline.send(&req, new(raft.AppendEntriesResponse)) // after an error, Raft's next request fails too
}

const (
	// repeatAfter is the longest time for which an idle pipeline sends nothing.
	repeatAfter = 2 * time.Second
	// minIdle separates two kinds of repeated request. An idle leader repeats its request after each CommitTimeout, which is always
	// longer than minIdle, and those repeats can be dropped. During a leadership transfer, Raft repeats it without a pause until the
	// follower has caught up. Those repeats must be sent, or Raft would spin instead of waiting for the network.
	minIdle = 2 * time.Millisecond
)

// lastSent is the last request that a pipeline has sent.
type lastSent struct {
	// empty is the request without entries that would follow the last request. Its Term is 0 if there was no request yet.
	empty          raft.AppendEntriesRequest
	at             time.Time // when the last request was sent
	lostHeartbeats uint64    // the transport's count of failed heartbeats at that time
}

// set records that req is being sent.
func (s *lastSent) set(req *raft.AppendEntriesRequest, lostHeartbeats uint64) {
	s.empty = *req
	s.at = time.Now()
	s.lostHeartbeats = lostHeartbeats
	s.empty.Entries = nil
	if n := len(req.Entries); n > 0 {
		s.empty.PrevLogEntry = req.Entries[n-1].Index
		s.empty.PrevLogTerm = req.Entries[n-1].Term
	}
}

// isRepeatedBy reports whether req would tell the follower nothing new. Only sending a request reveals a broken connection. So
// req never counts as a repetition if a heartbeat has failed since the last request, because the follower may have restarted, or
// if repeatAfter has passed.
func (s *lastSent) isRepeatedBy(req *raft.AppendEntriesRequest, lostHeartbeats uint64) bool {
	hasNews := len(req.Entries) > 0 || req.LeaderCommitIndex != s.empty.LeaderCommitIndex
	return !hasNews && lostHeartbeats == s.lostHeartbeats && time.Since(s.at) < repeatAfter
}
