package boxoffice

import (
	"errors"
	"fmt"
	"slices"

	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/inventory"
)

// A night's TicketList has room for MaxTickets, because a code contains its ticket's index. When the list is full, arriving tickets
// take the indexes of ended tickets, which are then forgotten. A new ticket's issues begin above those of the forgotten ticket, so no
// code or key repeats, and the forgotten codes still admit nobody.

// ErrBookingExhausted means that a booking's history has reached a limit. The errors that wrap it say which.
var ErrBookingExhausted = errors.New("usher: the booking has been changed too often")

// The limits that a booking's history can reach.
var (
	ErrCodesUsedUp     = fmt.Errorf("%w: one of its tickets has had its last code", ErrBookingExhausted)
	ErrTooManyTickets  = fmt.Errorf("%w: it has too many used, resold or discounted tickets on record for one event", ErrBookingExhausted)
	ErrTooManyPayments = fmt.Errorf("%w: its ledger has no room for another payment", ErrBookingExhausted)
)

// exhausted returns limit, except in earlier cluster versions, which blame the event.
func (o *Office) exhausted(limit error) error {
	if o.seats.Version() < shard.GuardedChangesVersion {
		return inventory.ErrTooManyHolds
	}
	return limit
}

// firstIndexOf returns the first of the consecutive indexes for an arrival's tickets, if there is room. The result may change
// while the command is carried out, but room is never lost. Read-only.
func (c *ChangeNights) firstIndexOf(o *Office, a *Arrival, list TicketList) (first int, ok bool) {
	count := len(a.Night.Changes)
	if len(list)+count <= MaxTickets {
		return len(list), true
	}
	if o.seats.Version() < shard.GuardedChangesVersion {
		return 0, false
	}

	// Take the free run that begins with the lowest issue, so that the oldest tickets are forgotten first.
	needed := c.neededTickets(o, a.Night.Event, a.Night.Booking)
	run := 0
	for i := range MaxTickets {
		run++
		if needed[i] {
			run = 0
		}
		start := i + 1 - count
		if run >= count && (!ok || issueOf(list[start].Code) < issueOf(list[first].Code)) {
			first = start
			ok = true
		}
	}
	return first, ok
}

func (c *ChangeNights) neededTickets(o *Office, event, booking uint32) (needed [MaxTickets]bool) {
	f := o.read(event)
	record := f.paid.of(booking)
	nights := o.seats.BundleOf(event, booking).Parts

	// Prices and passes are derived from the tickets of the sale, and reports count scans and resales. An index that has used up half
	// of its issues is retired, so that every new ticket can still be moved and reissued.
	for i, t := range record.Tickets.List {
		wasScanned := len(f.checkins.scans[TicketRef{event, booking, t.Key}]) > 0
		needed[i] = !t.Ended || !t.Arrived() || wasScanned || issueOf(t.Code) > maxIssue/2
	}
	for index := range f.resale.listedTickets(booking) {
		needed[index] = true
	}

	// A cancelled ticket keeps its share of a voucher for a fixed amount.
	departed := make(map[uint32]bool)
	for _, index := range record.Departed {
		departed[index] = true
	}
	for _, origin := range record.Origins {
		sale := o.termsOfRecord(nights[origin.Night].Event, nights[origin.Night].Booking)
		if sale != nil && sale.more().Discount.Percent != 0 {
			continue
		}
		for _, d := range origin.Tickets {
			if record.Tickets.List[d.Index].Off > 0 && !departed[d.Index] {
				needed[d.Index] = true
			}
		}
	}

	// A ticket that was added to a stay is the sale of its successors.
	here := o.seats.NightOf(event, booking).Index
	for _, d := range c.descentsInUse(o, nights) {
		if d.AddedOn == here && d.AddedAs != 0 && d.AddedAs <= MaxTickets {
			needed[d.AddedAs-1] = true
		}
	}
	return needed
}

func (c *ChangeNights) descentsInUse(o *Office, nights []shard.Part) (inUse []Descent) {
	for _, night := range nights {
		f := o.read(night.Event)
		record := f.paid.of(night.Booking)
		listed := f.resale.listedTickets(night.Booking)
		for _, origin := range record.Origins {
			for _, d := range origin.Tickets {
				if !record.Tickets.List[d.Index].Ended || listed[d.Index] {
					inUse = append(inUse, d)
				}
			}
		}
	}
	for _, arrival := range c.arrivals() {
		for _, origin := range arrival.Origins {
			inUse = append(inUse, origin.Tickets...)
		}
	}
	return inUse
}

func (o *Office) forgetTickets(event, booking uint32, first, end int) {
	isForgotten := func(index uint32) bool { return first <= int(index) && int(index) < end }
	o.countArrivals(event, booking) // no origin may count them as live
	paid := &o.write(event).paid
	record := paid.of(booking)
	record.Departed = slices.DeleteFunc(slices.Clone(record.Departed), isForgotten)

	record.Origins = slices.Clone(record.Origins)
	for i := range record.Origins {
		origin := &record.Origins[i]
		origin.Tickets = slices.DeleteFunc(slices.Clone(origin.Tickets), func(d Descent) bool { return isForgotten(d.Index) })
	}
	record.Origins = slices.DeleteFunc(record.Origins, func(origin Origin) bool { return len(origin.Tickets) == 0 })

	// The pass of a forgotten ticket must not admit as the ticket that takes its index.
	record.OnPasses = slices.Clone(record.OnPasses)
	for position, ticket := range record.OnPasses {
		if ticket != 0 && isForgotten(ticket-1) {
			record.OnPasses[position] = 0
		}
	}
	paid.store(o.gen, record)
}

// forgetOldNames removes the names from tickets that have ended permanently. A stay copies its names to each added night, so they
// would otherwise fill the order.
func (o *Office) forgetOldNames(event, booking uint32) {
	record := o.read(event).orders.of(booking)
	if len(record.Order.Names) == 0 || o.seats.Version() < shard.GuardedChangesVersion {
		return
	}
	nights := o.seats.BundleOf(event, booking).Parts
	isOld := func(name SeatName) bool {
		return int(name.Part) < len(nights) && o.hasEndedUnused(nights[name.Part].Event, nights[name.Part].Booking, name.Seat)
	}
	before := record.Order.Names
	record.Order.Names = slices.DeleteFunc(slices.Clone(before), isOld)
	o.write(event).orders.store(o.gen, record)

	// An erasure can no longer find an attendee who has left the order, so the old logs must go.
	remaining := make(map[string]bool)
	for _, name := range record.Order.Names {
		remaining[name.Name] = true
	}
	if slices.ContainsFunc(before, func(name SeatName) bool { return !remaining[name.Name] }) {
		o.seats.NoteRemoval()
	}
}

func (o *Office) hasEndedUnused(event, booking, key uint32) bool {
	ticket := TicketRef{event, booking, key}
	found, known := o.findTicket(ticket)
	if known && !found.Ended {
		return false
	}
	return len(o.read(event).checkins.scans[ticket]) == 0 && !o.Resells(event, booking)
}
