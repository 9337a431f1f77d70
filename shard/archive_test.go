package shard

import (
	"bytes"
	"errors"
	"fmt"
	"slices"
	"testing"

	"github.com/usherhq/usher/shard/frame"
	"github.com/usherhq/usher/shard/frame/frametest"
	"github.com/usherhq/usher/shard/inventory"
)

// archiveEnded archives all events that may leave, and returns how many.
func archiveEnded(tb testing.TB, s *State) int {
	tb.Helper()
	list := s.EvictableEvents(s.Now(), 1000)
	for i := range list {
		if err := list[i].Store(s.ArchiveTo()); err != nil {
			tb.Fatal(err)
		}
	}
	return s.Evict(list)
}

// season returns the traffic of twelve events whose sales end one after the other.
func season(tb testing.TB, seed uint64) *traffic {
	tb.Helper()
	return seasonEvery(tb, seed, 50_000)
}

// seasonEvery is like season, with the milliseconds between the ends of two sales.
func seasonEvery(tb testing.TB, seed uint64, interval int64) *traffic {
	tb.Helper()
	s := New()
	putChart(tb, s, 200)
	now := s.Advance(start)
	out := Result{}
	for i := range int64(12) {
		s.Apply(now, &CreateEvent{ID: fmt.Sprint("opera:", i), Chart: [32]byte{1}, OffsaleAt: start + interval*(i+1)}, &out)
		if out.Err != nil {
			tb.Fatal(out.Err)
		}
	}
	s.Apply(now, &Deliver{Subscriber: [16]byte{1}}, &out)
	if out.Err != nil {
		tb.Fatal(out.Err)
	}
	return newTraffic(s, seed)
}

// Two states get the same commands, and one of them archives what has ended. Nobody can tell them apart.
func TestNobodySeesWhatIsArchived(t *testing.T) { compareWithArchive(t, 1) }

func compareWithArchive(t *testing.T, seeds uint64) {
	for seed := range seeds {
		a, b := season(t, seed), season(t, seed)
		b.s.SetArchive(&frametest.Archive{})
		archived := 0
		back := 0
		for i := range 8_000 {
			before := b.s.archive.count
			a.step()
			b.step()
			if !sameResult(a.out, b.out) {
				t.Fatalf("seed %d step %d: %+v, with an archive %+v", seed, i, a.out, b.out)
			}
			back += max(before-b.s.archive.count, 0)
			if i%500 != 0 {
				continue
			}
			if i > 0 { // nothing is due any more for events that have ended
				now := a.s.Advance(a.s.Now() + 2*inventory.Retention)
				b.s.Advance(now)
				a.s.Apply(now, &Expire{Limit: 1 << 20}, &a.out)
				b.s.Apply(now, &Expire{Limit: 1 << 20}, &b.out)
			}
			b.s.TakeDirty(nil)
			z := b.s.Freeze()
			want := snapshotOf(t, b.s)
			archived += archiveEnded(t, b.s)
			seq := a.Uint64N(a.s.FeedEnd() + 2)
			limit := 1 + a.IntN(300)
			b.Uint64N(a.s.FeedEnd() + 2)
			b.IntN(300)
			if x, y := a.s.Feed(seq, limit, nil), b.s.Feed(seq, limit, nil); !slices.Equal(x, y) {
				t.Fatalf("seed %d step %d: %d changes after %d, with an archive %d", seed, i, len(x), seq, len(y))
			}
			if a.s.Digest() != b.s.Digest() || !bytes.Equal(snapshotOf(t, a.s), snapshotOf(t, b.s)) || !bytes.Equal(frozenBytes(t, z), want) {
				t.Fatalf("seed %d step %d: the snapshots differ", seed, i)
			}
			if err := b.s.Check(); err != nil {
				t.Fatal(err)
			}
		}
		if archived == 0 || back == 0 {
			t.Errorf("seed %d: %d were archived, %d came back", seed, archived, back)
		}
	}
}

// A restored state has archived what had ended, and is the same as one that has everything in memory.
func TestRestoreArchivesAtOnce(t *testing.T) {
	w := season(t, 3)
	w.run(3_000)
	now := w.s.Advance(w.s.Now() + 600_000 + 2*inventory.Retention)
	w.s.Apply(now, &Expire{Limit: 1 << 20}, &w.out)
	raw := snapshotOf(t, w.s)
	s, err := Restore(bytes.NewReader(raw), &frametest.Archive{}, inventory.Retention)
	if err != nil {
		t.Fatal(err)
	}
	if s.archive.count != 12 || len(s.feed.order) != 0 || !bytes.Equal(snapshotOf(t, s), raw) || s.Check() != nil {
		t.Errorf("%d of 12 events are archived, %d places are in memory, Check: %v", s.archive.count, len(s.feed.order), s.Check())
	}
	s, err = Restore(bytes.NewReader(raw), &frametest.Archive{Fails: true}, 0)
	if err != nil || s.archive.count != 0 || !bytes.Equal(snapshotOf(t, s), raw) {
		t.Errorf("events that cannot be archived: %v, %d archived", err, s.archive.count)
	}
}

// An event that cannot be read stops whoever needs it. Facts are still known, and a snapshot fails.
func TestArchiveThatCannotBeRead(t *testing.T) {
	w := season(t, 4)
	w.run(3_000)
	to := &frametest.Archive{}
	w.s.SetArchive(to)
	now := w.s.Advance(w.s.Now() + 600_000 + 2*inventory.Retention)
	w.s.Apply(now, &Expire{Limit: 1 << 20}, &w.out)
	want := w.s.Facts(2)
	if n := archiveEnded(t, w.s); n != 12 || !w.s.Archived(2) {
		t.Fatalf("%d of 12 events are archived", n)
	}
	to.Fails = true
	if got := w.s.Facts(2); got != want || got.Version == 0 {
		t.Errorf("%+v, want %+v", got, want)
	}
	if _, err := w.s.Freeze().WriteTo(&bytes.Buffer{}); !errors.Is(err, frametest.ErrFails) {
		t.Errorf("the snapshot: %v", err)
	}
	defer func() {
		if err, _ := recover().(*frame.ArchiveError); !errors.Is(err, frametest.ErrFails) {
			t.Errorf("the read ended with %v", err)
		}
	}()
	w.s.Event(2)
	t.Error("it was read")
}
