package boxoffice

import (
	"slices"

	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/inventory"
)

// A ChangeNights that costs more waits for its payment as a move (moves.go). The payment belongs to the booking's first event,
// and has no seats itself. Instead, a hold in each night keeps the new seats "aside". The capture releases these holds, checks
// the change again, and makes it.

func (c *ChangeNights) beginPayment(o *Office, now int64, out *shard.Result) {
	move := moveRecord{Event: c.Event, Booking: c.Booking, Nights: c.clone(), Holds: make([]uint32, len(c.all()))}
	move.Nights.Key = inventory.Key{}
	move.Nights.Order = nil // from now on PendingSpans keeps events out of the new nights
	move.Nights.Payment = Payment{Amount: c.Payment.Amount, Currency: c.Payment.Currency}
	const noChannel = ""
	var noSeats []uint32
	o.beginMove(now, move, &c.Payment, noSeats, noChannel, out)
	if out.Err != nil {
		return
	}

	// A bundle can have a second payment only after it is split.
	if o.seats.BundleOf(c.Event, c.Booking).Number != 0 {
		o.seats.SplitBooking(c.Event, c.Booking)
	}

	move = *o.moves.get(out.PendingMove())
	paid, _ := o.seats.Checkout(move.Checkout)
	holder := o.seats.Event(c.Event).BookingHolder(c.Booking)
	move.Holds = nil
	for i := range c.Nights {
		night := &c.Nights[i]
		before := night.before(o).List
		move.Holds = append(move.Holds, night.holdAside(o, now, holder, before, night.After(o, now, before), paid.Until))
	}
	for _, arrival := range c.arrivals() {
		before, after := arrival.tickets(o)
		move.Holds = append(move.Holds, arrival.Night.holdAside(o, now, holder, before.List, after, paid.Until))
	}
	o.moves.put(o.gen, out.PendingMove(), move)
}

func (c *ChangeNights) clone() *ChangeNights {
	d := *c
	d.Nights = slices.Clone(c.Nights)
	if c.To != nil {
		d.To = new(*c.To)
	}
	if c.Stay != nil {
		d.Stay = new(*c.Stay)
		d.Stay.Added = slices.Clone(c.Stay.Added)
	}
	return &d
}

// holdAside holds what a night gains in an exchange, and returns the hold. It returns 0 for other actions.
func (c *ChangeTickets) holdAside(o *Office, now int64, holder []byte, before, after TicketList, until int64) uint32 {
	if c.Action != ActionExchange {
		return 0
	}
	_, gained := TicketDifference(before, after)
	aside := termsRecord{Hold: o.seats.HoldAside(now, c.Event, gained, c.Channel, holder, until), RecheckAt: now + recheckDelay}

	// The gained types must count against their caps.
	for _, t := range after.types() {
		if has := countOf(before.types(), t.Name); t.Count > has && t.Name != "" {
			aside.Types = withTickets(aside.Types, t.Name, t.Count-has)
		}
	}
	o.addTerms(o.write(c.Event), aside)
	return aside.Hold
}

func (o *Office) keepAsideUntil(now int64, r *moveRecord, until int64) {
	for i, hold := range r.Holds {
		if hold != 0 {
			o.seats.KeepAsideUntil(now, r.Nights.all()[i].Event, hold, until)
		}
	}
}

func (o *Office) completeNights(now int64, move *moveRecord, paid *shard.CheckoutInfo) {
	// Prices and dates were checked when the payment began, and roomsAllowPaid checks the holder's limits, so these checks are
	// switched off.
	change := move.Nights.clone()
	for _, night := range change.all() {
		night.Settings = o.SettingsVersion(night.Event)
		night.Override = true
	}
	wanted := move.State == MovePaying && change.findsBookingUnchanged(o)
	if wanted && paid.State == shard.CheckoutBooked { // the capture may take longer than the buyer had to pay
		o.keepAsideUntil(now, move, now+inventory.MaxLongTTL)
		return
	}

	// Release the held seats, so that the change can take them, and check it as if it were new.
	aside := o.stateOfAside(move)
	o.keepAsideUntil(now, move, now)
	for _, night := range change.all() {
		o.seats.EndExpired(now, night.Event)
	}
	move.EndedAt = now
	const anotherIsPaying = false
	if !wanted || change.refuse(o, now, anotherIsPaying, new(shard.Result)) != nil || !o.roomsAllowPaid(now, move, aside) {
		move.State = MoveNotNeeded
		o.seats.CancelRecord(now, move.Event, paid.Booking)
		return
	}
	move.State = MoveDone
	o.write(move.Event).paid.spend(o.gen, move.Booking, paid.Booking)
	change.carryOut(o, now, paid.Booking, move.Holds)
}

func (c *ChangeNights) findsBookingUnchanged(o *Office) bool {
	if !o.isBooked(c.Event, c.Booking) {
		return false
	}
	if c.Stay != nil && c.isOutdated(o) { // a change of a stay also depends on the nights that it leaves as they are
		return false
	}
	for _, night := range c.all() {
		e := o.seats.Live(night.Event)
		if e == nil {
			return false
		}
		hasRecord := night.Booking != 0
		if hasRecord && night.refuseOutdated(o, e, night.before(o).List) != nil {
			return false
		}
	}
	return true
}
