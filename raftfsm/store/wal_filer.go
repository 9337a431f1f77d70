package store

import (
	"sync"
	"sync/atomic"

	"github.com/hashicorp/go-hclog"
	"github.com/hashicorp/raft-wal/segment"
	"github.com/hashicorp/raft-wal/types"
)

// walFiler is raft-wal's Filer, but remembers why Create failed, can seal a segment early for a Purger, and can postpone deletions.
type walFiler struct {
	*segment.Filer
	marker    *marker
	logger    hclog.Logger
	failed    *firstError
	sealBelow atomic.Uint64 // a segment with a lower id is sealed by its next append

	mu         sync.Mutex
	postponing int // calls of postponeDeletes without their deletePostponed
	postponed  []segmentName
}

type segmentName struct{ baseIndex, id uint64 }

func (f *walFiler) Create(info types.SegmentInfo) (types.SegmentWriter, error) {
	w, err := f.Filer.Create(info)
	if f.failed.set(err) != nil {
		return nil, err
	}
	return &tailWriter{w, info.ID, f}, nil
}

func (f *walFiler) RecoverTail(info types.SegmentInfo) (types.SegmentWriter, error) {
	w, err := f.Filer.RecoverTail(info)
	if err != nil {
		return nil, err
	}
	return &tailWriter{w, info.ID, f}, nil
}

// tailWriter marks each append, and can seal its segment before it is full. raft-wal has no call for the latter,
// but begins a new segment whenever an append leaves the tail sealed.
type tailWriter struct {
	types.SegmentWriter
	id    uint64
	filer *walFiler
}

func (w *tailWriter) Append(entries []types.LogEntry) error {
	if err := w.SegmentWriter.Append(entries); err != nil {
		return err
	}
	err := w.filer.marker.mark(w.id, entries)
	if err == nil && w.id < w.filer.sealBelow.Load() {
		_, err = w.ForceSeal()
	}
	return err
}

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

func (f *walFiler) postponeDeletes() {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.postponing++
}

// deletePostponed only logs a failure, like raft-wal: the file is removed when the log is next opened.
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
