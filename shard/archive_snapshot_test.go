package shard

import (
	"bytes"
	"slices"
	"strings"
	"testing"

	"github.com/usherhq/usher/shard/frame"
	"github.com/usherhq/usher/shard/frame/frametest"
	"github.com/usherhq/usher/shard/inventory"
)

// pastSeason returns a state of a cluster version whose twelve events have ended some days ago. None is evicted yet.
func pastSeason(t *testing.T, version uint32, days int64) (*State, *frametest.Archive) {
	w := season(t, 5)
	to := new(frametest.Archive)
	w.run(3_000)
	w.s.SetArchive(to)
	now := w.s.Advance(w.s.Now() + days*inventory.Retention)
	w.s.Apply(now, &Upgrade{Version: version}, &w.out)
	w.s.Apply(now, &Expire{Limit: 1 << 20}, &w.out)
	w.s.TakeDirty(nil)
	return w.s, to
}

func TestHistoryIsOnlyCopied(t *testing.T) {
	for name, evict := range map[string]bool{"evicted": true, "old, but in memory": false} {
		s, from := pastSeason(t, HistoryVersion, 31)
		if evict {
			archiveEnded(t, s)
		}
		raw := snapshotOf(t, s)
		to := new(frametest.Archive)
		copied, err := Restore(bytes.NewReader(raw), to, 0)
		if err != nil {
			t.Fatal(err)
		}
		if again := snapshotOf(t, copied); copied.CountArchived() != 12 || from.Loads+to.Loads > 0 || !bytes.Equal(again, raw) {
			t.Errorf("%s: %d events are evicted, after %d and %d loads", name, copied.CountArchived(), from.Loads, to.Loads)
		}
		if err := copied.Check(); err != nil || copied.Digest() != s.Digest() {
			t.Errorf("%s: the copy differs: %v", name, err)
		}
		kept, err := Restore(bytes.NewReader(raw), to, -1)
		if err != nil || kept.CountArchived() != 0 || kept.Digest() != s.Digest() {
			t.Errorf("%s: a replica that evicts nothing: %v", name, err)
		}
	}
}

// In a rolling upgrade, a replica of the earlier release may get this snapshot.
func TestNoBlocksBeforeTheirVersion(t *testing.T) {
	s, _ := pastSeason(t, HistoryVersion-1, 31)
	inMemory := snapshotOf(t, s)
	archiveEnded(t, s)
	if !bytes.Equal(snapshotOf(t, s), inMemory) {
		t.Error("eviction has changed the snapshot")
	}
	if _, err := Restore(bytes.NewReader(inMemory), nil, 0); err != nil {
		t.Error(err)
	}
}

func TestChangedBlocksAreNoticed(t *testing.T) {
	s, _ := pastSeason(t, HistoryVersion, 31)
	raw := snapshotOf(t, s)
	for at := 0; at < len(raw); at += len(raw)/200 + 1 {
		raw[at] ^= 4
		if _, err := Restore(bytes.NewReader(raw), new(frametest.Archive), 0); err == nil {
			t.Fatalf("byte %d of %d has changed unnoticed", at, len(raw))
		}
		raw[at] ^= 4
	}
}

// A bug would write valid checksums.
func TestCheckReadsHistory(t *testing.T) {
	for want, change := range map[string]func(a, other *archivedEvent){
		"summary":          func(a, _ *archivedEvent) { a.cancelled++ },
		"index of holders": func(a, _ *archivedEvent) { a.holders = nil },
		"cannot be read":   func(a, other *archivedEvent) { a.body = other.body },
	} {
		s, _ := pastSeason(t, HistoryVersion, 3)
		archiveEnded(t, s)
		sold := slices.IndexFunc(s.archive.events, func(a *archivedEvent) bool { return a.last > 0 })
		change(s.archive.events[sold], s.archive.events[(sold+1)%12])
		restored, err := Restore(bytes.NewReader(snapshotOf(t, s)), new(frametest.Archive), 0)
		if err != nil {
			t.Fatalf("%s: a restore only copies: %v", want, err)
		}
		func() {
			defer func() {
				if corrupt, ok := recover().(*frame.ArchiveError); ok {
					err = corrupt
				}
			}()
			err = restored.Check()
		}()
		if err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: %v", want, err)
		}
	}
}

func TestEraOfEvictedEvents(t *testing.T) {
	kept, _ := pastSeason(t, HistoryVersion, 3)
	s, _ := pastSeason(t, HistoryVersion, 3)
	archiveEnded(t, s)
	for seed := range byte(2) {
		for _, state := range []*State{kept, s} {
			if err := state.BeginEra([32]byte{seed}, state.Now()); err != nil {
				t.Fatal(err)
			}
		}
		if err := s.Check(); err != nil || s.CountArchived() != 12 || s.Digest() != kept.Digest() || s.Facts(3) != kept.Facts(3) {
			t.Errorf("%d events are evicted, and the digests are %x and %x: %v", s.CountArchived(), s.Digest(), kept.Digest(), err)
		}
	}
}
