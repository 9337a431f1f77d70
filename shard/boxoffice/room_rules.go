package boxoffice

import (
	"slices"

	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/inventory"
)

// Two rules of waiting rooms apply to changes of holds and bookings that have passed all other checks: a tour's limit on a
// holder's places (shard/tour.go), with the limits of products, and the places promised to admitted buyers
// (shard/inventory/promises.go). A change of a booking with Override is exempt from all of these.

func (o *Office) refuseGrowthInTours(event, hold uint32, nights []ChangeHold, out *shard.Result) error {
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

type placeChange struct {
	*ChangeTickets
	free, take []uint32
}

func (c *ChangeTickets) placeChange(o *Office, now int64) placeChange {
	before := c.before(o).List
	free, take := TicketDifference(before, c.After(o, now, before))
	return placeChange{c, free, take}
}

func (c *ChangeNights) placeChanges(o *Office, now int64) (changes []placeChange) {
	for i := range c.Nights {
		changes = append(changes, c.Nights[i].placeChange(o, now))
	}
	for _, arrival := range c.arrivals() {
		before, after := arrival.tickets(o)
		free, take := TicketDifference(before.List, after)
		changes = append(changes, placeChange{&arrival.Night, free, take})
	}
	return changes
}

// refuseByRooms checks the limits and the promises. With mustPay, the booking keeps its old places beside the new ones until a
// payment succeeds.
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

func (c placeChange) refusePromised(o *Office, now int64, mustPay bool, out *shard.Result) error {
	e := o.seats.Event(c.Event)
	if c.Override || !e.Guarantees(now) {
		return nil
	}
	places := e.GeneralAmong(c.take, c.Channel)

	// A change that is made at once also returns places to general sale.
	if !mustPay && len(c.free) > 0 {
		places -= e.GeneralOnReturn(e.Booking(c.Booking).Hold, e.BookingSeats(c.Booking), c.free)
	}
	return e.RefusePromised(now, nil, places, &out.Outcome)
}

// asideState says how well the holds of a move have kept its new places during the payment. Higher is better.
type asideState uint8

const (
	asideLost    asideState = iota // a hold has ended
	asideHeld                      // the holds are from before shard.GuardedChangesVersion, and have not counted for the holder
	asideCounted                   // the places have counted towards the holder's limits throughout
)

func (o *Office) stateOfAside(r *moveRecord) asideState {
	worst := asideCounted
	if o.seats.Version() < shard.GuardedChangesVersion {
		worst = asideHeld
	}
	for i, night := range r.Nights.all() {
		if r.Holds[i] == 0 {
			continue
		}
		e := o.seats.Event(night.Event)
		if state, _, _ := e.HoldState(r.Holds[i]); state != inventory.HoldHeld {
			return asideLost
		}
		if !e.HasBeneficiary(r.Holds[i]) {
			worst = asideHeld
		}
	}
	return worst
}

// roomsAllowPaid checks the rules again once a move is paid and its holds are released. The holder may have bought other places
// while the new ones did not count, and the guarantee applies if the new places must be taken from the free ones again.
func (o *Office) roomsAllowPaid(now int64, r *moveRecord, aside asideState) bool {
	if aside == asideCounted {
		return true
	}
	changes := r.Nights.placeChanges(o, now)
	holder := o.seats.Event(r.Event).BookingHolder(r.Booking)
	if o.seats.Version() >= shard.GuardedChangesVersion && o.exceedsEventLimit(holder, changes) {
		return false
	}
	if aside == asideHeld {
		return o.refuseByLimits(holder, changes, new(shard.Result)) == nil
	}
	const mustPay = false
	return o.refuseByRooms(now, holder, changes, mustPay, new(shard.Result)) == nil
}

func (o *Office) exceedsEventLimit(holder []byte, changes []placeChange) bool {
	return slices.ContainsFunc(changes, func(c placeChange) bool {
		gain := int(inventory.People(c.take)) - int(inventory.People(c.free))
		return gain > 0 && !c.Override && o.seats.RefuseMore(c.Event, holder, uint32(gain), new(inventory.Outcome)) != nil
	})
}
