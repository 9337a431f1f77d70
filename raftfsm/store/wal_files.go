package store

import (
	"bytes"
	"errors"
	"io"
	"os"
	"path/filepath"
	"sync"

	"github.com/hashicorp/raft-wal/fs"
	"github.com/hashicorp/raft-wal/types"

	"github.com/usherhq/usher/raftfsm/disk"
)

// This file adapts the file system through which the library raft-wal reaches its segments, the files that hold a Raft log.
// segmentFS makes syncing work on Windows, trackingFS closes files after a failed open, and readOnlyFS lets a check open a log
// without changing it.

// segmentFS is raft-wal's file system, but syncs directories with disk.SyncDir. The library syncs them through a read-only
// handle, which Windows refuses: there, the first append to each segment would fail.
type segmentFS struct{ *fs.FS }

// Create creates and preallocates a segment.
func (s segmentFS) Create(dir, name string, size uint64) (types.WritableFile, error) {
	f, err := s.FS.Create(dir, name, size)
	if err != nil {
		return nil, err
	}
	return &newSegment{File: &f.(*fs.File).File, dir: dir}, nil
}

// Delete removes a segment, which raft-wal has closed.
func (segmentFS) Delete(dir, name string) error {
	if err := disk.Remove(filepath.Join(dir, name)); err != nil {
		return err
	}
	return disk.SyncDir(dir)
}

// newSegment is a file whose name becomes durable with its first Sync. raft-wal has one writer at a time.
type newSegment struct {
	*os.File
	dir     string
	durable bool
}

func (f *newSegment) Sync() error {
	err := f.File.Sync()
	if err == nil && !f.durable {
		err = disk.SyncDir(f.dir)
		f.durable = err == nil
	}
	return err
}

// trackingFS remembers the files that wal.Open opens, so that they can be closed if wal.Open fails. The library would leave them
// open, and on Windows nobody could move or remove the corrupt log until the files are garbage collected.
type trackingFS struct {
	types.VFS
	mu     sync.Mutex
	opened []io.Closer
	ended  bool
}

func (t *trackingFS) Create(dir, name string, size uint64) (types.WritableFile, error) {
	f, err := t.VFS.Create(dir, name, size)
	return f, t.track(f, err)
}

func (t *trackingFS) OpenReader(dir, name string) (types.ReadableFile, error) {
	f, err := t.VFS.OpenReader(dir, name)
	return f, t.track(f, err)
}

func (t *trackingFS) OpenWriter(dir, name string) (types.WritableFile, error) {
	f, err := t.VFS.OpenWriter(dir, name)
	return f, t.track(f, err)
}

func (t *trackingFS) track(f io.Closer, err error) error {
	t.mu.Lock()
	defer t.mu.Unlock()
	if err == nil && !t.ended {
		t.opened = append(t.opened, f)
	}
	return err
}

// endTracking must be called when wal.Open has returned. It closes the files if that has failed.
func (t *trackingFS) endTracking(failed bool) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if failed {
		for _, f := range t.opened {
			_ = f.Close() // some are closed already
		}
	}
	t.opened = nil
	t.ended = true
}

var errReadOnly = errors.New("the store is read-only")

// readOnlyFS lets raft-wal, which has no read-only mode, open a log without changing a byte of it: `usher
// check` must not repair the damage that it reports.
type readOnlyFS struct{ types.VFS }

// Create returns an empty file in memory. raft-wal calls Create while it opens a log whose last segment, the tail, is missing. A
// crash can cause that, but only before any entry in the tail was acknowledged.
func (readOnlyFS) Create(string, string, uint64) (types.WritableFile, error) {
	return &readOnlyFile{ReaderAt: bytes.NewReader(nil)}, nil
}

// Delete always fails; raft-wal ignores that.
func (readOnlyFS) Delete(string, string) error { return errReadOnly }

// OpenWriter opens the tail segment for reading only: raft-wal reads it to find its end.
func (readOnlyFS) OpenWriter(dir, name string) (types.WritableFile, error) {
	f, err := os.Open(filepath.Join(dir, name))
	if err != nil {
		return nil, err
	}
	return &readOnlyFile{ReaderAt: f, Closer: f}, nil
}

type readOnlyFile struct {
	io.ReaderAt
	io.Closer // nil for a file in memory
}

func (*readOnlyFile) WriteAt([]byte, int64) (int, error) { return 0, errReadOnly }

func (*readOnlyFile) Sync() error { return errReadOnly }

func (f *readOnlyFile) Close() error {
	if f.Closer == nil {
		return nil
	}
	return f.Closer.Close()
}
