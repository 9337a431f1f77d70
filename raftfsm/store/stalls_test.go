package store

import (
	"bytes"
	"errors"
	"testing"

	"github.com/hashicorp/raft-wal/fs"
	"github.com/hashicorp/raft-wal/segment"
	"github.com/hashicorp/raft-wal/types"

	"github.com/usherhq/usher/raftfsm/testkit"
)

// deleteHook calls a function before it removes a file.
type deleteHook struct {
	types.VFS
	before func()
}

func (h deleteHook) Delete(dir, name string) error {
	h.before()
	return h.VFS.Delete(dir, name)
}

func TestAppendsDoNotWaitForDeletedSegments(t *testing.T) {
	s := mustOpen(t, t.TempDir(), WAL)
	defer testkit.Close(t, s)
	last := uint64(0)
	appendEntry := func(bytes int) error {
		last++
		return s.Log.StoreLogs(testkit.Entries(last, 1, bytes))
	}
	for _, bytes := range []int{minSegmentBytes, minSegmentBytes, minSegmentBytes, 10} {
		if err := appendEntry(bytes); err != nil {
			t.Fatal(err)
		}
	}
	log := s.Log.(*walLog)
	log.filer.Filer = segment.NewFiler(s.LogPath, deleteHook{segmentFS{fs.New()}, func() {
		appended := make(chan error, 1)
		go func() { appended <- appendEntry(10) }()
		testkit.Eventually(t, "an append during the removal", func() bool { return len(appended) > 0 })
		if err := <-appended; err != nil {
			t.Error(err)
		}
	}})
	if err := errors.Join(log.DeleteRange(1, 3), log.Purge(3)); err != nil {
		t.Fatal(err)
	}
	wantRange(t, log, 4, 7)
}

// syncedBuffer records its length at each Sync.
type syncedBuffer struct {
	bytes.Buffer
	syncedAt []int
	err      error
}

func (b *syncedBuffer) Sync() error {
	b.syncedAt = append(b.syncedAt, b.Len())
	return b.err
}

func TestSnapshotIsSyncedInSmallParts(t *testing.T) {
	file := new(syncedBuffer)
	half := make([]byte, syncEvery/2)
	w := syncingWriter{file: file}
	for range 5 {
		if _, err := w.Write(half); err != nil {
			t.Fatal(err)
		}
	}
	if len(file.syncedAt) != 2 || file.syncedAt[0] != syncEvery || file.syncedAt[1] != 2*syncEvery {
		t.Errorf("synced at %v", file.syncedAt)
	}
	file.err = errors.New("the disk has failed")
	if _, err := w.Write(half); err != file.err { // Linux reports it only once, so the last fsync would succeed
		t.Errorf("a failed fsync returns %v", err)
	}
}
