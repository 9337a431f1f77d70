package boxoffice

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/fields"
	"github.com/usherhq/usher/shard/inventory"
	"github.com/usherhq/usher/shard/opcode"
	"github.com/usherhq/usher/shard/table"
)

// ConfirmVersion is the cluster version with Confirm.
const ConfirmVersion = 19

// Confirm books a hold whose money the caller has taken, and stores its order. It has no idempotency key, because a hold has one
// outcome: once it is booked, every further Confirm gets ErrAlreadyBooked, and once it is refused, the same error.
type Confirm struct {
	shard.Confirmation
	// Refuse says that the hold must not be booked, for a reason that only the engine can see. The error is then ErrHoldExpired if the
	// hold has expired, and otherwise inventory.ErrRemembered.
	Refuse     bool
	Order      Order
	CopiedFrom string // as in PayOrder
}

var opConfirm = opcode.Define[Confirm](opcode.Op{Number: 125, Since: ConfirmVersion, Office: true})

func (*Confirm) Op() *opcode.Op { return opConfirm }
func (c *Confirm) Reset()       { *c = Confirm{} }

// Fields implements [fields.Value].
func (c *Confirm) Fields(f *fields.Fields) {
	f.U32(&c.Event)
	f.U32(&c.Hold)
	f.Bytes(&c.Reference, shard.MaxPaymentIDLen)
	f.I64(&c.Amount)
	f.Raw(c.Currency[:])
	f.Text(&c.Seller, shard.MaxJournalName)
	f.U64(&c.Token)
	fields.List(f, &c.Parts, shard.MaxAmounts, (*fields.Fields).I64)
	f.U32(&c.Anew)
	f.Bool(&c.Refuse)
	c.Order.list(f)
	c.Order.listLater(f)
	f.Text(&c.Order.Language, MaxLanguage)
	f.Text(&c.CopiedFrom, inventory.MaxHolderLen)
}

// apply has the results of shard.State.Confirm. With ErrAlreadyBooked, out.Number is the booking.
func (c *Confirm) apply(o *Office, now int64, out *shard.Result) {
	if o.find(c.Event, out) == nil {
		return
	}
	out.Event = c.Event
	if out.Err = c.refuse(o, now, out); out.Err == nil {
		o.seats.Confirm(now, &c.Confirmation, o.channelName, out)
	}

	// The caller refunds the buyer after a rejection, so store one that might not last by itself.
	if out.Err != nil {
		if why := slices.Index(passingRefusals[:], out.Err); why >= 0 && !out.More && o.read(c.Event).confirms.of(c.Hold) == nil {
			o.write(c.Event).confirms.add(o.gen, confirmRecord{Hold: c.Hold, Refusal: uint8(why)})
		}
		return
	}
	if out.Late() {
		o.write(c.Event).confirms.add(o.gen, confirmRecord{Hold: c.Hold, Booking: out.Number})
	}

	if !c.Order.IsZero() {
		order := c.Order.acceptedAt(now)
		if c.CopiedFrom != "" && c.CopiedFrom != string(o.seats.Event(c.Event).BookingHolder(out.Number)) {
			order = order.erased()
		}
		o.write(c.Event).orders.store(o.gen, orderRecord{Booking: out.Number, Order: order})
	}
}

func (c *Confirm) refuse(o *Office, now int64, out *shard.Result) error {
	out.Number = o.BookingOfHold(c.Event, c.Hold)
	if out.Number != 0 {
		return inventory.ErrAlreadyBooked
	}
	if r := o.read(c.Event).confirms.of(c.Hold); r != nil {
		return passingRefusals[r.Refusal]
	}
	if !c.Order.Fits() {
		return inventory.ErrBadRequest
	}
	paid, _ := o.seats.CheckoutOf(c.Event, c.Hold)
	paysForExchange := o.moves.byCheckout[paid.Number] != 0
	if !c.Refuse && !paysForExchange {
		return nil
	}
	const anyToken = 0
	switch err := o.seats.CheckUsable(now, c.Event, c.Hold, anyToken); {
	case err == inventory.ErrStaleFencingToken:
		return inventory.ErrHoldExpired
	case err == nil && paysForExchange:
		return shard.ErrPaymentOpen
	default:
		return cmp.Or(err, inventory.ErrRemembered)
	}
}

func (o *Office) channelName(event, hold uint32) string {
	return o.PriceTerms(event, hold).Channel.Name
}

// BookingOfHold returns the booking that a hold has become, even after its expiry. It returns 0 if there is none, or the hold was
// forgotten: see FindSale. Read-only.
func (o *Office) BookingOfHold(event, hold uint32) uint32 {
	if h, known := o.seats.Event(event).Hold(hold); known && h.State() == inventory.HoldBooked {
		return h.Booking()
	}
	late, _ := o.seats.CheckoutOf(event, hold)
	return cmp.Or(late.Booking, o.ConfirmedLate(event, hold))
}

// ConfirmedLate returns the booking that Confirm has made of an expired hold, or 0. Read-only.
func (o *Office) ConfirmedLate(event, hold uint32) uint32 {
	if r := o.read(event).confirms.of(hold); r != nil {
		return r.Booking
	}
	return 0
}

// FindSale is shard.State.FindSale, which also finds a booking that has moved by the hold of its sale. A look-up.
func (o *Office) FindSale(event, hold uint32, budget int) (booking uint32, done bool) {
	return o.seats.FindSale(event, hold, budget, o.SoldAs)
}

// passingRefusals are the errors of Confirm whose causes may go away. Their indexes are in snapshots, and never change.
var passingRefusals = [...]error{inventory.ErrHoldExpired, shard.ErrPaymentOpen, inventory.ErrNotAccepted, inventory.ErrRemembered}

// confirmRecord is an outcome of Confirm that the hold does not show. A hold has at most one.
type confirmRecord struct {
	Hold    uint32
	Booking uint32 // what the expired hold has become; 0 if it was refused
	Refusal uint8
}

func (r *confirmRecord) Fields(f *fields.Fields) {
	f.U32(&r.Hold)
	f.U32(&r.Booking)
	fields.Enum(f, &r.Refusal, uint8(len(passingRefusals)-1))
}

func (r *confirmRecord) keptUntil() int64 { return never }

type confirms struct {
	ledger[confirmRecord]
	byHold table.DenseMap // record numbers
}

func (t *confirms) init() {
	t.ledger = newLedger(frameConfirms, func(n uint32, r *confirmRecord) { t.byHold.Set(uint64(r.Hold), n) }, nil)
}

func (t *confirms) of(hold uint32) *confirmRecord { return t.get(t.byHold.Get(uint64(hold))) }

func (t *confirms) check(e *inventory.Event) error {
	for n, r := range t.all() {
		if r.Hold > e.LastHold() || r.Booking > e.Bookings() || t.byHold.Get(uint64(r.Hold)) != n {
			return fmt.Errorf("confirmation %d is of hold %d and booking %d", n, r.Hold, r.Booking)
		}
	}
	return nil
}
