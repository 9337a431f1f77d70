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

// segmentFS syncs directories with disk.SyncDir. raft-wal uses a read-only handle, which Windows refuses, so the first append to
// each segment would fail.
type segmentFS struct{ *fs.FS }

func (s segmentFS) Create(dir, name string, size uint64) (types.WritableFile, error) {
	f, err := s.FS.Create(dir, name, size)
	if err != nil {
		return nil, err
	}
	return &newSegment{File: &f.(*fs.File).File, dir: dir}, nil
}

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

// trackingFS closes the files of a failed wal.Open. The library would leave them open, and on Windows nobody could move or remove
// the corrupt log until they are garbage collected.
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

func (t *trackingFS) endTracking(failed bool) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if failed {
		for _, f := range t.opened {
			_ = f.Close()
		}
	}
	t.opened = nil
	t.ended = true
}

var errReadOnly = errors.New("the store is read-only")

// readOnlyFS lets raft-wal, which has no read-only mode, open a log without changing a byte of it: `usher
// check` must not repair the damage that it reports.
type readOnlyFS struct {
	types.VFS
	intactTail *[]byte // see walMeta
}

// Create returns an empty file in memory, for a log whose tail is missing. A crash can cause that, but only before any entry in
// the tail was acknowledged.
func (readOnlyFS) Create(string, string, uint64) (types.WritableFile, error) {
	return &readOnlyFile{ReaderAt: bytes.NewReader(nil)}, nil
}

// Delete always fails; raft-wal ignores that.
func (readOnlyFS) Delete(string, string) error { return errReadOnly }

// OpenWriter opens the tail only for reading, which lets raft-wal find its end.
func (r readOnlyFS) OpenWriter(dir, name string) (types.WritableFile, error) {
	if *r.intactTail != nil {
		return &readOnlyFile{ReaderAt: bytes.NewReader(*r.intactTail)}, nil
	}
	f, err := os.Open(filepath.Join(dir, name))
	if err != nil {
		return nil, err
	}
	return &readOnlyFile{ReaderAt: f, Closer: f}, nil
}

type readOnlyFile struct {
	io.ReaderAt
	io.Closer
}

func (*readOnlyFile) WriteAt([]byte, int64) (int, error) { return 0, errReadOnly }

func (*readOnlyFile) Sync() error { return errReadOnly }

func (f *readOnlyFile) Close() error {
	if f.Closer == nil {
		return nil
	}
	return f.Closer.Close()
}
