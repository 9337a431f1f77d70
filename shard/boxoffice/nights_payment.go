package boxoffice

import (
	"slices"

	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/inventory"
)

// ChangeNights changes a booking of several events, or "nights". If the change costs more, it waits for its payment as a "move"
// (moves.go). The payment belongs to the booking's first event, and has no seats itself. Instead, a hold in each night keeps the new
// seats "aside". The command that records the capture releases these holds, checks the change again, and makes it.

// clone returns a copy whose nights can be changed.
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

// beginPayment stores the change as a move, begins its checkout, and holds the new seats. out.PendingMove is then the move's number.
func (c *ChangeNights) beginPayment(o *Office, now int64, out *shard.Result) {
	r := moveRecord{Event: c.Event, Booking: c.Booking, Nights: c.clone(), Holds: make([]uint32, len(c.all()))}
	r.Nights.Key = inventory.Key{}
	r.Nights.Payment = Payment{Amount: c.Payment.Amount, Currency: c.Payment.Currency}
	o.beginMove(now, r, &c.Payment, nil, "", out)
	if out.Err != nil {
		return
	}
	if o.seats.BundleOf(c.Event, c.Booking).Number != 0 { // only a split bundle can have a second payment in its ledger
		o.seats.SplitBooking(c.Event, c.Booking)
	}

	// Hold each night's new seats for as long as the buyer has to pay.
	r = *o.moves.get(out.PendingMove())
	paid, _ := o.seats.Checkout(r.Checkout)
	r.Holds = nil
	for i := range c.Nights {
		night := &c.Nights[i]
		before := night.before(o).List
		r.Holds = append(r.Holds, night.holdAside(o, now, before, night.After(o, now, before), paid.Until))
	}
	for _, arrival := range c.arrivals() {
		before, after := arrival.tickets(o)
		r.Holds = append(r.Holds, arrival.Night.holdAside(o, now, before.List, after, paid.Until))
	}
	o.moves.put(o.gen, out.PendingMove(), r)
}

// holdAside holds the seats and the ticket types that a night gains, and returns the hold. It returns 0 unless the change is an
// exchange.
func (c *ChangeTickets) holdAside(o *Office, now int64, before, after TicketList, until int64) uint32 {
	if c.Action != ActionExchange {
		return 0
	}
	_, take := TicketDifference(before, after)
	r := termsRecord{Hold: o.seats.HoldAside(now, c.Event, take, c.Channel, until), RecheckAt: now + recheckDelay}
	for _, t := range after.types() {
		if has := countOf(before.types(), t.Name); t.Count > has && t.Name != "" {
			r.Types = withTickets(r.Types, t.Name, t.Count-has)
		}
	}
	o.addTerms(o.write(c.Event), r)
	return r.Hold
}

// keepAsideUntil makes the holds of a move expire at until.
func (o *Office) keepAsideUntil(now int64, r *moveRecord, until int64) {
	for i, hold := range r.Holds {
		if hold != 0 {
			o.seats.KeepAsideUntil(now, r.Nights.all()[i].Event, hold, until)
		}
	}
}

// completeNights makes a change whose payment has been captured. While the payment is only authorized, it keeps the seats held. If
// the change is no longer possible, it cancels and refunds the payment.
func (o *Office) completeNights(now int64, r *moveRecord, paid *shard.CheckoutInfo) {
	// The change is still wanted if the booking and its tickets are as they were.
	wanted := r.State == MovePaying && o.seats.Event(r.Event).Booking(r.Booking).State == inventory.BookingBooked
	c := r.Nights.clone()
	wanted = wanted && (c.Stay == nil || !c.isOutdated(o)) // a stay depends on the nights that it leaves as they are
	for _, night := range c.all() {                        // prices, dates and the holder's limit count as they were when the payment began
		night.Settings = o.SettingsVersion(night.Event)
		night.Override = true
		e := o.seats.Live(night.Event)
		wanted = wanted && e != nil && (night.Booking == 0 || night.refuseOutdated(o, e, night.before(o).List) == nil)
	}
	if wanted && paid.State == shard.CheckoutBooked { // the capture may take longer than the buyer had to pay
		o.keepAsideUntil(now, r, now+inventory.MaxLongTTL)
		return
	}

	// Release the held seats, so that the change can take them, and check it as if it were new.
	keptAside := o.keepsAside(r)
	o.keepAsideUntil(now, r, now)
	for _, night := range c.all() {
		o.seats.EndExpired(now, night.Event)
	}
	r.EndedAt = now
	const anotherIsPaying = false
	if !wanted || c.refuse(o, now, anotherIsPaying, new(shard.Result)) != nil || !o.roomsAllowPaid(now, r, keptAside) {
		r.State = MoveNotNeeded
		o.seats.CancelRecord(now, r.Event, paid.Booking)
		return
	}
	r.State = MoveDone
	o.write(r.Event).paid.spend(o.gen, r.Booking, paid.Booking)
	c.carryOut(o, now, paid.Booking, r.Holds)
}
