package shard

import (
	"bytes"
	"encoding/binary"
	"errors"
	"strings"
	"testing"

	"github.com/usherhq/usher/shard/frame"
	"github.com/usherhq/usher/shard/inventory"
)

// secondNightEnding returns a world with a second night whose sale ends in 20 seconds.
func secondNightEnding(tb testing.TB) (w *world, night2 uint32) {
	w = theatre(tb, inventory.Rules{}, 1, "..........")
	first := w.event()
	c := CreateEvent{ID: "opera:2026-01-02", Chart: first.Chart(), Plan: first.PlanSum(), OnsaleAt: start, OffsaleAt: start + 20_000}
	var out Result
	w.s.Apply(w.now, &c, &out)
	return w, w.ok(out).Event
}

// TestSaleOver: from OffsaleAt on, all new claims are refused. Existing holds can still be booked, extended
// and released.
func TestSaleOver(t *testing.T) {
	w, n := secondNightEnding(t)
	claims := map[string]Claim{
		"named":       items(night(n, 8)),
		"an area":     items(night(n, inventory.AreaCode(0, 1))),
		"best":        items(bestOf(n, 2)),
		"substitutes": items(inventory.Item{Event: n, Seats: []uint32{8}, IfGone: inventory.GoneReplace}),
		"two nights":  items(night(0, 8), night(n, 8)),
		"a lease":     {Items: []inventory.Item{night(n, 8)}, Lease: true},
		"a guest":     {Items: []inventory.Item{night(n, 8)}, Txn: Txn{Home: 7, Bundle: 1}},
	}
	hold := func(seat uint32) (out Result) {
		w.s.Apply(w.now, &Hold{Event: n, Seats: []uint32{seat}, TTL: 10_000, Holder: []byte("ann")}, &out)
		return out
	}
	w.wait(19_999)
	booked := w.ok(hold(0)).Number
	extended := w.ok(hold(1)).Number
	released := w.ok(hold(2)).Number
	late := w.ok(hold(3)).Number
	pay := w.ok(w.payFor(Pay{Event: n, Hold: late})).Number
	w.wait(1)
	for name, c := range claims {
		t.Run(name, func(t *testing.T) {
			w.unchanged(func() {
				if out := w.wantError(inventory.ErrSaleOver, w.claim(c)); !errors.Is(out.Err, inventory.ErrNotOnSale) {
					t.Errorf("%v is no ErrNotOnSale", out.Err)
				}
			})
		})
	}
	w.unchanged(func() {
		w.wantError(inventory.ErrSaleOver, hold(8))
		var out Result
		if !w.s.RefuseHold(w.now, &Hold{Event: n, Seats: []uint32{8}, TTL: 10_000, Holder: []byte("ann")}, &out) || out.Err != inventory.ErrSaleOver {
			t.Errorf("asked beforehand: %+v", out)
		}
	})
	w.ok(w.claim(Claim{Items: []inventory.Item{night(n, 8), night(0, 8)}, Any: true})) // grants the event that is still on sale
	var out Result
	w.s.Apply(w.now, &Book{Event: n, Hold: booked, Amount: 1, Currency: eur}, &out)
	sold := w.ok(out).Number
	w.s.Apply(w.now, &Extend{Event: n, Hold: extended, TTL: 60_000}, &out)
	w.ok(out)
	w.s.Apply(w.now, &Release{Event: n, Hold: released}, &out)
	w.ok(out)
	w.s.Apply(w.now, &Cancel{Event: n, Booking: sold}, &out)
	w.ok(out)
	w.wait(10_000)
	w.ok(w.expire(100))
	w.ok(w.report(pay, ReportCaptured))
	if c := w.wantCheckout(pay, CheckoutUnwinding); !strings.Contains(c.Reason, "the event's sale is over") {
		t.Errorf("the payment is refunded because it was %s", c.Reason)
	}
}

// TestOffsaleInSnapshots: a snapshot keeps the end of a sale, whether or not the feed has begun. States
// without one are still written in the older versions.
func TestOffsaleInSnapshots(t *testing.T) {
	w, n := secondNightEnding(t)
	w.ok(w.book(w.ok(w.hold(1)).Number, 0))
	for _, begun := range []bool{false, true} {
		version := byte(6)
		if begun {
			version = 7
			w.ok(w.pay(w.ok(w.hold(0)).Number))
		}
		b := snapshotOf(t, w.s)
		if v := b[bytes.Index(b, []byte("USHERSNP"))+8]; v != version || w.s.feed.begun != begun {
			t.Fatalf("version %d, feed begun: %v", v, w.s.feed.begun)
		}
		again := restored(t, b)
		if again.Event(0).OffsaleAt() != 0 || again.Event(n).OffsaleAt() != start+20_000 || again.Digest() != w.s.Digest() || !bytes.Equal(snapshotOf(t, again), b) {
			t.Errorf("restored: %d, %d", again.Event(0).OffsaleAt(), again.Event(n).OffsaleAt())
		}
		for _, at := range []int64{-1, never} {
			fs := splitFrames(t, b)
			event := fs[lastFrame(fs, frameEvent)].body
			binary.LittleEndian.PutUint64(event[len(event)-8:], uint64(at))
			if _, err := Restore(bytes.NewReader(forge(fs)), nil, 0); !errors.Is(err, ErrBadSnapshot) {
				t.Errorf("sold until %d: %v", at, err)
			}
		}
		for _, kind := range []frame.Kind{frameFeed, frameEndings} {
			fs := splitFrames(t, b)
			if at := lastFrame(fs, kind); begun {
				if _, err := Restore(bytes.NewReader(forge(append(fs[:at:at], fs[at+1:]...))), nil, 0); !errors.Is(err, ErrBadSnapshot) {
					t.Errorf("without frame %d: %v", kind, err)
				}
			}
		}
	}
	var out Result
	for _, at := range []int64{-1, never} {
		w.s.Apply(w.now, &CreateEvent{ID: "x", Chart: [32]byte{1}, OffsaleAt: at}, &out)
		w.wantError(inventory.ErrBadRequest, out)
	}
}
