package boxoffice

import (
	"slices"

	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/fields"
	"github.com/usherhq/usher/shard/inventory"
	"github.com/usherhq/usher/shard/seating"
)

// Arrival is the part of an exchange that concerns the new night.
type Arrival struct {
	// Night is an ActionExchange whose Changes are the new tickets, in the order of the old ones. Its Booking is 0 if the booking has
	// no record in that event yet. Its Tax is that of its Payment.
	Night ChangeTickets

	Transfer int64        // the money of the old tickets that pays for the new ones
	Tax      string       // in Transfer, at the rates of the new night
	Counter  *CounterSale // the fees of a new record
	Origins  []Origin     // the sales of the new tickets; none before shard.OriginsVersion
}

func (a *Arrival) list(f *fields.Fields) {
	listNight(f, &a.Night)
	f.I64(&a.Transfer)
	f.Text(&a.Tax, maxTaxNote)
	listRare(f, &a.Counter, new(*PackageShare), new(uint64), new(uint32))
	listOrigins(f, &a.Origins)
}

// tickets returns those of the new night before and after the exchange.
func (a *Arrival) tickets(o *Office) (before Tickets, after TicketList) {
	if a.Night.Booking != 0 {
		before = a.Night.before(o)
	}
	return before, before.List.Receive(a.Night.Changes, issueStepFor(o.seats.Event(a.Night.Event).Salt()))
}

// refuse returns why the tickets that from ends cannot go to the new night, or nil.
func (a *Arrival) refuse(o *Office, now int64, from *ChangeTickets, out *shard.Result) error {
	if o.Cancellation(from.Event).Refund {
		return ErrEventCancelled
	}
	for _, change := range from.Changes {
		if n := o.read(from.Event).checkins.byTicket[TicketRef{from.Event, from.Booking, from.before(o).List[change.Index].Key}]; n != 0 {
			out.Number = n
			return ErrAlreadyCheckedIn
		}
	}
	c, e := &a.Night, o.seats.Event(a.Night.Event)
	before, after := a.tickets(o)
	switch out.Event = c.Event; {
	case o.IsCancelled(c.Event):
		return ErrEventCancelled
	case o.SettingsVersion(c.Event) != c.Settings:
		return ErrSettingsChanged
	case c.Booking != 0 && c.refuseOutdated(o, e, before.List) != nil:
		return ErrBookingChanged
	case after.CodesUsedUp(), e.HoldsUsedUp():
		return inventory.ErrTooManyHolds
	case c.Action != ActionExchange, len(c.Changes) == 0, len(c.Changes) != len(from.Changes), a.Transfer < 0, after.Check() != nil:
		return inventory.ErrBadRequest
	}
	nights := max(len(o.seats.BundleOf(from.Event, from.Booking).Parts), 1)
	if checkOrigins(a.Origins, len(before.List), len(after), nights) != nil {
		return inventory.ErrBadRequest
	}
	if err := e.CheckSeats(after.Seats(), seating.MaxSeatsPerHold); err != nil {
		return err
	}
	_, take := TicketDifference(before.List, after)
	if inventory.People(e.FromChannel(c.Channel, take)) != c.FromChannel {
		return ErrBookingChanged
	}
	if err := e.UnavailableIn(c.Channel, now, take, &out.Outcome); err != nil {
		return err
	}
	if err := o.refuseTypes(now, c.Event, after.types(), before.List.types(), !c.Override, &out.Outcome); err != nil || c.Override {
		return err
	}
	return o.seats.RefuseMore(c.Event, o.seats.Event(from.Event).BookingHolder(from.Booking), inventory.People(take), &out.Outcome)
}

// exchange is carryOut with To.
func (c *ChangeNights) exchange(o *Office, now int64, extra, aside uint32) {
	from, to := &c.Nights[0], c.To.Night
	old, source := from.before(o), o.seats.NightOf(from.Event, from.Booking)
	before, after := c.To.tickets(o)
	if to.Booking == 0 {
		to.Booking = o.seats.AddNight(now, source, to.Event, c.Payment.Currency)
		before.SoldAs = o.seats.Event(to.Event).Booking(to.Booking).Hold
		// The record has the fees and taxes that its tickets were priced with, even if the settings have changed during the payment.
		o.storeTerms(now, before.SoldAs, &EventTerms{Event: to.Event, HoldTerms: HoldTerms{Counter: c.To.Counter}, Instead: aside})
		o.write(to.Event).terms.noteSale(o.gen, o.seats.Event(to.Event), shard.Sale{Event: to.Event, Hold: before.SoldAs, Booking: to.Booking})
	}
	target := o.seats.NightOf(to.Event, to.Booking)

	o.recordForNight(now, target, extra, shard.JournalShare, to.Payment.Amount, to.Tax)
	transfer := min(c.To.Transfer, o.seats.RefundableFor(from.Event, from.Booking)) // imported tickets may be worth more than was paid
	o.recordTax(now, from.Event, from.Booking, JournalRecord{Tax: from.Tax})
	o.recordForNight(now, source, c.Booking, shard.JournalTransferOut, transfer, "")
	o.recordForNight(now, target, c.Booking, shard.JournalTransferIn, transfer, c.To.Tax)
	o.seats.Refund(now, from.Event, from.Booking, from.Refund, shard.RefundForExchange)

	left := old.List.End(from.Changes)
	o.write(from.Event).paid.setTickets(o.gen, from.Booking, old.next(left))
	o.seats.Shrink(now, from.Event, from.Booking, left.Seats(), inventory.ChangeMoved)
	if len(left.Valid()) == 0 && !o.Resells(from.Event, from.Booking) {
		o.seats.SetNightEnd(from.Event, from.Booking, shard.NightExchanged)
	}

	o.seats.SetNightEnd(to.Event, to.Booking, 0)
	_, take := TicketDifference(before.List, after)
	to.take(o, now, after, take)
	o.write(to.Event).paid.setTickets(o.gen, to.Booking, before.next(after))
	o.recordOrigins(from, &to, c.To.Origins)
	o.countArrivals(from.Event, from.Booking)
	o.countArrivals(to.Event, to.Booking)

	r := o.read(c.Event).orders.of(c.Booking)
	if len(r.Order.Names) == 0 {
		return
	}
	r.Order.Names = slices.Clone(r.Order.Names)
	for i, change := range from.Changes {
		isOld := func(n SeatName) bool { return n.Part == uint32(source.Index) && n.Seat == old.List[change.Index].Key }
		if at := slices.IndexFunc(r.Order.Names, isOld); at >= 0 {
			r.Order.Names[at].Part, r.Order.Names[at].Seat = uint32(target.Index), after[len(before.List)+i].Key
		}
	}
	slices.SortFunc(r.Order.Names, CompareSeats)
	o.write(c.Event).orders.store(o.gen, r)
}
