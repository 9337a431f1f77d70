package raftnet

import (
	"time"

	"github.com/hashicorp/raft"
)

// AnnounceCommit tells a follower the commit index now. Without new entries Raft would do so only after its CommitTimeout, which
// is too late for a read that waits on the follower. It does nothing if the follower is being sent something else, or is still
// catching up.
func (t *Transport) AnnounceCommit(id raft.ServerID) {
	r := t.cfg.Raft()
	found, ok := t.pipelines.Load(id)
	if r == nil || !ok {
		return
	}
	pipeline := found.(*safePipeline)

	select {
	case pipeline.sending <- struct{}{}:
		defer func() { <-pipeline.sending }()
	default:
		return
	}

	req := pipeline.last.empty
	committed := min(r.CommitIndex(), req.PrevLogEntry)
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
	// minIdle separates two kinds of repeated request. An idle leader's come after each CommitTimeout, which is always longer,
	// and can be dropped. During a leadership transfer they come without a pause, and must be sent, or Raft would spin instead of
	// waiting for the network.
	minIdle = 2 * time.Millisecond
)

type lastSent struct {
	// empty is the request without entries that would follow the last request. Its Term is 0 if there was no request yet.
	empty          raft.AppendEntriesRequest
	at             time.Time
	lostHeartbeats uint64 // the transport's count when the last request was sent
}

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

// isRepeatedBy reports whether req would tell the follower nothing new. Only sending reveals a broken connection, so it is false
// after repeatAfter, and after a failed heartbeat, when the follower may have restarted.
func (s *lastSent) isRepeatedBy(req *raft.AppendEntriesRequest, lostHeartbeats uint64) bool {
	hasNews := len(req.Entries) > 0 || req.LeaderCommitIndex != s.empty.LeaderCommitIndex
	return !hasNews && lostHeartbeats == s.lostHeartbeats && time.Since(s.at) < repeatAfter
}
