package boxoffice

import (
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/inventory"
)

// This file applies two rules of waiting rooms to changes of holds and bookings that have passed all other checks. A tour is a set
// of events, or "nights", that share one limit on a holder's places (shard/tour.go). A guarantee promises places to admitted buyers,
// so that others must not take them (shard/inventory/promises.go). The limits of products are checked
// together with the tour's. A change of a booking with Override is exempt from all of these.
//
// General sale means the places that no channel keeps for its own buyers. inventory.People counts the seats and standing places in a
// list.

// refuseGrowthInTours returns inventory.ErrTourLimit if replacing a hold, in all its events, by the new holds in nights would take
// the holder beyond a tour's limit.
func (o *Office) refuseGrowthInTours(event, hold uint32, nights []ChangeHold, out *shard.Result) error {
	// The old holds count as losses, and the new holds as gains.
	var gains []shard.Gain
	for _, part := range o.seats.HoldParts(event, hold) {
		if old, known := o.seats.Event(part.Event).Hold(part.Hold); known && old.State() == inventory.HoldHeld {
			gains = append(gains, shard.Gain{Event: part.Event, Places: -int(inventory.People(old.Seats()))})
		}
	}
	for i := range nights {
		gains = append(gains, shard.Gain{Event: nights[i].Terms.Event, Places: int(inventory.People(nights[i].Seats))})
	}
	h, _ := o.seats.Event(event).Hold(hold)
	for i := range nights {
		if err := o.seats.RefuseTour(nights[i].Terms.Event, h.Holder(), &out.Outcome, gains...); err != nil {
			out.Event = nights[i].Terms.Event
			return err
		}
	}
	return nil
}

// placeChange is what a change does to a booking's places at one night. The fields Event, Booking, Channel and Override come from
// the embedded command.
type placeChange struct {
	*ChangeTickets
	free, take []uint32 // the seats and standing places that the booking gives up, and that it gains
}

// placeChange works out the places that a change of one night's tickets frees and takes.
func (c *ChangeTickets) placeChange(o *Office, now int64) placeChange {
	before := c.before(o).List
	free, take := TicketDifference(before, c.After(o, now, before))
	return placeChange{c, free, take}
}

// placeChanges works out the places that each night frees and takes. An "arrival" is a night that only gains tickets, in an
// exchange.
func (c *ChangeNights) placeChanges(o *Office, now int64) (changes []placeChange) {
	for i := range c.Nights {
		changes = append(changes, c.Nights[i].placeChange(o, now))
	}
	for _, arrival := range c.arrivals() {
		before, after := arrival.tickets(o)
		_, take := TicketDifference(before.List, after)
		changes = append(changes, placeChange{ChangeTickets: &arrival.Night, take: take})
	}
	return changes
}

// refuseByRooms returns an error of refuseByLimits, inventory.ErrPromised or nil. mustPay means that the booking keeps its old places
// beside the new places until a payment succeeds.
func (o *Office) refuseByRooms(now int64, holder []byte, changes []placeChange, mustPay bool, out *shard.Result) error {
	if err := o.refuseByLimits(holder, changes, out); err != nil {
		return err
	}
	for _, c := range changes {
		if err := c.refusePromised(o, now, mustPay, out); err != nil {
			out.Event = c.Event
			return err
		}
	}
	return nil
}

// refuseByLimits returns inventory.ErrTourLimit or inventory.ErrProductLimit if a night gains more places than its holder may have.
func (o *Office) refuseByLimits(holder []byte, changes []placeChange, out *shard.Result) error {
	var gains []shard.Gain
	for _, c := range changes {
		gains = append(gains, shard.Gain{Event: c.Event, Places: int(inventory.People(c.take)) - int(inventory.People(c.free))})
	}
	for i, c := range changes {
		if c.Override {
			continue
		}
		err := o.seats.Event(c.Event).RefuseProducts(holder, c.take, c.free, &out.Outcome)
		if err == nil && gains[i].Places > 0 {
			err = o.seats.RefuseTour(c.Event, holder, &out.Outcome, gains...)
		}
		if err != nil {
			out.Event = c.Event
			return err
		}
	}
	return nil
}

// refusePromised returns inventory.ErrPromised if the change takes more places from general sale than the guarantee leaves.
func (c placeChange) refusePromised(o *Office, now int64, mustPay bool, out *shard.Result) error {
	e := o.seats.Event(c.Event)
	if c.Override || !e.Guarantees(now) {
		return nil
	}
	places := e.GeneralAmong(c.take, c.Channel)

	// A change that is made at once also returns places to general sale, which offset the places that it takes.
	if !mustPay && len(c.free) > 0 {
		places -= e.GeneralOnReturn(e.Booking(c.Booking).Hold, e.BookingSeats(c.Booking), c.free)
	}
	return e.RefusePromised(now, nil, places, &out.Outcome)
}

// keepsAside reports whether all holds of a move are still active. A "move" is a change of a booking that waits for its payment,
// while these holds keep its new places "aside".
func (o *Office) keepsAside(r *moveRecord) bool {
	for i, night := range r.Nights.all() {
		if r.Holds[i] == 0 {
			continue
		}
		if state, _, _ := o.seats.Event(night.Event).HoldState(r.Holds[i]); state != inventory.HoldHeld {
			return false
		}
	}
	return true
}

// roomsAllowPaid checks the two rules again once a move has been paid. keptAside says whether the new places stayed held during the
// whole payment.
//
// The holder's limits are always checked: the held places did not count towards them, so the holder may have bought others meanwhile. The
// guarantee is checked only if the places did not stay held, because they must then be taken from the free places again.
func (o *Office) roomsAllowPaid(now int64, r *moveRecord, keptAside bool) bool {
	changes := r.Nights.placeChanges(o, now)
	holder := o.seats.Event(r.Event).BookingHolder(r.Booking)
	if keptAside {
		return o.refuseByLimits(holder, changes, new(shard.Result)) == nil
	}
	const mustPay = false // it has been paid
	return o.refuseByRooms(now, holder, changes, mustPay, new(shard.Result)) == nil
}
