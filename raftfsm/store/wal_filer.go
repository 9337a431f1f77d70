package store

import (
	"sync"
	"sync/atomic"

	"github.com/hashicorp/go-hclog"
	"github.com/hashicorp/raft-wal/segment"
	"github.com/hashicorp/raft-wal/types"
)

// walFiler creates and deletes the segments of raft-wal, the files that hold a Raft log. It adds three things to the library's
// Filer. It remembers why a segment could not be created. It can seal a segment (close it to appends) before it is full, because
// only a sealed segment can be deleted, and erased personal data must leave the disk. And it can postpone the removal of files until
// raft-wal has released the lock that appends need.
type walFiler struct {
	*segment.Filer
	logger    hclog.Logger
	failed    *firstError   // keeps the first error of Create
	sealBelow atomic.Uint64 // a segment with a lower id is sealed by its next append

	mu         sync.Mutex
	postponing int // calls of postponeDeletes without their deletePostponed
	postponed  []segmentName
}

// segmentName identifies a segment's file by the segment's first entry and its id.
type segmentName struct{ baseIndex, id uint64 }

// Create creates a segment, whose writer seals it early once sealBelow exceeds its id.
func (f *walFiler) Create(info types.SegmentInfo) (types.SegmentWriter, error) {
	w, err := f.Filer.Create(info)
	if f.failed.set(err) != nil {
		return nil, err
	}
	return &sealingWriter{w, info.ID, &f.sealBelow}, nil
}

// Delete removes the file of a segment that the log no longer lists, now or in deletePostponed.
func (f *walFiler) Delete(baseIndex, id uint64) error {
	f.mu.Lock()
	postpone := f.postponing > 0
	if postpone {
		f.postponed = append(f.postponed, segmentName{baseIndex, id})
	}
	f.mu.Unlock()
	if postpone {
		return nil
	}
	return f.Filer.Delete(baseIndex, id)
}

// postponeDeletes makes Delete only note its segments, until deletePostponed.
func (f *walFiler) postponeDeletes() {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.postponing++
}

// deletePostponed ends postponeDeletes. Like raft-wal it only logs a failure: the file is removed when the log is next opened.
func (f *walFiler) deletePostponed() {
	f.mu.Lock()
	segments := f.postponed
	f.postponed = nil
	f.postponing--
	f.mu.Unlock()
	for _, s := range segments {
		if err := f.Filer.Delete(s.baseIndex, s.id); err != nil {
			f.logger.Error("failed to delete old segment", "baseIndex", s.baseIndex, "id", s.id, "err", err)
		}
	}
}
