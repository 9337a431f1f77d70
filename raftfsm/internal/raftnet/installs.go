package raftnet

import (
	"fmt"
	"io"
	"math"
	"sync"
	"time"

	"github.com/hashicorp/raft"
)

const (
	maxFruitless  = 3
	installWindow = 2 * time.Minute
)

// InstallWatch detects a replica that receives one snapshot after the other and makes no progress (hashicorp/raft #697). Each
// install leaves an old entry in the log. The leader's next entries do not match that entry, so the leader sends the snapshot
// again.
//
// An install is fruitless if all its bytes arrived and, when raft begins with the next install, one of these is true:
//
//   - The replica has not reached the last entry of the snapshot: raft refused it.
//   - The replica has applied nothing after that entry, and the next snapshot ends at no later entry.
//
// A slow replica is not reported: an install whose connection breaks does not count, and if the leader goes on during a long
// install, its next snapshot ends at a later entry.
//
// Raft reads and installs one snapshot at a time, and calls the methods while it does.
type InstallWatch struct {
	applied func() uint64
	now     func() time.Time
	report  func(error) // called at most once

	mu        sync.Mutex
	last      *installSeen
	fruitless []time.Time
	reported  bool
}

// AppliedIndex returns r's applied index. While the replica starts, r is nil, and no install counts as fruitless.
func AppliedIndex(r *raft.Raft) uint64 {
	if r == nil {
		return math.MaxUint64
	}
	return r.AppliedIndex()
}

type installSeen struct {
	index       uint64
	completedAt time.Time // zero until all its bytes have arrived
}

func NewInstallWatch(applied func() uint64, report func(error)) *InstallWatch {
	return &InstallWatch{applied: applied, now: time.Now, report: report}
}

func (w *InstallWatch) Follow(req *raft.InstallSnapshotRequest, body io.Reader) io.Reader {
	return &installReader{Reader: body, watch: w, index: req.LastLogIndex, left: req.Size}
}

// begin notes the start of an install, and judges the previous one.
func (w *InstallWatch) begin(index uint64) *installSeen {
	w.mu.Lock()
	defer w.mu.Unlock()
	if previous := w.last; previous != nil && !previous.completedAt.IsZero() {
		appliedIndex := w.applied()
		wasRefused := appliedIndex < previous.index
		isStuck := appliedIndex == previous.index && index <= previous.index
		if wasRefused || isStuck {
			w.fruitless = append(w.fruitless, previous.completedAt)
		} else {
			w.fruitless = nil
		}
	}
	w.last = &installSeen{index: index}

	// The install that begins now counts too, because it will end like the others.
	for len(w.fruitless) > 0 && w.now().Sub(w.fruitless[0]) > installWindow {
		w.fruitless = w.fruitless[1:]
	}
	if count := len(w.fruitless) + 1; count >= maxFruitless && !w.reported {
		w.reported = true
		w.report(fmt.Errorf("usher: this replica received %d snapshots within %v but is stuck at entry %d: restart the node; "+
			"if that does not help, remove it and let it join under a new id", count, installWindow, index))
	}
	return w.last
}

func (w *InstallWatch) noteComplete(i *installSeen) {
	w.mu.Lock()
	defer w.mu.Unlock()
	i.completedAt = w.now()
}

type installReader struct {
	io.Reader
	watch *InstallWatch
	index uint64
	left  int64
	seen  *installSeen
}

func (r *installReader) Read(b []byte) (int, error) {
	if r.seen == nil {
		r.seen = r.watch.begin(r.index)
		if r.left == 0 {
			r.watch.noteComplete(r.seen)
		}
	}
	n, err := r.Reader.Read(b)
	if n > 0 {
		r.left -= int64(n)
		if r.left == 0 {
			r.watch.noteComplete(r.seen)
		}
	}
	return n, err
}
