package boxoffice

import (
	"bytes"
	"crypto/sha256"
	"encoding/binary"
	"errors"
	"fmt"

	"github.com/usherhq/usher/proptest/internal/property"
	"github.com/usherhq/usher/raftfsm/command"
	"github.com/usherhq/usher/raftfsm/command/commandtest"
	"github.com/usherhq/usher/raftfsm/machine"
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/inventory"
	"github.com/usherhq/usher/shard/seating"
)

// twins are two replicas of one group that get the same commands. The second is now and then restored from its snapshot, and may
// evict events to its archive. The two must never differ.
type twins[M machine.Machine] struct {
	property.Freezer // holds the first replica's frozen copy from the last restart
	First, Second    M
	Keys             uint32

	newSecond func() M
	due       [2]shard.DueCache // by replica; like a leader's, it survives a restore
}

func newTwins[M machine.Machine](first M, newSecond func() M) *twins[M] {
	return &twins[M]{First: first, Second: newSecond(), newSecond: newSecond}
}

// Apply sends a command through a log entry to both replicas. A rejection is in the result, not the error.
func (p *twins[M]) Apply(now int64, c command.Envelope) (shard.Result, error) {
	if !commandtest.Fits(c) {
		return shard.Result{}, fmt.Errorf("%T%+v cannot be proposed", c.Cmd, c.Cmd)
	}
	entry := commandtest.Entry(now, []command.Envelope{c})
	var results [2]command.Result
	for i, m := range []M{p.First, p.Second} {
		stamp, cmds, err := commandtest.ReadEntry(entry)
		if err != nil {
			return shard.Result{}, err
		}
		if !m.Apply(m.Advance(stamp), &cmds[0], &results[i]) {
			return shard.Result{}, fmt.Errorf("the machine does not know %T", c.Cmd)
		}
		if err := checkDue(m, &p.due[i]); err != nil {
			return shard.Result{}, fmt.Errorf("replica %d after %T: %w", i+1, c.Cmd, err)
		}
	}
	a := results[0].Result
	b := results[1].Result
	if fmt.Sprint(a.Err) != fmt.Sprint(b.Err) || a.Number != b.Number || a.Count != b.Count {
		return a, fmt.Errorf("%T: one replica returns %+v, the other %+v", c.Cmd, a, b)
	}
	return a, nil
}

func (p *twins[M]) Expect(now int64, want error, c command.Command) (shard.Result, error) {
	out, err := p.Apply(now, command.Envelope{Cmd: c})
	if err == nil && !errors.Is(out.Err, want) {
		err = fmt.Errorf("%T%+v returns %v, and the model says %v", c, c, out.Err, want)
	}
	return out, err
}

func (p *twins[M]) Check() error {
	if a, b := p.First.Digest(), p.Second.Digest(); a != b {
		return fmt.Errorf("the replicas differ: %016x and %016x", a, b)
	}

	// The second replica may have been restored, or have evicted events, since Apply checked its due times.
	return errors.Join(p.First.Check(), checkDue(p.Second, &p.due[1]))
}

// checkDue compares the cached due times with a walk over all events.
func checkDue(replica machine.Machine, cache *shard.DueCache) error {
	m, ok := replica.(*machine.Seats)
	if !ok {
		return nil
	}
	now := m.Now()
	want := shard.DueTimes{Seats: m.State.NextDue(), Rooms: now, Office: m.Office.NextDue()}
	if !m.Rooms.Due(now) {
		want.Rooms = max(m.Rooms.NextDue(now), now+1)
	}
	if got := m.NextDue(cache, now); got != want {
		return fmt.Errorf("at %d the cached due times are %+v, want %+v", now, got, want)
	}
	return nil
}

// Restart restores the second replica from its snapshot, which must equal that of the first.
func (p *twins[M]) Restart() error {
	var first, second bytes.Buffer
	_, errA := p.First.Freeze().WriteTo(&first)
	_, errB := p.Second.Freeze().WriteTo(&second)

	if err := errors.Join(errA, errB, p.Thaw(), p.Keep(bytes.NewReader(first.Bytes()), p.First.Freeze())); err != nil {
		return err
	}
	if !bytes.Equal(first.Bytes(), second.Bytes()) && !bytes.Equal(first.Bytes(), withoutEviction(second.Bytes())) {
		return errors.New("the snapshots of the replicas differ")
	}
	p.Second = p.newSecond()
	if err := p.Second.Restore(&second); err != nil {
		return err
	}
	return p.Second.Check() // a restore copies evicted events without checking them
}

// withoutEviction rewrites a shard group's snapshot as a replica that evicts nothing would write it. It returns nil after an error.
func withoutEviction(snapshot []byte) []byte {
	m := machine.NewSeats()
	if m.Restore(bytes.NewReader(snapshot)) != nil {
		return nil
	}
	var again bytes.Buffer
	_, _ = m.Freeze().WriteTo(&again) // a truncated snapshot fails the caller's comparison
	return again.Bytes()
}

func (p *twins[M]) NewKey() (k inventory.Key) {
	p.Keys++
	binary.BigEndian.PutUint32(k.Hash[:], p.Keys)
	return k
}

// PutChart stores a chart with one row of seats and areas of these capacities, and its plan. originalSeats is how many seats the
// event began with, or 0 for a new event.
func (p *twins[M]) PutChart(now int64, seats, originalSeats uint32, capacities ...uint32) (chart, plan [32]byte, err error) {
	spec := seating.PlanSpec{Categories: 1, Sections: 1}
	for _, n := range capacities {
		spec.Areas = append(spec.Areas, seating.PlanArea{Capacity: n})
	}
	var numbers []uint32
	for i := range seats {
		spec.Seats = append(spec.Seats, seating.PlanSeat{Row: i == 0, X: int32(i) * 10})
		numbers = append(numbers, i)
	}
	if originalSeats > 0 {
		spec.Numbers = seating.NumbersOf(originalSeats, numbers)
	}
	return p.putPlan(now, fmt.Append(nil, "chart ", seats, capacities), &spec)
}

// putPlan stores a chart, for which any distinct text will do, and its plan. Each must fit one chunk.
func (p *twins[M]) putPlan(now int64, text []byte, spec *seating.PlanSpec) (chart, plan [32]byte, err error) {
	seats := uint32(len(spec.Seats))
	var sums [2][32]byte
	for i, doc := range [][]byte{text, spec.Encode()} {
		sums[i] = sha256.Sum256(doc)
		if _, err := p.Expect(now, nil, &shard.ChartChunk{Sum: sums[i], Blob: sums[i], Seats: seats, Size: uint32(len(doc)), Data: doc}); err != nil {
			return chart, plan, err
		}
	}
	return sums[0], sums[1], nil
}
