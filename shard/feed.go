package shard

import (
	"cmp"
	"math"
	"slices"

	"github.com/usherhq/usher/shard/frame"
	"github.com/usherhq/usher/shard/inventory"
)

// A reader of the feed sees each booking at least once after its newest change, and can resume where it stopped. Changes are
// numbered, and a booking's position is the number, or Seq, of its last change. Earlier changes are not stored, so the feed never
// has to be truncated.

type feed struct {
	begun         bool
	seq           uint64 // the Seq of the newest change
	era           uint64 // changes with each restore from a backup, after which numbers are used again
	past          *PastEra
	key           FeedKey        // hides Seq from readers; may be zero
	subscribers   []subscriber   // oldest first; replaced, never changed in place
	order         []feedPosition // the positions of the events in memory, ascending, without those in archive.runs; some may be stale
	dropped       int            // how many positions were cut off the start of order, and may still take memory
	notifications notifications
}

// feedPosition is a booking's position in the feed. It is stale if the booking has a later one.
type feedPosition struct {
	seq            uint64
	event, booking uint32
}

// beginFeed starts the feed, unless it has begun. The feed starts late because early releases had none. Only commands that were
// added since call beginFeed, so a replay of an old log still produces the same state.
func (s *State) beginFeed() {
	if s.feed.begun {
		return
	}
	s.feed.era = s.FeedEra()
	s.feed.begun = true
	for no, e := range s.events {
		for n := uint32(1); n <= e.Bookings(); n++ {
			s.own(uint32(no)).Amend(n, s.setFirstPosition)
			s.appendPosition(s.events[no], n)
		}
	}
}

func (s *State) setFirstPosition(r *inventory.Booking) {
	s.feed.seq++
	r.Seq = s.feed.seq
	r.Kind = inventory.ChangeBooked
	r.ChangedAt = r.BookedAt
	if r.State == inventory.BookingCancelled {
		r.Kind = inventory.ChangeCancelled
		r.ChangedAt = r.CancelledAt
	}
}

// noteChange applies change, which may be nil, to booking n, and moves the booking to the feed's end if the feed has begun.
func (s *State) noteChange(now int64, e *inventory.Event, n uint32, kind inventory.ChangeKind, change func(*inventory.Booking)) {
	if s.feed.begun {
		s.feed.dropDeadLetter(e.Booking(n).Seq)
		s.feed.seq++
		s.appendPosition(e, n)
		s.changes.add(feedChanged)
	} else if change == nil {
		return
	}
	e.Amend(n, func(r *inventory.Booking) {
		if change != nil {
			change(r)
		}
		if s.feed.begun {
			r.ChangedAt = s.feed.changeTime(now, r.ChangedAt)
			r.Seq = s.feed.seq
			r.Kind = kind
		}
	})
}

// noteChangeAll is noteChange for all records that share the payment of booking n.
func (s *State) noteChangeAll(now int64, e *inventory.Event, n uint32, kind inventory.ChangeKind, change func(*inventory.Booking)) {
	if e.Booking(n).Bundle == 0 { // the usual case needs no list
		s.noteChange(now, s.own(e.No()), n, kind, change)
		return
	}
	for _, p := range s.bookedTogether(e, n) {
		s.noteChange(now, s.own(p.Event), p.Booking, kind, change)
	}
}

// bookedTogether returns the records in this group that share the payment of booking n. The nights of a split bundle do not.
func (s *State) bookedTogether(e *inventory.Event, n uint32) []Part {
	if r := s.bundles.Get(e.Booking(n).Bundle); r != nil && r.split.Sold == 0 {
		return r.ownParts()
	}
	return []Part{{Event: e.No(), Booking: n}}
}

// StampVersion is the cluster version from which a command can require a Stamp, or the sum of a venue's profile.
const StampVersion = 20

// Stamp returns a number, never 0, that grows with each change of a booking in the feed. A command with the stamp that its author
// has read is rejected if another change has come first. The record must be the booking's first. Read-only.
func (s *State) Stamp(event, booking uint32) uint64 { return s.at(event).Booking(booking).Seq + 1 }

// RefuseStamp returns ErrBookingChanged unless stamp is 0 or the booking's Stamp. Read-only.
func (s *State) RefuseStamp(event, booking uint32, stamp uint64) error {
	if stamp != 0 && stamp != s.Stamp(event, booking) {
		return inventory.ErrBookingChanged
	}
	return nil
}

// feedEnd returns the Seq of the newest change or, before the feed has begun, the Seq that beginFeed would reach.
func (s *State) feedEnd() uint64 {
	if s.feed.begun {
		return s.feed.seq
	}
	end := uint64(0)
	for _, e := range s.events {
		end += uint64(e.Bookings())
	}
	return end
}

// Feed appends up to limit changes after seq, in order. Read-only.
func (s *State) Feed(seq uint64, limit int, buf []inventory.FeedEntry) []inventory.FeedEntry {
	return s.FeedOf(nil, seq, limit, buf)
}

// EventSet says, by number, which of a group's events are in a set. The nil set contains all events.
type EventSet []bool

func (x EventSet) has(no uint32) bool {
	if x == nil {
		return true
	}
	return int(no) < len(x) && x[no]
}

// FeedOf appends up to limit changes of some events after seq, in order. It reads nothing of the other events, in memory or in the
// archive: each of their changes costs one comparison.
func (s *State) FeedOf(events EventSet, seq uint64, limit int, buf []inventory.FeedEntry) []inventory.FeedEntry {
	return s.FeedWith(new(PastChanges), events, seq, limit, buf)
}

// FeedWith appends up to limit changes of some events after seq, in order. It merges three sorted lists: the bookings in memory, the
// evicted bookings, and the notifications. The reader may have loaded the changes of archived events into past beforehand.
func (s *State) FeedWith(past *PastChanges, events EventSet, seq uint64, limit int, buf []inventory.FeedEntry) []inventory.FeedEntry {
	end := len(buf) + limit
	notifications := s.feed.notifications.after(seq)
	archived := s.withChangesInRuns(past.entries(s, events, seq, limit), events, seq, limit)

	// mergeUpTo moves the entries before a position from archived and notifications to buf, until the page is full.
	mergeUpTo := func(position uint64) {
		for len(buf) < end {
			nextArchived, nextNotification := firstSeq(archived), firstSeq(notifications)
			switch {
			case min(nextArchived, nextNotification) >= position:
				return
			case nextArchived < nextNotification:
				buf = append(buf, archived[0])
				archived = archived[1:]
			default:
				if events.has(notifications[0].Event) && s.feed.notifications.isNewest(&notifications[0]) {
					buf = append(buf, notifications[0])
				}
				notifications = notifications[1:]
			}
		}
	}

	for _, p := range positionsAfter(s.feed.order, seq) {
		if len(buf) >= end {
			return buf
		}
		if !events.has(p.event) {
			continue
		}
		b := s.events[p.event].Booking(p.booking)
		if b.Seq != p.seq {
			continue
		}
		mergeUpTo(p.seq)
		if len(buf) < end {
			buf = append(buf, b.Entry(p.event, p.booking))
		}
	}
	mergeUpTo(math.MaxUint64)
	return buf
}

func firstSeq(entries []inventory.FeedEntry) uint64 {
	if len(entries) == 0 {
		return math.MaxUint64
	}
	return entries[0].Seq
}

// FeedEnd returns the Seq of the newest change; 0 until the feed begins.
func (s *State) FeedEnd() uint64 { return s.feed.seq }

// freeze leaves out the order, which is derived.
func (f *feed) freeze() feed {
	z := *f
	z.order = nil
	z.notifications = f.notifications.freeze()
	return z
}

func (f *feed) sum(h uint64) uint64 {
	h = f.key.mix(h)
	if !f.begun {
		return h // states without a feed keep the digest that they always had
	}
	h = f.past.mix(frame.Mix(frame.Mix(h, f.seq^frame.K3), f.era))
	for _, sub := range f.subscribers {
		h = frame.Mix(frame.MixBytes(h, sub.id[:]), sub.seq)
		for i := range sub.aside {
			h = sub.aside[i].sum(h)
		}
	}
	if len(f.notifications.list) > 0 {
		h = frame.Mix(h, f.notifications.sum)
	}
	return h
}

func (s *State) isNewestPosition(p feedPosition) bool {
	return s.events[p.event].Booking(p.booking).Seq == p.seq
}

// appendPosition gives a booking the position feed.seq. When the order is full, it removes the stale positions and makes room for
// at least twice the rest, so that this cleanup is rare.
func (s *State) appendPosition(e *inventory.Event, booking uint32) {
	f := &s.feed
	const minLength = 256
	if len(f.order) >= minLength && len(f.order) == cap(f.order) {
		isStale := func(p feedPosition) bool { return !s.events[p.event].IsEvicted(p.booking) && !s.isNewestPosition(p) }
		f.order = slices.DeleteFunc(f.order, isStale) // which reads no evicted page
		f.order = slices.Grow(f.order, len(f.order)+minLength)
	}
	f.order = append(f.order, feedPosition{f.seq, e.No(), booking})
}

func (s *State) orderFeed() {
	var order []feedPosition
	for _, e := range s.events {
		if e == nil {
			continue
		}
		for n := uint32(1); n <= e.Bookings(); n++ {
			if seq := e.Booking(n).Seq; seq != 0 {
				order = append(order, feedPosition{seq, e.No(), n})
			}
		}
	}
	slices.SortFunc(order, func(a, b feedPosition) int { return cmp.Compare(a.seq, b.seq) })
	s.feed.order = order
}

func positionsAfter(order []feedPosition, seq uint64) []feedPosition {
	at, _ := slices.BinarySearchFunc(order, seq, func(p feedPosition, seq uint64) int {
		if p.seq <= seq {
			return -1
		}
		return 1
	})
	return order[at:]
}
