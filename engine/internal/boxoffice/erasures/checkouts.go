package erasures

import (
	"context"
	"slices"

	"github.com/usherhq/usher/raftfsm/directory"
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/boxoffice"
	"github.com/usherhq/usher/shard/group"
)

// eraseCheckouts erases the orders of payments that have made no booking, with their holds. Options stay while their payment is in
// progress, because providers need them for retries: see endPayments.
func (r *run) eraseCheckouts(ctx context.Context, g int) error {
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

// visitCheckout appends the items that erase checkout n, if it is the person's. hold is set if the search of the event would miss
// the checkout's hold.
func (r *run) visitCheckout(o *boxoffice.Office, g int, n uint32, items []group.EraseItem) (_ []group.EraseItem, hold *findings) {
	checkout, known := o.Seats().Checkout(n)
	order := o.UnpaidOrder(n)
	// The buyer is unknown, but the order can never become a booking, so it is safe to erase.
	if !known {
		return append(items, group.EraseItem{Kind: group.EraseUnpaidOrder, Number: n}), nil
	}
	f := &findings{run: r, at: eventRef{g, checkout.Event}}
	if !r.searches(f.at) || !f.predatesErasure(checkout.Began) {
		return items, nil
	}

	// The search of the event goes by holder id, and would miss this hold if the address is only in the checkout's order or options.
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

	switch {
	case order == nil:
	case !holdIsKnown || f.isPersonal(order, holder): // without its hold it can no longer be booked
		items = append(items, group.EraseItem{Kind: group.EraseUnpaidOrder, Number: n})
	default:
		items = append(items, group.EraseItem{Kind: group.EraseUnpaidDetails, Number: n})
	}

	// Track the checkout, to erase its options when the payment ends. If too many are tracked, erase them now.
	at := directory.CheckoutAt{Group: uint16(g), Number: n}
	hasUnknownBuyer := !holdIsKnown && r.Kind != directory.OfEvent
	switch {
	case len(checkout.Options) == 0:
	case slices.Contains(r.progress.Payments, at):
	case hasUnknownBuyer && !r.isMentioned(checkout.Options): // the options may be anybody's
	case len(r.progress.Payments) < directory.MaxErasurePayments:
		r.progress.Payments = append(r.progress.Payments, at)
	default:
		items = append(items, group.EraseItem{Kind: group.EraseOptions, Number: n})
	}
	return items, hold
}

func (f *findings) ownsCheckout(o *boxoffice.Office, checkout *shard.CheckoutInfo, order *boxoffice.Order) bool {
	if f.isMentioned(checkout.Options) {
		return true
	}
	if order != nil && f.owns(nil, order.Email) {
		return true
	}
	return f.isNoted(o, group.EraseHold, checkout.Hold)
}
