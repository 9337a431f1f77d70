package boxoffice

import (
	"errors"
	"fmt"

	"github.com/usherhq/usher/shard/fields"
	"github.com/usherhq/usher/shard/frame"
	"github.com/usherhq/usher/shard/inventory"
)

// file has all that the office stores about one event.
type file struct {
	event    uint32
	cover    cover  // changed only by setCover
	coverSum uint64 // its share of the digest

	terms    terms
	orders   orders
	paid     paid
	waitlist waitlist
	resale   resale
	checkins checkins
	books    []book // the ledgers of the six above, in the order of their frames
}

// cover is what a file says about the event itself. Its slices are replaced, never changed in place, because snapshots share
// them.
type cover struct {
	settings     settings
	cancellation cancellation
}

// Fields lists the fields of the cover.
func (c *cover) Fields(f *fields.Fields) {
	c.settings.list(f)
	c.cancellation.list(f)
}

func newFile(event uint32) *file {
	f := &file{event: event}
	f.terms.init()
	f.orders.init()
	f.paid.init()
	f.waitlist.init()
	f.resale.init()
	f.checkins.init()
	f.books = []book{f.terms.ledger, f.orders.ledger, f.paid.ledger, f.waitlist.ledger, f.resale.ledger, f.checkins.ledger}
	f.setCover(cover{})
	return f
}

func (f *file) setCover(c cover) {
	f.cover, f.coverSum = c, frame.MixBytes(uint64(f.event)^frame.K2, fields.Append(nil, &c))
}

// due returns a time, in unix ms, before which Step has nothing to do in the file.
func (f *file) due() int64 {
	if f.cover.cancellation.open() {
		return 0
	}
	due := f.terms.nextLook()
	for _, b := range f.books {
		due = min(due, b.due())
	}
	return due
}

func (f *file) digest() uint64 { return digestOf(f.coverSum, f.books) }

// freeze returns the file as it is now, for digest and write. The office must begin a new generation.
func (f *file) freeze() *frozenFile {
	return &frozenFile{event: f.event, cover: f.cover, digest: f.digest(), books: freezeAll(f.books)}
}

// frozenFile is a file at one moment, without its indexes.
type frozenFile struct {
	event  uint32
	cover  cover
	digest uint64
	books  []book
}

func (z *frozenFile) write(w *frame.Writer) {
	w.Begin(frameFile)
	w.U32(z.event)
	w.Str(fields.Append(nil, &z.cover))
	w.End()
	for _, b := range z.books {
		b.write(w)
	}
}

// readFile reads a file whose first frame has already been read, and returns it with the kind of the next frame.
func readFile(r *frame.Reader, gen uint64) (*file, frame.Kind) {
	f := newFile(r.U32())
	var c cover
	if err := fields.Read(r.Str(maxRecord), &c); err != nil {
		r.Fail("the file of event %d: %v", f.event, err)
	}
	r.Done()
	f.setCover(c)
	return f, readAll(r, r.Read(), f.books, gen)
}

// checkFile verifies the invariants of a file.
func (o *Office) checkFile(f *file) error {
	e := o.seats.Event(f.event)
	if e == nil {
		return fmt.Errorf("there is a file of event %d, but the number of events is %d", f.event, o.seats.Events())
	}
	err := errors.Join(
		checkAll(f.books), f.cover.settings.check(e), f.cover.cancellation.check(e), f.terms.check(e), f.orders.check(e), f.paid.check(e),
		f.waitlist.check(e), f.resale.check(e), f.checkins.check(e),
	)
	if err != nil {
		return fmt.Errorf("the file of event %s: %w", e.ID(), err)
	}
	return nil
}

// hasBooking reports whether n is the number of one of an event's booking records.
func hasBooking(e *inventory.Event, n uint32) bool { return n > 0 && n <= e.Bookings() }
