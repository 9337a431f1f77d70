package rooms

import (
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
	"slices"

	"github.com/usherhq/usher/proptest/internal/property"
	"github.com/usherhq/usher/waitroom"
)

func (x *Run) wait() error {
	to := x.now

	// Case 1 waits for about the window of the limit on admissions.
	switch x.Roll(16) {
	case 0:
		to += 3_600_000 * int64(1+x.Roll(30))
	case 1:
		to += 59_800 + int64(x.Roll(400))
	case 2, 3, 4, 5:
		to = x.moment() + int64(x.Roll(3)) - 1
	case 6, 7, 8:
		to += int64(x.Roll(5_000))
	default:
		to += int64(x.Roll(300))
	}
	x.now = max(x.now, to)
	x.beginEntry()
	return nil
}

// moment returns one of the next three times at which a deadline ends, a room opens, or an admission is a
// minute old.
func (x *Run) moment() int64 {
	var at []int64
	for _, m := range x.models {
		at = append(at, m.Cfg.OpensAt)
		for _, t := range m.Tickets {
			at = append(at, t.Deadline)
		}
		for _, t := range m.Admissions {
			at = append(at, t+60_000)
		}
	}
	at = slices.DeleteFunc(at, func(t int64) bool { return t < x.now })
	if len(at) == 0 {
		return x.now
	}
	slices.Sort(at)
	return at[x.Roll(min(3, len(at)))]
}

func (x *Run) step() error { return x.stepBy(property.Pick(x.Dice, 1, 1, 2, 5, 30, 200)) }

// stepBy does at most limit items of each kind of timed work. The model copies from the real room how many positions of a draw a
// step reveals, so stepBy only checks that the draw ends.
func (x *Run) stepBy(limit int) error {
	type result struct {
		admitted uint32
		more     bool
	}
	x.beginEntry()
	defer func() {
		x.shares = 0
		x.stock.Busy = false
	}()

	// A shared step divides an entry's budget for offers among the rooms that are due and have requests.
	step := &waitroom.Admit{Limit: uint32(limit)}
	if x.Roll(4) > 0 { // with many rooms StepShared would divide limit too, but a run never has that many
		step.Shared = true
		takesNoShare := func(m *Model) bool { return !m.due(x.now) || len(m.requests()) == 0 }
		x.shares = len(slices.DeleteFunc(slices.Clone(x.models), takesNoShare))
	}

	// A third of the runs step like a cluster from before waitroom.EntropyVersion.
	if x.models[0].Seed[3]%3 > 0 {
		x.entropies++
		binary.BigEndian.PutUint64(step.Entropy[:], x.entropies)
	}

	a, b := both(x, func(rs *waitroom.Rooms) result { got := rs.Apply(x.now, step); return result{got.Count, got.More} })
	want := result{}
	for i, m := range x.models {
		drawing := m.Phase == waitroom.Drawing
		want.admitted += uint32(m.Step(x.now, limit, max(m.Drawn, x.countDrawn(m)), step.Entropy))
		want.more = want.more || m.due(x.now)
		if drawing {
			x.steps[i]++
		}
		if m.Phase == waitroom.Drawing && x.steps[i] > 2*len(m.Tickets)+2 {
			return fmt.Errorf("the draw does not end: after %d steps only %d of %d have a place", x.steps[i], m.Drawn, len(m.Order))
		}
	}
	agrees := func(got result) bool {
		missesWork := want.more && !got.more // the real rooms may report more work than the model, but not less
		return got.admitted == want.admitted && !missesWork
	}
	if !agrees(a) || !agrees(b) {
		return fmt.Errorf("%d admitted, on the replica %d; more is due: %v, on the replica %v; model %v", a.admitted, b.admitted, a.more, b.more, want)
	}
	return nil
}

// countDrawn returns how many participants of the draw have an ordinal in the real room.
func (x *Run) countDrawn(m *Model) (n int) {
	r := x.rooms.Room(m.No)

	// The real room steps first, so the model may not have begun its draw yet. The tickets in the lobby then stand in for m.Listed.
	for i := uint32(1); ; i++ {
		t, ok := r.Ticket(i, x.now)
		if !ok {
			return n
		}
		awaitsDraw := m.DrawAt == 0 && t.State == waitroom.InLobby
		participates := awaitsDraw || slices.Contains(m.Listed, i)
		if participates && t.Ordinal > 0 {
			n++
		}
	}
}

// runUntilIdle does everything that is due, which must end.
func (x *Run) runUntilIdle() error {
	for range 2000 {
		if !x.rooms.Due(x.now) && !x.replica.Due(x.now) {
			for _, m := range x.models {
				if m.due(x.now) {
					return fmt.Errorf("nothing is due, but in the model something is due in room %s", m.ID)
				}
			}
			return nil
		}
		if err := x.stepBy(50); err != nil {
			return err
		}
		if err := x.Verify(); err != nil {
			return err
		}
	}
	return errors.New("after 2000 steps something is still due")
}

// crash restores the waiting rooms or the replica from a snapshot.
func (x *Run) crash() error {
	target := &x.replica
	if x.Roll(3) == 0 {
		target = &x.rooms
	}
	snapshot, err := snapshotOf(*target)
	if err != nil {
		return err
	}
	digest := (*target).Digest()

	// Trailing bytes show whether Restore reads past the end of the snapshot.
	reader := bytes.NewReader(append(slices.Clone(snapshot), "behind it"...))
	*target, err = waitroom.Restore(reader, x.stock, nil, nil)
	if err != nil {
		return err
	}
	(*target).SetSeller(x.stock)
	x.beginEntry()

	x.sawIf(slices.ContainsFunc(x.models[0].Tickets, func(t *Ticket) bool { return t.Offer.Pending }), "snapshot with an offer")
	x.sawIf(slices.ContainsFunc(x.models[0].Tickets, func(t *Ticket) bool { return t.Session != 0 }), "snapshot with a bound session")
	again, err := snapshotOf(*target)
	if err != nil {
		return err
	}
	if !bytes.Equal(again, snapshot) || (*target).Digest() != digest || reader.Len() != len("behind it") {
		return fmt.Errorf("a restored snapshot differs: %d bytes instead of %d, or %d bytes after it were left instead of 9", len(again), len(snapshot), reader.Len())
	}
	return nil
}

func (x *Run) crashInDraw() error {
	for _, m := range x.models {
		if m.Phase == waitroom.Drawing {
			return x.crash()
		}
	}
	return nil
}

func (x *Run) freeze() error { return x.Keep(x.rooms.Freeze(), x.rooms.Freeze()) }

// restore either makes a backup, or returns to the last one and begins a new era.
func (x *Run) restore() error {
	if x.saved == nil || x.Roll(4) > 0 {
		b, err := snapshotOf(x.rooms)
		x.saved = &backup{bytes: b, now: x.now}
		for _, m := range x.models {
			x.saved.m = append(x.saved.m, m.clone())
		}
		return err
	}

	x.eras++
	before := x.epochs()
	x.models = nil
	x.now = max(x.now, x.saved.now)
	x.watch = watch{}
	x.steps = make([]int, len(x.saved.m))
	for _, at := range []**waitroom.Rooms{&x.rooms, &x.replica} {
		rs, err := waitroom.Restore(bytes.NewReader(x.saved.bytes), x.stock, nil, nil)
		if err == nil {
			err = rs.BeginEra([32]byte{byte(x.eras), 1})
		}
		if err != nil {
			return err
		}
		rs.SetSeller(x.stock)
		*at = rs
	}
	x.beginEntry()
	for _, m := range x.saved.m {
		m = m.clone()
		m.Eras = append(m.Eras, uint32(len(m.Tickets)+1))
		x.models = append(x.models, m)
	}
	for epoch := range x.epochs() {
		if before[epoch] {
			return fmt.Errorf("a restore must give every room a new epoch, but one still has %x", epoch)
		}
	}
	return nil
}

func (x *Run) epochs() map[[16]byte]bool {
	all := map[[16]byte]bool{}
	for no := range uint32(x.rooms.Len()) {
		all[x.rooms.Room(no).Info(x.now).Epoch] = true
	}
	return all
}
