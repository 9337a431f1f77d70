package boxoffice

import (
	"slices"

	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/fields"
	"github.com/usherhq/usher/shard/inventory"
	"github.com/usherhq/usher/shard/opcode"
)

// ChangeNights changes the tickets of some nights of a booking, all or none. The first change splits the booking, which gives
// each night its own share of the money.
//
// With only Nights, it changes tickets within their nights. With To, it exchanges tickets for those of another night. With Stay,
// it adds nights to a span, or drops some.
type ChangeNights struct {
	Event, Booking uint32 // the first record, whose event remembers Key

	// Nights has one change for each night, without a Key, and with only Amount in its Payment. An ActionCancel without Changes
	// cancels the whole night, including its tickets for resale.
	Nights []ChangeTickets

	// To is set for an exchange for another night. Nights then holds only the ActionCancel that ends the old tickets.
	To *Arrival

	Keep    int64   // if no night is left: how much to keep of the booking's remaining money
	Payment Payment // of all nights
	Key     inventory.Key

	// Revisions guards a price that depends on other nights' tickets, through a shared voucher. Element i is the Tickets.Revision
	// that night i must still have, or 0 for any. It needs shard.OriginsVersion.
	Revisions []uint32

	// Revision, unless 0, is what Office.RevisionOfNights must still return. It needs shard.SpansVersion.
	Revision uint32
	Stay     *Stay // set if a span is extended, shortened or shifted

	Order *OrderSeen // set if Stay adds nights: the span that they were listed from

	Span []UnitNight // set if Stay adds nights that have units: all nights from the stay's new first through its new last
}

var opChangeNights = opcode.Define[ChangeNights](opcode.Op{Number: 228, Since: shard.SeasonsVersion, Office: true})

func (*ChangeNights) Op() *opcode.Op { return opChangeNights }

// RequestKey implements [shard.Keyed].
func (c *ChangeNights) RequestKey() (uint32, *inventory.Key) { return c.Event, &c.Key }

// Work implements [opcode.Costly].
func (c *ChangeNights) Work() int { return 8 * (1 + len(c.all())) }

// Fields implements [fields.Value]. A boolean precedes each optional struct, and says whether it is present.
func (c *ChangeNights) Fields(f *fields.Fields) {
	f.U32(&c.Event)
	f.U32(&c.Booking)
	fields.List(f, &c.Nights, shard.MaxItems, listNight)
	f.I64(&c.Keep)
	c.Payment.list(f)
	key(f, &c.Key)
	fields.Optional(f, &c.To, (*Arrival).list)
	f.U32s(&c.Revisions, shard.MaxItems)
	f.U32(&c.Revision)
	fields.Optional(f, &c.Stay, (*Stay).list)
	fields.Optional(f, &c.Order, (*OrderSeen).list)
	listUnitNights(f, &c.Span)
	c.Stay.listEdits(f)
}

// listNight puts a length before the change, so that it can get further fields.
func listNight(f *fields.Fields, c *ChangeTickets) {
	f.Limit(c.Action != 0) // an empty element's length could be trimmed with the trailing zeros
	f.Nested(c, opcode.MaxBytes)
}

func (c *ChangeNights) arrivals() (all []arriving) {
	if c.To != nil {
		all = append(all, arriving{Arrival: c.To})
	}
	if c.Stay != nil {
		for i := range c.Stay.Added {
			all = append(all, arriving{&c.Stay.Added[i].Arrival, c.Stay.Added[i].Edit})
		}
	}
	return all
}

func (c *ChangeNights) all() (all []*ChangeTickets) {
	for i := range c.Nights {
		all = append(all, &c.Nights[i])
	}
	for _, arrival := range c.arrivals() {
		all = append(all, &arrival.Night)
	}
	return all
}

// apply sets out.Number to the booking, and out.Count to the move, if any. With an error, out.Event is the night that has caused it.
func (c *ChangeNights) apply(o *Office, now int64, out *shard.Result) {
	o.seats.OnceForever(now, c.Event, &c.Key, out, func(*inventory.Event) {
		if o.seats.Version() < shard.SeasonsVersion {
			out.Err = inventory.ErrBadRequest
			return
		}
		if c.Order.isOutdated(o) {
			out.Err = ErrSettingsChanged
			return
		}

		// A night that takes seats must let its waiting list go first.
		for _, night := range c.all() {
			takesSeats := night.Action == ActionExchange || night.Action == ActionTakeBack
			if o.seats.Live(night.Event) != nil && takesSeats {
				o.seats.EndExpired(now, night.Event)
				if out.Err = o.BeforeClaim(now, night.Event); out.Err != nil {
					return
				}
			}
		}
		switch out.Err = o.RefuseNights(now, c, out); {
		case out.Err != nil:
		case c.Payment.Amount > 0:
			c.beginPayment(o, now, out)
		default:
			const noExtraPayment = 0
			noHoldsAside := make([]uint32, len(c.all()))
			c.carryOut(o, now, noExtraPayment, noHoldsAside)
			o.seats.Event(c.Event).AnswerBooking(c.Booking, &out.Outcome)
		}
	})
}

// RefuseNights returns why the nights cannot be changed at now, or nil. The errors are those of RefuseChange. Read-only.
func (o *Office) RefuseNights(now int64, c *ChangeNights, out *shard.Result) error {
	out.Event = c.Event
	if !o.seats.BookingIsShown(c.Event, c.Booking) {
		return inventory.ErrUnknownBooking
	}

	// The revisions are not checked again after a payment, because during it tickets can only be cancelled, which changes no
	// ticket's discount.
	for i, night := range o.seats.BundleOf(c.Event, c.Booking).Parts {
		if i < len(c.Revisions) && c.Revisions[i] != 0 && c.Revisions[i] != o.Tickets(night.Event, night.Booking).Revision {
			return ErrBookingChanged
		}
	}
	if c.isOutdated(o) {
		return ErrBookingChanged
	}
	if err := c.refuse(o, now, o.isPaying(c.Event, c.Booking), out); err != nil {
		return err
	}
	if c.Stay != nil && !o.GrantsVouchers(now, c.Stay.Vouchers) { // after a payment, only the remaining uses are checked again
		return ErrBookingChanged
	}
	return o.refuseToBegin(now, c.Event, c.Booking, c.placeChanges(o, now), c.Payment.Amount > 0, out)
}

// isOutdated reports whether the booking has another revision than the command requires. A bundle over several groups has none,
// and counts as outdated.
func (c *ChangeNights) isOutdated(o *Office) bool {
	if c.Revision == 0 {
		return false
	}
	b := o.seats.BundleOf(c.Event, c.Booking)
	spansGroups := b.Number != 0 && !b.InOneGroup()
	return spansGroups || c.Revision != o.RevisionOfNights(c.Event, c.Booking)
}

// refuse runs the checks that are repeated after a payment. The booking must exist.
func (c *ChangeNights) refuse(o *Office, now int64, paying bool, out *shard.Result) error {
	if err := c.refuseMalformed(o); err != nil {
		return err
	}

	for i := range c.Nights {
		night := &c.Nights[i]
		out.Event = night.Event
		if err := night.refuseAsNight(o, now, paying, out); err != nil {
			return err
		}
	}

	var err error
	mayGainNights := c.To != nil || c.Stay != nil
	switch {
	case paying && mayGainNights:
		err = shard.ErrPaymentOpen
	case c.Stay != nil:
		err = c.refuseStay(o, now, out)
	case c.To != nil:
		err = c.refuseExchange(o, now, out)
	}
	if err == nil {
		out.Event = c.Event
	}
	return err
}

func (c *ChangeTickets) refuseAsNight(o *Office, now int64, paying bool, out *shard.Result) error {
	err := c.refuseBooking(o, now, paying)
	if c.cancelsNight() {
		if err != nil || o.seats.NightOf(c.Event, c.Booking).End != 0 {
			return ErrBookingChanged
		}
		return c.refuseOutdated(o, o.seats.Event(c.Event), c.before(o).List)
	}
	if err != nil {
		return err
	}
	return c.refuseTickets(o, now, out)
}

func (c *ChangeTickets) cancelsNight() bool { return c.Action == ActionCancel && len(c.Changes) == 0 }

func (c *ChangeNights) refuseMalformed(o *Office) error {
	bundle := o.seats.BundleOf(c.Event, c.Booking)
	if bundle.Number == 0 { // a booking of one event counts as a bundle of one night
		bundle.Parts = []shard.Part{{Event: c.Event, Booking: c.Booking}}
	}
	all := c.all()
	unassigned := c.Payment.Amount
	records := len(bundle.Parts)

	for i, night := range all {
		at := slices.IndexFunc(bundle.Parts, func(p shard.Part) bool { return p.Event == night.Event })
		isNew := i >= len(c.Nights) && night.Booking == 0
		if isNew {
			records++
		}
		bookingHasEvent := at >= 0
		namesOwnRecord := bookingHasEvent && bundle.Parts[at].Booking == night.Booking
		isRepeated := slices.ContainsFunc(all[:i], func(other *ChangeTickets) bool { return other.Event == night.Event })
		switch {
		case o.seats.Live(night.Event) == nil:
			return shard.ErrUnknownEvent
		case isNew && bookingHasEvent:
			return ErrBookingChanged
		case isNew && records > shard.MaxItems:
			return ErrBookingChanged
		case !isNew && !namesOwnRecord:
			return inventory.ErrBadRequest
		case isRepeated:
			return inventory.ErrBadRequest
		case night.Payment.Amount < 0 || night.Payment.Amount > unassigned:
			return inventory.ErrBadRequest
		}
		unassigned -= night.Payment.Amount
	}
	if unassigned != 0 || c.Keep < 0 {
		return inventory.ErrBadRequest
	}

	if !bundle.InOneGroup() {
		return inventory.ErrBadRequest
	}

	isOneCancellation := len(c.Nights) == 1 && c.Nights[0].Action == ActionCancel
	if c.To != nil && !isOneCancellation {
		return inventory.ErrBadRequest
	}
	return nil
}

// carryOut makes an accepted change. If it had to be paid, extra is the booking record of its payment, and aside lists the holds
// that have kept the new seats, in the order of c.all().
func (c *ChangeNights) carryOut(o *Office, now int64, extra uint32, aside []uint32) {
	if len(c.all()) == 0 || o.seats.Event(c.Event).Booking(c.Booking).State != inventory.BookingBooked {
		return
	}
	o.seats.SplitBooking(c.Event, c.Booking)
	if c.To != nil {
		c.exchange(o, now, extra, aside[len(c.Nights)])
		return
	}
	if c.Stay != nil {
		o.forgetOldNames(c.Event, c.Booking)
		c.changeStay(o, now, extra, aside)
		c.extendUnits(o, now)
		return
	}

	for _, night := range c.Nights {
		o.recordForNight(now, o.seats.NightOf(night.Event, night.Booking), extra, shard.JournalShare, night.Payment.Amount, night.Tax)
	}
	for _, night := range c.Nights {
		if night.Payment.Amount > 0 {
			night.Tax = "" // the entry for the night's share has recorded the tax
		}
		if night.Action == ActionCancel {
			night.cancel(o, now)
		} else {
			night.carryOut(o, now, night.before(o))
		}
	}
	o.cancelIfEmpty(now, c.Event, c.Booking, c.Keep)
}

func (c *ChangeTickets) cancel(o *Office, now int64) {
	before := c.before(o)
	after := before.List.End(c.Changes)
	o.recordTax(now, c.Event, c.Booking, JournalRecord{Tax: c.Tax})
	o.seats.Keep(now, c.Event, c.Booking, c.Keep)
	o.write(c.Event).paid.setTickets(o.gen, c.Booking, before.next(after))
	nothingIsLeft := len(after.Valid()) == 0 && !o.Resells(c.Event, c.Booking)
	if c.cancelsNight() || nothingIsLeft {
		o.endNight(now, c.Event, c.Booking)
		return
	}
	o.seats.Refund(now, c.Event, c.Booking, c.Refund, shard.RefundForCancellation)
	o.seats.Shrink(now, c.Event, c.Booking, after.Seats(), inventory.ChangeTrimmed)
	o.countArrivals(c.Event, c.Booking) // tickets from other nights count for those nights' vouchers
}

func (o *Office) endNight(now int64, event, booking uint32) {
	f := o.write(event)
	end := shard.NightCancelled
	if f.cancelled() {
		end = shard.NightCalledOff
	}

	// The night's seats are about to be removed, so some record must remember which were sold.
	if e := o.seats.Event(event); o.Tickets(event, booking).Revision == 0 && f.terms.of(e.Booking(booking).Hold) == nil {
		f.terms.add(o.gen, termsRecord{Hold: e.Booking(booking).Hold, Booking: booking, rest: &moreTerms{Seats: slices.Clone(e.BookingSeats(booking))}})
	}

	o.seats.Refund(now, event, booking, o.seats.RefundableFor(event, booking), shard.RefundForCancellation)
	o.seats.Shrink(now, event, booking, nil, inventory.ChangeTrimmed)
	o.seats.SetNightEnd(event, booking, end)

	for _, n := range f.resale.openOf(booking) {
		listing := *f.resale.get(n)
		listing.Status = ResaleCancelled
		listing.EndedAt = now
		f.resale.put(o.gen, n, listing)
	}
	if tickets := o.Tickets(event, booking); tickets.Revision != 0 {
		ended := slices.Clone(tickets.List)
		for i := range ended {
			ended[i].Ended = true
		}
		f.paid.setTickets(o.gen, booking, tickets.next(ended))
	}
	f.recount(booking)
	o.countArrivals(event, booking)
}

// cancelIfEmpty cancels a split booking that has no night left, which refunds its fees.
func (o *Office) cancelIfEmpty(now int64, event, booking uint32, keep int64) {
	if b := o.seats.BundleOf(event, booking); b.NightsLeft() == 0 {
		o.seats.Trim(now, &shard.CancelSeats{Event: event, Booking: booking, Keep: keep})
	}
}

func (o *Office) callOff(now int64, event, booking uint32) {
	if night := o.seats.NightOf(event, booking); night.End == 0 && o.seats.Event(event).Booking(booking).State == inventory.BookingBooked {
		o.seats.SplitBooking(night.Event, night.Booking)
		o.endNight(now, event, booking)
		o.cancelIfEmpty(now, night.Event, night.Booking, 0)
	}
}
