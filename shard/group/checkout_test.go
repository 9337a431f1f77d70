package group_test

import (
	"bytes"
	"errors"
	"testing"

	"github.com/usherhq/usher/raftfsm/command/commandtest"
	"github.com/usherhq/usher/raftfsm/machine"
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/boxoffice"
	"github.com/usherhq/usher/shard/group"
	"github.com/usherhq/usher/shard/inventory"
	"github.com/usherhq/usher/waitroom"
)

// shopping returns a machine in which queue ticket 1 is in its session and holds seat 1 of event 0.
func shopping(t *testing.T) (*world, group.Result) {
	m := newWorld(t, commandtest.TightRoom())
	m.ok(commandtest.Join(1, 2, 3))
	m.admit()
	return m, m.ok(commandtest.AdmittedHold(1, 0, 1))
}

// pays begins the checkout of a hold, and returns the checkout's number.
func (m *world) pays(event, hold uint32) uint32 {
	m.Helper()
	res := m.ok(commandtest.Pay(event, hold))
	if res.Checkout != shard.CheckoutPaying {
		m.Fatalf("%+v", res)
	}
	return res.Number
}

// says applies the provider's response w, and requires the checkout to be in the state want afterwards.
func (m *world) says(checkout uint32, w shard.Report, want shard.CheckoutState) {
	m.Helper()
	if res := m.ok(commandtest.Report(checkout, w)); res.Checkout != want {
		m.Fatalf("after word %d the checkout is in state %d, want %d", w, res.Checkout, want)
	}
}

// TestSessionEndsWithTheMoney checks that a session lasts while one of its holds is being paid, and ends when the
// provider's response books the last one. Later answers do not affect a session.
func TestSessionEndsWithTheMoney(t *testing.T) {
	for _, inOne := range []bool{false, true} {
		m, first := shopping(t)
		second := m.ok(commandtest.AdmittedHold(1, 1, 5))
		one, two := m.pays(0, first.Number), m.pays(1, second.Number)
		if !m.held(0, first.Number) || !m.held(1, second.Number) {
			t.Error("what is being paid is not held")
		}
		m.says(one, shard.ReportCaptured, shard.CheckoutCaptured)
		m.stands(1, waitroom.InShop) // the other one is being paid
		if !inOne {
			m.says(two, shard.ReportAuthorized, shard.CheckoutBooked)
			m.stands(1, waitroom.Finished)
		}
		m.says(two, shard.ReportCaptured, shard.CheckoutCaptured)
		m.stands(1, waitroom.Finished)
		m.admit()
		m.stands(3, waitroom.Admitted)
	}
}

// TestSessionOutlivesADecline checks that a declined payment does not end the session.
func TestSessionOutlivesADecline(t *testing.T) {
	m, hold := shopping(t)
	n := m.pays(0, hold.Number)
	m.says(n, shard.ReportDeclined, shard.CheckoutDeclined)
	m.stands(1, waitroom.InShop)
	if m.held(0, hold.Number) {
		t.Error("what was declined is held")
	}
	m.says(n, shard.ReportCaptured, shard.CheckoutCaptured) // late, and the seat is still free
	m.stands(1, waitroom.Finished)
}

// TestSessionEndsWithLateMoney checks that a late payment ends the session. The seats are then in a new hold, but the
// room is notified of the original one, which it knows.
func TestSessionEndsWithLateMoney(t *testing.T) {
	m := newWorld(t, commandtest.TightRoom())
	m.ok(commandtest.Join(1))
	m.admit()
	short := commandtest.AdmittedHold(1, 0, 1)
	short.Cmd.(*shard.Hold).TTL = inventory.MinTTL
	hold := m.ok(short)
	n := m.pays(0, hold.Number)
	m.at += inventory.MinTTL + 30_000
	m.ok(group.Envelope{Cmd: &shard.Expire{Limit: 10}})
	if p, ok := m.State.Checkout(n); !ok || p.State != shard.CheckoutLapsed {
		t.Fatalf("%+v", p)
	}
	m.stands(1, waitroom.InShop)
	m.says(n, shard.ReportAuthorized, shard.CheckoutBooked)
	m.stands(1, waitroom.Finished)
}

// TestSessionOutlivesUnwantedMoney checks that a payment of the wrong amount books nothing and does not end the
// session.
func TestSessionOutlivesUnwantedMoney(t *testing.T) {
	m, hold := shopping(t)
	n := m.pays(0, hold.Number)
	other := commandtest.Report(n, shard.ReportCaptured)
	other.Cmd.(*shard.Settle).Amount++
	if res := m.ok(other); res.Checkout != shard.CheckoutUnwinding {
		t.Fatalf("%+v", res)
	}
	m.stands(1, waitroom.InShop)
	m.says(n, shard.ReportRefunded, shard.CheckoutRefunded)
	m.stands(1, waitroom.InShop)
}

// TestSessionEndsWithABundlesMoney checks that the payment of a bundle books all its parts and ends the session.
func TestSessionEndsWithABundlesMoney(t *testing.T) {
	m := newWorld(t, commandtest.TightRoom())
	m.ok(commandtest.Join(1))
	m.admit()
	res := m.ok(commandtest.AdmittedClaim(1, inventory.Item{Event: 0, Seats: []uint32{1}}, inventory.Item{Event: 1, Seats: []uint32{1}}))
	c := commandtest.Pay(0, res.Number)
	c.Cmd.(*shard.Pay).Parts = []int64{4000, 5000}
	n := m.ok(c).Number
	m.stands(1, waitroom.InShop)
	m.says(n, shard.ReportAuthorized, shard.CheckoutBooked)
	m.stands(1, waitroom.Finished)
}

// TestWordOfNoCheckout checks that a result about an unknown checkout is refused.
func TestWordOfNoCheckout(t *testing.T) {
	m, _ := shopping(t)
	if res := m.do(commandtest.Report(9, shard.ReportAuthorized)); !errors.Is(res.Err, shard.ErrUnknownCheckout) {
		t.Errorf("%+v", res)
	}
	m.stands(1, waitroom.InShop)
}

// TestSnapshotWithCheckouts checks that a restored machine continues like the original, with its rooms, and that its
// change count differs, so that observers notice the restore.
func TestSnapshotWithCheckouts(t *testing.T) {
	m, hold := shopping(t)
	n := m.pays(0, hold.Number)
	raw := machineBytes(t, m.Freeze())
	back := &world{Group: new(group.New()), TB: t, at: m.at}
	if err := back.Restore(bytes.NewReader(raw), nil, 0); err != nil {
		t.Fatal(err)
	}
	if back.Digest() != m.Digest() || !bytes.Equal(machineBytes(t, back.Freeze()), raw) {
		t.Fatal("what was restored is another state")
	}
	if _, ok := back.State.ChangedCheckouts(m.State.ChangeCount(), nil); ok {
		t.Error("the restored state claims to know what moved before it")
	}
	for _, x := range []*world{m, back} {
		x.says(n, shard.ReportAuthorized, shard.CheckoutBooked)
		x.stands(1, waitroom.Finished)
	}
	if back.Digest() != m.Digest() || back.Check() != nil {
		t.Errorf("the two went apart; %v", back.Check())
	}
}

// TestOpenCheckoutsAreCounted checks that a checkout counts as open until its payment has been captured.
func TestOpenCheckoutsAreCounted(t *testing.T) {
	m, hold := shopping(t)
	wants := func(n int) {
		t.Helper()
		if got := machine.TotalsOf(&machine.Seats{Group: *m.Group}).Checkouts; got != n {
			t.Errorf("%d checkouts are open, want %d", got, n)
		}
	}
	wants(0)
	before := m.State.ChangeCount()
	n := m.pays(0, hold.Number)
	wants(1)
	if m.State.ChangeCount() == before {
		t.Error("a checkout began, and nothing has moved")
	}
	m.says(n, shard.ReportAuthorized, shard.CheckoutBooked)
	wants(1)
	before = m.State.ChangeCount()
	m.ok(group.Envelope{Cmd: &shard.Tick{}})
	if m.State.ChangeCount() != before {
		t.Error("a tick has moved something")
	}
	m.says(n, shard.ReportCaptured, shard.CheckoutCaptured)
	wants(0)
}

func (m *world) held(event, hold uint32) bool {
	st, _, ok := m.State.Event(event).HoldState(hold)
	return ok && st == inventory.HoldHeld
}

func TestSessionEndsWithAPrepaidBooking(t *testing.T) {
	m, hold := shopping(t)
	pay := commandtest.Pay(0, hold.Number).Cmd.(*shard.Pay)
	res := m.ok(group.Envelope{Cmd: &boxoffice.PayPrepaid{Pay: *pay, Payment: []byte("p1")}})
	if res.Checkout != shard.CheckoutCaptured || res.Number != 1 {
		t.Errorf("%+v", res)
	}
	m.stands(1, waitroom.Finished)
}
