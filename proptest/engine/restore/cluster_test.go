//go:build slow

package restore

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/enginetest"
	"github.com/usherhq/usher/engine/objectstore/storetest"
	"github.com/usherhq/usher/raftfsm/testkit"
)

// openCluster opens nodes named n0, n1 and so on, with one backup for all, or one for each.
func openCluster(t *testing.T, nodes, groups int, backups ...*engine.ContinuousBackup) []*engine.Engine {
	var addrs []string
	for range nodes {
		addrs = append(addrs, testkit.ReservePort(t))
	}
	all := make([]*engine.Engine, nodes)
	errs := make([]error, nodes)
	var wg sync.WaitGroup
	for i := range all {
		cfg := engine.Config{Dir: t.TempDir(), Groups: groups, Backup: backups[i%len(backups)], Cluster: &engine.Cluster{
			NodeID: fmt.Sprint("n", i), Listen: addrs[i], Join: addrs, BootstrapExpect: nodes, Insecure: true,
		}}
		wg.Go(func() {
			all[i], errs[i] = engine.Open(t.Context(), cfg)
			if errs[i] == nil {
				t.Cleanup(func() { noError(t, all[i].Close()) })
			}
		})
	}
	wg.Wait()
	noError(t, errors.Join(errs...))
	return all
}

func nodeNumber(id string) int { return int(id[1] - '0') }

// purchase is a booking that was acknowledged.
type purchase struct {
	engine.Booking
	begun, acked time.Time
}

// crowd keeps buying the same events through several nodes.
type crowd struct {
	mu   sync.Mutex
	sold []purchase
	stop func()
}

func startCrowd(t *testing.T, nodes []*engine.Engine, events []string) *crowd {
	ctx, cancel := context.WithCancel(context.Background())
	var wg sync.WaitGroup
	var buyers atomic.Int64
	c := &crowd{stop: func() { cancel(); wg.Wait() }}
	t.Cleanup(c.stop)
	for i := range 2 * len(nodes) {
		home := i % len(events) // the first event's group decides
		e := nodes[i/2]
		events := slices.Concat(events[home:], events[:home])
		wg.Go(func() {
			for ctx.Err() == nil && e.Err() == nil {
				begun := time.Now()
				if b, err := buy(ctx, e, fmt.Sprint("buyer", buyers.Add(1)), events...); err == nil {
					c.mu.Lock()
					c.sold = append(c.sold, purchase{b, begun, time.Now()})
					c.mu.Unlock()
				}
			}
		})
	}
	return c
}

// await waits for n more bookings, and returns all so far.
func (c *crowd) await(t *testing.T, n int) (sold []purchase) {
	t.Helper()
	want := -1
	enginetest.Eventually(t, "bookings", func() bool {
		c.mu.Lock()
		defer c.mu.Unlock()
		if want < 0 {
			want = len(c.sold) + n
		}
		sold = slices.Clone(c.sold)
		return len(sold) >= want
	})
	return sold
}

// TestCutsOfABusyCluster books three events in three groups at once, through all nodes, while the store is slow and fails, and the
// node that ships changes. No cut may have a part of such a booking.
func TestCutsOfABusyCluster(t *testing.T) {
	store := new(storetest.Memory)
	backup := fast(store)
	backup.SnapshotEvery = 2 * time.Second
	nodes := openCluster(t, 3, 3, backup)
	events := []string{newEvent(t, nodes[0], 0), newEvent(t, nodes[1], 1), newEvent(t, nodes[2], 2)}
	flush(t, nodes[2])
	began := time.Now()
	c := startCrowd(t, nodes, events)
	c.await(t, 50)
	store.SetFault(func(context.Context, storetest.Op, string) error {
		time.Sleep(rand.N(30 * time.Millisecond))
		if rand.N(5) == 0 {
			return errors.New("503 Slow Down")
		}
		return nil
	})
	enginetest.Eventually(t, "another leader of the directory", func() bool {
		_, err := nodes[0].Admin().TransferLead(t.Context(), 0, "", "")
		return err == nil
	})
	before := c.await(t, 50)
	flush(t, nodes[0])
	flushed := time.Now()

	// The node that ships stops without having shipped the rest.
	store.SetFault(away)
	c.await(t, 20)
	var shipper int
	enginetest.Eventually(t, "all nodes to know of the outage", func() bool {
		return !slices.ContainsFunc(nodes, func(e *engine.Engine) bool {
			st := e.BackupStatus()
			if st.Shipper != "" {
				shipper = nodeNumber(st.Shipper)
			}
			return !strings.Contains(st.Error, "connection refused") || st.Lag == 0
		})
	})
	noError(t, nodes[shipper].Close())
	store.SetFault(nil)
	c.await(t, 50)
	c.stop()
	for i, e := range nodes {
		if i != shipper {
			flush(t, e)
		}
	}
	lost := store.Clone()
	span := time.Since(began)

	for range 150 {
		from := engine.BackupSource{Store: lost, At: began.Add(rand.N(span))}
		if r := must(engine.VerifyFrom(t.Context(), from))(t); len(r.Warnings) > 0 || r.Cut.After(from.At) {
			t.Fatalf("the cut at %v, for %v: %q", r.Cut, from.At, r.Warnings)
		}
	}
	for _, at := range []time.Time{began.Add(rand.N(span)), began.Add(rand.N(span)), flushed, {}} {
		e, report := restore(t, engine.BackupSource{Store: lost, At: at}, engine.Config{})
		for i, p := range c.sold {
			_, err := e.BookingByID(t.Context(), p.BookingID)
			switch {
			case err != nil && (at.IsZero() || !at.Before(flushed) && i < len(before) && p.acked.Before(flushed.Add(-2*time.Second))):
				t.Fatalf("the restore to %v lacks the booking of %v: %v", at, p.acked, err)
			case err == nil && !at.IsZero() && p.begun.After(at):
				t.Fatalf("the restore to %v has the booking of %v", at, p.begun)
			}
		}
		// As after a crash, the leaders finish what the home groups have decided.
		enginetest.Eventually(t, "as many bookings in each event", func() bool {
			var booked []int
			for _, id := range events {
				booked = append(booked, int(must(e.Event(t.Context(), id))(t).Areas[0].Booked))
			}
			return slices.Min(booked) == slices.Max(booked)
		})
		for _, p := range c.sold {
			p.wantTicketsOrListed(t, e, report)
		}
		noError(t, e.Close())
	}
}

// wantTicketsOrListed checks that a buyer whose hold the restored engine has booked keeps all tickets, or is in the report.
func (p *purchase) wantTicketsOrListed(t *testing.T, e *engine.Engine, r *engine.RestoreReport) {
	h, _ := e.HoldByID(t.Context(), p.HoldID)
	if h.BookingID == "" || slices.ContainsFunc(r.Unfinished, func(s engine.UnfinishedSale) bool { return s.HolderID == p.HolderID }) {
		return
	}
	for _, ticket := range p.Tickets {
		if _, err := e.TicketByText(t.Context(), ticket.TicketID); err != nil {
			t.Errorf("the restore to %v does not list %s: %v", r.Cut, p.HolderID, err)
		}
	}
}

// TestCutsAdvanceWithoutALeader stops two of the three voters of a group, first the directory and then a group of events.
func TestCutsAdvanceWithoutALeader(t *testing.T) {
	for lost := range 2 {
		t.Run(fmt.Sprint("group ", lost), func(t *testing.T) {
			store := new(storetest.Memory)
			nodes := openCluster(t, 5, 4, fast(store))
			events := map[int]string{}
			for n := range 4 {
				events[n+1] = newEvent(t, nodes[0], n)
			}
			for _, e := range nodes {
				must(buy(t.Context(), e, "ada", events[1], events[2], events[3], events[4]))(t)
				flush(t, e)
			}
			groups := must(nodes[0].Admin().ClusterStatus(t.Context()))(t).Groups
			stopped := groups[lost].Voters[:2]
			selling := 1 + slices.IndexFunc(groups[1:], func(g engine.ClusterGroup) bool {
				return !slices.Contains(g.Voters, stopped[0]) || !slices.Contains(g.Voters, stopped[1])
			})
			for _, id := range stopped {
				noError(t, nodes[nodeNumber(id)].Close())
			}
			e := nodes[nodeNumber(groups[lost].Voters[2])]
			var b engine.Booking
			enginetest.Eventually(t, "a booking without the group", func() bool {
				var err error
				b, err = buy(t.Context(), e, "bob", events[selling])
				return err == nil && must(e.Admin().ClusterStatus(t.Context()))(t).Groups[lost].Leader == ""
			})
			flush(t, e)
			restored, _ := restore(t, engine.BackupSource{Store: store.Clone()}, engine.Config{})
			must(restored.BookingByID(t.Context(), b.BookingID))(t)
		})
	}
}

// TestLongOutageBeginsANewRun sells more than the shipper keeps in memory while the store is away, and compacts the log.
func TestLongOutageBeginsANewRun(t *testing.T) {
	s := openShop(t)
	events := []string{s.event, newEvent(t, s.Engine, 1), newEvent(t, s.Engine, 2)}
	s.sellAndShip()
	s.store.SetFault(away)
	claims := make([]engine.HoldRequest, 1000)
	hold := func(n int) {
		for i := range claims[:n] {
			s.sold++
			claims[i] = engine.HoldRequest{EventID: events[s.sold%3], HolderID: fmt.Sprint(strings.Repeat("龍", 80), s.sold), Areas: []engine.AreaRequest{{AreaID: "pit", Quantity: 1}}}
		}
		for _, r := range s.HoldMany(t.Context(), claims[:n]) {
			noError(t, r.Err)
		}
	}
	for range 250 { // 70 MB
		hold(1000)
	}
	s.clock.Advance(time.Second)
	during := s.clock.Now()
	for range 4200 { // more entries than stay behind a snapshot
		hold(1)
	}
	noError(t, enginetest.Snapshot(s.Engine))
	s.clock.Advance(time.Second)
	s.store.SetFault(nil)
	flush(t, s.Engine)

	if runs := s.runs(); len(runs) != 2 {
		t.Fatalf("the store has the runs %q, want two", runs)
	}
	if r := wantBookings(t, engine.BackupSource{Store: s.store}, 1); totals(r).Holds != s.sold-1 || len(r.Warnings) > 0 {
		t.Errorf("the latest cut has %d holds, want %d; warnings: %q", totals(r).Holds, s.sold-1, r.Warnings)
	}
	if gaps := s.BackupStatus().Gaps; len(gaps) != 1 || gaps[0].From.After(during) || !gaps[0].To.After(during) {
		t.Errorf("the gaps are %v, want one around %v", gaps, during)
	}
	r := wantBookings(t, engine.BackupSource{Store: s.store, At: during}, 1)
	if n := totals(r).Holds; n == 0 || n >= 250_000 || !slices.ContainsFunc(r.Warnings, func(w string) bool { return strings.Contains(w, "gap") }) {
		t.Errorf("the cut in the gap has %d holds; warnings: %q", n, r.Warnings)
	}
}
