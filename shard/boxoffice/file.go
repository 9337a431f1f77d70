package boxoffice

import (
	"errors"
	"fmt"

	"github.com/usherhq/usher/shard/fields"
	"github.com/usherhq/usher/shard/frame"
	"github.com/usherhq/usher/shard/inventory"
)

type file struct {
	event     uint32
	header    header // changed only by setHeader
	headerSum uint64

	terms       terms // the ticket types and vouchers of holds and bookings
	orders      orders
	paid        paid // the changed tickets and extra payments of bookings
	waitlist    waitlist
	resale      resale
	checkins    checkins
	vouchers    vouchers
	journal     entries
	sellers     sellers
	mail        mailLogs
	confirms    confirms
	adjustments adjustments
	assignments assignments
	keys        lastingKeys

	// These fields are derived, and are in no snapshot.
	office *Office        // nil unless the file is in memory
	used   *voucherCounts // nil unless the file is in memory, and a voucher was used
	issued *issued        // nil unless the file is in memory, and its event limits types
	linked bool           // the event has bundles; set only when the file is read from the archive
}

// header has slices that are replaced, never changed in place, because snapshots share them.
type header struct {
	settings     settings
	cancellation cancellation
}

func (c *header) Fields(f *fields.Fields) {
	c.settings.list(f)
	c.cancellation.list(f)
}

func newFile(event uint32) *file {
	f := &file{event: event}
	f.terms.init(f.recountUse)
	f.orders.init(f.reindexOrder)
	f.orders.watchEvictions(f.evictWords)
	f.paid.init(f.recount)
	f.waitlist.init()
	f.resale.init()
	f.checkins.init()
	f.vouchers.init()
	f.journal.init()
	f.sellers.init()
	f.mail.init()
	f.adjustments.init()
	f.assignments.init()
	f.confirms.init()
	f.keys.init()
	f.setHeader(header{})
	return f
}

// ledgers returns the file's ledgers in snapshot order. Storing the list would make a small event 2 % larger.
func (f *file) ledgers() []anyLedger {
	return []anyLedger{
		f.terms.ledger, f.orders.ledger, f.paid.ledger, f.waitlist.ledger, f.resale.ledger, f.checkins.ledger, f.vouchers.ledger,
		f.waitlist.rounds, f.journal.ledger, f.sellers.ledger, f.mail.ledger, f.adjustments.ledger, f.assignments.ledger, f.confirms.ledger,
		f.keys.ledger,
	}
}

func (f *file) setHeader(head header) {
	f.headerSum = frame.MixBytes(uint64(f.event)^frame.K2, fields.Append(nil, &head))
	f.header = head
}

// due returns a time, in unix ms, before which Step has no work in the file. It is 0 if work is waiting.
func (f *file) due() int64 {
	if f.header.cancellation.open() || f.waitlist.interrupted() {
		return 0
	}
	due := f.terms.nextRecheck()
	for _, records := range f.ledgers() {
		due = min(due, records.due())
	}
	return due
}

func (f *file) digest() uint64 { return digestOf(f.headerSum, f.ledgers()) }

// freeze returns the file as it is now. The office must then begin a new generation, so that later changes copy the shared pages.
func (f *file) freeze() *frozenFile {
	return &frozenFile{event: f.event, header: f.header, digest: f.digest(), ledgers: freezeAll(f.ledgers())}
}

type frozenFile struct {
	event   uint32
	header  header
	digest  uint64
	ledgers []anyLedger
}

func (z *frozenFile) write(w *frame.Writer) {
	w.Begin(frameFile)
	w.U32(z.event)
	w.Str(fields.Append(nil, &z.header))
	w.End()
	for _, records := range z.ledgers {
		records.write(w)
	}
}

// readFile continues after the file's first frame. If withEvictedPages returns the file's event, old pages are evicted as they
// are read.
func readFile(r *frame.Reader, gen uint64, withEvictedPages func(event uint32) *inventory.Event) (*file, frame.Kind) {
	f := newFile(r.U32())
	var head header
	if err := fields.Read(r.Str(maxRecord), &head); err != nil {
		r.Fail("the file of event %d: %v", f.event, err)
	}
	r.Done()
	f.setHeader(head)
	return f, readAll(r, r.Read(), f.ledgers(), gen, withEvictedPages(f.event))
}

func (o *Office) checkFile(f *file) error {
	e := o.seats.Live(f.event)
	if e == nil {
		return fmt.Errorf("there is a file of event %d, which is deleted or not among the %d events", f.event, o.seats.Events())
	}
	err := errors.Join(
		checkAll(f.ledgers()), f.header.settings.check(e), f.header.cancellation.check(e), f.terms.check(e), f.orders.check(e), f.paid.check(e),
		f.waitlist.check(e), f.resale.check(e, &f.paid), o.checkAwaiting(f, e), f.checkins.check(e), f.vouchers.check(),
		f.journal.check(o.seats, e), f.sellers.check(e), f.mail.check(e), f.adjustments.check(e), f.confirms.check(e), f.issued.check(), f.checkVoucherCounts(),
		f.assignments.check(e),
	)
	if err != nil {
		return fmt.Errorf("the file of event %s: %w", e.ID(), err)
	}
	return nil
}

func hasBooking(e *inventory.Event, n uint32) bool { return n > 0 && n <= e.Bookings() }
