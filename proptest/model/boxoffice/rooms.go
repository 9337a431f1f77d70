package boxoffice

import (
	"errors"
	"fmt"

	"github.com/usherhq/usher/proptest/internal/property"
	"github.com/usherhq/usher/raftfsm/command"
	"github.com/usherhq/usher/raftfsm/machine"
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/boxoffice"
	"github.com/usherhq/usher/shard/inventory"
	"github.com/usherhq/usher/shard/opcode"
	"github.com/usherhq/usher/waitroom"
)

// roomHouse is the base of the waiting room models: events behind one room, which has the number 0. Only the replica Second
// archives events and is restored from snapshots.
type roomHouse struct {
	property.Dice
	*twins[*machine.Seats]
	now  int64
	Seen map[string]int
}

var (
	roomKey    = waitroom.NewEntrantKey([32]byte{}) // hashes holders to their ids in the room
	roomLimits = inventory.HoldLimits{Offers: &inventory.OfferRules{HoldSeconds: 60}}
)

// newRoomHouse creates events that have no room yet.
func newRoomHouse(d property.Dice, events, seats, places, perHolder uint32) (*roomHouse, error) {
	h := &roomHouse{Dice: d, twins: newTwins(machine.NewSeats(), newArchivingReplica), now: 1_800_000_000_000, Seen: map[string]int{}}
	chart, plan, err := h.PutChart(h.now, seats, 0, places)
	err = errors.Join(err, h.do(&shard.Upgrade{Version: opcode.Newest}))
	for no := range byte(events) {
		err = errors.Join(err, h.do(&shard.CreateEvent{
			ID: fmt.Sprint("night ", no), Chart: chart, Plan: plan, Epoch: [16]byte{1 + no}, Secret: [32]byte{1 + no}, Meta: []byte("1"),
			Rules: inventory.Rules{Gated: true, PerHolder: perHolder}, Limits: roomLimits,
		}))
	}
	return h, err
}

// addToRoom gives an event the room, whose pace and size hold nobody back.
func (h *roomHouse) addToRoom(event uint32, c waitroom.Config) error {
	c.MaxActive = 1000
	c.NewPerMinute = 1_000_000
	c.FirstUse = 3 * minute
	c.Session = 5 * minute
	return errors.Join(h.do(&waitroom.OpenRoom{ID: "room", Event: event, Config: c}), h.do(&waitroom.AllowRequests{}))
}

func (h *roomHouse) do(c command.Command) error {
	_, err := h.Expect(h.now, nil, c)
	return err
}

// try applies a command that must fail with want, or succeed if want is nil. If a leader would reject the claim from memory,
// without the log, its result must equal the log's.
func (h *roomHouse) try(what string, want error, c command.Envelope) (shard.Result, error) {
	var early shard.Result
	decided := c.IsClaim() && h.Second.Decided(h.now, &c, &early)
	out, err := h.Apply(h.now, c)
	earlyAgrees := early.Err == out.Err && early.Count == out.Count
	switch {
	case err != nil:
		return out, err
	case out.Err != want:
		return out, fmt.Errorf("%s: %+v returns %v, and the model says %v", what, c.Cmd, out.Err, want)
	case decided && !earlyAgrees:
		return out, fmt.Errorf("%s: the leader returns %+v, and the log %+v", what, early, out)
	}
	if want == inventory.ErrTourLimit || want == inventory.ErrPromised {
		h.Seen[what+" refused"]++
		if decided {
			h.Seen["refused from memory"]++
		}
	}
	return out, nil
}

// joinRoom joins with a request for quantity places, or without a request if quantity is 0.
func (h *roomHouse) joinRoom(holder string, quantity uint8) error {
	entrant := waitroom.Entrant{ID: waitroom.HashHolder(&roomKey, holder)}
	if quantity > 0 {
		entrant.Request = (&waitroom.Request{Quantity: quantity, Apart: true}).Pack()
	}
	return h.do(&waitroom.Join{Requests: true, Entrants: []waitroom.Entrant{entrant}})
}

// ticketOf returns a holder's newest queue ticket, whose number is 0 if there is none.
func (h *roomHouse) ticketOf(holder string) (uint32, waitroom.TicketInfo) {
	room := h.Second.Rooms.Room(0)
	n, _ := room.Find(waitroom.HashHolder(&roomKey, holder))
	info, _ := room.Ticket(n, h.now)
	return n, info
}

// liveHolds returns an event's holds, without the expired ones that the replica may still list.
func (h *roomHouse) liveHolds(event uint32) (live []inventory.HoldInfo) {
	e := h.First.State.Event(event)
	for n := e.NextHeld(0); n != 0; n = e.NextHeld(n) {
		if hold, _ := e.HoldInfo(n); hold.Expires > h.now {
			live = append(live, hold)
		}
	}
	return live
}

// someHold returns false if it finds no live hold, or draws one that is being paid, is an unaccepted offer, or is in a bundle.
func (h *roomHouse) someHold(event uint32) (inventory.HoldInfo, bool) {
	live := h.liveHolds(event)
	if len(live) == 0 {
		return inventory.HoldInfo{}, false
	}
	info := property.Pick(h.Dice, live...)
	hold, _ := h.First.State.Event(event).Hold(info.Number)
	return info, !info.Paying && !hold.Pending() && info.Bundle == 0
}

func (h *roomHouse) placesOf(event uint32, holder string) (places uint32) {
	for _, hold := range h.liveHolds(event) {
		if hold.Holder == holder {
			places += inventory.People(hold.Seats)
		}
	}
	e := h.First.State.Event(event)
	for n := uint32(1); n <= e.Bookings(); n++ {
		if e.Booking(n).State == inventory.BookingBooked && string(e.BookingHolder(n)) == holder {
			places += inventory.People(e.BookingSeats(n))
		}
	}
	return places
}

func (h *roomHouse) beginPayment(event, hold uint32) error {
	return h.do(&shard.Pay{Event: event, Hold: hold, Amount: ticketPrice, Currency: euro, Method: []byte("bank")})
}

func (h *roomHouse) latePayment() (c shard.CheckoutInfo, hold inventory.HoldInfo, ok bool) {
	for c := range h.First.State.OpenCheckouts(0) {
		if hold, known := h.First.State.Event(c.Event).HoldInfo(c.Hold); known && c.State == shard.CheckoutLapsed {
			return c, hold, true
		}
	}
	return c, hold, false
}

// captureLate lets a late payment succeed. wantBooked says whether it must get its places.
func (h *roomHouse) captureLate(c *shard.CheckoutInfo, wantBooked bool) error {
	err := h.do(&shard.Settle{Checkout: c.Number, Word: shard.ReportCaptured, Payment: fmt.Append(nil, "pay", c.Number), Amount: c.Amount, Currency: euro})
	if after, _ := h.First.State.Checkout(c.Number); err == nil && (after.Booking != 0) != wantBooked {
		return fmt.Errorf("the late payment is %+v, and the model says booked: %t", after, wantBooked)
	}
	return err
}

func (h *roomHouse) cancelSome(event uint32) error {
	e := h.First.State.Event(event)
	n := e.Bookings() - min(e.Bookings(), uint32(h.Roll(4)))
	if n == 0 || e.Booking(n).State != inventory.BookingBooked {
		return nil
	}
	return h.do(&shard.Cancel{Event: event, Booking: n})
}

// settings returns a change of an event that changes nothing.
func (h *roomHouse) settings(event uint32) *boxoffice.ChangeEvent {
	e := h.First.State.Event(event)
	return &boxoffice.ChangeEvent{Event: event, Meta: e.Meta(), OffsaleAt: e.OffsaleAt(), Rules: e.Rules(), Limits: roomLimits}
}
