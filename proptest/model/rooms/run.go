package rooms

import (
	"encoding/binary"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/usherhq/usher/proptest/internal/property"
	"github.com/usherhq/usher/waitroom"
)

// Run is one random test of waiting rooms. Every action changes the real rooms, their replica and the models, and returns an
// error that says how they differ.
type Run struct {
	property.Dice
	property.Freezer
	group
	rooms    *waitroom.Rooms
	replica  *waitroom.Rooms
	calls    [2][]string // the calls that the rooms and the replica have made to the stock
	presales bool        // the run has presales and rushes; runs without them test long, slow queues

	steps []int
	watch watch
	due   [2]cachedDue
	saved *backup // the last backup, or nil
	eras  int     // the number of restores from a backup

	entropies uint64 // how many steps have had an entropy
}

type backup struct {
	bytes []byte
	m     []*Model
	now   int64
}

// Numbers of the rooms' events: from 0 the nights of a series, from singleEvent single events.
const (
	singleEvent  = 80
	startTime    = int64(1_700_000_000_000)
	seriesNights = 4
)

func NewRun(d property.Dice) (*Run, error) {
	stock := NewStock()
	x := &Run{Dice: d, rooms: waitroom.New(stock), replica: waitroom.New(stock), presales: property.OneIn(d, 3)}
	x.group = group{stock: stock, now: startTime, seen: property.Tally{}, packed: map[waitroom.PackedRequest]waitroom.Request{}}
	x.rooms.SetSeller(stock)
	x.replica.SetSeller(stock)
	c := x.randomRoom("series/run", 0)
	nights := 1 + x.Roll(seriesNights)
	if property.OneIn(d, 6) {
		nights = property.Pick(d, 16, 19, 64)
	}
	for night := range uint32(nights) {
		stock.Ended[night] = nights > seriesNights && !property.OneIn(d, nights/4) // few are on sale, so that the choice matters
		n := *c
		n.Event = night
		if err := x.open(&n); err != nil {
			return x, err
		}
	}
	if x.Roll(2) == 0 {
		return x, nil
	}
	return x, x.open(x.randomRoom("event/one", singleEvent))
}

func (x *Run) randomRoom(id string, event uint32) *waitroom.OpenRoom {
	c := &waitroom.OpenRoom{ID: id, Event: event, Secret: [32]byte{7}, Epoch: [16]byte{1, byte(event)}}
	binary.LittleEndian.PutUint32(c.Seed[3:], uint32(x.Roll(1<<16)))
	c.Config = waitroom.Config{
		MaxActive: property.Pick[uint32](x.Dice, 1, 3, 8, 30, 1000), NewPerMinute: property.Pick[uint32](x.Dice, 1, 7, 60, 61, 600, 6000),
		FirstUse: property.Pick[int64](x.Dice, 1, 900, 5_000, 120_000), Session: property.Pick[int64](x.Dice, 1, 2_000, 20_000, 600_000),
		OpensAt: property.Pick[int64](x.Dice, 0, startTime, startTime+500, startTime+20_000), Lobby: x.Roll(4) > 0, Auto: x.Roll(2) == 0, Invited: x.Roll(4) == 3,
	}
	c.Config.Standalone = !x.presales && property.OneIn(x.Dice, 5) // an event without seats has no channels
	for _, name := range []string{"gold", "platinum", "vip"}[:x.Roll(4)] {
		ratio := property.Pick(x.Dice, [2]uint16{1, 1}, [2]uint16{3, 1}, [2]uint16{2, 3}, [2]uint16{7, 5}, [2]uint16{13, 4}, [2]uint16{1000, 1}, [2]uint16{1, 1000})
		c.Config.Tiers = append(c.Config.Tiers, waitroom.Tier{Name: name, General: ratio[0], Lane: ratio[1]})
	}
	return c
}

func (x *Run) open(c *waitroom.OpenRoom) error {
	no, err := x.rooms.Open(x.now, c)
	no2, err2 := x.replica.Open(x.now, c)
	want, wantErr := x.openModel(c)
	if no != want || no2 != want || err != wantErr || err2 != wantErr {
		return fmt.Errorf("opening room %s for event %d returned room %d (error: %v), on the replica %d (%v), model %d (%v)", c.ID, c.Event, no, err, no2, err2, want, wantErr)
	}
	return nil
}

func (x *Run) openModel(c *waitroom.OpenRoom) (uint32, error) {
	for _, m := range x.models {
		if !slices.Contains(m.Events, c.Event) {
			continue
		}
		if m.ID != c.ID {
			return 0, waitroom.ErrBadRequest
		}
		return m.No, nil
	}
	for _, m := range x.models {
		if m.ID == c.ID {
			if len(m.Events) == waitroom.MaxNights {
				return 0, waitroom.ErrTooManyNights
			}
			for _, line := range append(m.channelLines(), m) {
				line.Events = append(line.Events, c.Event)
			}
			return m.No, nil
		}
	}
	if c.ID == "" || c.Config.MaxActive == 0 {
		return 0, waitroom.ErrBadRequest
	}
	x.models = append(x.models, newModelRoom(&x.group, c))
	x.steps = append(x.steps, 0)
	return uint32(len(x.models) - 1), nil
}

// both runs a command on the rooms and on the replica. It records their calls to the stock and undoes them, so that the model can
// make the same calls.
func both[T any](x *Run, do func(*waitroom.Rooms) T) (a, b T) {
	x.calls[0] = append(x.calls[0], x.stock.try(func() { a = do(x.rooms) })...)
	x.calls[1] = append(x.calls[1], x.stock.try(func() { b = do(x.replica) })...)
	return a, b
}

// room now and then returns a room that does not exist.
func (x *Run) room() (uint32, *Model) {
	no := x.Roll(len(x.models))
	if x.Roll(40) == 39 {
		return uint32(len(x.models) + no), nil
	}
	return uint32(no), x.models[no]
}

func snapshotOf(rs *waitroom.Rooms) ([]byte, error) { return property.Snapshot(rs.Freeze()) }

func (x *Run) Verify() error {
	for i, calls := range x.calls {
		if !slices.Equal(calls, x.stock.Calls) {
			return fmt.Errorf("copy %d has called its seller for\n%s\nmodel\n%s", i, strings.Join(calls, "\n"), strings.Join(x.stock.Calls, "\n"))
		}
	}
	x.calls = [2][]string{}
	x.stock.Calls = nil
	if a, b := x.rooms.Digest(), x.replica.Digest(); a != b {
		return fmt.Errorf("the rooms and their replica must have the same digest, but have %016x and %016x", a, b)
	}
	for i, rs := range []*waitroom.Rooms{x.rooms, x.replica} {
		if err := rs.Check(); err != nil {
			return fmt.Errorf("copy %d fails its own check: %w", i, err)
		}
		if err := errors.Join(x.compare(rs), x.due[i].check(x, rs)); err != nil {
			return fmt.Errorf("copy %d: %w", i, err)
		}
	}
	return x.watch.check(x)
}
