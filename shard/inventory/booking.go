package inventory

import "github.com/usherhq/usher/shard/table"

// Sell books a hold in state HoldHeld, and returns the booking's number.
func (e *Event) Sell(now int64, hold uint32, sale *Sale) uint32 {
	e.lastBooking++
	booking := e.lastBooking
	e.putBooking(booking, now, hold, sale)

	page, slot := e.hold(hold)
	for _, seat := range page.seatsOf(slot) {
		if isAreaCode(seat) {
			e.movePlaces(seat, Held, Booked)
		} else {
			e.setSeat(seat, Booked, hold)
		}
	}
	e.finishHold(now, hold, HoldBooked, int64(booking))
	return booking
}

// Sale is what was paid for a hold.
type Sale struct {
	Amount   int64   // minor units
	Currency [3]byte // zero means no amount
	Payment  []byte  // the provider's id for the payment, ≤ MaxPaymentLen
}

func (e *Event) putBooking(booking uint32, now int64, hold uint32, sale *Sale) {
	page, slot := e.ownBooking(booking)
	page.used++
	if int(page.used) > len(page.records) {
		isFirstPage := booking <= bookingsInPage // only the first page starts small
		page.records = table.Resized(page.records, table.PageSize(isFirstPage, page.used))
	}

	heldPage, heldSlot := e.hold(hold)
	seats := heldPage.seatsOf(heldSlot)
	holder := heldPage.holder(heldSlot)
	page.records[slot] = Booking{
		Hold:       hold,
		Bundle:     heldPage.bundle(heldSlot),
		seatsAt:    uint32(len(page.seats)),
		textAt:     uint32(len(page.text)),
		count:      uint16(len(seats)),
		holderLen:  uint16(len(holder)),
		paymentLen: uint8(len(sale.Payment)),
		State:      BookingBooked,
		Currency:   sale.Currency,
		BookedAt:   now,
		Amount:     sale.Amount,
	}
	page.seats = append(page.seats, seats...)
	page.text = append(append(page.text, holder...), sale.Payment...)
	e.sum += page.sum(slot, booking)
}

// Vacate frees some seats of booking n, but leaves them in its record.
func (e *Event) Vacate(n uint32, seats []uint32) {
	page, slot := e.booking(n)
	for _, seat := range seats {
		if isAreaCode(seat) {
			e.movePlaces(seat, Booked, Available)
		} else {
			e.freeSeat(seat, page.records[slot].Hold)
		}
	}

	if e.lots.Any() {
		left, _ := Without(page.seatsOf(slot), seats)
		e.returnToChannel(page.records[slot].Hold, seats, left)
	}
	e.takeFromHolder(page.holder(slot), seats)
}

// KeepSeats replaces the list of seats in the record of booking n by another ascending list. It does not change the status of any
// seat.
func (e *Event) KeepSeats(n uint32, seats []uint32) {
	// Append the new list, because a snapshot may still read the old one.
	page, _ := e.ownBooking(n)
	if len(page.seats)+len(seats) > cap(page.seats) {
		page.compact(len(seats))
	}
	at := uint32(len(page.seats))
	page.seats = append(page.seats, seats...)
	e.Amend(n, func(record *Booking) {
		record.seatsAt = at
		record.count = uint16(len(seats))
	})
}

// Amend lets change modify the record of booking n, and updates the digest.
func (e *Event) Amend(n uint32, change func(*Booking)) {
	page, slot := e.ownBooking(n)
	e.sum -= page.sum(slot, n)
	change(&page.records[slot])
	e.sum += page.sum(slot, n)
	if e.bookingAmended != nil {
		e.bookingAmended(e.no, n)
	}
}

// Booking is the stored record of a booking. Its fields are for reading, and only [Event.Amend] may change them. Times are unix
// milliseconds, and amounts are in minor units.
type Booking struct {
	Hold        uint32 // number of the hold that was booked
	Bundle      uint32 // number of its bundle; 0 means none
	seatsAt     uint32 // index of its first seat in the page's seats
	textAt      uint32 // index in the page's text of the holder's id; the payment's id follows
	count       uint16
	holderLen   uint16
	paymentLen  uint8
	State       BookingState
	Currency    [3]byte
	Money       MoneyState
	Kind        ChangeKind // of the last change; 0 while there is no feed
	Checkout    uint32     // number of the checkout that sold it or refunds it; 0 means none
	BookedAt    int64
	CancelledAt int64
	Amount      int64
	Refunded    int64
	Seq         uint64 // of its last change in the feed; 0 while there is none
	ChangedAt   int64
}

// Entry returns the position in the feed of booking n of an event, or zero while there is no feed.
func (r *Booking) Entry(event, n uint32) FeedEntry {
	if r.Seq == 0 {
		return FeedEntry{}
	}
	return FeedEntry{Seq: r.Seq, Kind: r.Kind, At: r.ChangedAt, Event: event, Booking: n}
}

// Booking returns booking n, 1 ≤ n ≤ Bookings(), for reading until the event changes.
func (e *Event) Booking(n uint32) *Booking {
	page, slot := e.booking(n)
	return &page.records[slot]
}

// BookingSeats returns a booking's seats, ascending, without those that were cancelled singly. The caller must not
// write to them.
func (e *Event) BookingSeats(n uint32) []uint32 {
	page, slot := e.booking(n)
	return page.seatsOf(slot)
}

// BookingHolder returns a booking's holder. The caller must not write to it.
func (e *Event) BookingHolder(n uint32) []byte {
	page, slot := e.booking(n)
	return page.holder(slot)
}

// BookingPayment returns the provider's id for a booking's payment. The caller must not write to it.
func (e *Event) BookingPayment(n uint32) []byte {
	page, slot := e.booking(n)
	return page.payment(slot)
}

// Bookings returns the number of bookings ever made. They are numbered 1…Bookings().
func (e *Event) Bookings() uint32 { return e.lastBooking }

// AnswerBooking writes booking n, with its hold's fencing token, to out.
func (e *Event) AnswerBooking(n uint32, out *Outcome) {
	out.Number = n
	out.Token = e.Token(e.Booking(n).Hold)
	out.Version = e.version
}

// IsLinked reports whether any booking belongs to a bundle. It scans the bookings, and implements frame.Linked.
func (e *Event) IsLinked() bool {
	for n := range e.Bookings() {
		if e.Booking(n+1).Bundle != 0 {
			return true
		}
	}
	return false
}

// BookingInfo is a copy of a booking. The caller owns its slices.
type BookingInfo struct {
	Number      uint32
	Hold        uint32
	State       BookingState
	BookedAt    int64
	CancelledAt int64
	Amount      int64
	Currency    [3]byte
	Holder      string
	Payment     string
	Bundle      uint32   // number of its bundle; 0 means none
	Seats       []uint32 // without seats that were cancelled singly
	Money       MoneyState
	Refunded    int64     // how much of Amount was refunded
	Checkout    uint32    // number of the checkout that sold it or refunds it, or 0; the checkout may be forgotten
	Last        FeedEntry // the last change; zero while there is no feed
}

// BookingInfo returns a copy of booking n. It returns false if there is no such booking.
func (e *Event) BookingInfo(n uint32) (BookingInfo, bool) {
	if n == 0 || n > e.lastBooking {
		return BookingInfo{}, false
	}
	page, slot := e.booking(n)
	record := &page.records[slot]
	return BookingInfo{
		Number:      n,
		Hold:        record.Hold,
		State:       record.State,
		BookedAt:    record.BookedAt,
		CancelledAt: record.CancelledAt,
		Amount:      record.Amount,
		Currency:    record.Currency,
		Holder:      string(page.holder(slot)),
		Payment:     string(page.payment(slot)),
		Seats:       append([]uint32(nil), page.seatsOf(slot)...),
		Bundle:      record.Bundle,
		Money:       record.Money,
		Refunded:    record.Refunded,
		Checkout:    record.Checkout,
		Last:        record.Entry(e.no, n),
	}, true
}
