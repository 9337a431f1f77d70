package boxoffice

import (
	"errors"
	"fmt"

	"github.com/usherhq/usher/proptest/internal/property"
	"github.com/usherhq/usher/raftfsm/machine"
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/boxoffice"
	"github.com/usherhq/usher/shard/inventory"
	"github.com/usherhq/usher/shard/opcode"
)

// importSeats is half the number of orders: order n has the seat n % importSeats, so two orders compete for each.
const importSeats = 12

// ImportHouse tests one group's side of two-phase imports. Attempts overlap, and their commands arrive late or twice.
type ImportHouse struct {
	property.Dice
	*twins[*machine.Seats]
	now  int64 // unix ms
	Seen property.Tally

	oldest    uint64 // the oldest attempt that still sends commands
	orders    [2 * importSeats]importedOrder
	decisions map[uint64]boxoffice.ImportDecision // by attempt
}

type importedOrder struct {
	status  inventory.Status // of its seat, as far as this order goes
	attempt uint64           // that has reserved it, while the status is Held
}

func NewImportHouse(d property.Dice) (*ImportHouse, error) {
	h := &ImportHouse{Dice: d, now: 1_800_000_000_000, Seen: property.Tally{}, oldest: 1, decisions: map[uint64]boxoffice.ImportDecision{}}
	var err error
	h.twins, err = groupWithEvent(h.now, importSeats)
	return h, err
}

// groupWithEvent returns a group of the newest version, whose event has the number 0.
func groupWithEvent(now int64, seats uint32) (*twins[*machine.Seats], error) {
	group := newTwins(machine.NewSeats(), machine.NewSeats)
	_, upgradeErr := group.Expect(now, nil, &shard.Upgrade{Version: opcode.Newest})
	chart, plan, chartErr := group.PutChart(now, seats, 0)
	_, err := group.Expect(now, nil, &shard.CreateEvent{ID: "club:2030-06-01", Chart: chart, Plan: plan, Epoch: [16]byte{1}, Secret: [32]byte{1}, Meta: []byte("1")})
	return group, errors.Join(upgradeErr, chartErr, err)
}

func (h *ImportHouse) Actions() map[string]func() error {
	return map[string]func() error{"reserve": h.reserve, "reserve too": h.reserve, "settle": h.settle, "time passes": h.wait, "restart": h.Restart}
}

func (h *ImportHouse) someAttempt() uint64 { return h.oldest + uint64(h.Roll(3)) }

func bookingOfOrder(no uint32) boxoffice.ImportedBooking {
	return boxoffice.ImportedBooking{
		Seats: []uint32{no % importSeats}, Holder: []byte("old"), Order: boxoffice.Order{Reference: fmt.Sprint("order-", no)},
		Step: boxoffice.ImportReserve, OrderNo: no,
	}
}

func (h *ImportHouse) statusOf(seat uint32) inventory.Status {
	return max(h.orders[seat].status, h.orders[seat+importSeats].status) // one of them is Available, which is 0
}

func (h *ImportHouse) reserve() error {
	no := uint32(h.Roll(len(h.orders)))
	order := &h.orders[no]
	attempt := h.someAttempt()
	want := uint64(boxoffice.ImportReserved)
	switch {
	case order.status == inventory.Booked:
		want = boxoffice.ImportKnown
	case order.status == inventory.Held && order.attempt != attempt:
		want = boxoffice.ImportBusy
	case order.status == inventory.Held:
		h.Seen["reserved twice"]++
	case h.statusOf(no%importSeats) != inventory.Available:
		want = boxoffice.ImportNew // without a hold
	default:
		*order = importedOrder{inventory.Held, attempt}
	}
	h.Seen[fmt.Sprint("result ", want)]++

	c := &boxoffice.ImportBookings{Items: []boxoffice.ImportedBooking{bookingOfOrder(no)}, Attempt: boxoffice.ImportAttempt{ID: attempt, Home: 1}}
	out, err := h.Expect(h.now, nil, c)
	if err == nil && out.Granted[0].Token != want {
		err = fmt.Errorf("attempt %d gets %+v for order %d, want the result %d", attempt, out.Granted[0], no, want)
	}
	return err
}

// settle proposes a random decision, of which only an attempt's first counts.
func (h *ImportHouse) settle() error {
	c := &boxoffice.SettleImport{Attempt: h.someAttempt(), Commit: property.OneIn(h.Dice, 2)}
	refusesOdd := property.OneIn(h.Dice, 2)
	for no := uint32(1); refusesOdd && int(no) < len(h.orders); no += 2 {
		c.Refused = append(c.Refused, no)
	}
	decision, isDecided := h.decisions[c.Attempt]
	if !isDecided {
		decision = c.ImportDecision
		h.decisions[c.Attempt] = decision
	}

	for no, order := range h.orders {
		if order.attempt != c.Attempt {
			continue
		}
		h.orders[no] = importedOrder{}
		isRefused := len(decision.Refused) > 0 && no%2 == 1
		if decision.Commit && !isRefused {
			h.orders[no].status = inventory.Booked
		}
		if decision.Commit != c.Commit {
			h.Seen["overruled"]++
		}
	}
	if c.Attempt == h.oldest {
		h.oldest++
	}
	_, err := h.Expect(h.now, nil, c)
	return err
}

// wait shows that a reservation never expires.
func (h *ImportHouse) wait() error {
	h.now += 90 * minute
	_, err := h.Expect(h.now, nil, &shard.Expire{Limit: shard.ExpireLimit})
	return err
}

func (h *ImportHouse) Verify() error {
	for no, order := range h.orders {
		booking := bookingOfOrder(uint32(no))
		reservedBy, _ := h.Second.Office.ReservedBy(0, &booking)
		isKnown := h.Second.Office.Known(0, &booking).Booking != 0
		seat := h.Second.State.Event(0).Status(booking.Seats[0])
		if reservedBy.ID != order.attempt || isKnown != (order.status == inventory.Booked) || seat != h.statusOf(booking.Seats[0]) {
			return fmt.Errorf("order %d is reserved by %d, booked: %v, and its seat has status %d; the model has %+v", no, reservedBy.ID, isKnown, seat, order)
		}
	}
	return h.Check()
}
