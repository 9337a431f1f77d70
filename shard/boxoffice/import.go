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

// This file imports bookings from another ticketing system. Each item of the command succeeds or fails on its own, and an item that
// was imported before is recognized by its order's reference. Lists of seats hold seat numbers, and one code for each standing area.

// MaxImport is how many bookings a command may import. Each takes about as long as a claim of the same seats.
const MaxImport = shard.MaxItems

// ImportBookings stores bookings that another system has made. Usher did not take their payments, so it cannot refund
// them.
type ImportBookings struct {
	Event uint32
	Items []ImportedBooking
}

// ImportedBooking is a booking as the other system knows it. Order.Reference is its number in that system, by which a repeated
// import is recognized.
type ImportedBooking struct {
	shard.Import
	BookedAt int64 // unix ms
	Order    Order
	Places   []Place // what was paid for each place, ascending; empty if unknown
}

var opImportBookings = opcode.Define[ImportBookings](opcode.Op{Number: 22, Since: 8, Office: true})

func (*ImportBookings) Op() *opcode.Op { return opImportBookings }

// Fields encodes the command for the log, or decodes it.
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
}

// apply imports the items, and reports on each in one element of out.Granted. That type was made for claims, so its fields have
// other meanings here. Hold is the booking's number, or 0 if the item was not imported. Token is ImportNew, ImportKnown, ImportOther
// or ImportPromised. The seats that were already taken are in out.Conflicts.
func (c *ImportBookings) apply(o *Office, now int64, out *shard.Result) {
	if o.find(c.Event, out) == nil {
		return
	}
	if o.IsCancelled(c.Event) {
		out.Err = ErrEventCancelled
		return
	}

	// Validate all items before importing any.
	for i := range c.Items {
		if !c.Items[i].isWellFormed() {
			out.Err = inventory.ErrBadRequest
			return
		}
	}

	// Import each item that is not known yet. An item whose seats are unavailable does not stop the others.
	granted := make([]inventory.Granted, len(c.Items))
	for i := range c.Items {
		item := &c.Items[i]
		report := &granted[i]
		report.Event = c.Event
		report.Hold, report.Token = o.Known(c.Event, item)
		if report.Hold != 0 {
			continue
		}
		firstConflict := len(out.Conflicts)
		booking, err := o.seats.Import(now, c.Event, &item.Import, out)
		switch {
		case errors.Is(err, inventory.ErrSeatsUnavailable):
			// Label the new conflicts with the index of their item.
			for at := firstConflict; at < len(out.Conflicts); at++ {
				out.Conflicts[at].Item = uint16(i)
			}
		case errors.Is(err, inventory.ErrPromised):
			report.Token = ImportPromised
			report.Version = uint64(out.Count)
		case err != nil:
			out.Err = err // the later items fail too; a retried import resumes here
			return
		default:
			report.Hold = booking
			o.write(c.Event).orders.store(o.gen, orderRecord{Booking: booking, Order: item.Order.acceptedAt(item.BookedAt), Imported: true, BookedAt: item.BookedAt})
			if len(item.Places) > 0 {
				o.write(c.Event).paid.setPlaces(o.gen, booking, item.Places)
			}
		}
	}
	out.Granted = granted
	out.Version = o.seats.Event(c.Event).Version()
}

// isWellFormed reports whether the item has an order with a reference, and whether its order, its sale and its places are valid.
func (b *ImportedBooking) isWellFormed() bool {
	hasValidOrder := b.Order.Reference != "" && b.Order.Fits()
	return hasValidOrder && b.Valid() && b.placesFit()
}

// placesFit reports whether b.Places is empty, or lists exactly the booking's places with amounts that add up to at most the
// booking's amount.
func (b *ImportedBooking) placesFit() bool {
	left := b.Sale.Amount
	for _, p := range b.Places {
		left -= p.Amount
		if p.Amount < 0 || left < 0 {
			return false
		}
	}
	return len(b.Places) == 0 || slices.Equal(SeatsOf(b.Places), b.Seats)
}

// The values of Token for an item in the result of ImportBookings.
const (
	ImportNew   = 0
	ImportKnown = 1 // the booking had been imported before
	ImportOther = 2 // it had been imported before, but with other seats

	ImportPromised = 3 // its places are promised to buyers of a waiting room; Version is then how many it could have had
)

// importedOther reports whether a booking is unchanged since its import, and has other seats than b. Read-only.
func (o *Office) importedOther(booking, event uint32, b *ImportedBooking) bool {
	e := o.seats.Event(event)
	return e.Booking(booking).Kind == inventory.ChangeImported && !slices.Equal(e.BookingSeats(booking), b.Seats)
}

// Known returns the booking that was imported with b's Order.Reference, or 0. what is ImportNew, ImportKnown or ImportOther.
// Read-only.
func (o *Office) Known(event uint32, b *ImportedBooking) (booking uint32, what uint64) {
	booking = o.read(event).orders.imported(b.Order.Reference)
	if booking == 0 {
		return 0, ImportNew
	}
	if o.importedOther(booking, event, b) {
		return booking, ImportOther
	}
	return booking, ImportKnown
}

// imported returns the booking that was imported with this reference, or 0 if there is none. It takes the candidates from the search
// index, which holds hashes of normalized texts, and compares their references exactly.
func (s *orders) imported(reference string) uint32 {
	needs := []anyOf{{newWord(ofReference, joined(reference))}}
	inMemory := s.words.rarest(needs)
	for after := uint32(0); after < s.lastImported; {
		booking, mayMatch := s.words.next(needs, inMemory, after)
		if booking == 0 {
			break
		}
		after = booking
		if !mayMatch {
			continue
		}
		if r := s.of(booking); r.Imported && r.Order.Reference == reference {
			return booking
		}
	}
	return 0
}
