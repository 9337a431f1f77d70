package boxoffice

import (
	"errors"
	"fmt"
	"slices"

	"github.com/usherhq/usher/shard/fields"
	"github.com/usherhq/usher/shard/inventory"
	"github.com/usherhq/usher/shard/seating"
)

// A seat that is given back for resale gets a "listing". It leaves the booking and is on sale again, but its owner is refunded
// only when it has been sold again and paid, and can take it back until then.
//
// In a standing area, the organizer's own places are sold first, and then the listed places, oldest first. A listing therefore
// counts as sold when the area has fewer unsold places than open listings.

// ErrNotForResale means that a booking has not given a seat back, or that the seat has been sold since.
var ErrNotForResale = errors.New("usher: the seat is not for resale by this booking")

func (o *Office) noteResold(now int64, f *file, buyer uint32, seats []uint32) {
	if len(f.resale.open) == 0 {
		return
	}
	e := o.seats.Event(f.event)
	for _, seat := range seats {
		sold := o.onSale(now, f, TicketPlace(seat))
		if area, quantity, inArea := inventory.SplitCode(seat); inArea {
			sold = soldInArea(e, sold, quantity, e.UnsoldPlaces(area))
		}
		for _, n := range sold {
			o.sellTo(now, f, n, buyer)
		}
	}
}

// soldInArea returns the listings that are sold with a quantity of an area's places, after which unsold places are left.
//
// A listed place that was blocked is missing from the unsold places, although nobody bought it. So if the event has lots, a sale
// of n places ends at most n listings.
func soldInArea(e *inventory.Event, listings []uint32, quantity, unsold uint32) []uint32 {
	stayOpen := int(unsold)
	if len(e.Lots()) > 0 {
		stayOpen = max(stayOpen, len(listings)-int(quantity))
	}
	return listings[:max(len(listings)-stayOpen, 0)]
}

// onSale returns the listings of a seat or an area that can be bought, oldest first. It ends the listings of cancelled bookings.
func (o *Office) onSale(now int64, f *file, place uint32) (listings []uint32) {
	for _, n := range slices.Clone(f.resale.open[place]) {
		if o.isBooked(f.event, f.resale.get(n).Booking) {
			listings = append(listings, n)
		} else {
			o.resell(now, f, n) // the place is the organizer's again
		}
	}
	return listings
}

// resell ends listing n, and refunds its owner. A booking that was cancelled meanwhile has already been refunded in full.
func (o *Office) resell(now int64, f *file, n uint32) {
	listing := *f.resale.get(n)
	listing.Status = ResaleCancelled
	listing.EndedAt = now
	if o.seats.Event(f.event).Booking(listing.Booking).State == inventory.BookingBooked {
		if listing.Taxed {
			o.recordTax(now, f.event, listing.Booking, JournalRecord{Resold: listing.Ticket})
		}
		listing.Refunded = o.seats.RefundResold(now, f.event, listing.Booking, listing.Amount)
		listing.Status = ResaleSold
	}
	f.resale.put(o.gen, n, listing)
	f.recount(listing.Booking)                // other changes of a listing recount by storing the tickets
	o.countArrivals(f.event, listing.Booking) // the ticket may have been sold with a voucher for another event of the booking
}

// ResaleStatus says what has become of a listing.
type ResaleStatus uint8

// The states of a listing.
const (
	ResaleOpen      ResaleStatus = 1 // on sale, or awaiting the payment of its Buyer
	ResaleSold      ResaleStatus = 2
	ResaleTakenBack ResaleStatus = 3
	// ResaleCancelled is set when a cancelled booking's seat is next sold, or at once if only its night is cancelled.
	ResaleCancelled ResaleStatus = 4
)

// Resale is a listing. The method supersede zeroes records that are no longer of interest.
type Resale struct {
	Booking  uint32
	Place    // its Amount is refunded once it is sold; a place in an area has the ordinal 1
	Refunded int64
	GivenAt  int64 // unix ms
	EndedAt  int64 // unix ms; 0 while it is on sale
	Status   ResaleStatus
	Ticket   uint32 // 1 + the ticket's index in the booking's list; 0 if the older command GiveBack made the record
	Code     uint32 // the code that the ticket had, if Ticket is set
	Taxed    bool   // its sale adds a shard.JournalTax
	Buyer    uint32 // the booking record whose payment the listing awaits or has awaited, or 0
}

// Fields implements [fields.Value].
func (r *Resale) Fields(f *fields.Fields) {
	f.U32(&r.Booking)
	r.Place.list(f)
	f.I64(&r.Refunded)
	f.I64(&r.GivenAt)
	f.I64(&r.EndedAt)
	fields.Enum(f, &r.Status, ResaleCancelled)
	f.U32(&r.Ticket)
	f.U32(&r.Code)
	f.Bool(&r.Taxed)
	f.U32(&r.Buyer)
}

func (r *Resale) keptUntil() int64 {
	switch r.Status {
	case 0:
		return 0
	case ResaleTakenBack:
		return r.EndedAt + inventory.Retention
	}
	return never
}

// Listing is a Resale with its number.
type Listing struct {
	Number uint32
	Resale
}

// Resales returns a booking's listings, oldest first. Read-only.
func (o *Office) Resales(event, booking uint32) (all []Listing) {
	t := &o.read(event).resale
	for _, n := range t.byBooking[booking] {
		all = append(all, Listing{n, *t.get(n)})
	}
	return all
}

// Resells reports whether a booking has open listings. It implements shard.Office.
func (o *Office) Resells(event, booking uint32) bool {
	return len(o.read(event).resale.openOf(booking)) > 0
}

// resale has nil maps until the first record, to keep small events small.
type resale struct {
	ledger[Resale]
	byBooking map[uint32][]uint32 // ascending
	open      map[uint32][]uint32 // open records without a Buyer, by Place.Seat: a seat has at most one, an area any number
	awaiting  map[uint32][]uint32 // the other open records, by Buyer
}

func (t *resale) init() {
	t.ledger = newLedger(frameResale, func(n uint32, r *Resale) {
		if t.byBooking == nil {
			t.byBooking = make(map[uint32][]uint32)
			t.open = make(map[uint32][]uint32)
			t.awaiting = make(map[uint32][]uint32)
		}
		if r.Status == 0 {
			return
		}
		addTo(t.byBooking, r.Booking, n)
		switch {
		case r.Status != ResaleOpen:
			removeFrom(t.open, r.Seat, n)
			removeFrom(t.awaiting, r.Buyer, n)
		case r.Buyer != 0:
			removeFrom(t.open, r.Seat, n)
			addTo(t.awaiting, r.Buyer, n)
		default:
			addTo(t.open, r.Seat, n)
		}
	}, func(n uint32, r *Resale) { removeFrom(t.byBooking, r.Booking, n) })
}

func (t *resale) list(gen uint64, now int64, booking uint32, tickets TicketList, changes []TicketChange, taxed bool) {
	given := make([]Place, len(changes))
	for i, c := range changes {
		given[i] = Place{Seat: tickets[c.Index].Seat, Type: tickets[c.Index].Type, Amount: tickets[c.Index].Amount}
	}
	t.supersede(gen, booking, given)
	for i, c := range changes {
		t.add(gen, Resale{Booking: booking, Place: given[i], GivenAt: now, Status: ResaleOpen, Ticket: c.Index + 1, Code: tickets[c.Index].Code, Taxed: taxed})
	}
}

func (t *resale) areOpen(booking uint32, records []uint32) bool {
	for i, n := range records {
		if i > 0 && n <= records[i-1] {
			return false
		}
		if r := t.get(n); r == nil || r.Booking != booking || r.Status != ResaleOpen {
			return false
		}
	}
	return true
}

func (t *resale) restore(tickets TicketList, records []uint32) TicketList {
	var indexes []int
	var others []Ticket
	for _, n := range records {
		if r := t.get(n); r.Ticket != 0 {
			indexes = append(indexes, int(r.Ticket-1))
		} else {
			others = append(others, Ticket{Seat: r.Seat, Type: r.Type, Amount: r.Amount, Off: max(r.Off, 0)})
		}
	}
	return tickets.Restore(indexes, others)
}

// withdraw marks open records, which must ascend, as taken back.
func (t *resale) withdraw(gen uint64, now int64, records []uint32) {
	seats := make(map[uint32]bool)
	for _, n := range records {
		if seat := t.get(n).Seat; !seats[seat] { // an area's list may be long, so remove all its records in one scan
			seats[seat] = true
			t.open[seat] = slices.DeleteFunc(t.open[seat], func(n uint32) bool {
				if n < records[0] || n > records[len(records)-1] {
					return false
				}
				_, found := slices.BinarySearch(records, n)
				return found
			})
		}
		r := *t.get(n)
		r.Status = ResaleTakenBack
		r.EndedAt = now
		t.put(gen, n, r)
	}
}

const maxTakenBack = seating.MaxSeatsPerHold

// supersede keeps records from piling up when a booking gives places back and takes them back again and again. It empties the
// ResaleTakenBack records for the places in given, and all others but the newest maxTakenBack. No money was moved for them.
func (t *resale) supersede(gen uint64, booking uint32, given []Place) {
	givenAgain := make(map[uint32]int)
	for _, p := range given {
		givenAgain[p.Seat]++
	}

	kept := 0
	emptied := 0
	for _, n := range slices.Backward(slices.Clone(t.byBooking[booking])) {
		switch r := t.get(n); {
		case r.Status != ResaleTakenBack:
		case givenAgain[r.Seat] == 0 && kept < maxTakenBack:
			kept++
		case emptied < 4*maxTakenBack: // only data from an earlier release can reach this bound
			givenAgain[r.Seat] = max(givenAgain[r.Seat]-1, 0)
			removeFrom(t.byBooking, booking, n)
			t.put(gen, n, Resale{})
			emptied++
		}
	}
}

func (t *resale) openOf(booking uint32) []uint32 {
	return slices.DeleteFunc(slices.Clone(t.byBooking[booking]), func(n uint32) bool { return t.get(n).Status != ResaleOpen })
}

func (t *resale) listedTickets(booking uint32) map[uint32]bool {
	indexes := make(map[uint32]bool)
	for _, n := range t.byBooking[booking] {
		if ticket := t.get(n).Ticket; ticket != 0 {
			indexes[ticket-1] = true
		}
	}
	return indexes
}

// unsold returns what buyers can still take back, ascending.
func (t *resale) unsold(e *inventory.Event) (codes []uint32) {
	for _, r := range t.all() {
		if _, _, inArea := inventory.SplitCode(r.Seat); inArea && r.Buyer != 0 {
			continue // the area counts the place as booked
		}
		if r.Status == ResaleOpen && e.Booking(r.Booking).State == inventory.BookingBooked {
			codes = append(codes, r.Seat)
		}
	}
	return merged(codes)
}

func (t *resale) check(e *inventory.Event, paid *paid) error {
	for n, r := range t.all() {
		if *r == (Resale{}) {
			continue
		}
		if err := t.checkListing(e, paid, n, r); err != nil {
			return err
		}
		if err := t.checkPlace(e, n, r); err != nil {
			return err
		}
	}
	return nil
}

func (t *resale) checkListing(e *inventory.Event, paid *paid, n uint32, r *Resale) error {
	isOpen := r.Status == ResaleOpen
	hasValidStatus := r.Status != 0 && (r.EndedAt == 0) == isOpen
	if !hasBooking(e, r.Booking) || !hasValidStatus || r.Refunded > r.Amount {
		return fmt.Errorf("resale %d is of booking %d, in state %d", n, r.Booking, r.Status)
	}
	if r.Ticket == 0 {
		return nil
	}
	tickets := paid.of(r.Booking).Tickets.List
	isKnown := int(r.Ticket) <= len(tickets)
	isValidWhileListed := isKnown && isOpen && !tickets[r.Ticket-1].Ended
	if !isKnown || isValidWhileListed {
		return fmt.Errorf("resale %d is of ticket %d of booking %d, which is unknown or valid", n, r.Ticket-1, r.Booking)
	}
	return nil
}

func (t *resale) checkPlace(e *inventory.Event, n uint32, r *Resale) error {
	area, _, inArea := inventory.SplitCode(r.Seat)
	exists := r.Seat < e.Seats()
	if inArea {
		exists = int(area) < e.Areas()
	}
	if !exists {
		return fmt.Errorf("resale %d is of the unknown seat %d", n, r.Seat)
	}
	isOnSale := r.Status == ResaleOpen && r.Buyer == 0
	if inArea || !isOnSale {
		return nil
	}
	if e.Status(r.Seat) == inventory.Booked || t.open[r.Seat][0] != n {
		return fmt.Errorf("seat %d is for resale by booking %d, but is sold", r.Seat, r.Booking)
	}
	return nil
}
