package boxoffice

import (
	"errors"
	"fmt"
	"maps"

	"github.com/usherhq/usher/proptest/internal/property"
	"github.com/usherhq/usher/raftfsm/command"
	"github.com/usherhq/usher/raftfsm/machine"
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/inventory"
)

// This file compares blocks and channels with their model. A block takes seats or standing places off sale, and a channel keeps them for
// buyers who know its key. The model calls each single seat or standing place a "spot".
//
// A spot's code is a seat's number, or inventory.AreaCode(area, 1) for any one place of an area. A spot is "off" while it is blocked
// or kept for a channel, and its label gives the channel, the reason and the end. Its owner is the hold or booking that has taken it.

const (
	blockSeats  = 6
	blockAreas  = 2
	blockPlaces = 6 // of each area, at first
)

// BlockHouse is one test run of blocks and channels: two replicas of one event, and a model.
type BlockHouse struct {
	property.Dice
	*twins[*machine.Seats]
	now int64 // unix ms

	blockModel
	Seen map[string]int // how often something has happened, to show that the test reaches it
}

// NewBlockHouse returns a house in which everything is on general sale.
func NewBlockHouse(d property.Dice) (*BlockHouse, error) {
	h := &BlockHouse{Dice: d, twins: newTwins(machine.NewSeats(), machine.NewSeats), now: 1_800_000_000_000, Seen: map[string]int{}}
	h.channels = map[string]bool{}
	everything := []uint32{0, 1, 2, 3, 4, 5, inventory.AreaCode(0, blockPlaces), inventory.AreaCode(1, blockPlaces)} // the seats and both areas
	for _, code := range singleCodes(everything) {
		h.spots = append(h.spots, &spot{code: code})
	}
	chart, plan, err := h.PutChart(h.now, blockSeats, 0, blockPlaces, blockPlaces)
	if err == nil {
		_, _, err = h.expect(nil, &shard.CreateEvent{ID: "club:2030-06-01", Chart: chart, Plan: plan, Epoch: [16]byte{1}, Secret: [32]byte{1}, Meta: []byte("1")})
	}
	return h, err
}

// expect applies a command to both replicas. It must be rejected with want, or succeed if want is nil. done reports a success.
func (h *BlockHouse) expect(want error, c command.Command) (out shard.Result, done bool, err error) {
	if want != nil {
		h.Seen[want.Error()]++
	}
	out, err = h.Expect(h.now, want, c)
	return out, want == nil && err == nil, err
}

// event returns the event as the second replica has it. That replica is now and then restored from a snapshot.
func (h *BlockHouse) event() *inventory.Event { return h.Second.State.Event(0) }

// Verify compares both replicas with the model.
func (h *BlockHouse) Verify() error {
	if err := errors.Join(h.Check(), h.Second.Check()); err != nil {
		return err
	}
	return errors.Join(h.compareSeats(), h.compareAreas(), h.compareLots())
}

func (s *spot) status() inventory.Status {
	switch {
	case s.owner != nil && s.owner.booking != 0:
		return inventory.Booked
	case s.owner != nil:
		return inventory.Held
	case s.off:
		return inventory.Blocked
	}
	return inventory.Available
}

func (h *BlockHouse) compareSeats() error {
	e := h.event()
	for _, s := range h.spots[:blockSeats] {
		label := inventory.Label{Channel: e.KeptFor(s.code), Reason: e.Reason(s.code), Until: e.Until(s.code)}
		if e.Status(s.code) != s.status() || label != s.label {
			return fmt.Errorf("seat %d has status %d and %+v, want %d and %+v", s.code, e.Status(s.code), label, s.status(), s.label)
		}
	}
	return nil
}

func (h *BlockHouse) compareAreas() error {
	for area := range uint32(blockAreas) {
		var want [4]uint32 // the number of places, by inventory.Status
		for _, s := range h.where(func(s *spot) bool { return s.code == inventory.AreaCode(area, 1) }) {
			want[s.status()]++
		}
		if a := h.event().Area(int(area)); [4]uint32{a.Free(), a.Held, a.Booked, a.Blocked} != want {
			return fmt.Errorf("area %d is %+v, want these free, held, booked and blocked places: %v", area, a, want)
		}
	}
	return nil
}

// compareLots compares the lots: the places of an area that are off general sale with the same channel, reason and end.
func (h *BlockHouse) compareLots() error {
	type key struct {
		code  uint32
		label inventory.Label
		taken bool
	}
	got := map[key]uint32{}
	want := map[key]uint32{}
	for _, lot := range h.event().Lots() {
		if !lot.Ended {
			got[key{inventory.AreaCode(lot.Area, 1), lot.Label, false}] += lot.Free
			got[key{inventory.AreaCode(lot.Area, 1), lot.Label, true}] += lot.Taken
		}
	}
	for _, s := range h.where(func(s *spot) bool { return s.off && isPlace(s.code) }) {
		want[key{s.code, s.label, s.owner != nil}]++
	}
	maps.DeleteFunc(got, func(_ key, n uint32) bool { return n == 0 })
	if !maps.Equal(got, want) {
		return fmt.Errorf("the lots are %v, want %v", got, want)
	}
	return nil
}
