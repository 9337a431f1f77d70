package inventory

import "testing"

// start is the time when a test's desk opens. It is far from zero, so that a forgotten time is noticed.
const start = int64(1_700_000_000_000)

// desk sells one event as its group would, with the test's own clock. At the end of the test the event
// must pass Check.
type desk struct {
	testing.TB
	e   *Event
	now int64
}

func newDesk(tb testing.TB, seats uint32) *desk {
	tb.Helper()
	d := &desk{tb, newEvent(seats), start}
	tb.Cleanup(func() {
		if err := d.e.Check(); err != nil {
			tb.Errorf("Check: %v", err)
		}
	})
	return d
}

func newEvent(seats uint32) *Event {
	return New(&Spec{ID: "opera:2026-01-01", Chart: [32]byte{1}, Epoch: [16]byte{1}}, 0, seats, nil, start, 1)
}

func (d *desk) hold(seats ...uint32) (out Outcome) { return d.holdWith(Key{}, seats...) }

func (d *desk) holdWith(k Key, seats ...uint32) (out Outcome) {
	t := Terms{TTL: 10_000, Holder: []byte("ann")}
	if out.Err = d.e.Refuse(d.now, seats, &t, &k, &Scratch{}, &out); out.Err == nil {
		d.e.EndExpiredOn(d.now, seats)
		d.e.Grant(d.now, seats, &t, 0, &out)
		d.e.Remember(d.now, &k, &out)
	}
	return out
}

// ok fails the test if the result is an error, else returns it.
func (d *desk) ok(out Outcome) Outcome {
	d.Helper()
	if out.Err != nil {
		d.Fatalf("refused: %v (%+v)", out.Err, out.Conflicts)
	}
	return out
}

// grind grants and releases n holds.
func (d *desk) grind(n int) {
	d.Helper()
	for range n {
		d.e.EndHold(d.now, d.ok(d.hold(0)).Number, HoldReleased)
	}
}

func key(id, print byte) Key { return Key{Hash: [16]byte{id}, Print: [32]byte{print}} }
