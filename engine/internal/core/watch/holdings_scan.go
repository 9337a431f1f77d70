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

// This file has the steps of Tracker.Poll. They find the followers (followed holders) whose records have changed, and mark them dirty, so
// that Poll reads their records again. A record is a hold, a booking or a party, which is an entry of the waiting list. Records are known
// by their numbers, which rise from 1 in each event.

// comparedAtOnce is how many followers are compared under one lock. Each takes several cache misses.
const comparedAtOnce = records.ScanAtOnce / 8

// position holds the number of the last record of each kind that a scan has read.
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

// begin resets the tracker on the first poll, and after a restore from a backup, which gives the event a new epoch. Scans for new
// records and for changes then start at the present. Only the active holds are scanned from the first, to find the pending ones.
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

// lookUpNewcomers finds the holds and bookings of the holders that are new since the last poll. describe finds their parties.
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

// lookUp notes a follower's holds and bookings after the position at, and advances at. done is false if the budget ran out first.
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

// scanNewRecords scans the records that are new since the last poll, for all followers.
func (t *Tracker) scanNewRecords(ctx context.Context, event *catalog.Event) error {
	return inSteps(ctx, event, t.scan)
}

// scan reads up to ScanAtOnce of the records after t.at, advances t.at, and notes each record for its follower. It returns true if
// there may be more records.
func (t *Tracker) scan(v txn.View) bool {
	at := &t.at
	ev := v.Inventory()
	budget := records.ScanAtOnce

	// Scan the active holds. NextHeld returns 0 after the last one. A pending hold is one that a waiting room has offered. It has no
	// holder until it is accepted, so it is kept for findAccepted.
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

	// Scan the bookings, and then the parties.
	for ; at.booking < ev.Bookings() && budget > 0; budget-- {
		at.booking++
		t.noteBooking(v.Seats(), v.No, at.booking)
	}
	const partyCost = 8 // a party counts as this many records
	for ; at.party < v.Office.LastParty(v.No) && budget > 0; budget -= partyCost {
		at.party++
		if p, _ := v.Office.Party(v.No, at.party); t.followers[p.Holder] != nil {
			t.dirty[t.followers[p.Holder]] = struct{}{}
		}
	}
	return budget <= 0
}

// noteHold gives a hold to a follower, which may be nil.
func (t *Tracker) noteHold(f *follower, n uint32) {
	if f != nil {
		f.holds, _ = f.add(f.holds, n)
		t.dirty[f] = struct{}{}
	}
}

// findAccepted gives the holds that are no longer pending to their holders.
func (t *Tracker) findAccepted(ctx context.Context, event *catalog.Event) error {
	if len(t.pending) == 0 {
		return nil
	}

	// Filter t.pending in place, in steps. After an error, the holds that were not checked stay in the list.
	kept := t.pending[:0]
	left := t.pending
	err := inSteps(ctx, event, func(v txn.View) bool {
		step := min(len(left), records.ScanAtOnce)
		for _, n := range left[:step] {
			switch h, ok := v.Inventory().Hold(n); {
			case !ok || h.State() != inventory.HoldHeld: // the offer has ended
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

// noteBooking adds a booking to its holder's list, if the holder is followed. It ignores a record that only stores an extra payment
// for another booking.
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

// add inserts n into an ascending list. If the list then exceeds MaxHoldings, add drops the oldest number and returns it; otherwise
// dropped is 0.
func (f *follower) add(list []uint32, n uint32) (_ []uint32, dropped uint32) {
	list = insertOnce(list, n)
	if len(list) <= MaxHoldings {
		return list, 0
	}
	f.truncated = true
	dropped = list[0]
	return slices.Delete(list, 0, 1), dropped
}

// insertOnce inserts n into an ascending list, unless the list already contains it.
func insertOnce(list []uint32, n uint32) []uint32 {
	i, found := slices.BinarySearch(list, n)
	if found {
		return list
	}
	return slices.Insert(list, i, n)
}

// readFeed marks the followers whose bookings the feed has listed as changed since the last poll. The feed lists the bookings of all
// events in one Raft log in the order of their last change, and t.seq is how far it has been read.
func (t *Tracker) readFeed(ctx context.Context, event *catalog.Event) error {
	var onlyEvent shard.EventSet
	var changes []inventory.FeedEntry
	return inSteps(ctx, event, func(v txn.View) bool {
		if v.Seats().FeedEnd() == t.seq {
			return false
		}
		if onlyEvent == nil {
			onlyEvent = append(make(shard.EventSet, v.No), true) // the set is indexed by the event's number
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

// compareHolds marks the followers whose active holds have changed. It compares their stamp, a hash of their state, with the stamp from
// the last time that they were read.
func (t *Tracker) compareHolds(ctx context.Context, event *catalog.Event) error {
	return t.compare(ctx, event, t.holding, func(v txn.View, f *follower) bool { return holdsStamp(v, f.holds) != f.holdStamp })
}

// compareEntries marks the followers whose entries of the waiting list have changed. It compares the entries only if the stamp of
// the whole list has changed. The end of an offer to a party is detected by compareHolds.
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

// compare marks the followers of a set as dirty for whom differs is true.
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
