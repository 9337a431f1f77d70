package boxoffice

import (
	"fmt"

	"github.com/usherhq/usher/shard/fields"
)

// An order (the shop's reference, and the buyer's details) arrives with a payment, before there is a booking to attach it to. This
// file keeps such orders by the number of their checkout, the record of the payment, until the booking is made or they expire.
//
// The table is a ledger: numbered records in copy-on-write pages, whose current generation is gen.

const (
	day = 24 * 3_600_000 // ms
	// unpaidKept is how long the order of a checkout that has made no booking is kept, because its payment may succeed
	// late.
	unpaidKept = 30 * day
)

// endOfDay returns the next multiple of a day, so that many records are due together.
func endOfDay(at int64) int64 { return (at/day + 1) * day }

// unpaidOrder is the order of a checkout that has made no booking yet. It is zeroed once there is a booking, or when it expires.
type unpaidOrder struct {
	Checkout uint32
	Until    int64 // when it is removed, unix ms
	Order    Order
}

// Fields encodes or decodes the record, depending on the direction of f.
func (r *unpaidOrder) Fields(f *fields.Fields) {
	f.U32(&r.Checkout)
	f.I64(&r.Until)
	r.Order.list(f)
	r.Order.listLater(f)
	f.Text(&r.Order.Language, MaxLanguage)
}

func (r *unpaidOrder) keptUntil() int64 { return r.Until }

// unpaidOrders stores the orders of checkouts that have made no booking yet. Records are forgotten by the page, and a page may take
// long to fill. The records contain personal data, so each is emptied as soon as it is due.
type unpaidOrders struct {
	ledger[unpaidOrder]
	byCheckout map[uint32]uint32 // record numbers
	next       int64             // no record has to be emptied earlier, unix ms
}

func (u *unpaidOrders) init() {
	u.byCheckout = make(map[uint32]uint32)
	u.next = never
	u.ledger = newLedger(frameUnpaidOrders, func(n uint32, r *unpaidOrder) {
		if r.Checkout != 0 {
			u.byCheckout[r.Checkout] = n
			u.next = min(u.next, r.Until)
		}
	}, nil)
}

// take returns the order of a checkout, and empties its record.
func (u *unpaidOrders) take(gen uint64, checkout uint32) (r unpaidOrder, ok bool) {
	n := u.byCheckout[checkout]
	if n == 0 || checkout == 0 {
		return r, false
	}
	r = *u.get(n)
	u.put(gen, n, unpaidOrder{})
	delete(u.byCheckout, checkout)
	return r, true
}

// due returns a time, in unix ms, before which no record has to be emptied or forgotten.
func (u *unpaidOrders) due() int64 { return min(u.next, u.ledger.due()) }

// empty empties all records that are due.
func (u *unpaidOrders) empty(gen uint64, now int64) {
	if u.next > now {
		return
	}
	u.next = never
	for checkout, n := range u.byCheckout {
		if until := u.get(n).Until; until > now {
			u.next = min(u.next, until)
		} else {
			u.take(gen, checkout)
		}
	}
}

func (u *unpaidOrders) check() error {
	for n, r := range u.all() {
		if r.Checkout == 0 {
			continue // the record was emptied
		}
		if u.byCheckout[r.Checkout] != n || r.Until < u.next {
			return fmt.Errorf("unpaid order %d is of checkout %d until %d, and the next one ends at %d", n, r.Checkout, r.Until, u.next)
		}
	}
	return nil
}

// UnpaidOrder returns the order of a checkout that has made no booking, or nil. Callers must not change it. Read-only.
func (o *Office) UnpaidOrder(checkout uint32) *Order {
	if r := o.unpaid.get(o.unpaid.byCheckout[checkout]); r != nil {
		return &r.Order
	}
	return nil
}

// UnpaidCheckoutsOf returns the checkouts of the wanted events that have an UnpaidOrder, in no particular order. It includes
// forgotten checkouts, because their event is no longer known. Read-only.
func (o *Office) UnpaidCheckoutsOf(wanted func(event uint32) bool) (checkouts []uint32) {
	for n := range o.unpaid.byCheckout {
		if event, known := o.seats.EventOfCheckout(n); !known || wanted(event) {
			checkouts = append(checkouts, n)
		}
	}
	return checkouts
}

// EraseUnpaidOrder removes the personal data from a checkout's UnpaidOrder. If keepReference is set, the shop's reference and the
// accepted terms and conditions stay, for the booking that the checkout may still make.
func (o *Office) EraseUnpaidOrder(checkout uint32, keepReference bool) {
	n := o.unpaid.byCheckout[checkout]
	if n == 0 {
		return
	}
	r := *o.unpaid.get(n)
	hasReferenceOrTerms := r.Order.Reference != "" || len(r.Order.Terms) > 0
	if keepReference && hasReferenceOrTerms {
		r.Order = r.Order.erased()
		o.unpaid.put(o.gen, n, r)
	} else {
		o.unpaid.take(o.gen, checkout)
	}
}
