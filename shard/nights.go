package shard

import (
	"slices"

	"github.com/usherhq/usher/shard/inventory"
)

// A booked bundle whose events are all in this group can be split, so that each part, then called a night, changes independently.
// Its first such change splits it. The engine decides which bundles may be split, because only it knows which events form a
// series. A booking of one event becomes a split bundle when tickets are exchanged for another night.
//
// A split bundle is still one booking. Its first record holds all payments, their state and their journal. The other records hold
// only seats, so a refund need not load their events. All records stay BookingBooked until the whole booking is cancelled: a
// night that has ended is a night without seats.

// SplitBooking splits the booking that has this first record, unless it is split already. The booking must be booked, and all its
// events must be in this group.
func (s *State) SplitBooking(event, booking uint32) {
	s.beginFeed()
	first := *s.at(event).Booking(booking)

	if first.Bundle == 0 {
		number := s.newBundle(bundle{
			state: BundleBooked,
			split: Split{Sold: 1, Refunded: first.Refunded},
			parts: []Part{{Event: event, Hold: first.Hold, Booking: booking, Amount: first.Amount}},
		})
		s.own(event).Amend(booking, func(b *inventory.Booking) { b.Bundle = number })
		return
	}
	if s.splitOf(&first) != nil {
		return
	}

	s.changeBundle(first.Bundle, func(b *bundle) { b.split.Sold = uint8(len(b.parts)) })

	// From now on only the first record follows the payment, and a pending capture will not reach the others, so mark their money
	// as taken.
	if first.Money == inventory.MoneyReserved {
		for _, part := range s.bundles.Get(first.Bundle).parts[1:] {
			s.own(part.Event).Amend(part.Booking, func(b *inventory.Booking) { b.Money = inventory.MoneyTaken })
		}
	}
}

// Split holds what a split bundle stores besides its parts, and is zero for other bundles. Amounts are in minor units.
type Split struct {
	Sold     uint8 // how many parts the original sale had; exchanges have added the others
	Fees     int64 // how much of the first night's amount is refunded only with the whole booking
	Refunded int64 // how much of the sale's payment is refunded; the first record's own Refunded is capped at that record's amount
}

// Night locates a booking record within its booking.
type Night struct {
	Event, Booking uint32   // the booking's first record
	Index          uint8    // the index of the located record's part in the bundle
	End            NightEnd // whether and why that night has ended
}

// NightEnd says why a night of a split bundle has ended. It is 0 while the night has not ended.
type NightEnd uint8

// The reasons for which a night ends. The numbers are in snapshots and never change.
const (
	NightCancelled NightEnd = 1
	NightCalledOff NightEnd = 2 // its tickets were cancelled, and so was its event
	NightExchanged NightEnd = 3 // its tickets were exchanged for another night
)

// NightOf returns where a record is within its booking. A record is its own first record if it has no bundle, or another group
// decides the bundle. Read-only.
func (s *State) NightOf(event, booking uint32) Night {
	b := s.bundles.Get(s.at(event).Booking(booking).Bundle)
	if b == nil || b.home != 0 {
		return Night{Event: event, Booking: booking}
	}
	isThisEvent := func(part Part) bool { return part.Group == 0 && part.Event == event }
	index := max(slices.IndexFunc(b.parts, isThisEvent), 0)
	first := &b.parts[0]
	return Night{Event: first.Event, Booking: first.Booking, Index: uint8(index), End: b.parts[index].End}
}

// AddNight adds a night without seats to a split booking, in preparation for an exchange, and returns its record's number.
func (s *State) AddNight(now int64, first Night, event uint32, currency [3]byte) uint32 {
	firstEvent := s.at(first.Event)
	newEvent := s.own(event)
	firstRecord := firstEvent.Booking(first.Booking)

	// Every booking record comes from a hold, so sell an empty one.
	var hold inventory.Outcome
	terms := inventory.Terms{TTL: inventory.MinTTL, Holder: firstEvent.BookingHolder(first.Booking)}
	newEvent.Grant(now, nil, &terms, firstRecord.Bundle, &hold)
	record := newEvent.Sell(now, hold.Number, &inventory.Sale{Currency: currency})

	s.changeBundle(firstRecord.Bundle, func(b *bundle) {
		b.parts = append(b.parts, Part{Event: event, Hold: hold.Number, Booking: record})
	})
	s.noteChange(now, newEvent, record, inventory.ChangeMoved, func(added *inventory.Booking) {
		if firstRecord.Money.IsOutside() {
			added.Money = firstRecord.Money
		}
	})
	return record
}

// SetNightEnd records why a night of a split booking has ended. An end of 0 records that the night has tickets again.
func (s *State) SetNightEnd(event, booking uint32, end NightEnd) {
	night := s.NightOf(event, booking)
	if night.End != end {
		s.changeBundle(s.at(event).Booking(booking).Bundle, func(b *bundle) { b.parts[night.Index].End = end })
	}
}

// AddSplitFees adds to Split.Fees of a booking, which must be split.
func (s *State) AddSplitFees(event, booking uint32, fees int64) {
	if fees > 0 {
		s.changeBundle(s.at(event).Booking(booking).Bundle, func(b *bundle) { b.split.Fees += fees })
	}
}

// Shrink reduces a booking record to the seats in remaining, and frees its other seats. It refunds nothing.
func (s *State) Shrink(now int64, event, booking uint32, remaining []uint32, kind inventory.ChangeKind) {
	e := s.own(event)
	freed, _ := inventory.Difference(e.BookingSeats(booking), remaining)
	e.Vacate(booking, freed)
	e.KeepSeats(booking, remaining)
	s.NoteSeats(now, event, booking, kind)
}

// NoteSeats publishes a change of a record's seats or tickets. A later night of a split booking also gets a feed position of its
// own, for readers who follow only its event.
func (s *State) NoteSeats(now int64, event, booking uint32, kind inventory.ChangeKind) {
	isSplit := s.splitOf(s.at(event).Booking(booking)) != nil
	if isSplit && s.NightOf(event, booking).Index > 0 {
		s.noteChange(now, s.own(event), booking, kind, nil)
	}
	s.NoteChange(now, event, booking, kind)
}

// BundleOf returns the bundle of a booking record, or the zero value if the record has none. Read-only.
func (s *State) BundleOf(event, booking uint32) BundleInfo {
	b, _ := s.Bundle(s.at(event).Booking(booking).Bundle)
	return b
}

func (s *State) splitOf(record *inventory.Booking) *bundle {
	if record.Bundle == 0 {
		return nil
	}
	b := s.bundles.Get(record.Bundle)
	if b == nil || b.split.Sold == 0 {
		return nil
	}
	return b
}

func (s *State) changeBundle(number uint32, change func(*bundle)) {
	changed := *s.bundles.Get(number)
	changed.parts = slices.Clone(changed.parts)
	change(&changed)
	s.putBundle(number, changed)
}

// IsSplit reports whether the bundle's nights can be changed independently.
func (b *BundleInfo) IsSplit() bool { return b.Split.Sold > 0 }

// InOneGroup reports whether the bundle exists, and this group has all its parts.
func (b *BundleInfo) InOneGroup() bool {
	inOtherGroup := func(part Part) bool { return part.Group != 0 }
	return len(b.Parts) > 0 && b.Home == 0 && !slices.ContainsFunc(b.Parts, inOtherGroup)
}

// AsSold returns the bundle without the nights that exchanges have added.
func (b BundleInfo) AsSold() BundleInfo {
	if b.IsSplit() {
		b.Parts = b.Parts[:b.Split.Sold]
	}
	return b
}

// NightsLeft counts the nights that have not ended.
func (b *BundleInfo) NightsLeft() (count int) {
	for _, part := range b.Parts {
		if part.End == 0 {
			count++
		}
	}
	return count
}
