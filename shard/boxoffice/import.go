package boxoffice

import (
	"errors"
	"slices"

	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/fields"
	"github.com/usherhq/usher/shard/inventory"
	"github.com/usherhq/usher/shard/opcode"
	"github.com/usherhq/usher/shard/seating"
)

// MaxImport is how many bookings a command may import. Each takes about as long as a claim of the same seats.
const MaxImport = shard.MaxItems

// reservedFor is how many milliseconds an ImportReserve without an Attempt holds its seats.
const reservedFor = 60_000

// ImportBookings stores bookings that another system has made. Usher did not take their payments, so it cannot refund
// them. Each item succeeds or fails on its own.
type ImportBookings struct {
	Event uint32
	Items []ImportedBooking
	// Firsts, unless empty, has the first event of each item, in place of Event.
	Firsts []uint32
	// Attempt, unless zero, makes the items with ImportReserve wait for a SettleImport.
	Attempt ImportAttempt
}

// ImportedBooking is a booking as the other system knows it. Order.Reference is its number in that system, by which a repeated
// import is recognized.
type ImportedBooking struct {
	shard.Import
	BookedAt int64 // unix ms
	Order    Order
	Places   []Place // what was paid for each place, ascending; empty if unknown

	LaterPlaces [][]Place // the same, for each element of Later
	Span        bool
	Seen        *OrderSeen // of a span: the part of its series that it was planned from; may be nil

	Step     ImportStep
	Reserved uint32 // the hold of an earlier ImportReserve, which is released first; 0 for none
	OrderNo  uint32 // with an Attempt: the same for all bookings of an order
}

// ImportStep says what to do with an ImportedBooking. The bookings of one order may be in several groups, so the engine reserves them
// all before it imports any: see import_reserved.go. Before ImportSettleVersion, it sent each again with Reserved.
type ImportStep uint8

// The steps. The numbers are in the log and never change.
const (
	ImportBook    ImportStep = 0
	ImportReserve ImportStep = 1
	ImportRelease ImportStep = 2
)

// The values of Token for an item in the result of ImportBookings.
const (
	ImportNew   = 0
	ImportKnown = 1 // imported before
	ImportOther = 2 // imported before, but with other events or seats

	ImportPromised = 3 // a waiting room has promised its places; Version is how many it could have had
	ImportOutdated = 4 // an event has entered or left its span
	ImportReserved = 5 // Hold is a hold, and not a booking
	ImportBusy     = 6 // another attempt has reserved the order
)

var opImportBookings = opcode.Define[ImportBookings](opcode.Op{Number: 22, Since: 8, Office: true})

func (*ImportBookings) Op() *opcode.Op { return opImportBookings }

// MinVersion implements [opcode.Versioned].
func (c *ImportBookings) MinVersion() uint32 {
	if c.Attempt.ID != 0 {
		return ImportSettleVersion
	}
	return 0
}

// Fields implements [fields.Value].
func (c *ImportBookings) Fields(f *fields.Fields) {
	f.U32(&c.Event)
	fields.List(f, &c.Items, MaxImport, func(f *fields.Fields, b *ImportedBooking) {
		f.U32s(&b.Seats, seating.MaxSeatsPerHold)
		f.Bytes(&b.Holder, inventory.MaxHolderLen)
		f.I64(&b.BookedAt)
		f.I64(&b.Sale.Amount)
		f.Raw(b.Sale.Currency[:])
		f.Bytes(&b.Sale.Payment, inventory.MaxPaymentLen)
		b.Order.list(f)
	})
	for i := range c.Items { // newer fields come last, where the log leaves them out if they are empty
		listPlaces(f, &c.Items[i].Places)
	}
	for i := range c.Items {
		c.Items[i].Order.listLater(f)
	}
	for i := range c.Items {
		f.Text(&c.Items[i].Order.Language, MaxLanguage)
	}
	for i := range c.Items {
		f.Bool(&c.Items[i].Override)
	}
	f.U32s(&c.Firsts, MaxImport)
	for i := range c.Items {
		c.Items[i].listStay(f)
	}
	f.U64(&c.Attempt.ID)
	f.U32(&c.Attempt.Home)
	for i := range c.Items {
		f.U32(&c.Items[i].OrderNo)
	}
}

// listStay encodes or decodes the fields of an import that has several events, or reserves seats.
func (b *ImportedBooking) listStay(f *fields.Fields) {
	fields.Enum(f, &b.Step, ImportRelease)
	f.U32(&b.Reserved)
	fields.List(f, &b.Later, shard.MaxItems-1, func(f *fields.Fields, part *shard.ImportPart) {
		f.U32(&part.Event)
		f.U32s(&part.Seats, seating.MaxSeatsPerHold)
		f.I64(&part.Amount)
	})
	fields.List(f, &b.LaterPlaces, shard.MaxItems-1, listPlaces)
	f.I64(&b.Fees)
	f.Bool(&b.Span)
	hasSeen := b.Seen != nil
	f.Bool(&hasSeen)
	if hasSeen && f.Reading() {
		b.Seen = new(OrderSeen)
	}
	if hasSeen {
		b.Seen.list(f)
	}
}

func (c *ImportBookings) firstOf(i int) uint32 {
	if i < len(c.Firsts) {
		return c.Firsts[i]
	}
	return c.Event
}

// apply reports on each item in one element of out.Granted, whose fields have other meanings here: Hold is the booking's number
// in Event, or 0 if Event refused the item, and Token is ImportNew or a constant after it. Seats that were taken are in
// out.Conflicts.
func (c *ImportBookings) apply(o *Office, now int64, out *shard.Result) {
	if out.Err = c.check(o); out.Err != nil {
		return
	}
	granted := make([]inventory.Granted, len(c.Items))
	for i := range c.Items {
		firstConflict := len(out.Conflicts)
		granted[i], out.Err = o.importOne(now, c.Attempt, c.firstOf(i), c.Items[i], out)
		if out.Err != nil {
			return // the later items fail too; a retried import resumes here
		}
		for at := firstConflict; at < len(out.Conflicts); at++ {
			out.Conflicts[at].Item = uint16(i)
		}
	}
	out.Granted = granted
	out.Version = o.seats.Event(c.Event).Version()
}

func (c *ImportBookings) check(o *Office) error {
	events := []uint32{c.Event}
	for i := range c.Items {
		for _, part := range c.Items[i].Parts(c.firstOf(i)) {
			events = append(events, part.Event)
		}
	}
	for _, event := range events {
		if o.seats.Live(event) == nil {
			return shard.ErrUnknownEvent
		}
		if o.IsCancelled(event) {
			return ErrEventCancelled
		}
	}
	for i := range c.Items {
		if !c.Items[i].isWellFormed(c.firstOf(i)) {
			return inventory.ErrBadRequest
		}
	}
	return nil
}

// importOne takes the step of one item. A refusal of the item is not an error.
func (o *Office) importOne(now int64, attempt ImportAttempt, first uint32, b ImportedBooking, out *shard.Result) (inventory.Granted, error) {
	// A reserved booking has passed the checks, and the rest of its order may be imported already.
	if b.Reserved != 0 && o.seats.ReleaseImport(now, first, b.Reserved) {
		b.Override = true
		b.Seen = nil
	}
	if b.Step == ImportRelease {
		return inventory.Granted{Event: first}, nil
	}
	if known := o.Known(first, &b); known.Booking != 0 {
		return inventory.Granted{Event: known.Event, Hold: known.Booking, Token: o.CompareImport(known, first, &b)}, nil
	}
	if r := o.reservationOf(first, &b); r != nil {
		if isRetry := r.Attempt == attempt; isRetry {
			return inventory.Granted{Event: r.Event, Hold: r.Hold, Token: ImportReserved}, nil
		}
		return inventory.Granted{Event: first, Token: ImportBusy}, nil
	}
	if b.Seen.isOutdated(o) {
		return inventory.Granted{Event: first, Token: ImportOutdated}, nil
	}

	holds, err := o.holdImport(now, attempt, first, &b, out)
	switch {
	case errors.Is(err, inventory.ErrSeatsUnavailable):
		return inventory.Granted{Event: out.Event, Version: o.seats.Event(out.Event).Version()}, nil
	case errors.Is(err, inventory.ErrPromised):
		return inventory.Granted{Event: out.Event, Token: ImportPromised, Version: uint64(out.Count)}, nil
	case err != nil:
		return inventory.Granted{}, err
	}
	if b.Span {
		o.noteImportedSpan(now, holds)
	}
	if b.Step == ImportReserve {
		return inventory.Granted{Event: first, Hold: holds[0].Hold, Token: ImportReserved}, nil
	}
	return inventory.Granted{Event: first, Hold: o.bookImport(now, first, holds[0].Hold, &b)}, nil
}

// holdImport holds a booking's seats for as long as its step needs them.
func (o *Office) holdImport(now int64, attempt ImportAttempt, first uint32, b *ImportedBooking, out *shard.Result) ([]inventory.Granted, error) {
	switch {
	case b.Step != ImportReserve:
		return o.seats.HoldImport(now, first, &b.Import, inventory.MinTTL, out)
	case attempt.ID == 0:
		return o.seats.HoldImport(now, first, &b.Import, reservedFor, out)
	}
	holds, err := o.seats.ReserveImport(now, first, &b.Import, out)
	if err == nil {
		o.reserveImport(now, attempt, first, holds[0].Hold, *b)
	}
	return holds, err
}

// bookImport books the held seats of a booking, and returns its number.
func (o *Office) bookImport(now int64, first, hold uint32, b *ImportedBooking) uint32 {
	booking := o.seats.SellImport(now, first, hold, &b.Import)
	o.write(first).orders.store(o.gen, orderRecord{Booking: booking, Order: b.Order.acceptedAt(b.BookedAt), Imported: true, BookedAt: b.BookedAt})
	o.setImportedPlaces(first, booking, b.Places)
	for i, places := range b.LaterPlaces {
		record := o.seats.BundleOf(first, booking).Parts[1+i]
		o.setImportedPlaces(record.Event, record.Booking, places)
	}
	return booking
}

func (o *Office) noteImportedSpan(now int64, holds []inventory.Granted) {
	var terms Terms
	for i, hold := range holds {
		terms.Events = append(terms.Events, EventTerms{Event: hold.Event, Package: PlainSpanShare(i == 0)})
	}
	var claimed shard.Result
	claimed.Reset(now)
	claimed.Event = holds[0].Event
	claimed.Number = holds[0].Hold
	claimed.Granted = holds
	o.NoteTerms(&terms, &claimed)
}

func (o *Office) setImportedPlaces(event, booking uint32, places []Place) {
	if len(places) > 0 {
		o.write(event).paid.setPlaces(o.gen, booking, places)
	}
}

func (b *ImportedBooking) isWellFormed(first uint32) bool {
	if len(b.LaterPlaces) != len(b.Later) {
		return false
	}
	for i, part := range b.Later {
		if !placesFit(b.LaterPlaces[i], part.Seats, part.Amount) {
			return false
		}
	}
	hasValidOrder := b.Order.Reference != "" && b.Order.Fits()
	return hasValidOrder && b.Valid(first) && placesFit(b.Places, b.Seats, b.Sale.Amount-b.Fees)
}

func placesFit(places []Place, seats []uint32, amount int64) bool {
	for _, p := range places {
		amount -= p.Amount
		if p.Amount < 0 || amount < 0 {
			return false
		}
	}
	return len(places) == 0 || slices.Equal(SeatsOf(places), seats)
}
