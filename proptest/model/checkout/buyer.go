package checkout

import (
	"encoding/binary"
	"fmt"

	"github.com/usherhq/usher/engine/payment"
	"github.com/usherhq/usher/internal/saga"
	"github.com/usherhq/usher/proptest/internal/property"
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/inventory"
)

func (x *Run) someSeats(event uint32) (seats []uint32) {
	seatCount := x.house.Event(event).Seats()

	mask := 1 + x.Roll(1<<seatCount-1)
	for seat := range seatCount {
		if mask>>seat&1 == 0 {
			continue
		}
		if len(seats) == 0 || x.Roll(2) == 0 {
			seats = append(seats, seat)
		}
	}
	if x.area && x.Roll(2) == 0 {
		if x.Roll(2) == 0 {
			seats = seats[:0]
		}
		seats = append(seats, inventory.AreaCode(0, uint32(1+x.Roll(2))))
	}
	return seats
}

func (x *Run) hold() error {
	holder := []byte(property.Pick(x.Dice, "ann", "bob", "cid"))
	ttl := property.Pick[int64](x.Dice, 1_000, 20_000, 60_000)
	event := uint32(x.Roll(x.events))
	if x.events == 1 || x.Roll(4) > 0 {
		c := &shard.Hold{Event: event, Seats: x.someSeats(event), TTL: ttl, Holder: holder}
		_, err := x.do(c)
		return err
	}
	c := &shard.Claim{TTL: ttl, Holder: holder, Items: []inventory.Item{{Event: event, Seats: x.someSeats(event)}, {Event: 1 - event, Seats: x.someSeats(1 - event)}}}
	_, err := x.do(c)
	return err
}

// someHold mostly picks a hold that a caller may still use directly.
func (x *Run) someHold() (event uint32, h inventory.HoldInfo, ok bool) {
	event = uint32(x.Roll(x.events))
	e := x.house.Event(event)
	var candidates []inventory.HoldInfo
	for n := uint32(1); ; n++ {
		h, ok := e.HoldInfo(n)
		if !ok {
			break
		}
		const noToken = 0
		usable := h.State == inventory.HoldHeld && x.house.CheckUsable(x.now, event, n, noToken) == nil
		if usable || x.Roll(16) == 0 {
			candidates = append(candidates, h)
		}
	}
	if len(candidates) == 0 {
		return 0, h, false
	}
	return event, property.Pick(x.Dice, candidates...), true
}

func (x *Run) pay() error {
	event, h, ok := x.someHold()
	if !ok {
		return nil
	}
	c := &shard.Pay{Event: event, Hold: h.Number, Method: []byte("till"), Options: []byte("{}"), Grace: property.Pick[int64](x.Dice, 0, 5_000, 30_000)}
	c.Amount = property.Pick[int64](x.Dice, 12_50, 12_50, 7, 0)
	c.Currency = [3]byte{'E', 'U', 'R'}
	if c.Amount == 0 && x.Roll(2) == 0 {
		c.Currency = [3]byte{}
	}
	if h.Bundle != 0 && x.Roll(4) > 0 {
		share := int64(x.Roll(int(c.Amount) + 1))
		c.Parts = []int64{share, c.Amount - share}
	}
	if x.Roll(3) > 0 {
		c.Key = x.key(1000 + len(x.purchases))
	}
	return x.startCheckout(c)
}

func (x *Run) key(n int) (k inventory.Key) {
	binary.LittleEndian.PutUint32(k.Hash[:], uint32(n))
	k.Print[0] = 1
	return k
}

func (x *Run) startCheckout(c *shard.Pay) error {
	before := x.house.Checkouts()
	out, err := x.do(c)
	if err != nil || out.Err != nil || out.Replayed {
		return err
	}
	if out.Number != before+1 {
		return fmt.Errorf("a new checkout has the number %d, though there were %d before", out.Number, before)
	}
	info, ok := x.house.Checkout(out.Number)
	if !ok || info.Hold != c.Hold || info.Event != c.Event {
		return fmt.Errorf("the new checkout %d is not for the hold that is paid: %+v", out.Number, info)
	}
	x.addPurchase(out.Number, &purchase{event: c.Event, hold: c.Hold, try: info.Try, amount: c.Amount, currency: c.Currency, key: c.Key})
	x.tally["pay"]++
	if info.Try > 0 {
		x.tally["try again"]++
	}
	return nil
}

// addPurchase records the purchase of checkout n, whose charge key must be unique.
func (x *Run) addPurchase(n uint32, p *purchase) {
	p.charge = saga.ChargeKey(holdName(p.event, p.hold), p.try)
	for uint32(len(x.purchases)) < n {
		x.purchases = append(x.purchases, nil)
	}
	if other, _ := x.checkoutOf(p.charge); other != 0 {
		x.provider.fail("checkouts %d and %d have the charge %s", other, n, p.charge)
	}
	x.purchases[n-1] = p
}

// payAgain retries a request with its key, which must return the same checkout or its result.
func (x *Run) payAgain() error {
	if len(x.purchases) == 0 {
		return nil
	}
	number := uint32(1 + x.Roll(len(x.purchases)))
	bought := x.purchases[number-1]
	info, ok := x.house.Checkout(number)
	if bought == nil || !ok {
		return nil
	}
	keyMayBeForgotten := info.Began+inventory.Retention/2 <= x.now
	if bought.key.IsZero() || keyMayBeForgotten {
		return nil
	}
	c := &shard.Pay{Event: bought.event, Hold: bought.hold, Amount: bought.amount, Currency: bought.currency, Method: []byte("till"), Key: bought.key}
	before := x.digest()
	switch {
	case info.State == shard.CheckoutPaying && x.house.CheckUsable(x.now, bought.event, bought.hold, 0) == nil:
		return x.expectReplay(c, "checkout", number, before)
	case info.Booking != 0 && !info.Late:
		return x.expectReplay(c, "booking", info.Booking, before)
	case info.State == shard.CheckoutDeclined:
		return x.expectDeclinedAgain(c)
	}
	return nil
}

func (x *Run) expectReplay(c *shard.Pay, what string, number uint32, digest uint64) error {
	out, err := x.do(c)
	if err != nil {
		return err
	}
	isReplay := out.Err == nil && out.Replayed
	if !isReplay || out.Number != number || x.house.Digest() != digest {
		return fmt.Errorf("a repeated payment must return the same %s %d, but returned %+v", what, number, out)
	}
	return nil
}

// expectDeclinedAgain expects the stored result, in which a Count of 1 marks a decline.
func (x *Run) expectDeclinedAgain(c *shard.Pay) error {
	out, err := x.do(c)
	if err != nil {
		return err
	}
	isReplay := out.Err == nil && out.Replayed
	if !isReplay || out.Count != 1 {
		return fmt.Errorf("a repeated payment must be declined again, but returned %+v", out)
	}
	return nil
}

func (x *Run) release() error {
	event, h, ok := x.someHold()
	if !ok {
		return nil
	}
	c := &shard.Release{Event: event, Hold: h.Number}
	out, err := x.do(c)
	wasBeingPaid := h.Paying && h.Expires > x.now
	if info, ok := x.house.CheckoutOf(event, h.Number); ok && wasBeingPaid && out.Err == nil {
		x.purchases[info.Number-1].released = true
		x.tally["released while paying"]++
	}
	return err
}

func (x *Run) extend() error {
	event, h, ok := x.someHold()
	if !ok {
		return nil
	}
	c := &shard.Extend{Event: event, Hold: h.Number, TTL: 5_000}
	out, err := x.do(c)
	if err == nil && h.Paying && out.Err == nil {
		err = fmt.Errorf("hold %d was extended while it is being paid", h.Number)
	}
	return err
}

// bookOld books as old versions did, which had no checkouts: the money is captured outside the log, and Book only names the payment.
func (x *Run) bookOld() error {
	event, h, ok := x.someHold()
	if !ok || h.Bundle != 0 {
		return nil
	}
	x.oldBookings++
	d := &deposit{
		charge: fmt.Sprint("old-", x.oldBookings), id: fmt.Sprint("old_", x.oldBookings), amount: payment.Money{Amount: 5_00, Currency: "EUR"},
		captures: map[string]bool{"at once": true}, refunds: map[string]*refund{}, reserved: true,
	}
	c := &shard.Book{Event: event, Hold: h.Number, Amount: 5_00, Currency: [3]byte{'E', 'U', 'R'}, Payment: []byte("till:" + d.id)}
	out, err := x.do(c)
	if err != nil || out.Err != nil {
		return err
	}
	if h.Paying {
		return fmt.Errorf("hold %d was booked without its checkout, though it is being paid", h.Number)
	}
	x.provider.captureMoney(d)
	x.provider.deposits = append(x.provider.deposits, d)
	return nil
}

func (x *Run) cancel() error {
	event := uint32(x.Roll(x.events))
	e := x.house.Event(event)
	if e.Bookings() == 0 {
		return nil
	}
	booking, _ := e.BookingInfo(uint32(1 + x.Roll(int(e.Bookings()))))

	// The refund may be too high. Without seats, the command cancels the whole booking.
	c := &shard.CancelSeats{Event: event, Booking: booking.Number}
	if x.Roll(3) > 0 && len(booking.Seats) > 0 {
		c.Seats = []uint32{property.Pick(x.Dice, booking.Seats...)}
		if area, n, ok := inventory.SplitCode(c.Seats[0]); ok && n > 1 {
			c.Seats[0] = inventory.AreaCode(area, 1)
		}
		c.Refund = property.Pick(x.Dice, 0, 1, 1, booking.Amount/3, booking.Amount/2, booking.Amount-booking.Refunded, booking.Amount+1)
	}

	if x.Roll(8) == 0 {
		old := &shard.Cancel{Event: event, Booking: booking.Number}
		if booking.Checkout == 0 {
			return nil // shard.Cancel would not refund a booking that has no checkout
		}
		_, err := x.do(old)
		return err
	}
	out, err := x.cancelSeats(c)
	if err != nil || out.Err != nil {
		return err
	}
	x.tally["cancelled"]++
	x.addRefund(event, booking.Number)
	return nil
}

// cancelSeats cancels, and records the refund that the buyer is promised.
func (x *Run) cancelSeats(c *shard.CancelSeats) (shard.Result, error) {
	b, _ := x.house.Event(c.Event).BookingInfo(c.Booking)
	out, err := x.do(c)
	succeeded := err == nil && out.Err == nil
	if succeeded && b.State == inventory.BookingBooked && len(c.Seats) > 0 {
		x.promised[[2]uint32{c.Event, c.Booking}] += c.Refund
	}
	return out, err
}

// addRefund records the checkout that a cancellation creates to refund a booking that was made without one.
func (x *Run) addRefund(event, booking uint32) {
	b, _ := x.house.Event(event).BookingInfo(booking)
	info, ok := x.house.Checkout(b.Checkout)
	if !ok {
		return
	}
	if isRecorded := int(info.Number) <= len(x.purchases) && x.purchases[info.Number-1] != nil; isRecorded {
		return
	}
	x.tally["of before"]++
	x.addPurchase(info.Number, &purchase{event: info.Event, hold: info.Hold, try: info.Try, amount: info.Amount, currency: info.Currency, toldState: shard.CheckoutCaptured})
}

func (x *Run) block() error {
	event := uint32(x.Roll(x.events))
	c := &shard.Block{Event: event, Seats: []uint32{uint32(x.Roll(int(x.house.Event(event).Seats())))}, Unblock: x.Roll(3) > 0}
	_, err := x.do(c)
	return err
}

func (x *Run) sweep() error {
	_, err := x.do(&shard.Expire{Limit: 1000})
	return err
}

// wait lets time pass. The simulation assumes that a provider call is delayed by less than ten minutes, and that a deposed leader notices
// its replacement within that time.
func (x *Run) wait() error {
	millis := property.Pick[int64](x.Dice, 1, 60, 60, 1_000, 1_000, 5_000, 30_000, 30_000)
	if x.Roll(30) == 0 {
		millis = 600_000
	}
	if x.Roll(60) == 0 {
		millis = 25 * 3_600_000
	}

	if millis >= 600_000 {
		for len(x.pendingCalls) > 0 {
			if err := x.arrive(); err != nil {
				return err
			}
		}
		if len(x.leaders) > 1 {
			x.crash(x.leaders[0])
		}
	}
	x.now += millis
	return nil
}
