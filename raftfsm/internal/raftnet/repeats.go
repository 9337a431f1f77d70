package raftnet

import (
	"errors"
	"io"

	"github.com/hashicorp/raft"
)

// This file handles retransmitted entries and snapshots. A leader that has missed a replica's responses sends again what the
// replica already has. Raft copes with that only while both logs still reach back that far. Otherwise the leader ends up sending a
// snapshot, and Raft installs it even if the replica is further ahead: it takes the state back in time, deletes the later entries,
// which it has acknowledged, and panics when it misses them. The Raft paper has the replica keep them (figure 13, step 6).

var errHasSnapshot = errors.New("this replica already has the snapshot's entries")

// skipApplied makes Raft accept a request that begins with applied entries, which its log may no longer have. They are committed, so
// they match those of any leader that Raft accepts.
func (t *Transport) skipApplied(req *raft.AppendEntriesRequest) {
	r := t.cfg.Raft()
	if r == nil || isHeartbeat(req) { // r is nil while Raft starts
		return
	}
	applied := r.AppliedIndex()
	if req.PrevLogEntry > applied {
		return
	}
	if raftLast := r.LastIndex(); raftLast > applied {
		if stored, err := t.cfg.Log.LastIndex(); err != nil || stored < raftLast {
			return // Raft still counts entries that an install has deleted. InstallWatch must see the snapshots that follow
		}
	}

	// Drop the applied entries from the request.
	end := req.PrevLogEntry + uint64(len(req.Entries))
	req.Entries = req.Entries[min(applied, end)-req.PrevLogEntry:]
	// With these fields zero, Raft compares no previous entry.
	req.PrevLogEntry = 0
	req.PrevLogTerm = 0
	req.LeaderCommitIndex = min(req.LeaderCommitIndex, end) // later entries here may be a deposed leader's
}

// hasSnapshot reports whether this replica has all entries of a snapshot from the current leader.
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

// handleSnapshot forwards a snapshot to Raft, or acknowledges it if the replica does not need it.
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
	t.respond(rpc, &raft.InstallSnapshotResponse{RPCHeader: raft.RPCHeader{ProtocolVersion: req.ProtocolVersion}, Term: req.Term, Success: true}, nil)
}

// recheck fails an install whose entries have arrived while it waited for Raft's main goroutine, which does the reading. The leader
// then sends the snapshot again.
type recheck struct {
	io.Reader
	isRedundant func() bool
	checked     bool
}

func (r *recheck) Read(b []byte) (int, error) {
	if !r.checked {
		r.checked = true
		if r.isRedundant() {
			_, err := io.Copy(io.Discard, r.Reader) // see respond
			return 0, errors.Join(errHasSnapshot, err)
		}
	}
	return r.Reader.Read(b)
}
