package boxoffice

import (
	"cmp"
	"iter"
	"maps"
	"slices"

	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/fields"
	"github.com/usherhq/usher/shard/inventory"
	"github.com/usherhq/usher/shard/opcode"
	"github.com/usherhq/usher/shard/table"
)

// This file defines the Office, the box office's state for the events that share one Raft log (a "group"). It also has the two ways
// in which the office works besides its commands: After follows up on each command, and Step does background work. Times are log
// times, in unix ms.

// Office holds what the box office knows about the events of one group. Most of it is in "files", one for each event about which
// there is something to store. The file of an ended event can be evicted to the archive on disk.
//
// One goroutine writes. Reads may run together with each other, but not together with a write.
type Office struct {
	gen    uint64       // the copy-on-write generation; a snapshot (Frozen) may read pages of a lower generation
	seats  *shard.State // the group's events, holds, bookings and checkouts
	queues Queues       // the group's waiting rooms

	slots []slot // by event number; events beyond the end have no file

	// These two tables refer to checkouts, the records of payments. Checkouts are numbered per group, so the tables are in no
	// event's file. Their records are soon forgotten.
	unpaid unpaidOrders // the orders of checkouts that have made no booking yet
	moves  moves        // the exchanges of tickets that need a payment

	// These records span events.
	renewals renewals     // the holds for last season's subscribers
	mailed   mailCounts   // the mail that visitors have caused in the last day
	pauses   mailPauses   // the calls for whose end some mail waits
	series   seriesCounts // the uses of vouchers that count over a series; derived from the slots

	orderIndexes orderIndexes // derived from the files

	rescheduled ledger[rescheduleRecord] // the events that have moved within their series in the last day

	// These fields tell the engine which events are new or have changed.
	changed []uint32               // events whose settings changed since TakeChanged
	taken   *table.Changes[uint32] // the changes of settings that TakeChanged has returned
	created int                    // how many events there were at the last TakeChanged

	// These fields count against the budgets of the current log entry, and are reset by BeginEntry.
	worked int // work spent on offering seats to waiting lists
	swept  int // what BeforeQueueOffers has ended or forgotten

	amended []shard.Part // the booking records that may have lost units; empty between commands

	// scratch is reused by searches for seats.
	scratch inventory.Scratch
}

// slot holds an event's file, either in memory or in the archive. Both fields are nil if the event has no file.
type slot struct {
	file     *file
	archived *archivedFile
}

// New returns the office of a group in which nothing was written yet.
func New(seats *shard.State) *Office {
	o := &Office{gen: 1, seats: seats, queues: noQueues{}, taken: new(table.Changes[uint32]), created: seats.Events(), series: newSeriesCounts()}
	o.unpaid.init()
	o.moves.init(seats)
	o.renewals.init()
	o.mailed.init()
	o.pauses.init()
	o.rescheduled = newReschedules()
	o.initOrderIndexes()
	seats.SetOffice(o)
	seats.WatchBookings(o.bookingAmended)
	return o
}

// Seats returns the seats of the office's group.
func (o *Office) Seats() *shard.State { return o.seats }

// Empty reports whether the office has never been used. It is then left out of snapshots and digests.
func (o *Office) Empty() bool {
	return len(o.slots) == 0 && o.unpaid.last() == 0 && o.moves.last() == 0 && o.renewals.campaigns.last() == 0 && o.mailed.last() == 0 && o.pauses.last() == 0
}

// InUse reports whether the office has stored anything about an event. Until then claims need not pass through it.
func (o *Office) InUse() bool { return len(o.slots) > 0 }

func (o *Office) slot(event uint32) slot {
	if int(event) < len(o.slots) {
		return o.slots[event]
	}
	return slot{}
}

// setSlot replaces an event's slot. The counts of series vouchers lose the uses in the old slot, and gain the uses in the new slot.
func (o *Office) setSlot(event uint32, s slot) {
	if more := int(event) + 1 - len(o.slots); more > 0 {
		o.slots = append(o.slots, make([]slot, more)...)
	}
	o.series.addSlot(o.slots[event], -1)
	o.series.addSlot(s, 1)
	o.slots[event] = s
}

// noFile is read in place of the file of an event that has none.
var noFile = newFile(0)

// read returns an event's file for reading. It is valid until the next call of write.
func (o *Office) read(event uint32) *file {
	switch s := o.slot(event); {
	case s.file != nil:
		return s.file
	case s.archived != nil:
		return o.load(event, s.archived)
	}
	return noFile
}

// write returns an event's file for writing. It creates the file, or reloads it from the archive. The event must exist.
func (o *Office) write(event uint32) *file {
	o.seats.Writes().Note(event)
	if f := o.slot(event).file; f != nil {
		return f
	}
	f := o.read(event)
	if f == noFile {
		f = newFile(event)
	}
	o.install(f)
	return f
}

// install makes f the file of its event, in memory, and rebuilds what is derived from it.
func (o *Office) install(f *file) {
	f.used = o.countVouchers(f)
	f.office = o
	o.setSlot(f.event, slot{file: f})
	f.issued = o.countIssued(f)

	// Ask to be told about the payments that resales await, and about freed seats if anybody is on the waiting list.
	for _, buyer := range slices.Sorted(maps.Keys(f.resale.awaiting)) {
		o.followBuyer(f.event, buyer)
	}
	if len(f.waitlist.queues) > 0 {
		o.seats.WatchFreed(f.event)
	}
}

// inMemory returns the files that are not archived, in the order of their events.
func (o *Office) inMemory() iter.Seq[*file] {
	return func(yield func(*file) bool) {
		for _, s := range o.slots {
			if s.file != nil && !yield(s.file) {
				return
			}
		}
	}
}

// TakeChanged appends the events that were created, or whose settings changed, since the last call.
func (o *Office) TakeChanged(buf []uint32) []uint32 {
	buf = append(buf, o.changed...)
	for _, event := range o.changed {
		o.taken.Add(event)
	}
	o.changed = o.changed[:0]
	for ; o.created < o.seats.Events(); o.created++ {
		buf = append(buf, uint32(o.created))
	}
	return buf
}

// Changes lists the events whose changed settings TakeChanged has returned. It is for caches. Read-only.
func (o *Office) Changes() *table.Changes[uint32] { return o.taken }

// After reacts to what a command has done to the seats: it records sales, completes paid moves, and serves waiting lists. It must
// be called after each command that may have sold seats, or put some back on sale.
func (o *Office) After(now int64) {
	// Record what has become of the holds that keep seats for last season's subscribers.
	o.followRenewals()

	// Record each new booking. tooLate collects the sales for an event of a series that was cancelled meanwhile.
	var tooLate []shard.Sale
	for _, sale := range o.seats.TakeSales() {
		o.storeOrder(sale)
		o.noteFreeSale(sale) // mail about a booking that cost nothing counts against the buyer's IP network
		o.noteSeller(sale)
		o.noteLateRenewal(sale) // a subscriber's payment may have succeeded after the hold had ended
		e := o.seats.Event(sale.Event)
		paidHold := o.paidHold(e, sale)
		if o.slot(sale.Event) == (slot{}) && o.nightFlag(sale.Event, paidHold) == 0 {
			continue // there is no file to update, and no terms to store
		}
		f := o.write(sale.Event)
		if paidHold != sale.Hold {
			paidTerms := o.PriceTerms(sale.Event, paidHold).HoldTerms
			o.storeTerms(now, sale.Hold, &EventTerms{Event: sale.Event, HoldTerms: paidTerms, Instead: paidHold})
		}

		// Update the counts, the waiting list, a cancellation in progress, and the listings for resale.
		o.noteSaleInTerms(sale)
		f.recount(sale.Booking)
		f.waitlist.noteSale(o.gen, paidHold, sale.Booking)
		f.waitlist.wakeNetworkOf(o.seats, sale) // the buyer's IP network holds fewer seats now, so others in it may get offers
		f.cancelToo(sale.Booking)               // schedules the cancellation of the booking if its event is cancelled
		if len(f.header.cancellation.Series) > 0 {
			tooLate = append(tooLate, sale)
		}
		o.noteResold(now, f, sale.Booking, e.BookingSeats(sale.Booking))
	}

	// Follow up on everything else. The waiting lists come last, because the other steps may free seats.
	o.callOffSales(now, tooLate) // refunds the sales for cancelled events
	o.followPayments(now)        // continues the exchanges and resales whose payments have changed
	o.followQueues(now)          // wakes the waiting lists that a waiting room had held up
	o.dropLostUnits(now)         // frees the rooms of the places that bookings have lost
	o.serveFreed(now)            // offers the freed seats to waiting lists
}

// paidHold returns the hold that was paid for in a sale. Normally that is the sale's own hold. But a payment that succeeds after its
// hold has ended is booked with a new hold, which must then get the terms of the paid hold.
func (o *Office) paidHold(e *inventory.Event, sale shard.Sale) uint32 {
	checkout, known := o.seats.Checkout(e.Booking(sale.Booking).Checkout)
	if known && e.Booking(sale.Booking).Bundle == 0 { // the checkout of a booking over several events names only the first event's hold
		return checkout.Hold
	}
	return cmp.Or(sale.Instead, sale.Hold)
}

// NextDue returns a time, in unix ms, before which Step has nothing to do. Read-only.
func (o *Office) NextDue() int64 {
	due := o.GroupDue()
	for f := range o.inMemory() { // nothing is due in an archived file
		due = min(due, f.due())
	}
	return due
}

// EventDue returns a time, in unix ms, before which Step has nothing to do for one event.
func (o *Office) EventDue(event uint32) int64 {
	if f := o.slot(event).file; f != nil {
		return f.due()
	}
	return never
}

// GroupDue returns a time, in unix ms, before which Step has nothing to do for the records that belong to no event.
func (o *Office) GroupDue() int64 {
	return min(o.unpaid.due(), o.moves.due(), o.mailed.due(), o.rescheduled.due(), o.pauses.due())
}

// Step does work that is due. The group's leader proposes it when NextDue has passed.
type Step struct {
	Limit uint32 // the maximum number of records to handle
}

var opStep = opcode.Define[Step](opcode.Op{Number: 1, Since: 8, Office: true})

func (*Step) Op() *opcode.Op            { return opStep }
func (c *Step) Fields(f *fields.Fields) { f.U32(&c.Limit) }

// apply sets out.More if there is more to do.
func (c *Step) apply(o *Office, now int64, out *shard.Result) {
	// Continue offering seats to waiting lists, and erase the unpaid orders that have expired.
	o.continueRounds(now)
	o.unpaid.empty(o.gen, now)

	// Forget the group's old records. left is what remains of the limit.
	left := int(c.Limit)
	left -= o.unpaid.forget(now, left)
	left -= o.moves.forget(now, left)
	left -= o.mailed.forget(now, left)
	left -= o.rescheduled.forget(now, left)
	left -= o.pauses.forget(now, left)

	// In each file that is due, continue a cancellation, which has a budget of its own, and forget old records.
	toEnd := min(int(c.Limit), cancelledAtOnce)
	for f := range o.inMemory() {
		if f.due() > now {
			continue
		}
		o.seats.Writes().Note(f.event)
		toEnd -= o.endCancelled(now, f, toEnd)
		left -= f.terms.forgetEnded(o.gen, o.seats.Event(f.event), now, left)
		for _, records := range f.ledgers {
			left -= records.forget(now, left)
		}
	}
	out.More = o.NextDue() <= now
}

// find returns an event, or sets out.Err.
func (o *Office) find(event uint32, out *shard.Result) *inventory.Event {
	e := o.seats.Live(event)
	if e == nil {
		out.Err = shard.ErrUnknownEvent
	}
	return e
}
