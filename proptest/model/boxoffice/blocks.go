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

const (
	blockSeats  = 6
	blockAreas  = 2
	blockPlaces = 6 // of each area, at first
)

// BlockHouse tests blocks and channels on one event, which has the number 0.
type BlockHouse struct {
	property.Dice
	*twins[*machine.Seats]
	now int64 // unix ms

	blockModel
	Seen map[string]int
}

func NewBlockHouse(d property.Dice) (*BlockHouse, error) {
	h := &BlockHouse{Dice: d, twins: newTwins(machine.NewSeats(), machine.NewSeats), now: 1_800_000_000_000, Seen: map[string]int{}}
	h.channels = map[string]bool{}
	everything := []uint32{0, 1, 2, 3, 4, 5, inventory.AreaCode(0, blockPlaces), inventory.AreaCode(1, blockPlaces)}
	for _, code := range singleCodes(everything) {
		h.spots = append(h.spots, &spot{code: code})
	}
	chart, plan, err := h.PutChart(h.now, blockSeats, 0, blockPlaces, blockPlaces)
	if err == nil {
		_, _, err = h.expect(nil, &shard.CreateEvent{ID: "club:2030-06-01", Chart: chart, Plan: plan, Epoch: [16]byte{1}, Secret: [32]byte{1}, Meta: []byte("1")})
	}
	return h, err
}

// expect applies a command that must fail with want, or succeed if want is nil. done reports a success.
func (h *BlockHouse) expect(want error, c command.Command) (out shard.Result, done bool, err error) {
	if want != nil {
		h.Seen[want.Error()]++
	}
	out, err = h.Expect(h.now, want, c)
	return out, want == nil && err == nil, err
}

// event reads the second replica, which is now and then restored from a snapshot.
func (h *BlockHouse) event() *inventory.Event { return h.Second.State.Event(0) }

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
		var want [4]uint32 // by inventory.Status
		for _, s := range h.where(func(s *spot) bool { return s.code == inventory.AreaCode(area, 1) }) {
			want[s.status()]++
		}
		if a := h.event().Area(int(area)); [4]uint32{a.Free(), a.Held, a.Booked, a.Blocked} != want {
			return fmt.Errorf("area %d is %+v, want these free, held, booked and blocked places: %v", area, a, want)
		}
	}
	return nil
}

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
