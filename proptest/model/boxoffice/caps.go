package boxoffice

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"slices"

	"github.com/usherhq/usher/proptest/internal/property"
	"github.com/usherhq/usher/raftfsm/command"
	"github.com/usherhq/usher/raftfsm/machine"
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/boxoffice"
	"github.com/usherhq/usher/shard/inventory"
)

// CapHouse tests ticket types with dates and caps. The empty name is the default type, which has no limit. It embeds a House for
// its replicas, clock and provider, but uses none of its steps.
type CapHouse struct {
	*House
	limits  inventory.TypeLimits
	granted map[uint32][]string // the type of each ticket, by hold, including holds that have ended
	wishes  map[uint32][]string // the types that each party on the waiting list wants
	sales   map[uint32]*sale    // by booking, unless that is cancelled
}

// sale is the model of a booking's ticket types.
type sale struct {
	types   []string // by index; empty once a ticket is cancelled or resold
	move    uint32   // the number of the exchange whose payment is open, or 0
	pending []string // the types after that move; nil if it can no longer succeed
}

func NewCapHouse(d property.Dice) (*CapHouse, error) {
	house, err := NewHouse(d)
	if err != nil {
		return nil, err
	}
	h := &CapHouse{House: house, granted: map[uint32][]string{}, wishes: map[uint32][]string{}, sales: map[uint32]*sale{}}
	return h, h.do(&shard.Upgrade{Version: shard.TaxVersion})
}

func (h *CapHouse) Actions() map[string]func() error {
	return map[string]func() error{
		"claim": h.claimTypes, "claim too": h.claimTypes, "claim again": h.claimTypes, "change a hold": h.changeHold, "end a hold": h.payOrRelease,
		"end a hold too": h.payOrRelease, "provider": h.answerOne, "import": h.importTypes, "join": h.joinWithTypes, "exchange": h.exchange,
		"exchange too": h.exchange, "end a ticket": h.endTicket, "take back": h.withdraw, "limits": h.changeLimits, "time passes": h.advanceTime,
		"restart": h.Restart,
	}
}

func countType(types []string, name string) (n int) {
	for _, t := range types {
		if t == name {
			n++
		}
	}
	return n
}

// issued returns how many tickets count against a type's cap. An exchange whose payment is open may go either way, so its booking
// counts with the larger number.
func (h *CapHouse) issued(name string) (n int) {
	for hold, types := range h.granted {
		if h.isHeld(hold) {
			n += countType(types, name)
		}
	}
	for _, s := range h.sales {
		n += max(countType(s.types, name), countType(s.pending, name))
	}
	return n
}

const (
	datesAndCaps = true
	capsOnly     = false
)

// predict returns the outcome for a buyer who gives up the types in has for those in wanted. In a rejection, Number is the index
// of the violated limit, and for a cap Count is how many tickets are left.
func (h *CapHouse) predict(wanted, has []string, dated bool) inventory.Outcome {
	for i, l := range h.limits {
		gain := countType(wanted, l.Name) - countType(has, l.Name)
		left := max(int(l.Tickets)-h.issued(l.Name), 0)
		hasEnded := l.Until != 0 && h.now >= l.Until
		isOffSale := h.now < l.From || hasEnded
		switch {
		case gain > 0 && dated && isOffSale:
			return inventory.Outcome{Err: boxoffice.ErrTypeNotOnSale, Number: uint32(i)}
		case gain > left && l.Tickets != 0:
			return inventory.Outcome{Err: boxoffice.ErrTypeSoldOut, Number: uint32(i), Count: uint32(left)}
		}
	}
	return inventory.Outcome{}
}

// try applies a command that must have the predicted outcome, and calls done after a success.
func (h *CapHouse) try(want inventory.Outcome, c command.Envelope, done func(out *shard.Result)) error {
	out, err := h.Apply(h.now, c)
	switch {
	case err != nil:
		return err
	case !isPredicted(out.Outcome, want):
		return fmt.Errorf("%T returns %+v, and the model says %+v", c.Cmd, out.Outcome, want)
	case want.Err != nil:
		h.Seen[fmt.Sprintf("%T: %v", c.Cmd, want.Err)]++
	default:
		done(&out)
	}
	h.noteSales()
	return h.noteOffers()
}

func isPredicted(got, want inventory.Outcome) bool {
	if want.Err == nil {
		return got.Err == nil
	}
	return got.Err == want.Err && got.Number == want.Number && got.Count == want.Count
}

func (h *CapHouse) do(c command.Command) error {
	return h.try(inventory.Outcome{}, command.Envelope{Cmd: c}, func(*shard.Result) {})
}

// noteSales reads sales, resales, moves and cancellations from the replica. They are taken on trust, because House tests them.
func (h *CapHouse) noteSales() {
	for e := h.event(); h.records < e.Bookings(); h.records++ {
		b := e.Booking(h.records + 1)
		paid, _ := h.First.State.Checkout(b.Checkout)
		if types, ok := h.granted[cmp.Or(paid.Hold, b.Hold)]; ok { // otherwise it pays for a move
			h.sales[h.records+1] = &sale{types: slices.Clone(types)}
		}
	}

	for n, s := range h.sales {
		h.notePaidExchange(s)
		h.noteResales(n, s)
		if h.event().Booking(n).State != inventory.BookingBooked {
			delete(h.sales, n)
		}
	}
}

func (h *CapHouse) notePaidExchange(s *sale) {
	move, ok := h.First.Office.Move(s.move)
	if !ok || move.State == boxoffice.MovePaying {
		return
	}
	if move.State == boxoffice.MoveDone {
		s.types = s.pending
		h.Seen["paid exchange"]++
	}
	s.move = 0
	s.pending = nil
}

func (h *CapHouse) noteResales(booking uint32, s *sale) {
	for _, r := range h.First.Office.Resales(0, booking) {
		i := r.Ticket - 1 // tickets are numbered from 1
		if r.Status != boxoffice.ResaleSold || s.types[i] == "" {
			continue
		}
		s.types[i] = ""
		if s.pending != nil {
			s.pending[i] = ""
		}
		h.Seen["resold"]++
	}
}

// noteOffers checks and records new offers. A party must get each type that it asked for while the limits allow it, and otherwise
// the default type, with TypesLost set.
func (h *CapHouse) noteOffers() error {
	offered := map[uint32]boxoffice.Party{} // by hold
	for n := range h.wishes {
		if p, _ := h.First.Office.Party(0, n); p.Hold != 0 {
			offered[p.Hold] = p
		}
	}

	for _, hold := range slices.Sorted(maps.Keys(offered)) {
		p := offered[hold]
		lost := false
		types := h.wishes[p.Number]
		for i := range types {
			if h.predict(types[:i+1], nil, datesAndCaps).Err != nil {
				types[i] = ""
				lost = true
				h.Seen["offered without a type"]++
			}
		}
		if got := h.First.Office.PriceTerms(0, hold).Types; p.TypesLost != lost || !slices.Equal(got, typeTerms(types).Types) {
			return fmt.Errorf("party %d is offered %v (types lost: %t), want %q", p.Number, got, p.TypesLost, types)
		}
		h.granted[hold] = types
		delete(h.wishes, p.Number)
	}
	return nil
}

// Verify reads both replicas, because the digest that Check compares does not cover the counts of issued tickets.
func (h *CapHouse) Verify() error {
	var want []uint32
	for _, l := range h.limits {
		want = append(want, uint32(h.issued(l.Name)))
	}
	for i, m := range []*machine.Seats{h.First, h.Second} {
		if limits, got := m.State.Event(0).TypeLimits(), m.Office.TicketsIssued(0); !slices.Equal(limits, h.limits) || !slices.Equal(got, want) {
			return fmt.Errorf("replica %d counts %v tickets of %v, want %v of %v", i+1, got, limits, want, h.limits)
		}
	}
	return h.Check()
}

// Thaw completes all payments and cancels the event, after which no ticket may count.
func (h *CapHouse) Thaw() error {
	err := errors.Join(h.answerAll(), h.Verify(), h.do(&boxoffice.CancelEvent{Reason: "storm", Refund: true}))
	h.granted = nil
	h.sales = nil
	return errors.Join(err, h.Verify(), h.twins.Thaw())
}
