package boxoffice

import (
	"slices"

	"github.com/usherhq/usher/shard/frame"
	"github.com/usherhq/usher/shard/inventory"
	"github.com/usherhq/usher/shard/network"
)

// PartyStatus says what has become of a party on a waiting list.
type PartyStatus uint8

// The states of a party.
const (
	PartyWaiting PartyStatus = 1
	PartyOffered PartyStatus = 2 // seats are held for it
	PartyBooked  PartyStatus = 3
	PartyLapsed  PartyStatus = 4 // its offer has ended, or the sale has ended without an offer
	PartyLeft    PartyStatus = 5
)

// Party is a party that is or was on a waiting list.
type Party struct {
	Number    uint32
	Event     uint32
	Wish      Wish
	Holder    string
	Status    PartyStatus
	JoinedAt  int64  // unix ms
	Hold      uint32 // the hold that the party was offered, or 0
	Expires   int64  // PartyOffered: when the offer ends, unix ms
	Booking   uint32 // the booking that the party has made, or 0
	Ahead     int    // PartyWaiting: how many parties joined earlier and still wait
	FirstHold uint32 // the first hold after the party joined would have at least this number
	// Salt identifies the party's era (see Office.EndEra) if FirstHold does not, and is otherwise nil. Callers must not change it.
	Salt []byte

	Terms       HoldTerms // the terms that the party has asked for; callers must not change them
	VoucherLost bool      // its offer has no voucher, although Terms has one
	TypesLost   bool      // some ticket types were not available for its offer, and are no longer in Terms
	Contact     Contact
	MaxPrice    *int64 // the price limit that the party joined with, or nil
	Mark        network.Mark
}

func (r *partyRecord) status(e *inventory.Event, now int64) PartyStatus {
	switch {
	case r.LeftAt > 0:
		return PartyLeft
	case r.Booking > 0:
		return PartyBooked
	case r.Hold == 0 && e.SaleOver(now):
		return PartyLapsed
	case r.Hold == 0:
		return PartyWaiting
	}
	if h, ok := e.Hold(r.Hold); ok && h.State() == inventory.HoldHeld && h.Expires() > now {
		return PartyOffered
	}
	return PartyLapsed
}

// Party returns party n of an event, unless it is unknown or forgotten. Read-only.
func (o *Office) Party(event, n uint32) (Party, bool) {
	w := &o.read(event).waitlist
	r := w.get(n)
	if r == nil {
		return Party{}, false
	}
	e := o.seats.Event(event)
	p := Party{
		Number: n, Event: event, Wish: r.Wish, Holder: string(r.Holder), Status: r.status(e, o.seats.Now()), JoinedAt: r.JoinedAt,
		Hold: r.Hold, Booking: r.Booking, FirstHold: r.LastHold + 1, Salt: r.Salt, Terms: r.terms().HoldTerms,
		VoucherLost: r.VoucherLost, TypesLost: r.TypesLost, Contact: r.Contact, MaxPrice: r.MaxPrice, Mark: r.Mark,
	}
	switch p.Status {
	case PartyWaiting:
		p.Ahead, _ = slices.BinarySearch(w.waiting, n)
	case PartyOffered:
		h, _ := e.Hold(r.Hold)
		p.Expires = h.Expires()
	}
	return p, true
}

// PartyOf returns a holder's newest party, or 0 if none is remembered. Read-only.
func (o *Office) PartyOf(event uint32, holder string) uint32 {
	return o.read(event).waitlist.byHolder[holder]
}

// PartyStamp is a cheap way to see whether party n has changed: stamp changes whenever it does. For a waiting party, ahead is as
// in Party. Read-only.
func (o *Office) PartyStamp(event, n uint32, now int64) (stamp uint64, ahead int) {
	w := &o.read(event).waitlist
	r := w.get(n)
	if r == nil {
		return 0, 0
	}
	status := r.status(o.seats.Event(event), now)
	if status == PartyWaiting {
		ahead, _ = slices.BinarySearch(w.waiting, n)
	}
	return frame.Mix(w.share(n), uint64(status)), ahead
}

// WaitlistStamp returns a number that changes with the PartyStamp of any party, except when an offer ends. Read-only.
func (o *Office) WaitlistStamp(event uint32, now int64) uint64 {
	// The end of the sale changes the status of every waiting party.
	if o.seats.Event(event).SaleOver(now) {
		return o.read(event).waitlist.digest(1)
	}
	return o.read(event).waitlist.digest(0)
}

// Parties returns up to limit parties with numbers above after, in the order of joining. Read-only.
func (o *Office) Parties(event, after uint32, limit int) (parties []Party) {
	last := o.read(event).waitlist.last()
	for n := after; n < last && len(parties) < limit; n++ {
		if p, ok := o.Party(event, n+1); ok {
			parties = append(parties, p)
		}
	}
	return parties
}
