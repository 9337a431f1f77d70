package shard

import (
	"bytes"
	"fmt"
	"math"
	"slices"
	"testing"

	"github.com/usherhq/usher/shard/frame/frametest"
	"github.com/usherhq/usher/shard/inventory"
)

// The traffic goes on while holders change, holds are forgotten, events are evicted and loaded, and snapshots are installed.
func TestLookUpsAgreeWithAScan(t *testing.T) {
	w := seasonEvery(t, 5, 4*inventory.Retention)
	w.s.SetArchive(&frametest.Archive{})
	found := 0
	archived := 0
	for round := 1; round <= 100; round++ {
		w.run(150)
		holder := fmt.Sprint("holder", w.IntN(3))
		if e := w.s.Own(w.Uint32N(12)); e.Bookings() > 0 {
			e.SetHoldHolder(e.NextHeld(0), []byte(holder))
			e.SetBookingHolder(1+w.Uint32N(e.Bookings()), []byte(holder))
		}
		found += compareLookUps(t, w.s, holder)
		if round%5 == 0 {
			w.s.Apply(w.s.Advance(w.s.Now()+2*inventory.Retention), &Expire{Limit: 1 << 20}, &w.out)
			w.s.TakeDirty(nil)
			archived += archiveEnded(t, w.s)
			found += compareLookUps(t, w.s, holder)
		}
		if round%30 == 0 {
			restored, err := Restore(bytes.NewReader(snapshotOf(t, w.s)), &frametest.Archive{}, 0)
			if err != nil {
				t.Fatal(err)
			}
			found += compareLookUps(t, restored, holder)
		}
	}
	if found < 100 || archived == 0 {
		t.Errorf("only %d records were found, and %d events archived", found, archived)
	}
}

// compareLookUps compares the holds and bookings that the indexes find with a scan of all records, and returns how many there are.
func compareLookUps(t *testing.T, s *State, holder string) (found int) {
	t.Helper()
	if err := s.indexes.check(); err != nil {
		t.Fatal(err)
	}
	withHolds := s.SearchHolds(holder).Events()
	withBookings := s.SearchBookings(holder).Events()
	for no := range uint32(s.Events()) {
		var wantHolds, wantBookings, holds, bookings []uint32
		e := s.Event(no)
		for n := e.NextHeld(0); n != 0; n = e.NextHeld(n) {
			if h, _ := e.Hold(n); string(h.Holder()) == holder && h.Expires() > s.Now() {
				wantHolds = append(wantHolds, n)
			}
		}
		for n := uint32(1); n <= e.Bookings(); n++ {
			if string(e.BookingHolder(n)) == holder && s.BookingIsShown(no, n) {
				wantBookings = append(wantBookings, n)
			}
		}

		if withHolds.From(no) == no {
			holds, _ = s.ScanHolds(&HoldScan{Event: no, Holder: holder, Now: s.Now(), Look: math.MaxInt}, nil)
		}
		if withBookings.From(no) == no {
			bookings = s.ScanBookings(&BookingScan{Event: no, Holder: holder, Look: math.MaxInt, Most: math.MaxInt}, nil)
		}
		if !slices.Equal(holds, wantHolds) || !slices.Equal(bookings, wantBookings) {
			t.Fatalf("in event %d, %s has the holds %v and the bookings %v, want %v and %v", no, holder, holds, bookings, wantHolds, wantBookings)
		}
		found += len(holds) + len(bookings)
	}
	return found
}
