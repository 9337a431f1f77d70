package shard

import (
	"bytes"
	"flag"
	"os"
	"path/filepath"
	"testing"

	"github.com/usherhq/usher/shard/inventory"
	"github.com/usherhq/usher/shard/seating"
)

var update = flag.Bool("update", false, "write the golden files again")

// goldenWorld returns a world with one event without a plan, with all settings of its own.
func goldenWorld(t *testing.T) *world {
	w := worldWith(t, 300, CreateEvent{Secret: [32]byte{9}, TokenBase: 1000, OnsaleAt: start, MaxKeys: 100, Meta: []byte(`{"name":"x"}`)})
	w.ok(w.hold(0, 1, 2, 3, 4, 299))
	w.ok(w.book(w.ok(w.hold(10, 11)).Number, 0))
	w.ok(w.cancel(w.ok(w.book(w.ok(w.hold(12)).Number, 0)).Number))
	w.ok(w.release(w.ok(w.hold(13)).Number, 0))
	w.ok(w.block("camera", 20, 21))
	var out Result
	w.s.Apply(w.now, &Hold{Seats: []uint32{30}, TTL: 5000, Holder: []byte("bob"), Key: key(1, 2)}, &out)
	w.ok(out)
	w.ok(w.holdFor(1000, 40))
	w.wait(2000)
	w.ok(w.expire(100))
	return w
}

// richWorld has what goldenWorld lacks: a plan, rules, areas, channels, leases, and bundles in every state,
// decided by this group and by another.
func richWorld(tb testing.TB) *world {
	w := theatre(tb, inventory.Rules{PerHolder: 30, Orphans: seating.OrphansAvoid, Gated: true}, 3, "..|..........ac", "::::::::::x::::")
	admitted := func(c Claim) Result {
		c.Admitted = true
		return w.ok(w.claim(c))
	}
	w.ok(w.allot("fans", fans, 0, 1))
	w.ok(w.allot("sponsors", [16]byte{5}, 24))
	lease := items(night(0, 0, inventory.AreaCode(1, 2)))
	lease.Lease = true
	lease.Items[0].Channel = fans
	lease.Key = key(3, 4)
	a := admitted(lease)
	w.ok(w.book(a.Number, a.Token))
	held := admitted(items(night(0, 4, 5), night(1, 4, 5, inventory.AreaCode(0, 4)), night(2, 4, 5)))
	booked := admitted(items(night(2, 16, 17), night(0, 16, 17)))
	var out Result
	w.s.Apply(w.now, &Book{Event: 2, Hold: booked.Number, Amount: 5, Currency: [3]byte{'E', 'U', 'R'}, Parts: []int64{5, 7}}, &out)
	w.ok(out)
	w.ok(w.extend(held.Number, 0, 20_000))
	lapsing := admitted(items(bestOf(1, 3), night(0, inventory.AreaCode(0, 1))))
	w.s.Apply(w.now, &Release{Event: 1, Hold: lapsing.Number}, &out)
	w.ok(out)
	w.s.Apply(w.now, &Begin{Event: 1, Groups: []uint16{2, 64}, Wait: 5_000, Key: key(9, 9)}, &out)
	open := items(night(1, 6, 7))
	open.Txn.Bundle = w.ok(out).Number
	admitted(open)
	participant := items(night(2, 18, 19))
	for i, st := range []BundleState{BundleOpen, BundleHeld, BundleEnded} {
		participant.Txn = Txn{Home: 7, Bundle: uint32(i + 1)}
		participant.Items[0].Seats[0], participant.Items[0].Seats[1] = uint32(18+2*i), uint32(19+2*i)
		admitted(participant)
		w.s.Apply(w.now, &Resolve{Txn: participant.Txn, State: st}, &out)
		w.ok(out)
	}
	return w
}

// datedWorld is richWorld after two restores, with holds and bookings of each era.
func datedWorld(tb testing.TB) *world {
	w := richWorld(tb)
	w.restoredAt(1, 3)
	w.ok(w.claim(Claim{Items: []inventory.Item{night(0, 8)}, Admitted: true}))
	w.restoredAt(2, 9)
	a := w.ok(w.claim(Claim{Items: []inventory.Item{night(0, 9)}, Admitted: true}))
	w.ok(w.book(a.Number, a.Token))
	return w
}

// eraWorld is datedWorld as releases before cluster version 17 have restored it: without the times of its eras.
func eraWorld(tb testing.TB) *world {
	raw, err := os.ReadFile(filepath.Join("testdata", "snapshot_v3.bin"))
	if err != nil {
		tb.Fatal(err)
	}
	w := datedWorld(tb)
	w.s = restored(tb, raw)
	return w
}

// salesWorld is eraWorld with a checkout in every state, a payment that an operator ended, cancelled seats,
// and a feed.
func salesWorld(tb testing.TB) *world {
	w := eraWorld(tb)
	sale := func() (hold, checkout uint32) {
		h := w.ok(w.claim(Claim{Items: []inventory.Item{night(1, inventory.AreaCode(0, 1))}, Admitted: true}))
		p := w.ok(w.payFor(Pay{Event: 1, Hold: h.Number, Grace: 5000, Options: []byte("{}"), Key: key(100+byte(h.Number), 1)}))
		return h.Number, p.Number
	}
	reports := [CheckoutUncollected + 1][]Report{
		CheckoutPaying: {}, CheckoutBooked: {ReportAuthorized}, CheckoutCaptured: {ReportAuthorized, ReportCaptured},
		CheckoutDeclined: {ReportDeclined}, CheckoutFailed: {ReportFailed}, CheckoutUncollected: {ReportAuthorized, ReportUncollected},
		CheckoutRefunding: {ReportCaptured}, CheckoutRefunded: {ReportCaptured},
	}
	for i, before := range reports[1:] {
		if before == nil {
			continue
		}
		_, n := sale()
		for _, report := range before {
			w.ok(w.report(n, report))
		}
		if c, _ := w.s.Checkout(n); i+1 == int(CheckoutRefunding) || i+1 == int(CheckoutRefunded) {
			w.ok(w.cancelAllSeats(1, c.Booking))
			if i+1 == int(CheckoutRefunded) {
				w.ok(w.report(n, ReportRefunded))
			}
		}
	}
	for _, ended := range []bool{false, true} {
		h, n := sale()
		var out Result
		w.s.Apply(w.now, &Release{Event: 1, Hold: h}, &out)
		w.ok(out)
		if ended {
			w.ok(w.endPayment(EndPayment{Checkout: n}))
		}
	}
	_, late := sale()
	_, lapsed := sale()
	w.wait(15_000)
	w.ok(w.report(late, ReportAuthorized))
	w.ok(w.expire(1000))
	w.wantCheckout(lapsed, CheckoutLapsed)
	sale()
	w.ok(w.trim(1, 1_00, inventory.AreaCode(1, 1)))
	w.ok(w.deliver(9, 3))
	reached := map[CheckoutState]bool{}
	for n := range w.s.Checkouts() {
		c, _ := w.s.Checkout(n + 1)
		reached[c.State] = true
	}
	if len(reached) != int(CheckoutUncollected) {
		tb.Fatalf("checkouts are in the states %v", reached)
	}
	return w
}

// asideWorld is salesWorld with subscribers that refused changes.
func asideWorld(tb testing.TB) *world {
	w := salesWorld(tb)
	w.wantCount(1, w.addDeadLetter(9, 4, 422))
	w.wantCount(1, w.addDeadLetter(9, 7, 0))
	w.wantCount(1, w.stepAside(9, 7, AsideRetry))
	w.wantCount(1, w.addDeadLetter(7, 5, 400))
	return w
}

// endingOf adds an event whose sale has an end.
func endingOf(w *world) *world {
	first := w.event()
	var out Result
	w.s.Apply(w.now, &CreateEvent{ID: "opera:2026-01-09", Chart: first.Chart(), Plan: first.PlanSum(), OffsaleAt: w.now + 5000}, &out)
	w.ok(out)
	return w
}

// TestSnapshotGolden: the bytes of a version never change, and are read as the same state. The comment of
// snapshotVersion says which states are written in which version.
func TestSnapshotGolden(t *testing.T) {
	wantWritten(t, "snapshot_v7.bin", endingOf(asideWorld(t)).s)
	wantWritten(t, "snapshot_v6.bin", endingOf(eraWorld(t)).s)
	wantWritten(t, "snapshot_v5.bin", asideWorld(t).s)
	wantWritten(t, "snapshot_v4.bin", salesWorld(t).s)
	wantWritten(t, "snapshot_v3_dated.bin", datedWorld(t).s)
	wantWritten(t, "snapshot_v3.bin", eraWorld(t).s)
	wantWritten(t, "snapshot_v2.bin", richWorld(t).s)
	wantWritten(t, "snapshot_v2_plain.bin", goldenWorld(t).s)
}

func wantWritten(t *testing.T, name string, s *State) {
	t.Helper()
	raw := snapshotOf(t, s)
	if *update {
		if err := os.WriteFile(filepath.Join("testdata", name), raw, 0o644); err != nil {
			t.Fatal(err)
		}
	}
	if golden := wantGolden(t, name, s); !bytes.Equal(golden, raw) {
		t.Errorf("%s is written otherwise: %d bytes, were %d", name, len(raw), len(golden))
	}
}

// wantGolden fails the test unless the file is read as this state.
func wantGolden(t *testing.T, name string, want *State) []byte {
	t.Helper()
	golden, err := os.ReadFile(filepath.Join("testdata", name))
	if err != nil {
		t.Fatal(err)
	}
	s := restored(t, golden)
	if s.Digest() != want.Digest() {
		t.Errorf("what is read from %s is another state", name)
	}
	if err := s.Check(); err != nil {
		t.Error(err)
	}
	return golden
}
