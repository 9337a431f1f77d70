package shard

import (
	"slices"

	"github.com/usherhq/usher/shard/inventory"
)

// A booked bundle whose events are all in this group can be split, so that each part, a night, changes alone. That happens with
// its first such change. Only the engine knows series, so it decides which bundles these are. A booking of one event becomes a
// split bundle when tickets are exchanged for another night.
//
// A split bundle is still one booking. Its first record has all its payments, their state and their journal, in which each entry
// names its night. The records of the other nights have only seats, so a refund does not reload their events. All records stay
// BookingBooked until the whole booking is cancelled: a night that has ended is one without seats.

// Split is what a split bundle has besides its parts. It is zero for other bundles.
type Split struct {
	Sold     uint8 // how many parts the sale had. Exchanges have added the others
	Fees     int64 // the part of the first night's amount that is refunded only with the whole booking
	Refunded int64 // of the sale's payment. The first record's Refunded stops at its own amount
}

// NightEnd says why a night of a split bundle has ended; 0: it has not.
type NightEnd uint8

// The ends of a night. The numbers are in snapshots and never change.
const (
	NightCancelled NightEnd = 1
	NightCalledOff NightEnd = 2 // cancelled, like its event
	NightExchanged NightEnd = 3
)

// IsSplit reports whether the bundle's nights change alone.
func (b *BundleInfo) IsSplit() bool { return b.Split.Sold > 0 }

// InOneGroup reports whether the bundle exists, and this group has all its parts.
func (b *BundleInfo) InOneGroup() bool {
	return len(b.Parts) > 0 && b.Home == 0 && !slices.ContainsFunc(b.Parts, func(p Part) bool { return p.Group != 0 })
}

// AsSold returns the bundle without the nights that exchanges have added.
func (b BundleInfo) AsSold() BundleInfo {
	if b.IsSplit() {
		b.Parts = b.Parts[:b.Split.Sold]
	}
	return b
}

// NightsLeft counts the parts that have not ended.
func (b *BundleInfo) NightsLeft() (n int) {
	for _, p := range b.Parts {
		if p.End == 0 {
			n++
		}
	}
	return n
}

// Night locates a record within its booking.
type Night struct {
	Event, Booking uint32 // the first record
	Index          uint8  // of the record's part
	End            NightEnd
}

// NightOf returns where a record is in its booking. It is its own first record if it has no bundle, or if another group decides that.
// Read-only.
func (s *State) NightOf(event, booking uint32) Night {
	r := s.bundles.Get(s.at(event).Booking(booking).Bundle)
	if r == nil || r.home != 0 {
		return Night{Event: event, Booking: booking}
	}
	i := max(slices.IndexFunc(r.parts, func(p Part) bool { return p.Group == 0 && p.Event == event }), 0)
	return Night{r.parts[0].Event, r.parts[0].Booking, uint8(i), r.parts[i].End}
}

// BundleOf returns the bundle of a booking record; zero if it has none. Read-only.
func (s *State) BundleOf(event, booking uint32) BundleInfo {
	b, _ := s.Bundle(s.at(event).Booking(booking).Bundle)
	return b
}

// splitOf returns a record's bundle if that is split, and otherwise nil.
func (s *State) splitOf(b *inventory.Booking) *bundle {
	if b.Bundle != 0 {
		if r := s.bundles.Get(b.Bundle); r != nil && r.split.Sold > 0 {
			return r
		}
	}
	return nil
}

// changeBundle changes a copy of bundle n, with its parts, and stores it.
func (s *State) changeBundle(n uint32, change func(*bundle)) {
	r := *s.bundles.Get(n)
	r.parts = slices.Clone(r.parts)
	change(&r)
	s.putBundle(n, r)
}

// SplitBooking splits the booking with this first record, unless it is split. It must be booked, and all in this group.
func (s *State) SplitBooking(event, booking uint32) {
	s.beginFeed()
	switch b := *s.at(event).Booking(booking); {
	case b.Bundle == 0:
		n := s.newBundle(bundle{
			state: BundleBooked, split: Split{Sold: 1, Refunded: b.Refunded},
			parts: []Part{{Event: event, Hold: b.Hold, Booking: booking, Amount: b.Amount}},
		})
		s.own(event).Amend(booking, func(b *inventory.Booking) { b.Bundle = n })
	case s.splitOf(&b) == nil:
		s.changeBundle(b.Bundle, func(r *bundle) { r.split.Sold = uint8(len(r.parts)) })
		if b.Money == inventory.MoneyReserved { // the capture will not reach the other records
			for _, p := range s.bundles.Get(b.Bundle).parts[1:] {
				s.own(p.Event).Amend(p.Booking, func(b *inventory.Booking) { b.Money = inventory.MoneyTaken })
			}
		}
	}
}

// AddSplitFees makes more of the first night's money Split.Fees. The booking must be split.
func (s *State) AddSplitFees(event, booking uint32, fees int64) {
	if fees > 0 {
		s.changeBundle(s.at(event).Booking(booking).Bundle, func(r *bundle) { r.split.Fees += fees })
	}
}

// AddNight gives a split booking a record without seats in another event, and returns its number.
func (s *State) AddNight(now int64, first Night, event uint32, currency [3]byte) uint32 {
	home := s.at(first.Event)
	e := s.own(event)
	b := home.Booking(first.Booking)
	var hold inventory.Outcome
	e.Grant(now, nil, &inventory.Terms{TTL: inventory.MinTTL, Holder: home.BookingHolder(first.Booking)}, b.Bundle, &hold)
	n := e.Sell(now, hold.Number, &inventory.Sale{Currency: currency})
	s.changeBundle(b.Bundle, func(r *bundle) { r.parts = append(r.parts, Part{Event: event, Hold: hold.Number, Booking: n}) })
	s.noteChange(now, e, n, inventory.ChangeMoved, func(added *inventory.Booking) {
		if b.Money == inventory.MoneyElsewhere {
			added.Money = b.Money
		}
	})
	return n
}

// SetNightEnd records why a night of a split booking has ended; 0: it has tickets again.
func (s *State) SetNightEnd(event, booking uint32, end NightEnd) {
	if at := s.NightOf(event, booking); at.End != end {
		s.changeBundle(s.at(event).Booking(booking).Bundle, func(r *bundle) { r.parts[at.Index].End = end })
	}
}

// Shrink reduces a booking record to some of its seats, and refunds nothing.
func (s *State) Shrink(now int64, event, booking uint32, left []uint32, kind inventory.ChangeKind) {
	e := s.own(event)
	freed, _ := inventory.Difference(e.BookingSeats(booking), left)
	e.Vacate(booking, freed)
	e.KeepSeats(booking, left)
	s.NoteSeats(now, event, booking, kind)
}

// NoteSeats is NoteChange for a change of a record's seats or tickets. A night of a split booking also gets a place of its own,
// for those who follow only its event.
func (s *State) NoteSeats(now int64, event, booking uint32, kind inventory.ChangeKind) {
	if s.splitOf(s.at(event).Booking(booking)) != nil && s.NightOf(event, booking).Index > 0 {
		s.noteChange(now, s.own(event), booking, kind, nil)
	}
	s.NoteChange(now, event, booking, kind, nil)
}

// ExchangeHolder is the holder of the seats that HoldAside holds.
const ExchangeHolder = "usher-exchange"

// HoldAside holds seats that a paid change is to give to a booking, until a time in unix ms. The caller has checked them, as for
// HoldAndPayIn. The hold is not the buyer's, who could otherwise book or release it.
func (s *State) HoldAside(now int64, event uint32, seats []uint32, channel string, until int64) uint32 {
	var hold inventory.Outcome
	e := s.own(event)
	e.Grant(now, seats, &inventory.Terms{TTL: until - now, Holder: []byte(ExchangeHolder)}, 0, &hold)
	e.TakePlaces(channel, hold.Number, seats)
	return hold.Number
}

// KeepAsideUntil changes when a hold of HoldAside ends. With a time that has come it ends at once.
func (s *State) KeepAsideUntil(now int64, event, hold uint32, until int64) {
	if s.Deleted(event) {
		return
	}
	if h, ok := s.at(event).Hold(hold); !ok || h.State() != inventory.HoldHeld || h.Paying() {
		return
	}
	if e := s.own(event); until > now {
		e.SetExpiry(hold, until)
	} else {
		e.EndHold(now, hold, inventory.HoldReleased)
	}
}
