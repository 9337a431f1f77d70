package inventory

import (
	"slices"

	"github.com/usherhq/usher/shard/table"
)

// bookingPage stores consecutive bookings, whose records point into lists that the page shares.
type bookingPage struct {
	gen     uint64
	used    uint32
	text    []byte   // holders and payment IDs; appended to, or replaced
	seats   []uint32 // appended to, or replaced
	records []Booking
}

const bookingsInPage = table.RecordsInPage

// booking returns the page of booking n, 1 ≤ n ≤ lastBooking, for reading.
func (e *Event) booking(n uint32) (*bookingPage, uint32) {
	page := e.bookingPages[(n-1)/bookingsInPage]
	if page == nil {
		page = e.loadBookings((n - 1) / bookingsInPage)
	}
	return page, (n - 1) % bookingsInPage
}

// ownBooking returns the page of booking n for writing. For the newest booking, it adds a page if needed.
func (e *Event) ownBooking(n uint32) (*bookingPage, uint32) {
	pageNo := (n - 1) / bookingsInPage
	slot := (n - 1) % bookingsInPage
	if int(pageNo) == len(e.bookingPages) {
		e.bookingPages = append(e.bookingPages, e.newBookingPage())
	}
	page := e.bookingPages[pageNo]
	if page == nil {
		page = e.loadBookings(pageNo)
		e.evictedPages[pageNo] = nil
	}
	if page.gen != e.gen {
		copied := *page
		copied.gen = e.gen
		copied.records = slices.Clone(page.records)
		page = &copied
		e.bookingPages[pageNo] = page
	}
	return page, slot
}

// newBookingPage gives a page a little more room than the last one has used, so that its lists rarely grow.
func (e *Event) newBookingPage() *bookingPage {
	page := &bookingPage{gen: e.gen}
	if n := len(e.bookingPages); n > 0 && e.bookingPages[n-1] != nil {
		last := e.bookingPages[n-1]
		page.text = make([]byte, 0, len(last.text)*17/16)
		page.seats = make([]uint32, 0, len(last.seats))
	}
	return page
}

// compact copies the seats to new memory with room for extra more, and drops the lists that changes have left behind.
func (p *bookingPage) compact(extra int) {
	needed := extra
	for slot := range p.used {
		needed += int(p.records[slot].count)
	}
	seats := make([]uint32, 0, needed*3/2)
	for slot := range p.used {
		at := uint32(len(seats))
		seats = append(seats, p.seatsOf(slot)...)
		p.records[slot].seatsAt = at
	}
	p.seats = seats
}

func (p *bookingPage) seatsOf(slot uint32) []uint32 {
	record := &p.records[slot]
	return p.seats[record.seatsAt : record.seatsAt+uint32(record.count)]
}

func (p *bookingPage) holder(slot uint32) []byte {
	record := &p.records[slot]
	return p.text[record.textAt : record.textAt+uint32(record.holderLen)]
}

func (p *bookingPage) payment(slot uint32) []byte {
	record := &p.records[slot]
	at := record.textAt + uint32(record.holderLen)
	return p.text[at : at+uint32(record.paymentLen)]
}
