package blocks

import (
	"bytes"
	"crypto/sha256"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"maps"

	"github.com/usherhq/usher/proptest/chance"
	"github.com/usherhq/usher/raftfsm/command"
	"github.com/usherhq/usher/raftfsm/command/commandtest"
	"github.com/usherhq/usher/raftfsm/machine"
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/inventory"
	"github.com/usherhq/usher/shard/seating"
	"github.com/usherhq/usher/shard/standing"
)

const (
	seats  = 6
	areas  = 2
	places = 6 // of each area, at first
	minute = 60_000
)

// House is a group with one event, and its model.
type House struct {
	chance.Dice
	group, twin *machine.Seats
	now         int64
	keys        uint32 // idempotency keys that were made
	frozen      io.WriterTo
	frozenAs    []byte // its snapshot when it was made

	model
	Seen map[string]int // how often something has happened, to show that the test reaches it
}

// NewHouse returns a house in which everything is on general sale.
func NewHouse(d chance.Dice) (*House, error) {
	h := &House{Dice: d, group: machine.NewSeats(), twin: machine.NewSeats(), now: 1_800_000_000_000, Seen: map[string]int{}}
	h.channels = map[string]bool{}
	for _, code := range each([]uint32{0, 1, 2, 3, 4, 5, inventory.AreaCode(0, places), inventory.AreaCode(1, places)}) {
		h.spots = append(h.spots, &spot{code: code})
	}
	chart, plan, err := h.putChart(places, false)
	if err == nil {
		_, _, err = h.expect(nil, &shard.CreateEvent{ID: "club:2030-06-01", Chart: chart, Plan: plan, Epoch: [16]byte{1}, Secret: [32]byte{1}, Meta: []byte("1")})
	}
	return h, err
}

// putChart stores a chart whose first area has so many places, and its plan. Only the plan of a later chart has numbers.
func (h *House) putChart(capacity uint32, later bool) (chart, plan [32]byte, err error) {
	spec := seating.PlanSpec{Categories: 1, Sections: 1, Areas: []seating.PlanArea{{Capacity: capacity}, {Capacity: places}}}
	var numbers []uint32
	for i := range uint32(seats) {
		spec.Seats, numbers = append(spec.Seats, seating.PlanSeat{Row: i == 0, X: int32(i) * 10}), append(numbers, i)
	}
	if later {
		spec.Numbers = seating.NumbersOf(seats, numbers)
	}
	var sums [2][32]byte
	for i, doc := range [][]byte{fmt.Append(nil, "chart ", capacity), spec.Encode()} {
		sums[i] = sha256.Sum256(doc)
		if _, _, err := h.expect(nil, &shard.ChartChunk{Sum: sums[i], Blob: sums[i], Seats: seats, Size: uint32(len(doc)), Data: doc}); err != nil {
			return chart, plan, err
		}
	}
	return sums[0], sums[1], nil
}

// expect applies a command to both replicas, as it is in the log. It must be rejected with want, or succeed if that is nil, which done
// then says.
func (h *House) expect(want error, c command.Command) (out shard.Result, done bool, err error) {
	entry := commandtest.Entry(h.now, []command.Envelope{{Cmd: c}})
	for _, m := range []*machine.Seats{h.group, h.twin} {
		stamp, cmds, err := commandtest.ReadEntry(entry)
		if err != nil {
			return out, false, err
		}
		var result command.Result
		m.Apply(m.Advance(stamp), &cmds[0], &result)
		if out = result.Result; !errors.Is(out.Err, want) {
			return out, false, fmt.Errorf("%T%+v is answered with %v, and the model says %v", c, c, out.Err, want)
		}
	}
	if want != nil {
		h.Seen[want.Error()]++
	}
	return out, want == nil, nil
}

func (h *House) event() *inventory.Event { return h.twin.State.Event(0) }

func (h *House) newKey() (k inventory.Key) {
	h.keys++
	binary.BigEndian.PutUint32(k.Hash[:], h.keys)
	return k
}

// Verify compares both replicas with the model.
func (h *House) Verify() error {
	if err := errors.Join(h.group.Check(), h.twin.Check()); err != nil {
		return err
	}
	if a, b := h.group.Digest(), h.twin.Digest(); a != b {
		return fmt.Errorf("the replicas differ: %016x and %016x", a, b)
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

func (h *House) compareSeats() error {
	e := h.event()
	for _, s := range h.spots[:seats] {
		label := standing.Label{Channel: e.KeptFor(s.code), Reason: e.Reason(s.code), Until: e.Until(s.code)}
		if e.Status(s.code) != s.status() || label != s.label {
			return fmt.Errorf("seat %d has status %d and %+v, want %d and %+v", s.code, e.Status(s.code), label, s.status(), s.label)
		}
	}
	return nil
}

func (h *House) compareAreas() error {
	for area := range uint32(areas) {
		var want [4]uint32
		for _, s := range h.where(func(s *spot) bool { return s.code == inventory.AreaCode(area, 1) }) {
			want[s.status()]++
		}
		if a := h.event().Area(int(area)); [4]uint32{a.Free(), a.Held, a.Booked, a.Blocked} != want {
			return fmt.Errorf("area %d is %+v, want these free, held, booked and blocked places: %v", area, a, want)
		}
	}
	return nil
}

func (h *House) compareLots() error {
	type key struct {
		code  uint32
		label standing.Label
		taken bool
	}
	has, want := map[key]uint32{}, map[key]uint32{}
	for _, lot := range h.event().Lots() {
		if !lot.Ended {
			has[key{inventory.AreaCode(lot.Area, 1), lot.Label, false}] += lot.Free
			has[key{inventory.AreaCode(lot.Area, 1), lot.Label, true}] += lot.Taken
		}
	}
	for _, s := range h.where(func(s *spot) bool { return s.off && isPlace(s.code) }) {
		want[key{s.code, s.label, s.owner != nil}]++
	}
	if maps.DeleteFunc(has, func(_ key, n uint32) bool { return n == 0 }); !maps.Equal(has, want) {
		return fmt.Errorf("the lots are %v, want %v", has, want)
	}
	return nil
}

// restart replaces the second replica by one that was restored from a snapshot of the first.
func (h *House) restart() error {
	if err := h.Thaw(); err != nil {
		return err
	}
	var b bytes.Buffer
	if _, err := h.group.Freeze().WriteTo(&b); err != nil {
		return err
	}
	h.frozen, h.frozenAs, h.twin = h.group.Freeze(), bytes.Clone(b.Bytes()), machine.NewSeats()
	return h.twin.Restore(&b)
}

// Thaw checks that the state that was frozen last has not changed since.
func (h *House) Thaw() error {
	if h.frozen == nil {
		return nil
	}
	var b bytes.Buffer
	_, err := h.frozen.WriteTo(&b)
	if h.frozen = nil; err == nil && !bytes.Equal(b.Bytes(), h.frozenAs) {
		err = errors.New("a frozen state has changed")
	}
	return err
}
