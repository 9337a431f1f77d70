package inventory

import "testing"

func TestNextHeldFindsEachHoldInOrder(t *testing.T) {
	d := newDesk(t, 10)
	first := d.ok(d.hold(1)).Number
	d.grind(2 * holdsInPage * pagesInBlock) // whole pages and blocks without an active hold
	d.now += 2 * Retention
	d.e.SetExpiry(first, d.now+10_000)
	var out Outcome
	d.e.Sweep(d.now, 1<<30, &out) // some of them are forgotten
	second := d.ok(d.hold(2)).Number
	third := d.ok(d.hold(3)).Number
	d.e.EndHold(d.now, third, HoldReleased)
	fourth := d.ok(d.hold(4)).Number
	at := uint32(0)
	for _, want := range []uint32{first, second, fourth, 0} {
		at = d.e.NextHeld(at)
		if at != want {
			t.Fatalf("the next hold is %d, want %d of %d", at, want, d.e.LastHold())
		}
	}
	if n := d.e.NextHeld(d.e.LastHold()); n != 0 {
		t.Errorf("after the last hold there is %d", n)
	}
}
