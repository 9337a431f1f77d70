package boxoffice

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"slices"

	"github.com/usherhq/usher/proptest/internal/property"
	"github.com/usherhq/usher/raftfsm/command"
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/boxoffice"
	"github.com/usherhq/usher/shard/inventory"
)

// confirmation is a Confirm that has had its outcome, which every retry must get too.
type confirmation struct {
	cmd     *boxoffice.Confirm
	booking uint32
	err     error
}

func (h *House) confirm() error {
	if err := h.retryConfirmations(); err != nil {
		return err
	}
	if property.OneIn(h.Dice, 3) { // few holds are being paid otherwise
		if err := h.pay(); err != nil {
			return err
		}
	}
	unconfirmed := slices.DeleteFunc(slices.Sorted(maps.Keys(h.holds)), func(n uint32) bool {
		return slices.ContainsFunc(h.confirmations, func(c confirmation) bool { return c.cmd.Hold == n })
	})
	if len(unconfirmed) == 0 || h.First.State.Version() < shard.TicketsVersion { // only the journal has the refunds
		return nil
	}
	n := property.Pick(h.Dice, unconfirmed...)
	b := h.holds[n]
	want := h.refusalOfConfirm(n)
	isLate := !h.isHeld(n)
	c := &boxoffice.Confirm{Hold: n, Amount: total(b.tickets), Currency: euro, Reference: fmt.Append(nil, "ref", n), Seller: "shop"}
	if want == nil { // otherwise the model must keep the order of an open payment
		h.NewKey() // advances h.Keys, from which newOrder makes a unique reference
		c.Order = h.newOrder(b, property.OneIn(h.Dice, 2))
	}

	checkouts := h.First.State.Checkouts()
	out, err := h.apply(command.Envelope{Cmd: c})
	if err != nil {
		return err
	}
	if !errors.Is(out.Err, want) {
		return fmt.Errorf("the confirmation of hold %d, %+v, gets %v, and the model says %v", n, *b, out.Err, want)
	}
	h.confirmations = append(h.confirmations, confirmation{c, out.Number, cmp.Or(want, inventory.ErrAlreadyBooked)})
	if want != nil {
		h.Seen["confirmation refused"]++
		if paying, _ := h.First.State.CheckoutOf(0, n); paying.State == shard.CheckoutPaying { // the refusal must outlast its cause
			return errors.Join(h.report(&paying, failed), h.retryConfirmations())
		}
		return h.follow()
	}

	sold := h.event().Booking(out.Number)
	isResold := len(h.resale) > 0 // the seller's refund takes a checkout
	switch {
	case out.Late() != isLate || sold.Money != inventory.MoneySettled || h.First.Office.Seller(0, out.Number) != c.Seller:
		return fmt.Errorf("hold %d, which had expired: %v, has become %+v", n, isLate, *sold)
	case h.First.Office.PriceTerms(0, sold.Hold).Hold != n || h.First.State.Checkouts() != checkouts && !isResold:
		return fmt.Errorf("booking %d lacks the prices of hold %d, or has a checkout", out.Number, n)
	case isLate:
		h.Seen["confirmed late"]++
		delete(h.holds, n)
		h.holds[sold.Hold] = b
	}
	h.Seen["confirmed"]++
	return h.follow()
}

func (h *House) refusalOfConfirm(n uint32) error {
	hold, known := h.event().Hold(n)
	paid, _ := h.First.State.CheckoutOf(0, n)
	switch {
	case !known:
		return inventory.ErrUnknownHold
	case hold.State() == inventory.HoldReleased:
		return inventory.ErrHoldReleased
	case hold.Paying():
		return shard.ErrPaymentOpen
	case hold.State() == inventory.HoldHeld:
		return nil
	case hold.Expires()+inventory.Retention <= h.now:
		return inventory.ErrHoldExpired
	case paid.State == shard.CheckoutLapsed:
		return shard.ErrPaymentOpen
	case h.over || !h.areFree(hold.Seats()) || h.First.Office.VoucherIsGone(0, n):
		return inventory.ErrHoldExpired
	}
	return nil
}

// retryConfirmations checks that each retry has no effect, and finds the first attempt's booking or rejection. Another payment
// may have bought a refused hold since, and any hold may have been forgotten.
func (h *House) retryConfirmations() error {
	for _, first := range h.confirmations {
		digest := h.First.Digest()
		out, err := h.apply(command.Envelope{Cmd: first.cmd})
		if err != nil {
			return err
		}
		if out.Err == inventory.ErrUnknownHold {
			for done := false; !done; {
				out.Number, done = h.Second.Office.FindSale(0, first.cmd.Hold, 2)
			}
		}
		wasBooked := first.err == inventory.ErrAlreadyBooked
		isFinal := out.Err == first.err || out.Err == inventory.ErrUnknownHold || out.Err == inventory.ErrAlreadyBooked
		if !isFinal || wasBooked && out.Number != first.booking || h.First.Digest() != digest {
			return fmt.Errorf("hold %d got booking %d or %v, and its retry gets %+v, or has an effect", first.cmd.Hold, first.booking, first.err, out)
		}
	}
	return nil
}
