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

// Office holds what the box office knows about the events of one group, mostly in a file for each event. Times are log times, in
// unix ms.
//
// One goroutine writes. Reads may run together with each other, but not with a write.
type Office struct {
	gen    uint64 // the copy-on-write generation; a snapshot may read pages of a lower one
	seats  *shard.State
	queues Queues

	slots []slot // by event number; events beyond the end have no file

	// Checkouts are numbered per group, so these two tables are in no event's file.
	unpaid unpaidOrders
	moves  moves

	renewals renewals
	imports  imports
	mailed   mailCounts
	pauses   mailPauses
	series   seriesCounts // derived from the slots

	orderIndexes orderIndexes // derived from the files

	rescheduled ledger[rescheduleRecord] // the events that have moved within their series in the last day

	changed []uint32
	taken   *table.Changes[uint32]
	created int

	// These fields count against the budgets of the current log entry. BeginEntry resets them.
	worked int // work spent on offering seats to waiting lists
	swept  int // what BeforeQueueOffers has ended or forgotten

	amended []shard.Part // the booking records that may have lost units; empty between commands

	scratch inventory.Scratch
}

// slot holds an event's file, in memory or archived. Both fields are nil if the event has none.
type slot struct {
	file     *file
	archived *archivedFile
}

// New returns the empty office of a group.
func New(seats *shard.State) *Office {
	o := &Office{gen: 1, seats: seats, queues: noQueues{}, taken: new(table.Changes[uint32]), created: seats.Events(), series: newSeriesCounts()}
	o.unpaid.init()
	o.moves.init(seats)
	o.renewals.init()
	o.imports.init()
	o.mailed.init()
	o.pauses.init()
	o.rescheduled = newReschedules()
	o.initOrderIndexes()
	seats.SetOffice(o)
	seats.WatchBookings(o.bookingAmended)
	return o
}

// Seats returns the group's seats.
func (o *Office) Seats() *shard.State { return o.seats }

// Empty reports whether the office has never been used. It is then left out of snapshots and digests.
func (o *Office) Empty() bool {
	hasNoMail := o.mailed.last() == 0 && o.pauses.last() == 0
	return len(o.slots) == 0 && o.unpaid.last() == 0 && o.moves.last() == 0 && o.renewals.campaigns.last() == 0 && hasNoMail && o.imports.isEmpty()
}

// InUse reports whether the office has stored anything about an event. Until then claims need not pass through it.
func (o *Office) InUse() bool { return len(o.slots) > 0 }

func (o *Office) slot(event uint32) slot {
	if int(event) < len(o.slots) {
		return o.slots[event]
	}
	return slot{}
}

func (o *Office) setSlot(event uint32, s slot) {
	if more := int(event) + 1 - len(o.slots); more > 0 {
		o.slots = append(o.slots, make([]slot, more)...)
	}
	o.series.addSlot(o.slots[event], -1)
	o.series.addSlot(s, 1)
	o.slots[event] = s
}

var noFile = newFile(0)

// read returns a file that is valid until the next call of write.
func (o *Office) read(event uint32) *file {
	switch s := o.slot(event); {
	case s.file != nil:
		return s.file
	case s.archived != nil:
		return o.load(event, s.archived)
	}
	return noFile
}

// write creates or reloads the file if needed. The event must exist.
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

func (o *Office) install(f *file) {
	f.used = o.countVouchers(f)
	f.office = o
	o.setSlot(f.event, slot{file: f})
	f.issued = o.countIssued(f)

	for _, buyer := range slices.Sorted(maps.Keys(f.resale.awaiting)) {
		o.followBuyer(f.event, buyer)
	}
	if len(f.waitlist.queues) > 0 {
		o.seats.WatchFreed(f.event)
	}
}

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
	o.followRenewals()

	// Record each new booking. tooLate collects the sales for a night that was cancelled meanwhile.
	var tooLate []shard.Sale
	for _, sale := range o.seats.TakeSales() {
		o.storeOrder(sale)
		o.noteFreeSale(sale)
		o.noteSeller(sale)
		o.noteLateRenewal(sale)
		e := o.seats.Event(sale.Event)
		paidHold := o.paidHold(e, sale)
		if o.slot(sale.Event) == (slot{}) && o.nightFlag(sale.Event, paidHold) == 0 {
			continue
		}
		f := o.write(sale.Event)
		if paidHold != sale.Hold {
			paidTerms := o.PriceTerms(sale.Event, paidHold).HoldTerms
			o.storeTerms(now, sale.Hold, &EventTerms{Event: sale.Event, HoldTerms: paidTerms, Instead: paidHold})
		}

		o.noteSaleInTerms(sale)
		f.recount(sale.Booking)
		f.waitlist.noteSale(o.gen, paidHold, sale.Booking)
		f.waitlist.wakeNetworkOf(o.seats, sale)
		f.cancelToo(sale.Booking)
		if len(f.header.cancellation.Series) > 0 {
			tooLate = append(tooLate, sale)
		}
		o.noteResold(now, f, sale.Booking, e.BookingSeats(sale.Booking))
	}

	// The waiting lists come last, because the other steps may free seats.
	o.callOffSales(now, tooLate)
	o.followPayments(now)
	o.followQueues(now)
	o.dropLostUnits(now)
	o.serveFreed(now)
}

// paidHold returns the hold that was paid for in a sale. A late payment is booked with a new hold, which must get the paid hold's
// terms.
func (o *Office) paidHold(e *inventory.Event, sale shard.Sale) uint32 {
	checkout, known := o.seats.Checkout(e.Booking(sale.Booking).Checkout)
	if known && e.Booking(sale.Booking).Bundle == 0 { // a bundle's checkout names only the first event's hold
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

// EventDue is NextDue for one event.
func (o *Office) EventDue(event uint32) int64 {
	if f := o.slot(event).file; f != nil {
		return f.due()
	}
	return never
}

// GroupDue is NextDue for the records that belong to no event.
func (o *Office) GroupDue() int64 {
	return min(o.unpaid.due(), o.moves.due(), o.mailed.due(), o.rescheduled.due(), o.pauses.due(), o.imports.reserved.due())
}

// Step does work that is due. The group's leader proposes it when NextDue has passed.
type Step struct {
	Limit uint32 // the maximum number of records to handle
}

var opStep = opcode.Define[Step](opcode.Op{Number: 1, Since: 8, Office: true})

func (*Step) Op() *opcode.Op            { return opStep }
func (c *Step) Fields(f *fields.Fields) { f.U32(&c.Limit) }

func (c *Step) apply(o *Office, now int64, out *shard.Result) {
	o.continueRounds(now)
	o.unpaid.empty(o.gen, now)

	left := int(c.Limit)
	left -= o.unpaid.forget(now, left)
	left -= o.moves.forget(now, left)
	left -= o.mailed.forget(now, left)
	left -= o.rescheduled.forget(now, left)
	left -= o.pauses.forget(now, left)
	left -= o.imports.reserved.forget(now, left)

	// Cancellations have a budget of their own.
	toEnd := min(int(c.Limit), cancelledAtOnce)
	for f := range o.inMemory() {
		if f.due() > now {
			continue
		}
		o.seats.Writes().Note(f.event)
		toEnd -= o.endCancelled(now, f, toEnd)
		left -= f.terms.forgetEnded(o.gen, o.seats.Event(f.event), now, left)
		for _, records := range f.ledgers() {
			left -= records.forget(now, left)
		}
	}
	out.More = o.NextDue() <= now
}

func (o *Office) find(event uint32, out *shard.Result) *inventory.Event {
	e := o.seats.Live(event)
	if e == nil {
		out.Err = shard.ErrUnknownEvent
	}
	return e
}
