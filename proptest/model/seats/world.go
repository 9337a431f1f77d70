package seats

import (
	"crypto/sha256"
	"errors"
	"fmt"
	"math/rand/v2"

	"github.com/usherhq/usher/proptest/internal/property"
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/inventory"
	"github.com/usherhq/usher/shard/seating"
)

const runStart = int64(1_700_000_000_000)

func NewRun(d property.Dice) (*Run, error) {
	x := newRun(d)
	x.highest = make(map[string]uint64)
	return x, x.addEvents()
}

// newRun returns a run without events. It restores backups only if the caller creates x.highest, because a restore would break a
// larger simulation that includes the run.
func newRun(d property.Dice) *Run {
	return &Run{Dice: d, m: NewModel(), state: shard.New(), now: runStart, stamp: runStart}
}

func (x *Run) addEvents() error {
	x.oldBookings = property.Pick(x.Dice, 0, 0, 0, 2, 6)
	err := x.addHouse(0, 2)
	if more := x.Roll(3); err == nil && more > 0 {
		err = x.addPlain(2)
		if err == nil && more > 1 {
			err = x.addHouse(3, 1)
		}
	}
	return err
}

// newGroup creates one of several groups, whose leader's clock is ahead by that many milliseconds.
func newGroup(d property.Dice, ahead int64, nights int) (*Run, error) {
	x := newRun(d)
	x.bundlesByCaller = true
	x.stamp = runStart + ahead
	return x, x.addHouse(0, nights)
}

func (x *Run) putChart(id byte, seats uint32, doc []byte) ([32]byte, error) {
	chart := &shard.ChartChunk{Sum: [32]byte{id}, Blob: sha256.Sum256(doc), Seats: seats, Size: uint32(len(doc)), Data: doc}
	return chart.Sum, x.Do(chart)
}

// addPlain creates an event without a plan, as older versions did.
func (x *Run) addPlain(i int) error {
	chart, err := x.putChart(byte(i+1), uint32(6+x.Roll(35)), fmt.Append(nil, "chart ", i))
	return errors.Join(err, x.addEvent(i, chart, [32]byte{}, inventory.Rules{PerHolder: property.Pick[uint32](x.Dice, 0, 0, 0, 5)}))
}

// addHouse creates events with one random plan, numbered from i.
func (x *Run) addHouse(i, nights int) error {
	spec := drawHouse(uint64(x.Roll(1 << 12)))
	chart, err := x.putChart(byte(i+1), uint32(len(spec.Seats)), fmt.Append(nil, "chart ", i))
	plan, err2 := x.putChart(byte(i+101), uint32(len(spec.Seats)), spec.Encode())
	err = errors.Join(err, err2)
	for n := range nights {
		rules := inventory.Rules{
			PerHolder: property.Pick[uint32](x.Dice, 0, 0, 0, 8, 4), Orphans: property.Pick(x.Dice, seating.OrphansAllow, seating.OrphansAllow, seating.OrphansAvoid, seating.OrphansForbid),
			Gated: property.OneIn(x.Dice, 6),
		}
		err = errors.Join(err, x.addEvent(i+n, chart, plan, rules))
	}
	return err
}

func (x *Run) addEvent(i int, chart, plan [32]byte, rules inventory.Rules) error {
	create := &shard.CreateEvent{
		ID: fmt.Sprintf("venue-%d:2026-01-01", i), Chart: chart, Epoch: [16]byte{1}, Secret: [32]byte{2},
		MaxKeys: property.Pick[uint32](x.Dice, 0, 0, 4, 9), Meta: []byte("{}"), Plan: plan, Rules: rules,
	}
	if property.OneIn(x.Dice, 5) {
		create.OnsaleAt = runStart + 2_000
	}
	if property.OneIn(x.Dice, 6) {
		create.OffsaleAt = runStart + property.Pick[int64](x.Dice, 60_000, 600_000, 3_600_000)
	}
	if property.OneIn(x.Dice, 3) {
		create.TokenBase = inventory.MaxToken / 2
	}
	return x.Do(create)
}

// drawHouse returns a small random plan. It has its own random numbers, because a plan needs too many for a fuzzer's input.
func drawHouse(seed uint64) *seating.PlanSpec {
	r := rand.New(rand.NewPCG(seed, 7))
	s := &seating.PlanSpec{Categories: 2, Sections: 2, FocalX: r.Int32N(12), FocalY: r.Int32N(4)}
	for range r.IntN(3) {
		s.Areas = append(s.Areas, seating.PlanArea{Capacity: 1 + r.Uint32N(9), Category: uint16(r.IntN(2))})
	}
	special := r.IntN(3)
	for y := range 1 + r.IntN(4) {
		seat := seating.PlanSeat{Y: int32(y), Section: uint16(r.IntN(2))}
		for x := range 3 + r.IntN(8) {
			seat.Row = x == 0

			// One seat in five stands two units from its neighbour instead of one.
			seat.X = seat.X + 1 + r.Int32N(5)/4
			seat.Aisle = x > 0 && r.IntN(6) == 0
			if r.IntN(5) == 0 {
				seat.Category = uint16(r.IntN(2))
			}
			seat.Accessible = r.IntN(9) < special
			seat.Companion = r.IntN(9) < special
			s.Seats = append(s.Seats, seat)
		}
	}
	return s
}
