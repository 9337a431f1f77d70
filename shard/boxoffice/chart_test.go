package boxoffice

import (
	"bytes"
	"errors"
	"slices"
	"testing"

	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/inventory"
	"github.com/usherhq/usher/shard/seating"
)

// putChart gives the group a chart with these numbers for its seats and areas of these capacities. It returns the chart's
// identity and its plan's.
func (w *world) putChart(name byte, count uint32, numbers []uint32, areas ...uint32) (chart, plan [32]byte) {
	w.Helper()
	spec := &seating.PlanSpec{Categories: 1, Sections: 1, Numbers: seating.NumbersOf(count, numbers)}
	for i := range numbers {
		spec.Seats = append(spec.Seats, seating.PlanSeat{Row: i == 0, X: int32(i)})
	}
	for _, capacity := range areas {
		spec.Areas = append(spec.Areas, seating.PlanArea{Capacity: capacity})
	}
	chart = [32]byte{2, name}
	doc := spec.Encode()
	plan = sha(doc)
	for _, c := range []shard.ChartChunk{
		{Sum: chart, Blob: sha([]byte{name}), Seats: uint32(len(numbers)), Size: 1, Data: []byte{name}},
		{Sum: plan, Blob: plan, Seats: uint32(len(numbers)), Size: uint32(len(doc)), Data: doc},
	} {
		if err := w.s.PutChart(&c); err != nil {
			w.Fatal(err)
		}
	}
	return chart, plan
}

// change moves the event to such a chart.
func (w *world) change(name byte, count uint32, numbers []uint32, areas ...uint32) shard.Result {
	w.Helper()
	chart, plan := w.putChart(name, count, numbers, areas...)
	return w.do(&ChangeChart{From: w.s.Event(0).PlanSum(), Chart: chart, Plan: plan, Epoch: [16]byte{name}, Meta: []byte{name}})
}

// checkSeatsAfterRestore verifies that a group restored from a snapshot equals this one.
func (w *world) checkSeatsAfterRestore() {
	w.Helper()
	var b bytes.Buffer
	if _, err := w.s.Freeze().WriteTo(&b); err != nil {
		w.Fatal(err)
	}
	again, err := shard.Restore(&b, nil, 0)
	if err != nil {
		w.Fatal(err)
	}
	if err := again.Check(); err != nil || again.Digest() != w.s.Digest() {
		w.Fatalf("after a restore: %v, digest %x, was %x", err, again.Digest(), w.s.Digest())
	}
}

func TestChartGrows(t *testing.T) {
	w := newWorld(t)
	held, err := w.hold(nil, 1, 2)
	if err != nil {
		t.Fatal(err)
	}
	// Seats 8 and 9 are taken out, 10 to 12 are new and stand before the others.
	if out := w.change(1, 13, []uint32{10, 11, 12, 0, 1, 2, 3, 4, 5, 6, 7}, 50); out.Err != nil || out.Count != 2 {
		t.Fatalf("%+v", out)
	}
	e := w.s.Event(0)
	if e.Seats() != 13 || e.SeatsInChart() != 11 || e.Status(1) != inventory.Held || e.Status(9) != inventory.Blocked || e.Status(12) != inventory.Available {
		t.Errorf("%d seats, %d of them in the chart: %v", e.Seats(), e.SeatsInChart(), e.Counts())
	}
	if string(e.Meta()) != "\x01" || e.Epoch() != [16]byte{1} || e.Area(0).Capacity != 50 {
		t.Errorf("%q, %x, %+v", e.Meta(), e.Epoch(), e.Area(0))
	}
	w.checkSeatsAfterRestore()
	// A seat that was taken out cannot be sold or put on sale. New ones can.
	if _, err := w.hold(nil, 9); !errors.Is(err, inventory.ErrSeatsUnavailable) {
		t.Errorf("a hold of a seat that was taken out: %v", err)
	}
	var out shard.Result
	w.s.Apply(w.now, &shard.Block{Seats: []uint32{9}, Unblock: true}, &out)
	if !errors.Is(out.Err, inventory.ErrUnknownSeat) {
		t.Errorf("a seat that was taken out was unblocked: %v", out.Err)
	}
	if _, err := w.hold(nil, 12, inventory.AreaCode(0, 20)); err != nil {
		t.Error(err)
	}
	// The best seats are found in the order of the chart: the first three are neighbours of seat 0.
	w.s.Apply(w.now, &shard.Claim{Items: []inventory.Item{{Best: &seating.Best{Quantity: 2}}}, TTL: 60_000, Holder: []byte("bob")}, &out)
	if out.Err != nil || !slices.Equal(out.Granted[0].Seats, []uint32{10, 11}) {
		t.Errorf("the best seats are %+v, %v", out.Granted, out.Err)
	}
	w.s.Apply(w.now, &shard.Book{Hold: held}, &out)
	if out.Err != nil {
		t.Error(out.Err)
	}
	w.checkSeatsAfterRestore()
	// The seats come back under their old numbers.
	if out := w.change(2, 13, []uint32{0, 1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12}, 20); out.Err != nil {
		t.Fatal(out.Err)
	}
	if _, err := w.hold(nil, 9); err != nil {
		t.Error(err)
	}
	w.checkSeatsAfterRestore()
}

func TestChartKeepsWhatIsSold(t *testing.T) {
	w := newWorld(t)
	if _, err := w.hold(nil, 1); err != nil {
		t.Fatal(err)
	}
	before := w.s.Digest()
	if out := w.change(1, 10, []uint32{0, 2, 3}); !errors.Is(out.Err, inventory.ErrSeatsUnavailable) || len(out.Conflicts) != 1 || out.Conflicts[0].Seat != 1 || out.Conflicts[0].Status != inventory.Held {
		t.Errorf("%+v", out)
	}
	if w.s.Event(0).Chart() != [32]byte{1} || !w.o.Empty() || w.s.Event(0).SeatsInChart() != 10 || before == 0 {
		t.Error("the refused change has changed something")
	}
	w.now += 60_000 // the hold has expired
	if out := w.change(1, 10, []uint32{0, 2, 3}, 30); out.Err != nil {
		t.Fatal(out.Err)
	}
	if _, err := w.hold(nil, inventory.AreaCode(0, 25)); err != nil {
		t.Fatal(err)
	}
	if out := w.change(2, 10, []uint32{0, 2, 3}, 24); !errors.Is(out.Err, inventory.ErrSeatsUnavailable) || len(out.Conflicts) != 1 || out.Conflicts[0].Seat != inventory.AreaCode(0, 5) {
		t.Errorf("an area below what is held: %+v", out)
	}
	if out := w.change(3, 10, []uint32{0, 2, 3}, 25); out.Err != nil {
		t.Error(out.Err)
	}
}

func TestChartChangesOneByOne(t *testing.T) {
	w := newWorld(t)
	chart, plan := w.putChart(1, 10, []uint32{0, 1, 2, 3, 4, 5, 6, 7, 8, 9})
	c := &ChangeChart{Chart: chart, Plan: plan, Epoch: [16]byte{1}, Key: inventory.Key{Hash: [16]byte{1}}}
	for name, bad := range map[string]struct {
		change func(*ChangeChart)
		want   error
	}{
		"of another version": {func(c *ChangeChart) { c.IfVersion = 2 }, ErrSettingsChanged},
		"from another plan":  {func(c *ChangeChart) { c.From = [32]byte{7} }, ErrChartChanged},
		"to no chart":        {func(c *ChangeChart) { c.Chart = [32]byte{7} }, shard.ErrUnknownChart},
		"to no plan":         {func(c *ChangeChart) { c.Plan = [32]byte{7} }, shard.ErrUnknownChart},
		"to a zero plan":     {func(c *ChangeChart) { c.Plan = [32]byte{} }, shard.ErrUnknownChart},
	} {
		again := *c
		bad.change(&again)
		if out := w.do(&again); !errors.Is(out.Err, bad.want) {
			t.Errorf("%s: %v, want %v", name, out.Err, bad.want)
		}
	}
	if out := w.do(c); out.Err != nil || out.Count != 2 {
		t.Fatal(out)
	}
	if out := w.do(c); out.Err != nil || !out.Replayed || out.Count != 2 {
		t.Errorf("repeated: %+v", out)
	}
	c.Key = inventory.Key{}
	if out := w.do(c); !errors.Is(out.Err, ErrChartChanged) {
		t.Errorf("the same again: %v", out.Err)
	}
}
