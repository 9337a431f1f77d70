package boxoffice

import (
	"errors"
	"fmt"
	"slices"

	"github.com/usherhq/usher/proptest/internal/property"
	"github.com/usherhq/usher/raftfsm/command"
	"github.com/usherhq/usher/raftfsm/machine"
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/inventory"
)

const relayTime = 1_800_000_000_000 // unix ms

// RelayHouse tests the relay of changes between the two groups of a booked bundle, whose commands arrive in any order. Each group has
// the bundle 1, with the booking 1 in the event 0.
type RelayHouse struct {
	property.Dice
	Seen property.Tally

	home, guest relaySide
	inFlight    []func() error
	cancelled   bool // in the home
}

type relaySide struct {
	*twins[*machine.Seats]
	txn    shard.Txn // as this group names the bundle
	other  *relaySide
	unseen bool // the other group has a change that this group's feed has not shown yet
}

func NewRelayHouse(d property.Dice) (*RelayHouse, error) {
	h := &RelayHouse{Dice: d, Seen: property.Tally{}}
	home, homeErr := groupWithEvent(relayTime, 1)
	guest, guestErr := groupWithEvent(relayTime, 1)
	h.home = relaySide{twins: home, txn: shard.Txn{Bundle: 1}, other: &h.guest}
	h.guest = relaySide{twins: guest, txn: shard.Txn{Home: 1, Bundle: 1}, other: &h.home}

	prepare := func(s *relaySide) error {
		return s.do(&shard.Claim{Items: []inventory.Item{{Seats: []uint32{0}}}, TTL: minute, Holder: []byte("ada"), Txn: s.txn})
	}
	parts := []shard.Part{{Hold: 1}, {Group: 2, Hold: 1}}
	return h, errors.Join(homeErr, guestErr,
		h.home.do(&shard.Begin{Wait: 1000, Groups: []uint16{2}}), prepare(&h.home), prepare(&h.guest),
		h.home.do(&shard.Decide{Bundle: 1, Commit: true, TTL: minute, Parts: parts}),
		h.home.do(&shard.Book{Hold: 1, Parts: []int64{0, 0}}),
		h.guest.do(&shard.Resolve{Txn: h.guest.txn, State: shard.BundleBooked, Parts: parts[1:]}),
		h.home.do(&shard.Ack{Bundle: 1, Group: 2, State: shard.BundleBooked}),
	)
}

func (s *relaySide) do(c command.Command) error {
	_, err := s.Expect(relayTime, nil, c)
	return err
}

// position returns where the group's feed has its record.
func (s *relaySide) position() uint64 { return s.Second.State.Event(0).Booking(1).Seq }

// revision returns what the group's leader finds to relay.
func (s *relaySide) revision() shard.Revision {
	for _, b := range s.Second.State.BusyBundles(nil) {
		return b.Revision
	}
	return shard.Revision{}
}

func (h *RelayHouse) Actions() map[string]func() error {
	return map[string]func() error{
		"change": h.change, "drive": h.drive, "deliver": h.deliver, "deliver too": h.deliver, "cancel": h.cancel,
		"restart": func() error { return h.someSide().Restart() },
	}
}

func (h *RelayHouse) someSide() *relaySide { return property.Pick(h.Dice, &h.home, &h.guest) }

// change does what a change of the order does in the home, and what a check-in does in the other group.
func (h *RelayHouse) change() error {
	if h.cancelled {
		return nil
	}
	side := h.someSide()
	for _, replica := range []*machine.Seats{side.First, side.Second} {
		if side == &h.home {
			replica.State.NoteOrder(relayTime, 0, 1)
		} else {
			replica.State.NoteChange(relayTime, 0, 1, inventory.ChangeCheckedIn)
		}
	}
	side.other.unseen = true
	return nil
}

func (h *RelayHouse) drive() error {
	from := h.someSide()
	if revision := from.revision(); revision.Seq != 0 {
		h.inFlight = append(h.inFlight, func() error { return h.relay(from, revision) })
	}
	return nil
}

func (h *RelayHouse) relay(from *relaySide, revision shard.Revision) error {
	to := from.other
	before := to.position()
	if err := to.do(&shard.Relay{Txn: to.txn, Kind: revision.Kind}); err != nil {
		return err
	}
	keepsCancellation := h.cancelled && to == &h.home
	if hasMoved := to.position() > before; hasMoved == keepsCancellation {
		return fmt.Errorf("the relay has moved the record: %v; it is cancelled: %v", hasMoved, keepsCancellation)
	}
	h.Seen[fmt.Sprint("to a cancelled record: ", keepsCancellation)]++
	to.unseen = false
	h.inFlight = append(h.inFlight, func() error { return h.acknowledge(from, revision) })
	return nil
}

func (h *RelayHouse) acknowledge(from *relaySide, revision shard.Revision) error {
	want := from.revision()
	isNewest := want == revision
	if isNewest {
		want = shard.Revision{}
	}
	h.Seen[fmt.Sprint("the newest change: ", isNewest)]++
	err := from.do(&shard.Relayed{Bundle: 1, Seq: revision.Seq})
	if got := from.revision(); err == nil && got != want {
		err = fmt.Errorf("after the acknowledgement of %+v, %+v is left, want %+v", revision, got, want)
	}
	return err
}

func (h *RelayHouse) deliver() error {
	if len(h.inFlight) == 0 {
		return nil
	}
	i := h.Roll(len(h.inFlight))
	arrive := h.inFlight[i]
	if !property.OneIn(h.Dice, 4) { // otherwise it arrives once more later
		h.inFlight = slices.Delete(h.inFlight, i, i+1)
	}
	return arrive()
}

func (h *RelayHouse) cancel() error {
	if !property.OneIn(h.Dice, 20) {
		return nil
	}
	h.cancelled = true
	return h.home.do(&shard.CancelSeats{Booking: 1})
}

func (h *RelayHouse) Verify() error {
	for _, side := range []*relaySide{&h.home, &h.guest} {
		if side.unseen && !h.cancelled && side.other.revision().Seq == 0 {
			return fmt.Errorf("nobody will relay a change to the group with %+v", side.txn)
		}
	}
	return errors.Join(h.home.Check(), h.guest.Check())
}

func (h *RelayHouse) Thaw() error { return errors.Join(h.home.Thaw(), h.guest.Thaw()) }
