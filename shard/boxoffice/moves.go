package boxoffice

import (
	"cmp"
	"fmt"

	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/fields"
	"github.com/usherhq/usher/shard/inventory"
)

// An exchange of tickets that costs the same or less takes one command, which also begins the refund. An exchange that costs more is
// a "move", which this file tracks. The buyer pays first: the new seats are held, and paid through a checkout like any others. That
// makes an "extra payment", a hidden booking record for the money. The booking keeps its tickets until the command that records the
// capture completes the move. If the tickets have changed meanwhile, the payment is refunded.

// Payment says how the difference of an exchange is paid.
type Payment struct {
	Amount   int64 // minor units; 0 if nothing is paid
	Currency [3]byte
	Method   []byte // name of the payment provider
	Options  []byte // the provider's own fields
	Grace    int64  // milliseconds by which the payment postpones the hold's expiry
	TTL      int64  // milliseconds that the buyer has to pay
	Seller   string // through whom the payment is taken
}

func (p *Payment) list(f *fields.Fields) {
	f.I64(&p.Amount)
	f.Raw(p.Currency[:])
	f.Bytes(&p.Method, shard.MaxMethodLen)
	f.Bytes(&p.Options, shard.MaxOptionsLen)
	f.I64(&p.Grace)
	f.I64(&p.TTL)
	f.Text(&p.Seller, shard.MaxJournalName)
}

// beginPayment begins the move for an exchange. It stores the tickets, whose revision tells later whether they have changed.
func (c *ChangeTickets) beginPayment(o *Office, now int64, before Tickets, out *shard.Result) {
	_, take := TicketDifference(before.List, c.After(o, now, before.List))
	listed := before.next(before.List)
	o.beginMove(now, moveRecord{Event: c.Event, Booking: c.Booking, Revision: listed.Revision, Changes: c.Changes, Tax: c.Tax}, &c.Payment, take, c.Channel, out)
	if out.Err == nil {
		o.write(c.Event).paid.setTickets(o.gen, c.Booking, listed)
	}
}

// beginMove holds the new seats of a move, if it has any, and begins the checkout that pays the difference. followPayments does the rest.
func (o *Office) beginMove(now int64, r moveRecord, p *Payment, take []uint32, channel string, out *shard.Result) {
	holder := o.seats.Event(r.Event).BookingHolder(r.Booking)
	o.seats.HoldAndPayIn(now, &shard.Pay{
		Event: r.Event, Amount: p.Amount, Currency: p.Currency, Method: p.Method, Options: p.Options, Grace: p.Grace, Seller: p.Seller,
	}, take, channel, holder, p.TTL, out)
	if out.Err != nil {
		return
	}
	r.Checkout = out.Number
	r.State = MovePaying
	n := o.moves.add(o.gen, r)
	o.seats.Event(r.Event).AnswerBooking(r.Booking, &out.Outcome)
	out.Count = n
}

// MoveState is the state of a move that has to be paid.
type MoveState uint8

// The states of a move. The numbers are in snapshots and never change.
const (
	MovePaying    MoveState = 1
	MoveDone      MoveState = 2
	MoveUnpaid    MoveState = 3 // the payment has failed; if it still succeeds later, it is refunded
	MoveNotNeeded MoveState = 4 // the booking was changed before the capture; the payment is refunded
)

// MoveInfo describes a move that has to be paid.
type MoveInfo struct {
	Event, Booking uint32
	Checkout       uint32
	State          MoveState
}

// MovePaidBy returns the move that a checkout pays for. It returns false if there is none. Read-only.
func (o *Office) MovePaidBy(checkout uint32) (MoveInfo, bool) {
	if n := o.moves.byCheckout[checkout]; n != 0 {
		return o.Move(n)
	}
	return MoveInfo{}, false
}

// Move returns move n. It returns false if the move does not exist or was forgotten. Read-only.
func (o *Office) Move(n uint32) (MoveInfo, bool) {
	r := o.moves.get(n)
	if r == nil {
		return MoveInfo{}, false
	}
	return MoveInfo{r.Event, r.Booking, r.Checkout, r.State}, true
}

// moveRecord is a stored move. Three commands can begin a move, and each uses its own fields.
type moveRecord struct {
	Event, Booking uint32
	Checkout       uint32 // the checkout with which the buyer pays
	State          MoveState
	EndedAt        int64 // unix ms; 0 while the move is in progress

	// This field is set by MoveBooking.
	Exchange

	// These fields are set by ChangeTickets.
	Revision uint32 // the revision that the booking's tickets must still have; 0 for the other commands
	Changes  []TicketChange
	Tax      string

	// These fields are set by ChangeNights.
	Nights *ChangeNights // without its key and its payment's details
	Holds  []uint32      // for each of its changes, the hold on the new seats, or 0
}

// Fields lists the fields of the record.
func (r *moveRecord) Fields(f *fields.Fields) {
	f.U32(&r.Event)
	f.U32(&r.Booking)
	f.U32(&r.Checkout)
	fields.Enum(f, &r.State, MoveNotNeeded)
	f.I64(&r.EndedAt)
	r.Exchange.list(f)
	f.U32(&r.Revision)
	listTicketChanges(f, &r.Changes)
	f.Text(&r.Tax, maxTaxNote)
	f.U32s(&r.Holds, shard.MaxItems)
	if len(r.Holds) > 0 {
		if f.Reading() {
			r.Nights = new(ChangeNights)
		}
		r.Nights.Fields(f)
	}
}

// keptUntil keeps an ended move for longer than its checkout, which a late payment could still revive.
func (r *moveRecord) keptUntil() int64 {
	if r.EndedAt == 0 {
		return never
	}
	return r.EndedAt + 2*inventory.Retention
}

type bookingRef struct{ event, booking uint32 }

// moves stores the moves of a group.
type moves struct {
	ledger[moveRecord]
	byCheckout map[uint32]uint32
	open       map[bookingRef]uint32 // the move of a booking that is being paid
}

func (m *moves) init(seats *shard.State) {
	m.byCheckout = make(map[uint32]uint32)
	m.open = make(map[bookingRef]uint32)
	m.ledger = newLedger(frameMoves, func(n uint32, r *moveRecord) {
		seats.FollowCheckout(r.Checkout, true)
		m.byCheckout[r.Checkout] = n
		k := bookingRef{r.Event, r.Booking}
		if r.State == MovePaying {
			m.open[k] = n
		} else if m.open[k] == n {
			delete(m.open, k)
		}
	}, func(_ uint32, r *moveRecord) {
		seats.FollowCheckout(r.Checkout, false)
		delete(m.byCheckout, r.Checkout)
	})
}

// isPaying reports whether a change of any night of a booking is being paid.
func (o *Office) isPaying(event, booking uint32) bool { return o.OpenMove(event, booking) != 0 }

// OpenMove returns the move that is being paid for any night of a booking, or 0 if there is none. Read-only.
func (o *Office) OpenMove(event, booking uint32) uint32 {
	at := o.seats.NightOf(event, booking)
	return o.moves.open[bookingRef{at.Event, at.Booking}]
}

// followPayments continues the resales and the moves whose payments have changed.
func (o *Office) followPayments(now int64) {
	for {
		checkout, ok := o.seats.TakeFollowed()
		if !ok {
			return
		}
		o.followResales(now, checkout)
		n := o.moves.byCheckout[checkout]
		paid, known := o.seats.Checkout(checkout)
		if n != 0 && known {
			o.followMove(now, n, &paid)
		}
	}
}

// followMove advances move n after its checkout has changed.
func (o *Office) followMove(now int64, n uint32, paid *shard.CheckoutInfo) {
	r := *o.moves.get(n)
	if paid.Booking != 0 {
		o.write(r.Event).paid.addPayment(o.gen, r.Booking, paid.Booking, len(o.seats.Event(r.Event).BookingSeats(paid.Booking)) == 0)
	}
	if r.State == MoveDone {
		return // only refunds follow
	}
	switch paid.State {
	case shard.CheckoutPaying, shard.CheckoutLapsed: // an expired payment can still succeed late
		return
	case shard.CheckoutBooked, shard.CheckoutCaptured:
		if r.Nights != nil {
			o.completeNights(now, &r, paid)
		} else {
			o.completeMove(now, &r, paid)
		}
	default:
		r.EndedAt = now
		if r.State == MovePaying {
			r.State = MoveUnpaid
			o.keepAsideUntil(now, &r, now)
		}
	}
	o.moves.put(o.gen, n, r)
	o.BookingChanged(r.Event, r.Booking)
}

// completeMove gives the booking its new seats once their payment is captured. If the booking can no longer be moved,
// the payment is refunded.
func (o *Office) completeMove(now int64, r *moveRecord, paid *shard.CheckoutInfo) {
	e := o.seats.Event(r.Event)
	tickets := o.Tickets(r.Event, r.Booking)
	canMove := r.State == MovePaying && e.Booking(r.Booking).State == inventory.BookingBooked && !e.HoldsUsedUp()
	switch {
	case !canMove || tickets.Revision != r.Revision || r.Revision == 0 && !r.fits(e.BookingSeats(r.Booking)):
		// The booking has changed since the move began: some of its tickets were cancelled, for example.
		r.State = MoveNotNeeded
		r.EndedAt = now
		o.seats.CancelRecord(now, r.Event, paid.Booking)
	case paid.State == shard.CheckoutCaptured:
		r.State = MoveDone
		r.EndedAt = now
		o.seats.Own(r.Event).TransferPlaces(paid.Booking, r.Booking)
		o.seats.EndExtraPayment(r.Event, paid.Booking)
		if r.Revision == 0 {
			o.rebook(now, r.Event, r.Booking, &r.Exchange)
			return
		}
		after := tickets.List.Exchange(r.Changes, issueStepFor(e.Salt()))
		o.write(r.Event).paid.setTickets(o.gen, r.Booking, tickets.next(after))
		o.write(r.Event).paid.spend(o.gen, r.Booking, paid.Booking)
		o.recordTax(now, r.Event, paid.Booking, JournalRecord{Tax: r.Tax})
		o.reseat(now, r.Event, r.Booking, after)
	}
}

// checkNights verifies the money of the nights of a file's bookings. It is not part of checkFile, which runs before the office has
// the file.
func (o *Office) checkNights(f *file) error {
	for payment := range f.journal.byPayment {
		if err := o.seats.CheckNights(f.event, cmp.Or(f.paid.byPayment[payment], payment)); err != nil {
			return fmt.Errorf("event %d: %w", f.event, err)
		}
	}
	return nil
}

// checkMoves verifies that each move agrees with its booking and its checkout. Moves of archived events need withHistory.
func (o *Office) checkMoves(withHistory bool) error {
	for f := range o.inMemory() {
		if err := o.checkNights(f); err != nil {
			return err
		}
	}
	for n, r := range o.moves.all() {
		if !withHistory && o.seats.Archived(r.Event) {
			continue
		}
		e := o.seats.Event(r.Event)
		if e == nil || !hasBooking(e, r.Booking) || r.Checkout == 0 || r.Checkout > o.seats.Checkouts() || (r.EndedAt == 0) != (r.State == MovePaying) {
			return fmt.Errorf("move %d is of booking %d of event %d, paid with checkout %d, in state %d", n, r.Booking, r.Event, r.Checkout, r.State)
		}
		if r.Nights != nil && len(r.Holds) != len(r.Nights.all()) {
			return fmt.Errorf("move %d has %d holds for %d nights", n, len(r.Holds), len(r.Nights.all()))
		}
		paid, known := o.seats.Checkout(r.Checkout)
		if r.State == MovePaying && !(known && (paid.State == shard.CheckoutPaying || paid.State == shard.CheckoutLapsed || paid.State == shard.CheckoutBooked)) {
			return fmt.Errorf("move %d is being paid, but its checkout is in state %d", n, paid.State)
		}
	}
	return nil
}
