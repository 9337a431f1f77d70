package shard

import (
	"cmp"
	"fmt"
	"maps"
	"slices"

	"github.com/usherhq/usher/shard/inventory"
	"github.com/usherhq/usher/shard/table"
)

func (c *checker) checkCheckouts() error {
	stored := &c.checkouts
	busy := 0
	keyed := 0
	newest := make(map[holdRef]uint32)
	var failures failureIndex

	for n, r := range stored.All() {
		failures.count(r, 1)
		err := c.about(r.event, func() error {
			if err := c.checkCheckout(n, r); err != nil {
				return fmt.Errorf("checkout %d: %w", n, err)
			}
			return nil
		})
		if err != nil {
			return err
		}
		hold := holdRef{r.event, r.hold}
		links := stored.tries[n]
		older := newest[hold]
		olderLinksBack := older == 0 || stored.tries[older].newer == n
		if links.older != older || !olderLinksBack {
			return fmt.Errorf("checkout %d follows checkout %d of its hold, but its links are %+v", n, older, links)
		}
		newest[hold] = n
		if r.state.busy() {
			busy++
		}
		if !r.usesKey() {
			continue
		}
		keyed++
		if stored.keys[r.pending.key.Hash] != n {
			return fmt.Errorf("the key of checkout %d is indexed for checkout %d", n, stored.keys[r.pending.key.Hash])
		}
	}

	if err := table.Check(&stored.Untyped); err != nil {
		return fmt.Errorf("checkouts: %w", err)
	}
	if busy != stored.busy || keyed != len(stored.keys) || len(newest) != len(stored.index) {
		return fmt.Errorf("checkouts: %d of %d open, %d of %d keys, %d of %d holds are indexed", stored.busy, busy, len(stored.keys), keyed, len(stored.index), len(newest))
	}
	if !maps.Equal(failures, stored.failures) {
		return fmt.Errorf("checkouts: the index of failures has %v, recomputed %v", stored.failures, failures)
	}
	return stored.checkTries(newest)
}

func (t *checkouts) checkTries(newest map[holdRef]uint32) error {
	for hold, n := range newest {
		if t.index[hold] != n || t.tries[n].newer != 0 {
			return fmt.Errorf("hold %d of event %d has checkout %d, but is indexed with %d, followed by %d", hold.hold, hold.event, n, t.index[hold], t.tries[n].newer)
		}
	}
	for n, links := range t.tries {
		if t.Get(n) == nil || links == (adjacentTries{}) {
			return fmt.Errorf("checkout %d has the links %+v, but does not exist or is the only one of its hold", n, links)
		}
	}
	return nil
}

func (s *State) checkCheckout(n uint32, r *checkout) error {
	if int(r.event) >= len(s.events) {
		return ErrUnknownEvent
	}
	e := s.at(r.event)
	if what := r.problem(e); what != "" {
		return fmt.Errorf("%s", what)
	}
	if r.state == CheckoutPaying {
		h, ok := e.Hold(r.hold)
		isBeingPaid := ok && h.State() == inventory.HoldHeld && h.Paying()
		if !isBeingPaid || h.Expires() != r.until || !s.holdIsShown(e, r.hold) {
			return fmt.Errorf("it pays hold %d until %d, but the hold says otherwise", r.hold, r.until)
		}
	}
	if r.booking == 0 {
		return nil
	}

	// A bundle that is not split stores no total of refunds.
	b := e.Booking(r.booking)
	storesRefunds := b.Bundle == 0 || s.splitOf(b) != nil
	refundsDiffer := storesRefunds && s.Refunded(b) != r.returned
	if b.Checkout != n || refundsDiffer {
		return fmt.Errorf("booking %d belongs to checkout %d, with %d refunded", r.booking, b.Checkout, b.Refunded)
	}
	return nil
}

// problem describes what is wrong with a checkout of event e, or returns "".
func (r *checkout) problem(e *inventory.Event) string {
	switch {
	case r.state < CheckoutPaying || r.state > CheckoutUncollected:
		return fmt.Sprintf("state %d", r.state)
	case e.Deleted() && !r.state.busy() && r.booking == 0:
		return "" // a finished checkout may outlive its deleted event
	case int(r.channel) > e.Channels():
		return fmt.Sprintf("channel %d of %d", r.channel, e.Channels())
	case r.hold == 0 || r.hold > e.LastHold() || r.booking > e.Bookings():
		return fmt.Sprintf("hold %d of %d, booking %d of %d", r.hold, e.LastHold(), r.booking, e.Bookings())
	}
	return cmp.Or(r.refundProblem(), r.stageProblem(), r.timeProblem(), r.pending.problem(r))
}

func (r *checkout) refundProblem() string {
	hasNegative := min(r.amount, r.returned, r.refunding, r.next) < 0
	refundsTooMuch := r.returned > r.amount || r.refunding > r.amount-r.returned || r.next > r.amount-r.returned-r.refunding
	if hasNegative || refundsTooMuch {
		return fmt.Sprintf("of %d, %d was refunded, %d is being refunded, and %d will be", r.amount, r.returned, r.refunding, r.next)
	}

	// A queued refund waits for the current one, or for the capture.
	isRefunding := r.state == CheckoutRefunding
	currentFits := (r.refunding > 0) == isRefunding
	queuedFits := r.next == 0 || isRefunding || r.state == CheckoutBooked
	switch {
	case !currentFits || !queuedFits:
		return fmt.Sprintf("%d is being refunded, then %d, but it is in state %d", r.refunding, r.next, r.state)
	case r.taken && r.state != CheckoutUnwinding:
		return fmt.Sprintf("its captured money must be refunded, but it is in state %d", r.state)
	case r.refused && r.state != CheckoutUnwinding && !isRefunding:
		return fmt.Sprintf("its refund is refused, but it is in state %d", r.state)
	}
	return ""
}

func (r *checkout) stageProblem() string {
	// r.pending is set until the provider responds, even if the hold has expired. A declined checkout keeps a bundle's prices
	// there, because it may still be paid late.
	hasPending := r.pending != nil
	declinedWithPrices := r.state == CheckoutDeclined && hasPending && len(r.pending.parts) > 0
	awaitsPayment := r.state == CheckoutPaying || r.state == CheckoutLapsed || declinedWithPrices
	if awaitsPayment != hasPending && !r.isKeptDecline() { // a decline that kept its hold may keep its idempotency key there
		return fmt.Sprintf("its payment is pending: %v, but it is in state %d", hasPending, r.state)
	}

	sold := r.state == CheckoutBooked || r.state == CheckoutCaptured || r.state == CheckoutRefunding || r.state == CheckoutUncollected
	lacksBooking := sold && r.booking == 0
	bookedTooEarly := awaitsPayment && r.booking != 0
	if lacksBooking || bookedTooEarly {
		return fmt.Sprintf("it has booking %d, but is in state %d", r.booking, r.state)
	}
	return ""
}

func (r *checkout) timeProblem() string {
	hasEnded := r.endedAt != 0
	isFinished := !r.state.busy()
	switch {
	case hasEnded != isFinished || r.endedAt < 0 || r.endedAt > maxStamp:
		return fmt.Sprintf("it ended at %d, but is in state %d", r.endedAt, r.state)
	case r.began < 0 || r.until < 0 || r.until > maxStamp+inventory.MaxLongTTL+inventory.MaxTTL:
		return fmt.Sprintf("it lasts from %d until %d", r.began, r.until)
	}
	return ""
}

// problem describes what is wrong with p, which may be nil, or returns "".
func (p *pendingPayment) problem(r *checkout) string {
	if p == nil {
		return ""
	}
	if p.ends < 0 || p.ends > r.until || slices.ContainsFunc(p.parts, func(part int64) bool { return part < 0 || part > r.amount }) {
		return fmt.Sprintf("its hold expires at %d without the payment and at %d with it, and its parts cost %v", p.ends, r.until, p.parts)
	}
	return ""
}

var moneyStates = [CheckoutUncollected + 1][]inventory.MoneyState{
	CheckoutBooked: {inventory.MoneyReserved}, CheckoutCaptured: {inventory.MoneyTaken, inventory.MoneyReturned}, CheckoutUnwinding: {inventory.MoneyReturning},
	CheckoutVoided: {inventory.MoneyReturned}, CheckoutRefunding: {inventory.MoneyReturning}, CheckoutRefunded: {inventory.MoneyReturned},
	CheckoutUncollected: {inventory.MoneyUncollected},
}

var bookedStates = []CheckoutState{CheckoutBooked, CheckoutCaptured, CheckoutRefunding}

func (c *checker) checkPaying(e *inventory.Event) error {
	for n, h := range e.Holds() {
		if !h.Paying() {
			continue
		}
		if r := c.checkouts.Get(c.checkouts.index[holdRef{e.No(), n}]); r == nil || r.state != CheckoutPaying {
			return fmt.Errorf("event %s: hold %d is marked as being paid, but no checkout pays it", e.ID(), n)
		}
	}
	for n := uint32(1); n <= e.Bookings(); n++ {
		b := e.Booking(n)
		if r := c.checkouts.Get(b.Checkout); r != nil && c.skips(r.event) {
			continue
		}
		if err := c.checkMoney(e, n, b); err != nil {
			return fmt.Errorf("event %s: booking %d: %w", e.ID(), n, err)
		}
	}
	return nil
}

func (s *State) checkMoney(e *inventory.Event, n uint32, b *inventory.Booking) error {
	refundFits := 0 <= b.Refunded && b.Refunded <= b.Amount
	if b.Checkout > s.checkouts.Last || b.Money > inventory.MoneySettled || !refundFits {
		return fmt.Errorf("its money is in state %d, its checkout is %d of %d, and %d of %d was refunded", b.Money, b.Checkout, s.checkouts.Last, b.Refunded, b.Amount)
	}

	// A finished checkout may have been forgotten. The later records of a split bundle count as having no checkout, because
	// captures and refunds update only the first record.
	r := s.checkouts.Get(b.Checkout)
	isLaterNight := r != nil && s.splitOf(b) != nil && !s.bookingIsShown(e, n)
	if r == nil || isLaterNight {
		if b.Money == inventory.MoneyReserved || b.Money == inventory.MoneyReturning {
			return fmt.Errorf("its money is in state %d, but it has no checkout", b.Money)
		}
		return nil
	}

	paidBooking := s.at(r.event).Booking(max(r.booking, 1)) // bookings are numbered from 1; the check below rejects 0
	isSameBooking := r.event == e.No() && r.booking == n
	isSameBundle := b.Bundle != 0 && paidBooking.Bundle == b.Bundle
	paysForBooking := isSameBooking || isSameBundle
	if r.booking == 0 || !paysForBooking {
		return fmt.Errorf("its checkout %d belongs to booking %d of event %d", b.Checkout, r.booking, r.event)
	}
	return s.checkStates(b, r)
}

func (s *State) checkStates(b *inventory.Booking, r *checkout) error {
	if !slices.Contains(moneyStates[r.state], b.Money) {
		return fmt.Errorf("its money is in state %d, but its checkout in state %d", b.Money, r.state)
	}

	// Before TicketsVersion, every cancellation returned all the money. Later versions let the organizer keep money of a
	// cancelled booking.
	mayBeBooked := slices.Contains(bookedStates, r.state)
	mustBeBooked := s.version < TicketsVersion && mayBeBooked && r.state != CheckoutRefunding
	isBooked := b.State == inventory.BookingBooked
	wronglyBooked := isBooked && !mayBeBooked
	wronglyCancelled := !isBooked && mustBeBooked
	if wronglyBooked || wronglyCancelled {
		return fmt.Errorf("it is in state %d, but its checkout in state %d", b.State, r.state)
	}
	return nil
}
