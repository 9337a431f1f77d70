package boxoffice

import (
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/fields"
	"github.com/usherhq/usher/shard/inventory"
	"github.com/usherhq/usher/shard/seating"
)

// NightEdit says what becomes of the tickets that a stay already has on a night. As for a dropped night, the old tickets pay into
// the pool, and the arrival pays for the exchanged tickets along with its new ones.
type NightEdit struct {
	Exchanged []TicketChange // the tickets that get another place, type or amount
	Ended     []TicketChange

	Transfer int64  // how much of the old tickets' money goes into the pool
	Refund   int64  // the rest of it
	Tax      string // reverses the tax in both
}

func (e *NightEdit) list(f *fields.Fields) {
	listTicketChanges(f, &e.Exchanged)
	listTicketChanges(f, &e.Ended)
	f.I64(&e.Transfer)
	f.I64(&e.Refund)
	f.Text(&e.Tax, maxTaxNote)
}

// listEdits encodes the edits apart from their nights, whose encoding cannot grow. s may be nil.
func (s *Stay) listEdits(f *fields.Fields) {
	if s == nil {
		return
	}
	for i := range s.Added {
		fields.Optional(f, &s.Added[i].Edit, (*NightEdit).list)
	}
}

type arriving struct {
	*Arrival
	edit *NightEdit
}

func (a arriving) tickets(o *Office) (before Tickets, after TicketList) {
	if a.edit == nil {
		return a.Arrival.tickets(o)
	}
	before = a.Night.before(o)
	return before, a.edit.apply(o, &a.Night, before.List, len(before.List))
}

func (e *NightEdit) apply(o *Office, night *ChangeTickets, before TicketList, first int) TicketList {
	step := issueStepFor(o.seats.Event(night.Event).Salt())
	return before.receiveAt(first, night.Changes, step).Exchange(e.Exchanged, step).End(e.Ended)
}

// Takes returns the places that the booking gains on the night. The command must have been planned from o as it is. Read-only.
func (a *AddedNight) Takes(o *Office) []uint32 {
	before, after := arriving{&a.Arrival, a.Edit}.tickets(o)
	_, take := TicketDifference(before.List, after)
	return take
}

func (a *AddedNight) ending() *ChangeTickets {
	return &ChangeTickets{Event: a.Night.Event, Booking: a.Night.Booking, Action: ActionCancel, From: a.Night.From, Changes: a.Edit.Ended}
}

func (a *AddedNight) refuseEdit(o *Office, out *shard.Result) error {
	night := &a.Night
	if night.Booking == 0 || night.Action != ActionExchange || min(a.Transfer, a.Edit.Transfer, a.Edit.Refund) < 0 {
		return inventory.ErrBadRequest
	}
	if o.IsCancelled(night.Event) {
		return ErrEventCancelled
	}
	before := night.before(o).List
	if err := night.refuseOutdated(o, o.seats.Event(night.Event), before); err != nil {
		return err
	}
	switch {
	case o.seats.NightOf(night.Event, night.Booking).End != 0, o.Resells(night.Event, night.Booking):
		return ErrBookingChanged
	case !before.Accepts(a.Edit.Exchanged), !before.Accepts(a.Edit.Ended):
		return inventory.ErrBadRequest
	case a.Edit.Transfer > o.seats.RefundableFor(night.Event, night.Booking)-a.Edit.Refund:
		return shard.ErrRefundTooHigh
	}
	return a.ending().refuseToLeave(o, out)
}

// refuseEdited checks the tickets that an edited night ends up with. What it gives up makes room for what it gains.
func (a *AddedNight) refuseEdited(o *Office, now int64, command *ChangeNights, out *shard.Result) error {
	night := &a.Night
	e := o.seats.Event(night.Event)
	before := night.before(o)
	first, hasRoom := command.firstIndexOf(o, &a.Arrival, before.List)
	if !hasRoom {
		return ErrTooManyTickets
	}
	after := a.Edit.apply(o, night, before.List, first)
	free, take := TicketDifference(before.List, after)
	nights := max(len(o.seats.BundleOf(command.Event, command.Booking).Parts), 1) + command.Stay.NewRecordsThrough(night.Event)
	switch {
	case after.CodesUsedUp():
		return ErrCodesUsedUp
	case e.HoldsUsedUp():
		return inventory.ErrTooManyHolds
	case after.Check() != nil, len(after.Valid()) == 0:
		return inventory.ErrBadRequest
	case checkOrigins(a.Origins, len(before.List), len(before.List)+len(night.Changes), nights) != nil:
		return inventory.ErrBadRequest
	case inventory.People(e.FromChannel(night.Channel, take)) != night.FromChannel:
		return ErrBookingChanged
	}
	if err := e.CheckSeats(after.Seats(), seating.MaxSeatsPerHold); err != nil {
		return err
	}
	if err := e.UnavailableIn(night.Channel, now, take, &out.Outcome); err != nil {
		return err
	}
	if err := o.refuseTypes(now, night.Event, after.types(), before.List.types(), !night.Override, &out.Outcome); err != nil {
		return err
	}

	if inventory.People(take) <= inventory.People(free) || night.Override {
		return nil
	}
	if err := a.refuseByDates(o, now); err != nil {
		return err
	}
	holder := o.seats.Event(command.Event).BookingHolder(command.Booking)
	return o.seats.RefuseMore(night.Event, holder, inventory.People(take)-inventory.People(free), &out.Outcome)
}

func (c *ChangeNights) giveBackEdited(o *Office, now int64, a *AddedNight) {
	night := &a.Night
	o.recordTax(now, night.Event, night.Booking, JournalRecord{Tax: a.Edit.Tax})
	o.recordForNight(now, o.seats.NightOf(night.Event, night.Booking), c.Booking, shard.JournalTransferOut, a.Edit.Transfer, "")
	o.seats.Refund(now, night.Event, night.Booking, a.Edit.Refund, shard.RefundForExchange)
}

func (a *AddedNight) arrive(o *Office, now int64, to *ChangeTickets) (first int) {
	if a.Edit == nil {
		return a.Arrival.arrive(o, now, to)
	}
	before := to.before(o)
	first = len(before.List)
	if len(to.Changes) > 0 {
		first = int(to.Changes[0].Index)
	}
	if first < len(before.List) {
		o.forgetTickets(to.Event, to.Booking, first, first+len(to.Changes))
	}
	after := a.Edit.apply(o, to, before.List, first)
	_, take := TicketDifference(before.List, after)
	to.take(o, now, after, take)
	o.write(to.Event).paid.setTickets(o.gen, to.Booking, before.next(after))
	o.recordDepartures(a.ending())
	o.recordOrigins(to, a.originsFrom(first, len(before.List)))
	o.countArrivals(to.Event, to.Booking)
	return first
}
