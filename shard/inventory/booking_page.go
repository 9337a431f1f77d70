package inventory

import (
	"slices"

	"github.com/usherhq/usher/shard/table"
)

// This file stores bookings, in pages and in the order of their numbers, which start at 1. A slot is a booking's index in its page.
//
// Pages are copied on write. Each snapshot begins a new generation, and a page of an older generation than its event is copied
// before a change, because the snapshot may still read it.

// bookingPage stores the records of consecutive bookings. Their seats and texts vary in length, so each record points into lists
// that the whole page shares.
type bookingPage struct {
	gen     uint64    // the copy-on-write generation
	used    uint32    // the number of records in use
	text    []byte    // each booking's holder and payment ID; appended to, or replaced
	seats   []uint32  // each booking's seats; appended to, or replaced
	records []Booking // grows as table.PageSize says
}

const bookingsInPage = table.RecordsInPage

// booking returns the page of booking n, 1 ≤ n ≤ lastBooking, for reading, and the booking's slot.
func (e *Event) booking(n uint32) (*bookingPage, uint32) {
	page := e.bookingPages[(n-1)/bookingsInPage]
	if page == nil {
		page = e.loadBookings((n - 1) / bookingsInPage)
	}
	return page, (n - 1) % bookingsInPage
}

// ownBooking returns the page of booking n for writing, and the booking's slot. For the newest booking, it adds a page if needed.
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

// newBookingPage returns an empty page with a little more room than the last one has used, so that its lists rarely grow.
func (e *Event) newBookingPage() *bookingPage {
	page := &bookingPage{gen: e.gen}
	if n := len(e.bookingPages); n > 0 && e.bookingPages[n-1] != nil {
		last := e.bookingPages[n-1]
		page.text = make([]byte, 0, len(last.text)*17/16)
		page.seats = make([]uint32, 0, len(last.seats))
	}
	return page
}

// compact copies the page's lists of seats to new memory, with room for at least extra further seats. It drops the old lists that
// bookings have left behind when their seats changed.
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

// seatsOf returns a booking's seats, ascending.
func (p *bookingPage) seatsOf(slot uint32) []uint32 {
	record := &p.records[slot]
	return p.seats[record.seatsAt : record.seatsAt+uint32(record.count)]
}

// holder returns the ID of a booking's holder.
func (p *bookingPage) holder(slot uint32) []byte {
	record := &p.records[slot]
	return p.text[record.textAt : record.textAt+uint32(record.holderLen)]
}

// payment returns the provider's ID for a booking's payment.
func (p *bookingPage) payment(slot uint32) []byte {
	record := &p.records[slot]
	at := record.textAt + uint32(record.holderLen)
	return p.text[at : at+uint32(record.paymentLen)]
}
