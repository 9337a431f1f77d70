package boxoffice

import (
	"fmt"

	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/fields"
	"github.com/usherhq/usher/shard/inventory"
)

// An exchange of tickets that costs the same or less takes one command, which also begins the refund. One that costs more is a
// "move": the new seats are held, and paid through a checkout like any others. That makes an "extra payment", a hidden booking
// record for the money. The booking keeps its tickets until the capture completes the move. If the tickets have changed
// meanwhile, the payment is refunded.

// Payment says how the difference of an exchange is paid.
type Payment struct {
	Amount   int64 // minor units; 0 if nothing is paid
	Currency [3]byte
	Method   []byte // name of the payment provider
	Options  []byte
	Grace    int64 // milliseconds by which the payment postpones the hold's expiry
	TTL      int64 // milliseconds that the buyer has to pay
	Seller   string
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

// beginPayment begins the move for an exchange. It stores the tickets with their next revision, so that completeMove can tell
// whether they have changed during the payment.
func (c *ChangeTickets) beginPayment(o *Office, now int64, before Tickets, out *shard.Result) {
	_, take := TicketDifference(before.List, c.After(o, now, before.List))
	listed := before.next(before.List)
	o.beginMove(now, moveRecord{Event: c.Event, Booking: c.Booking, Revision: listed.Revision, Changes: c.Changes, Tax: c.Tax}, &c.Payment, take, c.Channel, out)
	if out.Err == nil {
		o.write(c.Event).paid.setTickets(o.gen, c.Booking, listed)
	}
}

func (o *Office) beginMove(now int64, move moveRecord, payment *Payment, take []uint32, channel string, out *shard.Result) {
	holder := o.seats.Event(move.Event).BookingHolder(move.Booking)
	o.seats.HoldAndPayIn(now, &shard.Pay{
		Event: move.Event, Amount: payment.Amount, Currency: payment.Currency, Method: payment.Method, Options: payment.Options, Grace: payment.Grace, Seller: payment.Seller,
	}, take, channel, holder, payment.TTL, out)
	if out.Err != nil {
		return
	}
	move.Checkout = out.Number
	move.State = MovePaying
	n := o.moves.add(o.gen, move)
	o.seats.Event(move.Event).AnswerBooking(move.Booking, &out.Outcome)
	out.Count = n
}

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

func (o *Office) followMove(now int64, n uint32, paid *shard.CheckoutInfo) {
	move := *o.moves.get(n)

	if paid.Booking != 0 {
		f := o.write(move.Event)
		seatless := len(o.seats.Event(move.Event).BookingSeats(paid.Booking)) == 0
		f.paid.addPayment(o.gen, move.Booking, paid.Booking, seatless)
	}
	if move.State == MoveDone {
		return
	}

	switch paid.State {
	case shard.CheckoutPaying, shard.CheckoutLapsed: // an expired payment can still succeed late
		return
	case shard.CheckoutBooked, shard.CheckoutCaptured:
		if move.Nights != nil {
			o.completeNights(now, &move, paid)
		} else {
			o.completeMove(now, &move, paid)
		}
	default:
		move.EndedAt = now
		if move.State == MovePaying {
			move.State = MoveUnpaid
			o.keepAsideUntil(now, &move, now) // releases the holds on the new seats
		}
	}
	o.moves.put(o.gen, n, move)
	if move.State == MoveDone {
		o.noteMoveDone(move.Event, n)
	}
	o.BookingChanged(move.Event, move.Booking)
}

func (o *Office) completeMove(now int64, move *moveRecord, paid *shard.CheckoutInfo) {
	e := o.seats.Event(move.Event)
	tickets := o.Tickets(move.Event, move.Booking)

	switch {
	case !move.isStillPossible(e, tickets.Revision):
		move.State = MoveNotNeeded
		move.EndedAt = now
		o.seats.CancelRecord(now, move.Event, paid.Booking)
	case paid.State == shard.CheckoutCaptured:
		move.State = MoveDone
		move.EndedAt = now

		o.seats.Own(move.Event).TransferPlaces(paid.Booking, move.Booking)
		o.seats.EndExtraPayment(move.Event, paid.Booking)
		if move.Revision == 0 { // the older command MoveBooking began the move
			o.rebook(now, move.Event, move.Booking, &move.Exchange)
			return
		}
		after := tickets.List.Exchange(move.Changes, issueStepFor(e.Salt()))
		o.write(move.Event).paid.setTickets(o.gen, move.Booking, tickets.next(after))
		o.write(move.Event).paid.spend(o.gen, move.Booking, paid.Booking)
		o.recordTax(now, move.Event, paid.Booking, JournalRecord{Tax: move.Tax})
		o.reseat(now, move.Event, move.Booking, after)
	}
}

func (r *moveRecord) isStillPossible(e *inventory.Event, revision uint32) bool {
	if r.State != MovePaying || e.Booking(r.Booking).State != inventory.BookingBooked {
		return false
	}
	if e.HoldsUsedUp() { // the booking needs a new hold for its new seats
		return false
	}
	if revision != r.Revision {
		return false
	}

	// The older command MoveBooking has no revisions, so the seats are compared instead.
	if r.Revision == 0 {
		return r.Exchange.fits(e.BookingSeats(r.Booking))
	}
	return true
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

// MovePaidBy returns the move that a checkout pays for, if any. Read-only.
func (o *Office) MovePaidBy(checkout uint32) (MoveInfo, bool) {
	if n := o.moves.byCheckout[checkout]; n != 0 {
		return o.Move(n)
	}
	return MoveInfo{}, false
}

// Move returns move n, unless it is unknown or forgotten. Read-only.
func (o *Office) Move(n uint32) (MoveInfo, bool) {
	r := o.moves.get(n)
	if r == nil {
		return MoveInfo{}, false
	}
	return MoveInfo{r.Event, r.Booking, r.Checkout, r.State}, true
}

type moveRecord struct {
	Event, Booking uint32
	Checkout       uint32
	State          MoveState
	EndedAt        int64 // unix ms; 0 while the move is in progress

	// Set by MoveBooking.
	Exchange

	// Set by ChangeTickets.
	Revision uint32 // the revision that the booking's tickets must still have; 0 for the other commands
	Changes  []TicketChange
	Tax      string

	// Set by ChangeNights.
	Nights *ChangeNights // without its key and its payment's details
	Holds  []uint32      // for each of its changes, the hold on the new seats, or 0
}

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

type moves struct {
	ledger[moveRecord]
	byCheckout map[uint32]uint32
	open       map[bookingRef]uint32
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

func (o *Office) isPaying(event, booking uint32) bool { return o.OpenMove(event, booking) != 0 }

// OpenMove returns the move that is being paid for any night of a booking, or 0. Read-only.
func (o *Office) OpenMove(event, booking uint32) uint32 {
	at := o.seats.NightOf(event, booking)
	return o.moves.open[bookingRef{at.Event, at.Booking}]
}

func (o *Office) checkMoves(withHistory bool) error {
	for f := range o.inMemory() {
		if err := o.checkNights(f); err != nil {
			return err
		}
	}
	for n, move := range o.moves.all() {
		if !withHistory && o.seats.Archived(move.Event) {
			continue
		}
		if err := o.checkMove(n, move); err != nil {
			return err
		}
	}
	return nil
}

func (o *Office) checkMove(n uint32, move *moveRecord) error {
	e := o.seats.Event(move.Event)
	bookingExists := e != nil && hasBooking(e, move.Booking)
	checkoutExists := move.Checkout != 0 && move.Checkout <= o.seats.Checkouts()
	isPaying := move.State == MovePaying
	endMatchesState := (move.EndedAt == 0) == isPaying
	if !bookingExists || !checkoutExists || !endMatchesState {
		return fmt.Errorf("move %d is of booking %d of event %d, paid with checkout %d, in state %d", n, move.Booking, move.Event, move.Checkout, move.State)
	}
	if move.Nights != nil && len(move.Holds) != len(move.Nights.all()) {
		return fmt.Errorf("move %d has %d holds for %d nights", n, len(move.Holds), len(move.Nights.all()))
	}
	paid, known := o.seats.Checkout(move.Checkout)
	mayBeCaptured := paid.State == shard.CheckoutPaying || paid.State == shard.CheckoutLapsed || paid.State == shard.CheckoutBooked
	checkoutIsOpen := known && mayBeCaptured
	if isPaying && !checkoutIsOpen {
		return fmt.Errorf("move %d is being paid, but its checkout is in state %d", n, paid.State)
	}
	return nil
}
