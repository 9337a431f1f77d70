package shard

import (
	"bytes"
	"errors"
	"io"
	"sync"
	"testing"
)

// randomTraffic returns a state with charts and three events after this many random commands.
func randomTraffic(tb testing.TB, seed uint64, seats uint32, steps int) *traffic {
	tb.Helper()
	s := newEvent(tb, seats, 3)
	if err := s.PutChart(piece(0, 10)); err != nil { // a chart that is not yet complete
		tb.Fatal(err)
	}
	t := newTraffic(s, seed)
	t.run(steps)
	if err := s.Check(); err != nil {
		tb.Fatal(err)
	}
	return t
}

// A restored state is written as the same bytes as the original. After the same commands, both are still
// written as the same bytes.
func TestSnapshotIsCanonical(t *testing.T) {
	for seed := range uint64(12) {
		a := randomTraffic(t, seed, 700, 2_000)
		first := snapshotOf(t, a.s)
		b := newTraffic(restored(t, first), 0)
		if !bytes.Equal(snapshotOf(t, b.s), first) || a.s.Digest() != b.s.Digest() {
			t.Fatalf("seed %d: the restored state writes other bytes", seed)
		}
		*b.Rand = *newTraffic(a.s, seed+1000).Rand
		*a.Rand = *newTraffic(a.s, seed+1000).Rand
		for i := range 2_000 {
			a.step()
			b.step()
			a.out.More = b.out.More
			if !sameResult(a.out, b.out) { // More may be set too early
				t.Fatalf("seed %d step %d: %+v, restored %+v", seed, i, a.out, b.out)
			}
			if a.s.Digest() != b.s.Digest() {
				t.Fatalf("seed %d step %d: digests differ", seed, i)
			}
		}
		if !bytes.Equal(snapshotOf(t, a.s), snapshotOf(t, b.s)) {
			t.Fatalf("seed %d: bytes differ after the same commands", seed)
		}
	}
}

func TestSnapshotOfNothing(t *testing.T) {
	s := restored(t, snapshotOf(t, New()))
	if s.Events() != 0 || s.Now() != 0 || s.Digest() != New().Digest() {
		t.Fatalf("%+v", s)
	}
}

// A frozen state never changes. The test compares many of them with their first bytes, after 10,000 more
// commands.
func TestFrozenStaysAsItWas(t *testing.T) {
	w := randomTraffic(t, 5, 700, 500)
	type moment struct {
		z    *Frozen
		want []byte
	}
	var moments []moment
	for i := range 10_500 {
		if i < 500 && i%25 == 0 {
			want := snapshotOf(t, w.s) // written from a Frozen of its own, at once
			moments = append(moments, moment{w.s.Freeze(), want})
		}
		w.step()
	}
	for i, m := range moments {
		if !bytes.Equal(frozenBytes(t, m.z), m.want) {
			t.Errorf("moment %d is not what it was", i)
		}
	}
	if err := w.s.Check(); err != nil {
		t.Fatal(err)
	}
}

// The same, while the frozen states are written in other goroutines. The race detector finds shared writes.
func TestFrozenIsReadBesideCommands(t *testing.T) {
	w := randomTraffic(t, 6, 700, 500)
	var wg sync.WaitGroup
	for range 12 {
		want := snapshotOf(t, w.s)
		z := w.s.Freeze()
		wg.Go(func() {
			var b bytes.Buffer
			if _, err := z.WriteTo(&b); err != nil || !bytes.Equal(b.Bytes(), want) {
				t.Errorf("it is not what it was (%v)", err)
			}
		})
		w.run(1_000)
		w.s.TakeDirty(nil)
	}
	wg.Wait()
}

type failingWriter struct{ left int }

func (f *failingWriter) Write(b []byte) (int, error) {
	f.left -= len(b)
	if f.left < 0 {
		return 0, io.ErrShortWrite
	}
	return len(b), nil
}

// WriteTo reports a write error at any position.
func TestSnapshotTellsOfAFailedWrite(t *testing.T) {
	z := randomTraffic(t, 7, 20, 100).s.Freeze()
	n := len(frozenBytes(t, z))
	for at := range n {
		if at%13 != 0 && at != n-1 {
			continue
		}
		if _, err := z.WriteTo(&failingWriter{at}); !errors.Is(err, io.ErrShortWrite) {
			t.Fatalf("a disk of %d bytes: %v", at, err)
		}
	}
}
