package machine

import (
	"bytes"
	"crypto/sha256"
	"errors"
	"fmt"
	"io"
	"math/rand/v2"
	"reflect"
	"sync"
	"testing"
	"time"

	"github.com/klauspost/compress/zstd"

	"github.com/usherhq/usher/raftfsm/disk"
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/frame"
	"github.com/usherhq/usher/shard/inventory"
)

// endedNight returns the replica of a group whose only event ended a day ago, with a booking.
func endedNight(t *testing.T, a Archiving) (f *FSM, halted *error, now int64) {
	m := NewSeats()
	m.SetArchiving(a)
	halted = new(error)
	f = NewFSM(FSMConfig{Group: 1, Machine: m, OnHalt: func(err error) { *halted = err }})
	now = m.Advance(1_900_000_000_000)
	var out shard.Result
	ok := func() {
		if out.Err != nil {
			t.Fatal(out.Err)
		}
	}
	if err := m.State.PutChart(&shard.ChartChunk{Sum: [32]byte{1}, Blob: sha256.Sum256([]byte("hall")), Seats: 5, Size: 4, Data: []byte("hall")}); err != nil {
		t.Fatal(err)
	}
	m.State.Apply(now, &shard.CreateEvent{ID: "opera:2030-01-01", Chart: [32]byte{1}, OffsaleAt: now + 1000}, &out)
	ok()
	m.State.Apply(now, &shard.Deliver{Subscriber: [16]byte{1}}, &out) // begins the feed
	ok()
	m.State.Apply(now, &shard.Hold{Seats: []uint32{3}, TTL: inventory.MinTTL, Holder: []byte("ann")}, &out)
	ok()
	m.State.Apply(now, &shard.Book{Hold: 1, Amount: 1, Payment: []byte("p"), Currency: [3]byte{69, 85, 82}}, &out)
	ok()
	m.takeDirty(nil)
	now = m.Advance(now + 2*inventory.Retention)
	m.State.Apply(now, &shard.Expire{Limit: 100}, &out)
	return f, halted, now
}

func owner(t *testing.T, f *FSM) (holder string, err error) {
	err = f.View(func(m Machine) {
		b, _ := m.(*Seats).State.Event(0).BookingInfo(1)
		holder = string(b.Holder)
	})
	return holder, err
}

func TestReplicaArchivesWhatHasEnded(t *testing.T) {
	f, _, now := endedNight(t, Archiving{Dir: t.TempDir(), After: 3 * 24 * time.Hour})
	if n, err := f.ArchiveEnded(now); n != 0 || err != nil {
		t.Fatalf("two days after the end %d events are archived, %v", n, err)
	}
	_, digest := f.Digest()
	if n, err := f.ArchiveEnded(now + inventory.Retention + 1000); n != 1 || err != nil {
		t.Fatalf("three days after the end %d events are archived, %v", n, err)
	}
	if who, err := owner(t, f); who != "ann" || err != nil {
		t.Errorf("the booking belongs to %q, %v", who, err)
	}
	if _, again := f.Digest(); again != digest {
		t.Errorf("the digest was %x and is %x", digest, again)
	}

	// Another replica that gets its snapshot has the booking, too, and archives it by its own setting.
	z, err := f.Snapshot()
	if err != nil {
		t.Fatal(err)
	}
	var raw bytes.Buffer
	if err := compress(&raw, z.(*fsmSnapshot).frozen); err != nil {
		t.Fatal(err)
	}
	for _, after := range []time.Duration{-1, time.Hour} {
		m := NewSeats()
		m.SetArchiving(Archiving{Dir: t.TempDir(), After: after})
		in, err := zstd.NewReader(bytes.NewReader(raw.Bytes()))
		if err != nil {
			t.Fatal(err)
		}
		if err := m.Restore(in); err != nil {
			t.Fatal(err)
		}
		in.Close()
		if m.State.Archived(0) != (after > 0) || m.Digest() != digest || m.Check() != nil {
			t.Errorf("after %v: archived %v, digest %x of %x, Check: %v", after, m.State.Archived(0), m.Digest(), digest, m.Check())
		}
	}
}

// A node archives by itself while CatchUp does so too. Neither may return while the other is still at work.
func TestArchivingTwiceAtOnce(t *testing.T) {
	const events = 3 * evictAtOnce
	f, now := manyEnded(t, Archiving{After: time.Hour}, events, 1)
	f.Change(func(m Machine) { m.(*Seats).State.SetArchive(slowArchive{}) })
	var both sync.WaitGroup
	for range 2 {
		both.Go(func() {
			_, err := f.ArchiveEnded(now)
			var archived int
			f.Change(func(m Machine) { archived = len(m.(*Seats).State.ArchivedEvents()) })
			if archived != events || err != nil {
				t.Errorf("it returned when %d of %d events were archived, %v", archived, events, err)
			}
		})
	}
	both.Wait()
}

// slowArchive takes so long to store that two callers overlap.
type slowArchive struct{ lost }

func (slowArchive) Store([]byte) (frame.Stored, error) {
	time.Sleep(100 * time.Microsecond)
	return lost{}, nil
}

// A replica that cannot read its archive halts. It answers nothing from then on, because it would be wrong.
func TestReplicaHaltsWithoutItsArchive(t *testing.T) {
	f, halted, now := endedNight(t, Archiving{After: time.Hour})
	f.Change(func(m Machine) { m.(*Seats).State.SetArchive(lost{}) })
	if n, err := f.ArchiveEnded(now); n != 1 || err != nil {
		t.Fatalf("%d events are archived, %v", n, err)
	}
	z, err := f.Snapshot()
	if err != nil {
		t.Fatal(err)
	}
	if _, err := owner(t, f); !errors.Is(err, io.ErrUnexpectedEOF) || !errors.Is(err, disk.ErrDamaged) || !errors.Is(*halted, disk.ErrDamaged) {
		t.Errorf("the read ended with %v, and the replica with %v", err, *halted)
	}
	if err := compress(io.Discard, z.(*fsmSnapshot).frozen); !errors.Is(err, io.ErrUnexpectedEOF) {
		t.Errorf("the snapshot was written: %v", err)
	}
}

// lost is an archive that loses what it stores.
type lost struct{}

func (lost) Store([]byte) (frame.Stored, error) { return lost{}, nil }
func (lost) Load() ([]byte, error)              { return nil, io.ErrUnexpectedEOF }

func (lost) Adopt([]byte) (frame.Stored, error)            { return lost{}, nil }
func (lost) InMemory() frame.Archive                       { return lost{} }
func (lost) ForgetParsed()                                 {}
func (lost) Block() ([]byte, error)                        { return nil, io.ErrUnexpectedEOF }
func (lost) Pin(func([]byte) (any, error)) func()          { return func() {} }
func (lost) Parsed(func([]byte) (any, error)) (any, error) { return nil, io.ErrUnexpectedEOF }

// BenchmarkSnapshotOfEndedEvents writes the snapshot of a group with 1,000 ended events of 700 seats and 300 bookings each.
func BenchmarkSnapshotOfEndedEvents(b *testing.B) {
	for name, a := range map[string]Archiving{"in memory": {After: -1}, "archived": {Dir: b.TempDir(), After: time.Hour}} {
		b.Run(name, func(b *testing.B) {
			const events = 1_000
			f, now := manyEnded(b, a, events, 300)
			if n, err := f.ArchiveEnded(now); err != nil || a.After > 0 && n != events {
				b.Fatalf("%d events are archived, %v", n, err)
			}
			var size countedWriter
			for b.Loop() {
				z, err := f.Snapshot()
				if err != nil {
					b.Fatal(err)
				}
				size = countedWriter{Writer: io.Discard}
				if err := compress(&size, z.(*fsmSnapshot).frozen); err != nil {
					b.Fatal(err)
				}
			}
			b.ReportMetric(float64(size.n)/events, "B/event")
		})
	}
}

// manyEnded returns the replica of a group whose events have all ended at now, each with that many bookings. None is archived yet.
func manyEnded(t testing.TB, a Archiving, events int, bookings uint32) (f *FSM, now int64) {
	m := NewSeats()
	m.SetArchiving(a)
	f = NewFSM(FSMConfig{Group: 1, Machine: m, OnHalt: func(err error) { t.Error(err) }})
	now = m.Advance(1_900_000_000_000)
	var out shard.Result
	hall := []byte("hall")
	if err := m.State.PutChart(&shard.ChartChunk{Sum: [32]byte{1}, Blob: sha256.Sum256(hall), Seats: 700, Size: 4, Data: hall}); err != nil {
		t.Fatal(err)
	}
	m.State.Apply(now, &shard.Deliver{Subscriber: [16]byte{1}}, &out) // begins the feed
	for i := range events {
		m.State.Apply(now, &shard.CreateEvent{ID: fmt.Sprint("opera:", i), Chart: [32]byte{1}, OffsaleAt: now + 1000, Secret: sha256.Sum256(fmt.Append(nil, i))}, &out)
		event := out.Event
		for n := range bookings {
			m.State.Apply(now, &shard.Hold{Event: event, Seats: []uint32{2 * n, 2*n + 1}, TTL: 10_000, Holder: fmt.Appendf(nil, "holder-%08x", rand.Uint32())}, &out)
			m.State.Apply(now, &shard.Book{Event: event, Hold: out.Number, Amount: 120_00, Currency: [3]byte{'E', 'U', 'R'}, Payment: fmt.Appendf(nil, "pi_%016x", rand.Uint64())}, &out)
			if out.Err != nil {
				t.Fatal(out.Err)
			}
		}
	}
	m.takeDirty(nil)
	now = m.Advance(now + 2*inventory.Retention)
	m.State.Apply(now, &shard.Expire{Limit: 1 << 30}, &out)
	return f, now
}

func TestNobodySeesThatPlacementsAreArchived(t *testing.T) {
	kept, m := fullDirectory(t, 100), fullDirectory(t, 100)
	m.SetArchiving(Archiving{Dir: t.TempDir(), After: time.Hour})
	var halted error
	f := NewFSM(FSMConfig{Machine: m, OnHalt: func(err error) { halted = err }})
	const id = "hall:2026-01-01"
	inMemory := m.Dir.Placement(id)
	if _, err := f.ArchiveEnded(m.Now() + 2*time.Hour.Milliseconds()); err != nil {
		t.Fatal(err)
	}
	if p := m.Dir.Placement(id); p == inMemory || !reflect.DeepEqual(p, inMemory) || m.Digest() != kept.Digest() || m.Check() != nil {
		t.Errorf("the placement was %+v, and is %+v; Check: %v", inMemory, p, m.Check())
	}
	again := inMemory.PlaceEvent
	out := shard.Result{}
	m.Dir.Apply(m.Now(), &again, &out)
	if out.Err != nil || !out.Replayed {
		t.Errorf("its creation is repeated: %+v", out)
	}

	m = fullDirectory(t, 100)
	m.archive = lost{}
	f = NewFSM(FSMConfig{Machine: m, OnHalt: func(err error) { halted = err }})
	if _, err := f.ArchiveEnded(m.Now() + 1); err != nil {
		t.Fatal(err)
	}
	f.Digest()
	if !errors.Is(halted, disk.ErrDamaged) {
		t.Errorf("without its archive the replica has ended with %v", halted)
	}
}

// From HistoryVersion on, the directory's digest reads no placement, and still covers them.
func TestDigestOfEvictedPlacements(t *testing.T) {
	upgraded := func() *Directory {
		m := fullDirectory(t, 100)
		nodes := m.Dir.Membership()
		nodes.Version = shard.HistoryVersion
		m.Dir.SetMembership(nodes)
		return m
	}
	kept, m := upgraded(), upgraded()
	var raw bytes.Buffer
	restored := New(0, 4)
	if _, err := kept.Freeze().WriteTo(&raw); err != nil || restored.Restore(&raw) != nil {
		t.Fatal("the directory cannot be restored", err)
	}
	m.archive = lost{}
	if _, err := NewFSM(FSMConfig{Machine: m}).ArchiveEnded(m.Now() + 1); err != nil {
		t.Fatal(err)
	}
	if m.Digest() != kept.Digest() || restored.Digest() != kept.Digest() {
		t.Errorf("the digest is %x, after eviction %x, and after a restore %x", kept.Digest(), m.Digest(), restored.Digest())
	}
	kept.Dir.Deactivate("hall:2026-01-01")
	if m.Digest() == kept.Digest() {
		t.Error("the digest does not cover the events")
	}
}
