package boxoffice

import (
	"fmt"

	"github.com/usherhq/usher/shard/fields"
)

const (
	day = 24 * 3_600_000 // ms
	// unpaidKept is long because a payment may succeed late.
	unpaidKept = 30 * day
)

// endOfDay rounds up, so that many records are due together.
func endOfDay(at int64) int64 { return (at/day + 1) * day }

// unpaidOrder is zeroed once its checkout has made a booking, or when it expires.
type unpaidOrder struct {
	Checkout uint32
	Until    int64 // unix ms
	Order    Order
}

func (r *unpaidOrder) Fields(f *fields.Fields) {
	f.U32(&r.Checkout)
	f.I64(&r.Until)
	r.Order.list(f)
	r.Order.listLater(f)
	f.Text(&r.Order.Language, MaxLanguage)
}

func (r *unpaidOrder) keptUntil() int64 { return r.Until }

// unpaidOrders empties each record as soon as it is due, because the records hold personal data, and are otherwise forgotten only
// by the page.
type unpaidOrders struct {
	ledger[unpaidOrder]
	byCheckout map[uint32]uint32
	next       int64 // no record has to be emptied earlier, unix ms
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

func (u *unpaidOrders) due() int64 { return min(u.next, u.ledger.due()) }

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
			continue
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

// ChangeUnpaidOrder changes a checkout's UnpaidOrder, which must exist. It is no command, so it is only for a state that is being
// restored.
func (o *Office) ChangeUnpaidOrder(checkout uint32, change *OrderChange) {
	n := o.unpaid.byCheckout[checkout]
	r := *o.unpaid.get(n)
	r.Order = change.of(r.Order)
	o.unpaid.put(o.gen, n, r)
}

// EraseUnpaidOrder removes the personal data from a checkout's UnpaidOrder. With keepReference, the reference and the accepted
// terms stay, for a booking that may still be made.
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
