package boxoffice

import (
	"errors"
	"fmt"
	"maps"
	"math"
	"slices"

	"github.com/usherhq/usher/raftfsm/machine"
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/boxoffice"
	"github.com/usherhq/usher/shard/inventory"
	"github.com/usherhq/usher/shard/lookup"
	"github.com/usherhq/usher/shard/spelling"
)

// Verify reads from the second replica, which may have to go to its archive.
func (h *House) Verify() error {
	if err := h.Check(); err != nil {
		return err
	}
	if v := h.Second.Office.SettingsVersion(0); v != h.settings {
		return fmt.Errorf("the settings have version %d, want %d", v, h.settings)
	}
	return errors.Join(h.compareBookings(h.Second), h.compareDoors(h.Second.Office), h.compareVouchers(h.Second.Office), h.compareWaiting())
}

// compareBookings checks that the replica has exactly the model's bookings. It skips the records that callers do not see as
// bookings, such as that of a move's extra payment.
func (h *House) compareBookings(m *machine.Seats) error {
	e := m.State.Event(0)
	shown := 0
	for n := uint32(1); n <= e.Bookings(); n++ {
		if e.Booking(n).State != inventory.BookingBooked || !m.State.BookingIsShown(0, n) {
			continue
		}
		shown++
		b := h.bookings[n]
		if b == nil || !slices.Equal(codes(b.tickets), e.BookingSeats(n)) {
			return fmt.Errorf("booking %d has the seats %v, want %+v", n, e.BookingSeats(n), b)
		}
		if err := h.compareBooking(m.Office, n, b); err != nil {
			return fmt.Errorf("booking %d: %w", n, err)
		}
	}
	if shown != len(h.bookings) {
		return fmt.Errorf("%d bookings stand, want %d", shown, len(h.bookings))
	}
	return nil
}

func (h *House) compareBooking(o *boxoffice.Office, n uint32, b *booking) error {
	want := places(b.tickets)
	if got, listed := o.Places(0, n); listed && !slices.Equal(got, want) {
		return fmt.Errorf("it has paid for %v, want %v", got, want)
	}
	for i, p := range want {
		if name := o.NameOn(boxoffice.TicketRef{Booking: n, Code: p.Seat}); name != b.tickets[i].name {
			return fmt.Errorf("seat %d has the name %q, want %q", p.Seat, name, b.tickets[i].name)
		}
	}

	if err := errors.Join(h.compareOrder(o, n, b), checkIndexed(o, n)); err != nil {
		return err
	}
	return h.compareResales(o, n, b)
}

func (h *House) compareOrder(o *boxoffice.Office, n uint32, b *booking) error {
	order := o.Order(0, n)
	dated := order.TermsAt > 0 && order.TermsAt <= h.now
	hasTerms := b.terms != nil
	wrongDate := !order.Imported && dated != hasTerms // accepted terms have a date, unless they were imported
	if order.BuyerName != b.buyer || !slices.Equal(order.Terms, b.terms) || wrongDate {
		return fmt.Errorf("its order is %+v, want the buyer %q and the terms %v", order, b.buyer, b.terms)
	}
	if b.buyer != "" && !slices.Contains(findOrders(o, &boxoffice.OrderQuery{Name: b.buyer}), n) {
		return fmt.Errorf("its buyer %q is not found", b.buyer)
	}
	if err := b.mail.compare(o.MailLog(0, n)); err != nil {
		return err
	}
	if b.order != "" {
		if found := findOrders(o, &boxoffice.OrderQuery{Reference: b.order}); !slices.Equal(found, []uint32{n}) {
			return fmt.Errorf("its order %q is found in %v", b.order, found)
		}
	}
	return nil
}

// findOrders returns the bookings whose orders match, unless the group's index excludes the event.
func findOrders(o *boxoffice.Office, q *boxoffice.OrderQuery) []uint32 {
	if o.SearchOrders(q).Events().From(0) != 0 {
		return nil
	}
	return o.FindOrders(q, &shard.BookingScan{Look: 1000, Most: 1000}, nil)
}

func checkIndexed(o *boxoffice.Office, n uint32) error {
	holder := string(o.Seats().Event(0).BookingHolder(n))
	searches := map[string]lookup.Search{"holder " + holder: o.Seats().SearchBookings(holder)}
	order := o.Order(0, n)
	for text := range order.Texts {
		searches["text "+text] = o.SearchTexts([]string{spelling.Fold(text)}, false)
	}
	for _, what := range slices.Sorted(maps.Keys(searches)) {
		at := n
		budget := math.MaxInt
		if searches[what].Events().From(0) != 0 || !slices.Contains(slices.Collect(searches[what].Before(0, &at, &budget)), n) {
			return fmt.Errorf("the index does not find it by its %s", what)
		}
	}
	return nil
}

func (h *House) compareResales(o *boxoffice.Office, n uint32, b *booking) error {
	var open []ticket
	takenBack := make(map[uint32]int)
	for _, r := range o.Resales(0, n) {
		if r.Status == boxoffice.ResaleOpen {
			open = append(open, ticket{seat: r.Seat, paid: r.Amount})
		}
		if r.Status != boxoffice.ResaleTakenBack {
			continue
		}
		takenBack[r.Seat]++
		if takenBack[r.Seat] > b.takenBack[r.Seat] {
			return fmt.Errorf("seat %d is listed as taken back more than %d times", r.Seat, b.takenBack[r.Seat])
		}
	}
	given := h.givenBack(n)
	if !slices.EqualFunc(open, given, func(a, b ticket) bool { return a.seat == b.seat && a.paid == b.paid }) {
		return fmt.Errorf("it has %v for resale, want %v", open, given)
	}
	return nil
}

func (h *House) compareDoors(o *boxoffice.Office) error {
	for _, c := range h.checkins {
		if got, ok := o.Checkin(0, c.number); !ok || got.Ticket != c.TicketRef || got.Undone != 0 {
			return fmt.Errorf("check-in %d is %+v, want that of %+v", c.number, got, c.TicketRef)
		}
	}

	// A ticket counts once, however often it has come and gone.
	came := make(map[boxoffice.TicketRef]bool)
	inside := 0
	for _, c := range h.checkins {
		if !c.exit && !came[c.TicketRef] {
			came[c.TicketRef] = true
			if h.isInside(c.TicketRef) {
				inside++
			}
		}
	}
	atDoors := 0
	for _, n := range o.Doors(0) {
		atDoors += int(n)
	}
	if atDoors != len(came) || o.Inside(0) != inside {
		return fmt.Errorf("%d people have come and %d are inside, want %d and %d", atDoors, o.Inside(0), len(came), inside)
	}
	return nil
}

// compareWaiting checks the waiting list. A party may wait although its seats are free only while people in the waiting room must
// be served first.
func (h *House) compareWaiting() error {
	for _, p := range h.First.Office.Parties(0, 0, boxoffice.MaxWaiting) {
		if waits := h.parties[p.Number] != nil; !h.over && waits != (p.Status == boxoffice.PartyWaiting) {
			return fmt.Errorf("the office has %+v; in the model it waits: %v", p, waits)
		}

		// A wrong source of the voucher would also show in the party's offer, but few runs reach an offer after the vouchers have
		// changed.
		if want := h.parties[p.Number]; !h.over && want != nil && sourceOf(p.Terms) != want.voucher {
			return fmt.Errorf("party %d waits with %+v; in the model it is %+v", p.Number, p.Terms, *want)
		}
	}

	for _, n := range slices.Sorted(maps.Keys(h.parties)) {
		p := h.parties[n]
		if h.isHeldUp(p) {
			break
		}
		if !h.over && h.hasRoomFor(p.quantity) {
			return fmt.Errorf("party %d waits for %d seats, and %+v and %+v are free", n, p.quantity, h.event().Counts(), h.event().Area(0))
		}
	}
	return nil
}

// Thaw completes all payments, and compares the money with the tickets.
func (h *House) Thaw() error {
	if err := h.settleAll(); err != nil {
		return err
	}
	want := int64(0)
	for n, b := range h.bookings {
		owed := total(b.tickets) + total(h.givenBack(n)) // the organizer has the money for a seat until it is resold
		if got := h.paidFor(n); got != owed {
			return fmt.Errorf("%d are paid for booking %d, want %d", got, n, owed)
		}
		want += owed - h.keptByShop(n)
	}
	if kept := h.provider.kept(); kept != want {
		return fmt.Errorf("the tickets have cost %d, and %d were kept", want, kept)
	}
	return errors.Join(h.Verify(), h.twins.Thaw())
}

// paidFor returns what Usher's records say it has kept for booking n, including extra payments.
func (h *House) paidFor(n uint32) (sum int64) {
	for _, record := range append(h.First.State.ExtraPayments(0, n), n) {
		if b := h.event().Booking(record); !b.Money.IsOutside() {
			sum += b.Amount - b.Refunded
		}
	}
	return sum + h.keptByShop(n)
}

// keptByShop returns what the shop that has confirmed booking n has not been told to refund.
func (h *House) keptByShop(n uint32) int64 {
	if h.event().Booking(n).Money != inventory.MoneySettled {
		return 0
	}
	return h.First.State.RefundableOf(0, n)
}
