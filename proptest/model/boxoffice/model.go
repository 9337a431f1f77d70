package boxoffice

import (
	"cmp"
	"fmt"
	"maps"
	"slices"

	"github.com/usherhq/usher/proptest/internal/property"
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/boxoffice"
	"github.com/usherhq/usher/shard/inventory"
)

// model is what the box office should know. Steps update it for the direct effects of their commands, and then call follow for
// the side effects.
type model struct {
	vouchers map[string]boxoffice.Voucher

	base      int64 // the price of a standing place now; seats cost more
	settings  uint32
	inChart   uint32 // the seats below this number are in the chart
	over      bool   // the sale has ended
	cancelled bool

	holds    map[uint32]*booking // what a hold would become, by its number
	bookings map[uint32]*booking // the bookings that are not cancelled, by number
	records  uint32              // booking records that follow has seen
	resale   []forResale         // the tickets listed for resale, oldest first
	moves    map[uint32]*move    // the moves whose payment is open, by checkout
	parties  map[uint32]*party   // the parties that still wait, by number
	checkins []checkin           // entries and exits that count, in order; their tickets may have ended
	queue    queue               // the waiting room, which can delay offers

	confirmations []confirmation
}

func newModel() model {
	return model{
		base: 1000, settings: 1, inChart: seats, holds: make(map[uint32]*booking), bookings: make(map[uint32]*booking),
		moves: make(map[uint32]*move), parties: make(map[uint32]*party), vouchers: make(map[string]boxoffice.Voucher),
	}
}

// booking also models the booking that a hold would become.
type booking struct {
	tickets  []ticket // seats ascending, then places in the order of their ordinals
	voucher  bool
	discount boxoffice.Discount
	order    string
	buyer    string
	share    boxoffice.PackageShare // its share of a multi-night price, or zero
	terms    []string
	mail     mailLog

	takenBack map[uint32]int // by seat or place: the most resale listings that may have the status "taken back"
}

type ticket struct {
	seat uint32 // a seat's number, or the value of place for a standing ticket
	paid int64
	name string
}

type forResale struct {
	booking uint32
	ticket
	awaits uint32 // the checkout that has bought it but is not captured yet, or 0
}

// move gives a booking other seats.
type move struct {
	number, booking uint32
	pairs           []boxoffice.Pair
	has             []ticket // the booking's tickets if the move succeeds
	take            []uint32 // the seats and places that it moves to
}

// party is an entry on the waiting list.
type party struct {
	holder         string
	quantity       uint32
	behind, ticket uint32 // behind is the waiting room's newest ticket when the party joined; ticket is the party's own, or 0
	voucher        partyVoucher
}

type checkin struct {
	number uint32
	boxoffice.TicketRef
	exit bool
	at   int64 // unix ms
}

func (m *model) priced(codes []uint32) (list []ticket) {
	for _, code := range codes {
		if code < seats {
			list = append(list, ticket{seat: code, paid: m.base + int64(code/4)*500})
			continue
		}
		for range inventory.People([]uint32{code}) {
			list = append(list, ticket{seat: place, paid: m.base})
		}
	}
	return list
}

func sorted(tickets []ticket) []ticket {
	slices.SortStableFunc(tickets, func(a, b ticket) int { return cmp.Compare(a.seat, b.seat) })
	return tickets
}

func codes(tickets []ticket) (list []uint32) {
	for _, t := range tickets {
		list = inventory.Union(list, []uint32{t.seat})
	}
	return list
}

func places(tickets []ticket) (list []boxoffice.Place) {
	ordinal := uint32(0)
	for _, t := range tickets {
		if t.seat == place {
			ordinal++
			t.seat = inventory.AreaCode(0, ordinal)
		}
		list = append(list, boxoffice.Place{Seat: t.seat, Amount: t.paid})
	}
	return list
}

func total(tickets []ticket) (sum int64) {
	for _, t := range tickets {
		sum += t.paid
	}
	return sum
}

func (h *House) someBooking() (uint32, *booking) {
	if len(h.bookings) == 0 {
		return 0, nil
	}
	n := property.Pick(h.Dice, slices.Sorted(maps.Keys(h.bookings))...)
	return n, h.bookings[n]
}

// split picks one or two tickets that go. Of the standing places, the last goes first.
func (h *House) split(tickets []ticket) (going, staying []ticket) {
	staying = slices.Clone(tickets)
	for range 1 + h.Roll(min(len(tickets), 2)) {
		i := h.Roll(len(staying))
		if staying[i].seat == place {
			i = len(staying) - 1
		}
		going = slices.Insert(going, 0, staying[i])
		staying = slices.Delete(staying, i, i+1)
	}
	return sorted(going), staying
}

// end removes a cancelled booking. It is refunded in full, including what it has for resale.
func (m *model) end(n uint32) {
	delete(m.bookings, n)
	m.resale = slices.DeleteFunc(m.resale, func(r forResale) bool { return r.booking == n })
}

func (m *model) isMoving(booking uint32) bool {
	for _, mv := range m.moves {
		if mv.booking == booking {
			return true
		}
	}
	return false
}

func (h *House) unsoldPlaces() uint32 {
	a := h.event().Area(0)
	return a.Capacity - a.Booked
}

// follow adds the side effects of the last command to the model: new bookings, finished moves and waiting list offers.
func (h *House) follow() error {
	e := h.event()
	for ; h.records < e.Bookings(); h.records++ {
		n := h.records + 1
		record := e.Booking(n)
		hold := record.Hold
		if c, ok := h.First.State.Checkout(record.Checkout); ok && c.Late { // the model knows a late payment by its expired hold
			hold = c.Hold
			h.Seen["late payment"]++
		}
		var sold []uint32
		if mv := h.moves[record.Checkout]; mv != nil {
			sold = mv.take
		} else if b := h.holds[hold]; b != nil {
			h.bookings[n] = b
			sold = codes(b.tickets)
			delete(h.holds, hold)
			h.Seen["sold"]++
		} else {
			return fmt.Errorf("booking %d is of hold %d, which nobody has asked for", n, record.Hold)
		}

		// End the resale listings that the record has bought. A record that was cancelled at once has already freed its standing
		// places, the last code in sold. Its sale still took place, so they must not count as unsold.
		unsold := h.unsoldPlaces()
		if last := sold[len(sold)-1]; last >= seats && record.State != inventory.BookingBooked {
			unsold -= min(unsold, inventory.People([]uint32{last}))
		}
		h.sell(n, sold, unsold)
	}

	h.followCaptures()
	if err := h.followMoves(); err != nil {
		return err
	}
	return h.followOffers()
}

// followMoves ends the moves whose payment is no longer open. A paid move succeeds unless its booking has changed meanwhile.
func (h *House) followMoves() error {
	for _, checkout := range slices.Sorted(maps.Keys(h.moves)) {
		mv := h.moves[checkout]
		c, _ := h.First.State.Checkout(checkout)
		if c.State == shard.CheckoutPaying || c.State == shard.CheckoutLapsed || c.State == shard.CheckoutBooked {
			continue
		}
		delete(h.moves, checkout)
		b := h.bookings[mv.booking]
		paid := c.Booking != 0 && h.provider.captured(checkout) > 0 // a late payment may find its seats gone
		succeeds := paid && b != nil && len(b.tickets) == len(mv.has)
		if info, _ := h.First.Office.Move(mv.number); succeeds != (info.State == boxoffice.MoveDone) {
			return fmt.Errorf("move %d is in state %d; the model says that it succeeds: %v", mv.number, info.State, succeeds)
		}
		if !succeeds {
			h.Seen["failed move"]++
			continue
		}
		h.rebook(mv)
		h.Seen["paid move"]++
	}
	return nil
}

// rebook transfers a moved booking's check-ins to its new tickets. A check-in that already names a new seat belongs to an
// earlier, cancelled ticket, and is dropped.
func (h *House) rebook(mv *move) {
	h.bookings[mv.booking].tickets = mv.has
	var counting []checkin
	for _, c := range h.checkins {
		from := slices.IndexFunc(mv.pairs, func(p boxoffice.Pair) bool { return p.From == c.Code })
		switch {
		case c.Booking != mv.booking:
		case from >= 0:
			c.Code = mv.pairs[from].To
			h.Seen["moved inside"]++
		case slices.ContainsFunc(mv.pairs, func(p boxoffice.Pair) bool { return p.To == c.Code }):
			continue
		}
		counting = append(counting, c)
	}
	h.checkins = counting
}

// followOffers records new offers. No party may get seats before an earlier one that wants as many or fewer.
func (h *House) followOffers() error {
	smallest := ^uint32(0)
	for _, n := range slices.Sorted(maps.Keys(h.parties)) {
		want := h.parties[n]
		p, _ := h.First.Office.Party(0, n)
		if p.Hold == 0 {
			smallest = min(smallest, want.quantity)
			continue
		}
		offer, _ := h.event().HoldInfo(p.Hold)
		if offer.Holder != want.holder || inventory.People(offer.Seats) != want.quantity || want.quantity >= smallest {
			return fmt.Errorf("party %d, %+v, was offered %+v, while an earlier one of %d waits", n, *want, offer, smallest)
		}
		if h.isHeldUp(want) {
			return fmt.Errorf("party %d, %+v, has overtaken the queue %+v", n, *want, h.queue)
		}
		if want.behind > 0 {
			h.Seen["offered after the queue"]++
		}
		h.holds[p.Hold] = h.offerOf(offer.Seats, want.voucher)
		delete(h.parties, n)
		h.Seen["offered"]++
	}
	return nil
}
