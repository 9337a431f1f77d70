package raftnet

import (
	"errors"
	"io"

	"github.com/hashicorp/raft"
)

// Retransmitted entries and snapshots must not reach Raft. A leader that has missed a replica's responses sends again what the
// replica already has. Raft copes with that only while both logs still reach back that far. Otherwise the leader ends up sending
// a snapshot, and Raft installs it even if the replica is further ahead: it takes the state back in time, deletes the later
// entries, which it has acknowledged, and panics when it misses them. The Raft paper has the replica keep them (figure 13, step
// 6).

var errHasSnapshot = errors.New("this replica already has the snapshot's entries")

// skipApplied removes from a request the entries that this replica has already applied. Its log may no longer have them, and Raft
// would then reject the request. They need no comparison: they are committed, so they match the entries of any leader that Raft
// accepts.
func (t *Transport) skipApplied(req *raft.AppendEntriesRequest) {
	r := t.cfg.Raft()
	if r == nil || isHeartbeat(req) {
		return
	}
	applied := r.AppliedIndex()
	if req.PrevLogEntry > applied {
		return
	}

	// After the install of a snapshot, Raft's last index can refer to entries that are no longer in the log on disk. The replica
	// is then stuck, so leave the request alone. The leader will keep sending snapshots, which InstallWatch reports.
	if raftLast := r.LastIndex(); raftLast > applied {
		if stored, err := t.cfg.Log.LastIndex(); err != nil || stored < raftLast {
			return
		}
	}

	end := req.PrevLogEntry + uint64(len(req.Entries))
	appliedCount := min(applied, end) - req.PrevLogEntry
	req.Entries = req.Entries[appliedCount:]

	// With these fields zero, Raft compares no previous entry.
	req.PrevLogEntry = 0
	req.PrevLogTerm = 0
	req.LeaderCommitIndex = min(req.LeaderCommitIndex, end) // this replica's entries after end may be a deposed leader's
}

func (t *Transport) hasSnapshot(req *raft.InstallSnapshotRequest) bool {
	r := t.cfg.Raft()
	if r == nil || req.Term != r.CurrentTerm() {
		return false
	}
	if req.LastLogIndex <= r.AppliedIndex() {
		return true
	}
	var last raft.Log
	return t.cfg.Log.GetLog(req.LastLogIndex, &last) == nil && last.Term == req.LastLogTerm
}

func (t *Transport) handleSnapshot(rpc raft.RPC, req *raft.InstallSnapshotRequest) {
	needed := !t.hasSnapshot(req)
	if needed {
		rpc.Reader = &recheck{Reader: rpc.Reader, isRedundant: func() bool { return t.hasSnapshot(req) }}
	}
	if t.cfg.Installing != nil {
		rpc.Reader = t.cfg.Installing(req, rpc.Reader, needed)
	}
	if needed {
		t.forward(rpc)
		return
	}
	t.respond(rpc, &raft.InstallSnapshotResponse{ProtocolVersion: req.ProtocolVersion, Term: req.Term, Success: true}, nil)
}

// recheck checks again, at the first Read, whether a snapshot is needed, because its entries may arrive while it waits for Raft's
// main goroutine. The install then fails, and the leader sends the snapshot again.
type recheck struct {
	io.Reader
	isRedundant func() bool
	checked     bool
}

func (r *recheck) Read(b []byte) (int, error) {
	if !r.checked {
		r.checked = true
		if r.isRedundant() {
			_, err := io.Copy(io.Discard, r.Reader) // unread bytes would be parsed as the next request
			return 0, errors.Join(errHasSnapshot, err)
		}
	}
	return r.Reader.Read(b)
}
