package shard

import (
	"bytes"
	"math"
	"slices"

	"github.com/usherhq/usher/shard/inventory"
)

// An extra payment is what a buyer pays to move a booking to more expensive seats. It is a booking record of its own, so that it
// is captured and refunded like any other payment, but callers do not see it. Only the box office knows which records are extra.
//
// HoldAndPayIn begins the checkout, which package boxoffice follows. The record keeps the new seats until its money is captured.
// The box office then calls EndExtraPayment, and gives the seats to the booking.

// HoldAndPayIn grants seats to a holder, and begins the checkout that pays for them. The list of seats may be empty. out.Number is
// the checkout's number.
//
// The hold lasts for ttl + c.Grace, but no longer than the event's maximum lifetime of holds. It ends at once if the payment fails.
//
// The caller must have ended expired holds, and checked that the seats are available: on general sale, or in the named channel.
func (s *State) HoldAndPayIn(now int64, c *Pay, seats []uint32, channel string, holder []byte, ttl int64, out *Result) {
	e := s.own(c.Event)
	validTTL := inventory.MinTTL <= ttl && ttl <= inventory.MaxTTL
	isPlain := len(c.Parts) == 0 && c.Key.IsZero()
	switch {
	case !c.valid() || !validTTL || !isPlain:
		out.Err = inventory.ErrBadRequest
	case e.HoldsUsedUp(), s.checkouts.Last == math.MaxUint32:
		out.Err = inventory.ErrTooManyHolds
	}
	if out.Err != nil {
		return
	}

	s.beginFeed()
	ttl = e.HoldLife().Cut(ttl)
	terms := inventory.Terms{TTL: ttl, Holder: bytes.Clone(holder), Replaces: true}
	terms.Buyer = s.version >= GuardedChangesVersion
	e.Grant(now, seats, &terms, noBundle, &out.Outcome)
	e.TakePlaces(channel, out.Number, seats)

	// A failed payment gives the hold its old expiry back, so an old expiry of now ends the hold at once.
	h, _ := e.Hold(out.Number)
	oldExpiry := now
	r := c.record(now, oldExpiry)
	r.channel = e.ChannelOfHold(out.Number)
	r.hold = out.Number
	r.until = s.payableUntil(e, h, c.Grace, notBuyer)
	n := s.newCheckout(r)
	s.postponeExpiry(e, r.hold, r.until)
	s.writePayResult(e, n, out)
}

type extraPayments struct {
	followed map[uint32]bool // checkouts that TakeFollowed reports
	changed  []uint32        // the followed checkouts that have changed
}

// PaidFor returns the booking that an extra payment is for, or 0 if the record is not an extra payment. Read-only.
func (s *State) PaidFor(event, booking uint32) uint32 { return s.office.PaidFor(event, booking) }

// ExtraPayments returns a booking's extra payments, the oldest first. It leaves out those whose change has failed or is still
// pending: their records still hold the new seats, or never had seats and are unspent. Read-only.
func (s *State) ExtraPayments(event, booking uint32) (paid []uint32) {
	for _, n := range s.office.PaymentsOf(event, booking) {
		if len(s.at(event).BookingSeats(n)) == 0 && !s.office.IsUnspent(event, booking, n) {
			paid = append(paid, n)
		}
	}
	return paid
}

// FollowCheckout sets whether TakeFollowed reports the changes of checkout n. While any checkout is followed, TakeFollowed must be
// called after each command.
func (s *State) FollowCheckout(n uint32, follow bool) {
	switch extra := &s.extra; {
	case !follow:
		delete(extra.followed, n)
	case extra.followed == nil:
		extra.followed = map[uint32]bool{n: true}
	default:
		extra.followed[n] = true
	}
}

// TakeFollowed removes and returns the followed checkout that changed first. It returns false if no change is left.
func (s *State) TakeFollowed() (n uint32, ok bool) {
	extra := &s.extra
	if len(extra.changed) == 0 {
		return 0, false
	}
	n = extra.changed[0]
	extra.changed = slices.Delete(extra.changed, 0, 1)
	return n, true
}

// CancelRecord cancels a booking or an extra payment, and refunds it.
func (s *State) CancelRecord(now int64, event, booking uint32) {
	s.beginFeed()
	s.cancelAndRefund(now, s.own(event), booking)
}

// EndExtraPayment takes the seats of an extra payment away, to give them to the booking that it is for.
func (s *State) EndExtraPayment(event, extra uint32) {
	e := s.own(event)
	e.Vacate(extra, e.BookingSeats(extra))
	e.KeepSeats(extra, nil)
}

func (s *State) cancelExtraPayments(now int64, event, booking uint32) {
	for _, n := range s.office.PaymentsOf(event, booking) {
		s.cancelAndRefund(now, s.own(event), n)
	}
}
