package erasures

import (
	"context"
	"slices"

	"github.com/usherhq/usher/raftfsm/directory"
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/boxoffice"
	"github.com/usherhq/usher/shard/group"
)

// This file erases a person's data from checkouts, the payments that have not made a booking. Such a checkout can have an unpaid
// order, with names and an address, and "options", which the buyer has given for the payment provider.
//
// A "run" is one attempt to apply an erasure. Its method owns tests whether a holder id or an address is covered, and isMentioned
// whether a text contains the address. "findings" collect what is to be erased in one event. walk visits the numbers from 1, a few
// under each lock.

// eraseCheckouts erases the orders of payments that have made no booking, with their holds. Options stay while their payment is in
// progress, because providers need them for retries: see endPayments.
func (r *run) eraseCheckouts(ctx context.Context, g int) error {
	// List the checkouts that still have an order or provider options.
	var numbers []uint32
	if err := r.viewOffice(g, func(o *boxoffice.Office) {
		searched := func(event uint32) bool { return r.searches(eventRef{g, event}) }
		numbers = o.UnpaidCheckoutsOf(searched)
		for c := range o.Seats().OpenCheckouts(0) {
			if len(c.Options) > 0 && searched(c.Event) && o.UnpaidOrder(c.Number) == nil {
				numbers = append(numbers, c.Number)
			}
		}
	}); err != nil {
		return err
	}

	// Find the checkouts that are the person's, and erase them.
	var items []group.EraseItem
	var holds []*findings
	known := len(r.progress.Payments)
	if err := walk(ctx, g, r.viewOffice, func(*boxoffice.Office) uint32 { return uint32(len(numbers)) }, func(o *boxoffice.Office, i uint32) {
		var hold *findings
		items, hold = r.visitCheckout(o, g, numbers[i-1], items)
		if hold != nil {
			holds = append(holds, hold)
		}
	}); err != nil {
		return err
	}
	if len(r.progress.Payments) > known { // save the new payments first: without their holds they cannot be found again
		if err := r.saveProgress(ctx); err != nil {
			return err
		}
	}
	for _, f := range holds {
		if err := f.commitAll(ctx); err != nil {
			return err
		}
	}
	return r.erase(ctx, eventRef{group: g}, items)
}

// visitCheckout appends the items that erase checkout n, if it is the person's. It also returns findings with the checkout's hold, if
// the search of the event would miss that hold.
func (r *run) visitCheckout(o *boxoffice.Office, g int, n uint32, items []group.EraseItem) (_ []group.EraseItem, hold *findings) {
	checkout, known := o.Seats().Checkout(n)
	order := o.UnpaidOrder(n)
	// The checkout's record is gone, so the order's buyer is unknown. The order can never become a booking, so it is safe to erase.
	if !known {
		return append(items, group.EraseItem{Kind: group.EraseUnpaidOrder, Number: n}), nil
	}
	f := &findings{run: r, at: eventRef{g, checkout.Event}}
	if !r.searches(f.at) || !f.predatesErasure(checkout.Began) {
		return items, nil
	}

	// The later search of the event finds holds by their holder id. It would miss this hold if the person's address is only in the
	// checkout's order or options. So add the hold here, with its parts in other events.
	var holder []byte
	h, holdIsKnown := o.Seats().Event(checkout.Event).Hold(checkout.Hold) // the state forgets holds some time after their end
	if holdIsKnown {
		holder = h.Holder()
	}
	if holdIsKnown && !r.owns(holder, "") {
		if !f.ownsCheckout(o, &checkout, order) {
			return items, nil
		}
		f.addHold(h, checkout.Hold)
		f.wholes.AddHold(h)
		hold = f
	}

	// Erase the whole order if its hold is gone, or if the shop's reference itself identifies the person (isPersonal). Otherwise erase
	// only the order's personal details.
	switch {
	case order == nil: // the checkout has only options
	case !holdIsKnown || f.isPersonal(order, holder): // without its hold it can no longer be booked
		items = append(items, group.EraseItem{Kind: group.EraseUnpaidOrder, Number: n})
	default:
		items = append(items, group.EraseItem{Kind: group.EraseUnpaidDetails, Number: n})
	}

	// The provider needs the options until the payment ends, so track the checkout for later. If too many are tracked, erase the
	// options now.
	at := directory.CheckoutAt{Group: uint16(g), Number: n}
	hasUnknownBuyer := !holdIsKnown && r.Kind != directory.OfEvent
	switch {
	case len(checkout.Options) == 0: // there is nothing to track
	case slices.Contains(r.progress.Payments, at): // it is tracked already
	case hasUnknownBuyer && !r.isMentioned(checkout.Options): // the options may be anybody's
	case len(r.progress.Payments) < directory.MaxErasurePayments:
		r.progress.Payments = append(r.progress.Payments, at)
	default:
		items = append(items, group.EraseItem{Kind: group.EraseOptions, Number: n})
	}
	return items, hold
}

// ownsCheckout reports whether a checkout's options or its order have the person's address, or an earlier run has noted its hold. order
// may be nil.
func (f *findings) ownsCheckout(o *boxoffice.Office, checkout *shard.CheckoutInfo, order *boxoffice.Order) bool {
	if f.isMentioned(checkout.Options) {
		return true
	}
	if order != nil && f.owns(nil, order.Email) {
		return true
	}
	return f.isNoted(o, group.EraseHold, checkout.Hold)
}
