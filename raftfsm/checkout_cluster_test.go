package raftfsm

import (
	"errors"
	"sync"
	"sync/atomic"
	"testing"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/usherhq/usher/raftfsm/command"
	"github.com/usherhq/usher/raftfsm/command/commandtest"
	"github.com/usherhq/usher/shard"
)

// movedGroups counts the calls of Config.OnCheckoutsChanged, by replica and group.
type movedGroups struct {
	mu    sync.Mutex
	nodes []*[3]atomic.Int64
}

func (m *movedGroups) watch(cfg *Config) {
	m.mu.Lock()
	defer m.mu.Unlock()
	counts := &[3]atomic.Int64{}
	m.nodes = append(m.nodes, counts)
	cfg.OnCheckoutsChanged = func(group int) { counts[group].Add(1) }
}

// TestCheckoutInACluster: a checkout works through a node that does not lead. Config.OnCheckoutsChanged is called on every
// replica, for this group only, and all replicas end with equal states.
func TestCheckoutInACluster(t *testing.T) {
	t.Parallel()
	reg := prometheus.NewRegistry()
	metrics := must(NewMetrics(reg))(t)
	var moved movedGroups
	c := newTestCluster(t, 3, 2, func(cfg *Config) {
		cfg.Metrics = metrics
		moved.watch(cfg)
	})
	ev := c.event(1, "a:2026-01-01", 100)
	c.apply(holdOf(ev, 1, 2))
	for i, counts := range moved.nodes {
		if n := counts[1].Load(); n != 0 {
			t.Errorf("node %d was told %d times, before there was a checkout", i, n)
		}
	}
	_, followers := c.roles(1)
	ask := func(cmd command.Envelope) command.Result {
		t.Helper()
		return must(c.forward(followers[0], 1, cmd))(t)
	}
	paid := ask(commandtest.Pay(ev, 1))
	if paid.Err != nil || paid.Checkout != shard.CheckoutPaying || paid.Expires == 0 {
		t.Fatalf("%+v", paid)
	}
	if again := ask(commandtest.Pay(ev, 1)); !errors.Is(again.Err, shard.ErrPaymentOpen) || again.Number != paid.Number {
		t.Errorf("a second payment: %+v", again)
	}
	eventually(t, "one checkout is open", func() bool { return figures(t, reg)["usher_checkouts_open 1"] == 1 })
	if res := ask(commandtest.Report(paid.Number, shard.ReportCaptured)); res.Err != nil || res.Checkout != shard.CheckoutCaptured {
		t.Errorf("%+v", res)
	}
	eventually(t, "none is open", func() bool { return figures(t, reg)["usher_checkouts_open 1"] == 0 })
	back := ask(command.Envelope{Cmd: &shard.CancelSeats{Event: ev, Booking: 1, Seats: []uint32{2}, Refund: 1000}})
	if back.Err != nil || back.Checkout != shard.CheckoutRefunding {
		t.Errorf("%+v", back)
	}
	end := command.Envelope{Cmd: &shard.EndPayment{Checkout: paid.Number, By: []byte("ann"), Reason: []byte("paid back in cash")}}
	if res := ask(end); res.Err != nil || res.Checkout != shard.CheckoutCaptured || res.Count != 1 {
		t.Errorf("%+v", res)
	}
	if res := ask(command.Envelope{Cmd: &shard.Deliver{Subscriber: [16]byte{1}, Seq: 1}}); res.Err != nil {
		t.Errorf("%+v", res)
	}
	aside := command.Envelope{Cmd: &shard.SetAside{Subscriber: [16]byte{1}, Seq: 3, Step: shard.AsideSet, Status: 422}}
	if res := ask(aside); res.Err != nil || res.Count != 1 {
		t.Errorf("%+v", res)
	}
	c.sameEverywhere(1)
	for i, counts := range moved.nodes {
		eventually(t, "a replica is told", func() bool { return counts[1].Load() > 0 })
		if n := counts[0].Load() + counts[2].Load(); n != 0 {
			t.Errorf("node %d was told %d times of groups in which nothing moved", i, n)
		}
	}
}

// TestCheckoutsAreInspected: offline inspection shows the checkouts as they were, and counts the open ones. A
// replica that restores its snapshot calls Config.OnCheckoutsChanged.
func TestCheckoutsAreInspected(t *testing.T) {
	t.Parallel()
	var moved movedGroups
	c := newTestCluster(t, 1, 1, moved.watch)
	ev := c.event(1, "a:2026-01-01", 100)
	for i := range uint32(2) {
		c.apply(holdOf(ev, i))
	}
	c.apply(commandtest.Pay(ev, 1))
	g := c.leader(1)
	noError(t, g.Snapshot())
	c.apply(commandtest.Pay(ev, 2))
	if got := c.inspected(t, g); got.Checkouts != 2 || got.Holds != 2 {
		t.Errorf("%+v", got.Totals)
	}
	before := moved.nodes[0][1].Load()
	c.open(0)
	c.waitReady()
	if moved.nodes[0][1].Load() == before {
		t.Error("a restored replica was not told")
	}
	if res := c.do(1, commandtest.Report(2, shard.ReportAuthorized)); res.Err != nil || res.Checkout != shard.CheckoutBooked {
		t.Errorf("%+v", res)
	}
}
