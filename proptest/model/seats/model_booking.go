package seats

import (
	"slices"
	"strings"

	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/inventory"
	"github.com/usherhq/usher/shard/seating"
)

type ModelBooking struct {
	Event       uint32
	Number      uint32
	Hold        *ModelHold
	Seats       []uint32 // the hold's seats that are still booked
	Cancelled   bool
	BookedAt    int64
	CancelledAt int64
	Book        shard.Book // the amount, the currency and the payment
	Money       inventory.MoneyState
	Refunded    int64
	Checkout    uint32              // the number of the checkout that handles its money, or 0
	Last        inventory.FeedEntry // its latest change in the feed
}

// book books a hold whose payment, if any, was made outside the log.
func (m *Model) book(now int64, c *shard.Book, out *shard.Result) {
	e := m.begin(now, c.Event, &c.Key, out)
	if e == nil {
		return
	}
	badParts := len(c.Parts) > shard.MaxAmounts || slices.ContainsFunc(c.Parts, negative)
	if len(c.Payment) > inventory.MaxPaymentLen || c.Amount < 0 || badParts {
		out.Err = inventory.ErrBadRequest
		return
	}
	if h := e.Find(c.Hold); h != nil && h.Lease && c.Token == 0 {
		out.Err = inventory.ErrTokenRequired
		return
	}
	h := m.usableHold(now, e, c.Hold, c.Token, out)
	if h == nil {
		if out.Err == inventory.ErrAlreadyBooked {
			out.Number = e.Find(c.Hold).Booking
		}
		return
	}
	if !h.checkNotPaying(out) {
		return
	}
	b := m.sellAll(now, e, h, c)
	for _, sold := range m.bookedTogether(b) {
		m.changed(now, sold, inventory.ChangeBooked)
	}
	out.Token = e.token(h.Number)
	out.Number = b.Number
	out.Version = e.Version()
	e.remember(now, &c.Key, out)
}

func negative(amount int64) bool { return amount < 0 }

func (m *Model) sellAll(now int64, e *ModelEvent, h *ModelHold, c *shard.Book) *ModelBooking {
	b := e.sell(now, h, *c)
	if h.Bundle != nil {
		m.sellRest(now, h.Bundle, b, c)
	}
	return b
}

func (e *ModelEvent) sell(now int64, h *ModelHold, c shard.Book) *ModelBooking {
	b := &ModelBooking{Event: e.No, Number: uint32(len(e.Bookings) + 1), Hold: h, Seats: h.Seats, BookedAt: now, Book: c}
	e.Bookings = append(e.Bookings, b)
	e.setAll(h.Seats, inventory.Booked)
	h.State = inventory.HoldBooked
	h.EndedAt = now
	h.Booking = b.Number
	return b
}

func (m *Model) sellRest(now int64, b *ModelBundle, first *ModelBooking, c *shard.Book) {
	for i := range b.Parts {
		p := &b.Parts[i]
		if i < len(c.Parts) {
			p.Amount = c.Parts[i]
		}
		switch {
		case i == 0:
			p.Amount = c.Amount
			p.Booking = first.Number
		case p.Group == 0: // in this group
			p.Booking = m.Events[p.Event].sell(now, p.Hold, shard.Book{Amount: p.Amount, Currency: c.Currency, Payment: c.Payment}).Number
		}
	}
	b.Pending = b.otherGroups()
	b.State = shard.BundleBooked
}

// cancel cancels a whole booking. It starts a refund only if the booking has a checkout.
func (m *Model) cancel(now int64, c *shard.Cancel, out *shard.Result) {
	e := m.begin(now, c.Event, &c.Key, out)
	if e == nil {
		return
	}
	b := m.wholeBooking(e, c.Booking)
	switch {
	case b == nil:
		out.Err = inventory.ErrUnknownBooking
		return
	case b.Checkout != 0:
		m.cancelAll(now, b)
	default:
		m.cancelTogether(now, b.Event, b.Number, inventory.ChangeCancelled, func(*ModelBooking) {})
	}
	out.Token = e.token(b.Hold.Number)
	out.Number = b.Number
	out.Version = e.Version()
	e.remember(now, &c.Key, out)
}

func (m *Model) cancelBooking(now int64, b *ModelBooking, kind inventory.ChangeKind) {
	if !b.Cancelled {
		m.Events[b.Event].setAll(b.Seats, inventory.Available)
		b.Cancelled = true
		b.CancelledAt = now
		m.changed(now, b, kind)
	}
}

// cancelSeats cancels the listed seats, or the whole booking if the command lists none.
func (m *Model) cancelSeats(now int64, c *shard.CancelSeats, out *shard.Result) {
	e := m.begin(now, c.Event, &c.Key, out)
	if e == nil {
		if out.Replayed {
			out.Checkout = m.checkoutState(c)
		}
		return
	}
	b := m.wholeBooking(e, c.Booking)
	if b == nil {
		out.Err = inventory.ErrUnknownBooking
		return
	}
	left := []uint32(nil)
	if len(c.Seats) > 0 {
		left, out.Err = m.seatsKept(e, b, c)
		if out.Err != nil {
			return
		}
	}
	switch {
	case b.Cancelled: // cancelling again succeeds and changes nothing
	case len(left) == 0:
		m.beginFeed()
		m.cancelAll(now, b)
	default:
		m.beginFeed()
		m.trim(now, e, b, c, left)
	}
	out.Token = e.token(b.Hold.Number)
	out.Number = b.Number
	out.Version = e.Version()
	out.Checkout = m.checkoutState(c)
	e.remember(now, &c.Key, out)
}

// wholeBooking returns booking n, or nil if there is none or it is not its bundle's first part. A bundle can be cancelled only
// through that part.
func (m *Model) wholeBooking(e *ModelEvent, n uint32) *ModelBooking {
	if n < 1 || int(n) > len(e.Bookings) {
		return nil
	}
	b := e.Bookings[n-1]
	if b.Hold.Bundle != nil && b.Hold.Bundle.FirstHold() != b.Hold {
		return nil
	}
	return b
}

func (m *Model) checkoutState(c *shard.CancelSeats) shard.CheckoutState {
	if int(c.Event) >= len(m.Events) || c.Booking < 1 || int(c.Booking) > len(m.Events[c.Event].Bookings) {
		return 0
	}
	if k := m.checkout(m.Events[c.Event].Bookings[c.Booking-1].Checkout); k != nil {
		return k.State
	}
	return 0
}

func (m *Model) seatsKept(e *ModelEvent, b *ModelBooking, c *shard.CancelSeats) ([]uint32, error) {
	if b.Hold.Bundle != nil || c.Refund < 0 {
		return nil, inventory.ErrBadRequest
	}
	if err := e.checkSeats(c.Seats, seating.MaxSeatsPerHold); err != nil {
		return nil, err
	}
	left, all := minus(b.Seats, c.Seats)
	switch {
	case !all || b.Cancelled:
		return nil, inventory.ErrNotOfBooking
	case c.Refund > m.refundable(b):
		return nil, shard.ErrRefundTooHigh
	}
	return left, nil
}

// minus returns a list without some of its seats. all reports whether the list had all of them.
func minus(seats, others []uint32) (left []uint32, all bool) {
	left = slices.Clone(seats)
	for _, other := range others {
		otherArea, otherPlaces, area := inventory.SplitCode(other)

		i := slices.IndexFunc(left, func(s uint32) bool {
			ownArea, places, isArea := inventory.SplitCode(s)
			if area && isArea {
				return ownArea == otherArea && places >= otherPlaces
			}
			return s == other
		})
		if i < 0 {
			return nil, false
		}
		if _, places, _ := inventory.SplitCode(left[i]); area && places > otherPlaces {
			left[i] = inventory.AreaCode(otherArea, places-otherPlaces)
		} else {
			left = slices.Delete(left, i, i+1)
		}
	}
	return left, true
}

// Price returns the price of everything that was booked together, in all groups.
func (b *ModelBooking) Price() (sum int64) {
	if b.Hold.Bundle == nil {
		return b.Book.Amount
	}
	for _, p := range b.Hold.Bundle.Parts {
		sum += p.Amount
	}
	return sum
}

// refundable returns how much of a booking's money is neither refunded nor about to be.
func (m *Model) refundable(b *ModelBooking) int64 {
	if k := m.checkout(b.Checkout); k != nil {
		return k.Amount - k.Returned - k.Refunding - k.Next
	}
	return b.Price() - b.Refunded
}

// startRefund returns the checkout that handles the refund: the booking's own, or else a new one.
func (m *Model) startRefund(now int64, b *ModelBooking, amount int64) *ModelCheckout {
	k := m.checkout(b.Checkout)
	if k == nil {
		// The booking's payment is written as "method:id", unless its caller chose another form.
		method, payment, ok := strings.Cut(string(b.Book.Payment), ":")
		if !ok || len(method) < 1 || len(method) > shard.MaxMethodLen {
			method = ""
			payment = string(b.Book.Payment)
		}
		k = m.addCheckout(ModelCheckout{CheckoutInfo: shard.CheckoutInfo{
			State: shard.CheckoutCaptured, Event: b.Event, Hold: b.Hold.Number, Booking: b.Number, Amount: b.Price(),
			Currency: b.Book.Currency, Began: b.BookedAt, Until: b.BookedAt, EndedAt: now, Returned: b.Refunded,
			Method: method, Payment: payment,
		}})
	}
	if k.State == shard.CheckoutCaptured {
		k.State = shard.CheckoutRefunding
		k.EndedAt = 0
		k.Refunding = amount
	} else {
		k.Next += amount
	}
	return k
}

func (m *Model) trim(now int64, e *ModelEvent, b *ModelBooking, c *shard.CancelSeats, left []uint32) {
	if c.Refund > 0 {
		b.Checkout = m.startRefund(now, b, c.Refund).Number
		if b.Money != inventory.MoneyReserved {
			b.Money = inventory.MoneyReturning
		}
	}
	e.setAll(c.Seats, inventory.Available)
	b.Seats = left
	m.changed(now, b, inventory.ChangeTrimmed)
}

func (m *Model) cancelAll(now int64, b *ModelBooking) {
	if b.Cancelled {
		return
	}
	money := inventory.MoneyReturning
	number := b.Checkout
	k := m.checkout(b.Checkout)
	amount := m.refundable(b)

	// Money that is only reserved is released, and captured money is refunded. The last two cases have nothing left to refund.
	switch {
	case k != nil && k.State == shard.CheckoutBooked:
		k.unwind()
	case amount > 0:
		number = m.startRefund(now, b, amount).Number
	case k == nil:
		money = inventory.MoneyReturned
	case k.State != shard.CheckoutRefunding:
		k.finish(now, shard.CheckoutRefunded)
		money = inventory.MoneyReturned
	}
	m.cancelTogether(now, b.Event, b.Number, inventory.ChangeCancelled, func(b *ModelBooking) {
		b.Money = money
		b.Checkout = number
	})
}

func (m *Model) bookedTogether(b *ModelBooking) []*ModelBooking {
	if b.Hold.Bundle == nil {
		return []*ModelBooking{b}
	}
	var list []*ModelBooking
	for _, p := range b.Hold.Bundle.partsHere() {
		list = append(list, m.Events[p.Event].Bookings[p.Booking-1])
	}
	return list
}

func (m *Model) cancelTogether(now int64, event, booking uint32, kind inventory.ChangeKind, change func(*ModelBooking)) {
	b := m.Events[event].Bookings[booking-1]
	for _, other := range m.bookedTogether(b) {
		change(other)
	}
	if bundle := b.Hold.Bundle; bundle != nil && bundle.State == shard.BundleBooked {
		m.cancelParts(now, bundle, kind)
	} else {
		m.cancelBooking(now, b, kind)
	}
}
