package watch

import (
	"cmp"
	"context"
	"maps"
	"slices"

	"github.com/usherhq/usher/engine/internal/core/catalog"
	"github.com/usherhq/usher/engine/internal/core/records"
	"github.com/usherhq/usher/engine/internal/core/txn"
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/inventory"
)

// comparedAtOnce is how many followers are compared under one lock. Each takes several cache misses.
const comparedAtOnce = records.ScanAtOnce / 8

// position holds the last record of each kind that a scan has read. Records are numbered from 1.
type position struct{ hold, booking, party uint32 }

// inSteps calls step, with the lock released in between, until it returns false.
func inSteps(ctx context.Context, event *catalog.Event, step func(txn.View) (more bool)) error {
	for more := true; more; {
		if err := ctx.Err(); err != nil {
			return err
		}
		if err := txn.Local(ctx, event, func(v txn.View) error { more = step(v); return nil }); err != nil {
			return err
		}
	}
	return nil
}

// begin resets the tracker in a new epoch. Scans then start at the present, except that active holds are scanned from the first,
// to find the pending ones.
func (t *Tracker) begin(ctx context.Context, event *catalog.Event) error {
	if t.epoch == event.Epoch {
		return nil
	}
	var at position
	var seq uint64
	if err := inSteps(ctx, event, func(v txn.View) bool {
		at = position{booking: v.Inventory().Bookings(), party: v.Office.LastParty(v.No)}
		seq = v.Seats().FeedEnd()
		return false
	}); err != nil {
		return err
	}
	t.reset(event.Epoch)
	t.at = at
	t.seq = seq
	return nil
}

// lookUpNewcomers finds the newcomers' holds and bookings. describe finds their parties.
func (t *Tracker) lookUpNewcomers(ctx context.Context, event *catalog.Event) error {
	left := slices.Collect(maps.Values(t.newcomers))
	var at position // how far the records of left[0] have been found
	step := func(s *shard.State) {
		for budget := records.ScanAtOnce; budget > 0 && len(left) > 0; budget -= lookUpCost {
			if t.lookUp(s, event.No, left[0], &at, &budget) {
				left = left[1:]
				at = position{}
			}
		}
	}
	for len(left) > 0 {
		if err := cmp.Or(ctx.Err(), txn.LookUp(event, step)); err != nil {
			return err
		}
	}
	if len(t.newcomers) > 0 {
		t.newcomers = map[string]*follower{}
	}
	return nil
}

// lookUpCost is how many records a scan reads in the time that it takes to ask the indexes of a large event for one holder.
const lookUpCost = 128

// lookUp continues from at, and advances it. done is false if the budget ran out.
func (t *Tracker) lookUp(s *shard.State, event uint32, f *follower, at *position, budget *int) (done bool) {
	holds := shard.HoldScan{Event: event, After: at.hold, Holder: f.holder, Look: *budget}
	found, hasAllHolds := s.ScanHolds(&holds, nil)
	for _, n := range found {
		if h, _ := s.Event(event).Hold(n); !h.Pending() {
			t.noteHold(f, n)
		}
	}

	bookings := shard.BookingScan{Event: event, After: at.booking, Holder: f.holder, Parts: true, Look: holds.Look, Most: records.ScanAtOnce}
	for _, n := range s.ScanBookings(&bookings, nil) {
		t.noteBooking(s, event, n)
	}

	*at = position{hold: holds.After, booking: bookings.After}
	*budget = bookings.Look
	return hasAllHolds && bookings.After >= s.Event(event).Bookings()
}

func (t *Tracker) scanNewRecords(ctx context.Context, event *catalog.Event) error {
	return inSteps(ctx, event, t.scan)
}

// scan reads up to ScanAtOnce records after t.at, and reports whether there may be more.
func (t *Tracker) scan(v txn.View) bool {
	at := &t.at
	ev := v.Inventory()
	budget := records.ScanAtOnce

	// A pending hold has no holder yet, so it is kept for findAccepted.
	for ; at.hold < ev.LastHold() && budget > 0; budget-- {
		at.hold = ev.NextHeld(at.hold)
		if at.hold == 0 {
			at.hold = ev.LastHold()
			break
		}
		if h, _ := ev.Hold(at.hold); h.Pending() {
			t.pending = insertOnce(t.pending, at.hold)
		} else {
			t.noteHold(t.followers[string(h.Holder())], at.hold)
		}
	}

	for ; at.booking < ev.Bookings() && budget > 0; budget-- {
		at.booking++
		t.noteBooking(v.Seats(), v.No, at.booking)
	}
	const partyCost = 8
	for ; at.party < v.Office.LastParty(v.No) && budget > 0; budget -= partyCost {
		at.party++
		if p, _ := v.Office.Party(v.No, at.party); t.followers[p.Holder] != nil {
			t.dirty[t.followers[p.Holder]] = struct{}{}
		}
	}
	return budget <= 0
}

func (t *Tracker) noteHold(f *follower, n uint32) {
	if f != nil {
		f.holds, _ = f.add(f.holds, n)
		t.dirty[f] = struct{}{}
	}
}

func (t *Tracker) findAccepted(ctx context.Context, event *catalog.Event) error {
	if len(t.pending) == 0 {
		return nil
	}

	// After an error, the unchecked holds stay in t.pending.
	kept := t.pending[:0]
	left := t.pending
	err := inSteps(ctx, event, func(v txn.View) bool {
		step := min(len(left), records.ScanAtOnce)
		for _, n := range left[:step] {
			switch h, ok := v.Inventory().Hold(n); {
			case !ok || h.State() != inventory.HoldHeld:
			case h.Pending():
				kept = append(kept, n)
			default:
				t.noteHold(t.followers[string(h.Holder())], n)
			}
		}
		left = left[step:]
		return len(left) > 0
	})
	t.pending = append(kept, left...)
	return err
}

// noteBooking gives a booking to its follower, unless the record only stores an extra payment for another booking.
func (t *Tracker) noteBooking(s *shard.State, event, n uint32) {
	f := t.followers[string(s.Event(event).BookingHolder(n))]
	if f == nil || s.PaidFor(event, n) != 0 {
		return
	}
	var dropped uint32
	t.owners[n] = f
	t.dirty[f] = struct{}{}
	f.bookings, dropped = f.add(f.bookings, n)
	t.disown(f, dropped)
}

// add inserts n into an ascending list. dropped is the oldest number if it had to make room, and otherwise 0.
func (f *follower) add(list []uint32, n uint32) (_ []uint32, dropped uint32) {
	list = insertOnce(list, n)
	if len(list) <= MaxHoldings {
		return list, 0
	}
	f.truncated = true
	dropped = list[0]
	return slices.Delete(list, 0, 1), dropped
}

func insertOnce(list []uint32, n uint32) []uint32 {
	i, found := slices.BinarySearch(list, n)
	if found {
		return list
	}
	return slices.Insert(list, i, n)
}

func (t *Tracker) readFeed(ctx context.Context, event *catalog.Event) error {
	var onlyEvent shard.EventSet
	var changes []inventory.FeedEntry
	return inSteps(ctx, event, func(v txn.View) bool {
		if v.Seats().FeedEnd() == t.seq {
			return false
		}
		if onlyEvent == nil {
			onlyEvent = append(make(shard.EventSet, v.No), true)
		}
		changes = v.Seats().FeedOf(onlyEvent, t.seq, comparedAtOnce, changes[:0])
		for _, c := range changes {
			t.seq = c.Seq
			if c.Booking == 0 {
				continue
			}
			if f := t.owners[c.Booking]; f != nil {
				t.dirty[f] = struct{}{}
			}
			t.noteBooking(v.Seats(), v.No, c.Booking)
		}
		if len(changes) < comparedAtOnce {
			t.seq = v.Seats().FeedEnd()
		}
		return len(changes) == comparedAtOnce
	})
}

func (t *Tracker) compareHolds(ctx context.Context, event *catalog.Event) error {
	return t.compare(ctx, event, t.holding, func(v txn.View, f *follower) bool { return holdsStamp(v, f.holds) != f.holdStamp })
}

// compareEntries marks the followers whose waiting list entries have changed. compareHolds detects the end of an offer.
func (t *Tracker) compareEntries(ctx context.Context, event *catalog.Event) error {
	list, err := txn.Get(ctx, event, func(v txn.View) (uint64, error) { return v.Office.WaitlistStamp(v.No, v.Now), nil })
	if err != nil || list == t.list {
		return err
	}
	entryDiffers := func(v txn.View, f *follower) bool { return partyStamp(v, f.holder) != f.partyStamp }
	if err := t.compare(ctx, event, t.waiting, entryDiffers); err != nil {
		return err
	}
	t.list = list
	return nil
}

func (t *Tracker) compare(ctx context.Context, event *catalog.Event, s set, differs func(txn.View, *follower) bool) error {
	left := slices.AppendSeq(make([]*follower, 0, len(s)), maps.Keys(s))
	return inSteps(ctx, event, func(v txn.View) bool {
		n := min(len(left), comparedAtOnce)
		for _, f := range left[:n] {
			if differs(v, f) {
				t.dirty[f] = struct{}{}
			}
		}
		left = left[n:]
		return len(left) > 0
	})
}
