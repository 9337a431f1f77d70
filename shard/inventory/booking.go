package inventory

import (
	"slices"

	"github.com/usherhq/usher/shard/table"
)

// BookingState is the state of a booking.
type BookingState uint8

// The states of a booking. The numbers are in snapshots and never change.
const (
	BookingBooked    BookingState = 1
	BookingCancelled BookingState = 2
)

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
	Bundle      uint32   // number of its bundle, a reservation over several events; 0: none
	Seats       []uint32 // without seats that were cancelled singly
	Money       MoneyState
	Refunded    int64     // the part of Amount that was refunded
	Checkout    uint32    // number of the checkout that sold it or refunds it, 0: none; may be forgotten
	Last        FeedEntry // the last change; zero while there is no feed
}

// ChangeKind says what a booking's last change was.
type ChangeKind uint8

// The kinds of changes. The numbers are in snapshots and never change.
const (
	ChangeBooked      ChangeKind = 1
	ChangeCaptured    ChangeKind = 2
	ChangeCancelled   ChangeKind = 3 // all seats were cancelled; a refund may be in progress
	ChangeTrimmed     ChangeKind = 4 // some seats were cancelled; a refund may be in progress
	ChangeRefunded    ChangeKind = 5
	ChangeUncollected ChangeKind = 6
	ChangeMoved       ChangeKind = 7 // it has other seats
	ChangeDetails     ChangeKind = 8 // the order's number, names, e-mail or metadata fields
	ChangeCheckedIn   ChangeKind = 9 // a ticket was checked in, or its check-in undone
	ChangeImported    ChangeKind = 10
	ChangeResale      ChangeKind = 11 // tickets were put up for resale, or withdrawn from it
	ChangeDisputed    ChangeKind = 15 // a dispute has opened, has closed, or has replaced a refund

	lastChange = ChangeDisputed
)

// The kinds of notifications, which are not about one booking. The numbers are in snapshots and never change.
const (
	NewsEventChanged   ChangeKind = 64
	NewsEventCancelled ChangeKind = 65
	NewsEventEnded     ChangeKind = 66
	NewsOffered        ChangeKind = 67 // to a party of the waiting list
	NewsEventDeleted   ChangeKind = 68
	NewsAdmitted       ChangeKind = 69 // a queue ticket with a contact
	NewsRenewal        ChangeKind = 70 // seats are held for a subscriber; only mail reads it
)

// IsNews reports whether the kind is that of a notification, and not of a booking's change.
func (k ChangeKind) IsNews() bool { return k >= NewsEventChanged }

// MoneyState is the state of a booking's money.
type MoneyState uint8

// The states of a booking's money. The numbers are in snapshots and never change.
const (
	MoneyTaken       MoneyState = 0 // captured, or booked before checkouts were in the log
	MoneyReserved    MoneyState = 1 // authorized, but not yet captured
	MoneyReturning   MoneyState = 2 // a refund of some or all of it is in progress
	MoneyReturned    MoneyState = 3 // refunded in full, or voided; after a void Refunded is 0
	MoneyUncollected MoneyState = 4 // the provider could not collect it
)

// FeedEntry is a position in the feed, of a booking or of a notification.
type FeedEntry struct {
	Seq     uint64 // counts the changes in the group's feed, from 1
	At      int64  // unix ms, log time
	Kind    ChangeKind
	Event   uint32
	Booking uint32 // 0: it is a notification
	About   uint32 // of a notification: what it is about; 0: the event
}

const bookingsInPage = table.RecordsInPage

// Booking is the record of a booking, in place. Its fields are for reading; Amend changes them.
type Booking struct {
	Hold        uint32 // number of the hold that was booked
	Bundle      uint32 // number of its bundle; 0: none
	seatsAt     uint32 // index of its first seat in the page's seats
	textAt      uint32 // index in the page's text of the holder's id; the payment's id follows
	count       uint16 // length of its list of seats
	holderLen   uint16
	paymentLen  uint8
	State       BookingState
	Currency    [3]byte
	Money       MoneyState
	Kind        ChangeKind // of the last change; 0 while there is no feed
	Checkout    uint32     // number of the checkout that sold it or refunds it; 0: none
	BookedAt    int64
	CancelledAt int64
	Amount      int64
	Refunded    int64
	Seq         uint64 // of its last change in the feed; 0 while there is none
	ChangedAt   int64
}

type bookingPage struct {
	gen   uint64
	used  uint32
	text  []byte    // only ever appended to
	seats []uint32  // only ever appended to, or replaced
	recs  []Booking // see table.PageSize
}

// Entry returns the place in the feed of this record, which is booking n of the event; zero while there is no
// feed.
func (r *Booking) Entry(event, n uint32) FeedEntry {
	if r.Seq == 0 {
		return FeedEntry{}
	}
	return FeedEntry{Seq: r.Seq, Kind: r.Kind, At: r.ChangedAt, Event: event, Booking: n}
}

// Sale is what was paid for a hold.
type Sale struct {
	Amount   int64   // minor units
	Currency [3]byte // zero: no amount
	Payment  []byte  // the provider's id for the payment, ≤ MaxPaymentLen
}

// Sell books a hold in state HoldHeld, and returns the booking's number.
func (e *Event) Sell(now int64, hold uint32, c *Sale) uint32 {
	e.lastBooking++
	n := e.lastBooking
	e.putBooking(n, now, hold, c)
	p, i := e.hold(hold)
	for _, seat := range p.seatsOf(i) {
		if seat >= areaBit {
			e.movePlaces(seat, Held, Booked)
		} else {
			e.setSeat(seat, Booked, hold)
		}
	}
	e.finishHold(now, hold, HoldBooked, int64(n))
	return n
}

// putBooking writes the booking's record, with the seats, holder and bundle of its hold.
func (e *Event) putBooking(n uint32, now int64, hold uint32, c *Sale) {
	b, i := e.ownBooking(n)
	b.used++
	if int(b.used) > len(b.recs) {
		b.recs = table.Resized(b.recs, table.PageSize(n <= bookingsInPage, b.used))
	}
	h, hi := e.hold(hold)
	seats := h.seatsOf(hi)
	holder := h.holder(hi)
	b.recs[i] = Booking{
		Hold: hold, Bundle: h.bundle(hi), seatsAt: uint32(len(b.seats)), textAt: uint32(len(b.text)), count: uint16(len(seats)),
		holderLen: uint16(len(holder)), paymentLen: uint8(len(c.Payment)), State: BookingBooked,
		Currency: c.Currency, BookedAt: now, Amount: c.Amount,
	}
	b.seats = append(b.seats, seats...)
	b.text = append(append(b.text, holder...), c.Payment...)
	e.sum += b.sum(i, n)
}

// AnswerBooking writes booking n, with its hold's fencing token, to out.
func (e *Event) AnswerBooking(n uint32, out *Outcome) {
	out.Number = n
	out.Token = e.Token(e.Booking(n).Hold)
	out.Version = e.version
}

// Vacate frees seats of a booking, but leaves them in its record.
func (e *Event) Vacate(n uint32, seats []uint32) {
	p, i := e.booking(n)
	for _, seat := range seats {
		if seat >= areaBit {
			e.movePlaces(seat, Booked, Available)
		} else {
			e.freeSeat(seat, p.recs[i].Hold)
		}
	}
	if e.lots.Any() {
		left, _ := Without(p.seatsOf(i), seats)
		e.returnToChannel(p.recs[i].Hold, seats, left)
	}
	e.takeFromHolder(p.holder(i), seats)
}

// KeepSeats replaces the seats in a booking's record by some of them, ascending.
func (e *Event) KeepSeats(n uint32, seats []uint32) {
	p, _ := e.ownBooking(n)
	if len(p.seats)+len(seats) > cap(p.seats) {
		p.compact(len(seats))
	}
	at := uint32(len(p.seats))
	p.seats = append(p.seats, seats...)
	e.Amend(n, func(r *Booking) {
		r.seatsAt = at
		r.count = uint16(len(seats))
	})
}

// compact copies the page's lists of seats to new memory with room for more. It drops the lists that KeepSeats has replaced.
func (p *bookingPage) compact(more int) {
	for i := range p.used {
		more += int(p.recs[i].count)
	}
	seats := make([]uint32, 0, more*3/2)
	for i := range p.used {
		at := uint32(len(seats))
		seats = append(seats, p.seatsOf(i)...)
		p.recs[i].seatsAt = at
	}
	p.seats = seats
}

// Amend changes a booking's record, and updates the digest.
func (e *Event) Amend(n uint32, change func(*Booking)) {
	p, i := e.ownBooking(n)
	e.sum -= p.sum(i, n)
	change(&p.recs[i])
	e.sum += p.sum(i, n)
	if e.bookingAmended != nil {
		e.bookingAmended(e.no, n)
	}
}

// WatchBookings makes the event call amended after each change of a booking's record or of its seats.
func (e *Event) WatchBookings(amended func(event, booking uint32)) { e.bookingAmended = amended }

// ownBooking returns a booking's page for writing, and the index of its record. For the newest booking it
// adds a page if needed.
func (e *Event) ownBooking(n uint32) (*bookingPage, uint32) {
	pg := (n - 1) / bookingsInPage
	i := (n - 1) % bookingsInPage
	if int(pg) == len(e.bookingPages) {
		e.bookingPages = append(e.bookingPages, e.newBookingPage())
	}
	p := e.bookingPages[pg]
	if p.gen != e.gen {
		c := *p
		c.gen = e.gen
		c.recs = slices.Clone(p.recs)
		p = &c
		e.bookingPages[pg] = p
	}
	return p, i
}

// newBookingPage returns an empty page with a little more room than the last one has used, so that its lists rarely grow.
func (e *Event) newBookingPage() *bookingPage {
	p := &bookingPage{gen: e.gen}
	if n := len(e.bookingPages); n > 0 {
		last := e.bookingPages[n-1]
		p.text = make([]byte, 0, len(last.text)*17/16)
		p.seats = make([]uint32, 0, len(last.seats))
	}
	return p
}

func (p *bookingPage) seatsOf(i uint32) []uint32 {
	r := &p.recs[i]
	return p.seats[r.seatsAt : r.seatsAt+uint32(r.count)]
}

func (p *bookingPage) holder(i uint32) []byte {
	r := &p.recs[i]
	return p.text[r.textAt : r.textAt+uint32(r.holderLen)]
}

func (p *bookingPage) payment(i uint32) []byte {
	r := &p.recs[i]
	at := r.textAt + uint32(r.holderLen)
	return p.text[at : at+uint32(r.paymentLen)]
}

// Booking returns booking n, 1 ≤ n ≤ Bookings(), for reading until the event changes.
func (e *Event) Booking(n uint32) *Booking {
	p, i := e.booking(n)
	return &p.recs[i]
}

// BookingSeats returns a booking's seats, ascending, without those that were cancelled singly. The caller must not
// write to them.
func (e *Event) BookingSeats(n uint32) []uint32 {
	p, i := e.booking(n)
	return p.seatsOf(i)
}

// BookingHolder returns a booking's holder. The caller must not write to it.
func (e *Event) BookingHolder(n uint32) []byte {
	p, i := e.booking(n)
	return p.holder(i)
}

// BookingPayment returns the provider's id for a booking's payment. The caller must not write to it.
func (e *Event) BookingPayment(n uint32) []byte {
	p, i := e.booking(n)
	return p.payment(i)
}

// booking returns the page of booking n, 1 ≤ n ≤ lastBooking, for reading, and the index of its record.
func (e *Event) booking(n uint32) (*bookingPage, uint32) {
	return e.bookingPages[(n-1)/bookingsInPage], (n - 1) % bookingsInPage
}

// Bookings returns the number of bookings ever made. They are numbered 1…Bookings().
func (e *Event) Bookings() uint32 { return e.lastBooking }

// BookingInfo returns a copy of booking n; false if there is none.
func (e *Event) BookingInfo(n uint32) (BookingInfo, bool) {
	if n == 0 || n > e.lastBooking {
		return BookingInfo{}, false
	}
	p, i := e.booking(n)
	r := &p.recs[i]
	return BookingInfo{
		Number: n, Hold: r.Hold, State: r.State, BookedAt: r.BookedAt, CancelledAt: r.CancelledAt,
		Amount: r.Amount, Currency: r.Currency, Holder: string(p.holder(i)), Payment: string(p.payment(i)),
		Seats: append([]uint32(nil), p.seatsOf(i)...), Bundle: r.Bundle,
		Money: r.Money, Refunded: r.Refunded, Checkout: r.Checkout, Last: r.Entry(e.no, n),
	}, true
}
