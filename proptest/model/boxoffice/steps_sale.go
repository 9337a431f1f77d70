package boxoffice

import (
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

const (
	voucher        = "SUMMER"
	maxVoucherUses = 2 // the most holds and bookings that may use it at a time
)

// randomSeats returns seats and standing places that are usually free.
func (h *House) randomSeats(count int) (list []uint32) {
	var from []uint32
	anyOfThem := property.OneIn(h.Dice, 5)
	for seat := range uint32(seats) {
		if anyOfThem || h.event().Status(seat) == inventory.Available {
			from = append(from, seat)
		}
	}

	from = append(from, slices.Repeat([]uint32{place}, max(count-len(from), 3))...)
	for range count {
		i := h.Roll(len(from))
		list = inventory.Union(list, from[i:i+1])
		from = slices.Delete(from, i, i+1)
	}
	return list
}

// areFree reports whether seats and places can be claimed. It assumes that every expired hold has been swept.
func (h *House) areFree(codes []uint32) bool {
	a := h.event().Area(0)
	return !slices.ContainsFunc(codes, func(code uint32) bool {
		if code < seats {
			return h.event().Status(code) != inventory.Available
		}
		return a.Held+a.Booked+inventory.People([]uint32{code}) > a.Capacity
	})
}

func (h *House) isHeld(hold uint32) bool {
	info, ok := h.event().Hold(hold)
	return ok && info.State() == inventory.HoldHeld
}

func (h *House) hold() error {
	_, err := h.claim()
	return err
}

// claim returns the hold's number, or 0 if the claim was rejected as predicted.
func (h *House) claim() (uint32, error) {
	b := &booking{tickets: h.priced(h.randomSeats(1 + h.Roll(3))), voucher: property.OneIn(h.Dice, 3)}
	c := command.Envelope{Cmd: &shard.Hold{Seats: codes(b.tickets), TTL: 5 * minute, Holder: []byte("buyer"), Key: h.NewKey()}}
	var want error
	if b.voucher {
		c.Terms, want = h.voucherTerms(len(b.tickets), 0)
		b.discount = c.Terms.Events[0].Discount
	}

	// About every fourth claim is a night of a span. The choice takes no random draw.
	if h.Keys%4 == 0 {
		h.claimAsSpan(b, &c)
	}
	switch {
	case want != nil:
		h.Seen[want.Error()]++
	case h.over:
		want = inventory.ErrSaleOver
	case !h.areFree(codes(b.tickets)):
		want = inventory.ErrSeatsUnavailable
	}

	// The result's Count is one less than the version of the settings that price the hold.
	out, err := h.apply(c)
	switch {
	case err != nil:
		return 0, err
	case !errors.Is(out.Err, want):
		return 0, fmt.Errorf("the claim of %+v is answered with %v, and the model says %v", *b, out.Err, want)
	case want != nil:
		return 0, nil
	case out.Count+1 != h.settings:
		return 0, fmt.Errorf("hold %d is to cost what version %d of the settings says, want %d", out.Number, out.Count+1, h.settings)
	}
	h.holds[out.Number] = b
	return out.Number, h.follow()
}

// claimAsSpan makes a claim the first night of a span. The state machine stores the amounts unchecked, so any values will do. A
// plain span has no amounts and no terms.
func (h *House) claimAsSpan(b *booking, c *command.Envelope) {
	if c.Terms == nil && h.Keys%8 == 0 {
		hold := c.Cmd.(*shard.Hold)
		c.Cmd = &shard.Claim{
			Items: []inventory.Item{{Seats: hold.Seats}}, Settings: []uint32{h.settings}, TTL: hold.TTL, Holder: hold.Holder, Key: hold.Key,
		}
		b.share = boxoffice.PackageShare{First: true}
		h.Seen["claimed as a plain span"]++
		return
	}
	if c.Terms == nil {
		c.Terms = &boxoffice.Terms{Events: []boxoffice.EventTerms{{Settings: h.settings}}}
	}
	b.share = boxoffice.PackageShare{First: true, Off: int64(h.Keys % 3), Total: total(b.tickets)}
	c.Terms.Events[0].Package = new(b.share)
	h.Seen["claimed as a span"]++
}

func (h *House) someHold() uint32 {
	open := slices.DeleteFunc(slices.Sorted(maps.Keys(h.holds)), func(n uint32) bool {
		info, _ := h.event().Hold(n)
		return !h.isHeld(n) || info.Paying()
	})
	if len(open) == 0 {
		return 0
	}
	return property.Pick(h.Dice, open...)
}

func (h *House) buy() error {
	n, err := h.claim()
	if err == nil {
		err = h.payHold(n)
	}
	if err != nil || property.OneIn(h.Dice, 4) {
		return err
	}
	return h.settleAll()
}

func (h *House) pay() error { return h.payHold(h.someHold()) }

func (h *House) payHold(n uint32) error {
	if n == 0 {
		return nil
	}
	b := h.holds[n]
	c := &boxoffice.PayOrder{Pay: shard.Pay{Hold: n, Amount: total(b.tickets), Currency: euro, Method: []byte("bank"), Grace: minute, Key: h.NewKey()}}
	c.Order = h.newOrder(b, !property.OneIn(h.Dice, 4))
	if h.Keys%5 == 0 { // takes no random draw
		return h.prepay(c)
	}
	if _, _, err := h.expect(nil, c); err != nil {
		return err
	}
	return h.follow()
}

func (h *House) newOrder(b *booking, wanted bool) (order boxoffice.Order) {
	b.order = ""
	b.buyer = ""
	b.terms = nil
	if wanted {
		b.order = fmt.Sprint("order ", h.Keys)
		b.buyer = fmt.Sprint("buyer", h.Keys)
		b.terms = []string{fmt.Sprint("/terms/", h.settings)}
	}
	for i := range b.tickets {
		t := &b.tickets[i]
		t.name = ""
		if wanted && t.seat != place {
			t.name = fmt.Sprint("guest ", i, " of ", b.order)
			order.Names = append(order.Names, boxoffice.SeatName{Seat: t.seat, Name: t.name})
		}
	}
	order.Reference = b.order
	order.BuyerName = b.buyer
	order.Terms = b.terms
	if wanted {
		order.Email = b.buyer + "@example.org"
	}
	return order
}

func (h *House) release() error {
	n := h.someHold()
	if n == 0 {
		return nil
	}
	if _, err := h.must(command.Envelope{Cmd: &shard.Release{Hold: n, Key: h.NewKey()}}); err != nil {
		return err
	}
	return h.follow()
}

// importBooking stores a booking of another system. Usher has none of its money.
func (h *House) importBooking() error {
	if !property.OneIn(h.Dice, 3) {
		return nil
	}
	b := &booking{tickets: h.priced(h.randomSeats(1 + h.Roll(2)))}
	item := boxoffice.ImportedBooking{Seats: codes(b.tickets), Holder: []byte("old"), Sale: inventory.Sale{Amount: total(b.tickets), Currency: euro}}
	h.NewKey() // advances h.Keys, from which newOrder makes a unique reference
	item.Order = h.newOrder(b, true)
	for i := range b.tickets {
		b.tickets[i].paid = 0
	}
	var want error
	if h.cancelled {
		want = boxoffice.ErrEventCancelled
	}
	free := h.areFree(item.Seats)
	out, done, err := h.expect(want, &boxoffice.ImportBookings{Items: []boxoffice.ImportedBooking{item}})
	if !done {
		return err
	}

	// In an import's result, Hold is the new booking's number, or 0 if the seats were taken.
	n := out.Granted[0].Hold
	if free != (n != 0) {
		return fmt.Errorf("%v are imported as booking %d; they were free: %v", item.Seats, n, free)
	}
	if free {
		h.holds[h.event().Booking(n).Hold] = b
		h.Seen["imported"]++
	}
	return h.follow()
}

func (h *House) cancel() error {
	n, b := h.someBooking()
	if b == nil {
		return nil
	}

	c := &shard.CancelSeats{Booking: n, Key: h.NewKey()}
	var staying []ticket
	if len(b.tickets) > 0 && !property.OneIn(h.Dice, 3) {
		var going []ticket
		going, staying = h.split(b.tickets)
		c.Seats = codes(going)
		c.Refund = total(going)
	}

	// CancelPlaces must reject a wrong list of the booking's tickets.
	cmd := command.Envelope{Cmd: c}
	if len(c.Seats) > 0 && property.OneIn(h.Dice, 2) {
		if _, _, err := h.expect(boxoffice.ErrBookingChanged, &boxoffice.CancelPlaces{Cancel: *c, Has: codes(staying)}); err != nil {
			return err
		}
		cmd = command.Envelope{Cmd: &boxoffice.CancelPlaces{Cancel: *c, Has: codes(b.tickets)}}
	}

	// The booking ends with its last ticket, unless a partial cancellation leaves tickets listed for resale.
	b.tickets = staying
	keepsListings := len(c.Seats) > 0 && len(h.givenBack(n)) > 0
	if len(staying) == 0 && !keepsListings {
		h.end(n)
	} else {
		h.Seen["some tickets cancelled"]++
	}
	if _, err := h.must(cmd); err != nil {
		return err
	}
	return h.follow()
}
