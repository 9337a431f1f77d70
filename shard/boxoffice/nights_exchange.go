package boxoffice

import (
	"slices"

	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/fields"
	"github.com/usherhq/usher/shard/inventory"
	"github.com/usherhq/usher/shard/seating"
)

// Arrival is the new night's side of an exchange, in which the old tickets end and their money is transferred in the journal.
type Arrival struct {
	// Night is an ActionExchange whose Changes are the new tickets, in the order of the old. Its Booking is 0 without a record in
	// that event yet, and its Tax is the tax in its Payment.
	Night ChangeTickets

	Transfer int64        // how much of the old tickets' money pays for the new tickets
	Tax      string       // the tax in Transfer, at the rates of the new night
	Counter  *CounterSale // set if a new record has the fees of a sale at the counter
	Origins  []Origin     // the sales of the new tickets; none before shard.OriginsVersion
}

func (a *Arrival) list(f *fields.Fields) {
	listNight(f, &a.Night)
	f.I64(&a.Transfer)
	f.Text(&a.Tax, maxTaxNote)

	listRare(f, &a.Counter, new(*PackageShare), new(uint64), new(uint32))
	listOrigins(f, &a.Origins)
}

func (a *Arrival) tickets(o *Office) (before Tickets, after TicketList) {
	if a.Night.Booking != 0 {
		before = a.Night.before(o)
	}
	return before, before.List.Receive(a.Night.Changes, issueStepFor(o.seats.Event(a.Night.Event).Salt()))
}

func (c *ChangeNights) refuseExchange(o *Office, now int64, out *shard.Result) error {
	from := &c.Nights[0]
	if err := from.refuseToLeave(o, out); err != nil {
		return err
	}
	if len(c.To.Night.Changes) != len(from.Changes) {
		return inventory.ErrBadRequest
	}
	return c.To.refuse(o, now, c, out)
}

func (c *ChangeTickets) refuseToLeave(o *Office, out *shard.Result) error {
	if o.Cancellation(c.Event).Refund {
		return ErrEventCancelled
	}
	for _, change := range c.Changes {
		ticket := TicketRef{c.Event, c.Booking, c.before(o).List[change.Index].Key}
		if n := o.read(c.Event).checkins.byTicket[ticket]; n != 0 {
			out.Number = n
			return ErrAlreadyCheckedIn
		}
	}
	return nil
}

func (a *Arrival) refuse(o *Office, now int64, command *ChangeNights, out *shard.Result) error {
	change := &a.Night
	e := o.seats.Event(a.Night.Event)
	before, predicted := a.tickets(o)
	first, hasRoom := command.firstIndexOf(o, a, before.List)
	after := before.List.receiveAt(first, change.Changes, issueStepFor(e.Salt()))
	out.Event = change.Event
	switch {
	case o.IsCancelled(change.Event):
		return ErrEventCancelled
	case o.SettingsVersion(change.Event) != change.Settings:
		return ErrSettingsChanged
	case change.Booking != 0 && change.refuseOutdated(o, e, before.List) != nil:
		return ErrBookingChanged
	case !hasRoom:
		return o.exhausted(ErrTooManyTickets)
	case after.CodesUsedUp():
		return o.exhausted(ErrCodesUsedUp)
	case e.HoldsUsedUp():
		return inventory.ErrTooManyHolds
	case change.Action != ActionExchange, len(change.Changes) == 0, a.Transfer < 0, after.Check() != nil:
		return inventory.ErrBadRequest
	}

	nights := max(len(o.seats.BundleOf(command.Event, command.Booking).Parts), 1)
	if command.Stay != nil { // a ticket with a voucher can have its origin on the night that is added for it
		nights += command.Stay.NewRecordsThrough(change.Event)
	}
	if checkOrigins(a.Origins, len(before.List), len(predicted), nights) != nil {
		return inventory.ErrBadRequest
	}

	if err := e.CheckSeats(after.Seats(), seating.MaxSeatsPerHold); err != nil {
		return err
	}
	_, take := TicketDifference(before.List, after)
	if inventory.People(e.FromChannel(change.Channel, take)) != change.FromChannel {
		return ErrBookingChanged
	}
	if err := e.UnavailableIn(change.Channel, now, take, &out.Outcome); err != nil {
		return err
	}

	// Override does not lift the types' caps.
	if err := o.refuseTypes(now, change.Event, after.types(), before.List.types(), !change.Override, &out.Outcome); err != nil {
		return err
	}
	if change.Override {
		return nil
	}
	return o.seats.RefuseMore(change.Event, o.seats.Event(command.Event).BookingHolder(command.Booking), inventory.People(take), &out.Outcome)
}

// exchange carries out an accepted exchange. extra and aside are as in carryOut.
func (c *ChangeNights) exchange(o *Office, now int64, extra, aside uint32) {
	from := &c.Nights[0]
	old := from.before(o)

	source := o.seats.NightOf(from.Event, from.Booking)
	to := c.recordFor(o, now, c.To, aside)
	target := o.seats.NightOf(to.Event, to.Booking)

	// The surcharge and the value of the old tickets go to the new night.
	o.recordForNight(now, target, extra, shard.JournalShare, to.Payment.Amount, to.Tax)
	transfer := min(c.To.Transfer, o.seats.RefundableFor(from.Event, from.Booking)) // imported tickets may be worth more than was paid
	o.recordTax(now, from.Event, from.Booking, JournalRecord{Tax: from.Tax})
	o.recordForNight(now, source, c.Booking, shard.JournalTransferOut, transfer, "")
	o.recordForNight(now, target, c.Booking, shard.JournalTransferIn, transfer, c.To.Tax)

	// End the old tickets, and issue the new ones.
	from.leave(o, now, shard.NightExchanged)
	if len(c.To.Origins) > 0 {
		o.recordDepartures(from)
	}
	o.countArrivals(from.Event, from.Booking) // the old tickets may themselves have come from another night
	first := c.To.arrive(o, now, &to)
	arrived := o.Tickets(to.Event, to.Booking).List[first:]

	// Move the attendees' names to the new tickets.
	record := o.read(c.Event).orders.of(c.Booking)
	if len(record.Order.Names) == 0 {
		return
	}
	record.Order.Names = slices.Clone(record.Order.Names)
	for i, change := range from.Changes {
		isOld := func(n SeatName) bool { return n.Part == uint32(source.Index) && n.Seat == old.List[change.Index].Key }
		if at := slices.IndexFunc(record.Order.Names, isOld); at >= 0 {
			record.Order.Names[at].Part = uint32(target.Index)
			record.Order.Names[at].Seat = arrived[i].Key
		}
	}
	slices.SortFunc(record.Order.Names, CompareSeats)
	o.write(c.Event).orders.store(o.gen, record)
}

// recordFor returns an arrival's Night with the new tickets' indexes and the booking's record there, which it adds if needed.
// aside is the hold on the new seats, or 0.
func (c *ChangeNights) recordFor(o *Office, now int64, a *Arrival, aside uint32) ChangeTickets {
	to := a.Night
	before, _ := a.tickets(o)
	first, _ := c.firstIndexOf(o, a, before.List)
	to.Changes = slices.Clone(to.Changes)
	for i := range to.Changes {
		to.Changes[i].Index = uint32(first + i)
	}
	if to.Booking != 0 {
		return to
	}
	to.Booking = o.seats.AddNight(now, shard.Night{Event: c.Event, Booking: c.Booking}, to.Event, c.Payment.Currency)
	to.From = Tickets{SoldAs: o.seats.Event(to.Event).Booking(to.Booking).Hold}

	// The record must have the fees and taxes that its tickets were priced with, even if the settings have changed during the payment.
	terms := EventTerms{Event: to.Event, Counter: a.Counter, Instead: aside}
	if c.Stay != nil {
		terms.Package = new(PackageShare) // marks a later night of a stay, which has no fees per booking
	}
	o.storeTerms(now, to.From.SoldAs, &terms)
	o.noteSaleInTerms(shard.Sale{Event: to.Event, Hold: to.From.SoldAs, Booking: to.Booking})
	return to
}

func (c *ChangeTickets) leave(o *Office, now int64, end shard.NightEnd) {
	old := c.before(o)
	left := old.List.End(c.Changes)
	o.seats.Refund(now, c.Event, c.Booking, c.Refund, shard.RefundForExchange)
	o.write(c.Event).paid.setTickets(o.gen, c.Booking, old.next(left))
	o.seats.Shrink(now, c.Event, c.Booking, left.Seats(), inventory.ChangeMoved)
	if len(left.Valid()) == 0 && !o.Resells(c.Event, c.Booking) {
		o.seats.SetNightEnd(c.Event, c.Booking, end)
	}
}

func (a *Arrival) arrive(o *Office, now int64, to *ChangeTickets) (first int) {
	before := to.before(o)
	first = int(to.Changes[0].Index)
	after := before.List.receiveAt(first, to.Changes, issueStepFor(o.seats.Event(to.Event).Salt()))
	if first < len(before.List) {
		o.forgetTickets(to.Event, to.Booking, first, first+len(to.Changes))
	}
	_, take := TicketDifference(before.List, after)
	o.seats.SetNightEnd(to.Event, to.Booking, 0)
	to.take(o, now, after, take)
	o.write(to.Event).paid.setTickets(o.gen, to.Booking, before.next(after))
	o.recordOrigins(to, a.originsFrom(first, len(before.List)))
	o.countArrivals(to.Event, to.Booking)
	return first
}

// originsFrom renumbers the origins to begin at the index first. The command numbers them as if they were appended to a list of
// the given length.
func (a *Arrival) originsFrom(first, length int) []Origin {
	origins := slices.Clone(a.Origins)
	for i := range origins {
		origins[i].Tickets = slices.Clone(origins[i].Tickets)
		for j := range origins[i].Tickets {
			origins[i].Tickets[j].Index -= uint32(length - first)
		}
	}
	return origins
}
